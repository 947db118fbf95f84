"""Describe how a job starts."""

from auditor.model.facts.pipelines import Start

ON_PUSH, ON_TAG, MANUALLY, ON_DISPATCH = "on a push", "on a tag", "manually", "on a dispatch"
_TRIGGERS: dict[str | None, str] = {
    "push": ON_PUSH,
    "poll": ON_PUSH,
    "manual": MANUALLY,
    "tag": ON_TAG,
    "pull_request": "on a pull request",
    "upstream": "after another pipeline",
    "schedule": "on a schedule",
    "dispatch": ON_DISPATCH,
    "comment": "on a comment",
    "call": "when a workflow calls it",
}
_EVENTS = {"release": "on a release", "merge_group": "in the merge queue"}


def describe_trigger(start: Start) -> str:
    """Return the words that follow "the job starts"."""
    return _EVENTS.get(start.event) or _TRIGGERS.get(start.cause, "on an event")
