"""Notice changed, new and deleted files without reading them, from their sizes and times."""

import hashlib
import os
import stat
import time
from collections.abc import Iterable, Iterator
from functools import cached_property
from pathlib import Path

from auditor.readers.folders import walk
from auditor.readers.git.repository import find_common_folder, find_git_folder
from auditor.readers.http.response_store import cache_folder
from auditor.readers.text import excluded_store
from auditor.readers.text.files import PRUNED, Unreadable

MAX_PATHS = 100_000
"""More paths would slow down the audit noticeably."""
_GIT_PARTS = (
    *("HEAD", "refs", "packed-refs", "reftable", "config", "config.worktree"),
    *("index", "info", "shallow", "objects/pack"),
)
"""What an audit reads of a Git folder. Loose objects are named by their content, so the references cover them."""
_COARSE_SECONDS = 2
"""The resolution of times in the coarsest file systems."""


class FileStates:
    """The state of some files, and of all files below some folders. Links are followed."""

    def __init__(self) -> None:
        self.paths: list[str] = []
        """The added paths, which give the same digest as long as nothing changes."""
        self.is_reliable = True
        """False if a change could remain unnoticed."""
        self._states: dict[str, str] = {}
        """Path -> a text that differs after each change. Missing paths have no entry."""
        self._listed_folders: set[str] = set()

    def add(self, paths: Iterable[Path | str]) -> None:
        """Note the current states below these paths. A path that is already noted keeps its earlier state."""
        try:
            for path in paths:
                if (absolute := str(Path(path).absolute())) not in self._states:
                    self.paths.append(absolute)
                    self._walk(absolute)
        except OSError, RuntimeError, Unreadable:
            self.is_reliable = False

    def refresh(self, files: Iterable[Path]) -> None:
        """Accept the current state of files that the caller has written."""
        for file in files:
            folder = os.path.realpath(file.parent)
            if folder in self._listed_folders:
                self._note(f"{folder}/{file.name}")

    def digest(self) -> bytes:
        """Return a hash of all states."""
        lines = sorted(f"{path}\0{state}\0" for path, state in self._states.items())
        return hashlib.sha256(os.fsencode("".join(lines))).digest()

    @cached_property
    def _cache_folder(self) -> str:
        """Return the folder that each audit changes. It can be inside the audited one. Raises RuntimeError."""
        return os.path.realpath(cache_folder())

    def _walk(self, top: str) -> None:
        pending = [top]
        while pending and self.is_reliable:
            path = pending.pop()
            if path not in self._states and self._note(path):
                needs_resolving = path == top or os.path.islink(path)  # noqa: PTH114 - faster
                pending += self._list_folder(os.path.realpath(path) if needs_resolving else path)
            if len(self._states) + len(pending) > MAX_PATHS:
                self.is_reliable = False

    def _note(self, path: str) -> bool:
        """Note the state of a path, and return whether it is a folder."""
        try:
            status = os.stat(path)  # noqa: PTH116 - faster
        except OSError as error:
            if os.path.lexists(path):  # a broken link, which an audit reports
                self._states[path] = f"error {error.errno}"
            return False
        if stat.S_ISDIR(status.st_mode):
            # The time of a folder also changes for temporary files. Its entries show the changes that count.
            self._states[path] = f"{status.st_mode} {status.st_ino}"
            return True
        # Programs can restore the modification time, but not `st_ctime`.
        self._states[path] = f"{status.st_size} {status.st_ino} {status.st_mtime_ns} {status.st_ctime_ns}"
        if status.st_ctime_ns % 10**9 == 0 and time.time() - status.st_ctime < _COARSE_SECONDS:
            self.is_reliable = False  # another edit could get the same time
        return False

    def _list_folder(self, folder: str) -> Iterator[str]:
        """Yield the paths in a folder that an audit can read, unless they were listed under another name."""
        if folder in self._listed_folders or folder == self._cache_folder:
            return
        self._listed_folders.add(folder)
        try:
            names = sorted(os.listdir(folder))  # noqa: PTH208 - faster
        except PermissionError:
            return
        if excluded_store.FILE in names and not any(walk(Path(folder))):
            return  # a run store without other files, to which the audit itself writes
        if ".git" in names:
            yield from _list_git_parts(Path(folder))
        yield from (f"{folder}/{name}" for name in names if name not in PRUNED)


def _list_git_parts(work_tree: Path) -> Iterator[str]:
    """Yield the paths that change with each commit, branch and remote. Raises Unreadable."""
    own = find_git_folder(work_tree)
    for folder in dict.fromkeys([own, find_common_folder(own)]):
        yield from (f"{folder}/{name}" for name in _GIT_PARTS)
