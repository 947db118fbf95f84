"""Finds the objects of Argo CD and Flux in the files, with the files and images that each one applies."""

from collections.abc import Collection, Iterator
from functools import cached_property

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes import Config
from auditor.collectors.kubernetes.collecting import read_files
from auditor.collectors.kubernetes.gitops.applications import Applications
from auditor.collectors.kubernetes.gitops.contents import Contents
from auditor.collectors.kubernetes.gitops.images import Images
from auditor.collectors.kubernetes.gitops.origins import Origins
from auditor.collectors.kubernetes.gitops.updates import Updates
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.collectors.kubernetes.updaters import list_updates
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import DeployedInput, Workload
from auditor.model.record import group_by
from auditor.readers.text.images import split


class WrittenDeliveries:
    """The deliveries in the manifests of one entry in the configuration."""

    def __init__(self, config: Config, context: CollectContext) -> None:
        self.cluster = config.cluster
        self._manifests, (without_charts, self._deliveries), self._context = read_files(config, context)
        manifests = self._manifests
        everything = (*manifests.other_environments, *manifests.objects, *without_charts.objects)
        unique = {(obj.at(), obj.kind, obj.namespace, obj.name, obj.other_environment): obj for obj in everything}
        self.objects = [obj for obj in unique.values() if (obj.group, obj.kind) in COMPARED]
        self._updated = {update.applications for _, update in list_updates(manifests, self._context)} - {""}

    def has_updater(self, obj: Object) -> bool:
        """Return whether an object of an updater selects an Application, or may select one of an ApplicationSet."""
        if obj.kind == "ApplicationSet":
            return bool(self._updated)
        return obj.kind == "Application" and matches_any(self._updated, obj.name)

    def is_production(self, obj: Object) -> bool:
        """Return whether a delivery belongs to production. A source of Flux does unless its file names another stage."""
        decided = self._deliveries.find(obj) if self._deliveries else []
        return (
            any(each.decision.rule.result == "production" for each in decided) if decided else not obj.other_environment
        )

    def list_files(self, obj: Object, name: str) -> set[str]:
        """Return the folders and files that a delivery applies. `name`: that of a generated Application."""
        if self._deliveries is None:
            return set()
        found = [
            each for each in self._deliveries.find(obj) if obj.kind != "ApplicationSet" or each.source.name == name
        ]
        sources = [each.source for each in found if each.source.is_from_git]
        paths = (path for it in sources for path in (it.folder, *(it.repository / file for file in it.values_files)))
        return set(map(self._context.uri, paths)).union(*map(self._deliveries.list_files, found))

    def list_pinned_images(self, obj: Object, name: str) -> Iterator[DeployedInput]:
        """Yield the images whose version a delivery determines. A tag counts only in a manifest, because a chart can
        change the tag in its values, and only if Argo CD is not told to ignore differences."""
        if self._readers is None:
            return
        applications, contents, images = self._readers
        keeps_tags = (obj.node.get("spec", "template") or obj.node).get("spec", "ignoreDifferences") is None
        for application in (each for each in applications.read(obj) if each.name == name):
            found = [each for each in contents.list_inputs(application)[0] if each.type == "image"]
            in_manifests = [each for uri in contents.list_files(application) for each in images.by_file.get(uri, ())]
            tagged = {it.name for it in in_manifests if keeps_tags and it.origin == "registry" and split(it.name)[1]}
            # An updater or a variable can replace what another line pins.
            moving = {split(each.name)[0] for each in found if each.origin != "pinned" and each.name not in tagged}
            yield from (each for each in found if split(each.name)[0] not in moving)

    def find_images(self, workload: Workload, files: Collection[str]) -> dict[str, str]:
        """Return container -> image in the manifest of a running workload, if it is in one of these files."""
        named = self._by_name.get((workload.kind, workload.name), ())
        written = (obj for obj in named if obj.namespace in {"", workload.namespace} and obj.document.uri in files)
        containers = (each.node for obj in written for each in list_containers(obj.kind, obj.node))
        return {node.text_at("name"): node.text_at("image") for node in containers}

    @cached_property
    def _by_name(self) -> dict[tuple[str, str], list[Object]]:
        return group_by(self._manifests.objects, lambda obj: (obj.kind, obj.name))

    @cached_property
    def _readers(self) -> tuple[Applications, Contents, Images] | None:
        if self._deliveries is None:
            return None
        manifests, origins = self._manifests, Origins(self._context, is_own_image=bool)
        images = Images(manifests, Updates(self.cluster, manifests, origins), origins)
        return Applications(manifests, origins, self._deliveries), Contents(manifests, origins, images), images
