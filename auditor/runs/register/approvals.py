"""The tests "approved by another person" and "approved as merged"."""

from __future__ import annotations

from auditor.model.readings import ChangeRecord, Contributor, Review
from auditor.model.register import Origin, TestResult
from auditor.reports.common.words import format_time
from auditor.runs.register.facts import Change
from auditor.runs.register.people import People
from auditor.runs.register.words import explain, join_names, unknown

_ROLES = {
    "author": "opened the pull request",
    "commit author": "wrote one of its commits",
    "co-author": "is a co-author of one of its commits",
    "pusher": "pushed to its branch",
}
_NO_APPROVAL = TestResult(
    status="not_applicable", detail="There is no valid approval to compare with the merged version."
)


def evaluate_approvals(change: Change, people: People) -> tuple[TestResult, TestResult]:
    """Return whether another person approved a change, and whether they approved the merged version."""
    record = change.record
    if record.entered in {"push", "force push"}:
        verb = "force-pushed" if record.entered == "force push" else "pushed"
        detail = f"The change was {verb} by {record.merged_by or 'an unknown account'}, without a pull request."
        return TestResult(status="fail", detail=detail, origin=change.origin()), _NO_APPROVAL
    if record.approvals is None or record.entered == "unknown":
        result = unknown(explain(record.unread.get("approvals"), "It is unknown how the commit reached the branch."))
        return result, result
    origin, contributors = change.origin("approvals"), record.approvals.contributors
    reviews = [review for review in record.approvals.reviews if review.when <= record.merged_at]
    objections = [(review, find_objection(review, contributors, people)) for review in reviews]
    candidates = [review for review, objection in objections if not objection]
    if not candidates:
        return TestResult(status="fail", detail=_describe_failure(record, objections), origin=origin), _NO_APPROVAL
    valid = [review for review in candidates if review.authorized]
    if not valid:
        return unknown(_unproven(candidates)), _as_merged(candidates, origin)
    detail = f"Approved by {join_names(f'{review.by} on {format_time(review.when)}' for review in valid)}."
    if unlinked := [person.name for person in contributors if not person.has_account]:
        detail += f" The commits of {join_names(unlinked)} are not linked to an account."
    return TestResult(status="pass", detail=detail, origin=origin), _as_merged(candidates, origin)


def find_objection(review: Review, contributors: list[Contributor], people: People) -> str:
    """Return why an approval does not count, as a predicate. "" if no reason is known."""
    if review.machine or people.is_machine(review.by):
        return "is a bot"
    contributor = people.find_contributor(review.by, contributors)
    if contributor is not None:
        role = next((text for role, text in _ROLES.items() if role in contributor.roles), "contributed to the change")
        return role if contributor.name.lower() == review.by.lower() else f"{role} as {contributor.name}"
    if review.contributor:
        return "contributed to the change"
    return "had no write access" if review.authorized is False else ""


def _describe_failure(record: ChangeRecord, objections: list[tuple[Review, str]]) -> str:
    reasons = dict.fromkeys(f"{review.by}, who {objection}" for review, objection in objections)
    detail = f"Approved only by {', and by '.join(reasons)}." if reasons else "Merged without an approval."
    reviews = [*(record.approvals.reviews if record.approvals is not None else []), *record.late_reviews]
    late = [f"{review.when[:10]} by {review.by}" for review in reviews if review.when > record.merged_at]
    return f"{detail} It was approved after the merge on {join_names(late)}." if late else detail


def _unproven(reviews: list[Review]) -> str:
    names = join_names(review.by for review in reviews)
    return f"Approved by {names}, but nothing proves their write access on {reviews[0].when[:10]}."


def _as_merged(candidates: list[Review], origin: Origin) -> TestResult:
    current = [review for review in candidates if review.current]
    if names := join_names(review.by for review in current if review.authorized):
        return TestResult(status="pass", detail=f"The merged version was approved by {names}.", origin=origin)
    if current:
        return unknown(_unproven(current))
    last = max(candidates, key=lambda review: review.when)
    detail = f"The pull request was changed after {last.by} approved it on {format_time(last.when)}."
    return TestResult(status="fail", detail=detail, origin=origin)
