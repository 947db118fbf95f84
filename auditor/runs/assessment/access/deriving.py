"""Derive the tables about access from the runs of a period, and summarize them."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct, json
from msgspec.structs import replace

from auditor.model.access import AccessChange, AccessList
from auditor.model.assessment import AccessRow, Assessment
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Report
from auditor.model.run import Run
from auditor.reports.access import wording
from auditor.reports.access.listing import list_access
from auditor.runs.access.timeline import Timeline
from auditor.runs.assessment.access.columns import ACCESS, CHANGES, DECISIONS, LEAVERS, REVIEWS, TABLES
from auditor.runs.assessment.access.periods import AccessPeriods, to_day
from auditor.runs.assessment.access.reviews import ReviewLog
from auditor.runs.assessment.observation import REASONS
from auditor.runs.history.reading import RunEntry
from auditor.runs.store import Store
from auditor.words import plural, sentence, shorten_list

NOT_RECORDED = "The version of `auditor` that read the evidence did not record who can change production."
_MAX_SERVICES = 100
_MAX_LIMITS = 4


def add_access(
    assessment: Assessment, store: Store, entries: Sequence[RunEntry], renamed: Mapping[str, str]
) -> Assessment:
    """Return the assessment with its statements and tables about access. Raises StoreError."""
    timeline, periods = Timeline(renamed), AccessPeriods()
    log = ReviewLog({run.as_of: run.number for run in reversed(store.runs())})
    latest: AccessList | None = None
    listed: object = None
    gaps, recorded = _ServiceGaps(store), 0
    for entry in entries:
        run, report = entry.run, store.report_without_results(entry.run) if entry.pieces is not None else None
        if report is None or (record := report.access) is None:
            reason = REASONS["evidence deleted"] if report is None else NOT_RECORDED
            timeline.skip(run.number, reason)
            periods.add(run, reason)
            listed = None
            continue
        timeline.add(run.number, report)
        log.add(run, record)
        recorded += 1
        services = entry.members.get("services") or report.services
        previous = listed
        listed = record.accounts, record.groups, record.services, services, gaps.read(entry), _list_stated(report)
        if latest is not None and listed == previous:  # the complete report is slow to load
            latest = replace(latest, as_of=run.as_of)
            periods.repeat(run)
        else:
            periods.add(run, latest := list_access(store.report(run)))
    if latest is None:
        reason = REASONS["evidence deleted"] if len(assessment.bare) == len(entries) else NOT_RECORDED
        return replace(assessment, access=[(wording.TITLE, f"Not recorded. {reason}")] if entries else [])
    changes, runs = timeline.changes(), {entry.run.number: entry.run for entry in entries}
    tables = {
        ACCESS: periods.rows(changes, assessment.first, assessment.last, assessment.unobserved),
        CHANGES: [_change_row(change, runs) for change in changes],
        **log.tables(),
    }
    statements = _summarize(latest, tables, recorded, timeline.limits())
    leavers, count = list(log.list_leavers(periods.find_removals(changes))), wording.count_active(latest)
    return replace(assessment, access=[*statements], access_count=count, leavers=leavers, access_tables=tables)


def _list_stated(report: Report) -> object:
    """Return what decides how the confirmations of a report change its list, besides its services."""
    if not report.confirmations:
        return None
    questions = [(each.id, each.state, each.services) for each in report.questions if each.services]
    waivers = [(each.matched, each.items, each.is_valid) for each in report.waivers if each.control == PEOPLE_CONTROL]
    return questions, waivers, [each.bypass_actors for each in report.confirmations]


type _Gap = dict[str, object]
"""A gap as it is stored, in any format. It is only compared with others."""


class _Piece(Struct):
    gaps: list[_Gap] = []


class _ServiceGaps:
    """The gaps that can hide a service. Each part of the stored reports is read once."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._gaps: dict[str, list[_Gap]] = {}

    def read(self, entry: RunEntry) -> list[_Gap]:
        """Return the gaps of a run. Raises StoreError."""
        names = list((entry.pieces or {}).values())
        new = [name for name in names if name not in self._gaps]
        for name, data in zip(new, self._store.contents(entry.run.month, new), strict=True):
            self._gaps[name] = [gap for gap in json.decode(data, type=_Piece).gaps if gap["kind"] == "service"]
        return [gap for name in names for gap in self._gaps[name]]


def _change_row(change: AccessChange, runs: Mapping[int, Run]) -> AccessRow:
    return (
        change.name,
        change.account,
        wording.CHANGES[change.change],
        ", ".join(change.permissions),
        shorten_list(change.services, _MAX_SERVICES),
        to_day(change.first_seen),
        to_day(change.last_seen),
        to_day(runs[change.gone_in].as_of) if change.gone_in else "",
        change.gone_in or "",
        ", ".join(change.still_holds),
    )


def _summarize(
    latest: AccessList, tables: Mapping[str, Sequence[AccessRow]], runs: int, missed: Sequence[str]
) -> Iterator[tuple[str, str]]:
    """Yield the statements about access, each with its label. `runs` is the number of runs that recorded access, and `missed`
    contains the reasons why changes can be missing."""

    def cells(table: str, column: str) -> list[str]:
        index = TABLES[table].headings.index(column)
        return [str(row[index]) for row in tables[table]]

    def tally(table: str, column: str) -> str:
        return ", ".join(f"{name} ({count:,})" for name, count in Counter(filter(None, cells(table, column))).items())

    headline = wording.summarize(latest)
    alone = [entry.name for entry in latest.entries if entry.alone.count]
    further = [f"Without another person: {shorten_list(alone)}."] * bool(alone) + wording.describe_outsiders(latest)
    if stated := [entry.name for entry in latest.entries if entry.confirmed_alone]:
        further.append(f"Without another person, according to statements of management: {shorten_list(stated)}.")
    yield wording.TITLE, " ".join([f"{headline[:1].upper()}{headline[1:]}.", *further])
    unknown = [status for status in ("incomplete", "not recorded", "no run") if status in cells(ACCESS, "Status")]
    limits = [f"Accounts can be missing on some days ({', '.join(unknown)})."] * bool(unknown)
    if texts := [f"{label}: {text}" for label, text in wording.limits(latest)]:
        limits.append(
            f"The list of {latest.as_of[:10]} has these limits. {sentence(shorten_list(texts, _MAX_LIMITS, ' '))}"
        )
    assumptions = filter(None, [shorten_list(wording.describe_assumptions(latest), _MAX_LIMITS, " ")])
    yield "Limits of the access list", " ".join([wording.CLOUD, *assumptions, *limits])
    unchanged = "No change was seen between the runs." if runs > 1 else "Unknown, because only one run recorded access."
    caveat = (
        f" Changes can be missing. {sentence(shorten_list(missed, _MAX_LIMITS, ' '))}" if missed and runs > 1 else ""
    )
    counted = f"{plural(len(tables[CHANGES]), 'change')}: {tally(CHANGES, 'Change')}."
    yield CHANGES, (counted if tables[CHANGES] else unchanged) + caveat
    reviews = [
        f"{day or 'draft'} ({result})"
        for day, result in zip(cells(REVIEWS, "Reviewed on"), cells(REVIEWS, "Result"), strict=True)
    ]
    removals = f" Ordered removals: {text}." if (text := tally(DECISIONS, "Removal")) else ""
    found = f"{plural(len(reviews), 'review')}: {shorten_list(reviews[::-1])}.{removals}"
    yield REVIEWS, found if reviews else "The runs contain no review."
    leavers = f"{plural(len(tables[LEAVERS]), 'person', 'people')}. Removal: {tally(LEAVERS, 'Removal')}."
    yield LEAVERS, leavers if tables[LEAVERS] else "The runs name no person who has left."
