"""Separate operations, such as reports and data transfers, from the deployments of a repository."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from auditor.analysis.production.changes import Change, has_declared_targets
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.purposes import names_deployment, names_publication
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.model.place import At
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
_UPLOAD = compile_lazily(
    r"(?:aws s3|gcloud storage|gsutil) cp (?:--\S+ (?:[\w-]+ )?){0,5}(?!\w+://)(\S+) (?:gs|s3)://([^/ ]+)(\S*)(?: --.*)?"
)
_STORED_VALUE = compile_lazily(r"\$\{\{ *((?:secrets|vars)\.\w+) *\}\}")
_REFERENCE = compile_lazily(r"\$\{\{.*?\}\}|\$\{?\w+\}?")
_SEPARATOR = compile_lazily(r"[ ,/=]")
_ARCHIVES = (".jar", ".tar.gz", ".tgz", ".war", ".zip")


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


def mark_stored_archives(jobs: Sequence[JobSigns]) -> set[tuple[str, At]]:
    """Record that a job changes no service if it only uploads versioned archives that another job deploys, and their
    metadata. Return the job and location of each upload."""
    marked = set()
    for job in (job for job in jobs if not job.has_gate):
        touches = job.context.actions.touches
        changes = {index: touch for index, touch in enumerate(touches) if touch.verb != "observe"}
        if any(touch.tool not in {"aws", "gcloud", "gsutil"} for touch in changes.values()):
            continue
        files = [_find_upload(words) for touch in changes.values() for words in job.clues(touch.at).variants or [[]]]
        archives = {(bucket, name) for bucket, name in files if name.endswith(_ARCHIVES)}
        buckets = {bucket for bucket, _ in archives if "*" not in bucket}
        if all(
            "*" in name and bucket in buckets and name.endswith((*_ARCHIVES, ".json")) for bucket, name in files
        ) and all(any(_deploys_archive(other, archive) for other in jobs) for archive in archives):
            for index, touch in changes.items():
                touches[index] = replace(touch, verb="observe")
                marked.add((job.identity, touch.at))
    return marked


def _mask_versions(words: list[str]) -> str:
    """Return a command with `*` for each value that can differ between runs."""
    return _REFERENCE.sub("*", _STORED_VALUE.sub(r"\1", " ".join(words)))


def _find_upload(words: list[str]) -> tuple[str, str]:
    """Return the bucket and the name of the file that a command uploads. Both are "" for other commands."""
    if (found := _UPLOAD.fullmatch(_mask_versions(words))) is None:
        return "", ""
    return found[2], found[3].rpartition("/")[2] or found[1].rpartition("/")[2]


def _deploys_archive(job: JobSigns, archive: tuple[str, str]) -> bool:
    """Return whether a deployment that is not for another stage names a bucket and a file."""
    return any(
        set(archive).issubset(_SEPARATOR.split(_mask_versions(job.clues(touch.at).arguments)))
        for touch in job.context.actions.touches
        if touch.verb == "deploy" and not job.is_elsewhere(touch.at, touch.environment)
    )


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
