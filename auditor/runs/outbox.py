"""The notifications in a run store, so that a later run can deliver them and report that a problem is resolved.

    notifications/00000042-001-3f2a9c1b.json    first notification while run 42 was the latest one
    notifications/00000042-001-3f2a9c1b.sent    marks it as delivered

The notification of a run is written before the run, so that no kill between the two can lose it. Its name ends with
the `writer` of the run. It is ignored unless this run exists, because the next run then finds the same differences.

Files are never changed, because a store may not allow it. They are no evidence, and are pruned with their runs.
"""

import contextlib
import re
import secrets
from collections.abc import Iterable, Iterator

import msgspec

from auditor.errors import StoreError
from auditor.model.notification import Notification
from auditor.readers.text.excluded_store import NOTIFICATIONS
from auditor.runs.store import Store

MAX_PENDING = 30
"""A notification is no longer delivered after this number of newer ones."""


class Outbox:
    """The notifications of an existing store. The constructor and all methods raise StoreError."""

    def __init__(self, store: Store) -> None:
        self._store, self._objects = store, store.objects
        paths = list(self._objects.names(NOTIFICATIONS))
        self.names = [path.removesuffix(".json") for path in paths if path.endswith(".json")]
        """Names of the notifications, the oldest first."""
        self._sent = {path.removesuffix(".sent") for path in paths if path.endswith(".sent")}

    def add(self, run: int, notification: Notification, writer: str = "") -> str:
        """Save a notification and return its name. `run` is the number of the latest run, 0 if there is none. With
        `writer`, it is the number of the run that this writer is about to save."""
        name = f"{_prefix(run)}{len(self._names_since(run)) + 1:03}-{secrets.token_hex(4)}"
        name += f"-{writer}" if writer else ""
        self._objects.create(f"{name}.json", msgspec.json.encode(notification) + b"\n")
        self.names.append(name)
        return name

    def mark_sent(self, name: str) -> None:
        """Record that a notification was delivered."""
        self._sent.add(name)
        self._objects.create(f"{name}.sent", b"\n")

    def prune(self, run: int) -> None:
        """Remove the notifications of a run and of all earlier ones."""
        limit = _prefix(run + 1)
        self._objects.remove([path for path in self._objects.names(NOTIFICATIONS) if path < limit])
        self.names = [name for name in self.names if name >= limit]

    def pending(self) -> dict[str, Notification]:
        """Return the notifications that were not delivered, by name, the oldest first."""
        return dict(self._read(name for name in self.names[-MAX_PENDING:] if name not in self._sent))

    def since(self, run: int) -> list[Notification]:
        """Return the notifications of a run, and those between it and the next run."""
        return [notification for _, notification in self._read(self._names_since(run))]

    def _names_since(self, run: int) -> list[str]:
        return [name for name in self.names if name.startswith(_prefix(run))]

    def _read(self, names: Iterable[str]) -> Iterator[tuple[str, Notification]]:
        """Yield notifications by name. A damaged file is skipped, so that it does not block the others."""
        for name in filter(self._has_run, names):
            with contextlib.suppress(msgspec.MsgspecError, UnicodeDecodeError):
                yield name, msgspec.json.decode(self._objects.read(f"{name}.json") or b"", type=Notification)

    def _has_run(self, name: str) -> bool:
        """Return False for the notification of a run that was not saved."""
        match = re.fullmatch(rf"{NOTIFICATIONS}/(\d+)-\d+-\w+-(\w+)", name)
        try:
            return match is None or self._store.run(int(match[1])).writer == match[2]
        except StoreError:
            return False


def _prefix(run: int) -> str:
    return f"{NOTIFICATIONS}/{run:08}-"
