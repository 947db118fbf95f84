"""Connect cloud trust policies with the jobs of GitHub Actions that use their roles, and find who else can use them.

Each check changes one property in a token of the job, such as its branch, and tests whether the policy still accepts it.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.gaps import hides_steps
from auditor.collect.resolve.hosting import ENVIRONMENTS, Hosting
from auditor.collect.resolve.oidc_tokens import (
    ANY,
    ANY_BRANCH,
    OTHER_WORKFLOW,
    PULL_REQUEST,
    AcceptedTokens,
    Token,
    example,
    is_literal,
)
from auditor.collect.resolve.role_users import EXACT_HINT, Role, Use, find_uses, group_roles, owner_and_name_of
from auditor.model.configuration import Scope
from auditor.model.facts.federation import Exposure, FederationTrust, RoleUser, Through
from auditor.model.facts.hosting import Environment
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.words import list_cited

KIND = "federation_trust.exposures"
MAX_EXPOSURES = 3
"""Exposures that are listed for one trust policy. With a wildcard, it can accept the jobs of all repositories."""
_RANKS = {"name": 0, "only": 1, "possible": 2}


class _Access(Struct, frozen=True):
    """Runs that can use a role although they should not."""

    through: Through
    who: str
    """The runs, as the subject of a sentence."""
    how: str = ""
    """The end of the sentence, after the role."""


class _Environments:
    """The settings of environments on GitHub."""

    def __init__(self, facts: Mapping[str, Environment], gaps: Collection[Gap], hosting: Hosting, scope: Scope) -> None:
        self._facts = {identity.lower(): environment for identity, environment in facts.items()}
        self._unread = {gap.path.lower(): gap for gap in gaps if gap.kind == "environment"}
        self._unread_branches = {gap.path.lower(): gap for gap in gaps if gap.kind == "environment.unrestricted"}
        self._read = {name.lower() for name in hosting.hosted}
        self._hosting, self._scope = hosting, scope

    def is_production(self, name: str) -> bool:
        return bool(name) and matches_any(map(str.lower, self._scope.production.environments), name.lower())

    def has_reviewers(self, repository: str, name: str) -> bool | Gap:
        """Return whether an environment requires an approval, or why this is unknown."""
        environment = self._find(repository, name)
        return environment if isinstance(environment, Gap) else environment is not None and bool(environment.reviews)

    def allows_any_branch(self, repository: str, name: str) -> bool | Gap:
        """Return whether any branch can use a production environment, or why this is unknown. GitHub creates a missing
        environment without rules."""
        environment = self._find(repository, name)
        if isinstance(environment, Gap):
            return environment
        if environment is not None and environment.unrestricted is None:
            gap = self._unread_branches.get(f"{repository}{ENVIRONMENTS}{name}".lower())
            reason = f"It is unknown which branches can use environment `{name}`."
            return (
                replace(gap, reason=f"{reason} {gap.reason}", values=(*gap.values, name))
                if gap
                else Gap(KIND, "", reason, "environment.unknown-branches", values=(name,))
            )
        return environment is None or bool(environment.unrestricted)

    def _find(self, repository: str, name: str) -> Environment | Gap | None:
        identity = f"{repository}{ENVIRONMENTS}{name}".lower()
        if identity in self._facts:
            return self._facts[identity]
        if repository.lower() in self._read and self._unread.keys().isdisjoint({identity, repository.lower()}):
            return None
        reason = (
            f"The settings of environment `{name}` of `{repository}` were not read from GitHub, so it is unknown which "
            "branches can use it and whether it requires an approval."
        )
        gap = self._hosting.explain_unread(repository, name, self._unread)
        return replace(gap, kind=KIND, reason=reason, values=(*gap.values, repository), derived=UNSET)


def resolve_role_exposures(
    facts: Mapping[str, Any], gaps: Collection[Gap], hosting: Hosting, scope: Scope
) -> Iterator[tuple[str, FederationTrust] | Gap]:
    """Yield the trust policies that jobs use, with these jobs and with the other runs that they accept.

    The `gates` of the jobs must still contain all their environments, also those without reviewers.
    """
    unresolved = {
        identity: trust
        for identity, trust in facts["federation_trust"].items()
        if not trust.used_by and trust.exposures == []  # those of an earlier audit are complete
    }
    uses: dict[Role, list[Use]] = {role: [] for role in group_roles(unresolved)}
    if not uses:
        return
    for role, use in find_uses(list(uses), facts["job"], facts["pipeline"], scope):
        uses[role].append(use)
    environments = _Environments(facts["environment"], gaps, hosting, scope)
    unread = {owner_and_name_of(gap.path).lower(): gap for gap in gaps if _may_hide_login(gap, facts["job"])}
    for role, role_uses in uses.items():
        role_uses.sort(key=lambda use: (not use.production, _RANKS[use.match], use.identity))
        for identity, trust in role.trusts.items():
            tokens = AcceptedTokens([trust])
            items = [item for use in role_uses for item in _check_use(role, tokens, use, environments)]
            if not any(use.production for use in role_uses):
                items += _check_unread_workflows(role, tokens, unread, environments)
            if role_uses or items:
                yield from _build_trust(identity, trust, role_uses, items)


def _may_hide_login(gap: Gap, jobs: Mapping[str, Job]) -> bool:
    """Return whether a gap stands for unread jobs, or for unread steps of a job that can request a token."""
    job = jobs.get(gap.path) if hides_steps(gap, jobs) else None
    is_hidden = gap.kind == "job" or (job is not None and bool(job.id_tokens) and not job.cloud_logins)
    return is_hidden and not gap.unapplied


def _build_trust(
    identity: str, trust: FederationTrust, uses: list[Use], items: list[Exposure | Gap]
) -> Iterator[tuple[str, FederationTrust] | Gap]:
    exposures = list({item.message: item for item in items if isinstance(item, Exposure)}.values())[:MAX_EXPOSURES]
    gap = None if exposures else next((item for item in items if isinstance(item, Gap)), None)
    if gap is not None:
        yield replace(gap, kind=KIND, path=identity, source=trust.at.source, line=trust.at.line, origin="file")
    users = [
        RoleUser(job=use.identity, named=use.match == "name", production=use.production, at=use.login.at)
        for use in uses
    ]
    yield identity, replace(trust, used_by=users, exposures=exposures if gap is None else None)


def _check_use(role: Role, tokens: AcceptedTokens, use: Use, environments: _Environments) -> Iterator[Exposure | Gap]:
    """Yield the widest access to a role that a job uses, or why it is unknown."""
    access: _Access | Gap | None = _find_wide_access(tokens, use.token, environments)
    if access is None and use.production:
        gates = [use.job.environment, *(gate.partition(ENVIRONMENTS)[2] for gate in use.job.gates or ())]
        access = _find_environment_bypass(tokens, use.token, list(filter(None, gates)), environments)
        if isinstance(access, _Access) and use.match == "possible":
            reason = f"{_describe(access, role)}. It is unknown whether job `{use.job.name}` uses it for production."
            hint = "Write the name of the role in the workflow and in Terraform. It is not a secret."
            access = Gap(KIND, "", reason, "role.uncertain-use", hint=hint, values=list_cited(reason))
    if isinstance(access, Gap):
        yield access
    elif access is not None:
        message = _describe(access, role) + _describe_use(use, role, is_continued=not access.how)
        yield Exposure(through=access.through, message=message, at=use.login.at)


def _check_unread_workflows(
    role: Role, tokens: AcceptedTokens, unread: Mapping[str, Gap], environments: _Environments
) -> Iterator[Gap]:
    """Yield a gap if a job in an unreadable workflow could use the role for production, and others could too."""
    for repository in role.tokens.named_values("repository"):
        if (gap := unread.get(repository.lower())) is None:
            continue
        for name in filter(environments.is_production, role.tokens.named_values("environment")):
            token = Token(repository=repository, ref="refs/heads/main", environment=name, workflow="", job_workflow="")
            access = _find_environment_bypass(tokens, token, [name], environments)
            if isinstance(access, _Access):
                reason = f"{_describe(access, role)}. It is unknown whether a job uses it for production: {gap.reason}"
                yield replace(
                    gap, reason=reason, values=(*gap.values, *list_cited(_describe(access, role))), derived=True
                )


def _find_wide_access(tokens: AcceptedTokens, token: Token, environments: _Environments) -> _Access | None:
    """Return the access of other repositories, of any branch, or of any version of a shared workflow."""
    own, workflow = token.repository, token.job_workflow.partition("@")[0]
    is_shared = "@" in token.job_workflow and tokens.checks_job_workflow()
    calling = f" that calls `{workflow}`" if is_shared else ""
    owner = own.partition("/")[0]
    for repository, who in (
        (f"{ANY}/{ANY}", "Any repository on GitHub"),
        (f"{owner}/{ANY}", f"Any repository of `{owner}`"),
        *((example(name), f"Any repository `{name}`") for name in tokens.named_values("repository") if "*" in name),
    ):
        if tokens.accepts(replace(token, repository=repository), token):
            return _Access("repository", who + calling)
    any_branch = replace(token, ref=ANY_BRANCH)
    # the called workflow determines the environment, and the rules of a production environment also apply to its callers
    is_guarded = is_shared and environments.is_production(token.environment)
    if not is_guarded and tokens.accepts(replace(any_branch, environment=""), token):
        return _Access("branch", f"Any branch of `{own}`{calling}")
    if is_shared and tokens.accepts(replace(token, job_workflow=f"{workflow}@{ANY_BRANCH}"), token):
        return _Access("workflow", f"The workflow `{workflow}` of any branch")
    return None


def _find_environment_bypass(
    tokens: AcceptedTokens, token: Token, gates: list[str], environments: _Environments
) -> _Access | Gap | None:
    """Return the access of runs that the environments of a production job should exclude, or why it is unknown.
    `gates`: the environments of the job and of the jobs that it needs."""
    results = [*_find_unapproved(tokens, token, gates, environments), *_find_any_branch(tokens, token, environments)]
    return min(results, key=lambda result: isinstance(result, Gap), default=None)


def _find_any_branch(tokens: AcceptedTokens, token: Token, environments: _Environments) -> Iterator[_Access | Gap]:
    """Yield the access of any branch through the environment of the job."""
    repository, name = token.repository, token.environment
    is_accepted = environments.is_production(name) and tokens.accepts(replace(token, ref=ANY_BRANCH), token)
    if is_accepted is not False:
        is_open = environments.allows_any_branch(repository, name)
        if isinstance(is_open, Gap):
            yield is_open
        elif is_open and is_accepted is None:
            yield _doubt_condition(f"Any branch of `{repository}`")
        elif is_open:
            approval = ", after an approval" if environments.has_reviewers(repository, name) is True else ""
            yield _Access("environment", f"Any branch of `{repository}`", f" through environment `{name}`{approval}")


def _find_unapproved(
    tokens: AcceptedTokens, token: Token, gates: list[str], environments: _Environments
) -> Iterator[_Access | Gap]:
    """Yield the access of jobs that do not wait for the reviewers of one of these environments."""
    own = token.repository
    states = {name: state for name in gates if (state := environments.has_reviewers(own, name)) is not False}
    if not states:
        return
    gate, is_reviewed = min(states.items(), key=lambda item: isinstance(item[1], Gap))
    for other, who in _list_other_jobs(tokens, token, gate):
        if (is_accepted := tokens.accepts(other, token)) is not False:
            is_approved = bool(other.environment) and environments.has_reviewers(own, other.environment)
            if is_approved is True:
                continue
            unknown = [state for state in (is_reviewed, is_approved) if isinstance(state, Gap)]
            unknown += [] if is_accepted else [_doubt_condition(who)]
            yield unknown[0] if unknown else _Access("approval", who, f" without the approval of environment `{gate}`")


def _doubt_condition(who: str) -> Gap:
    reason = f"{who} may match a condition that cannot be evaluated."
    return Gap(KIND, "", reason, "role.unknown-condition", hint=EXACT_HINT, values=list_cited(who))


def _list_other_jobs(tokens: AcceptedTokens, token: Token, gate: str) -> Iterator[tuple[Token, str]]:
    """Yield the tokens of jobs outside of the environment `gate` that the conditions mention, each with a description."""
    own = token.repository
    if "@" in token.job_workflow and token.environment == gate:  # callers cannot change the jobs of a shared workflow
        token = replace(token, job_workflow=OTHER_WORKFLOW)
    for repository in dict.fromkeys([own, *filter(is_literal, tokens.named_values("repository"))]):
        for ref in tokens.named_values("ref"):
            kind = "tag" if ref.startswith("refs/tags/") else "branch"
            who = f"Any job on {kind} `{ref.split('/', 2)[-1]}` of `{repository}`"
            yield replace(token, repository=repository, ref=example(ref), environment=""), who
    yield replace(token, ref=PULL_REQUEST, environment=""), f"Any pull request of `{own}`"
    for name in tokens.named_values("environment"):
        if name.lower() != gate.lower():
            yield replace(token, environment=example(name)), f"Any job of `{own}` in environment `{name}`"


def _describe(access: _Access, role: Role) -> str:
    return f"{access.who} can {'assume' if role.type == 'role' else 'use'} {role.label}{access.how}"


def _describe_use(use: Use, role: Role, *, is_continued: bool) -> str:
    """Return the end of a message: what is known about the job. `is_continued`: the text before ends with the role."""
    job, is_known = f"`{use.job.name}`", use.job.touches is not None
    if use.match == "name":
        purpose = " to deploy to production" if is_known else f" in environment `{use.job.environment}`"
        purpose = purpose if use.production else ""
        return f", which job {job} uses{purpose}." if is_continued else f". Job {job} uses this {role.type}{purpose}."
    written = use.login.role or use.login.provider
    action = "deploys to production" if use.production and is_known else "logs in"
    return f". This {role.type} accepts job {job}, which {action} with `{written}`."
