"""Find the handovers that are assumed to change production, because the repository deploys nothing else.

A handover is a commit to a repository for deployments, or a request or unknown command that is known or named to
deploy. Without such a step, the pushed image itself can count. Libraries and tools also commit to other repositories and
send requests after a release, so the order of the steps alone shows nothing.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from auditor.analysis.production.changes import PAGES_TOOLS, Change, is_deployment, list_credentials
from auditor.analysis.production.other_stages import are_side_branches, publishes_documentation
from auditor.analysis.production.pushed_images import list_jobs_without_handover, record_pushed_image
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_purposes import is_production_deployment
from auditor.analysis.production.unread_ratings import UnreadStep
from auditor.analysis.production.unread_records import record_unread_steps
from auditor.analysis.production.unread_steps import find_unread_steps, has_unread_deployment
from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.effects.deployment_repository import may_be_deployed
from auditor.analysis.vocabulary.purposes import names_deployment, names_documentation
from auditor.analysis.vocabulary.secrets import list_decryption_keys, may_deploy_with
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.readers.text.regex import compile_lazily

_FOR_PACKAGES = compile_lazily(
    r"(?i)homebrew|scoop|winget|nixpkgs|(?<![a-z])(?:aur|clients?|examples?|sdks?|tap)(?![a-z])"
)
_FOR_CHARTS = compile_lazily(r"(?i)helm|charts?")
_FOR_OPERATIONS = compile_lazily(
    r"(?i)(?<![a-z])(?:apps|config(?:uration)?s?|(?:dev)?ops|env(?:ironment)?s?|(?:web)?site|www)(?![a-z])"
)


def is_for_users(repository: str) -> bool:
    """Return whether the name of a repository shows packages, clients, examples or documentation."""
    name = repository.rpartition("/")[2]
    return _FOR_PACKAGES.search(name) is not None or names_documentation(_FOR_CHARTS.sub("", name))


def assume_only_deployments(jobs: Sequence[JobSigns], changes: list[Change], scope: Scope) -> list[Change]:
    """Return the changes with the status `handover` for those that are the only way to production. The answer to
    the question about another job keeps this assumption."""
    if any(_may_be_production(change) and not _is_answer(change, scope) for change in changes):
        return changes
    releases = {job.identity: job for job in jobs if _is_release(job, scope)}
    changes = [
        _mark_handover(change) if change.job.identity in releases and _is_handover(change) else change
        for change in changes
    ]
    known = {change.job.identity for change in changes if change.status == "handover"}
    for job in (job for job in releases.values() if job.identity not in known):
        changes += [Change(job, number, "handover") for number in _record_unknown_handover(job, scope)]
    if not any(_may_deploy(change) and (_may_use_image(change) or not _is_answer(change, scope)) for change in changes):
        builders = (job for job in list_jobs_without_handover(jobs) if job.identity in releases)
        changes += [Change(job, number, "handover") for job in builders for number in record_pushed_image(job)]
    return changes


def _may_be_production(change: Change) -> bool:
    """Return whether a change is a deployment that other rules can assign to production."""
    touch = change.touch
    is_possible = change.status in {"declared", "named", "assumed"} or (
        change.status == "unnamed" and not touch.commits
    )
    return is_possible and touch.verb != "migrate" and touch.tool not in PAGES_TOOLS


def _is_answer(change: Change, scope: Scope) -> bool:
    """Return whether a change is production only because `scope.production.jobs` lists its job. A deployment that
    `auditor` finds without this entry ends the assumption in both cases."""
    touch, job = change.touch, change.job
    if job.declaration(scope) != "production" or on_production(touch, scope):
        return False
    if touch.commits:
        return job.named_stages != {"production"}
    if touch.unread:
        is_named_call = job.is_unread_deployment and any(map(names_deployment, [*job.names, *job.pipeline_names]))
        return not (is_named_call or has_unread_deployment(job))
    return not is_deployment(touch, job)


def _may_use_image(change: Change) -> bool:
    """Return whether a change may deploy a pushed image, so that the push itself is no deployment."""
    touch, job = change.touch, change.job
    return bool(touch.commits or touch.images) or _follows_image(job) or any(map(names_deployment, job.names))


def _may_deploy(change: Change) -> bool:
    return change.touch.tool not in PAGES_TOOLS and (change.touch.verb == "deploy" or change.status != "other")


def _is_release(job: JobSigns, scope: Scope) -> bool:
    """Return whether a job runs for the default branch, a release branch, a tag, a release or a manual start."""
    is_other = are_side_branches(job.branches) or job.is_for_feature_branches or job.named_stages == {"other"}
    return job.is_releasing and not (is_other or job.declaration(scope) or publishes_documentation(job))


def _follows_image(job: JobSigns) -> bool:
    """Return whether a job or an earlier one pushes an image."""
    return bool(job.context.actions.publishes) or any(each.pushed_images for each in job.context.earlier_jobs.values())


def _is_handover(change: Change) -> bool:
    """Return whether a change with an unknown target passes a release to another system."""
    touch, job = change.touch, change.job
    if change.status not in {"unnamed", "unlikely", "question"} or job.is_elsewhere(touch.at):
        return False
    if touch.commits:
        return _is_release_commit(touch, job)
    is_request = touch.tool == "curl" and not job.clues(touch.at).is_possible and bool(list_credentials(touch, job))
    names = [touch.credential, *job.clues(touch.at).titles, *job.clues(touch.at).arguments, *job.names]
    return is_request and _follows_image(job) and any(map(names_deployment, names))


def _is_release_commit(touch: Touch, job: JobSigns) -> bool:
    """Return whether a job commits to another repository that probably describes a deployment, and no package."""
    commit = touch.commits[0]
    name = commit.repository.rpartition("/")[2]
    if not name or commit.new_branch or "$" in commit.branch or is_for_users(name):
        return False
    if _FOR_CHARTS.search(name):  # a chart for users gets a new version with each release
        return bool(touch.images) and "push" in job.causes
    if not (may_be_deployed(name) or _FOR_OPERATIONS.search(name)):
        return bool(touch.images) and "push" in job.causes
    names = [*job.clues(touch.at).titles, *job.names, *job.unexplained_pipeline_names]
    is_named = any(map(names_deployment, names)) and not job.is_for_documentation
    return bool(touch.images) or _follows_image(job) or is_named


def _mark_handover(change: Change) -> Change:
    if not change.touch.commits:
        change.job.context.actions.touches[change.number] = replace(change.touch, verb="deploy")
    return change._replace(status="handover")


def _record_unknown_handover(job: JobSigns, scope: Scope) -> range:
    """Replace the question about an unknown command by a deployment. Return the positions of the new changes."""
    actions = job.context.actions
    first, question = len(actions.touches), actions.unknown_lists.get("touches")
    steps = find_unread_steps(job, scope) if question is not None else []
    if question is None or all(step.effect.at != question.at for step in steps):
        return range(0)
    for step in [step for step in steps if _passes_release(step, job)][:1]:
        del actions.unknown_lists["touches"]
        actions.possible_changes = []
        secrets = [name for name in step.credentials if name in job.context.secrets]
        secrets = secrets or [login.secret for login in actions.logins][-1:]
        record_unread_steps([UnreadStep(step.effect, secrets or [""], True)], job)
    return range(first, len(actions.touches))


def _passes_release(step: UnreadStep, job: JobSigns) -> bool:
    """Return whether an unknown command is known to hand a release over, or is named like the deployment of a production
    job and receives a key for it."""
    effect, clues = step.effect, job.clues(step.effect.at)
    if clues.is_possible or job.is_elsewhere(effect.at) or not job.has_credentials or "/workflows/" in effect.command:
        return False
    secrets = job.context.secrets.intersection(step.credentials)
    has_key = any(map(may_deploy_with, secrets)) or any("KEY" in name for name in list_decryption_keys(secrets))
    is_named = names_deployment(effect.command) and is_production_deployment(job)
    return effect.runs == "deployment" or (is_named and has_key)
