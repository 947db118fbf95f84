"""`auditor changes`: read the changes to production, keep them in the run store, and write the register."""

from __future__ import annotations

from collections.abc import Sequence

import click

from auditor import collectors
from auditor.api.register import copies as register_copying
from auditor.api.register.location import RegisterStore, load_configuration, open_register_store
from auditor.api.register.updates import Update
from auditor.api.store import lookup as runs
from auditor.cli import common, output
from auditor.collect.register import ChangeSources
from auditor.collect.repositories import repository_at
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.model.assessment import Sample
from auditor.model.readings import Reading
from auditor.model.record import ORGANIZATION
from auditor.model.register import Register
from auditor.readers.text.durations import parse_duration
from auditor.reports.common.register import FORMATS, render
from auditor.reports.common.words import plural
from auditor.runs.register import build_register, intervals, load_readings, planning, register_settings

DEFAULT_SINCE = "365d"
MAX_DAYS = 3660
"""How far back changes are read at most."""
_FIRST_COMMAND = "`auditor changes --since 365d`"


@click.command("changes")
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of")
@common.option("--since", metavar="TIME", help=f"How far back to read and list changes (default: {DEFAULT_SINCE}).")
@common.option("--period", metavar="FROM..TO", help="Dates to list instead, such as 2026-07-01..2026-12-31.")
@common.option(
    "--format",
    "formats",
    multiple=True,
    metavar="NAME[=FILE]",
    envvar="AUDITOR_CHANGES_FORMAT",
    help=f"Format, with an optional file; can be repeated. Formats: {', '.join(FORMATS)}.",
)
@common.option("--sample", type=common.WholeNumber(1), metavar="N", help="Number of changes to sample (default: none).")
@common.option("--seed", type=int, default=1, metavar="N", help="Seed of the sample (default: 1).")
@common.option(
    "--store",
    metavar="PLACE",
    help="Folder or bucket of the run store (default: `store` in auditor.yaml, or a folder in ~/.local/share/auditor).",
)
@common.option("--copy-from", metavar="PLACE", help="Another run store whose register is added to this one.")
@common.option("--reread", is_flag=True, help="Also read the stored changes again, to find contradictions.")
@common.option("--no-wait", is_flag=True, help="Stop at a rate limit instead of waiting.")
@common.option("--exit-zero", is_flag=True, help="Exit with code 0, even if there are deviations or unknown results.")
def command(
    since: str | None,
    period: str | None,
    formats: tuple[str, ...],
    sample: int | None,
    seed: int,
    store: str | None,
    copy_from: str | None,
    reread: bool,
    no_wait: bool,
    exit_zero: bool,
) -> int:
    """Write the register of changes to production.

    The register has one row for each change: who wrote, approved and merged it, and whether it was tested and deployed
    with approval. What is read stays in the run store, because GitHub deletes much of it. A period that is already
    stored needs no network.

    \b
    Exit codes:
      0  No deviation and no unknown result
      1  A deviation, a contradiction, or sources that do not match
      2  The command could not run
      3  No deviation, but an unknown result or a time that is not read yet
      4  There are no changes in the period
    """  # noqa: D301 - click reads the backspace
    targets = output.parse_targets(formats, FORMATS)
    if reread and common.setting("offline"):
        raise UsageError("--reread and --offline cannot be combined.", "Remove one of the options.")
    as_of = common.as_of()
    first, last = _select_dates(since, period, as_of)
    configuration = load_configuration()
    settings = register_settings(configuration)
    opened = open_register_store(configuration, store, may_create=not period or bool(copy_from))
    if copy_from:
        register_copying.copy_from(copy_from, opened.store, opened.owner)
    if not opened.is_default:
        register_copying.copy_default_register(configuration.root, opened.store, opened.owner)
    readings = load_readings(opened.store)
    starts = [span.start for reading in readings for span in reading.spans]
    first = first or min(min(starts, default=_earlier(as_of, parse_duration(DEFAULT_SINCE)))[:10], last)
    notices: list[str] = []
    if reread or not period or not planning.is_covered(readings, settings.renamed, intervals.of_dates(first, last)):
        start = max(intervals.midnight(first), _earlier(as_of, MAX_DAYS * intervals.DAY))
        notices = _read(configuration, opened, readings, start, reread=reread, wait=not no_wait)
    register_copying.suggest_other_registers(configuration.root, readings)
    register = build_register(
        readings,
        settings,
        organization=opened.organization,
        start=first,
        end=last,
        sample=Sample(size=sample, seed=seed) if sample else None,
        notices=notices,
    )
    _write(register, targets)
    return 0 if exit_zero else exit_code(register, as_of[:10])


def _earlier(time: str, seconds: int) -> str:
    """Return the beginning of the day of an earlier time."""
    return intervals.midnight(intervals.shift(time, -seconds))


def _select_dates(since: str | None, period: str | None, as_of: str) -> tuple[str, str]:
    """Return the first and the last date of the register. The first is empty if the period has no start. Raises
    UsageError."""
    if since and period:
        raise UsageError("--since and --period cannot be combined.", "Remove one of the options.")
    if not "2000" < as_of < "9999":
        raise UsageError(f"--as-of {as_of}: this time is out of range", "Use a time between the years 2000 and 9998.")
    if period:
        dates = runs.parse_period(period)
        if dates.first > as_of[:10]:
            raise UsageError(f"--period {period}: the period has not started yet", "Correct its first date.")
        if any("" < day < "2000" for day in (dates.first, dates.last)):
            raise UsageError(f"--period {period}: a date is before the year 2000", "Correct the year.")
        return dates.first, dates.last or as_of[:10]
    seconds = parse_duration(since or DEFAULT_SINCE)
    if not 0 < seconds <= MAX_DAYS * intervals.DAY:
        hint = f"Use a duration such as 90d or 365d, up to {MAX_DAYS}d. For dates, use `--period 2026-07-01..`."
        raise UsageError(f"--since {since}: not a valid duration", hint)
    return _earlier(as_of, seconds)[:10], as_of[:10]


def _read(
    configuration: Configuration,
    opened: RegisterStore,
    readings: list[Reading],
    start: str,
    *,
    reread: bool,
    wait: bool,
) -> list[str]:
    """Add what is missing to the store and to `readings`. Return why something could not be read. Raises UsageError if
    there are no readings afterwards."""
    sources = ChangeSources(configuration)
    obstacle = _find_obstacle(configuration, sources)
    if obstacle is not None:
        if not readings or reread:
            raise obstacle
        if not common.setting("offline"):
            common.print_note(f"{obstacle} The register contains only the stored changes. {obstacle.hint}")
        return []
    if not common.setting("replay"):
        for note in sorted({task.collector.without_credentials() for task in sources.tasks} - {""}):
            common.print_note(note)
    renamed = register_settings(configuration).renamed
    update = Update(opened.store, sources, [] if reread else list(readings), renamed)
    is_new = not opened.store.organization
    try:
        update.run(opened.owner, start, wait=wait and not common.setting("replay"))
    finally:  # also after Ctrl-C
        if update.new:
            _print_location(opened, is_new=is_new)
    readings += update.new
    notices = update.notices()
    if not readings:
        reason = notices[0] if notices else "The sources contain no production repository."
        raise UsageError(f"No changes were read. {reason}", "To test the access, run `auditor doctor`.")
    for notice in notices:
        common.print_error(notice)
    return notices


def _find_obstacle(configuration: Configuration, sources: ChangeSources) -> UsageError | None:
    """Return why no server can be read, None if one can."""
    if common.setting("offline"):
        return UsageError("There are no stored changes.", f"To read them, run {_FIRST_COMMAND} without --offline.")
    if sources.tasks:
        return None
    example = "`sources: {github: {repositories: [OWNER/NAME]}}`"
    if configuration.path is not None:
        return UsageError(f"{configuration.path} has no source for changes.", f"Add {example}.")
    if not common.setting("replay") and collectors.load("github").without_credentials():
        return UsageError(
            "There is no token for GitHub.", "Set GITHUB_TOKEN, for example to the output of `gh auth token`."
        )
    host, _, name = repository_at(configuration.root, configuration.root, ORGANIZATION, named=True).remote.partition(
        "/"
    )
    if name and host != "github.com":
        return UsageError(
            f"This clone is from {host}. Without auditor.yaml, only repositories on github.com are read.",
            "For GitHub Enterprise Server, create auditor.yaml with "
            f"`sources: {{github: {{repositories: [{name}], api_url: https://{host}/api/v3}}}}`.",
        )
    return UsageError(
        "This folder is not a clone of a repository on github.com.",
        f"Run the command in a clone, or create auditor.yaml with {example}.",
    )


def _print_location(opened: RegisterStore, *, is_new: bool) -> None:
    name = opened.store.objects.name
    common.print_note(f"Created the run store {name} for the changes." if is_new else f"Saved the changes in {name}.")
    if opened.is_default:
        keep = "Keep this folder, because GitHub deletes old data. " if is_new else ""
        common.print_note(
            f"{keep}Audits do not add new changes to this folder, and exports do not read it. To change this, add "
            f"`organization: {opened.owner}` and `store: {{place: PLACE}}` to auditor.yaml. Then run `auditor changes` "
            "here again, which copies them to that folder or bucket."
        )


def _write(register: Register, targets: Sequence[output.Target]) -> None:
    """Render all formats, then write them."""
    for target, content in [(target, render(register, target.format)) for target in targets]:
        if target.file is not None:
            output.write(target.file, [content])
            common.print_note(f"Wrote {target.file}.")
        elif target.format == "text":
            from auditor.cli.terminal import encode_for_stdout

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
