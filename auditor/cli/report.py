"""`auditor report`: convert a report to other formats."""

from __future__ import annotations

from pathlib import Path

import click
from msgspec.structs import replace

from auditor.api.documents import read_document, refuse_other
from auditor.api.store import lookup as runs
from auditor.cli import common, output
from auditor.errors import EvidenceError
from auditor.model.control import SEVERITIES
from auditor.model.report import Report


@click.command("report")
@click.argument("report", type=click.Path(path_type=Path, readable=False))
@common.with_globals("color")
@runs.option
@output.all_controls
@common.option("--format", "formats", multiple=True, metavar="NAME[=FILE]", help=output.formats_help())
def command(report: Path, store: str | None, everything: bool, formats: tuple[str, ...]) -> int:
    """Convert a report to other formats.

    REPORT is a JSON report, - for stdin, or a run in the run store: a number, `latest`, `previous` or a date.
    """
    targets = output.parse_targets(formats)
    output.emit(read_report(report, store), targets, everything=everything)
    return 0


def read_report(path: Path, store: str | None = None) -> Report:
    """Read a JSON report, from a file, from stdin (`-`), or from a run in the store. Raises EvidenceError and
    StoreError."""
    if stored := runs.find_run(path, store):
        return stored.report
    try:
        data = read_document(path)
        refuse_other(data, "evidence", f"To evaluate it, run `auditor evaluate {path}`.")
        return decode_report(data)
    except EvidenceError as error:
        raise EvidenceError(f"{path}: {error}", error.hint) from None


def decode_report(data: bytes, beside: Report | None = None) -> Report:
    """Decode a JSON report and check its verdicts. Raises EvidenceError without the name of the file. It shares equal
    parts with the report `beside`."""
    import auditor.reports.json as json_format

    document = json_format.decode(data, beside)
    _check_verdicts(document)
    return document


def _check_verdicts(report: Report) -> None:
    """Raise EvidenceError if the exit code or the prerequisites do not match the results."""
    from auditor.policy import verdict
    from auditor.policy.baseline import exit_code

    hint = "The file was edited or damaged. Create the report again."
    expected = verdict.prerequisites(report.results, report.controls)
    titles = {
        name: prerequisite.title for name, prerequisite in report.prerequisites.items()
    }  # they differ in reports of older versions
    if report.prerequisites != {
        name: replace(prerequisite, title=titles.get(name, prerequisite.title))
        for name, prerequisite in expected.items()
    }:
        raise EvidenceError("the report is inconsistent: `prerequisites` does not match its results", hint)
    if report.fail_on not in SEVERITIES or report.exit_code != exit_code(report):
        raise EvidenceError("the report is inconsistent: `exit_code` does not match its results", hint)
