"""Resolves configured paths and globs below the folder of auditor.yaml."""

import re
from collections.abc import Iterator
from pathlib import Path

from auditor.collectors.kubernetes.manifests.kustomize.listed_files import exists
from auditor.readers.text import globs

_GLOB = re.compile(r"[*?\[]")


def expand(pattern: str, root: Path) -> Iterator[Path]:
    """Return the existing paths that match a pattern. Invalid globs match nothing."""
    path = root / pattern
    if not _GLOB.search(pattern) or not globs.has_pattern(pattern, root):
        if exists(path) or path.is_symlink():
            yield path
        return
    try:
        relative = pattern.removeprefix("./")
        yield from sorted(root.glob(relative)) or globs.find(relative, root, hidden=True, recursive=True)
    except ValueError, NotImplementedError, OSError:
        return
