"""Reads a running cluster before the other sources, because it shows what production is."""

from collections import defaultdict

from msgspec import Struct

from auditor.analysis.kubernetes.applied.sources import has_other_destination
from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes import Config
from auditor.collectors.kubernetes.installed_engines import Engines
from auditor.collectors.kubernetes.live.api import open_connection
from auditor.collectors.kubernetes.live.inline_values import InlineValues
from auditor.collectors.kubernetes.live.reading import AlreadyRead, read_cluster
from auditor.collectors.kubernetes.namespaces import namespace_objects
from auditor.collectors.kubernetes.object_ids import object_ids
from auditor.collectors.kubernetes.production_policies import ProductionPolicies
from auditor.collectors.kubernetes.workloads import workloads
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import VerifyRule
from auditor.readers.http.errors import RequestError


class Reading(Struct, frozen=True):
    """The objects of a running cluster."""

    server: str
    """Address of the API server."""
    manifests: Manifests
    inline_values: InlineValues


class Survey(Struct, frozen=True):
    """What runs in a cluster."""

    cluster: str
    namespaces: frozenset[str]
    images: dict[str, list[str]]
    """Namespace -> the image of each container in its workloads."""
    verified: frozenset[str]
    """The image patterns that admission policies verify."""
    deploys_elsewhere: bool
    """Whether its Argo CD or Flux deploys to another cluster."""


def survey(config: Config, context: CollectContext) -> Survey | None:
    """Return what runs in a cluster, None if it cannot be read. The collector later takes the same objects, or reports
    the error."""
    readings = context.ledger.early_readings
    try:
        reading = readings[config.cluster] = _read(config, context)
    except (RequestError, AlreadyRead) as error:
        readings[config.cluster] = error
        return None
    manifests = reading.manifests
    identities = object_ids(config.cluster, manifests)
    images: dict[str, list[str]] = defaultdict(list)
    for item in workloads(manifests, identities, lambda _: False):
        if isinstance(item, tuple) and not item[1].ended:
            images[item[1].namespace] += [each.image for each in item[1].containers if not each.only_in_pods]
    policies = ProductionPolicies(config.cluster, context, manifests, Engines(manifests, context), identities)
    rules = (item[1] for item in policies.rule_facts() if isinstance(item, tuple) and isinstance(item[1], VerifyRule))
    verified = (pattern for rule in rules for entry in rule.entries for pattern in entry.references or ())
    namespaces = frozenset({*namespace_objects(manifests), *images})
    deploys_elsewhere = any(map(has_other_destination, manifests.deliveries))
    return Survey(config.cluster, namespaces, dict(images), frozenset(verified), deploys_elsewhere)


def take_reading(config: Config, context: CollectContext) -> Reading:
    """Return the objects that `survey` has read, or else read them now. Raises RequestError and AlreadyRead."""
    early: Reading | Exception | None = context.ledger.early_readings.pop(config.cluster, None)
    if isinstance(early, Exception):
        raise early
    return early or _read(config, context)


def _read(config: Config, context: CollectContext) -> Reading:
    with open_connection(config.cluster, config.context, context) as api:
        return Reading(api.client.server.url, read_cluster(api), api.inline_values)
