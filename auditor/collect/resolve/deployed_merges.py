"""Find the repositories whose pipelines deploy each merge or Git tag to production. These are their releases."""

from collections.abc import Callable, Container, Mapping
from functools import cache, lru_cache

from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.purposes import names_documentation
from auditor.analysis.vocabulary.stages import DEVELOPMENT_WORDS, names_other_environment
from auditor.evidence.compressed import candidates, with_entries
from auditor.evidence.context import DeployedMerges
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job, Pipeline, Start
from auditor.model.ids import repository_of
from auditor.model.record import group_by
from auditor.readers.filter_patterns import is_selected, select_names, selects_tag

_WEBSITES = frozenset({"cloudflare-pages", "gh-pages", "github-pages", "netlify"})
"""Hosts of documentation and other sites without a database."""
_VERBS = ("deploy", "migrate")
_MAX_CHAIN = 3

type _Neighbors = Callable[[str], list[Pipeline]]
"""Returns the pipelines of a repository."""


def find_deployed_merges(
    pipelines: Mapping[str, Pipeline], jobs: Mapping[str, Job], scope: Scope
) -> dict[str, list[DeployedMerges]]:
    """Return the pushes that deploy the application to production, for each repository. If a Git tag does, only tags
    count."""
    by_repository = group_by(pipelines, repository_of)
    neighbors = lru_cache(1)(lambda repository: [pipelines[identity] for identity in by_repository[repository]])
    senders: dict[str, list[Job]] = {}
    for _, job in with_entries(jobs, "dispatches"):
        if job.dispatches:
            senders.setdefault(repository_of(job.pipeline), []).append(job)
    merges = _find_possible_merges(pipelines, jobs, senders, neighbors, by_repository)
    by_tag: dict[str, list[DeployedMerges]] = {}
    builders, versioned = cache(lambda: _find_commit_builders(jobs)), cache(lambda: _find_versioned_pipelines(jobs))
    for _, job in candidates(jobs, "verb", *_VERBS):
        deployments = [
            touch
            for touch in job.touches or ()
            if touch.verb in _VERBS and touch.tool not in _WEBSITES and on_production(touch, scope)
        ]
        if not deployments or job.pipeline not in pipelines:
            continue
        repository = repository_of(job.pipeline)
        starts = _list_starts(job, neighbors, pipelines)
        for sender in senders.get(repository, ()):
            if sender.pipeline in pipelines and _dispatches(sender, pipelines[job.pipeline], repository):
                starts += _list_starts(sender, neighbors, pipelines)
        for start in starts:
            if start.cause == "tag":
                by_tag.setdefault(repository, []).append(DeployedMerges([], [], start.tags or []))
        if job.needs_release or (job.product == "gocdnext" and job.gates != []):  # only selected commits are deployed
            continue
        if all(touch.unread for touch in deployments) and job.pipeline not in versioned():
            merges.setdefault(repository, []).append(DeployedMerges([], [], is_unread=True))
        # With a filter for paths, the job must show that it deploys more than a part such as the documentation.
        is_application = any(touch.images or touch.builds_image or touch.verb == "migrate" for touch in deployments)
        has_source = any(each.builds_image or each.platform == "source" for each in deployments)
        for start in starts:
            is_certain = is_application or not start.paths
            paths = [path for path in start.paths or () if not path.startswith(("!", ".github/"))]
            if start.cause == "push" and (is_certain or not all(map(names_documentation, paths))):
                merges.setdefault(repository, []).append(_select_merges(job, start, is_certain=is_certain))
            elif (
                start.cause in {"manual", "schedule"}
                and (has_source or job.pipeline in builders())
                and job.pipeline not in versioned()
            ):
                merges.setdefault(repository, []).append(_select_merges(job, start, is_certain=False))
    return merges | {name: found if all(push.tags for push in found) else [] for name, found in by_tag.items()}


def _find_commit_builders(jobs: Mapping[str, Job]) -> set[str]:
    """Return the pipelines that build an image and name it after the commit."""
    return {
        job.pipeline
        for _, job in candidates(jobs, "tag_kind", "commit")
        if any(image.by == "build" and image.tag_kind == "commit" for image in job.publishes or ())
    }


def _find_versioned_pipelines(jobs: Mapping[str, Job]) -> set[str]:
    """Return the pipelines that create a Git tag, or may check out a version that a person selects."""
    return {job.pipeline for _, job in with_entries(jobs, "tag_creations") if job.tag_creations} | {
        job.pipeline
        for _, job in candidates(jobs, "type", "code")
        if any(item.type == "code" and item.origin in {"starter", "unknown"} for item in job.inputs or ())
    }


def _select_merges(job: Job, start: Start, *, is_certain: bool) -> DeployedMerges:
    pulled = next((touch.branch for touch in job.touches or () if touch.verb == "deploy" and touch.branch), "")
    is_behind = (
        pulled and not names_other_environment(pulled) and {*DEVELOPMENT_WORDS, "main", "master"} & {*start.branches}
    )
    if is_behind or pulled in start.branches:  # any other branch can be far ahead of the last run
        return DeployedMerges([pulled], [], is_certain=is_certain)
    excluded = [*job.excluded_branches, *(name[1:] for name in start.branches if name.startswith("!"))]
    return DeployedMerges(start.branches or ["*"], excluded, is_certain=is_certain)


def _find_possible_merges(
    pipelines: Mapping[str, Pipeline],
    jobs: Mapping[str, Job],
    senders: Mapping[str, list[Job]],
    neighbors: _Neighbors,
    read: Container[str],
) -> dict[str, list[DeployedMerges]]:
    """Return the pushes that possibly deploy, for each repository in which no other job possibly deploys tags."""
    unknown = [job for _, job in candidates(jobs, "touches", None) if job.touches is None]
    possible = [job for job in unknown if not job.possible_changes or "deploy" in job.possible_changes]
    possible += [job for group in senders.values() for job in group if _hands_over(job, read)]
    merges: dict[str, list[DeployedMerges]] = {}
    by_tag: set[str] = set()
    for job in possible:
        if job.pipeline not in pipelines or names_other_environment(job.environment):
            continue
        repository = repository_of(job.pipeline)
        starts = _list_starts(job, neighbors, pipelines)
        pushes = [_select_merges(job, start, is_certain=False) for start in starts if start.cause == "push"]
        merges.setdefault(repository, []).extend(pushes)
        if not pushes and any(start.cause == "tag" for start in starts):
            by_tag.add(repository)
    return {name: found for name, found in merges.items() if found and name not in by_tag}


def _hands_over(job: Job, read: Container[str]) -> bool:
    """Return whether a job starts a workflow of an unread repository that can deploy the application to production."""
    return any(
        not (
            names_other_environment(request.environment) or names_documentation(f"{request.repository} {request.name}")
        )
        for request in job.dispatches
        if request.repository and request.repository not in read
    )


def _dispatches(sender: Job, pipeline: Pipeline, repository: str) -> bool:
    """Return whether a job starts a pipeline of its own repository, and names no environment other than production."""
    return any(
        request.event == start.event and is_selected(start.types or [pipeline.name, pipeline.title], request.name)
        for request in sender.dispatches
        if request.repository in {"", repository} and not names_other_environment(request.environment)
        for start in pipeline.starts or ()
    )


def _list_starts(job: Job, neighbors: _Neighbors, pipelines: Mapping[str, Pipeline]) -> list[Start]:
    """Return the triggers of a job, and of the pipelines whose end starts it."""
    starts = _list_own_starts(pipelines[job.pipeline])
    level = starts
    for _ in range(_MAX_CHAIN):
        links = {(start.source, tuple(start.source_branches or ())) for start in level if start.cause == "upstream"}
        level = [
            selected
            for source, patterns in sorted(links)
            for other in _select_pipelines(source, neighbors(repository_of(job.pipeline)))
            for start in _list_own_starts(other)
            if (selected := _filter_start(start, patterns)) is not None
        ]
        starts += filter(None, (_filter_start(start, tuple(job.source_branches or ())) for start in level))
    return starts


def _select_pipelines(source: str, pipelines: list[Pipeline]) -> list[Pipeline]:
    """Return the pipelines that the source of a trigger names."""
    selected = set(select_names(source.split(", "), [each.title or each.name for each in pipelines]))
    return [each for each in pipelines if source in {each.name, each.title} or (each.title or each.name) in selected]


def _list_own_starts(pipeline: Pipeline) -> list[Start]:
    """Return the triggers of a pipeline. `on: push` without a filter also runs for tags, but does not wait for one."""
    starts = pipeline.starts or []
    unfiltered = {start.at for start in starts if start.cause == "push" and not start.branches}
    return [start for start in starts if start.cause != "tag" or start.at not in unfiltered]


def _filter_start(start: Start, patterns: tuple[str, ...]) -> Start | None:
    """Return the part of a trigger that the branch filter of a later workflow selects. Wildcards can select tags."""
    if not patterns or start.cause == "upstream":
        return start
    if start.cause == "tag":
        return start if any("*" in name and "/" not in name for name in patterns) else None
    branches = [name for name in start.branches if selects_tag(patterns, name)]
    branches += [name for name in patterns if not start.branches or selects_tag(start.branches, name)]
    return replace(start, branches=branches) if branches else None
