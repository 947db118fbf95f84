"""Sets of accounts as bit masks over people, so that no operation does work for each person.

Each person has one bit. A person can have several accounts, so a set has one mask for each layer: the first accounts
on GitHub, the second accounts on GitHub, and so on. An account with several holders is a layer of its own.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import lru_cache
from itertools import compress, count, repeat
from typing import NamedTuple

from auditor.analysis.people.permissions import Account, Group, People

ANYBODY = -1
"""The mask with all bits: all people, and any number of unnamed ones."""
UNLIMITED = 1_000_000


class Layer(NamedTuple):
    """Accounts of one system, at most one for each person."""

    shared: Account
    """The only account of the layer, if it has several holders. Otherwise empty."""
    position: int
    """0 for the first account of each person in the system, 1 for the second."""
    system: str
    home: str
    """For people who can have undeclared accounts, the system in which they are known. Empty for all others."""


Accounts = tuple[tuple[Layer, int], ...]
"""A set of accounts: the mask of the holders in each layer, sorted by layer. No mask is 0."""


def intersect(first: Accounts, second: Accounts) -> Accounts:
    """Return the accounts that are in both sets."""
    masks = dict(second)
    return tuple([(layer, both) for layer, mask in first if (both := mask & masks.get(layer, 0))])


def unite(first: Accounts, second: Accounts) -> Accounts:
    """Return the accounts that are in one of the sets."""
    masks = dict(first)
    for layer, mask in second:
        masks[layer] = masks.get(layer, 0) | mask
    return tuple(sorted(masks.items()))


def subtract(first: Accounts, second: Accounts) -> Accounts:
    """Return the accounts that are only in the first set. Unnamed people remain."""
    masks = dict(second)
    rest = ((layer, mask if mask == ANYBODY else mask & ~masks.get(layer, 0)) for layer, mask in first)
    return tuple([(layer, mask) for layer, mask in rest if mask])


def share(account: Account, holders: Accounts) -> Accounts:
    """Return one account that all people of a set can use."""
    shared: Accounts = ()
    for layer, mask in holders:
        shared = unite(shared, ((Layer(account, 0, system_of(account), layer.home), mask),))
    return shared


def count_accounts(accounts: Accounts) -> int:
    """Return the size of a set, or at least `UNLIMITED` if it includes unnamed people."""
    shared, total = set(), 0
    for layer, mask in accounts:
        if layer.shared:
            shared.add(layer.shared)
        else:
            total += UNLIMITED if mask == ANYBODY else mask.bit_count()
    return total + len(shared)


def system_of(account: Account) -> str:
    """Return the system of an account."""
    return account.partition(":")[0]


class Actor(NamedTuple):
    """A person, and the account that the person uses."""

    person: str
    """Name of a declared person. For any other person, an account."""
    account: Account


class Directory:
    """Converts between accounts and masks. Accounts without a holder are in no set."""

    def __init__(self, people: People) -> None:
        self._names: list[str] = []
        self._labels: list[str] = []
        self._spellings: dict[str, str] = {}
        self._bits: dict[str, int] = {}
        self._places: dict[Account, list[tuple[Layer, int]]] = {}
        self._actors: defaultdict[tuple[str, int], dict[int, Actor]] = defaultdict(dict)
        self._known: dict[frozenset[Account], Accounts] = {}
        self._certain: dict[frozenset[Account], Accounts] = {}
        self._everybody: dict[str, Accounts] = {}
        self._held = frozenset(people.holders)
        positions: Counter[tuple[str, str]] = Counter()
        for account, holders in sorted(people.holders.items()):
            system = system_of(account)
            self._places[account] = []
            for person in sorted(holders):
                undeclared_in = system_of(person) if ":" in person and person not in people.holders else ""
                home = undeclared_in or people.only_in.get(person, "")
                if len(holders) > 1:
                    layer = Layer(account, 0, system, home)
                else:
                    layer = Layer("", positions[person, system] + (undeclared_in == system), system, home)
                    positions[person, system] += 1
                self._add(account, person, layer)
        self._add_undeclared(people.undeclared)

    def _add_undeclared(self, accounts: frozenset[Account]) -> None:
        for account in sorted(accounts.difference(self._places)):
            self._add(account, account, Layer("", 0, system_of(account), system_of(account)))

    def _add(self, account: Account, person: str, layer: Layer) -> None:
        if person not in self._bits:
            self._bits[person] = len(self._names)
            self._names.append(person)
            label = "" if ":?" in person else person.partition(":")[2] or person
            self._labels.append(self._spellings.setdefault(label.lower(), label))
        self._places.setdefault(account, []).append((layer, 1 << self._bits[person]))
        if not layer.shared:
            self._actors[layer.system, layer.position][self._bits[person]] = Actor(person, account)

    def known(self, accounts: frozenset[Account]) -> Accounts:
        """Return the masks of these accounts."""
        if accounts not in self._known:
            self._add_undeclared(accounts)
            masks: dict[Layer, int] = {}
            for account in accounts:
                for layer, bit in self._places[account]:
                    masks[layer] = masks.get(layer, 0) | bit
            self._known[accounts] = tuple(sorted(masks.items()))
        return self._known[accounts]

    def certain(self, accounts: frozenset[Account]) -> Accounts:
        """Return the masks for the closed run. It treats all people as declared, so that fewer layers are searched."""
        if accounts not in self._certain:
            masks: Accounts = ()
            for layer, mask in self.known(accounts):
                masks = unite(masks, ((Layer(layer.shared, layer.position, layer.system, ""), mask),))
            self._certain[accounts] = masks
        return self._certain[accounts]

    def possible(self, group: Group) -> Accounts:
        """Return the known accounts of a group and all other accounts of its system."""
        system = group.system
        if system not in self._everybody:
            held = self.known(frozenset(account for account in self._held if system_of(account) == system))
            self._everybody[system] = unite(held, ((Layer("", 0, system, system), ANYBODY),))
        return unite(self.known(group.accounts), self._everybody[system])

    def actor(self, layer: Layer, bit: int) -> Actor:
        """Return the person with this bit, and the person's account in a layer."""
        index = bit.bit_length() - 1
        return Actor(self._names[index], layer.shared or self._actors[layer.system, layer.position][index].account)

    def name_actors(self, masks: dict[Layer, int]) -> frozenset[Actor]:
        """Like `actors`, but faster for large masks. No mask may be `ANYBODY`."""
        actors: list[Actor] = []
        for layer, mask in masks.items():
            bits = _flags(mask)
            if layer.shared:
                actors += map(Actor, compress(self._names, bits), repeat(layer.shared))
            else:
                actors += map(self._actors[layer.system, layer.position].__getitem__, compress(count(), bits))
        return frozenset(actors)

    def name_people(self, mask: int) -> frozenset[str]:
        """Return the names of people, and "" for unnamed ones. As in the access list, equal names in different systems
        are one person."""
        return frozenset(compress(self._labels, _flags(mask)))

    def actors(self, accounts: Accounts) -> Iterator[Actor]:
        """Yield the holders of the accounts. The sequence is endless if the set includes unnamed people."""
        for layer, mask in accounts:
            if mask != ANYBODY:
                yield from (self.actor(layer, bit) for bit in bits_of(mask))
        for layer, mask in accounts:
            if mask == ANYBODY:
                yield from (unnamed(layer.system, f"other{number}") for number in range(UNLIMITED))


def _flags(mask: int) -> bytes:
    """Return a byte for each bit, the lowest first. It is 0 if the bit is not set."""
    return f"{mask:b}".encode().replace(b"0", b"\0")[::-1]


def unnamed(system: str, label: str) -> Actor:
    """Return a person who is not known by name."""
    return Actor(f"{system}:?{label}", f"{system}:?{label}")


def bits_of(mask: int) -> Iterator[int]:
    """Yield each bit of a mask, the lowest first."""
    while mask:
        yield mask & -mask
        mask &= mask - 1


@lru_cache(maxsize=2)
def directory_of(people: People) -> Directory:
    """Return the directory that all services of an audit share."""
    return Directory(people)
