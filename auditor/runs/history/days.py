"""Determine the state of each control on each day, and problems with the runs."""

from collections.abc import Iterable, Sequence
from datetime import UTC, date, datetime, time, timedelta
from itertools import pairwise

from auditor.model.history import IN_FORCE, Irregular, State
from auditor.model.run import Run
from auditor.readers.text.durations import count_overdue, grace_period
from auditor.readers.text.times import parse_time
from auditor.runs.history.reading import SHOWN_STATUSES, RunEntry
from auditor.runs.history.timeline import run_reference

MAX_DAYS = 3660
"""Maximum number of days in a history. Earlier days are omitted."""
SEVERITY_ORDER: tuple[State, ...] = (*SHOWN_STATUSES, "not asked", "no longer kept", "not observed")
"""States in order. If there are several runs on a day, the first of their states counts."""


def next_run_due(run: Run) -> datetime | None:
    """Return the time at which the next run was due, including a grace period. None if there was no schedule."""
    if not run.every:
        return None
    try:
        return parse_time(run.as_of) + timedelta(seconds=run.every + grace_period(run.every))
    except OverflowError:
        return datetime.max.replace(tzinfo=UTC)


class Calendar:
    """The days since the first run, and the runs that show the state of each day."""

    def __init__(self, entries: Sequence[RunEntry], until: datetime) -> None:
        """Create the calendar from the first run until a moment. `entries` must be sorted by time."""
        self.runs = entries
        last = max(until, parse_time(entries[-1].run.as_of)).date()
        self.first = max(parse_time(entries[0].run.as_of).date(), last - timedelta(days=MAX_DAYS - 1))
        self.last = last
        self.runs_by_day = self._assign_runs(until)
        """Indices of the runs for each day. Empty if the state is unknown."""

    def _assign_runs(self, until: datetime) -> list[Sequence[int]]:
        """Return the runs for each day. A day without a run has the state of the previous run, unless another run was
        due before the end of the day."""
        runs_of_day: dict[date, list[int]] = {}
        for number, entry in enumerate(self.runs):
            runs_of_day.setdefault(parse_time(entry.run.as_of).date(), []).append(number)
        assigned: list[Sequence[int]] = []
        previous: int | None = None
        for offset in range((self.last - self.first).days + 1):
            day = self.first + timedelta(days=offset)
            if day in runs_of_day:
                assigned.append(runs_of_day[day])
                previous = runs_of_day[day][-1]
                continue
            end = until if day >= until.date() else datetime.combine(day + timedelta(days=1), time(), UTC)
            due = next_run_due(self.runs[previous].run) if previous is not None else None
            assigned.append([previous] if previous is not None and due is not None and due >= end else [])
        return assigned

    def days(self, states: Sequence[State], since: date | None = None) -> list[tuple[State, int]]:
        """Return the consecutive days with the same state. `states` contains the state in each run."""
        periods: list[tuple[State, int]] = []
        skipped = max((since - self.first).days, 0) if since is not None else 0
        for runs in self.runs_by_day[skipped:]:
            state: State = "not observed" if not runs else states[runs[0]]
            if len(runs) > 1:
                state = min((states[run] for run in runs), key=SEVERITY_ORDER.index)
            if periods and periods[-1][0] == state:
                periods[-1] = (state, periods[-1][1] + 1)
            else:
                periods.append((state, 1))
        return periods


def states_by_run(changes: Sequence[tuple[int, State]], entries: Sequence[RunEntry]) -> list[State]:
    """Return the state of a control in each run, from its state changes. These do not count runs whose contents were
    removed."""
    count = sum(entry.pieces is not None for entry in entries)
    steps: list[tuple[int, State]] = [(0, "not asked"), *changes, (count, "not asked")]
    states = iter([state for (start, state), (end, _) in pairwise(steps) for _ in range(start, end)])
    return [next(states) if entry.pieces is not None else "no longer kept" for entry in entries]


def first_unchanged_day(states: Sequence[State], entries: Sequence[RunEntry]) -> str:
    """Return the day of the first run since which all runs had the last state. A run in which the control was not
    applicable does not interrupt the time since which it passes, but this time does not begin with such a run."""
    last = states[-1]
    equal_states = IN_FORCE if last == "pass" else {last}
    first = len(states) - 1
    for number in range(first, -1, -1):
        if states[number] not in equal_states:
            break
        if states[number] == last:
            first = number
    return entries[first].day


def separate_future_runs(entries: Sequence[RunEntry], until: datetime) -> tuple[list[RunEntry], list[RunEntry]]:
    """Return the runs to include, and those dated at least a day in the future. If all runs are in the future, the
    clock is wrong, and all are included."""
    included = [entry for entry in entries if parse_time(entry.run.as_of) - until < timedelta(days=1)]
    return (included, [entry for entry in entries if entry not in included]) if included else (list(entries), [])


def run_problems(entries: Iterable[RunEntry], until: datetime) -> list[Irregular]:
    """Return the problems with the runs in their order: missing, failed and incomplete runs, and wrong dates."""
    problems: list[Irregular] = []
    previous: RunEntry | None = None
    latest: RunEntry | None = None
    for entry in entries:
        if previous is not None and (number := count_missing_runs(previous.run, parse_time(entry.run.as_of))):
            problems.append(
                Irregular(what="missed", run=run_reference(entry), earlier=run_reference(previous), count=number)
            )
        if latest is not None and entry.run.number < latest.run.number:
            problems.append(Irregular(what="out of order", run=run_reference(latest), earlier=run_reference(entry)))
        if entry.run.exit_code == 2:
            problems.append(Irregular(what="could not judge", run=run_reference(entry)))
        elif entry.run.lost:
            problems.append(Irregular(what="incomplete", run=run_reference(entry), count=entry.run.lost))
        previous = entry
        latest = entry if latest is None or entry.run.number > latest.run.number else latest
    if previous is not None and (number := count_missing_runs(previous.run, until)):
        problems.append(Irregular(what="missed", run=None, earlier=run_reference(previous), count=number))
    return problems


def count_missing_runs(run: Run, then: datetime) -> int:
    """Return the number of runs that were due after this one, but did not take place until `then`."""
    passed = int((then - parse_time(run.as_of)).total_seconds())
    return count_overdue(passed, run.every) if run.every and passed > 0 else 0
