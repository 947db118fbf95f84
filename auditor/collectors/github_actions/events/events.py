"""Determine how a workflow can start.

An event with several kinds of runs counts as several: a push or creation of a branch or tag, a pull request that is
closed with or without a merge, and a run after another workflow that a pull request or another event started.
`event_types.py` describes each event.
"""

import itertools
import math
import re
from collections.abc import Container, Iterator, Mapping, Sequence

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.collectors.github_actions.events.event_types import BRANCH, TAG, find_event_type
from auditor.collectors.github_actions.parsing.workflow import Trigger, Workflow
from auditor.model.facts.pipelines import Cause
from auditor.readers.filter_patterns import list_filter_values, select_names
from auditor.readers.github_expressions import ANY_TEXT, Values, known

_MAX_CHAIN = 3
"""GitHub starts at most this number of workflows after each other with `workflow_run`."""
REQUEST_EVENTS = frozenset({"pull_request", "pull_request_target"})
_TYPES_OF_REQUESTS = ("opened", "synchronize", "reopened")
_ONLY_OPEN = frozenset(
    {*_TYPES_OF_REQUESTS, "ready_for_review", "converted_to_draft", "enqueued", "auto_merge_enabled"}
)
"""The activity types that do not occur for a merged pull request."""

Workflows = Mapping[str, Sequence[Workflow]]
"""The workflows of a repository by `name`, which several can share."""
_ANY_TAG = re.compile(r"github\.ref(?:_name)?\s*(?:,|[!=]=)\s*'(?:refs/tags/?|refs/heads/[^']*)'")
"""A comparison with the same result for every tag."""
_TAG_NAME = re.compile(r"\bref(?:_name)?\b|\bevent\.release\.(?:tag_name|name|target_commitish)\b|\.outputs\.")
"""Values that can depend on the name of the tag."""
MAX_CASES = 12


class Event(Struct, frozen=True, kw_only=True):
    """One kind of run of a workflow."""

    name: str
    """The name of the event in GitHub Actions."""
    cause: Cause
    trigger: Trigger
    label: str
    """The name in IDs, such as `push` or `tag`."""
    refs: Values
    """`github.ref`"""
    actions: Values
    """`github.event.action`"""
    merged: bool | None = None
    """Whether the pull request is merged. None for other events."""
    upstream: tuple[str, ...] = ()
    """For `workflow_run`: the events that can start the other workflow. Empty if it is unknown."""
    upstream_names: Mapping[str, Values] = {}
    """For `workflow_run`: each other workflow, or the pattern of those without a file -> the names of its runs."""
    follows_request: bool = False
    """For `workflow_run`: whether a pull request started the other workflow."""
    earlier: tuple[Workflow, ...] = ()
    """For `workflow_run`: the other workflows that have a file. Each of them starts a run."""
    conclusion: str = ""
    """For `workflow_run`: the result of the other workflow, such as `failure`. Empty for any."""
    outputs: Mapping[str, Values] = {}
    """The known outputs of steps and jobs, by `lookup.output_key`, and results of conditions, by `condition_key`."""
    values: Mapping[tuple[str, ...], Values] = {}
    """For a part of the runs of an event: path in the context `github` -> its values in these runs."""
    cases: tuple[Event, ...] = ()
    """The runs for each ref and option, if their outputs differ."""

    @property
    def runs_request_code(self) -> bool:
        """Return whether GitHub uses the code of an unreviewed pull request, also for the workflow file itself."""
        return find_event_type(self.name).uses_request_code and not self.merged


def list_events(workflow: Workflow, others: Workflows, default_branch: str = "") -> list[Event]:
    """Return the usual kinds of runs of a workflow. `workflow_call` is one only if the workflow has no other event."""
    events = [event for trigger in workflow.triggers for event in _list_trigger_events(trigger, others, default_branch)]
    own = [event for event in events if event.name != "workflow_call"]
    return own or events


def list_unusual_events(workflow: Workflow, others: Workflows, *, has_callers: bool) -> Iterator[Event]:
    """Yield the kinds of runs that matter only for steps that no usual run reaches. Each replaces the usual one with its
    label. `has_callers`: whether a workflow of the same repository calls this one."""
    for trigger in workflow.triggers:
        if find_event_type(trigger.event).refs is None:  # a clone does not always show the true default branch
            yield from _list_trigger_events(trigger, others, "")
        elif trigger.event in REQUEST_EVENTS and (types := [name for name in trigger.types if name not in _ONLY_OPEN]):
            yield _as_merged(_build_event(trigger, ""), types)  # such as a label that is added after the merge
        elif trigger.event == "workflow_call" and not has_callers:
            yield _build_event(trigger, "")


def _build_event(trigger: Trigger, default_branch: str) -> Event:
    """Return all runs of a trigger as one event."""
    event_type = find_event_type(trigger.event)
    return Event(
        name=trigger.event,
        cause=event_type.cause,
        trigger=trigger,
        label=trigger.event,
        refs=event_type.refs or (known(f"refs/heads/{default_branch}") if default_branch else BRANCH),
        actions=list_filter_values(trigger.types),
    )


def _list_trigger_events(trigger: Trigger, others: Workflows, default_branch: str) -> Iterator[Event]:
    event = _build_event(trigger, default_branch)
    if event.name == "push":
        yield from _list_pushes(event)
    elif event.name == "create":
        yield replace(event, refs=BRANCH)
        yield replace(event, cause="tag", label="create tag", refs=TAG)
    elif event.name in REQUEST_EVENTS:
        yield from _list_requests(event)
    elif event.name == "workflow_run":
        yield from _list_later_runs(event, others)
    else:
        yield event


def _list_pushes(event: Event) -> Iterator[Event]:
    """A filter for branches alone excludes tags, and the reverse. Without both, everything starts the workflow."""
    trigger = event.trigger
    by_branch, by_tag = trigger.branches or trigger.branches_ignore, trigger.tags or trigger.tags_ignore
    if (by_branch or not by_tag) and trigger.branches_ignore != ("**",):
        yield replace(event, refs=list_filter_values(trigger.branches, "refs/heads/"))
    if (by_tag or not by_branch) and trigger.tags_ignore != ("**",):
        yield replace(event, cause="tag", label="tag", refs=list_filter_values(trigger.tags, "refs/tags/"))


def _list_requests(event: Event) -> Iterator[Event]:
    types = event.trigger.types or _TYPES_OF_REQUESTS
    if open_types := [name for name in types if name != "closed"]:
        yield replace(event, actions=list_filter_values(open_types), merged=False)
    if "closed" in types:
        yield _as_merged(event, ["closed"])
        yield replace(event, label=f"{event.name} closed", actions=known("closed"), merged=False)


def _as_merged(event: Event, types: Sequence[str]) -> Event:
    return replace(event, cause="push", label="merged", refs=BRANCH, actions=list_filter_values(types), merged=True)


def _list_later_runs(event: Event, others: Workflows) -> Iterator[Event]:
    """The payload shows which event started the other workflow."""
    earlier = _find_earlier(event.trigger, others)
    without_file = _list_patterns_without_file(event.trigger, others)
    names = {workflow.name: ANY_TEXT if workflow.has_run_name else known(workflow.name) for workflow in earlier}
    names |= {pattern: list_filter_values([pattern]) for pattern in without_file}
    origins = _list_origins(earlier, others)
    is_complete = bool(origins) and not without_file
    for follows_request in (False, True):
        upstream = tuple(name for name, by_request in origins if by_request == follows_request)
        if upstream or not (follows_request or is_complete):
            yield replace(
                event,
                label=f"{event.name} of pull requests" if follows_request else event.name,
                upstream=upstream if follows_request or is_complete else (),
                upstream_names=names,
                follows_request=follows_request,
                earlier=earlier,
            )


def _find_earlier(trigger: Trigger, others: Workflows) -> tuple[Workflow, ...]:
    return tuple(workflow for name in select_names(trigger.workflows, others) for workflow in others[name])


def _list_patterns_without_file(trigger: Trigger, others: Workflows) -> list[str]:
    """Return the entries of `workflows` that can refer to a workflow without a file, such as that of CodeQL."""
    return [
        pattern
        for pattern in trigger.workflows
        if not pattern.startswith("!") and (not pattern.strip("*") or not select_names([pattern], others))
    ]


def _list_origins(workflows: Sequence[Workflow], others: Workflows) -> list[tuple[str, bool]]:
    """Return the events that start the workflows, and whether a pull request causes each of them."""
    origins: list[tuple[str, bool]] = []
    for level in range(_MAX_CHAIN):
        earlier: dict[str, Workflow] = {}
        for trigger in [trigger for workflow in workflows for trigger in workflow.triggers]:
            if trigger.event == "workflow_run" and level + 1 < _MAX_CHAIN:
                earlier |= {workflow.path: workflow for workflow in _find_earlier(trigger, others)}
                origins += [(trigger.event, False)] if _list_patterns_without_file(trigger, others) else []
            elif trigger.event != "workflow_call":
                origins.append(("workflow_run" if level else trigger.event, trigger.event.startswith("pull_request")))
        workflows = list(earlier.values())
    return list(dict.fromkeys(origins))


def list_tag_patterns(event: Event, workflow: Workflow) -> list[str] | UnsetType:
    """Return the filter for the tags of an event. UNSET for other events, and if a condition may select among the tags."""
    if event.cause != "tag":
        return UNSET
    conditions = [job.condition for job in workflow.jobs.values()]
    conditions += [step.condition for job in workflow.jobs.values() for step in job.steps]
    if any(condition and _TAG_NAME.search(_ANY_TAG.sub("", condition.text)) for condition in conditions):
        return UNSET
    return list(event.trigger.tags) or ["**", *(f"!{pattern}" for pattern in event.trigger.tags_ignore)]


def list_cases(event: Event, names: Container[str]) -> list[Event]:
    """Return an event for each ref and each option of the inputs in `names`, [] if there is only one or too many."""
    inputs = event.trigger.inputs
    choices = {name: declared.options for name, declared in inputs.items() if name in names and declared.options}
    if not 1 < len(event.refs.options) * math.prod(map(len, choices.values())) <= MAX_CASES:
        return []
    cases = []
    for options in itertools.product(*choices.values()):
        chosen = {name: replace(inputs[name], options=(option,)) for name, option in zip(choices, options, strict=True)}
        trigger = replace(event.trigger, inputs={**inputs, **chosen})
        cases += [replace(event, refs=known(ref), trigger=trigger) for ref in event.refs.options]
    return cases
