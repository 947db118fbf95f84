"""Keep the analysis of a folder with workflows, so that it is done once.

Without auditor.yaml, the scope is assumed from the facts of the jobs. The audit then builds these facts again from the
same analysis, with that scope. The steps are analyzed again only if the scope changes their effects.
"""

from collections.abc import Callable, Hashable, Iterator
from typing import Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.production.mentions import UNDECLARED
from auditor.analysis.production.unread_steps import find_unread_steps
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.steps.context import Actions, UnknownList
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.evidence.context import CollectContext
from auditor.model import Fact, Gap
from auditor.model.configuration import Scope
from auditor.readers.text import files, memo

JOB_BYTES = 60_000
"""Approximate memory for the analysis of a job."""


class AnalyzedWorkflow(Struct, frozen=True):
    """The analysis of a workflow, with its input."""

    pipelines: list[tuple[str, Pipeline, list[AnalyzedJob]]]
    has_callers: bool
    calls: set[str]
    """The paths or references of the workflows that it calls, also indirectly."""
    sources: set[str]
    """The IDs of the sources that no earlier workflow read."""
    analyzed: list[AnalyzedJob] | None
    finished: list[Actions] | None
    """Its entries in `Repository.analyzed` and `Repository.finished`."""
    whole: Pipeline | None = None
    """All of its jobs and events, if some jobs never run."""


class Analysis(Struct):
    """The workflows of a folder, before it is decided which jobs change production."""

    repository: Repository
    items: list[tuple[str, Fact] | Gap] = []
    """The facts and gaps of files and pipelines."""
    pipelines: list[tuple[str, Pipeline, list[AnalyzedJob]]] = []
    """Each pipeline with its ID and its jobs."""
    workflows: dict[str, AnalyzedWorkflow] = {}
    """The same by the path of the workflow."""
    operations: int = 0
    """The work for all workflows, as in `Budget`."""

    def add(self, path: str, workflow: AnalyzedWorkflow) -> None:
        """Add a workflow, which can be from another analysis."""
        self.workflows[path] = workflow
        self.pipelines += workflow.pipelines
        if workflow.analyzed is not None:
            self.repository.analyzed[path] = workflow.analyzed
        if workflow.finished is not None:
            self.repository.finished[path] = workflow.finished

    @property
    def jobs(self) -> list[AnalyzedJob]:
        return [job for _, _, jobs in self.pipelines for job in jobs]


class _Kept(Struct, frozen=True):
    analysis: Analysis
    lists: list[tuple[Struct, str, list[Any], list[Any]]]
    """Each list that building the facts can change: its owner, its field, the list, and its items before."""
    unknown_lists: list[dict[str, UnknownList]]
    """`Actions.unknown_lists` of each job before."""
    opened: files.Opened


def analyze_once(options: object, context: CollectContext, analyze: Callable[[], Analysis]) -> Analysis:
    """Return the result of `analyze`, or the one from which the scope was assumed. `options`: what `analyze` depends on
    besides the context."""
    if context.rule_paths.get("configuration"):
        return analyze()
    key = _key(options, context)
    kept: _Kept | None = memo.take(key)
    if context.scope is UNDECLARED:
        with files.track_opened_files() as opened:
            analysis = analyze()
        unknown = [dict(job.actions.unknown_lists) for job in analysis.jobs]
        memo.keep(key, _Kept(analysis, list(_copy_lists(analysis)), unknown, opened), JOB_BYTES * len(analysis.jobs))
        return analysis
    if kept is None or context.scope.services or not _restore(kept, context):
        return analyze()
    repository = kept.analysis.repository
    context.ledger.add_again(repository.workspace.context.ledger, collector=context.collector, read_at=context.as_of)
    files.add_opened(kept.opened)
    repository.workspace.context = context
    return replace(kept.analysis, repository=replace(repository, scope=context.scope))


def _key(options: object, context: CollectContext) -> tuple[Hashable, ...]:
    """Return everything that an analysis depends on, except the files and the names of production."""
    scope = context.scope
    values = (options, context.root, context.places, context.pages, scope.organization, scope.production.branches)
    return "workflows", context.file_server is None, tuple(context.tools), msgspec.json.encode(values, enc_hook=str)


def _copy_lists(analysis: Analysis) -> Iterator[tuple[Struct, str, list[Any], list[Any]]]:
    for job in analysis.jobs:
        for owner in (job.actions, job.actions.fetched, job.reader.outsiders):
            for name in owner.__struct_fields__:
                if isinstance(value := getattr(owner, name), list):
                    yield owner, name, value, value.copy()


def _restore(kept: _Kept, context: CollectContext) -> bool:
    """Undo what building the facts has changed. Return whether the analysis is valid in this context."""
    workspace = kept.analysis.repository.workspace
    has_responses = any(source.kind == "live" for source in workspace.context.sources.values())
    if workspace.depends_on_date or (has_responses and context.answers.replay):  # recorded responses have own times
        return False
    for owner, name, value, items in kept.lists:
        value[:] = items
        setattr(owner, name, value)
    for job, unknown in zip(kept.analysis.jobs, kept.unknown_lists, strict=True):
        job.actions.unknown_lists = unknown
    return all(_apply_scope(job, context.scope) for job in kept.analysis.jobs)


def _apply_scope(job: AnalyzedJob, scope: Scope) -> bool:
    """Apply a scope to a job. Return whether its steps have the same effects as with the scope UNDECLARED."""
    signs, context = job.signs, job.signs.context
    signs.question = None
    context.production_secrets = frozenset(
        name for name in context.secrets if matches_any(scope.production.secrets, name)
    )
    if signs.declaration(scope) or (context.production_secrets and context.uses_production_secrets):
        return False
    if not (context.production_secrets or job.known_touches):  # the scope applies only to these
        return True
    touches, job.actions.touches = job.actions.touches, job.known_touches
    steps = find_unread_steps(signs, scope)
    job.actions.touches = touches
    return steps == job.unread_steps
