"""Determine which Git tags start the jobs of a workflow."""

from __future__ import annotations

from msgspec import UNSET, UnsetType

from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.parsing.workflow import Workflow
from auditor.readers.text.regex import compile_lazily

_ANY_TAG = compile_lazily(r"github\.ref(?:_name)?\s*(?:,|[!=]=)\s*'(?:refs/tags/?|refs/heads/[^']*)'")
"""A comparison with the same result for every tag."""
_TAG_NAME = compile_lazily(r"\bref(?:_name)?\b|\bevent\.release\.(?:tag_name|name|target_commitish)\b|\.outputs\.")
"""Values that can depend on the name of the tag."""


def list_tag_patterns(event: Event, workflow: Workflow) -> list[str] | UnsetType:
    """Return the filter for the tags of an event. UNSET for other events, and if a condition may select among the tags."""
    if event.cause != "tag":
        return UNSET
    conditions = [job.condition for job in workflow.jobs.values()]
    conditions += [step.condition for job in workflow.jobs.values() for step in job.steps]
    if any(condition and _TAG_NAME.search(_ANY_TAG.sub("", condition.text)) for condition in conditions):
        return UNSET
    return list(event.trigger.tags) or ["**", *(f"!{pattern}" for pattern in event.trigger.tags_ignore)]
