"""List the inputs that the definition of a job shows: its actions, the workflows that contain it, and other jobs."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import partial

from msgspec.structs import replace

from auditor.analysis.steps.inputs.images import Run, list_image_inputs
from auditor.analysis.steps.inputs.sources import describe_code, describe_job_result
from auditor.analysis.steps.inputs.stored_results import is_object, list_skipped_builds, resolve_objects
from auditor.analysis.steps.scripts.traced_values import ValueOrigin
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.inputs.artifact_inputs import list_artifact_inputs
from auditor.collectors.github_actions.inputs.value_origins import trace
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.jobs.earlier_jobs import EarlierJobs
from auditor.collectors.github_actions.jobs.images import referenced_code
from auditor.collectors.github_actions.jobs.runners import list_runner_inputs
from auditor.collectors.github_actions.parsing.workflow import local_path
from auditor.model.facts.actions import JobImage
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.text.located import Text

_NEEDS = re.compile(r"(?i)(?<![\w.-])(?:needs|jobs)(?:\.([\w*-]+)|\['([\w-]+)'\]|(?=\s*[\[)]))(\.result)?")
_EVENT_FIELD = re.compile(r"\$\(.*?((?:\.[A-Za-z_]\w*)+)")
_INPUTS = re.compile(r"(?i)(?<![\w.-])inputs(?:\.([\w-]+)|(?=\s*[\[)]))")


def list_job_inputs(
    job: AnalyzedJob, others: EarlierJobs, pipeline: Pipeline, repository: Repository
) -> Iterator[Input]:
    """Yield the inputs of the steps, and those that do not depend on their order."""
    graph, node, by_node = pipeline.graph, job.node, others.by_node
    required = others.list_required_verifications(job)
    run = Run(job.id, {}, partial(_list_origins, job, others))
    verified = [item.subject for actions in (*required, job.actions) for item in actions.fetched.verifications]
    fetched, own = job.actions.fetched, _refine(job.actions.inputs, run, verified)
    has_objects = any(map(is_object, job.actions.inputs))
    yield from () if has_objects else own
    yield from _list_code_inputs(node, job.reader.images)
    yield from list_runner_inputs(job.runners, job.lookup)
    for name, at in _list_used_jobs(node, graph.nodes):
        yield from (describe_job_result(other.id, at) for other in by_node.get(name, ()))
    typed = {each.at for each in job.actions.inputs if each.type == "action" and each.origin == "starter"}
    images = [image for image in job.reader.images if image.role == "image" and image.at not in typed]
    fetched.containers += [(image.reference, image.at) for image in images]
    if not (job.actions.touches or job.actions.builds or fetched.has_images or fetched.artifacts or has_objects):
        return
    run = replace(run, contexts={other.id: other.signs.context for other in (*others.list_preceding(job), job)})
    yield from resolve_objects(own, run) if has_objects else ()
    yield from list_skipped_builds(run, partial(_depends_on_output, node))
    yield from list_image_inputs(run, required, repository.scope)
    yield from list_artifact_inputs(job, run, by_node, graph, repository.analyzed)


def _depends_on_output(node: JobNode, at: At) -> bool:
    """Return whether the result of an earlier step or job decides if the step at a location runs."""
    steps = [step for step in node.job.steps if step.at.source == at.source and step.at.line <= at.line]
    conditions = [*(each.job.condition for each in node.chain), *(step.condition for step in steps[-1:])]
    return any(each is not None and (".outputs." in each.text or ".outcome" in each.text) for each in conditions)


def _list_origins(owner: AnalyzedJob, others: EarlierJobs, text: str) -> Iterator[ValueOrigin]:
    """Yield the origins of a text in which inputs and outputs are filled in, so that it can be one of a caller or of an
    earlier job."""
    if "GITHUB_EVENT_PATH" in text and (field := _EVENT_FIELD.search(text)):
        text += f"${{{{ github.event{field[1]} }}}}"
    for job in (owner, *reversed(others.list_preceding(owner) if "steps." in text else [])):
        node = job.node.chain[-1] if "inputs." in text else job.node
        yield from trace(Text(text, job.node.job.at), replace(job.lookup, node=node)).origins


def _refine(inputs: list[Input], run: Run, verified: list[str]) -> Iterator[Input]:
    """Yield the inputs of the steps. A value is no manifest or option if it is a command already, or a verified digest."""
    covered = {each.name for each in inputs if each.type == "text" and each.origin not in {"secret", "unknown"}}
    covered |= {origin.name for digest in verified for origin in run.list_origins(digest)}
    for each in inputs:
        can_be_any = each.origin == "release" or (each.origin == "ref" and not each.ref.startswith("tag "))
        if each.type not in {"manifests", "option"} or each.name not in covered:
            yield replace(each, ref="*") if can_be_any and run.find_choice(each.ref) else each


def _list_code_inputs(node: JobNode, images: Iterable[JobImage]) -> Iterator[Input]:
    """Yield the actions of a job, and the workflows of other repositories that contain it."""
    used = [image for image in images if image.role in {"action", "workflow"} and not local_path(image.reference)]
    for caller in node.chain[1:]:
        if caller.job.uses is not None and not local_path(caller.job.uses.text):
            used.append(referenced_code(caller.job.uses, "workflow"))
    return map(describe_code, used)


def _list_used_jobs(node: JobNode, nodes: Mapping[str, JobNode]) -> Iterator[tuple[str, At]]:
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
    for text in nodes[called[0]].workflow.outputs.values():
        for other in _select_jobs(text, called):
            yield from _expand_call(other, nodes)
