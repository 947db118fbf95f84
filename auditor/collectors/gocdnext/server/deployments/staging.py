"""Find the staging evidence of a deployment, and the approvals that were given before it existed."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.collectors.gocdnext.server.definitions import POLICY_PREFIX
from auditor.collectors.gocdnext.server.deployments.approvals import Vote
from auditor.collectors.gocdnext.server.deployments.attempts import read_attempts
from auditor.collectors.gocdnext.server.deployments.finding import Finder, PastDeployment, RunContext
from auditor.collectors.gocdnext.server.deployments.texts import time_of_day
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.records import Attempt, JobRun
from auditor.model.record import Remark

MAX_CANDIDATES = 5
"""Staging deployments of one version whose runs are read."""


class _Evidence(Struct, frozen=True):
    """A job or deployment that approvers should wait for."""

    name: str
    finished: datetime | None
    """None if it did not succeed."""
    is_overwritten: bool = False
    """Whether it ran again after the deployment, so that its first result is lost."""


class Staging:
    """The successful deployments of a project to staging. All methods raise Missing."""

    def __init__(self, finder: Finder) -> None:
        self._finder, self._server = finder, finder.project.server
        self._by_version = Once(self._read)

    def _read(self) -> dict[str, list[tuple[str, Attempt]]]:
        by_version: dict[str, list[tuple[str, Attempt]]] = defaultdict(list)
        for environment in self._finder.environments():
            if matches_any(self._server.context.scope.stage.environments, environment.name):
                for attempt in read_attempts(self._finder.project, environment).attempts:
                    by_version[attempt.version].append((environment.name, attempt))
        return by_version

    def _candidates(self, deployment: PastDeployment) -> list[tuple[str, Attempt]]:
        version = deployment.attempt.version if deployment.attempt is not None else ""
        attempts = self._by_version().get(version, []) if version else []
        return sorted(attempts, key=lambda pair: (pair[1].status != "success", pair[1].created_at))[:MAX_CANDIDATES]

    def release_of(self, deployment: PastDeployment) -> RunContext | None:
        """Return the run that first deployed the same version to staging. None if there is none, or if it is unread."""
        try:
            attempt = next((entry for _, entry in self._candidates(deployment) if entry.status == "success"), None)
            return None if attempt is None else self._finder.context_of(attempt.run_id)()
        except Missing:
            return None

    def early_approvals(self, deployment: PastDeployment, votes: list[Vote]) -> list[Remark]:
        """Return the approvals that were given before the evidence existed."""
        last_gate = max(vote.gate.job.stage for vote in votes)
        early, doubt = [], None
        for vote in votes:
            try:
                evidence = self._find_pending(vote, deployment, is_last=vote.gate.job.stage == last_gate)
            except Missing as error:
                doubt = doubt or error
                continue
            if evidence is not None:
                early.append(Remark(message=self._describe(vote, evidence), at=vote.location))
        if doubt is not None and not early:
            raise doubt
        return early

    def _find_pending(self, vote: Vote, deployment: PastDeployment, *, is_last: bool) -> _Evidence | None:
        """Return evidence that did not exist at the time of an approval. Only the last gate waits for staging: an earlier
        one can be the gate of staging itself."""
        own = list(_jobs_before(vote.gate.job, deployment))
        pending = [evidence for evidence in own if _is_pending(evidence, vote)]
        if is_last and all(evidence.is_overwritten for evidence in pending):
            releases = [list(self._release_evidence(*pair, deployment)) for pair in self._candidates(deployment)]
            missed = [[evidence for evidence in release if _is_pending(evidence, vote)] for release in releases]
            pending += missed[0] if missed and all(missed) else []
            if not own and not releases:
                raise Missing(
                    f"No staging evidence was found: no job runs before `{vote.gate.job.name}`, and gocdnext lists no "
                    "deployment of this version to staging.",
                    "Use the same `deploy.version` for staging and production, or check staging in a job before the gate.",
                    vote.gate.job.location.source,
                    code="deployment.no-staging",
                    values=(vote.gate.job.name,),
                )
        certain = [evidence for evidence in pending if not evidence.is_overwritten]
        if pending and not certain:
            reason = f"gocdnext ran {pending[0].name} again after the deployment, so its first result is lost."
            raise Missing(reason, code="deployment.repeated-staging", values=(pending[0].name,))
        return certain[-1] if certain else None

    def _release_evidence(self, environment: str, attempt: Attempt, deployment: PastDeployment) -> Iterator[_Evidence]:
        """Yield a deployment to staging, and the smoke tests after it."""
        finished = attempt.finished_at if attempt.status == "success" else None
        yield _Evidence(f"the deployment to `{environment}`", finished)
        if attempt.run_id in {None, deployment.run_id}:
            return
        context = self._finder.context_of(attempt.run_id)()
        tests = {
            name
            for definition in context.definitions[:1]
            for deploying in definition.pipeline.jobs
            if definition.marked_environment(deploying) == environment
            for name, job in definition.jobs.items()
            if job.smokes and definition.order.precedes(deploying, name) and not definition.follows_production(name)
        }
        yield from (_job_evidence(job, deployment) for job in context.run.jobs if job.name in tests)

    def _describe(self, vote: Vote, evidence: _Evidence) -> str:
        approved = f"{self._server.people().person(vote.account)} approved at {time_of_day(vote.when, vote.when)}"
        if evidence.finished is None:
            return f"{approved}, although {evidence.name} had not succeeded"
        return f"{approved}, before {evidence.name} finished at {time_of_day(evidence.finished, vote.when)}"


def _jobs_before(gate: JobRun, deployment: PastDeployment) -> Iterator[_Evidence]:
    """Yield the jobs that precede a gate in its run. gocdnext accepts approvals before they have finished."""
    context = deployment.context()
    for job in context.run.jobs:
        is_needed = any(definition.order.needs(gate.name, job.name) for definition in context.definitions)
        is_evidence = not job.approval_gate and job.status != "skipped" and not job.name.startswith(POLICY_PREFIX)
        if is_evidence and (job.stage < gate.stage or is_needed):
            yield _job_evidence(job, deployment)


def _job_evidence(job: JobRun, deployment: PastDeployment) -> _Evidence:
    is_overwritten = job.attempt > 0 and (job.started_at is None or job.started_at > deployment.when)
    return _Evidence(f"job `{job.name}`", job.finished_at if job.status == "success" else None, is_overwritten)


def _is_pending(evidence: _Evidence, vote: Vote) -> bool:
    return evidence.finished is None or evidence.finished > vote.when
