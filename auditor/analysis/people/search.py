"""Find the fewest people who can fill some roles.

The search never tries single people. It gives each role to a seat, and a seat is the class of all people who have
the permissions for its roles. It tries one seat, then two, and so on. Each try ends after `MOST_STEPS`, because shared
accounts can be combined in too many orders. That number of people is then neither proven nor ruled out.
"""

from msgspec import Struct

from auditor.analysis.people.accounts import ANYBODY, Accounts, Layer, bits_of, count_accounts

MOST_STEPS = 50_000
"""Number of account layers that one try examines."""


class Role(Struct, frozen=True):
    """An action that `number` different accounts must take."""

    name: str
    accounts: Accounts
    number: int = 1
    excludes: tuple[str, ...] = ()
    """Names of the roles whose accounts cannot take this action."""


Seat = dict[str, int]
"""The people who can fill a seat, by `Layer.home`. With several entries, undeclared accounts in different systems are
assumed to belong to one person."""


class Cast(Struct, frozen=True):
    """People who fill all roles."""

    seats: list[Seat]
    """One bit in each mask, or `ANYBODY` for an unnamed person."""
    parts: dict[str, list[tuple[int, Layer]]]
    """Name of a role -> the number of the seat and the layer of each account that fills it."""


def find_cast(roles: tuple[Role, ...], links_accounts: bool, most: int) -> tuple[Cast | None, list[int]]:
    """Return the smallest cast of up to `most` people that was found, and the smaller numbers that were not ruled out.
    With `links_accounts`, one person can have an undeclared account in each system."""
    ordered, undecided = _order_roles(roles), list[int]()
    for limit in range(_estimate_seats(ordered, links_accounts), most + 1) if ordered else ():
        search = _Search(ordered, links_accounts)
        if search.fill(0, limit):
            chosen = iter(_choose_people(search.masks()) or ())
            return Cast([{home: next(chosen) for home in seat} for seat in search.seats], search.parts), undecided
        if search.steps > MOST_STEPS:
            undecided.append(limit)
    return None, undecided


def can_cast(roles: tuple[Role, ...], links_accounts: bool) -> bool:
    """Return whether any number of people can fill the roles. False if the search ends without finding them."""
    ordered = _order_roles(roles)
    return bool(ordered) and _Search(ordered, links_accounts).fill(0, sum(role.number for role in roles))


def _order_roles(roles: tuple[Role, ...]) -> list[Role]:
    """Return the roles with the fewest accounts first, because they end a search soonest. Return none if a role has
    too few accounts."""
    sizes = {role.name: count_accounts(role.accounts) for role in roles}
    if any(role.number > sizes[role.name] for role in roles):
        return []
    return sorted(roles, key=lambda role: sizes[role.name])


def _estimate_seats(roles: list[Role], links_accounts: bool) -> int:
    """Return a lower bound: the sum of the people that roles without a common person need."""
    total, counted, has_linked = 0, 0, False
    for role in roles:
        people, homes, has_second_accounts = 0, set(), False
        for layer, mask in role.accounts:
            has_second_accounts |= bool(people & mask)
            people |= mask
            if links_accounts and layer.home:
                homes.add(layer.home)
        if not people & counted and not (homes and has_linked):
            counted |= people
            has_linked |= bool(homes)
            total += 1 if has_second_accounts or len(homes) > 1 else role.number
    return total


class _Search:
    def __init__(self, roles: list[Role], links_accounts: bool) -> None:
        self.links_accounts = links_accounts
        self.slots = [role for role in roles for _ in range(role.number)]
        self.steps = 0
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
            self.steps += len(role.accounts)
            if self.steps > MOST_STEPS:
                return False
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
    """Return a different bit of each mask, or None if there are too few."""
    chosen = list(masks)
    for index, mask in enumerate(masks):
        if mask != ANYBODY and not _match(index, masks, chosen, chosen[:index], set()):
            return None
    return chosen


def _match(index: int, masks: list[int], chosen: list[int], taken: list[int], tried: set[int]) -> bool:
    """Give a mask a bit that is not `taken`, if necessary by moving other masks (an augmenting path)."""
    for bit in bits_of(masks[index]):
        if bit not in taken:
            chosen[index] = bit
            return True
    for bit in bits_of(masks[index]):
        if bit not in tried:
            tried.add(bit)
            if _match(taken.index(bit), masks, chosen, taken, tried):
                chosen[index] = bit
                return True
    return False
