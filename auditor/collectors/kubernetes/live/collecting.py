"""Collects the facts of a running cluster. Its objects are evaluated in the same way as those in manifests."""

from collections.abc import Generator, Iterable, Iterator
from itertools import chain

from msgspec import structs

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors import Yielded
from auditor.collectors.kubernetes import OBSERVED, Config, excluded_kinds, job_namespaces
from auditor.collectors.kubernetes.collecting import is_production, policy_facts
from auditor.collectors.kubernetes.kyverno.kinds import IMAGE_VALIDATING_POLICY
from auditor.collectors.kubernetes.live.api import open_connection
from auditor.collectors.kubernetes.live.deployers import deployers, namespaces
from auditor.collectors.kubernetes.live.reading import AlreadyRead
from auditor.collectors.kubernetes.live.secrets import secrets
from auditor.collectors.kubernetes.live.survey import take_reading
from auditor.collectors.kubernetes.manifests.clusters import ProductionClusters
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.collectors.kubernetes.matching.objects import compare
from auditor.collectors.kubernetes.people.facts import people_in_cluster
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import AdmissionPolicy, VerifyRule
from auditor.model.gap import Gap
from auditor.readers.http.errors import RequestError
from auditor.words import sentence


def collect(config: Config, context: CollectContext) -> Iterator[Yielded | Assumed]:
    """Return the facts and gaps of a running cluster."""
    try:
        server, policies = yield from _collect_facts(config, context)
    except AlreadyRead as error:
        for kind in ("admission_coverage", "probe") if config.probe is not None else ("admission_coverage",):
            yield _duplicate_cluster(kind, config.cluster, error.known)
        return
    if server and config.probe is not None:
        from auditor.collectors.kubernetes.live.probing import probe_facts

        yield from probe_facts(config, config.probe, server, context, _list_policies_without_signatures(policies))


def _list_policies_without_signatures(items: Iterable[Yielded | Assumed]) -> set[str]:
    """Return the names of the ImageValidatingPolicies that verify no signatures, but only attestations, for example."""
    facts = dict(item for item in items if isinstance(item, tuple))
    rules = (fact for fact in facts.values() if isinstance(fact, VerifyRule))
    verifying = {rule.policy for rule in rules if any(entry.signatures for entry in rule.entries)}
    return {
        fact.name
        for identity, fact in facts.items()
        if isinstance(fact, AdmissionPolicy) and fact.kind == IMAGE_VALIDATING_POLICY.kind and identity not in verifying
    }


def _collect_facts(
    config: Config, context: CollectContext
) -> Generator[Yielded | Assumed, None, tuple[str, list[Yielded | Assumed]]]:
    """Return the facts of the cluster. The return value of the generator is the address of its server ("" if nothing
    could be read), and the facts of its policies.

    Raises AlreadyRead if another configuration entry refers to the same cluster.
    """
    production = context.scope.production
    deployed_to = is_production(config.cluster, context.scope)
    secret_facts: list[Yielded] = []
    try:
        reading = take_reading(config, context)
        manifests = reading.manifests
        if config.secrets and deployed_to:
            with open_connection(config.cluster, config.context, context) as api:
                secret_facts += secrets(api, production.namespaces, namespaces(manifests))
    except RequestError as error:
        yield from _missing_manifests(config)
        for kind in (kind for kind in OBSERVED if kind not in excluded_kinds(config)):
            yield error.gap(kind, config.cluster, reason=sentence(error.reason), source=error.source)
        return "", []
    context.ledger.readings[config.cluster] = reading
    yield from _missing_manifests(config)
    accounts = deployers(config.cluster, context, manifests) if deployed_to else ()
    people = people_in_cluster(config.cluster, context.scope, manifests) if deployed_to else ()
    differences = _manifest_differences(config, context, manifests) if deployed_to else ()
    policies: list[Yielded | Assumed] = list(policy_facts(config, context, manifests, None))
    for item in chain(policies, accounts, people, differences, secret_facts):
        if isinstance(item, Assumed):
            yield item
        elif not isinstance(item, Gap):
            yield item[0], structs.replace(item[1], origin="live")
        elif item.kind == "delivery_sync":
            continue  # `synced` reports it for all clusters
        elif item.kind.partition(".")[0] in OBSERVED and not item.unapplied:  # the cluster contains only valid policies
            yield structs.replace(item, origin="live") if item.origin == "file" else item
    return reading.server, policies


def _missing_manifests(config: Config) -> Iterator[Gap]:
    """Return a gap for facts that only manifests provide, if none are configured."""
    if not config.manifests:
        reason = "Only manifests show which charts and images a cluster fetches, and none are configured."
        hint = "Add them to `sources.kubernetes.manifests`."
        yield Gap("fetched", config.cluster, reason, "kubernetes.no-manifests", hint=hint, hint_type="source")


def _duplicate_cluster(kind: str, cluster: str, evaluated_as: str) -> Gap:
    """Return a gap for a cluster that another configuration entry already covers."""
    return Gap(
        kind,
        cluster,
        f"`{cluster}` and `{evaluated_as}` are the same cluster, which is evaluated as `{evaluated_as}`.",
        "kubernetes.duplicate-cluster",
        values=(evaluated_as,),
        hint=f"Remove one of the two from `sources.kubernetes`, or correct the `context` of `{cluster}`.",
        hint_type="source",
        origin="live",
    )


def _manifest_differences(config: Config, context: CollectContext, live: Manifests) -> Iterator[Yielded]:
    """Return the differences between the manifests and the cluster."""
    if config.manifests:
        manifests = read_manifests(config.manifests, context, config.cluster, job_namespaces(config))
        ProductionClusters(manifests, context).mark_missing()
        yield from compare(config.cluster, manifests, live, context.scope.production, context.sources)
