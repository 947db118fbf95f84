"""Decide which jobs of a repository change production. The first rule that applies to a change counts:

1. `auditor.yaml` declares its target, its credential or its job.
2. Its environment, namespace, cluster, arguments, step, job or pipeline name production, or another environment.
3. It deploys for a production branch, a tag, a release or a manual start, and no job is named production, or it shares
   a credential with such a job, or it has an approval gate, or it deploys with another tool. It is assumed to
   change production.
4. It deploys, and nothing shows where. This is one question for its job.

`unread_steps.py` adds the deployments of unknown commands before. The result is `Touch.production`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from msgspec.structs import replace

from auditor.analysis.production.access import may_deploy_with
from auditor.analysis.production.declared import list_targets, matches_any, on_production
from auditor.analysis.production.names import (
    PRODUCTION_WORDS,
    is_platform_namespace,
    may_be_product_name,
    names_production,
    resembles_production,
    undeclared_reason,
)
from auditor.analysis.production.options import is_for_other_option, mark_other_options
from auditor.analysis.production.other_stages import has_only_side_branches, is_side_job, remove_weak_signs
from auditor.analysis.production.purposes import (
    Stage,
    names_deployment,
    names_image_cleanup,
    names_maintenance,
    names_other_work,
    names_publication,
    names_test,
    stages_of_arguments,
    stages_of_name,
    stages_of_secret,
    stages_of_title,
)
from auditor.analysis.production.pushed_images import record_pushed_image
from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns
from auditor.analysis.production.stage_images import mark_stage_images
from auditor.model.configuration import Production, Scope
from auditor.model.evidence import PRODUCTION_JOB, Assumed
from auditor.model.facts.actions import Touch
from auditor.readers.text.word_lists import WordLists

_GENERAL_TOOLS = WordLists(__file__, "decision.yaml").words("general_tools") | {TYPED_COMMAND}
_DEPLOYING_COMMANDS = WordLists(__file__, "decision.yaml").words("deploying_commands")
_EACH_PUSH = frozenset({"push", "upstream"})
_REGISTRIES = frozenset({"acr", "artifacts", "codeartifact", "ecr", "ecr-public", "registry"})
_PAGES_TOOLS = frozenset({"gh-pages", "github-pages"})
_TARGET_SETTINGS = ("production.namespaces", "production.environments", "production.clusters")

_Status = Literal["declared", "named", "assumed", "unnamed", "unexplained", "question", "apart", "other"]
"""`apart`: it is assumed not to change production, because other jobs do."""


class _Change(NamedTuple):
    job: JobSigns
    number: int
    """Its position in the `touches` of the job."""
    status: _Status

    @property
    def touch(self) -> Touch:
        return self.job.context.actions.touches[self.number]


class _Repository(NamedTuple):
    """What the jobs of a repository show about a deployment without a named target."""

    has_named: bool
    """Whether a deployment is known to go to production."""
    credentials: set[str]
    """The credentials of production jobs."""
    tools: set[str]
    """The tools of deployments that are named production."""
    gated_tools: set[str]
    """The tools of jobs with the environment `production`."""
    has_only_releases: bool
    """Whether no push starts a job that is named production."""
    branches: set[str]
    """The branches whose pushes start a job that is named production. "" stands for the default branch."""
    staging_pipelines: set[str]
    """The pipelines that deploy to another environment."""


def decide(jobs: Sequence[JobSigns], scope: Scope, *, is_complete: bool = True) -> list[Assumed]:
    """Mark the changes of production, set the question of each job with an unknown target, and return the
    assumptions. `is_complete`: these are all jobs of the repository."""
    side_sites = remove_weak_signs([job for job in jobs if job.declaration(scope) != "production"])
    changes = [
        change._replace(status="apart")
        if change.status != "declared" and (job.identity, change.touch.at) in side_sites
        else change
        for job in jobs
        for change in _classify_job(job, scope)
    ]
    if is_complete and not _is_declared(scope) and all(change.status == "other" for change in changes):
        changes = [change._replace(status=_reconsider(change, scope)) for change in changes]
    if is_complete and not _is_declared(scope) and not any(_may_deploy(change) for change in changes):
        changes += [_Change(job, number, "unnamed") for job in jobs for number in record_pushed_image(job, scope)]
    if not _is_declared(scope):
        changes = _prefer_pipeline_names(changes, scope)
    assumptions = {item.what: item for item in mark_other_options(changes, scope, _list_credentials)}
    changes = list(map(_apply_selection, changes))
    others = _describe_repository(changes, is_complete=is_complete)
    for change in changes:
        job, touch, status = change.job, change.touch, _compare(change, others)
        if status == "apart":
            status, what = "other", f"other stage in {job.identity}"
            value = "it is assumed not to change production, because other jobs deploy there"
            assumptions.setdefault(what, Assumed(what=what, value=value, line=job.setting("jobs")))
        reason = _find_assumption(touch, job, scope, others) if status == "unnamed" else ""
        reason = "it is the only deployment, and its settings name production" if status == "assumed" else reason
        if reason and not on_production(touch, scope):
            what = PRODUCTION_JOB + job.identity
            assumptions.setdefault(what, Assumed(what=what, value=reason, line=job.setting("excluded_jobs")))
        job.context.actions.touches[change.number] = _apply("assumed" if reason else status, touch, job, scope)
        if touch.unread and on_production(change.touch, scope) and not job.declaration(scope):
            what = f"deployment in {job.identity}"
            value = f"`{touch.tool}` was not evaluated, and is assumed to deploy. {job.clues(touch.at).hint}".strip()
            assumptions.setdefault(what, Assumed(what=what, value=value, line=job.setting("excluded_jobs")))
    if is_complete:
        _settle_pushed_branches(jobs, changes, scope)
        mark_stage_images(jobs, {job.pipeline for job in jobs if _may_change_production(job, scope)})
    return list(assumptions.values())


def _apply_selection(change: _Change) -> _Change:
    """Return a change with another status if only options for other environments cause it."""
    selection = change.job.selection
    if selection is None or change.status not in {"named", "unnamed"}:
        return change
    if selection.is_elsewhere:
        return change._replace(status="apart") if change.status == "unnamed" else change
    return change._replace(status="other") if is_for_other_option(change.touch, selection) else change


def _compare(change: _Change, others: _Repository) -> _Status:
    """Return the status of a change after a comparison with the production jobs."""
    touch, job = change.touch, change.job
    if change.status == "unexplained":
        has_other_key = bool(others.credentials) and others.credentials.isdisjoint(_list_credentials(touch, job))
        return "apart" if others.has_named and has_other_key else "question"
    is_apart = change.status == "unnamed" and others.has_named and _is_beside_production(touch, job, others)
    return "apart" if is_apart else change.status


def _may_change_production(job: JobSigns, scope: Scope) -> bool:
    actions = job.context.actions
    changes = (touch for touch in actions.touches if touch.verb != "observe")
    is_unknown = "touches" in actions.unknown_lists
    return is_unknown or any(touch.namespace is None or on_production(touch, scope) for touch in changes)


def _settle_pushed_branches(jobs: Sequence[JobSigns], changes: list[_Change], scope: Scope) -> None:
    """Remove the question whether a hosting platform deploys a pushed branch, if a production job does so."""
    deployed = {name for change in changes if on_production(change.touch, scope) for name in change.job.branches}
    for job in jobs:
        if job.pushed_branch in deployed:
            job.context.actions.unknown_lists.pop("touches", None)


def _may_deploy(change: _Change) -> bool:
    return change.touch.verb == "deploy" or change.status != "other"


def _reconsider(change: _Change, scope: Scope) -> _Status:
    """Return the status of a change in a repository without production. The name of a target, such as `demo`, can also
    be that of a product, and the only environment can be named after the default branch."""
    touch, job = change.touch, change.job
    if touch.verb != "deploy" or not job.is_releasing or job.declaration(scope):
        return "other"
    if touch.environment == job.default_branch and stages_of_arguments(job.clues(touch.at).settings) == {"production"}:
        return "assumed"
    names = list(filter(stages_of_name, list_targets(touch)))
    return "question" if names and all(map(may_be_product_name, names)) and not touch.environment else "other"


def _prefer_pipeline_names(changes: list[_Change], scope: Scope) -> list[_Change]:
    """Doubt the targets in a pipeline that is named after production, if all of them name another environment. A
    credential that is named after production settles this."""
    settled = {change.job.pipeline for change in changes if change.status != "other"}

    def correct(change: _Change) -> _Change:
        touch, job = change.touch, change.job
        stages = {stage for name in job.pipeline_names for stage in stages_of_title(name)}
        is_release = touch.verb == "deploy" and job.is_releasing and not job.declaration(scope)
        if job.pipeline in settled or stages != {"production"} or not is_release:
            return change
        is_named = any(stages_of_secret(name) == {"production"} for name in _list_credentials(touch, job))
        return change._replace(status="named" if is_named else "question")

    return list(map(correct, changes))


def _describe_repository(changes: list[_Change], *, is_complete: bool) -> _Repository:
    named = [change for change in changes if change.status in {"declared", "named"}]
    deployments = [change for change in changes if _deploys(change.touch, change.job) and not change.touch.commits]
    return _Repository(
        has_named=not is_complete or any(_deploys(change.touch, change.job) for change in named),
        credentials={name for change in named for name in _list_production_credentials(change)},
        tools={change.touch.tool for change in deployments if change.status == "named"},
        gated_tools={
            change.touch.tool for change in named if change.job.context.environment.lower() in PRODUCTION_WORDS
        },
        has_only_releases=all(_EACH_PUSH.isdisjoint(change.job.causes) for change in named),
        branches={name for change in named for name in _list_pushed_branches(change.job)},
        staging_pipelines={change.job.pipeline for change in deployments if change.status in {"apart", "other"}},
    )


def _list_production_credentials(change: _Change) -> set[str]:
    names, selection = _list_credentials(change.touch, change.job), change.job.selection
    return (names - selection.other_secrets or names) if selection is not None else names


def _list_pushed_branches(job: JobSigns) -> set[str]:
    return set() if _EACH_PUSH.isdisjoint(job.causes) else set(job.branches or [""])


def _is_beside_production(touch: Touch, job: JobSigns, others: _Repository) -> bool:
    """Return whether a job has a side purpose, deploys each push to an environment of its own while production gets only
    releases, or has its own credentials and deploys another branch. So does a workflow that nothing calls. If a job for
    a side branch has a production credential, `credentials.scoped` reports it."""
    is_stage = bool(job.context.environment) and touch.tool in others.gated_tools and others.has_only_releases
    branches = _list_pushed_branches(job)
    is_twin = touch.tool in others.tools and bool(branches and others.branches) and branches.isdisjoint(others.branches)
    is_shared = not others.credentials.isdisjoint(_list_credentials(touch, job))
    return (
        is_side_job(job)
        or (touch.tool in _PAGES_TOOLS and job.follows_documentation)
        or (has_only_side_branches(job) and not job.has_gate if is_shared else is_twin or set(job.causes) == {"call"})
        or (is_stage and not _EACH_PUSH.isdisjoint(job.causes))
    )


def _is_other_component(touch: Touch, job: JobSigns, others: _Repository) -> bool:
    """Return whether a job deploys beside a production job, with another tool, as for the backend of a website."""
    is_plain = touch.verb == "deploy" and not (touch.commits or list_targets(touch) or touch.tool in _PAGES_TOOLS)
    return (
        is_plain
        and bool(others.tools)
        and touch.tool not in others.tools
        and job.pipeline not in others.staging_pipelines
    )


def _is_declared(scope: Scope) -> bool:
    """Return whether `auditor.yaml` lists the targets that are production."""
    return any(setting in scope.places for setting in _TARGET_SETTINGS)


def _classify_job(job: JobSigns, scope: Scope) -> Iterator[_Change]:
    """Yield the changes of a job. A change without a target, or in their namespace, has the stage of the deployments in
    its job. In a job that is named after production, one of its deployments goes there."""
    touches = job.context.actions.touches
    statuses = {number: _classify(touch, job, scope) for number, touch in enumerate(touches)}
    stages = {statuses[number] for number, touch in enumerate(touches) if _deploys(touch, job) and not touch.commits}
    if stages & {"declared", "named"} and "other" not in stages:  # the job has only one target
        for number, touch in enumerate(touches):
            if statuses[number] == "unnamed" and not (list_targets(touch) or touch.commits):
                statuses[number] = "named"
    deployed = {number: touch for number, touch in enumerate(touches) if touch.verb == "deploy" and not touch.commits}
    if deployed and all(statuses[number] == "other" for number in deployed):
        namespaces = {touch.namespace for touch in deployed.values()} - {"", None}
        for number, touch in enumerate(touches):
            if statuses[number] == "unnamed" and touch.namespace in namespaces and not touch.commits:
                statuses[number] = "other"
    is_named = any(stages_of_title(name) == {"production"} for name in job.names)
    is_copied = {stage for name in job.pipeline_names for stage in stages_of_title(name)} == {"other"}
    if set(statuses.values()) == {"other"} and is_named and not is_copied:
        for number, touch in enumerate(touches):
            if not list_targets(touch) and _deploys(touch, job) and not job.declaration(scope):
                statuses[number] = "question"
    is_settled = _is_declared(scope) or job.declaration(scope) or any(_deploys(touch, job) for touch in touches)
    if set(statuses.values()) == {"other"} and not is_settled:
        statuses |= {number: "unexplained" for number, touch in enumerate(touches) if _is_unexplained(touch, job)}
    return (_Change(job, number, status) for number, status in statuses.items())


def _is_unexplained(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job for releases changes a cloud or platform, and no name shows the purpose or the target."""
    clues = job.clues(touch.at)
    if touch.verb != "change" or touch.tool == "curl" or not job.is_releasing:
        return False
    is_elsewhere = _find_target_stage(touch) == "other" or job.is_elsewhere(touch.at)
    is_for_packages = bool(job.context.actions.uploads) or not _REGISTRIES.isdisjoint(clues.arguments)
    return bool(_list_credentials(touch, job)) and not (is_elsewhere or is_for_packages or _is_other_work(touch, job))


def _classify(touch: Touch, job: JobSigns, scope: Scope) -> _Status:
    """Apply the rules that need no other job."""
    declaration, is_declared = job.declaration(scope), _is_declared(scope)
    if touch.verb == "observe":
        return "question" if touch.namespace is None and is_declared and not declaration else "other"
    if declaration == "production":
        return "declared"
    if matches_any(scope.production.secrets, touch.credential) or (is_declared and on_production(touch, scope)):
        return "question" if touch.namespace is None else "declared"
    is_cleanup = any(names_image_cleanup(name, job.clues(touch.at).arguments) for name in job.names)
    if is_cleanup and touch.verb == "change" and touch.tool != "ssh":
        return "other"
    if declaration or (job.context.actions.has_own_cluster and not _list_credentials(touch, job)):
        return "other"
    if matches_any(scope.stage.environments, touch.environment) and not names_production(touch.namespace or ""):
        return "other"
    targets = list_targets(touch)
    is_possible = job.clues(touch.at).is_possible
    may_be_production = is_possible and bool(job.context.actions.possible_targets or not job.is_elsewhere(touch.at))
    if touch.namespace is None and (is_declared or touch.commits or may_be_production):
        return "question"
    if matches_any(scope.stage.namespaces, touch.namespace or ""):
        return "other"
    if is_declared and targets:
        return "question" if any(map(resembles_production, targets)) else "other"
    return _classify_by_names(touch, job)


def _classify_by_names(touch: Touch, job: JobSigns) -> _Status:
    stage, arguments = _find_target_stage(touch) or job.environment_stage, job.clues(touch.at).arguments
    if stage is None and touch.tool == "wrangler" and "pages" in arguments and set(job.causes) == {"pull_request"}:
        return "other"  # the default branch of the deployment is that of the pull request
    if stage is None and touch.commits:  # the manifests show the target, in `collect/resolve/commit_targets.py`
        return "other" if list_targets(touch) and not job.has_gate else "unnamed"
    if stage is None and touch.tool in _PAGES_TOOLS:  # the site can be the application or its documentation
        is_possible = job.is_releasing and not job.is_for_documentation and not job.is_elsewhere(touch.at)
        return "unnamed" if is_possible else "other"
    if stage is None:
        stage = job.find_stage(touch.at, has_unknown_value=touch.namespace is None)
        has_target = touch.verb == "deploy" and bool(list_targets(touch))
        if stage != "other" and not has_target and not _has_access(touch, job):
            is_possible = touch.verb != "migrate" and (stage == "production" or _deploys(touch, job))
            return "question" if is_possible else "other"
    if stage == "production" and touch.tool == "curl" and not _requests_deployment(touch, job):
        return "other" if _is_other_work(touch, job) else "question"  # a request can also report an event
    if stage is not None:
        return "named" if stage == "production" else "other"
    if _deploys(touch, job):
        return "unnamed"
    is_request = touch.tool == "curl" and job.is_releasing and may_deploy_with(touch.credential)
    return "question" if is_request and not _is_other_work(touch, job) else "other"


def _is_other_work(touch: Touch, job: JobSigns) -> bool:
    """Return whether the name of a step or job shows that a change is no deployment."""
    return any(
        names_other_work(name) or names_maintenance(name) for name in job.clues(touch.at).titles + job.telling_names
    )


def _requests_deployment(touch: Touch, job: JobSigns) -> bool:
    """Return whether an HTTP request is named as a deployment. The name of the pipeline can describe another job."""
    clues = job.clues(touch.at)
    names = [*clues.titles, *clues.arguments, *job.names, *(() if job.has_deploying_neighbor else job.pipeline_names)]
    return touch.verb == "deploy" or bool(touch.environment) or any(map(names_deployment, names))


def _find_target_stage(touch: Touch) -> Stage | None:
    """Return what the names of a target indicate. Staging can use a cluster that is named after production."""
    stages = stages_of_name(touch.environment) | stages_of_name(touch.namespace or "")
    stages = stages or stages_of_name(touch.cluster)
    return "production" if "production" in stages else "other" if stages else None


def _deploys(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change counts as a deployment."""
    if touch.verb == "observe":
        return False
    titles = [*job.clues(touch.at).titles, *job.names]
    if touch.verb != "deploy" and any(map(names_test, job.names)) and not any(map(names_deployment, titles)):
        return False
    return (
        touch.verb != "change"
        or touch.tool in _GENERAL_TOOLS
        or bool(touch.commits or touch.environment)
        or any(map(names_deployment, [*titles, *job.pipeline_names]))
        or not _DEPLOYING_COMMANDS.isdisjoint(job.clues(touch.at).arguments[:4])
        or ("sync" in job.clues(touch.at).arguments and any(map(names_publication, titles)))
    )


def _list_credentials(touch: Touch, job: JobSigns) -> set[str]:
    """Return the secrets and cloud roles with which a change may be made."""
    logins = [login for login in job.context.actions.logins if login.target != "registry"]
    secrets = {touch.credential, *job.clues(touch.at).credentials, *(login.secret for login in logins)}
    roles = {login.cloud.role for login in logins if login.cloud is not None}
    return {*filter(may_deploy_with, secrets - job.git_credentials), *roles} - {""}


def _has_access(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change can reach a system outside of the job. A migration needs a secret or login for this."""
    context = job.context
    if touch.tool == "git" or job.is_unread_deployment:  # the token of the job can push, and a call has credentials
        return True
    if touch.credential or _list_credentials(touch, job) or context.login_credentials() or context.identity_tokens:
        return not (touch.verb == "migrate" and context.actions.has_services and not context.environment)
    has_secrets = any(map(may_deploy_with, context.secrets - job.git_credentials))
    is_possible = job.has_own_runner or bool(context.environment) or has_secrets
    return is_possible and touch.verb != "migrate"


def _find_assumption(touch: Touch, job: JobSigns, scope: Scope, others: _Repository) -> str:
    """Return why a deployment without a named target is assumed to change production, "" if it is not."""
    if touch.commits and not touch.environment:
        return ""
    if job.context.environment and touch.tool in others.gated_tools:  # usually another stage, with its own secrets
        return ""
    has_own_gate = job.has_gate and touch.tool not in _PAGES_TOOLS  # GitHub creates the environment of Pages
    if has_own_gate and touch.verb == "deploy" and list_targets(touch) and set(job.causes) != {"pull_request"}:
        return "it deploys behind an environment or approval gate that names no other stage"
    if not job.is_releasing:
        return ""
    if shared := sorted(others.credentials & _list_credentials(touch, job)):
        return f"it deploys with `{shared[0]}`, like a production job"
    namespaces = scope.production.namespaces
    has_namespaces = bool(touch.namespace and namespaces) and namespaces != Production().namespaces
    if _is_other_component(touch, job, others):
        return "it deploys another component than the production jobs, and its pipeline names no other stage"
    if others.has_named or (has_namespaces and not on_production(touch, scope)):
        return ""
    return "it deploys, and no job of the repository names production"


def _apply(status: _Status, touch: Touch, job: JobSigns, scope: Scope) -> Touch:
    """Return a change with its status. The namespace of a change with an unknown target is None."""
    if status in {"declared", "named", "assumed", "other"}:
        touch = replace(touch, namespace=touch.namespace or "")
        return touch if status == "other" or on_production(touch, scope) else replace(touch, production=status)
    if touch.namespace is not None and (on_production(touch, scope) or is_platform_namespace(touch.namespace)):
        return touch
    job.question = job.question or job.ask(_describe_doubt(touch), touch.at)
    return replace(touch, namespace=None)


def _describe_doubt(touch: Touch) -> str:
    """Return why the target of a change is unknown."""
    targets = list_targets(touch)
    if touch.namespace is None:
        return "The namespace is set by a value that the files do not contain."
    if touch.tool in _PAGES_TOOLS:
        return "It is unknown whether the site on GitHub Pages is production or only documentation."
    if name := next(filter(resembles_production, targets), ""):
        return undeclared_reason(name)
    if touch.tool == "curl" and not targets:
        return "It is unknown whether the request with `curl` changes production."
    if targets:
        return f"It is unknown whether `{targets[0]}`, which `{touch.tool}` changes, is production."
    return f"It is unknown whether `{touch.tool}` changes production, because no name shows its target."
