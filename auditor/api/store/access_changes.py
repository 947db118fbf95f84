"""Add the changes in the run store to the list of who can change production (`auditor access --since`)."""

from collections.abc import Mapping
from datetime import date, timedelta
from pathlib import Path

from msgspec.structs import replace

from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.api.store.timelines import requested_time
from auditor.errors import UsageError
from auditor.model.access import AccessChange, AccessList
from auditor.model.report import Report
from auditor.model.run import SAVE_HINT
from auditor.readers.text.durations import parse_duration
from auditor.readers.text.times import format_time, parse_time
from auditor.runs.access.reading import describe_unobserved, read_timeline, select_runs
from auditor.words import clip


class AccessPeriod:
    """The stored runs since a date. The period ends with `document`, or with the latest run."""

    def __init__(self, since: str, document: Path | None, store_option: str | None, runtime: Runtime) -> None:
        """Raises AuditorError."""
        self._store = lookup.open_store(store_option, runtime)
        self._renamed = lookup.settings(store_option, runtime).renamed
        report = lookup.find_report(document, store_option, runtime) if document is not None else None
        runs = self._store.runs()
        if report is not None:
            self._store.check_owner(report.organization)
            self._until = report.as_of
        else:  # without --as-of, runs with a later time count too, because the clock may be slow
            self._until = max([requested_time(runtime), *(run.as_of for run in runs if not runtime.as_of)])
        self._since = _parse_start(since, self._until)
        self._runs = select_runs(runs, self._since, self._until)
        if not self._runs:
            raise UsageError(f"{self._store.objects.name}: there is no run up to {self._until}", SAVE_HINT)
        self.report: Report = report or self._store.report(self._runs[-1])
        """Report at the end of the period."""

    def add_changes(self, access: AccessList) -> AccessList:
        """Return the list with the changes for its person or service. Raises StoreError."""
        timeline = read_timeline(self._store, self._runs, self._renamed)
        changes, last = timeline.changes(), self._runs[-1]
        if access.service:
            changes = [replace(one, services=[access.service]) for one in changes if access.service in one.services]
        if access.person:
            changes = _select_person(changes, access, timeline.held)
        limits = [*describe_unobserved(self._runs, self._since, self._until), *timeline.limits(constant=False)]
        if last.as_of != self.report.as_of:
            limits.insert(0, f"The report is not a stored run. The changes end with run {last.number}.")
        elif len(self._runs) == 1:
            limits.insert(0, f"There is no other run to compare run {last.number} with.")
        return replace(access, since=self._since, changes=changes, change_limits=limits)


def _select_person(changes: list[AccessChange], access: AccessList, held: Mapping[str, set[str]]) -> list[AccessChange]:
    """Return the changes of all accounts of a person, who may no longer have an entry. `held` maps each person to the
    deploy keys, Apps and machine accounts that they held in a run."""
    wanted = access.person.lower().removeprefix("@")
    accounts = {account for entry in access.entries for account in (*entry.accounts, *entry.holds)}
    names = {wanted} | {one.name.lower() for one in changes if wanted in {one.account, one.account.partition(":")[2]}}
    accounts.update(*(held.get(name, ()) for name in names))
    return [one for one in changes if one.account in accounts or one.name.lower() in names]


def _parse_start(text: str, until: str) -> str:
    """Return the time for a date, or for a duration before `until`. Raises UsageError."""
    try:
        if seconds := parse_duration(text):
            start = format_time(parse_time(until) - timedelta(seconds=seconds))
        else:
            start = f"{date.fromisoformat(text)}T00:00:00Z"
        parse_time(start)
    except ValueError, OverflowError:
        raise UsageError(
            f"--since {clip(text)}: not a valid date or duration", "Use a date such as 2026-08-20, or 90d."
        ) from None
    if start > until:
        raise UsageError(f"--since {text}: the period ends earlier, on {until[:10]}", "Use an earlier date.")
    return start
