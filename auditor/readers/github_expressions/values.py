"""The possible values of an expression."""

import math
from collections.abc import Iterable

from msgspec import Struct

MAX_OPTIONS = 64


class Prefix(Struct, frozen=True):
    """A string of which only the beginning is known. `Prefix("")` is any string."""

    text: str
    tests: tuple[tuple[str, str, bool], ...] = ()
    """Tests whose result is known: `==` or a function such as `contains`, the other text in lowercase, and the result."""


class Anything(Struct, frozen=True):
    """Any value of any type."""


ANYTHING = Anything()

Value = None | bool | float | str | list["Member"] | dict[str, "Member"] | Prefix | Anything
"""A value that is known, partially known or unknown. Lists and dictionaries may contain partially known values."""


class Values(Struct, frozen=True):
    """All possible values of an expression."""

    options: tuple[Value, ...]
    """At most 64 different values. `(ANYTHING,)` if there are more, or if the value is unknown."""

    @property
    def texts(self) -> tuple[str, ...] | None:
        """Return all values as GitHub prints them. None if any value is not fully known, or is no scalar."""
        if len(self.options) == 1 and not isinstance(self.options[0], (list, dict)):
            return (text,) if isinstance(text := to_text(self.options[0]), str) else None
        texts = [to_text(option) for option in self.options if not isinstance(option, (list, dict))]
        known_texts = tuple(text for text in texts if isinstance(text, str))
        return tuple(dict.fromkeys(known_texts)) if len(known_texts) == len(self.options) else None

    def can_be(self, truth: bool) -> bool:
        """Return whether the value can be truthy (`can_be(True)`) or falsy (`can_be(False)`)."""
        return any(truth in get_truth(option) for option in self.options)


Member = Value | Values
"""An element of a list or dictionary. `Values` stands for one of several values, such as the result of a job."""

UNKNOWN = Values((ANYTHING,))
ANY_TEXT = Values((Prefix(""),))
_NOT_EMPTY = ("==", "", False)
NONEMPTY_TEXT = Values((Prefix("", (_NOT_EMPTY,)),))


def known(*values: Value) -> Values:
    """Return the set of the given values. Without values, the result is unknown."""
    return Values(values) if len(values) == 1 else combine(values) if values else UNKNOWN


def combine(values: Iterable[Value]) -> Values:
    """Return the set of the given values without duplicates."""
    values = tuple(values)
    if len(values) == 1:
        return Values(values)
    options: dict[object, Value] = {}
    for value in values:
        if isinstance(value, Anything):
            return UNKNOWN
        options.setdefault((type(value), value) if isinstance(value, (bool, str)) else _identify(value), value)
        if len(options) > MAX_OPTIONS:
            return UNKNOWN
    return Values(tuple(options.values()))


def _identify(value: Value) -> object:
    """Return a key that is equal for equal values. Lists and dictionaries are equal only to themselves, as on GitHub."""
    if isinstance(value, (list, dict)):
        return id(value)
    if isinstance(value, float) and math.isnan(value):
        return "number", "NaN"
    return "number" if isinstance(value, (int, float)) and not isinstance(value, bool) else type(value), value


def is_known(member: Member) -> bool:
    """Return whether a value, and each value in it, is fully known."""
    if isinstance(member, list):
        return all(map(is_known, member))
    if isinstance(member, dict):
        return all(map(is_known, member.values()))
    return not isinstance(member, (Prefix, Anything, Values))


Truth = frozenset[bool]
"""The possible results of a test."""
TRUE: Truth = frozenset({True})
FALSE: Truth = frozenset({False})
EITHER: Truth = frozenset({True, False})


def get_truth(value: Value) -> Truth:
    """Return whether a value is truthy. Empty strings, 0, NaN and null are falsy; empty lists and `'false'` are truthy."""
    if isinstance(value, (bool, str)):
        return TRUE if value else FALSE
    if isinstance(value, Anything):
        return EITHER
    if isinstance(value, Prefix):
        return TRUE if value.text or _NOT_EMPTY in value.tests else EITHER
    if isinstance(value, (list, dict)):
        return TRUE
    return TRUE if value and value == value else FALSE  # noqa: PLR0124 (NaN is different from itself)


def to_text(value: Value) -> str | Prefix:
    """Convert a value to a string as GitHub does."""
    if isinstance(value, (str, Prefix)):
        return value
    if isinstance(value, Anything):
        return Prefix("")
    if value is None:
        return ""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, (list, dict)):
        return "Array" if isinstance(value, list) else "Object"
    if math.isinf(value) or math.isnan(value):
        return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"
    return format(value or 0.0, ".15G")
