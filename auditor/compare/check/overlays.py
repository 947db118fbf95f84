"""Find the files that can change the workloads of a kustomization that was not built completely."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, nodes
from auditor.analysis.production.names import ends_with_other_environment, names_production
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, parse


def find_inputs(incomplete: Mapping[str, int], sources: Iterable[str], root: Path) -> dict[str, int]:
    """Return file -> gap for the `incomplete` kustomizations, their overlays, and the patches and components of both.
    `sources`: the files that were read, relative to `root`."""
    by_folder = {posixpath.dirname(path) or ".": path for path in sources if posixpath.basename(path) in KUSTOMIZATIONS}
    overlays: dict[str, list[str]] = {}
    inputs: dict[str, list[str]] = {}
    for folder, path in by_folder.items():
        for key, text in _list_values(root, path):
            target = posixpath.normpath(posixpath.join(folder, text))
            target = by_folder.get(target, target)
            if key in {"resources", "bases", "components"} and not _is_other_environment(folder):
                overlays.setdefault(target, []).append(path)
            if key not in {"resources", "bases"}:
                inputs.setdefault(path, []).append(target)
    return _follow(_follow(incomplete, overlays), inputs)


def _is_other_environment(folder: str) -> bool:
    names = folder.split("/")
    return ends_with_other_environment(names[-1]) and not any(map(names_production, names))


def _list_values(root: Path, path: str) -> Iterator[tuple[str, str]]:
    """Yield each text of a kustomization that can be a path, with its top-level key."""
    with suppress(files.Unreadable, TextError):  # such a file has its own gap
        for document in parse(files.read(root / path, root=root)):
            for key, value in document.pairs():
                if value.kind != "scalar":
                    yield from ((key, node.text) for node in nodes(value) if node.text)


def _follow(start: Mapping[str, int], references: Mapping[str, list[str]]) -> dict[str, int]:
    """Return `start` and all files to which its references lead, each with the gap of its origin."""
    found, pending = dict(start), list(start)
    for path in pending:  # grows
        for target in references.get(path, ()):
            if target not in found:
                found[target] = found[path]
                pending.append(target)
    return found
