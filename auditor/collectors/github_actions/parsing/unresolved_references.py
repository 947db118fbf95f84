"""Find references to jobs, steps and outputs that do not exist. GitHub replaces them by nothing, without an error."""

from collections.abc import Iterator, Mapping

from auditor.collectors.github_actions.parsing.build import ALL
from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.workflow import Job
from auditor.readers.github_expressions import find_expressions, list_paths
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.yaml import Node
from auditor.words import clip

CONTEXTS = ("needs.", "steps.")
_CONTEXTS = frozenset({"needs", "steps", "jobs"})
"""`jobs` exists only in the outputs of a called workflow."""


def check_references(jobs: Mapping[str, Job], node: Node, diagnostics: Diagnostics) -> None:
    """Add the first use of each such reference in a job to the settings without effect. `node`: the value of `jobs`."""
    by_name = {name.lower(): job for name, job in jobs.items()}
    for name, value in node.pairs():
        job = jobs[name]
        steps = {step.id.lower() for step in job.steps}
        needs = {need.text.lower() for need in job.needs}
        seen: set[str] = set()
        for text, line, path in _find_references(value):
            reference = ".".join(path[:4])
            reason = _explain(path, needs, steps, by_name)
            if reason and reference not in seen:
                seen.add(reference)
                diagnostics.ignore(
                    f"job `{name}`: `{clip(reference)}` is always empty, because {reason}",
                    diagnostics.line_location(text, line),
                )


def check_call_outputs(outputs: Mapping[str, Text], jobs: Mapping[str, Job], diagnostics: Diagnostics) -> None:
    """Add the outputs of `workflow_call` that use a job or job output that does not exist."""
    by_name = {name.lower(): job for name, job in jobs.items()}
    for name, text in outputs.items():
        paths = [path for _, _, body in find_expressions(text.text) for path in _list_references(body)]
        for path in paths:
            if path[0] != "jobs" or path[1] == "*":
                continue
            job = by_name.get(path[1].lower())
            reason = _explain_output(path, job) if job is not None else "the workflow has no such job"
            if reason:
                reference = clip(".".join(path[:4]))
                diagnostics.ignore(f"output `{clip(name)}`: `{reference}` is always empty, because {reason}", text.at)


def _explain(path: tuple[str, ...], needs: set[str], steps: set[str], jobs: Mapping[str, Job]) -> str:
    """Return why a reference is always empty, or ""."""
    context, name = path[0], path[1].lower()
    if name == "*" or context == "jobs":
        return ""
    if context == "steps":
        return "" if name in steps else f"the job has no step with the ID `{clip(path[1])}`"
    if name not in needs:
        return f"`{clip(path[1])}` is not in `needs` of this job"
    return _explain_output(path, jobs[name])


def _explain_output(path: tuple[str, ...], job: Job) -> str:
    """Return why a reference to an output of a job is always empty, or ""."""
    if len(path) < 4 or path[2].lower() != "outputs" or path[3] == "*" or job.uses is not None:
        return ""
    outputs = {output.lower() for output in job.outputs}
    return "" if path[3].lower() in outputs or ALL in outputs else f"`{path[1]}` has no such output"


def _find_references(node: Node, *, is_condition: bool = False) -> Iterator[tuple[Node, int, tuple[str, ...]]]:
    """Yield the references to jobs and steps in a value, each with the text that contains it and the line in the text."""
    if node.kind != "scalar":
        for key, value in [*node.pairs(), *(("", item) for item in node.children())]:
            yield from _find_references(value, is_condition=key == "if")
    elif any(context in node.text.lower() for context in CONTEXTS):
        expressions = find_expressions(node.text) or ([(0, 0, node.text)] if is_condition else [])
        for start, _, body in expressions:
            line = node.text.count("\n", 0, start)
            yield from ((node, line, path) for path in _list_references(body))


@cache_by_text
def _list_references(body: str) -> tuple[tuple[str, ...], ...]:
    paths = list_paths(body)
    return tuple((path[0].lower(), *path[1:]) for path in paths if path[0].lower() in _CONTEXTS and len(path) > 1)
