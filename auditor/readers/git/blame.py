"""Find the commit that changed a value in a file. Unlike `git blame`, this also works for removed lines."""

import os
import re
import stat
import sys
from bisect import bisect_left
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import UTC, datetime
from itertools import islice
from pathlib import Path

from auditor.model.cause import Commit
from auditor.readers.git.commits import FILE, Parents
from auditor.readers.git.history import History
from auditor.readers.git.repository import git_info, read_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.recent_results import Memo
from auditor.readers.text.redact import remove_secrets

MAX_STEPS = 200_000
"""Maximum number of commits to visit in a repository, for all files together."""
MAX_VERSIONS = 100
"""Maximum number of versions of a file to read."""
MAX_TEXT = 200
"""Maximum number of characters of an author or a title."""
MAX_REFLOG = 8 * 1024 * 1024
"""Maximum number of bytes of a reflog."""
_MOVE = re.compile(r"(?m)^([0-9a-f]{40}) [^>\n]*> (\d{1,12}) ")
"""Matches the former commit and the time in a line of a reflog."""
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
        self._trees = Memo()
        self._values: dict[tuple[int, str], tuple[int, str]] = {}
        """Modes and hashes. The versions of a folder share them, and also the names."""
        self._steps = 0
        self._chain: list[str] = []
        """The first parents of the newer commit, as far as they were read when the index was built."""
        self._positions: dict[str, int] = {}
        self._changes: dict[str, dict[str, list[int]]] = {}
        """Folder -> name in it -> positions in the chain of the commits that changed it."""
        self._indexed_at = 0

    def read(self, path: str) -> bytes:
        """Return the content of a file in the newer commit."""
        return self._content(self._blob(self.new, path))

    def read_at(self, path: str, time: str) -> bytes:
        """Return the content that a file had at a time. Empty if it is unknown."""
        commit = self.find_head(time)
        return self._content(self._blob(commit, path)) if commit else b""

    def find_head(self, time: str) -> str:
        """Return the commit that was checked out at a time, "" if it is unknown. A commit can arrive long after its
        date, so the dates of the first parents count only if the reflog does not show it."""
        with suppress(Unreadable):
            moves = _MOVE.findall(read_text(self.git_folder / "logs" / "HEAD", MAX_REFLOG))
            commit = next((before for before, seconds in moves if _format_time(int(seconds)) > time), "")
            if self.contains(commit):
                return commit
        commit = self.new
        while self._describe(commit).time > time:
            if not (parents := self._parents(commit)):
                return ""
            commit = parents[0]
        return commit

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
        self._update_index()
        while (commit := self._skip(commit, path)) != self.old and (parents := self._parents(commit)):
            same = next((parent for parent in parents if value(parent) == after), None)
            if same is None:
                return self._describe(commit) if any(value(parent) == before for parent in parents) else None
            commit = same
        return None

    def _update_index(self) -> None:
        """Index the commits that were read, as soon as searches have visited them repeatedly."""
        if self._steps - self._indexed_at <= 2 * len(self._commits):
            return
        chain = [self.new]
        while chain[-1] != self.old and chain[-1] not in self._boundary:
            parents = self._commits[chain[-1]][1]
            if not parents or parents[0] not in self._commits:
                break
            chain.append(parents[0])
        if len(chain) > len(self._chain):
            self._chain, self._changes = chain, {}
            self._positions = {commit: position for position, commit in enumerate(chain)}
        self._indexed_at = self._steps

    def _skip(self, commit: str, path: str) -> str:
        """Return the commit itself, or an ancestor up to which the file is known to be the same."""
        if commit not in self._positions:
            return commit
        changes = self._changed_at(path)
        index = bisect_left(changes, self._positions[commit])
        return self._chain[changes[index] if index < len(changes) else -1]

    def _changed_at(self, path: str) -> list[int]:
        """Return the positions in the chain of the commits that changed a file or folder."""
        folder, _, name = path.rpartition("/")
        if folder not in self._changes:
            changes: dict[str, list[int]] = {}
            for position in self._changed_at(folder) if folder else range(len(self._chain) - 1):
                new, old = (self._folder(commit, folder) for commit in self._chain[position : position + 2])
                for changed in {key for key, _ in new.items() ^ old.items()}:
                    changes.setdefault(changed, []).append(position)
            self._changes[folder] = changes
        return self._changes[folder].get(name, [])

    def _blobs(self, path: str) -> Iterator[str]:
        commit, last = self.new, None
        while True:
            commit = self._skip(commit, path)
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
        folder, _, name = path.rpartition("/")
        mode, identity = self._folder(commit, folder).get(name, (0, ""))
        return identity if mode & 0o170000 == FILE else ""

    def _folder(self, commit: str, path: str) -> dict[str, tuple[int, str]]:
        """Return name -> mode and hash of the entries of a folder. Empty if the commit does not contain it."""
        entries = self._tree(self._tree_and_parents(commit)[0])
        for name in filter(None, path.split("/")):
            entries = self._tree(entries[name][1]) if name in entries and stat.S_ISDIR(entries[name][0]) else {}
        return entries

    def _tree(self, identity: str) -> dict[str, tuple[int, str]]:
        return self._trees.evaluate(identity, {}, lambda _: self._read_entries(identity))

    def _read_entries(self, identity: str) -> tuple[dict[str, tuple[int, str]], int]:
        if len(self._values) * 300 > self._trees.limit:  # the bytes of a name, a mode and a hash
            self._values.clear()
            self._trees.clear()
        tree = self._read_object(identity)
        items = tree.items() if tree.type_name == b"tree" else []
        pairs = ((os.fsdecode(item.path), (item.mode, item.sha.decode())) for item in items)
        entries = {sys.intern(name): self._values.setdefault(value, value) for name, value in pairs}
        return entries, sys.getsizeof(entries)

    def _content(self, blob: str) -> bytes:
        return self.content(blob) if blob else b""

    def _describe(self, identity: str) -> Commit:
        commit = self._read_commit(identity)
        author, title = (
            remove_secrets(text.decode(errors="replace").strip().partition("\n")[0])[:MAX_TEXT]
            for text in (commit.author.partition(b"<")[0], commit.message)
        )
        link = f"{self.page}/commit/{identity}" if self.page else ""
        return Commit(id=identity, author=author, time=_format_time(commit.commit_time), title=title, link=link)


def _format_time(seconds: int) -> str:
    """Return a time of Git in RFC 3339, "" if it is invalid."""
    try:
        return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    except OverflowError, OSError, ValueError:
        return ""
