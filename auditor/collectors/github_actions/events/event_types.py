"""The events of GitHub Actions, as in GitHub's documentation of events and of webhook payloads.

Nothing is assumed about an event that the table lacks. `parsing/schema.yaml` lists the keys that each event reads.
"""

from msgspec import Struct

from auditor.model.facts.pipelines import Cause
from auditor.readers.github_expressions import ANY_TEXT, Prefix, Values

BRANCH = Values((Prefix("refs/heads/"),))
TAG = Values((Prefix("refs/tags/"),))
_BRANCH_OR_TAG = Values((*BRANCH.options, *TAG.options))
_MERGE = Values((Prefix("refs/pull/"),))
_QUEUE = Values((Prefix("refs/heads/gh-readonly-queue/"),))
_DEFAULT_BRANCH = None


class EventType(Struct, frozen=True):
    """What all runs of an event have in common."""

    cause: Cause
    refs: Values | None
    """The values of `github.ref`. None for the default branch."""
    payload: tuple[str, ...] | None = ()
    """The members of PAYLOAD_KEYS that `github.event` can contain. None if it can contain all."""

    @property
    def uses_request_code(self) -> bool:
        """Return whether the run uses the merge commit of a pull request. For forks, such runs receive no secrets."""
        return self.refs == _MERGE


UNKNOWN_EVENT = EventType("event", ANY_TEXT, None)
_PLAIN_EVENT = EventType("event", _DEFAULT_BRANCH)
EVENT_TYPES = {
    **dict.fromkeys(("branch_protection_rule", "check_run", "check_suite", "delete", "discussion"), _PLAIN_EVENT),
    **dict.fromkeys(("fork", "gollum", "image_version", "label", "milestone", "page_build"), _PLAIN_EVENT),
    **dict.fromkeys(("public", "status", "watch"), _PLAIN_EVENT),
    "create": EventType("event", _BRANCH_OR_TAG),
    # The ref is empty for the deployment of a commit.
    "deployment": EventType("event", ANY_TEXT, ("deployment", "workflow_run")),
    "deployment_status": EventType("event", ANY_TEXT, ("deployment", "deployment_status", "workflow_run")),
    "discussion_comment": EventType("event", _DEFAULT_BRANCH, ("comment",)),
    "issue_comment": EventType("comment", _DEFAULT_BRANCH, ("comment", "issue")),
    "issues": EventType("event", _DEFAULT_BRANCH, ("issue",)),
    "merge_group": EventType("pull_request", _QUEUE, ("merge_group",)),
    "pull_request": EventType("pull_request", _MERGE, ("pull_request",)),
    "pull_request_review": EventType("comment", _MERGE, ("pull_request", "review")),
    "pull_request_review_comment": EventType("comment", _MERGE, ("pull_request", "comment")),
    # GitHub Enterprise Server before 3.20 uses the base branch, and not the default branch.
    "pull_request_target": EventType("pull_request", BRANCH, ("pull_request",)),
    "push": EventType("push", _BRANCH_OR_TAG, ("head_commit",)),
    "registry_package": EventType("event", ANY_TEXT),
    "release": EventType("tag", TAG, ("release",)),
    "repository_dispatch": EventType("dispatch", _DEFAULT_BRANCH, ("client_payload",)),
    "schedule": EventType("schedule", _DEFAULT_BRANCH, ("schedule",)),
    # A called workflow has the event of its caller.
    "workflow_call": EventType("call", ANY_TEXT, None),
    "workflow_dispatch": EventType("manual", ANY_TEXT, ("inputs",)),
    "workflow_run": EventType("upstream", _DEFAULT_BRANCH, ("workflow_run",)),
}
PAYLOAD_KEYS = frozenset(key for event in EVENT_TYPES.values() for key in event.payload or ())
"""The keys of `github.event` that are null for all events that do not list them. Other keys are unknown."""


def find_event_type(name: str) -> EventType:
    """Return the type of an event by its name."""
    return EVENT_TYPES.get(name, UNKNOWN_EVENT)
