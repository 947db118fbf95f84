"""The JSON form of each record. Statistics (`metrics`) are left out."""

from datetime import datetime
from typing import Any

from tests.servers.gocdnext.clock import format_seconds, format_time
from tests.servers.gocdnext.definitions import plugin_image
from tests.servers.gocdnext.scheduler import frozen_environments
from tests.servers.gocdnext.state import (
    NOTIFICATIONS,
    Cron,
    Deployment,
    Event,
    Group,
    Job,
    Json,
    Pipeline,
    Project,
    Run,
    Secret,
    Stage,
    User,
)

AGENT_ID = "00000000-0000-4000-8000-00000000a9e7"


def optional(**values: Any) -> Json:
    """Return the values that are not empty, like `omitempty` in Go."""
    return {key: format_time(value) if isinstance(value, datetime) else value for key, value in values.items() if value}


def user(account: User) -> Json:
    return {
        "id": account.id,
        "email": account.email,
        "name": account.name,
        "provider": account.provider,
        "external_id": account.external_id,
        "role": account.role,
    } | optional(disabled_at=account.disabled_at, created_at=account.created_at, updated_at=account.updated_at)


def group(record: Group) -> Json:
    return {
        "id": record.id,
        "name": record.name,
        "description": "",
        "member_count": len(record.members),
        "created_by": record.created_by.id,
        "created_at": format_seconds(record.created_at),
        "updated_at": format_seconds(record.created_at),
    }


def member(account: User, added_at: datetime) -> Json:
    shown = {"user_id": account.id, "email": account.email, "name": account.name, "role": account.role}
    return shown | {"added_at": format_seconds(added_at)}


def event(record: Event) -> Json:
    actor = {"actor_id": record.actor.id, "actor_email": record.actor.email} if record.actor else {}
    return {
        "id": record.id,
        **actor,
        "action": record.action,
        "target_type": record.target_type,
        "target_id": record.target_id,
        "metadata": record.metadata,
        "at": format_time(record.at),
    }


def secret(record: Secret) -> Json:
    return optional(name=record.name, source="db", created_at=record.created_at, updated_at=record.updated_at)


def cron(record: Cron, owner: Project) -> Json:
    return {
        "id": record.id,
        "project_id": owner.id,
        "name": record.name,
        "expression": record.expression,
        "pipeline_ids": [pipeline.id for pipeline in record.pipelines],
        "enabled": record.enabled,
    } | optional(
        last_fired_at=record.last_fired_at,
        created_by=record.created_by.id,
        created_at=record.created_at,
        updated_at=record.updated_at,
    )


def deployment(record: Deployment) -> Json:
    """The scheduler leaves `deployed_by` empty, so the key is absent."""
    return {
        "id": record.id,
        **optional(run_id=record.job and record.job.run.id),
        "attempt": record.attempt,
        "version": record.version,
        "status": record.status,
        "is_rollback": record.is_rollback,
    } | optional(created_at=record.created_at, finished_at=record.finished_at)


def environment(owner: Project, name: str, privileged: bool) -> Json:
    """A frozen name without deployments has no ID. Only maintainers and administrators get who froze it and why."""
    record, freeze = owner.environments.get(name), owner.freezes.get(name)
    shown: Json = {"name": name, "has_environment_row": bool(record), "total_deploys": 0, "frozen": bool(freeze)}
    if record:
        shown |= optional(id=record.id, created_at=record.created_at, updated_at=record.deployments[-1].created_at)
        shown["total_deploys"] = len(record.deployments)
    if freeze:
        shown |= optional(frozen_at=freeze.at)
        shown |= optional(frozen_by=freeze.by.email, freeze_reason=freeze.reason) if privileged else {}
    return shown | {"current": deployment(record.current) if record and record.current else None}


def run_summary(run: Run) -> Json:
    return {
        "id": run.id,
        "pipeline_id": run.pipeline.id,
        "pipeline_name": run.pipeline.name,
        "counter": run.counter,
        "cause": run.cause,
        "status": run.status,
        "has_services": False,
        "service_names": [],
    } | optional(
        queue_reason=run.queue_reason,
        created_at=run.created_at,
        started_at=run.started_at,
        finished_at=run.finished_at,
        triggered_by=run.triggered_by,
    )


def listed_run(run: Run) -> Json:
    owner = run.pipeline.project
    return run_summary(run) | {"project_id": owner.id, "project_slug": owner.slug, "project_name": owner.name}


def run_detail(run: Run) -> Json:
    return run_summary(run) | {
        "project_slug": run.pipeline.project.slug,
        "check_reporting_mode": "both",
        "cause_detail": run.cause_detail,
        "revisions": {run.pipeline.material_id: {"branch": run.branch, "revision": run.revision}},
        "stages": [_stage(stage, [_job(job) for job in stage.jobs]) for stage in run.stages],
    }


def listed_project(record: Project, runs: list[Run]) -> Json:
    """`runs` are the runs of the project, newest first."""
    top = []
    for pipeline in list(record.pipelines.values())[:3]:
        top.append({"id": pipeline.id, "name": pipeline.name, "definition_stages": pipeline.definition["stages"]})
        if run := _latest(pipeline, runs):
            top[-1] |= optional(latest_run_status=run.status, latest_run_at=run.created_at)
            top[-1] |= {"latest_run_stages": _stage_summaries(run)}
    status = runs[0].status.replace("failed", "failing") if runs else "never_run"
    shown = {"run_count": len(runs), "provider": "github", "status": status}
    return _project(record, runs) | shown | optional(top_pipelines=top, latest_run_meta=runs and _run_meta(runs[0]))


def project_detail(record: Project, runs: list[Run], limit: int) -> Json:
    """`project.run_count` is always 0 here, and `project.status` is always empty."""
    pipelines = sorted(record.pipelines.values(), key=lambda pipeline: pipeline.name)
    source = {"id": record.source_id, "provider": "github", "url": record.url, "default_branch": record.default_branch}
    edges = [
        {
            "from_pipeline": material["upstream"]["pipeline"],
            "to_pipeline": pipeline.name,
            "stage": material["upstream"]["stage"],
            "status": material["upstream"].get("status", "success"),
        }
        for pipeline in pipelines
        for material in pipeline.definition.get("materials") or ()
        if "upstream" in material
    ]
    return {
        "project": _project(record, runs) | {"run_count": 0, "status": ""},
        "scm_source": source,
        "pipelines": [_pipeline(pipeline, _latest(pipeline, runs)) for pipeline in pipelines],
        **optional(edges=edges),
        "runs": [run_summary(run) for run in runs[:limit]],
    }


def _project(record: Project, runs: list[Run]) -> Json:
    shown = {"id": record.id, "slug": record.slug, "name": record.name, "config_path": record.config_path}
    times = optional(
        created_at=record.created_at, updated_at=record.updated_at, latest_run_at=runs and runs[0].created_at
    )
    return shown | times | {"pipeline_count": len(record.pipelines), "labels": []}


def _pipeline(pipeline: Pipeline, run: Run | None) -> Json:
    shown = {
        "id": pipeline.id,
        "name": pipeline.name,
        "definition_version": pipeline.version,
        "updated_at": format_time(pipeline.updated_at),
        "definition_stages": pipeline.definition["stages"],
        "definition_jobs": [
            optional(name=name, stage=job["stage"], approval_gate="approval" in job)
            for name, job in pipeline.definition["jobs"].items()
        ],
    }
    if run:
        shown |= {"latest_run": run_summary(run), "latest_run_stages": _stage_summaries(run)}
        shown |= {"latest_run_meta": _run_meta(run)}
    return shown


def _latest(pipeline: Pipeline, runs: list[Run]) -> Run | None:
    return next((run for run in runs if run.pipeline is pipeline), None)


def _run_meta(run: Run) -> Json:
    shown = {"revision": run.revision, "branch": run.branch, "triggered_by": run.triggered_by, "cause": run.cause}
    return shown | optional(pr_number=run.cause_detail.get("pr_number"))


def _progress(record: Stage | Job) -> Json:
    times = optional(started_at=record.started_at, finished_at=record.finished_at)
    return {"id": record.id, "name": record.name, "status": record.status} | times


def _stage(stage: Stage, jobs: list[Json]) -> Json:
    return _progress(stage) | {"ordinal": stage.ordinal, "jobs": jobs}


def _stage_summaries(run: Run) -> list[Json]:
    return [_stage(stage, [_progress(job) for job in stage.jobs]) for stage in run.stages]


def _job(job: Job) -> Json:
    """All jobs have `approval_required`. A gate shows neither its groups nor its votes."""
    shown = _progress(job) | {"stage_run_id": job.stage.id, "attempt": job.attempt, "approval_required": job.required}
    shown |= optional(image=job.definition.get("image"), agent_id=job.started_at and AGENT_ID, error=job.error)
    if job.exit_code is not None:
        shown["exit_code"] = job.exit_code
    if job.stage.name == NOTIFICATIONS:
        uses = job.definition["uses"]
        shown |= {"image": plugin_image(uses), "notify_on": job.definition["on"], "notify_uses": uses}
    if job.is_gate:
        frozen = frozen_environments(job) if job.status == "awaiting_approval" else []
        shown |= optional(
            approval_gate=True,
            approvers=job.definition["approval"].get("approvers"),
            approval_description=job.definition["approval"].get("description"),
            approval_quorum_label=job.quorum_label,
            awaiting_since=job.awaiting_since,
            decided_by=job.decided_by,
            decided_at=job.decided_at,
            decision=job.decision,
            held_by_freeze=bool(frozen),
            frozen_envs=frozen,
        )
    return shown
