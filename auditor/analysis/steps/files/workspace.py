"""Read the files of the repository that a job uses: settings of its tools, charts, manifests and scripts."""

import os
import re
import stat
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from msgspec import Struct, field

from auditor.analysis.tools.declared import DeclaredTools
from auditor.evidence.context import CollectContext
from auditor.model.place import At
from auditor.readers.folders import walk_names
from auditor.readers.shell.state import Script
from auditor.readers.text.dockerfile import is_dockerfile
from auditor.readers.text.document import Document
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import PRUNED, Unreadable
from auditor.readers.text.memo import remember
from auditor.readers.text.recent_results import Memo
from auditor.readers.text.unchanged_folder import ListedFile
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import TextError, decode

_LISTS = WordLists(__file__, "workspace.yaml")
_COMPOSE_FILE = re.compile(r"compose.*\.y.*ml$")

MAX_SETTINGS = 512 * 1024
MAX_SCRIPT = 256 * 1024
_SAVE_AS_UTF_8 = "Save the file as UTF-8."
MAX_LISTED = 2000
MANIFESTS = _LISTS.words("dependency_files")


class _FileLines(Struct, frozen=True):
    """Returns the location of a line in a file, counted from 0. It is equal on both sides of a change."""

    source: str

    def __call__(self, line: int) -> At:
        return At(source=self.source, line=line + 1, column=1)


def _read_error(name: str, error: OSError) -> Unreadable:
    return Unreadable(f"{name}: {(error.strerror or 'cannot be read').lower()}")


def join_path(folder: str, name: str) -> str:
    """Join a folder and a path, and resolve `.` and `..` if possible."""
    if folder in {"", "."} and "/" not in name:
        return str(name) or "."
    parts: list[str] = []
    for part in f"{folder}/{name}".split("/"):
        if part == ".." and parts and parts[-1] != "..":
            parts.pop()
        elif part not in {"", "."}:
            parts.append(part)
    return "/".join(parts) or "."


class Workspace(Struct):
    """The repository in the file system of its jobs."""

    roots: tuple[Path, ...]
    """The folders from which a relative path can start, in order of precedence."""
    context: CollectContext
    mount: str = "/workspace"
    """The path of the repository in jobs."""
    memo: Memo = field(default_factory=Memo)
    tools: DeclaredTools = field(default_factory=DeclaredTools)
    """The descriptions of the user."""
    template_words: dict[str, frozenset[str] | None] = {}
    """Chart -> the words in its templates, None if they are unknown."""
    has_rollouts: bool | None = None
    """Whether the repository may contain Argo Rollouts or Canaries, None if it has not been searched."""
    depends_on_date: bool = False
    """Whether the effect of a step depends on the date of the audit."""
    _dockerfiles: list[str] | None = None
    _all_files: list[str] | None = None
    _documents: dict[str, Document | Unreadable | None] = {}
    _scripts: dict[str, Script | None] = {}
    _task_files: dict[str, Script] = {}
    _subfolders: dict[str, list[str] | None] = {}

    def __post_init__(self) -> None:
        if declared := self.context.tools:
            self.tools = DeclaredTools(declared)

    def path(self, name: str) -> Path | None:
        """Return the local path of a file, None if it does not exist or is outside of the repository."""
        relative = self.relative_path(name, "$*?\n\0")
        if not relative or ".." in relative.split("/"):
            return None
        return next((root / relative for root in self.roots if os.path.lexists(f"{root}/{relative}")), None)

    def contains(self, name: str) -> bool:
        """Return whether the repository has a path. For a pattern such as `patches/*.patch`, its subfolder counts."""
        return self.path(name.partition("*")[0].rpartition("/")[0] if "*" in name else name) is not None

    def folder(self, name: str) -> Path | None:
        """Return the local path of a folder, None if it does not exist. Raises Unreadable."""
        path = self.roots[0] if name in {".", "./", "", self.mount} else self.path(name)
        try:
            return path if path is not None and stat.S_ISDIR(path.stat().st_mode) else None
        except OSError as error:
            raise _read_error(name, error) from None

    def files(self, name: str) -> list[str]:
        """Return all files in a folder and its subfolders, as paths relative to it. Raises Unreadable."""
        start, files = self.folder(name), list[str]()
        for item in walk_names(start) if start is not None else ():
            if not isinstance(item, ListedFile):
                raise Unreadable(f"{name}: {item[1]}")
            files.append(item.name)
        return files

    def all_files(self) -> list[str]:
        """Return the files of the repository that can be listed."""
        if self._all_files is None:
            self._all_files = [item.name for item in walk_names(self.roots[0]) if isinstance(item, ListedFile)]
        return self._all_files

    def document(self, name: str) -> Document | None:
        """Return a file, None if it does not exist. Raises Unreadable."""
        if name not in self._documents:
            self._documents[name] = self._read_document(name)
        document = self._documents[name]
        if isinstance(document, Unreadable):
            raise document
        return document

    def _read_document(self, name: str) -> Document | Unreadable | None:
        path = self.path(name)
        if path is None:
            return None
        try:
            if stat.S_ISDIR(path.stat().st_mode):
                return None
            return self.context.document(
                path, within=next(root for root in self.roots if path.is_relative_to(root)), limit=MAX_SETTINGS
            )
        except Unreadable as failure:
            return Unreadable(f"{name.removeprefix('./')}: {failure.reason}")
        except OSError as error:
            return _read_error(name.removeprefix("./"), error)

    def text(self, name: str, written: Mapping[str, str]) -> str | None:
        """Return the text of a file: from `written` (the files that the script wrote), otherwise from the repository.
        Returns None if the file does not exist. Raises Unreadable."""
        if name in written:
            return written[name]
        document = self.document(name)
        try:
            return None if document is None else remember(("text", document.data), lambda: decode(document.data), len)
        except TextError as error:
            raise Unreadable(f"{name}: {error}") from None

    def manifests(self, folder: str = ".") -> list[str] | None:
        """Return the files in a folder and its subfolders that list dependencies, as relative paths. Returns None if
        the folder does not exist or is too large. Raises Unreadable."""
        start = self.folder(folder)
        if start is None:
            return None
        manifests, pending, budget = list[str](), [start], MAX_LISTED
        while pending:
            current = pending.pop()
            try:
                entries = sorted(os.scandir(current), key=lambda entry: entry.name)
            except OSError as error:
                raise _read_error(folder, error) from None
            budget -= len(entries)
            if budget < 0:
                return None
            for entry in entries:
                if entry.is_dir(follow_symlinks=False):
                    if not entry.name.startswith(".") and entry.name not in PRUNED:
                        pending.append(Path(entry.path))
                elif entry.name in MANIFESTS:
                    manifests.append(Path(entry.path).relative_to(start).as_posix())
        return sorted(manifests, key=lambda path: (path.count("/"), path))

    def has_dockerfile(self) -> bool:
        """Return whether the first three levels of the repository contain a Dockerfile."""
        return bool(self.list_dockerfiles())

    def list_dockerfiles(self) -> list[str]:
        """Return the Dockerfiles in the first three levels of the repository."""
        if self._dockerfiles is None:
            self._dockerfiles = sorted(self._find_paths(is_dockerfile, 3))
        return self._dockerfiles

    def list_compose_files(self) -> list[str]:
        """Return the Compose files in the first two levels of the repository."""
        return sorted(self._find_paths(_COMPOSE_FILE.search, 2))

    def _find_paths(self, is_wanted: Callable[[str], object], levels: int) -> Iterator[str]:
        """Yield the paths with a wanted name in the first levels, except in hidden folders and dependencies."""
        folders = [""]
        for folder in folders:
            with suppress(OSError), os.scandir(self.roots[0] / folder) as entries:
                for entry in entries:
                    if is_wanted(entry.name):
                        yield folder + entry.name
                    is_searched = entry.name[0] != "." and entry.name not in PRUNED and folder.count("/") + 1 < levels
                    if is_searched and (entry.is_symlink() or entry.is_dir()):
                        folders.append(f"{folder}{entry.name}/")

    def list_folders(self, name: str) -> list[str] | None:
        """Return the names of the subfolders of a folder, None if it does not exist or cannot be read."""
        if name not in self._subfolders:
            self._subfolders[name] = self._read_subfolders(name)
        return self._subfolders[name]

    def _read_subfolders(self, name: str) -> list[str] | None:
        try:
            start = self.folder(name)
            entries = list(os.scandir(start)) if start is not None else None
        except OSError, Unreadable:
            return None
        if entries is None:
            return None
        names = (entry.name for entry in entries if entry.is_dir(follow_symlinks=False))
        return sorted(name for name in names if name != "node_modules" and not name.startswith("."))

    def task_file(self, name: str) -> Script | None:
        """Return a file of a task runner, such as `package.json`, None if it does not exist. Raises Unreadable."""
        document = self.document(name)
        if document is not None and name not in self._task_files:
            self._task_files[name] = _create_script(decode_text(document.data).text, document, name)
        return self._task_files.get(name)

    def script(self, name: str) -> Script | None:
        """Return a shell script or Makefile, None if it does not exist. Raises Unreadable."""
        if name not in self._scripts:
            self._scripts[name] = self._read_script(name)
        return self._scripts[name]

    def _read_script(self, name: str) -> Script | None:
        relative = self.relative_path(name, "$*?\n\0")
        for root in self.roots if relative else ():
            try:
                if not (root / relative).is_file():
                    continue
            except OSError:
                continue
            try:
                document = self.context.document(root / relative, within=root, limit=MAX_SCRIPT)
            except Unreadable as error:
                raise Unreadable(f"the script {relative}: {error.reason}") from None
            return parse_script(document, relative)
        return None

    def relative_path(self, name: str, refused: str) -> str:
        """Return a path relative to the repository. Returns "" for a path outside of it, or with one of the `refused`
        characters."""
        relative = name.removeprefix(f"{self.mount}/").removeprefix("./")
        is_refused = relative.startswith(("/", "~")) or any(map(relative.__contains__, refused)) or len(relative) > 400
        return "" if is_refused else relative


def parse_script(document: Document, path: str) -> Script | None:
    """Return a shell script or Makefile, None for a file in another language. Raises Unreadable."""
    text, encoding = decode_text(document.data)
    first = document.data[:200].split(b"\n", 1)[0]
    is_makefile = path.endswith((".mk", "akefile"))
    is_shell = b"sh" in first if first.startswith(b"#!") else path.endswith((".sh", ".bash"))
    if not (is_makefile or is_shell):
        return None
    if encoding == "utf_16":
        raise Unreadable(f"{path} is UTF-16, which shells and `make` cannot run", _SAVE_AS_UTF_8)
    # A shell keeps the byte order mark, which turns off the line `#!` with its options.
    return _create_script(text if is_makefile else document.data.decode("utf-8", "replace"), document, path)


def _create_script(text: str, document: Document, path: str) -> Script:
    """Return the script of a file. Raises Unreadable for NUL characters, which would prevent the redaction of secrets
    in messages that quote its commands."""
    if "\0" in text:
        line = text.count("\n", 0, text.index("\0")) + 1
        raise Unreadable(f"{path}:{line} contains UTF-16 or binary data", _SAVE_AS_UTF_8)
    return Script(text, _FileLines(document.source))
