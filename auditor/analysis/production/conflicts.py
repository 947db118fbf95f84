"""Find the changes whose sign is contradicted by another name in their job or pipeline."""

import re

from auditor.analysis.production.changes import (
    Change,
    has_declared_targets,
    has_production_credential,
    is_deployment,
    list_credentials,
)
from auditor.analysis.production.classification import NAME, deletes_images, is_other_work
from auditor.analysis.production.other_stages import is_named_for_side_work, is_preview
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import list_targets
from auditor.analysis.tools.loading import is_deployment_tool
from auditor.analysis.vocabulary.purposes import (
    names_documentation_site,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.stages import ends_with_other_environment, mentions_production, names_production
from auditor.model.facts.actions import Touch
from auditor.readers.text.references import mask_references

_REGISTRIES = frozenset({"acr", "artifacts", "codeartifact", "ecr", "ecr-public", "registry"})
_CACHE_PURGES = frozenset({"create-invalidation", "invalidate-cdn-cache", "purge"})
_UPLOADS_INSTALLER = re.compile(
    r"(?i)\b(?:gsutil|s3|storage) cp (?:(?!://| -).){0,300}"
    r"(?:\.(?:aab|apk|appimage|dmg|ipa|msix?|pkg|vsix)|(?:installer|setup)[^/]{0,80}\.(?:exe|run)) (?:\$|gs://|s3://)"
)
_BUILD_MODE = re.compile(r"^--prod|\.env\.prod|\$")
"""Words that name production in other stages too, or whose value is unknown."""
_BUILD_OPTION = re.compile(r"--build-target")
_ANGULAR_OPTION = re.compile(r"--build-target|--configuration")


def has_production_job_name(change: Change) -> bool:
    """Return whether a deployment has no target, and its job is named after production, unlike its pipeline."""
    touch, job = change.touch, change.job
    if list_targets(touch) or change.declaration or job.pipeline_stages == {"other"} or deletes_images(change):
        return False
    return any(stages_of_title(name) == {"production"} for name in job.names) and is_deployment(touch, job)


def has_production_pipeline_name(change: Change) -> bool:
    """Return whether a job deploys releases in a pipeline that is named after production."""
    is_release = change.touch.verb == "deploy" and change.job.is_releasing and not change.declaration
    return is_release and not has_declared_targets(change.scope) and change.job.pipeline_stages == {"production"}


def confirms_pipeline_name(change: Change) -> bool:
    """Return whether a credential or branch also names production, or the other stage is no clear target. A promotion can
    name its source, the names of variables are often copied, and a word within a name can belong to the product."""
    touch, job, clues = change.touch, change.job, change.clues
    has_branch = all(map(names_production, job.branches or [job.default_branch])) and not list_targets(touch)
    is_promotion = any(title.startswith("promote ") and " to " not in title for title in map(str.lower, clues.titles))
    words = [word for word in (*clues.arguments, *clues.settings) if stages_of_arguments([word]) == {"other"}]
    names = [*list_targets(touch), *NAME.findall(" ".join(map(mask_references, words)))]
    is_other = any(stages_of_title(title) == {"other"} for title in (*clues.titles, *job.names))
    is_other |= any(map(ends_with_other_environment, names))
    return has_production_credential(touch, job) or has_branch or is_promotion or not is_other


def is_unexplained(change: Change) -> bool:
    """Return whether a job without deployments restarts a service, or changes a cloud or platform for a release, and
    no name shows the purpose or the target."""
    touch, job, arguments = change.touch, change.job, change.clues.arguments
    if touch.verb != "change" or change.declaration or has_declared_targets(change.scope) or change.stage == "other":
        return False
    if job.is_elsewhere(touch.at) or any(is_deployment(each, job) for each in job.actions.touches):
        return False
    is_restart = not {"ps:restart", "restart"}.isdisjoint(arguments) and is_deployment_tool(touch.tool)
    is_restart &= not (job.is_for_requests or is_preview(touch, job) or job.is_for_other_work)
    is_for_packages = bool(job.actions.uploads) or not _REGISTRIES.isdisjoint(arguments)
    is_for_packages |= _UPLOADS_INSTALLER.search(" ".join([touch.tool, *arguments])) is not None
    is_release = job.is_releasing and not (touch.tool == "curl" or is_for_packages or is_other_work(touch, job))
    return (is_restart or is_release) and bool(list_credentials(touch, job))


def has_side_name(change: Change) -> bool:
    """Return whether a job for another stage or for documentation deploys a main site, or changes what it can share with
    production: the cache of a CDN, or a place for documentation."""
    job, words = change.job, change.clues.arguments[:5]
    is_shared = any(word in _CACHE_PURGES or any(map(names_documentation_site, word.split("/"))) for word in words)
    is_change = change.sign == "production" and change.touch.verb == "change" and not job.has_gate
    return change.is_side_site or (is_change and is_shared and is_named_for_side_work(job))


def has_production_arguments(change: Change) -> bool:
    """Return whether a job has the environment of another stage, but a deployment names only production."""
    touch, job = change.touch, change.job
    if stages_of_name(job.context.environment) != {"other"} or change.declaration or has_declared_targets(change.scope):
        return False
    is_asked = "touches" in job.actions.unknown_lists
    return not (is_asked or touch.commits) and is_deployment(touch, job) and _names_only_production(touch, job)


def _names_only_production(touch: Touch, job: JobSigns) -> bool:
    """Return whether the literal arguments of a change name production and no other stage. A copy from production
    names both, and servers for staging also run Node.js in production mode."""
    arguments = job.clues(touch.at).arguments
    if "pm2" in arguments or "other" in stages_of_arguments([*arguments, touch.namespace or ""]):
        return False
    option = _ANGULAR_OPTION if touch.tool == "ng" else _BUILD_OPTION
    pairs = zip(["", *arguments], arguments, strict=False)
    others = (word for before, word in pairs if not (option.fullmatch(before) or option.match(word)))
    words = (word if word[:1] == "-" or mentions_production(word) else "" for word in others)
    return bool(stages_of_arguments("" if _BUILD_MODE.search(word) else word for word in words))
