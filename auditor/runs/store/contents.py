"""Contents of runs: compressed, named by their SHA-256, and grouped by the month in which they were written."""

import zlib
from collections.abc import Iterable, Iterator

from auditor.evidence.chunks import hash_content
from auditor.runs.store.objects import Objects

MISSING = "is missing"
CONTENTS = "contents"
REGISTER = "register"
"""Folder of the register of changes. In place of a month, it selects the contents of readings, which are never pruned."""
MAX_BATCH_SIZE = 4 * 1024 * 1024
"""Compressed bytes that are written together."""


def content_folder(month: str) -> str:
    """Return the folder with the contents of a month."""
    return f"{REGISTER}/{CONTENTS}" if month == REGISTER else f"{CONTENTS}/{month}"


def content_path(month: str, name: str) -> str:
    """Return the path of a content in the store."""
    return f"{content_folder(month)}/{name[:2]}/{name[2:]}"


class ContentWriter:
    """Writes the contents of a month. Skips those that already exist."""

    def __init__(self, at: Objects, month: str) -> None:
        self.month, self.size = month, 0
        self._objects = at
        self._existing = set(at.names(content_folder(month)))
        self._batch: list[tuple[str, bytes]] = []
        self._batch_size = 0

    def add(self, data: bytes) -> str:
        """Add a content and return its hash. It is written by `flush` at the latest."""
        name = hash_content(data)
        if (location := content_path(self.month, name)) not in self._existing:
            compressed = zlib.compress(data, zlib.Z_BEST_SPEED)
            self._existing.add(location)
            self._batch.append((location, compressed))
            self._batch_size += len(compressed)
            if self._batch_size >= MAX_BATCH_SIZE:
                self.flush()
        return name

    def flush(self) -> None:
        """Write all contents that were added."""
        self._objects.create_all(self._batch)
        self.size += self._batch_size
        self._batch, self._batch_size = [], 0


def unpack(compressed: Iterable[bytes | None], names: Iterable[str]) -> Iterator[bytes | str]:
    """Yield each content, or a clause that says what is wrong with it, to follow its path in an error message."""
    for data, name in zip(compressed, names, strict=True):
        if data is None:
            yield MISSING
            continue
        try:
            content = zlib.decompress(data)
        except zlib.error:
            content = b""
        yield content if hash_content(content) == name else "does not match its hash"
