"""Finds the namespaces of workloads that the folders of a production environment deploy, such as `overlays/prod`."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, listed_files
from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.analysis.production.names import ENVIRONMENT_PARENTS, is_platform_namespace, names_production
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.discovery.base import MAX_FILE
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError, parse


class ProductionFolders:
    """The kustomizations and manifests of a repository, which show what production gets."""

    def __init__(self, root: Path, kustomizations: Mapping[Path, bytes], manifests: Collection[Path]) -> None:
        self._root, self._kustomizations, self._manifests = root, kustomizations, set(manifests)
        self._seen: set[tuple[Path, str]] = set()

    def namespaces(self, applying: Collection[Path]) -> set[str]:
        """Return the namespaces of production workloads, except those of cluster components.

        `applying`: files through which Flux applies folders.
        """
        paths = filter(self._is_production, {*self._kustomizations, *self._manifests})
        pending = [(path, "") for path in paths if not self._is_part_of_kustomization(path)]
        pending += [target for path in applying if self._is_production(path) for target in self._flux_targets(path)]
        namespaces: set[str] = set()
        while pending:
            path, namespace = entry = pending.pop()
            if entry in self._seen:
                continue
            self._seen.add(entry)
            if path in self._kustomizations:
                namespace = namespace or "".join(node.text_at("namespace") for node in self._parse(path)[:1])
                listed = listed_files({path: self._kustomizations[path]}, [path])
                pending += [(file, namespace) for target in listed for file in self._contents(target)]
            elif path in self._manifests:
                namespaces |= {namespace or obj.namespace for obj in self._objects(path) if obj.kind in WORKLOADS}
        return {name for name in namespaces if name and not is_platform_namespace(name)}

    def _is_production(self, path: Path) -> bool:
        """Return whether a file is in the folder of a production environment. `apps/live-chat` is not one."""
        return any(
            names_production(folder.name)
            and (folder.parent.name in ENVIRONMENT_PARENTS or (folder.parent / "base").is_dir())
            for folder in path.parents
            if self._root in folder.parents
        )

    def _is_part_of_kustomization(self, path: Path) -> bool:
        """Return whether a kustomization in a folder around a file decides whether and where the file is applied."""
        folders = path.parents[1:] if path in self._kustomizations else path.parents
        return any(
            (other := folder / name) in self._kustomizations and self._is_production(other)
            for folder in folders
            for name in KUSTOMIZATIONS
        )

    def _flux_targets(self, path: Path) -> Iterator[tuple[Path, str]]:
        """Yield the files that the Flux Kustomizations in a file apply, each with its `targetNamespace`."""
        for obj in self._objects(path):
            if obj.is_a("kustomize.toolkit.fluxcd.io", "Kustomization"):
                folder = Path(normpath(self._root / obj.node.text_at("spec", "path").lstrip("/")))
                for file in self._contents(folder) if folder != self._root else ():
                    yield file, obj.node.text_at("spec", "targetNamespace")

    def _contents(self, target: Path) -> list[Path]:
        """Return a file itself, the kustomization of a folder, or the manifests in a folder without one."""
        if target in self._manifests:
            return [target]
        kustomizations = [target / name for name in KUSTOMIZATIONS if target / name in self._kustomizations]
        if kustomizations or target.suffix in {".yaml", ".yml", ".json"}:
            return kustomizations
        return [path for path in self._manifests if path.is_relative_to(target)]

    def _objects(self, path: Path) -> list[Object]:
        return [obj for node in self._parse(path) for obj in read_objects(node, Document("", "", b""))]

    def _parse(self, path: Path) -> list[Node]:
        try:
            return parse(files.read(path, root=self._root, limit=MAX_FILE))
        except (files.Unreadable, TextError):  # reported when the manifests are read
            return []
