"""Compares the workloads of a delivery with what Git defines: whether they exist, and what updates their images."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.readiness.footprint import name_image
from auditor.collectors.kubernetes import OtherFacts
from auditor.collectors.kubernetes.gitops.updates import describe_update
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.releases import Releases
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.updaters import argo_cd
from auditor.collectors.kubernetes.updaters.update import Objects
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import Applied, ImageUpdate

_PERMANENT_KINDS = frozenset({"Deployment", "StatefulSet", "DaemonSet", "CronJob", "Rollout"})
"""Kinds of workloads that exist as long as Git has them. Kubernetes can delete a Job."""


class Contents:
    """The workloads of the production deliveries."""

    def __init__(
        self,
        production: Production,
        releases: Releases,
        clusters: Mapping[str, Manifests],
        others: OtherFacts,
        context: CollectContext,
    ) -> None:
        self._production, self._releases, self._clusters = production, releases, clusters
        self._others, self._context = others, context

    def compare(self, delivery: Running, manifests: Mapping[str, Applied]) -> dict[str, Applied]:
        """Return the workloads that differ from Git. `manifests`: the earlier comparisons, whose findings stay."""
        if not delivery.deploys:
            return {}
        files, missing = self._production.list_files(delivery), self._list_missing(delivery)
        found = {identity: fact for identity, fact in missing if not self._releases.explains(delivery, fact, files)}
        for identity in (name for name in delivery.workloads if name in manifests and manifests[name].differs):
            found[identity] = replace(manifests[identity], workloads=[identity])
        obj = delivery.obj
        return {
            name: replace(fact, applied_by=f"{obj.kind}/{obj.namespace}/{obj.name}") for name, fact in found.items()
        }

    def _list_missing(self, delivery: Running) -> Iterator[tuple[str, Applied]]:
        """Yield the production workloads that the status of a delivery lists, but that its cluster lacks."""
        status, match = self._releases.get_status(delivery), self._production.find_definition(delivery)
        may_be_new = status.state == "pending" and not self._production.list_files(delivery)
        if status.state is None or may_be_new or delivery.is_remote:
            return
        kinds = _PERMANENT_KINDS.difference(
            each.unlisted_resource[1] for each in self._clusters[delivery.cluster].unread
        )
        namespaces, at = self._production.namespaces.get(delivery, ()), match.obj.at() if match else status.at
        for kind, namespace, name in sorted(delivery.listed):
            identity = f"{delivery.cluster}/{namespace}/{kind}/{name}"
            if kind in kinds and namespace in namespaces and identity not in self._others.workloads:
                yield identity, Applied(at=at, kind=kind, name=name, there=False, differences=[])

    def list_updates(self) -> Iterator[tuple[str, ImageUpdate]]:
        """Yield the running images that an updater replaces without a merge, if only the cluster has its annotations."""
        in_files = {identity.partition("/")[2] for identity in self._others.updates}
        found = dict(item for each in self._production.objects for item in self._read_updates(each))
        return ((identity, fact) for identity, fact in found.items() if identity.partition("/")[2] not in in_files)

    def _read_updates(self, delivery: Running) -> Iterator[tuple[str, ImageUpdate]]:
        branch = delivery.obj.node.text_at("spec", "source", "targetRevision")
        for update in argo_cd.UPDATER.read(delivery.obj, Objects(self._clusters[delivery.cluster], self._context)):
            if update.commits and update.branch not in {"", branch}:
                continue
            for identity, workload in delivery.workloads.items():
                if any(each.own and name_image(each.image) == name_image(update.image) for each in workload.containers):
                    yield describe_update(identity.partition("/")[0], argo_cd.UPDATER, update, update.image)
