"""Divide a workflow into pipelines: one for each group of events that run the same steps.

If an event is added or removed, the IDs of pipelines can change. `auditor check` matches pipelines by their events.
A waiver or baseline entry applies to the pipeline that replaces its own, if there is exactly one, but never to an
added pipeline for `pull_request_target` or comments.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.tools.loading import find_action_row
from auditor.analysis.tools.suggestions import TARGET_INPUTS
from auditor.analysis.vocabulary.stages import CLEAR_PRODUCTION_WORDS, names_other_environment, names_production
from auditor.collectors.github_actions.budget import MAX_PAIRS, MAX_RUN_STEPS, Budget, TooLargeError
from auditor.collectors.github_actions.calls.expand import FindWorkflow, JobNode, expand_jobs
from auditor.collectors.github_actions.events.event_scripts import EventScripts, Summary
from auditor.collectors.github_actions.events.events import Event, Workflows, list_events, list_unusual_events
from auditor.collectors.github_actions.jobs.legs import choose_computed_legs, count_legs, find_stage_key
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.jobs.selected_stages import selects_other_keys
from auditor.collectors.github_actions.jobs.targets import find_target, names_environment_input
from auditor.collectors.github_actions.parsing.workflow import Script, Step, Workflow
from auditor.collectors.github_actions.steps.job_files import JobFiles
from auditor.collectors.github_actions.steps.skipped_releases import skips_release
from auditor.collectors.github_actions.values.conditions import may_run
from auditor.collectors.github_actions.values.lookup import Lookup, RunContext, unite
from auditor.readers.github_expressions import known
from auditor.readers.text.located import Text

_SWITCHES = CLEAR_PRODUCTION_WORDS | {"push", "load", "publish", "dry-run", "dry_run", "skip", "deploy"}
"""Inputs of actions whose value changes what a step does."""
_REF_AS_TAG = re.compile(r"[\w}](?<!HEAD):\$(?:\{\{ *github\.ref_name|\{?GITHUB_REF_NAME)")
_TAGS = re.compile(r"(?i)refs/(?:tags|\*|heads/\*)|ref_type|ref_name|GITHUB_REF##|git describe")
_JobSignature = tuple[str, tuple[tuple[int, tuple[str, ...]], ...], str]
"""The ID of a job, the number and switches of each step that can run, and the target."""


class Pipeline(Struct, frozen=True, kw_only=True):
    """A workflow under one group of events."""

    label: str
    """The events, "" if all events run the same steps."""
    graph: JobGraph
    """The jobs that can run."""

    @property
    def events(self) -> tuple[Event, ...]:
        return self.graph.run.events


class _Run(Struct, frozen=True):
    """The jobs and steps that run for one event."""

    event: Event
    jobs: dict[str, JobNode]
    signature: tuple[_JobSignature, ...]

    @property
    def steps(self) -> set[tuple[str, int | None]]:
        """The job and number of each step. None stands for the job itself."""
        return {(job, number) for job, steps, _ in self.signature for number in (None, *(step[0] for step in steps))}


def divide(
    workflow: Workflow,
    others: Workflows,
    find_workflow: FindWorkflow,
    repository: str,
    branch: str,
    *,
    host: str = "",
    has_callers: bool = False,
    files: JobFiles | None = None,
    budget: Budget | None = None,
) -> list[Pipeline]:
    """Return the pipelines of a workflow, in the order of its events. `has_callers`: whether a workflow of the same
    repository calls it. `files`: without them, scripts are not evaluated. Raises TooLargeError."""
    context = RunContext((), repository, branch, host, workflow.name, budget=budget or Budget())
    nodes = expand_jobs(workflow, find_workflow)
    context.budget.count_scripts(step for node in nodes.values() for step in node.job.steps)
    usual = list_events(workflow, others, branch)
    scripts = EventScripts(files, has_several_events=len(usual) > 1) if files is not None else None
    unusual = partial(list_unusual_events, workflow, others, has_callers=has_callers)
    runs = _list_runs(usual, unusual, JobGraph(nodes, context), scripts)
    signatures = Counter(run.signature for run in runs)
    has_pushes = any(run.event.cause == "push" for run in runs)
    groups: dict[object, list[_Run]] = {}
    for run in [run for run in runs if run.jobs] or runs:  # an event that runs no job is no pipeline
        event = run.event
        has_own_tags = has_pushes and event.cause in {"tag", "pull_request"} and _derives_image_tags(run.jobs, files)
        has_own_tags = has_own_tags or (has_pushes and _names_image_after_release(run))
        # `pull_request_target` is always separate, because its jobs have the secrets of the repository.
        is_target = event.name == "pull_request_target" and not event.merged
        summaries: dict[str, Summary] = {}
        if scripts is not None and signatures[run.signature] > 1:  # only the commands can tell these events apart
            summaries = scripts.evaluate(nodes, context.select(event), run.jobs)[1]
        commands = tuple(map(summaries.get, run.jobs))
        groups.setdefault((run.signature, commands, is_target, has_own_tags and event.cause), []).append(run)
    groups = {
        key: group for key, group in groups.items() if not all(_is_incidental_tag(run, runs, files) for run in group)
    }
    jobs = [(nodes[job], steps) for first, *_ in groups.values() for job, steps, _ in first.signature]
    if sum(len(steps) * count_legs(node) for node, steps in jobs) > MAX_RUN_STEPS:
        raise TooLargeError(f"it has more than {MAX_RUN_STEPS:,} steps for all events and matrix values")
    for node, steps in jobs:
        context.budget.plan((node.job.steps[number] for number, _ in steps), count_legs(node))
    pipelines = []
    for members in groups.values():
        events = tuple(run.event for run in members)
        label = ", ".join(dict.fromkeys(event.label for event in events)) if len(groups) > 1 else ""
        pipelines.append(Pipeline(label=label, graph=JobGraph(members[0].jobs, context.select(*events))))
    if sum(len(each.graph.preceding_jobs(job)) for each in pipelines for job in each.graph.nodes) > MAX_PAIRS:
        raise TooLargeError(f"it has more than {MAX_PAIRS:,} pairs of jobs of which one waits for the other")
    return pipelines


def has_skipped_jobs(workflow: Workflow, pipelines: list[Pipeline], *, has_callers: bool) -> bool:
    """Return whether a job is in none of the pipelines of its workflow. The jobs of a reusable workflow are evaluated with
    its callers instead."""
    if not pipelines or has_callers or all(trigger.event == "workflow_call" for trigger in workflow.triggers):
        return False
    running = {name: node for pipeline in pipelines for name, node in pipeline.graph.nodes.items()}
    return not running.keys() >= set(workflow.jobs).union(*(node.called for node in running.values()))


def join_pipelines(
    workflow: Workflow, pipelines: list[Pipeline], others: Workflows, find_workflow: FindWorkflow
) -> Pipeline:
    """Return all jobs and events of a workflow as one pipeline, including jobs that never run and events without jobs."""
    run = pipelines[0].graph.run
    events = (*list_events(workflow, others, run.default_branch), *(one for each in pipelines for one in each.events))
    by_label = {(event.name, event.label): event for event in events}  # those of pipelines have the outputs of scripts
    return Pipeline(label="", graph=JobGraph(expand_jobs(workflow, find_workflow), run.select(*by_label.values())))


def _is_incidental_tag(run: _Run, runs: list[_Run], files: JobFiles | None) -> bool:
    """Return whether tags start a workflow only because `push` has no filter, and differ from the pushes to branches
    only by doing less. A workflow that mentions tags or uses the name of the ref can treat them as releases."""
    trigger = run.event.trigger
    if run.event.label != "tag" or trigger.tags or trigger.tags_ignore or _derives_image_tags(run.jobs, files):
        return False
    push = next((other for other in runs if other.event.label == "push" and other.jobs), None)
    jobs = [node.job for node in run.jobs.values()]
    texts: list[Text | Script | None] = [text for job in jobs for text in (job.condition, *job.env.values())]
    for step in (step for job in jobs for step in job.steps):
        texts += [step.condition, step.run, *step.env.values(), *step.inputs.values()]
    texts += [text for node in run.jobs.values() for text in (*node.workflow.env.values(), *node.job.inputs.values())]
    has_mention = any(text is not None and _TAGS.search(text.text) for text in texts)
    return push is not None and run.steps <= push.steps and not has_mention


def _list_runs(
    events: Iterable[Event], list_unusual: Callable[[], Iterable[Event]], graph: JobGraph, scripts: EventScripts | None
) -> list[_Run]:
    """Return the runs of the usual events, and of the unusual ones that reach further jobs or steps."""
    nodes, context = graph.nodes, graph.run

    def evaluate(event: Event) -> _Run:
        if scripts is not None:
            event = scripts.add_outputs(nodes, context.select(event))
        single = context.select(event)
        jobs = graph.running_jobs(single)
        if scripts is not None and scripts.has_several_events:
            jobs = _omit_rejected_jobs(jobs, JobGraph(nodes, single), scripts)
        return _Run(event, jobs, _signature(jobs, single))

    runs = [evaluate(event) for event in events]
    reached = {step for run in runs for step in run.steps}
    if len(reached) < sum(len(node.job.steps) + 1 for node in nodes.values()):
        for unusual in map(evaluate, list_unusual()):
            if not unusual.steps <= reached:
                key = (unusual.event.name, unusual.event.label)
                runs = [*(run for run in runs if (run.event.name, run.event.label) != key), unusual]
    return runs


def _omit_rejected_jobs(jobs: dict[str, JobNode], graph: JobGraph, scripts: EventScripts) -> dict[str, JobNode]:
    """Return the jobs without those that require the success of a job that always fails for the event."""
    needed = {name for node in jobs.values() for name in node.needs}
    for guard in [name for name in jobs if name in needed and scripts.rejects_event(jobs[name], graph.run)]:
        stopped = {name for name in jobs if graph.is_required(guard, name)}
        if graph.nodes[guard].needs:  # it can be skipped together with an earlier job
            stopped = {name for name in stopped if not graph.starts_after(guard, "skipped", name)}
        jobs = {name: node for name, node in jobs.items() if name not in stopped}
    return jobs


def list_excluded_branches(pipeline: Pipeline, job: str) -> list[str]:
    """Return the branches that a `push` trigger names, but for which a job is skipped."""
    graph = pipeline.graph
    runs = {
        name: graph.run.select(replace(event, refs=known(f"refs/heads/{name}")))
        for event in pipeline.events
        if event.name == event.cause == "push" and len(event.trigger.branches) > 1
        for name in event.trigger.branches
        if set(name).isdisjoint("*?+[!")
    }
    return [name for name, run in runs.items() if job not in graph.running_jobs(run)]


def _signature(nodes: Mapping[str, JobNode], run: RunContext) -> tuple[_JobSignature, ...]:
    """Return a value that is equal for events that run the same steps with the same switches and targets."""
    jobs = []
    for name, node in nodes.items():
        lookup = Lookup(run=run, node=node, env=(node.job.env, node.workflow.env))
        steps = tuple(
            (number, _switches(step, lookup)) for number, step in enumerate(node.job.steps) if may_run(step, lookup)
        )
        jobs.append((name, steps, _describe_target(lookup) + _describe_exclusions(lookup) + _describe_legs(lookup)))
    return tuple(jobs)


def _describe_target(lookup: Lookup) -> str:
    """Return the environments of a job, or the target that it receives or passes to a workflow that was not read."""
    job = lookup.node.job
    if job.environment is not None:
        variants = choose_computed_legs(lookup, job.environment.name)
        names = unite(variant.value_of(job.environment.name) for variant in variants).texts
        return ", ".join(sorted(names)) if names else lookup.fill(job.environment.name.text)
    passed = [text.text for name, text in job.inputs.items() if lookup.node.problem and name.lower() in TARGET_INPUTS]
    target = ", ".join(map(lookup.fill, passed)) or find_target(lookup) or _describe_variables(lookup)
    return target or ("other keys" if selects_other_keys(lookup) else "")


def _describe_exclusions(lookup: Lookup) -> str:
    """Return whether the matrix keeps its jobs for production, if an expression in `exclude` can remove them."""
    matrix = lookup.node.job.matrix
    if matrix is None or not matrix.exclusions:
        return ""
    return str(
        sorted({text.text for leg in lookup.list_legs() for text in leg.values() if names_production(text.text)})
    )


def _describe_legs(lookup: Lookup) -> str:
    """Return for which jobs of a matrix of environments the steps can run, if their conditions read the matrix."""
    job = lookup.node.job
    steps = [step for step in job.steps if step.condition is not None and "matrix." in step.condition.text]
    if not steps or count_legs(lookup.node) == 1 or (job.environment is None and not find_stage_key(job)):
        return ""
    return str([may_run(step, replace(lookup, leg=leg)) for leg in lookup.list_legs() for step in steps])


def _describe_variables(lookup: Lookup) -> str:
    """Return the variables such as `DEPLOY_ENV` whose expression cannot select production for the event."""
    layers = (*lookup.env, *(step.env for step in lookup.node.job.steps))
    selecting = [(name, text) for layer in layers for name, text in layer.items() if "||" in text.text]
    values = ((name, lookup.value_of(text).texts) for name, text in selecting if names_environment_input(name))
    return ", ".join(name for name, texts in values if texts and all(map(names_other_environment, texts)))


def _derives_image_tags(nodes: Mapping[str, JobNode], files: JobFiles | None) -> bool:
    """Return whether a step names images after the ref, so that only Git tags publish versions. The step can be in a
    composite action."""
    steps = [step for node in nodes.values() for step in node.job.steps]
    if files is not None:
        steps += [inner for step in steps for inner in files.list_action_steps(step)]
    return any(
        "tag_with_ref" in step.inputs
        or (step.uses is not None and step.uses.text.lower().startswith("docker/metadata-action@"))
        for step in steps
    )


def _names_image_after_release(run: _Run) -> bool:
    """Return whether a release or a selected Git tag starts a run in which the name of the ref is the tag of an image."""
    if run.event.cause != "tag" or not (run.event.name == "release" or run.event.trigger.tags):
        return False
    steps = (step for node in run.jobs.values() for step in node.job.steps)
    return any(_REF_AS_TAG.search(text.text) for step in steps if (text := step.run or step.inputs.get("tags")))


def _is_combined_switch(name: str) -> bool:
    """Return whether the name of an input consists of switches, such as `production-deploy`."""
    return _SWITCHES.issuperset(name.lower().replace("_", "-").split("-"))


def _switches(step: Step, lookup: Lookup) -> tuple[str, ...]:
    """Return the values of inputs such as `push`, if they are expressions. Some actions have a switch of their own, which
    deploys a preview for pull requests."""
    action = step.uses.text.partition("@")[0].lower() if step.uses is not None else ""
    command = step.run or step.inputs.get("command")
    has_previews = "previews" in find_action_row(action).traits or (command and "pages deploy" in command.text)
    if has_previews and all(event.name == "pull_request" for event in lookup.run.events):
        return ("preview",)
    if skips_release(step, lookup):
        return ("no release",)
    return tuple(
        f"{name}={lookup.fill(text.text)}"
        for name, text in step.inputs.items()
        if "${{" in text.text and (name.lower() in _SWITCHES or _is_combined_switch(name))
    )
