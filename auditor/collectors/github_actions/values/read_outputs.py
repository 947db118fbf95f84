"""Determine whether a later step can fail the job because of the output of a deployment whose exit code is ignored."""

import re
from collections.abc import Iterable, Sequence

from auditor.analysis.vocabulary.secrets import names_chat_service
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import SUCCEEDED, is_possible
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.place import At
from auditor.readers.shell.state import Command

_NAME = re.compile(r"[\w-]+(?:\.[\w-]+){0,2}")
_WRITTEN_FILE = re.compile(r"""(?:>|\btee(?: -a)? ) ?["']?(?!/dev/)(?:[^\s>]{0,200}/)?([\w.-]+)""")
_ASSIGNED = re.compile(r"\b(\w+)(?:=|<<)")
_TESTS = re.compile(
    r"(?m)^(?![ \t]*(?:#|$|(?:cat|cp|echo|gzip|head|printf|rm|tail) (?!.*(?:[|;]|&&)))).|(?:exit|return) [1-9]"
)
"""A line of a shell script that does more than print."""
_EXITS = re.compile(r"\bexit (?!0\b)")
_THROWS = re.compile(r"\b(?:assert|exit|exitCode|parse|reject|require|setFailed|throw)\b")
_REPORTS = re.compile(r"(?i)comment|sentry|status|summary|upload-artifact")


def find_tested_commands(script: str, commands: Sequence[Command]) -> set[At]:
    """Return the locations of the commands whose output can fail their own script."""
    exits = any(each.output_use == "decisive" for each in commands) and _EXITS.search(script) is not None
    return {each.at for each in commands if each.is_output_tested or (exits and each.output_use == "decisive")}


def is_output_tested(step: Step, later_steps: Iterable[Step], lookup: Lookup) -> bool:
    """Return whether a later step reads an output, variable or file that a step writes, and can fail the job."""
    script = step.run.text if step.run is not None else ""
    names = {*_WRITTEN_FILE.findall(script), *([f"steps.{step.id}.outputs"] if step.id else [])}
    for name in _ASSIGNED.findall(script) if "GITHUB_ENV" in script else ():
        names |= {name, f"env.{name}", f"process.env.{name}"}
    return bool(names) and any(_mentions(later, names) and _can_fail(later, lookup) for later in later_steps)


def _mentions(step: Step, names: set[str]) -> bool:
    texts = [*step.texts, step.condition.text if step.condition is not None else ""]
    return any(not names.isdisjoint(_NAME.findall(text)) for text in texts)


def _can_fail(step: Step, lookup: Lookup) -> bool:
    """Return whether a step runs in a job that has not failed, and does more than report."""
    if step.continue_on_error is not None and not lookup.value_of(step.continue_on_error).can_be(False):
        return False
    if not is_possible(step.condition, lookup, SUCCEEDED):
        return False
    if step.uses is None:
        return step.run is not None and _TESTS.search(step.run.text) is not None
    if step.uses.text.lower().startswith("actions/github-script@") and "script" in step.inputs:
        return _THROWS.search(step.inputs["script"].text) is not None
    return not (_REPORTS.search(step.uses.text) or names_chat_service(step.uses.text))
