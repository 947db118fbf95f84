"""Cache the results of functions that parse a text, because jobs and repositories repeat the same texts."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import TypeVar

T = TypeVar("T")


def cache_short_texts(function: Callable[[str], T], *, entries: int, length: int) -> Callable[[str], T]:
    """Return a function that keeps the latest results for texts up to a length. Do not modify the results."""
    cached = lru_cache(entries)(function)
    return lambda text: cached(text) if len(text) <= length else function(text)
