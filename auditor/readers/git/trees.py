"""Write the files of a commit, or of the current work tree, into separate folders for a comparison.

Files that are equal on both sides are linked instead of written twice. Equal folders can exist only once.
"""

import hashlib
import io
import os
import stat
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING
from unicodedata import normalize

from msgspec import Struct

from auditor.model.record import group_by
from auditor.readers.git.commits import FILE, FOLDER, LINK, SUBMODULE, Commits, Entry, Files
from auditor.readers.text.files import MAX_BYTES, MAX_ENTRIES, PLACEHOLDER, PRUNED, Unreadable, create_sparse_file, read

if TYPE_CHECKING:
    from dulwich.ignore import IgnoreFilterManager

MIN_SIMILARITY = 0.6
"""The share of equal text from which two files count as a renamed file."""
MAX_PAIRS = 2_000
"""The maximum number of pairs of deleted and new files whose content is compared. Renamed files with equal content are
always found."""


class Tree(Struct, frozen=True):
    """Files that were written to `folder`."""

    folder: Path
    files: Files
    shared: list[str] = []
    """The folders that are symbolic links to those of another tree, except within `borrow_folders`."""


def write_commit(
    commits: Commits,
    commit: str,
    folder: Path,
    other: Tree | None = None,
    select_shared: Callable[[Files], set[str]] = lambda _: set(),
) -> Tree:
    """Write the files of a commit into an empty folder, which becomes a work tree of the repository.

    Files with the same content as in `other` are linked. `select_shared`: returns, for the files of the commit, the
    result of `find_equal_folders`. Raises Unreadable.
    """
    files = commits.files(commit)
    equal = select_shared(files)
    shared = sorted(path for path in equal if path.rpartition("/")[0] not in equal)
    created = {""}
    try:
        for path, entry in files.items():
            parent = path.rpartition("/")[0]
            if entry.kind == SUBMODULE or parent in equal:
                continue
            if parent not in created:
                (folder / parent).mkdir(parents=True, exist_ok=True)
                created.add(parent)
            is_equal = other is not None and entry == other.files.get(path)
            if other is None or not is_equal or not _create_hard_link(f"{other.folder}/{path}", f"{folder}/{path}"):
                _write_object(commits, path, entry, folder)
        for path in shared:
            assert other is not None
            _create_parents(folder, path)
            (folder / path).symlink_to(other.folder / path)
    except (OSError, ValueError) as error:  # an unsupported file name, or a full disk
        raise Unreadable(f"a file of {commit[:12]} could not be written: {error}") from None
    _add_git_folder(commits, folder, commit)
    return Tree(folder, files, shared)


def list_differences(first: Files, second: Files) -> list[str]:
    """Return the paths whose content can differ. These include all links, because their targets can differ."""
    changed = [path for path, entry in first.items() if entry.kind == LINK or entry != second.get(path)]
    return [*changed, *(second.keys() - first.keys())]


def find_equal_folders(files: Files, separate: Iterable[str]) -> set[str]:
    """Return the folders that two trees can share. `separate`: the files that each tree needs for itself."""
    folders = _parent_folders(path for path, entry in files.items() if entry.kind != SUBMODULE)
    submodules = (path for path, entry in files.items() if entry.kind == SUBMODULE)
    different = _parent_folders((*separate, *submodules)) | {""}
    names = folders | different
    if os.name != "posix" or len({normalize("NFC", name).casefold() for name in names}) < len(names):
        return set()  # Windows restricts symbolic links, and macOS treats similar names as one folder
    return folders - different


@contextmanager
def borrow_folders(tree: Tree, other: Tree) -> Iterator[None]:
    """Move the shared folders from `other` to `tree` within the context, because collectors do not follow links."""
    for path in tree.shared:
        (tree.folder / path).unlink()
        (other.folder / path).rename(tree.folder / path)
    try:
        yield
    finally:
        for path in tree.shared:
            (tree.folder / path).rename(other.folder / path)
            (tree.folder / path).symlink_to(other.folder / path)


def copy_work_tree(commits: Commits, folder: Path) -> Tree:
    """Copy the current files of the work tree into an empty folder, except those that git ignores. Files
    outside a sparse checkout are written from the index.

    Files that are unchanged according to git's index are linked. This is safe, because files are only replaced, never
    modified. Raises Unreadable.
    """
    files: Files = {}
    created = {""}
    index, root, copy = Index(commits), str(commits.root), str(folder)
    try:
        for path, kind in _list_files(commits, index.tracked):
            if len(files) >= MAX_ENTRIES:
                raise Unreadable(f"the work tree has more than {MAX_ENTRIES} files")
            if kind == SUBMODULE:
                files[path] = Entry(SUBMODULE, index.find_id(path))
                continue
            parent = path.rpartition("/")[0]
            if parent not in created:
                _create_folder(copy, parent, created)
            source, target = f"{root}/{path}", f"{copy}/{path}"
            entry = index.find_unchanged(path, source)
            if entry is None or not _create_hard_link(source, target):
                entry = _copy_file(source, target, folder, index.find_id(path))
            if entry is not None:
                files[path] = entry
        for path, entry in index.list_omitted(commits):
            if path not in files and not os.path.lexists(commits.root / path):
                files[path] = entry
                if entry.kind != SUBMODULE:
                    _create_parents(folder, path)
                    _write_object(commits, path, entry, folder)
    except OSError as error:
        raise Unreadable(f"{error.filename}: {(error.strerror or str(error)).lower()}") from None
    _add_git_folder(commits, folder, commits.resolve("HEAD"))
    return Tree(folder, files)


def _create_folder(root: str, path: str, created: set[str]) -> None:
    """Create a folder and those of its parents that are not in `created`, with one system call for each."""
    missing = []
    while path not in created:
        created.add(path)
        missing.append(path)
        path = path.rpartition("/")[0]
    for name in reversed(missing):
        try:
            os.mkdir(f"{root}/{name}")  # noqa: PTH102 - there are many
        except FileExistsError:  # the file system ignores the case of names
            Path(root, name).mkdir(exist_ok=True)


def remove_contents(folder: str) -> None:
    """Empty a private folder, up to the first error. `shutil.rmtree` needs more system calls, because it guards against
    other users."""
    folders = [folder]
    with suppress(OSError):
        for parent in folders:  # grows
            for entry in list(os.scandir(parent)):
                (folders.append if entry.is_dir(follow_symlinks=False) else os.unlink)(entry.path)
        for path in reversed(folders[1:]):
            os.rmdir(path)  # noqa: PTH106 - there are many


class Index:
    """The files in git's index, with their time, size and content at the last update."""

    def __init__(self, commits: Commits) -> None:
        from dulwich.index import IndexEntry, read_index_dict_with_version

        index, entries = commits.git_folder / "index", {}
        self._updated = index.stat().st_mtime_ns if index.is_file() else 0
        if self._updated:
            with io.BytesIO(index.read_bytes()) as file:  # the class `Index` rejects a sparse index
                entries = read_index_dict_with_version(file)[0]
                if file.read(4) == b"link":
                    raise Unreadable("the index is split", "Run `git update-index --no-split-index`.")
        self.tracked = set(map(os.fsdecode, entries))
        self._entries = {os.fsdecode(path): entry for path, entry in entries.items() if isinstance(entry, IndexEntry)}
        commits.derive_trees(
            (path, item.mode, item.sha) for path, item in entries.items() if isinstance(item, IndexEntry)
        )

    def find_id(self, path: str) -> str:
        """Return the hash of a file's content in the index, "" if the file is not tracked."""
        return self._entries[path].sha.decode() if path in self._entries else ""

    def list_omitted(self, commits: Commits) -> Iterator[tuple[str, Entry]]:
        """Yield the files that a sparse checkout leaves out. A sparse index has one entry for a whole folder."""
        for path, entry in self._entries.items():
            if entry.skip_worktree and PRUNED.isdisjoint(path.split("/")):
                kind, identity = entry.mode & 0o170000, entry.sha.decode()
                yield from commits.walk_tree(identity, path) if kind == FOLDER else [(path, Entry(kind, identity))]

    def find_unchanged(self, path: str, source: str) -> Entry | None:
        """Return the entry of a file that is unchanged, or None if its content must be read.

        A file with the same time as the index can have changed after the index was written.
        """
        entry = self._entries.get(path)
        if entry is None or not isinstance(entry.mtime, tuple) or not 0 < entry.size <= MAX_BYTES:
            return None
        try:
            state = os.lstat(source)
        except OSError:
            return None
        modified = entry.mtime[0] * 10**9 + entry.mtime[1]
        same = stat.S_ISREG(state.st_mode) and state.st_mtime_ns == modified and state.st_size == entry.size
        is_unchanged = same and modified < self._updated and entry.ino in {0, state.st_ino & 0xFFFFFFFF}
        return Entry(FILE, entry.sha.decode()) if is_unchanged else None


def _copy_file(source: str, target: str, folder: Path, indexed: str) -> Entry | None:
    """Copy a file or link, and return its entry. Return None for other types, and for a file that was deleted
    meanwhile.

    The copy of an unreadable file is unreadable, too. A file whose content has the hash `indexed` is linked.
    """
    try:
        state = os.lstat(source)
        if stat.S_ISLNK(state.st_mode):
            data = os.fsencode(Path(source).readlink())
            _write_entry(Path(target), LINK, data, folder)
            return Entry(LINK, hash_blob(data))
        if not stat.S_ISREG(state.st_mode):
            return None
        if state.st_size > MAX_BYTES:
            create_sparse_file(Path(target), state.st_size)
            with Path(source).open("rb") as file:
                start = hashlib.sha1(b"blob %d\0" % state.st_size, usedforsecurity=False)
                return Entry(FILE, hashlib.file_digest(file, lambda: start).hexdigest())
        with io.FileIO(source) as old:
            data = old.read(state.st_size)
    except FileNotFoundError:
        return None  # deleted in the work tree, or right now
    except PermissionError:
        Path(target).touch(mode=0)
        return Entry(FILE, "")
    entry = Entry(FILE, hash_blob(data))
    if entry.id == indexed and _create_hard_link(source, target):
        return entry
    # A file descriptor is faster than a file object for many small files.
    descriptor = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0), 0o600)
    try:
        size = os.write(descriptor, data)
    finally:
        os.close(descriptor)
    if size != len(data):
        raise Unreadable("the disk for temporary files is full")
    return entry


def hash_blob(data: bytes) -> str:
    digest = hashlib.sha1(b"blob %d\0" % len(data), usedforsecurity=False)
    digest.update(data)
    return digest.hexdigest()


def _create_hard_link(source: str, target: str) -> bool:
    """Create a hard link. Return False if the file system does not support it."""
    try:
        os.link(source, target, follow_symlinks=False)
    except OSError, NotImplementedError:
        return False
    return True


def _create_parents(folder: Path, path: str) -> None:
    """Create the folders of a path from the index. Raises Unreadable if they lead out of `folder`."""
    parent = (folder / path).parent
    if not parent.resolve().is_relative_to(folder.resolve()):
        raise Unreadable(f"the index contains the invalid path `{path}`")
    parent.mkdir(parents=True, exist_ok=True)


def _write_object(commits: Commits, path: str, entry: Entry, folder: Path) -> None:
    """Write a file or link of the repository. A file that the clone lacks becomes a placeholder."""
    try:
        data = commits.content(entry.id)
    except Unreadable:
        if entry.id not in commits.missing:
            raise
        _write_entry(folder / path, FILE, PLACEHOLDER + entry.id.encode(), folder)
        if entry.kind == LINK:  # it can lead to a folder, so it is needed even if nothing reads it as a file
            with suppress(Unreadable):
                read(folder / path)
    else:
        _write_entry(folder / path, entry.kind, data, folder)


def _write_entry(path: Path, kind: int, data: bytes, folder: Path) -> None:
    """Write a file or link. A link that leads out of the folder is broken on purpose. Files above MAX_BYTES are
    sparse."""
    if kind == LINK:
        target = os.fsdecode(data)
        is_inside = not target.startswith("/") and Path(os.path.normpath(path.parent / target)).is_relative_to(folder)
        path.symlink_to(target if is_inside else __file__)
    elif len(data) > MAX_BYTES:
        create_sparse_file(path, len(data))
    else:
        with path.open("xb") as file:
            file.write(data)


def _add_git_folder(commits: Commits, folder: Path, commit: str) -> None:
    """Create the `.git` folder of a worktree, like `git worktree add`."""
    git = folder / ".git"
    git.mkdir()
    (git / "HEAD").write_text(f"{commit}\n", encoding="utf-8")
    (git / "commondir").write_text(f"{commits.common_folder.resolve()}\n", encoding="utf-8")


def _list_files(commits: Commits, tracked: set[str]) -> Iterator[tuple[str, int]]:
    """Yield the tracked files, and the untracked files that are not ignored. A nested repository is a single entry."""
    ignored = cache(lambda: read_ignore_rules(commits))  # a checkout in CI has no untracked files
    tracked_folders = _parent_folders(tracked)
    pending = [""]
    while pending:
        prefix = pending.pop()
        try:
            with os.scandir(f"{commits.root}/{prefix}") as entries:
                is_folder = {entry.name: entry.is_dir(follow_symlinks=False) for entry in entries}
        except OSError:
            continue
        if prefix and ".git" in is_folder:
            yield prefix[:-1], SUBMODULE
            continue
        folders = []
        for name in sorted(is_folder):
            path = prefix + name
            if name == ".git" or (is_folder[name] and name in PRUNED):
                continue
            if path in tracked:  # a tracked folder is a submodule that is not checked out
                yield path, SUBMODULE if is_folder[name] else FILE
            elif not is_folder[name] and not ignored().is_ignored(path):
                yield path, FILE
            elif is_folder[name] and (path in tracked_folders or not ignored().is_ignored(f"{path}/")):
                folders.append(f"{path}/")
        pending += reversed(folders)


def _parent_folders(paths: Iterable[str]) -> set[str]:
    """Return all folders that contain these files."""
    folders = {path.rpartition("/")[0] for path in paths}
    for folder in list(folders):
        while folder := folder.rpartition("/")[0]:
            if folder in folders:
                break
            folders.add(folder)
    return folders


def read_ignore_rules(commits: Commits) -> IgnoreFilterManager:
    """Return the rules of `.gitignore`, of the clone and of the user."""
    from dulwich.ignore import IgnoreFilter, IgnoreFilterManager

    settings = os.environ.get("XDG_CONFIG_HOME", "")
    home = Path(settings) if settings else Path(os.path.expanduser("~")) / ".config"  # noqa: PTH111 - who has no home has none here
    paths = [commits.common_folder / "info/exclude", home / "git/ignore"]
    filters = [IgnoreFilter.from_path(str(path)) for path in paths if path.is_file()]
    return IgnoreFilterManager(str(commits.root), filters, ignorecase=False)


def find_renames(before: Tree, after: Tree) -> dict[str, str]:
    """Return old path -> new path for renamed files: those with equal or similar content."""
    deleted = sorted(path for path, entry in before.files.items() if path not in after.files and entry.kind == FILE)
    added = sorted(path for path, entry in after.files.items() if path not in before.files and entry.kind == FILE)
    renames: dict[str, str] = {}
    added_by_content = group_by(added, lambda path: after.files[path].id)
    for path in deleted:
        if names := added_by_content.get(before.files[path].id):
            base = PurePosixPath(path).name
            name = next((candidate for candidate in names if PurePosixPath(candidate).name == base), names[0])
            names.remove(name)
            renames[path] = name
    taken = set(renames.values())
    remaining_deleted = [path for path in deleted if path not in renames]
    remaining_added = [path for path in added if path not in taken]
    if not remaining_deleted or not remaining_added or len(remaining_deleted) * len(remaining_added) > MAX_PAIRS:
        return renames
    texts = {path: _count_line_sizes(after.folder / path) for path in remaining_added}
    for path in remaining_deleted:
        lines = _count_line_sizes(before.folder / path)
        similarity, name = max((_similarity(lines, text), name) for name, text in texts.items()) if texts else (0.0, "")
        if similarity >= MIN_SIMILARITY:
            renames[path] = name
            del texts[name]
    return renames


def _count_line_sizes(path: Path) -> Counter[bytes]:
    """Return the size of each line of a file. Empty for large or unreadable files."""
    counts: Counter[bytes] = Counter()
    try:
        data = path.read_bytes() if path.stat().st_size <= MAX_BYTES // 8 else b""
    except OSError:
        return counts
    for line in data.splitlines():
        counts[line.strip()] += len(line.strip())
    return counts


def _similarity(first: Counter[bytes], second: Counter[bytes]) -> float:
    """Return the share of text that two files have in common."""
    return 2 * (first & second).total() / max(1, first.total() + second.total())
