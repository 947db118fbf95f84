"""Count the people for routes, in the closed and the open run."""

from __future__ import annotations

from typing import NamedTuple

from auditor.analysis.people.accounts import directory_of
from auditor.analysis.people.permissions import People, Permissions, Unread
from auditor.analysis.people.plans import Plan, list_plans
from auditor.analysis.people.routes import Route, list_paths
from auditor.analysis.people.runs import UNDECLARED, Run, list_unread
from auditor.analysis.people.search import Cast, Role, find_cast
from auditor.model.facts.services import MOST_PEOPLE

TOO_MANY = MOST_PEOPLE + 1
"""The number for a route that does not exist, or needs more people than are searched for."""


class Solution(NamedTuple):
    """The cheapest plan for a route, with its people."""

    plan: Plan
    cast: Cast
    run: Run


def size_of(solution: Solution | None) -> int:
    """Return the number of people in a solution."""
    return len(solution.cast.seats) if solution else TOO_MANY


class Counter:
    """Solves routes and keeps the results, because most routes of a service stay the same after a fix."""

    def __init__(self, people: People) -> None:
        self.directory = directory_of(people)
        self._unread: dict[Route, list[Unread]] = {}
        self._solutions: dict[tuple[Route, frozenset[Unread]], Solution | None] = {}
        self._casts: dict[tuple[tuple[Role, ...], bool], Cast | None] = {}

    def proven(self, route: Route) -> Solution | None:
        """Return the solution of the closed run."""
        return self._solve(route, frozenset())

    def possible(self, route: Route) -> Solution | None:
        """Return the solution of the open run."""
        return self._solve(route, frozenset(self._list_unread(route)))

    def interval(self, permissions: Permissions) -> tuple[int, int]:
        """Return `least` and `most` of a service."""
        routes = {path.route for path in list_paths(permissions)}
        least = min((size_of(self.possible(route)) for route in routes), default=TOO_MANY)
        most = min((size_of(self.proven(route)) for route in routes), default=TOO_MANY)
        return least, 0 if most == TOO_MANY else most

    def decisive_unread(self, route: Route, proven: int) -> list[Unread]:
        """Return the unread evidence that lets a route need fewer than `proven` people, alone or in combination."""
        least = size_of(self.possible(route))
        if least >= proven:
            return []
        parts = self._list_unread(route)
        needed = frozenset(parts)
        for part in reversed(parts):
            if size_of(self._solve(route, needed - {part})) == least:
                needed -= {part}
        return [part for part in parts if part in needed or size_of(self._solve(route, frozenset([part]))) < proven]

    def _list_unread(self, route: Route) -> list[Unread]:
        if route not in self._unread:
            self._unread[route] = list_unread(route, self.directory)
        return self._unread[route]

    def _solve(self, route: Route, opened: frozenset[Unread]) -> Solution | None:
        if (route, opened) not in self._solutions:
            run, best = Run(self.directory, opened), None
            for plan in list_plans(route, run):
                key = (plan.roles, run.opens(UNDECLARED))
                if key not in self._casts:
                    self._casts[key] = find_cast(*key)
                cast = self._casts[key]
                if cast and len(cast.seats) < size_of(best):
                    best = Solution(plan, cast, run)
            self._solutions[route, opened] = best
        return self._solutions[route, opened]
