"""Compare files of a work tree with a commit."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import closing
from pathlib import Path

from auditor.readers.git.commits import Commits
from auditor.readers.git.trees import hash_blob
from auditor.readers.text.files import PRUNED, Unreadable, git_root


def has_uncommitted_files(folder: Path, commit: str, paths: Iterable[Path]) -> bool:
    """Return whether one of these files is new or changed since a commit of the work tree that contains `folder`.

    Files of other repositories are ignored. Return False if the commit cannot be read.
    """
    root = git_root(folder)
    if root is None:
        return False
    try:
        with closing(Commits(root)) as commits:
            committed = commits.files(commit)
        for path in map(Path.resolve, paths):
            if not path.is_file() or git_root(path.parent) != root:
                continue
            name = path.relative_to(root)
            if PRUNED.isdisjoint(name.parts):  # `committed` lacks these folders
                entry = committed.get(name.as_posix())
                if entry is None or not _matches_blob(path.read_bytes(), entry.id):
                    return True
    except (Unreadable, OSError):
        return False
    return False


def _matches_blob(data: bytes, identity: str) -> bool:
    """Return whether a file has the content of a Git blob. Git can convert line endings during a checkout."""
    return any(hash_blob(content) == identity for content in (data, data.replace(b"\r\n", b"\n")))
