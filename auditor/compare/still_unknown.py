"""Find unknown results that the change may affect: the evidence of the live systems is too old to decide, or a changed
file cannot be evaluated."""

from __future__ import annotations

from collections.abc import Collection

from auditor.compare.facts import Changes
from auditor.model.report import Report, Result
from auditor.policy.selection import matches_any

REASON = "its evidence changed, and the evidence of the live systems is missing"
UNEVALUATED = "its files changed, but cannot be evaluated"


def is_unevaluated(result: Result | None, report: Report, gaps: Collection[int]) -> bool:
    """Return whether a result is unknown because of one of these gaps, and `allow_unknown` does not accept it. The
    findings of a chart that was not rendered can hide further ones, so they count too."""
    if result is None or matches_any(result.control, report.allow_unknown):
        return False
    if result.status == "fail":
        return any(report.gaps[number].path == f"{result.subject}/templates" for number in gaps)
    return result.status == "unknown" and any(reason.gap in gaps for reason in result.reasons)


def may_have_changed(result: Result | None, report: Report, changes: Changes | None) -> bool:
    """Return whether the change affects the evidence of a result that is unknown only because the other evidence is
    missing."""
    if result is None or changes is None or report.world is None or not report.world.unread:
        return False
    if result.status not in {"unknown", "error"}:
        return False
    reasons = {report.gaps[reason.gap].reason for reason in result.reasons if reason.gap is not None}
    return report.world.unread in reasons and bool(changes.relevant_changes(report.controls[result.control], result))
