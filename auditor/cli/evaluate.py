"""`auditor evaluate`: evaluate collected evidence offline."""

from pathlib import Path
from typing import Any

import click

from auditor import api
from auditor.cli import common, options, output


@click.command("evaluate", epilog=options.EXIT_CODES)
@click.argument("evidence", type=click.Path(path_type=Path, readable=False))
@common.with_globals("config", "color", "no_progress", "offline", "as_of", "engine")
@options.jobs
@options.dask
@options.all_findings
@options.report_formats
@options.verdict
def command(evidence: Path, everything: bool, formats: tuple[str, ...], exit_zero: bool, **selection: Any) -> int:
    """Evaluate collected evidence offline.

    EVIDENCE is a file that `auditor collect` wrote, or - for stdin. The configuration that is stored in this file
    applies, unless you use --config.
    """
    targets = output.parse_targets(formats)
    report = api.evaluate(evidence, common.open_runtime(**selection))
    output.emit(report, targets, everything=everything)
    return 0 if exit_zero else report.exit_code
