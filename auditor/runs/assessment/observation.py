"""Describe how the period was observed: who wrote the runs, and which times have no reliable evidence."""

from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import date
from itertools import groupby
from typing import Literal

from msgspec import Struct

from auditor.model.assessment import Assessment, ControlEvidence
from auditor.model.history import State
from auditor.model.run import RunOrigin
from auditor.reports.common.words import format_time, one_line
from auditor.runs.register import intervals
from auditor.words import inflect, plural, shorten_list

Reason = Literal[
    "no run", "run not written at its date", "evidence deleted", "not evaluated", "unknown", "activity not read"
]
REASONS: dict[Reason, str] = {
    "no run": "No run took place. The state of files, settings and clusters is unknown.",
    "run not written at its date": "The state is known from a run that was not written at its date.",
    "evidence deleted": "A run took place, but only its record is left.",
    "not evaluated": "A run took place, but did not evaluate these controls.",
    "unknown": "A run took place, but could not read all evidence for these controls.",
    "activity not read": "Merges, bypasses and deployments were not read by any run.",
}
_BY_STATE: dict[State, Reason] = {
    "no longer kept": "evidence deleted",
    "not asked": "not evaluated",
    "unknown": "unknown",
    "error": "unknown",
}


class Unobserved(Struct, frozen=True):
    """Consecutive days with missing or doubtful evidence."""

    first: str
    last: str
    reason: Reason
    controls: list[str] = []
    """Affected controls. Empty for all."""

    @property
    def days(self) -> int:
        """Return the number of days."""
        return (date.fromisoformat(self.last) - date.fromisoformat(self.first)).days + 1


def unobserved(assessment: Assessment) -> list[Unobserved]:
    """Return the parts of the period with missing or doubtful evidence, those that affect all controls first."""
    if not assessment.runs:
        return [Unobserved(assessment.first, assessment.last, "no run")] if assessment.first else []
    parts = [Unobserved(days.first, days.last, "no run") for days in assessment.unobserved]
    parts += [Unobserved(days.first, days.last, "run not written at its date") for days in assessment.late]
    affected: dict[tuple[str, str, Reason], dict[str, None]] = {}
    for name, control in assessment.controls.items():
        for days in control.days if control.runs else ():
            if reason := _BY_STATE.get(days.state):
                affected.setdefault((days.first, days.last, reason), {})[name] = None
        for first, last in _other_unknown_dates(control):
            affected.setdefault((first, last, "unknown"), {})[name] = None
    deleted = [run.as_of[:10] for run in assessment.runs if run.run in assessment.bare]
    if deleted and not assessment.controls:
        parts.append(Unobserved(min(deleted), max(deleted), "evidence deleted"))
    parts += _unread_activity(assessment)
    return parts + [
        Unobserved(first, last, reason, [] if reason == "evidence deleted" else list(names))
        for (first, last, reason), names in sorted(affected.items())
    ]


def _other_unknown_dates(control: ControlEvidence) -> Iterator[tuple[str, str]]:
    """Yield the first and last day of each time with unknown results that the state of the days does not show, such as
    days that also have a finding."""
    dates = {(part.first.as_of[:10], part.last.as_of[:10]) for test in control.tests for part in test.undetermined}
    listed = [
        (days.first, days.last) for days in control.days if days.state in _BY_STATE or days.state == "not observed"
    ]
    remaining = sorted(day_numbers(dates) - day_numbers(listed))
    for _, group in groupby(enumerate(remaining), key=lambda entry: entry[1] - entry[0]):
        days = [date.fromordinal(number).isoformat() for _, number in group]
        yield days[0], days[-1]


def day_numbers(dates: Iterable[tuple[str, str]]) -> set[int]:
    """Return the ordinals of all days from each first to each last day."""
    return {
        number
        for first, last in dates
        for number in range(date.fromisoformat(first).toordinal(), date.fromisoformat(last).toordinal() + 1)
    }


def _unread_activity(assessment: Assessment) -> Iterator[Unobserved]:
    """Yield the days of which the runs did not read all activity."""
    read = [(period.start, intervals.shift(period.end, 1)) for period in assessment.covered]
    for start, end in intervals.subtract(intervals.of_dates(assessment.first, assessment.last), read):
        yield Unobserved(start[:10], intervals.shift(end, -1)[:10], "activity not read")


def summarize_runs(assessment: Assessment) -> Iterator[tuple[str, str]]:
    """Yield the statements about the origin of all runs, each with its label."""
    origins = list(assessment.origins.values())
    writers = Counter(map(_name_writer, origins))
    yield "Written by", shorten_list([f"{name} ({plural(count, 'run')})" for name, count in writers.most_common()], 4)
    if assessment.unofficial:
        numbers = shorten_list([f"run {number}" for number in assessment.unofficial], 10)
        yield "Not counted", f"{numbers}. They were not written by a job on the committed files of the default branch"
    stamped = sum(bool(origin.timestamp) for origin in origins)
    unproven = (
        ""
        if stamped == len(origins)
        else ". Without a timestamp, the time of writing is the organization's own statement"
    )
    yield "Independent timestamps", f"{stamped:,} of {plural(len(origins), 'run')}{unproven}"


def _name_writer(origin: RunOrigin) -> str:
    """Return the CI system without the job, or the person."""
    writer = one_line(origin.written_by)
    return writer if writer.endswith(", outside CI") else writer.partition(", ")[0]


def describe_late_runs(assessment: Assessment) -> str:
    """Return a sentence about the runs that were not written at their date. Empty if there are none."""
    late = [origin for origin in assessment.origins.values() if origin.warning]
    if not late:
        return ""
    listed = [f"run {origin.number} of {origin.as_of[:10]} ({origin.warning})" for origin in late]
    return (
        f"{len(late):,} of {plural(len(assessment.runs), 'run')} may not show the state at "
        f"{inflect(len(late), 'its', 'their')} date: {shorten_list(listed, most=5)}."
    )


def format_commit(origin: RunOrigin) -> str:
    """Return the short commit of a run."""
    return (one_line(origin.commit)[:12] or "unknown") + (", with uncommitted changes" if origin.uncommitted else "")


def format_timestamp(origin: RunOrigin) -> str:
    """Return the time in the independent timestamp of a run."""
    return format_time(origin.timestamp) if origin.timestamp else "none"
