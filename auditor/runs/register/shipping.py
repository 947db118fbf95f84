"""Find the first release and the first deployments that contain each change of a branch."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from auditor.model.readings import Base, ReleaseRecord, Topic, Unread
from auditor.runs.register import intervals
from auditor.runs.register.facts import Branch, Change, Deployment, Repository, Seen, change_key
from auditor.runs.register.words import explain

MAX_UNCERTAIN = 50
"""Maximum number of events that are kept for a change that they may or may not contain."""


class Event[T](NamedTuple):
    """A release or a deployment."""

    when: str
    commit: str
    succeeded: bool
    value: T


class Route[T]:
    """The events up to the first successful one that contains a change."""

    def __init__(self) -> None:
        self.first: T | None = None
        self.attempts: list[T] = []
        """Earlier events that contain the change, but did not succeed or contain only a part of it."""
        self.uncertain: list[T] = []
        """Earlier events for which it is unknown whether their commit contains the change."""


class Shipping:
    """The releases and deployments of the changes of a branch. A change is identified by its index in `line`."""

    def __init__(self, repository: Repository, branch: Branch, line: Sequence[Change]) -> None:
        self._line = line
        self._times = [change.record.merged_at for change in line]
        indexes = {change_key(change.record): index for index, change in enumerate(line)}
        self._indexes = {commit: indexes[key] for commit, key in branch.owners.items() if key in indexes}
        missing = (entry for span, _ in branch.spans for entry in span.missing_from.items())
        self._removed = {indexes[commit] for commit, sources in missing if "commits" in sources and commit in indexes}
        """Changes that a force push removed, so that the commits on the branch do not contain them."""
        releases = [Event(entry[0].published, entry[0].commit, True, entry) for entry in repository.releases.values()]
        environments: dict[str, list[Event[Deployment]]] = defaultdict(list)
        for deployment in repository.deployments.values():
            record = deployment.record
            event = Event(record.when, record.commit, record.outcome == "succeeded", deployment)
            environments[record.environment.lower()].append(event)
        self._existed = _earliest_times(repository)
        self._bases = _find_bases(repository, branch)
        self._read = intervals.merge((span.start, span.end) for span, _ in branch.spans)
        opaque = (change.record.merged_at for change in line if change.record.entered in {"force push", "unknown"})
        self._listed_from = bisect_right(self._times, max(opaque, default=""))
        """From this index on, the changes list all their commits."""
        self.releases: dict[int, Route[tuple[ReleaseRecord, Seen]]] = self._follow(releases)
        self._environments = [self._follow(events) for _, events in sorted(environments.items())]

    def deployments(self, index: int) -> list[Route[Deployment]]:
        """Return the route of a change for each environment that it may have reached."""
        return [routes[index] for routes in self._environments if index in routes]

    def _follow[T](self, events: Iterable[Event[T]]) -> dict[int, Route[T]]:
        routes: dict[int, Route[T]] = defaultdict(Route)
        shipped = 0
        full = 0
        """Changes before this index have `MAX_UNCERTAIN` uncertain events."""
        for event in sorted(events, key=lambda event: (event.when, self._indexes.get(self._base(event), -1))):
            last = self._indexes.get(self._base(event))
            if last is not None:
                shipped = self._ship(routes, event, shipped, last)
            if event.commit in self._indexes:
                continue
            # a commit cannot contain changes that were merged after it existed
            end = bisect_right(self._times, self._existed.get(event.commit, event.when))
            uncertain = min(end, self._count_uncertain(event.commit))
            for index in range(max(shipped, full), uncertain):
                routes[index].uncertain.append(event.value)
                full = index + 1 if len(routes[index].uncertain) >= MAX_UNCERTAIN else full
            for index in self._removed:  # the search for a base does not find them
                if max(shipped, uncertain) <= index < end:
                    routes[index].uncertain.append(event.value)
        return dict(routes)

    def _ship[T](self, routes: dict[int, Route[T]], event: Event[T], shipped: int, last: int) -> int:
        """Add an event to the changes from `shipped` to `last`, and return how many changes are shipped after it."""
        is_whole = self._line[last].record.commit == self._base(event)
        stop = bisect_right(self._times, self._times[last])  # a merge queue adds several changes at once
        end = (stop if is_whole else last) if event.succeeded else 0
        for index in range(shipped, stop):
            if index in self._removed and last not in self._removed:
                continue
            if index < end:
                routes[index].first = event.value
            else:
                routes[index].attempts.append(event.value)
        return max(shipped, end)

    def _base[T](self, event: Event[T]) -> str:
        """Return the newest commit of the branch that an event contains, or its own commit if that is unknown."""
        is_elsewhere = event.commit not in self._indexes and event.commit in self._bases
        return self._bases[event.commit][0].commit if is_elsewhere else event.commit

    def _count_uncertain(self, commit: str) -> int:
        """Return how many of the oldest changes a commit that belongs to no change may contain beyond its base."""
        if commit not in self._bases:
            return len(self._line)
        base, read_at = self._bases[commit]
        count = bisect_left(self._times, base.since)
        if not base.commit or base.commit in self._indexes:
            return count
        # The base belongs to no change, so it entered the branch before the time whose commits are all listed.
        start = next((start for start, end in self._read if start < read_at <= end), None)
        return len(self._line) if start is None else max(count, bisect_left(self._times, start), self._listed_from)


def _find_bases(repository: Repository, branch: Branch) -> dict[str, tuple[Base, str]]:
    """Return the base of each deployed commit on a branch, with a time by which it was on the branch."""
    name = next((name for name, other in repository.branches.items() if other is branch), "")
    return {
        deployment.record.commit: (deployment.record.bases[name], deployment.last_read_at)
        for deployment in reversed(repository.deployments.values())
        if name in deployment.record.bases
    }


def _earliest_times(repository: Repository) -> dict[str, str]:
    """Return for each released or deployed commit the earliest time at which it is known to have existed."""
    times = [(release.published, release.commit) for release, _ in repository.releases.values()]
    times += [(deployment.record.when, deployment.record.commit) for deployment in repository.deployments.values()]
    for branch in repository.branches.values():
        times += [(change.record.merged_at, commit) for commit, change in branch.changes.items()]
    return {commit: time for time, commit in sorted(times, reverse=True) if commit}


class Listing:
    """The times for which the sources listed all releases or all deployments of a repository."""

    def __init__(self, repository: Repository, topic: Topic) -> None:
        self._topic = topic
        covered: dict[str, list[intervals.Interval]] = defaultdict(list)
        self._reasons: dict[str, str] = {}
        self._omitted: dict[str, dict[str, Unread]] = defaultdict(dict)
        self.has_earlier = False
        """Whether a source lists an event before the time that was read."""
        for coverage, seen in repository.coverage:
            if coverage.topic == topic:
                whole = (coverage.start, intervals.shift(seen.at, 1))
                omitted = [(time, intervals.shift(time, 1)) for time in coverage.omitted]
                covered[coverage.source] += intervals.subtract(whole, omitted) if coverage.start else []
                self._omitted[coverage.source] |= coverage.omitted
                self.has_earlier |= coverage.has_earlier
                if coverage.unread is not None:
                    self._reasons[coverage.source] = explain(coverage.unread)
        self._covered = {source: intervals.merge(parts) for source, parts in covered.items()}

    def find_gap(self, start: str, end: str = "") -> str:
        """Return why events between two times can be missing, by default until the last reading. "" if none can."""
        if not self._covered:
            return f"The {self._topic} of this repository are not read yet."
        for source, parts in self._covered.items():
            if not any(first <= start and max(start, end) < last for first, last in (parts if end else parts[-1:])):
                for time, unread in self._omitted[source].items():
                    if start <= time <= (end or time) and not any(first <= time < last for first, last in parts):
                        return f"A deployment on {time[:10]} could not be read. {explain(unread)}"
                return self._reasons.get(source, f"{source} of {start[:10]} and later are not read completely yet.")
        return ""
