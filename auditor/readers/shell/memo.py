"""Reuse the evaluation of a script or Makefile while everything that it has read is the same.

Events, matrix values and callers of a workflow repeat the same scripts, and most of them do not read what differs.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping
from functools import partial
from typing import Any, TypeVar, cast

from msgspec import Struct

MAX_SIZE = 30_000
"""Size of all results that are kept, in recorded commands. One needs about 3 KB."""
MAX_RESULTS = 64
"""Results for one key."""
T = TypeVar("T")
Readers = Mapping[str, Callable[[str], Any]]
"""Functions that return a file, a variable or another value by its name."""
_Reads = dict[tuple[str, str], object]


class Memo(Struct):
    """The results for one repository."""

    _results: dict[Hashable, list[tuple[_Reads, object]]] = {}
    _size: int = 0

    def evaluate(self, key: Hashable, readers: Readers, compute: Callable[[Readers], tuple[T, int]]) -> T:
        """Return the result of `compute`, which also returns its size. Do not modify the result.

        It may depend only on `key`, and on the values that `compute` gets from the readers that it receives.
        """
        for earlier, kept in self._results.get(key, ()):
            if all(readers[reader](name) == value for (reader, name), value in earlier.items()):
                return cast("T", kept)
        reads = _Reads()

        def read(reader: str, name: str) -> object:
            if (reader, name) not in reads:
                reads[reader, name] = readers[reader](name)
            return reads[reader, name]

        result, size = compute({reader: partial(read, reader) for reader in readers})
        if self._size + size > MAX_SIZE:
            self._results, self._size = {}, 0
        self._results[key] = [(reads, result), *self._results.get(key, ())][:MAX_RESULTS]
        self._size += size + 1
        return result
