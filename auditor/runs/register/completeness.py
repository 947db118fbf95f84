"""Whether the sources agree on the changes in a period, and how far back each source reaches."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Literal, get_args

from auditor.model.readings import ChangeRecord, Coverage, Topic
from auditor.model.register import Completeness, SourceReach
from auditor.runs.register import intervals
from auditor.runs.register.facts import Branch, Repository
from auditor.runs.register.intervals import Interval
from auditor.runs.register.words import explain

_SOURCES: tuple[Literal["commits", "activity", "pull requests"], ...] = ("commits", "activity", "pull requests")


def not_read(branch: Branch, period: Interval) -> list[Interval]:
    """Return the times of a period whose changes are not read yet."""
    return intervals.subtract(period, ((span.start, span.end) for span, _ in branch.spans))


def compare_sources(
    repository: str, name: str, branch: Branch, changes: Sequence[ChangeRecord], period: Interval, last_read_at: str
) -> Completeness:
    """Return the completeness of a branch. `changes` are those in the period."""
    start, end = period
    spans = [span for span, _ in branch.spans if span.start < end and start < span.end]
    gaps = not_read(branch, period)
    pushes = [change for change in changes if change.entered in {"push", "force push"}]
    counts: list[int | None] = []
    reasons = []
    for source in _SOURCES:
        compared = [span for span in spans if source not in span.unread]
        uncompared = intervals.subtract(period, [*gaps, *((span.start, span.end) for span in compared)])
        reasons += [
            explain(next(span.unread[source] for span in spans if span.start <= first < span.end))
            for first, _ in uncompared
        ]
        missing = {commit for span in compared for commit, sources in span.missing_from.items() if source in sources}
        missing |= {change.commit for change in changes if source == "pull requests" and not change.number}
        counts.append(None if uncompared or not spans else sum(change.commit not in missing for change in changes))
    mismatches = dict.fromkeys(entry for span in spans for entry in span.mismatches if start <= entry.when < end)
    return Completeness(
        repository=repository,
        branch=name,
        changes=len(changes),
        in_commits=counts[0],
        in_activity=counts[1],
        in_pull_requests=counts[2],
        pushes=len(pushes),
        mismatches=sorted(mismatches, key=lambda mismatch: mismatch.when),
        unread=list(dict.fromkeys(reasons)),
        not_read=list(_as_dates(gaps, last_read_at)),
    )


def _as_dates(gaps: list[Interval], last_read_at: str) -> Iterator[tuple[str, str]]:
    """Yield the first and last date of each gap. The rest of the day of the last reading is no gap."""
    for start, end in gaps:
        first = intervals.midnight(intervals.shift(start, intervals.DAY)) if start == last_read_at else start
        if first < end:
            yield first[:10], intervals.shift(end, -1)[:10]


def find_reach(repository: Repository, period: Interval) -> Iterator[SourceReach]:
    """Yield how far back each source of a repository has data, and what is missing in the period."""
    by_source: dict[tuple[Topic, str], list[tuple[Coverage, str]]] = defaultdict(list)
    for coverage, seen in repository.coverage:
        by_source[coverage.topic, coverage.source].append((coverage, seen.at))
    for topic, source in sorted(by_source, key=lambda key: (get_args(Topic).index(key[0]), key[1])):
        entries = by_source[topic, source]
        covered = [(coverage.start, read_at) for coverage, read_at in entries if coverage.start]
        last_read_at = max(read_at for _, read_at in entries)
        gaps = intervals.subtract((period[0], min(period[1], last_read_at)), covered)
        yield SourceReach(
            repository=repository.name,
            topic=topic,
            source=source,
            start=min((start[:10] for start, _ in covered), default=""),
            missing=" ".join(dict.fromkeys(_explain_gap(gap, entries) for gap in gaps)),
        )


def _explain_gap(gap: Interval, entries: list[tuple[Coverage, str]]) -> str:
    """Return the reason that a reading gives for a gap. The reading that ends the gap is preferred."""
    explained = [coverage for coverage, read_at in entries if coverage.unread is not None and read_at > gap[0]]
    coverage = min(explained, key=lambda coverage: coverage.start != gap[1], default=None)
    default = f"{gap[0][:10]} to {intervals.shift(gap[1], -1)[:10]} is not read yet."
    return default if coverage is None else explain(coverage.unread)
