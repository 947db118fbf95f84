"""Determine whether a job that may change something needs an open question, although another job deploys to production.

An unknown command with a key of its own can change a worker, a setting or data, so it keeps its question. A job is
assumed not to change production only if it works for another stage, or if its actions use no such key.
"""

from __future__ import annotations

from collections.abc import Collection

from auditor.analysis.production.other_stages import publishes_documentation
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.vocabulary.purposes import (
    names_database,
    names_deployment,
    stages_of_secret,
)
from auditor.analysis.vocabulary.secrets import is_for_infrastructure, may_deploy_with
from auditor.model.place import At
from auditor.readers.text.regex import compile_lazily

_ACTION = compile_lazily(r"(?!.*/\.github/workflows/)[\w-][\w.-]*/[\w./-]+@\S+")
_LOOKS_UP = compile_lazily(
    r"(?i)[\w-][\w.-]*/(?:(?:actions?|gh|github)-){0,2}(?:find|get|lookup)-(?:(?!and-)[a-z]+-){0,2}"
    r"(?:branch|commit|pr|release|tag|version)s?(?:-action)?@\S+"
)
_DATA = compile_lazily(r"(?i)(?<![a-z])(?:(?:code)?refs|locales|metrics|openapi|spec|stats)(?![a-z])")


def is_side_work(job: JobSigns, at: At, production_credentials: Collection[str]) -> bool:
    """Return whether nothing connects the command, action or call at a location with production."""
    if _only_looks_up(job, at):
        return True
    if job.has_gate or job.has_own_runner or job.context.production_secrets:
        return False
    clues, is_named = job.clues(at), job.find_stage(at) == "production"
    effects = [effect for effect in job.context.actions.unknown_effects if effect.at == at]
    action = next((effect.command for effect in effects if _ACTION.fullmatch(effect.command)), "")
    keys = set(filter(may_deploy_with, clues.credentials))
    keys -= {name for name in keys if action and _only_inherits(name, action, job, at, production_credentials)}
    is_shared = not keys.isdisjoint(production_credentials)
    has_session = job.context.login_credentials() or job.context.identity_tokens or job.has_all_secrets
    has_access = bool(has_session) or any(map(_is_for_systems, keys)) or not (action or clues.credentials)
    if job.is_for_requests:  # pull requests deploy previews, and fail other controls if they have a production key
        return (is_shared or not has_access) and not is_named
    steps = [*clues.titles, *(effect.command.rpartition("/.github/workflows/")[2] for effect in effects)]
    if any(map(names_deployment, [*steps, *job.purpose_names, *job.unexplained_pipeline_names])):
        return False
    if job.named_stages == {"other"} or (action and not (job.is_releasing or "schedule" in job.causes)):
        return not is_named
    if has_access or is_shared or not action or any(effect.runs for effect in effects):
        return False
    sends_data = _DATA.search(action.partition("@")[0].partition("/")[2]) or publishes_documentation(job)
    return not keys or (bool(sends_data) and not is_named)


def _only_looks_up(job: JobSigns, at: At) -> bool:
    """Return whether an action looks up a value in the repository, and its step receives no key."""
    clues, effects = job.clues(at), job.context.actions.unknown_effects
    if any(map(may_deploy_with, clues.passed)) or any(map(names_deployment, clues.titles[:1])):
        return False
    return {bool(_LOOKS_UP.fullmatch(effect.command)) for effect in effects if effect.at == at} == {True}


def _only_inherits(secret: str, action: str, job: JobSigns, at: At, production_credentials: Collection[str]) -> bool:
    """Return whether an action can read a variable of its job or workflow that is meant for a production job, or for
    another command that is named after the same product."""
    product = secret.partition("_")[0].lower()
    if secret in job.clues(at).passed or product in action.lower():
        return False
    commands = (effect.command.lower() for effect in job.context.actions.unknown_effects)
    return secret in production_credentials or any(product in command for command in commands)


def _is_for_systems(secret: str) -> bool:
    return is_for_infrastructure(secret) or names_database(secret) or "production" in stages_of_secret(secret)
