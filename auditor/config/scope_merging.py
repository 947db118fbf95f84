"""Combine two scopes. A scope is the part `scope` of `auditor.yaml`: what counts as production and as staging.

`scope.places` has the location of each setting that the file declares, by keys such as `production.namespaces`. A setting
without a location has its default, or was inferred from the audited files.
"""

from typing import Any

from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor.model.configuration import TARGET_SETTINGS, Production, Scope, Stage


def declares_stages(scope: Scope) -> bool:
    """Return whether `auditor.yaml` declares the targets of production or staging."""
    return any(key in TARGET_SETTINGS or key.startswith("stage.") for key in scope.places)


def complete_scope(scope: Scope, inferred: Scope) -> Scope:
    """Return a scope without declared targets, with the values of `inferred` for the settings that neither declares."""
    declared = {*scope.places, *inferred.places}
    missing = {
        name: value for name, value in asdict(inferred.production).items() if f"production.{name}" not in declared
    }
    production = replace(scope.production, **missing)
    return replace(scope, production=production, stage=inferred.stage, built_images=inferred.built_images)


def merge_production(first: Scope, second: Scope) -> Scope:
    """Return the first scope, with the production and staging patterns of both. A job is excluded only if both exclude it."""
    production = _merge_patterns(first.production, second.production)
    excluded_by_second = second.production.excluded_jobs or ()
    production["excluded_jobs"] = [job for job in first.production.excluded_jobs or () if job in excluded_by_second]
    # Optional settings stay unset. Otherwise the scope differs from both, and their evidence cannot be reused.
    for name, default in asdict(Production()).items():
        if default is UNSET and not production[name]:
            production[name] = UNSET
    stage = _merge_patterns(first.stage, second.stage)
    built_images = sorted({*(first.built_images or ()), *(second.built_images or ())})
    return replace(first, production=Production(**production), stage=Stage(**stage), built_images=built_images or UNSET)


def _merge_patterns(first: Production | Stage, second: Production | Stage) -> dict[str, Any]:
    """Return the patterns of both records for each field, in their order and without duplicates."""
    merged = {}
    for field in first.__struct_fields__:
        patterns = [*(getattr(first, field) or ()), *(getattr(second, field) or ())]
        merged[field] = list(dict.fromkeys(patterns))
    return merged
