"""Cache the results of functions of texts, because jobs and repositories repeat names, expressions and scripts.

Use the decorators at the top level of a module. Their functions share one limit in bytes. For results of whole files,
which are only needed during one audit, see `memo`.
"""

import functools
import sys
from collections.abc import Callable, Hashable
from operator import itemgetter
from threading import Lock
from typing import Any, cast

from cachetools import LRUCache, cached

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the arguments and results of all functions."""
_ENTRY_BYTES = 400
"""Memory for an entry without its texts."""
_PLAIN_BYTES, _TREE_BYTES = 3, 30
"""Memory for each character of an argument, if the result is a plain value or a syntax tree."""

type SizedCache = LRUCache[Hashable, tuple[Any, int]]


def create_cache(limit: int) -> SizedCache:
    """Return a cache for `limit` bytes. Each value is a result with its size, which must not exceed the limit."""
    return LRUCache(limit, getsizeof=itemgetter(1))


class SharedLimit:
    """Empties all of its caches when they are full together. A hit in `functools.cache` is much cheaper than one in a
    cache that keeps an order of use, and few audits reach the limit."""

    def __init__(self, limit: int) -> None:
        self.limit, self.size = limit, 0
        self._clearers: list[Callable[[], None]] = []

    def cache[T](self, function: Callable[..., T]) -> Callable[..., T]:
        """Cache a function, which must call `reserve` for each result."""
        cached_function = functools.cache(function)
        self._clearers.append(cached_function.cache_clear)
        return cached_function

    def reserve(self, size: int) -> None:
        """Make room for a result of `size` bytes."""
        if self.size + size > self.limit:
            self.clear()
        self.size += size

    def clear(self) -> None:
        """Remove all results."""
        self.size = 0
        for clear_one in self._clearers:
            clear_one()


shared = SharedLimit(MAX_BYTES)


def cache_by_text[T](function: Callable[[str], T], character_bytes: int = _PLAIN_BYTES) -> Callable[[str], T]:
    """Cache a function of one text. Do not modify its results."""

    @shared.cache
    def compute(text: str) -> T:
        result = function(text)
        shared.reserve(_ENTRY_BYTES + character_bytes * len(text))
        return result

    return lambda text: compute(str(text))  # the attributes of a subclass must not reach other callers


def cache_syntax_trees[T](parse: Callable[[str], T]) -> Callable[[str], T]:
    """Like `cache_by_text`, for results that are much larger than their text."""
    return cache_by_text(parse, _TREE_BYTES)


def cache_by_arguments[Function: Callable[..., object]](function: Function) -> Function:
    """Like `cache_by_text`, for several arguments. `_measure` must cover the arguments and the result."""

    def compute(*arguments: Any, **named: Any) -> object:
        result = function(*arguments, **named)
        shared.reserve(_ENTRY_BYTES + _measure((*arguments, *named.values(), result)))
        return result

    return cast("Function", shared.cache(compute))


def cache_separately[K, T](function: Callable[[K], T], *, mebibytes: int = 2) -> Callable[[K], T]:
    """Cache a function with its own limit, until the returned function is freed. `repr` must show a whole result."""
    limit = mebibytes * 1024 * 1024

    @cached(create_cache(limit), key=lambda key: key, lock=Lock())
    def compute(key: K) -> tuple[T, int]:
        result = function(key)
        return result, min(_ENTRY_BYTES + _measure(key) + 2 * len(repr(result)), limit)

    return lambda key: compute(key)[0]


def _measure(value: object) -> int:
    """Return the bytes of a value. It includes the items of tuples, sets and dictionaries, but no attributes."""
    value = tuple(value.items()) if isinstance(value, dict) else value
    return sys.getsizeof(value) + (sum(map(_measure, value)) if isinstance(value, tuple | set | frozenset) else 0)
