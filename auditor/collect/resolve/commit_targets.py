"""Determine the environment that a commit to a deployment repository changes.

Production workloads in the changed files decide. Otherwise, the names of files, branch, repository and job do.
"""

import posixpath
import re
from bisect import bisect_left
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.changes import has_declared_targets
from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.production.signs import describe_answer
from auditor.analysis.scope.declared import find_job_declaration, list_targets, matches_any, on_production
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.gaps import GapIndex, build_gap
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Commit, ProductionReason, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.readers.text.images import split

UNKNOWN_TARGET = "job.touches.namespace"
_WILDCARD = re.compile(r"[*?]")


class _Target(NamedTuple):
    """What one commit changes."""

    touch: Touch
    gap: Gap | None
    """Why the target is unknown. None if it is known."""
    has_manifests: bool
    """Whether the commit changes audited manifests. Their namespaces count more than a declaration of the job."""


def resolve_commit_targets(
    jobs: list[str], facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield the jobs with the targets of their commits, and a gap for each job with an unknown target."""
    index, finder = GapIndex(gaps), _TargetFinder(facts, repositories)
    for identity in jobs:
        yield from _resolve_job(identity, facts, finder, index, repositories.scope)
    index.remove_taken()


def _resolve_job(
    identity: str, facts: Mapping[str, Any], finder: _TargetFinder, index: GapIndex, scope: Scope
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield a job with its targets and new gaps, and mark the gaps in `index` that these replace."""
    job, touches, targets = facts["job"][identity], list[Touch](), list[_Target]()
    for touch in job.touches:
        own = [finder.find(identity, job, touch, commit) for commit in touch.commits]
        targets += own
        resolved = own[-1].touch if own else touch
        # Only the files suggest that this commit deploys. It may just record the images that a later job applies.
        is_inferred = touch.verb == "observe" != resolved.verb and on_production(resolved, scope)
        if is_inferred and (applying := _list_applying_jobs(identity, touch, facts, scope)):
            resolved = touch
            has_own_approval = any(each.environment or each.gates != job.gates for each in applying)
            if has_own_approval and not find_job_declaration(identity, scope):  # the commit could bypass it
                yield _applied_later_gap(identity, touch)
        touches.append(_explain(resolved, touch, scope))

    unknown = next((target.gap for target in reversed(targets) if target.gap is not None), None)
    has_manifests = any(target.has_manifests for target in targets)
    if unknown is not None or all(touch.namespace is not None for touch in touches):
        index.take(UNKNOWN_TARGET, identity)  # the gap of the collector is settled, or `unknown` replaces it
    if job.unlisted and (unknown is not None or any(on_production(each, scope) for each in touches)):
        index.take("job.touches.production", identity)  # the files outrank an entry of `services` that omits the job
        job = replace(job, unlisted=UNSET)
    if unknown is not None:
        if not (has_manifests or find_job_declaration(identity, scope)):
            hint = f"{unknown.hint} {describe_answer(identity)}"
            unknown = replace(unknown, hint=hint, hint_type=unknown.hint_type or "declaration")
        yield unknown
    yield identity, _with_touches(job, touches, has_manifests=has_manifests)


class _TargetFinder:
    """Compares the files of commits with the audited manifests and charts."""

    def __init__(self, facts: Mapping[str, Any], repositories: AuditedRepositories) -> None:
        self._facts, self._repositories = facts, repositories
        self._namespaces = _namespaces_by_file(facts, repositories)
        self._manifests = sorted(self._namespaces)
        charts = [chart for chart in facts["chart"].values() if chart.production]
        self._production_values = sorted({repositories.file_at(path) for chart in charts for path in chart.values})

    def find(self, identity: str, job: Job, touch: Touch, commit: Commit) -> _Target:
        """Return the target of one commit of a job."""
        repositories, scope = self._repositories, self._repositories.scope
        repository = repositories.find(commit.repository, identity)
        folder = repository if repositories.is_checked_out(repository) else f"*/{repository.rpartition('/')[2]}"
        paths = [f"{folder}/{file}" for file in commit.files]
        changed = {name for file in _find_changed_manifests(paths, self._manifests) for name in self._namespaces[file]}

        # The first of these that shows a target decides: manifests and paths, the values of charts, and the job.
        resolved = _with_target(touch, commit, sorted(changed), scope)
        # For an unlisted job, the entry of `services` has replaced the unknown target by an empty one.
        is_open = _is_neutral(resolved) or (job.unlisted and not list_targets(resolved))
        if is_open and _select_files(paths, self._production_values):
            resolved = _in_production(resolved, scope)
        if _is_neutral(resolved) and changed and not job.unlisted and _is_for_production(job, scope):
            resolved = replace(resolved, namespace="", production="named")

        # Even the files of production are not deployed if the commit goes to a branch that nothing reads.
        may_change_production = resolved.verb != "observe" and (
            resolved.namespace is None or on_production(resolved, scope)
        )
        if may_change_production and _is_other_branch(commit, repository, self._facts, scope):
            resolved = replace(resolved, namespace=None, environment="", cluster="", credential="", production=UNSET)
            return _Target(resolved, _other_branch_gap(identity, touch, repository), bool(changed))
        gap = _unknown_files_gap(identity, touch, repository) if _is_neutral(resolved) else None
        return _Target(resolved, gap, bool(changed))


def _with_touches(job: Job, touches: list[Touch], *, has_manifests: bool) -> Job:
    """Return a job with its resolved changes. If it is still unlisted, the manifests that it commits name another stage."""
    if job.unlisted and has_manifests and all(each.commits or each.verb == "observe" for each in touches):
        job = replace(job, unlisted=replace(job.unlisted, may_deploy=UNSET))
    return replace(job, touches=touches)


def _explain(resolved: Touch, touch: Touch, scope: Scope) -> Touch:
    """Return a commit with the row of the production table for its files, if they change its result."""

    def find_rule(each: Touch) -> str:
        if each.verb != "observe" and on_production(each, scope):
            return "production-files"
        return "unknown-files" if each.namespace is None else "other-files"

    if (rule := find_rule(resolved)) == find_rule(touch):
        return resolved
    return replace(resolved, production_reason=ProductionReason(rule=rule, at=touch.at))


def _list_applying_jobs(identity: str, commit: Touch, facts: Mapping[str, Any], scope: Scope) -> list[Job]:
    """Return the later jobs that apply all images of a commit to production, if no known Argo CD or Flux deploys."""
    images = {split(image.trace.text)[0] for image in commit.images}
    if not images or facts["deployed_branch"] or find_job_declaration(identity, scope) == "production":
        return []
    prefix = facts["job"][identity].pipeline + "/"
    jobs = [facts["job"][name] for name in facts["job"] if name.startswith(prefix)]
    if any(touch.tool in {"argocd", "flux"} for job in jobs for touch in job.touches or ()):
        return []
    return [
        job
        for job in jobs
        if identity in (job.after or ())
        and images.issubset(
            split(image.trace.text)[0]
            for touch in job.touches or ()
            if touch.tool in {"helm", "kubectl"} and touch.platform != "task" and on_production(touch, scope)
            for image in touch.images
        )
    ]


def _namespaces_by_file(facts: Mapping[str, Any], repositories: AuditedRepositories) -> dict[str, set[str]]:
    """Return the namespaces of the workloads that each file defines, or whose image it sets."""
    namespaces: dict[str, set[str]] = {}
    for workload in facts["workload"].values():
        for at in (workload.at, *(container.at for container in workload.containers)):
            namespaces.setdefault(repositories.file_of(at), set()).add(workload.namespace)
    return namespaces


def _find_changed_manifests(paths: list[str], manifests: list[str]) -> list[str]:
    """Return the manifests that changes of these files affect. A kustomization also changes the files in its folder."""
    folders = [f"{posixpath.dirname(path)}/*" for path in paths if "/kustomization.y" in path]
    return _select_files([*paths, *folders], manifests)


def _select_files(patterns: list[str], files: list[str]) -> list[str]:
    """Return the files that match one of the globs. `files` must be sorted."""
    selected = list[str]()
    for pattern in patterns:
        start, *others = _WILDCARD.split(pattern.partition("[")[0])
        literal = max(others, key=len, default="")
        candidates = files[bisect_left(files, start) : bisect_left(files, f"{start}\U0010ffff")]
        selected += [file for file in candidates if literal in file and fnmatchcase(file, pattern)]
    return selected


def _with_target(touch: Touch, commit: Commit, namespaces: list[str], scope: Scope) -> Touch:
    """Return a change with the namespace or the configured environment that its files belong to. `namespaces`: those of
    the workloads in these files. The first case that applies decides."""
    deployed = replace(touch, verb="deploy") if touch.verb == "observe" else touch
    production = [name for name in namespaces if matches_any(scope.production.namespaces, name)]
    if production and not names_other_environment(commit.branch):  # the workloads are those of the default branch
        environment = "" if names_other_environment(touch.environment) else touch.environment
        return replace(deployed, namespace=production[0], environment=environment)
    # The workloads of another stage refute a guess, but not a declared or named target.
    if touch.production == "assumed" and namespaces and all(map(names_other_environment, namespaces)):
        return replace(deployed, namespace=namespaces[0], production=UNSET)
    if on_production(touch, scope) or names_other_environment(touch.environment):
        return replace(deployed, namespace="")
    # A folder, file or branch can have the name of a production environment, cluster or namespace.
    parts = [part for path in (*commit.files, commit.branch) for part in path.split("/")]
    for name in [*parts, *(posixpath.splitext(part)[0] for part in parts)]:
        for declared in (replace(touch, namespace="", environment=name), replace(touch, namespace="", cluster=name)):
            if on_production(declared, scope):
                return replace(declared, verb=deployed.verb)
        if matches_any(scope.production.namespaces, name):
            return replace(deployed, namespace=name)
    # A namespace that names no stage can be production, so the target then stays unknown.
    if namespaces and not names_production(touch.environment) and all(map(names_other_environment, namespaces)):
        return replace(deployed, namespace=namespaces[0])
    return replace(deployed, namespace=None) if namespaces else touch


def _is_neutral(touch: Touch) -> bool:
    """Return whether nothing indicates the target of a change."""
    return touch.namespace is None and not touch.environment


def _is_for_production(job: Job, scope: Scope) -> bool:
    """Return whether the other changes of a job, or else its names, indicate production, and no target is declared."""
    stages = stages_of_job(job)
    deployments = {
        on_production(touch, scope) for touch in job.touches or () if touch.verb == "deploy" and not touch.commits
    }
    return (deployments == {True} or stages == {"production"}) and not has_declared_targets(scope)


def _in_production(touch: Touch, scope: Scope) -> Touch:
    """Return a change in the first production environment. The namespace of a chart is not recorded."""
    candidates = (replace(touch, namespace="", environment=name) for name in scope.production.environments)
    return next((candidate for candidate in candidates if on_production(candidate, scope)), touch)


def _is_other_branch(commit: Commit, target: str, facts: Mapping[str, Any], scope: Scope) -> bool:
    """Return whether a job pushes to a branch that may only be the source of a later pull request."""
    hosted = facts["hosted_repository"].get(target)
    return (
        (commit.new_branch or (commit.way == "push" and "$" in commit.branch))
        and not matches_any(scope.production.branches, commit.branch)
        and (hosted is None or hosted.default_branch != commit.branch)
        and not (commit.branch.rpartition("/")[2].isalpha() and _names_environment(commit.branch))
    )


def _names_environment(name: str) -> bool:
    return names_production(name) or names_other_environment(name)


def _applied_later_gap(job: str, touch: Touch) -> Gap:
    reason = "It is unknown whether Argo CD or Flux deploys the commit before a later job applies it."
    kind, hint = "job.touches.production", describe_answer(job)
    return build_gap(kind, job, touch.at, reason, hint, "commit.applied-later", hint_type="declaration")


def _other_branch_gap(job: str, touch: Touch, target: str) -> Gap:
    reason = (
        f"It is unknown whether branch `{touch.commits[0].branch}` of {target}, to which the job pushes, is deployed."
    )
    hint = "Open the pull request in the same job. If the branch is deployed, add it to `scope.production.branches`."
    values = (touch.commits[0].branch, target)
    return build_gap(UNKNOWN_TARGET, job, touch.at, reason, hint, "commit.other-branch", values=values)


def _unknown_files_gap(job: str, touch: Touch, target: str) -> Gap:
    files = touch.commits[0].files
    description = f"`{files[0]}` in {target}" if files else f"the commit to {target}"
    hint = (
        f"Add the manifests of {target} to `sources.kubernetes` and their namespaces to `scope.production`, "
        "or set `environment` in the job."
    )
    reason = f"It is unknown whether {description} changes production."
    values = (*files[:1], target)
    return build_gap(
        UNKNOWN_TARGET, job, touch.at, reason, hint, "commit.unknown-effect", values=values, hint_type="source"
    )
