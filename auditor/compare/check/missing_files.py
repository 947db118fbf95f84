"""Require the files that a partial clone lacks and that were only searched, if they could change the comparison."""

import posixpath
import re
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.compare.check.renames import Moves, join_path
from auditor.compare.facts import Changes
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.readers.git import placeholders
from auditor.readers.git.commits import FILE

_OWNERS_CONTROL = "duties.code_owners_cover_risk"
"""Its result for an unchanged file changes only with CODEOWNERS, the rules, or other files of its risk path."""
CODE_OR_DOCUMENT = re.compile(
    r"(?:\.(?:c|cc|cpp|cs|dart|exs?|go|h|hpp|java|[cm]?[jt]sx?|kts?|php|pyi?|rb|rs|scala|s?css|svelte|swift|vue"
    r"|adoc|gif|html|jpe?g|mdx?|png|rst|svg|webp|lock)|\bgo\.(?:mod|sum))\Z"
)
"""Matches the paths of files that only a kustomization or a chart can apply."""
_INDEPENDENT_KINDS = ("repository", "risk_path", "code_owners")
"""Beginnings of the fact types whose results do not depend on manifests."""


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


def require_for_deployments(changes: Changes, moves: Moves, subfolder: Path, exit_code: int) -> None:
    """Require the possible sources if they could hide a regression, or cause a new unknown result. A check that has
    found a regression fails without them. `subfolder`: folder of the configuration."""
    readings = [reading for reading in placeholders.list_searches() if reading.may_be_source]
    if not readings or exit_code == 1:
        return
    needs_all = bool(exit_code) or _edits_manifest_input(changes, moves, subfolder) or _changes_deployments(changes)
    kustomizations = {entry.id for path, entry in moves.new.files.items() if posixpath.basename(path) in KUSTOMIZATIONS}
    for reading in readings:  # a kustomization can apply a file with any name
        reading.is_required = needs_all or reading.object_id in kustomizations


def _edits_manifest_input(changes: Changes, moves: Moves, subfolder: Path) -> bool:
    """Return whether a missing manifest can refer to a changed file. The facts then need not differ."""
    pipelines = {
        join_path(subfolder, side.sources[pipeline.at.source].uri)
        for side in (changes.old, changes.new)
        for pipeline in side.pipeline.values()
    }
    changed = moves.changed - pipelines
    for files in (moves.old.files, moves.new.files):
        charts = tuple(path.removesuffix("Chart.yaml") for path in files if posixpath.basename(path) == "Chart.yaml")
        for path in changed & files.keys():  # a link can lead to manifests, and a chart can read each of its files
            if files[path].kind != FILE or path.startswith(charts) or not CODE_OR_DOCUMENT.search(path):
                return True
    return False


def _changes_deployments(changes: Changes) -> bool:
    """Return whether facts differ whose results can depend on manifests, or on the scope that is inferred from them.
    Pipelines count if any job may deploy or publish."""
    jobs = (job for side in (changes.old, changes.new) for job in side.job.values())
    may_deploy = any(job.touches != [] or job.publishes != [] for job in jobs)
    independent = _INDEPENDENT_KINDS if may_deploy else (*_INDEPENDENT_KINDS, "job", "pipeline")
    return any(not change.kind.startswith(independent) for change in changes.all_changes)


def require_for_change(moves: Moves, *, edits_rules: bool) -> None:
    """Require the changed files except documents, the files whose owners may change, and the sources for new rules."""
    if not (readings := placeholders.list_searches()):
        return
    old, new = moves.old.files, moves.new.files
    changed = moves.changed
    before, after = ({side[path].id for path in changed if path in side} for side in (old, new))
    for reading in readings:
        is_changed = reading.object_id in after or (reading.object_id in before and not reading.has_other_format)
        reading.is_required = is_changed and reading.search not in {"migration_contract", "releases", "reuse"}
        reading.is_required |= edits_rules and reading.may_be_source
    if edits_rules or any(path.endswith("CODEOWNERS") for path in changed):
        placeholders.require("risk_path")
