"""Read the format of OIDC subjects where it decides which trust policies accept a job, or where a fix needs it."""

from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.oidc_subjects import ANY_ENVIRONMENT, parse_subject, write_subject
from auditor.collect.job_settings import read_wanted
from auditor.collect.resolve.oidc_tokens import is_literal
from auditor.collect.resolve.role_users import PRODUCT, Role, group_roles, owner_and_name_of
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.collected import WantedSettings
from auditor.evidence.compressed import with_entries
from auditor.evidence.context import CollectContext
from auditor.model.facts.pipelines import Job

_CLOUDS = frozenset({"aws", "azure", "gcp"})


def add_templates(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Add the template of its repository to each job that uses a cloud."""
    facts = gathered.facts
    read_wanted(want_templates(facts, gathered), context, gathered)
    found = {
        fact.subject.repository.lower(): fact.subject for fact in facts["actions_setting"].values() if fact.subject
    }
    for identity in [identity for identity in facts["job"] if owner_and_name_of(identity).lower() in found]:
        job, template = facts["job"][identity], found[owner_and_name_of(identity).lower()]
        if job.cloud_logins or _has_cloud_key(job):
            logins = [replace(login, subject=template) for login in job.cloud_logins]
            subject = write_subject(template.repository, template, environment=ANY_ENVIRONMENT)
            gathered.replace_facts([(identity, replace(job, cloud_logins=logins, environment_subject=subject))])


def want_templates(facts: Mapping[str, Any], gathered: EvidenceBuilder) -> dict[str, WantedSettings]:
    """Return the repositories whose template can change which runs a role accepts, or in which a fix can give a job a
    new subject: with an environment, or with a role instead of a key."""
    roles = filter(_depends_on_template, group_roles(facts["federation_trust"]))
    accepted = {(role.first.cloud, name) for role in roles for name in role.tokens.repositories() or "*"}
    names = {
        owner_and_name_of(identity).lower()
        for identity, job in with_entries(facts["job"], "touches")
        if _has_cloud_key(job) or (job.id_tokens and job.cloud_logins and not job.environment)
    }
    for identity, job in with_entries(facts["job"], "cloud_logins") if accepted else ():
        name = owner_and_name_of(identity).lower()
        if job.id_tokens and any((login.cloud, each) in accepted for login in job.cloud_logins for each in (name, "*")):
            names.add(name)
    return {name: WantedSettings(subject=True) for name in gathered.facts["hosted_repository"] if name.lower() in names}


def _has_cloud_key(job: Job) -> bool:
    access = (each for touch in job.touches or () for each in touch.access or ())
    return job.product == PRODUCT and any(each.kind == "key" and each.platform in _CLOUDS for each in access)


def _depends_on_template(role: Role) -> bool:
    """Return False if each subject is exactly one environment. No template lets other runs match such a subject."""
    conditions = (item for trust in role.trusts.values() for items in trust.accepts for item in items)
    return any(
        item.negated or not is_literal(text) or list(dict(parse_subject(text).pairs)) != ["repository", "environment"]
        for item in conditions
        if item.claim == "sub"
        for text in item.patterns
    )
