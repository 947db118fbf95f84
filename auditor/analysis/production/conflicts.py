"""Record a question for a job that does not count as production, although one of its commands points there."""

from __future__ import annotations

from collections.abc import Sequence

from auditor.analysis.production.changes import has_declared_targets, is_deployment
from auditor.analysis.production.questions import record_possible_change, record_question
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.purposes import (
    names_backup,
    names_other_work,
    names_test,
    stages_of_arguments,
    stages_of_name,
    stages_of_secret,
)
from auditor.analysis.vocabulary.secrets import may_deploy_with, names_database_login
from auditor.analysis.vocabulary.stages import mentions_production
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.readers.text.regex import compile_lazily

_BUILD_MODE = compile_lazily(r"^--prod|\.env\.prod|\$")
"""Words that name production in other stages too, or whose value is unknown."""
_BUILD_OPTION = compile_lazily(r"--build-target")
_ANGULAR_OPTION = compile_lazily(r"--build-target|--configuration")
_SCRIPT = compile_lazily(r"\.(?:[cm]?[jt]s|php|py|rb|sh)(?: |$)")


def ask_about_conflicts(jobs: Sequence[JobSigns], scope: Scope) -> None:
    """Record a question for each job that deploys to production from another environment, or runs a task with the
    credential of a production database. Declared targets do not show which database a secret belongs to."""
    for job in jobs:
        actions = job.context.actions
        if not (actions.touches or actions.unknown_effects or job.context.environment):
            continue
        changes = [touch for touch in actions.touches if touch.verb != "observe"]
        is_asked = job.question or not actions.unknown_lists.keys().isdisjoint({"touches", "touches.production"})
        if is_asked or job.declaration(scope) or any(on_production(touch, scope) for touch in changes):
            continue
        if stages_of_name(job.context.environment) == {"other"}:
            if not has_declared_targets(scope):
                _ask_about_arguments(job, changes)
        elif not (changes or actions.has_services) and _is_task(job):
            _ask_about_database(job)


def _is_task(job: JobSigns) -> bool:
    return {"manual", "schedule"} >= set(job.causes) or _is_for_other_events(job)


def _is_for_other_events(job: JobSigns) -> bool:
    """Return whether only events such as a comment or a label on an issue start a job."""
    return not job.is_releasing and {"call", "pull_request", "schedule"}.isdisjoint(job.causes)


def _ask_about_arguments(job: JobSigns, changes: list[Touch]) -> None:
    for touch in changes:
        if not touch.commits and is_deployment(touch, job) and _names_only_production(touch, job):
            reason = f"The job uses environment `{job.context.environment}`, but `{touch.tool}` names production."
            record_possible_change(job, touch, reason)
            return


def _names_only_production(touch: Touch, job: JobSigns) -> bool:
    """Return whether the literal arguments of a change name production and no other stage. A copy from production
    names both, and servers for staging also run Node.js in production mode."""
    arguments = job.clues(touch.at).arguments
    if "pm2" in arguments or "other" in stages_of_arguments([*arguments, touch.namespace or ""]):
        return False
    option = _ANGULAR_OPTION if touch.tool == "ng" else _BUILD_OPTION
    pairs = zip(["", *arguments], arguments, strict=False)
    others = (word for before, word in pairs if not (option.fullmatch(before) or option.match(word)))
    words = (word if word[:1] == "-" or mentions_production(word) else "" for word in others)
    return bool(stages_of_arguments("" if _BUILD_MODE.search(word) else word for word in words))


def _ask_about_database(job: JobSigns) -> None:
    for effect in reversed(job.context.actions.unknown_effects):
        for secret in sorted(job.clues(effect.at).credentials):
            is_for_database = names_database_login(secret) or "SERVICE_ROLE" in secret.upper()
            if is_for_database and may_deploy_with(secret) and _may_write(effect, secret, job):
                record_question(job, job.ask(f"{effect.message}, and the job receives {secret}", effect.at))
                return


def _may_write(effect: UnknownCommand, secret: str, job: JobSigns) -> bool:
    """Return whether a command may change the production database. A script such as `fetch.py` can store its results.
    A secret without a stage counts only for scheduled tasks and those for issues, if their names show no other work."""
    names = [effect.command, *job.clues(effect.at).titles, *job.telling_names]
    if "@" in effect.command.partition(" ")[0] or any(names_test(name) or names_backup(name) for name in names):
        return False
    if stages := stages_of_secret(secret):
        is_task = _SCRIPT.search(effect.command) is not None or not names_other_work(effect.command)
        return stages == {"production"} and is_task
    is_task = "schedule" in job.causes or _is_for_other_events(job)
    return is_task and not (job.is_elsewhere(effect.at) or any(map(names_other_work, names)))
