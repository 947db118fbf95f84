"""Apply subscripts and operators such as `${NAME%pattern}` to the value of a variable."""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase, translate

from auditor.readers.shell.state import MAX_VALUE
from auditor.readers.shell.tree import REPLACEMENT
from auditor.readers.text.references import mask_references

_RANGE = re.compile(r" *+(-?\d{1,4})? *+(?:: *(-?\d{1,4}) *)?")
_INDEX = re.compile(r"-?\d{1,4}")
_UNSUPPORTED = re.compile(r"[$\\(]|\[:")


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
    if index in {"@", "*"} or not isinstance(value, Array):
        return value if index in {"@", "*", "0"} else None
    if _INDEX.fullmatch(index) and int(index) < 0:
        index = str(len(value.elements) + int(index))
    return value.elements.get(index) if value.is_exact or index == "0" else None


def transform(value: str, operator: str, argument: str) -> str | None:
    """Return a value after an operator, None if the result is unknown."""
    if isinstance(value, Array):
        return _transform_array(value, operator, argument)
    pattern, _, replacement = argument.replace("[^", "[!").partition(REPLACEMENT)
    if len(value) > 256 or len(pattern) > 64 or _UNSUPPORTED.search(pattern):
        return None
    if "$" in value and (operator[0] not in "#%/" or set(pattern) & set("*?[{})")):
        return None
    if operator in {"#", "##", "%", "%%"}:
        return _trim(value, operator, pattern)
    if operator in {"/", "//"}:
        return _replace(value, pattern, replacement, count=int(operator == "/"))
    if operator in {",", ",,", "^", "^^"} and not pattern:
        end = 1 if len(operator) == 1 else len(value)
        return (value[:end].lower() if "," in operator else value[:end].upper()) + value[end:]
    if operator == ":" and (part := _read_range(argument, len(value))):
        return value[part]
    return str(len(value)) if operator == "length" else None


def _transform_array(array: Array, operator: str, argument: str) -> str | None:
    texts = list(array.elements.values())
    if operator == ":":
        part = _read_range(argument, len(texts))
        return create_array(texts[part]) if part else None
    if operator in {"length", "indirect"}:
        result = str(len(texts)) if operator == "length" else create_array(list(array.elements))
        return result if array.is_exact else None
    results = [each for text in texts[:100] if (each := transform(text, operator, argument)) is not None]
    return create_array(results) if len(results) == len(texts) else None


def _read_range(text: str, size: int) -> slice | None:
    if (match := _RANGE.fullmatch(text)) is None:
        return None
    start, length = int(match[1] or 0), int(match[2] or size)
    start += size if start < 0 else 0
    return slice(start, length if length < 0 else start + length) if start >= 0 else slice(0)


def _trim(value: str, operator: str, pattern: str) -> str:
    ends = range(len(value) + 1)
    order = ends if operator in {"#", "%%"} else reversed(ends)
    if operator[0] == "#":
        return next((value[end:] for end in order if fnmatchcase(value[:end], pattern)), value)
    return next((value[:end] for end in order if fnmatchcase(value[end:], pattern)), value)


def _replace(value: str, pattern: str, replacement: str, *, count: int) -> str | None:
    """Replace a pattern outside of references."""
    if not pattern or pattern.count("*") > 1 or set(replacement) & set("&\\"):
        return None
    anchor = pattern[0] if count and pattern[0] in "#%" else ""
    regex = "^" * (anchor == "#") + translate(pattern.removeprefix(anchor))[: None if anchor == "%" else -2]
    matches = [each for each in re.finditer(regex, mask_references(value)) if value.startswith(each[0], each.start())]
    if len(matches) * len(replacement) > MAX_VALUE:
        return None
    for match in reversed([each for each in matches if each[0] or anchor][: count or None]):
        value = value[: match.start()] + replacement + value[match.end() :]
    return value
