"""`auditor check`: report the regressions of a change."""

from pathlib import Path
from typing import Any

import click

from auditor import api
from auditor.cli import common, options, output
from auditor.model.notification import Destination


@click.command("check")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option(
    "--base",
    metavar="REF",
    default="",
    help="Target branch (default: that of the pull request, or the default branch).",
)
@common.option("--head", metavar="REF", default="", help="Commit to evaluate (default: current files).")
@common.option(
    "--evidence",
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="Evidence file to use instead of servers.",
)
@common.option(
    "--max-age",
    metavar="DAYS",
    type=common.WholeNumber(0),
    default=7,
    help="Maximum age of the evidence file in days (default: 7). Older evidence gives unknown results.",
)
@common.option("--all", "everything", is_flag=True, help="Also report results that did not change.")
@options.jobs
@options.publish
@options.report_formats
@options.verdict
def command(
    path: Path | None,
    base: str,
    head: str,
    everything: bool,
    publish: tuple[Destination, ...],
    formats: tuple[str, ...],
    evidence: Path | None,
    max_age: int,
    exit_zero: bool,
    **selection: Any,
) -> int:
    """Report the regressions of a change, such as a pull request.

    The command compares your files with the commit at which your branch left the target branch (the merge base). It
    uses the configuration, waivers and policies of that commit, and does not change your files. The exit code is 1 for
    a new or worse finding, and 3 if an effect of the change is unknown. It is also 3 if the change removes the evidence
    for a prerequisite, such as all admission policies, while the service still deploys. It is 2 if the check could not
    run.
    """
    targets = output.parse_targets(formats)
    report = api.check(
        path,
        common.open_runtime(**selection),
        base=base,
        head=head,
        evidence=evidence,
        max_age=max_age,
        everything=everything,
        publish=publish,
        exit_zero=exit_zero,
        with_engine_hash=not output.is_first_screen(targets),
        on_report=lambda report: output.emit(report, targets),
    )
    assert report.comparison is not None
    return 0 if exit_zero else report.comparison.exit_code
