"""Classify the changes of a job by declarations and names, without regard to other jobs."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.production.changes import (
    PAGES_TOOLS,
    Change,
    Status,
    has_access,
    has_declared_targets,
    has_production_credential,
    is_deployment,
    list_credentials,
)
from auditor.analysis.production.other_stages import (
    is_preview,
    publishes_documentation,
)
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import list_targets, matches_any, on_production
from auditor.analysis.steps.effects.deployment_repository import may_be_deployed
from auditor.analysis.tools.loading import is_deployment_tool
from auditor.analysis.vocabulary.purposes import (
    Stage,
    names_deployment,
    names_documentation,
    names_image_cleanup,
    names_maintenance,
    names_other_work,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import may_deploy_with
from auditor.analysis.vocabulary.stages import (
    names_other_environment,
    names_production,
    resembles_production,
)
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.readers.text.regex import compile_lazily

_REGISTRIES = frozenset({"acr", "artifacts", "codeartifact", "ecr", "ecr-public", "registry"})
_UPLOADS_INSTALLER = compile_lazily(
    r"(?i)\b(?:gsutil|s3|storage) cp (?:(?!://| -).){0,300}"
    r"(?:\.(?:aab|apk|appimage|dmg|ipa|msix?|pkg|vsix)|(?:installer|setup)[^/]{0,80}\.(?:exe|run)) (?:\$|gs://|s3://)"
)
_LOGIN_URL = compile_lazily(r"^https?://\S+/(?:tokens?|login|access_tokens?)/?$")


def classify_job(job: JobSigns, scope: Scope) -> Iterator[Change]:
    """Yield the changes of a job. A change without a target, or in their namespace, has the stage of the deployments in
    its job. In a job that is named after production, one of its deployments goes there."""
    touches = job.context.actions.touches
    if not touches:
        return iter(())
    statuses = {number: _classify(touch, job, scope) for number, touch in enumerate(touches)}
    places = [(touch.tool, touch.environment, touch.namespace, touch.cluster, touch.credential) for touch in touches]
    possible = {places[number]: status for number, status in statuses.items() if status in {"named", "unnamed"}}
    for number, touch in enumerate(touches):  # the title of a step cannot separate changes of one space
        if statuses[number] == "other" and touch.verb == "deploy" and touch.environment != job.context.environment:
            statuses[number] = possible.get(places[number], "other")
    stages = {
        statuses[number] for number, touch in enumerate(touches) if is_deployment(touch, job) and not touch.commits
    }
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
            is_explained = list_targets(touch) or job.declaration(scope) or _deletes_images(touch, job)
            if is_deployment(touch, job) and not is_explained:
                statuses[number] = "named" if has_production_credential(touch, job) else "question"
    is_settled = (
        has_declared_targets(scope) or job.declaration(scope) or any(is_deployment(touch, job) for touch in touches)
    )
    if set(statuses.values()) == {"other"} and not is_settled:
        for number, touch in enumerate(touches):
            if _is_unexplained(touch, job) or _restarts_service(touch, job):
                statuses[number] = "question"
    return (Change(job, number, status) for number, status in statuses.items())


def _deletes_images(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change only cleans up a registry."""
    is_cleanup = any(names_image_cleanup(name, job.clues(touch.at).arguments) for name in job.names)
    return is_cleanup and touch.verb == "change" and touch.tool != "ssh"


def _restarts_service(touch: Touch, job: JobSigns) -> bool:
    """Return whether a deployment tool restarts a service of an unnamed stage."""
    if {"ps:restart", "restart"}.isdisjoint(job.clues(touch.at).arguments):
        return False
    if touch.verb != "change" or not is_deployment_tool(touch.tool) or job.is_for_requests or is_preview(touch, job):
        return False
    is_explained = any(map(names_other_work, job.telling_names))
    is_elsewhere = _find_target_stage(touch) == "other" or job.is_elsewhere(touch.at)
    return bool(list_credentials(touch, job)) and not (is_explained or is_elsewhere)


def _is_unexplained(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job for releases changes a cloud or platform, and no name shows the purpose or the target."""
    clues = job.clues(touch.at)
    if touch.verb != "change" or touch.tool == "curl" or not job.is_releasing:
        return False
    is_elsewhere = _find_target_stage(touch) == "other" or job.is_elsewhere(touch.at)
    is_for_packages = bool(job.context.actions.uploads) or not _REGISTRIES.isdisjoint(clues.arguments)
    is_for_packages |= _UPLOADS_INSTALLER.search(" ".join([touch.tool, *clues.arguments])) is not None
    return bool(list_credentials(touch, job)) and not (is_elsewhere or is_for_packages or _is_other_work(touch, job))


def _classify(touch: Touch, job: JobSigns, scope: Scope) -> Status:
    """Apply the rules that need no other job."""
    declaration, is_declared = job.declaration(scope), has_declared_targets(scope)
    if touch.verb == "observe":
        return "question" if touch.namespace is None and is_declared and not declaration else "other"
    if declaration == "production":
        return "declared"
    if matches_any(scope.production.secrets, touch.credential) or (is_declared and on_production(touch, scope)):
        return "question" if touch.namespace is None else "declared"
    if _deletes_images(touch, job):
        return "other"
    if declaration or (job.context.actions.has_own_cluster and not list_credentials(touch, job)):
        return "other"
    if matches_any(scope.stage.environments, touch.environment) and not names_production(touch.namespace or ""):
        return "other"
    targets = list_targets(touch)
    if not is_declared and is_preview(touch, job):
        return "other"
    is_possible = job.clues(touch.at).is_possible
    may_be_production = is_possible and bool(job.context.actions.possible_targets or not job.is_elsewhere(touch.at))
    if touch.namespace is None and (is_declared or touch.commits or may_be_production):
        return "question"
    if matches_any(scope.stage.namespaces, touch.namespace or ""):
        return "other"
    if is_declared and targets:
        return "question" if any(map(resembles_production, targets)) else "other"
    return _classify_by_names(touch, job)


def _classify_by_names(touch: Touch, job: JobSigns) -> Status:
    stage, arguments = _find_target_stage(touch) or job.environment_stage, job.clues(touch.at).arguments
    if stage is None and touch.tool == "wrangler" and "pages" in arguments and job.is_for_requests:
        return "other"  # the default branch of the deployment is that of the pull request
    if stage is None and touch.commits:
        return _classify_commit(touch, job)
    if stage is None and touch.tool in PAGES_TOOLS:  # the site can be the application or its documentation
        is_named = job.named_stages == {"production"} and not any(
            map(names_documentation, [*job.names, *job.pipeline_names])
        )
        is_possible = job.is_releasing and (is_named or not job.is_for_documentation) and not job.is_elsewhere(touch.at)
        return "other" if not is_possible else "named" if is_named else "unnamed"
    if stage is None:
        namespaces = [value for option, value in pairwise(arguments) if option in {"--namespace", "-n"}]
        is_shown = bool(namespaces) and all("$" not in name and names_other_environment(name) for name in namespaces)
        stage = job.find_stage(touch.at, has_unknown_value=touch.namespace is None and not is_shown)
        has_target = touch.verb == "deploy" and bool(list_targets(touch))
        if stage != "other" and not (has_target or has_access(touch, job)):
            is_possible = touch.verb != "migrate" and (stage == "production" or is_deployment(touch, job))
            return "question" if is_possible else "other"
    if touch.tool == "curl" and touch.verb == "change" and _only_logs_in(arguments):
        return "other"
    if stage == "production" and touch.tool == "curl" and not _requests_deployment(touch, job):
        return "other" if _is_other_work(touch, job) else "question"  # a request can also report an event
    if stage == "production" and _purges_cdn(arguments) and job.named_stages == {"other"} and not job.has_gate:
        return "apart"  # stages can share a CDN
    if stage == "other" and _has_copied_name(touch, job):
        return "question"
    if stage is not None:
        return "named" if stage == "production" else "other"
    if is_deployment(touch, job):
        return "unnamed"
    is_request = touch.tool == "curl" and job.is_releasing and may_deploy_with(touch.credential)
    return "question" if is_request and not _is_other_work(touch, job) else "other"


def _has_copied_name(touch: Touch, job: JobSigns) -> bool:
    """Return whether only the name of a job indicates another stage, although it deploys releases to an environment."""
    is_release = touch.verb == "deploy" and bool(job.context.environment) and {"tag", "release"} >= set(job.causes)
    if not is_release or _find_target_stage(touch) or job.environment_stage:
        return False
    return replace(job, names=[]).find_stage(touch.at) is None


def _classify_commit(touch: Touch, job: JobSigns) -> Status:
    """Classify a commit by the names of its job. Manifests can correct this, in `collect/resolve/commit_targets.py`."""
    commit = touch.commits[0]
    if (list_targets(touch) and not job.has_gate) or commit.repository.endswith(".wiki"):
        return "other"
    names = [*job.clues(touch.at).titles, *job.names, *job.pipeline_names]
    is_named = any(map(names_deployment, names))
    if len(job.named_stages) == 1 and (is_named or touch.images) and not job.has_gate:
        return "named" if job.named_stages == {"production"} else "other" if job.is_elsewhere(touch.at) else "unnamed"
    is_other = job.named_stages == {"other"} or (job.branches and all(map(names_other_environment, job.branches)))
    if (is_other and job.is_elsewhere(touch.at)) or (publishes_documentation(job) and not touch.images):
        return "unlikely"
    has_manifests = touch.images or any(file.endswith((".yaml", ".yml")) for file in commit.files)
    may_deploy = is_named or has_manifests or job.has_gate or may_be_deployed(commit.repository)
    return "unnamed" if may_deploy or "production" in job.named_stages else "unlikely"


def _purges_cdn(arguments: list[str]) -> bool:
    words = set(arguments[:5])
    is_cdn = not words.isdisjoint({"afd", "cdn", "cloudfront", "url-maps"})
    return is_cdn and not words.isdisjoint({"create-invalidation", "invalidate-cdn-cache", "purge"})


def _only_logs_in(arguments: list[str]) -> bool:
    """Return whether each URL of a request is that of a login."""
    urls = [word for word in arguments if word.startswith(("http://", "https://"))]
    return bool(urls) and all(map(_LOGIN_URL.search, urls))


def _is_other_work(touch: Touch, job: JobSigns) -> bool:
    """Return whether the name of a step or job shows that a change is no deployment."""
    return any(
        names_other_work(name) or names_maintenance(name) for name in job.clues(touch.at).titles + job.telling_names
    )


def _requests_deployment(touch: Touch, job: JobSigns) -> bool:
    """Return whether an HTTP request is named as a deployment. The name of the pipeline can describe another job."""
    clues = job.clues(touch.at)
    names = [*clues.titles, *clues.arguments, *job.names, *job.unexplained_pipeline_names]
    return touch.verb == "deploy" or bool(touch.environment) or any(map(names_deployment, names))


def _find_target_stage(touch: Touch) -> Stage | None:
    """Return what the names of a target indicate. Staging can use a cluster that is named after production."""
    stages = stages_of_name(touch.environment) | stages_of_name(touch.namespace or "")
    stages = stages or stages_of_name(touch.cluster)
    return "production" if "production" in stages else "other" if stages else None
