"""Read commits: resolve revisions, find merge bases, and list files.

Uses dulwich, a pure Python implementation, because git would apply the configuration of the repository and run its
hooks.
"""

import hashlib
import os
import re
import shlex
from binascii import unhexlify
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from msgspec import Struct

from auditor.readers.git.repository import (
    find_common_folder,
    find_git_folder,
    open_references,
    read_settings,
    read_text,
)
from auditor.readers.text.files import MAX_ENTRIES, PRUNED, Unreadable

if TYPE_CHECKING:
    from dulwich.objects import Commit, ObjectID

_SHORT = re.compile(r"[0-9a-f]{7,40}")
_ANCESTOR = re.compile(r"(.+?)((?:~\d{1,6}|\^)+)")
_MAX_SHALLOW = 8 * 1024 * 1024
FILE, LINK, FOLDER, SUBMODULE = 0o100000, 0o120000, 0o040000, 0o160000


class Entry(Struct, frozen=True):
    """An entry of a tree: `kind` is FILE, LINK or SUBMODULE, and `id` the hash of its content."""

    kind: int
    id: str


Files = dict[str, Entry]
"""Path -> entry."""
type TreeItem = tuple[bytes, int, bytes]
"""The name or path, the mode and the hexadecimal ID of a file or folder."""


class Commits:
    """The commits of the repository with the work tree `root`."""

    def __init__(self, root: Path) -> None:
        """Open the repository. Raises Unreadable."""
        from dulwich.object_store import DiskObjectStore

        self.root = root
        self.git_folder = find_git_folder(root)
        self.common_folder = find_common_folder(self.git_folder)
        self.shallow = (self.common_folder / "shallow").exists()
        self.partial = False
        """Whether this is a partial clone, in which objects are missing."""
        self._promisor = "origin"
        """The remote that has the missing objects."""
        self.single_branch = False
        """Whether only one branch was cloned. The clone then reports this branch as the default branch."""
        for section, key, value in read_settings(self.common_folder):
            if key in {"promisor", "partialclonefilter"}:
                self.partial = True
                if section.startswith("remote.") and value != "false":
                    self._promisor = section.removeprefix("remote.")
            elif (section, key) == ("extensions", "partialclone"):
                self.partial, self._promisor = True, value
            self.single_branch |= section == "remote.origin" and key == "fetch" and "*" not in value
        self.missing: set[str] = set()
        """The objects that could not be read because this clone lacks them."""
        self._store = DiskObjectStore(self.common_folder / "objects")
        self._derived_trees: dict[str, list[TreeItem]] = {}

    def resolve(self, name: str) -> str:
        """Return the commit of a branch, a tag or an abbreviated hash, which can be followed by `~2` or `^`. Return ""
        if there is none.

        Raises Unreadable.
        """
        match = _ANCESTOR.fullmatch(name)
        steps = 0
        if match:
            name = match[1]
            steps = sum(int(part or 1) for part in re.findall(r"~(\d+)|\^", match[2]))
        commit = self._find_reference(name)
        if not commit and _SHORT.fullmatch(name):
            candidates = [candidate.decode() for candidate in self._store.iter_prefix(name.encode())]
            commit = candidates[0] if len(candidates) == 1 else ""
        commit = self._peel_tag(commit) if commit else ""
        for _ in range(steps):
            parents = self._read_commit(commit).parents if commit else []
            commit = parents[0].decode() if parents else ""
        return commit

    def current_branch(self) -> str:
        """Return the branch of the work tree, "" for a detached HEAD. Raises Unreadable."""
        return open_references(self.root).read_target("HEAD").removeprefix("refs/heads/")

    def _find_reference(self, name: str) -> str:
        references = open_references(self.root)
        for prefix in ("", "refs/", "refs/tags/", "refs/heads/", "refs/remotes/", "refs/remotes/origin/"):
            if commit := references.resolve(prefix + name):
                return commit
        return ""

    def _peel_tag(self, identity: str) -> str:
        from dulwich.objects import Commit, Tag

        for _ in range(8):
            item = self._read_object(identity)
            if isinstance(item, Commit):
                return identity
            if not isinstance(item, Tag):
                return ""
            identity = item.object[1].decode()
        return ""

    def _read_object(self, identity: str) -> Any:
        try:
            return self._store[identity.encode()]  # type: ignore[index]
        except KeyError:
            self.missing.add(identity)
            raise self._missing_object_error(identity) from None
        except Exception as error:  # dulwich raises various errors for a damaged repository
            raise Unreadable(f"the object {identity[:12]} could not be read: {type(error).__name__}") from None

    def _missing_object_error(self, identity: str) -> Unreadable:
        """Return the error for an object that is not in this clone."""
        hint = "Run `git fsck` to find missing objects."
        if self.partial:
            hint = f"This is a partial clone. Run `git fetch --refetch --no-filter {shlex.quote(self._promisor)}`."
        elif self.shallow:
            hint = "This is a shallow clone. Run `git fetch --unshallow`, or add `fetch-depth: 0` to actions/checkout."
        return Unreadable(f"the object {identity[:12]} is not in this clone", hint)

    def _read_commit(self, identity: str) -> Commit:
        commit: Commit = self._read_object(identity)
        return commit

    def walk_first_parents(self, commit: str) -> Iterator[str]:
        """Yield a commit and its ancestors on the same branch, as far as this clone has them."""
        parents, pending = Parents(self), [to_object_id(commit)]
        with suppress(KeyError):
            while pending:
                yield pending[0].decode()
                pending = parents.get_parents(pending[0])

    def merge_bases(self, first: str, second: str) -> list[str]:
        """Return the merge bases of two commits. There is none for unrelated histories, and there can be several after
        criss-cross merges.

        Raises Unreadable.
        """
        from dulwich.graph import find_merge_base

        try:
            bases = find_merge_base(Parents(self), [to_object_id(first), to_object_id(second)])  # type: ignore[arg-type]
        except KeyError as error:
            raise self._missing_object_error(_shorten_id(error.args[0])) from None
        return [base.decode() for base in bases]

    def files(self, commit: str) -> Files:
        """Return the files of a commit, except those in folders that are never audited. Raises Unreadable."""
        files: Files = {}
        for path, entry in self.walk_tree(self._read_commit(commit).tree.decode()):
            if len(files) >= MAX_ENTRIES:
                raise Unreadable(f"the commit has more than {MAX_ENTRIES} files")
            files[path] = entry
        return files

    def content(self, identity: str) -> bytes:
        """Return the content of a file. Raises Unreadable."""
        data: bytes = self._read_object(identity).as_raw_string()
        return data

    def derive_trees(self, index: Iterable[TreeItem]) -> None:
        """Compute the trees of the sorted files in the index. A commit shares most of them, and reading them is slower."""
        stack: list[tuple[bytes, list[TreeItem]]] = [(b"", [])]
        for path, mode, identity in (*index, (b"", 0, b"")):  # the last item closes all folders
            while not path.startswith(stack[-1][0]):
                folder, items = stack.pop()
                data = b"".join([b"%o %s\0%s" % (bits, name, unhexlify(sha)) for name, bits, sha in items])
                tree = hashlib.sha1(b"tree %d\0%s" % (len(data), data), usedforsecurity=False).hexdigest()
                self._derived_trees[tree] = items
                stack[-1][1].append((folder[len(stack[-1][0]) : -1], FOLDER, tree.encode()))
            while end := path.find(b"/", len(stack[-1][0])) + 1:
                stack.append((path[:end], []))
            stack[-1][1].append((path[len(stack[-1][0]) :], mode, identity))

    def walk_tree(self, tree: str, prefix: str = "") -> Iterator[tuple[str, Entry]]:
        """Yield the files of a tree, with `prefix` before their paths. Raises Unreadable."""
        for path, mode, identity in self._derived_trees.get(tree) or self._read_object(tree).items():
            name = os.fsdecode(path)
            if name in {"", ".", ".."} or "/" in name or name.lower() == ".git":
                raise Unreadable(f"the commit contains the invalid file name `{name}`")
            kind = mode & 0o170000
            if name in PRUNED:
                continue
            if kind == FOLDER:
                yield from self.walk_tree(identity.decode(), f"{prefix}{name}/")
            else:
                yield prefix + name, Entry(kind, identity.decode())

    def close(self) -> None:
        self._store.close()


class Parents:
    """The part of a repository that dulwich needs to find merge bases."""

    def __init__(self, commits: Commits) -> None:
        self.object_store = commits._store  # noqa: SLF001
        boundaries = read_text(commits.common_folder / "shallow", _MAX_SHALLOW).split() if commits.shallow else []
        self.shallows = {to_object_id(commit) for commit in boundaries}

    def parents_provider(self) -> Parents:
        return self

    def get_parents(self, identity: ObjectID, commit: Commit | None = None) -> list[ObjectID]:
        """Return the parents of a commit. The oldest commits of a shallow clone have none."""
        if identity in self.shallows:
            return []
        item: Any = commit if commit is not None else self.object_store[identity]
        return list(item.parents)


def to_object_id(commit: str) -> ObjectID:
    return commit.encode()  # type: ignore[return-value]


def _shorten_id(identity: Any) -> str:
    return identity.decode("ascii", "replace")[:12] if isinstance(identity, bytes) else str(identity)
