"""Read the changes to production into the run store, and return their register."""

import tempfile
from pathlib import Path

from auditor import collectors
from auditor.api.collection import collect_project
from auditor.api.projects import load_demo, load_project
from auditor.api.register import copies, demo
from auditor.api.register.location import RegisterStore, load_configuration, open_register_store
from auditor.api.register.readings_file import import_readings, save_readings
from auditor.api.register.updates import Update
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.collect.register import ChangeSources
from auditor.collect.repositories import repository_at
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.model.assessment import Sample
from auditor.model.evidence import Evidence
from auditor.model.readings import Reading
from auditor.model.record import ORGANIZATION
from auditor.model.register import Register
from auditor.readers.github_servers import format_source, is_enterprise, may_be_github
from auditor.readers.text.durations import parse_duration
from auditor.runs.register import build_register, intervals, load_readings, planning, register_settings
from auditor.runs.register.patterns import select_searched
from auditor.runs.register.waiver_people import with_valid_people
from auditor.runs.store import Store

DEFAULT_SINCE = "365d"
MAX_DAYS = 3660
"""How far back changes are read at most."""
_FIRST_COMMAND = "`auditor changes --since 365d`"


def read_changes(
    runtime: Runtime,
    store: str | None,
    *,
    since: str | None = None,
    period: str | None = None,
    sample: Sample | None = None,
    copy_from: str | None = None,
    reread: bool = False,
    wait: bool = False,
    save: bool = False,
    folder: Path | None = None,
    only_stored: bool = False,
) -> Register:
    """Return the register for the options of `auditor changes`. `only_stored`: read no source. Raises UsageError and
    StoreError."""
    if reread and runtime.offline:
        raise UsageError("--reread and --offline cannot be combined.", "Remove one of the options.")
    as_of = runtime.time()
    first, last = _select_dates(since, period, as_of)
    configuration = load_configuration(runtime, folder)
    settings = register_settings(configuration)
    opened = open_register_store(configuration, store, runtime, may_create=not period or bool(copy_from))
    if copy_from:
        copies.copy_from(copy_from, opened.store, opened.owner, runtime)
    if not opened.is_default:
        copies.copy_default_register(configuration.root, opened.store, opened.owner, runtime)
    readings = load_readings(opened.store)
    starts = [span.start for reading in readings for span in reading.spans]
    first = first or min(min(starts, default=_earlier(as_of, parse_duration(DEFAULT_SINCE)))[:10], last)
    notices: list[str] = []
    if only_stored and not readings:
        raise UsageError(
            "There is no stored register of changes.",
            "Name the problem of the change by its number in the report. Or run the command without --report, so that "
            "it reads the register with your token. If another store has the register, select it with --store.",
        )
    if not only_stored and (
        reread
        or save
        or not period
        or not planning.is_covered(
            select_searched(readings, settings.ticket), settings.renamed, intervals.of_dates(first, last)
        )
    ):
        start = max(intervals.midnight(first), _earlier(as_of, MAX_DAYS * intervals.DAY))
        notices = _read(configuration, opened, readings, start, runtime, reread=reread, wait=wait, save=save)
    if save:
        save_readings(configuration.root, readings, runtime)
    copies.suggest_other_registers(configuration.root, readings, runtime)

    def audit() -> Evidence:
        return collect_project(load_project(folder, runtime), runtime, use_store=False)

    return build_register(
        readings,
        with_valid_people(settings, opened.store, runtime.warn, None if only_stored else audit),
        organization=opened.organization,
        start=first,
        end=last,
        sample=sample,
        notices=notices,
    )


def read_demo_changes(runtime: Runtime, *, since: str | None, period: str | None, sample: Sample | None) -> Register:
    """Return the register of the example organization. Nothing is saved. Raises UsageError."""
    first, last = _select_dates(since, period, runtime.time())
    if not (since or period) or not first:
        first = min(demo.START[:10], last)
    configuration = load_demo(None, runtime)
    with tempfile.TemporaryDirectory(prefix="auditor-demo-") as folder:
        readings = demo.add_demo_register(Store(folder), configuration, runtime)
    settings, organization = register_settings(configuration), configuration.scope.organization
    return build_register(readings, settings, organization=organization, start=first, end=last, sample=sample)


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
        dates = lookup.parse_period(period)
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
    runtime: Runtime,
    *,
    reread: bool,
    wait: bool,
    save: bool,
) -> list[str]:
    """Add what is missing to the store and to `readings`. Return why something could not be read. Raises UsageError if
    there are no readings afterwards."""
    sources = ChangeSources(configuration)
    obstacle = _find_obstacle(configuration, sources, runtime)
    if obstacle is not None:
        if not readings or reread:
            raise obstacle
        if not runtime.offline:
            runtime.note(f"{obstacle} The register contains only the stored changes. {obstacle.hint}")
        return []
    if not runtime.replay:
        for note in sorted({task.collector.without_credentials() for task in sources.tasks} - {""}):
            runtime.note(note)
    renamed = register_settings(configuration).renamed
    update = Update(opened.store, sources, [] if reread else list(readings), renamed, runtime)
    is_new = not opened.store.organization
    changes = "the first part of the changes"
    try:
        update.run(opened.owner, start, wait=wait and not runtime.replay)
        changes = "the changes"
    finally:  # also after Ctrl-C, or when the disk is full
        if update.new:
            _report_location(opened, runtime, changes, is_new=is_new, save=save)
    readings += update.new
    readings += import_readings(configuration.root, opened.store, readings, renamed, runtime)
    notices = update.notices()
    if not readings:
        reason = notices[0] if notices else "The sources contain no production repository."
        raise UsageError(f"No changes were read. {reason}", "To test the access, run `auditor doctor`.")
    for notice in notices:
        runtime.warn(notice)
    return notices


def _find_obstacle(configuration: Configuration, sources: ChangeSources, runtime: Runtime) -> UsageError | None:
    """Return why no server can be read, None if one can."""
    if runtime.offline:
        return UsageError("There are no stored changes.", f"To read them, run {_FIRST_COMMAND} without --offline.")
    if sources.tasks:
        return None
    example = "`sources: {github: {repositories: [OWNER/NAME]}}`"
    if not configuration.detects_servers:
        return UsageError(f"{configuration.path} has no source for changes.", f"Add {example}.")
    if not runtime.replay and collectors.load("github").without_credentials():
        return UsageError(
            "There is no token for GitHub.",
            "Set GITHUB_TOKEN, for example to the output of `gh auth token -h github.com`.",
        )
    remote = repository_at(configuration.root, configuration.root, ORGANIZATION, named=True).remote
    host = remote.partition("/")[0]
    if may_be_github(host) and host != "github.com":
        return UsageError(
            f"This clone is from {host}, which the environment does not name as your GitHub server.",
            f"If it is GitHub Enterprise, set GH_HOST to {host}."
            if is_enterprise(host)
            else f"If it is on GitHub, create auditor.yaml with `sources: {{{format_source(remote)}}}`.",
        )
    return UsageError(
        "This folder is not a clone of a repository on github.com.",
        f"Run the command in a clone, or create auditor.yaml with {example}.",
    )


def _report_location(opened: RegisterStore, runtime: Runtime, changes: str, *, is_new: bool, save: bool) -> None:
    name = opened.store.objects.name
    runtime.note(f"Created the run store {name} for {changes}." if is_new else f"Saved {changes} in {name}.")
    if opened.is_default and not save:
        keep = "Keep this folder, because GitHub deletes old data. " if is_new else ""
        runtime.note(
            f"{keep}Audits do not add new changes to this folder, and exports do not read it. To change this, set "
            f"`organization: {opened.owner}` and `store: {{place: PLACE}}` in auditor.yaml. Then run `auditor changes` "
            "here again, which copies them to that folder or bucket."
        )
