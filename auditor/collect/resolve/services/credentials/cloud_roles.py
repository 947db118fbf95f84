"""Determine which runs of GitHub Actions can use the cloud role of a job.

A run whose token may be accepted is listed with the reason for the doubt, so that it lowers the lower bound.
"""

from collections.abc import Iterator
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.oidc_subjects import ANY_ENVIRONMENT, describe_unread_format, find_template, write_subject
from auditor.analysis.people.permissions import Fix, Unread
from auditor.collect.resolve.oidc_tokens import ANY, ANY_BRANCH, OTHER_WORKFLOW, PULL_REQUEST, Token, example
from auditor.collect.resolve.role_users import (
    EXACT_HINT,
    PRODUCT,
    Role,
    compare_names,
    group_roles,
    list_tokens,
    owner_and_name_of,
)
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts.federation import Exposure, FederationTrust
from auditor.model.facts.services import FileEdit
from auditor.model.ids import join_id, parent_of
from auditor.model.question import Topic
from auditor.model.record import Remark
from auditor.words import join_words

_NAME_HINT = "Write the name of the role in the workflow and in Terraform. It is not a secret."
_KEEP_PROVIDER = " Keep the condition of the provider, which other accounts share."


class CloudRoles:
    """The trust policies of the audit, by the jobs that use them."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit

    def list_entrances(self, item: SelectedJob, repository: Repository) -> list[Entrance]:
        """Return the runs that can use the roles with which a job is connected."""
        roles = self.by_job.get(item.identity, [])
        return [
            entrance if len(roles) == 1 or is_named else _as_possible(entrance, item, role)
            for role, is_named in roles
            for entrance in self.check_role(role, item, repository, is_named=is_named)
        ]

    def list_all_entrances(self, item: SelectedJob, repository: Repository) -> list[Entrance]:
        """Return the runs that can use the roles of a job, whatever it uses them for."""
        roles = self._all_by_job.get(item.identity, {})
        return [
            run
            for role, is_named in roles.items()
            for run in self.check_role(role, item, repository, is_named=is_named)
        ]

    def list_possible_entrances(self, item: SelectedJob, repository: Repository) -> Iterator[Entrance]:
        """Yield the runs that can use the roles that a job without a connected role may use."""
        for role in self.roles:
            names = {compare_names(role, login, production=True) for login in item.job.cloud_logins}
            if True in names and _find_token(role, item, repository, is_named=True) is None:
                reason = f"Job `{item.name}` names {role.label}, but no condition was found that accepts the job."
                hint = "Add the subject (`sub`) of the job to the trust policy, or correct the role in the job."
                topic = ask_about_role(role, "job", item.name)
                yield Entrance(ANY_REF, unread=doubt(reason, hint, role.first.at, topic=topic))
            elif None in names:
                entrances = self.check_role(role, item, repository, is_named=False)
                yield from (_as_possible(entrance, item, role) for entrance in entrances)

    def check_role(
        self, role: Role, item: SelectedJob, repository: Repository, *, is_named: bool
    ) -> Iterator[Entrance]:
        """Yield the runs whose tokens a role accepts."""
        token = _find_token(role, item, repository, is_named=is_named)
        if token is None:
            return
        fix = _restrict_role(role, item)
        reason = f"It is unknown which runs can use {role.label}, because a condition cannot be evaluated."
        unread = doubt(reason, EXACT_HINT, role.first.at, topic=ask_about_role(role, "runs"))
        accepts_anyone = role.tokens.accepts(replace(token, repository=f"{ANY}/{ANY}"), token)
        if accepts_anyone is not False:
            yield Entrance(ANY_REF, unread=() if accepts_anyone else unread, fix=fix)
        if accepts_anyone:
            return
        for (environment, ref), is_certain in list_accepted_runs(role, token).items():
            is_own = bool(environment) and environment.lower() == item.job.environment.lower()
            yield Entrance(ref, environment, () if is_certain else unread, fix=None if is_own else fix)
            if is_certain and (environment, ref) == ("", ANY_REF):
                return
        for identity, trust in role.trusts.items():
            if unread := self._find_other_runs(identity, trust, role, token.repository):
                yield Entrance(ANY_REF, unread=unread)

    def _find_other_runs(self, identity: str, trust: FederationTrust, role: Role, repository: str) -> Unread:
        """Return why a trust policy, or another one for its identity, may accept runs that are not evaluated."""
        others = self._unevaluated.get(_identify_role(identity, trust), {})
        remarks: list[Remark | Exposure] = [
            *(remark for policy in (trust, *others.values()) for remark in policy.any_branch or ()),
            *(exposure for exposure in trust.exposures or () if exposure.through in {"repository", "workflow"}),
        ]
        if remarks:
            reason = f"Other runs may use {role.label}: {remarks[0].message.rstrip('.')}."
            return doubt(reason, EXACT_HINT, remarks[0].at, topic=ask_about_role(role, "runs"))
        if role.tokens.names_other_repository(repository):
            reason = f"Other repositories than {repository} can use {role.label}."
            return doubt(
                reason, "Use a separate role for each repository.", trust.at, topic=ask_about_role(role, "repositories")
            )
        kinds = "federation_trust.pins", "federation_trust.any_branch"
        return tuple(
            gap for name in dict.fromkeys((identity, *others)) for gap in self._audit.gaps_around(name, *kinds)
        )

    @cached_property
    def roles(self) -> list[Role]:
        return group_roles(self._audit.facts["federation_trust"])

    @cached_property
    def by_job(self) -> dict[str, list[tuple[Role, bool]]]:
        """Return job -> the roles that it may use for production, and whether it names each of them."""
        by_job: dict[str, list[tuple[Role, bool]]] = {}
        for role in self.roles:
            users = [user for trust in role.trusts.values() for user in trust.used_by if user.production]
            for job, is_named in {user.job: user.named for user in users}.items():
                by_job.setdefault(job, []).append((role, is_named))
        return by_job

    @cached_property
    def _all_by_job(self) -> dict[str, dict[Role, bool]]:
        by_job: dict[str, dict[Role, bool]] = {}
        for role in self.roles:
            for user in (user for trust in role.trusts.values() for user in trust.used_by):
                by_job.setdefault(user.job, {})[role] = user.named
        return by_job

    @cached_property
    def _unevaluated(self) -> dict[str, dict[str, FederationTrust]]:
        """Return cloud identity -> its trust policies with an unknown condition, or for every AWS account."""
        by_role: dict[str, dict[str, FederationTrust]] = {}
        for identity, trust in self._audit.facts["federation_trust"].items():
            if trust.product in {"AWS", "any"} or (trust.pins is None and trust.product in {None, PRODUCT}):
                by_role.setdefault(_identify_role(identity, trust), {})[identity] = trust
        return by_role


def _restrict_role(role: Role, item: SelectedJob) -> Fix:
    """Return the fix that limits a role to production jobs. It never names the subject that all pull requests have."""
    trust, name, template = role.first, owner_and_name_of(item.identity), find_template(item.job)
    text = f"Accept only production jobs in the trust policy of `{trust.resource}`."
    fix = Fix(control="credentials.trust_condition", text=text, at=trust.at)
    is_for_production = any(user.production for user in (*trust.used_by, *(trust.rejected or ())))
    subjects, keep = trust.job_subjects or [], _KEEP_PROVIDER if trust.shared_provider else ""
    if is_for_production and subjects and not any(each.endswith(":pull_request") for each in subjects):
        names = join_words([f"`{each}`" for each in subjects])
        text += f" Bind only {names}.{keep}" if keep else f" Compare `sub` exactly with {names}."
        if any(":ref:" in each for each in subjects):
            text += (
                " For a job in which you set `environment`, write `environment:NAME` instead of `ref:` and the branch."
            )
        # A policy that names its repositories shows their format.
        return replace(fix, text=text + ("" if role.tokens.repositories() else describe_unread_format(name, template)))
    tags = [each for each in trust.subject_patterns or () if ":ref:refs/tags/" in each]
    other = (
        f"otherwise match {join_words([f'`{each}`' for each in tags])} and restrict who can create these tags."
        if tags
        else f"otherwise `{write_subject(name, template, ref='refs/heads/FILL_IN_BRANCH')}`."
    )
    text = (
        f"{'Bind only' if keep else 'Compare `sub` exactly with'} the subject of each production job: "
        f"`{write_subject(name, template, environment=ANY_ENVIRONMENT)}` if it has an environment after these steps, "
        f"{other}{describe_unread_format(name, template)} First, give the other jobs a role that cannot change production."
    )
    if trust.shared_provider:
        text += f" Write each member as `{trust.shared_provider.member}SUBJECT`.{keep}"
    return replace(fix, edits=(FileEdit(text=text, at=trust.at),))


def ask_about_role(role: Role, *parts: str) -> Topic:
    """Return a question about a role. A change of its conditions ends a confirmation."""
    pins = sorted(f"{pin.claim} {pin.how} {pin.values}" for trust in role.trusts.values() for pin in trust.pins or ())
    return ask("role", role.first.resource, *parts, known="; ".join(pins), hidden=True)


def _identify_role(identity: str, trust: FederationTrust) -> str:
    """Return a text that is the same for all trust policies of a cloud identity."""
    return trust.acts_as or join_id(parent_of(identity), trust.resource)


def _find_token(role: Role, item: SelectedJob, repository: Repository, *, is_named: bool) -> Token | None:
    """Return a token of a job that the role may accept."""
    job, name = item.job, owner_and_name_of(item.identity)
    pipeline = repository.pipelines.get(job.pipeline)
    tokens = (list_tokens(role, name, job, login, pipeline, is_named=is_named) for login in job.cloud_logins)
    return next((token for of_login in tokens for token, _ in of_login), None)


def list_accepted_runs(role: Role, own: Token) -> dict[tuple[str, str], bool]:
    """Return (environment, ref) of the runs that a role may accept -> whether this is certain."""
    written = replace(own, job_workflow=OTHER_WORKFLOW) if "@" in own.job_workflow else own  # not a called job
    named = [example(name) for name in role.tokens.named_values("environment")]
    environments = {name.lower(): name for name in ("", *named, own.environment, ANY)}.values()
    runs: dict[tuple[str, str], bool] = {}
    for token in dict.fromkeys([*(replace(written, environment=name) for name in environments), own]):
        for ref, is_certain in _list_accepted_refs(role, token, own).items():
            without = runs.get(("", ref)) if token.environment == ANY else None
            if without is None or without < is_certain:  # an arbitrary environment adds nothing to a job without one
                runs[token.environment, ref] = is_certain or runs.get((token.environment, ref), False)
    return runs


def _list_accepted_refs(role: Role, token: Token, own: Token) -> dict[str, bool]:
    """Return the refs on which a role may accept a token -> whether this is certain."""
    anywhere = {role.tokens.accepts(replace(token, ref=ref), own) for ref in (ANY_BRANCH, PULL_REQUEST)}
    if True in anywhere:
        return {ANY_REF: True}
    refs = {ANY_REF: False} if None in anywhere else {}
    for ref in (*role.tokens.named_values("ref"), "refs/tags/*"):
        is_accepted = role.tokens.accepts(replace(token, ref=example(ref)), own)
        if ref.startswith(("refs/heads/", "refs/tags/")) and is_accepted is not False and "${" not in ref:
            refs[ref.replace("refs/heads/", "branch ", 1).replace("refs/tags/", "tag ", 1)] = bool(is_accepted)
    return refs


def _as_possible(entrance: Entrance, item: SelectedJob, role: Role) -> Entrance:
    reason = f"It is unknown whether job `{item.name}` uses {role.label} for production."
    unread = entrance.unread or doubt(reason, _NAME_HINT, item.job.at, topic=ask_about_role(role, "job", item.name))
    return replace(entrance, unread=unread)
