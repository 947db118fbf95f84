"""Which process applies to a change, and which other system deploys it.

A change is tested under the process that was declared when it was merged, as the readings record it. If none was
declared at that time, the current one applies. So a team can adopt `reviewed` for its past changes, but cannot withdraw
its own declaration of `gated`.
"""

from bisect import bisect_right
from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.recorded_systems import is_declared_creator
from auditor.analysis.scope.services import find_declared_process, find_service
from auditor.model.configuration import Scope
from auditor.model.control import Process
from auditor.model.readings import DeploymentRecord
from auditor.model.register import RegisterService, RegisterSettings, Row
from auditor.runs.register.facts import Repository
from auditor.runs.register.intervals import Interval


class AppliedProcess(NamedTuple):
    """The process that applies at a time."""

    name: Process
    was_declared: bool
    """Whether it was already declared at that time."""


class Declarations:
    """What `auditor.yaml` declares about a repository, today and at the times of the readings."""

    def __init__(self, settings: RegisterSettings, repository: Repository) -> None:
        scope = Scope(services=settings.services, process=settings.process)
        service = find_service(scope, repository.name)
        self.entry = service.entry if service else None
        self.system = self.entry.deployed_by if self.entry else ""
        """Name of the other system that deploys the repository. Empty if there is none."""
        self._repository, self._facts = repository.name, repository
        self._current = find_declared_process(scope, repository.name)
        self._history = sorted(repository.processes.items())
        records = [deployment.record for deployment in repository.deployments.values()]
        self._creators = {record.creator for record in records if record.creator}
        self.has_system_records = bool(self.entry and self.entry.environment) or any(map(self.find_system, records))
        """Whether the other system records its deployments on GitHub."""

    def find_process(self, time: str) -> AppliedProcess:
        """Return the process for an event at this time."""
        count = bisect_right(self._history, time, key=lambda entry: entry[0])
        declared = self._history[count - 1][1] if count else None
        return AppliedProcess(declared or self._current or "gated", declared is not None)

    def find_system(self, record: DeploymentRecord) -> str:
        """Return the name of the declared system if it made a deployment, otherwise ""."""
        creator = record.creator or ""
        is_declared = creator and is_declared_creator(self.entry, creator, record.environment, self._creators)
        return self.system if is_declared else ""

    def is_reviewed(self, record: DeploymentRecord, process: AppliedProcess) -> bool:
        """Return whether a deployment is tested as `reviewed`. A later declaration does not cover a deployment that had
        to pass an approval gate."""
        has_gate = bool(record.required or record.gates or record.bypass) and not self.find_system(record)
        return process.name == "reviewed" and (process.was_declared or not has_gate)

    def select_tested(self, period: Interval) -> Interval:
        """Return the part of a period whose changes are tested. `production: false` ends it with the last reading
        without this entry, unless the repository was deployed since the start of the period."""
        is_omitted = self.entry is not None and self.entry.production is False
        if not is_omitted or any(each.record.when >= period[0] for each in self._facts.deployments.values()):
            return period
        return period[0], min(period[1], max(period[0], self._facts.production_until))

    def summarize(self, rows: Sequence[Row], period: Interval) -> RegisterService | None:
        """Return what the register discloses about the repository. None if nothing was ever declared."""
        start = self.select_tested(period)[1]
        if start == period[1]:
            return self._summarize_tested(rows)
        times = (change.record.merged_at for branch in self._facts.branches.values() for change in branch.line())
        untested = RegisterService(
            repository=self._repository, process=None, since="", earlier_changes=0, other_changes=0
        )
        summary = self._summarize_tested(rows) if rows else None
        return replace(summary or untested, omitted_changes=sum(start <= time < period[1] for time in times))

    def _summarize_tested(self, rows: Sequence[Row]) -> RegisterService | None:
        process = self._current or "gated"
        other = sum((row.process or "gated") != process for row in rows)
        if self._current is None and not self.system and not other:
            return None
        since = [time for time, _ in takewhile(lambda entry: entry[1] == self._current, reversed(self._history))]
        earlier = (row for row in rows if row.process and not self.find_process(row.merged_at).was_declared)
        return RegisterService(
            repository=self._repository,
            process=self._current,
            since=since[-1][:10] if since and self._current else "",
            earlier_changes=sum(any(entry.approvers == [] for entry in row.deployments) for row in earlier),
            other_changes=other,
            entry=self.entry if self.entry and self.system else UNSET,
            has_records=self.has_system_records,
        )
