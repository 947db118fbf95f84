"""Read files below a root folder, with limits on size and number. Every failure raises `Unreadable` with a reason for
the user."""

import itertools
import os
import re
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from msgspec import UNSET, UnsetType

from auditor.model.question import AnswerType
from auditor.readers.text.unchanged_folder import get_unchanged_folder

TERRAFORM = (".tf", ".tf.json", ".tofu", ".tofu.json")
"""The suffixes of the configuration files of Terraform and OpenTofu."""
MAX_BYTES = 8 * 1024 * 1024
MAX_ENTRIES = 200_000
MAX_LEVELS = 40
"""The deepest folder that is listed."""
MAX_PARENTS = 64
_OPEN_FLAGS = os.O_RDONLY | getattr(os, "O_NONBLOCK", 0) | getattr(os, "O_CLOEXEC", 0) | getattr(os, "O_BINARY", 0)
_SURROGATE = re.compile("[\ud800-\udfff]")
PRUNED = frozenset({".git", ".hg", ".svn", ".venv", "node_modules", "__pycache__", ".tox", ".terraform"})
"""Folders that are never read: version control, dependencies and caches."""


_LFS_POINTER = b"version https://git-lfs.github.com/spec/"
_MAX_LFS_POINTER = 1024
"""Maximum size of a Git LFS pointer in bytes, according to its specification."""
OMITTED_SIZE = 2**33 + 1
"""The size of a sparse file that replaces a file whose original text is not in the downloaded archive."""
PLACEHOLDER = b"\0auditor: missing Git object "
"""The start of a file that replaces one whose content is not in a partial clone. The ID of the object follows."""


class Unreadable(Exception):
    """A file or folder cannot be read.

    `reason` is a clause, such as "permission denied". `hint` tells the user what to do, or is "". `hint_type` is
    that of a gap.
    """

    def __init__(self, reason: str, hint: str = "", hint_type: AnswerType | UnsetType = UNSET) -> None:
        super().__init__(reason)
        self.reason, self.hint, self.hint_type = reason, hint, hint_type


class MissingObject(Unreadable):
    """A file is the placeholder of a Git object that a partial clone lacks."""

    def __init__(self, object_id: str) -> None:
        super().__init__("not in this partial clone")
        self.object_id = object_id


def placeholder_id(data: bytes) -> str:
    """Return the ID of the Git object that a placeholder replaces."""
    return data.removeprefix(PLACEHOLDER).decode(errors="replace")


Summary = Callable[[Path, bytes], object]
"""Returns everything that a search takes from a file with this path and content."""
Opened = set[int | re.Pattern[bytes] | Summary]
"""The inodes of the files that were read, and the patterns and summaries for which files were only searched."""
_open_trackers: list[Opened] = []


@contextmanager
def track_opened_files() -> Iterator[Opened]:
    """Collect the inodes of all files that `read` opens in this process within the context.

    Inodes identify a file whatever name or link leads to it.
    """
    opened: Opened = set()
    _open_trackers.append(opened)
    try:
        yield opened
    finally:
        _open_trackers.pop()


def add_opened(inodes: Opened) -> None:
    """Count files as opened, because a result that depends on them is used again."""
    for opened in _open_trackers:
        opened.update(inodes)


def is_tracking_opened_files() -> bool:
    """Return whether `track_opened_files` is active. It does not notice the files that other processes open."""
    return bool(_open_trackers)


def contains(path: Path, pattern: re.Pattern[bytes], *, root: Path, limit: int = MAX_BYTES) -> bool:
    """Return whether a file can be read and contains a pattern. Only the pattern is tracked, so that the change of a
    file without it does not affect the caller."""
    add_opened({pattern})
    try:
        return pattern.search(read(path, root=root, limit=limit, is_tracked=False)) is not None
    except Unreadable:
        return False


def read(path: Path | str, *, root: Path | None = None, limit: int = MAX_BYTES, is_tracked: bool = True) -> bytes:
    """Return the content of a regular file.

    Raises Unreadable if the file is larger than `limit` bytes, or outside `root` after links are followed.
    """
    folder, name = get_unchanged_folder(), str(path)
    if folder is None or not folder.has_file(name, root):
        data, _ = _read_from_disk(path, root, limit, is_tracked=is_tracked)
    elif (content := folder.contents[name]) is None:
        data, inode = _read_from_disk(name, None, limit, is_tracked=is_tracked)
        if len(data) <= limit:  # otherwise, it can be incomplete
            folder.keep(name, data, inode)
    else:
        data, inode = content
        if is_tracked:
            add_opened({inode})
    if len(data) > limit:
        raise Unreadable(f"larger than {limit // 1024} KiB")
    for watcher in _watchers:
        watcher(path, data)
    if data.startswith(PLACEHOLDER):
        raise MissingObject(placeholder_id(data))
    if data.startswith(_LFS_POINTER) and len(data) < _MAX_LFS_POINTER:
        reason = "a Git LFS pointer, because the file was not downloaded. Run `git lfs pull`"
        raise Unreadable(reason, "Run `git lfs pull`.")
    return data


def _read_from_disk(path: Path | str, root: Path | None, limit: int, *, is_tracked: bool) -> tuple[bytes, int]:
    """Return the content and the inode of a file. Raises Unreadable."""
    try:
        if root is not None and not is_inside(Path(path) if isinstance(path, str) else path, root):
            if Path(os.path.relpath(path, root)).parts[:1] != ("..",):
                raise Unreadable("a symbolic link to a file outside the audited folder")
            hint = "Move `auditor.yaml` to a folder that contains all configured paths."
            raise Unreadable("outside the audited folder", hint, "declaration")
    except (OSError, RuntimeError, ValueError) as error:
        raise Unreadable(describe_error(error)) from None
    return _read_regular_file(path, limit, is_tracked=is_tracked)


def _read_regular_file(path: Path | str, limit: int, *, is_tracked: bool) -> tuple[bytes, int]:
    try:
        descriptor = os.open(path, _OPEN_FLAGS)
    except (OSError, ValueError) as error:
        raise Unreadable(describe_error(error)) from None
    try:
        state = os.fstat(descriptor)
        if stat.S_ISDIR(state.st_mode):
            raise Unreadable("is a directory")
        for opened in _open_trackers if is_tracked else ():
            opened.add(state.st_ino)
        if not stat.S_ISREG(state.st_mode):
            raise Unreadable("not a regular file")
        if state.st_size == OMITTED_SIZE:
            reason = "missing or changed in the downloaded archive (export-ignore or export-subst in .gitattributes)"
            raise Unreadable(reason)
        if state.st_size > limit:
            raise Unreadable(f"larger than {limit // 1024} KiB")
        data = os.read(descriptor, state.st_size + 1)  # `read` allocates the requested size
        if len(data) != state.st_size:  # the file has changed, or the file system reports no size
            with os.fdopen(descriptor, "rb", closefd=False) as rest:
                data += rest.read(limit + 1 - len(data))
    except OSError as error:
        raise Unreadable(describe_error(error)) from None
    finally:
        os.close(descriptor)
    return data, state.st_ino


def list_folder(folder: Path | str) -> list[os.DirEntry[str]]:
    """Return the entries of a folder. Raises OSError."""
    return list(os.scandir(folder))  # the iterator closes itself at its end and after an error


def read_listed(path: Path | str, *, root: Path, limit: int = MAX_BYTES, is_tracked: bool = True) -> bytes:
    """Like `read`, for a file from a walk of `root`. A walk follows no links, so only the file itself can be one. The
    target of a link is always tracked, because it is read under another path."""
    folder = get_unchanged_folder()
    is_link = not (folder and str(path) in folder.contents) and os.path.islink(path)  # noqa: PTH114 - faster
    return read(path, root=root if is_link else None, limit=limit, is_tracked=is_tracked or is_link)


def _is_below_without_links(path: Path, root: Path) -> bool:
    """Return whether a path leads from `root` downwards without a link. It needs fewer system calls than `resolve`."""
    name, folder = str(path), str(root)
    if not name.startswith(f"{folder}/") or ".." in name:
        return False
    try:
        while len(name) > len(folder):
            if stat.S_ISLNK(os.lstat(name).st_mode):
                return False
            name = name.rpartition("/")[0]
    except OSError:
        return False
    return True


def is_inside(path: Path, root: Path) -> bool:
    """Return whether a path is in a folder after links are followed."""
    if _is_below_without_links(path, root):
        return True
    resolved = path.resolve()
    return str(resolved).startswith(f"{root}{os.sep}") or resolved.is_relative_to(root.resolve())


def describe_error(error: BaseException) -> str:
    """Return an error of the file system as a clause for the user."""
    if isinstance(error, RuntimeError):
        return "a symbolic link that refers to itself"
    if isinstance(error, OSError) and error.strerror:
        return error.strerror[:1].lower() + error.strerror[1:]
    return str(error) or type(error).__name__


_watchers: list[Callable[[Path | str, bytes], None]] = []


@contextmanager
def watch_reading(watcher: Callable[[Path | str, bytes], None]) -> Iterator[None]:
    """Call `watcher` with the path and the content of each file that `read` reads within the context."""
    _watchers.append(watcher)
    try:
        yield
    finally:
        _watchers.remove(watcher)


def announce(path: Path) -> None:
    """Pass a file to the watchers again, without its content, so that the progress names it during its analysis."""
    for watcher in _watchers:
        watcher(path, b"")


def git_root(path: Path) -> Path | None:
    """Return the nearest folder, from `path` upwards, that contains a `.git` folder or file. None if there is none."""
    return find_work_tree(path.resolve())


def find_work_tree(resolved: Path) -> Path | None:
    """Return `git_root` of a path that is already resolved."""
    for folder in itertools.islice(itertools.chain([resolved], resolved.parents), MAX_PARENTS):
        git = f"{str(folder).rstrip('/')}/.git"  # faster than a `Path`
        try:  # not Path.exists, which returns False without permission since Python 3.14
            if stat.S_ISDIR(os.stat(git).st_mode):  # noqa: PTH116
                os.stat(f"{git}/HEAD")  # noqa: PTH116
            return folder
        except FileNotFoundError, NotADirectoryError:
            continue
        except OSError:
            return folder
    return None


def escape_undecodable(text: str) -> str:
    """Escape characters that cannot be encoded as UTF-8.

    They are bytes of a file name that is not UTF-8, as in old archives (`caf`, a backslash and `xe9.yaml`), and single
    surrogates.
    """
    if text.isascii():
        return text
    return _SURROGATE.sub(lambda half: _escape_surrogate(ord(half[0])), text)


def _escape_surrogate(code: int) -> str:
    return f"\\x{code - 0xDC00:02x}" if 0xDC80 <= code <= 0xDCFF else f"\\u{code:04x}"


def create_sparse_file(path: Path, size: int) -> None:
    """Create a file of this size that needs no space."""
    with path.open("xb") as file:
        file.truncate(size)
