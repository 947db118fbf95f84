"""`auditor report`: convert a report to other formats."""

from __future__ import annotations

from pathlib import Path

import click

from auditor.api.store import lookup
from auditor.cli import common, options, output


@click.command("report")
@click.argument("report", type=click.Path(path_type=Path, readable=False))
@common.with_globals("color")
@options.store
@options.all_findings
@options.report_formats
def command(report: Path, store: str | None, everything: bool, formats: tuple[str, ...]) -> int:
    """Convert a report to other formats.

    REPORT is a JSON report, - for stdin, or a run in the run store: a number, `latest`, `previous` or a date.
    """
    targets = output.parse_targets(formats)
    output.emit(lookup.find_report(report, store, common.open_runtime()), targets, everything=everything)
    return 0
