"""Compares the workloads of a delivery with what Git defines: their images, and whether they exist."""

from collections.abc import Iterator, Mapping
from posixpath import basename

from msgspec import UNSET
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
from auditor.model.facts.kubernetes import Applied, DeployedInput, Difference, ImageUpdate, Workload, WorkloadContainer
from auditor.model.place import Source
from auditor.model.record import group_by
from auditor.readers.text.images import shorten_digests, split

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
        found |= self._compare_images(delivery, files)
        for identity in (name for name in delivery.workloads if name in manifests and manifests[name].differs):
            skips_review = found[identity].skips_review if identity in found else UNSET
            found[identity] = replace(manifests[identity], skips_review=skips_review, workloads=[identity])
        obj = delivery.obj
        return {
            name: replace(fact, applied_by=f"{obj.kind}/{obj.namespace}/{obj.name}") for name, fact in found.items()
        }

    def _compare_images(self, delivery: Running, files: set[str]) -> Iterator[tuple[str, Applied]]:
        """Yield each workload that runs another image than its delivery sets. `files`: those that it applies."""
        match, sources = self._production.find_definition(delivery), self._context.sources
        if match is None or match.is_updated or self._production.has_other_content(delivery):
            return  # a delivery that differs is the cause
        pinned = group_by(match.files.list_pinned_images(match.obj, delivery.obj.name), lambda it: name_image(it.name))
        for identity, workload in delivery.workloads.items():
            others = list(_list_other_images(workload, pinned, match.files.find_images(workload, files)))
            if not others:
                continue
            differences = [_describe(container, image, sources) for container, image in others]
            fact = Applied(
                at=differences[0].at, kind=workload.kind, name=workload.name, there=True, differences=differences
            )
            located = ((sources[image.at.source].uri, container) for container, image in others)
            is_in_no_commit = any(uri in files and self._releases.excludes(delivery, uri, it) for uri, it in located)
            if is_in_no_commit or not (
                self._releases.explains(delivery, fact, files) or self._releases.explains(delivery.parent, fact)
            ):
                yield identity, replace(fact, skips_review=True, workloads=[identity])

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


def _list_other_images(
    workload: Workload, pinned: Mapping[str, list[DeployedInput]], written: Mapping[str, str]
) -> Iterator[tuple[WorkloadContainer, DeployedInput]]:
    """Yield each container that runs another image, with the pinned one. `written`: container -> image in its manifest."""
    for container in (each for each in workload.containers if each.role != "ephemeral"):
        name = name_image(container.image)
        if name in pinned:
            if container.own and not any(_is_same(container, each.name) for each in pinned[name]):
                yield container, pinned[name][0]
        elif versions := pinned.get(name_image(written.get(container.name, ""))):
            # A mirror changes the registry, but keeps the digest, or else the last part of the name and the tag.
            mirrored = (it for it in versions if split(it.name)[2] or basename(split(it.name)[0]) == basename(name))
            if not any(_is_same(container, each.name) for each in mirrored):
                yield container, versions[0]


def _is_same(container: WorkloadContainer, reference: str) -> bool:
    _, tag, digest = split(reference)
    return container.digest == digest if digest else container.tag == tag


def _describe(container: WorkloadContainer, pinned: DeployedInput, sources: Mapping[str, Source]) -> Difference:
    return Difference(
        field=f'containers["{container.name}"].image',
        written=shorten_digests(pinned.name),
        file=f"{basename(sources[pinned.at.source].uri)}:{pinned.at.line}",
        live=shorten_digests(container.image),
        at=pinned.at,
        live_at=container.at,
    )
