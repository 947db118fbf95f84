"""Read the number of findings and of people in recent runs, for the trend in a report."""

from collections.abc import Collection, Iterable, Sequence
from datetime import date, timedelta

import msgspec
from msgspec import Struct

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import AcceptedBypass, DeclaredBypass, Service
from auditor.model.history import RunTotals, State
from auditor.model.report import Report
from auditor.reports.common import services
from auditor.reports.common.words import CONFIRMED
from auditor.runs.history.reading import RunEntry, StoredControl, load_member
from auditor.runs.store import Store

DAYS = 30
"""Number of days in a trend, and its maximum number of runs."""


class _Service(Struct, frozen=True, gc=False):
    least: int
    most: int
    declared_bypass: DeclaredBypass | None = None


class _SmallMembers(Struct, frozen=True):
    services: dict[str, _Service] = {}


class _Result(Struct, frozen=True, gc=False):
    control: str
    accepted_bypass: AcceptedBypass | None = None
    confirmed_by: tuple[str, ...] = ()


class _Piece(Struct, frozen=True):
    results: list[_Result] = []


def load_trend(store: Store, earlier: Sequence[RunEntry], report: Report, states: Iterable[State]) -> list[RunTotals]:
    """Return the totals of the recent runs and of the report, the oldest first. `states`: those of the control that
    counts people, for each earlier run. Raises StoreError."""
    today = report.as_of[:10]
    first_day = (date.fromisoformat(today) - timedelta(days=DAYS - 1)).isoformat()
    entries = [entry for entry in earlier if entry.day >= first_day]
    if len(entries) >= DAYS:
        entries = list({entry.day: entry for entry in entries if entry.day < today}.values()) or entries[1 - DAYS :]
    accepted = {each.run.number for each, state in zip(earlier, states, strict=True) if state in ("waived", CONFIRMED)}
    reader = _Reader(store)
    totals = [
        _totals(entry.run.as_of, entry.run.summary, reader.count(entry, is_accepted=entry.run.number in accepted))
        for entry in entries
    ]
    shown = report.services | {row.name: row.service for row in services.rows(report)}
    return [*totals, _totals(report.as_of, report.summary, shown.values())]


class _Reader:
    """Reads the numbers of people in stored runs, and each content only once."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._services: dict[str | None, dict[str, _Service]] = {None: {}}  # None: the contents were removed
        self._results: dict[str | None, _Result | None] = {None: None}

    def count(self, entry: RunEntry, *, is_accepted: bool) -> list[_Service]:
        """Return the numbers that the report of a run showed. `is_accepted`: waivers or confirmations settle them."""
        found, required = [], 0
        for name, service in self._load_services(entry).items():
            result = self._load_result(entry, name) if is_accepted or service.declared_bypass else None
            people = result.accepted_bypass.people if result and result.accepted_bypass else 0
            if result and result.confirmed_by and not people:
                required = required or self._load_minimum(entry)
                found.append(_Service(max(service.most, required), service.most))
            else:
                found.append(_Service(people, people) if people else service)
        return found

    def _load_services(self, entry: RunEntry) -> dict[str, _Service]:
        content = entry.members.get("services") or entry.members.get("")
        if content is not None and content not in self._services:
            data = self._store.content(entry.run.month, content)
            self._services[content] = (
                msgspec.json.decode(data, type=dict[str, _Service])
                if "services" in entry.members
                else msgspec.json.decode(data, type=_SmallMembers).services
            )
        return self._services[content]

    def _load_result(self, entry: RunEntry, service: str) -> _Result | None:
        content = (entry.pieces or {}).get(service)
        if content is not None and content not in self._results:
            results = msgspec.json.decode(self._store.content(entry.run.month, content), type=_Piece).results
            self._results[content] = next((each for each in results if each.control == PEOPLE_CONTROL), None)
        return self._results[content]

    def _load_minimum(self, entry: RunEntry) -> int:
        [(_, controls)] = load_member(self._store, [entry], "controls", dict[str, StoredControl])
        control = (controls or {}).get(PEOPLE_CONTROL)
        minimum = msgspec.json.decode(control.values.get("minimum", b"null")) if control else None
        return minimum if isinstance(minimum, int) else 2


def _totals(as_of: str, summary: dict[str, int], counts: Collection[Service | _Service]) -> RunTotals:
    return RunTotals(
        as_of=as_of,
        findings=summary.get("fail", 0),
        least=min((service.least for service in counts), default=0),
        most=min((service.most for service in counts if service.most), default=0),
    )
