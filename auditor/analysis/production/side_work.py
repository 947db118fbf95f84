"""Determine whether a job that may change something needs an open question, although another job deploys to production.

The decision does not depend on the tool. A job is assumed not to change production unless its environment, its names or
the credentials of the step connect it with production.
"""

from __future__ import annotations

from collections.abc import Collection

from auditor.analysis.production.access import is_for_infrastructure, may_deploy_with
from auditor.analysis.production.other_stages import is_named_after_other_stage, publishes_documentation
from auditor.analysis.production.purposes import (
    names_database,
    names_deployment,
    names_maintenance,
    stages_of_secret,
)
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.unknown_effects import suggests_deployment
from auditor.model.place import At
from auditor.readers.text.regex import compile_lazily

_ACTION = compile_lazily(r"(?!.*/\.github/workflows/)[\w-][\w.-]*/[\w./-]+@\S+")
_CHANGES = compile_lazily(r"(?i)(?<![a-z])(?:apply|sync|up|update)(?![a-z])")


def is_side_work(job: JobSigns, at: At, production_credentials: Collection[str]) -> bool:
    """Return whether nothing connects the command, action or call at a location with production."""
    if job.has_gate or job.has_own_runner or (job.context.production_secrets and not is_named_after_other_stage(job)):
        return False
    clues, is_named = job.clues(at), job.find_stage(at) == "production"
    effects = [effect for effect in job.context.actions.unknown_effects if effect.at == at]
    action = next((effect.command for effect in effects if _ACTION.fullmatch(effect.command)), "")
    keys = {name for name in clues.credentials if may_deploy_with(name) and _reaches(name, action, job, at)}
    is_shared = not keys.isdisjoint(production_credentials)
    has_session = job.context.login_credentials() or job.context.identity_tokens or job.has_all_secrets
    has_access = bool(has_session) or any(map(_is_for_systems, keys)) or not (action or clues.credentials)
    if job.is_for_requests:  # pull requests deploy previews, and fail other controls if they have a production key
        return (is_shared or not has_access) and not is_named
    steps = [*clues.titles, *(effect.command.rpartition("/.github/workflows/")[2] for effect in effects)]
    if any(map(names_deployment, [*steps, *job.purpose_names, *job.unexplained_pipeline_names])):
        return False
    if job.named_stages == {"other"} or not (job.is_releasing or "schedule" in job.causes):
        return True
    if has_access or is_shared or not effects or any(effect.runs for effect in effects):
        return False
    is_suggested = is_named or any(map(_suggests_change, [*steps, *job.names]))
    return bool(action and not keys) or publishes_documentation(job) or not is_suggested


def _suggests_change(name: str) -> bool:
    return suggests_deployment(name) or names_maintenance(name) or _CHANGES.search(name) is not None


def _reaches(secret: str, action: str, job: JobSigns, at: At) -> bool:
    """Return whether a step uses a secret that it can read. An action uses a variable of its job or workflow only if
    both are named after the same product."""
    return not action or secret in job.clues(at).passed or secret.partition("_")[0].lower() in action.lower()


def _is_for_systems(secret: str) -> bool:
    return is_for_infrastructure(secret) or names_database(secret) or "production" in stages_of_secret(secret)
