"""`auditor history`: show when each control passed and failed."""

from __future__ import annotations

from datetime import date

import click
import msgspec

from auditor.api.store import lookup as runs
from auditor.cli import common
from auditor.errors import UsageError
from auditor.model.configuration import StoreSettings
from auditor.model.history import History
from auditor.model.run import Run
from auditor.readers.text.times import now
from auditor.runs.store import Store


@click.command("history")
@click.argument("control", required=False)
@common.with_globals("config", "color", "as_of")
@runs.option
@common.option("--since", metavar="DATE", help="First day to show (default: that of the first run).")
@common.option(
    "--format",
    "form",
    type=click.Choice(["text", "json"]),
    default="text",
    envvar="AUDITOR_HISTORY_FORMAT",
    help="Output format (default: text).",
)
def command(control: str | None, store: str | None, since: str | None, form: str) -> int:
    """Show when each control passed and failed.

    The data comes from the runs in the run store. With the ID of a CONTROL, the output lists each of its resources.
    Without it, the output ends with the months of the register of changes, if the store has one.
    """
    settings = runs.settings(store)
    place = Store(settings.place)
    timeline = _load_history(place, settings, _parse_day(since), with_register=control is None)
    if control is not None and control not in timeline.controls:
        from auditor.readers.text.decode import did_you_mean

        raise UsageError(
            f"No run evaluated the control `{control}`.",
            did_you_mean(control, timeline.controls) or "To list the evaluated controls, run `auditor history -v`.",
        )
    if form == "json":
        chosen = (
            timeline
            if control is None
            else msgspec.structs.replace(timeline, controls={control: timeline.controls[control]})
        )
        common.print_json(chosen, order="sorted")
        return 0
    from auditor.cli import terminal
    from auditor.reports.text import lines
    from auditor.runs.history import control_text, text

    with terminal.console() as console:
        width, verbose = lines.width_of(console), bool(common.setting("verbose"))
        output = (
            text.lines(timeline, width, verbose=verbose)
            if control is None
            else control_text.lines(timeline, control, width, verbose=verbose)
        )
        lines.show(output, console, width)
    return 0


def _load_history(store: Store, settings: StoreSettings, since: date | None, *, with_register: bool) -> History:
    """Return the history of the runs, with the months of the register of changes. Raises AuditorError."""
    from auditor.runs.history import create_history, register
    from auditor.runs.register import has_register

    until, stored, months = _requested_time(), store.runs(), []
    if with_register and has_register(store):
        months = register.load_months(store, runs.register_settings(), until, since.isoformat() if since else "")
    if months and not any(run.as_of <= until for run in stored):
        return register.history_without_runs(store.organization, months, until[:10])
    history = create_history(store, _runs_until(stored), until, runs.names(settings), since)
    return msgspec.structs.replace(history, register=months) if months else history


def _requested_time() -> str:
    """Return the time up to which runs are shown. For a date, this is the end of the day. If the day has not ended, it
    is the current time."""
    moment = common.as_of()
    is_date = 0 < len(common.setting("as_of") or "") <= len("2026-11-24")
    return min(f"{moment[:10]}T23:59:59Z", max(now(), moment)) if is_date else moment


def _runs_until(runs: list[Run]) -> list[Run]:
    """Return the runs up to the requested time. Raises UsageError if there are none."""
    if not common.setting("as_of"):
        return runs  # also those dated in the future, because the clock may be slow
    until = [run for run in runs if run.as_of <= _requested_time()]
    if runs and not until:
        raise UsageError(
            f"--as-of {common.setting('as_of')}: there is no run up to this time",
            f"The first run is from {runs[0].as_of}.",
        )
    return until


def _parse_day(text: str | None) -> date | None:
    """Parse the date of `--since`. Raises UsageError."""
    if text is None:
        return None
    try:
        day = date.fromisoformat(text)
    except ValueError:
        raise UsageError(f"--since {text}: not a valid date", "Use the format 2026-11-24.") from None
    if day.isoformat() > _requested_time():
        raise UsageError(f"--since {text}: this date is in the future", "Use a date in the past.")
    return day
