"""Find the environments whose approvals a job waits for."""

from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.job_fields import job_gap
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.jobs.preview_environments import has_preview_environment
from auditor.model.facts.actions import Touch
from auditor.model.gap import Gap
from auditor.model.ids import join_id


def is_preview_job(job: AnalyzedJob) -> bool:
    return job.environment is None and has_preview_environment(job.lookup)


def may_have_gate(job: AnalyzedJob) -> bool:
    """Return whether a job can have an environment with reviewers."""
    return (job.environment != "" or bool(job.node.problem)) and not is_preview_job(job)


def find_gates(
    job: AnalyzedJob, touches: list[Touch], required: list[AnalyzedJob], repository: Repository, *, has_own_gate: bool
) -> list[str] | Gap:
    """Return the IDs of the environments of a job and of its required jobs, or why they are unknown."""
    node, owners = job.node, [job, *required] if has_own_gate else required
    if node.problem and any(touch.verb != "observe" for touch in touches):  # a declaration shows no environments
        reason, at = f"{node.problem}. Its environments are unknown", node.job.at
        return job_gap(job.id, "gates", reason, node.hint, at, "job.unread-environments", hint_type=node.hint_type)
    environments = [other.environment for other in owners]
    if None in (distinct := dict.fromkeys(environments)):
        owner = owners[environments.index(None)].node
        name = "the job" if owner is node else f"the earlier job `{owner.id}`"
        reason = f"the environment of {name} depends on a value that the files do not contain"
        location = owner.job.environment.name.at if owner.job.environment is not None else node.job.at
        hint = "Use an input of type `choice`, or one job for each environment with its literal name."
        return job_gap(job.id, "gates", reason, hint, location, "job.unknown-environment", values=(owner.id,))
    names = list(filter(None, distinct))
    for call in required if not names and _changes_production(touches, repository) else ():
        if _changes_production(call.actions.touches, repository):
            reason = f"{call.node.problem}. The job waits for this deployment, which may require an approval"
            hint, at = call.node.hint, call.node.job.at
            return job_gap(job.id, "gates", reason, hint, at, "job.unread-approval", hint_type=call.node.hint_type)
    return [join_id(repository.name, f"environments/{name}") for name in names]


def _changes_production(touches: list[Touch], repository: Repository) -> bool:
    return any(on_production(touch, repository.scope) for touch in touches)
