"""Describe a deployment: its commit, and who started and approved it."""

import re

from auditor.model.facts.deployments import Deployment, DeploymentApproval
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT

_DIGEST = re.compile(r"(sha256:[0-9a-f]{12})[0-9a-f]{52}")
_OUTCOMES = {"succeeded": "", "failed": " (failed)", "running": " (still running)"}


def describe_deployment(deployment: Deployment) -> str:
    """Return `Deployment of 3f2a9c1 to production on 2026-11-12, started by dana, approved by ben`."""
    parts = [f"{title(deployment)} on {deployment.when[:10]}"]
    if deployment.started_by:
        parts.append(f"started by {' and '.join(deployment.started_by)}")
    if names := approvers(deployment):
        parts.append(f"approved by {(' or ' if deployment.one_of else ' and ').join(names)}")
    elif names is not None:
        parts.append("no approval recorded")
    parts += [
        f"{'approved' if review.approved else 'rejected'} for {review.environment} by {review.by}"
        for review in deployment.other_reviews
    ]
    return ", ".join(parts)


def title(deployment: Deployment) -> str:
    """Return `Deployment of 3f2a9c1 to production`, or with a version, `Deployment of v1.4.0 (commit 3f2a9c1) ...`."""
    commit, version = deployment.commit[:7], _DIGEST.sub(r"\1", deployment.version)
    name = f"{version} (commit {commit})" if version and commit else version or commit or "an unknown commit"
    action = "Repeated deployment" if deployment.bypass == "repeated" and not deployment.gates else "Deployment"
    return f"{action} of {name} to {deployment.environment}{_OUTCOMES[deployment.outcome]}"


def authors(deployment: Deployment) -> list[str] | None:
    """Return who wrote the deployed commits; None if they were not read."""
    if deployment.authors is None:
        return None
    return ["a person without a known account" if name == UNKNOWN_ACCOUNT else name for name in deployment.authors]


def approvers(deployment: Deployment) -> list[str] | None:
    """Return who approved it, with the reason if an approval does not count; None if the approvals were not read."""
    if deployment.approvals is None:
        return None
    return [
        f"{approval.by} ({reason})" if (reason := objection(deployment, approval)) else approval.by
        for approval in deployment.approvals
    ]


def objection(deployment: Deployment, approval: DeploymentApproval) -> str:
    """Return why an approval does not count, or "" if no reason is known."""
    if approval.machine:
        return "not a person"
    if deployment.product == "gocdnext":  # starting a run does not exclude a person there
        same = [other for other in deployment.approvals or () if (other.by, other.gate) == (approval.by, approval.gate)]
        if same and same[0] != approval:
            return "second account of this person"
    elif approval.started or approval.by.lower() in map(str.lower, deployment.started_by or ()):
        return "also started the run"
    return "also an author" if approval.author else ""
