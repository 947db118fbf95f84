"""`auditor report`: convert a report to other formats."""

from pathlib import Path

import click
from msgspec.structs import replace

from auditor.api.documents import read_report
from auditor.api.store import lookup
from auditor.api.store.saved_as import is_job
from auditor.cli import common, options, output
from auditor.model.run import SavedAs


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
    runtime = common.open_runtime()
    stored = lookup.find_run(report, store, runtime)
    document = stored.report if stored else read_report(report)
    is_of_job = is_job(stored.run) if stored else bool(document.saved_as)
    if is_of_job and targets == [output.Target("text", None)]:  # files must not depend on the arguments
        document = replace(document, saved_as=SavedAs(report=str(report), store=store or ""))
    output.emit(document, targets, everything=everything)
    return 0
