"""Limit the doubt about a job that shows no sign of a production deployment, beside jobs that do deploy there.

Such a job gets one question, which is a gap of the kind `job.touches.production`. Only the controls that name this
field become unknown for it.
"""

from __future__ import annotations

from typing import NamedTuple

from auditor.analysis.production.access import is_for_infrastructure
from auditor.analysis.production.purposes import names_deployment, names_maintenance, stages_of_secret
from auditor.analysis.production.signs import JobSigns, Question
from auditor.analysis.steps.context import UnknownList
from auditor.model.place import At


class ProductionJobs(NamedTuple):
    """The jobs of a repository that change production."""

    credentials: set[str]
    pipelines: set[str]


def is_side_question(job: JobSigns, places: list[At], production: ProductionJobs) -> bool:
    """Return whether nothing connects the commands at `places` with production: no credential, and no name. A name
    such as `deploy` does not count if only pull requests start the job, because they deploy previews."""
    context = job.context
    credentials = {*context.secrets, *(login.cloud.role for login in context.actions.logins if login.cloud)}
    if not credentials.isdisjoint(production.credentials) or job.has_own_runner:
        return False
    if any(stages_of_secret(name) == {"production"} for name in credentials):
        return False
    if job.is_releasing and any(map(is_for_infrastructure, context.secrets)):
        return False
    if any(job.find_stage(at) == "production" for at in places):
        return False
    texts = [text for at in places for text in (*job.clues(at).titles, *job.clues(at).arguments)]
    texts += [effect.command.rpartition("/")[2] for effect in context.actions.unknown_effects if effect.at in places]
    is_explained = job.has_deploying_neighbor or job.pipeline in production.pipelines
    texts += [*job.purpose_names, *(() if is_explained else job.pipeline_names)]
    is_named = any(names_deployment(text) or names_maintenance(text) for text in texts)
    return not job.has_gate and (job.is_for_requests or not is_named)


def record_side_question(job: JobSigns, question: Question) -> None:
    """Record the only question about a job."""
    job.context.actions.unknown_lists.setdefault(
        "touches.production", UnknownList(question.reason, question.at, question.hint)
    )


def limit_unread_steps(job: JobSigns, production: ProductionJobs) -> None:
    """Replace the unknown changes of a job by one question, if its unknown commands are a side question."""
    actions = job.context.actions
    unknown = actions.unknown_lists.get("touches")
    if unknown is None or unknown.at not in job.doubted:
        return
    if is_side_question(job, job.doubted, production):
        actions.unknown_lists["touches.production"] = actions.unknown_lists.pop("touches")
