"""Facts about the pipelines on the server: how they differ from Git, and what starts them."""

from collections.abc import Iterator
from datetime import UTC
from functools import partial

from auditor.collectors import Yielded
from auditor.collectors.gocdnext.collecting import build_start
from auditor.collectors.gocdnext.server import drift, records
from auditor.collectors.gocdnext.server.definitions import Definition
from auditor.collectors.gocdnext.server.missing import Fields, Missing, Once
from auditor.collectors.gocdnext.server.projects import Project
from auditor.model.facts.ci_server import ServerPipeline
from auditor.model.facts.pipelines import Start
from auditor.model.ids import join_id
from auditor.model.record import Remark

MAX_RUNS = 20
"""Automatic runs that are listed for one pipeline."""
_STARTERS = {
    "webhook": "A push",
    "pull_request": "A pull request",
    "tag": "A tag",
    "upstream": "Another pipeline",
    "schedule": "A schedule",
    "cron": "A schedule",
    "poll": "Polling of the repository",
}


def pipeline_facts(project: Project, deployed: set[str]) -> Iterator[Yielded]:
    """Yield each pipeline of the server or the default branch. `deployed`: the pipelines with a deployment to production
    in the audit period."""
    path, page = project.path("crons"), project.path("crons")
    schedules = Once(lambda: project.api.entries(path, "crons", records.Schedule, page=page))
    for name, entry in project.pipelines.items():
        fields = Fields("server_pipeline", join_id(project.repository.name, name))
        production = name in deployed or fields.read("production", partial(_is_production, project, name))
        fact = ServerPipeline(
            at=entry.location,
            origin="live",
            name=name,
            production=production,
            differences=fields.read("differences", partial(_differences, project, name)),
            starts=fields.read("starts", partial(_starts, project, name)),
            schedules=fields.read("schedules", partial(_schedules, schedules, entry)) if production else [],
            automatic_runs=fields.read("automatic_runs", partial(_automatic_runs, project, name)) if production else [],
        )
        yield from fields.gaps
        yield fields.identity, fact
    for name, definition in project.repository.pipelines().items():
        if name not in project.pipelines:
            fields = Fields("server_pipeline", join_id(project.repository.name, name))
            differences = fields.read("differences", partial(_missing_on_server, project, definition))
            yield from fields.gaps
            yield (
                fields.identity,
                ServerPipeline(
                    at=project.location, origin="live", name=name, production=False, differences=differences
                ),
            )


def _is_production(project: Project, name: str) -> bool:
    """Return whether a pipeline changes production. Git provides the parts that the YAML of the server lacks."""
    server = project.definition(name)
    if server.production_jobs:
        return True
    git = project.repository.pipelines().get(name)
    if git is not None and git.incomplete_on_server.intersection(git.production_jobs):
        return True
    if unread := project.unread_jobs(name):
        reason = f"It is unknown whether job `{unread[0]}` of pipeline `{name}` changes production."
        hint = "Add `deploy:` with its environment to each job that deploys."
        raise Missing(reason, hint, server.document.source, code="pipeline.unknown-job", values=(unread[0], name))
    return False


def _differences(project: Project, name: str) -> list[Remark]:
    server, git = project.definition(name), project.repository.pipelines().get(name)
    found = (
        drift.only_on_server(server) if git is None else drift.compare(server, git, project.repository.default_branch)
    )
    if found:
        project.require_current_checkout()
    return found


def _missing_on_server(project: Project, git: Definition) -> list[Remark]:
    project.require_current_checkout()
    return drift.only_in_git(git, project.location)


def _starts(project: Project, name: str) -> list[Start]:
    definition = project.definition(name)
    return [build_start(start, definition.locate) for start in definition.pipeline.starts]


def _schedules(schedules: Once[list[records.Schedule]], pipeline: records.ProjectPipeline) -> list[Remark]:
    return [
        Remark(message=f"`{schedule.name}` ({schedule.expression})", at=schedule.location)
        for schedule in schedules()
        if schedule.enabled and pipeline.id in (schedule.pipeline_ids or [pipeline.id])
    ]


def _automatic_runs(project: Project, name: str) -> list[Remark]:
    """Return the first automatic runs. The last sentence counts the others."""
    runs = [
        run
        for run in reversed(project.recent_runs())
        if run.pipeline_name == name and run.cause != "manual" and project.is_in_period(run.created_at)
    ]
    remarks = [
        Remark(
            message=f"{_STARTERS.get(run.cause, f'Event `{run.cause}`')} started run {run.counter} of pipeline "
            f"`{name}` on {run.created_at.astimezone(UTC):%Y-%m-%d}, without a decision by a person.",
            at=run.location,
        )
        for run in runs[:MAX_RUNS]
    ]
    if len(runs) > MAX_RUNS:
        message = f"In total, {len(runs)} runs of pipeline `{name}` started automatically in the audit period."
        remarks.append(Remark(message=message, at=runs[-1].location))
    return remarks
