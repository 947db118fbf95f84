"""Create the history of the runs in a store: when each control passed or failed, and when no audit took place.

A run shows the state at one moment. The history therefore names the runs that found a problem, and never a time between
two runs.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from itertools import groupby

import msgspec
from msgspec import UNSET, Struct

from auditor.analysis.questions.accepted_bypasses import add_exception, describe_number
from auditor.errors import StoreError
from auditor.model.control import PEOPLE_CONTROL, Key, Status
from auditor.model.history import (
    IN_FORCE,
    ControlHistory,
    Days,
    History,
    Irregular,
    Line,
    Past,
    RunCause,
    State,
    Stretch,
    SubjectHistory,
    Untimely,
    Waived,
)
from auditor.model.renames import resolve_renames
from auditor.model.report import Report
from auditor.model.run import Run
from auditor.readers.text.times import parse_time
from auditor.reports.common.words import CONFIRMED
from auditor.runs import provenance
from auditor.runs.history import days
from auditor.runs.history.control_status import control_states
from auditor.runs.history.news import compare_latest_runs
from auditor.runs.history.reading import (
    Reader,
    RunEntry,
    StoredResult,
    controls_in,
    load_runs,
    record_state,
    show_status,
)
from auditor.runs.history.timeline import ResultChange, Timeline, create_timeline, run_reference
from auditor.runs.history.trend import load_trend
from auditor.runs.store import Store

__all__ = ["Names", "create_history", "past"]


MAX_DAYS = 90
"""Maximum number of days that a report shows for each control."""


class Names(Struct, frozen=True):
    """Former names and their current ones."""

    renamed: Mapping[str, str] = {}
    """Renamed repositories, clusters and namespaces (`store.renamed` in `auditor.yaml`)."""
    controls: Callable[[], Mapping[str, str]] = dict
    """Returns the renamed controls. It is only called if a control of the first run is missing in the last one."""


NO_RENAMES = Names()


def create_history(
    store: Store, runs: Iterable[Run], now: str, names: Names = NO_RENAMES, since: date | None = None
) -> History:
    """Return the history until `now`, without anything that ended before the day `since`. Raises StoreError."""
    until = parse_time(now)
    entries, future = days.separate_future_runs(load_runs(store, runs), until)
    if not entries:
        raise StoreError(f"{store.objects.name}: there are no runs", "To save one, run `auditor audit --store PLACE`.")
    reader = Reader(store, resolve_renames(names.renamed), _renamed_controls(store, entries, names))
    timeline = create_timeline(reader, entries, show_status)
    calendar = days.Calendar(entries, until)
    first = max(calendar.first, since or calendar.first)
    first_day = first.isoformat()
    subjects = _resource_histories(timeline, reader, first_day)
    shown = [entry for entry in entries if entry.day >= first_day]
    redefined = sorted([*timeline.redefined, *timeline.settings], key=lambda change: change.run.as_of)
    origins = provenance.describe_all(store, [entry.run for entry in shown])
    return History(
        organization=store.organization,
        first=first_day,
        last=calendar.last.isoformat(),
        runs=len(shown),
        latest=run_reference(entries[-1]),
        news=compare_latest_runs(timeline, reader),
        irregular=[
            *(
                problem
                for problem in days.run_problems(entries, until)
                if problem.run is None or problem.run.as_of[:10] >= first_day
            ),
            *(Irregular(what="still to come", run=run_reference(entry)) for entry in future),
        ],
        redefined=[change for change in redefined if change.run.as_of[:10] >= first_day],
        causes=[
            RunCause(run=run_reference(entry), cause=cause)
            for entry, causes in zip(timeline.runs, timeline.causes, strict=True)
            for cause in (causes if entry.day >= first_day else ())
            if cause.kind != "unknown"
        ],
        untimely=[
            Untimely(run=run_reference(entry), reason=origin.warning)
            for entry, origin in zip(shown, origins, strict=True)
            if origin.warning
        ],
        controls={
            name: _control_history(name, timeline, entries, calendar, first, subjects.get(name, []))
            for name in sorted(timeline.controls)
        },
    )


def _renamed_controls(store: Store, entries: list[RunEntry], names: Names) -> Mapping[str, str]:
    """Return the renamed controls, if the first run may contain a former name."""
    with_contents = [entry for entry in entries if entry.pieces is not None]
    return (
        names.controls()
        if with_contents and not controls_in(store, with_contents[0]) <= controls_in(store, with_contents[-1])
        else {}
    )


def past(store: Store, runs: Sequence[Run], report: Report, every: int, names: Names = NO_RENAMES) -> Past | None:
    """Return the states of each control in this report and the runs before it, or None if there are no earlier runs.
    Raises StoreError.

    `every` is the interval between runs, as in `Run`.
    """
    entries = [entry for entry in load_runs(store, runs) if entry.run.as_of <= report.as_of]
    if not entries:
        return None
    earlier = control_states(store, entries, _renamed_controls(store, entries, names))
    current_run = {"number": runs[-1].number + 1, "as_of": report.as_of, "every": every, "lost": 0, "exit_code": 0}
    entries.append(RunEntry(msgspec.structs.replace(runs[-1], **current_run), {}))
    statuses: dict[str, set[Status]] = {}
    for result in report.results:
        statuses.setdefault(result.control, set()).add(show_status(result))
    until = parse_time(report.as_of)
    calendar = days.Calendar(entries, until)
    first = max(calendar.first, calendar.last - timedelta(days=MAX_DAYS - 1))
    controls = {}
    for name in report.controls:
        if name in statuses:
            states: list[State] = [
                *days.states_by_run(earlier.get(name, []), entries[:-1]),
                min(statuses[name], key=days.SEVERITY_ORDER.index),
            ]
            periods = calendar.days(states, first)
            controls[name] = Line(
                since=days.first_unchanged_day(states, entries),
                days=[(record_state(state), count) for state, count in periods],
                confirmed=[index for index, (state, _) in enumerate(periods) if state == CONFIRMED] or UNSET,
            )
    return Past(
        first=first.isoformat(),
        runs=len(entries),
        irregular=[
            problem
            for problem in days.run_problems(entries, until)
            if problem.run and problem.run.as_of[:10] >= first.isoformat()
        ],
        controls=controls,
        trend=load_trend(
            store, entries[:-1], report, days.states_by_run(earlier.get(PEOPLE_CONTROL, []), entries[:-1])
        ),
    )


def _control_history(
    name: str,
    timeline: Timeline,
    entries: list[RunEntry],
    calendar: days.Calendar,
    first: date,
    subjects: list[SubjectHistory],
) -> ControlHistory:
    definition = timeline.controls[name]
    states = days.states_by_run(timeline.states.get(name, []), entries)
    periods = []
    day_count = 0
    for state, count in calendar.days(states, first):
        day = (first + timedelta(days=day_count)).isoformat()
        periods.append(Days(state=record_state(state), first=day, count=count, confirmed=state == CONFIRMED or UNSET))
        day_count += count
    return ControlHistory(
        title=definition.title,
        severity=definition.severity,
        enforced=definition.enforced,
        state=record_state(states[-1]),
        confirmed=states[-1] == CONFIRMED or UNSET,
        since=days.first_unchanged_day(states, entries),
        days=periods,
        subjects=subjects,
    )


def _resource_histories(timeline: Timeline, reader: Reader, since: str) -> dict[str, list[SubjectHistory]]:
    """Return the resources of each control that did not always pass since a day."""
    histories: dict[str, list[SubjectHistory]] = {}
    for key, changes in sorted(timeline.results.items()):
        if all(change.result is None or change.result.status in IN_FORCE for change in changes):
            continue
        periods = [
            period
            for period in _periods(key, changes, timeline, reader)
            if period.later is None or period.later.as_of >= since
        ]
        if all(period.status in IN_FORCE for period in periods):
            continue
        formerly = {
            change.result.subject: None
            for change in changes
            if change.result is not None and change.result.subject != key[2]
        }
        histories.setdefault(key[0], []).append(
            SubjectHistory(aspect=key[1], subject=key[2], formerly=list(formerly), stretches=periods)
        )
    return histories


def _periods(key: Key, changes: list[ResultChange], timeline: Timeline, reader: Reader) -> Iterator[Stretch]:
    """Yield the periods in which a result had the same status and the same accepted bypass."""
    groups = [list(same) for _, same in groupby(changes, lambda it: it.result and _describe_outcome(it.result))]
    for before, group, after in zip([None, *groups], groups, [*groups[1:], None], strict=False):
        result = group[0].result
        if result is None:
            continue
        start, end = group[0].run, after[0].run if after is not None else len(timeline.runs)
        previous = before[-1].result if before is not None else None
        next_result = after[0].result if after is not None else None
        messages = [text for change in group if change.result is not None for text in reader.messages(change.result)]
        waivers = {change.waiver: None for change in group if change.waiver is not None}
        yield Stretch(
            status=record_state(show_status(result)),
            confirmed=show_status(result) == CONFIRMED or UNSET,
            first=timeline.reference(start),
            last=timeline.reference(end - 1),
            before=record_state(show_status(previous)) if previous is not None else None,
            earlier=timeline.reference(start - 1) if start else None,
            after=record_state(show_status(next_result)) if next_result is not None else None,
            later=timeline.reference(end) if after is not None else None,
            found=list(dict.fromkeys(messages)),
            waivers=[
                Waived(reason=change.reason, approved_by=change.approved_by, expires=change.expires)
                for change in waivers
            ],
            upgrade=timeline.upgrade_role(start, key, result),
            accepted_bypass=_describe_outcome(result)[1] or UNSET,
        )


def _describe_outcome(result: StoredResult) -> tuple[Status, str]:
    """Return the status, and the number of people with its exception. The number is empty without an accepted bypass."""
    if result.accepted_bypass:
        return show_status(result), describe_number(result.accepted_bypass) + " (confirmed)" * bool(result.confirmed_by)
    actors = result.confirmed_bypass
    return show_status(result), add_exception("an unknown number of people", actors) if actors else ""
