"""Select the jobs that change production, that may do so, or that receive the credentials for it."""

from collections.abc import Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Unread
from auditor.analysis.questions.identities import build_secret_id
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.scope.services import get_entry, names_system
from auditor.analysis.tools.loading import find_key
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.analysis.vocabulary.secrets import HOSTS, is_for_hosting, is_public_name, names_database_login
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.settings import is_shared_secret
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ProductionCredential, Secret, Touch
from auditor.model.facts.federation import FederationTrust
from auditor.model.facts.pipelines import Job
from auditor.model.ids import local_name, repository_of

SIGNING_PREFIX = "COSIGN_"
_DEPLOYS, _PRODUCTION = 1, 2
SYSTEM_KEY_HINT = (
    "Store the secret only in an environment that only production branches can use. If it has no access to production, "
    "give it another name."
)
_HINT = "Remove the secret from the job, or give it another name if it has no access to production."


class SelectedJob(Struct, frozen=True):
    """A job that is on a path to production."""

    identity: str
    job: Job
    changes: list[Touch] = []
    """Its known changes of production."""
    secret: Secret | None = None
    """The production secret of a job that does not change production itself."""
    role: ProductionCredential | None = None
    """The production role of such a job."""
    unread: Unread = ()
    """Why it is unknown whether the job can change production."""
    trust: FederationTrust | None = None
    """The trust policy that accepts the OIDC token of a job that does not change production itself."""
    publishes: bool = False
    """Whether it counts because it publishes a package or a release image."""
    permission: str = ""
    """What a job receives that can change the production role or its account."""
    entrances: list[Entrance] = []
    """The runs that get this permission, if a trust policy determines them."""

    @property
    def credential(self) -> str:
        """Return what a job receives that does not change production itself."""
        if self.permission:
            return self.permission
        if self.trust is not None:
            return f"an OIDC token for `{self.trust.resource}`"
        if self.role is not None:
            return f"the role `{self.role.name}`"
        return f"the secret `{self.secret.name}`" if self.secret is not None else ""

    @property
    def credential_name(self) -> str:
        """Return the name in `credential`, if it is a secret or role."""
        named = None if self.permission or self.trust else self.role or self.secret
        return named.name if named else ""

    @property
    def name(self) -> str:
        return local_name(self.identity)


def list_changes(job: Job, scope: Scope) -> list[Touch]:
    """Return the changes that make a job one of `production` in policies/lib/jobs.rego."""
    return [touch for touch in job.touches or () if touch.verb != "observe" and on_production(touch, scope)]


def select_jobs(jobs: Mapping[str, Job], audit: Audit) -> list[SelectedJob]:
    """Return the jobs of one repository that can change production, deployments first."""
    selected = []
    for identity, job in jobs.items():
        if job.touches and (changes := list_changes(job, audit.scope)):
            selected.append(SelectedJob(identity, job, changes, unread=_find_rejection(job, audit)))
    selected.sort(key=lambda item: all(touch.verb != "deploy" for touch in item.changes))
    changing = {item.identity for item in selected}
    others = {identity: job for identity, job in jobs.items() if identity not in changing}
    possible = [
        SelectedJob(identity, job, unread=unread)
        for identity, job in others.items()
        if (unread := _find_unknown_target(identity, job, audit))
    ]
    system = get_entry(audit.scope, next(iter(jobs))).deployed_by if jobs else ""
    return [*selected, *(_select_holders(others, jobs, audit, system) if selected or system else ()), *possible]


def _find_rejection(job: Job, audit: Audit) -> Unread:
    """Return why the pipeline of a job may not run as written: it is rejected, or could not be read."""
    is_missing = job.pipeline not in audit.facts["pipeline"]
    return tuple(gap for gap in audit.gaps_around(job.pipeline, "pipeline") if gap.unapplied or is_missing)


def _find_unknown_target(identity: str, job: Job, audit: Audit) -> Unread:
    """Return why it is unknown whether a job changes production."""
    if job.touches is None:
        return audit.gaps_around(identity, "job.touches")
    is_unknown = job.touches and any(
        touch.namespace is None and touch.verb != "observe" and not names_other_environment(touch.environment)
        for touch in job.touches
    )
    return audit.gaps_around(identity, "job.touches.namespace" if is_unknown else "job.touches.production")


def is_deployment(item: SelectedJob) -> bool:
    """Return whether a job with an unknown target deploys, or is named like a deployment."""
    return names_deployment(item.name) or any(touch.verb == "deploy" for touch in item.job.touches or ())


def rate_as_deployment(text: str) -> int:
    """Return how strongly the words of a name or command indicate a deployment to production."""
    return _DEPLOYS * ("deploy" in text.lower()) + _PRODUCTION * names_production(text)


def list_system_keys(job: Job, system: str) -> set[str]:
    """Return the secrets of a job with which the tools of a hosting platform log in. `system`: as in `deployed_by`."""
    if not system:
        return set()
    access = (key for touch in job.touches or () for key in touch.access or () if key.kind == "key")
    used = {key.name for key in access if key.platform in HOSTS and names_system(system, key.platform)}
    return used | {secret.name for secret in job.secrets if is_system_key(secret.name, system)}


def is_system_key(secret: str, system: str) -> bool:
    """Return whether the tools of the hosting platform in `deployed_by` read their key from a variable of this name."""
    tool = find_key(secret.upper()) if is_for_hosting(secret) else None
    return tool is not None and names_system(system, tool.description.key_platform or tool.name)


def _select_holders(
    others: Mapping[str, Job], jobs: Mapping[str, Job], audit: Audit, system: str
) -> Iterator[SelectedJob]:
    """Yield the jobs that receive a credential with which another job changes production, a declared production
    secret, or a key of the system in `deployed_by`."""
    names = {secret.name for job in others.values() for secret in job.secrets}
    signing = {entry.secret for job in jobs.values() for entry in (*(job.signs or ()), *(job.attests or ()))}
    declared = {
        name
        for name in names - signing
        if matches_any(audit.scope.production.secrets, name)
        and not (name.startswith(SIGNING_PREFIX) or is_public_name(name))
    }
    for identity, job in others.items():
        keys = declared | list_system_keys(job, system)
        if job.notification or not (job.production_credentials or any(each.name in keys for each in job.secrets)):
            continue
        # The publishers of an image count only if it is an input of a production job.
        held = (item for item in job.production_credentials or () if item.indirect != "image")
        held = (item for item in held if item.same or not _has_no_known_change(jobs.get(item.used_by, job)))
        if not job.runs_request_code:  # the open question about the user of a key is enough
            held = (item for item in held if item.same or list_changes(audit.get_job(item.used_by), audit.scope))
        hint = _HINT if keys == declared else SYSTEM_KEY_HINT
        found = [_select_holder(identity, job, item, jobs, audit) for item in held]
        found += [
            SelectedJob(identity, job, secret=secret, unread=_doubt_secret(identity, job, secret, audit, hint))
            for secret in job.secrets
            if secret.name in keys
            and (job.environment or job.unknown_environment or _is_shared(identity, secret, audit) is not False)
        ]
        yield from _select_first([item for item in found if item.role is None])
        proven = {item.role.name: item for item in reversed(found) if item.role and not item.unread}
        yield from reversed(proven.values()) if proven else _select_first([item for item in found if item.role])


def _select_first(found: list[SelectedJob]) -> Iterator[SelectedJob]:
    """Yield the first proven use of a credential, or the first possible one with the doubts of all."""
    for first in sorted(found, key=lambda item: bool(item.unread))[:1]:
        doubts = dict.fromkeys(gap for item in found if first.unread for gap in item.unread)
        yield replace(first, unread=tuple(doubts))


def _has_no_known_change(job: Job) -> bool:
    """Return whether a job has no known change. Its open question already makes the number of people uncertain."""
    return all(touch.verb == "observe" for touch in job.touches or ())


def _select_holder(
    identity: str, job: Job, credential: ProductionCredential, jobs: Mapping[str, Job], audit: Audit
) -> SelectedJob:
    """Return a job with a production credential."""
    unread = _find_rejection(job, audit)
    if credential.same is None:
        unread = audit.gaps_around(identity, "job.production_credentials.same")
    if credential.kind == "role":
        return SelectedJob(identity, job, role=credential, unread=unread)
    secret, user = Secret(name=credential.name, at=credential.at), jobs.get(credential.used_by)
    may_be_empty = credential.through == "workflow" and user is not None and user.environment != job.environment
    may_be_empty = may_be_empty and not _is_shared(identity, secret, audit)
    if may_be_empty and not matches_any(audit.scope.production.secrets, secret.name):  # it may be in the environment
        unread = _doubt_secret(identity, job, secret, audit)
    is_key = credential.authenticates and not credential.indirect
    if not is_key and not names_database_login(secret.name):  # it may only configure the application
        unread = unread or _doubt_secret(identity, job, secret, audit)
    return SelectedJob(identity, job, secret=secret, unread=unread)


def _is_shared(identity: str, secret: Secret, audit: Audit) -> bool | None:
    is_on_github = audit.get_job(identity).product == "GitHub Actions"
    return is_shared_secret(audit, repository_of(identity), secret.name) if is_on_github else None


def _doubt_secret(identity: str, job: Job, secret: Secret, audit: Audit, hint: str = _HINT) -> Unread:
    """Return why it is unknown whether a secret can change production. It may belong to an unknown environment."""
    reason = f"It is unknown whether the secret `{secret.name}` of job `{job.name}` can change production."
    repository = repository_of(identity)
    topic = ask("secret", secret.name, "access", of=repository, known=job.name)
    return (audit.gaps_around(identity, "job.gates") if job.unknown_environment else ()) or doubt(
        reason, hint, secret.at, topic=replace(topic, part_of=build_secret_id(repository, secret.name))
    )
