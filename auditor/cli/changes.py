"""`auditor changes`: read the changes to production, keep them in the run store, and write the register."""

from collections.abc import Sequence

import click

from auditor.api.files import write_file
from auditor.api.register.changes import DEFAULT_SINCE, read_changes, read_demo_changes
from auditor.cli import common, options, output
from auditor.cli.terminal import encode_for_stdout
from auditor.errors import UsageError
from auditor.model.assessment import Sample
from auditor.model.register import ProgramRole, Register
from auditor.model.run import READINGS_FILE
from auditor.reports.common.register import FORMATS, programs, render
from auditor.words import plural


@click.command("changes")
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of")
@common.option("--demo", is_flag=True, help="List the changes of the example organization.")
@common.option("--since", metavar="TIME", help=f"How far back to read and list changes (default: {DEFAULT_SINCE}).")
@common.option("--period", metavar="FROM..TO", help="Dates to list instead, such as 2026-07-01..2026-12-31.")
@options.formats_of("changes", FORMATS)
@common.option(
    "--program",
    type=click.Choice(list(programs.LABELS)),
    help="List only the changes that a program wrote, approved, or either. The exit code still covers all changes.",
)
@common.option("--sample", type=common.WholeNumber(1), metavar="N", help="Number of changes to sample (default: none).")
@common.option("--seed", type=int, default=1, metavar="N", help="Seed of the sample (default: 1).")
@common.option(
    "--store",
    metavar="PLACE",
    help="Folder or bucket of the run store (default: `store` in auditor.yaml, or a folder in ~/.local/share/auditor).",
)
@common.option("--copy-from", metavar="PLACE", help="Another run store whose register is added to this one.")
@common.option(
    "--save-readings",
    is_flag=True,
    help=f"Also write what GitHub deletes to {READINGS_FILE}. After you commit it, audits add it to their store.",
)
@common.option("--reread", is_flag=True, help="Also read the stored changes again, to find contradictions.")
@common.option("--no-wait", is_flag=True, help="Stop at a rate limit instead of waiting.")
@common.option("--exit-zero", is_flag=True, help="Exit with code 0, even if there are deviations or unknown results.")
def command(
    demo: bool,
    since: str | None,
    period: str | None,
    formats: tuple[str, ...],
    program: ProgramRole | None,
    sample: int | None,
    seed: int,
    store: str | None,
    copy_from: str | None,
    save_readings: bool,
    reread: bool,
    no_wait: bool,
    exit_zero: bool,
) -> int:
    """List the changes that reached production, as a register.

    The register has one row for each change: who wrote, approved and merged it, and whether it was tested and deployed
    with approval, or as reviewed (`process`). The data is saved in the run store, because GitHub deletes much of it.
    A period that is already stored needs no network.

    \b
    Exit codes:
      0  No deviation and no unknown result
      1  A deviation, a contradiction, or sources that do not match
      2  The command could not run
      3  No deviation, but an unknown result or days that were not read
      4  There are no changes in the period
    """  # noqa: D301 - click reads the backspace
    if program and sample:
        raise UsageError("--program and --sample cannot be combined.", "Remove one of the options.")
    targets = output.parse_targets(formats, FORMATS)
    runtime = common.open_runtime(demo=demo)
    requested_sample = Sample(size=sample, seed=seed) if sample else None
    if demo:
        _refuse_with_demo(
            {"--store": store, "--copy-from": copy_from, "--save-readings": save_readings, "--reread": reread}
        )
        register = read_demo_changes(runtime, since=since, period=period, sample=requested_sample)
    else:
        register = read_changes(
            runtime,
            store,
            since=since,
            period=period,
            sample=requested_sample,
            copy_from=copy_from,
            reread=reread,
            wait=not no_wait,
            save=save_readings,
        )
    _write(programs.select(register, program) if program else register, targets)
    return 0 if exit_zero else exit_code(register, runtime.time()[:10])


def _refuse_with_demo(store_options: dict[str, object]) -> None:
    """Raise UsageError if one of the options is set, so that example data never reaches the user's evidence."""
    for name, value in store_options.items():
        if value:
            raise UsageError(f"--demo cannot be combined with {name}: the example has no run store.", f"Remove {name}.")


def _write(register: Register, targets: Sequence[output.Target]) -> None:
    """Render all formats, then write them."""
    for target, content in [(target, render(register, target.format)) for target in targets]:
        if target.file is not None:
            write_file(target.file, [content])
            common.print_note(f"Wrote {target.file}.")
        elif target.format == "text":
            click.echo(encode_for_stdout(content.decode(errors="replace")), nl=False)
        else:
            common.print_document([content])
    if all(target.file for target in targets):
        statuses = [row.status for row in register.rows]
        common.print_note(
            f"{plural(len(statuses), 'change')} from {register.start} to {register.end}: {statuses.count('fail'):,} "
            f"with a deviation, {statuses.count('waived'):,} waived, {statuses.count('unknown'):,} unknown."
        )


def exit_code(register: Register, today: str) -> int:
    """Return the exit code for a register. Days after today do not count as not read."""
    statuses = {test.status for row in register.rows for test in row.tests.values()}
    if "fail" in statuses or register.contradictions or any(branch.mismatches for branch in register.completeness):
        return 1
    is_incomplete = any(
        branch.unread or any(first <= today for first, _ in branch.not_read) for branch in register.completeness
    )
    if "unknown" in statuses or is_incomplete or register.notices:
        return 3
    return 0 if register.rows else 4
