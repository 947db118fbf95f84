"""Decide which jobs of a repository change production, and record the results in their `touches`.

`classification.py` reads the sign of each change, the table in `rules.py` gives its result, and `questions.py` limits
what remains unknown. `unread_records.py` has added the deployments of unknown commands before.
"""

from collections.abc import Iterator, Sequence
from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production import questions, unlisted_jobs
from auditor.analysis.production.changes import Change, has_declared_targets, is_byproduct
from auditor.analysis.production.classification import ignore_weak_words, read_changes
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.listed_jobs import count_listed_jobs
from auditor.analysis.production.named_deployments import mark_deploying_restarts
from auditor.analysis.production.options import mark_other_options
from auditor.analysis.production.other_stages import (
    is_shared_staging,
    remove_inherited_environment,
    remove_shared_namespaces,
    remove_weak_signs,
)
from auditor.analysis.production.pushed_images import (
    add_committed_image,
    add_requested_images,
    add_swapped_images,
    list_pulled_images,
    record_moved_tags,
)
from auditor.analysis.production.rules import Match, apply_rules
from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns
from auditor.analysis.production.stage_images import mark_stage_images
from auditor.analysis.scope.declared import on_production
from auditor.analysis.scope.services import find_service
from auditor.model.configuration import Scope
from auditor.model.evidence import ASSUMED_DEPLOYMENT, PRODUCTION_JOB, Assumed
from auditor.model.facts.actions import ProductionReason


def decide(jobs: Sequence[JobSigns], scope: Scope, *, is_complete: bool = True) -> list[Assumed]:
    """Mark the changes of production, set the question of each job with an unknown target, and return the
    assumptions. `is_complete`: these are all jobs of the repository."""
    changes = _list_changes(jobs, scope, is_complete=is_complete)
    assumptions = mark_other_options(changes, scope)
    matches = apply_rules(jobs, changes, is_complete=is_complete)
    repository = Repository(jobs, changes, is_complete=is_complete)
    if is_complete:
        moved = list(record_moved_tags(jobs, [*repository.named, *repository.assumed], scope))
        matches += apply_rules(jobs, moved, is_complete=True)
    service, settled = None, list[Match]()
    if jobs and "#" in jobs[0].identity:
        service = find_service(scope, jobs[0].identity)
    if service is not None:
        matches = count_listed_jobs(jobs, matches, service.entry, scope)
        repository = Repository(jobs, [match.change for match in matches], is_complete=is_complete)
    if is_complete and service is not None:
        matches, settled = unlisted_jobs.settle_changes(matches, repository)
        unlisted_jobs.record_changes(settled)
    for match in sorted(matches, key=lambda match: match.change.number):
        _record(match, repository)
    assumptions += [item for match in matches for item in _list_assumptions(match)]
    if is_complete:
        _complete_jobs(jobs, scope)
    if is_complete and service is not None:
        unlisted_jobs.settle_jobs(jobs, settled, repository, scope)
    first = {(item.code, item.subject): item for item in reversed(assumptions)}
    others = (job.assumption for job in jobs if job.assumption is not None and job.actions.unlisted is None)
    return [*reversed(first.values()), *others]


def _list_changes(jobs: Sequence[JobSigns], scope: Scope, *, is_complete: bool) -> list[Change]:
    """Return the changes of all jobs with their signs."""
    is_inferred = not has_declared_targets(scope)
    undeclared = [job for job in jobs if job.declaration(scope) != "production"]
    for job in undeclared:
        touches = job.actions.touches
        for index, touch in enumerate(touches):
            if is_byproduct(touch, job) and (is_inferred or not on_production(touch, scope)):
                touches[index] = replace(touch, verb="observe")
        remove_inherited_environment(job)
    side_sites = remove_weak_signs(undeclared, has_declared_targets=not is_inferred)
    if is_inferred:
        remove_shared_namespaces([job for job in jobs if not job.declaration(scope)])
    changes = [change for job in jobs for change in read_changes(job, scope)]
    for change in changes if side_sites else ():
        change.is_side_site = (change.job.identity, change.touch.at) in side_sites
    if not (is_complete and is_inferred):
        return changes
    if not Repository(jobs, changes, is_complete=True).open_pipelines:
        changes = ignore_weak_words(changes)
    return changes + list_pulled_images(Repository(jobs, changes, is_complete=True), scope)


def _record(match: Match, repository: Repository) -> None:
    """Store the result in the entry of `touches`. The namespace of a change with an unknown target is None."""
    change, rule, word = match
    job, result = change.job, rule.result
    at = word.at or change.touch.at
    cause = ProductionReason(rule=rule.name, word=word.text or UNSET, found_in=word.found_in or UNSET, at=at)
    touch = replace(change.touch, namespace=change.touch.namespace or "", production_reason=cause)
    if result == "question":
        reason = questions.describe_doubt(change.touch, job)
        if rule.is_unlikely or questions.is_one_question(change, repository):
            questions.record_possible_change(job, touch, rule.question.format(job=job, touch=touch) or reason)
        else:
            job.question = job.question or job.ask(reason, touch.at)
            touch = replace(touch, namespace=None)
    if result in {"declared", "named", "assumed"}:
        touch = add_committed_image(touch, job)
        touch = touch if change.is_in_scope else replace(touch, production=result)
    elif touch.namespace is not None and is_shared_staging(touch, job):
        touch = replace(touch, environment="staging")
    job.actions.touches[change.number] = touch


def _list_assumptions(match: Match) -> Iterator[Assumed]:
    """Yield what the report must state about a result."""
    change, rule, word = match
    job, touch = change.job, change.touch
    assume = partial(Assumed, subject=job.identity, values=(rule.name, str(word.text)))
    if rule.result == "assumed_no":
        value = f"it is assumed not to change production, because {rule.describe(word.text)}"
        line = job.setting("jobs")
        yield assume(code="job.other-stage", what=f"other stage in {job.identity}", value=value, line=line)
    if rule.result == "assumed" and not change.is_in_scope:
        value, line = rule.describe(word.text), job.setting("excluded_jobs")
        yield assume(code=PRODUCTION_JOB, what=f"production job {job.identity}", value=value, line=line)
    is_guess = not (change.declaration or change.is_listed)
    if touch.unread and (change.is_in_scope or rule.result in {"named", "assumed"}) and is_guess:
        program = str(touch.program or touch.tool)
        value, line = f"{_name_program(program)} is assumed to deploy", job.setting("excluded_jobs")
        what, hint = f"deployment in {job.identity}", change.clues.hint.strip(". ") or UNSET
        yield assume(code=ASSUMED_DEPLOYMENT, values=(program,), what=what, value=value, line=line, hint=hint)


def _name_program(name: str) -> str:
    """Return a program or action for a message. Only a name from the files is code."""
    if name.startswith("${{"):
        return "a command from an expression"
    return name if name == TYPED_COMMAND else f"`{name}`"


def _complete_jobs(jobs: Sequence[JobSigns], scope: Scope) -> None:
    """Correct the questions and images of all jobs of a repository, after its production jobs are known."""
    changes = [(job, touch) for job in jobs for touch in job.actions.touches if on_production(touch, scope)]
    _settle_pushed_branches(jobs, [job for job, _ in changes])
    has_deployment = any(touch.verb == "deploy" for _, touch in changes)
    questions.limit_unread_steps(jobs, scope, has_deployment=has_deployment)
    for job in jobs if has_deployment else ():  # the code in their modules is usually a helper
        job.actions.package_deployments.clear()
    if not has_deployment:
        mark_deploying_restarts(jobs)
    questions.ask_about_images(jobs)
    production = {job.pipeline for job in jobs if _may_change_production(job, scope)}
    if not has_declared_targets(scope):
        questions.ask_about_pulled_images(jobs, scope, production)
    questions.ask_about_named_jobs(jobs, scope, production)
    if not has_declared_targets(scope):
        questions.ask_about_named_pipelines(jobs, scope, production)
        questions.limit_unknown_pushes(jobs, scope)
    questions.ask_about_databases(jobs, scope)
    questions.ask_about_unparsed_scripts(jobs, scope)
    add_swapped_images(jobs)
    mark_stage_images(jobs, production)
    add_requested_images(jobs)


def _may_change_production(job: JobSigns, scope: Scope) -> bool:
    actions = job.actions
    changes = (touch for touch in actions.touches if touch.verb != "observe")
    is_unknown = "touches" in actions.unknown_lists
    return is_unknown or any(touch.namespace is None or on_production(touch, scope) for touch in changes)


def _settle_pushed_branches(jobs: Sequence[JobSigns], production: list[JobSigns]) -> None:
    """Remove the question whether a hosting platform deploys a pushed branch, if a production job does so."""
    deployed = {name for job in production for name in job.branches}
    checkouts = (each for job in production for each in job.actions.checkouts.values())
    deployed.update(each.branch for each in checkouts if each.branch and not each.repository)
    for job in jobs:
        if job.pushed_branch in deployed:
            job.actions.unknown_lists.pop("touches", None)
