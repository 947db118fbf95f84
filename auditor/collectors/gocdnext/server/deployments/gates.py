"""Determine which approval gates a deployment passed, and which gates of Git it did not."""

import re
from datetime import datetime

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.scope.services import get_process
from auditor.collectors.gocdnext.pipeline import Approval
from auditor.collectors.gocdnext.server import records
from auditor.collectors.gocdnext.server.deployments.finding import PastDeployment, RunContext
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import JobRun, Run
from auditor.model.facts.deployments import GateBypass
from auditor.model.record import Remark
from auditor.readers.git.history import FETCH_HISTORY
from auditor.readers.http.errors import RequestError

_PULL_REQUEST = re.compile(r"https?://[^/]+/([\w.-]+/[\w.-]+)/pull/\d+")
_CHECK_HINT = "Check the timeline of the pull request, and record the result as a waiver."


class PassedGate(Struct, frozen=True):
    """A gate that was approved before the deployment."""

    job: JobRun
    armed: datetime
    """When it last started to wait. Earlier approvals were dropped."""
    decided: datetime
    required: int
    """The approvals that Git required."""
    approval: Approval | None
    """Who may approve. None if no definition contains the gate."""
    label: str = ""
    """The label with which the server reduced the required approvals."""
    label_set: bool | Missing = True
    """Whether the pull request had this label when the gate was approved, or why this is unknown."""


class Passage(Struct):
    """How a deployment passed the gates of its run."""

    gates: list[PassedGate] = []
    bypass: GateBypass = ""
    details: list[Remark] = []

    def add_bypass(self, bypass: GateBypass, detail: Remark) -> None:
        """Record a way around a gate. The first one names the bypass."""
        self.bypass = self.bypass or bypass
        if all(detail.message != other.message for other in self.details):
            self.details.append(detail)


def find_passage(deployment: PastDeployment, project: Project) -> Passage:
    """Return how the first deployment of a run passed its gates. Raises Missing."""
    context, passage = deployment.context(), Passage()
    for job, started in _deploying_jobs(deployment, context) or [(None, deployment.when)]:
        _check_job(job, started, deployment, project, passage)
    return passage


def _deploying_jobs(deployment: PastDeployment, context: RunContext) -> list[tuple[JobRun | None, datetime]]:
    """Return the jobs of the deployment, each with the time when it first started, as far as that is known."""
    deploying = context.deploying_jobs()
    jobs: list[tuple[JobRun | None, datetime]] = []
    for job in context.run.jobs:
        is_marked = any(definition.marked_environment(job.name) for definition in context.definitions)
        is_elsewhere = (
            deployment.attempt is not None and is_marked and deploying.get(job.name) != deployment.environment
        )
        if job.name not in deploying or is_elsewhere:
            continue
        if job.attempt and is_marked and deployment.attempt is not None:
            jobs.append((job, deployment.times[-1]))
        elif job.started_at is not None:
            jobs.append((job, job.started_at))
    return jobs


def _check_job(
    job: JobRun | None, started: datetime, deployment: PastDeployment, project: Project, out: Passage
) -> None:
    """Add the gates of one job. `job` is None if no definition contains the job that deployed."""
    context = deployment.context()
    expected = _expected_gates(job, deployment)
    in_run = {gate.name: gate for gate in context.run.jobs if gate.approval_gate}
    earlier = [gate for gate in in_run.values() if gate.name in expected or _precedes(gate, job, context)]
    is_approved = False
    for gate in earlier:
        if gate.decision == "approved" and gate.decided_at is not None and gate.decided_at <= started:
            is_approved = True
            if all(passed.job is not gate for passed in out.gates):
                out.gates.append(_passed_gate(gate, gate.decided_at, expected, context, project))
        elif gate.decision == "rejected":
            out.add_bypass("rejected", Remark(message=f"started although `{gate.name}` was rejected", at=gate.location))
        elif job is not None:
            message = f"started before approval gate `{gate.name}` was approved"
            out.add_bypass("unapproved", Remark(message=message, at=gate.location))
    at = deployment.location if job is None else job.location
    removed = sorted(expected.keys() - in_run.keys())
    if removed and len(earlier) < len(expected):  # otherwise it was renamed, and Git's requirement applies to the other
        if earlier:
            require_history(context)
        message = f"started without approval gate `{removed[0]}`, which the pipeline file in Git required"
        out.add_bypass("unapproved", Remark(message=message, at=at))
    elif not is_approved and not out.bypass:
        if get_process(project.server.context.scope, project.repository.name) == "gated":
            _check_deploy_target(deployment, project)
        out.add_bypass("unapproved", Remark(message="started without an approval gate", at=at))


def _expected_gates(job: JobRun | None, deployment: PastDeployment) -> dict[str, Approval]:
    """Return the gates that Git defines before a job. For a job that Git lacks, those before the other deployments."""
    git = deployment.context().git
    if git is None:
        return {}
    names = [job.name] if job is not None and job.name in git.pipeline.jobs else list(git.deploying_jobs)
    return git.gates_before(names)


def _precedes(gate: JobRun, job: JobRun | None, context: RunContext) -> bool:
    """Return whether a job waits for a gate. A run contains the stages of its jobs, but not their `needs`."""
    if job is None or gate.stage != job.stage:
        return job is None or gate.stage < job.stage
    return any(definition.order.needs(job.name, gate.name) for definition in context.definitions)


def _passed_gate(
    gate: JobRun, decided: datetime, expected: dict[str, Approval], context: RunContext, project: Project
) -> PassedGate:
    approval = expected.get(gate.name)
    if approval is not None:
        labels = {override.label: override.required for override in approval.overrides}
        required = labels.get(gate.approval_quorum_label) or approval.required or 1
    else:
        replaced = [entry for name, entry in expected.items() if all(job.name != name for job in context.run.jobs)]
        usual = replaced if expected else _production_approvals(project) if context.git is None else []
        required = max([gate.approval_required, *(entry.required or 1 for entry in usual)])
        current = context.server.pipeline.jobs.get(gate.name) if context.server is not None else None
        approval = replaced[0] if replaced else current.approval if current is not None else None
    passed = PassedGate(gate, gate.awaiting_since or context.run.created_at, decided, required, approval)
    is_reduced = approval is None or required < (approval.required or 1)
    return _check_label(passed, context, project) if gate.approval_quorum_label and is_reduced else passed


def _check_label(gate: PassedGate, context: RunContext, project: Project) -> PassedGate:
    """Return a gate whose required approvals a label reduced, with the number for the labels at the time of its
    approval. The highest number of all labels applies."""
    label, approval = gate.job.approval_quorum_label, gate.approval
    try:
        labels = find_labels(label, gate.decided, context.run, project)
    except Missing as error:
        return replace(gate, label=label, label_set=error)
    if approval is None:
        reason = f"Label `{label}` was not set when `{gate.job.name}` was approved, and no pipeline contains this gate."
        missing = Missing(reason, "", gate.job.location.source, code="gate.unset-label", values=(label, gate.job.name))
        return replace(gate, label=label, label_set=label in labels or missing)
    numbers = [override.required or 1 for override in approval.overrides if override.label in labels]
    required = max(gate.required, *numbers or [approval.required or 1])
    return replace(gate, required=required, label=label, label_set=label in labels)


def _production_approvals(project: Project) -> list[Approval]:
    """Return the gates before production in Git. They also apply to a pipeline that exists only on the server."""
    definitions = project.repository.pipelines().values()
    return [approval for each in definitions for approval in each.gates_before(each.deploying_jobs).values()]


def require_history(context: RunContext) -> None:
    """Raise Missing if it is unknown what Git required at the time of a run."""
    if not context.is_historical:
        reason = f"The pipeline files of commit {context.commit[:7]} could not be read, so its gates are unknown."
        raise Missing(reason, FETCH_HISTORY, code="gate.unread-commit", values=(context.commit[:7],))


def _check_deploy_target(deployment: PastDeployment, project: Project) -> None:
    """Raise Missing if the server approves the rollout itself, with a gate that no pipeline contains."""
    try:
        targets = project.api.entries(
            project.path("deploy-targets"), "deploy_targets", records.DeployTarget, "environment"
        )
    except Missing:
        jobs = [job for definition in deployment.context().definitions for job in definition.pipeline.jobs.values()]
        if any(job.deploy is not None and job.deploy.target is not None for job in jobs):
            raise
        return
    for target in targets:
        if target.environment == deployment.environment and target.governing_gate:
            reason = f"The deploy target of `{target.environment}` has a gate of its own, whose approvals are not read."
            hint = "Add an approval gate before the job."
            raise Missing(reason, hint, target.location.source, code="gate.of-target", values=(target.environment,))


def find_labels(label: str, when: datetime, run: Run, project: Project) -> set[str]:
    """Return the labels that the pull request of a run had at a time. `label`: one that the run has. Raises Missing.
    gocdnext copies the labels once, from the webhook. A waiting gate and a rerun keep this copy."""
    # upstream: klinux/gocdnext server/internal/store/runs_actions.go, up to 0.93
    detail, context = run.cause_detail or {}, project.server.context
    number, url = detail.get("pr_number"), _PULL_REQUEST.fullmatch(str(detail.get("pr_url")))
    repository = url[1] if url is not None else "/".join(project.repository.name.split("/")[:2])
    doubt = f"Label `{label}` reduced the required approvals, but it is unknown whether it was set at that time."
    if type(number) is not int:
        reason = f"{doubt} The run does not name its pull request."
        raise Missing(reason, _CHECK_HINT, run.location.source, code="gate.unknown-pull-request", values=(label,))
    try:
        events = context.read_labels(repository, number, context) if context.read_labels is not None else None
    except RequestError as error:
        reason = f"{doubt} {error.reason}"
        values = (label, *error.values)
        raise Missing(reason, error.hint, error.source, values=values, hint_type=error.hint_type) from None
    if events is None:
        hint = f"Add {repository} to `sources.github.repositories` in auditor.yaml, and set GITHUB_TOKEN."
        reason = f"{doubt} Pull request {number} was not read from GitHub."
        values = (label, str(number))
        raise Missing(
            reason, hint, run.location.source, code="gate.unread-pull-request", values=values, hint_type="source"
        )
    if all(event.label != label for event in events):  # it was renamed or deleted
        reason = f"{doubt} Pull request {number} has no event for it."
        raise Missing(reason, _CHECK_HINT, run.location.source, code="gate.no-label-event", values=(label, str(number)))
    last = {event.label: event for event in sorted(events, key=lambda event: event.when) if event.when <= when}
    return {name for name, event in last.items() if event.is_added}
