"""Convert and compare values as GitHub does. A test returns all results that are possible for partially known values."""

import re
from collections.abc import Callable

from auditor.readers.github_expressions.values import (
    EITHER,
    FALSE,
    TRUE,
    Anything,
    Member,
    Prefix,
    Truth,
    Value,
    Values,
)

_DECIMAL = re.compile(r"[-+]?(?:[0-9]++(?:\.[0-9]*+)?|\.[0-9]++)(?:[eE][-+]?[0-9]++)?")
_INTEGER = re.compile(r"0x(?P<hexadecimal>[0-9a-fA-F]+)|0o(?P<octal>[0-7]+)")
_MAY_BECOME_NUMBER = re.compile(r"\s*(?:[-+.0-9I]|$)")
_NAN = float("nan")


def to_number(value: Value) -> float:
    """Convert a known value to a number. Strings that contain no number, lists and dictionaries give NaN."""
    if isinstance(value, (int, float)):
        return float(value)
    if value is None:
        return 0.0
    if not isinstance(value, str):
        return _NAN
    text = value.strip()
    if not text:
        return 0.0
    if _DECIMAL.fullmatch(text):
        return float(text)
    if match := _INTEGER.fullmatch(text):
        number = int(match["hexadecimal"], 16) if match["hexadecimal"] else int(match["octal"], 8)
        return float(number - 2**32 if 2**31 <= number < 2**32 else number) if number < 2**32 else _NAN
    return float(text) if text.removeprefix("+").removeprefix("-") == "Infinity" else _NAN


def fold_case(text: str) -> str:
    """Return the text in a form that is equal for texts that differ only in case.

    Each character is converted alone: `ß` differs from `SS`.
    """
    return text.upper() if text.isascii() else "".join(map(_fold_character, text))


def _fold_character(character: str) -> str:
    upper = character.upper()
    return upper if len(upper) == 1 and character.isascii() == upper.isascii() else character


def equals(left: Value, right: Value) -> Truth:
    """Return whether `left == right` is possible, and whether it can be false."""
    if isinstance(left, Anything) or isinstance(right, Anything):
        return EITHER
    if isinstance(right, Prefix):
        left, right = right, left
    if isinstance(left, Prefix):
        return _equals_prefix(left, right)
    if isinstance(left, (list, dict)) or isinstance(right, (list, dict)):
        return TRUE if left is right else FALSE
    if isinstance(left, str) and isinstance(right, str):
        return TRUE if fold_case(left) == fold_case(right) else FALSE
    return TRUE if to_number(left) == to_number(right) else FALSE


def _equals_prefix(left: Prefix, right: Value) -> Truth:
    if isinstance(right, (str, Prefix)):
        return EITHER if overlap(left, right) else FALSE
    if isinstance(right, (list, dict)) or not _MAY_BECOME_NUMBER.match(left.text):
        return FALSE
    return EITHER


def get_known_text(text: str | Prefix) -> str:
    """Return the part of a string that is known."""
    return text.text if isinstance(text, Prefix) else text


def overlap(left: str | Prefix, right: str | Prefix) -> bool:
    """Return whether two strings can be equal."""
    texts = [fold_case(get_known_text(side)) for side in (left, right)]
    return (
        texts[0] == texts[1]
        or (isinstance(right, Prefix) and texts[0].startswith(texts[1]))
        or (isinstance(left, Prefix) and texts[1].startswith(texts[0]))
    )


def is_less(left: Value, right: Value) -> Truth:
    """Return whether `left < right` is possible, and whether it can be false."""
    if isinstance(left, (Anything, Prefix)) or isinstance(right, (Anything, Prefix)):
        return EITHER
    if isinstance(left, str) and isinstance(right, str):
        return TRUE if fold_case(left) < fold_case(right) else FALSE
    return TRUE if to_number(left) < to_number(right) else FALSE


def get_options(member: Member) -> tuple[Value, ...]:
    """Return the possible values of an element of a list or dictionary."""
    return member.options if isinstance(member, Values) else (member,)


def _negate(test: Callable[[Value, Value], Truth]) -> Callable[[Value, Value], Truth]:
    return lambda left, right: frozenset(not truth for truth in test(left, right))


def _is_greater(left: Value, right: Value) -> Truth:
    return is_less(right, left)


def _or_equals(test: Callable[[Value, Value], Truth]) -> Callable[[Value, Value], Truth]:
    return lambda left, right: frozenset(
        is_equal or truth for is_equal in equals(left, right) for truth in test(left, right)
    )


COMPARISONS: dict[str, Callable[[Value, Value], Truth]] = {
    "==": equals,
    "!=": _negate(equals),
    "<": is_less,
    "<=": _or_equals(is_less),
    ">": _is_greater,
    ">=": _or_equals(_is_greater),
}
