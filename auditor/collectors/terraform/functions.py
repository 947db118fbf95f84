"""The functions of Terraform that build and read collections. The elements can be unknown, but not the collections."""
# upstream: hashicorp/terraform internal/lang/functions.go, up to 1.13

import itertools
import math
from typing import Any

MAX_ELEMENTS = 1000


class UnsupportedArguments(Exception):
    """The result of a function cannot be calculated from its arguments."""


def call_collection_function(name: str, arguments: list[Any]) -> Any:
    """Return the result of a function. Raises UnsupportedArguments, also for other functions."""
    try:
        return _FUNCTIONS[name](*arguments)
    except LookupError, TypeError, ValueError, ZeroDivisionError:
        raise UnsupportedArguments from None


def _list(value: Any) -> list[Any]:
    if not isinstance(value, list):
        raise TypeError
    return value


def _map(value: Any) -> dict[str, Any]:
    if not isinstance(value, dict) or any("${" in key for key in value):
        raise TypeError
    return value


def _texts(value: Any) -> list[str]:
    if not all(isinstance(element, str) and "${" not in element for element in _list(value)):
        raise TypeError
    return _list(value)


def _coalesce(*values: Any) -> Any:
    return [value for value in values if value is not None and value != ""][0]  # noqa: RUF015 - IndexError without one


def _distinct(*lists: Any) -> list[Any]:
    result: list[Any] = []
    for element in itertools.chain(*map(_list, lists)):
        result += [] if element in result else [element]
        if len(result) > MAX_ELEMENTS:
            raise ValueError
    return result


def _format_list(form: str, *arguments: Any) -> list[str]:
    size = max(len(argument) for argument in arguments if isinstance(argument, list))
    if not isinstance(form, str) or form.count("%") != form.count("%s"):
        raise ValueError
    columns = [_texts(argument if isinstance(argument, list) else [argument] * size) for argument in arguments]
    if sum(len(text) for column in columns for text in column) + size * len(form) > MAX_ELEMENTS**2:
        raise ValueError
    return [form % row for row in zip(*columns, strict=True)]


def _lookup(entries: Any, key: Any, *default: Any) -> Any:
    return entries[key] if _texts([key])[0] in _map(entries) else default[0]


def _product(*lists: Any) -> list[list[Any]]:
    if math.prod(len(_list(elements)) for elements in lists) > MAX_ELEMENTS:
        raise ValueError
    return [list(row) for row in itertools.product(*lists)]


def _split(separator: Any, text: Any) -> list[str]:
    separator, text = _texts([separator, text])
    return list(text.split(separator))


_FUNCTIONS: dict[str, Any] = {  # with `Callable[..., Any]`, mypy 2.5 rejects the lambdas
    "coalesce": _coalesce,
    "compact": lambda elements: [
        text for text in _texts([item for item in _list(elements) if item is not None]) if text
    ],
    "contains": lambda elements, value: _texts([value])[0] in _texts(elements),
    "distinct": _distinct,
    "element": lambda elements, index: _list(elements)[index % len(elements)],
    "formatlist": _format_list,
    "keys": lambda entries: sorted(_map(entries)),
    "lookup": _lookup,
    "setproduct": _product,
    "setunion": _distinct,
    "sort": lambda elements: sorted(_texts(elements)),
    "split": _split,
    "values": lambda entries: [entries[key] for key in sorted(_map(entries))],
    "zipmap": lambda keys, values: dict(zip(_texts(keys), _list(values), strict=True)),
}
