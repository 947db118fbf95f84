"""Add the submodules that a change updates to both sides of a comparison."""

from __future__ import annotations

import shutil
from contextlib import closing
from pathlib import Path

from auditor.readers.git.commits import SUBMODULE, Commits
from auditor.readers.git.trees import Tree, write_commit
from auditor.readers.text.files import MAX_ENTRIES, Unreadable, is_inside


def list_changed(old: Tree, new: Tree) -> list[str]:
    """Return the added, removed and updated submodules whose files are not in the trees."""
    entries = ((path, entry) for tree in (old, new) for path, entry in tree.files.items() if entry.kind == SUBMODULE)
    return sorted({path for path, entry in entries if entry.id and old.files.get(path) != new.files.get(path)})


def write_updated(root: Path, old: Tree, new: Tree) -> None:
    """Replace each updated submodule with its files, if its checkout in the work tree `root` has both commits."""
    for path in list_changed(old, new):
        if not all(_can_write(tree, path) for tree in (old, new)) or not is_inside(root / path, root):
            continue
        try:
            with closing(Commits(root / path)) as commits:
                written = [(tree, _write(commits, tree, path)) for tree in (old, new)]
        except (Unreadable, OSError):  # `list_changed` still returns it
            for tree in (old, new):
                shutil.rmtree(tree.folder / path, ignore_errors=True)
            continue
        for tree, inner in written:
            del tree.files[path]
            tree.files.update((f"{path}/{name}", entry) for name, entry in inner.files.items())


def _can_write(tree: Tree, path: str) -> bool:
    entry, folder = tree.files.get(path), tree.folder / path
    return entry is not None and entry.kind == SUBMODULE and is_inside(folder, tree.folder) and not folder.exists()


def _write(commits: Commits, tree: Tree, path: str) -> Tree:
    """Write the commit of a submodule into a tree. Raises Unreadable and OSError."""
    if not (commit := commits.resolve(tree.files[path].id)):
        raise Unreadable("the submodule lacks the commit")
    (tree.folder / path).mkdir(parents=True)
    inner = write_commit(commits, commit, tree.folder / path)
    if commits.missing or len(tree.files) + len(inner.files) > MAX_ENTRIES:
        raise Unreadable("the submodule is incomplete or too large")
    git_folder = tree.folder / ".git/modules" / path  # collectors recognize a submodule by its `.git` file
    git_folder.parent.mkdir(parents=True, exist_ok=True)
    (inner.folder / ".git").rename(git_folder)
    (inner.folder / ".git").write_bytes(b"gitdir: " + bytes(git_folder))
    return inner
