"""Read and compare some paths of commits, without listing all their files."""

import os
from collections.abc import Iterable
from pathlib import Path

from auditor.readers.git.commits import FOLDER, Commits

type Entry = tuple[int, bytes]
"""The mode and ID of a file or folder."""


class CommitPaths(Commits):
    """The files and folders of the commits of a repository."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self._trees: dict[bytes, dict[bytes, Entry]] = {}

    def is_same(self, first: str, second: str, paths: Iterable[str]) -> bool:
        """Return whether these files and folders have the same content in both commits. Raises Unreadable."""
        roots = [(FOLDER, self._read_commit(commit).tree) for commit in (first, second)]
        for path in paths:
            before, after = roots
            for name in path.split("/"):
                if before != after and name != ".":
                    before, after = self._find(before, name), self._find(after, name)
            if before != after:
                return False
        return True

    def _find(self, entry: Entry, name: str) -> Entry:
        mode, identity = entry
        if mode != FOLDER:  # a submodule or link stands for everything below it
            return entry
        if identity not in self._trees:
            listed = self._read_object(identity.decode()).items()
            self._trees[identity] = {key: (bits, sha) for key, bits, sha in listed}
        return self._trees[identity].get(os.fsencode(name), (0, b""))
