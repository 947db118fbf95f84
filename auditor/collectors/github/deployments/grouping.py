"""Combine the deployment records that waited for the same approval.

One approval releases all jobs of a run that wait for the environment at that time, such as the jobs of a matrix. A job
that waits later needs a new approval.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from auditor.collectors.github.deployments.records import DeploymentRecord


@dataclass(frozen=True)
class Group:
    """The started records of one commit that the same approval released."""

    records: list[DeploymentRecord]
    """Oldest first."""
    rounds: int
    """How many times jobs of the run were released for this environment."""
    has_later_stop: bool
    """Whether a later job of the run was not released, so that a rejection may be for that job."""

    @property
    def first(self) -> DeploymentRecord:
        return self.records[0]

    @property
    def started(self) -> str:
        return min(record.started for record in self.records)

    @property
    def outcome(self) -> Literal["succeeded", "failed", "running"]:
        outcomes = {record.outcome for record in self.records}
        return "failed" if "failed" in outcomes else "running" if "running" in outcomes else "succeeded"


def group_records(records: list[DeploymentRecord]) -> list[Group]:
    """Return the groups in the order in which they started. `records`: those of one environment, oldest first."""
    by_run: dict[tuple[int, int], list[DeploymentRecord]] = {}
    for record in records:
        by_run.setdefault((record.run, 0 if record.run else record.number), []).append(record)
    groups = [group for of_run in by_run.values() for group in _group_run(of_run)]
    return sorted(groups, key=lambda group: (group.started, group.first.number))


def _group_run(records: list[DeploymentRecord]) -> Iterator[Group]:
    rounds: list[list[DeploymentRecord]] = []
    for job in (record for record in records if record.is_job and record.released):
        if rounds and job.created <= rounds[-1][0].released:
            rounds[-1].append(job)
        else:
            rounds.append([job])
    rounds = rounds or [[]]
    for record in records:
        if not record.is_job:  # a step created it with the API, so it belongs to the job that was running
            next((jobs for jobs in reversed(rounds) if jobs and jobs[0].created <= record.created), rounds[0]).append(
                record
            )
    last_stop = max((record.created for record in records if record.is_job and not record.released), default="")
    for released in rounds:
        by_commit: dict[str, list[DeploymentRecord]] = {}
        for record in released:
            if record.started:
                by_commit.setdefault(record.commit, []).append(record)
        for started in by_commit.values():
            yield Group(started, len(rounds), has_later_stop=last_stop >= started[0].created)
