"""Check what GitHub verifies after the schema: IDs, dependencies, and references to workflows and actions."""

import re
from collections.abc import Mapping

from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.validate import is_expression
from auditor.collectors.github_actions.parsing.workflow import Job, Step
from auditor.model.place import At
from auditor.readers.text.located import Text
from auditor.words import clip

MAX_EXPRESSION = 21_000
"""Maximum length of a text that contains an expression."""
_ID = re.compile(r"(?!__)[A-Za-z_][A-Za-z0-9_-]{0,98}")
_CALLED = re.compile(r"(?:[.$]/|[^/@]+/[^/@]+/)\.github/workflows/[^/@]+\.ya?ml(@.+)?")
_ACTION = re.compile(r"[^/\\@]+(?:[/\\]+[^/\\@]+)+[/\\]*@[^@]+")
_LOCAL = ("./", ".\\", "$/", "docker://")


def check_jobs(jobs: Mapping[str, Job], diagnostics: Diagnostics) -> None:
    """Add the errors for which GitHub rejects the file."""
    for job in jobs.values():
        if not _ID.fullmatch(job.id):
            diagnostics.refuse(f"invalid job ID `{clip(job.id)}`: use letters, digits, `_` and `-`", job.at)
        if job.uses is not None:
            _check_call(job.id, job.uses, diagnostics)
        check_steps(job.steps, diagnostics)
    _check_dependencies(jobs, diagnostics)


def _check_call(job: str, uses: Text, diagnostics: Diagnostics) -> None:
    reference, call = _CALLED.fullmatch(uses.text), f"job `{job}` calls `{clip(uses.text)}`"
    if reference is None:
        expected = "`./.github/workflows/FILE.yml` or `OWNER/REPOSITORY/.github/workflows/FILE.yml@REF`"
        diagnostics.refuse(f"{call}, which is not a workflow file. Use {expected}.", uses.at)
    elif uses.text.startswith(_LOCAL) and reference[1]:
        diagnostics.refuse(f"{call}: a workflow of the same repository cannot have a reference", uses.at)
    elif not (uses.text.startswith(_LOCAL) or reference[1]):
        diagnostics.refuse(f"{call}: the reference (`@REF`) is missing", uses.at)


def check_steps(steps: tuple[Step, ...], diagnostics: Diagnostics) -> None:
    """Check the steps of a job."""
    seen: set[str] = set()
    for step in steps:
        if step.id:
            if not _ID.fullmatch(step.id):
                diagnostics.refuse(f"invalid step ID `{clip(step.id)}`: use letters, digits, `_` and `-`", step.at)
            elif step.id.lower() in seen:
                diagnostics.refuse(f"two steps have the ID `{step.id}`", step.at)
            seen.add(step.id.lower())
        if step.uses is not None and not step.uses.text.startswith(_LOCAL) and not _ACTION.fullmatch(step.uses.text):
            message = f"`{clip(step.uses.text)}` is not an action. Use `OWNER/REPOSITORY@REF` or `./FOLDER`."
            diagnostics.refuse(message, step.uses.at)
        if step.run is not None and len(step.run.text) > MAX_EXPRESSION and is_expression(step.run.text):
            message = f"a script with an expression is longer than {MAX_EXPRESSION} characters"
            diagnostics.refuse(message, step.run.at)


def _check_dependencies(jobs: Mapping[str, Job], diagnostics: Diagnostics) -> None:
    """Find `needs` without a job, and jobs that wait for each other."""
    names = {name.lower(): name for name in jobs}
    open_needs: dict[str, dict[str, At]] = {}
    dependents: dict[str, list[str]] = {name: [] for name in names}
    for name, job in jobs.items():
        needs = open_needs[name.lower()] = {}
        for need in job.needs:
            if need.text.lower() in names:
                needs[need.text.lower()] = need.at
                dependents[need.text.lower()].append(name.lower())
            else:
                message = f"job `{name}` needs `{clip(need.text)}`, which is not a job of this workflow"
                diagnostics.refuse(message, need.at)
    ready = [name for name, needs in open_needs.items() if not needs]
    while ready:
        finished = ready.pop()
        del open_needs[finished]
        for waiting in dependents[finished]:
            if open_needs[waiting].pop(finished, None) and not open_needs[waiting]:
                ready.append(waiting)
    for waiting, needs in open_needs.items():
        blocking, at = next(iter(needs.items()))
        diagnostics.refuse(f"job `{names[waiting]}` and `{names[blocking]}` wait for each other (`needs`)", at)
