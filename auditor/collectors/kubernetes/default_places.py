"""Locations for values that no file contains: declarations of the scope, and defaults."""

from auditor.analysis.vocabulary.controllers import ENGINES, KYVERNO
from auditor.evidence.context import CollectContext
from auditor.model.place import At, source_id


def default_location(context: CollectContext, engine: str = KYVERNO) -> At:
    """Return the location for a default of an admission controller."""
    uri = f"defaults of {ENGINES[engine]}"
    return context.assumed_source(source_id("default:" + uri), uri, "default")


def declared_location(context: CollectContext, *names: str) -> At:
    """Return the location of the first of these settings that `scope` contains, otherwise of the whole
    configuration."""
    for name in names:
        if name in context.scope.places:
            return context.scope.places[name]
    return context.assumed_source(source_id("configuration"), "configuration", "configuration")
