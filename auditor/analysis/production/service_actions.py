"""Find the unknown actions that only send data to a service with its own key, such as an upload of an API description."""

from __future__ import annotations

from collections.abc import Collection

from auditor.analysis.production.access import is_for_infrastructure
from auditor.analysis.production.purposes import names_database, names_deployment, names_documentation_site
from auditor.analysis.production.signs import JobSigns
from auditor.readers.text.regex import compile_lazily

_ACTION = compile_lazily(r"[\w.-]+/[\w./-]+@\S+")
_DATA = compile_lazily(r"(?i)(?<![a-z])(?:(?:code)?refs|locales|metrics|openapi|spec|stats)(?![a-z])")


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
    """Return whether a command is an action, and its name or that of its job shows that it only sends data."""
    name = command.partition("@")[0].partition("/")[2]
    if not _ACTION.fullmatch(command) or "/.github/workflows/" in command or names_deployment(name):
        return False
    return _DATA.search(name) is not None or any(map(names_documentation_site, [*job.names, *job.pipeline_names]))
