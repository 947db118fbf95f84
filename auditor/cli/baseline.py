"""`auditor baseline`: record existing findings, so that only new or worse ones fail the audit."""

from pathlib import Path

import click

from auditor.api.baselines import add_problem, write_baseline
from auditor.cli import common, options, terminal
from auditor.errors import UsageError
lazy from auditor.api.baseline_upgrade import upgrade_baseline


@click.command("baseline")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--update", is_flag=True, help="Remove fixed findings from the baseline; add none.")
@click.option("--upgrade", is_flag=True, help="Add what this version finds in the commit of the baseline.")
@click.option(
    "--commit",
    "commits",
    multiple=True,
    metavar="[FOLDER=]REF",
    help="With --upgrade: commit for which the baseline was written. Repeat it with FOLDER for several clones.",
)
@click.option("--problem", "problems", multiple=True, metavar="NUMBER|ID", help="Problem whose findings are added.")
@click.option("--control", "controls", multiple=True, metavar="GLOB", help="With --problem: controls of the audit.")
@options.servers
@options.probe
def command(
    *,
    path: Path | None,
    update: bool,
    upgrade: bool,
    commits: tuple[str, ...],
    problems: tuple[str, ...],
    controls: tuple[str, ...],
    probe: bool,
) -> int:
    """Record existing findings, so that only new ones fail the audit.

    The baseline is the file auditor-baseline.yaml next to auditor.yaml, or the file that `baseline` in auditor.yaml
    specifies. Audits list the findings in it as `known`. Only new or worse findings fail an audit. Nothing is written
    if a source cannot be read. With --offline, the findings of servers are left out.

    With --problem, only the findings of this problem are added, and the other entries stay. Use the same options as for
    the audit.

    Run --upgrade after you have installed another version. It evaluates the commit that the baseline records, or else
    the commit that added the file, with the auditor.yaml of that commit. It adds the findings that exist there and now,
    except those that were removed from the baseline. Findings about live settings and other repositories are only
    listed, each with the command that accepts it. This requires the full Git history. Entries that do not name
    what they accept get `items` if their messages are unchanged.
    """
    if len(problems) + update + upgrade > 1:
        raise UsageError(
            "Use only one of --problem, --update and --upgrade, and only once.", "Run one command for each."
        )
    if commits and not upgrade:
        raise UsageError("--commit requires --upgrade.", "Add --upgrade, or remove --commit.")
    if controls and not problems:
        raise UsageError("--control requires --problem.", "To record all findings, remove --control.")
    runtime, lines = common.open_runtime(controls=controls), []
    if problems:
        lines = add_problem(path, problems[0], runtime, probe=probe)
    elif upgrade:
        lines = upgrade_baseline(path, runtime, commits, probe=probe)
    else:
        write_baseline(path, runtime, update=update, probe=probe)
    common.print_document(terminal.encode_for_stdout(f"{line}\n").encode() for line in lines)
    return 0
