"""One cache for results that depend only on the content of files, such as parsed YAML and rendered charts.

Discovery, the collectors and the two sides of a comparison share it.
"""

import copy
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

from auditor.readers.text.text_cache import SizedCache, create_cache

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the results."""
_ENTRY_BYTES = 300
"""Memory for an entry without its texts."""


_active: ContextVar[SizedCache | None] = ContextVar("cache", default=None)


@contextmanager
def share_caches(limit: int = MAX_BYTES) -> Iterator[None]:
    """Keep the results of `remember` within the context, up to `limit` bytes."""
    token = _active.set(create_cache(limit))
    try:
        yield
    finally:
        _active.reset(token)


def keep(key: tuple[Hashable, ...], result: object, size: int) -> None:
    """Keep a result of `size` bytes for `take`. It can exceed the limit, because computing it again would need the same
    memory."""
    if (cache := _active.get()) is not None:
        # A larger result counts as half of the limit, so that it does not displace all others.
        cache[key] = result, min(size, int(cache.maxsize) // 2)


def take(key: tuple[Hashable, ...]) -> Any:
    """Remove a result and return it, so that the caller can modify it. Return None if there is none."""
    cache = _active.get()
    return cache.pop(key)[0] if cache is not None and key in cache else None


def contains(key: tuple[Hashable, ...]) -> bool:
    """Return whether `remember` has a result for a key."""
    return (cache := _active.get()) is not None and key in cache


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
    if (entry := cache.get(key)) is not None:
        if isinstance(entry[0], Exception):
            raise copy.copy(entry[0])
        result: T = entry[0]
        return result
    size = _ENTRY_BYTES + sum(len(part) for part in key if isinstance(part, str | bytes))
    try:
        result = compute()
    except Exception as error:
        if is_final(error):
            _add_if_small(cache, key, copy.copy(error), size)  # the copy has no traceback
        raise
    _add_if_small(cache, key, result, size + measure(result))
    return result


def _add_if_small(cache: SizedCache, key: Hashable, result: object, size: int) -> None:
    if size <= cache.maxsize / 2:
        cache[key] = result, size
