"""Cache the results of functions that parse a text, because jobs and repositories repeat the same texts."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


class _Results(dict[str, T]):
    """The results of a function by text. Reading a known one runs no Python code."""

    def __init__(self, function: Callable[[str], T], entries: int, length: int) -> None:
        self._function, self._entries, self._length = function, entries, length

    def __missing__(self, text: str) -> T:
        if len(text) > self._length:
            return self._function(text)
        if len(self) >= self._entries:
            self.clear()
        text = str(text)  # the attributes of a subclass must not reach other callers
        result = self[text] = self._function(text)
        return result


def cache_short_texts(function: Callable[[str], T], *, entries: int, length: int) -> Callable[[str], T]:
    """Return a function that keeps the latest results for texts up to a length. Do not modify the results."""
    return _Results(function, entries, length).__getitem__
