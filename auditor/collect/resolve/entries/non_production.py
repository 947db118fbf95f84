"""Verify the entries with `production: false`: their repositories deploy nothing, and production runs none of their files."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.scope.declared import is_excluded, remove_variants
from auditor.analysis.scope.entry_lines import format_setting, list_as_entry, place_entry
from auditor.analysis.scope.services import find_service, is_non_production
from auditor.collect.resolve.entries.assumptions import select_unlisted_jobs
from auditor.model.configuration import Scope
from auditor.model.facts.inputs import Input
from auditor.model.facts.kubernetes import DeployedBranch
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import Service
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id, remove_label, repository_of
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.words import capitalize, clip, inflect, shorten_list

_MUTABLE = frozenset({"ref", "run", "release"})
"""The origins of an input that the writers of its repository can change."""


def find_used_repositories(jobs: Mapping[str, Job], branches: Mapping[str, DeployedBranch]) -> dict[str, str]:
    """Return the repositories whose content reaches production without a pinned commit, in lower case, each with a
    sentence about its first use."""
    deploying = {identity: job for identity, job in jobs.items() if job.basis}
    services = {repository_of(identity) for identity in deploying}
    earlier = {identity for job in deploying.values() for identity in job.after}
    users: list[tuple[str, Iterable[Input]]] = [
        (f"`{remove_variants(identity)}`", job.inputs or ())
        for identity, job in jobs.items()
        if job.basis or identity in earlier or (job.publishes and repository_of(identity) in services)
    ]
    users += [(branch.tool, branch.inputs or ()) for branch in branches.values()]
    used: dict[str, str] = {}
    for user, inputs in users:
        for each in inputs:
            if each.repository and each.origin in _MUTABLE:
                used.setdefault(each.repository.lower(), f"{user} uses `{clip(each.name)}` for production")
    return used


def list_contradictions(
    facts: Mapping[str, Any], gaps: Collection[Gap], scope: Scope, repositories: Iterable[str]
) -> Iterator[Gap | tuple[str, Service]]:
    """Yield a gap for each repository that affects production in spite of `production: false`. No confirmation settles
    it, because the branches and changes of the repository were not evaluated. Call this after the services were counted."""
    names = sorted(name for name in repositories if is_non_production(scope, name))
    if not names:
        return
    unlisted = select_unlisted_jobs(facts, gaps, scope)
    used = find_used_repositories(facts["job"], facts["deployed_branch"])
    recorded = _find_recorded(facts, scope)
    for name in names:
        service = facts["service"].get(name)
        counted = list(dict.fromkeys(map(remove_variants, (service and service.bases) or ())))
        possible = sorted(unlisted.get(name, ()))
        entry, setting, otherwise = list_as_entry([*counted, *possible]), "", ""
        if service is not None and service.deployed_by:
            fact, setting = f"`{service.deployed_by[0].name}` has deployed it", service.deployed_by[0].setting
        elif counted:
            fact = f"{_name_jobs(counted)} {inflect(len(counted), 'changes', 'change')} production"
        elif possible:
            fact = f"{_name_jobs(possible)} may deploy or publish"
            otherwise = "If a job does not change production, add it to `scope.production.excluded_jobs`."
        elif service is not None:
            fact = "its content is deployed to production"
        elif name in recorded:
            fact = recorded[name]
        elif name.lower() in used:
            fact, otherwise = used[name.lower()], "To keep the entry, pin each use to a full commit SHA."
        else:
            continue
        gap = _build_gap(scope, name, fact, setting or format_setting(name, entry), otherwise)
        if service is None:
            yield gap
        else:  # its merges were not read, and they can show that one person is enough
            bypass = service.declared_bypass and replace(service.declared_bypass, least=1)
            yield name, replace(service, least=1, exact=None, declared_bypass=bypass)
            yield replace(gap, kind="service.exact")


def _find_recorded(facts: Mapping[str, Any], scope: Scope) -> dict[str, str]:
    """Return the repositories with a deployment in the audit period, each with a sentence about it. GitHub also creates
    records for jobs that only use an environment, so the workflows of excluded jobs do not count."""
    jobs = facts["job"] if scope.production.excluded_jobs else ()
    excluded = {remove_label(facts["job"][job].pipeline) for job in jobs if is_excluded(job, scope)}
    return {
        name: f"GitHub recorded a deployment to `{clip(record.environment)}` on {record.when[:10]}"
        for identity, record in facts["deployment_record"].items()
        for name in [repository_of(identity)]
        if record.recent and record.outcome == "succeeded" and join_id(name, record.workflow) not in excluded
    }


def _name_jobs(names: Iterable[str]) -> str:
    return shorten_list([f"`{name}`" for name in names])


def _build_gap(scope: Scope, repository: str, fact: str, setting: str, otherwise: str) -> Gap:
    service = find_service(scope, repository)
    action, line = place_entry(scope, repository, setting)
    reason = f"`services` declares `production: false` for {repository}, but {fact}."
    text = f"{otherwise} Otherwise, {action}" if otherwise else capitalize(action)
    hint, answer = f"{text}: `{line}`", Answer(type="declaration", text=f"{text}.", example=line)
    topic = Topic(id=join_id(repository, "production"), can_confirm=False, answers=(answer,))
    at = (service and service.at) or At(source="", line=0)
    return gap_at(at, "service", repository, reason, "entry.changes-production", hint=hint, topic=topic)
