"""Determine the environment of a source of Argo CD or Flux."""

from __future__ import annotations

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.generators import deploys_previews
from auditor.analysis.scope.declared import is_other_environment
from auditor.analysis.vocabulary.stages import (
    ends_with_other_environment,
    ends_with_production,
    may_be_product_name,
    mentions_production,
    names_other_environment,
    names_production,
)
from auditor.model.configuration import Scope


def is_other_source(source: AppliedSource, scope: Scope | None = None, cluster: str = "") -> bool | None:
    """Return whether a source itself shows another environment than production, None if it shows none.

    If its names contradict each other, it counts as production. Discovery has no `scope`, and ignores the revision,
    so that it omits no chart or namespace because of a branch name.
    """
    is_product = names_production(source.name) and not (
        ends_with_production(source.name) or mentions_production(source.name)
    )  # `live-chat`
    written = ("" if is_product else source.name, source.namespace, source.cluster, source.revision if scope else "")
    names = [name for name in written if not may_be_product_name(name)]
    return deploys_previews(source.by) or is_other_environment(names, scope or Scope(), cluster)


def is_production_release(source: AppliedSource, release: str, paths: list[str]) -> bool | None:
    """Return whether the names and paths of a source indicate production, None if they indicate no environment."""
    if (decided := is_other_source(source)) is False:
        return True
    names = (release, source.namespace, source.by.name)
    folders = [part.partition(".")[0] for path in paths for part in path.split("/")]
    is_product = names_production(source.namespace) or (  # `dev-portal` can be an application of production
        not names_other_environment(source.namespace) and any(map(ends_with_production, folders))
    )
    is_other = ends_with_other_environment if is_product else names_other_environment
    if any(map(is_other, names)) or deploys_previews(source.by):
        return False
    if any(map(names_production, (*names, *paths))):
        return True
    return False if decided or any(map(ends_with_other_environment, folders)) else None
