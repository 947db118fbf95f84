"""Select the jobs of GitHub Actions that publish a package or a release image. For a library, they change production."""

import re
from collections.abc import Iterator, Mapping, Sequence

from auditor.analysis.people.permissions import Fix
from auditor.analysis.scope.declared import is_excluded, is_in_entry, is_production_environment, matches_any
from auditor.analysis.scope.services import find_service
from auditor.analysis.vocabulary.secrets import (
    is_confidential,
    is_for_git_host,
    is_for_registry,
    is_harmless,
    is_signing_key,
)
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.resolve.releases.jobs import is_pinned
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.production_jobs import SelectedJob, is_deployment, list_changes
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.model.configuration import Scope
from auditor.model.facts.actions import LISTED_JOB, PULLED_IMAGE, Publish, Secret
from auditor.model.facts.pipelines import Job
from auditor.words import join_quoted

OTHER_CREDENTIALS = "whether the registry accepts tokens or trusted publishers outside of the job's environment"
_TEST_REGISTRY = re.compile(r"(?i)test[._-]?pypi|pypi[._-]?test|localhost|127\.0\.0\.1")


def select_publishers(
    jobs: Mapping[str, Job], selected: Sequence[SelectedJob], audit: Audit, *, hands_over: bool, is_synced: bool = False
) -> Iterator[SelectedJob]:
    """Yield the jobs that publish in a production environment, and all others if the repository deploys nothing. The
    open question about an unrelated job does not end this. `hands_over`: another repository or system may deploy.
    `is_synced`: Argo CD or Flux deploys an image of the repository, so it is no library."""
    deploys = hands_over or any(item.changes or is_deployment(item) for item in selected)
    doubted = {item.job.pipeline for item in selected}
    for identity, job in jobs.items():
        if not is_publisher(job) or is_only_pinned(job):
            continue
        may_deploy = deploys or (job.pipeline in doubted and not _uploads_package(job))  # it may deploy the image
        may_deploy |= is_synced and not job.production_images
        if find_service(audit.scope, identity) is not None:
            counts = is_production_environment(job.environment, audit.scope) or _is_listed(identity, job, audit.scope)
        else:
            counts = is_declared(job, audit.scope) or not (may_deploy or _is_preview(job, audit))
        if counts and (is_in_entry(identity, audit.scope) or not is_excluded(identity, audit.scope)):
            unread = tuple(gap for gap in audit.gaps_around(job.pipeline, "pipeline") if gap.unapplied)
            yield SelectedJob(identity, job, publishes=True, unread=unread)


def is_publisher(job: Job) -> bool:
    """Return whether a job of GitHub Actions publishes a package or a release image."""
    return job.product == "GitHub Actions" and (_uploads_package(job) or bool(_list_releases(job)))


def is_only_pinned(job: Job) -> bool:
    """Return whether a job publishes images whose versions the manifests select, and no other release."""
    is_rest_pinned = all(is_pinned(job, each.image) for each in _list_releases(job))
    return bool(job.production_images) and is_rest_pinned and not _uploads_package(job)


def _is_listed(identity: str, job: Job, scope: Scope) -> bool:
    """Return whether an entry of `services` lists a job for what it publishes, and not for a deployment."""
    tools = {touch.tool for touch in list_changes(job, scope)}
    return bool(tools or job.production_images) and tools <= {LISTED_JOB, PULLED_IMAGE} and is_in_entry(identity, scope)


def is_declared(job: Job, scope: Scope) -> bool:
    """Return whether a job uses a production environment."""
    return bool(job.environment) and matches_any(map(str.lower, scope.production.environments), job.environment.lower())


def _uploads_package(job: Job) -> bool:
    return any(upload.what == "package" and not _TEST_REGISTRY.search(upload.name) for upload in job.uploads or ())


def list_package_names(job: Job) -> list[str]:
    """Return the known names of the packages that a job uploads, except those for a test registry."""
    return [name for each in job.uploads or () if not _TEST_REGISTRY.search(each.name) for name in each.packages or ()]


def _list_releases(job: Job) -> list[Publish]:
    releases = (image for image in job.publishes or () if image.tag_kind == "release" or image.tag == "latest")
    return [image for image in releases if not _TEST_REGISTRY.search(image.image)]


def _is_preview(job: Job, audit: Audit) -> bool:
    """Return whether a job publishes only for tests or pull requests."""
    pipeline = audit.facts["pipeline"].get(job.pipeline)
    causes = {start.cause for start in (pipeline and pipeline.starts) or ()}
    is_for_requests = bool(causes) and causes <= {"pull_request", "comment"} and not job.environment
    is_for_requests &= not (job.id_tokens and _uploads_package(job))  # the registry does not check the event
    is_elsewhere = names_other_environment(job.environment) or _TEST_REGISTRY.search(f"{job.environment} {job.name}")
    return bool(is_elsewhere) or (is_for_requests and find_key(job) is None)


def find_key(job: Job) -> Secret | None:
    """Return the first stored secret with which a job publishes."""
    return next(iter(list_keys(job)), None)


def list_keys(job: Job) -> list[Secret]:
    """Return the stored secrets with which a job publishes. Names decide only if a login does not show the password."""
    passwords = list_passwords(job)
    guessed = None if has_only_passwords(job) else _guess_key(job, passwords)
    return [*passwords, guessed] if guessed else passwords


def list_passwords(job: Job) -> list[Secret]:
    """Return the secrets with which a job logs in at the registries of its release images."""
    names = {image.credential for image in _list_releases(job)}
    return [secret for secret in job.secrets if secret.name in names]


def has_only_passwords(job: Job) -> bool:
    """Return whether `list_passwords` covers all that a job publishes."""
    names = {secret.name for secret in list_passwords(job)}
    return bool(names) and all(image.credential in names for image in _list_releases(job)) and not _uploads_package(job)


def _guess_key(job: Job, passwords: list[Secret]) -> Secret | None:
    """Return the secret, other than these passwords, whose name best suggests a key for publishing."""
    keys = [key for key in job.secrets if not is_harmless(key.name) and not is_signing_key(key.name)]
    keys = [key for key in keys if is_confidential(key.name) and key not in passwords] or ([] if passwords else keys)
    named = [key for key in keys if is_for_registry(key.name) or "PUBLISH" in key.name.upper()]
    has_other_access = job.id_tokens or job.cloud_logins or {"packages", "*"} & set(job.token_writes)
    return next(iter(named or [key for key in keys if not has_other_access and not is_for_git_host(key.name)]), None)


def publishes_with_role(job: Job) -> bool:
    """Return whether a cloud role is the only credential with which a job can publish. Its token works only at GitHub."""
    has_token = not {"*", "packages"}.isdisjoint(job.token_writes)
    prefixes = ("ghcr.io/", "$") if has_token else ("ghcr.io/",)
    is_on_github = any(image.image.startswith(prefixes) for image in job.publishes or ())
    has_role = bool(job.cloud_logins and job.id_tokens)
    return has_role and find_key(job) is None and not (is_on_github or _uploads_package(job))


def list_entrances(item: SelectedJob, repository: Repository, own_refs: list[str]) -> tuple[list[Entrance], str]:
    """Return the runs that can publish what a job publishes, and what was not evaluated for them."""
    job, key = item.job, find_key(item.job)
    is_trusted = bool(job.id_tokens) and _uploads_package(job) and not job.cloud_logins
    if key is None and (not is_trusted or "packages" in job.token_writes):
        reason = f"It is unknown whether the registry of job `{item.name}` accepts a workflow on any branch."
        hint = (
            "Publish with a token that only the environment of the job stores, and remove the write access of the "
            "repository in the registry. A workflow on any branch can request `packages: write`."
        )
        unread = doubt(
            reason,
            hint,
            job.at,
            unconfigured=True,
            topic=ask("job", item.name, "registry", known=job.environment, hidden=True),
        )
        return [*(Entrance(ref, job.environment) for ref in own_refs), Entrance(ANY_REF, unread=unread)], ""
    if job.environment:
        return [Entrance(ANY_REF, job.environment)], OTHER_CREDENTIALS
    names = [each.name for each in list_keys(job)]
    step = f"store {join_quoted(names)} only there" if key else "require it in the trusted publisher of the registry"
    text = f"Give job `{item.name}` an environment that only production branches or release tags can use, and {step}."
    settings = repository.move_secrets(names) if key else ()
    fix = Fix(
        control="duties.environments_guarded", text=text, at=(key or job).at, needs="environments", settings=settings
    )
    return [Entrance(ANY_REF, fix=fix)], ""
