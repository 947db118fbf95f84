"""Compare two reports, two evidence files or two runs."""

from __future__ import annotations

from pathlib import Path

import msgspec
from msgspec import Struct

from auditor import evidence as documents
from auditor.api.documents import decode_report, naming, read_document
from auditor.api.evaluation import load_recorded_policies, run_policies
from auditor.api.runtime import Runtime, current_folder
from auditor.api.store import lookup
from auditor.compare import Changes, Sides, compare
from auditor.errors import EvidenceError, UsageError
from auditor.model.comparison import Comparison
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.former_subjects import current_ids


def compare_documents(old: Path, new: Path, store: str | None, runtime: Runtime) -> Report:
    """Return the newer report with its comparison. Each path is a file or the name of a run. Raises AuditorError."""
    if str(old) == str(new) == "-":
        raise UsageError("OLD and NEW cannot both be stdin.", "Specify a file for one of them.")
    old_side = _read(old, store, runtime)
    new_side = _read(new, store, runtime, old_side.report)
    changes = None
    if old_side.evidence is not None and new_side.evidence is not None:
        renamed = lookup.settings(store, runtime).renamed if old_side.stored or new_side.stored else {}
        changes = Changes(old_side.evidence, new_side.evidence, {**renamed, **current_ids(new_side.evidence)})
    elif old_side.report is None or new_side.report is None:
        raise UsageError(
            "Cannot compare a report with an evidence file.",
            "To create a report from the evidence, run `auditor evaluate EVIDENCE --format json=report.json`.",
        )
    reports = [side.report or _evaluate(side, runtime) for side in (old_side, new_side)]
    policies = None
    if old_side.stored and new_side.stored:
        policies = (
            old_side.stored.store.policies(old_side.stored.run),
            new_side.stored.store.policies(new_side.stored.run),
        )
    path = runtime.find_config()
    root = path.absolute().parent if path is not None else current_folder()
    renamed = changes.renamed if changes else {}
    comparison = compare(Sides(reports[0], reports[1], old_side.name, renamed, changes, policies=policies, root=root))
    comparison = _with_stored_causes(comparison, old_side.stored, new_side.stored)
    return msgspec.structs.replace(reports[1], comparison=comparison)


def _with_stored_causes(
    comparison: Comparison, old: lookup.StoredRun | None, new: lookup.StoredRun | None
) -> Comparison:
    """Return the comparison of two consecutive runs with the causes that the newer run recorded, because it had access
    to the audited checkouts. They are not used if they explain other results, as after a later rename."""
    if old is None or new is None or old.run.number + 1 != new.run.number:
        return comparison
    causes = new.store.causes(new.run)
    explained = {key for cause in causes for key in cause.results}
    is_complete = bool(causes) and explained == {difference.key for difference in comparison.differences}
    return msgspec.structs.replace(comparison, causes=causes) if is_complete else comparison


class _Side(Struct, frozen=True):
    """One of the two arguments: a report, an evidence file, or a run, which has both."""

    path: Path
    report: Report | None = None
    evidence: Evidence | None = None
    stored: lookup.StoredRun | None = None
    """The run, if the argument is one."""

    @property
    def name(self) -> str:
        """Return the name of the side in the output."""
        return f"run {self.stored.run.number}" if self.stored else str(self.path)


def _evaluate(side: _Side, runtime: Runtime) -> Report:
    """Return the report for an evidence file."""
    assert side.evidence is not None
    return run_policies(side.evidence, load_recorded_policies(side.evidence, side.path), runtime)


def _read(path: Path, store: str | None, runtime: Runtime, beside: Report | None = None) -> _Side:
    """Read one argument. `beside` is the other report. Raises EvidenceError, or StoreError for a run."""
    if stored := lookup.find_run(path, store, runtime):
        return _Side(path, stored.report, stored.evidence, stored)
    with naming(path):
        data = read_document(path)
        try:
            keys = msgspec.json.decode(data, type=dict[str, msgspec.Raw]).keys()
            if {"containers", "readable"} <= keys:
                return _Side(path, evidence=documents.decode(data))
            return _Side(path, decode_report(data, beside))
        except (msgspec.DecodeError, RecursionError):
            raise EvidenceError(
                "neither a JSON report nor an evidence file",
                "To create a report, run `auditor audit --format json=report.json`.",
            ) from None
