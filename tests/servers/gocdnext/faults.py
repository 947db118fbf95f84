"""Faults that a test can turn on in the fake server."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from fnmatch import fnmatchcase

from tests.servers.gocdnext.state import Event


@dataclass
class PathFault:
    """An error status, or a login page if `status` is None."""

    path: str
    status: int | None
    times: int | None
    after: int


@dataclass
class Faults:
    """Paths are globs below `/api/v1`, without the query, such as `/admin/*` or `/runs/*`."""

    authentication_off: bool = False
    skew: timedelta = timedelta()
    """The difference between the `Date` header and the simulated clock."""
    hide_totals: bool = False
    """Whether paged lists lack `total`."""
    _paths: list[PathFault] = field(default_factory=list)
    _lost: list[Callable[[Event], bool]] = field(default_factory=list)
    _actions: list[tuple[int, Callable[[], object]]] = field(default_factory=list)

    def fail(self, path: str, status: int = 500, times: int | None = None, after: int = 0) -> None:
        """Return an error `times` times (None: always), after `after` normal responses."""
        self._paths.append(PathFault(path, status, times, after))

    def serve_html(self, path: str, times: int | None = None, after: int = 0) -> None:
        """Return the login page of a proxy with status 200."""
        self._paths.append(PathFault(path, None, times, after))

    def lose_events(self, action: str = "*", since: datetime | None = None, until: datetime | None = None) -> None:
        """Leave out the audit events whose action matches a glob, from `since` to `until`. `total` shrinks too."""
        self._lost.append(
            lambda event: fnmatchcase(event.action, action) and (since or event.at) <= event.at <= (until or event.at)
        )

    def after_requests(self, count: int, action: Callable[[], object]) -> None:
        """Call `action` once after `count` requests, for example to rename a project while it is read."""
        self._actions.append((count, action))

    def is_lost(self, event: Event) -> bool:
        return any(matches(event) for matches in self._lost)

    def run_due_actions(self, requests: int) -> None:
        due = [action for count, action in self._actions if count <= requests]
        self._actions = [(count, action) for count, action in self._actions if count > requests]
        for action in due:
            action()

    def take(self, path: str) -> PathFault | None:
        """Count a request, and return the fault that applies to it."""
        for fault in self._paths:
            if fault.times == 0 or not fnmatchcase(path, fault.path):
                continue
            if fault.after:
                fault.after -= 1
                continue
            if fault.times is not None:
                fault.times -= 1
            return fault
        return None
