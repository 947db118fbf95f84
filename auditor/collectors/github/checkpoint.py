"""Remember which repositories were read before a rate limit, so that the next run continues with the others."""

import contextlib

import msgspec

from auditor.collectors.github.credentials.pool import Pool
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text import times


class Checkpoint:
    """When each repository of an owner was last read completely. It is empty after a run that read all of them."""

    def __init__(self, pool: Pool) -> None:
        self._answers, self._is_used = pool.context.answers, pool.uses_network
        self._key = f"CHECKPOINT {pool.apis[0].url}/{pool.owner}"
        self._stored = self._answers.find(self._key) if self._is_used else None
        self._answers.checkpoints[self._key] = True
        self._times: dict[str, str] = {}
        self._cleared: dict[str, str] = {}
        if self._stored is not None:
            with contextlib.suppress(msgspec.MsgspecError):
                self._times = msgspec.json.decode(self._stored.body, type=dict[str, str])

    def last_read(self, name: str) -> str:
        """Return when a repository was last read, or ""."""
        return self._times.get(name, "")

    def read_today(self, name: str) -> str:
        """Return when a repository was read, if that was today (UTC). Otherwise, return ""."""
        time, now = self.last_read(name), times.now()
        return time if time[:10] == now[:10] and time <= now else ""

    def record(self, name: str, time: str) -> None:
        """Record that a repository was read completely."""
        self._times[name] = time

    def forget(self, name: str) -> None:
        """Make the next run read a repository completely."""
        self._times.pop(name, None)

    def save(self) -> None:
        """Store the checkpoint for the next run."""
        if self._is_used:
            answer = StoredResponse(self._key, 200, msgspec.json.encode(self._times.copy()))
            # other owners can have the same empty body
            is_shared = self._stored is not None and self._stored.body == b"{}"
            self._answers.save(answer, instead_of=None if is_shared else self._stored)
            self._stored = answer

    def clear(self) -> None:
        """Make the next run read everything again."""
        self._cleared, self._times, self._answers.checkpoints[self._key] = self._times, {}, False
        if self._stored is not None and self._stored.body != b"{}":
            self.save()

    def restore(self) -> None:
        """Undo `clear`, so that the next run has its requests left for what this run could not read."""
        self._times, self._answers.checkpoints[self._key] = self._cleared, True
        self.save()
