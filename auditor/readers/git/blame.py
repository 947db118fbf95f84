"""Find the commit that changed a value in a file. Unlike `git blame`, this also works for removed lines."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from itertools import islice
from pathlib import Path

from auditor.model.cause import Commit
from auditor.readers.git.commits import FILE, Parents
from auditor.readers.git.history import History
from auditor.readers.git.repository import git_info
from auditor.readers.text.files import Unreadable
from auditor.readers.text.redact import remove_secrets

MAX_STEPS = 200_000
"""Maximum number of commits to visit in a repository, for all files together."""
MAX_VERSIONS = 100
"""Maximum number of versions of a file to read."""
MAX_TEXT = 200
"""Maximum number of characters of an author or a title."""
Probe = Callable[[bytes], object]
"""Returns a value in the content of a file. A file that does not exist is empty."""


class Blame(History):
    """The history of a repository between two audits. All methods raise Unreadable if the clone lacks an object."""

    def __init__(self, root: Path, old: str = "", new: str = "") -> None:
        """Open the repository. `old` and `new` are the audited commits. If `new` is not in this clone, HEAD is used."""
        super().__init__(root)
        self.old = old
        self.new = new if self.contains(new) else self.resolve("HEAD")
        self.is_audited_commit = self.new == new
        remote = git_info(root).remote
        self.page = f"https://{remote}" if remote else ""
        """URL of the repository. Empty if it has no remote."""
        self._boundary = {commit.decode() for commit in Parents(self).shallows}
        self._commits: dict[str, tuple[str, list[str]]] = {}
        self._trees: dict[str, dict[str, tuple[int, str]]] = {}
        self._steps = 0

    def read(self, path: str) -> bytes:
        """Return the content of a file in the newer commit."""
        return self._content(self._blob(self.new, path))

    def versions(self, path: str) -> Iterator[bytes]:
        """Yield the contents of a file along the first parents, the newest first. The content in the older commit comes
        before all others."""
        if self.contains(self.old):
            yield self._content(self._blob(self.old, path))
        yield from map(self._content, islice(self._blobs(path), MAX_VERSIONS))

    def find(self, path: str, probe: Probe, before: object, after: object) -> Commit | None:
        """Return the commit that changed a value from `before` to `after`. Return None unless this is certain: if the
        change is not committed, took several commits, or is beyond the history of a shallow clone."""
        values: dict[str, object] = {}

        def value(commit: str) -> object:
            blob = self._blob(commit, path)
            if blob not in values:
                values[blob] = probe(self._content(blob))
            return values[blob]

        commit = self.new
        if before == after or value(commit) != after:
            return None
        while commit != self.old and (parents := self._parents(commit)):
            same = next((parent for parent in parents if value(parent) == after), None)
            if same is None:
                return self._describe(commit) if any(value(parent) == before for parent in parents) else None
            commit = same
        return None

    def _blobs(self, path: str) -> Iterator[str]:
        commit, last = self.new, None
        while True:
            if (blob := self._blob(commit, path)) != last:
                last = blob
                yield blob
            if commit == self.old or not (parents := self._parents(commit)):
                return
            commit = parents[0]

    def _parents(self, commit: str) -> list[str]:
        self._steps += 1
        if self._steps > MAX_STEPS:
            raise Unreadable("the history is too long")
        return [] if commit in self._boundary else self._tree_and_parents(commit)[1]

    def _tree_and_parents(self, identity: str) -> tuple[str, list[str]]:
        if identity not in self._commits:
            commit = self._read_commit(identity)
            self._commits[identity] = commit.tree.decode(), [parent.decode() for parent in commit.parents]
        return self._commits[identity]

    def _blob(self, commit: str, path: str) -> str:
        """Return the hash of a file, "" if the commit does not contain it."""
        from dulwich.objects import Tree

        mode, identity = 0, self._tree_and_parents(commit)[0]
        for name in path.split("/"):
            if identity not in self._trees:
                tree = self._read_object(identity)
                entries = tree.items() if isinstance(tree, Tree) else []
                self._trees[identity] = {os.fsdecode(item.path): (item.mode, item.sha.decode()) for item in entries}
            if name not in self._trees[identity]:
                return ""
            mode, identity = self._trees[identity][name]
        return identity if mode & 0o170000 == FILE else ""

    def _content(self, blob: str) -> bytes:
        return self.content(blob) if blob else b""

    def _describe(self, identity: str) -> Commit:
        commit = self._read_commit(identity)
        author, title = (
            remove_secrets(text.decode(errors="replace").strip().partition("\n")[0])[:MAX_TEXT]
            for text in (commit.author.partition(b"<")[0], commit.message)
        )
        try:
            time = datetime.fromtimestamp(commit.commit_time, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        except (OverflowError, OSError, ValueError):
            time = ""
        link = f"{self.page}/commit/{identity}" if self.page else ""
        return Commit(id=identity, author=author, time=time, title=title, link=link)
