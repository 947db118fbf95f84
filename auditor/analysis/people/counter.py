"""Count the people for routes, in the closed and the open run."""

from msgspec import Struct

from auditor.analysis.people.accounts import directory_of
from auditor.analysis.people.permissions import People, Unread
from auditor.analysis.people.plans import Plan, list_plans
from auditor.analysis.people.routes import Route
from auditor.analysis.people.runs import UNDECLARED, Run, list_runs, list_unread
from auditor.analysis.people.search import Cast, can_cast, find_cast
from auditor.model.facts.services import MOST_PEOPLE
from auditor.model.gap import Gap
from auditor.model.question import Topic

TOO_MANY = MOST_PEOPLE + 1
"""The number for a route that does not exist, or needs more people than are searched for."""
UNFINISHED: Unread = (
    Gap(
        "service.exact",
        "",
        "There are too many combinations of accounts to find the smallest number of people.",
        "people.too-many-combinations",
        hint="Remove the permissions of machine accounts that several people share.",
        origin="any",
        topic=Topic(id="#paths/combinations", can_confirm=False),
    ),
)
"""A search ended before it ruled out a number."""


class Solution(Struct, frozen=True):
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
        self._solutions: dict[tuple[Route, frozenset[Unread]], Solution] = {}
        self._not_enough: dict[tuple[Route, frozenset[Unread]], int] = {}
        self._undecided: dict[Route, int] = {}

    def proven(self, route: Route, most: int = MOST_PEOPLE) -> Solution | None:
        """Return the solution of the closed run, if it has at most `most` people."""
        return self.solve(route, frozenset(), most)

    def possible(self, route: Route, most: int = MOST_PEOPLE) -> Solution | None:
        """Return the solution of the open run, if it has at most `most` people."""
        proven = self.proven(route, most)
        opened = frozenset(self._list_unread(route))
        return (self.solve(route, opened, min(most, size_of(proven) - 1)) if opened else None) or proven

    def least(self, route: Route, most: int = MOST_PEOPLE) -> int:
        """Return the smallest number of people that is not ruled out, or `TOO_MANY` if it exceeds `most`."""
        found = size_of(self.possible(route, most))
        undecided = self._undecided.get(route, TOO_MANY)
        return min(found, undecided) if undecided <= most else found

    def exists(self, route: Route) -> bool:
        """Return whether any number of people can take a route in the open run."""
        if (route, frozenset()) in self._solutions:
            return True
        if route.outsiders:  # it is no way to deploy that a fix must keep
            return False
        # The closed run is tried first only because it is faster.
        runs = (Run(self.directory, frozenset(self._list_unread(route) if opens else ())) for opens in (False, True))
        return any(can_cast(plan.roles, run.opens(UNDECLARED)) for run in runs for plan in list_plans(route, run))

    def interval(self, routes: list[Route]) -> tuple[int, int]:
        """Return `least` and `most` for the routes of a service."""
        # Routes with few approvals come first: the lower the number so far, the shorter each later search.
        routes = sorted(routes, key=lambda route: sum(gate.required for gate in route.gates))
        most = TOO_MANY
        for route in routes:
            most = min(most, size_of(self.proven(route, most - 1)))
        least = most
        for route in routes:
            least = min(least, self.least(route, least - 1))
        return least, 0 if most == TOO_MANY else most

    def decisive_unread(self, route: Route, most: int) -> list[Unread]:
        """Return the unread evidence that lets a route need fewer than `most` people, alone or in combination. If
        none of these parts permits anything, the route needs at least `most` people."""
        least = size_of(self.possible(route, most - 1))
        unfinished = [UNFINISHED] if self.least(route, most - 1) < min(least, most) else []
        if least >= most:
            return unfinished
        parts = self._list_unread(route)
        if self.proven(route, most - 1):
            return unfinished
        decisive = self._find_needed(route, parts, least)
        decisive |= {part for part in parts if self.solve(route, frozenset([part]), most - 1)}
        while (rest := [p for p in parts if p not in decisive]) and self.solve(route, frozenset(rest), most - 1):
            decisive |= self._find_needed(route, rest, most - 1) or frozenset(rest)
        return [*(part for part in parts if part in decisive), *unfinished]

    def _find_needed(self, route: Route, parts: list[Unread], people: int) -> frozenset[Unread]:
        """Return parts that together let this number of people take a route, and of which none can be omitted."""
        needed = frozenset(parts)
        for part in reversed(parts):
            if self.solve(route, needed - {part}, people):
                needed -= {part}
        return needed

    def _list_unread(self, route: Route) -> list[Unread]:
        if route not in self._unread:
            self._unread[route] = list_unread(route, self.directory)
        return self._unread[route]

    def solve(self, route: Route, opened: frozenset[Unread], most: int) -> Solution | None:
        """Return a solution with at most `most` people, if only these parts of the unread evidence permit anything."""
        key = (route, opened)
        best = self._solutions.get(key)
        if not best and most > self._not_enough.get(key, 0):
            runs = list_runs(route, self.directory, opened)
            for run, plan in ((each, plan) for each in runs if size_of(best) > 1 for plan in list_plans(route, each)):
                cast, undecided = find_cast(plan.roles, run.opens(UNDECLARED), min(most, size_of(best) - 1))
                if undecided:
                    self._undecided[route] = min(undecided[0], self._undecided.get(route, TOO_MANY))
                if cast:
                    best = self._solutions[key] = Solution(plan, cast, run)
            self._not_enough[key] = min(most, size_of(best) - 1)
        return best if size_of(best) <= most else None
