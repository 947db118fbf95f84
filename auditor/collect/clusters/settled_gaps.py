"""Mark the gaps in files that the running clusters answer.

A cluster has each object rendered and applied. It therefore settles whether a policy is applied, and what an unread chart
runs. It does so only if each cluster that the files describe was read, and only for a delivery whose workloads it has.
"""

import re
from collections.abc import Collection

from msgspec.structs import replace

from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.runner import EvidenceBuilder
from auditor.collectors.kubernetes import OBSERVED
from auditor.model.configuration import Scope
from auditor.model.facts.kubernetes import UNNAMED_CLUSTER
from auditor.model.facts.reconciliation import UNACCOUNTED_CODE
from auditor.model.gap import Gap
from auditor.model.ids import container_finder, prefixes, resource_id

_ANSWERED = frozenset({*OBSERVED, "chart"}) - {"applied", "signer"}
"""Fact types whose objects a cluster has. Hooks are missing, because Helm and Argo CD delete them. Signers are declared."""


def settle_gaps(scope: Scope, gathered: EvidenceBuilder) -> list[Gap]:
    """Return the gaps, with `in_cluster` set to `read` for those that the clusters answer."""
    written = gathered.facts["cluster"]
    hubs = scope.running.hubs if scope.running else []
    live = {name for name in gathered.live["cluster"] if name in written or not names_other_environment(name)}
    live.difference_update(hubs)
    if not live:
        return gathered.gaps
    # A cluster without a name of its own in the files stands for those that have no files of their own.
    running = {name: live - set(written) if name == UNNAMED_CLUSTER else set[str]() for name in written}
    covered = {
        name
        for name, fact in written.items()
        if _covers(running[name] | (live & {name}), fact.destinations or [name], scope)
    }
    find_cluster = container_finder({*written, *live})
    # If admission may have added a digest, only the files show how the image is deployed.
    workloads = gathered.live["workload"].items()
    mutated = {name for name, fact in workloads if any(each.digest_source == "files" for each in fact.containers)}
    undeployed = _list_undeployed(gathered)
    # The next release applies a file that cannot be parsed, or fails. The cluster shows neither.
    broken = {
        (gap.source, gap.line)
        for gap in gathered.gaps
        if gap.kind == "workload" and gap.origin == "file" and gap.path in written and not gap.in_cluster
    }

    def is_answered(gap: Gap) -> bool:
        if (gap.source, gap.line) in broken or not undeployed.isdisjoint(prefixes(resource_id(gap.path))):
            return False
        if resource_id(gap.path) in mutated or (mutated and gap.kind == "chart.containers"):
            return False
        if gap.code == UNACCOUNTED_CODE and gap.in_cluster != "unread":  # an unknown shape is in the cluster too
            return False
        cluster = find_cluster(gap.path)
        is_read = cluster in covered if cluster else covered == set(written)  # any cluster can get a chart
        is_doubt = gap.origin == "file" and not (gap.unapplied or gap.transient or gap.cause)
        return is_read and is_doubt and gap.kind.partition(".")[0] in _ANSWERED

    with_files = running[UNNAMED_CLUSTER] if UNNAMED_CLUSTER in covered else ()
    # For these clusters, the gap states that there are no manifests.
    gaps = (gap for gap in gathered.gaps if not (gap.kind == "fetched" and gap.path in with_files))
    return [replace(gap, in_cluster="read") if is_answered(gap) else gap for gap in gaps]


def _list_undeployed(gathered: EvidenceBuilder) -> set[str]:
    """Return the IDs of the production deliveries, and of their charts, of which no running cluster has a workload."""
    trackers = (name for fact in gathered.live["workload"].values() for name in fact.tracked_by or ())
    running = {(name.partition("/")[0], re.split("[/_]", name)[-1]) for name in trackers}
    return {
        name
        for identity, fact in gathered.facts["delivery"].items()
        if fact.result != "other" and not is_open(fact.name)
        if (fact.kind.removesuffix("Set"), fact.name) not in running
        for name in filter(None, (identity, fact.chart))
    }


def _covers(read: Collection[str], destinations: Collection[str], scope: Scope) -> bool:
    """Return whether as many clusters were read as production has. Only auditor.yaml can list those of a generator."""
    declared = scope.production.clusters
    if "*" in destinations:
        return bool(declared) and set(declared) <= set(read)
    return len(read) >= len(destinations)
