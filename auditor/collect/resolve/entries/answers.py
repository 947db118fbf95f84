"""Recommend the entry in `services` in the questions and assumptions about a job.

The collectors can name only the job itself, but an entry must list all production jobs of its repository.
"""

from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.production.signs import describe_answer
from auditor.analysis.scope.entry_lines import propose_entry
from auditor.analysis.scope.services import find_service
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed, declare_job
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import container_of, join_id, local_name, repository_of, split_id
from auditor.model.record import group_by

_ONLY_GUESSES = frozenset({"approval-gate", "only-deployment"})
"""Rows for which nothing in the target or the arguments of a change names production."""


def recommend_in_gaps(gaps: list[Gap], facts: Mapping[str, Any], scope: Scope) -> list[Gap]:
    """Return the gaps with the entry as the answer that a job changes production. The gaps of a service repeat the hints
    of its jobs."""
    answers: dict[str, dict[str, str]] = {}
    for job in {gap.path for gap in gaps if "`excluded_jobs`" in gap.hint and gap.kind.startswith("job.")}:
        repository, name = split_id(job)
        if (proposal := propose_entry(scope, repository, facts["service"].get(repository), added=[name])) is not None:
            answers.setdefault(repository, {})[describe_answer(job)] = (
                "If the job changes production, {}: `{}`. ".format(*proposal)
                + f"If it does not, use `excluded_jobs`: add `{declare_job(job, 'excluded_jobs')}` to auditor.yaml."
            )

    def recommend(gap: Gap) -> Gap:
        own = answers.get(container_of(gap.path, answers), {}) if "`excluded_jobs`" in gap.hint else {}
        old = next((text for text in own if text in gap.hint), None)
        return gap if old is None else replace(gap, hint=gap.hint.replace(old, own[old]))

    return list(map(recommend, gaps)) if answers else gaps


def recommend_in_assumptions(assumed: list[Assumed], facts: Mapping[str, Any], scope: Scope) -> list[Assumed]:
    """Return the assumptions with the entry that reverses them, if it does so."""
    about_jobs = [(each, name) for each in assumed if (name := _find_job(each, facts["job"]))]
    lines: dict[Assumed, str] = {}
    for repository, own in group_by(about_jobs, lambda item: repository_of(item[1])).items():
        service = facts["service"].get(repository)
        for assumption, identity in own:
            name = local_name(identity)
            if assumption.line == declare_job(identity, "jobs"):
                proposal = propose_entry(scope, repository, service, added=[name])
            elif service is not None and find_service(scope, repository) is None:
                others = [facts["job"][join_id(repository, other)] for other in service.bases or () if other != name]
                is_settled = _is_only_guess(facts["job"][identity], others)
                proposal = propose_entry(scope, repository, service, removed=name) if is_settled else None
            else:
                continue
            if proposal is not None:
                lines[assumption] = "{}: {}".format(*proposal) if scope.services else proposal[1]
    return [replace(each, line=lines[each]) if each in lines else each for each in assumed]


def _find_job(assumption: Assumed, jobs: Mapping[str, Job]) -> str:
    """Return the ID of the job that the line of an assumption lists, "" if there is none."""
    is_listed = assumption.code.startswith("job.") and assumption.line.startswith("scope: {production: {")
    return assumption.subject if is_listed and assumption.subject in jobs else ""


def _is_only_guess(job: Job, others: list[Job]) -> bool:
    """Return whether an entry with the other production jobs ends both the guess and all questions about a job."""
    changes = [touch for touch in job.touches or () if touch.verb != "observe"]
    rules = {touch.production_reason.rule if touch.production_reason else "" for touch in changes}
    access = _list_access(job)
    is_apart = all(access.isdisjoint(_list_access(other)) for other in others)
    return rules <= _ONLY_GUESSES and is_apart and not job.unknown_environment


def _list_access(job: Job) -> set[str]:
    """Return the names of the environment, credentials and targets of a job."""
    targets = (
        name for each in job.touches or () for name in (each.namespace, each.environment, each.cluster, each.name)
    )
    names = (job.environment, *(each.name for each in job.secrets), *(each.role for each in job.cloud_logins), *targets)
    return {name.lower() for name in (*names, *(job.runner or () if job.runner_access else ())) if name}
