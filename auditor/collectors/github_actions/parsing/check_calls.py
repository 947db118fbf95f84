"""Check the calls between workflows. GitHub rejects a workflow if one of its calls is invalid."""

from collections.abc import Callable, Collection, Iterator, Mapping

from auditor.collectors.github_actions.parsing.workflow import (
    Job,
    Permissions,
    Trigger,
    Workflow,
    WorkflowFile,
    local_path,
)
from auditor.readers.text.located import Diagnostic, Text
from auditor.words import clip

_LEVELS = {"none": 0, "read": 1, "write": 2}
_TYPES = {"boolean": "`true` or `false`", "number": "a number"}


def check_calls(files: Mapping[str, WorkflowFile], unreadable: Collection[str]) -> None:
    """Refuse workflows with an invalid call. Both arguments contain paths relative to the repository."""
    pending = {path: _list_calls(file.workflow) for path, file in files.items() if file.workflow is not None}
    while pending:
        ready = [path for path, calls in pending.items() if not any(called in pending for called, _ in calls)]
        for path in ready or pending:
            file = files[path]
            for called, job in pending[path]:
                if not ready and called in pending:
                    file.refused.append(_diagnose(job, f"calls `{called}`, and the calls form a circle"))
                elif called in unreadable:
                    file.unclear.append(_diagnose(job, f"calls `{called}`, which could not be read"))
                else:
                    file.refused += _check_call(job, called, files.get(called), file.workflow)
                    file.refused_if_read_only += _check_default_permissions(
                        job, called, files.get(called), file.workflow
                    )
            file.workflow = None if file.refused else file.workflow
        pending = {path: calls for path, calls in pending.items() if ready and path not in ready}


def check_other_calls(workflow: Workflow, find_workflow: Callable[[str], Workflow | None]) -> list[Diagnostic]:
    """Return the errors in the inputs and secrets for workflows of other repositories. `find_workflow` returns a workflow
    by its reference, None if it is unknown."""
    errors: list[Diagnostic] = []
    for job in workflow.jobs.values():
        if job.uses is not None and not local_path(job.uses.text):
            called = find_workflow(job.uses.text)
            trigger = called.trigger("workflow_call") if called is not None else None
            errors += _check_values(job, job.uses.text, trigger) if trigger is not None else ()
    return errors


def _list_calls(workflow: Workflow) -> list[tuple[str, Job]]:
    """Return the paths of the called workflows of the same repository, with the calling job."""
    return [
        (path, job) for job in workflow.jobs.values() if job.uses is not None and (path := local_path(job.uses.text))
    ]


def _diagnose(job: Job, problem: str) -> Diagnostic:
    return Diagnostic("invalid", f"job `{job.id}` {problem}", job.uses.at if job.uses is not None else job.at)


def _check_call(job: Job, path: str, file: WorkflowFile | None, caller: Workflow | None) -> Iterator[Diagnostic]:
    """Yield the errors in a call."""
    if file is None or file.workflow is None:
        problem = "does not exist" if file is None else "GitHub rejects" if file.refused else "contains no workflow"
        yield _diagnose(job, f"calls `{path}`, which {problem}")
        return
    trigger = file.workflow.trigger("workflow_call")
    if trigger is None:
        yield _diagnose(job, f"calls `{path}`, which has no `on.workflow_call`")
        return
    yield from _check_values(job, path, trigger)
    allowed = job.permissions or (caller.permissions if caller is not None else None)
    if excess := _find_excess_of_workflow(file.workflow, allowed):
        yield _diagnose(job, f"calls `{path}`, which needs a permission that the job does not give it: `{excess}`")


def _check_default_permissions(
    job: Job, path: str, file: WorkflowFile | None, caller: Workflow | None
) -> Iterator[Diagnostic]:
    """Yield the error in a call without `permissions`, if the default token of the repository can only read."""
    if file is None or file.workflow is None or caller is None or caller.trigger("workflow_call") is not None:
        return
    read_only = Permissions(scopes=dict.fromkeys(("contents", "metadata", "packages"), "read"), at=job.at)
    if not (job.permissions or caller.permissions) and (excess := _find_excess_of_workflow(file.workflow, read_only)):
        yield _diagnose(job, f"calls `{path}`, which needs `{excess}`, but the default token can only read")


def _find_excess_of_workflow(called: Workflow, allowed: Permissions | None) -> str:
    requests = (called.permissions, *(job.permissions for job in called.jobs.values()))
    return next(filter(None, (_find_excess(requested, allowed) for requested in requests)), "")


def _check_values(job: Job, path: str, trigger: Trigger) -> Iterator[Diagnostic]:
    """Compare the inputs and secrets of a call with those that the called workflow declares."""
    inputs = {name: declared.required for name, declared in trigger.inputs.items()}
    kinds = [("input", job.inputs, inputs)]
    if not job.inherits_secrets:
        kinds.append(("secret", job.secrets, trigger.secrets))
    for kind, passed, declared in kinds:
        if "*" in passed:
            continue
        known_names, given_names = {name.lower() for name in declared}, {name.lower() for name in passed}
        for name, value in passed.items():
            if name.lower() not in known_names:
                yield Diagnostic("invalid", f"job `{job.id}`: `{path}` has no {kind} `{clip(name)}`", value.at)
        for name, is_required in declared.items():
            if is_required and name.lower() not in given_names:
                yield _diagnose(job, f"does not set the {kind} `{clip(name)}`, which `{path}` requires")
    yield from _check_types(job, path, trigger)


def _check_types(job: Job, path: str, trigger: Trigger) -> Iterator[Diagnostic]:
    """Compare the values and defaults of inputs with their types. GitHub converts other types to text, but not back."""
    passed = {name.lower(): value for name, value in job.inputs.items()}
    for name, declared in trigger.inputs.items():
        value = passed.get(name.lower())
        if value is not None and not _has_type(value, declared.type):
            problem = f"the input `{clip(name)}` of `{path}` must be {_TYPES[declared.type]}, not {_describe(value)}"
            yield Diagnostic("invalid", f"job `{job.id}`: {problem}", value.at)
        if declared.default is not None and not _has_type(declared.default, declared.type):
            problem = f"must be {_TYPES[declared.type]}, not {_describe(declared.default)}"
            yield _diagnose(job, f"calls `{path}`, in which the default of the input `{clip(name)}` {problem}")


def _has_type(value: Text, expected: str) -> bool:
    """Return whether a value can have the type of an input. Expressions are checked only when the job starts."""
    if expected not in _TYPES or "${{" in value.text:
        return True
    return value.literal and bool(value.text) and (value.text in {"true", "false"}) == (expected == "boolean")


def _describe(value: Text) -> str:
    return "empty" if not value.text else f"`{value.text}`" if value.literal else f"the text `{clip(value.text)}`"


def _find_excess(requested: Permissions | None, allowed: Permissions | None) -> str:
    """Return a permission that is requested but not allowed, such as `packages: write`, or "".

    Without `permissions`, the settings of the repository decide.
    """
    if requested is None or allowed is None:
        return ""
    if requested.everything:
        is_allowed = _LEVELS[requested.everything] <= _LEVELS[allowed.everything or "none"]
        return "" if is_allowed else f"{requested.everything}-all"
    for scope, access in requested.scopes.items():
        granted = allowed.everything or allowed.scopes.get(scope, "none")
        if _LEVELS.get(access, 0) > _LEVELS.get(granted, 2):
            return f"{scope}: {access}"
    return ""
