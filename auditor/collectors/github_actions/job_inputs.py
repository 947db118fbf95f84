"""List the inputs that the definition of a job shows: its actions, the workflows that contain it, and other jobs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from auditor.analysis.steps.sources import describe_code
from auditor.collectors.github_actions.expand import JobNode
from auditor.collectors.github_actions.images import referenced_code
from auditor.collectors.github_actions.workflow import local_path
from auditor.model.facts.actions import JobImage
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.text.located import Text
from auditor.readers.text.regex import compile_lazily

_NEEDS = compile_lazily(r"(?i)(?<![\w.-])(?:needs|jobs)(?:\.([\w*-]+)|\['([\w-]+)'\]|(?=\s*[\[)]))(\.result)?")
_INPUTS = compile_lazily(r"(?i)(?<![\w.-])inputs(?:\.([\w-]+)|(?=\s*[\[)]))")


def list_code_inputs(node: JobNode, images: Iterable[JobImage]) -> Iterator[Input]:
    """Yield the actions and containers of a job, and the workflows of other repositories that contain it. Services get
    neither its files nor its credentials."""
    used = [image for image in images if image.role != "service" and not image.reference.startswith("./")]
    while (caller := node.caller) is not None:
        if caller.job.uses is not None and not local_path(caller.job.uses.text):
            used.append(referenced_code(caller.job.uses, "workflow"))
        node = caller
    return (describe_code(image) for image in used if image.reference.strip())


def list_used_jobs(node: JobNode, nodes: Mapping[str, JobNode]) -> Iterator[tuple[str, At]]:
    """Yield the jobs whose outputs a job uses. Conditions do not count, because they only select reviewed steps."""
    job = node.job
    texts = [*node.workflow.env.values(), *job.env.values(), *(text for _, text in job.images)]
    for step in job.steps:
        texts += [*step.env.values(), *step.inputs.values(), *([Text(step.run.text, step.run.at)] if step.run else [])]
    yield from _list_producers([*texts, *job.inputs.values(), *job.secrets.values()], node, nodes)


def _list_producers(texts: list[Text], node: JobNode, nodes: Mapping[str, JobNode]) -> Iterator[tuple[str, At]]:
    """Yield the jobs whose outputs reach these texts of a job, also through its matrix and the inputs of its workflow."""
    matrix, caller = node.job.matrix, node.caller
    if matrix is not None:
        texts = [*texts, *matrix.computed.values(), *(text for leg in matrix.legs for text in leg.values())]
    texts = [text for text in texts if "${{" in text.text]
    for text in texts if node.needs else ():
        for name in _select_jobs(text, node.needs):
            yield from ((producer, text.at) for producer in _expand_call(name, nodes))
    if caller is not None:
        names = {name.lower() for text in texts for name in _INPUTS.findall(text.text)}
        passed = [text for name, text in caller.job.inputs.items() if name.lower() in names or "" in names]
        yield from _list_producers([*passed, *caller.job.secrets.values()], caller, nodes)


def _select_jobs(text: Text, candidates: Iterable[str]) -> list[str]:
    """Return the jobs whose outputs a text reads."""
    matches = (match for match in _NEEDS.finditer(text.text) if not match[3])
    names = {(match[1] or match[2] or "*").lower() for match in matches}
    return [name for name in candidates if "*" in names or name.rpartition("/")[2].lower() in names]


def _expand_call(name: str, nodes: Mapping[str, JobNode]) -> Iterator[str]:
    """Yield a job, or the jobs that set the outputs of the workflow that it calls."""
    called = [other for other in (nodes[name].called if name in nodes else ()) if other in nodes]
    if not called:
        yield name
        return
    trigger = nodes[called[0]].workflow.trigger("workflow_call")
    for text in trigger.outputs.values() if trigger is not None else ():
        for other in _select_jobs(text, called):
            yield from _expand_call(other, nodes)
