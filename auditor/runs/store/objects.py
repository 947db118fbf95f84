"""The location of a run store: a folder or a bucket, which contains objects by name."""

import re
from collections.abc import Iterable, Iterator
from difflib import get_close_matches
from pathlib import Path
from typing import Protocol

from auditor.errors import StoreError

BUCKETS = ("s3://", "gs://", "az://")
SCHEME = re.compile(r"([A-Za-z][A-Za-z0-9+.-]+):(?=/)|([A-Za-z][A-Za-z0-9]+)(?=//)")
"""Beginning of a location that is a URL, or a misspelled one."""


class Objects(Protocol):
    """A folder or bucket. Each method raises StoreError if the location is not available or rejects the request."""

    name: str
    """Location for messages, without credentials."""

    def read(self, path: str) -> bytes | None:
        """Return the content of an object, or None if it does not exist."""

    def read_all(self, paths: Iterable[str]) -> Iterator[bytes | None]:
        """Return the contents of several objects in order, reading in parallel if that is faster."""
        return map(self.read, paths)

    def create(self, path: str, data: bytes) -> bool:
        """Create an object atomically. Return False if it already exists, and do not change it."""

    def create_all(self, objects: Iterable[tuple[str, bytes]]) -> None:
        """Create several objects. Objects that already exist are no error."""

    def replace(self, path: str, data: bytes) -> None:
        """Create or replace an object. Folders and buckets do this atomically."""
        self.remove([path])
        self.create(path, data)

    def names(self, folder: str) -> Iterator[str]:
        """Return the paths of all objects in a folder, sorted."""

    def remove(self, paths: Iterable[str]) -> None:
        """Remove objects. Missing objects are no error."""


def open_objects(location: str) -> Objects:
    """Return the folder or bucket of a location. Raises StoreError if the location is invalid."""
    if location.startswith(BUCKETS):
        from auditor.runs.store.bucket import Bucket

        return Bucket(location)
    if (scheme := SCHEME.match(location)) and not Path(location).exists():
        name = (scheme[1] or scheme[2]).lower()
        suggestions = get_close_matches(f"{name}://", BUCKETS, 1, 0.5)
        raise StoreError(
            f"{scheme[0]}…: this is not a valid location for a store",  # the rest can contain a secret
            (f"Did you mean {suggestions[0]}…? " if suggestions else "")
            + f"Use a folder or a bucket ({', '.join(BUCKETS)}).",
        )
    if not location.strip():
        raise StoreError("The location of the store is empty.", f"Use a folder or a bucket ({', '.join(BUCKETS)}).")
    from auditor.runs.store.folder import Folder

    return Folder(location)
