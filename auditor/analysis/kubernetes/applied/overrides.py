"""Merge the `.argocd-source*.yaml` files of a folder into the source of an Application. Image Updater writes them."""

from collections.abc import Callable
from os.path import isfile
from pathlib import Path

from msgspec.structs import replace

from auditor.readers.text import files
from auditor.readers.text.node_builder import merge_values
from auditor.readers.text.yaml import Node, TextError, parse

type ReadOverride = Callable[[Path, Path], list[Node]]
"""Returns the documents of a file in a repository. Raises Unreadable or TextError."""
_FIXED = frozenset({"chart", "path", "repoURL", "targetRevision"})


def parse_override(file: Path, root: Path) -> list[Node]:
    """Return the documents of a file that does not become a source of the evidence."""
    return parse(files.read(file, root=root))


# upstream: argoproj/argo-cd reposerver/repository/repository.go, since 2.0
def merge_overrides(
    source: Node, folder: Path, application: str, root: Path, read: ReadOverride = parse_override
) -> tuple[Node, Path | None]:
    """Return a source after the JSON merge patches in its folder, and the first of these files that is unreadable."""
    for file in filter(isfile, (folder / ".argocd-source.yaml", folder / f".argocd-source-{application}.yaml")):
        try:
            patch = next(iter(read(file, root)), source)
        except files.Unreadable, TextError:
            return source, file
        patch = replace(source, entries={key: value for key, value in patch.pairs() if key not in _FIXED})
        source = merge_values(source, patch) or source
    return source, None
