"""One cache for results that depend only on the content of files, such as parsed YAML and rendered charts.

Discovery, the collectors and the two sides of a comparison share it.
"""

import copy
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the results."""
_ENTRY_BYTES = 300
"""Memory for an entry without its texts."""


class _Cache:
    """Results by key. If it is full, the newest quarter is removed: files are read several times in the same order, so
    the oldest results are needed first. Parsed YAML is removed before other results, because it saves the least time
    for its size."""

    def __init__(self, limit: int) -> None:
        self.entries: dict[tuple[Hashable, ...], tuple[Any, int]] = {}
        self.oversized: dict[Hashable, Any] = {}
        """The last result of `keep` that had no room."""
        self._limit, self._size = limit, 0

    def has_room(self, size: int) -> bool:
        return size <= self._limit // 2

    def add(self, key: tuple[Hashable, ...], result: object, size: int) -> None:
        if not self.has_room(size):
            return
        if self._size + size > self._limit:
            keys = sorted(self.entries, key=lambda each: each[0] == "yaml")
            while self._size + size > self._limit * 3 // 4:
                self._size -= self.entries.pop(keys.pop())[1]
        self.entries[key] = result, size
        self._size += size

    def remove(self, key: tuple[Hashable, ...]) -> Any:
        result, size = self.entries.pop(key, (self.oversized.pop(key, None), 0))
        self._size -= size
        return result


_active: ContextVar[_Cache | None] = ContextVar("cache", default=None)


@contextmanager
def share_caches(limit: int = MAX_BYTES) -> Iterator[None]:
    """Keep the results of `remember` within the context, up to `limit` bytes."""
    token = _active.set(_Cache(limit))
    try:
        yield
    finally:
        _active.reset(token)


def keep(key: tuple[Hashable, ...], result: object, size: int) -> None:
    """Keep a result of `size` bytes for `take`. One result can exceed the limit, because computing it again would need
    the same memory."""
    if (cache := _active.get()) is None:
        return
    if cache.has_room(size):
        cache.add(key, result, size)
    else:
        cache.oversized = {key: result}


def take(key: tuple[Hashable, ...]) -> Any:
    """Remove a result and return it, so that the caller can modify it. Return None if there is none."""
    return cache.remove(key) if (cache := _active.get()) is not None else None


def contains(key: tuple[Hashable, ...]) -> bool:
    """Return whether `remember` has a result for a key."""
    return (cache := _active.get()) is not None and key in cache.entries


def remember[T](
    key: tuple[Hashable, ...],
    compute: Callable[[], T],
    measure: Callable[[T], int],
    is_final: Callable[[Exception], bool] = lambda _: False,
) -> T:
    """Return the result of `compute`, or the earlier one for the same key. Do not modify it.

    `key`: a name, and all inputs. `measure`: returns the bytes of a result, without the texts in the key. `is_final`:
    returns whether an error would occur again, so that it is also kept.
    """
    cache = _active.get()
    if cache is None:
        return compute()
    if (entry := cache.entries.get(key)) is not None:
        if isinstance(entry[0], Exception):
            raise copy.copy(entry[0])
        result: T = entry[0]
        return result
    size = _ENTRY_BYTES + sum(len(part) for part in key if isinstance(part, str | bytes))
    try:
        result = compute()
    except Exception as error:
        if is_final(error):
            cache.add(key, copy.copy(error), size)  # the copy has no traceback
        raise
    cache.add(key, result, size + measure(result))
    return result
