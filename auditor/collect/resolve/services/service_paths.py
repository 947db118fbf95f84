"""The paths of one service, while they are collected."""

from __future__ import annotations

from msgspec import Struct

from auditor.analysis.people.permissions import DirectAccess, Job, Unread
from auditor.model.facts.services import Administrators
from auditor.model.place import At


class ServicePaths(Struct):
    """Everything that can change production with one repository."""

    repository: str
    at: At | None = None
    """Location of the first job or GitOps object that changes production. None if there is none."""
    jobs: list[Job] = []
    direct: list[DirectAccess] = []
    namespaces: set[str] = set()
    """Production namespaces that the service deploys to. See also `clusters.SOME_NAMESPACE`."""
    not_evaluated: set[str] = set()
    administrators: list[Administrators] = []
    unread: Unread = ()
    """Why there may be jobs that change production."""
    _keys: set[object] = set()

    def add(self, job: Job, pipeline: str = "") -> None:
        """Add a job, unless an earlier job of the same pipeline needs the same actions."""
        definition = job.definition and job.definition.name
        key = pipeline or job.name, job.source.name, definition, job.trigger, job.gates, bool(job.unread), job.owners
        if (key, job.definition_owners, job.needs_edit) not in self._keys:
            self._keys.add((key, job.definition_owners, job.needs_edit))
            self.jobs.append(job)
