"""Finds the namespaces that production gets from folders such as `overlays/prod`, and from Argo CD and Flux."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.rules import ProductionTable
from auditor.analysis.kubernetes.applied.sources import FLUX, AppliedSource, read_sources
from auditor.analysis.kubernetes.applied.walk import find_reachable
from auditor.analysis.kubernetes.applied.written import WrittenDeliveries, name_document
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, listed_files
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.vocabulary.stages import (
    ENVIRONMENT_PARENTS,
    ends_with_production,
    is_platform_namespace,
    names_production,
)
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.discovery.base import MAX_FILE, Tree
from auditor.readers.folders import is_below, parents_of
from auditor.readers.text import files
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import Node, TextError


class _Entry(NamedTuple):
    """A file that is applied."""

    path: Path
    namespace: str = ""
    """Replaces the namespace of its objects."""
    fallback: str = ""
    """Namespace of the objects that have none."""


def _follows_kustomization(obj: Object) -> bool:
    """Return whether a HelmRelease installs its chart in its own namespace."""
    return obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease") and not obj.node.text_at("spec", "targetNamespace")


class ProductionFolders:
    """The kustomizations and manifests of a repository, which show what production gets.

    `delivering`: the manifests that may contain Applications, ApplicationSets or Flux Kustomizations. The templates of
    charts that render such objects count too.
    """

    def __init__(
        self,
        tree: Tree,
        kustomizations: Mapping[Path, bytes],
        manifests: Collection[Path],
        delivering: Collection[Path],
    ) -> None:
        self._tree, self._root = tree, tree.root
        self._kustomizations, self._delivering = kustomizations, {*delivering, *tree.rendered}
        self._manifests = {*manifests, *delivering} - kustomizations.keys()
        self._kustomizations_in: dict[Path, list[Path]] = {}
        for path in sorted(kustomizations, key=lambda path: KUSTOMIZATIONS.index(path.name)):
            self._kustomizations_in.setdefault(parents_of(path)[0], []).append(path)
        self._documents: dict[Path, list[Node]] = {}
        self._environments = Environments(tree.scope, tree.base, tree.repository_of)

    def named_namespaces(self) -> set[str]:
        """Return the namespaces that the folders of production deploy to, except those of cluster components."""
        paths = filter(self._is_production, {*self._kustomizations, *self._manifests})
        roots = [path for path in paths if path in self._delivering or not self._is_part_of_kustomization(path)]
        sources = [
            source
            for path in self._delivering
            for source in self._select_sources(path)
            if is_below(source.folder, self._root) and ends_with_production(source.folder.name)
        ]
        return self._namespaces([*map(_Entry, roots), *self._entries(sources)])

    def applied_namespaces(self) -> set[str]:
        """Return the namespaces that Argo CD and Flux deploy to without naming an environment, except those of cluster
        components. There are none if no folder is applied, or if production has its own Applications or Kustomizations."""
        delivering = [path for path in self._delivering if self._sources[path]]
        if any(map(self._is_production, delivering)):
            return set()
        roots = [path for path in delivering if path not in self._applied_elsewhere]
        sources = (source for path in roots for source in self._select_sources(path))
        has_folder = any(any(self._entries([item])) if item.by.group == FLUX else item.path for item in sources)
        return self._namespaces(map(_Entry, roots)) if has_folder else set()

    def namespaces_by_file(self) -> dict[str, set[str]]:
        """Return the namespaces that each file deploys to, by its path in its repository. Other environments and
        cluster components are omitted."""
        listed = {file for path in self._kustomizations for file in self._listed_by(path)}
        roots = {*self._kustomizations, *self._manifests} - listed
        by_file: dict[str, set[str]] = {}
        for entry in self._follow(_Entry(path, fallback="default") for path in roots if not self._is_other(path)):
            file = entry.path.relative_to(self._tree.repository_of(entry.path)).as_posix()
            names = (name for name in self._used_namespaces(entry) if not is_platform_namespace(name))
            by_file.setdefault(file, set()).update(names)
        return by_file

    @cached_property
    def _applied_elsewhere(self) -> set[Path]:
        """Return the files that other environments get. They count only if production gets them too."""
        sources = (source for path in self._delivering for source in self._select_sources(path, is_other=True))
        return {entry.path for entry in self._follow(self._entries(sources))}

    def _follow(self, roots: Iterable[_Entry]) -> set[_Entry]:
        """Return the files that are applied with these, without those for other environments."""
        return find_reachable(roots, self._applied_by)

    def _applied_by(self, entry: _Entry) -> Iterable[_Entry]:
        if entry.path not in self._kustomizations:
            return self._entries(self._select_sources(entry.path))
        namespace = self._kustomization_namespace(entry)
        return [_Entry(file, namespace, entry.fallback) for file in self._listed_by(entry.path)]

    def _listed_by(self, kustomization: Path) -> list[Path]:
        targets = listed_files({kustomization: self._kustomizations[kustomization]}, [kustomization])
        return [file for target in targets for file in self._contents(target)]

    def _namespaces(self, roots: Iterable[_Entry]) -> set[str]:
        names = {name for entry in self._follow(roots) for name in self._used_namespaces(entry)}
        return {name for name in names if name and not is_platform_namespace(name)}

    def _used_namespaces(self, entry: _Entry) -> Iterator[str]:
        """Yield the namespaces in which a file runs workloads or installs charts."""
        if entry.path in self._kustomizations:
            for chart in (chart for node in self._parse(entry.path) for chart in node.children("helmCharts")):
                yield self._kustomization_namespace(entry) or chart.text_at("namespace") or entry.fallback
            return
        for obj in self._objects(entry.path):
            if obj.runs_pods or _follows_kustomization(obj):
                yield entry.namespace or obj.namespace or entry.fallback
        yield from map(self._unread_namespace, self._select_sources(entry.path))

    def _kustomization_namespace(self, entry: _Entry) -> str:
        return entry.namespace or "".join(node.text_at("namespace") for node in self._parse(entry.path)[:1])

    @cached_property
    def _sources(self) -> dict[Path, list[AppliedSource]]:
        """Return the sources that each file applies. A HelmRelease without `targetNamespace` counts as a workload
        instead, because a kustomization can set its namespace."""
        objects = {path: self._objects(path) for path in sorted(self._delivering)}
        flux = FluxSources(obj for found in objects.values() for obj in found)
        return {
            path: [
                source
                for obj in found
                if not _follows_kustomization(obj)
                for source in read_sources(obj, path, self._tree.repository_of(path), flux)
            ]
            for path, found in objects.items()
        }

    @cached_property
    def _table(self) -> ProductionTable:
        written = WrittenDeliveries(self._kustomizations, self._environments)
        return written.build_table([source for sources in self._sources.values() for source in sources])

    def _select_sources(self, path: Path, *, is_other: bool = False) -> list[AppliedSource]:
        return [source for source in self._sources.get(path, ()) if self._table.decide(source).is_other == is_other]

    def _entries(self, sources: Iterable[AppliedSource]) -> Iterator[_Entry]:
        """Yield the files that sources may apply directly. The address is ignored, so that a renamed repository keeps
        its production namespaces."""
        for source in sources:
            is_flux = source.by.group == FLUX
            if source.path and not source.path.startswith("..") and (is_flux or not (source.folder / CHART).is_file()):
                for file in self._contents(source.folder):
                    yield _Entry(file, source.namespace) if is_flux else _Entry(file, fallback=source.namespace)

    def _unread_namespace(self, source: AppliedSource) -> str:
        """Return the namespace of a chart, or of other content without manifests in this repository."""
        if any(self._entries([source])):
            return ""
        if source.by.group != FLUX:
            return source.namespace if source.release.chart else ""
        if is_below(source.folder, source.repository) and source.folder.is_dir():
            return ""
        return source.namespace or (source.by.namespace if source.node.get("serviceAccountName") is not None else "")

    def _is_other(self, path: Path) -> bool:
        """Return whether the folder or the name of a file shows another environment, and neither shows production."""
        signs = {self._environments.is_other(path.parent), self._environments.is_other(path.with_suffix(""))}
        return True in signs and False not in signs

    def _is_production(self, path: Path) -> bool:
        """Return whether a file is in the folder of a production environment. `apps/live-chat` is not one."""
        return any(
            names_production(folder.name)
            and (folder.parent.name in ENVIRONMENT_PARENTS or (folder.parent / "base").is_dir())
            for folder in parents_of(path)
            if is_below(folder, self._root)
        )

    def _is_part_of_kustomization(self, path: Path) -> bool:
        """Return whether a kustomization in a folder around a file decides whether and where the file is applied."""
        folders = parents_of(path)[1:] if path in self._kustomizations else parents_of(path)
        return any(
            self._is_production(other) for folder in folders for other in self._kustomizations_in.get(folder, ())
        )

    def _contents(self, target: Path) -> list[Path]:
        """Return a file itself, the kustomization of a folder, or the manifests and outermost kustomizations in a
        folder without one. The root is not searched, because it usually stands for that of another repository."""
        if target in self._manifests:
            return [target]
        kustomizations = self._kustomizations_in.get(target, [])
        if kustomizations or target.suffix in {".yaml", ".yml", ".json"} or target == self._tree.repository_of(target):
            return kustomizations
        inside = self._files_by_folder.get(target, [])
        built = {path.parent for path in inside if path in self._kustomizations}
        return [
            path
            for path in inside
            if built.isdisjoint(parents_of(path)[1:] if path in self._kustomizations else parents_of(path))
        ]

    @cached_property
    def _files_by_folder(self) -> dict[Path, list[Path]]:
        """Return folder -> the manifests and kustomizations in it, at any depth."""
        by_folder: dict[Path, list[Path]] = {}
        for path in (*self._manifests, *self._kustomizations):
            for folder in parents_of(path):
                by_folder.setdefault(folder, []).append(path)
        return by_folder

    def _objects(self, path: Path) -> list[Object]:
        return [obj for node in self._parse(path) for obj in read_objects(node, name_document(path))]

    def _parse(self, path: Path) -> list[Node]:
        if path not in self._documents:
            try:
                texts = self._tree.rendered.get(path) or [
                    self._kustomizations.get(path) or files.read(path, root=self._root, limit=MAX_FILE)
                ]
                parse = parse_kustomization_file if path.name in KUSTOMIZATIONS else parse_manifest
                self._documents[path] = [node for text in texts for node in parse(text)]
            except files.Unreadable, TextError:  # reported when the manifests are read
                self._documents[path] = []
        return self._documents[path]
