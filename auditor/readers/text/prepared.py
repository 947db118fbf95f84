"""Values that depend only on this package and the policies: compiled patterns, tables and linked rules.

`auditor/startup_cache.py` keeps them between runs. Without it, each value is computed when it is needed.
"""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import msgspec
from msgspec import Raw, Struct

T = TypeVar("T")


class Prepared(Struct):
    """Encoded values by the hash of their input."""

    stored: dict[bytes, Raw] | None = None
    """The values of earlier runs. None if no values are kept."""
    used: dict[bytes, Raw] = {}


values = Prepared()


def prepare(module: str, source: object, compute: Callable[[], T]) -> T:
    """Return the result of `compute`, or that of an earlier run. The result must not contain audited text.

    `module`: the `__file__` of the code that computes it. `source`: all its input. Both the input and the result
    consist of texts, numbers, lists and dictionaries. A tuple can come back as a list.
    """
    if values.stored is None:
        return compute()
    key = hashlib.sha256(_hash_file(module) + msgspec.msgpack.encode(source)).digest()
    values.used[key] = values.stored.get(key) or Raw(msgspec.msgpack.encode(compute()))
    result: T = msgspec.msgpack.decode(values.used[key])
    return result


@functools.cache
def _hash_file(name: str) -> bytes:
    return hashlib.sha256(Path(name).read_bytes()).digest()
