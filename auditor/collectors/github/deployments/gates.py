"""Determine which reviews belong to a deployment, and whether it bypassed the required reviewers.

GitHub documents neither whether a bypass by an administrator is listed among the reviews, nor whether a re-run requires
a new approval. It also does not record since when an environment has had required reviewers. Where the result depends on
one of these, it is unknown.
"""

from dataclasses import dataclass, field

from auditor.collectors.github.accounts.people import People
from auditor.collectors.github.deployments.grouping import Group
from auditor.collectors.github.deployments.runs import Review, WorkflowRun
from auditor.model.facts.deployments import GateBypass
from auditor.model.facts.hosting import Environment
from auditor.readers.http.errors import RequestError

_AUDIT_LOG = "Look up the deployment in the audit log of the organization."


def find_approvals(group: Group, run: WorkflowRun, reviews: list[Review]) -> list[Review]:
    """Return the approvals for a deployment among the `reviews` of its environment. Raises RequestError if they may
    all be for other jobs."""
    approvals = [review for review in reviews if review.state == "approved"]
    approvals = [review for review in approvals if not review.is_app] or approvals  # apps decide custom rules
    attempts = {record.created >= run.restarted for record in group.records} if run.is_rerun else {True}
    rounds = max(group.rounds, len(attempts))
    if 0 < len(approvals) < rounds:
        reason = (
            f"The workflow run deployed {rounds} times, but has fewer approvals. GitHub does not record which job or "
            "attempt an approval is for."
        )
        hint = "To deploy again, start a new run instead of a re-run." if run.is_rerun else _AUDIT_LOG
        raise RequestError(reason, hint, code="deployment.fewer-approvals", values=(str(rounds),))
    return approvals


@dataclass
class Gate:
    """The required reviewers of an environment. Its methods must be called for the oldest deployment first."""

    environment: Environment
    people: People
    was_reviewed: bool = False
    """Whether an earlier deployment was reviewed, which proves that the environment had reviewers then."""
    approved_commits: set[str] = field(default_factory=set)

    def bypass_without_run(self, group: Group) -> GateBypass:
        """Return the bypass of a deployment that was recorded with the API. Raises RequestError if it is unknown."""
        if self.was_reviewed and group.first.commit not in self.approved_commits:
            return "outside"
        raise RequestError(
            "The deployment was recorded with the API, without a workflow run. GitHub has no approvals for such "
            "deployments.",
            "Deploy in a job that uses the environment, or set `log_url` of the deployment status to the workflow run. "
            "If another system deploys, name it with `deployed_by` under `services`.",
            code="deployment.no-run",
        )

    def bypass_in_run(
        self, group: Group, run: WorkflowRun, reviews: list[Review], approvals: list[Review]
    ) -> GateBypass:
        """Return the bypass of a deployment in a workflow run. Raises RequestError if it is unknown."""
        if approvals:
            self._check_reviewers(approvals)
            return ""
        if any(review.state == "rejected" for review in reviews) and not group.has_later_stop:
            return "rejected"
        if run.is_rerun:
            reason = (
                "The workflow run has no approval for the environment, but it was run again. GitHub may not list the "
                "approvals of all attempts."
            )
            raise RequestError(reason, _AUDIT_LOG, code="deployment.repeated-run")
        if not self.was_reviewed:
            reason = (
                "The workflow run has no approval for the environment. Either an administrator bypassed the required "
                "reviewers, or they were added later."
            )
            raise RequestError(reason, _AUDIT_LOG, code="deployment.no-approval")
        return "unapproved"

    def remember(self, group: Group, reviews: list[Review]) -> None:
        """Keep the reviews of a deployment for the evaluation of later ones."""
        states = {review.state for review in reviews if not review.is_app}
        self.was_reviewed |= not states.isdisjoint({"approved", "rejected"})
        if "approved" in states:
            self.approved_commits.add(group.first.commit)

    def _check_reviewers(self, approvals: list[Review]) -> None:
        """Raise RequestError if an approval may be the record of a bypass by an administrator."""
        if self.environment.administrators_bypass is False:
            return
        reviewers = [name.split(" ", 1) for review in self.environment.reviews for name in review.reviewers]
        others = {review.by.lower() for review in approvals} - {
            name.lower() for kind, name in reviewers if kind == "user"
        }
        for team in (name for kind, name in reviewers if kind == "team"):
            if others:
                others -= {login.lower() for login in self.people.members(team)}
        if others:
            raise RequestError(
                "The approver is not a required reviewer today, and administrators can bypass the reviewers. The "
                "approval may be the record of such a bypass.",
                'In the environment, turn off "Allow administrators to bypass configured protection rules".',
                code="deployment.possible-bypass",
            )
