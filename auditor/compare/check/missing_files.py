"""Require the files that a partial clone lacks and that were only searched, if they could change the comparison."""

from __future__ import annotations

from auditor.compare.check.renames import Moves
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.readers.git import placeholders

_OWNERS_CONTROL = "duties.code_owners_cover_risk"
"""Its result for an unchanged file changes only with CODEOWNERS or the rules."""


def require_for_results(evidence: Evidence, report: Report) -> None:
    """Require the files without which a result of one side is unknown."""
    if not placeholders.list_searches():
        return
    kinds = {
        report.gaps[reason.gap].kind
        for result in report.results
        if result.control != _OWNERS_CONTROL
        for reason in result.reasons
        if reason.gap is not None
    }
    if "migration_contract" in kinds:
        placeholders.require("migration_contract")
    has_commits = any(touch.commits for job in evidence.job.values() for touch in job.touches or ())
    if "risk_path" in kinds or has_commits:  # the owners of risk paths review the commits of jobs
        placeholders.require("risk_path")


def require_for_change(moves: Moves, *, edits_rules: bool) -> None:
    """Require the changed files except documents, and the files whose owners may change."""
    if not (readings := placeholders.list_searches()):
        return
    old, new = moves.old.files, moves.new.files
    changed = {path for path in old.keys() | new.keys() if old.get(path) != new.get(path)}
    before, after = ({side[path].id for path in changed if path in side} for side in (old, new))
    for reading in readings:
        is_changed = reading.object_id in after or (reading.object_id in before and not reading.has_other_format)
        reading.is_required = is_changed and reading.search != "migration_contract"
    if edits_rules or any(path.endswith("CODEOWNERS") for path in changed):
        placeholders.require("risk_path")
