"""How many of the requests in question meet a condition: none, some or all.

If evidence is missing, this is a range from the least to the most. A rule protects only what it always matches. An
exemption admits what it sometimes matches.
"""

from collections.abc import Callable, Iterable

from msgspec import Struct

from auditor.model.place import At

NEVER, SOMETIMES, ALWAYS = 0, 1, 2


class Reason(Struct, frozen=True):
    """A clause that says why a condition is not met by all requests, with its location."""

    text: str
    at: At
    other_kind: bool = False
    """Whether the policy selects other kinds of objects."""
    other_namespace: bool = False
    """Whether the policy selects other namespaces."""
    partial: bool = False
    """Whether the rule is not meant to reject every object."""
    attestations_only: bool = False
    """Whether the rule verifies attestations, but no signature."""


class Applicability(Struct, frozen=True):
    """A range of NEVER, SOMETIMES and ALWAYS."""

    low: int
    high: int
    why: tuple[Reason, ...] = ()
    """Reasons why it is not ALWAYS."""
    doubts: tuple[str, ...] = ()
    """Missing evidence, if `low` and `high` differ."""

    @property
    def known(self) -> bool:
        return self.low == self.high

    @property
    def is_for_other_namespaces(self) -> bool:
        return self.high == NEVER and any(reason.other_namespace for reason in self.why)

    def combine(self, other: Applicability, select: Callable[[int, int], int]) -> Applicability:
        """Return the selected limits of two ranges, with the reasons and doubts of both."""
        low, high = select(self.low, other.low), select(self.high, other.high)
        return Applicability(low, high, self.why + other.why, self.doubts + other.doubts)


YES = Applicability(ALWAYS, ALWAYS)
NO = Applicability(NEVER, NEVER)


def never(text: str, at: At, *, other_kind: bool = False, other_namespace: bool = False) -> Applicability:
    return Applicability(NEVER, NEVER, (Reason(text, at, other_kind=other_kind, other_namespace=other_namespace),))


def sometimes(text: str, at: At, *, partial: bool = False) -> Applicability:
    return Applicability(SOMETIMES, SOMETIMES, (Reason(text, at, partial=partial),))


def uncertain(doubt: str) -> Applicability:
    """Return the whole range, because evidence is missing."""
    return Applicability(NEVER, ALWAYS, (), (doubt,))


def all_of(extents: Iterable[Applicability]) -> Applicability:
    """Return how many requests meet all conditions. ALWAYS if there are no conditions."""
    result = YES
    for extent in extents:
        result = result.combine(extent, min)
    return result


def any_of(extents: Iterable[Applicability]) -> Applicability:
    """Return how many requests meet at least one condition. NEVER if there are no conditions. Two conditions with
    SOMETIMES never add up to ALWAYS."""
    result = NO
    for extent in extents:
        result = result.combine(extent, max)
    if result.low == ALWAYS:
        return YES
    return result


def with_doubt(extent: Applicability, doubt: str) -> Applicability:
    """Return the range for a condition of an object. If `doubt` says why the cluster may not have the object, the range
    starts at NEVER."""
    return Applicability(NEVER, extent.high, extent.why, (doubt, *extent.doubts)) if doubt else extent


def none_of(extent: Applicability, text: str, at: At) -> Applicability:
    """Return how many requests do not meet a condition. `text`: the reason for those that do."""
    low, high = ALWAYS - extent.high, ALWAYS - extent.low
    if low == ALWAYS:
        return YES
    return Applicability(low, high, (Reason(text, at),), extent.doubts)
