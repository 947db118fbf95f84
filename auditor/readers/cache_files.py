"""Read and write the files in the user's cache that an audit loads at its start.

Each file starts with a checksum, which detects damage. It is no signature: only the permissions of the file protect it
from other users. All errors are ignored, because the content can be computed again.
"""

import hashlib
import sys
from contextlib import suppress

from auditor.readers.http.response_store import cache_folder, is_private, write_cache_file

_CHECKSUM_BYTES = 32


def load(name: str) -> bytes | memoryview:
    """Return the content of a file. It is empty if the file is missing, damaged or writable for other users."""
    with suppress(OSError, RuntimeError):  # RuntimeError: the user has no home folder
        file = cache_folder() / name
        data = memoryview(file.read_bytes() if is_private(file) else b"")
        if data[:_CHECKSUM_BYTES] == _checksum(data[_CHECKSUM_BYTES:]):
            return data[_CHECKSUM_BYTES:]
    return b""


def save(name: str, data: bytes) -> None:
    """Replace a file, unless the folder is read-only or writable for other users."""
    with suppress(OSError, RuntimeError):
        cache_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        if is_private(cache_folder()):
            write_cache_file(cache_folder() / name, _checksum(data) + data)


def _checksum(data: bytes | memoryview) -> bytes:
    """Return a checksum that also differs for another build of Python."""
    digest = hashlib.sha256(sys.version.encode())
    digest.update(data)
    return digest.digest()
