"""Evaluate conditions and scripts with the `outcome` of earlier steps, which stays `failure` despite `continue-on-error`."""

import re
from collections.abc import Iterable

from msgspec.structs import replace

from auditor.analysis.vocabulary.purposes import mentions, names_other_work
from auditor.collectors.github_actions.parsing.workflow import Script, Step
from auditor.collectors.github_actions.values.conditions import SUCCEEDED, is_certain, is_possible
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.shell.run import run
from auditor.readers.shell.state import Constants, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text

_OUTCOME = re.compile(r"\bsteps\.([\w-]+)\.outcome\b")
_OUTCOME_VALUE = re.compile(r"\$\{\{ *steps\.([\w-]+)\.outcome *\}\}")
_MAY_SUCCEED = re.compile(r"\btrap |\bexit(?: \"?\$|\s*(?:[\n;]|\Z))")
_FAILS = re.compile(r"(?:\A|[\n;])\s*exit [1-9]\d?\s*\Z")
_SUCCEEDS = re.compile(r"\bexit(?: 0\b| \$|\s*(?:[\n;]|\Z))")
_SAVED = re.compile(r'(?m)^echo "?([\w-]+)=\$\{?(\w+)\}?"? *>> *"?\$\{?GITHUB_OUTPUT')
_ONLY_REPORTS = re.compile(r"\s*(?:$|[#{}]|(?:cat|echo|else|fi|head|ls|printf|set|tail)\b|if \[|\w+=(?:\d|\$\?))")
_PREPARES = re.compile(r"\s*(?:cd|mkdir|popd|pushd|npm ci|uv sync)(?: [\w ./=-]*)?")
_ONLY_WAITS = re.compile(r"(?:(?:echo|sleep) [^\n;&|>]*(?:\n|$))+")
_SETS_FAILED = re.compile(r"\s*core\.setFailed\(")
_CHANGES = re.compile(r"(?i)\b(?:apply|push|ssh|tag|upgrade)\b")


def raise_saved_code(identity: str, script: Script, later_steps: Iterable[Step], lookup: Lookup) -> Script:
    """Return a script that ends with the exit code that it saves as an output, if a later step fails the job for this
    code before anything is delivered."""
    if "GITHUB_OUTPUT" not in script.text:
        return script
    saved = next((each for each in list(_SAVED.finditer(script.text))[:20] if _is_final_code(each)), None)
    if saved is None or _names_delivery(script.text):
        return script
    for step in later_steps:
        if _fails_for_code(step, f"steps.{identity}.outputs.{saved[1]}", lookup):
            return replace(script, text=f"{script.text.rstrip()}\nexit ${saved[2]}")
        if any(_may_deliver(each.text) for each in (step.run, step.uses) if each is not None):
            break
    return script


def _is_final_code(saved: re.Match[str]) -> bool:
    """Return whether an output contains an exit code, and the rest of the script only reports it."""
    before, after = saved.string[: saved.start()], saved.string[saved.end() :].splitlines()[1:]
    return f"{saved[2]}=$?" in before and all(
        _ONLY_REPORTS.match(line) and f"{saved[2]}=" not in line for line in after
    )


def _names_delivery(text: str) -> bool:
    return mentions(text, "deployment", "migration", "publication", "release") or _CHANGES.search(text) is not None


def _may_deliver(text: str) -> bool:
    """Return whether a script or the name of an action suggests more than checks and reports."""
    lines = (line for line in text.splitlines() if not _PREPARES.fullmatch(line))
    is_known = all(_ONLY_REPORTS.match(line) or names_other_work(line) for line in lines)
    return _names_delivery(text) or not (is_known or text.startswith(("actions/", "codecov/", "github/")))


def _fails_for_code(step: Step, output: str, lookup: Lookup) -> bool:
    """Return whether a step fails the job if an output is not 0."""
    condition = step.condition
    if condition is None or output not in condition.text or step.continue_on_error is not None:
        return False
    if not all(is_certain(Text(condition.text.replace(output, code), condition.at), lookup) for code in ("'1'", "'2'")):
        return False
    if step.run is not None:
        return _FAILS.search(step.run.text) is not None and not _SUCCEEDS.search(step.run.text)
    return "script" in step.inputs and _SETS_FAILED.match(step.inputs["script"].text) is not None


def list_handled_steps(step: Step, lookup: Lookup) -> list[str]:
    """Return the IDs of the steps whose failure starts a step that is skipped otherwise."""
    condition = step.condition
    names = dict.fromkeys(_OUTCOME.findall(condition.text)) if condition is not None else {}
    if condition is None or not names or is_possible(_assume_failure(condition, ""), lookup, SUCCEEDED):
        return []
    return [name for name in names if is_possible(_assume_failure(condition, name), lookup, SUCCEEDED)]


def is_failure_raised(step: Step, later_steps: Iterable[Step], lookup: Lookup) -> bool:
    """Return whether a later step always fails the job if this step has failed."""
    attempts = {step.id}
    for later in later_steps:
        is_retry = _is_retry(later, step, attempts, lookup)
        if later.continue_on_error is None and (is_retry or _raises_failure(later, step.id, lookup)):
            return True
        if is_retry:
            attempts.add(later.id)
        elif later.run is None or not _ONLY_WAITS.fullmatch(later.run.text):
            attempts.clear()  # after a checkout, the same command is a rollback
    return False


def _is_retry(later: Step, step: Step, attempts: set[str], lookup: Lookup) -> bool:
    """Return whether a later step repeats a step whenever all attempts so far have failed."""
    if later.condition is None or _describe_work(later, lookup) != _describe_work(step, lookup):
        return False
    names = set(_OUTCOME.findall(later.condition.text))
    earlier = _OUTCOME.findall(step.condition.text) if step.condition is not None else []
    failed = Text(_OUTCOME.sub("'failure'", later.condition.text), later.condition.at)
    return bool(names & attempts) and names <= {*attempts, *earlier} and is_certain(failed, lookup)


def _describe_work(step: Step, lookup: Lookup) -> list[object]:
    settings = [{name: text.text for name, text in each.items()} for each in (step.inputs, step.env)]
    return [*(each.text for each in (step.run, step.uses, lookup.folder_of(step)) if each is not None), *settings]


def _raises_failure(step: Step, failed: str, lookup: Lookup) -> bool:
    """Return whether a step fails because of the outcome of another one, in its condition or its script."""
    if step.run is None:
        return False
    condition, script = step.condition, step.run.text
    in_condition = condition is not None and failed in _OUTCOME.findall(condition.text)
    in_script = any(failed in _OUTCOME.findall(text) for text in (script, *(each.text for each in step.env.values())))
    if not (in_condition or in_script):
        return False
    if condition is not None and not is_certain(_assume_failure(condition, failed), lookup):
        return False
    if in_condition and _FAILS.search(script) and not _SUCCEEDS.search(script):
        return True
    return in_script and _always_exits(step, step.run.text, failed)


def _always_exits(step: Step, script: str, failed: str) -> bool:
    """Return whether a script ends with an error if one step has failed, and all others have succeeded."""

    def fill(text: str) -> str:
        return _OUTCOME_VALUE.sub(lambda match: "failure" if match[1] == failed else "success", text)

    values: dict[str, tuple[str, ...]] = {
        name: (value,) for name, text in step.env.items() if "$" not in (value := fill(text.text))
    }
    state = State(lambda _: step.at, lambda _: None, str, variables=values, constants=Constants(environment=values))
    try:
        run(fill(script), state)
    except ShellError, Unreadable:
        return False
    return has_always_failed(state, script)


def has_always_failed(state: State, script: str) -> bool:
    """Return whether an evaluated script ends with an error in all of its branches."""
    return state.has_failed and not (state.may_end or state.hides_failures or _MAY_SUCCEED.search(script))


def _assume_failure(condition: Text, failed: str) -> Text:
    """Return a condition in which one step has failed, and all others have succeeded."""
    text = _OUTCOME.sub(lambda match: "'failure'" if match[1] == failed else "'success'", condition.text)
    return Text(text, condition.at)
