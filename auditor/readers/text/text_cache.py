"""Cache the results of functions of texts, because jobs and repositories repeat names, expressions and scripts.

Use the decorators at the top level of a module. Their functions share one limit in bytes. Reading a known result runs no
Python code. For results of whole files, which are only needed during one audit, see `memo`.
"""

import functools
import sys
from collections.abc import Callable
from typing import Any, TypeVar, cast

K = TypeVar("K")
T = TypeVar("T")

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the arguments and results of all functions."""
_ENTRY_BYTES = 250
"""Memory for an entry without its texts."""
_PLAIN_BYTES, _TREE_BYTES = 3, 30
"""Memory for each character of an argument, if the result is a plain value or a syntax tree."""


class _Memory:
    """All caches and their bytes. They are emptied together, so that outdated results leave room for current ones."""

    def __init__(self) -> None:
        self.clearers: list[Callable[[], None]] = []
        self._size = 0

    def reserve(self, size: int) -> None:
        """Make room for an entry. An entry above the limit stays until the next one."""
        if self._size + size > MAX_BYTES:
            self.clear()
        self._size += size

    def clear(self) -> None:
        """Remove all results."""
        self._size = 0
        for clear in self.clearers:
            clear()


_memory = _Memory()
clear_caches = _memory.clear
"""For tests that replace a function on which cached results depend."""


class _Results(dict[str, T]):
    """The results of a function by text."""

    def __init__(self, function: Callable[[str], T], character_bytes: int) -> None:
        self._function, self._character_bytes = function, character_bytes
        _memory.clearers.append(self.clear)

    def __missing__(self, text: str) -> T:
        text = str(text)  # the attributes of a subclass must not reach other callers
        result = self._function(text)
        _memory.reserve(_ENTRY_BYTES + self._character_bytes * len(text))
        self[text] = result
        return result


def cache_by_text[T](function: Callable[[str], T]) -> Callable[[str], T]:
    """Cache a function of one text. Do not modify its results."""
    return _Results(function, _PLAIN_BYTES).__getitem__


def cache_syntax_trees[T](parse: Callable[[str], T]) -> Callable[[str], T]:
    """Like `cache_by_text`, for results that are much larger than their text."""
    return _Results(parse, _TREE_BYTES).__getitem__


def cache_by_arguments[Function: Callable[..., object]](function: Function) -> Function:
    """Like `cache_by_text`, for several arguments. `_measure` must cover the arguments and the result."""

    @functools.cache
    def cached(*arguments: Any, **named: Any) -> object:
        result = function(*arguments, **named)
        _memory.reserve(_ENTRY_BYTES + _measure((*arguments, *named.values(), result)))
        return result

    _memory.clearers.append(cached.cache_clear)
    return cast("Function", cached)


class _SeparateResults(dict[K, T]):
    """The results of a function by argument. They are removed together if another one would exceed the limit."""

    def __init__(self, function: Callable[[K], T], limit: int) -> None:
        self._function, self._limit, self._size = function, limit, 0

    def __missing__(self, key: K) -> T:
        result = self._function(key)
        size = sum(map(sys.getsizeof, key if isinstance(key, tuple) else (key,)), _ENTRY_BYTES + 2 * len(repr(result)))
        self._size += size
        if self._size > self._limit:
            self.clear()
            self._size = size
        return self.setdefault(key, result)


def cache_separately[K, T](function: Callable[[K], T], *, mebibytes: int = 2) -> Callable[[K], T]:
    """Cache a function with its own limit, until the returned function is freed. `repr` must show a whole result."""
    return _SeparateResults(function, mebibytes * 1024 * 1024).__getitem__


def _measure(value: object) -> int:
    """Return the bytes of a value. It includes the items of tuples, sets and dictionaries, but no attributes."""
    value = tuple(value.items()) if isinstance(value, dict) else value
    return sys.getsizeof(value) + (sum(map(_measure, value)) if isinstance(value, tuple | set | frozenset) else 0)
