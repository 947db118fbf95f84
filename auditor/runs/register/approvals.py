"""The tests "approved by another person" and "approved as merged"."""

from auditor.analysis.independence import UNKNOWN_REQUESTER_HINT, Authorship, ReviewRules, explain_unknown_requester
from auditor.model.readings import ChangeRecord, Contributor, Request, Review
from auditor.model.register import Origin, TestResult
from auditor.reports.common.words import format_time
from auditor.runs.register.facts import Change
from auditor.runs.register.words import explain, join_names, unknown

_ROLES = {
    "author": "opened the pull request",
    "commit author": "wrote one of its commits",
    "co-author": "is a co-author of one of its commits",
    "pusher": "pushed to its branch",
}
_OBJECTIONS = {"program": "is a bot", "contributor": "contributed to the change", "no access": "had no write access"}
_NO_APPROVAL = TestResult(
    status="not_applicable", detail="There is no valid approval to compare with the merged version."
)


def find_authorship(record: ChangeRecord, rules: ReviewRules) -> Authorship:
    """Return the part that programs had in writing a change."""
    if record.approvals is None:
        return Authorship()
    request = record.request or Request(title="")
    return rules.find_authorship(record.approvals.contributors, request.head_branch, request.text)


def evaluate_approvals(change: Change, rules: ReviewRules, authorship: Authorship) -> tuple[TestResult, TestResult]:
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
    objections = [(review, _describe_objection(review, contributors, rules)) for review in reviews]
    candidates = [review for review, objection in objections if not objection]
    if not candidates:
        return TestResult(status="fail", detail=_describe_failure(record, objections), origin=origin), _NO_APPROVAL
    as_merged = _as_merged(candidates, rules, authorship, origin)
    if problem := _find_problem(candidates, rules, authorship, origin):
        return problem, _NO_APPROVAL if problem.status == "fail" else as_merged
    valid = [review for review in candidates if review.authorized]
    detail = f"Approved by {join_names(f'{review.by} on {format_time(review.when)}' for review in valid)}."
    if unlinked := [person.name for person in contributors if not person.has_account]:
        detail += f" The commits of {join_names(unlinked)} are not linked to an account."
    return TestResult(status="pass", detail=detail, origin=origin), as_merged


def _find_problem(
    candidates: list[Review], rules: ReviewRules, authorship: Authorship, origin: Origin
) -> TestResult | None:
    """Return the result if approvals without an objection do not prove a second person."""
    valid = [review.by for review in candidates if review.authorized]
    independence = rules.evaluate(valid, authorship)
    if independence == "independent":
        return None
    if unproven := [review for review in candidates if not review.authorized]:
        return unknown(_unproven(unproven))
    if independence == "unknown":
        return unknown(f"{explain_unknown_requester(authorship, valid[0])} {UNKNOWN_REQUESTER_HINT}")
    detail = f"Approved only by {valid[0]}, who requested the change from {join_names(authorship.agents)}."
    return TestResult(status="fail", detail=detail, origin=origin)


def _describe_objection(review: Review, contributors: list[Contributor], rules: ReviewRules) -> str:
    """Return why an approval does not count, as a predicate. "" if no reason is known."""
    objection = rules.find_objection(review, contributors)
    if objection == "contributor" and (contributor := rules.accounts.find_contributor(review.by, contributors)):
        role = next((text for role, text in _ROLES.items() if role in contributor.roles), _OBJECTIONS[objection])
        return role if contributor.name.lower() == review.by.lower() else f"{role} as {contributor.name}"
    return _OBJECTIONS.get(objection, "")


def _describe_failure(record: ChangeRecord, objections: list[tuple[Review, str]]) -> str:
    reasons = dict.fromkeys(f"{review.by}, who {objection}" for review, objection in objections)
    detail = f"Approved only by {', and by '.join(reasons)}." if reasons else "Merged without an approval."
    reviews = [*(record.approvals.reviews if record.approvals is not None else []), *record.late_reviews]
    late = [f"{review.when[:10]} by {review.by}" for review in reviews if review.when > record.merged_at]
    return f"{detail} It was approved after the merge on {join_names(late)}." if late else detail


def _unproven(reviews: list[Review]) -> str:
    names = join_names(review.by for review in reviews)
    return f"Approved by {names}, but nothing proves their write access on {reviews[0].when[:10]}."


def _as_merged(candidates: list[Review], rules: ReviewRules, authorship: Authorship, origin: Origin) -> TestResult:
    if current := [review for review in candidates if review.current]:
        names = join_names(review.by for review in current if review.authorized)
        passed = TestResult(status="pass", detail=f"The merged version was approved by {names}.", origin=origin)
        return _find_problem(current, rules, authorship, origin) or passed
    last = max(candidates, key=lambda review: review.when)
    detail = f"The pull request was changed after {last.by} approved it on {format_time(last.when)}."
    return TestResult(status="fail", detail=detail, origin=origin)
