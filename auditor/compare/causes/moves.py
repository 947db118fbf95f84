"""Sources that are no longer where `auditor.yaml` expects them."""

from collections.abc import Callable, Iterator
from functools import cached_property

from msgspec import Struct

from auditor.compare.causes.checkouts import content_hash
from auditor.compare.causes.context import Audits
from auditor.config.moved_paths import NewPaths, absent_paths, paths_of_gap
from auditor.config.paths import ConfiguredPath, configured_paths
from auditor.model.cause import Cause
from auditor.model.gap import Gap
from auditor.model.ids import prefixes, remove_label

FindPath = Callable[[str], str]
"""Returns the new path of a file or folder, "" if it was not moved."""


class MovedSources(Struct, frozen=True, dict=True):
    """The configured paths from which the older audit read files, and that no longer exist."""

    audits: Audits
    find_path: FindPath | None

    @cached_property
    def causes(self) -> dict[str, Cause]:
        """Former and new path -> cause. Paths that moved with the same folder have the same cause."""
        causes: dict[str, Cause] = {}
        folders: dict[str, list[tuple[ConfiguredPath, str, dict[str, str]]]] = {}
        for entry, files in sorted(self._missing(), key=lambda pair: len(pair[0].path)):
            folder = next((prefix for prefix in prefixes(entry.path) if prefix in folders), entry.path)
            folders.setdefault(folder, []).append((entry, self._new_path(entry, files), files))
        for moved in folders.values():
            cause = self._cause(moved)
            causes |= {path: cause for entry, new_path, _ in moved for path in (entry.path, new_path) if path}
        return causes

    def of_file(self, uri: str) -> Cause | None:
        """Return the move that a file or a rendered chart was part of."""
        return next((self.causes[path] for path in prefixes(remove_label(uri)) if path in self.causes), None)

    def of_gap(self, gap: Gap) -> Cause | None:
        """Return the move that a gap results from."""
        return next(filter(None, map(self.of_file, paths_of_gap(gap, self.audits.folders))), None)

    def _missing(self) -> Iterator[tuple[ConfiguredPath, dict[str, str]]]:
        """Yield each missing path with the hashes of the files that it contained."""
        old, new = self.audits.file_hashes
        if old.keys() <= new.keys():
            return
        remaining = {prefix for uri in new for prefix in prefixes(uri)}
        lost: dict[str, dict[str, str]] = {}
        for uri in sorted(old.keys() - new.keys()):
            for prefix in prefixes(uri):
                lost.setdefault(prefix, {})[uri] = old[uri]
        absent = absent_paths(self.audits.new.gaps)
        for entry in configured_paths(self.audits.settings[1]):
            is_absent = not absent.isdisjoint(prefixes(entry.path)) or bool(
                self.find_path and self.find_path(entry.path)
            )
            if entry.path in lost and entry.path not in remaining and is_absent:
                yield entry, lost[entry.path]

    @cached_property
    def _new_paths(self) -> NewPaths | None:
        root = self.audits.checkouts.root
        return NewPaths(root, configured_paths(self.audits.settings[1])) if root is not None else None

    def _new_path(self, entry: ConfiguredPath, files: dict[str, str]) -> str:
        if self.find_path is not None:
            return self.find_path(entry.path)
        return self._new_paths.find(entry, files) if self._new_paths is not None else ""

    def _cause(self, moved: list[tuple[ConfiguredPath, str, dict[str, str]]]) -> Cause:
        file = self.audits.configuration_file
        entry, new_path, files = moved[0]
        fix = " ".join(configured.fix(file, path) for configured, path, _ in moved)
        text = f"`{entry.path}` was moved to `{new_path}`" if new_path else f"`{entry.path}` was moved or removed"
        uri, digest = next(item for item in files.items() if " (" not in item[0] or len(files) == 1)
        commit = self.audits.checkouts.find(uri, content_hash, digest, "")
        return Cause(kind="move", text=text, file=file, line=entry.line, commit=commit, fix=fix)
