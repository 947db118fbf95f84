"""Find the fewest people who can fill some roles.

The search never tries single people. It gives each role to a seat, and a seat is the class of all people who have
the permissions for its roles. It tries one seat, then two, and so on.
"""

from __future__ import annotations

from typing import NamedTuple

from auditor.analysis.people.accounts import ANYBODY, Accounts, Layer, bits_of, count_accounts
from auditor.model.facts.services import MOST_PEOPLE


class Role(NamedTuple):
    """An action that `number` different accounts must take."""

    name: str
    accounts: Accounts
    number: int = 1
    excludes: tuple[str, ...] = ()
    """Names of the roles whose accounts cannot take this action."""


Seat = dict[str, int]
"""The people who can fill a seat, by `Layer.home`. With several entries, undeclared accounts in different systems are
assumed to belong to one person."""


class Cast(NamedTuple):
    """People who fill all roles."""

    seats: list[Seat]
    """One bit in each mask, or `ANYBODY` for an unnamed person."""
    parts: dict[str, list[tuple[int, Layer]]]
    """Name of a role -> the number of the seat and the layer of each account that fills it."""


def find_cast(roles: tuple[Role, ...], links_accounts: bool) -> Cast | None:
    """Return the smallest cast, or None if `MOST_PEOPLE` are not enough. With `links_accounts`, one person can have an
    undeclared account in each system."""
    if any(role.number > count_accounts(role.accounts) for role in roles):
        return None
    search = _Search(roles, links_accounts)
    for limit in range(1, MOST_PEOPLE + 1):
        if search.fill(0, limit):
            chosen = iter(_choose_people(search.masks()) or ())
            return Cast([{home: next(chosen) for home in seat} for seat in search.seats], search.parts)
    return None


class _Search:
    def __init__(self, roles: tuple[Role, ...], links_accounts: bool) -> None:
        self.links_accounts = links_accounts
        # Large roles come first, because they show soonest that there are too few seats.
        self.slots = [role for role in sorted(roles, key=lambda role: -role.number) for _ in range(role.number)]
        self.seats: list[Seat] = []
        self.parts: dict[str, list[tuple[int, Layer]]] = {role.name: [] for role in roles}
        self.conflicts = {role.name: [role.name, *role.excludes] for role in roles}
        for role in roles:
            for name in role.excludes:
                self.conflicts[name].append(role.name)

    def masks(self) -> list[int]:
        return [mask for seat in self.seats for mask in seat.values()]

    def fill(self, index: int, limit: int) -> bool:
        """Fill this slot and all later ones with at most `limit` seats. On failure, the state is unchanged."""
        if index == len(self.slots):
            return True
        role, seats = self.slots[index], self.seats
        part = self.parts[role.name]
        taken = {layer.shared or (n, layer) for name in self.conflicts[role.name] for n, layer in self.parts[name]}
        # The order of the accounts within a role does not matter, so only the ascending one is tried.
        for number in range(part[-1][0] if part else 0, min(len(seats) + 1, limit)):
            if number == len(seats):
                seats.append({})
            seat = seats[number]
            for layer, mask in role.accounts:
                if (layer.shared or (number, layer)) in taken or (part and (number, layer) < part[-1]):
                    continue
                if seat and layer.home not in seat and not (self.links_accounts and layer.home and "" not in seat):
                    continue
                remaining = seat.get(layer.home, ANYBODY) & mask
                if not remaining:
                    continue
                seats[number] = {**seat, layer.home: remaining}
                part.append((number, layer))
                plenty = remaining == ANYBODY or remaining.bit_count() >= len(seats)
                if (plenty or _choose_people(self.masks())) and self.fill(index + 1, limit):
                    return True
                part.pop()
            seats[number] = seat
            if not seat:
                seats.pop()
        return False


def _choose_people(masks: list[int]) -> list[int] | None:
    """Return a different bit of each mask, or None if there are too few (bipartite matching)."""
    chosen = list(masks)
    users: dict[int, int] = {}

    def place(index: int, tried: set[int]) -> bool:
        free = masks[index] & ~sum(users)
        for bit in bits_of(free or masks[index]):
            if bit not in tried:
                tried.add(bit)
                if free or place(users[bit], tried):
                    users[bit], chosen[index] = index, bit
                    return True
        return False

    return chosen if all(mask == ANYBODY or place(index, set()) for index, mask in enumerate(masks)) else None
