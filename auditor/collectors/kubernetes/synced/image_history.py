"""Finds the merged commit that added an image to the manifests."""

import re
from collections.abc import Collection, Iterable
from functools import cache
from itertools import dropwhile, takewhile
from pathlib import Path
from stat import S_ISREG
from typing import NamedTuple

from auditor.collectors.kubernetes.gitops.commit_paths import CommitPaths, Entry
from auditor.readers.git.commits import FOLDER, to_object_id

MAX_COMMITS = 1000
_COMMENT = re.compile(r"(?<!\S)#.*|\{\{-? ?/\*(?s:.*?)\*/")
"""Matches a comment of YAML or of a Helm template."""


class Word(NamedTuple):
    """A part of an image in a file."""

    text: str
    before: str = r"(?<![\w.-])"
    """A regular expression for what precedes it."""
    after: str = r"(?![\w.@-])"


class ImageHistory(CommitPaths):
    """The versions of files and folders on the first-parent line of a branch. The methods raise Unreadable."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self._versions, self._contains = cache(self._list_versions), cache(self._search)

    def find(
        self, start: str, paths: Iterable[str], words: Collection[Word], since: Collection[str] = ()
    ) -> str | None:
        """Return the commit since which one of these paths has had all words, "" if that commit was not read, and None
        if no version has them. `since`: commits. A version that was replaced before all of them does not count."""

        def has_words(version: tuple[str, Entry]) -> bool:
            return all(self._contains(version[1], word) for word in words)

        for path in paths:
            before = dropwhile(lambda each: not has_words(each), self._versions(start, path))
            if (found := list(takewhile(has_words, before))) and not self._is_replaced(start, path, found[0], since):
                return found[-1][0]
        return None

    def _is_replaced(self, start: str, path: str, version: tuple[str, Entry], commits: Collection[str]) -> bool:
        """Return whether each commit has a later version of a path. One that is not on the line counts as its start."""
        versions = self._versions(start, path)
        if not commits or version == versions[0]:
            return False
        ages = {commit: age for age, (commit, _) in enumerate(self._versions(start, "."))}
        replacing = versions[versions.index(version) - 1][0]
        return all(ages.get(commit, 0) <= ages[replacing] for commit in commits)

    def is_complete(self, start: str) -> bool:
        """Return whether the history was read to its first commit."""
        return bool(self._versions(start, ".")[-1][0])

    def _list_versions(self, start: str, path: str) -> list[tuple[str, Entry]]:
        """Return each version of a path with the commit that created it, the newest first."""
        if path == ".":
            return self._list_commits(start)
        folder, _, name = path.rpartition("/")
        versions: list[tuple[str, Entry]] = []
        for commit, parent in self._versions(start, folder or "."):
            entry = self._find(parent, name)
            if versions and versions[-1][1] == entry:
                versions.pop()
            versions.append((commit, entry))
        return versions

    def _list_commits(self, start: str) -> list[tuple[str, Entry]]:
        found: list[tuple[str, Entry]] = []
        parents = [start]
        while parents and len(found) < MAX_COMMITS and to_object_id(parents[0]) in self._store:
            commit = self._read_commit(parents[0])
            found.append((parents[0], (FOLDER, commit.tree)))
            parents = [each.decode() for each in commit.parents]
        if parents:  # an older commit may have created the last version
            found.append(("", found[-1][1] if found else (0, b"")))
        return found

    def _search(self, entry: Entry, word: Word) -> bool:
        mode, identity = entry
        if mode == FOLDER:
            inner = self._read_object(identity.decode()).items()
            return any(self._contains((bits, sha), word) for _, bits, sha in inner)
        content = self.content(identity.decode()).decode(errors="replace") if S_ISREG(mode) else ""
        pattern = f"{word.before}{re.escape(word.text)}{word.after}"
        return word.text in content and re.search(pattern, _COMMENT.sub("", content)) is not None
