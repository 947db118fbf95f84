"""Combine the access lists of consecutive runs into rows with a first and a last day."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date

from msgspec import Struct

from auditor.model.access import AccessChange, AccessEntry, AccessList
from auditor.model.assessment import AccessRow
from auditor.model.history import Days
from auditor.model.record import group_by
from auditor.model.run import Run
from auditor.reports.access import wording
from auditor.reports.access.members import Settings
from auditor.runs.assessment.access.columns import ACCESS, TABLES, UNKNOWN_NAME
from auditor.runs.assessment.observation import REASONS
from auditor.words import sentence, shorten_lines, shorten_list

_MAX_NAMES = 20
_MORE = re.compile(r" and [\d,]+ more$", re.MULTILINE)
"""The number of services after the first names. With it, each new service would add a row for every writer."""


class _Span(Struct):
    """Consecutive runs with the same cells."""

    cells: Mapping[str, str]
    entry: AccessEntry | None
    """None if the row is not about known accounts."""
    details: str
    before: Run | None
    first: Run
    last: Run


def to_day(time: str) -> date | str:
    """Return the day of a time as a cell, which a spreadsheet can filter. Empty for an empty time."""
    return date.fromisoformat(time[:10]) if time else ""


def create_row(table: str, cells: Mapping[str, str | int | date]) -> AccessRow:
    """Return the cells in the order of the columns."""
    return tuple(cells.get(column.name, "") for column in TABLES[table].columns)


class AccessPeriods:
    """The access lists of consecutive runs."""

    def __init__(self) -> None:
        self._runs: list[Run] = []
        self._spans: dict[tuple[str, ...], list[_Span]] = {}
        self._open: list[_Span] = []

    def add(self, run: Run, access: AccessList | str) -> None:
        """Add the next run with its list, or with the reason why it has none."""
        before, spans = self._runs[-1] if self._runs else None, []
        settings = None if isinstance(access, str) else Settings(access)
        for key, cells, entry in _describe_list(access):
            own = self._spans.setdefault(key, [])
            if not (own and own[-1].last is before and own[-1].cells == cells):
                own.append(
                    _Span(cells, entry, settings.describe(entry) if settings and entry else "", before, run, run)
                )
            spans.append(own[-1])
        self._open = spans
        self.repeat(run)

    def repeat(self, run: Run) -> None:
        """Add a run with the same list as the previous one."""
        self._runs.append(run)
        for span in self._open:
            span.last = run

    def rows(self, changes: Sequence[AccessChange], first: str, last: str, no_run: Iterable[Days]) -> list[AccessRow]:
        """Return the rows for the period from `first` to `last`, those with unknown accounts first."""
        rows, before = [], (date.fromisoformat(self._runs[0].as_of[:10]) - date.fromisoformat(first)).days
        # without a requested start, the period begins with the activity that the first run read
        early = [Days(state="not observed", first=first, count=before)] if before > 0 else []
        for days in [*early, *(days for days in no_run if not early or days.first != first)]:
            dates = dict.fromkeys(("First seen", "Possibly from"), to_day(days.first))
            dates |= dict.fromkeys(("Last seen", "Possibly until"), to_day(days.last))
            cells = {"Name": UNKNOWN_NAME, "Status": "no run", "Details": REASONS["no run"]}
            rows.append(create_row(ACCESS, {**cells, **dates}))
        by_account = group_by(changes, lambda change: change.account)
        for _, spans in sorted(self._spans.items()):
            for span, following in zip(spans, [*spans[1:], None], strict=True):
                afterwards, end = self._find_end(span, following, by_account)
                times = {
                    "First seen": span.first.as_of,
                    "Last seen": span.last.as_of,
                    "Possibly from": span.before.as_of if span.before else first,
                    "Possibly until": end.as_of if end else last,
                }
                further: dict[str, str | int | date] = {
                    "Details": span.details,
                    "Afterwards": afterwards,
                    "First run": span.first.number,
                    "Last run": span.last.number,
                    "Proven in run": end.number if end and afterwards == "removed" else "",
                    **{name: to_day(time) for name, time in times.items()},
                }
                rows.append(create_row(ACCESS, {**further, **span.cells}))
        return rows

    def find_removals(self, changes: Sequence[AccessChange]) -> dict[str, str]:
        """Return each account -> the day by which its last row shows it as removed, "" if it does not."""
        by_account, days = group_by(changes, lambda change: change.account), dict[str, str]()
        for span in sorted((spans[-1] for spans in self._spans.values()), key=lambda span: span.last.as_of):
            afterwards, end = self._find_end(span, None, by_account)
            for account in span.entry.accounts if span.entry else ():
                days[account] = end.as_of[:10] if end and afterwards == "removed" else ""
        return days

    def _find_end(
        self, span: _Span, following: _Span | None, changes: Mapping[str, Sequence[AccessChange]]
    ) -> tuple[str, Run | None]:
        """Return what happened after a span, and the run that shows its end."""
        if span.last is self._runs[-1]:
            return "continues" if span.entry else "", None
        if span.entry is None:
            return "", next(run for index, run in enumerate(self._runs[1:]) if self._runs[index] is span.last)
        if following is not None and following.before is span.last:
            return "changed", following.first
        number = _find_removal(span.entry, span.last.as_of, changes)
        proof = next((run for run in self._runs if run.number == number), None)
        if proof is not None and (following is None or proof.as_of < following.first.as_of):
            return "removed", proof
        return "unknown", following.first if following is not None else None


def _find_removal(entry: AccessEntry, last_seen: str, changes: Mapping[str, Sequence[AccessChange]]) -> int:
    """Return the number of the run that proves that all accounts of an entry lost all permissions, or 0."""
    proofs = []
    for account in entry.accounts or entry.holds:
        own = [change for change in changes.get(account, ()) if "" < change.last_seen <= last_seen]
        proofs += [change.gone_in for change in own if change.last_seen == last_seen] or [0]
        proofs += [change.gone_in for change in own]
    return max(proofs) if proofs and all(proofs) else 0


def _describe_list(access: AccessList | str) -> Iterator[tuple[tuple[str, ...], dict[str, str], AccessEntry | None]]:
    """Yield the key for sorting, the cells and the entry of each row."""
    if isinstance(access, str):
        yield ("0",), {"Name": UNKNOWN_NAME, "Status": "not recorded", "Details": access}, None
        return
    if access.incomplete:
        reasons = "\n".join(shorten_lines([*map(sentence, access.incomplete)], _MAX_NAMES))
        yield ("0",), {"Name": UNKNOWN_NAME, "Status": "incomplete", "Details": reasons}, None
    outsiders = [(who, name) for name, service in access.services.items() for who in service.outsiders]
    for who, pairs in group_by(outsiders, lambda pair: pair[0]).items():
        services = [name for _, name in pairs]
        cells = {"Name": who, "Type": "outsider", "Status": "active", "Alone": shorten_list(services, _MAX_NAMES)}
        yield ("1", who), cells, None
    for entry in access.entries:
        reach = (_MORE.sub(" and others", text) for text in wording.reach(entry))
        cells = {
            "Name": entry.name,
            "Type": wording.TYPES[entry.type],
            "Status": wording.status(entry),
            **dict(zip(("Alone", "With others", "Can change the rules"), reach, strict=True)),
            "Two-factor": entry.two_factor,
            "Permissions": ", ".join(entry.permissions),
            "Accounts": ", ".join(entry.accounts),
            "Can also use": shorten_list(entry.holds, _MAX_NAMES),
            "Held by": shorten_list(entry.holders, _MAX_NAMES),
        }
        key = ("2", entry.name.lower()) if entry.type == "person" else ("3", entry.name.lower(), *entry.accounts)
        yield key, cells, entry
