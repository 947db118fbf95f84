"""Decide which of GitHub's deployment records concern production, and which of them `services` explains."""

from collections.abc import Collection

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.services import names_system
from auditor.analysis.vocabulary.stages import ends_with_production, mentions_production, names_production, names_reader
from auditor.model.configuration import Scope, ServiceEntry

APP_SUFFIX = "[bot]"


def has_production_records(scope: Scope, entry: ServiceEntry | None, name: str) -> bool:
    """Return whether the records of an environment are deployments to production. As on GitHub, case does not matter."""
    if is_declared_environment(entry, name) or _matches(scope.production.environments, name):
        return True
    # Vercel writes the project after the stage, and Railway before it.
    stage = name.partition(" \N{EN DASH} ")[0].rpartition(" / ")[2]
    is_clear = ends_with_production(stage) or (names_production(stage) and mentions_production(stage))
    return is_clear and not names_reader(stage) and not _matches(scope.stage.environments, name)


def is_declared_environment(entry: ServiceEntry | None, name: str) -> bool:
    """Return whether `environment` of an entry matches the name."""
    return entry is not None and bool(entry.environment) and _matches([entry.environment], name)


def is_declared_creator(entry: ServiceEntry | None, creator: str, environment: str, creators: Collection[str]) -> bool:
    """Return whether `deployed_by` explains a record that no job made. `creators`: those of all such records.

    An entry stands for the accounts that it names. If it names none, it stands for those that use its `environment`,
    or else for users. Some systems create each record as the user who pushed, so all users count as one system.
    """
    if entry is None or not entry.deployed_by:
        return False
    is_user = not creator.endswith(APP_SUFFIX)
    if named := [login for login in creators if names_system(entry.deployed_by, login)]:
        return creator in named or (is_user and not all(login.endswith(APP_SUFFIX) for login in named))
    return is_declared_environment(entry, environment) if entry.environment else is_user


def _matches(patterns: list[str], name: str) -> bool:
    patterns = [pattern.lower() for pattern in patterns]
    return name.lower() in patterns or matches_any(patterns, name.lower())
