"""Apply the configuration of a renamed repository to its new name."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.config import Configuration
from auditor.model.renames import rename_in_scope


def follow_renames(configuration: Configuration, redirected: Mapping[str, str]) -> Configuration:
    """Return the configuration with the current names. `redirected`: former name -> the name that GitHub returns."""
    if not redirected:
        return configuration
    resolved = configuration.resolved
    return replace(
        configuration,
        scope=rename_in_scope(configuration.scope, redirected),
        resolved=replace(resolved, renamed={**(resolved.renamed or {}), **redirected}, redirected=dict(redirected)),
    )
