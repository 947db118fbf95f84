"""Find the jobs of GitHub Actions that use the role of a cloud trust policy.

A job uses a role if its login step names the role, and a trust policy of the role accepts the token of the job. If the
workflow or Terraform does not show the name, the job may use each role that accepts its token.
"""

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.resolve.oidc_tokens import (
    ANY_BRANCH,
    PULL_REQUEST,
    AcceptedTokens,
    Template,
    Token,
    example,
    is_literal,
)
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.federation import CloudLogin, CloudRole, FederationTrust
from auditor.model.facts.pipelines import Job, Pipeline
from auditor.model.ids import local_name, parent_of, remove_label

EXACT_HINT = "In the trust policy, compare the whole subject (`sub`) with an exact value."
PRODUCT = "GitHub Actions"
_COMMIT = re.compile(r"[0-9a-f]{40}")
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}|\$\{?\w+\}?")
_NAMES = {
    "role": re.compile(r"(?:arn:[^:]*:iam::(?P<account>[^:]*):role/)?(?:.*/)?(?P<name>[^/]*)"),
    "service account": re.compile(r"(?P<name>[^@]*)(?:@(?P<account>[^.]*)\.iam\.gserviceaccount\.com|@.*)?"),
    "provider": re.compile(r"(?:.*/workloadIdentityPools/)?(?P<name>.*)(?P<account>)"),
}
"""Type of an identity -> how a login step names it."""


class Role:
    """A cloud identity with its trust policies, by their IDs."""

    def __init__(self, trusts: dict[str, FederationTrust]) -> None:
        self.trusts = trusts
        self.first = next(iter(trusts.values()))

    @cached_property
    def tokens(self) -> AcceptedTokens:
        return AcceptedTokens(self.trusts.values())

    @property
    def type(self) -> str:
        return self.first.roles[0].type

    @property
    def label(self) -> str:
        """Return the identity for messages, such as "role `deploy`"."""
        roles = self.first.roles
        is_known = len(roles) == 1 and is_literal(roles[0].name)
        return f"{self.type} `{roles[0].name}`" if is_known else f"the {self.type} of `{self.first.resource}`"


class Use(Struct, frozen=True, kw_only=True):
    """A login step that uses a role."""

    identity: str
    """ID of the job."""
    job: Job
    login: CloudLogin
    token: Token
    """A token of the job that the role accepts."""
    match: Literal["name", "only", "possible"]
    """`name`: the step names the role; `only`: no other role accepts the job; `possible`: other roles do too."""
    production: bool
    """Whether the job uses the role for production."""


def group_roles(trusts: Mapping[str, FederationTrust]) -> list[Role]:
    """Return the identities that GitHub Actions can use."""
    groups: dict[tuple[str, ...], dict[str, FederationTrust]] = {}
    for identity, trust in trusts.items():
        if trust.product == PRODUCT and trust.roles:
            groups.setdefault((trust.acts_as or identity, *trust.grants), {})[identity] = trust
    return [Role(group) for group in groups.values()]


def find_uses(
    roles: list[Role], jobs: Mapping[str, Job], pipelines: Mapping[str, Pipeline], scope: Scope
) -> Iterator[tuple[Role, Use]]:
    """Yield each role with a login step that uses it."""
    by_repository: dict[str, list[Role]] = {}
    for role in roles:
        accepted = role.tokens.repositories()
        for name in ("*",) if accepted is None else accepted:
            by_repository.setdefault(name, []).append(role)
    for identity, job in with_entries(jobs, "cloud_logins"):
        repository = owner_and_name_of(identity)
        candidates = [*by_repository.get(repository.lower(), ()), *by_repository.get("*", ())]
        for login in job.cloud_logins if job.id_tokens else ():
            production, pipeline = is_for_production(login, job, scope), pipelines.get(job.pipeline)
            names, tokens = dict[Role, bool | None](), dict[Role, Token]()
            for role in candidates:
                if (is_named := compare_names(role, login, production=production)) is False:
                    continue
                possible = list_tokens(role, repository, job, login, pipeline, is_named=bool(is_named))
                if certain := [token for token, is_certain in possible if is_certain]:
                    names[role], tokens[role] = is_named, certain[0]
            for role, match in _select_roles(names, login, production=production):
                token = tokens[role]
                yield (
                    role,
                    Use(identity=identity, job=job, login=login, token=token, match=match, production=production),
                )


def owner_and_name_of(identity: str) -> str:
    """Return `OWNER/NAME` from the ID of a job or file."""
    return "/".join(parent_of(identity).split("/")[:2])


def is_for_production(login: CloudLogin, job: Job, scope: Scope) -> bool:
    """Return whether the job changes production with the credentials of this login, and not with a secret or those of
    another login."""
    if job.touches is None:
        return bool(job.environment) and matches_any(scope.production.environments, job.environment.lower())
    secrets = {secret.name for secret in job.secrets}
    for touch in job.touches:
        if touch.verb != "observe" and touch.credential not in secrets and on_production(touch, scope):
            earlier = [
                other
                for other in job.cloud_logins
                if other.at.source != touch.at.source or other.at.line <= touch.at.line
            ]
            if earlier and earlier[-1].at == login.at:
                return True
    return False


def list_tokens(
    role: Role, repository: str, job: Job, login: CloudLogin, pipeline: Pipeline | None, *, is_named: bool
) -> list[tuple[Token, bool]]:
    """Return the tokens of the job that the role may accept, each with whether this is certain. The certain ones are
    first. `is_named`: the login step names the role."""
    refs = ["refs/heads/main", *map(example, role.tokens.named_values("ref")), "refs/tags/v1", PULL_REQUEST]
    starts = {start.event or start.cause for start in pipeline.starts or ()} if pipeline is not None else set()
    if starts == {"workflow_call"}:  # the token belongs to the repository of the unknown caller
        return []
    if starts == {"pull_request"}:
        refs = [PULL_REQUEST]
    elif starts and "pull_request" not in starts:
        refs.remove(PULL_REQUEST)
    workflow = ".github/workflows/" + remove_label(local_name(job.pipeline))
    read = login.subject
    template = Template(read.repository, tuple(read.claims), read.prefix) if read else None
    tokens = (
        Token(
            repository=repository,
            ref=ref,
            environment=job.environment,
            workflow=workflow,
            job_workflow=called,
            template=template,
        )
        for ref in refs
        for called in _list_job_workflows(job, login)
    )
    results = ((token, role.tokens.accepts_job(token, is_named=is_named)) for token in tokens)
    accepted = [(_with_called_ref(role, token), bool(result)) for token, result in results if result is not False]
    return sorted(accepted, key=lambda item: not item[1])


def _with_called_ref(role: Role, token: Token) -> Token:
    """Return the token with the ref of a called workflow in its own repository, if the role requires this ref. Any
    branch can call the workflow at this ref."""
    if "@" in token.job_workflow or token.job_workflow == token.workflow or not role.tokens.checks_job_workflow():
        return token
    path = f"{token.repository}/{token.job_workflow}"
    if role.tokens.accepts(replace(token, job_workflow=f"{path}@{ANY_BRANCH}"), token) is not False:
        return token
    return replace(token, job_workflow=f"{path}@{token.ref}")


def _list_job_workflows(job: Job, login: CloudLogin) -> list[str]:
    """Return the possible values of `Token.job_workflow`. `uses` does not show whether a name is a branch or a tag."""
    path, at, ref = job.isolated.partition("@")
    if not at:
        return [login.workflow]
    if _COMMIT.fullmatch(ref) or ref.startswith("refs/"):
        return [job.isolated]
    return [f"{path}@refs/tags/{ref}", f"{path}@refs/heads/{ref}"]


def _select_roles(
    matches: dict[Role, bool | None], login: CloudLogin, *, production: bool
) -> list[tuple[Role, Literal["name", "only", "possible"]]]:
    """Return the roles that a login step can mean, among those that accept the token of its job. `matches`:
    the results of `compare_names`."""
    named = [role for role, match in matches.items() if match]
    if len(named) > 1:  # the same name in several accounts
        named = [role for role in named if (role.first.serves == "production") == production] or named
    if len(named) == 1:
        return [(named[0], "name")]
    possible = named or list(matches)
    if login.role and any(role.type != "provider" for role in possible):
        possible = [role for role in possible if role.type != "provider"]
    is_only = len(possible) == 1 and not (login.role and possible[0].type == "provider")
    if not production:
        possible = [role for role in possible if _is_in_stage_folder(role, login)] or possible
    return [(role, "only" if is_only else "possible") for role in possible]


def _is_in_stage_folder(role: Role, login: CloudLogin) -> bool:
    """Return whether a service account is defined in a folder such as `dev`, and the project of a login has this word."""
    stages = set(filter(names_other_environment, login.role.partition("@")[2].partition(".")[0].split("-")))
    folders = {folder for identity in role.trusts for folder in identity.replace("#", "/").split("/")[2:-1]}
    return role.type == "service account" and not stages.isdisjoint(folders)


def compare_names(role: Role, login: CloudLogin, *, production: bool) -> bool | None:
    """Return whether a login step names a role. None if a name is not known completely."""
    if role.first.cloud != login.cloud or (role.type == "service account" and not login.role):
        return False
    results = [_compare_name(name, login, role.first.serves == "another" and production) for name in role.first.roles]
    result = True if True in results else None if None in results else False
    # with a service account, its own role bindings decide, and they are not in these files
    return None if result and role.type == "provider" and login.role else result


def _compare_name(role: CloudRole, login: CloudLogin, is_other_environment: bool) -> bool | None:
    """Compare one name. A role of another environment can have the same name in another account."""
    written = _EXPRESSION.sub("*", login.provider if role.type == "provider" else login.role)
    if role.type == "identity":
        if role.account and is_literal(written):
            return role.account.lower() == written.lower()
        return False if is_other_environment else None
    parts = _NAMES[role.type].fullmatch(written.replace("/providers/", "/") if role.type == "provider" else written)
    name, account = (parts["name"], parts["account"] or "") if parts is not None else ("*", "")
    has_accounts = bool(role.account and account) and is_literal(account)
    name, own = name.lower() or "*", role.name.lower()
    if (has_accounts and account != role.account) or not (fnmatchcase(name, own) or fnmatchcase(own, name)):
        return False
    if name == own and is_literal(name):
        return has_accounts or not is_other_environment or names_other_environment(name)
    return False if is_other_environment else None
