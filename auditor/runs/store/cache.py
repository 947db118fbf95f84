"""The folder `cache/` of a run store. No run refers to it, and it can be deleted at any time."""

import hashlib
import logging
from typing import Protocol, runtime_checkable

from auditor.errors import StoreError
from auditor.readers.text.excluded_store import CACHE
from auditor.runs.store import Store

log = logging.getLogger("auditor")
_CHECKSUM_SIZE = 32


@runtime_checkable
class _Replaceable(Protocol):
    def replace(self, path: str, data: bytes) -> None: ...


class StoreCache:
    """A `RunCache` in a store. Each object starts with a checksum of the organization, its name and its data."""

    def __init__(self, store: Store) -> None:
        self._objects, self._organization = store.objects, store.organization

    def load(self, name: str) -> bytes | None:
        """See RunCache."""
        try:
            content = self._objects.read(_path(name))
        except StoreError as error:
            log.info("the cache was not read: %s", error)
            return None
        if content is None:
            return None
        checksum, data = content[:_CHECKSUM_SIZE], content[_CHECKSUM_SIZE:]
        if checksum != self._checksum(name, data):
            log.info("%s is damaged or belongs to another organization", _path(name))
            return None
        return data

    def save(self, name: str, data: bytes) -> None:
        """See RunCache."""
        try:
            if isinstance(self._objects, _Replaceable):
                self._objects.replace(_path(name), self._checksum(name, data) + data)
        except StoreError as error:
            log.info("the cache was not saved: %s", error)

    def _checksum(self, name: str, data: bytes) -> bytes:
        digest = hashlib.blake2b(f"{self._organization}\0{name}\0".encode(), digest_size=_CHECKSUM_SIZE)
        digest.update(data)
        return digest.digest()


class HeldCache:
    """A `RunCache` that changes the store only after `release`, when it is known that the run may do so."""

    def __init__(self, cache: StoreCache) -> None:
        self._cache, self._held = cache, dict[str, bytes]()

    def load(self, name: str) -> bytes | None:
        """See RunCache."""
        return self._held[name] if name in self._held else self._cache.load(name)

    def save(self, name: str, data: bytes) -> None:
        """See RunCache."""
        self._held[name] = data

    def release(self) -> None:
        """Save what was held."""
        while self._held:
            self._cache.save(*self._held.popitem())


def _path(name: str) -> str:
    return f"{CACHE}/{name}.bin"
