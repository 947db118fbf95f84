"""`auditor baseline`: record existing findings, so that only new or worse ones fail the audit."""

from __future__ import annotations

from pathlib import Path

import click

from auditor.api.baselines import add_problem, write_baseline
from auditor.cli import common, options, terminal
from auditor.errors import UsageError


@click.command("baseline")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--update", is_flag=True, help="Remove fixed findings from the baseline; add none.")
@click.option("--problem", "problems", multiple=True, metavar="NUMBER|ID", help="Problem whose findings are added.")
@click.option("--control", "controls", multiple=True, metavar="GLOB", help="With --problem: controls of the audit.")
@options.probe
def command(path: Path | None, update: bool, problems: tuple[str, ...], controls: tuple[str, ...], probe: bool) -> int:
    """Record existing findings, so that only new ones fail the audit.

    The baseline is the file auditor-baseline.yaml next to auditor.yaml, or the file that `baseline` in auditor.yaml
    specifies. Audits list the findings in it as `known`. Only new or worse findings fail an audit.

    With --problem, only the findings of this problem are added, and the other entries stay. Use the same options as for
    the audit.
    """
    if len(problems) + update > 1:
        raise UsageError("--problem cannot be repeated or combined with --update.", "Run one command for each.")
    if problems:
        lines = add_problem(path, problems[0], common.open_runtime(controls=controls), probe=probe)
        common.print_document(terminal.encode_for_stdout(f"{line}\n").encode() for line in lines)
    elif controls:
        raise UsageError("--control requires --problem.", "To record all findings, remove --control.")
    else:
        write_baseline(path, common.open_runtime(), update=update, probe=probe)
    return 0
