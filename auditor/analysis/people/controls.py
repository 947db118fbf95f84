"""The controls that close paths, and what they apply to."""

from auditor.analysis.people.permissions import Branch, Gate
from auditor.model.control import APPROVAL_CONTROL

PULL_REQUEST = "branches.pull_request_required"
APPROVALS = "branches.approvals_required"
STALE_APPROVALS = "branches.stale_approvals_dismissed"
LAST_PUSH = "branches.last_push_approved"
NO_BYPASS = "branches.no_bypass"
DELETION = "branches.no_deletion"
TAGS = "branches.tags_restricted"
OUTSIDERS = "pipelines.pr_never_publishes"
SCOPED = "credentials.scoped"
CODE_OWNERS = "duties.code_owners_cover_risk"
GATED = APPROVAL_CONTROL
GATE_APPROVALS = "duties.gate_quorum"
APPROVERS = "duties.approvers_staffed"
ENVIRONMENTS = "duties.environments_guarded"
NEED_SECOND_PERSON = (
    "access.reviewed",
    APPROVALS,
    LAST_PUSH,
    STALE_APPROVALS,
    "duties.changes_reviewed",
    "duties.code_owner*",
    "duties.deployments_approved",
    ENVIRONMENTS,
    GATED,
)
"""Patterns for the controls that one person cannot meet, besides the number of people."""


def is_single_branch(branch: Branch) -> bool:
    """Return whether review rules can protect a reference, unlike "any branch" or tags."""
    return not branch.fix and branch.type == "branch"


def is_environment(gate: Gate) -> bool:
    """Return whether a gate is a GitHub environment. It can exclude the starter, but not require more approvals."""
    return gate.kept_by_server and gate.approvers.system == "github"
