"""Determine which runs of GitHub Actions can get the credentials of a job.

A workflow file on any branch can use the secrets of the repository. The secrets of an environment need a job in this
environment; `stored_secrets` checks that they are stored there. A cloud role needs a token that its trust policy accepts.
"""

from collections.abc import Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from auditor.analysis.people.permissions import Fix, Unread
from auditor.analysis.questions.identities import join_as_name, remove_variants
from auditor.analysis.reconciliation.shapes.people import reads_with_role
from auditor.analysis.steps.credentials.loaded_secrets import loads_secrets
from auditor.analysis.vocabulary.secrets import gives_no_access, names_secret_manager
from auditor.collect.resolve.services import packages
from auditor.collect.resolve.services.audit import MAX_QUESTIONS, Audit, ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import TRUST_POLICIES
from auditor.model.facts.actions import PULLED_IMAGE, ProductionCredential, Secret, Touch
from auditor.model.facts.pipelines import Job

if TYPE_CHECKING:
    from auditor.collect.resolve.services.credentials.cloud_roles import CloudRoles

_TRUST_HINT = "Add the Terraform files with the trust policy to `sources.terraform`."
_LOGIN_HINT = (
    "Log in with the action of your cloud provider, or store the key as a secret of the environment. If the job does "
    "not use an OIDC token, remove `id-token: write`."
)


class Credentials:
    """The credentials of the jobs in an audit."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit

    @cached_property
    def _roles(self) -> CloudRoles:
        from auditor.collect.resolve.services.credentials.cloud_roles import CloudRoles

        return CloudRoles(self._audit)

    def _list_role_entrances(self, item: SelectedJob, repository: Repository) -> list[Entrance]:
        return self._roles.list_entrances(item, repository) if self._audit.facts["federation_trust"] else []

    def find(self, item: SelectedJob, repository: Repository, own_refs: list[str]) -> tuple[list[Entrance], str]:
        """Return the runs that get the credentials of a job, and what was not evaluated for them. `own_refs`: the
        references that start the job."""
        if item.entrances:
            return item.entrances, ""
        job = item.job
        own = [Entrance(ref) for ref in own_refs]
        if item.role is not None:
            return self._by_shared_role(item, item.role, repository, own_refs), ""
        if job.unknown_environment and (passed := _find_passed_key(item, repository)):
            text = (
                f"Move `{passed.name}` to {_describe_environment(repository)}. Use this environment "
                "in the called workflow, and give the secret the name that this workflow reads."
            )
            fix = Fix(control="credentials.scoped", text=text, at=passed.at, needs="environments")
            return [Entrance(ANY_REF, fix=fix, secret=passed.name)], ""
        if job.unknown_environment:
            removal = self._withhold(item.secret, item) if item.secret else None
            possible = Entrance(ANY_REF, fix=removal, unread=self._audit.gaps_around(item.identity, "job.gates"))
            return [*(Entrance(ref, fix=removal) for ref in own_refs), possible], ""
        if item.publishes and packages.publishes_with_role(job):
            accepted = self._roles.list_all_entrances(item, repository)
            return (accepted, "") if accepted else self._by_identity(item, repository, own_refs)
        if item.publishes:
            return packages.list_entrances(item, repository, own_refs)
        if item.secret is None and (job.authentication == "identity" or (job.touches is None and job.cloud_logins)):
            return self._by_identity(item, repository, own_refs)
        if item.secret and repository.has_other_stage(job):  # its environment keeps its branches
            return [Entrance(ANY_REF, job.environment, fix=self._withhold(item.secret, item))], ""
        if job.environment:  # a job with a stored key can also use a role
            if job.cloud_logins and any(each.kind == "role" for touch in item.changes for each in touch.access or ()):
                by_role, not_evaluated = self._by_identity(item, repository, own_refs)
                return [Entrance(ANY_REF, job.environment), *by_role], not_evaluated
            by_role = self._list_role_entrances(item, repository) if item.secret is None else []
            return [Entrance(ANY_REF, job.environment), *by_role], ""
        keys = {key.name for touch in item.changes for key in touch.access or () if key.kind == "key"}
        keys = keys or {touch.credential for touch in item.changes}
        secret = item.secret or next((secret for secret in job.secrets if secret.name in keys), None)
        if secret is not None or job.authentication == "secret" or (job.dispatches and job.secrets):
            name = f"`{secret.name}`" if secret is not None else f"the secrets of `{item.name}`"
            move = Fix(
                control="credentials.scoped",
                text=_describe_move(name, item, repository),
                at=(secret or job).at,
                settings=repository.move_secrets(each.name for each in job.secrets if each.name in keys or not secret),
                needs="environments",
            )
            fix = self._withhold(item.secret, item) if item.secret else move
            return [Entrance(ANY_REF, fix=fix, secret=secret.name if secret is not None else "")], ""
        if item.changes and all(touch.commits and not touch.commits[0].repository for touch in item.changes):
            return own, ""  # the rules of the branch also apply to `GITHUB_TOKEN`
        reason = f"It is unknown whether a workflow on any branch can use the credentials of job `{item.name}`."
        hint = "Use the secrets of an environment, or an OIDC role."
        text = (
            f"Run job `{item.name}` only for production branches, in {_describe_environment(repository)}. "
            "Give production access only to this environment, and remove any such access from the runner."
        )
        fix = Fix(control="pipelines.pr_never_publishes", text=text, at=job.at, needs="environments")
        own = [Entrance(ref, fix=fix if ref == ANY_REF else None) for ref in own_refs]
        topic = ask("job", item.name, "credentials", known=job.environment, hidden=True)
        return [*own, Entrance(ANY_REF, unread=item.unread or doubt(reason, hint, job.at, topic=topic))], ""

    def _withhold(self, secret: Secret, item: SelectedJob) -> Fix:
        """Return how to withhold a secret from a job. Production can run the same lines, and then still needs it."""
        jobs = self._audit.facts["job"]
        held = (each for each in item.job.production_credentials or () if each.name == secret.name)
        text = f"In `{item.name}`, replace `{secret.name}` with a secret that cannot change production, or remove it."
        if any(each.used_by != item.identity and jobs[each.used_by].at == item.job.at for each in held):
            text = (
                f"Give `{item.name}` an environment for each target, each with a separate value of `{secret.name}`. "
                "Then delete the secret of the repository."
            )
            return Fix(control="credentials.scoped", text=text, at=secret.at, needs="environments")
        return Fix(control="credentials.scoped", text=text, at=secret.at)

    def _by_shared_role(
        self, item: SelectedJob, role: ProductionCredential, repository: Repository, own_refs: list[str]
    ) -> list[Entrance]:
        """Return the runs of a job that logs in with the production role. Without the trust policy, the login shows that
        the role accepts them."""
        user = SelectedJob(role.used_by, self._audit.facts["job"][role.used_by])
        if accepted := self._list_role_entrances(user, repository):
            return [entrance for entrance in accepted if entrance.environment.lower() == item.job.environment.lower()]
        text = f"Give job `{item.name}` a role that cannot change production, and let `{role.name}` reject this job."
        fix = Fix(control="credentials.scoped", text=text, at=role.at)
        return [Entrance(ref, item.job.environment, fix=fix) for ref in own_refs]

    def _by_identity(
        self, item: SelectedJob, repository: Repository, own_refs: list[str]
    ) -> tuple[list[Entrance], str]:
        job = item.job
        if entrances := self._list_role_entrances(item, repository):
            return entrances, ""
        reason = f"The trust policy of the cloud role that job `{item.name}` uses was not read."
        roles = sorted({login.role for login in job.cloud_logins})
        names = "+".join(join_as_name(role.rpartition("/")[2]) for role in roles)
        known = " ".join([remove_variants(item.name), job.environment, *roles])
        topic = ask("role", names, "trust-policy", known=known, hidden=True)
        unread = doubt(reason, _TRUST_HINT, job.at, unconfigured=True, topic=topic, by="source")
        refs = [ANY_REF] if job.environment else own_refs
        if gaps := self._unread_policies(repository.name):
            return [Entrance(ANY_REF, unread=gaps)], ""
        own = [Entrance(ref, job.environment, unreviewed=unread) for ref in refs]
        return [*own, *self._roles.list_possible_entrances(item, repository)], TRUST_POLICIES

    def _unread_policies(self, repository: str) -> Unread:
        """Return the gaps of trust policies that may belong to a repository: its own, and those of a shared one."""
        gaps = self._audit.all_gaps("federation_trust", "federation_trust.pins", "federation_trust.issuer")
        return self._audit.gaps(repository, "federation_trust") or gaps[: MAX_QUESTIONS + 1]


def _find_passed_key(item: SelectedJob, repository: Repository) -> Secret | None:
    """Return a deployment key that a calling job renames, unless GitHub's lists show its place. Such a job cannot read
    the secrets of an environment. A key for GitHub may only open a pull request."""
    access = (key for touch in item.changes for key in touch.access or ())
    keys = {key.name for key in access if key.kind == "key" and key.platform != "github"}
    passed = (secret for secret in item.job.secrets if secret.renamed is True and secret.name in keys)
    find = repository.settings.find_secret
    return next((secret for secret in passed if find(secret.name, "").place in {"unknown", "not recorded"}), None)


def _describe_environment(repository: Repository) -> str:
    """Return the environment that protects production credentials in the process of a repository."""
    return f"an environment with {'required reviewers and ' if repository.adds_reviewers else ''}a branch rule"


def _describe_move(secret: str, item: SelectedJob, repository: Repository) -> str:
    """Return how to move a secret to an environment, which also changes the subject of the job's OIDC token."""
    text = (
        f"Move {secret} to {_describe_environment(repository)}, and set `environment` in the job. "
        f"Allow only production branches in the environment of `{item.name}`, and delete the secret of the repository."
    )
    if item.job.cloud_logins and item.job.id_tokens:
        from auditor.analysis.oidc_subjects import describe_subject

        text += f" The cloud role of the job must then accept {describe_subject(repository.name, item.job)}"
    return text


def list_unknown_logins(item: SelectedJob) -> Iterator[Entrance]:
    """Yield the runs of any branch, if a job may exchange its OIDC token for a key in a way that is not evaluated.

    Another system, such as Vault, decides by itself which runs it accepts. Without an environment or a role, the job
    already has a question or a path for these runs.
    """
    job = item.job
    if not (job.id_tokens and item.changes and (job.environment or job.authentication == "identity")):
        return
    has_stored_token = any(names_secret_manager(secret.name) for secret in job.secrets)
    actions = (each for each in job.images if each.role == "action" and not has_stored_token)
    loaders = [each for each in actions if loads_secrets(each.name) and not reads_with_role(each.name)]
    unexplained = [touch.at for touch in item.changes if not _shows_login(touch, job)]
    unexplained += [token.script_at for token in job.id_tokens if token.script_at]  # also beside a recognized login
    if loaders or unexplained:
        way = f"through `{loaders[0].name}`" if loaders else "in a way that is not evaluated"
        reason = f"Job `{item.name}` may log in with its OIDC token {way}. It is unknown whether other branches can log in too."
        known = " ".join([job.environment, *sorted({each.name for each in loaders})])
        topic = ask("job", item.name, "login", known=known, hidden=True)
        at = loaders[0].at if loaders else unexplained[0]
        yield Entrance(ANY_REF, unread=doubt(reason, _LOGIN_HINT, at, topic=topic))


def _shows_login(touch: Touch, job: Job) -> bool:
    """Return whether a change uses a stored secret, a cloud role, or the token that GitHub creates for the job."""
    if touch.commits or touch.tool == PULLED_IMAGE or job.authentication in {"identity", "token"} or job.cloud_logins:
        return True
    secrets = {secret.name for secret in job.secrets if not gives_no_access(secret.name)}
    return touch.credential in secrets or any(each.kind == "key" for each in touch.access or ())
