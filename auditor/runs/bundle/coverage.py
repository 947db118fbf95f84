"""Check whether the runs of a bundle cover its period.

The signer can remove runs and build the chain of records again. What remains is a time without a run.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from msgspec.structs import replace

from auditor.model.bundle import Check
from auditor.model.run import Run
from auditor.readers.text.durations import count_overdue
from auditor.readers.text.times import parse_time, seconds_between
from auditor.runs.assessment.period import Period
from auditor.runs.bundle.inputs import describe_record
from auditor.runs.history.days import count_missing_runs
from auditor.words import plural, shorten_lines

WHAT = "period"
MAX_INTERVAL_DAYS = 31
"""Longest interval of a schedule that explains days without a run. The signer can state any schedule."""
_DAY = 86400


def check(
    period: Period, all_runs: Sequence[Run], complete: Sequence[Run], register_dates: Sequence[str] = ()
) -> Check:
    """Return whether each run that was due in the requested period exists with its contents. Without a requested date,
    none is due before the first or after the last run. Raises ValueError for an invalid time."""
    runs = sorted(period.select_runs(all_runs), key=lambda run: run.as_of)
    if not runs:
        return Check.not_proven(WHAT, "There is no run in the period.")
    included = {run.number for run in complete}
    gaps = [
        *_gaps_at_start(period, runs[0]),
        *(gap for earlier, later in pairwise(runs) for gap in _gaps_between(earlier, later)),
        *_gaps_at_end(period, runs[-1], all_runs[-1]),
    ]
    bare = [f"Only the record is left of {describe_record(run)}." for run in runs if run.number not in included]
    first, last = period.first or runs[0].as_of[:10], period.last or runs[-1].as_of[:10]
    days = len({run.as_of[:10] for run in runs if period.contains(run.as_of)})
    total = _count_days(first, last) + 1
    stated = period.with_runs(runs, register_dates)
    length = plural(_count_days(stated.first, stated.last) + 1, "day")
    said = f"The period {stated.first} to {stated.last} has a run on {days:,} of {length}."
    if stated != Period(first, last):
        said += f" This check covers only {first} to {last}. For the other days, the bundle has only past activity."
    interval = max(run.every for run in runs)
    if interval > MAX_INTERVAL_DAYS * _DAY and days < total:
        gaps.append(f"The schedule in the records allows {_format_interval(interval)} between two runs.")
    if gaps or bare:
        return Check.not_proven(
            WHAT,
            said,
            details=[*shorten_lines(gaps), *shorten_lines(bare)],
            hint="Ask the organization why this evidence is missing. Compare the runs with the log of its scheduler.",
        )
    if interval:
        said += f" No scheduled run is missing. The schedule allows {_format_interval(interval)} between two runs."
    return Check.proven(WHAT, said)


def _format_interval(seconds: int) -> str:
    size, unit = next((pair for pair in ((_DAY, "day"), (3600, "hour")) if seconds % pair[0] == 0), (60, "minute"))
    return plural(seconds // size, unit)


def _count_days(earlier: str, later: str) -> int:
    """Return the number of days from one date to another."""
    return seconds_between(f"{earlier[:10]}T00:00:00Z", f"{later[:10]}T00:00:00Z") // _DAY


def _gaps_at_start(period: Period, first: Run) -> Iterator[str]:
    days = _count_days(period.first or first.as_of, first.as_of)
    if days * _DAY >= max(first.every, _DAY):
        yield f"The period starts {plural(days, 'day')} before its first run, run {first.number} of {first.as_of[:10]}."
    elif period.first and count_overdue(seconds_between(f"{period.first}T00:00:00Z", first.as_of), first.every):
        yield f"Scheduled runs are missing before the first run of the period, run {first.number} of {first.as_of}."


def _gaps_between(earlier: Run, later: Run) -> Iterator[str]:
    between = f"between run {earlier.number} ({earlier.as_of[:10]}) and run {later.number} ({later.as_of[:10]})"
    if count := count_missing_runs(earlier, parse_time(later.as_of)):
        yield f"{plural(count, 'scheduled run is', 'scheduled runs are')} missing {between}."
    elif not earlier.every and (days := _count_days(earlier.as_of, later.as_of) - 1) > 0:
        yield f"There is no run on {plural(days, 'day')} {between}, and no schedule explains this."
    elif later.every < earlier.every and count_missing_runs(
        replace(earlier, every=later.every), parse_time(later.as_of)
    ):
        yield f"The schedule changes {between}. According to the new one, runs are missing."


def _gaps_at_end(period: Period, last: Run, latest: Run) -> Iterator[str]:
    days = _count_days(last.as_of, period.last or last.as_of)
    cut = " Later runs may have been removed." if latest.number == last.number else ""
    if days * _DAY >= max(last.every, _DAY):
        yield f"The period ends {plural(days, 'day')} after its last run, run {last.number} of {last.as_of[:10]}.{cut}"
    elif period.last and count_missing_runs(last, parse_time(f"{period.last}T23:59:59Z")):
        yield f"Scheduled runs are missing after the last run of the period, run {last.number} of {last.as_of}.{cut}"
