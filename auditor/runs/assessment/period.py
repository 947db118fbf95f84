"""The period of an assessment: its days, those without a run, and the time for which events are available."""

from collections.abc import Container, Iterable, Sequence
from datetime import UTC, date, datetime, time, timedelta
from itertools import groupby

from msgspec import Struct

from auditor.model.assessment import CoveredPeriod
from auditor.model.history import Days, State
from auditor.model.run import Run
from auditor.readers.text.times import days_before, parse_time
from auditor.runs.history import days
from auditor.runs.history.reading import RunEntry

_DAY = timedelta(days=1)


class Period(Struct, frozen=True):
    """The first and last day (YYYY-MM-DD). Empty if the period has no limit."""

    first: str
    last: str

    @classmethod
    def parse(cls, text: str) -> Period:
        """Parse a period in the format FROM..TO. Either date can be missing, and an empty text stands for all days.
        Raises ValueError."""
        first, separator, last = text.partition("..")
        if (text and not separator) or any(date.fromisoformat(day).isoformat() != day for day in (first, last) if day):
            raise ValueError(text)
        return cls(first, last)

    def with_runs(self, runs: Sequence[Run], register_dates: Iterable[str] = ()) -> Period:
        """Return the period with both dates, as the cover, the register and `auditor verify` state it. A missing date
        is the first or last one that the runs, their events or the register cover."""
        times = [*(run.as_of for run in runs), *filter(None, register_dates)]
        event_times = [covered.start for covered in covered_periods(runs)]
        first = self.first or min([*times, *event_times], default=self.last)
        return Period(first[:10], (self.last or max(times, default=self.first))[:10])

    def contains(self, moment: str) -> bool:
        """Return whether a time is in the period."""
        return self.first <= moment[:10] <= (self.last or "9999")

    def select_runs(self, runs: Sequence[Run]) -> list[Run]:
        """Return all runs from the first to the last one in the period."""
        numbers = [run.number for run in runs if self.contains(run.as_of)]
        return [run for run in runs if numbers and numbers[0] <= run.number <= numbers[-1]]


def covered_periods(runs: Iterable[Run], max_days: int | None = None) -> list[CoveredPeriod]:
    """Return the times for which the runs read events. Times that touch are merged. `max_days` limits the time of
    each run."""
    periods: list[CoveredPeriod] = []
    reported = [run.report.head.get("period") for run in runs]
    times = [(head["start"], head["end"]) for head in reported if head]
    if max_days is not None:
        times = [(max(start, days_before(end, max_days)), end) for start, end in times]
    for start, end in sorted(times):
        if periods and start <= periods[-1].end:
            periods[-1] = CoveredPeriod(start=periods[-1].start, end=max(periods[-1].end, end))
        else:
            periods.append(CoveredPeriod(start=start, end=end))
    return periods


class PeriodCalendar:
    """The days of the period, or those since the first run if the period has no start."""

    def __init__(self, entries: Sequence[RunEntry], requested: Period) -> None:
        """Create the calendar of the requested period. There must be at least one run."""
        until = parse_time(entries[-1].run.as_of)
        if requested.last:
            end = datetime.combine(date.fromisoformat(requested.last), time(), UTC) + _DAY - timedelta(seconds=1)
            until = max(until, min(end, parse_time(entries[0].run.as_of) + (days.MAX_DAYS - 1) * _DAY))
        self.runs = days.Calendar(entries, until)
        self.before = (self.runs.first - date.fromisoformat(requested.first)).days if requested.first else 0
        self.after = (date.fromisoformat(requested.last) - self.runs.last).days if requested.last else 0

    def days(self, states: Sequence[State]) -> list[Days]:
        """Return the consecutive days with the same state. `states` contains the state in each run."""
        counts = self.runs.days(states)
        if self.before > 0:
            counts = [("not observed", self.before), *counts]
        if self.after > 0:
            counts = [*counts, ("not observed", self.after)]
        day = self.runs.first - max(self.before, 0) * _DAY
        periods = []
        for state, group in groupby(counts, key=lambda entry: entry[0]):
            count = sum(number for _, number in group)
            periods.append(Days(state=state, first=day.isoformat(), count=count))
            day += count * _DAY
        return periods

    def days_without_run(self) -> list[Days]:
        """Return the days without a run."""
        states: list[State] = ["pass"] * len(self.runs.runs)
        return [period for period in self.days(states) if period.state == "not observed"]

    def days_of(self, numbers: Container[int]) -> list[Days]:
        """Return the days whose state is known from one of the runs with these numbers."""
        states: list[State] = ["unknown" if entry.run.number in numbers else "pass" for entry in self.runs.runs]
        return [period for period in self.days(states) if period.state == "unknown"]
