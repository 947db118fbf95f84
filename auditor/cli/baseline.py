"""`auditor baseline`: record existing findings, so that only new or worse ones fail the audit."""

from __future__ import annotations

from pathlib import Path

import click

from auditor.api.baselines import write_baseline
from auditor.cli import common


@click.command("baseline")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--update", is_flag=True, help="Remove fixed findings from the baseline; add none.")
def command(path: Path | None, update: bool) -> int:
    """Record existing findings, so that only new ones fail the audit.

    The baseline is the file auditor-baseline.yaml next to auditor.yaml, or the file that `baseline` in auditor.yaml
    specifies. Audits list the findings in it as `known`. Only new or worse findings fail an audit.
    """
    write_baseline(path, common.open_runtime(), update=update)
    return 0
