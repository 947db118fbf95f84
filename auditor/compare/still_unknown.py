"""Find unknown results that the change may affect, if the evidence of the live systems is too old to decide."""

from __future__ import annotations

from auditor.compare.facts import Changes
from auditor.model.report import Report, Result

REASON = "its evidence changed, and the evidence of the live systems is missing"


def may_have_changed(result: Result | None, report: Report, changes: Changes | None) -> bool:
    """Return whether the change affects the evidence of a result that is unknown only because the other evidence is
    missing."""
    if result is None or changes is None or report.world is None or not report.world.unread:
        return False
    if result.status not in {"unknown", "error"}:
        return False
    reasons = {report.gaps[reason.gap].reason for reason in result.reasons if reason.gap is not None}
    return report.world.unread in reasons and bool(changes.relevant_changes(report.controls[result.control], result))
