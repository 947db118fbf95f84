"""Finds the objects of Argo CD and Flux in the files, with the files and images that each one applies."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.readiness.footprint import name_image
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes import Config
from auditor.collectors.kubernetes.collecting import read_files
from auditor.collectors.kubernetes.gitops.applications import Applications
from auditor.collectors.kubernetes.gitops.contents import Contents
from auditor.collectors.kubernetes.gitops.images import Images
from auditor.collectors.kubernetes.gitops.origins import Origins, image_input
from auditor.collectors.kubernetes.gitops.updates import Updates
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.collectors.kubernetes.updaters import list_updates
from auditor.collectors.kubernetes.workloads import list_image_volumes
from auditor.evidence.context import CollectContext
from auditor.model.facts.containers import RunningContainer
from auditor.model.facts.kubernetes import DeployedInput, Workload
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.images import split
from auditor.readers.text.yaml import text_of


class Expected(NamedTuple):
    """What Git has for a container."""

    image: str
    """Empty if the manifest has no such container."""
    at: At
    images: Sequence[DeployedInput] = ()
    """All images that the container may have."""
    allows_any_version: bool = False
    """Whether an updater, a job or a variable sets the version."""
    is_in_values: bool = False
    """Whether the version is a tag outside of a manifest."""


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

    def list_images(self, obj: Object, name: str) -> dict[str, list[DeployedInput]]:
        """Return repository -> the images that a delivery sets. `name`: that of a generated Application."""
        if self._readers is None:
            return {}
        applications, contents = self._readers
        inputs = (it for each in applications.read(obj) if each.name == name for it in contents.list_inputs(each)[0])
        return group_by((each for each in inputs if each.type == "image"), lambda each: name_image(each.name))

    def find_expected(
        self,
        workload: Workload,
        container: RunningContainer,
        images: Mapping[str, list[DeployedInput]],
        files: Collection[str],
    ) -> Expected | None:
        """Return what Git has for a container, None if this is unknown. `images`, `files`: those of its delivery."""
        named = self._by_name.get((workload.kind, workload.name), ())
        manifests = [obj for obj in named if obj.namespace in {"", workload.namespace} and obj.document.uri in files]
        written = next((it for obj in manifests for name, it in _list_images(obj) if name == container.name), None)
        names = [container.image, written.name] if written else [container.image, container.replaces]
        for name in filter(None, map(name_image, names)):
            # The image in the manifest of another container is not meant for this one.
            found = [
                it for it in images.get(name, ()) if not written or it.name == written.name or it.at not in self._lines
            ]
            if found and (written or container.own or container.replaces):
                is_moving = any(each.origin == "unknown" or not any(split(each.name)[1:]) for each in found)
                is_in_values = any(each.origin != "pinned" and each.at not in self._lines for each in found)
                is_in_values &= name == name_image(container.image)
                return Expected(found[0].name, found[0].at, found, is_moving, is_in_values)
        if manifests and not written and not any(obj.altered or obj.generated for obj in manifests):
            return Expected("", manifests[0].at())
        return None

    @cached_property
    def _lines(self) -> set[At]:
        """Return the locations of the images of all workloads."""
        return {image.at for obj in self._manifests.objects for _, image in _list_images(obj)}

    @cached_property
    def _by_name(self) -> dict[tuple[str, str], list[Object]]:
        return group_by(self._manifests.objects, lambda obj: (obj.kind, obj.name))

    @cached_property
    def _readers(self) -> tuple[Applications, Contents] | None:
        if self._deliveries is None:
            return None
        manifests, origins = self._manifests, Origins(self._context, is_own_image=bool)
        images = Images(manifests, Updates(self.cluster, manifests, origins), origins)
        return Applications(manifests, origins, self._deliveries), Contents(manifests, origins, images)


def _list_images(obj: Object) -> Iterator[tuple[str, DeployedInput]]:
    """Yield the name and the image of each container and image volume of a manifest."""
    containers = ((each.name, each.node.get("image")) for each in list_containers(obj.kind, obj.node))
    for name, node in (*containers, *list_image_volumes(obj)):
        yield name, image_input(text_of(node), obj.at(node))
