"""Separate operations, such as reports and data transfers, from the deployments of a repository."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from auditor.analysis.production.changes import Change, has_declared_targets
from auditor.analysis.production.declared import on_production
from auditor.analysis.production.purposes import names_deployment, names_publication
from auditor.analysis.production.signs import JobSigns
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.readers.text.regex import compile_lazily

_OPERATION = compile_lazily(
    r"(?i)(?<![a-z])(?:clone|cron|data|dump|export|import|ingest|metrics|ops|reports?|scan|scrape|transfer)(?![a-z])"
)
_BYPRODUCT = compile_lazily(
    r"(?:aws s3|gcloud storage|gsutil) (?:cp|r?sync) (?:\./)?"
    r"(?:\.\w*cache|coverage|htmlcov|(?:allure|coverage|playwright|test)-(?:reports?|results))/? "
    r"|aws (?:cloudwatch put-metric-data|ecr create-repository) |gcloud (?:artifacts repositories create|firebase test) "
    r"|aws (?:bedrock-runtime invoke-model|sagemaker-runtime invoke-endpoint) "
)


def is_byproduct(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change only stores a cache, report or metric, prepares a registry, queries a model, or
    runs tests."""
    variants = job.clues(touch.at).variants if touch.verb == "change" else ()
    return bool(variants) and all(_BYPRODUCT.match(" ".join(words)) for words in variants)


def mark_byproducts(job: JobSigns, scope: Scope) -> None:
    """Record that byproducts change no service. Each change of a declared target still counts."""
    touches = job.context.actions.touches
    for index, touch in enumerate(touches):
        if is_byproduct(touch, job) and not (has_declared_targets(scope) and on_production(touch, scope)):
            touches[index] = replace(touch, verb="observe")


def mark_operations(production: Sequence[Change]) -> None:
    """Turn assumed deployments into other changes if nothing suggests a new version, and another job deploys. They
    still need an approval, but no smoke test."""
    deployments = [change for change in production if change.touch.verb == "deploy"]
    operations = list(filter(_is_operation, deployments))
    for change in operations if len(operations) < len(deployments) else ():
        change.job.context.actions.touches[change.number] = replace(change.touch, verb="change")


def _is_operation(change: Change) -> bool:
    """Return whether a schedule or a name shows that an unknown command is an operation, and nothing shows a release."""
    touch, job = change.touch, change.job
    clues, actions = job.clues(touch.at), job.context.actions
    if not touch.unread or touch.platform or touch.images or touch.builds_image or job.is_unread_deployment:
        return False
    is_built = any(each.builds or each.pushed_images for each in (actions, *job.context.earlier_jobs.values()))
    if is_built or any(check.of == "build" for check in actions.checks) or set(job.causes) - {"manual", "schedule"}:
        return False
    names = [touch.tool, *clues.arguments, *clues.titles, *job.names, *job.pipeline_names]
    is_release = any(names_deployment(name) or names_publication(name) for name in names)
    return not is_release and ("schedule" in job.causes or any(map(_OPERATION.search, names)))
