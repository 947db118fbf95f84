"""Recognize workflows by their paths, without loading the parser."""

from __future__ import annotations

from pathlib import Path

SUFFIXES = frozenset({".yml", ".yaml"})


def repository_folder(path: Path) -> Path:
    """Return the folder of the repository to which a folder with workflows belongs."""
    return path.parent.parent if path.parent.name == ".github" else path.parent
