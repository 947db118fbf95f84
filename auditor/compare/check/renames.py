"""Follow files from the older to the newer side: renamed, moved to a submodule, or unchanged."""

import posixpath
import re
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping
from pathlib import Path, PurePosixPath

from auditor.model.ids import prefixes
from auditor.model.place import Source
from auditor.readers.git.commits import FILE, SUBMODULE
from auditor.readers.git.placeholders import mark_search
from auditor.readers.git.trees import Tree, find_renames
from auditor.readers.text.files import MissingObject, Opened, Summary, Unreadable, read

MAX_ROOTS = 3
"""Maximum number of repositories that may be the root of the work tree, if its name does not identify it."""


class Moves:
    """Files and folders that the change renames. All paths are relative to the root of the repository."""

    def __init__(self, old: Tree, new: Tree) -> None:
        self.old, self.new = old, new
        self.files = find_renames(old, new)
        """Former path -> new path."""
        self.folders = dict(_renamed_folders(self.files, new))
        """Former path -> new path."""
        self.submodules = {path for path, entry in new.files.items() if entry.kind == SUBMODULE} - old.files.keys()
        """Submodules that the change adds."""
        self.changed = {path for path in old.files | new.files if old.files.get(path) != new.files.get(path)}
        """Files that the change adds, edits or removes."""
        self._has_same_paths = old.files.keys() == new.files.keys()
        self._edited = {path: entry for path, entry in old.files.items() if path in self.changed}

    def renamed_ids(self, containers: Iterable[str]) -> dict[str, str]:
        """Return the beginning of each former ID -> its new name. IDs begin with the name of a repository, which can be
        that of its folder."""
        renamed: dict[str, str] = {}
        all_containers = set(containers)
        by_folder: dict[str, list[str]] = {}
        for container in all_containers:
            parts = container.split("/")
            for number in range(len(parts)):
                by_folder.setdefault("/".join(parts[number:]), []).append(container)
        roots = [container for container in all_containers if all_containers.isdisjoint(list(prefixes(container))[1:])][
            :MAX_ROOTS
        ]
        for was, now in (self.folders | self.files).items():
            for container in roots:
                renamed[f"{container}/{was}"] = f"{container}/{now}"
            for folder in map(str, PurePosixPath(was).parents):
                if now.startswith(f"{folder}/"):
                    for container in by_folder.get(folder, ()):
                        renamed[container + was.removeprefix(folder)] = container + now.removeprefix(folder)
        return renamed

    def find_path(self, path: str, subfolder: Path) -> str:
        """Return the new path of a file or folder, "" if it was not renamed. Both are relative to `subfolder`."""
        former = join_path(subfolder, path)
        new_path = self.files.get(former) or self.folders.get(former)
        return posixpath.relpath(new_path, subfolder.as_posix()) if new_path else ""

    def explain_dropped(self, source: Source, subfolder: Path, read: Container[tuple[str, str]]) -> str:
        """Return why a source of the older side is no longer evaluated although it still exists.

        The result is empty if the source was removed or changed, or if it is still evaluated. `subfolder` is the folder
        that its name is relative to, and `read` contains the collector and path of each source of the newer side.
        """
        if source.kind != "file":
            return ""
        path = (subfolder / source.uri).as_posix()
        for folder in (path, *(str(parent) for parent in PurePosixPath(path).parents)):
            if folder in self.submodules:
                return f"{source.uri} is now in a submodule, which is not read"
        new_path = self.files.get(path) or self.folders.get(path) or path
        if (source.collector, new_path) in read:
            return ""
        if new_path != path:
            return f"{source.uri} was renamed to {new_path}, and is no longer evaluated"
        old_entry, new_entry = self.old.files.get(path), self.new.files.get(path)
        is_unchanged = old_entry is not None and old_entry == new_entry and old_entry.kind == FILE
        return f"{source.uri} did not change, but is no longer evaluated" if is_unchanged else ""

    def may_affect_evidence(self, opened: Opened, sources: Iterable[Source], subfolder: Path) -> bool:
        """Return whether the newer side must be read again. This is not necessary if only files changed that are no
        source, and that were not `opened` when the older side was read, nor contain a pattern in it, and
        whose summaries are the same."""
        if not self._has_same_paths:
            return True
        names = {posixpath.basename(path) for path in self._edited}
        uris = (source.uri for source in sources if source.kind == "file" and source.uri.rpartition("/")[2] in names)
        source_paths = {(subfolder / uri).as_posix() for uri in uris}
        for path, old_entry in self._edited.items():
            new_entry = self.new.files[path]
            if old_entry.kind == new_entry.kind == SUBMODULE:  # neither side has its files
                continue
            file = self.old.folder / path
            is_plain_edit = (
                old_entry.kind == new_entry.kind == FILE and old_entry.id and new_entry.id and file.is_file()
            )
            if not is_plain_edit or path in source_paths or file.stat().st_ino in opened:
                return True
            patterns = [item for item in opened if not isinstance(item, int) and not callable(item)]
            versions = (self.old.folder, self.new.folder)
            if patterns and any(_may_contain(root, path, patterns) for root in versions):
                return True
            summaries = [item for item in opened if callable(item)]
            if summaries and self._changes_summary(path, summaries):
                return True
        return False

    def _changes_summary(self, path: str, summaries: Iterable[Summary]) -> bool:
        """Return whether a summary differs between the versions of a file, or a version cannot be read."""
        try:
            old, new = (read(side.folder / path, root=side.folder, is_tracked=False) for side in (self.old, self.new))
        except Unreadable as error:
            mark_search(error, path, "reuse")
            return True
        file = self.old.folder / path
        return any(summarize(file, old) != summarize(file, new) for summarize in summaries)


def join_path(subfolder: Path, path: str) -> str:
    """Return the path in the repository for a path that is relative to `subfolder`."""
    return posixpath.normpath((subfolder / path).as_posix())


def _may_contain(root: Path, path: str, patterns: Iterable[re.Pattern[bytes]]) -> bool:
    """Return whether a file contains a pattern, or is not in a partial clone. A collector that needs it then opens it."""
    try:
        data = read(root / path, root=root, is_tracked=False)
    except Unreadable as error:
        mark_search(error, path, "reuse")
        return isinstance(error, MissingObject)
    return any(pattern.search(data) for pattern in patterns)


def _renamed_folders(files: Mapping[str, str], new: Tree) -> Iterator[tuple[str, str]]:
    """Yield each removed folder, and the folder that contains most of its files now."""
    targets: dict[str, Counter[str]] = {}
    for old_path, new_path in files.items():
        before, after = PurePosixPath(old_path), PurePosixPath(new_path)
        while before.name == after.name and before.name:
            before, after = before.parent, after.parent
            if before == after or before.name == "":
                break
            targets.setdefault(str(before), Counter())[str(after)] += 1
    for folder, names in targets.items():
        name = names.most_common(1)[0][0]
        if name != "." and not (new.folder / folder).exists():
            yield folder, name
