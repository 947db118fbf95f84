"""How runs proceed on the fake server: jobs, votes, job reruns and deployments."""

import re
from collections.abc import Collection

from tests.servers.gocdnext.accounts import SERVICE_ACCOUNT
from tests.servers.gocdnext.runs import Runs
from tests.servers.gocdnext.state import (
    ACTIVE,
    NOTIFICATIONS,
    Deployment,
    Environment,
    Job,
    Json,
    Project,
    Refused,
    Run,
    Stage,
    User,
)

JOB_SECONDS = 20


class Scheduler(Runs):
    """Jobs run only in `run_jobs`. As `by`, None is an anonymous request while authentication is off."""

    def run_jobs(self, run: Run, fail: Collection[str] = (), hang: Collection[str] = (), until: str = "") -> Run:
        """Run jobs until the run finishes, or until a gate or a freeze holds it.

        The jobs in `fail` fail. The jobs in `hang` start and stay `running` until `finish_job`. The job `until` stays
        queued.
        """
        while job := self._next_job(run, until):
            statuses = {run.job(name).status for name in job.definition.get("needs", ())}
            if job.stage.name == NOTIFICATIONS and not _should_notify(job):
                self._finish(job, "skipped")
            elif "failed" in statuses:
                job.error = "needs unmet"
                self._finish(job, "failed")
            elif statuses - {"success"}:
                self._finish(job, "skipped")
            else:
                self._start(job)
                if job.name not in hang:
                    self.finish_job(job, failed=job.name in fail)
        return run

    def finish_job(self, job: Job, failed: bool = False) -> None:
        """End a running job."""
        self.clock.advance(seconds=JOB_SECONDS)
        job.exit_code = int(failed)
        self._finish(job, "failed" if failed else "success")
        if "deploy" in job.definition:
            for deployment in job.run.pipeline.project.environments[job.environment].deployments:
                if deployment.job is job and deployment.status == "in_progress":
                    deployment.status, deployment.finished_at = job.status, job.finished_at

    def vote(self, gate: Job, by: User | None) -> None:
        """Approve a gate. Each account counts once, but each accepted request is logged."""
        self._check_voter(gate, by)
        if frozen := frozen_environments(gate):
            raise Refused(409, f"cannot approve: environment is frozen: {', '.join(frozen)}")
        if by:
            gate.votes.add(by)
        if by and len(gate.votes) < gate.required:
            self.clock.tick()
            self.record(by, "approval.approve", "job_run", gate.id, _describe_progress(gate.run, None))
        else:
            self._decide(gate, by, "approved", "success", "approval.approve")

    def reject(self, gate: Job, by: User | None) -> None:
        """Reject a gate. One rejection fails it."""
        self._check_voter(gate, by)
        self._decide(gate, by, "rejected", "failed", "approval.reject")

    def rerun_job(self, job: Job, by: User | None) -> Run:
        """Queue a finished job again in the same run. A freeze does not reject the request, but holds the job."""
        self._requeue(job, by, is_rollback=False)
        self.record(by, "job.rerun", "job_run", job.id, {"run_id": job.run.id, "attempt": job.attempt})
        return job.run

    def rollback(self, deployment: Deployment, by: User | None) -> Run:
        """Queue the job of an earlier deployment again, without a new vote."""
        if deployment.status != "success":
            raise Refused(422, "deployment was not successful")
        return self._deploy_again(deployment, by, "deploy.rollback", {"to_revision_id": deployment.id})

    def redeploy(self, environment: str, by: User | None, project: Project | None = None) -> Run:
        """Queue the job of the current deployment again, without a new vote."""
        current = (project or self.project).environments[environment].current
        if current is None:
            raise Refused(422, "environment has no current deployment")
        return self._deploy_again(current, by, "deploy.redeploy", {})

    def _deploy_again(self, deployment: Deployment, by: User | None, action: str, metadata: Json) -> Run:
        job, environment = deployment.job, deployment.environment
        if job is None:
            raise Refused(422, "run was deleted")
        if environment.name in environment.project.freezes:
            raise Refused(409, "environment is frozen")
        self._requeue(job, by, is_rollback=action == "deploy.rollback")
        metadata |= {"slug": environment.project.slug, "rerun_job_run_id": job.id}
        self.record(by, action, "environment", environment.id, metadata)
        return job.run

    def _requeue(self, job: Job, by: User | None, is_rollback: bool) -> None:
        """Reset a job, and revive what was canceled in later stages. Approved and rejected gates stay decided."""
        self.authorize(by, "maintainer")
        if job.is_gate:
            raise Refused(409, "cannot rerun an approval gate")
        if job.status in ACTIVE:
            raise Refused(409, "job is still active")
        now = self.clock.tick()
        _reset(job)
        job.attempt, job.is_rollback = job.attempt + 1, is_rollback
        reopened: tuple[Stage, Run] = (job.stage, job.run)
        for record in reopened:
            if record.status not in ACTIVE:
                record.status, record.finished_at = "running", None
        for stage in job.run.stages[job.stage.ordinal + 1 :]:
            for later in [later for later in stage.jobs if later.status == "canceled"]:
                _reset(later)
                if later.is_gate:
                    later.status, later.awaiting_since, later.votes = "awaiting_approval", now, set()
            if stage.status == "canceled" and any(later.status in ACTIVE for later in stage.jobs):
                stage.status, stage.started_at, stage.finished_at = "queued", None, None

    def _check_voter(self, gate: Job, by: User | None) -> None:
        self.authorize(by, "maintainer")
        if gate.status != "awaiting_approval":
            raise Refused(409, "gate already decided")
        approval = gate.definition["approval"]
        approvers, groups = approval.get("approvers") or (), approval.get("approver_groups") or ()
        listed = by is not None and ((by.name or by.email) in approvers or by.email in approvers)
        member = any(by in self.groups[name].members for name in groups if name in self.groups)
        if (approvers or groups) and not (listed or member):
            raise Refused(403, "user not in approvers list")
        if by and by.provider == SERVICE_ACCOUNT:
            raise Refused(500, "internal error")

    def _decide(self, gate: Job, by: User | None, decision: str, status: str, action: str) -> None:
        self._finish(gate, status)
        gate.decision, gate.decided_at = decision, gate.finished_at
        gate.decided_by = (by.name or by.email) if by else ""
        stage = None if gate.stage.status in ACTIVE else gate.stage
        self.record(by, action, "job_run", gate.id, _describe_progress(gate.run, stage))

    def _next_job(self, run: Run, until: str) -> Job | None:
        """Return a queued job of the first unfinished stage that waits for nothing."""
        run.queue_reason = ""
        for job in next((stage.jobs for stage in run.stages if stage.status in ACTIVE), ()):
            waits = any(run.job(name).status in ACTIVE for name in job.definition.get("needs", ()))
            if job.status != "queued" or job.name == until or waits:
                continue
            if job.environment not in run.pipeline.project.freezes:
                return job
            run.queue_reason = f"frozen-deploy:{job.environment}"
        return None

    def _start(self, job: Job) -> None:
        now = self.clock.tick()
        started: tuple[Job, Stage, Run] = (job, job.stage, job.run)
        for record in started:
            record.status, record.started_at = "running", record.started_at or now
        if "deploy" in job.definition:
            project, name = job.run.pipeline.project, job.environment
            environment = project.environments.setdefault(name, Environment(self.new_id(), name, project, now))
            environment.deployments.append(
                Deployment(self.new_id(), environment, job, job.attempt, _version(job), job.is_rollback, now)
            )

    def _finish(self, job: Job, status: str) -> None:
        """End a job, then its stage and its run if nothing else is active. A failed stage cancels what is queued."""
        now = self.clock.tick()
        job.status, job.finished_at = status, now
        stage, run = job.stage, job.run
        if stage.status not in ACTIVE or any(other.status in ACTIVE for other in stage.jobs):
            return
        stage.status, stage.finished_at = _outcome(stage.jobs), now
        if stage.status == "failed":
            for other in [other for other in run.stages if other.name != NOTIFICATIONS]:
                records: tuple[Stage | Job, ...] = (other, *other.jobs)
                for record in records:
                    if record.status in ("queued", "awaiting_approval"):
                        record.status, record.finished_at = "canceled", now
        if not any(other.status in ACTIVE for other in run.stages):
            run.status, run.finished_at = _outcome(run.jobs), now


def frozen_environments(gate: Job) -> list[str]:
    """Return the frozen environments of the jobs for which this gate is a nearest gate."""
    jobs = gate.run.jobs
    later_gates = [job for job in jobs if job.is_gate and _precedes(gate, job)]
    governed = {
        job.environment
        for job in jobs
        if job.environment and _precedes(gate, job) and not any(_precedes(later, job) for later in later_gates)
    }
    return sorted(governed & gate.run.pipeline.project.freezes.keys())


def _precedes(first: Job, second: Job) -> bool:
    needed = [second.run.job(name) for name in second.definition.get("needs", ())]
    return first.stage.ordinal < second.stage.ordinal or any(job is first or _precedes(first, job) for job in needed)


def _reset(job: Job) -> None:
    job.status, job.started_at, job.finished_at, job.exit_code, job.error = "queued", None, None, None, ""


def _outcome(jobs: list[Job]) -> str:
    statuses = {job.status for job in jobs if job.stage.name != NOTIFICATIONS}
    return next((status for status in ("failed", "canceled") if status in statuses), "success")


def _should_notify(job: Job) -> bool:
    return job.definition["on"] in ("always", _outcome(job.run.jobs).replace("failed", "failure"))


def _describe_progress(run: Run, completed: Stage | None) -> Json:
    """Return the metadata of a vote. `completed` is the stage that the vote completed."""
    finished = run.status not in ACTIVE
    return {
        "run_id": run.id,
        "run_status": run.status if finished else "",
        "stage_status": completed.status if completed else "",
        "run_completed": finished,
        "stage_completed": completed is not None,
    }


def _version(job: Job) -> str:
    """Return the deployed version. An output without a value in `Run.outputs` is the short commit."""
    run = job.run
    short = run.revision[:8]
    values = {"CI_COMMIT_SHA": run.revision, "CI_BRANCH": run.branch, "CI_RUN_COUNTER": str(run.counter)} | run.outputs
    template = job.definition["deploy"].get("version") or short
    return re.sub(r"\$\{\{\s*(?:\S+\.)?([\w-]+)\s*\}\}", lambda match: values.get(match[1], short), template)
