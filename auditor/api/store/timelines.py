"""Load the history of the controls from a run store."""

from datetime import date

import msgspec

from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.errors import UsageError
from auditor.model.history import History
from auditor.model.run import Run
from auditor.readers.text.times import now
from auditor.runs.history import create_history, register
from auditor.runs.register import has_register
from auditor.runs.store import Store


def load_history(store_option: str | None, first_day: str | None, runtime: Runtime, *, with_register: bool) -> History:
    """Return the history of the runs, with the months of the register of changes. Raises AuditorError."""
    settings = lookup.settings(store_option, runtime)
    store, since = Store(settings.place), _parse_day(first_day, runtime)
    until, stored, months = requested_time(runtime), store.runs(), []
    if with_register and has_register(store):
        months = register.load_months(
            store, lookup.register_settings(runtime), until, since.isoformat() if since else ""
        )
    if months and not any(run.as_of <= until for run in stored):
        return register.history_without_runs(store.organization, months, until[:10])
    history = create_history(store, _runs_until(stored, runtime), until, lookup.names(settings, runtime), since)
    return msgspec.structs.replace(history, register=months) if months else history


def requested_time(runtime: Runtime) -> str:
    """Return the time up to which runs are shown. For a date, this is the end of the day. If the day has not ended, it
    is the current time."""
    moment = runtime.time()
    is_date = 0 < len(runtime.as_of) <= len("2026-11-24")
    return min(f"{moment[:10]}T23:59:59Z", max(now(), moment)) if is_date else moment


def _runs_until(runs: list[Run], runtime: Runtime) -> list[Run]:
    """Return the runs up to the requested time. Raises UsageError if there are none."""
    if not runtime.as_of:
        return runs  # also those dated in the future, because the clock may be slow
    until = [run for run in runs if run.as_of <= requested_time(runtime)]
    if runs and not until:
        raise UsageError(
            f"--as-of {runtime.as_of}: there is no run up to this time",
            f"The first run is from {runs[0].as_of}.",
        )
    return until


def _parse_day(text: str | None, runtime: Runtime) -> date | None:
    """Parse the date of `--since`. Raises UsageError."""
    if text is None:
        return None
    try:
        day = date.fromisoformat(text)
    except ValueError:
        raise UsageError(f"--since {text}: not a valid date", "Use the format 2026-11-24.") from None
    if day.isoformat() > requested_time(runtime):
        raise UsageError(f"--since {text}: this date is in the future", "Use a date in the past.")
    return day
