"""Add the files of submodules to both sides of a comparison."""

import shutil
from contextlib import closing
from pathlib import Path

from auditor.readers.git.commits import SUBMODULE, Commits, Entry
from auditor.readers.git.trees import Tree, copy_work_tree, write_commit
from auditor.readers.text.files import MAX_ENTRIES, Unreadable, is_inside

_PIPELINES = (".github/workflows/", ".gocdnext/")
"""The pipelines of a submodule run only in its own repository."""


def list_changed(old: Tree, new: Tree) -> list[str]:
    """Return the added, removed and updated submodules whose files are not in the trees."""
    entries = ((path, entry) for tree in (old, new) for path, entry in tree.files.items() if entry.kind == SUBMODULE)
    return sorted({path for path, entry in entries if entry.id and old.files.get(path) != new.files.get(path)})


def add_files(root: Path, old: Tree, new: Tree, *, is_work_tree: bool) -> None:
    """Replace each submodule with its files, if its checkout in `root` has the commits of both sides. Unchanged ones are
    needed too, for example as the base of a kustomization. `is_work_tree`: `new` is a copy of `root`."""
    pending = [(path, is_work_tree) for path in _list_submodules(new)]
    for path, is_copy in pending:  # grows
        if not all(_can_write(tree, path) for tree in (old, new)) or not is_inside(root / path, root):
            continue
        try:
            with closing(Commits(root / path)) as commits:
                checked_out = commits.resolve("HEAD") if is_copy else ""
                written = _write_sides(commits, old, new, path, checked_out)
        except Unreadable, OSError:  # if it has changed, `list_changed` returns it
            for tree in (old, new):
                shutil.rmtree(tree.folder / path, ignore_errors=True)
            continue
        pending += [(f"{path}/{name}", new.files[path].id == checked_out) for name in _list_submodules(written[1])]
        for tree, inner in zip((old, new), written, strict=True):
            del tree.files[path]
            tree.files.update((f"{path}/{name}", entry) for name, entry in inner.files.items())


def _list_submodules(tree: Tree) -> list[str]:
    return [path for path, entry in tree.files.items() if entry.kind == SUBMODULE and entry.id]


def _can_write(tree: Tree, path: str) -> bool:
    entry, folder = tree.files.get(path), tree.folder / path
    return entry is not None and entry.kind == SUBMODULE and is_inside(folder, tree.folder) and not folder.exists()


def _write_sides(commits: Commits, old: Tree, new: Tree, path: str, checked_out: str) -> tuple[Tree, Tree]:
    """Write a submodule into both trees. Raises Unreadable and OSError. An update in the index takes precedence over the
    commit `checked_out`, because `git pull` does not update the checkout."""
    if checked_out and new.files[path] == old.files[path]:
        new.files[path] = Entry(SUBMODULE, checked_out)
    before, after = (commits.resolve(tree.files[path].id) for tree in (old, new))
    if not (before and after):
        raise Unreadable("the submodule lacks a commit")
    for tree in (old, new):
        (tree.folder / path).mkdir(parents=True)
    folder = new.folder / path
    newer = copy_work_tree(commits, folder) if after == checked_out else write_commit(commits, after, folder)
    older = write_commit(commits, before, old.folder / path, newer)
    if commits.missing or len(new.files) + len(newer.files) > MAX_ENTRIES:
        raise Unreadable("the submodule is incomplete or too large")
    for tree in (old, new):  # collectors recognize a submodule by its `.git` file
        git_file, git_folder = tree.folder / path / ".git", tree.folder / ".git/modules" / path
        git_folder.parent.mkdir(parents=True, exist_ok=True)
        git_file.rename(git_folder)
        git_file.write_bytes(b"gitdir: " + bytes(git_folder))
    return _remove_pipelines(older), _remove_pipelines(newer)


def _remove_pipelines(tree: Tree) -> Tree:
    for folder in (tree.folder / name for name in _PIPELINES):
        if is_inside(folder, tree.folder):
            shutil.rmtree(folder, ignore_errors=True)
    return Tree(tree.folder, {path: entry for path, entry in tree.files.items() if not path.startswith(_PIPELINES)})
