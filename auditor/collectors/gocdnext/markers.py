"""Derive deployments from the keys `deploy`, `environment` and `cluster` of a job."""

from collections.abc import Callable

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.gocdnext.pipeline import Job
from auditor.model.facts.actions import Touch
from auditor.model.place import At

TOOL = "gocdnext"


def record_markers(job: Job, context: JobContext, locate: Callable[[At], At]) -> None:
    """Record the deployment that the keys of the job declare, unless a command of the job already has an effect."""
    actions = context.actions
    if not job.is_executable:
        return
    has_changes = any(effect.verb != "observe" for effect in actions.touches)
    deploy = job.deploy
    if deploy is not None and deploy.target is not None:
        target = {name: value.text for name, value in deploy.target.items()}
        verb = "observe" if target.get("sync_mode", "").strip() == "observe" else "deploy"
        namespace, cluster = target.get("namespace", ""), target.get("cluster", "")
        record_touch(context, locate(deploy.at), verb, "argocd", namespace=namespace, cluster=cluster)
    elif deploy is not None and not has_changes:
        record_touch(context, locate(deploy.at), "deploy", TOOL)
    elif deploy is not None or (has_changes and not all(map(_is_incidental, actions.touches))):
        return
    elif job.environment is not None and job.environment.text.strip():
        only_observes = bool(actions.touches) and not actions.unknown_effects
        secrets = [name for name in context.production_credentials() if name in context.secrets]
        verb, credentials = "observe" if only_observes else "change", secrets if actions.unknown_effects else []
        record_touch(context, locate(job.environment.at), verb, TOOL, credentials=credentials)
    elif job.cluster is not None and actions.unknown_effects:
        record_touch(context, locate(job.cluster.at), "change", TOOL)


def _is_incidental(touch: Touch) -> bool:
    """Return whether an effect only reads, or commits to another environment in the job's own repository. Such an
    effect does not explain why the job has credentials."""
    is_own_commit = any(not commit.repository for commit in touch.commits)
    return touch.verb == "observe" or (is_own_commit and names_other_environment(touch.environment))
