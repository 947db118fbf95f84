"""Find everyone who can change a service without another person.

The count needs only one such person. This search fills all roles with one seat in every way, and keeps the masks.
"""

from collections.abc import Iterable, Iterator
from functools import cache, reduce
from operator import or_

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.accounts import ANYBODY, Accounts, Actor, Directory, Layer, directory_of
from auditor.analysis.people.counter import UNFINISHED, Solution
from auditor.analysis.people.permissions import ADMINISTRATOR, Group, Permissions, Unread
from auditor.analysis.people.plans import Plan, list_plans
from auditor.analysis.people.routes import Route, list_routes
from auditor.analysis.people.runs import UNDECLARED, Run, list_runs, list_unread
from auditor.analysis.people.search import MOST_STEPS, Role, Seat, find_cast
from auditor.analysis.people.steps import list_machines
from auditor.model.facts.services import MOST_NAMES, PathPeople

_ALL_ACCOUNTS = 200
"""After this number of steps, the search looks only for more people, not for their other accounts."""


class Alone(Struct, frozen=True):
    """The people who need no other person, with the accounts that they use."""

    proven: frozenset[Actor]
    possible: frozenset[Actor]
    """Those of the open run. They include `proven`."""
    unread: Unread
    """Why other people may be able to do so too."""


def find_alone(permissions: Permissions) -> Alone:
    """Return who can take one of the paths to production alone."""
    directory = directory_of(permissions.people)
    proven, possible, unread = dict[Layer, int](), dict[Layer, int](), list[Unread]()
    for route in list_routes(permissions):
        parts = list_unread(route, directory)
        for opened in dict.fromkeys((frozenset[Unread](), frozenset(parts))):
            for _, _, search in _search_plans(route, directory, opened, possible if opened else proven):
                unread += [UNFINISHED] if search.steps > MOST_STEPS else []
                unread += [part for part in parts if part != UNDECLARED] if search.has_unnamed else []
    actors = directory.name_actors(proven)
    gaps = tuple(dict.fromkeys(gap for part in unread for gap in part))
    return Alone(actors, actors | directory.name_actors(possible), gaps)


def find_widest(solved: dict[Route, Solution], directory: Directory) -> dict[Route, tuple[Solution, PathPeople]]:
    """Return for each route the solution that most people can use, and these people. `solved`: the routes of a service
    on which one person is proven to be enough."""
    widest, everyone = dict[Route, tuple[Solution, int]](), 0
    for route, first in solved.items():
        solution, best = first, 0
        for run, plan, search in _search_plans(route, directory, frozenset(), {}):
            everyone |= search.people
            if search.people.bit_count() > best.bit_count():
                # The example is a person who needs this plan, so that the steps show its machine accounts.
                if best and (cast := find_cast(_limit(plan.roles, search.people & ~best), False, 1)[0]):
                    solution = Solution(plan, cast, run)
                best = search.people
        widest[route] = solution, best

    @cache
    def name(mask: int) -> PathPeople:
        found = directory.name_people(mask)
        names = sorted(filter(None, found), key=str.lower)
        return PathPeople(count=len(names), names=names[:MOST_NAMES], incomplete="" in found or not found)

    def describe(route: Route, solution: Solution, mask: int) -> PathPeople:
        people, groups = name(mask), _list_groups(route, solution)
        writers = route.change.branch.writers if route.change else None
        any_writer = False
        if writers and writers.repository and writers.name != ADMINISTRATOR:
            is_all = mask == _people_of(directory.certain(writers.accounts))
            # A placeholder for unread names is a member of all groups, so it shows nothing about other writers.
            is_read = not (people.incomplete or writers.unread)
            any_writer = is_all and (is_read or all(group.name == writers.name for group in groups))
        # A group that is fully read limits the people, unless they act as a machine account.
        is_open = (any if solution.run.machines else all)(group.unread for group in groups)
        others = name(everyone).count - people.count
        return replace(people, any_writer=any_writer, incomplete=people.incomplete or is_open, others=others)

    return {route: (solution, describe(route, solution, mask)) for route, (solution, mask) in widest.items()}


def _people_of(accounts: Accounts) -> int:
    return reduce(or_, (mask for _, mask in accounts), 0)


def _limit(roles: Iterable[Role], people: int) -> tuple[Role, ...]:
    """Return the roles with only the accounts of these people."""
    return tuple(
        replace(role, accounts=tuple((layer, mask & people) for layer, mask in role.accounts if mask & people))
        for role in roles
    )


def _list_groups(route: Route, solution: Solution) -> list[Group]:
    """Return the groups whose permissions a solution uses."""
    plan = solution.plan
    groups = [plan.starters, plan.review.owner if plan.review.owner_is_fresh else None]
    groups += [each.bypass or each.gate.approvers for each in plan.passages]
    groups += [machine.holders for machine in list_machines(solution)]
    if change := route.change:
        groups += [change.branch.pushers, *([each.group for each in change.bypasses] or [change.branch.writers])]
    return [group for group in groups if group]


def _search_plans(
    route: Route, directory: Directory, opened: frozenset[Unread], found: dict[Layer, int]
) -> Iterator[tuple[Run, Plan, _Search]]:
    """Yield the finished search of each plan. Paths and the access list share it, so they name the same people."""
    for run in list_runs(route, directory, opened):
        for plan in list_plans(route, run):
            search = _Search(plan.roles, run.opens(UNDECLARED), found)
            search.fill({})
            yield run, plan, search


class _Search:
    """Adds the people who can fill all roles to `found`, in the layer of each account that they use."""

    def __init__(self, roles: tuple[Role, ...], links_accounts: bool, found: dict[Layer, int]) -> None:
        self.slots = [role for role in roles for _ in range(role.number)]
        self.links_accounts, self.found = links_accounts, found
        self.used: list[tuple[Role, Layer]] = []
        self.steps, self.people, self.has_unnamed = 0, 0, False

    def fill(self, seat: Seat) -> None:
        """Fill the next slot with each account of the people in `seat`."""
        if len(self.used) == len(self.slots):
            for _, layer in self.used:
                if (mask := seat[layer.home]) == ANYBODY:
                    self.has_unnamed = True
                else:
                    self.found[layer] = self.found.get(layer, 0) | mask
                    self.people |= mask
            return
        role = self.slots[len(self.used)]
        taken = {
            layer.shared or layer
            for other, layer in self.used
            if other is role or other.name in role.excludes or role.name in other.excludes
        }
        previous = self.used[-1][1] if self.used and self.used[-1][0] is role else None
        for layer, mask in role.accounts:
            self.steps += 1
            if self.steps > MOST_STEPS:
                return
            if (layer.shared or layer) in taken or (previous is not None and layer < previous):
                continue
            if seat and layer.home not in seat and not (self.links_accounts and layer.home and "" not in seat):
                continue
            after = {**seat, layer.home: seat.get(layer.home, ANYBODY) & mask}
            is_new = self.steps < _ALL_ACCOUNTS or self.links_accounts or after[layer.home] & ~self.people
            if after[layer.home] and is_new:
                self.used.append((role, layer))
                self.fill(after)
                self.used.pop()
