"""Yields the running containers of each production workload, with where they come from and what Git has for them."""

from collections.abc import Iterator, Mapping
from contextlib import closing
from functools import cache

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes import OtherFacts
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.gitops.origins import image_input
from auditor.collectors.kubernetes.ownership import Ownership
from auditor.collectors.kubernetes.synced.git_images import GitImages
from auditor.collectors.kubernetes.synced.pod_sources import Cluster, Pods
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.releases import Releases
from auditor.collectors.kubernetes.synced.running import Running, RunningDeliveries
from auditor.collectors.kubernetes.synced.written import Expected
from auditor.collectors.kubernetes.workloads import find_unread_pods
from auditor.evidence.context import CollectContext
from auditor.model.facts.containers import RUNNING_CONTAINERS, RunningContainer, RunningContainers
from auditor.model.facts.kubernetes import DeployedInput, Workload
from auditor.model.gap import Gap
from auditor.model.ids import container_of


class Containers:
    """The containers in the production namespaces of all clusters that were read."""

    def __init__(
        self,
        running: RunningDeliveries,
        production: Production,
        releases: Releases,
        others: OtherFacts,
        context: CollectContext,
    ) -> None:
        self._running, self._production, self._releases = running, production, releases
        self._others, self._context = others, context
        self._git = GitImages(others.histories, releases, context)
        self._files, self._images = cache(production.list_files), cache(self._list_images)
        self._deliveries = {name: each for each in production.objects if each.deploys for name in each.workloads}
        self._removed = {
            name for it in production.objects if it.removed and releases.keeps_removed(it) for name in it.removed
        }

    def list_facts(self, readings: Mapping[str, Manifests]) -> Iterator[tuple[str, RunningContainers] | Gap]:
        """Yield the fact of each workload that runs a container or differs from Git, and gaps for unread Pods."""
        clusters = {name: Cluster(it, Ownership(name, self._context, it).is_own) for name, it in readings.items()}
        for name in (each for each in readings if is_production(each, self._context.scope)):
            unread = (each for each in readings[name].unread if each.unlisted_resource == ("", "Pod"))
            yield from (each.gap(RUNNING_CONTAINERS, name) for each in unread)
        with closing(self._git):
            for identity, workload in self._others.workloads.items():
                name = container_of(identity, clusters)
                if name in clusters and not workload.ended and self._running.is_production(name, workload.namespace):
                    yield from self._describe(identity, workload, clusters[name])

    def _describe(
        self, identity: str, workload: Workload, cluster: Cluster
    ) -> Iterator[tuple[str, RunningContainers] | Gap]:
        pods, delivery = Pods(cluster, identity, workload), self._deliveries.get(identity)
        found = [self._compare(identity, workload, each, pods) for each in pods.list_containers()]
        # An edited template is reported before its first Pod starts, as with a CronJob.
        found = [each for each in found if each.pods or each.in_git == "other"]
        if delivery and self._releases.is_unreviewed(delivery):
            found = [replace(each, in_git="unmerged", commit=UNSET) for each in found if each.pods]
        elif identity in self._removed:
            found = [replace(each, in_git="removed", commit=UNSET) for each in found]
        unread = find_unread_pods(workload.kind, workload.namespace, cluster.manifests)
        if any(each.source == "unknown" for each in found):
            unread = cluster.unread_webhooks
        if unread is not None:
            yield unread.gap(RUNNING_CONTAINERS, identity)
        if found:
            fact = RunningContainers(
                at=workload.at, namespace=workload.namespace, kind=workload.kind, name=workload.name, containers=found
            )
            obj = delivery.obj if delivery else None
            yield identity, replace(fact, applied_by=f"{obj.kind}/{obj.namespace}/{obj.name}" if obj else UNSET)

    def _compare(self, identity: str, workload: Workload, container: RunningContainer, pods: Pods) -> RunningContainer:
        """Return a container with what Git has for it."""
        if container.source in {"injected", "added", "unknown"}:
            return container
        delivery = self._deliveries.get(identity)
        if container.source == "no_owner" and (delivery or identity in self._others.written):
            container = replace(container, source="template")
        match = self._production.find_definition(delivery) if delivery else None
        if delivery is None or match is None:
            expected = self._find_in_manifest(identity, container, pods)
            return self._git.compare(container, expected, pods, delivery, set()) if expected else container
        files = self._files(delivery)
        expected = match.files.find_expected(workload, container, self._images(delivery), files)
        if expected is None:
            return container
        if not expected.image and pods.is_injected(container.image):  # a webhook can also change templates
            return replace(container, source="injected")
        expected = expected._replace(allows_any_version=expected.allows_any_version or match.is_updated)
        return self._git.compare(container, expected, pods, delivery, files)

    def _list_images(self, delivery: Running) -> Mapping[str, list[DeployedInput]]:
        match = self._production.find_definition(delivery)
        return match.files.list_images(match.obj, delivery.obj.name) if match else {}

    def _find_in_manifest(self, identity: str, container: RunningContainer, pods: Pods) -> Expected | None:
        """Return the image in a manifest that a job or a person applies. They can set any first-party image."""
        manifest = self._others.written.get(identity)
        for each in (it for it in (manifest.containers if manifest else ()) if it.name == container.name):
            if pods.is_same(each.image, container.image) or (each.own and not container.own):
                return Expected(each.image, each.at, [image_input(each.image, each.at)], allows_any_version=True)
        return None
