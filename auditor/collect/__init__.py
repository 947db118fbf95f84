"""Collect the evidence: the first half of an audit, from the configuration to the evidence document."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import msgspec

from auditor.collect import archives, baseline_evidence, parallel, settings, steps
from auditor.collect.cache import CollectorCache
from auditor.collect.document import build
from auditor.collect.moved_sources import explain_missing_paths
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import EvidenceBuilder, Task, create_tasks, find_file_server
from auditor.collectors import chart_renderer
from auditor.config import Configuration
from auditor.evidence.collected import gaps_of_searches
from auditor.evidence.context import CollectContext
from auditor.evidence.reuse import RunCache
from auditor.model.evidence import Assumed, Evidence, Period
from auditor.policy.library import Library
from auditor.readers.http.response_store import ResponseStore, default_folder
from auditor.workers import Workers

if TYPE_CHECKING:
    from auditor.collect.reuse import Reuse

Progress = Callable[[str], None]


def collect(
    configuration: Configuration,
    library: Library,
    *,
    as_of: str,
    only: Sequence[str] = (),
    progress: Progress = lambda _: None,
    assumed: Sequence[Assumed] = (),
    answers: ResponseStore | None = None,
    earlier_evidence: baseline_evidence.BaselineEvidence | None = None,
    collector_cache: CollectorCache | None = None,
    probe: bool = False,
    cache: RunCache | None = None,
    workers: Workers | None = None,
    note: Callable[[str], None] = lambda _: None,
) -> Evidence:
    """Return everything that the configured sources contain. Unreadable sources become gaps.

    `only`: names of the sources to read, all if empty. `assumed`: assumptions that the configuration contains.
    `earlier_evidence`: replaces all sources except files. `collector_cache`: reuses what collectors read in a similar
    folder. `probe`: send test Pods to clusters, if the configuration defines them. `cache`: reuses what an earlier
    audit read in repositories that did not change. `workers`: read files in other processes (default: on all usable
    processors). `note`: receives a message about the reused repositories.

    Raises ConfigurationError, and UsageError for unusable options.
    """
    earlier = None if earlier_evidence is None else earlier_evidence.select(configuration, library)
    configuration = configuration if earlier_evidence is None else earlier_evidence.with_scope(configuration)
    configured = create_tasks(configuration, only, probe=probe)
    selected = archives.without_inherited(configured, configuration.root)
    if collector_cache is not None and earlier is None:  # the two folders of a change have no Git history
        selected = [task for task in selected if not task.compares_with_git]
    settings.check_selection(configuration.resolved, library, configuration.path)
    settings.check_known(configuration, library)
    workers = workers or Workers()
    context = _context(configuration, library, selected, as_of, progress, answers, workers)
    tasks = [task for task in selected if earlier is None or "design" in task.aspects]

    reuse = None if cache is None else _open_reuse(cache, context, workers)
    try:
        context, gathered, needing_images = _read_sources(tasks, configured, context, collector_cache, workers, reuse)
    finally:
        workers.end_processes()
    if reuse is not None:
        reuse.save()
        if summary := reuse.summary():
            note(summary)
    if earlier is not None:
        replaced = [task for task in selected if task not in tasks]
        tasks += replaced
        gathered.hosted_repositories |= earlier.add_to(gathered, replaced, configuration)
    if cache is not None:
        for kind, facts in gathered.facts.items():
            facts.keep_open(steps.OPEN_JOBS if kind == "job" else steps.OPEN_FACTS)
        gathered.sources.keep_open(steps.OPEN_SOURCES)
    context = steps.connect_sources(
        tasks, needing_images, context, gathered, declared=configuration.path is not None, workers=workers
    )
    gathered.gaps = explain_missing_paths(gathered.gaps, configuration, gathered.facts["repository"])
    document = build(
        msgspec.structs.replace(configuration, scope=context.scope), tasks, context, gathered, assumed, workers
    )
    return document if earlier is None else earlier.complete(document)


def _open_reuse(cache: RunCache, context: CollectContext, workers: Workers) -> Reuse | None:
    from auditor.collect.reuse import Reuse, file_access

    return Reuse(cache, context, workers) if file_access.IS_SUPPORTED else None


def _read_sources(
    tasks: list[Task],
    configured: list[Task],
    context: CollectContext,
    collector_cache: CollectorCache | None,
    workers: Workers,
    reuse: Reuse | None,
) -> tuple[CollectContext, EvidenceBuilder, list[Task]]:
    """Run the collectors, and add the tasks for repositories without a checkout to `tasks`. Return the context with the
    final scope, the facts, and the tasks that have not run because they need the images in production."""
    context = msgspec.structs.replace(
        context,
        file_server=find_file_server(tasks, context.answers),
        workers_download=bool(workers.scheduler) and not (context.answers.replay or context.answers.offline),
    )
    needing_images = [task for task in tasks if "workload" in task.collector.NEEDS]
    independent = set(map(id, parallel.independent_tasks(tasks, context)))
    # the order must not depend on whether other processes read the independent tasks
    ordered = sorted(
        (task for task in tasks if task not in needing_images), key=lambda task: id(task) not in independent
    )
    create_unpacked: Callable[..., archives.UnpackedRepositories] = archives.UnpackedRepositories
    if reuse is None:
        gathered, remaining = (
            parallel.read(ordered, context, workers)
            if collector_cache is None
            else collector_cache.read(ordered, context)
        )
        steps.run_collectors(remaining, context, gathered)
    else:
        from auditor.collect.reuse import archives as reused

        gathered = EvidenceBuilder()
        reuse.read(ordered, msgspec.structs.replace(context, reusable_commits=reuse.entries.old_commits), gathered)
        create_unpacked = partial(reused.ReusedRepositories, reuse)
    gathered.gaps += gaps_of_searches(gathered.searches)
    if not any("design" in task.aspects for task in tasks):
        context = archives.settle_scope(context, gathered, workers, None if reuse is None else reuse.mentions)
    tasks += archives.read(context, gathered, configured, workers, create_unpacked)  # repositories without a checkout
    gathered.assumed = list(dict.fromkeys(gathered.assumed))  # several parts can make the same assumption
    steps.read_immutable_releases(context, gathered)
    steps.close_collectors(tasks)
    return context, gathered, needing_images


def _context(
    configuration: Configuration,
    library: Library,
    tasks: list[Task],
    as_of: str,
    progress: Progress,
    answers: ResponseStore | None,
    workers: Workers,
) -> CollectContext:
    """Return the input of the collectors."""
    root, organization = configuration.root.absolute(), configuration.scope.organization
    of_files = [(task.collector, task.options) for task in tasks if "design" in task.aspects]
    return CollectContext(
        root,
        as_of,
        configuration.scope,
        places=find_repositories(root, organization, of_files, workers) if of_files or not tasks else [],
        own=repository_at(root, root, organization, named=False),
        risk_paths=settings.parameter(settings.RISK_PARAMETER, configuration.resolved, library) or [],
        rule_paths={
            "policies": configuration.policies,
            "configuration": [] if configuration.path is None else _configuration_files(configuration),
        },
        period=_audit_period(tasks, as_of),
        products=frozenset(task.collector.PRODUCT for task in tasks),
        older=bool(settings.parameter(settings.OLDER_PARAMETER, configuration.resolved, library)),
        progress=progress,
        render_chart=chart_renderer(),
        answers=answers or ResponseStore(default_folder()),
    )


def _audit_period(tasks: list[Task], as_of: str) -> Period | None:
    """Return the longest period that a source covers; None if there is no such source."""
    periods = [
        task.options.period(as_of) for task in tasks if "operation" in task.aspects and not task.collector.DECLARED
    ]
    return min(periods, key=lambda period: period.start, default=None)


def _configuration_files(configuration: Configuration) -> list[Path]:
    """Return the configuration file and the baseline, if they exist."""
    baseline = configuration.baseline.absolute()
    files = [configuration.root / configuration.path.name] if configuration.path else []
    return [*files, *([baseline] if baseline.is_file() else [])]
