"""`auditor diff`: compare two reports, two evidence files or two runs."""

from __future__ import annotations

from pathlib import Path

import click
import msgspec
from msgspec import Struct

from auditor import config
from auditor import evidence as documents
from auditor.api import projects as running
from auditor.api.documents import read_document
from auditor.api.store import lookup as runs
from auditor.cli import common, evaluate, output, report
from auditor.errors import EvidenceError, UsageError
from auditor.model.comparison import Comparison
from auditor.model.evidence import Evidence
from auditor.model.report import Report


@click.command("diff")
@click.argument("old", type=click.Path(path_type=Path, readable=False))
@click.argument("new", type=click.Path(path_type=Path, readable=False))
@common.with_globals("color", "no_progress", "engine")
@runs.option
@running.format_option
@common.option("--exit-zero", is_flag=True, help="Always exit with code 0, unless the command fails.")
def command(old: Path, new: Path, store: str | None, formats: tuple[str, ...], exit_zero: bool) -> int:
    """Compare two reports.

    OLD and NEW are two JSON reports, two evidence files, or two runs in the run store: a number, `latest`, `previous`
    or a date. The output names the cause of each difference, and all changes of the rules.

    The exit code is 1 if NEW has a new or worse finding.
    """
    from auditor.compare import Changes, Sides, compare
    from auditor.policy.former_subjects import current_ids

    targets = output.parse_targets(formats)
    if str(old) == str(new) == "-":
        raise UsageError("OLD and NEW cannot both be stdin.", "Specify a file for one of them.")
    old_side = _read(old, store)
    new_side = _read(new, store, old_side.report)
    changes = None
    if old_side.evidence is not None and new_side.evidence is not None:
        renamed = runs.settings(store).renamed if old_side.stored or new_side.stored else {}
        changes = Changes(old_side.evidence, new_side.evidence, {**renamed, **current_ids(new_side.evidence)})
    elif old_side.report is None or new_side.report is None:
        raise UsageError(
            "Cannot compare a report with an evidence file.",
            "To create a report from the evidence, run `auditor evaluate EVIDENCE --format json=report.json`.",
        )
    with common.Progress() as progress:
        reports = [side.report or _evaluate(side, progress) for side in (old_side, new_side)]
    policies = None
    if old_side.stored and new_side.stored:
        policies = (
            old_side.stored.store.policies(old_side.stored.run),
            new_side.stored.store.policies(new_side.stored.run),
        )
    path = config.find(common.current_folder(), common.setting("config"))
    root = path.absolute().parent if path is not None else common.current_folder()
    renamed = changes.renamed if changes else {}
    comparison = compare(Sides(reports[0], reports[1], old_side.name, renamed, changes, policies=policies, root=root))
    comparison = _with_stored_causes(comparison, old_side.stored, new_side.stored)
    output.emit(msgspec.structs.replace(reports[1], comparison=comparison), targets)
    return 0 if exit_zero or comparison.exit_code == 3 else comparison.exit_code


def _with_stored_causes(comparison: Comparison, old: runs.StoredRun | None, new: runs.StoredRun | None) -> Comparison:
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
    stored: runs.StoredRun | None = None
    """The run, if the argument is one."""

    @property
    def name(self) -> str:
        """Return the name of the side in the output."""
        return f"run {self.stored.run.number}" if self.stored else str(self.path)


def _evaluate(side: _Side, progress: common.Progress) -> Report:
    """Return the report for an evidence file."""
    assert side.evidence is not None
    return running.evaluate(side.evidence, evaluate.load_recorded_policies(side.evidence, side.path), progress)


def _read(path: Path, store: str | None, beside: Report | None = None) -> _Side:
    """Read one argument. `beside` is the other report. Raises EvidenceError, or StoreError for a run."""
    if stored := runs.find_run(path, store):
        return _Side(path, stored.report, stored.evidence, stored)
    try:
        data = read_document(path)
        keys = msgspec.json.decode(data, type=dict[str, msgspec.Raw]).keys()
        if {"containers", "readable"} <= keys:
            return _Side(path, evidence=documents.decode(data))
        return _Side(path, report.decode_report(data, beside))
    except (msgspec.DecodeError, RecursionError):
        raise EvidenceError(
            f"{path}: neither a JSON report nor an evidence file",
            "To create a report, run `auditor audit --format json=report.json`.",
        ) from None
    except EvidenceError as error:
        raise EvidenceError(f"{path}: {error}", error.hint) from None
