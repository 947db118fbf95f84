"""`auditor store`: list, verify, search and prune the runs in a run store."""

import sys
from pathlib import Path
from typing import Any

import click
import msgspec

from auditor import package_data
from auditor.api.notify.overdue import report_overdue, reporting_errors
from auditor.api.store import lookup
from auditor.cli import common, options
from auditor.cli.terminal import encode_for_stdout
from auditor.errors import UsageError
from auditor.model.comparison import CHANGES
from auditor.model.run import Run, RunOrigin
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.durations import grace_period, parse_duration
from auditor.readers.text.times import now, seconds_between
from auditor.reports import json
from auditor.reports.common import shared
from auditor.reports.common.regressions import NO_REGRESSION
from auditor.reports.common.words import format_time, one_line
from auditor.runs.provenance import describe_all
from auditor.runs.register.storing import load_records
from auditor.runs.register.verifying import add_readings
from auditor.runs.store import Store, pruning, secret_search, verifying
from auditor.runs.store.origin import select_official
from auditor.words import inflect, plural

VERDICTS = ("controlled", "failed", "could not judge", "unknown", "nothing in scope")
"""Exit code -> verdict in JSON output."""
MOST_PATHS = 20
"""Maximum number of paths that are listed for each type of problem."""
MOST_AGE = 26 * 3600
"""Maximum age of the last run in seconds, if the run store has no schedule."""
as_json = options.text_or_json("store")


@click.group("store")
def command() -> None:
    """List, verify, search and prune the runs in a run store."""


@command.command("list")
@common.with_globals("config")
@options.store
@as_json
def listing(store: str | None, form: str) -> int:
    """List the runs, with the latest at the end.

    A run is official if a named job audited the latest commit of the default branch. In a store that has such runs, the
    others are marked `not official`.
    """
    opened = lookup.open_store(store, common.open_runtime())
    stored, pruned = opened.runs(), set(opened.pruned_months())
    origins = describe_all(opened, stored)
    official = {run.number for run in select_official(stored)}
    if form == "json":
        pairs = zip(stored, origins, strict=True)
        common.print_json(
            [_run_as_json(run, origin, pruned) | {"official": run.number in official} for run, origin in pairs]
        )
        return 0
    rows: list[tuple[str, ...]] = [("run", "time", "result", "changes", "size", "written by")]
    for run, origin in zip(stored, origins, strict=True):
        size = "pruned" if run.month in pruned else _size(run.size)
        note = origin.warning or ("timestamped" if origin.timestamp else "")
        if run.number not in official and (official or origin.uncommitted):
            note = ", ".join(filter(None, ("not official", "uncommitted files" if origin.uncommitted else "", note)))
        writer = one_line(origin.written_by + (f" ({note})" if note else ""))
        time, result = format_time(run.as_of), shared.VERDICTS[shared.select_verdict(run.exit_code, run.summary)]
        result = NO_REGRESSION if run.regressions and not run.exit_code else result
        rows.append((str(run.number), time, result, _describe_changes(run), size, writer))
    if stored:
        _print_table(rows)
    common.print_note(f"{plural(len(stored), 'run')} of {opened.organization} in {opened.objects.name}.")
    if register := _describe_register(opened):
        common.print_note(f"It contains {register}.")
    return 0


def _describe_register(store: Store) -> str:
    """Return the size and age of the register of changes, "" if there is none."""
    records = load_records(store)
    if not records:
        return ""
    return f"a register of changes with {plural(len(records), 'reading')}, last saved at {records[-1].written_at}"


def _run_as_json(run: Run, origin: RunOrigin, pruned: set[str]) -> dict[str, Any]:
    """Return a run for JSON output."""
    verdict = VERDICTS[shared.select_verdict(run.exit_code, run.summary)]
    return {
        "number": run.number,
        "as_of": run.as_of,
        "written_at": run.written_at,
        "exit_code": run.exit_code,
        "verdict": NO_REGRESSION if run.regressions and not run.exit_code else verdict,
        "changes": run.changes,
        "summary": run.summary,
        "size": run.size,
        "pruned": run.month in pruned,
        "version": run.tool.get("version", ""),
        "origin": msgspec.to_builtins(origin),
    }


def _describe_changes(run: Run) -> str:
    """Return the changes since the previous run: `2 newly failing, 1 fixed`."""
    if run.number == 1:
        return "first run"
    changes = sorted(
        run.changes.items(), key=lambda change: CHANGES.index(change[0]) if change[0] in CHANGES else len(CHANGES)
    )
    return ", ".join(f"{count:,} {change}" for change, count in changes) or "none"


def _size(count: int) -> str:
    return f"{count / 1024**2:,.1f} MB" if count >= 1024**2 else f"{-(-count // 1024):,} kB"


def _print_table(rows: list[tuple[str, ...]]) -> None:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        click.echo(
            encode_for_stdout("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())
        )


@command.command("verify")
@common.with_globals("config", "no_progress")
@options.store
@as_json
def verify(store: str | None, form: str) -> int:
    """Verify that the run store is complete and unchanged.

    The exit code is 1 if a file is missing or changed.
    """
    runtime = common.open_runtime()
    opened = lookup.open_store(store, runtime)
    with runtime.steps("Reading") as progress:
        build = package_data.build_hash()
        verification = verifying.verify(opened, build, json.pieces, progress)
        progress("the register of changes")
        verification = add_readings(verification, opened)
    if form == "json":
        common.print_json(verification)
        return 0 if verification.is_intact else 1
    for kind in ("missing", "changed", "other hash", "left over"):
        problems = [problem for problem in verification.problems if problem.what == kind]
        for problem in problems[:MOST_PATHS]:
            affected = _affected("run", problem.runs) or _affected("reading", problem.readings)
            click.echo(": ".join(filter(None, (f"{kind}: {problem.path}", problem.why, affected))))
        if len(problems) > MOST_PATHS:
            click.echo(f"{kind}: {len(problems) - MOST_PATHS:,} more")
    readings = f" and {plural(verification.readings, 'reading')}" if verification.readings else ""
    common.print_note(
        f"Read {plural(verification.runs, 'run')}{readings} of {verification.organization} with {plural(verification.contents, 'file')}."
    )
    if verification.is_intact:
        click.echo("The run store is complete and unchanged.")
    elif verification.sound_from:
        click.echo(f"Run {verification.sound_from} and all later runs are complete and unchanged.")
    elif any(problem.runs for problem in verification.problems):
        click.echo("The latest run is damaged.")
    if any(problem.readings for problem in verification.problems):
        click.echo("The register of changes is damaged.")
    if verification.timestamps:
        click.echo(f"Runs with a timestamp: {verification.timestamps:,} of {verification.runs:,}")
    if verification.last:
        click.echo(f"Hash of the latest run record: {verification.last}")
    if verification.last_reading:
        click.echo(f"Hash of the latest reading: {verification.last_reading}")
    return 0 if verification.is_intact else 1


def _affected(noun: str, numbers: list[int]) -> str:
    """Return `run 3`, or `4 runs, 3 to 9`."""
    if not numbers:
        return ""
    return f"{noun} {numbers[0]}" if len(numbers) == 1 else f"{len(numbers):,} {noun}s, {numbers[0]} to {numbers[-1]}"


@command.command("secrets")
@common.with_globals("config", "no_progress")
@options.store
@click.option("--value", "has_value", is_flag=True, help="Search for one value, which you type or pipe to the command.")
@as_json
def secrets(store: str | None, has_value: bool, form: str) -> int:
    """Find the runs that contain a secret.

    The command lists the secrets that this version of `auditor` recognizes, without their values. To search for any
    other secret, use `--value`. The exit code is 1 if a run contains a secret.
    """
    runtime = common.open_runtime()
    opened = lookup.open_store(store, runtime)
    value = _read_value() if has_value else ""
    with runtime.steps("Reading") as progress:
        found = (
            secret_search.find_value(opened, value, progress)
            if has_value
            else secret_search.find_recognized(opened, progress)
        )
    if form == "json":
        common.print_json(found)
        return 1 if found else 0
    for entry in found:
        affected = _affected("run", entry.runs) or _affected("reading", entry.readings)
        click.echo(encode_for_stdout(f"{one_line(entry.location)}: {affected}"))
    if found:
        common.print_note("Rotate each secret. Reports and evidence bundles of these runs can contain it too.")
    else:
        click.echo(f"No run contains {'this value' if has_value else 'a secret that this version recognizes'}.")
    return 1 if found else 0


def _read_value() -> str:
    """Return a secret from stdin, because other users can see the arguments of a command. Raises UsageError."""
    value: str = click.prompt("Value", hide_input=True, err=True) if sys.stdin.isatty() else sys.stdin.readline()
    if not value.strip():
        raise UsageError("--value: the value is empty", "Pipe it to the command, or type it in a terminal.")
    return value.strip()


@command.command("prune")
@common.with_globals("config")
@options.store
@common.option(
    "--keep",
    metavar="TIME",
    help="Maximum age of the evidence to keep (default: `store.keep` of the last official run, or 400d).",
)
@common.option("--dry-run", is_flag=True, help="List the files to delete, but keep them.")
def prune(store: str | None, keep: str | None, dry_run: bool) -> int:
    """Delete the evidence and reports of old runs.

    Runs are deleted by month. Their records stay, so that `auditor store list` still shows them. The register of
    changes is never deleted.
    """
    runtime = common.open_runtime()
    opened = lookup.open_store(store, runtime)
    written = keep or lookup.find_keep(opened, store, runtime)
    duration = _duration("--keep", written)
    months = pruning.prune(opened, duration, dry_run=dry_run)
    for month in months:
        click.echo(f"{month.month}: {plural(month.files, 'file')}")
    if reviewed := pruning.find_reviewed_runs(opened, opened.runs()):
        common.print_note(f"Run {reviewed[0].number} and all later runs are kept, because an access review names it.")
    if not (months or reviewed):
        common.print_note(f"There is no month of runs older than {written}.")
    elif months and dry_run:
        common.print_note("This was a dry run. No files were deleted.")
    return 0


def _duration(option: str, written: str) -> int:
    """Return a duration in seconds. Raises UsageError."""
    duration = parse_duration(written)
    if not duration:
        raise UsageError(f"{option} {written}: not a valid duration", "Use a duration such as 26h or 400d.")
    return duration


@command.command("check")
@common.with_globals("config", "offline")
@options.store
@common.option("--max-age", metavar="TIME", help="Maximum age of the latest run (default: its schedule, or 26h).")
def check(store: str | None, max_age: str | None) -> int:
    """Check that the latest run is recent and complete.

    The exit code is 1 if the latest run is missing, too old or incomplete. Use this command in a monitoring system. If
    a run is overdue, a notification is sent to AUDITOR_NOTIFY_URL.
    """
    limit = _duration("--max-age", max_age) if max_age else 0
    runtime = common.open_runtime()
    with reporting_errors(runtime):
        opened = Store(lookup.settings(store, runtime).place)
        latest = opened.latest_run()
    if latest is None:
        register = _describe_register(opened)
        click.echo(f"{opened.objects.name}: there are no runs" + (f", only {register}" if register else ""))
        report_overdue(opened, None, "there are no runs", runtime)
        return 1
    overdue = _describe_overdue(latest, limit, now())
    wrong = lookup.clock_problem(latest, now()) or _describe_incomplete(latest) or overdue
    click.echo(f"{opened.objects.name}: " + (wrong or f"run {latest.number} was saved at {latest.written_at}"))
    if overdue:
        report_overdue(opened, latest, overdue, runtime)
    return 1 if wrong else 0


def _describe_incomplete(latest: Run) -> str:
    """Return that the latest run ended with an error, or "" if it did not."""
    if latest.exit_code != 2:
        return ""
    return f"run {latest.number}, saved at {latest.written_at}, could not evaluate all controls"


def _describe_overdue(latest: Run, limit: int, now: str) -> str:
    """Return the age of the latest run if the next one is overdue, otherwise ""."""
    limit = limit or (latest.every + grace_period(latest.every) if latest.every else MOST_AGE)
    age = seconds_between(latest.written_at, now)
    if age <= limit:
        return ""
    return f"the latest run is {_age(age)} old: run {latest.number}, saved at {latest.written_at}"


def _age(seconds: int) -> str:
    hours = seconds // 3600
    return f"{hours} hours" if hours < 72 else f"{hours // 24} days"


@command.command("answers")
@click.argument("run", metavar="RUN")
@click.argument("folder", metavar="DIR", type=click.Path(path_type=Path))
@common.with_globals("config")
@options.store
def answers(run: str, folder: Path, store: str | None) -> int:
    """Export the recorded responses of a run.

    RUN is a number, `latest`, `previous` or a date. DIR is a new or empty folder. To evaluate the responses, run
    `auditor audit --replay DIR`.
    """
    if not lookup.is_run_name(run):
        raise UsageError(f"{run}: not a run", f"Use {lookup.RUN_NAMES}.")
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise UsageError(f"{folder}: the folder is not empty", "Specify a new or empty folder.")
    opened = lookup.open_store(store, common.open_runtime())
    chosen = lookup.select_run(opened, run)
    if not chosen.answers:
        raise UsageError(f"{opened.objects.name}: run {chosen.number} has no recorded responses", "Choose another run.")
    into, count = ResponseStore(folder, now=chosen.as_of), 0
    for count, answer in enumerate(opened.answers(chosen), 1):  # noqa: B007 - printed below
        into.save(answer)
        if into.find(answer.request) is None:
            raise UsageError(f"{folder}: cannot write to this folder", "Check its permissions and the free disk space.")
    common.print_note(
        f"Wrote {plural(count, 'response')} to {folder}. To use them, run `auditor audit --replay {folder}`."
    )
    if chosen.left_out:
        common.print_note(
            f"{plural(chosen.left_out, 'other response')}, such as files of repositories, "
            f"{inflect(chosen.left_out, 'is', 'are')} not in the run store."
        )
    return 0
