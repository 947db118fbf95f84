"""The notifications of `auditor store check`. A job that no longer starts cannot report that itself."""

import contextlib
from collections.abc import Iterator

from auditor.api import notify
from auditor.api.notify.delivery import Delivery, send
from auditor.api.notify.summary import AuditEvent, announce
from auditor.api.runtime import Runtime, current_folder
from auditor.api.store.first_run import absolute_location, find_similar_store
from auditor.errors import AuditorError
from auditor.model.record import ORGANIZATION
from auditor.model.run import Run
from auditor.readers.text.times import now, seconds_between
from auditor.runs.store import Store

REPEAT_AFTER = 23 * 3600
"""Seconds until the same overdue run is reported again. It is less than a day, so that a daily check always reports."""


@contextlib.contextmanager
def reporting_errors(runtime: Runtime) -> Iterator[None]:
    """Send a notification if the store cannot be checked."""
    try:
        yield
    except AuditorError as error:
        event = AuditEvent("audit failed", "the run store cannot be checked", str(error), error.hint)
        send(announce(ORGANIZATION, now(), [event]), runtime)
        raise


def report_overdue(store: Store, latest: Run | None, problem: str, runtime: Runtime) -> None:
    """Send a notification that a run is overdue, unless one was sent recently."""
    if not notify.is_configured():
        return
    delivery, number = Delivery(store, runtime), latest.number if latest is not None else 0
    if any(
        entry.causes and entry.causes[0].effect == "run overdue" and seconds_between(entry.as_of, now()) < REPEAT_AFTER
        for entry in delivery.since(number)
    ):
        return
    location = absolute_location(store.objects.name)
    other = find_similar_store(location, current_folder()) if latest is None else ""
    fix = f"Did you mean the run store `{other}`?" if other else "Check that the scheduled job still starts."
    event = AuditEvent("run overdue", "a scheduled run is overdue", f"In `{location}`, {problem}", fix)
    notification = announce(store.organization or ORGANIZATION, now(), [event])
    if send(notification, runtime):
        delivery.save(notification, number, sent=True)
