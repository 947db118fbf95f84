"""Reuse a result, such as the evaluation of a script, while everything that it has read is the same.

Events, matrix values and callers of a workflow repeat the same scripts, and most of them do not read what differs.
"""

from collections.abc import Callable, Hashable, Mapping
from functools import partial
from typing import Any, cast

from msgspec import Struct

from auditor.readers.text.text_cache import create_cache

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the results. They are not in the cache of `memo.py`, from which they would displace files."""
MAX_RESULTS = 64
"""Results for one key."""
_ENTRY_BYTES, _READ_BYTES = 1000, 300
type Readers = Mapping[str, Callable[[str], Any]]
"""Functions that return a file, a variable or another value by its name."""
_Reads = dict[tuple[str, str], object]


class _Entry(Struct, frozen=True):
    reads: _Reads
    result: object
    size: int


class Memo:
    """The results of one owner. If it is full, those that were not used for the longest time are removed."""

    def __init__(self, limit: int = MAX_BYTES) -> None:
        self._cache, self.limit = create_cache(limit), limit

    def evaluate[T](self, key: Hashable, readers: Readers, compute: Callable[[Readers], tuple[T, int]]) -> T:
        """Return the result of `compute`, which also returns its size in bytes. Do not modify the result.

        It may depend only on `key`, and on the values that `compute` gets from the readers that it receives.
        """
        entries, _ = self._cache.get(key, ([], 0))
        for entry in entries:
            if all(readers[reader](name) == value for (reader, name), value in entry.reads.items()):
                return cast("T", entry.result)
        reads = _Reads()

        def read(reader: str, name: str) -> object:
            if (reader, name) not in reads:
                reads[reader, name] = readers[reader](name)
            return reads[reader, name]

        result, size = compute({reader: partial(read, reader) for reader in readers})
        self._add(key, _Entry(reads, result, size + _ENTRY_BYTES + _READ_BYTES * len(reads)))
        return result

    def clear(self) -> None:
        """Remove all results."""
        self._cache.clear()

    def _add(self, key: Hashable, entry: _Entry) -> None:
        earlier, _ = self._cache.get(key, ([], 0))
        entries = [entry, *earlier][:MAX_RESULTS]
        self._cache[key] = entries, min(sum(each.size for each in entries), self.limit)
