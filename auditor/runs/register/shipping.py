"""Find the first release and the first deployments that contain each change of a branch."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Generic, NamedTuple, TypeVar

from auditor.model.readings import ReleaseRecord, Topic
from auditor.runs.register import intervals
from auditor.runs.register.facts import Branch, Change, Deployment, Repository, Seen, change_key
from auditor.runs.register.words import explain

T = TypeVar("T")
MAX_UNCERTAIN = 50
"""Maximum number of events that are kept for a change that they may or may not contain."""


class Event(NamedTuple, Generic[T]):
    """A release or a deployment."""

    when: str
    commit: str
    succeeded: bool
    value: T


class Route(Generic[T]):
    """The events up to the first successful one that contains a change."""

    def __init__(self) -> None:
        self.first: T | None = None
        self.attempts: list[T] = []
        """Earlier events that contain the change, but did not succeed or contain only a part of it."""
        self.uncertain: list[T] = []
        """Earlier events whose commit is not on the branch as far as it was read."""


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
        self.releases: dict[int, Route[tuple[ReleaseRecord, Seen]]] = self._follow(releases)
        self._environments = [self._follow(events) for _, events in sorted(environments.items())]

    def deployments(self, index: int) -> list[Route[Deployment]]:
        """Return the route of a change for each environment that it may have reached."""
        return [routes[index] for routes in self._environments if index in routes]

    def _follow(self, events: Iterable[Event[T]]) -> dict[int, Route[T]]:
        routes: dict[int, Route[T]] = defaultdict(Route)
        shipped = 0
        full = 0
        """Changes before this index have `MAX_UNCERTAIN` uncertain events."""
        for event in sorted(events, key=lambda event: (event.when, self._indexes.get(event.commit, -1))):
            last = self._indexes.get(event.commit)
            if last is None:  # a commit cannot contain changes that were merged after it existed
                end = bisect_right(self._times, self._existed.get(event.commit, event.when))
                for index in range(max(shipped, full), end):
                    routes[index].uncertain.append(event.value)
                    full = index + 1 if len(routes[index].uncertain) >= MAX_UNCERTAIN else full
                continue
            is_whole = self._line[last].record.commit == event.commit
            stop = bisect_right(self._times, self._times[last])  # a merge queue adds several changes at once
            end = (stop if is_whole else last) if event.succeeded else 0
            for index in range(shipped, stop):
                if index in self._removed and last not in self._removed:
                    continue
                if index < end:
                    routes[index].first = event.value
                else:
                    routes[index].attempts.append(event.value)
            shipped = max(shipped, end)
        return dict(routes)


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
        for coverage, seen in repository.coverage:
            if coverage.topic == topic:
                covered[coverage.source] += [(coverage.start, intervals.shift(seen.at, 1))] if coverage.start else []
                if coverage.unread is not None:
                    self._reasons[coverage.source] = explain(coverage.unread)
        self._covered = {source: intervals.merge(parts) for source, parts in covered.items()}

    def find_gap(self, start: str, end: str = "") -> str:
        """Return why events between two times can be missing, by default until the last reading. "" if none can."""
        if not self._covered:
            return f"The {self._topic} of this repository are not read yet."
        for source, parts in self._covered.items():
            if not any(first <= start and max(start, end) < last for first, last in (parts if end else parts[-1:])):
                return self._reasons.get(source, f"{source} of {start[:10]} and later are not read completely yet.")
        return ""
