"""The notifications of an audit: what changed since the previous run, or why the audit could not run."""

import contextlib
import os
from pathlib import Path
from typing import Self

from auditor import config
from auditor.api.runtime import Runtime
from auditor.errors import AuditorError, StoreError, Terminated
from auditor.model.record import ORGANIZATION
from auditor.model.run import UNNAMED_CI, Run
from auditor.readers.ci_environment import find_provenance
from auditor.readers.text.times import now
lazy from auditor.api import notify
lazy from auditor.api.notify import delivery
lazy from auditor.api.notify.access import find_access_events
lazy from auditor.api.notify.delivery import Delivery
lazy from auditor.api.notify.events import find_events, read_earlier_runs
lazy from auditor.api.notify.summary import AuditEvent, announce, summarize
lazy from auditor.api.store.first_run import FirstRun, describe_first_run
lazy from auditor.api.store.raw_settings import read_setting, read_store_place
lazy from auditor.api.store.runs import Runs
lazy from auditor.model.evidence import Evidence
lazy from auditor.model.report import Report
lazy from auditor.runs.store import Store
lazy from auditor.runs.store.origin import Audited, decide_official


class Alerts:
    """A context for an audit. It sends a notification if the audit ends with an error."""

    def __init__(self, folder: str | Path | None, runtime: Runtime, *, store: str | Path | None, save: bool) -> None:
        """The arguments are those of `audit`. Only an audit that may save its run sends its errors."""
        self._folder, self._runtime, self._place = folder, runtime, str(store or "")
        self._enabled = save and not (runtime.demo or runtime.controls)
        self.runs: Runs | None = None
        """Run store, as soon as it is open."""
        self._prepared: Delivery | Exception | None = None
        self._delivery: Delivery | None = None
        self._saved: Run | None = None
        self._first: FirstRun | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if self._enabled and isinstance(error, Exception | Terminated):
            self._send_failure(error)

    def prepare(self, report: Report, evidence: Evidence, configuration: config.Configuration, run: Run | None) -> None:
        """Create the notification for a run that is about to be saved, and keep it in the store, so that no kill can
        lose it. `run` is None if it could not be saved. An error is left to `release`, so that the run is still saved."""
        assert self.runs is not None
        delivery = Delivery(self.runs.store, self._runtime)
        try:
            self._enqueue(delivery, report, evidence, configuration, run)
            self._prepared = delivery
        except Exception as error:
            self._prepared = error

    def release(self, saved: Run | None) -> None:
        """Allow the prepared notification to be sent, after the attempt to save its run. Raises the error of `prepare`."""
        self._saved = saved
        if isinstance(self._prepared, Exception):
            raise self._prepared
        self._delivery = self._prepared

    def _enqueue(
        self, delivery: Delivery, report: Report, evidence: Evidence, settings: config.Configuration, run: Run | None
    ) -> None:
        assert self.runs is not None
        self._first = None
        if run is not None and run.number == 1:
            self._first = describe_first_run(
                self.runs.store, settings, is_official=self.runs.provenance.official is True
            )
        if not delivery.is_wanted:
            return
        first = self._first
        events = [AuditEvent("new store", "first run in a new run store", first.text, first.hint)] if first else []
        if run is not None:
            events += find_events(self.runs, report, evidence, delivery.since(run.number - 1))
            events += find_access_events(self.runs, report, run.number)
        notification = summarize(report, events, read_earlier_runs(self.runs, report))
        if notification is not None:  # if the run was not saved, the next one finds the same differences
            delivery.enqueue(notification, run)

    def report(self) -> None:
        """Report the location of a new store. Send the notification of this run, and undelivered earlier ones."""
        if self._first is not None:
            self._first.report(self._runtime)
        if self._delivery is not None:
            self._delivery.flush()

    def _send_failure(self, error: BaseException) -> None:
        """Send the error before the store is accessed: the store may be the cause, and a scheduler waits only briefly."""
        if not notify.is_configured() or not self._may_notify():
            return
        organization, place = self._read_settings()
        headline = "the audit could not run"
        if self._saved is not None:
            headline = f"the audit ended with an error after it saved run {self._saved.number}"
        event = AuditEvent("audit failed", headline, *describe_error(error))
        notification = announce(organization, _time_of_audit(self._runtime), [event])
        sent = delivery.send(notification, self._runtime)
        if self.runs is None and (not place or isinstance(error, StoreError) or self._runtime.offline):
            return
        with contextlib.suppress(StoreError):
            store = self.runs.store if self.runs is not None else Store(place)
            if store.organization.lower() == organization.lower():
                delivery.Delivery(store, self._runtime).save(notification, len(store.record_paths()), sent=sent)
        if self._delivery is not None:
            self._delivery.send_new()

    def _may_notify(self) -> bool:
        """Return whether this audit may save its run. Before its store is open, this requires an official run."""
        if self.runs is not None:
            return self.runs.objection is None
        path = self._find_config()
        root = path.parent if path is not None else Path(self._folder or "")
        try:
            return decide_official(Audited(root.absolute(), [path] if path else []))[1] is None
        except OSError:  # the current folder no longer exists
            return find_provenance().system not in {"", UNNAMED_CI}

    def _find_config(self) -> Path | None:
        with contextlib.suppress(AuditorError, OSError):
            return self._runtime.find_config(Path(self._folder) if self._folder else None)
        return None

    def _read_settings(self) -> tuple[str, str]:
        """Return the organization and the location of the store, even if auditor.yaml has an error elsewhere."""
        if self.runs is not None:
            return self.runs.store.organization, self.runs.settings.place
        with contextlib.suppress(AuditorError, OSError):
            if (path := self._find_config()) is not None:
                data = path.read_bytes()
                place = self._place or read_store_place(data, path.parent)
                return read_setting(data, "organization") or ORGANIZATION, place
        return ORGANIZATION, self._place


def _time_of_audit(runtime: Runtime) -> str:
    try:
        return runtime.time()
    except AuditorError:
        return now()


def describe_error(error: BaseException) -> tuple[str, str]:
    """Return an error and its next step. The text of an unexpected error is omitted, because it can contain anything."""
    if isinstance(error, AuditorError):
        return str(error), error.hint
    if isinstance(error, Terminated):
        return f"The audit was stopped by {error}", "Check the time limit of the scheduled job."
    if isinstance(error, OSError) and error.errno:
        return f"System error: {os.strerror(error.errno)}", "Read the log of the job."
    return f"Internal error ({type(error).__name__})", "Run the command again with `-vv` and report the output."
