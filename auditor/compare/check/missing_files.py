"""Require the files that a partial clone lacks and that were only searched, if they could change the comparison."""

from __future__ import annotations

from auditor.compare.check.renames import Moves
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.readers.git import placeholders

_OWNERS_CONTROL = "duties.code_owners_cover_risk"
"""Its result for an unchanged file changes only with CODEOWNERS, the rules, or other files of its risk path."""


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


def require_for_risk_paths(before: Evidence, after: Evidence) -> None:
    """Require the files in changed risk paths, and those that only one side searches. All files of a risk path have
    one result, so each can decide whether a finding is new."""
    if not (readings := placeholders.list_searches()):
        return
    old, new = before.risk_path, after.risk_path
    changed = tuple(name for name in old.keys() | new.keys() if old.get(name) != new.get(name))
    old_gaps, new_gaps = ({gap.path for gap in side.gaps if gap.kind == "risk_path"} for side in (before, after))
    required = (old_gaps ^ new_gaps) | {path for path in new_gaps if path.startswith(changed)}
    endings = {path.split("/", depth)[-1] for path in required for depth in range(path.count("/") + 1)}
    for reading in readings:  # unlike a gap, its path lacks the name of the repository
        reading.is_required = reading.search == "risk_path" and reading.path in endings


def require_for_change(moves: Moves, *, edits_rules: bool) -> None:
    """Require the changed files except documents, and the files whose owners may change."""
    if not (readings := placeholders.list_searches()):
        return
    old, new = moves.old.files, moves.new.files
    changed = {path for path in old.keys() | new.keys() if old.get(path) != new.get(path)}
    before, after = ({side[path].id for path in changed if path in side} for side in (old, new))
    for reading in readings:
        is_changed = reading.object_id in after or (reading.object_id in before and not reading.has_other_format)
        reading.is_required = is_changed and reading.search not in {"migration_contract", "reuse"}
    if edits_rules or any(path.endswith("CODEOWNERS") for path in changed):
        placeholders.require("risk_path")
