"""Determines what the running clusters show about production: its namespaces and its first-party images."""

import logging
from collections import defaultdict
from collections.abc import Iterator, Sequence

from msgspec import UNSET

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.unlisted_namespaces import is_other_stage
from auditor.analysis.vocabulary.stages import is_platform_namespace
from auditor.collectors.kubernetes import Config
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.live.publishers import Publishers
from auditor.collectors.kubernetes.live.survey import Survey, survey
from auditor.evidence.context import CollectContext
from auditor.model.configuration import RunningScope
from auditor.readers.text.images import NotAnImage, parse

log = logging.getLogger("auditor")


def find_production(configs: Sequence[Config], context: CollectContext) -> RunningScope | None:
    """Return what the production clusters show, None if none of them can be read."""
    surveys = list(_read_clusters(configs, context))
    return _describe(surveys, context) if surveys else None


def _read_clusters(configs: Sequence[Config], context: CollectContext) -> Iterator[Survey]:
    for config in (each for each in configs if is_production(each.cluster, context.scope)):
        try:
            found = survey(config, context)
        except Exception:  # the collector meets the same error, and reports it as a gap
            log.debug("cluster %s", config.cluster, exc_info=True)
            continue
        yield from [found] if found is not None else []


def _describe(surveys: Sequence[Survey], context: CollectContext) -> RunningScope:
    scope = context.scope
    images: dict[str, list[str]] = defaultdict(list)
    for namespace, references in (pair for each in surveys for pair in each.images.items()):
        images[namespace] += references
    existing = {name for each in surveys for name in each.namespaces}
    listed = {name for name in existing if matches_any(scope.production.namespaces, name)}
    other_stages = {name for name in images if is_other_stage(name, scope)}
    components = set(filter(is_platform_namespace, images.keys() - listed))
    applications = [image for name in images.keys() - components - other_stages for image in images[name]]
    verified = (pattern for each in surveys for pattern in each.verified)
    publishers = Publishers(applications, (image for name in components for image in images[name]), verified, context)
    own: dict[str, set[str]] = {}
    for name, references in images.items():
        is_own = publishers.is_known if name in components else publishers.is_first_party
        if found := set(filter(is_own, set(references))):
            own[name] = found
    further = sorted(own.keys() - listed - other_stages)
    is_declared = "production.namespaces" in scope.places
    production = sorted(listed.union(() if is_declared else further))
    running = {
        each.cluster
        for each in surveys
        if any(not own.get(name, set()).isdisjoint(each.images.get(name, ())) for name in production)
    }
    return RunningScope(
        hubs=sorted(
            each.cluster for each in surveys if each.deploys_elsewhere and running and each.cluster not in running
        ),
        namespaces=production,
        added=[] if is_declared else further,
        other_stages=sorted(other_stages & own.keys()),
        unlisted=further if is_declared else [],
        images=publishers.patterns,
        has_verified_publishers=publishers.are_verified or UNSET,
        other_publishers=publishers.others,
        unlisted_publishers=publishers.unlisted,
        registries=sorted({_find_registry(image) for name in production for image in own.get(name, ())} - {""}),
    )


def _find_registry(image: str) -> str:
    try:
        return parse(image).registry
    except NotAnImage:
        return ""
