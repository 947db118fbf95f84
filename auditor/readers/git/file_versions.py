"""List the versions of a file since it was added, also across renames and merges."""

import os
from collections.abc import Callable, Iterator

from msgspec import Struct

from auditor.readers.git.blame import Blame


class FileVersion(Struct, frozen=True):
    """A commit that added, changed or renamed a file."""

    commit: str
    path: str
    content: bytes


class FileVersions(Blame):
    """The history of the files in HEAD. All methods raise Unreadable if the clone lacks an object."""

    def follow(self, path: str, is_renamed: Callable[[bytes, bytes], bool]) -> Iterator[FileVersion]:
        """Yield the versions of a file, the newest first. The last one is the latest commit that added it.

        `is_renamed`: whether the content of a deleted file is the predecessor of that of an added one.
        """
        commit = self.new
        while commit and (blob := self._blob(commit, path)):
            blobs = {parent: self._blob(parent, path) for parent in self._parents(commit)}
            if same := next((parent for parent, other in blobs.items() if other == blob), ""):
                commit = same
                continue
            content = self.content(blob)
            yield FileVersion(commit, path, content)
            if earlier := next((parent for parent, other in blobs.items() if other), ""):
                commit = earlier
                continue
            deleted = ((parent, *file) for parent in blobs for file in self._list_deleted(parent, commit, path))
            renamed = ((parent, name) for parent, name, old in deleted if is_renamed(self.content(old), content))
            commit, path = next(renamed, ("", ""))

    def find_time(self, commit: str) -> str:
        """Return when a commit was made (RFC 3339), "" if its time is invalid."""
        return self._describe(commit).time

    def _list_deleted(self, parent: str, commit: str, path: str) -> Iterator[tuple[str, str]]:
        """Yield the path and the hash of the YAML files, and of those with the extension of `path`, that a commit
        deletes."""
        endings, remaining = (os.path.splitext(path)[1], ".yaml", ".yml"), self.files(commit)  # noqa: PTH122
        for name, entry in self.files(parent).items():
            if name not in remaining and name.endswith(endings) and self.contains(entry.id):
                yield name, entry.id
