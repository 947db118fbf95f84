"""Determines how the files of a build reach a cluster if neither Argo CD nor Flux applies them."""

from collections.abc import Iterable, Mapping
from functools import cached_property
from itertools import dropwhile
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applications_in_values import has_applications
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.installation import controller_of_address
from auditor.analysis.kubernetes.objects import NOWHERE, ManifestGap, Object, join_clusters
from auditor.analysis.rollouts import OBJECTS
from auditor.analysis.vocabulary.stages import (
    ends_with_other_environment,
    names_production,
)
from auditor.collectors.kubernetes.manifests.delivery import suspension, unapplied_folders
from auditor.collectors.kubernetes.manifests.kustomize import set_images
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Cluster, Way
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError
from auditor.words import list_cited

MARKS = (b"toolkit.fluxcd.io/", b"argoproj.io/")
"""Texts in files that may contain objects of Argo CD or Flux."""


DELIVERING = frozenset({"Kustomization", "Application", "ApplicationSet", "GitRepository"})
BASES = frozenset({"base", "bases"})
_KINDS = tuple(kind.encode() for kind in sorted(DELIVERING))


def may_deliver(_: Path, data: bytes) -> bool:
    """Return whether a file may contain objects through which Argo CD or Flux deploy others. See `files.Summary`."""
    return (any(mark in data for mark in MARKS) and any(kind in data for kind in _KINDS)) or has_applications(data)


def list_possible_deliveries(build: Build) -> list[Path]:
    """Return the manifests from the first one that cannot be read or may contain objects of Argo CD or Flux."""

    def is_plain(path: Path) -> bool:
        try:
            return not may_deliver(path, files.read(path, root=build.context.root, is_tracked=False))
        except files.Unreadable, TextError:
            return False

    files.add_opened({may_deliver})
    return list(
        dropwhile(is_plain, (path for path in build.pending if path not in build.patches and path not in build.done))
    )


def find_omission(ways: list[Way]) -> str:
    """Return why a production cluster may get a file in none of these ways, "" if each gets it."""
    production = [way for way in ways if not way.other_environment] or ways
    certain = [way for way in production if not way.omission]
    clusters = {cluster for way in certain for cluster in way.clusters}
    return next((way.omission for way in production if not certain or not way.clusters <= clusters), "")


def _is_list_of_deliveries(objects: list[Object]) -> bool:
    """Return whether a build creates deliveries, and no workloads, rollouts or releases of its own."""
    has_workloads = any(obj.runs_pods or obj.kind in {*OBJECTS, "HelmRelease"} for obj in objects)
    return not has_workloads and any(obj.kind in DELIVERING for obj in objects)


class AppliedFolders:
    """The folders of a build that reach a cluster. `DeliveredFolders` adds the effects of Argo CD and Flux."""

    def __init__(self, build: Build) -> None:
        self._build = build
        self.sources: list[AppliedSource] = []
        """The folders that Argo CD and Flux apply."""
        self.image_sources: set[str] = set()
        """Sources whose `images` can also change deliveries, or objects that are not read."""
        self._missing_paths: dict[int, set[Path]] = {}
        """Position of a missing path in `Manifests.unread` -> the folders whose builds need it."""

    @cached_property
    def _unapplied(self) -> unapplied_folders.UnappliedFolders:
        return unapplied_folders.UnappliedFolders({}, (), self._build)

    def build_applied_bases(self) -> None:
        """Build the bases that a command applies directly, if otherwise only other environments use them."""
        build = self._build
        for path, ways in list(build.uses.items()):
            is_base = all(way.other_environment for way in ways) and not build.aside(path.parent)
            if is_base and self._unapplied.is_applied_by_command(path.parent.absolute()):
                build.build(path)

    def ways(self, path: Path) -> list[Way]:
        """Return all ways in which the objects of a file or kustomization reach a cluster."""
        build = self._build
        ways = build.ways.get(path) or build.uses.get(path) or [Way((), path.parent, build.aside(path.parent))]
        return [replace(way, clusters=self._cluster_in_path(way.root)) for way in ways]

    def delivers(self, ways: Iterable[Way]) -> bool:
        """Return whether Argo CD or Flux applies one of these folders."""
        return False

    def selects(self, path: Path) -> bool:
        """Return whether Argo CD may apply a file as a plain manifest."""
        return False

    def omits(self, ways: Iterable[Way]) -> bool:
        """Return whether Argo CD or Flux would be expected to apply these folders, but applies none of them."""
        return False

    def is_abandoned(self, ways: list[Way]) -> bool:
        """Return whether Argo CD or Flux applies other folders, and nothing applies or names these."""
        is_unnamed = (way.delivered is None and self._unapplied.is_unnamed(way.root.absolute()) for way in ways)
        return bool(self.sources) and all(is_unnamed)

    def find_suspension(self, obj: Object, ways: list[Way]) -> str:
        """Return why production may not get the current version of an object, "" if it does."""
        return suspension.find_suspension(obj) if obj.group.endswith(("argoproj.io", ".toolkit.fluxcd.io")) else ""

    def _is_left_out(self, ways: list[Way]) -> bool:
        """Return whether Argo CD or Flux applies only the folders beside these."""
        return False

    def _is_explained_by_delivery(self, folder: Path) -> bool:
        """Return whether an object of Argo CD or Flux shows why a folder belongs to another environment."""
        return False

    def add_kustomizations(self) -> None:
        """Add the kustomizations that production uses, what they add from sources that cannot be read, and the images
        that they set in it. One that lists a missing path cannot be built, so it is ignored if nothing applies it."""
        manifests = self._build.found
        for path, document, kustomization in list(self._build.kustomizations()):
            ways = [way for way in self.ways(path) if not way.other_environment]
            if not ways:
                continue
            manifests.kustomizations += [(document, node) for node in kustomization.nodes]
            self.record_production_file(document, ways)
            self._add_remote_installations(document, kustomization.nodes, ways)
            additions = [change for change in kustomization.changes if change.adds_objects]
            has_custom_fields = any("images" in change.requires for change in kustomization.changes)
            if has_custom_fields or kustomization.charts or any(change.hides is None for change in additions):
                manifests.set_images += [image for way in ways for image in set_images.images_of_way(way)]
                self._add_image_sources(ways)
            is_left_out = bool(additions) and self._is_left_out(ways)
            for change in additions:
                if change.unrelated or (change.lists_missing_path and is_left_out):
                    continue
                if change.lists_missing_path:
                    self._missing_paths[len(manifests.unread)] = {way.root for way in ways}
                reason = f"{document.uri}: {change.reason}"
                values = (document.uri, *change.names, *list_cited(change.reason))
                gap = ManifestGap(reason, document.source, change.line, code="kubernetes.unread-objects", values=values)
                manifests.unread.append(replace(gap, hides=change.hides, only_remote=True))

    def limit_missing_paths(self, objects: Mapping[Path, list[Object]]) -> None:
        """Record that a missing path in a list of deliveries hides no Rollout or Canary for the Deployments of other
        folders. `objects`: the content of each file that was read."""
        if not self._missing_paths:
            return
        by_root: dict[Path, list[Object]] = {}
        for path, ways in self._build.ways.items():
            for root in {way.root for way in ways}:
                by_root.setdefault(root, []).extend(objects.get(path, ()))
        unread = self._build.found.unread
        for index, roots in self._missing_paths.items():
            if all(_is_list_of_deliveries(by_root.get(root, [])) for root in roots):
                unread[index] = replace(unread[index], controlled_namespaces=frozenset())

    def _add_remote_installations(self, document: Document, nodes: Iterable[Node], ways: list[Way]) -> None:
        """Record the controllers whose published manifests a kustomization lists."""
        for entry in (entry for node in nodes for key in ("resources", "bases") for entry in node.children(key)):
            if name := controller_of_address(entry.text):
                is_applied = not (self.omits(ways) or self.is_abandoned(ways))
                clusters = join_clusters(way.clusters for way in ways) if is_applied else frozenset({NOWHERE})
                obj = Object("", "", "Kustomization", "", name, entry, document, clusters=clusters)
                self._build.found.installations.append((name, obj))

    def _add_image_sources(self, ways: Iterable[Way]) -> None:
        self.image_sources.update(document.source for way in ways for document, change in way.steps if change.replacing)

    def record_production_file(self, document: Document, ways: list[Way]) -> None:
        """Record the deployed folders that use a file, and whether one has the name of a production environment."""
        for way in ways:
            if way.delivered is not None and not way.other_environment:
                self._build.found.delivered.setdefault(way.delivered, set()).add(document.uri)
        if any(not way.other_environment and names_production(way.root.name) for way in ways):
            self._build.found.production_files.add(document.uri)

    def record_ignored_folders(self, document: Document, ways: Iterable[Way]) -> None:
        """Record the folders with a file that production does not get, unless a name shows this or they are bases."""
        context = self._build.context
        for way in ways:
            root = way.root.absolute()
            if way.is_excluded and not way.other_environment:
                self._build.found.excluded_files[document.uri] = context.uri(way.root)
            if way.other_environment and root.name not in BASES and way.root not in self._build.components:
                folder = context.uri(way.root)
                is_named = any(map(ends_with_other_environment, folder.split("/")))
                if not is_named and not self._is_explained_by_delivery(way.root):
                    self._build.found.ignored_folders.setdefault(folder, set()).add(document.uri)

    def _cluster_in_path(self, folder: Path) -> frozenset[Cluster]:
        """Return the cluster that a folder stands for, nothing if the path names none."""
        cluster = self._build.environments.cluster_folder(folder)
        return frozenset() if cluster is None else frozenset({(cluster.parent.as_posix(), cluster.name)})
