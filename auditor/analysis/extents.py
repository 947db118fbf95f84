"""Compare findings by their fields with what a waiver, a baseline entry or an earlier report accepts."""

import re
import sys
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any, NamedTuple, Protocol, Self

from msgspec import UNSET, UnsetType

from auditor.analysis.addresses import restate_item
from auditor.model.configuration import DeclaredWaiver, KnownFailure
from auditor.words import plural, shorten_list

PART = ": "
"""Separates an item from a part of it. The item `role admin` includes `role admin: always`."""
HIDDEN_MODE = "without a record"
"""Last part of the item for a bypass that GitHub does not record. No shorter name includes it."""
_ACTOR = re.compile(r"(?:^|(?<=bypass by ))(?:team|app|user) [^\s:]+")
"""Matches an actor in an item. GitHub returns only its number to a token that cannot read its name."""


class Measured(Protocol):
    """A finding, or a failure of a policy."""

    @property
    def items(self) -> Sequence[str] | UnsetType: ...
    @property
    def amount(self) -> float | UnsetType: ...


class Extent(NamedTuple):
    """How much is found or accepted for one resource. It depends on neither messages nor lines."""

    items: frozenset[str] = frozenset()
    others: int = 0
    """Number of findings without items."""
    amount: float | None = None

    def unite(self, other: Self) -> Extent:
        """Return the smallest extent that includes both."""
        amounts = [each for each in (self.amount, other.amount) if each is not None]
        return Extent(self.items | other.items, max(self.others, other.others), max(amounts, default=None))

    def as_fields(self) -> dict[str, Any]:
        """Return the fields of a waiver or baseline entry that accepts this extent."""
        amount = UNSET if self.amount is None else self.amount
        return {"items": sorted(self.items) or UNSET, "count": self.others or UNSET, "amount": amount}


class Excess(NamedTuple):
    """What exceeds an extent."""

    findings: list[int]
    """Indexes of the findings that contain it, or may do so."""
    text: str

    def describe(self, label: str) -> str:
        """Return it as a sentence that starts with a label."""
        return f"{label}: {self.text}."


def measure(findings: Collection[Measured]) -> Extent:
    """Return the extent of the findings of a resource."""
    amounts = [each.amount for each in findings if each.amount is not UNSET]
    items = frozenset(item for each in findings for item in each.items or ())
    return Extent(items, sum(not each.items for each in findings), max(amounts, default=None))


def has_fields(findings: Iterable[Measured]) -> bool:
    """Return whether findings can be compared without their messages. This requires `items` or `amount`."""
    return any(each.items is not UNSET or each.amount is not UNSET for each in findings)


def has_bounds(entry: DeclaredWaiver | KnownFailure) -> bool:
    """Return whether a waiver or baseline entry has `items`, `count` or `amount`."""
    return entry.items is not UNSET or entry.count is not UNSET or entry.amount is not UNSET


def accepted_by(entry: DeclaredWaiver | KnownFailure) -> Extent:
    """Return what a waiver or baseline entry accepts. Without bounds, these are the findings that have neither items
    nor an amount."""
    if not has_bounds(entry):
        return Extent(others=sys.maxsize)
    others = int(entry.amount is not UNSET and not entry.items) if entry.count is UNSET else entry.count
    return Extent(frozenset(entry.items or ()), others, None if entry.amount is UNSET else entry.amount)


def find_excess(accepted: Extent, findings: Sequence[Measured]) -> Excess | None:
    """Return what the findings of a resource have beyond an extent, None if they are not worse."""
    found = measure(findings)
    items, others, amount = _find_growth(accepted, found)
    texts = [shorten_list([f"`{name}`" for name in _shorten_items(items, accepted)], 4)] if items else []
    if others:
        texts.append(plural(others, "further finding"))
    if amount:
        instead = "" if accepted.amount is None else f" instead of {accepted.amount:g}"
        texts.append(f"an amount of {found.amount:g}{instead}")
    indexes = [
        index
        for index, each in enumerate(findings)
        if (not items.isdisjoint(each.items) if each.items else others) or (amount and each.amount == found.amount)
    ]
    return Excess(indexes, "; ".join(texts)) if texts else None


def _shorten_items(items: Collection[str], accepted: Extent) -> list[str]:
    """Return the new items. One name stands for its several parts, if none of them is accepted."""
    parts = Counter(item.partition(PART)[0] for item in items)
    whole = {name for name, count in parts.items() if count > 1} - {item.partition(PART)[0] for item in accepted.items}
    return sorted(whole | {item for item in items if item.partition(PART)[0] not in whole})


def exceeds(found: Extent, accepted: Extent) -> bool:
    """Return whether one extent is worse than another."""
    return any(_find_growth(accepted, found))


def _find_growth(accepted: Extent, found: Extent) -> tuple[set[str], int, bool]:
    """Return the new items, the number of further findings without items, and whether the amount is higher."""
    listed = accepted.items.union(map(restate_item, accepted.items))
    items = {item for item in found.items if not is_listed(item, listed)}
    is_higher = found.amount is not None and (accepted.amount is None or not found.amount <= accepted.amount)
    return items - set(_match_unnamed(items, found, accepted)), max(found.others - accepted.others, 0), is_higher


def is_listed(item: str, accepted: Collection[str]) -> bool:
    """Return whether an item is accepted, also as a part of another one."""
    parts = item.split(PART)
    if parts[-1] == HIDDEN_MODE:
        return item in accepted
    return any(PART.join(parts[: end + 1]) in accepted for end in range(len(parts)))


def _match_unnamed(items: set[str], found: Extent, accepted: Extent) -> Iterator[str]:
    """Yield the items of each actor that has only a number, and can be an accepted actor that was not found."""
    actors = {actor for item in found.items for actor in _ACTOR.findall(item)} if items else set()
    missing = {actor for item in accepted.items for actor in _ACTOR.findall(item)} - actors if actors else set()
    for actor in sorted(actor for actor in actors if actor.partition(" ")[2].isdigit()):
        own = [item for item in items if actor in _ACTOR.findall(item)]
        for name in sorted(missing) if own else ():
            is_same_type = name.split()[0] == actor.split()[0] and not name.partition(" ")[2].isdigit()
            if is_same_type and all(is_listed(item.replace(actor, name), accepted.items) for item in own):
                missing.remove(name)
                yield from own
                break
