"""Finds the namespaces that production gets from folders such as `overlays/prod`, and from Argo CD and Flux."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from os.path import normpath
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.kubernetes import generators
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, listed_files
from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.analysis.vocabulary.stages import (
    ENVIRONMENT_PARENTS,
    ends_with_other_environment,
    ends_with_production,
    is_platform_namespace,
    is_shared,
    may_be_product_name,
    names_production,
)
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.discovery.base import MAX_FILE, Tree
from auditor.readers.folders import is_below, parents_of, shared_path
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError


class _Entry(NamedTuple):
    """A file that is applied."""

    path: Path
    namespace: str = ""
    """Replaces the namespace of its objects."""
    fallback: str = ""
    """Namespace of the objects that have none."""


class _Delivery(NamedTuple):
    """A source that an Application or a Flux Kustomization applies."""

    entries: list[_Entry]
    unread_namespace: str
    """Namespace of a chart, or of other content without manifests in this repository."""
    is_folder: bool
    is_other: bool
    """Whether its names indicate another environment than production."""
    is_production: bool
    """Whether it applies a folder that has the name of production, and no other name contradicts this."""


def _folder(repository: Path, path: str) -> Path:
    """Return a folder of a repository, or its root if the path leads outside."""
    folder = shared_path(normpath(repository / path.lstrip("/")))
    return folder if folder.is_relative_to(repository) else repository


def _flux_folder(obj: Object, path: Path, repository: Path) -> Path:
    """Return the folder that a Flux Kustomization in a file applies. An artifact can contain a folder around the file
    instead of the whole repository."""
    written = obj.node.text_at("spec", "path")
    folder = _folder(repository, written)
    if folder.is_dir() or obj.node.text_at("spec", "sourceRef", "kind") in {"", "GitRepository"}:
        return folder
    candidates = (_folder(parent, written) for parent in reversed(parents_of(path)) if repository in parent.parents)
    return next(filter(Path.is_dir, candidates), folder)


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
        self._deliveries: dict[Path, list[_Delivery]] = {}

    def named_namespaces(self) -> set[str]:
        """Return the namespaces that the folders of production deploy to, except those of cluster components."""
        paths = filter(self._is_production, {*self._kustomizations, *self._manifests})
        roots = [path for path in paths if path in self._delivering or not self._is_part_of_kustomization(path)]
        deliveries = [item for path in self._delivering for item in self._find_deliveries(path) if item.is_production]
        entries = [*map(_Entry, roots), *(entry for delivery in deliveries for entry in delivery.entries)]
        return self._namespaces(entries)

    def applied_namespaces(self) -> set[str]:
        """Return the namespaces that Argo CD and Flux deploy to without naming an environment, except those of cluster
        components. There are none if no folder is applied, or if production has its own Applications or Kustomizations."""
        delivering = [path for path in self._delivering if self._find_deliveries(path)]
        if any(map(self._is_production, delivering)):
            return set()
        roots = [path for path in delivering if path not in self._applied_elsewhere]
        deliveries = [delivery for path in roots for delivery in self._find_deliveries(path) if not delivery.is_other]
        return self._namespaces(map(_Entry, roots)) if any(delivery.is_folder for delivery in deliveries) else set()

    def namespaces_by_file(self) -> dict[str, set[str]]:
        """Return the namespaces that each file deploys to, by its path in its repository. Other environments and
        cluster components are omitted."""
        listed = {file for path in self._kustomizations for file in self._listed_by(path)}
        roots = {*self._kustomizations, *self._manifests} - listed
        by_file: dict[str, set[str]] = {}
        for entry in self._follow(
            _Entry(p, fallback="default") for p in roots if not self._is_other([p.stem], p.parent)
        ):
            file = entry.path.relative_to(self._tree.repository_of(entry.path)).as_posix()
            names = (name for name in self._used_namespaces(entry) if not is_platform_namespace(name))
            by_file.setdefault(file, set()).update(names)
        return by_file

    @cached_property
    def _applied_elsewhere(self) -> set[Path]:
        """Return the files that other environments get. They count only if production gets them too."""
        deliveries = [delivery for path in self._delivering for delivery in self._find_deliveries(path)]
        roots = [entry for delivery in deliveries if delivery.is_other for entry in delivery.entries]
        return {entry.path for entry in self._follow(roots)}

    def _follow(self, roots: Iterable[_Entry]) -> set[_Entry]:
        """Return the files that are applied with these, without those for other environments."""
        pending, seen = list(roots), set()
        while pending:
            entry = pending.pop()
            if entry in seen:
                continue
            seen.add(entry)
            if entry.path in self._kustomizations:
                inner = entry._replace(namespace=self._kustomization_namespace(entry))
                pending += [inner._replace(path=file) for file in self._listed_by(entry.path)]
            elif entry.path in self._delivering:
                deliveries = self._find_deliveries(entry.path)
                pending += [inner for delivery in deliveries if not delivery.is_other for inner in delivery.entries]
        return seen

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
            if obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease"):
                yield obj.node.text_at("spec", "targetNamespace") or entry.namespace or obj.namespace or entry.fallback
            elif obj.kind in WORKLOADS:
                yield entry.namespace or obj.namespace or entry.fallback
        if entry.path in self._delivering:
            yield from (item.unread_namespace for item in self._find_deliveries(entry.path) if not item.is_other)

    def _kustomization_namespace(self, entry: _Entry) -> str:
        return entry.namespace or "".join(node.text_at("namespace") for node in self._parse(entry.path)[:1])

    def _find_deliveries(self, path: Path) -> list[_Delivery]:
        if path not in self._deliveries:
            self._deliveries[path] = [item for obj in self._objects(path) for item in self._read_deliveries(path, obj)]
        return self._deliveries[path]

    def _read_deliveries(self, path: Path, obj: Object) -> Iterator[_Delivery]:
        repository = self._tree.repository_of(path)
        if obj.is_a("kustomize.toolkit.fluxcd.io", "Kustomization"):
            folder, namespace = _flux_folder(obj, path, repository), obj.node.text_at("spec", "targetNamespace")
            entries = [_Entry(file, namespace) for file in self._contents(folder)]
            names = [path.stem, obj.name]
            is_other = self._is_other(names, path.parent, folder)
            is_tenant = obj.node.get("spec", "serviceAccountName") is not None
            unread = (
                ""
                if entries or (folder.is_dir() and folder != repository)
                else namespace or (obj.namespace if is_tenant else "")
            )
            yield _Delivery(entries, unread, bool(entries), is_other, self._applies_production(names, path, folder))
        elif obj.is_a("argoproj.io", "Application", "ApplicationSet"):
            application = obj.node.get("spec", "template") or obj.node
            sources = [*filter(None, [application.get("spec", "source")]), *application.children("spec", "sources")]
            for parameters in generators.generate_parameters(obj, repository) or [{}]:
                namespace, cluster, name = (
                    generators.fill(application.text_at(*keys), parameters)
                    for keys in (
                        ("spec", "destination", "namespace"),
                        ("spec", "destination", "name"),
                        ("metadata", "name"),
                    )
                )
                for source in sources:
                    written = generators.fill(source.text_at("path"), parameters)
                    folder = _folder(repository, written)
                    contents = self._contents(folder) if written and not (folder / CHART).is_file() else []
                    values = [
                        Path(generators.fill(file, parameters)).stem for file in source.texts_at("helm", "valueFiles")
                    ]
                    names = [path.stem, name, cluster, namespace, *values]
                    yield _Delivery(
                        [_Entry(file, fallback=namespace) for file in contents],
                        namespace if not contents and (written or source.get("chart") is not None) else "",
                        bool(written),
                        self._is_other(names, path.parent, folder),
                        self._applies_production(names, path, folder),
                    )

    def _applies_production(self, names: list[str], path: Path, folder: Path) -> bool:
        """Return whether the object in a file applies a folder such as `shop/prod` to production."""
        is_named = is_below(folder, self._root) and ends_with_production(folder.name)
        return is_named and not self._is_other(names, path.parent)

    def _is_other(self, names: list[str], *folders: Path) -> bool:
        """Return whether names and folders indicate another environment, and none of them indicates production."""
        parts = [part for folder in folders for part in (folder, *parents_of(folder)) if is_below(part, self._root)]
        environments = [part for part in parts if part.parent.name in ENVIRONMENT_PARENTS]
        names = [*names, *(part.name for part in parts)]
        return not any(map(names_production, names)) and (
            any(ends_with_other_environment(name) and not may_be_product_name(name) for name in names)
            or any(ends_with_other_environment(part.name) or self._is_beside_production(part) for part in environments)
        )

    def _is_beside_production(self, folder: Path) -> bool:
        others = {path.relative_to(folder.parent).parts[0] for path in self._files_by_folder.get(folder.parent, ())}
        return any(map(names_production, others)) and not is_shared(folder.name)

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
        return [obj for node in self._parse(path) for obj in read_objects(node, Document("", "", b""))]

    def _parse(self, path: Path) -> list[Node]:
        if path not in self._documents:
            try:
                texts = self._tree.rendered.get(path) or [
                    self._kustomizations.get(path) or files.read(path, root=self._root, limit=MAX_FILE)
                ]
                self._documents[path] = [node for text in texts for node in parse_manifest(text)]
            except (files.Unreadable, TextError):  # reported when the manifests are read
                self._documents[path] = []
        return self._documents[path]
