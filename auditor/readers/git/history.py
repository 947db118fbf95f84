"""Read who wrote the commits of a repository, and the files of earlier commits."""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import TYPE_CHECKING

from msgspec import Struct

from auditor.readers.git.commits import FILE, Commits, Parents, to_object_id
from auditor.readers.text.files import Unreadable

if TYPE_CHECKING:
    from dulwich.objects import Commit

_ADDRESS = re.compile(r"([^<>\n]*)<([^<>\n]*)>")
_CO_AUTHOR = re.compile(r"(?im)^co-authored-by:([^\n]*)")
_HASH = re.compile(r"[0-9a-f]{40}")
_GITHUB = b"<noreply@github.com>"
FETCH_HISTORY = "Run `git fetch --unshallow`, or add `fetch-depth: 0` to actions/checkout."


class Author(Struct, frozen=True, order=True):
    """An author or co-author, as a commit names them."""

    email: str
    """In lower case."""
    name: str


class AuthoredCommit(Struct, frozen=True):
    """A commit and the people who wrote it."""

    id: str
    authors: tuple[Author, ...]


class History(Commits):
    """The history of a repository. All methods raise Unreadable if the clone lacks an object that they need."""

    def contains(self, commit: str) -> bool:
        """Return whether the clone contains the commit with this full hash."""
        with _reading_objects():
            return bool(_HASH.fullmatch(commit)) and to_object_id(commit) in self._store

    def between(self, newest: str, excluded: Iterable[str] = (), since: datetime | None = None) -> list[AuthoredCommit]:
        """Return `newest` and its ancestors, newest first, without `excluded` and their ancestors, and without commits
        before `since`."""
        from dulwich.walk import Walker

        ends = [newest, *excluded]
        for commit in ends:
            if not self.contains(commit):
                hint = FETCH_HISTORY if self.shallow else "Run `git fetch` in the checkout."
                raise Unreadable(f"the commit {commit[:12]} is not in this clone", hint)
        parents = Parents(self)
        with _reading_objects():
            walker = Walker(
                self._store,
                [to_object_id(newest)],
                [to_object_id(commit) for commit in ends[1:]],
                since=None if since is None else int(since.timestamp()),
                get_parents=lambda commit: parents.get_parents(commit.id, commit),
            )
            commits = [entry.commit for entry in walker]
        if any(commit.id in parents.shallows for commit in commits):
            raise Unreadable("this is a shallow clone, so earlier commits are missing", FETCH_HISTORY)
        return [AuthoredCommit(commit.id.decode(), _authors(commit)) for commit in commits]

    def changes_only(self, commit: str, path: str) -> bool:
        """Return whether a commit changes nothing outside of a file or folder, compared with its first parent."""
        from dulwich.diff_tree import tree_changes

        current = self._read_commit(commit)
        before = self._read_commit(current.parents[0].decode()).tree if current.parents else None
        with _reading_objects():
            try:
                changes = list(tree_changes(self._store, before, current.tree))
            except KeyError:
                raise self._missing_object_error(commit) from None
        entries = [entry for change in changes for entry in change[1:]]
        names = [os.fsdecode(entry.path) for entry in entries if entry is not None and entry.path]
        return all(name == path or name.startswith(f"{path}/") for name in names)

    def files_at(self, commit: str, path: str) -> dict[str, str]:
        """Return the hash of a file of a commit, or of each file directly in a folder, by path. Return {} if the path
        does not exist."""
        from dulwich.objects import Tree

        mode, identity = 0, self._read_commit(commit).tree
        for name in path.split("/"):
            tree = self._read_object(identity.decode())
            if not isinstance(tree, Tree) or os.fsencode(name) not in tree:
                return {}
            mode, identity = tree[os.fsencode(name)]
        if mode & 0o170000 == FILE:
            return {path: identity.decode()}
        folder = self._read_object(identity.decode())
        entries = folder.items() if isinstance(folder, Tree) else []
        return {
            f"{path}/{os.fsdecode(entry.path)}": entry.sha.decode()
            for entry in entries
            if entry.mode & 0o170000 == FILE
        }


@contextmanager
def _reading_objects() -> Iterator[None]:
    """Raise Unreadable for the various errors that dulwich raises for a damaged repository."""
    try:
        yield
    except Unreadable:
        raise
    except Exception as error:
        reason = f"objects in this clone are missing or damaged ({type(error).__name__})"
        raise Unreadable(reason, "Run `git fsck` to find them.") from None


def _authors(commit: Commit) -> tuple[Author, ...]:
    """Return the author and the co-authors. A merge on GitHub has none: it names the person who merged."""
    if len(commit.parents) > 1 and commit.committer.endswith(_GITHUB):
        return ()
    texts = [commit.author.decode(errors="replace"), *_CO_AUTHOR.findall(commit.message.decode(errors="replace"))]
    matches = [match for text in texts if (match := _ADDRESS.match(text))]
    return tuple(dict.fromkeys(Author(match[2].strip().lower()[:254], match[1].strip()[:200]) for match in matches))
