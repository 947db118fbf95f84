"""Determine whether the next run cancels a job that is still in progress."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.parsing.workflow import Concurrency
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import HOSTS, Touch

REASON = "`cancel-in-progress` stops it when the next run starts"
_UNIQUE = re.compile(r"github\.(?:run_id|run_number|sha)\b")
_REF = re.compile(r"github\.ref(?:_name)?\b")


def mark_cancelled_waiting(actions: Actions, lookup: Lookup) -> None:
    """Mark deployments and commands that wait for a rollout as unable to fail the job if the next run can cancel them."""
    if actions.touches and _can_be_cancelled(lookup):
        actions.touches = [
            replace(touch, fails=False, why=touch.why or REASON, cause=touch.cause if touch.why else "cancelled")
            if (touch.verb == "observe" and touch.waits) or _starts_rollout(touch)
            else touch
            for touch in actions.touches
        ]


def _starts_rollout(touch: Touch) -> bool:
    """Return whether a deployment needs its job until the end. A hosting platform completes or discards it by itself."""
    is_hosted = touch.tool in HOSTS or touch.platform == "source"
    return touch.verb == "deploy" and not (is_hosted or touch.commits)


def _can_be_cancelled(lookup: Lookup) -> bool:
    """Return whether a concurrency group of a job, its workflow or their callers cancels it."""
    groups = (
        (group, node) for node in lookup.node.chain for group in (node.job.concurrency, node.workflow.concurrency)
    )
    return any(group is not None and _cancels(group, replace(lookup, node=node)) for group, node in groups)


def _cancels(concurrency: Concurrency, lookup: Lookup) -> bool:
    """Return whether a later run of the same group cancels the job. Other runs do not share a group with a unique
    name."""
    if concurrency.cancels is None or not lookup.value_of(concurrency.cancels).can_be(True):
        return False
    name, by_tag = concurrency.group.text, all(event.cause == "tag" for event in lookup.run.events)
    return _UNIQUE.search(name) is None and not (by_tag and _REF.search(name))
