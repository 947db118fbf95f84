"""Find the unknown actions that only send data to a service with its own key, such as an upload of an API description.

The name of an action describes its work. That of a deployment names a deployment, a publication, or only the platform.
"""

from __future__ import annotations

import re
from collections.abc import Collection

from auditor.analysis.production.access import is_for_infrastructure
from auditor.analysis.production.purposes import (
    find_action_tool,
    names_database,
    names_deployment,
    names_maintenance,
    names_publication,
)
from auditor.analysis.production.signs import JobSigns
from auditor.readers.text.regex import compile_lazily

_ACTION = compile_lazily(r"[\w.-]+/[\w./-]+@\S+")
_HOSTING = compile_lazily(
    r"(?i)(?<![a-z])(?:app|apply|bucket|cdn|cloud|exec|functions?|host\w*|pages|push|s3|servers?|site|static|sync|up|web\w*)"
    r"(?![a-z])"
)


def only_uses_service(job: JobSigns, production_credentials: Collection[str]) -> bool:
    """Return whether each step of a job that may deploy is such an action, and nothing connects the job with production."""
    context = job.context
    has_access = job.has_gate or job.has_identity or job.has_own_runner or job.has_all_secrets
    if has_access or any(name in production_credentials or _is_for_systems(name) for name in context.secrets):
        return False
    if any(map(names_deployment, [*job.names, *job.pipeline_names])) or "production" in map(
        job.find_stage, job.doubted
    ):
        return False
    commands = [effect.command for effect in context.actions.unknown_effects if effect.at in job.doubted]
    titles = [title for at in job.doubted for title in job.clues(at).titles]
    return not any(map(names_deployment, titles)) and all(_describes_other_work(each, job) for each in commands)


def _is_for_systems(secret: str) -> bool:
    return is_for_infrastructure(secret) or names_database(secret)


def _describes_other_work(command: str, job: JobSigns) -> bool:
    """Return whether a command is an action whose name has more than the name of its service, and suggests no change."""
    if not _ACTION.fullmatch(command) or "/.github/workflows/" in command:
        return False
    owner, _, name = command.lower().partition("@")[0].partition("/")
    if _HOSTING.search(name) or any(names(name) for names in (names_deployment, names_maintenance, names_publication)):
        return False
    service = " ".join([owner, *job.context.secrets]).lower()
    return any(word not in service for word in re.split(r"[-_]", find_action_tool(command)))
