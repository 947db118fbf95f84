"""Determine the current value of each input of a collector, in a form that does not depend on the audited folder."""

from __future__ import annotations

import functools
import hashlib
import os
import shutil
import stat
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, get_args

import msgspec
from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import ENVIRONMENT_PARENTS
from auditor.evidence.context import CollectContext
from auditor.readers.git.commits import find_objects
from auditor.readers.git.repository import parse_config
from auditor.readers.inputs import FileQuery, FileResult
from auditor.readers.text.files import Unreadable, git_root
from auditor.readers.text.text_cache import cache_by_arguments, cache_separately

PATH_QUERIES = frozenset({*get_args(FileQuery), "place"})
MAX_HASHED = 64 * 1024 * 1024
"""Bytes of the largest file that is compared. Collectors do not read files of this size."""
_GIT_CONFIG = "/.git/config"
_LINK = "l"
"""The status of a symbolic link. For all other paths, `stat` and `lstat` are equal."""
_UNUSED_GIT_SECTIONS = frozenset({"http", "credential", "includeif", "gc", "maintenance", "user", "branch", "safe"})
"""No collector uses these settings, and CI systems write other values into each clone."""

Input = tuple[str, str, str]
"""The type of a query, its subject, and details. A path as subject is relative to `Folder.base` if it is inside."""


class Folder:
    """The location of an audit. `base` is the innermost folder that contains the configuration and all repositories."""

    def __init__(self, context: CollectContext) -> None:
        self.root = str(context.root.absolute())
        self.base = os.path.commonpath([self.root, *(os.path.normpath(p.codeowners_root) for p in context.places)])
        self._start = os.path.join(self.base, "")  # noqa: PTH118
        self._names = (os.fsencode(self.base), os.fsencode(f"../{Path(self.base).name}"))

    def relative(self, path: str) -> str:
        """Return a path from `base`, or the absolute path if it is outside. `..` remains, because of symbolic links."""
        return "." if path == self.base else path.removeprefix(self._start) or "."

    def absolute(self, path: str) -> str:
        """Return the absolute path for a result of `relative`."""
        return self.base if path == "." else path if path.startswith("/") else self._start + path

    def is_above(self, path: str) -> bool:
        """Return whether a path is a folder that contains `base`, or Git data there. `layout` covers these paths."""
        return self._start.startswith(path.removesuffix("/HEAD").removesuffix("/.git").rstrip("/") + "/")

    def is_named_in(self, data: bytes) -> bool:
        """Return whether a text may refer to `base` by its name, so that it has another meaning in another folder."""
        return self._names[0] in data or self._names[1] in data

    def layout(self) -> tuple[str, ...]:
        """Return everything about the location that affects all collectors."""
        real, top = os.path.realpath(self.root), git_root(Path(self.base))
        return (
            self.relative(self.root),
            "" if real == self.root else f"{self.root}\0{real}",
            "" if top is None else os.path.relpath(top, self.base),
        )

    def encode(self, value: object) -> bytes:
        """Return the JSON of options or of a part of the context, with relative paths. Raises TypeError and ValueError."""
        return msgspec.json.encode(value, enc_hook=self._encode_path, order="deterministic")

    def _encode_path(self, path: object) -> str:
        if not isinstance(path, Path):
            raise TypeError(type(path).__name__)
        return ascii(self.relative(str(path.absolute())))


class Outcomes:
    """The values of inputs for one context. It has no reference cycle, which would keep all sources in memory."""

    def __init__(self, context: CollectContext, folder: Folder) -> None:
        self._context, self._folder = context, folder
        self._fields: dict[str, bytes] = {}
        self._encode_place = cache_separately(folder.encode)

    def of(self, item: Input) -> object:
        """Return the value of an input. Raises TypeError if it cannot be compared."""
        query, subject, detail = item
        try:
            if query in PATH_QUERIES:
                return self._of_path(query, self._folder.absolute(subject), detail)
            return self._of_context(query, subject, detail)
        except OSError as error:
            if query == "glob":
                raise TypeError(type(error).__name__) from None
            return error.errno
        except (ValueError, NotImplementedError, RuntimeError) as error:
            raise TypeError(type(error).__name__) from None

    def of_result(self, path: str, result: FileResult) -> object:
        """Return the value that `of` returns if the file system gives this result."""
        if isinstance(result, os.stat_result):
            return _status(result, path)
        if isinstance(result, OSError):
            return result.errno
        if isinstance(result, list):
            return _describe_entries(result)
        if path.endswith(_GIT_CONFIG):
            result = _used_git_settings(result)
        return self._hash(result)

    def cached(self) -> Callable[[Input], object]:
        """Return a function like `of` that keeps the latest values. Use it only to check earlier results."""
        recent = functools.lru_cache(maxsize=4096)(self.of)  # most values are hashes, and measuring them is slow

        def outcome(item: Input) -> object:
            if item[0] == "stat" and (status := recent(("lstat", item[1], item[2]))) != _LINK:
                return status
            return recent(item)

        return outcome

    def _of_path(self, query: str, path: str, detail: str) -> object:
        match query:
            case "lstat" | "stat":
                return _status((os.stat if query == "stat" else os.lstat)(path), path)
            case "content":
                return self._content(path)
            case "list":
                with os.scandir(path) as entries:
                    return _describe_entries(entries)
            case "place":
                return self._encode_place(self._context.place_at(path))
            case "link":
                return self._hash(os.readlink(os.fsencode(path)))  # noqa: PTH115
            case "glob":
                return sorted(self._folder.relative(str(match)) for match in Path(path).glob(detail))
            case "objects":
                return find_objects(Path(path), detail)
        raise KeyError(query)

    def _of_context(self, query: str, subject: str, detail: str) -> object:
        match query:
            case "field":
                return self._field(subject)
            case "checkout":
                return self._folder.encode(self._context.find_checkout(subject))
            case "deployed":
                return self._folder.encode(self._context.deployed(subject))
            case "merges":
                return self._context.deploys_each_merge(subject, detail)
            case "unread deployment":
                return self._context.has_unread_deployment(subject)
            case "tags":
                return self._context.list_tag_filters(subject)
            case "time":
                return self._compare_time(subject, detail)
            case "program":
                return _hash_program(shutil.which(subject))
        raise KeyError(query)

    def _content(self, path: str) -> object:
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_CLOEXEC)
        try:
            status = os.fstat(descriptor)
            if not stat.S_ISREG(status.st_mode):
                return _status(status, path)
            if status.st_size > MAX_HASHED:
                raise TypeError("a large file")
            data = os.read(descriptor, status.st_size + 1)
            if len(data) != status.st_size:  # the file has changed, or the file system reports no size
                with open(descriptor, "rb", buffering=0, closefd=False) as file:
                    data += file.read()
        finally:
            os.close(descriptor)
        return self.of_result(path, data)

    def _hash(self, data: bytes) -> object:
        return hashlib.sha256(data).digest(), self._folder.base if self._folder.is_named_in(data) else ""

    def _field(self, name: str) -> bytes:
        if name not in self._fields:
            self._fields[name] = hashlib.sha256(self._folder.encode(self._field_value(name))).digest()
        return self._fields[name]

    def _field_value(self, name: str) -> Any:
        context = self._context
        match name:
            case "scope":  # the lines of its settings change when a repository is added to auditor.yaml
                return replace(context.scope, places={})
            case "scope.places":
                return context.scope.places
            case "scope.settings":
                return sorted(context.scope.places)
            case "answers":
                return context.answers.replay
            case "file_server":
                return context.file_server is None
            case "root":
                return context.root.name in ENVIRONMENT_PARENTS, context.root.name == "helmfile.d"
        return getattr(context, name)

    def _compare_time(self, field: str, seconds: str) -> object:
        start, now = self._context.period_start(), self._context.time()
        difference = int(now if field == "as_of" else start) - int(seconds)
        return (difference > 0) - (difference < 0)


def digest(values: Iterable[object]) -> bytes:
    """Return the hash of the values of several inputs."""
    listed = list(values)
    try:
        return hashlib.sha256(msgspec.msgpack.encode(listed)).digest()
    except UnicodeEncodeError:  # a file name that is not UTF-8
        return hashlib.sha256(ascii(listed).encode()).digest()


def _status(status: os.stat_result, path: str) -> object:
    """Return the type of a file, its size, and whether it is executable. Times and owners differ in each clone."""
    if stat.S_ISREG(status.st_mode) and not path.endswith(_GIT_CONFIG):
        return status.st_size, status.st_mode & stat.S_IXUSR
    return stat.filemode(status.st_mode)[0]


def _describe_entries(entries: Iterable[os.DirEntry[str]]) -> object:
    return sorted([(entry.name, _entry_type(entry)) for entry in entries])


def _entry_type(entry: os.DirEntry[str]) -> object:
    try:
        return entry.is_symlink(), entry.is_dir(), entry.is_file()
    except OSError as error:  # a link that refers to itself must not hide the other entries
        return error.errno


@cache_by_arguments
def _used_git_settings(data: bytes) -> bytes:
    try:
        settings = parse_config(data.decode())
    except (Unreadable, UnicodeDecodeError):
        return data
    return repr([item for item in settings if item[0].partition(".")[0] not in _UNUSED_GIT_SECTIONS]).encode()


def _hash_program(path: str | None) -> bytes:
    if path is None:
        return b""
    status = Path(path).stat()
    return _hash_file(path, status.st_ino, status.st_ctime_ns)


@cache_by_arguments
def _hash_file(path: str, *_version: int) -> bytes:
    with Path(path).open("rb") as file:
        return hashlib.file_digest(file, "sha256").digest()
