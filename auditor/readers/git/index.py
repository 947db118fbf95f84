"""Parse Git's index (see `man gitformat-index`). Importing the parser of dulwich takes longer than a parse."""

from __future__ import annotations

import struct
from binascii import hexlify

from msgspec import Struct

from auditor.readers.text.files import Unreadable

_ENTRY = struct.Struct(">8xLL4xLL8xL20sH")
_EXTENDED, _STAGE, _SKIP_WORKTREE = 0x4000, 0x3000, 0x40


class IndexEntry(Struct, frozen=True, gc=False):
    """A file at the last update of the index. A sparse index has one entry for a whole folder."""

    path: bytes
    mode: int
    sha: bytes
    modified: int
    """In nanoseconds."""
    inode: int
    size: int
    skip_worktree: bool
    has_conflict: bool


def parse_index(data: bytes) -> list[IndexEntry]:
    """Return the entries in the order of their paths. Raises Unreadable."""
    try:
        return _parse(data)
    except (struct.error, IndexError, ValueError):
        raise Unreadable("the index is damaged or has an unknown format", "Run `git status` for details.") from None


def _parse(data: bytes) -> list[IndexEntry]:
    signature, version, count = struct.unpack_from(">4sLL", data)
    if signature != b"DIRC" or version not in {2, 3, 4}:
        raise ValueError(version)
    entries, position, path = list[IndexEntry](), 12, b""
    for _ in range(count):
        seconds, fraction, inode, mode, size, sha, flags = _ENTRY.unpack_from(data, position)
        start, is_skipped, prefix = position + _ENTRY.size, False, b""
        if flags & _EXTENDED:
            start, is_skipped = start + 2, bool(data[start] & _SKIP_WORKTREE)
        if version == 4:  # a path replaces the end of the previous one
            removed = data[start] & 0x7F
            while data[start] & 0x80 and removed <= len(path):
                start += 1
                removed = (removed + 1) << 7 | data[start] & 0x7F
            start, prefix = start + 1, path[: len(path) - removed]
        end = data.index(0, start)
        path, modified = prefix + data[start:end], seconds * 10**9 + fraction
        position = end + 1 if version == 4 else end + 8 - (end - position) % 8
        entries.append(IndexEntry(path, mode, hexlify(sha), modified, inode, size, is_skipped, bool(flags & _STAGE)))
    if data.startswith(b"link", position):
        raise Unreadable("the index is split", "Run `git update-index --no-split-index`.")
    return entries
