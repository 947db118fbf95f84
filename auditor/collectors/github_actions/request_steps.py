"""Determine which pull requests a step acts on."""

from __future__ import annotations

from auditor.analysis.steps.context import GithubWrite, JobContext
from auditor.analysis.steps.github_writes import AGENT
from auditor.collectors.github_actions.events import Event
from auditor.collectors.github_actions.expand import JobNode
from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.workflow import Step
from auditor.readers.github_expressions import (
    ANY_STATUS,
    ExpressionError,
    Values,
    evaluate_condition,
    known,
    parse_condition,
)
from auditor.readers.text.regex import compile_lazily

_BOTS = {"dependabot[bot]": "dependabot", "renovate[bot]": "renovate"}
"""Account -> the word with which workflows and the names of branches refer to it."""
_HEAD = compile_lazily(r"(?i)head_?ref|head\.(?:ref|sha)|head_branch|refs/pull/")


def pushes_to_request(write: GithubWrite, lookup: Lookup, context: JobContext) -> bool:
    """Return whether a person with write access can cause a push to the branch of an open pull request."""
    if write.repository:
        return False
    events = [event for event in lookup.run.events if not event.merged]
    if write.branch == AGENT:
        return any(event.cause not in {"push", "tag", "schedule"} or _is_any_branch(event) for event in events)
    for_request = [event for event in events if event.cause in {"pull_request", "comment"} or event.follows_request]
    if _HEAD.search(write.branch) or "request " in context.actions.current:
        return bool(for_request)
    if "$" in write.branch:  # a step looks up the branch of the pull request
        return "outputs." in write.branch and any(event.cause == "comment" for event in events)
    return not write.branch and write.by != "api" and any(e.runs_request_code or _is_any_branch(e) for e in events)


def _is_any_branch(event: Event) -> bool:
    """Return whether a push to a branch that a person creates can be this event."""
    patterns = event.trigger.branches
    return event.name == event.cause == "push" and (not patterns or any(name.startswith("*") for name in patterns))


def list_bots(step: Step, lookup: Lookup, *, is_update: bool) -> list[str]:
    """Return the update bots that the conditions of a step or job name and accept. `is_update`: whether the action of the
    step is made for Dependabot."""
    conditions = [step.condition.text] if step.condition is not None else []
    node: JobNode | None = lookup.node
    while node is not None:
        conditions += [node.job.condition.text] if node.job.condition is not None else []
        node = node.caller
    texts = [*conditions, *(other.uses.text for other in lookup.node.job.steps if other.uses is not None)]
    texts += [step.run.text] if step.run is not None else []
    named = " ".join([*texts, "dependabot" if is_update else ""]).lower()
    return [bot for bot, word in _BOTS.items() if word in named and all(_accepts(c, bot, lookup) for c in conditions)]


def _accepts(condition: str, bot: str, lookup: Lookup) -> bool:
    """Return whether a condition can be true for a pull request of a bot."""

    def read_context(path: tuple[str, ...]) -> Values:
        names = tuple(part.lower() for part in path)
        is_actor = names[-1] in {"actor", "triggering_actor"} or names[-2:] in {("user", "login"), ("actor", "login")}
        return known(bot) if names[0] == "github" and is_actor else lookup(path)

    try:
        return evaluate_condition(parse_condition(condition), read_context, ANY_STATUS).can_be(True)
    except ExpressionError:
        return True
