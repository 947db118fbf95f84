"""List the analyzed jobs that end before a job starts.

A chain of 200 jobs has 20,000 pairs of jobs. This module handles them with built-in functions, so that they cost little
beside the analysis of the jobs.
"""

from collections.abc import Iterable
from itertools import compress

from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.job_gates import may_have_gate
from auditor.collectors.github_actions.jobs.outcomes import JobGraph


class EarlierJobs:
    """The analyzed jobs of one pipeline, by their position in its graph."""

    def __init__(self, jobs: Iterable[AnalyzedJob], graph: JobGraph) -> None:
        self.by_node: dict[str, list[AnalyzedJob]] = {}
        for job in jobs:
            self.by_node.setdefault(job.node.id, []).append(job)
        self._graph, self._sorted = graph, self._list_jobs(sorted(self.by_node))
        self._verifying = [job for job in self._sorted if job.actions.fetched.verifications]
        ordered = self._list_jobs(graph.nodes)
        self._gated = [job for job in ordered if may_have_gate(job) and len(self.by_node[job.node.id]) == 1]
        self._ids, self._actions = [job.id for job in ordered], [job.actions for job in ordered]
        self._stops = {name: graph.flag_stopping_jobs(name) for name in self.by_node}
        positions = [index for index, name in enumerate(graph.nodes) for _ in self.by_node.get(name, ())]
        if positions != list(range(len(graph.nodes))):  # a call has no analyzed job, and a matrix can have several
            self._stops = {name: bytes([flags[index] for index in positions]) for name, flags in self._stops.items()}

    def list_stopping_ids(self, job: AnalyzedJob) -> list[str]:
        """Return the IDs of the jobs whose failure prevents a job from starting, in the order of the workflow."""
        return list(compress(self._ids, self._stops[job.node.id]))

    def list_stopping_actions(self, job: AnalyzedJob) -> list[Actions]:
        """Return the effects of the jobs in `list_stopping_ids`."""
        return list(compress(self._actions, self._stops[job.node.id]))

    def list_preceding(self, job: AnalyzedJob) -> list[AnalyzedJob]:
        """Return the jobs that end before a job starts, with success or failure, sorted by their names."""
        preceding = self._graph.preceding_jobs(job.node.id)
        return [other for other in self._sorted if other.node.id in preceding]

    def list_required_gates(self, job: AnalyzedJob) -> list[AnalyzedJob]:
        """Return the jobs that can have an environment, and without which a job does not start."""
        return self._select_required(self._gated, job)

    def list_required_verifications(self, job: AnalyzedJob) -> list[Actions]:
        """Return the effects of the jobs that verify something, and without which a job does not start."""
        return [other.actions for other in self._select_required(self._verifying, job)]

    def _select_required(self, jobs: list[AnalyzedJob], job: AnalyzedJob) -> list[AnalyzedJob]:
        required = self._graph.required_jobs(job.node.id) if jobs else ()
        return [other for other in jobs if other.node.id in required]

    def _list_jobs(self, names: Iterable[str]) -> list[AnalyzedJob]:
        return [job for name in names for job in self.by_node.get(name, ())]
