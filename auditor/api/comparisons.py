"""Compare two reports, two evidence files or two runs."""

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
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.runs.history.upgrades import with_runs


def compare_documents(old: Path, new: Path, store: str | None, runtime: Runtime) -> Report:
    """Return the newer report with its comparison. Each path is a file or the name of a run. Raises AuditorError."""
    if str(old) == str(new) == "-":
        raise UsageError("OLD and NEW cannot both be stdin.", "Specify a file for one of them.")
    old_side = _read(old, store, runtime)
    new_side = _read(new, store, runtime)
    changes = None
    if old_side.evidence is not None and new_side.evidence is not None:
        renamed = lookup.settings(store, runtime).renamed if old_side.stored or new_side.stored else {}
        changes = Changes(old_side.evidence, new_side.evidence, renamed)
    elif old_side.report is None or new_side.report is None:
        raise UsageError(
            "Cannot compare a report with an evidence file.",
            "To create a report from the evidence, run `auditor evaluate EVIDENCE --format json=report.json`.",
        )
    reports = [side.report or _evaluate(side, runtime) for side in (old_side, new_side)]
    path = runtime.find_config()
    root = path.absolute().parent if path is not None else current_folder()
    renamed = changes.renamed if changes else {}
    sides = Sides(reports[0], reports[1], old_side.name, renamed, changes, root=root)
    if old_side.stored and new_side.stored:
        sides = with_runs(sides, old_side.stored.store, old_side.stored.run, new_side.stored.run)
    return msgspec.structs.replace(reports[1], comparison=compare(sides))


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


def _read(path: Path, store: str | None, runtime: Runtime) -> _Side:
    """Read one argument. Raises EvidenceError, or StoreError for a run."""
    if stored := lookup.find_run(path, store, runtime):
        return _Side(path, stored.report, stored.evidence, stored)
    with naming(path):
        data = read_document(path)
        try:
            keys = msgspec.json.decode(data, type=dict[str, msgspec.Raw]).keys()
            if {"containers", "readable"} <= keys:
                return _Side(path, evidence=documents.decode(data))
            return _Side(path, decode_report(data))
        except msgspec.DecodeError, RecursionError:
            raise EvidenceError(
                "neither a JSON report nor an evidence file",
                "To create a report, run `auditor audit --format json=report.json`.",
            ) from None
