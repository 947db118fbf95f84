"""Count each job that an entry of `services` lists, also if its steps show no change of production."""

from collections.abc import Iterator, Sequence

from auditor.analysis.production.changes import Change
from auditor.analysis.production.pushed_images import record_pulled_image
from auditor.analysis.production.rules import RULES, Match
from auditor.analysis.production.signs import JobSigns, Word
from auditor.analysis.scope.declared import lists_job
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.vocabulary.purposes import find_program
from auditor.analysis.vocabulary.secrets import is_harmless
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.facts.actions import LISTED_JOB

_NO_DOUBT = frozenset({"assumed_no", "no"})


def count_listed_jobs(jobs: Sequence[JobSigns], matches: list[Match], entry: ServiceEntry, scope: Scope) -> list[Match]:
    """Return the rows with the listed jobs as production.

    If a listed job calls a workflow, the jobs of this workflow count if they may change production. If no job that a
    pattern matches does so, those that are most likely to change anything count.
    """
    matches = list(matches)
    jobs = [job for job in jobs if not (job.is_passive or job.is_outside_entry)]
    for pattern in entry.jobs:
        listed = {job.identity: job for job in jobs if lists_job(pattern, job.identity)}
        own = [each for each in matches if each.change.job.identity in listed and each.change.touch.verb != "observe"]
        # An unlikely change in a called workflow, such as that of its documentation, remains a question.
        changes = [each.change for each in own if not (each.rule.result in _NO_DOUBT or each.rule.is_unlikely)]
        silent = [job for job in listed.values() if job.has_open_steps]
        if not (changes or silent or any(_starts_workflow(job) or _is_unreadable(job) for job in listed.values())):
            changes = [each.change for each in own]
            silent = [] if changes else _select_likely(list(listed.values()))
        replaced = set(map(id, changes))
        matches = [each for each in matches if id(each.change) not in replaced]
        for change in (*changes, *(change for job in silent for change in _record_change(job, scope))):
            change.result, change.is_listed = "declared", True
            matches.append(Match(change, RULES["listed-job"], Word()))
    return matches


def _starts_workflow(job: JobSigns) -> bool:
    """Return whether a job starts another workflow. `collect/resolve/dispatches.py` follows it."""
    return bool(job.actions.dispatches)


def _is_unreadable(job: JobSigns) -> bool:
    """Return whether a file or script that could not be read hides the changes of a job."""
    return bool(job.actions.unreadable_reason) or "touches" in job.actions.unknown_lists


def _select_likely(jobs: list[JobSigns]) -> list[JobSigns]:
    """Return the jobs that publish something, or else those with an environment or an unknown step, or else all."""
    publishing = [job for job in jobs if job.actions.publishes or job.actions.uploads or job.actions.tag_creations]
    return publishing or [job for job in jobs if job.context.environment or job.actions.unknown_effects] or jobs


def _record_change(job: JobSigns, scope: Scope) -> Iterator[Change]:
    """Record and yield a change of production with the credentials of a job."""
    context, actions, first = job.context, job.actions, len(job.actions.touches)
    question = job.withdraw_questions()
    if actions.publishes and question is None:
        record_pulled_image(job, actions.publishes[-1])
    else:
        effects = [each for each in actions.unknown_effects if question is None or each.at == question.at]
        secrets = sorted(name for name in context.secrets if name in context.key_variables or not is_harmless(name))
        credentials = [*context.login_credentials(), *filter(context.may_deploy_with, secrets)] or secrets
        at, tool = (effects[-1].at, find_program(effects[-1].command)) if effects else (job.locations["job name"], "")
        verb = "change" if (actions.uploads or actions.tag_creations) and not effects else "deploy"
        record_touch(context, at, verb, tool or LISTED_JOB, credentials=credentials, unread=True)
    for number in range(first, len(actions.touches)):
        yield Change(job, number, actions.touches[number], scope, sign="declared")
