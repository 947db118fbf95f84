"""Determine what must be read for the register, from the readings that are stored."""

from collections.abc import Mapping, Sequence

from msgspec import UNSET

from auditor.model.ids import branch_id
from auditor.model.readings import Reading, Span, Unread, Wanted
from auditor.readers.text.times import seconds_between
from auditor.runs.register import intervals
from auditor.runs.register.completeness import not_read
from auditor.runs.register.facts import Branch, Deployment, change_key, combine
from auditor.runs.register.identities import with_current_names
from auditor.runs.register.intervals import DAY, Interval
from auditor.runs.register.patterns import is_span_searched

READ_AGAIN = 14 * DAY
"""Changes of this many seconds are always read again, to find late reviews and contradictions."""
FIRST_AUDIT = 90 * DAY
"""How far back an audit reads if there is no register yet. GitHub keeps checks this long."""
_RESUME = 3 * 3600
"""For this many seconds, an interrupted reading continues before anything older than `READ_AGAIN` is repeated."""


def plan(
    earlier: Sequence[Reading], new: Sequence[Reading], renamed: Mapping[str, str], start: str, as_of: str
) -> Wanted:
    """Return what to read from `start` on. `new` are the readings of this command, which are never repeated."""
    stored: dict[str, list[Interval]] = {}
    settled = set()
    # a reading with a wrong clock covers changes that had not happened yet
    for repository in combine([reading for reading in earlier if reading.read_at <= as_of], renamed):
        for name, branch in repository.branches.items():
            stored[branch_id(repository.name, name)] = _settled_times(branch, start, as_of)
        settled |= {identity for identity, entry in repository.deployments.items() if _is_settled(entry)}
    for reading in new:
        for span in reading.spans:
            stored.setdefault(branch_id(reading.repository, span.branch), []).append((span.start, span.end))
        settled |= {deployment.id for deployment in reading.deployments if deployment.approvers is not None}
    merged = {branch: intervals.merge(times) for branch, times in stored.items()}
    evaluated: dict[str, frozenset[str]] = {}
    for reading in with_current_names((*earlier, *new), renamed):
        for rules in reading.rules:
            key = branch_id(reading.repository, rules.branch)
            evaluated[key] = evaluated.get(key, frozenset()).union(each.commit for each in rules.evaluations or ())
    return Wanted(start=start, stored=merged, settled_deployments=frozenset(settled), evaluated=evaluated)


def _settled_times(branch: Branch, start: str, as_of: str) -> list[Interval]:
    recent = intervals.midnight(intervals.shift(as_of, -READ_AGAIN))
    is_interrupted = bool(not_read(branch, (start, recent)))
    return [
        (span.start, min(span.end, recent))
        for span, seen in branch.spans
        if _is_complete(span, branch) or (is_interrupted and seconds_between(seen.at, as_of) < _RESUME)
    ]


def _is_complete(span: Span, branch: Branch) -> bool:
    """Return whether reading a span again cannot reveal a value that is unknown."""
    records = (change.record for record in span.changes if (change := branch.changes.get(change_key(record))))
    reasons = [*span.unread.values(), *(reason for record in records for reason in record.unread.values())]
    return all(reason.deleted for reason in reasons)


def _is_settled(deployment: Deployment) -> bool:
    record = deployment.record
    if isinstance(record.ancestry, Unread) and not record.ancestry.deleted:
        return False
    if record.ancestry is UNSET and record.product == "GitHub Actions" and record.approvers == []:
        return False  # another system may have made it, which this reading did not record
    is_known = record.approvers is not None if record.unread is None else record.unread.deleted
    return is_known and deployment.has_ended


def start_of_update(
    readings: Sequence[Reading], renamed: Mapping[str, str], as_of: str, ticket_pattern: str = ""
) -> str:
    """Return from when an audit reads: early enough to close the gaps of the past year, also those that an interrupted
    reading left. The changes of an imported reading must be read too, and those that were read with another pattern."""
    read: dict[tuple[str, str], list[Interval]] = {}
    requested: dict[str, str] = {}
    for reading in with_current_names(readings, renamed):
        name = reading.repository
        for span in reading.spans if reading.read_at <= as_of else ():
            if not reading.imported:
                times = read.setdefault((name, span.branch), [])
                if is_span_searched(span, ticket_pattern):
                    times.append((span.start, span.end))
        # releases are read before the changes, and do not expire, so their coverage shows what was requested
        starts = [coverage.start for coverage in reading.coverage if coverage.topic == "releases" and coverage.start]
        requested[name] = min([requested.get(name, as_of), *starts, *(span.start for span in reading.spans)])
    oldest = intervals.shift(as_of, -365 * DAY)
    gaps = [
        gap
        for (name, _), times in read.items()
        for gap in intervals.subtract((max(requested[name], oldest), as_of), times)
    ]
    recent = intervals.shift(as_of, -(READ_AGAIN if read else FIRST_AUDIT))
    return intervals.midnight(min([recent, *(start for start, _ in gaps)]))


def is_covered(readings: Sequence[Reading], renamed: Mapping[str, str], period: Interval) -> bool:
    """Return whether the changes of a period are stored for all branches in the register."""
    repositories = combine(readings, renamed)
    branches = [branch for repository in repositories for branch in repository.branches.values() or [Branch()]]
    return bool(branches) and not any(not_read(branch, period) for branch in branches)


def read_back_to(readings: Sequence[Reading], renamed: Mapping[str, str], repository: str, as_of: str) -> str:
    """Return from when the changes of all branches of a repository are stored without a gap until `as_of`, or until an
    interrupted reading shortly before it. "" if they are not."""
    read: dict[str, list[Interval]] = {}
    for reading in with_current_names(readings, renamed):
        for span in reading.spans if reading.repository == repository else ():
            read.setdefault(span.branch, []).append((span.start, span.end))
    latest = [merged[-1] for times in read.values() if (merged := intervals.merge(times))]
    is_recent = all(seconds_between(end, as_of) < _RESUME for _, end in latest)
    return max((start for start, _ in latest), default="") if is_recent else ""
