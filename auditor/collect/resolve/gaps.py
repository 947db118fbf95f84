"""Look up, remove and create the gaps of jobs and branches."""

from collections.abc import Mapping
from typing import Any

from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import parent_of
from auditor.model.place import At
from auditor.model.record import group_by

UNREAD_PIPELINES = ("pipeline", "job", "repository.other_pipelines")
"""Kinds of gap that can hide any job of a repository."""


class GapIndex:
    """The gaps in a list, by repository or branch. It does not contain the gaps that are added to the list later."""

    def __init__(self, gaps: list[Gap]) -> None:
        self._gaps = gaps
        self._taken: set[int] = set()
        self._by_container = group_by(gaps, lambda gap: parent_of(gap.path))

    def inside(self, container: str) -> list[Gap]:
        """Return the gaps whose path is `container` or starts with `container#`."""
        return [gap for gap in self._by_container.get(container, ()) if id(gap) not in self._taken]

    def at(self, path: str) -> list[Gap]:
        """Return the gaps with this path."""
        return [gap for gap in self.inside(parent_of(path)) if gap.path == path]

    def take(self, kind: str, path: str) -> Gap | None:
        """Mark the gaps for a field of a fact for `remove_taken`, and return the first one."""
        taken = [gap for gap in self.at(path) if gap.kind == kind]
        self._taken.update(map(id, taken))
        return taken[0] if taken else None

    def remove_taken(self) -> None:
        """Remove the marked gaps from the list."""
        self._gaps[:] = [gap for gap in self._gaps if id(gap) not in self._taken]


def build_gap(kind: str, path: str, at: At, reason: str, hint: str, code: str, **fields: Any) -> Gap:
    """Return a gap at a location."""
    return gap_at(at, kind, path, reason, code, hint=hint, **fields)


def hides_steps(gap: Gap, jobs: Mapping[str, Job]) -> bool:
    """Return whether a gap stands for the steps of a job: its changes are unknown, or an unread workflow makes them."""
    job = jobs.get(gap.path) if gap.kind == "job.releases" else None
    return gap.kind == "job.touches" or (job is not None and job.unknown_environment)
