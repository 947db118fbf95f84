"""List the files below a folder, with limits on their number and depth."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import chain, islice
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

from auditor.readers.git.missing import missing_parts
from auditor.readers.text import excluded_store, unchanged_folder
from auditor.readers.text.files import (
    MAX_ENTRIES,
    MAX_LEVELS,
    PRUNED,
    describe_error,
    is_tracking_opened_files,
    list_folder,
)
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.unchanged_folder import ListedFile

_PACKAGE_FILES = ("go.mod", "go.work", "composer.json", "Gemfile", "Cargo.toml")
"""Beside one of these files, a folder `vendor` contains dependencies. Elsewhere, it can be the name of a service."""
MAX_SHARED = 50_000
"""The number of files up to which `list_once` keeps a listing."""
_NAME = attrgetter("name")


class BeyondLimit(NamedTuple):
    """A folder at which MAX_ENTRIES or MAX_LEVELS stops the walk."""

    folder: Path
    reason: str


@contextmanager
def list_once(root: Path) -> Iterator[Callable[[], None]]:
    """Share one listing among all walks of `root` within the context, and open its small files once. Call the returned
    function to end this before a file may be added, changed or removed."""
    folder = unchanged_folder.UnchangedFolder(root)
    token = unchanged_folder.active.set(folder)
    try:
        yield folder.end
    finally:
        folder.end()
        unchanged_folder.active.reset(token)


def search_once[T](search: Callable[[Path], T], folder: Path) -> T:
    """Return `search(folder)`, or its earlier result if the files cannot have changed since then."""
    unchanged = unchanged_folder.get_unchanged_folder()
    if unchanged is None or not folder.is_relative_to(unchanged.root) or is_tracking_opened_files():
        return search(folder)
    if (search, folder) not in unchanged.searches:
        unchanged.searches[search, folder] = search(folder)
    result: T = unchanged.searches[search, folder]
    return result


def walk(root: Path) -> Iterator[Path | tuple[Path, str]]:
    """Yield every file below `root`, in the order of the folders.

    Version control, dependencies and run stores are omitted. Links to folders are not followed. `(folder, reason)` is
    yielded for a folder that cannot be listed, where MAX_ENTRIES or MAX_LEVELS stops the walk, and for submodules and
    other parts of the repository that are not checked out.
    """
    for item in walk_names(root):
        yield item.folder / item.entry.name if isinstance(item, ListedFile) else item


def walk_names(root: Path) -> Iterator[ListedFile | tuple[Path, str]]:
    """Like `walk`, but without a `Path` for each file, which takes most of the time."""
    folder = unchanged_folder.get_unchanged_folder()
    if folder is None or root != folder.root:
        return _walk(root)
    if not folder.listing:
        items = _walk(root)
        listing = list(islice(items, MAX_SHARED))
        if len(listing) == MAX_SHARED:
            folder.end()
            return chain(listing, items)
        folder.set_listing(listing)
    return iter(folder.listing)


def _walk(root: Path) -> Iterator[ListedFile | tuple[Path, str]]:
    yield from missing_parts(root)
    budget = MAX_ENTRIES
    pending: list[tuple[Path, str, int, tuple[Path, ...]]] = [(root, "", 0, ())]
    while pending:
        folder, prefix, level, stores = pending.pop()
        try:
            children = sorted(list_folder(folder), key=_NAME)
        except OSError as error:
            yield folder, describe_error(error)
            continue
        if excluded_store.FILE in map(_NAME, children):
            stores = (*stores, folder)
        if stores:
            children = [
                entry
                for entry in children
                if entry.is_dir(follow_symlinks=False) or not excluded_store.is_store_file(Path(entry.path), stores)
            ]
        budget -= len(children)
        if budget < 0:
            yield BeyondLimit(folder, f"more than {MAX_ENTRIES} files")
            return
        subfolders = []
        for entry in children:
            if entry.is_dir(follow_symlinks=False):
                if entry.name in PRUNED:
                    continue
                if level >= MAX_LEVELS:
                    yield BeyondLimit(Path(entry.path), f"more than {MAX_LEVELS} levels of folders")
                else:
                    subfolders.append((folder / entry.name, f"{prefix}{entry.name}/", level + 1, stores))
            else:
                yield ListedFile(prefix + entry.name, folder, entry)
        pending.extend(reversed(subfolders))


@cache_by_text
def shared_path(name: str) -> Path:
    """Return the same `Path` for the same text, so that it is parsed and hashed once."""
    return Path(name)


def parents_of(path: Path) -> tuple[Path, ...]:
    """Return `path.parents`. The paths in a folder share the result, which is much faster to hash and compare."""
    name = str(path)
    if name.count("/") > MAX_LEVELS:
        return tuple(path.parents)
    folder = os.path.dirname(name) or "."  # noqa: PTH120 - faster
    return () if folder == name else _with_parents(folder)


@cache_by_text
def _with_parents(folder: str) -> tuple[Path, ...]:
    path = shared_path(folder)
    return path, *parents_of(path)


def is_below(path: Path, folder: Path) -> bool:
    """Return `folder in path.parents`, without creating the parents."""
    start = folder.parts
    if not start:
        return bool(path.parts) and not path.anchor
    return len(path.parts) > len(start) and path.parts[: len(start)] == start


def is_in_dependencies(root: Path, folder: str) -> bool:
    """Return whether a package manager fills a folder, or one of its parents. `folder` is relative to `root`."""
    parent, found, _ = f"/{folder}/".partition("/vendor/")
    return bool(found) and any(os.path.lexists(f"{root}{parent}/{name}") for name in _PACKAGE_FILES)
