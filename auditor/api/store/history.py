"""The steps of an audit with a run store."""

import os

from msgspec.structs import replace

from auditor.api.alerts import Alerts
from auditor.api.projects import Project
from auditor.api.store import History
from auditor.api.store.default_place import has_default_store
from auditor.api.store.runs import Runs, describe_saved
from auditor.api.store.saved_as import add_saved_as
from auditor.collectors.github import read_stored_secrets
from auditor.errors import StoreError
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.model.run import READINGS_FILE, Run
from auditor.runs.store.cache import StoreCache
from auditor.runs.store.contents import REGISTER
from auditor.runs.store.objects import BUCKETS
lazy from auditor.api.register.copies import copy_default_register
lazy from auditor.api.register.updates import update_after_audit


class StoredHistory(History):
    """Compares a run with the previous one, and saves it if it may. An error of the store does not hide the findings."""

    has_store = True
    cache: StoreCache | None = None

    def __init__(self, project: Project, runs: Runs, alerts: Alerts, *, reuse: bool) -> None:
        super().__init__(project, runs.runtime)
        self._runs, self._alerts = runs, alerts
        self._saved: Run | None = None
        self._error: StoreError | None = None
        # Without a secret that the next run also has, this run cannot prove that it wrote the cache.
        if reuse and runs.objection is None and (secret := read_stored_secrets()):
            self.cache = StoreCache(runs.store, secret, runs.last)

    def with_previous_run(self) -> Project:
        return replace(self._project, configuration=self._runs.with_previous_schedule(self._project.configuration))

    def prepare(self, evidence: Evidence) -> None:
        configuration = self._project.configuration
        runs = self._runs = self._alerts.runs = self._runs.with_audited_files(evidence)
        if runs.objection is None and has_default_store(configuration.root):
            copy_default_register(configuration.root, runs.store, runs.store.organization, runs.runtime)

    def add(self, report: Report, evidence: Evidence, *, with_register: bool) -> Report:
        runs, library, configuration = self._runs, self._project.library, self._project.configuration
        report, shown = runs.with_earlier_runs(report, evidence, library)
        if runs.objection is None:
            self._save(report, evidence)
        elif runs.objection.is_fault:
            self._error = StoreError(f"This run was not saved, because {runs.objection.reason}.", runs.objection.hint)
        report = replace(report, comparison=shown)  # the record and the notification are about the store's last run
        report = add_saved_as(report, self._saved, runs.store)
        return runs.with_register(report, configuration) if with_register else report

    def _save(self, report: Report, evidence: Evidence) -> None:
        runs, library, configuration = self._runs, self._project.library, self._project.configuration

        def prepare(run: Run | None) -> None:
            self._alerts.prepare(add_saved_as(report, run, runs.store), evidence, configuration, run)

        try:
            self._saved = runs.save(report, evidence, library, self._runtime.responses, prepare)
        except StoreError as error:
            self._error = StoreError(f"This run was not saved: {error}", error.hint)
            prepare(None)
        self._alerts.release(self._saved)
        if self._saved is not None and self.cache is not None:
            self.cache.release(self._saved)

    def announce(self) -> None:
        self._alerts.report()
        if self._saved is not None:
            self._runtime.note(describe_saved(self._saved, self._runs.store))
        if (objection := self._runs.objection) and self._error is None:
            text = f"This run is not saved in {self._runs.store.objects.name}, because {objection.reason}."
            # Without a terminal, it can be a cron job with --quiet.
            if self._runs.provenance.system or not os.isatty(0):
                self._runtime.warn(text, objection.hint)
            else:
                self._runtime.note(f"{text} {objection.hint}")

    def finish(self) -> None:
        if self._error is not None:
            raise self._error
        if self._runs.objection is not None:
            return
        configuration = self._project.configuration
        if (
            configuration.changes is not None
            or (configuration.root / READINGS_FILE).exists()
            or self._may_have_register()
        ):
            update_after_audit(self._runs.store, configuration, self._runtime)

    def _may_have_register(self) -> bool:
        """Return False if the store is a folder without a register of changes. This needs no request to a bucket."""
        try:
            return self._runs.settings.place.startswith(BUCKETS) or any(self._runs.store.objects.names(REGISTER))
        except StoreError:
            return True  # `update_after_audit` reports it
