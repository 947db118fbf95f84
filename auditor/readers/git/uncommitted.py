"""Compare files of work trees with the commits that are checked out."""

import os
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import closing
from functools import cache
from pathlib import Path
from typing import Literal, NamedTuple

from auditor.readers.git.commits import Commits
from auditor.readers.git.trees import Index, hash_blob, read_ignore_rules
from auditor.readers.text.files import PRUNED, Unreadable, git_root


class Uncommitted(NamedTuple):
    """A file that differs from the commit of its work tree."""

    path: Path
    state: Literal["changed", "added", "deleted", "ignored", "unreadable"]
    """`ignored` is an added file that Git ignores. `unreadable` is a work tree that could not be compared."""


def list_uncommitted(folder: Path, paths: Iterable[Path]) -> Iterator[Uncommitted]:
    """Yield those of `paths` that are changed or added, and all deleted files of their work trees and of the one that
    contains `folder`."""
    find_root = cache(git_root)
    by_root = defaultdict[Path | None, list[Path]](list, {find_root(folder.resolve()): []})
    for path in filter(Path.is_file, map(Path.resolve, paths)):
        by_root[find_root(path.parent)].append(path)
    for root, files in by_root.items():
        if root is None:
            continue
        try:
            with closing(Commits(root)) as commits:
                yield from _compare_with_head(commits, files)
        except Unreadable, OSError:
            yield Uncommitted(root, "unreadable")


def _compare_with_head(commits: Commits, paths: Iterable[Path]) -> Iterator[Uncommitted]:
    root, head = commits.root, commits.resolve("HEAD")
    committed = commits.files(head) if head else {}
    read_index, read_ignored = cache(lambda: Index(commits)), cache(lambda: read_ignore_rules(commits))
    for path in paths:
        name = path.relative_to(root).as_posix()
        if not PRUNED.isdisjoint(name.split("/")):  # `committed` lacks these folders
            continue
        if name not in committed:
            yield Uncommitted(path, "ignored" if read_ignored().is_ignored(name) else "added")
        elif not _matches_blob(path.read_bytes(), committed[name].id):
            # A filter, such as Git LFS or git-crypt, can change a file during the checkout. Git's index then knows it.
            checked_out = read_index().find_unchanged(name, str(path))
            if checked_out is None or checked_out.id != committed[name].id:
                yield Uncommitted(path, "changed")
    if missing := {name for name in committed if not os.path.lexists(f"{root}/{name}")}:
        missing -= {name for name, _ in read_index().list_omitted(commits)}
        yield from (Uncommitted(root / name, "deleted") for name in sorted(missing))


def _matches_blob(data: bytes, identity: str) -> bool:
    """Return whether a file has the content of a Git blob. Git can convert line endings during a checkout."""
    return any(hash_blob(content) == identity for content in (data, data.replace(b"\r\n", b"\n")))
