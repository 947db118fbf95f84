"""Apply subscripts and operators such as `${NAME%pattern}` to the value of a variable.

A value can contain *references*, such as `${TAG}` or `$(date)`, which stand for unknown text. A result is None if it
depends on this text, or if the pattern is not supported.
"""

import re
from collections.abc import Callable, Iterable
from fnmatch import fnmatchcase, translate

from auditor.readers.shell.state import MAX_VALUE
from auditor.readers.shell.tree import REPLACEMENT
from auditor.readers.text.references import mask_references

_MAX_TEXT, _MAX_PATTERN, _MAX_ELEMENTS = 256, 64, 100
"""Limits for one operator. A pattern is compared with each prefix or suffix, so longer inputs could stall the audit."""
_RANGE = re.compile(r" *+(-?\d{1,4})? *+(?:: *(-?\d{1,4}) *)?")
"""The argument in `${NAME:OFFSET:LENGTH}`."""
_INDEX = re.compile(r"-?\d{1,4}")
_UNSUPPORTED = re.compile(r"[$\\(]|\[:")
"""Parts of patterns that `fnmatch` reads differently: variables, escapes, `@(a|b)` and `[[:digit:]]`."""
_ANCHORS = {"": "{}", "#": "^{}", "%": r"{}\z"}
"""The first character of a pattern in `${NAME/pattern/text}` -> the regular expression that places the match."""
_CHANGES_CASE: dict[str, Callable[[str], str]] = {
    ",": lambda value: value[:1].lower() + value[1:],
    ",,": str.lower,
    "^": lambda value: value[:1].upper() + value[1:],
    "^^": str.upper,
}


class Array(str):
    """The elements of an array, separated by spaces."""

    __slots__ = ("elements", "is_exact")
    elements: dict[str, str]
    is_exact: bool
    """Whether the key of each element is known."""

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Array) and (self.elements, self.is_exact) == (other.elements, other.is_exact)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = str.__hash__


def create_array(elements: dict[str, str] | Iterable[str], *, is_exact: bool = True) -> Array:
    """Return an array. Elements without keys are numbered."""
    keyed = elements if isinstance(elements, dict) else {str(key): text for key, text in enumerate(elements)}
    array = Array(" ".join(keyed.values()))
    array.elements, array.is_exact = keyed, is_exact
    return array


def select(value: str, index: str) -> str | None:
    """Return `${NAME[index]}`, None if it is unknown."""
    if index in {"@", "*"}:
        return value
    if not isinstance(value, Array):  # Bash treats a text like an array with one element
        return value if index == "0" else None
    if _INDEX.fullmatch(index) and int(index) < 0:  # counted from the end
        index = str(len(value.elements) + int(index))
    return value.elements.get(index) if value.is_exact or index == "0" else None


def transform(value: str, operator: str, argument: str) -> str | None:
    """Return a value after an operator, None if the result is unknown."""
    if isinstance(value, Array):
        return _transform_array(value, operator, argument)
    # Bash accepts `[^a]` and `[!a]`, and `fnmatch` only the latter.
    pattern, _, replacement = argument.replace("[^", "[!").partition(REPLACEMENT)
    if not _has_known_result(value, operator, pattern):
        return None
    match operator:
        case "#" | "##" | "%" | "%%":
            return _trim(value, operator, pattern)
        case "/" | "//":
            return _replace(value, pattern, replacement, is_global=operator == "//")
        case ":" if part := _read_range(argument, len(value)):
            return value[part]
        case "length":
            return str(len(value))
    return _CHANGES_CASE[operator](value) if operator in _CHANGES_CASE and not pattern else None


def _has_known_result(value: str, operator: str, pattern: str) -> bool:
    if len(value) > _MAX_TEXT or len(pattern) > _MAX_PATTERN or _UNSUPPORTED.search(pattern):
        return False
    # Beside a reference, only literal text can be removed or replaced. A wildcard or bracket could match a part of it.
    is_literal_edit = operator.startswith(("#", "%", "/")) and set(pattern).isdisjoint("*?[{})")
    return "$" not in value or is_literal_edit


def _transform_array(array: Array, operator: str, argument: str) -> str | None:
    """Apply an operator to the list of elements, or else to each element."""
    texts = list(array.elements.values())
    match operator:
        case ":":
            return create_array(texts[part]) if (part := _read_range(argument, len(texts))) else None
        case "length":
            return str(len(texts)) if array.is_exact else None
        case "indirect":  # `${!NAME[@]}` lists the keys
            return create_array(list(array.elements)) if array.is_exact else None
    results = [each for text in texts[:_MAX_ELEMENTS] if (each := transform(text, operator, argument)) is not None]
    return create_array(results) if len(results) == len(texts) else None


def _read_range(text: str, size: int) -> slice | None:
    """Return the part that `OFFSET:LENGTH` selects. Negative numbers count from the end."""
    if (match := _RANGE.fullmatch(text)) is None:
        return None
    offset, length = int(match[1] or 0), int(match[2] or size)
    start = size + offset if offset < 0 else offset
    if start < 0:  # Bash selects nothing, but Python would select everything
        return slice(0)
    return slice(start, length if length < 0 else start + length)


def _trim(value: str, operator: str, pattern: str) -> str:
    """Remove the shortest matching prefix (`#`) or suffix (`%`). A doubled operator removes the longest."""
    cuts = range(len(value) + 1)
    order = cuts if operator in {"#", "%%"} else reversed(cuts)
    if operator[0] == "#":
        return next((value[cut:] for cut in order if fnmatchcase(value[:cut], pattern)), value)
    return next((value[:cut] for cut in order if fnmatchcase(value[cut:], pattern)), value)


def _replace(value: str, pattern: str, replacement: str, *, is_global: bool) -> str | None:
    """Replace the first or each match of a pattern outside of references."""
    # With several `*`, `fnmatch` does not find the longest match. The meaning of `&` depends on the version of Bash.
    if not pattern or pattern.count("*") > 1 or set(replacement) & set("&\\"):
        return None
    anchor = pattern[0] if not is_global and pattern[0] in _ANCHORS else ""
    regex = translate(pattern.removeprefix(anchor)).removesuffix(r"\z")
    found = re.finditer(_ANCHORS[anchor].format(regex), mask_references(value))
    matches = [match for match in found if value.startswith(match[0], match.start())]  # not those in the mask
    if len(matches) * len(replacement) > MAX_VALUE:
        return None
    matches = [match for match in matches if match[0] or anchor]  # only `/#` and `/%` insert at an empty match
    for match in reversed(matches if is_global else matches[:1]):
        value = value[: match.start()] + replacement + value[match.end() :]
    return value
