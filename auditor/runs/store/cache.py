"""The folder `cache/` of a run store. No run refers to it, and it can be deleted at any time.

A cached response becomes evidence, and more people can write to a store than can use the audit's credentials. Each
object therefore starts with an HMAC, whose key is derived from these credentials. Any other object is ignored.
"""

import hashlib
import hmac
import logging

from auditor.errors import StoreError
from auditor.model.run import Run
from auditor.readers.text.excluded_store import CACHE
from auditor.runs.store import Store

log = logging.getLogger("auditor")
_HMAC_SIZE = hashlib.sha256().digest_size


class StoreCache:
    """A `RunCache` in a store. It changes the store only in `release`, after the run was saved."""

    def __init__(self, store: Store, secret: bytes, last: Run | None) -> None:
        """`secret` is known only to the job. `last` is the latest run of the store."""
        self._store, self._last = store, last
        self._key = hmac.digest(secret, b"auditor: the cache of a run store", "sha256")
        self._held: dict[str, bytes] = {}

    def load(self, name: str) -> bytes | None:
        """See RunCache."""
        try:
            content = self._store.objects.read(_path(name))
        except StoreError as error:
            log.info("the cache was not read: %s", error)
            return None
        if content is None or self._last is None:
            return None
        claimed, data = content[:_HMAC_SIZE], content[_HMAC_SIZE:]
        if not hmac.compare_digest(claimed, self._authenticate(name, data, self._last)):
            log.info("%s is ignored, because the latest run did not write it with these credentials", _path(name))
            return None
        return data

    def save(self, name: str, data: bytes) -> None:
        """See RunCache."""
        self._held[name] = data

    def release(self, run: Run) -> None:
        """Write what was saved, for the audit that follows this run."""
        while self._held:
            name, data = self._held.popitem()
            try:
                self._store.objects.replace(_path(name), self._authenticate(name, data, run) + data)
            except StoreError as error:
                log.info("the cache was not saved: %s", error)

    def _authenticate(self, name: str, data: bytes, run: Run) -> bytes:
        # The random value of the run keeps anyone from restoring an earlier object. If that object is from a run that
        # reached the rate limit, the audit would continue this run, and use its responses without a request.
        code = hmac.new(self._key, f"{run.number}\0{run.writer}\0{name}\0".encode(), "sha256")
        code.update(data)
        return code.digest()


def _path(name: str) -> str:
    return f"{CACHE}/{name}.bin"
