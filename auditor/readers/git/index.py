"""Read the entries of Git's index."""

from __future__ import annotations

import io
import struct
from binascii import hexlify

from msgspec import Struct

from auditor.readers.text.files import Unreadable

_VERSION_2 = b"DIRC\0\0\0\2"
_FIELDS = struct.Struct(">8xII4xII8xI20sH")
_STAGE = 0x3000


class IndexedFile(Struct, frozen=True, gc=False):
    """A file at the last update of the index."""

    mode: int
    sha: bytes
    size: int
    inode: int
    modified: int
    """Time in nanoseconds."""
    skip_worktree: bool = False


def parse_index(data: bytes) -> dict[bytes, IndexedFile | None]:
    """Return the entries by path, with None for a merge conflict. Raises Unreadable for a split index."""
    entries, end = _parse_version_2(data) if data.startswith(_VERSION_2) else _parse_any_version(data)
    if data.startswith(b"link", end):
        raise Unreadable("the index is split", "Run `git update-index --no-split-index`.")
    return entries


def _parse_version_2(data: bytes) -> tuple[dict[bytes, IndexedFile | None], int]:
    """Return the entries of the default format, and their end. dulwich takes several times as long."""
    entries, start = dict[bytes, IndexedFile | None](), 12
    for _ in range(int.from_bytes(data[8:12])):
        seconds, nanoseconds, inode, mode, size, sha, flags = _FIELDS.unpack_from(data, start)
        end = data.index(0, start + _FIELDS.size)
        entry = IndexedFile(mode, hexlify(sha), size, inode, seconds * 10**9 + nanoseconds)
        entries[data[start + _FIELDS.size : end]] = None if flags & _STAGE else entry
        start = end + 8 - (end - start) % 8
    return entries, start


def _parse_any_version(data: bytes) -> tuple[dict[bytes, IndexedFile | None], int]:
    from dulwich.index import IndexEntry, read_index_dict_with_version

    def convert(entry: IndexEntry) -> IndexedFile:
        modified = entry.mtime[0] * 10**9 + entry.mtime[1] if isinstance(entry.mtime, tuple) else -1
        return IndexedFile(entry.mode, entry.sha, entry.size, entry.ino, modified, entry.skip_worktree)

    file = io.BytesIO(data)
    entries = read_index_dict_with_version(file)[0].items()  # the class `Index` rejects a sparse index
    return {path: convert(entry) if isinstance(entry, IndexEntry) else None for path, entry in entries}, file.tell()
