"""Determine the environment that a commit to a deployment repository changes.

Production workloads in the changed files decide. Otherwise, the names of files, branch, repository and job do.
"""

import posixpath
import re
from bisect import bisect_left
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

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


def resolve_commit_targets(
    jobs: list[str], facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield the jobs with the targets of their commits, and a gap for each job with an unknown target."""
    index = GapIndex(gaps)
    namespaces = _namespaces_by_file(facts, repositories)
    manifests = sorted(namespaces)
    charts = [chart for chart in facts["chart"].values() if chart.production]
    production_values = sorted({repositories.file_at(path) for chart in charts for path in chart.values})
    for identity in jobs:
        job, touches = facts["job"][identity], list[Touch]()
        unknown: Gap | None = None
        is_settled = bool(job.unlisted)  # an entry of `services` has replaced the unknown target by an empty one
        has_manifests = False  # their namespaces count more than a declaration of the job
        for touch in job.touches:
            resolved = touch
            for commit in touch.commits:
                target = repositories.find(commit.repository, identity)
                folder = target if repositories.is_checked_out(target) else f"*/{target.rpartition('/')[2]}"
                paths = [f"{folder}/{file}" for file in commit.files]
                changed = {name for file in _find_changed_manifests(paths, manifests) for name in namespaces[file]}
                has_manifests |= bool(changed)
                resolved = _with_target(touch, commit, sorted(changed), repositories.scope)
                is_open = _is_neutral(resolved) or (is_settled and not list_targets(resolved))
                if is_open and _select_files(paths, production_values):
                    resolved = _in_production(resolved, repositories.scope)
                if _is_neutral(resolved) and changed and not is_settled and _is_for_production(job, repositories.scope):
                    resolved = replace(resolved, namespace="", production="named")
                is_possible = resolved.namespace is None or on_production(resolved, repositories.scope)
                if (
                    is_possible
                    and resolved.verb != "observe"
                    and _is_other_branch(commit, target, facts, repositories.scope)
                ):
                    resolved = replace(
                        resolved, namespace=None, environment="", cluster="", credential="", production=UNSET
                    )
                    unknown = _other_branch_gap(identity, touch, target)
                elif _is_neutral(resolved):
                    unknown = _unknown_files_gap(identity, touch, target)
            is_inferred = touch.verb == "observe" != resolved.verb and on_production(resolved, repositories.scope)
            if is_inferred and (applying := _list_applying_jobs(identity, touch, facts, repositories.scope)):
                resolved = touch
                is_approved = any(each.environment or each.gates != job.gates for each in applying)
                if is_approved and not find_job_declaration(identity, repositories.scope):
                    reason = "It is unknown whether Argo CD or Flux deploys the commit before a later job applies it."
                    kind, hint = "job.touches.production", describe_answer(identity)
                    yield build_gap(
                        kind, identity, touch.at, reason, hint, "commit.applied-later", hint_type="declaration"
                    )
            touches.append(_explain(resolved, touch, repositories.scope))
        if unknown is not None or all(touch.namespace is not None for touch in touches):
            index.take(UNKNOWN_TARGET, identity)
        if is_settled and (unknown is not None or any(on_production(each, repositories.scope) for each in touches)):
            index.take("job.touches.production", identity)
            job = replace(job, unlisted=UNSET)
        if unknown is not None:
            if not (has_manifests or find_job_declaration(identity, repositories.scope)):
                hint = f"{unknown.hint} {describe_answer(identity)}"
                unknown = replace(unknown, hint=hint, hint_type=unknown.hint_type or "declaration")
            yield unknown
        yield identity, _with_touches(job, touches, has_manifests=has_manifests)
    index.remove_taken()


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
    """Return a change with the namespace or the configured environment that its files belong to."""
    deployed = replace(touch, verb="deploy") if touch.verb == "observe" else touch
    production = [name for name in namespaces if matches_any(scope.production.namespaces, name)]
    if production and not names_other_environment(commit.branch):  # the workloads are those of the default branch
        environment = "" if names_other_environment(touch.environment) else touch.environment
        return replace(deployed, namespace=production[0], environment=environment)
    if touch.production == "assumed" and namespaces and all(map(names_other_environment, namespaces)):
        return replace(deployed, namespace=namespaces[0], production=UNSET)
    if on_production(touch, scope) or names_other_environment(touch.environment):
        return replace(deployed, namespace="")
    parts = [part for path in (*commit.files, commit.branch) for part in path.split("/")]
    for name in [*parts, *(posixpath.splitext(part)[0] for part in parts)]:
        for declared in (replace(touch, namespace="", environment=name), replace(touch, namespace="", cluster=name)):
            if on_production(declared, scope):
                return replace(declared, verb=deployed.verb)
        if matches_any(scope.production.namespaces, name):
            return replace(deployed, namespace=name)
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
