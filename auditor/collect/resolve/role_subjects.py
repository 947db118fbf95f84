"""Find the OIDC subjects that a trust policy must accept, and the production jobs that their role rejects."""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.oidc_subjects import DEFAULT_CLAIMS, find_template, write_subject
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.oidc_tokens import is_literal
from auditor.collect.resolve.role_users import (
    Role,
    compare_names,
    group_roles,
    is_for_production,
    list_tokens,
    owner_and_name_of,
)
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.federation import RoleUser
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.words import find_common_prefix

MAX_SUBJECTS = 8
_WILDCARD = re.compile(r"[*\[+]|.\?")
"""Where the fixed beginning of a filter of GitHub Actions ends. `?` makes the preceding character optional."""


def resolve_role_subjects(
    facts: Mapping[str, Any], gaps: Collection[Gap], repositories: AuditedRepositories, scope: Scope
) -> list[tuple[str, Fact]]:
    """Return the trust policies with their `job_subjects` and `rejected`, and the jobs with the locations of the trust
    policies of their logins. `used_by` must be resolved."""
    roles = group_roles(facts["federation_trust"])
    if not roles:
        return []
    rejected: dict[Role, list[RoleUser]] = {}
    for role, user in _find_rejected(roles, facts, gaps, scope):
        rejected.setdefault(role, []).append(user)
    resolved: dict[str, Fact] = {}
    places: dict[str, dict[At, str]] = {}
    for role in roles:
        for identity, trust in role.trusts.items():
            users = [user for user in (*trust.used_by, *rejected.get(role, ())) if user.job in facts["job"]]
            if users:
                needed = [user for user in users if user.production] or users
                subjects = _list_needed(role, needed, facts) or UNSET
                is_exact = all(user.named for user in needed) and all(map(is_literal, subjects or ()))
                resolved[identity] = replace(
                    trust,
                    job_subjects=subjects if is_exact else UNSET,
                    subject_patterns=UNSET if is_exact else subjects,
                    rejected=rejected.get(role, UNSET),
                )
            at = next((pin.at for pin in trust.pins or () if pin.of in {"subject", "ref"}), trust.at)
            for user in users:
                if user.named:
                    place = f"{repositories.uri(at.source)}:{at.line}"
                    places.setdefault(user.job, {}).setdefault(user.at, place)
    jobs = [(identity, _with_places(facts["job"][identity], by_login)) for identity, by_login in places.items()]
    return [*resolved.items(), *jobs]


def _with_places(job: Job, places: dict[At, str]) -> Job:
    logins = [replace(login, trust_policy=places.get(login.at, UNSET)) for login in job.cloud_logins]
    return replace(job, cloud_logins=logins)


def _list_needed(role: Role, needed: list[RoleUser], facts: Mapping[str, Any]) -> list[str]:
    """Return the subjects of jobs, with `*` for what is unknown. Return nothing if the format of one is unknown."""
    patterns = [item for trust in role.trusts.values() for items in trust.accepts for item in items]
    written = [pattern for item in patterns if item.claim == "sub" for pattern in item.patterns]
    is_read = all(getattr(find_template(facts["job"][user.job]), "prefix", "") for user in needed)
    if not is_read and any("@" in each or not each.startswith(("repo:", "*")) for each in written):  # another format
        return []
    by_job = [_list_subjects(user.job, facts) for user in needed]
    subjects = sorted({subject for group in by_job for subject in group})
    return subjects if all(by_job) and len(subjects) <= MAX_SUBJECTS else []


def _list_subjects(identity: str, facts: Mapping[str, Any]) -> list[str]:
    """Return the subjects of a job, with `*` for what is unknown. Return nothing for a template with other claims."""
    job, name = facts["job"][identity], owner_and_name_of(identity)
    template = find_template(job)
    if template and tuple(template.claims) != DEFAULT_CLAIMS:
        return []
    if job.environment or job.unknown_environment:
        return [write_subject(name, template, environment=job.environment or "*")]
    pipeline, repository = facts["pipeline"].get(job.pipeline), facts["repository"].get(name)
    default = (repository.default_branch if repository is not None else "") or "*"
    refs = []
    for start in (pipeline.starts if pipeline is not None else None) or ():
        if start.event == "pull_request":
            refs.append("")
        elif start.cause == "tag" and start.event != "workflow_run":  # that event runs on the default branch
            refs.append(f"refs/tags/{_join_tags(start.tags or [])}")
        elif start.cause in {"push", "manual", "schedule", "upstream", "dispatch"}:
            branches = (start.cause == "push" and start.branches) or [default]
            refs += [f"refs/heads/{branch}" for branch in branches if branch not in job.excluded_branches]
        else:
            refs.append("*")
    return [write_subject(name, template, ref=ref) for ref in refs]


def _join_tags(patterns: list[str]) -> str:
    """Return one pattern for the tags of a trigger. A trust policy has only the wildcard `*`."""
    included = [each for each in patterns if not each.startswith("!")]
    if len(included) == 1 and not _WILDCARD.search(included[0]):
        return included[0]
    return find_common_prefix([_WILDCARD.split(each)[0] for each in included]) + "*"


def _find_rejected(
    roles: list[Role], facts: Mapping[str, Any], gaps: Collection[Gap], scope: Scope
) -> Iterator[tuple[Role, RoleUser]]:
    """Yield the production logins that name an AWS role which trusts their repository, but accepts none of their tokens.

    In other clouds, files that were not read can add trust policies to an identity."""
    if any(gap.kind == "federation_trust" for gap in gaps):
        return
    unread = {gap.path for gap in gaps if gap.kind.startswith("federation_trust.") and "exposures" not in gap.kind}
    by_repository: dict[str, list[Role]] = {}
    for role in roles:
        for name in {name.lower() for name in role.tokens.named_values("repository")}:
            by_repository.setdefault(name, []).append(role)
    served = {(user.job, user.at) for role in roles for trust in role.trusts.values() for user in trust.used_by}
    for identity, job in with_entries(facts["job"], "cloud_logins"):
        repository, pipeline = owner_and_name_of(identity), facts["pipeline"].get(job.pipeline)
        is_known = job.id_tokens and not job.unknown_environment and is_literal(job.environment)
        if not is_known or pipeline is None or not pipeline.starts or pipeline.starts[0].cause == "call":
            continue
        for login in job.cloud_logins:
            if login.cloud != "aws" or (identity, login.at) in served or not is_for_production(login, job, scope):
                continue
            names = {
                role: compare_names(role, login, production=True) for role in by_repository.get(repository.lower(), ())
            }
            possible = [role for role, is_named in names.items() if is_named is not False]
            if len(possible) != 1 or not names[role := possible[0]] or not unread.isdisjoint(role.trusts):
                continue
            is_only = not any(trust.any_branch for trust in role.trusts.values()) and role.first.serves != "another"
            if is_only and not list_tokens(role, repository, job, login, pipeline, is_named=True):
                yield role, RoleUser(job=identity, named=True, production=True, at=login.at)
