"""The run store that a command reads, and the names of its runs: `42`, `latest`, `previous` or a date."""

import os
import re
from datetime import date
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor import config
from auditor.api.documents import read_evidence, read_report
from auditor.api.runtime import Runtime
from auditor.api.store.raw_settings import read_setting
from auditor.errors import StoreError, UsageError
from auditor.model.configuration import StoreSettings
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.model.run import SAVE_HINT, Run
from auditor.readers.text.durations import parse_duration
from auditor.readers.text.times import seconds_between
from auditor.runs.store import Store
from auditor.runs.store.objects import BUCKETS, SCHEME, open_objects
from auditor.runs.store.origin import select_official
lazy from auditor.api.projects import load_policies, policy_folders
lazy from auditor.model.register import RegisterSettings
lazy from auditor.policy.library import aliases
lazy from auditor.runs import register
lazy from auditor.runs.assessment.period import Period
lazy from auditor.runs.history import Names

RUN_NAMES = "a number, `latest`, `previous`, or a date such as 2026-12-24"
"""How to refer to a run, for error messages."""
MOST_CLOCK_SKEW = 300
"""Maximum difference between two clocks in seconds."""
_NAME = re.compile(r"[0-9]{1,8}|latest|previous|[0-9]{4}-[0-9]{2}-[0-9]{2}")


def has_place(configuration: config.Configuration) -> bool:
    """Return whether auditor.yaml has `store.place`. An empty value is the folder of the file."""
    document = configuration.document
    is_written = document is not None and document.get("store", "place") is not None
    return configuration.store is not None and (is_written or bool(configuration.store.place))


def configured_store(configuration: config.Configuration | None, store_option: str | None) -> StoreSettings | None:
    """Return the settings of the run store from auditor.yaml, with the location from `--store` if it is given. A folder
    in auditor.yaml becomes relative to the current one. Returns None if no store is configured."""
    configured = configuration.store if configuration is not None else None
    if store_option:
        return replace(configured or StoreSettings(place=store_option), place=store_option)
    if configuration is None or configured is None or not has_place(configuration):
        return None
    place = os.path.expanduser(configured.place)  # noqa: PTH111 - Path would take the second / from s3://
    if not place.startswith(BUCKETS) and SCHEME.match(place):
        try:
            open_objects(place)
        except StoreError as error:
            raise StoreError(f"{configuration.locate('store', 'place')}: {error}", error.hint) from None
    return replace(configured, place=place if SCHEME.match(place) else os.path.relpath(configuration.root / place))


def settings(store_option: str | None, runtime: Runtime, folder: Path | None = None) -> StoreSettings:
    """Return the settings of the run store of a folder (default: the current one). Raises UsageError if none is
    configured."""
    path = runtime.find_config(folder)
    store_settings = configured_store(config.load(path) if path is not None else None, store_option)
    if store_settings is None:
        raise UsageError(
            "There is no run store.", "Specify it with --store PLACE, or with `store: {place: PLACE}` in auditor.yaml."
        )
    return store_settings


def register_settings(runtime: Runtime) -> RegisterSettings:
    """Return the settings of the register of changes from auditor.yaml, or the defaults if there is none."""
    path = runtime.find_config()
    return register.register_settings(config.load(path) if path is not None else None)


def names(store_settings: StoreSettings, runtime: Runtime) -> Names:
    """Return the former names in the run store: of repositories and other resources from auditor.yaml, and of controls
    from the policies."""
    return Names(store_settings.renamed, lambda: aliases(load_policies(policy_folders(runtime)).controls))


def open_store(store_option: str | None, runtime: Runtime, folder: Path | None = None) -> Store:
    """Open the run store. Raises UsageError if it is missing, and StoreError."""
    place = settings(store_option, runtime, folder).place
    store = Store(place)
    if not store.organization:
        hint = f"To create it, run `auditor audit --store {place}`." if store_option else SAVE_HINT
        raise UsageError(f"{store.objects.name}: there is no run store", hint)
    return store


def find_last_official_run(store: Store) -> Run | None:
    """Return the last official run that is not pruned, or None. Raises StoreError."""
    pruned = store.pruned_months()
    return next((run for run in reversed(select_official(store.runs())) if run.month not in pruned), None)


def find_keep(store: Store, store_option: str | None, runtime: Runtime) -> str:
    """Return `store.keep` of the last official run, or else that of the current folder. Raises StoreError."""
    if (run := find_last_official_run(store)) is not None:
        return _read_keep(store, run)
    own = settings(store_option, runtime).keep
    # A cron job without a name can have saved the team's runs. An edit in this folder must not delete them.
    latest = store.latest_run()
    return max(own, _read_keep(store, latest), key=parse_duration) if latest is not None else own


def _read_keep(store: Store, run: Run) -> str:
    text = store.configuration(run).get(config.NAME, "")
    return read_setting(text.encode(), "store", "keep") or StoreSettings(place="").keep


class StoredRun(Struct, frozen=True):
    """A run and the store that contains it."""

    store: Store
    run: Run

    @property
    def report(self) -> Report:
        """Return the report of the run. Raises StoreError."""
        return self.store.report(self.run)

    @property
    def evidence(self) -> Evidence:
        """Return the evidence of the run. Raises StoreError."""
        return self.store.evidence(self.run)


def find_run(path: Path, store_option: str | None, runtime: Runtime, folder: Path | None = None) -> StoredRun | None:
    """Return the run that an argument refers to. Returns None if a file with this name exists, or if it cannot be the
    name of a run. Raises UsageError and StoreError."""
    if path.exists() or not is_run_name(str(path)):
        return None
    store = open_store(store_option, runtime, folder)
    return StoredRun(store, select_run(store, str(path)))


def find_report(path: Path, store_option: str | None, runtime: Runtime) -> Report:
    """Return the report of a run, or read it from a file. Raises EvidenceError, UsageError and StoreError."""
    stored = find_run(path, store_option, runtime)
    return stored.report if stored else read_report(path)


def find_evidence(path: Path, store_option: str | None, runtime: Runtime) -> Evidence:
    """Return the evidence of a run, or read it from a file. Raises EvidenceError, UsageError and StoreError."""
    stored = find_run(path, store_option, runtime)
    return stored.evidence if stored else read_evidence(path)


def is_run_name(text: str) -> bool:
    """Return whether the text can be the name of a run."""
    return _NAME.fullmatch(text) is not None


def select_run(store: Store, name: str) -> Run:
    """Return the run with this name. For a date, it is the last run of the day. Raises UsageError and StoreError."""
    if name.isdigit():
        return store.run(int(name))
    if "-" in name:
        return _last_of_day(store, name)
    latest = store.latest_run()
    if latest is None:
        raise UsageError(f"{store.objects.name}: there are no runs", SAVE_HINT)
    if name == "latest":
        return latest
    if latest.number == 1:
        raise UsageError(f"{store.objects.name}: there is only one run", "Use `latest`.")
    return store.run(latest.number - 1)


def _last_of_day(store: Store, day: str) -> Run:
    """Return the last run of a day. Raises UsageError if there is none."""
    try:
        date.fromisoformat(day)
    except ValueError:
        raise UsageError(f"{day}: not a valid date", "Use the format 2026-11-24.") from None
    runs = store.runs()
    of_day = [run for run in runs if run.as_of[:10] == day]
    if of_day:
        return of_day[-1]
    earlier = max((run for run in runs if run.as_of[:10] < day), key=lambda run: run.as_of, default=None)
    near = f"The first run is from {runs[0].as_of[:10]}." if runs else SAVE_HINT
    if earlier:
        near = f"The last run before this date is run {earlier.number} of {earlier.as_of[:10]}."
    raise UsageError(f"{store.objects.name}: there is no run of {day}", near)


def clock_problem(latest: Run, now: str) -> str:
    """Return a message if the time of the latest run is in the future. Otherwise, return an empty string."""
    if seconds_between(now, latest.written_at) <= MOST_CLOCK_SKEW:
        return ""
    return f"run {latest.number} was saved at {latest.written_at}, which is in the future. Check the system clocks."


def parse_period(text: str | None) -> Period:
    """Parse an audit period. Raises UsageError."""
    try:
        period = Period.parse(text or "")
    except ValueError:
        raise UsageError(f"--period {text}: not a valid period", "Use the format 2026-07-01..2026-09-30.") from None
    if period.last and period.last < period.first:
        raise UsageError(f"--period {text}: the end is before the start", "Swap the two dates.")
    return period
