"""Divide a workflow into pipelines: one for each group of events that run the same steps."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.events import Event, list_events
from auditor.collectors.github_actions.expand import FindWorkflow, JobNode, expand_jobs
from auditor.collectors.github_actions.lookup import Lookup, RunContext
from auditor.collectors.github_actions.outcomes import JobGraph, Result
from auditor.collectors.github_actions.targets import find_target
from auditor.collectors.github_actions.workflow import Step, Workflow
from auditor.readers.github_expressions import (
    ANY_STATUS,
    ExpressionError,
    Status,
    evaluate_condition,
    known,
    parse_condition,
)
from auditor.readers.text.located import Text

_SWITCHES = frozenset({"push", "load", "publish", "dry-run", "dry_run", "skip", "prod", "production", "deploy"})
"""Inputs of actions whose value changes what a step does."""
SUCCEEDED = Status(success=known(True), failure=known(False), cancelled=known(False))
"""No earlier step failed."""


class Pipeline(Struct, frozen=True, kw_only=True):
    """A workflow under one group of events."""

    label: str
    """The events, "" if all events run the same steps."""
    graph: JobGraph
    """The jobs that can run."""

    @property
    def events(self) -> tuple[Event, ...]:
        return self.graph.run.events


def divide(
    workflow: Workflow,
    others: Mapping[str, Sequence[Workflow]],
    find_workflow: FindWorkflow,
    repository: str,
    branch: str,
) -> list[Pipeline]:
    """Return the pipelines of a workflow, in the order of its events. `others`: the workflows of the repository by name."""
    nodes = expand_jobs(workflow, find_workflow)
    groups: dict[object, list[tuple[Event, dict[str, JobNode]]]] = {}
    events = list_events(workflow, others)
    has_pushes = any(event.cause == "push" for event in events)
    for event in events:
        run = RunContext((event,), repository, branch)
        running = running_jobs(nodes, run)
        has_own_tags = has_pushes and event.cause in {"tag", "pull_request"} and _derives_image_tags(running)
        groups.setdefault((_signature(running, run), has_own_tags and event.cause), []).append((event, running))
    pipelines = []
    if any(running for ((_, running), *_) in groups.values()):  # an event that runs no job is no pipeline
        groups = {key: members for key, members in groups.items() if members[0][1]}
    for members in groups.values():
        run = RunContext(tuple(event for event, _ in members), repository, branch)
        label = ", ".join(dict.fromkeys(event.label for event, _ in members)) if len(groups) > 1 else ""
        pipelines.append(Pipeline(label=label, graph=JobGraph(members[0][1], run)))
    return pipelines


def running_jobs(nodes: Mapping[str, JobNode], run: RunContext) -> dict[str, JobNode]:
    """Return the jobs that can run for an event. A job that needs one that never runs is skipped too, unless its
    condition allows it."""
    graph = JobGraph(nodes, run)
    excluded = {name for name, node in nodes.items() if not graph.evaluate(node, ANY_STATUS).can_be(True)}
    forced: dict[str, Result] = dict.fromkeys(excluded, "skipped")
    running: dict[str, JobNode] = {}
    for name, node in nodes.items():  # a calling job comes before those that it calls
        is_called = node.caller is None or node.caller.id in running
        if is_called and name not in excluded and graph.can_start(name, forced):
            running[name] = node
    return running


def list_excluded_branches(pipeline: Pipeline, job: str) -> list[str]:
    """Return the branches that a `push` trigger names, but for which a job is skipped."""
    graph = pipeline.graph
    if all(node.job.condition is None for node in graph.nodes.values()):
        return []
    runs = {
        name: replace(graph.run, events=(replace(event, refs=known(f"refs/heads/{name}")),))
        for event in pipeline.events
        if event.name == event.cause == "push" and len(event.trigger.branches) > 1
        for name in event.trigger.branches
        if set(name).isdisjoint("*?+[!")
    }
    return [name for name, run in runs.items() if job not in running_jobs(graph.nodes, run)]


def _signature(nodes: Mapping[str, JobNode], run: RunContext) -> object:
    """Return a value that is equal for events that run the same steps with the same switches and targets.

    `pull_request_target` is always separate, because its jobs have the secrets of the repository.
    """
    jobs = []
    for name, node in nodes.items():
        lookup = Lookup(run=run, node=node, env=(node.job.env, node.workflow.env))
        steps = tuple(
            (number, *_switches(step, lookup)) for number, step in enumerate(node.job.steps) if may_run(step, lookup)
        )
        environment = node.job.environment
        target = lookup.fill(environment.name.text) if environment is not None else find_target(lookup)
        jobs.append((name, steps, target))
    return tuple(jobs), any(event.name == "pull_request_target" and not event.merged for event in run.events)


def _derives_image_tags(nodes: Mapping[str, JobNode]) -> bool:
    """Return whether a step names images after the ref, so that only Git tags publish versions."""
    return any(
        step.uses is not None and step.uses.text.lower().startswith("docker/metadata-action@")
        for node in nodes.values()
        for step in node.job.steps
    )


def _switches(step: Step, lookup: Lookup) -> tuple[str, ...]:
    """Return the values of inputs such as `push`, if they are expressions."""
    return tuple(
        f"{name}={lookup.fill(text.text)}"
        for name, text in step.inputs.items()
        if name.lower() in _SWITCHES and "${{" in text.text
    )


def may_run(step: Step, lookup: Lookup) -> bool:
    """Return whether a step can run for the events, whatever happened before it."""
    return step.condition is None or is_possible(step.condition, lookup, ANY_STATUS)


def is_possible(condition: Text, lookup: Lookup, status: Status) -> bool:
    """Return whether an `if` can be true. An invalid one counts as true."""
    try:
        return evaluate_condition(parse_condition(condition.text), lookup, status).can_be(True)
    except ExpressionError:
        return True


def can_be_skipped(step: Step, lookup: Lookup) -> bool:
    """Return whether the `if` of a step can be false although no earlier step failed."""
    if step.condition is None:
        return False
    try:
        return evaluate_condition(parse_condition(step.condition.text), lookup, SUCCEEDED).can_be(False)
    except ExpressionError:
        return True
