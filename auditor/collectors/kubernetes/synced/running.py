"""Joins the deliveries of the running clusters with their workloads, and selects those of production."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from msgspec import Struct

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.sources import has_other_destination, list_declared, read_cluster
from auditor.analysis.kubernetes.applied.walk import find_reachable
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.live.delivery_fields import ARGO, COMPARED
from auditor.collectors.kubernetes.tracking import list_trackers
from auditor.model.configuration import Scope
from auditor.model.facts.kubernetes import Workload
from auditor.model.ids import container_of
from auditor.model.record import group_by

_DEPLOYING = frozenset({"Application", "Kustomization", "HelmRelease"})


class Listed(NamedTuple):
    """An object that the status of a delivery lists."""

    kind: str
    namespace: str
    name: str


class Running(Struct, kw_only=True, eq=False):
    """An object of Argo CD or Flux in a cluster."""

    id: str
    cluster: str
    obj: Object
    listed: set[Listed]
    workloads: dict[str, Workload] = {}
    """The production workloads that it applies, in any cluster."""
    removed: dict[str, Workload] = {}
    """The production workloads that carry its mark, although its source no longer has them."""
    is_remote: bool = False
    """Whether it deploys to another cluster than its own."""
    parent: Running | None = None
    """The delivery that applies the object itself, or the ApplicationSet that generates it."""
    sources: list[Running] = []
    """The repositories from which Flux gets its content."""

    @property
    def label(self) -> str:
        return f"{self.obj.kind} `{self.obj.name}`"

    @property
    def deploys(self) -> bool:
        """Return whether it applies objects. Argo CD ignores an Application that it has given no status."""
        return self.obj.kind in _DEPLOYING and (self.obj.group != ARGO or self.obj.node.get("status") is not None)

    @property
    def is_generated(self) -> bool:
        return self.parent is not None and self.parent.obj.kind == "ApplicationSet"

    @property
    def tracking_names(self) -> list[str]:
        """Return the names with which its objects may refer to it."""
        obj = self.obj
        if obj.group != ARGO:
            return [f"{obj.kind}/{obj.namespace}/{obj.name}"]
        is_beside_controller = obj.node.text_at("status", "controllerNamespace") in {"", obj.namespace}
        return [f"{obj.kind}/{obj.namespace}_{obj.name}", *([f"{obj.kind}/{obj.name}"] if is_beside_controller else [])]

    @property
    def destination(self) -> tuple[str, str, str]:
        """Return what identifies the cluster to which it deploys. Any name can stand for its own cluster."""
        node = self.obj.node
        return self.cluster, self.obj.namespace, read_cluster(node) or node.text_at("spec", "destination", "server")

    def lists(self, listed: Listed) -> bool:
        """Return whether its status confirms an object that carries its mark. Charts and copies have such labels too."""
        lists_objects = self.obj.group == ARGO or self.obj.node.get("status", "inventory") is not None
        return listed in self.listed or not lists_objects


def find_unread(manifests: Manifests, *, is_argo: bool) -> ManifestGap | None:
    """Return why the objects of Argo CD or of Flux are incomplete in a cluster, None if all were read."""
    manifest_gaps = (each for each in manifests.unread if each.unlisted_resource in COMPARED)
    return next((each for each in manifest_gaps if (each.unlisted_resource[0] == ARGO) == is_argo), None)


class RunningDeliveries:
    """The objects of Argo CD and Flux in all clusters that were read."""

    def __init__(self, clusters: Mapping[str, Manifests], workloads: Mapping[str, Workload], scope: Scope) -> None:
        self._scope = scope
        self.all = [each for name, manifests in clusters.items() for each in _list_objects(name, manifests)]
        self._by_name: dict[str, list[Running]] = {}
        for each in self.all:
            for name in each.tracking_names if each.deploys else ():
                self._by_name.setdefault(name, []).append(each)
        self._targets: dict[tuple[str, str, str], set[str]] = defaultdict(set)
        """Destination -> the clusters that have objects of its deliveries."""
        unowned = self._connect_workloads(workloads, clusters)
        self._connect_objects()
        for each in self.all:
            each.is_remote = has_other_destination(each.obj) and self._targets[each.destination] != {each.cluster}
        self._connect_removed(unowned, clusters)

    def is_production(self, cluster: str, namespace: str) -> bool:
        return is_production(cluster, self._scope) and matches_any(self._scope.production.namespaces, namespace)

    def find_namespaces(self, delivery: Running) -> set[str]:
        """Return the production namespaces that a delivery changes. Only workloads show what another cluster is."""
        found = {fact.namespace for fact in (*delivery.workloads.values(), *delivery.removed.values())}
        if delivery.deploys and not delivery.is_remote:
            named = {release.namespace for _, _, release in list_declared(delivery.obj)}
            named.update(each.namespace for each in delivery.listed)
            found.update(name for name in named if name and self.is_production(delivery.cluster, name))
        return found

    def list_dependencies(self, delivery: Running) -> list[Running]:
        """Return a delivery, and all objects whose change would change it."""
        found = find_reachable([delivery], lambda each: [*filter(None, [each.parent]), *each.sources])
        return [delivery, *sorted(set(found) - {delivery}, key=lambda each: each.id)]

    def _list_marked(self, trackers: Iterable[str], cluster: str) -> list[Running]:
        """Return the deliveries to which the marks of an object in a cluster can refer."""
        named = (each for name in trackers for each in self._by_name.get(name, ()))
        return [each for each in named if each.cluster == cluster or has_other_destination(each.obj)]

    def _find_owners(self, trackers: Iterable[str], cluster: str, listed: Listed) -> list[Running]:
        """Return the deliveries that apply an object. Other clusters can have a delivery with the same name."""
        listing = [each for each in self._list_marked(trackers, cluster) if each.lists(listed)]
        owners = [each for each in listing if each.cluster == cluster] or listing
        for each in owners:
            self._targets[each.destination].add(cluster)
        return owners

    def _connect_workloads(
        self, workloads: Mapping[str, Workload], clusters: Mapping[str, Manifests]
    ) -> dict[str, Workload]:
        """Add the production workloads to their deliveries, and return those without one."""
        unowned = {}
        for identity, fact in workloads.items():
            cluster = container_of(identity, clusters)
            owners = self._find_owners(fact.tracked_by or (), cluster, Listed(fact.kind, fact.namespace, fact.name))
            if not fact.ended and self.is_production(cluster, fact.namespace):
                for each in owners:
                    each.workloads[identity] = fact
                if not owners:
                    unowned[identity] = fact
        return unowned

    def _connect_removed(self, unowned: Mapping[str, Workload], clusters: Mapping[str, Manifests]) -> None:
        created = {name: set(_list_created(manifests)) for name, manifests in clusters.items()}
        for identity, fact in unowned.items():
            cluster, listed = container_of(identity, clusters), Listed(fact.kind, fact.namespace, fact.name)
            for each in self._list_marked(fact.tracked_by or (), cluster):
                targets = self._targets[each.destination] if each.is_remote else {each.cluster}
                if cluster in targets and listed not in created[cluster] and _has_removed(each.obj, listed):
                    each.removed[identity] = fact

    def _connect_objects(self) -> None:
        by_object = {id(each.obj): each for each in self.all}
        sets = {(it.cluster, it.obj.namespace, it.obj.name): it for it in self.all if it.obj.kind == "ApplicationSet"}
        for cluster, same in group_by(self.all, lambda each: each.cluster).items():
            flux = FluxSources(each.obj for each in same)
            for each in same:
                obj = each.obj
                owners = (
                    it
                    for it in items(obj.node, "metadata", "ownerReferences")
                    if it.text_at("kind") == "ApplicationSet"
                )
                generating = filter(None, (sets.get((cluster, obj.namespace, it.text_at("name"))) for it in owners))
                applying = self._find_owners(list_trackers(obj), cluster, Listed(obj.kind, obj.namespace, obj.name))
                each.parent = next((it for it in (*generating, *applying) if it is not each), None)
                if each.deploys and obj.group != ARGO:
                    each.sources = [by_object[id(source)] for source in flux.find_sources(obj)]


def _list_objects(cluster: str, manifests: Manifests) -> Iterator[Running]:
    """Yield the objects of each tool whose lists were all read."""
    is_read = {is_argo: find_unread(manifests, is_argo=is_argo) is None for is_argo in (True, False)}
    objects = (obj for obj in manifests.deliveries if is_read[obj.group == ARGO])
    for name, same in group_by(objects, lambda obj: f"{cluster}/deliveries/{obj.kind}/{obj.name}").items():
        for number, obj in enumerate(same, 1):
            identity = name if number == 1 else f"{name} ({number})"
            yield Running(id=identity, cluster=cluster, obj=obj, listed=set(_list_applied(obj)))


def _list_created(manifests: Manifests) -> Iterator[Listed]:
    """Yield the hooks of Helm, and the objects of operators, which often copy the labels of their owner."""
    for obj in manifests.objects:
        metadata = obj.node.get("metadata") or obj.node
        if any(items(metadata, "ownerReferences")) or metadata.text_at("annotations", "helm.sh/hook"):
            yield Listed(obj.kind, obj.namespace, obj.name)


def _has_removed(delivery: Object, listed: Listed) -> bool:
    """Return whether an object that a delivery does not list has left its source. Flux only omits it from the inventory."""
    if delivery.group != ARGO:
        return True
    return any(
        each.text_at("requiresPruning") == "true" and each.text_at("hook") != "true"
        for each in items(delivery.node, "status", "resources")
        if Listed(*map(each.text_at, Listed._fields)) == listed
    )


# upstream: fluxcd/cli-utils pkg/object/objmetadata.go, since 0.36
def _list_applied(obj: Object) -> Iterator[Listed]:
    """Yield the objects that Git has, according to the status of a delivery."""
    for node in items(obj.node, "status", "resources"):
        if "true" not in (node.text_at("hook"), node.text_at("requiresPruning")):
            yield Listed(*map(node.text_at, Listed._fields))
    for node in items(obj.node, "status", "inventory", "entries"):
        if len(parts := node.text_at("id").split("_")) == 4:  # NAMESPACE_NAME_GROUP_KIND
            yield Listed(parts[3], parts[0], parts[1])
