"""Work out which jobs of a GitHub Actions workflow can start if other jobs fail or are skipped.

`needs` alone does not show whether a test or an approval protects a deployment, because `if` can override it:

    test: {}
    deploy: {needs: test}                     # `test` stops this job: it does not start if `test` fails
    report: {needs: test, if: always()}       # `test` precedes this job, but does not stop it
    rollback: {needs: deploy, if: failure()}  # this job needs a failure

`JobGraph` takes the jobs and the events of a workflow, and answers such questions. It has three relations, of which each
is stricter than the previous one:

- A *preceding* job ends before the later job starts.
- A *stopping* job also prevents the later job from starting if it fails.
- A *required* job also prevents this if it is skipped, or it cannot be skipped.

The answers come from a `Simulation` with one run for each job, in which this job is forced to fail or to be skipped.
All these runs are computed at once. A set of runs (`Runs`) is an integer with one bit for each run, so `a | b` is the
union of two sets, `a & b` their intersection, and `a & ~b` their difference. In the example, `test` fails in the run
`0b0001` and `deploy` in the run `0b0010`. `rollback` starts in both of them, which is the set `0b0011`.

A *call* is a job that uses a reusable workflow. The jobs of that workflow are part of the graph too.
"""

from collections.abc import Callable, Mapping
from typing import Literal

from msgspec import Struct

from auditor.collectors.github_actions.calls.expand import JobNode, sort_jobs
from auditor.collectors.github_actions.jobs.parallel_runs import ParallelRuns, Runs
from auditor.collectors.github_actions.values.conditions import FAILED, SUCCEEDED, parse_if
from auditor.collectors.github_actions.values.lookup import Lookup, RunContext
from auditor.readers.github_expressions import (
    ANY_STATUS,
    Condition,
    Status,
    Values,
    evaluate_condition,
    known,
)

Result = Literal["success", "failure", "skipped"]
_SKIPPED = Status(success=known(False), failure=known(False), cancelled=known(False))
"""The values of `success()`, `failure()` and `cancelled()` if an earlier job was skipped, and none failed."""
_NO_RUNS: Runs = 0
_SINGLE_RUN: Runs = 1
"""The set of all runs in a simulation that has only one."""


class JobGraph(Struct, eq=False):
    """The jobs of a pipeline, with their conditions. The private fields are caches."""

    nodes: Mapping[str, JobNode]
    """The jobs by their IDs. A call comes before the jobs that it calls."""
    run: RunContext
    """The events, inputs and people for which conditions are evaluated."""
    _conditions: dict[str, Condition | None] = {}
    _preceding: dict[str, frozenset[str]] = {}
    _preceding_runs: dict[str, Runs] = {}
    """ID of a job -> the runs in which one of its preceding jobs has a forced result."""
    _forced_run: dict[str, Runs] = {}
    """ID of a job -> the one run in which its result is forced."""
    _started_after: dict[Result, dict[str, Runs]] = {}
    """Forced result -> ID of a job -> the runs in which this job can start."""
    _selected: dict[Callable[[JobNode], bool], list[JobNode]] = {}
    _is_skippable: dict[str, bool] = {}
    _skippable_ids: frozenset[str] | None = None
    _stopping: dict[str, frozenset[str]] = {}
    _running: list[tuple[RunContext, dict[str, JobNode]]] = []
    """Each argument of `running_jobs` with its result."""

    def __post_init__(self) -> None:
        self._forced_run = {name: 1 << index for index, name in enumerate(self.nodes)}

    # The relations between jobs

    def preceding_jobs(self, identity: str) -> frozenset[str]:
        """Return the IDs of all jobs that must have ended before a job starts, with those that a needed job calls."""
        if identity not in self.nodes:  # it never runs for this event
            return frozenset()
        if not self._preceding:
            for node in sort_jobs(self.nodes):
                self._find_preceding(node)
        return self._preceding[identity]

    def stopping_jobs(self, identity: str) -> frozenset[str]:
        """Return the IDs of the preceding jobs whose failure prevents a job from starting."""
        if identity not in self._stopping:
            tolerated_runs = self._find_tolerated_failures(identity)
            stopping = self.preceding_jobs(identity)
            if tolerated_runs & self._preceding_runs[identity]:  # otherwise, all preceding jobs stop it
                stopping = frozenset(name for name in stopping if not tolerated_runs & self._forced_run[name])
            self._stopping[identity] = stopping
        return self._stopping[identity]

    def flag_stopping_jobs(self, identity: str) -> bytes:
        """Return one byte for each job in `nodes`: 1 if the job is in `stopping_jobs`, otherwise 0."""
        is_stopping = self.stopping_jobs(identity).__contains__
        return bytes(map(is_stopping, self.nodes))  # a loop in Python would run for each pair of jobs

    def required_jobs(self, identity: str) -> frozenset[str]:
        """Return the IDs of the preceding jobs that must succeed for a job to start."""
        if self._skippable_ids is None:
            self._skippable_ids = frozenset(name for name, node in self.nodes.items() if self.can_be_skipped(node))
        stopping = self.stopping_jobs(identity)
        avoidable = {name for name in stopping & self._skippable_ids if self.starts_after(name, "skipped", identity)}
        return stopping - avoidable if avoidable else stopping

    def stops(self, earlier: str, later: str) -> bool:
        """Return whether a job does not start if an earlier job has failed."""
        return earlier in self.stopping_jobs(later)

    def is_required(self, earlier: str, later: str) -> bool:
        """Return whether a job starts only if an earlier job has succeeded, and neither failed nor was skipped."""
        if not self.stops(earlier, later):
            return False
        is_avoidable = self.can_be_skipped(self.nodes[earlier]) and self.starts_after(earlier, "skipped", later)
        return not is_avoidable

    def starts_after(self, earlier: str, result: Result, later: str) -> bool:
        """Return whether a job can start if one of its preceding jobs has the result `failure` or `skipped`."""
        return bool(self._simulate(result)[later] & self._forced_run[earlier])

    def needs_failure(self, identity: str) -> bool:
        """Return whether a job can start only if a preceding job has failed."""
        if not any(self.starts_after(name, "failure", identity) for name in self.preceding_jobs(identity)):
            return False
        without_failures = Simulation(self, _SINGLE_RUN, forced_failures={}, forced_skips={})
        return not without_failures.start(self.nodes[identity])

    # Selections of jobs

    def select_jobs(self, test: Callable[[JobNode], bool]) -> list[JobNode]:
        """Return the jobs that pass a test. Each job is tested once for all calls with the same function."""
        if test not in self._selected:
            self._selected[test] = list(filter(test, self.nodes.values()))
        return self._selected[test]

    def running_jobs(self, run: RunContext) -> dict[str, JobNode]:
        """Return the jobs that can run for other events or people than those of `self.run`.

        A job is *excluded* if its own condition is always false there. The jobs that need it are skipped too, unless
        their conditions allow them to start.
        """
        for cached_run, cached_jobs in self._running:
            if cached_run == run:
                return cached_jobs
        # The parsed conditions and the order of the jobs are the same for all events.
        graph = JobGraph(
            self.nodes,
            run,
            _conditions=self._conditions,
            _preceding=self._preceding,
            _preceding_runs=self._preceding_runs,
        )
        excluded = {name for name, node in self.nodes.items() if not graph.can_start(node)}
        blocked = self._find_blocked_jobs(graph, excluded)
        running: dict[str, JobNode] = {}
        for name, node in self.nodes.items():  # a calling job comes before those that it calls
            is_reached = node.caller is None or node.caller.id in running
            is_stopped = name in blocked and not self.preceding_jobs(name).isdisjoint(excluded)
            if is_reached and name not in excluded and not is_stopped:
                running[name] = node
        self._running.append((run, running))
        return running

    # The condition of a single job

    def get_condition(self, node: JobNode) -> Condition | None:
        """Return the parsed `if` of a job, None if it has none or an invalid one."""
        if node.id not in self._conditions:
            self._conditions[node.id] = parse_if(node.job.condition)
        return self._conditions[node.id]

    def evaluate(self, node: JobNode, status: Status) -> Values:
        """Return the possible values of a job's condition. `status`: the values of `success()` and similar functions."""
        condition = self.get_condition(node)
        if condition is not None:
            return evaluate_condition(condition, Lookup(run=self.run, node=node, env=(node.workflow.env,)), status)
        if node.job.condition is not None:  # an invalid condition counts as true
            return known(True)
        return status.success  # the default condition of GitHub

    def can_start(self, node: JobNode) -> bool:
        """Return whether the condition of a job can be true, for some results of the jobs that it needs."""
        condition = self.get_condition(node)
        if condition is None or not condition.uses_status:
            return self.evaluate(node, ANY_STATUS).can_be(True)
        # With a function such as `always()`, `needs.JOB.result` can have any value, for which "" stands.
        lookup = Lookup(run=self.run, node=node, env=(node.workflow.env,), find_result=lambda _: "")
        return evaluate_condition(condition, lookup, ANY_STATUS).can_be(True)

    def can_be_skipped(self, node: JobNode) -> bool:
        """Return whether a job's own condition, or that of a job that calls it, can skip it although nothing failed."""
        if node.id not in self._is_skippable:
            is_skippable = self.evaluate(node, SUCCEEDED).can_be(False)
            if not is_skippable and node.caller is not None:
                is_skippable = self.can_be_skipped(node.caller)
            self._is_skippable[node.id] = is_skippable
        return self._is_skippable[node.id]

    # Helpers

    def _find_preceding(self, node: JobNode) -> frozenset[str]:
        """Return the preceding jobs of a job, and store them in `_preceding` and `_preceding_runs`."""
        if node.id in self._preceding:
            return self._preceding[node.id]
        self._preceding[node.id] = frozenset()  # ends the recursion in cycles, which GitHub rejects
        needed = [name for name in node.needs if name in self.nodes]
        awaited = frozenset(needed).union(*map(self._list_called_jobs, needed))

        # A called job also waits for the jobs that precede its caller, but not for the caller itself.
        parents = needed
        if node.caller is not None and node.caller.id in self.nodes:
            parents = [*needed, node.caller.id]
        inherited = [self._find_preceding(self.nodes[name]) for name in parents]
        self._preceding[node.id] = awaited.union(*inherited)

        runs = sum(map(self._forced_run.__getitem__, awaited))  # the bits differ, so their sum is their union
        for name in parents:
            runs |= self._preceding_runs.get(name, _NO_RUNS)
        self._preceding_runs[node.id] = runs
        return self._preceding[node.id]

    def _list_called_jobs(self, identity: str) -> set[str]:
        """Return the IDs of the jobs that a job calls, also through nested workflows."""
        called = {name for name in self.nodes[identity].called if name in self.nodes}
        return called.union(*(self._list_called_jobs(name) for name in called))

    def _find_tolerated_failures(self, identity: str) -> Runs:
        """Return the runs in which a job can start although another job fails."""
        tolerated_runs = self._simulate("failure")[identity]
        for node in self.select_jobs(self._continues_on_error):
            tolerated_runs |= self._forced_run[node.id]
        return tolerated_runs

    def _continues_on_error(self, node: JobNode) -> bool:
        """Return whether GitHub treats a failure of the job as a success, also in `needs`."""
        setting = node.job.continue_on_error
        return setting is not None and Lookup(run=self.run, node=node).value_of(setting).options == (True,)

    def _simulate(self, result: Result) -> dict[str, Runs]:
        """Force each job to have a result in a run of its own. Return the runs in which each job can start."""
        if result not in self._started_after:
            all_runs = sum(self._forced_run.values())
            if result == "failure":
                simulation = Simulation(self, all_runs, forced_failures=self._forced_run, forced_skips={})
            else:
                simulation = Simulation(self, all_runs, forced_failures={}, forced_skips=self._forced_run)
            self._started_after[result] = simulation.run()
        return self._started_after[result]

    def _find_blocked_jobs(self, graph: JobGraph, excluded: set[str]) -> set[str]:
        """Return the jobs of `graph` that cannot start if the excluded jobs are skipped, even after a failure."""
        if not excluded:
            return set()
        skips = dict.fromkeys(excluded, _SINGLE_RUN)
        started = Simulation(graph, _SINGLE_RUN, forced_failures={}, forced_skips=skips).run()
        blocked = {name for name, runs in started.items() if not runs}
        if blocked <= excluded:
            return blocked
        # A failure can start further jobs, such as a rollback. Let each job that has started fail in a run of its own.
        failures = {name: self._forced_run[name] for name, runs in started.items() if runs and name not in excluded}
        all_runs = sum(failures.values())
        skips = dict.fromkeys(excluded, all_runs)
        started_after_failure = Simulation(graph, all_runs, forced_failures=failures, forced_skips=skips).run()
        return {name for name in blocked if not started_after_failure[name]}


class Simulation(Struct):
    """Runs of a workflow in which some jobs have a forced result. Each other job succeeds if it starts.

    Each dictionary maps the ID of a job to a set of runs.
    """

    graph: JobGraph
    runs: Runs
    """All runs of this simulation."""
    forced_failures: dict[str, Runs]
    forced_skips: Mapping[str, Runs]
    _started: dict[str, Runs] = {}
    _failed: dict[str, Runs] = {}
    _skipped: dict[str, Runs] = {}
    _after_failure: dict[str, Runs] = {}
    """The runs in which a needed job failed. Like the status functions of GitHub, this includes jobs that are needed
    through others."""
    _after_skip: dict[str, Runs] = {}
    """The runs in which such a job was skipped."""

    def run(self) -> dict[str, Runs]:
        """Return the runs in which each job can start."""
        return {node.id: self.start(node) for node in sort_jobs(self.graph.nodes)}

    def start(self, node: JobNode) -> Runs:
        """Return the runs in which a job can start. The results of the jobs before it must not change afterward."""
        if node.id in self._started:
            return self._started[node.id]
        # These values end the recursion in cycles, which GitHub rejects.
        self._started[node.id] = self._after_failure[node.id] = self._after_skip[node.id] = _NO_RUNS
        nodes = self.graph.nodes

        # A called job can start only in the runs in which its caller does.
        runs = self.runs
        if node.caller is not None and node.caller.id in nodes:
            runs = self.start(node.caller)

        after_failure = after_skip = _NO_RUNS
        for needed in node.needs:
            if needed in nodes:
                self._finish(nodes[needed])
                after_failure |= self._failed[needed] | self._after_failure[needed]
                after_skip |= self._skipped[needed] | self._after_skip[needed]
        self._after_failure[node.id] = after_failure
        self._after_skip[node.id] = after_skip

        self._started[node.id] = self._apply_condition(node, runs, after_failure, after_skip)
        return self._started[node.id]

    def _apply_condition(self, node: JobNode, runs: Runs, after_failure: Runs, after_skip: Runs) -> Runs:
        """Return those of `runs` in which the results of the needed jobs allow a job to start."""
        after_success = runs & ~after_failure & ~after_skip
        condition, source = self.graph.get_condition(node), node.job.condition
        if condition is None or source is None:
            return after_success
        depends_on_results = condition.uses_status or "needs" in source.text
        if not depends_on_results:
            return after_success

        # Within each of these groups, `success()` and `failure()` have the same values in all runs.
        groups = (
            (SUCCEEDED, after_success),
            (FAILED, runs & after_failure),
            (_SKIPPED, runs & after_skip & ~after_failure),
        )
        lookup = Lookup(run=self.graph.run, node=node, env=(node.workflow.env,))
        started = _NO_RUNS
        for status, group in groups:
            parallel = ParallelRuns(lookup, status, self._failed, self._skipped)
            can_be_true, _ = parallel.select(condition.expression, group)
            started |= can_be_true
        return started

    def _finish(self, node: JobNode) -> None:
        """Store the runs in which a job fails, and those in which it is skipped."""
        if node.id in self._failed:
            return
        # These values end the recursion in cycles, which GitHub rejects.
        self._failed[node.id], self._skipped[node.id] = _NO_RUNS, self.runs
        started = self.start(node)

        # A call fails if one of its jobs fails, and is skipped if all of them are skipped.
        called_jobs = [self.graph.nodes[name] for name in node.called if name in self.graph.nodes]
        any_called_failed = _NO_RUNS
        all_called_skipped = self.runs if called_jobs else _NO_RUNS
        for called in called_jobs:
            self._finish(called)
            any_called_failed |= self._failed[called.id]
            all_called_skipped &= self._skipped[called.id]
        failed = started & any_called_failed
        skipped = (self.runs & ~started) | all_called_skipped

        # A forced result replaces the computed one.
        forced_failure = self.forced_failures.get(node.id, _NO_RUNS)
        forced_skip = self.forced_skips.get(node.id, _NO_RUNS)
        self._failed[node.id] = (failed & ~forced_skip) | forced_failure
        self._skipped[node.id] = (skipped & ~forced_failure) | forced_skip
