"""Recognize deployments that only resemble those of production, by comparing them with the production jobs."""

import re
from collections.abc import Collection, Sequence
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import list_targets, on_production
from auditor.analysis.steps.effects.clues import MAX_ARGUMENTS
from auditor.analysis.vocabulary.purposes import (
    names_documentation_site,
    names_pull_request,
    names_test_suite,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import is_for_infrastructure, is_public_name
from auditor.analysis.vocabulary.stages import (
    ends_with_other_environment,
    may_be_product_name,
    names_other_environment,
    names_production,
    names_stage,
)
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.model.place import At

_EARLY_STAGE = re.compile(r"(?i)(?<![a-z])(?<!from[ _-])(?:alpha|beta|unstable)$")
_CHANNELS = frozenset({"alpha", "beta", "canary", "edge", "next", "nightly", "stable", "unstable"})
EARLY_CHANNELS = _CHANNELS - {"canary", "edge", "stable"}
"""Channels that are stages of their own in a matrix of stages. A canary receives production traffic."""
_LASTING_BRANCH = re.compile(r"(?i)main|master|trunk|stable|release|deploy|publish|hotfix|^[v*\d]")
_REQUEST_TARGET = re.compile(r"(?i)^pr$|(?<![a-z])pr[-_]?[$\d]")
_TARGET_OPTION = re.compile(r"(?is).*\b(?:zone|namespace|name|app|stage|env|environment|alias|workspace)=\S*\$")
_SITE = re.compile(
    r"(?:--site|-s|--project|--project-name)="
    r"(?:\$\{\{ *(?:secrets|vars)\.(\w+?)(?:_NETLIFY|_VERCEL)?(?:_PROJECT|_SITE)?(?:_ID)? *\}\}|([\w-]+)|(?s:.*))"
)
"""An option that selects a site, with the name of its stored or literal value."""
_MAIN_SITE = "production"
"""The environment of a deployment to the main site of a project, as with `vercel --prod`."""


def is_side_job(job: JobSigns) -> bool:
    """Return whether a job publishes documentation or tests, or runs for an early stage or only for branches of
    developers. Such a job is production only if no other one is."""
    names = [job.context.environment] if job.context.environment else [*job.branches, *job.pipeline_names]
    names += job.choices if job.is_unread_deployment and len(job.choices) == 1 else ()
    return (
        any(map(_EARLY_STAGE.search, names))
        or (not job.has_gate and any(job.identity.endswith(f" ({name})") for name in EARLY_CHANNELS))
        or publishes_documentation(job)
        or (all(map(names_test_suite, job.names)) and not job.has_gate)
        or (is_for_developer_branches(job) and not job.has_gate)
        or (not job.context.environment and names_other_environment(job.default_branch))
    )


def is_preview(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job for pull requests changes a target of their own, such as `pr` or one with their number."""
    targets, arguments = list_targets(touch), job.clues(touch.at).arguments
    if set(job.causes) - {"manual"} != {"pull_request"} or any(map(names_production, targets)):
        return False
    if job.find_stage(touch.at) == "production":
        return False
    values = [word for word in arguments if job.is_for_requests and _TARGET_OPTION.match(word)]
    return any(map(_REQUEST_TARGET.search, targets)) or any(map(names_pull_request, values))


def is_shared_staging(touch: Touch, job: JobSigns) -> bool:
    """Return whether a deployment without a target goes to staging. Pull requests often deploy previews, so only their
    literal arguments count."""
    if touch.verb != "deploy" or touch.environment or touch.namespace or touch.commits:
        return False
    words = job.clues(touch.at).arguments
    if "pull_request" not in job.causes:
        return any(map(names_stage, job.all_names)) and job.is_elsewhere(touch.at)
    is_literal = not (touch.unread or touch.cluster or any("$" in word for word in words))
    return is_literal and any(names_stage(word) for word in words if word[:1] != "-")


def has_early_branches(job: JobSigns) -> bool:
    """Return whether only branches such as `beta` start a job without an environment."""
    return bool(job.branches) and all(map(_EARLY_STAGE.search, job.branches)) and not job.has_gate


def has_only_channels(job: JobSigns) -> bool:
    """Return whether only branches that are named after release channels start a job without an environment. The default
    branch is a channel only beside another one."""
    branches = job.listed_branches
    is_listed = len(branches) > 1 or bool(branches and job.branches)
    return set(job.causes) == {"push"} and is_listed and _CHANNELS.issuperset(branches) and not job.has_gate


def has_only_side_branches(job: JobSigns) -> bool:
    """Return whether only pushes start a job, and only to branches whose names suggest no release."""
    return set(job.causes) == {"push"} and bool(job.branches) and not any(map(_LASTING_BRANCH.search, job.branches))


def is_for_developer_branches(job: JobSigns) -> bool:
    """Return whether a job runs for all branches except the default one, or for patterns such as `feature/**`."""
    return job.is_for_feature_branches or (has_only_side_branches(job) and all("*" in name for name in job.branches))


def are_side_branches(branches: Collection[str]) -> bool:
    """Return whether there are branches, and none of their names suggests a release or production."""
    return bool(branches) and not any(_LASTING_BRANCH.search(name) or names_production(name) for name in branches)


def publishes_documentation(job: JobSigns) -> bool:
    """Return whether a job or its pipeline is named after a site for documentation, and after no stage."""
    return not job.named_stages and any(map(names_documentation_site, job.all_names))


def is_named_for_side_work(job: JobSigns) -> bool:
    """Return whether a job or its pipeline is named after another stage or after documentation."""
    return job.named_stages == {"other"} or publishes_documentation(job)


def remove_weak_signs(jobs: Sequence[JobSigns], *, has_declared_targets: bool) -> set[tuple[str, At]]:
    """Remove what suggests production from the changes of jobs that are named after another purpose. A setting such as
    `PROD_CLIENT_ID` gives no access, and each project of a host has a main site, also the one for staging. Return
    the job and location of each deployment to such a site."""
    jobs = [job for job in jobs if job.actions.touches]
    for job in jobs:
        job.actions.touches[:] = [_apply_site_stage(touch, job) for touch in job.actions.touches]
    side_jobs = list(filter(is_named_for_side_work, jobs))
    sites = {
        _describe_site(touch, job)
        for job in (jobs if side_jobs else ())
        for touch in (() if is_named_for_side_work(job) else job.actions.touches)
        if touch.verb == "deploy" and not job.is_elsewhere(touch.at, touch.environment)
    }
    side_sites = set()
    for job in side_jobs:
        touches = job.actions.touches
        for index, touch in enumerate(touches):
            if touch.credential and is_public_name(touch.credential) and job.is_elsewhere(touch.at):
                touches[index] = replace(touch, credential="")
            is_main = _is_main_site(touch, job) or (_is_main_slot(touch, job) and not has_declared_targets)
            if is_main and sites and _describe_site(touch, job) not in sites:
                touches[index] = replace(touches[index], environment="")
                side_sites.add((job.identity, touch.at))
            elif sites and _has_own_project(touch, job):
                side_sites.add((job.identity, touch.at))
    return side_sites


def remove_inherited_environment(job: JobSigns) -> None:
    """Remove the production environment of a job from the changes whose target and key are both named after another
    stage, if the job also deploys to production with the same tool."""
    touches, environment = job.actions.touches, job.context.environment
    if len(touches) < 2 or not names_production(environment):
        return
    others = {index for index, touch in enumerate(touches) if _has_own_stage_key(touch, job)}
    tools = {touch.tool for index, touch in enumerate(touches) if index not in others and touch.verb == "deploy"}
    for index in others:
        if touches[index].tool in tools and touches[index].environment == environment:
            touches[index] = replace(touches[index], environment="")


def _has_own_stage_key(touch: Touch, job: JobSigns) -> bool:
    """Return whether the target and the key of a change are named after another stage. A slot can be swapped with
    production, and `dev-portal` is the name of an application."""
    arguments = job.clues(touch.at).arguments
    keys = (
        [touch.credential]
        if touch.credential
        else list(filter(job.context.may_deploy_with, job.clues(touch.at).passed))
    )
    if not keys or not all(map(names_other_environment, keys)):
        return False
    if touch.commits or any("slot" in word or names_production(word) for word in arguments):
        return False
    if touch.namespace and stages_of_name(touch.namespace):
        return ends_with_other_environment(touch.namespace)
    return stages_of_arguments(arguments) == {"other"} and any(map(ends_with_other_environment, arguments))


def omit_other_stages(touches: list[Touch], scope: Scope) -> list[Touch]:
    """Return the actions of a production job without the changes that have a target and keys of another stage."""

    def is_for_other_stage(touch: Touch) -> bool:
        keys = [item.name for item in touch.access or () if item.kind == "key"]
        is_apart = bool(keys) and touch.namespace is not None and not on_production(touch, scope)
        return is_apart and all(map(names_other_environment, keys))

    kept = [touch for touch in touches if not is_for_other_stage(touch)]
    return kept if any(touch.verb == "deploy" and on_production(touch, scope) for touch in kept) else touches


def remove_shared_namespaces(jobs: Sequence[JobSigns]) -> None:
    """Remove a namespace from the changes for another stage, if production has a namespace of the same name and other
    keys. The stages then have their own clusters."""
    changes = [
        (job, index, touch)
        for job in jobs
        for index, touch in enumerate(job.actions.touches)
        if touch.namespace and not stages_of_name(touch.namespace)
    ]
    keys: dict[str | None, set[str]] = {}
    for job, _, touch in changes:
        if not job.is_elsewhere(touch.at, touch.environment):
            keys.setdefault(touch.namespace, set()).update(filter(is_for_infrastructure, job.context.secrets))
    for job, index, touch in changes:
        own, shared = set(filter(is_for_infrastructure, job.context.secrets)), keys.get(touch.namespace)
        if own and shared and own.isdisjoint(shared) and job.is_elsewhere(touch.at, touch.environment):
            job.actions.touches[index] = replace(touch, namespace="")


def _is_main_site(touch: Touch, job: JobSigns) -> bool:
    """Return whether only the tool calls the target of a deployment production."""
    if touch.environment != _MAIN_SITE:
        return False
    return not (job.context.environment or job.choices or _names_production(touch, job))


def _apply_site_stage(touch: Touch, job: JobSigns) -> Touch:
    """Return a deployment with the stage that the name of its site shows. `--prod` only selects a slot of this site."""
    if touch.tool not in {"netlify", "vercel"} or not _is_main_site(touch, job) or "production" in job.named_stages:
        return touch
    clues = job.clues(touch.at)
    names = [_find_site(words) for words in clues.variants if touch.tool in " ".join(words)]
    is_other = all(ends_with_other_environment(name) and not may_be_product_name(name) for name in names)
    if names and is_other and len(clues.arguments) < MAX_ARGUMENTS:
        return replace(touch, environment="staging" if any(map(names_stage, names)) else "preview")
    return touch


def _find_site(words: list[str]) -> str:
    """Return the name of the site that the options of a command select, or ""."""
    options = [word if "=" in word else f"{word}={value}" for word, value in pairwise([*words, ""])]
    return next((found[1] or found[2] or "" for found in map(_SITE.fullmatch, reversed(options)) if found), "")


def _is_main_slot(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job deploys an app for another stage to Azure. The workflows that Azure generates name their
    environment after the slot, which is `Production` in each app."""
    is_staging_app = any(map(ends_with_other_environment, job.clues(touch.at).arguments[:1]))
    return touch.tool == "az" and touch.environment == "Production" and is_staging_app


def _has_own_project(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job deploys with the secrets of an environment that names no stage, and only the flag `--prod`
    suggests production."""
    environment = job.context.environment
    has_flag = any(word.startswith("--prod") for word in job.clues(touch.at).arguments)
    return has_flag and bool(environment) and not stages_of_name(environment) and not _names_production(touch, job)


def _names_production(touch: Touch, job: JobSigns) -> bool:
    """Return whether a command or its step names production, other than by the flag for the main site."""
    clues = job.clues(touch.at)
    names = [word for word in (*clues.arguments, *clues.settings) if not word.startswith("--prod")]
    return "production" in stages_of_arguments(names) or any(
        stages_of_title(title) == {"production"} for title in clues.titles
    )


def _describe_site(touch: Touch, job: JobSigns) -> tuple[str, ...]:
    """Return what distinguishes the projects of a host: the name, and the secrets that contain its ID or key."""
    clues = job.clues(touch.at)
    arguments = clues.arguments if touch.tool == "wrangler" else []  # Cloudflare Pages names its project only there
    return touch.name, *arguments, *sorted(clues.credentials - {"GITHUB_TOKEN"})
