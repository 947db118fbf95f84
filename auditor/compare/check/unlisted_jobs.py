"""Find the jobs that a change lets deploy, and that `services` does not list.

An audit assumes that such a job does not change production. The change that adds it must state this.
"""

from collections.abc import Iterator
from typing import NamedTuple

from auditor.analysis.questions.identities import build_id
from auditor.analysis.scope.declared import is_excluded, remove_variants
from auditor.analysis.scope.entry_lines import list_scope_keys, propose_entry
from auditor.config.answers import place_exclusion
from auditor.evidence.compressed import with_entries
from auditor.model.comparison import Difference
from auditor.model.configuration import Scope
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence, declare_job
from auditor.model.facts.actions import SAME_COMMAND, UNLISTED_JOB
from auditor.model.facts.pipelines import Job
from auditor.model.ids import id_prefix, local_name, repository_of
from auditor.model.place import At
from auditor.model.question import Answer, append_answers
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.policy.verdict import affects_exit_code
from auditor.words import join_quoted

_CONTROLS = (PEOPLE_CONTROL, "duties.production_gated")
"""The controls that the question can be reported with, the preferred one first."""


class _Deployment(NamedTuple):
    """What an unlisted job deploys, whatever its name, file and triggers are."""

    effects: set[tuple[str | None, ...]]
    access: set[str]
    assumed_at: At | None
    """Location of the deployment. None if the job has an open question, or counts as production."""


def list_questions(before: Evidence, after: Evidence, report: Report, own: Scope) -> Iterator[Difference]:
    """Yield an open question for each new deployment that an audit would assume away. `own`: the scope after the change,
    which the proposed lines must fit."""
    controls = [name for name in _CONTROLS if name in report.controls]
    if not (controls and after.scope.services):
        return
    control = max(controls, key=lambda name: affects_exit_code(name, report, is_unknown=False))
    found = {
        job: each.assumed_at for job, each in _find_new(before, after) if each.assumed_at and not is_excluded(job, own)
    }
    for repository, jobs in group_by(found, repository_of).items():
        why, answers = _ask(repository, jobs, own if own.services else after.scope)
        questions = [build_id(repository, "unlisted-jobs")]
        for job in jobs:
            yield Difference(
                control=control,
                aspect="design",
                subject=job,
                change="newly unknown",
                why=why,
                at=found[job],
                questions=questions,
                answers=answers,
            )


def list_excluded(before: Evidence, after: Evidence, own: Scope) -> list[str]:
    """Return the jobs with a new deployment that the same change adds to `excluded_jobs`."""
    is_possible = own.production.excluded_jobs and after.scope.services
    found = _find_new(before, after) if is_possible else ()
    return [job for job, _ in found if is_excluded(job, own) and not is_excluded(job, before.scope)]


def describe_exclusions(before: Evidence, after: Evidence, own: Scope) -> list[str]:
    """Return how these exclusions relax the audit."""
    jobs = list_excluded(before, after, own)
    return [f"the evaluation of {job} as a production job, because `excluded_jobs` now lists it" for job in jobs]


def _find_new(before: Evidence, after: Evidence) -> Iterator[tuple[str, _Deployment]]:
    """Yield the unlisted jobs with a deployment that neither they nor a job that they replace had before."""
    old, new = _list_deployments(before), _list_deployments(after)
    ended = {job: each for job, each in old.items() if job not in new}
    for job, now in new.items():
        repository = repository_of(job)
        similar = (name for name, was in ended.items() if name.startswith(id_prefix(repository)) and was[:2] == now[:2])
        was = old.get(job) or ended.pop(next(similar, ""), None)
        if was is None or not now.effects <= was.effects or (now.assumed_at and not was.assumed_at):
            yield job, now


def _list_deployments(evidence: Evidence) -> dict[str, _Deployment]:
    """Return the unlisted jobs that may deploy, by their IDs without variants."""
    jobs = (
        (identity, job)
        for identity, job in with_entries(evidence.job, "touches", single="unlisted")
        if _may_deploy(job)
    )
    found = {}
    for identity, own in group_by(jobs, lambda item: remove_variants(item[0])).items():
        variants = [job for _, job in own]
        touches = (each for job in variants for each in job.touches or () if each.verb != "observe")
        access = {each.name for job in variants for each in job.secrets}
        assumed = (job.unlisted.at for job in variants if job.unlisted and job.unlisted.may_deploy)
        found[identity] = _Deployment(
            {(each.tool, each.namespace, each.cluster, each.name) for each in touches},
            access.union(each.role for job in variants for each in job.cloud_logins),
            next(assumed, None),
        )
    return found


def _may_deploy(job: Job) -> bool:
    """Return whether an unlisted job may deploy, and `excluded_jobs` can state that its target is not production."""
    if job.unlisted:
        return not job.basis and bool(job.unlisted.may_deploy or job.unlisted.rule != UNLISTED_JOB)
    return any(each.production_reason and each.production_reason.rule == SAME_COMMAND for each in job.touches or ())


def _ask(repository: str, jobs: list[str], scope: Scope) -> tuple[str, list[Answer]]:
    """Return the question about the jobs of a repository, followed by its answers, and the answers."""
    names = [local_name(job) for job in jobs]
    subject, pronoun, clause = ("Job", "it", "it changes") if len(jobs) == 1 else ("Jobs", "them", "they change")
    answers = []
    if proposal := propose_entry(scope, repository, None, added=names):
        answers.append(Answer(type="declaration", text=f"If {clause} production, {proposal[0]}:", example=proposal[1]))
    line, keys = declare_job(jobs[0], "excluded_jobs", *jobs[1:]), list_scope_keys(scope)
    action, line = place_exclusion(line, keys) if keys else ("add this line to auditor.yaml", line)
    answers.append(Answer(type="declaration", text=f"If not, {action}, with a code owner's review:", example=line))
    question = (
        f"{subject} {join_quoted(names)} may now deploy to production without being evaluated, because `services` does "
        f"not list {pronoun}."
    )
    return append_answers(question, answers), answers
