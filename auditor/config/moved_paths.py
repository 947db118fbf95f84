"""Find the new location of a file or folder that is no longer where `auditor.yaml` expects it."""

from __future__ import annotations

import hashlib
import posixpath
import re
from collections.abc import Iterable, Mapping
from functools import cached_property
from pathlib import Path

from auditor.config.paths import ConfiguredPath
from auditor.model.record import prefixes
from auditor.readers.folders import walk
from auditor.readers.text import files

_WORD = re.compile(r"[^\s`,;:()]+")


def mentioned_paths(text: str) -> list[str]:
    """Return the words of a message as paths."""
    return [posixpath.normpath(word.removesuffix(".") or ".") for word in _WORD.findall(text)]


class NewPaths:
    """The files in the folder of `auditor.yaml` that a missing path may have become."""

    def __init__(self, root: Path, configured: Iterable[ConfiguredPath]) -> None:
        self._root = root
        self._configured = {entry.path for entry in configured}

    @cached_property
    def _by_name(self) -> dict[str, set[str]]:
        """Name -> paths of the files and folders with this name."""
        paths: dict[str, set[str]] = {}
        for entry in walk(self._root):
            if isinstance(entry, Path):
                path = entry.relative_to(self._root)
                for part in (path, *path.parents[:-1]):
                    paths.setdefault(part.name, set()).add(part.as_posix())
        return paths

    def find(self, entry: ConfiguredPath, former_files: Mapping[str, str]) -> str:
        """Return the new path, "" unless there is exactly one candidate. `former_files`: path -> SHA-256 of the files
        that the path contained. Without them, only a chart or a file with the same name is a candidate."""
        name = posixpath.basename(entry.path)
        scores: dict[str, int] = {}
        for path, digest in former_files.items():
            inner = path.removeprefix(entry.path)
            for candidate in self._by_name.get(posixpath.basename(path), ()):
                folder = candidate.removesuffix(inner)
                if candidate.endswith(inner) and folder not in self._configured and self._hash(candidate) == digest:
                    scores[folder] = scores.get(folder, 0) + 1
        best = [folder for folder, score in scores.items() if score == max(scores.values())]
        if best and 2 * scores[best[0]] >= len(former_files):
            candidates = best
        else:
            candidates = [path for path in self._by_name.get(name, ()) if self._is_like(entry, path)]
        return candidates[0] if len(candidates) == 1 else ""

    def _is_like(self, entry: ConfiguredPath, path: str) -> bool:
        """Return whether a path with the same name can replace the missing one."""
        if entry.setting == "sources.helm.charts.path":
            return path not in self._configured and (self._root / path / "Chart.yaml").is_file()
        is_in_other_source = any(
            prefix in self._configured and prefix not in prefixes(entry.path) for prefix in prefixes(path)
        )
        return not is_in_other_source and entry.setting != "sources.helm.charts.values"

    def _hash(self, path: str) -> str:
        try:
            return hashlib.sha256(files.read(self._root / path, root=self._root)).hexdigest()
        except files.Unreadable:
            return ""
