"""Classify a deployment without a named target by comparing it with the production jobs of its repository."""

from __future__ import annotations

from itertools import pairwise
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.production.changes import (
    PAGES_TOOLS,
    Change,
    Status,
    is_deployment,
    list_credentials,
)
from auditor.analysis.production.options import MAY_BE_PRODUCTION
from auditor.analysis.production.other_stages import (
    has_early_branches,
    has_only_channels,
    has_only_side_branches,
    is_side_job,
    publishes_documentation,
)
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import list_targets, on_production
from auditor.analysis.steps.effects.deployment_repository import BRANCH_PUSH
from auditor.analysis.vocabulary.purposes import names_backup, names_other_work, stages_of_arguments
from auditor.analysis.vocabulary.stages import (
    PRODUCTION_WORDS,
    names_other_environment,
    names_production,
    production_counterparts,
)
from auditor.model.configuration import Production, Scope
from auditor.model.facts.actions import Touch

_FOR_SERVICES = frozenset({"docker", "helm", "kamal", "kubectl", "ssh"})
_ENVIRONMENT_OPTIONS = frozenset({"--env", "--environment", "--stage"})
_PRERELEASES = frozenset({"next", "nightly", "unstable"})
_EACH_PUSH = frozenset({"push", "upstream"})


class Repository(NamedTuple):
    """What the jobs of a repository show about a deployment without a named target."""

    has_named: bool
    """Whether a deployment is known to go to production."""
    has_application: bool
    """Whether a job for releases deploys something other than documentation, and names no other stage."""
    credentials: set[str]
    """The credentials of production jobs."""
    stage_credentials: set[str]
    """The credentials of jobs with the environment of another stage. Each environment can have its own value."""
    stage_repositories: set[str]
    """The other repositories to which jobs commit for another stage."""
    tools: set[str]
    """The tools of deployments that are named production."""
    gated_tools: set[str]
    """The tools of jobs with the environment `production`."""
    counterparts: set[str]
    """The environments that exist again for another stage, as `shop` does beside `shop-staging`."""
    has_tenants: bool
    """Whether several of them exist, so that environments are named after customers or components."""
    has_environment: bool
    """Whether a job that is named production has an environment."""
    has_only_releases: bool
    """Whether no push starts a job that is named production."""
    branches: set[str]
    """The branches whose pushes start a job that is named production. "" stands for the default branch."""
    deployed_branches: set[str]
    """Those of these branches whose job deploys, and does not only migrate or push."""
    applications: set[str]
    """The names of the applications that only jobs which are named production change."""
    deployments: set[tuple[str, ...]]
    """The deployments that are named production, as in `_identify_deployment`."""
    main_sites: set[str]
    """The sites at hosting platforms that production jobs deploy, as in `Clues.main_site`."""
    pipelines: set[str]
    """The pipelines with a job that is named production."""
    staging_pipelines: set[str]
    """The pipelines that deploy to another environment."""
    runs: set[tuple[str, str]]
    """The pipeline and condition of each job with a deployment that is named production."""
    preceding: set[str]
    """The IDs of the jobs that such a deployment waits for."""
    releases: set[tuple[str, str]]
    """The pipeline file and tool of each deployment that may be production and runs for tags or releases."""


def describe_repository(changes: list[Change], scope: Scope, *, is_complete: bool) -> Repository:
    named = [change for change in changes if change.status in {"declared", "named"}]
    releases = [change for change in named if _ends_assumptions(change, scope)]
    deployments = [change for change in changes if is_deployment(change.touch, change.job) and not change.touch.commits]
    environments = {change.job.context.environment for change in changes}
    counterparts = production_counterparts({name for name in environments if name and not name.endswith("test")})
    return Repository(
        has_named=not is_complete or any(is_deployment(change.touch, change.job) for change in releases),
        has_application=any(map(_may_deploy_application, deployments)),
        credentials={name for change in named for name in _list_production_credentials(change)},
        stage_credentials={
            name
            for change in changes
            if names_other_environment(change.job.context.environment)
            for name in list_credentials(change.touch, change.job)
        },
        stage_repositories={
            commit.repository
            for change in changes
            for commit in change.touch.commits
            if commit.repository and change.status == "other" and change.job.named_stages == {"other"}
        },
        tools={change.touch.tool for change in deployments if change.status == "named"},
        gated_tools={
            change.touch.tool for change in named if change.job.context.environment.lower() in PRODUCTION_WORDS
        },
        counterparts=counterparts,
        has_tenants=sum(name in counterparts and not names_production(name) for name in environments) > 1,
        has_environment=any(change.job.context.environment for change in named),
        has_only_releases=all(_EACH_PUSH.isdisjoint(change.job.causes) for change in named),
        branches={name for change in named for name in _list_pushed_branches(change.job)},
        deployed_branches={
            name
            for change in named
            if change.touch.verb == "deploy" and change.touch.tool != "git"
            for name in _list_pushed_branches(change.job)
        },
        runs={(change.job.pipeline, change.job.condition) for change in deployments if change.status == "named"},
        applications={_find_application(change.touch, change.job) for change in named}
        - {""}
        - {_find_application(change.touch, change.job) for change in changes if change.status == "other"},
        deployments=set(filter(None, map(_identify_deployment, named))),
        main_sites={change.job.clues(change.touch.at).main_site for change in named} - {""},
        releases={
            _identify_tool(change)
            for change in deployments
            if change.status in {"named", "unnamed"} and not {"release", "tag"}.isdisjoint(change.job.causes)
        },
        pipelines={change.job.pipeline for change in named},
        preceding={name for change in named for name in change.job.context.earlier_jobs},
        staging_pipelines={change.job.pipeline for change in deployments if change.status in {"apart", "other"}},
    )


def _identify_tool(change: Change) -> tuple[str, str]:
    return change.job.pipeline.partition(" (")[0], change.touch.tool


def _may_deploy_application(change: Change) -> bool:
    touch, job = change.touch, change.job
    is_release = change.status == "unnamed" and touch.verb == "deploy" and job.is_releasing
    return is_release and touch.tool not in PAGES_TOOLS and not is_side_job(job)


def _find_application(touch: Touch, job: JobSigns) -> str:
    """Return the literal name of what a command changes, "" if it has none."""
    values = (value for option, value in pairwise(job.clues(touch.at).arguments) if option in {"--app", "-a"})
    name = touch.name or (next(values, "") if touch.verb == "deploy" and touch.tool != "rsync" else "")
    return "" if "$" in name else name


def _ends_assumptions(change: Change, scope: Scope) -> bool:
    """Return whether a change of production shows that the repository names its production jobs. A backup does not, and
    neither does the answer to the question about one job."""
    touch, job = change.touch, change.job
    is_answer = job.declaration(scope) and not on_production(touch, scope)
    if is_answer and (job.is_for_requests or job.find_stage(touch.at) != "production"):
        return False
    return touch.verb == "deploy" or not any(map(names_backup, [*job.names, *job.pipeline_names]))


def compare_with_production(change: Change, others: Repository, scope: Scope) -> Status:
    """Return the status of a change after a comparison with the production jobs."""
    touch, job = change.touch, change.job
    if change.status == "named" and _find_pushed_branch(touch, job) in others.deployed_branches:
        return "apart"  # the push only starts a production job, whose approval counts
    if change.status == "named" and _precedes_production(touch, job, others):
        return "question"
    if change.status == "other" and _identify_deployment(change) in others.deployments and not job.declaration(scope):
        return "question"  # a copy of the production job can still differ in its region
    if job.is_for_feature_branches and _find_application(touch, job) in others.applications:
        return change.status
    if change.status != "unnamed" or (job.offers_all_environments and touch.tool in others.gated_tools):
        return change.status
    if has_only_channels(job) and _identify_tool(change) in others.releases:
        return "apart"
    if others.has_named:
        return "apart" if _is_beside_production(touch, job, others) else "unnamed"
    is_site = publishes_documentation(job) and not (touch.images or touch.builds_image or touch.tool in _FOR_SERVICES)
    return "apart" if others.has_application and (is_site or has_early_branches(job)) else "unnamed"


def _find_pushed_branch(touch: Touch, job: JobSigns) -> str | None:
    """Return the branch if a change is a push that a hosting platform may deploy."""
    commands = (effect.command for effect in job.context.actions.unknown_effects if effect.at == touch.at)
    return next((text.removeprefix(BRANCH_PUSH) for text in commands if text.startswith(BRANCH_PUSH)), None)


def classify_main_site(site: str, others: Repository) -> Status:
    """Return the status of a main site that a job for another stage deploys. A production job can deploy the same
    site through a variable, so the report states the assumption that the sites differ."""
    has_production = others.has_named or others.has_application
    return "apart" if has_production and site not in others.main_sites else "named"


def find_assumption(touch: Touch, job: JobSigns, scope: Scope, others: Repository) -> str:
    """Return why a deployment without a named target is assumed to change production, "" if it is not."""
    if touch.commits and not touch.environment:
        is_last = job.is_releasing and not others.has_named and touch.commits[0].repository in others.stage_repositories
        return (
            "it commits to the same repository as a job for another stage, and no job names production"
            if is_last
            else ""
        )
    if job.offers_all_environments and others.has_environment:
        return "the person who starts it can select the environment of a production job"
    if job.context.environment in others.counterparts and job.is_releasing:
        return f"`{job.context.environment}` has a separate environment for staging or development"
    is_same_push = job.pipeline not in others.pipelines and not _list_pushed_branches(job).isdisjoint(others.branches)
    is_component = is_same_push and _find_application(touch, job).rpartition("-")[0] not in others.applications
    is_tenant = others.has_tenants and job.has_gate and job.is_releasing
    if _selects_environment(touch, job) and touch.tool in others.gated_tools and not (is_component or is_tenant):
        return ""  # usually another stage
    has_own_gate = job.has_gate and touch.tool not in PAGES_TOOLS  # GitHub creates the environment of Pages
    deploys = any(each.verb == "deploy" for each in job.context.actions.touches)
    if has_own_gate and deploys and list_targets(touch) and not job.is_for_requests:
        return "it deploys behind an environment or approval gate that names no other stage"
    is_same = _find_application(touch, job) in others.applications
    if not job.is_releasing and ("schedule" not in job.causes or (others.has_named and not is_same)):
        return ""
    credentials = others.credentials if is_same else others.credentials - others.stage_credentials
    if shared := sorted(credentials & list_credentials(touch, job)):
        return f"it deploys with `{shared[0]}`, like a production job"
    namespaces = scope.production.namespaces
    has_namespaces = bool(touch.namespace and namespaces) and namespaces != Production().namespaces
    if _is_other_component(touch, job, others, is_same_push=is_component):
        return "it deploys another component than the production jobs, and its pipeline names no other stage"
    if touch.cluster and not others.has_named and stages_of_arguments(job.clues(touch.at).arguments) == {"production"}:
        return "its arguments name production, and no other job deploys there"
    if others.has_named or (has_namespaces and not on_production(touch, scope)):
        return ""
    return "it deploys, and no job of the repository names production"


def _selects_environment(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job has an environment, or its command selects one that is not named like a region or a copy."""
    options = {word.partition("=")[0] for word in job.clues(touch.at).arguments}
    is_selected = bool(options & _ENVIRONMENT_OPTIONS) and "$" not in touch.environment
    return bool(job.context.environment) or (is_selected and not MAY_BE_PRODUCTION.search(touch.environment))


def _identify_deployment(change: Change) -> tuple[str, ...]:
    """Return the arguments and secrets of a deployment to a literal service. Empty if they do not show its target."""
    touch, context = change.touch, change.job.context
    is_literal = touch.name and touch.cluster and "$" not in touch.name + touch.cluster
    if touch.verb != "deploy" or not (is_literal and touch.credential) or context.environment:
        return ()
    return (touch.cluster, touch.name, *change.job.clues(touch.at).arguments, *sorted(context.secrets))


def _precedes_production(touch: Touch, job: JobSigns, others: Repository) -> bool:
    """Return whether a job deploys to another environment before production, and only its pipeline names production."""
    if not job.context.environment or touch.tool not in others.gated_tools or job.identity not in others.preceding:
        return False
    if any(map(names_production, list_targets(touch))) or MAY_BE_PRODUCTION.search(job.context.environment):
        return False
    return replace(job, pipeline_names=[]).find_stage(touch.at) is None


def _list_production_credentials(change: Change) -> set[str]:
    names, selection = list_credentials(change.touch, change.job), change.job.selection
    return (names - selection.other_secrets or names) if selection is not None else names


def _list_pushed_branches(job: JobSigns) -> set[str]:
    return set() if _EACH_PUSH.isdisjoint(job.causes) else set(job.branches or [""])


def _is_beside_production(touch: Touch, job: JobSigns, others: Repository) -> bool:
    """Return whether a job has a side purpose, deploys each push to an environment of its own while production gets only
    releases, or has its own credentials and deploys another branch. So does a workflow that nothing calls. If a job for
    a side branch has a production credential, `credentials.scoped` reports it."""
    has_environment = bool(job.context.environment) or touch.environment in _PRERELEASES
    is_stage = has_environment and touch.tool in others.gated_tools and others.has_only_releases
    branches = _list_pushed_branches(job)
    is_twin = touch.tool in others.tools and bool(branches and others.branches) and branches.isdisjoint(others.branches)
    is_shared = not others.credentials.isdisjoint(list_credentials(touch, job))
    return (
        is_side_job(job)
        or (touch.tool in PAGES_TOOLS and job.follows_documentation)
        or (has_only_side_branches(job) and not job.has_gate if is_shared else is_twin or set(job.causes) == {"call"})
        or (is_stage and not _EACH_PUSH.isdisjoint(job.causes))
    )


def _is_other_component(touch: Touch, job: JobSigns, others: Repository, *, is_same_push: bool) -> bool:
    """Return whether a change without a literal target belongs to the release of a production job. Staging uses the same
    tool, and runs before production or for more frequent events."""
    has_target = job.context.environment or any("$" not in name for name in list_targets(touch))
    if touch.commits or has_target or touch.tool in PAGES_TOOLS or job.pipeline in others.staging_pipelines:
        return False
    is_before = not others.preceding.isdisjoint({job.identity, job.identity.rpartition(" (")[0]})
    is_together = is_same_push or (job.pipeline, job.condition) in others.runs
    has_tests = any(check.of == "tests" and check.at.line >= touch.at.line for check in job.context.actions.checks)
    if touch.verb != "deploy" and (has_tests or any(map(names_other_work, job.telling_names))):
        return False
    if others.tools and touch.tool not in others.tools:
        return touch.verb == "deploy" or is_together or is_before
    is_rarer = job.is_for_final_releases and not others.has_only_releases
    return (is_together or is_rarer) and not is_before
