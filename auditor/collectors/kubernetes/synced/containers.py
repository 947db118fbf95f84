"""Yields the running containers of each production workload, with where they come from and what Git has for them."""

from collections.abc import Iterator, Mapping
from contextlib import closing
from functools import cache

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.readiness.footprint import name_image
from auditor.collectors.kubernetes import OtherFacts
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.gitops.origins import image_input
from auditor.collectors.kubernetes.ownership import Ownership
from auditor.collectors.kubernetes.synced.git_images import GitImages
from auditor.collectors.kubernetes.synced.pod_sources import PRIMARY, Cluster, Pods
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.releases import Releases
from auditor.collectors.kubernetes.synced.running import Running, RunningDeliveries
from auditor.collectors.kubernetes.synced.written import Expected
from auditor.collectors.kubernetes.workloads import find_unread_pods
from auditor.evidence.context import CollectContext
from auditor.model.facts.containers import RUNNING_CONTAINERS, RunningContainer, RunningContainers
from auditor.model.facts.kubernetes import DeployedInput, Workload
from auditor.model.gap import Gap, gap_at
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
        declared = self._context.scope.production.images
        clusters = {
            name: Cluster(it, Ownership(name, self._context, it).is_own, declared) for name, it in readings.items()
        }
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
        pods = Pods(cluster, identity, workload)
        found, defined = list(pods.list_containers()), identity
        is_primary = (workload.namespace, workload.kind, workload.name) in cluster.primaries
        if is_primary and identity.removesuffix(PRIMARY) in self._others.workloads:
            # Flagger's copy keeps an earlier template of its target until a canary succeeds.
            defined = identity.removesuffix(PRIMARY)
            found = [replace(each, source="earlier") if each.source == "template" else each for each in found]
        delivery = self._deliveries.get(defined)
        found = [self._compare(defined, self._others.workloads[defined], each, pods) for each in found]
        # An edited template is reported before its first Pod starts, as with a CronJob.
        found = [each for each in found if each.pods or each.in_git == "other"]
        if delivery and self._releases.is_unreviewed(delivery):
            found = [replace(each, in_git="unmerged", commit=UNSET) for each in found if each.pods]
        elif defined in self._removed:
            found = [replace(each, in_git="removed", commit=UNSET) for each in found]
        unread = find_unread_pods(workload.kind, workload.namespace, cluster.manifests)
        if unknown := [each for each in found if each.source == "unknown"]:
            unread = cluster.unread_webhooks or unread
            if cluster.unread_webhooks is None:
                yield _ask_about_injection(identity, unknown, pods.name_external_webhooks())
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
        if container.source == "no_owner" and not container.own and _has_own_container(workload):
            source = pods.explain_addition(container.image)
            return container if source == "added" else replace(container, source=source)
        match = self._production.find_definition(delivery) if delivery else None
        if delivery is None or match is None:
            expected = self._find_in_manifest(identity, container, pods)
            return self._git.compare(container, expected, pods, delivery, set()) if expected else container
        files = self._files(delivery)
        expected = match.files.find_expected(workload, container, self._images(delivery), files)
        if expected is None:
            return container
        if not expected.image and pods.is_injected_in_template(container.image):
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


def _has_own_container(workload: Workload) -> bool:
    return any(each.own and each.role == "container" for each in workload.containers)


def _ask_about_injection(identity: str, containers: list[RunningContainer], webhooks: list[str]) -> Gap:
    """Return the gap for containers that only webhooks outside of the cluster can explain."""
    images = sorted({name_image(each.image) for each in containers})
    reason = (
        f"It is unknown whether a webhook outside of the cluster (`{'`, `'.join(webhooks)}`) "
        f"injects `{'`, `'.join(images)}`."
    )
    hint = "If the webhook does not inject one of these images, delete the Pod."
    at, code, values = containers[0].at, "kubernetes.external-webhook", (*webhooks, *images)
    return gap_at(at, RUNNING_CONTAINERS, identity, reason, code, values=values, hint=hint, hint_type="edit")
