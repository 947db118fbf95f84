"""Run the collectors of an audit, and decide what is cached or read in parallel."""

from collections.abc import Callable, Sequence
from contextlib import nullcontext
from typing import TYPE_CHECKING

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.collect import parallel, steps
from auditor.collect.plan import Plan, without_inherited
from auditor.collect.runner import EvidenceBuilder, Task, create_tasks, find_file_server, find_label_reader
from auditor.config import Configuration
from auditor.evidence.collected import gaps_of_searches
from auditor.evidence.context import CollectContext
from auditor.policy.library import Library
from auditor.readers.text import memo
from auditor.workers import Workers

if TYPE_CHECKING:
    from auditor.collect.baseline_evidence import BaselineEvidence
    from auditor.collect.cache import CollectorCache

SHARED_RESULTS = 2 * 1024 * 1024
"""Bytes of parsed files in an audit of many repositories, which reads each of them only for a short time."""


class Reader(Struct, frozen=True, kw_only=True):
    """Reads the sources of one or more audits. Neither the workers nor the cache change a byte of the evidence."""

    workers: Workers = field(default_factory=Workers)
    """The processes that read files (default: one for each usable processor)."""
    note: Callable[[str], None] = lambda _: None
    """Receives messages for the user."""
    collector_cache: CollectorCache | None = None
    """What the collectors read in a similar folder, such as the base of a change."""
    earlier_evidence: BaselineEvidence | None = None
    """A document that replaces all sources except files."""

    def plan(self, configuration: Configuration, library: Library, only: Sequence[str], *, probe: bool) -> Plan:
        """Select the tasks to run. Raises ConfigurationError, and UsageError if `only` or `probe` is unusable."""
        earlier = None
        if self.earlier_evidence is not None:
            earlier = self.earlier_evidence.select(configuration, library)
            configuration = self.earlier_evidence.with_scope(configuration)
        configured = create_tasks(configuration, only, probe=probe)
        selected = without_inherited(configured, configuration.root)
        if self.collector_cache is not None and earlier is None:  # the two folders of a change have no Git history
            selected = [task for task in selected if not task.compares_with_git]
        tasks = [task for task in selected if earlier is None or "design" in task.aspects]
        return Plan(configuration, configured, tasks, [task for task in selected if task not in tasks], earlier)

    def read(self, plan: Plan, context: CollectContext) -> tuple[CollectContext, EvidenceBuilder]:
        """Run all collectors except those that need the images in production. Return the context with the final
        scope, and the facts."""
        if any(task.reads_cluster for task in plan.tasks):
            from auditor.collect.clusters.production import add_running_scope

            context = add_running_scope(plan, context)
        context = replace(
            context,
            file_server=find_file_server(plan.tasks, context.answers),
            read_labels=find_label_reader(plan.tasks),
            workers_download=bool(self.workers.scheduler) and not (context.answers.replay or context.answers.offline),
        )
        try:
            is_large = len(context.places) >= parallel.REPOSITORIES_PER_PROCESS and self.collector_cache is None
            with memo.share_caches(SHARED_RESULTS) if is_large else nullcontext():
                gathered = self._read_sources(plan.tasks, context)
            if gathered.archives:
                with memo.share_caches(SHARED_RESULTS):
                    context = self._read_archives(plan, context, gathered)
            gathered.assumed = list(dict.fromkeys(gathered.assumed))  # several parts can make the same assumption
            steps.read_immutable_releases(context, gathered)
        finally:
            steps.close_collectors()
            self.workers.end_processes()
        if plan.earlier is not None:
            gathered.hosted_repositories |= plan.earlier.add_to(gathered, plan.replaced, plan.configuration)
        return context, gathered

    def _read_sources(self, tasks: list[Task], context: CollectContext) -> EvidenceBuilder:
        """Read the checkouts and the servers. The collectors that depend on the pipelines are later rounds, so that
        they are also cached and read in parallel."""
        first = [task for task in tasks if not task.collector.USES_MERGES]
        gathered = EvidenceBuilder()
        pipelines = [task for task in first if "job" in task.collector.KINDS and not task.reads_server]
        if pipelines and any(task.collector.with_jobs for task in first):
            self._read_round(pipelines, context, gathered)
            jobs = gathered.facts["job"]
            first = [task.with_jobs(jobs, context.scope) for task in first if task not in pipelines]
        self._read_round(first, context, gathered)
        if second := [task for task in tasks if task.collector.USES_MERGES]:
            context = replace(context, deployed_merges=steps.list_deployed_merges(context, gathered))
            later = EvidenceBuilder()
            with context.ledger.keep_collectors():  # `repository` also searches the files of the other collectors
                self._read_round(second, context, later)
            gathered.stopped |= later.stopped
            gathered.assumed, later.assumed = later.assumed + gathered.assumed, []  # reports list these first
            if not gathered.merge(later):  # running them together raises the error that names the two sources
                steps.run_collectors(second, context, gathered)
        gathered.gaps += gaps_of_searches(gathered.searches)
        return gathered

    def _read_round(self, tasks: list[Task], context: CollectContext, gathered: EvidenceBuilder) -> None:
        """Add the output of the tasks to `gathered`."""
        independent = set(map(id, parallel.independent_tasks(tasks, context)))
        # the order must not depend on whether other processes read the independent tasks
        tasks = sorted((task for task in tasks if not task.needs_images), key=lambda task: id(task) not in independent)
        if self.collector_cache is not None:
            output, remaining = self.collector_cache.read(tasks, context)
        else:
            output, remaining = parallel.read(tasks, context, self.workers)
        if not gathered.merge(output):  # running them together raises the error that names the two sources
            remaining = tasks
        gathered.compress_late()
        steps.run_collectors(remaining, context, gathered)

    def _read_archives(self, plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> CollectContext:
        """Read the repositories without a checkout. Return the context with the production names that they use."""
        from auditor.collect import archives

        if not any("design" in task.aspects for task in plan.tasks):
            context = archives.settle_scope(context, gathered, self.workers)
        plan.tasks.extend(archives.read(context, gathered, plan.configured, self.workers))
        return context
