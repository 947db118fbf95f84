"""State which jobs are not production only because an entry of `services` does not list them."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from auditor.analysis.scope.declared import find_job_declaration, remove_variants
from auditor.analysis.scope.services import find_service, is_non_production
from auditor.collect.resolve.services.packages import is_only_pinned, is_publisher
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import UNLISTED_JOBS, Assumed
from auditor.model.facts.actions import UNLISTED_JOB
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import local_name, repository_of
from auditor.model.record import group_by
from auditor.words import inflect, join_words


def list_unlisted_jobs(facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope) -> Iterator[Assumed]:
    """Yield one assumption for each repository with such jobs. With `production: false`, they contradict the entry."""
    for repository, secrets in select_unlisted_jobs(facts, gaps, scope).items():
        if secrets and not is_non_production(scope, repository):
            names = [_describe_job(name, secrets[name]) for name in sorted(secrets)]
            value = f"{join_words(names)} {inflect(len(names), 'does', 'do')} not change production"
            line = f"to count a job, add it to `jobs` of {repository} under `services`"
            values = tuple(" ".join([name, *sorted(secrets[name])]) for name in sorted(secrets))
            yield Assumed(
                what=f"unlisted jobs of {repository}",
                value=value,
                line=line,
                code=UNLISTED_JOBS,
                subject=repository,
                values=values,
                line_type="edit",
            )


def select_unlisted_jobs(facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope) -> dict[str, dict[str, set[str]]]:
    """Return the names of such jobs with their secrets, by repository. Call this after the services were counted,
    because a job can still count through its commits or dispatches."""
    selected: dict[str, dict[str, set[str]]] = {}
    asked = {gap.path for gap in gaps if gap.kind in {"job.touches.namespace", "job.touches.production"}}
    found = (
        (identity, job)
        for identity, job in with_entries(facts["job"], "uploads", "publishes", single="unlisted")
        if identity not in asked
    )
    for repository, own in group_by(found, lambda item: repository_of(item[0])).items():
        if find_service(scope, repository) is None:
            continue
        service, secrets = facts["service"].get(repository), selected.setdefault(repository, {})
        publishers = {local_name(identity) for identity, job in own if is_publisher(job)}
        has_deployment = service is not None and not publishers.issuperset(service.bases or ())
        for identity, job in own:
            if _is_settled(identity, job, scope, has_deployment=has_deployment):
                name = local_name(remove_variants(identity))
                secrets.setdefault(name, set()).update(secret.name for secret in job.secrets)
    return selected


def _is_settled(identity: str, job: Job, scope: Scope, *, has_deployment: bool) -> bool:
    """Return whether the entry keeps a job from counting: as a deployment, as a question or as a publisher. A publisher
    would count only if no other job deploys."""
    has_key = any(each.same and each.indirect != "image" for each in job.production_credentials or ())
    if job.basis or has_key or list_changes(job, scope):
        return False
    if is_non_production(scope, repository_of(identity)) and any(it.is_release for it in job.production_images or ()):
        return True
    if is_only_pinned(job) and not job.unread and not job.touches:
        return False
    if job.unlisted:
        return job.unlisted.rule == UNLISTED_JOB
    return is_publisher(job) and not has_deployment and not find_job_declaration(identity, scope)


def _describe_job(name: str, secrets: set[str]) -> str:
    return f"`{name}` (with {', '.join(sorted(secrets))})" if secrets else f"`{name}`"
