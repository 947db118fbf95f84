"""Reuse a result, such as the evaluation of a script, while everything that it has read is the same.

Events, matrix values and callers of a workflow repeat the same scripts, and most of them do not read what differs.
"""

from collections.abc import Callable, Hashable, Mapping
from functools import partial
from typing import Any, cast

from msgspec import Struct

MAX_BYTES = 64 * 1024 * 1024
"""Approximate memory for the results. They are not in the cache of `memo.py`, from which they would displace files."""
MAX_RESULTS = 64
"""Results for one key."""
_ENTRY_BYTES, _READ_BYTES = 1000, 300
Readers = Mapping[str, Callable[[str], Any]]
"""Functions that return a file, a variable or another value by its name."""
_Reads = dict[tuple[str, str], object]


class _Entry(Struct, frozen=True):
    reads: _Reads
    result: object
    size: int


class Memo(Struct):
    """The results of one owner. If it is full, those that were not used for the longest time are removed."""

    limit: int = MAX_BYTES
    _entries: dict[Hashable, list[_Entry]] = {}
    _size: int = 0

    def evaluate[T](self, key: Hashable, readers: Readers, compute: Callable[[Readers], tuple[T, int]]) -> T:
        """Return the result of `compute`, which also returns its size in bytes. Do not modify the result.

        It may depend only on `key`, and on the values that `compute` gets from the readers that it receives.
        """
        for entry in self._entries.get(key, ()):
            if all(readers[reader](name) == value for (reader, name), value in entry.reads.items()):
                self._entries[key] = self._entries.pop(key)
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
        self._entries, self._size = {}, 0

    def _add(self, key: Hashable, entry: _Entry) -> None:
        entries = self._entries[key] = [entry, *self._entries.pop(key, ())]
        self._size += entry.size - (entries.pop().size if len(entries) > MAX_RESULTS else 0)
        while self._size > max(self.limit, entry.size):
            self._size -= sum(each.size for each in self._entries.pop(next(iter(self._entries))))
