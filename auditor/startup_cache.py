"""Keep the values of `readers/text/prepared.py` in one file in the user's cache. You can delete it at any time."""

from __future__ import annotations

import sys
import zlib
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

import msgspec

from auditor.readers.http.response_store import cache_folder, is_private, write_atomically
from auditor.readers.text.prepared import values
from auditor.readers.text.regex import prepare_imported_patterns

NAME = "startup.bin"
MAX_BYTES = 2 * 1024 * 1024
"""Above this size, the file keeps only the values of the last run."""
_CHECKSUM_BYTES = 4


@contextmanager
def keep_prepared_values(arguments: Sequence[str]) -> Iterator[None]:
    """Use the cache for an audit or check, unless it records or replays responses for an assessor."""
    is_for_assessor = any(argument.startswith(("--record", "--replay")) for argument in arguments)
    if is_for_assessor or not {"audit", "check"}.intersection(arguments[:1]):
        yield
        return
    stored = values.stored = _load()
    try:
        with prepare_imported_patterns():
            yield
        if values.used.keys() - stored.keys():
            entries = stored | values.used
            _save(entries if sum(map(len, entries.values())) <= MAX_BYTES else values.used)
    finally:
        values.stored, values.used = None, {}


def _load() -> dict[bytes, msgspec.Raw]:
    with suppress(OSError, RuntimeError, msgspec.MsgspecError):  # RuntimeError: the user has no home folder
        file = cache_folder() / NAME
        data = memoryview(file.read_bytes() if is_private(file) else b"")
        if data[:_CHECKSUM_BYTES] == _checksum(data[_CHECKSUM_BYTES:]):
            return msgspec.msgpack.decode(data[_CHECKSUM_BYTES:], type=dict[bytes, msgspec.Raw])
    return {}


def _save(entries: dict[bytes, msgspec.Raw]) -> None:
    data = msgspec.msgpack.encode(entries)
    with suppress(OSError, RuntimeError):
        cache_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        if is_private(cache_folder()):
            write_atomically(cache_folder() / NAME, _checksum(data) + data)


def _checksum(data: bytes | memoryview) -> bytes:
    """Return a checksum that differs for a damaged file, and for another build of Python."""
    return zlib.crc32(data, zlib.crc32(sys.version.encode())).to_bytes(_CHECKSUM_BYTES)
