"""Find the new location of a file or folder that is no longer where `auditor.yaml` expects it."""

import hashlib
import posixpath
import re
from collections import Counter
from collections.abc import Iterable, Mapping
from functools import cached_property
from pathlib import Path

from auditor.config.paths import ConfiguredPath, parse_settings
from auditor.model.gap import Gap
from auditor.model.ids import container_of, prefixes
from auditor.readers.folders import walk
from auditor.readers.text import files

MAX_COPIES = 20
"""Maximum number of equal files with the same name. More of them do not identify a folder."""
_ABSENT = re.compile("does not exist|no such file|no folder|not a folder")
_WORD = re.compile(r"[^\s`,;:()]+")


def absent_paths(gaps: Iterable[Gap]) -> set[str]:
    """Return the paths in the reasons of gaps that say that something does not exist."""
    reasons = {gap.reason for gap in gaps}
    return {path for reason in reasons if _ABSENT.search(reason) for path in _mentioned_paths(reason)}


def paths_of_gap(gap: Gap, folders: Mapping[str, str]) -> list[str]:
    """Return the paths that a gap may be about. `folders`: repository -> its folder, in which jobs name their charts."""
    names = [name for name in _mentioned_paths(gap.reason) if "/" in name or "." in name or _ABSENT.search(gap.reason)]
    repository = container_of(gap.path, folders)
    if not repository:
        return names
    inner = [*names, gap.path[len(repository) + 1 :]] if gap.path.startswith(f"{repository}/") else names
    return [*names, *(posixpath.normpath(f"{folders[repository]}/{name}") for name in inner)]


def _mentioned_paths(text: str) -> list[str]:
    """Return the words of a message as paths."""
    return [posixpath.normpath(word.removesuffix(".") or ".") for word in _WORD.findall(text)]


class NewPaths:
    """The files in the folder of `auditor.yaml` that a missing path may have become."""

    def __init__(self, root: Path, configured: Iterable[ConfiguredPath]) -> None:
        self._root = root
        self._configured = {entry.path for entry in configured}
        self._hashes: dict[str, dict[str, list[str]]] = {}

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

    @cached_property
    def _charts(self) -> dict[str, list[str]]:
        """Name in `Chart.yaml` -> folders of the charts that are not configured."""
        charts: dict[str, list[str]] = {}
        for path in self._by_name.get("Chart.yaml", ()):
            folder = posixpath.dirname(path) or "."
            chart = parse_settings(self._read(path)) if folder not in self._configured else None
            if chart is not None and (name := chart.get("name")) is not None:
                charts.setdefault(name.text, []).append(folder)
        return charts

    def find(self, entry: ConfiguredPath, former_files: Mapping[str, str]) -> str:
        """Return the new path, "" unless there is exactly one candidate. `former_files`: path -> SHA-256 of the files
        that the path contained. Without them, only a chart or a file with the same name is a candidate."""
        name = posixpath.basename(entry.path)
        scores: Counter[str] = Counter()
        distinctive = 0
        for path, digest in former_files.items():
            inner = path.removeprefix(entry.path)
            copies = self._by_hash(posixpath.basename(path)).get(digest, [])
            if len(copies) <= MAX_COPIES:
                distinctive += 1
                folders = (copy.removesuffix(inner) for copy in copies if copy.endswith(inner))
                scores.update(folder for folder in folders if folder not in self._configured)
        highest = max(scores.values(), default=0)
        best = [folder for folder, score in scores.items() if score == highest]
        if best and 2 * highest >= distinctive:
            candidates = best
        else:
            paths = {*self._by_name.get(name, ()), *(self._charts.get(name, ()) if entry.is_chart else ())}
            candidates = [path for path in paths if self._is_like(entry, path)]
        return candidates[0] if len(candidates) == 1 else ""

    def _is_like(self, entry: ConfiguredPath, path: str) -> bool:
        """Return whether a path with the same name can replace the missing one."""
        if entry.is_chart:
            return path not in self._configured and (self._root / path / "Chart.yaml").is_file()
        is_in_other_source = any(
            prefix in self._configured and prefix not in prefixes(entry.path) for prefix in prefixes(path)
        )
        return not is_in_other_source and entry.setting != "sources.helm.charts.values"

    def _by_hash(self, name: str) -> dict[str, list[str]]:
        """Return SHA-256 -> paths of the files with this name."""
        if name not in self._hashes:
            self._hashes[name] = {}
            for path in self._by_name.get(name, ()):
                self._hashes[name].setdefault(hashlib.sha256(self._read(path)).hexdigest(), []).append(path)
        return self._hashes[name]

    def _read(self, path: str) -> bytes:
        try:
            return files.read(self._root / path, root=self._root)
        except files.Unreadable:
            return b""
