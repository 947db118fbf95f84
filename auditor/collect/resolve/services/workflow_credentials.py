"""Determine which runs of GitHub Actions can get the credentials of a job.

A workflow file on any branch can use the secrets of the repository. The secrets of an environment need a job in this
environment. A cloud role needs a token that its trust policy accepts.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix, Unread
from auditor.collect.resolve.oidc_tokens import ANY, ANY_BRANCH, PULL_REQUEST, Token, example, is_literal
from auditor.collect.resolve.role_users import Role, find_token, group_roles, repository_of
from auditor.collect.resolve.services.audit import Audit, doubt
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts.federation import FederationTrust

TRUST_POLICIES = "cloud trust policies"
ENVIRONMENT_SECRETS = "secrets that are stored outside of the environment of their job"
_TRUST_HINT = "Add the Terraform files with the trust policy to `sources.terraform`."


class Entrance(Struct, frozen=True):
    """Runs that get the credentials, if the rules of their environment allow it."""

    ref: str
    environment: str = ""
    unread: Unread = ()
    """Why it is unknown whether these runs get them."""
    unreviewed: Unread = ()
    """Why it is unknown whether runs of any branch get them, if the environment allows these."""
    fix: Fix | None = None


class Credentials:
    """The trust policies of the audit, by the jobs that use them."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        self._roles = cache(self._index_roles)

    def find(self, item: SelectedJob, repository: Repository, own_refs: list[str]) -> tuple[list[Entrance], str]:
        """Return the runs that get the credentials of a job, and what was not evaluated for them. `own_refs`: the
        references that start the job."""
        job = item.job
        own = [Entrance(ref) for ref in own_refs]
        if job.unknown_environment:
            return [*own, Entrance(ANY_REF, unread=self._audit.gaps_around(item.identity, "job.gates"))], ""
        if item.secret is None and (job.authentication == "identity" or (job.touches is None and job.cloud_logins)):
            return self._by_identity(item, repository, own_refs)
        if job.environment:
            return [Entrance(ANY_REF, job.environment)], ENVIRONMENT_SECRETS if job.secrets else ""
        secret = item.secret or next(
            (secret for secret in job.secrets for touch in item.changes if touch.credential == secret.name), None
        )
        if secret is not None or job.authentication == "secret" or (job.dispatches and job.secrets):
            name = f"`{secret.name}`" if secret is not None else f"the secrets of `{item.name}`"
            text = f"Store {name} in an environment that only production branches can use, and use it in `{item.name}`."
            return [Entrance(ANY_REF, fix=Fix(control="credentials.scoped", text=text, at=(secret or job).at))], ""
        if item.changes and all(touch.commits and not touch.commits[0].repository for touch in item.changes):
            return own, ""  # the rules of the branch also apply to `GITHUB_TOKEN`
        reason = f"It is unknown whether a workflow on any branch can use the credentials of job `{item.name}`."
        hint = "Use the secrets of an environment, or an OIDC role."
        return [*own, Entrance(ANY_REF, unread=item.unread or doubt(reason, hint, job.at))], ""

    def _by_identity(
        self, item: SelectedJob, repository: Repository, own_refs: list[str]
    ) -> tuple[list[Entrance], str]:
        job, roles = item.job, self._roles().get(item.identity, [])
        entrances = [
            entrance if len(roles) == 1 or is_named else _as_possible(entrance, item, role)
            for role, is_named in roles
            for entrance in self._check_role(role, item, repository)
        ]
        if entrances:
            return entrances, ""
        reason = f"The trust policy of the cloud role that job `{item.name}` uses was not read."
        unread = doubt(reason, _TRUST_HINT, job.at, unconfigured=True)
        refs = [ANY_REF] if job.environment else own_refs
        if gaps := self._unread_policies(repository.name):
            return [Entrance(ANY_REF, unread=gaps)], ""
        return [Entrance(ref, job.environment, unreviewed=unread) for ref in refs], TRUST_POLICIES

    def _unread_policies(self, repository: str) -> Unread:
        """Return the gaps of trust policies that may belong to a repository: its own, and those of a shared one."""
        gaps = self._audit.all_gaps("federation_trust", "federation_trust.pins", "federation_trust.issuer")
        return self._audit.gaps(repository, "federation_trust") or gaps[:1]

    def _check_role(self, role: Role, item: SelectedJob, repository: Repository) -> Iterator[Entrance]:
        """Yield the runs whose tokens a role accepts."""
        job, name = item.job, repository_of(item.identity)
        tokens = (
            find_token(role, name, job, login, repository.pipelines.get(job.pipeline)) for login in job.cloud_logins
        )
        token = next(filter(None, tokens), None)
        if token is None:
            return
        text = f"In the trust policy of `{role.first.resource}`, accept only production branches."
        fix = Fix(control="credentials.trust_condition", text=text, at=role.first.at)
        if role.tokens.accepts(replace(token, repository=f"{ANY}/{ANY}"), name):
            yield Entrance(ANY_REF, fix=fix)
            return
        is_fixed = "@" in token.job_workflow and role.tokens.checks_job_workflow()  # callers cannot change the job
        named = [] if is_fixed else ["", *map(example, role.tokens.named_values("environment"))]
        for environment in {name.lower(): name for name in (*named, job.environment)}.values():
            refs = _list_accepted_refs(role, replace(token, environment=environment))
            yield from (Entrance(ref, environment, fix=None if environment else fix) for ref in refs)
            if not environment and ANY_REF in refs:
                return
        for identity, trust in role.trusts.items():
            if unread := self._find_other_runs(identity, trust, role, name):
                yield Entrance(ANY_REF, unread=unread)

    def _find_other_runs(self, identity: str, trust: FederationTrust, role: Role, repository: str) -> Unread:
        """Return why a trust policy may accept runs that are not evaluated."""
        hint = "In the trust policy, compare the whole subject (`sub`) with an exact value."
        remarks = [
            *(trust.any_branch or ()),
            *(exposure for exposure in trust.exposures or () if exposure.through in {"repository", "workflow"}),
        ]
        if remarks:
            return doubt(f"Other runs may use {role.label}: {remarks[0].message.rstrip('.')}.", hint, remarks[0].at)
        if role.tokens.repositories() not in ({repository.lower()}, None):
            reason = f"Other repositories than {repository} can use {role.label}."
            return doubt(reason, "Use a separate role for each repository.", trust.at)
        return self._audit.gaps_around(identity, "federation_trust.pins", "federation_trust.any_branch")

    def _index_roles(self) -> dict[str, list[tuple[Role, bool]]]:
        """Return job -> the roles that it may use for production, and whether it names each of them."""
        by_job: dict[str, list[tuple[Role, bool]]] = {}
        for role in group_roles(self._audit.facts["federation_trust"]):
            users = [user for trust in role.trusts.values() for user in trust.used_by if user.production]
            for job, is_named in {user.job: user.named for user in users}.items():
                by_job.setdefault(job, []).append((role, is_named))
        return by_job


def _list_accepted_refs(role: Role, token: Token) -> list[str]:
    accepts = role.tokens.accepts
    if accepts(replace(token, ref=ANY_BRANCH)) or accepts(replace(token, ref=PULL_REQUEST)):
        return [ANY_REF]
    refs = dict.fromkeys([*role.tokens.named_values("ref"), f"refs/tags/{ANY}"])
    return [
        ref.replace("refs/heads/", "branch ", 1).replace("refs/tags/", "tag ", 1).replace(ANY, "*")
        for ref in refs
        if ref.startswith(("refs/heads/", "refs/tags/")) and accepts(replace(token, ref=example(ref)))
        if is_literal(ref) or ref != "refs/tags/*"
    ]


def _as_possible(entrance: Entrance, item: SelectedJob, role: Role) -> Entrance:
    reason = f"It is unknown whether job `{item.name}` uses {role.label} for production."
    hint = "Write the name of the role in the workflow and in Terraform. It is not a secret."
    return replace(entrance, unread=entrance.unread or doubt(reason, hint, item.job.at))
