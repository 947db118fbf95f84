"""Read the files of a bundle from its ZIP file, which can be malicious.

Programs can show different files if the file list of a ZIP file does not match its contents. All bytes must therefore
belong to a file or to the list: the files are stored without gaps in the order of the list, and the list is at the end.
"""

import re
import stat
import struct
import zipfile
import zlib
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath
from typing import BinaryIO

from auditor.errors import BundleError
from auditor.runs.bundle import STORE
from auditor.runs.bundle.selection import ReadOnlyObjects

MAX_FILES = 500_000
MAX_LIST = 1 << 27
"""Maximum size of the file list in bytes."""
MAX_FILE = 1 << 30
"""Maximum size of a file in bytes."""
MAX_TOTAL = 1 << 35
"""Maximum size of all files in bytes, uncompressed."""
MAX_RATIO = 400
"""Maximum compression ratio. The reports of large organizations reach a tenth of it."""
ALWAYS_ALLOWED_SIZE = 1 << 20
"""Bytes that a file may have with any compression ratio."""
MAX_EXTRA = 64
"""Maximum size of additional data for a file, such as times and owners, in bytes."""
CHUNK_SIZE = 1 << 18
"""Bytes that are read at once."""

_END, _END_64, _LOCATOR = struct.Struct("<4s4H2LH"), struct.Struct("<4sQ2H2L4Q"), struct.Struct("<4sLQL")
_LOCAL = struct.Struct("<4s5H3L2H")
_ENTRY = struct.Struct("<28x3H12x")
"""Lengths in an entry of the file list: name, additional data and comment."""
NAME = re.compile(r"\w[\w.-]*(/\w[\w.-]*)*", re.ASCII)
"""Allowed paths in a bundle."""
_ALLOWED_FLAGS = 0x806
"""Flags for names in UTF-8 and for the compression level."""
_REPACKED_HINT = (
    "The file may have been unpacked and packed again. Ask for the original file that `auditor export` wrote."
)


class InvalidBundle(Exception):
    """A bundle that was changed, damaged or manipulated."""

    def __init__(self, message: str, details: Iterable[str] = (), hint: str = "") -> None:
        super().__init__(message)
        self.message, self.details, self.hint = message, list(details), hint


NOT_CHECKED_HERE = "This is not checked here"


class NotCheckedHere(Exception):
    """A part of a bundle that only the command line can check. The message is a sentence with the reason."""


class BundleArchive(ReadOnlyObjects):
    """The files of a bundle, and its run store as `Objects`."""

    name = "of the bundle"

    def __init__(self, file: BinaryIO, names: re.Pattern[str] = NAME) -> None:
        """Check the structure of the ZIP file. Raises InvalidBundle, and BundleError if it is not a ZIP file."""
        self._file = file
        first, count = _read_file_list(file)
        try:
            self._zip = zipfile.ZipFile(file)
        except (zipfile.BadZipFile, ValueError, NotImplementedError, UnicodeDecodeError) as error:
            raise InvalidBundle(f"The file list of the ZIP file cannot be read: {error}") from None
        entries = self._zip.infolist()
        if len(entries) != count or self._zip.start_dir != first:
            raise InvalidBundle("The ZIP file has two file lists.")
        _check_names(entries, names)
        _check_sizes(entries)
        self._check_positions(entries, first)
        self._entries = {info.filename: info for info in entries}
        self.files = sorted(self._entries)

    def _check_positions(self, entries: list[zipfile.ZipInfo], end: int) -> None:
        """Check that the files are where the list says, without gaps between them."""
        position = 0
        for info in sorted(entries, key=lambda info: info.header_offset):
            self._file.seek(position)
            header = self._file.read(_LOCAL.size)
            if info.header_offset != position or len(header) < _LOCAL.size:
                raise InvalidBundle(f"The ZIP file contains hidden data before {info.filename}.", hint=_REPACKED_HINT)
            signature, _, flags, method, _, _, check, packed, size, length, extra = _LOCAL.unpack(header)
            actual = (flags, method, check, self._file.read(length))
            listed = (info.flag_bits, info.compress_type, info.CRC, info.orig_filename.encode())
            sizes = {(info.compress_size, info.file_size), (0xFFFFFFFF, 0xFFFFFFFF)}
            if signature != b"PK\3\4" or actual != listed or (packed, size) not in sizes:
                raise InvalidBundle(
                    f"{info.filename} does not match the file list of the ZIP file.", hint=_REPACKED_HINT
                )
            if max(extra, len(info.extra)) > MAX_EXTRA or info.comment:
                raise InvalidBundle(f"The ZIP file contains hidden data at {info.filename}.", hint=_REPACKED_HINT)
            position += _LOCAL.size + length + extra + info.compress_size
        if position != end:
            raise InvalidBundle("The ZIP file contains hidden data before its file list.", hint=_REPACKED_HINT)

    def size(self, path: str) -> int:
        """Return the uncompressed size of a file in bytes."""
        return self._entries[path].file_size

    def pieces(self, path: str) -> Iterator[bytes]:
        """Yield the content of a file in chunks. Raises InvalidBundle."""
        try:
            with self._zip.open(self._entries[path]) as file:
                while chunk := file.read(CHUNK_SIZE):
                    yield chunk
        except (zipfile.BadZipFile, zlib.error, EOFError, OSError) as error:
            raise InvalidBundle(f"{path} cannot be unpacked: {error}") from None

    def content(self, path: str) -> bytes:
        """Return the content of a file. Raises InvalidBundle."""
        return b"".join(self.pieces(path))

    def read(self, path: str) -> bytes | None:
        """See Objects."""
        return self.content(STORE + path) if STORE + path in self._entries else None

    def names(self, folder: str) -> Iterator[str]:
        """See Objects."""
        prefix = f"{STORE}{folder}/"
        return (path.removeprefix(STORE) for path in self.files if path.startswith(prefix))


def _read_file_list(file: BinaryIO) -> tuple[int, int]:
    """Return the position of the file list and the number of files. Raises InvalidBundle and BundleError."""
    file_size = file.seek(0, 2)
    file.seek(max(0, file_size - _END.size - 0xFFFF))
    tail = file.read()
    if b"PK\5\6" not in tail:
        raise BundleError("not an evidence bundle, or incomplete", "Specify a ZIP file that `auditor export` wrote.")
    if tail[-_END.size :][:4] != b"PK\5\6" or tail[-2:] != b"\0\0":
        raise InvalidBundle("The ZIP file contains hidden data at its end.", hint=_REPACKED_HINT)
    _, disk, start, disk_count, count, size, first, _ = _END.unpack(tail[-_END.size :])
    end = file_size - _END.size
    file.seek(max(0, end - _LOCATOR.size))
    locator = file.read(_LOCATOR.size)
    if locator.startswith(b"PK\6\7"):  # ZIP64: values that exceed 16 or 32 bits are in a separate record
        end -= _LOCATOR.size + _END_64.size
        file.seek(max(0, end))
        signature, length, _, _, disk, start, disk_count, count, size, first = _END_64.unpack(file.read(_END_64.size))
        if signature != b"PK\6\6" or length != _END_64.size - 12 or _LOCATOR.unpack(locator)[2] != end:
            raise InvalidBundle("The end of the ZIP file is inconsistent.")
    if disk or start or disk_count != count or first + size != end:
        raise InvalidBundle("The ZIP file contains hidden data, or its file list is incomplete.", hint=_REPACKED_HINT)
    if count > MAX_FILES or size > MAX_LIST:
        raise InvalidBundle(f"The ZIP file contains {count:,} files. The maximum is {MAX_FILES:,}.")
    file.seek(first)
    entries, position, entry_count = file.read(size), 0, 0
    while position < size:  # count the entries before zipfile creates an object for each
        position += _ENTRY.size + sum(_ENTRY.unpack_from(entries, position)) if position + _ENTRY.size <= size else size
        entry_count += 1
    if entry_count != count:
        raise InvalidBundle("The file list of the ZIP file has a wrong length.")
    return first, count


def _check_names(entries: list[zipfile.ZipInfo], allowed: re.Pattern[str]) -> None:
    seen: dict[str, str] = {}
    for info in entries:
        name = info.orig_filename
        if name.startswith("/") or "\\" in name or ":" in name or ".." in PurePosixPath(name).parts:
            raise InvalidBundle(f"The path `{name}` is outside of the bundle.")
        if not allowed.fullmatch(name) or info.filename != name:
            raise InvalidBundle(f"The file name `{name}` is not allowed in a bundle.", hint=_REPACKED_HINT)
        if name.lower() in seen:
            raise InvalidBundle(f"`{seen[name.lower()]}` and `{name}` are the same file on some systems.")
        seen[name.lower()] = name
        kind = stat.S_IFMT(info.external_attr >> 16)
        if kind not in {0, stat.S_IFREG}:
            raise InvalidBundle(f"{name} is {'a link' if kind == stat.S_IFLNK else 'not a regular file'}.")
        if info.flag_bits & ~_ALLOWED_FLAGS or info.compress_type not in {zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED}:
            raise InvalidBundle(f"{name} is encrypted, or has an unsupported compression.", hint=_REPACKED_HINT)


def _check_sizes(entries: list[zipfile.ZipInfo]) -> None:
    for info in entries:
        check_size(info.filename, info.compress_size, info.file_size)
    total = sum(info.file_size for info in entries)
    if total > MAX_TOTAL:
        raise InvalidBundle(f"The unpacked files have {total >> 30:,} GiB. The maximum is {MAX_TOTAL >> 30:,} GiB.")


def check_size(path: str, packed: int, size: int) -> None:
    """Check the size and the compression ratio of a file. Raises InvalidBundle if it could exhaust the memory."""
    if size > MAX_FILE:
        raise InvalidBundle(f"{path} is larger than {MAX_FILE >> 20:,} MiB.")
    if size > ALWAYS_ALLOWED_SIZE and size > MAX_RATIO * packed:
        raise InvalidBundle(f"{path} has a compression ratio above {MAX_RATIO}, which could exhaust the memory.")


def decompress(path: str, packed: bytes) -> Iterator[bytes]:
    """Yield the decompressed data in chunks. Raises InvalidBundle if the data is damaged, or could exhaust the
    memory."""
    decompressor, size, rest = zlib.decompressobj(), 0, packed
    try:
        while not decompressor.eof:
            chunk = decompressor.decompress(rest, CHUNK_SIZE)
            rest = decompressor.unconsumed_tail
            size += len(chunk)
            check_size(path, len(packed), size)
            if not chunk and not rest:
                break
            yield chunk
    except zlib.error as error:
        raise InvalidBundle(f"{path} cannot be unpacked: {error}") from None
    if not decompressor.eof or decompressor.unused_data:
        raise InvalidBundle(f"{path} cannot be unpacked: it is incomplete, or contains additional data.")
