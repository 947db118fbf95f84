"""Find everyone who can change a service without another person.

The count needs only one such person. This search fills all roles with one seat in every way, and keeps the masks.
"""

from __future__ import annotations

from msgspec import Struct

from auditor.analysis.people.accounts import ANYBODY, Actor, Layer, directory_of
from auditor.analysis.people.counter import UNFINISHED
from auditor.analysis.people.permissions import Permissions, Unread
from auditor.analysis.people.plans import list_plans
from auditor.analysis.people.routes import list_routes
from auditor.analysis.people.runs import UNDECLARED, list_runs, list_unread
from auditor.analysis.people.search import MOST_STEPS, Role, Seat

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
            for run in list_runs(route, directory, opened):
                for plan in list_plans(route, run):
                    search = _Search(plan.roles, run.opens(UNDECLARED), possible if opened else proven)
                    search.fill({})
                    unread += [UNFINISHED] if search.steps > MOST_STEPS else []
                    unread += [part for part in parts if part != UNDECLARED] if search.has_unnamed else []
    actors = directory.name_actors(proven)
    gaps = tuple(dict.fromkeys(gap for part in unread for gap in part))
    return Alone(actors, actors | directory.name_actors(possible), gaps)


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
