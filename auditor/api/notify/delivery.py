"""Deliver notifications, and keep them in the run store until the webhook has accepted them."""

import contextlib

from msgspec.structs import replace

from auditor.api import notify
from auditor.api.runtime import Runtime
from auditor.errors import StoreError
from auditor.model.notification import Notification
from auditor.model.run import Run
from auditor.runs.outbox import Outbox
from auditor.runs.store import Store


class Delivery:
    """The notifications of one command. A store that cannot be read or written never prevents a notification."""

    def __init__(self, store: Store | None, runtime: Runtime) -> None:
        self._runtime = runtime
        self._outbox: Outbox | None = None
        self._queue: list[tuple[str, Notification]] = []
        """New notifications, with their names in the outbox. The name is empty if they are not saved."""
        if store is not None and store.organization:
            with contextlib.suppress(StoreError):
                self._outbox = Outbox(store)

    @property
    def is_wanted(self) -> bool:
        """Return whether this command or an earlier one had a webhook. A manual run without the webhook would
        otherwise hide a regression from the next scheduled run."""
        return notify.is_configured() or bool(self._outbox and self._outbox.names)

    def since(self, run: int) -> list[Notification]:
        """Return the notifications of a run, and those between it and the next run."""
        with contextlib.suppress(StoreError):
            return self._outbox.since(run) if self._outbox is not None else []
        return []

    def enqueue(self, notification: Notification, run: Run | None) -> None:
        """Add a notification for `flush`. It is saved for a run that is about to be saved, unless `run` is None."""
        self._queue.append((self.save(notification, run.number, writer=run.writer) if run else "", notification))

    def save(self, notification: Notification, run: int, *, writer: str = "", sent: bool = False) -> str:
        """Save a notification, like `Outbox.add`. Return its name, or "" if it could not be saved."""
        with contextlib.suppress(StoreError):
            name = self._outbox.add(run, notification, writer) if self._outbox is not None else ""
            if sent:
                self._mark_sent(name)
            return name
        return ""

    def flush(self) -> None:
        """Send the notifications that earlier commands could not deliver, and then the new ones."""
        if not notify.is_configured():
            return
        pending = self._delayed()
        if not pending and not self._queue:
            send(None, self._runtime)
        for name, notification in pending:
            if not send(notification, self._runtime):
                break  # each further attempt could take 30 seconds
            self._mark_sent(name)
        self.send_new()

    def send_new(self) -> None:
        """Send the notifications of this command."""
        while self._queue:
            name, notification = self._queue.pop(0)
            if send(notification, self._runtime):
                self._mark_sent(name)
            elif name and notify.is_configured():
                self._runtime.note("The next audit sends this notification again.")

    def _delayed(self) -> list[tuple[str, Notification]]:
        new = {name for name, _ in self._queue}
        with contextlib.suppress(StoreError):
            pending = self._outbox.pending() if self._outbox is not None else {}
            return [(name, replace(entry, delayed=True)) for name, entry in pending.items() if name not in new]
        return []

    def _mark_sent(self, name: str) -> None:
        if self._outbox is not None and name:
            with contextlib.suppress(StoreError):
                self._outbox.mark_sent(name)


def send(notification: Notification | None, runtime: Runtime) -> bool:
    """Send a notification, report the outcome, and return whether it was delivered."""
    outcome = None if runtime.offline else notify.send(notification)
    if outcome is not None and outcome.done:
        runtime.note(outcome.text)
    elif outcome is not None:
        runtime.warn(outcome.text, outcome.hint)
    return outcome is not None and outcome.done
