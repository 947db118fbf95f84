"""Read the number of findings and of people in recent runs, for the trend in a report."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, timedelta

import msgspec
from msgspec import Struct

from auditor.model.facts.services import Service
from auditor.model.history import RunTotals
from auditor.model.report import Report
from auditor.runs.history.reading import RunEntry
from auditor.runs.store import Store

DAYS = 30
"""Number of days in a trend, and its maximum number of runs."""


class _Service(Struct, frozen=True, gc=False):
    least: int
    most: int


class _SmallMembers(Struct, frozen=True):
    services: dict[str, _Service] = {}


def load_trend(store: Store, earlier: Sequence[RunEntry], report: Report) -> list[RunTotals]:
    """Return the totals of the recent runs and of the report, the oldest first. Raises StoreError."""
    today = report.as_of[:10]
    first_day = (date.fromisoformat(today) - timedelta(days=DAYS - 1)).isoformat()
    entries = [entry for entry in earlier if entry.day >= first_day]
    if len(entries) >= DAYS:
        entries = list({entry.day: entry for entry in entries if entry.day < today}.values()) or entries[1 - DAYS :]
    by_content: dict[str | None, Collection[_Service]] = {None: ()}  # None: the contents were removed
    totals = []
    for entry in entries:
        content = entry.members.get("services") or entry.members.get("")
        if content is not None and content not in by_content:
            data = store.content(entry.run.month, content)
            by_content[content] = (
                msgspec.json.decode(data, type=dict[str, _Service])
                if "services" in entry.members
                else msgspec.json.decode(data, type=_SmallMembers).services
            ).values()
        totals.append(_totals(entry.run.as_of, entry.run.summary, by_content[content]))
    return [*totals, _totals(report.as_of, report.summary, report.services.values())]


def _totals(as_of: str, summary: dict[str, int], services: Collection[Service | _Service]) -> RunTotals:
    return RunTotals(
        as_of=as_of,
        findings=summary.get("fail", 0),
        least=min((service.least for service in services), default=0),
        most=min((service.most for service in services if service.most), default=0),
    )
