"""The run store of an audit. Its code is imported only if there is a store."""

from auditor.api.alerts import Alerts
from auditor.api.projects import Project
from auditor.api.runtime import Runtime
from auditor.api.store.default_place import note_default_register
from auditor.model.evidence import Evidence
from auditor.model.report import Report
lazy from auditor.api.store.history import StoredHistory
lazy from auditor.api.store.lookup import has_place
lazy from auditor.api.store.runs import open_for_run
lazy from auditor.api.store.starting_point import check_request
lazy from auditor.collect.github_responses import RunCache


class History:
    """The steps of an audit that use the run store, in their order. This base class is for audits without a store."""

    has_store = False
    cache: RunCache | None = None
    """Keeps GitHub's responses between runs."""

    def __init__(self, project: Project, runtime: Runtime, *, is_expected: bool = False) -> None:
        """`is_expected`: whether the user may expect this audit to update a register of changes."""
        self._project, self._runtime, self._is_expected = project, runtime, is_expected

    def with_previous_run(self) -> Project:
        """Return the project with the time of the previous run."""
        return self._project

    def prepare(self, evidence: Evidence) -> None:
        """Decide whether this run is saved."""

    def add(self, report: Report, evidence: Evidence, *, with_register: bool) -> Report:
        """Save this run, and return the report with the earlier runs."""
        return report

    def announce(self) -> None:
        """Send the notifications, and report where the run was saved."""

    def finish(self) -> None:
        """Update the register of changes. Raises StoreError if the run was not saved."""
        if self._is_expected:
            note_default_register(self._project.configuration.root, self._runtime)


def open_history(
    project: Project, runtime: Runtime, alerts: Alerts, *, place: str, save: bool, reuse: bool, starts: bool
) -> History:
    """Open the store in `place`, or the one in auditor.yaml. `starts`: whether this run is to be the starting point.
    Raises StoreError and UsageError."""
    has_store = bool(place) or project.configuration.store is not None
    runs = None
    if has_store:
        runs = alerts.runs = open_for_run(project.configuration, runtime, place, save=save, starts=starts)
    if starts:
        check_request(project.configuration, is_saved=runs is not None and runs.objection is None)
    if not has_store:
        return History(project, runtime, is_expected=save and not runtime.demo)
    if runs is None:  # `store` has no place, or the run is not saved
        return History(project, runtime, is_expected=save and not place and not has_place(project.configuration))
    return StoredHistory(project, runs, alerts, reuse=reuse)
