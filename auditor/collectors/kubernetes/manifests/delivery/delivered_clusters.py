"""Determines the clusters to which Argo CD and Flux apply a folder or a chart."""

from collections.abc import Callable

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.objects import DESTINATION, GENERATED, NOWHERE, OWN, Clusters
from auditor.collectors.kubernetes.manifests.kustomize.building import Way


def find_clusters(delivery: AppliedSource, outer: Clusters, in_path: Clusters = frozenset()) -> Clusters:
    """Return the destination of a delivery. Without one, return the clusters `outer` that get the delivering object
    itself, or else the cluster `in_path` that the path of the folder names."""
    if delivery.destination:
        return frozenset({(DESTINATION, delivery.destination)})
    destinations = {cluster for cluster in outer if cluster[0] == DESTINATION}
    folders = (outer - destinations) or (frozenset() if destinations - {OWN, GENERATED, NOWHERE} else in_path)
    is_generated = "{{" in (delivery.cluster or delivery.server)
    return folders | ({GENERATED} if is_generated else destinations or {OWN})


class DeliveredClusters:
    """The clusters of each delivery. `list_outer_ways` returns how the object of a delivery itself reaches a cluster."""

    def __init__(self, list_outer_ways: Callable[[AppliedSource], list[Way]]) -> None:
        self._list_outer_ways = list_outer_ways
        self._clusters: dict[AppliedSource, Clusters] = {}

    def find(self, delivery: AppliedSource, in_path: Clusters) -> Clusters:
        """Return the clusters to which a delivery applies a folder."""
        if delivery not in self._clusters:
            self._clusters[delivery] = frozenset()  # ends the recursion if the object applies itself
            outer = [] if delivery.destination else self._list_outer_ways(delivery)
            production = [way for way in outer if not way.other_environment] or outer
            self._clusters[delivery] = frozenset(cluster for way in production for cluster in way.clusters)
        return find_clusters(delivery, self._clusters[delivery], in_path)
