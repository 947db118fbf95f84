"""Determine which pull requests a step acts on."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps.context import GithubWrite, JobContext
from auditor.analysis.steps.effects.github_writes import AGENT
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import is_possible
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import (
    ANY_STATUS,
    Values,
    known,
)
from auditor.readers.text.located import Text

_BOTS = {"dependabot[bot]": "dependabot", "renovate[bot]": "renovate"}
"""Account -> the word with which workflows and the names of branches refer to it."""
_HEAD = re.compile(r"(?i)head_?ref|head\.(?:ref|sha)|head_branch|refs/pull/")


def pushes_to_request(write: GithubWrite, step: Step, lookup: Lookup, context: JobContext) -> bool:
    """Return whether a person with write access can cause a push to the branch of an open pull request."""
    if write.repository:
        return False
    events = [event for event in lookup.run.events if not event.merged and _can_run(step, event, lookup)]
    if write.branch == AGENT:
        return any(event.cause not in {"push", "tag", "schedule"} or _is_any_branch(event) for event in events)
    for_request = [event for event in events if event.cause in {"pull_request", "comment"} or event.follows_request]
    if _HEAD.search(write.branch) or "request " in context.actions.current:
        return bool(for_request)
    if "$" in write.branch:  # a step looks up the branch of the pull request
        return "outputs." in write.branch and any(event.cause == "comment" for event in events)
    return not write.branch and write.by != "api" and any(e.runs_request_code or _is_any_branch(e) for e in events)


def _can_run(step: Step, event: Event, lookup: Lookup) -> bool:
    """Return whether a step can run for an event. A push is that of a branch with a pull request."""
    event = replace(event, refs=known("refs/heads/a-change")) if _is_any_branch(event) else event
    lookup = replace(lookup, run=lookup.run.select(event))
    return all(is_possible(condition, inner, ANY_STATUS) for condition, inner in _list_conditions(step, lookup))


def _list_conditions(step: Step, lookup: Lookup) -> Iterator[tuple[Text, Lookup]]:
    """Yield the conditions of a step, its job and the calling jobs, each with its contexts."""
    if step.condition is not None:
        yield step.condition, lookup
    for node in lookup.node.chain:
        if node.job.condition is not None:
            yield node.job.condition, Lookup(run=lookup.run, node=node)


def _is_any_branch(event: Event) -> bool:
    """Return whether a push to a branch that a person creates can be this event."""
    patterns = event.trigger.branches
    return event.name == event.cause == "push" and (not patterns or any(name.startswith("*") for name in patterns))


def list_bots(step: Step, lookup: Lookup, *, is_update: bool) -> list[str]:
    """Return the update bots that the conditions of a step or job name and accept. `is_update`: whether the action of the
    step is made for Dependabot."""
    conditions = list(_list_conditions(step, lookup))
    parts = [*(condition for condition, _ in conditions), *(other.uses for other in lookup.node.job.steps), step.run]
    named = " ".join([*(part.text for part in parts if part), "dependabot" if is_update else ""]).lower()
    return [bot for bot, word in _BOTS.items() if word in named and all(_accepts(*each, bot) for each in conditions)]


def _accepts(condition: Text, lookup: Lookup, bot: str) -> bool:
    """Return whether a condition can be true for a pull request of a bot."""

    def read_context(path: tuple[str, ...]) -> Values:
        names = tuple(part.lower() for part in path)
        is_actor = names[-1] in {"actor", "triggering_actor"} or names[-2:] in {("user", "login"), ("actor", "login")}
        return known(bot) if names[0] == "github" and is_actor else lookup(path)

    return is_possible(condition, read_context, ANY_STATUS)
