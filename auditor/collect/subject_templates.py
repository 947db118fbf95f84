"""Read the format of OIDC subjects where it decides which trust policies accept a job."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.oidc_subjects import parse_subject
from auditor.collect.job_settings import read_wanted
from auditor.collect.resolve.oidc_tokens import is_literal
from auditor.collect.resolve.role_users import Role, group_roles, repository_of
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.collected import WantedSettings
from auditor.evidence.compressed import with_entries
from auditor.evidence.context import CollectContext


def add_templates(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Add the template of its repository to each cloud login."""
    facts = gathered.facts
    read_wanted(want_templates(facts, gathered), context, gathered)
    found = {
        fact.subject.repository.lower(): fact.subject for fact in facts["actions_setting"].values() if fact.subject
    }
    for identity, job in list(with_entries(facts["job"], "cloud_logins")) if found else ():
        if template := found.get(repository_of(identity).lower()):
            logins = [replace(login, subject=template) for login in job.cloud_logins]
            gathered.replace_facts([(identity, replace(job, cloud_logins=logins))])


def want_templates(facts: Mapping[str, Any], gathered: EvidenceBuilder) -> dict[str, WantedSettings]:
    """Return the repositories with a cloud login whose template can change which runs a role accepts."""
    roles = filter(_depends_on_template, group_roles(facts["federation_trust"]))
    accepted = {(role.first.cloud, name) for role in roles for name in role.tokens.repositories() or "*"}
    names = set[str]()
    for identity, job in with_entries(facts["job"], "cloud_logins") if accepted else ():
        name = repository_of(identity).lower()
        if job.id_tokens and any((login.cloud, each) in accepted for login in job.cloud_logins for each in (name, "*")):
            names.add(name)
    return {name: WantedSettings(subject=True) for name in gathered.facts["hosted_repository"] if name.lower() in names}


def _depends_on_template(role: Role) -> bool:
    """Return False if each subject is exactly one environment. No template lets other runs match such a subject."""
    conditions = (item for trust in role.trusts.values() for items in trust.accepts for item in items)
    return any(
        item.negated or not is_literal(text) or list(dict(parse_subject(text).pairs)) != ["repository", "environment"]
        for item in conditions
        if item.claim == "sub"
        for text in item.patterns
    )
