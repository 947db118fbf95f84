"""Find the files that can change the workloads of a kustomization that was not built completely."""

import posixpath
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, nodes
from auditor.analysis.vocabulary.stages import ends_with_other_environment, names_production
from auditor.discovery.base import ARCHIVES, NOT_LIVE
from auditor.readers.git.commits import SUBMODULE
from auditor.readers.git.placeholders import mark_searches
from auditor.readers.git.trees import Tree
from auditor.readers.text import files
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import TextError


class Overlays:
    """The references of the kustomizations in a tree. Paths are relative to its root."""

    def __init__(self, tree: Tree, read: Collection[str]) -> None:
        """`read`: the files that the audit has read."""
        self._overlays: dict[str, list[str]] = {}
        self._inputs: dict[str, list[str]] = {}
        self._without_base: set[str] = set()
        self._unread_production: set[str] = set()
        paths = [path for path in tree.files if posixpath.basename(path) in KUSTOMIZATIONS]
        by_folder = {posixpath.dirname(path) or ".": path for path in paths}
        for folder, path in by_folder.items():
            names = folder.split("/")
            if path not in read and not (NOT_LIVE | ARCHIVES).isdisjoint(names):
                continue
            values = list(_list_values(tree, path))
            is_production = any(map(names_production, [*names, *(text for key, text in values if key == "namespace")]))
            if is_production and path not in read:
                self._unread_production.add(path)
            for key, text in values:
                target = posixpath.normpath(posixpath.join(folder, text))
                target = by_folder.get(target, target)
                if key in {"resources", "bases", "components"}:
                    if is_production or not ends_with_other_environment(names[-1]):
                        self._overlays.setdefault(target, []).append(path)
                    if target not in tree.files or tree.files[target].kind == SUBMODULE:
                        self._without_base.add(path)
                if key not in {"resources", "bases", "namespace"}:
                    self._inputs.setdefault(path, []).append(target)

    def find_inputs(self, incomplete: Mapping[str, int]) -> dict[str, int]:
        """Return file -> gap for the `incomplete` kustomizations, their overlays, and their patches and components."""
        return _follow(_follow(incomplete, self._overlays), self._inputs)

    def find_undiscovered(self) -> set[str]:
        """Return the production overlays outside of the sources whose base is remote, missing or in an empty
        submodule. Add the kustomizations between both, and all their patches and components."""
        affected = _follow(dict.fromkeys(self._without_base), self._overlays)
        overlays = dict.fromkeys(self._unread_production.intersection(affected))
        bases: dict[str, list[str]] = {}
        for base in affected:
            for overlay in self._overlays.get(base, ()):
                bases.setdefault(overlay, []).append(base)
        return set(_follow(_follow(overlays, bases), self._inputs))


def _list_values(tree: Tree, path: str) -> Iterator[tuple[str, str]]:
    """Yield the namespace of a kustomization and each text that can be a path, with its top-level key."""
    with mark_searches("unsupported"), suppress(files.Unreadable, TextError):  # an unreadable source has its own gap
        for document in parse_kustomization_file(files.read(tree.folder / path, root=tree.folder)):
            for key, value in document.pairs():
                if value.kind != "scalar" or key == "namespace":
                    yield from ((key, node.text) for node in nodes(value) if node.text)


def _follow[T](start: Mapping[str, T], references: Mapping[str, list[str]]) -> dict[str, T]:
    """Return `start` and all files to which its references lead, each with the value of its origin."""
    found, pending = dict(start), list(start)
    for path in pending:  # grows
        for target in references.get(path, ()):
            if target not in found:
                found[target] = found[path]
                pending.append(target)
    return found
