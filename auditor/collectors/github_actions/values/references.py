"""Find references in texts whose expressions `Lookup.fill` has resolved as far as possible."""

import re
from collections.abc import Callable

from auditor.analysis.steps.context import JobContext, Reference, TagKind, find_variables
from auditor.collectors.github_actions.values.lookup import PATH
from auditor.readers.github_expressions import find_expressions, list_paths

TAG_VARIABLES: dict[str, TagKind] = {
    "GITHUB_SHA": "commit",
    "github.sha": "commit",
    "github.event.pull_request.number": "pull_request",
    "github.event.number": "pull_request",
    "github.head_ref": "moving",
    "github.run_id": "other",
    "github.run_number": "other",
}
"""Value of GitHub Actions -> type of an image tag that contains it."""
UPSTREAM_RUN = "${{ github.event.workflow_run.id }}"
"""The run that starts a workflow with `workflow_run`. It is also the key of its artifacts in `JobContext.earlier_jobs`."""
_OUTPUT = re.compile(r"(jobs|steps|needs)\.([\w/ -]+)\.outputs\.([\w*-][\w./*-]*)")
"""An output, with a path if it contains JSON. `Lookup.fill` replaces `needs` by `jobs`, except for jobs that are not needed."""


def step_key(job: str, step: str) -> str:
    """Return the key of a step's outputs in `JobContext.earlier_jobs`."""
    return f"{job}#steps.{step}"


def reference_finder(pipeline: str, context: JobContext) -> Callable[[str], list[Reference]]:
    """Return a function that finds the references in a text: expressions and shell variables. An output is resolved if
    its job or step ran earlier."""

    def find(text: str) -> list[Reference]:
        if "${{" not in text:
            return find_variables(text)
        expressions = find_expressions(text)
        expression_references = [
            reference
            for start, end, body in expressions
            for reference in _parse(body.strip(), text[start:end], start, pipeline, context)
        ]
        variables = [
            variable
            for variable in find_variables(text)
            if not any(start <= variable.start < end for start, end, _ in expressions)
        ]
        return sorted([*expression_references, *variables], key=lambda reference: reference.start)

    return find


def _parse(body: str, raw: str, start: int, pipeline: str, context: JobContext) -> list[Reference]:
    output = _OUTPUT.fullmatch(body)
    if output is not None:
        kind, owner, name = output.groups()
        key = f"{pipeline}/{owner}" if kind == "jobs" else step_key(context.identity, owner)
        earlier = context.earlier_jobs.get(key) if kind != "needs" else None
        return [Reference("output", raw, start, name, key, earlier is not None)]
    if PATH.fullmatch(body):
        return [Reference("variable", raw, start, body.removeprefix("secrets.").removeprefix("env."))]
    secrets = [path[1] for path in list_paths(body) if path[0].lower() == "secrets" and len(path) == 2]
    return [Reference("variable", raw, start, name) for name in secrets] or [Reference("other", raw, start, body)]
