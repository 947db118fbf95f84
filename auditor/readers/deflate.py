"""Compress facts, caches and the contents of runs in the format of zlib.

ISA-L is faster than zlib. Without it, as in a browser, zlib reads and writes the same format.
"""

import zlib
from functools import cache
from types import ModuleType


@cache
def _load_library() -> ModuleType:
    try:
        from isal import isal_zlib
    except ImportError:
        return zlib
    return isal_zlib


def compress(data: bytes) -> bytes:
    """Return compressed data. The bytes can differ between machines."""
    compressed: bytes = _load_library().compress(data, 1)
    return compressed


def decompress(data: bytes) -> bytes:
    """Return the original data. Raises zlib.error."""
    library = _load_library()
    try:
        original: bytes = library.decompress(data)
    except library.error as error:
        raise zlib.error(str(error)) from None
    return original
