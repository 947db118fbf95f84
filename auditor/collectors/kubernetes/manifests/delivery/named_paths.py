"""Searches a repository for paths with which a pipeline, a script or another tool may apply a kustomization."""

import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.definitions import without_definitions
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.discovery.base import MAX_FILE
from auditor.readers.folders import is_below, parents_of, walk
from auditor.readers.text import files

_DOCUMENTS = frozenset({".md", ".rst", ".adoc", ".txt", ".png", ".jpg", ".jpeg", ".gif", ".svg", ".pdf", ".ico"})
_EXPRESSION = re.compile(
    r"\$\{\{[^{}\n]{0,200}\}\}|\{\{[^{}\n]{0,200}\}\}|\$\{[^{}\n]{0,200}\}|\$\([^()\n]{0,200}\)|\$\w+"
)
_WORD = re.compile(r"[\w.*/-]+")
_APPLIES = re.compile(r"\b(?:kubectl|oc)\b.{0,200}\b(?:apply|create|replace)\b")
_CLIENTS = (b"kubectl", b"oc ", b"oc\\\n")
"""A file with such a command contains one of these texts. Add a new client here and in `_find_paths`."""
_SETTINGS = frozenset({".yaml", ".yml", ".tf", ".tfvars", ".toml", ".env", ""})
_TOOLS = (b"ustomiz", b"kubectl", b"argocd", b"argoproj", b"flux", b"overlay")
"""Texts in other files that can deploy a kustomization, such as scripts."""
_OPENSHIFT_CLIENT = re.compile(rb"oc (?<!\woc )")
_RECURSIVE = re.compile(r"\s(?:-Rf?|--recursive(?:=true)?)(?!\S)")
_DRY_RUN = re.compile(r"--dry-run(?!=none)[^|]*$")
_SELECTION = re.compile(r"""\b(?:ex|in)clude["']?:[ \t]*(?:'[^'\n]*'|"[^"\n]*"|[>|]-?\n.*|\S+)""")
"""Matches the globs with which an Application selects files."""
_MAX_LINE = 1_000

_SUBFOLDERS = "(subfolders)"
"""Last part of a path that stands for everything below a folder."""


class AppliedPaths:
    """The paths in the commands that apply manifests, in one repository outside of its documentation."""

    def __init__(self, repository: Path) -> None:
        self._repository, self._names = repository, _Names(repository)
        self._is_complete = True
        self._searched: set[str] = set()
        """The folders for which a result was returned."""
        files.add_opened({self._summarize})
        for path in walk(repository):
            if isinstance(path, tuple):
                self._is_complete = False
            elif _is_searched(path):
                try:
                    self._add(path, files.read_listed(path, root=repository, limit=MAX_FILE, is_tracked=False))
                except files.Unreadable:
                    self._is_complete = self._is_complete and _is_harmless(path)

    def _add(self, path: Path, data: bytes) -> None:
        if any(client in data for client in _CLIENTS):
            self._names.add(path, data)

    def applies(self, folder: Path) -> bool:
        """Return whether a command that applies manifests names a folder literally."""
        return self._names.applies(self._record_search(folder))

    def applies_file(self, file: Path, below: Path | None = None) -> bool:
        """Return whether a command applies a file: by its name, with its folder, or recursively with a folder around
        it. `below`: only folders inside this one count."""
        folders = [folder for folder in parents_of(file) if is_below(folder, below or self._repository)]
        direct = [folder / name for folder in folders[:1] for name in ("", f"*{file.suffix}")]
        return any(map(self.applies, (file, *direct, *(folder / _SUBFOLDERS for folder in folders))))

    def _record_search(self, folder: Path) -> str:
        self._searched.add(name := folder.relative_to(self._repository).as_posix())
        return name

    def _summarize(self, path: Path, data: bytes) -> object:
        """See `files.Summary`. Other words with a slash, such as images and actions, affect no result."""
        if not _is_searched(path) or len(data) > MAX_FILE:
            return None
        if not is_below(path, self._repository):  # a link can lead to the repository
            return _find_paths(path, data)
        names = _Names(self._repository)
        names.add(path, data)
        return {folder: (names.may_apply(folder), names.applies(folder)) for folder in self._searched}


class NamedPaths(AppliedPaths):
    """Also the paths outside of commands, which take much longer to find."""

    def _add(self, path: Path, data: bytes) -> None:
        self._names.add(path, data)

    def may_apply(self, folder: Path) -> bool:
        """Return whether a file names a folder, or has a pattern for it."""
        return not self._is_complete or self._names.may_apply(self._record_search(folder))


class _Names:
    """The paths and globs in some files, relative to their repository."""

    def __init__(self, repository: Path) -> None:
        self._repository = repository
        self._named: set[str] = set()
        self._applied: set[str] = set()
        """Those in a command that applies manifests."""
        self._globs: dict[str, list[str]] = {}
        """Last part of a glob, or `*` if this is a pattern -> the globs."""

    def add(self, path: Path, data: bytes) -> None:
        applied, named = (set(self._list_names(path, words)) for words in _find_paths(path, data))
        self._applied |= applied
        for name in (applied | named) - self._named:
            self._named.add(name)
            if "*" in name:
                last = name.rpartition("/")[2]
                self._globs.setdefault("*" if "*" in last else last, []).append(name)

    def _list_names(self, file: Path, words: Iterable[str]) -> Iterator[str]:
        """Yield the paths and globs that the words of a file can stand for."""
        home, has_any_folder = "/".join(file.parts[len(self._repository.parts) : -1]), file.name not in KUSTOMIZATIONS
        for word in words:
            if "**" not in word and word.strip("*/."):
                yield normpath(word if word[0] == "/" or not home else f"{home}/{word}")
                if has_any_folder:  # the working folder is unknown
                    yield "*/" + normpath(word).lstrip("./")

    def may_apply(self, folder: str) -> bool:
        globs = [*self._globs.get(folder.rpartition("/")[2], ()), *self._globs.get("*", ())]
        return folder in self._named or any(_matches(folder, glob) for glob in globs)

    def applies(self, folder: str) -> bool:
        return folder in self._applied or f"*/{folder}" in self._applied


def _is_searched(path: Path) -> bool:
    return path.suffix.lower() not in _DOCUMENTS and path.name != "CODEOWNERS"


def _find_paths(path: Path, data: bytes) -> tuple[set[str], set[str]]:
    """Return the words of a file in commands that apply manifests, and all words with a slash."""
    if path.suffix not in _SETTINGS and not any(tool in data for tool in _TOOLS) and not _OPENSHIFT_CLIENT.search(data):
        return set(), set()
    text = without_definitions(data).decode(errors="replace").replace("\\\n", " ")
    text = _SELECTION.sub("", text) if b"argoproj.io/" in data and b"clude" in data else text
    lines = [
        line
        for line in set(text.splitlines())
        if ("/" in line or "kubectl" in line or "oc " in line)
        and len(line) <= _MAX_LINE
        and not line.lstrip().startswith("#")
    ]
    commands = [line for line in lines if ("kubectl" in line or "oc " in line) and _APPLIES.search(line)]
    commands = [line for line in commands if not _DRY_RUN.search(line)]
    trees = {f"{word}/{_SUBFOLDERS}" for word in _find_words(list(filter(_RECURSIVE.search, commands)))}
    return _find_words(commands) | trees, {word for word in _find_words(lines) if "/" in word}


def _find_words(lines: list[str]) -> set[str]:
    """Return the words that can be paths, with `*` in place of variables."""
    return set(_WORD.findall(_EXPRESSION.sub("*", "\n".join(lines))))


def _is_harmless(path: Path) -> bool:
    """Return whether a file that cannot be read is data, or a link whose target is read separately."""
    try:
        return path.suffix not in {*_SETTINGS, ".sh"} or path.is_symlink() or path.stat().st_size > MAX_FILE
    except OSError:
        return False


def _matches(name: str, glob: str) -> bool:
    """Return whether a path matches a glob. `*/` at the beginning stands for any folders."""
    parts, patterns = name.split("/"), glob.split("/")
    if patterns[0] == "*":
        while len(patterns) > 1 and patterns[0] == "*":
            patterns.pop(0)
        parts = parts[-len(patterns) :]
    return len(parts) == len(patterns) and all(map(fnmatchcase, parts, patterns))
