"""`auditor diff`: compare two reports, two evidence files or two runs."""

from pathlib import Path

import click

from auditor.api.comparisons import compare_documents
from auditor.cli import common, options, output


@click.command("diff")
@click.argument("old", type=click.Path(path_type=Path, readable=False))
@click.argument("new", type=click.Path(path_type=Path, readable=False))
@common.with_globals("color", "no_progress", "engine")
@options.store
@options.report_formats
@common.option("--exit-zero", is_flag=True, help="Always exit with code 0, unless the command fails.")
def command(old: Path, new: Path, store: str | None, formats: tuple[str, ...], exit_zero: bool) -> int:
    """Compare two reports.

    OLD and NEW are two JSON reports, two evidence files, or two runs in the run store: a number, `latest`, `previous`
    or a date. The output names the cause of each difference, and all changes of the rules.

    The output names a commit as the cause only if that commit made the whole change. Git does not verify a commit's
    author. To find as many causes as possible, use a full clone, and compare runs or evidence files instead of JSON
    reports.

    The exit code is 1 if NEW has a new or worse finding, and otherwise 3 if a result has become unknown. A finding that
    only another version of `auditor` detects is listed, and does not count. If the version or another change can be the
    cause, it counts. Runs show this most precisely. Evidence files do not record the version.
    """
    targets = output.parse_targets(formats)
    report = compare_documents(old, new, store, common.open_runtime())
    output.emit(report, targets)
    assert report.comparison is not None
    return 0 if exit_zero else report.comparison.exit_code
