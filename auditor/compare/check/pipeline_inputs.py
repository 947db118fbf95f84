"""Find the changed files that an unevaluated pipeline refers to. Paths are relative to the root of the repository."""

import posixpath
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import Any

from msgspec import convert

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, possible_paths
from auditor.compare.check.changed_files import ChangedFiles, read_file
from auditor.compare.check.missing_files import CODE_OR_DOCUMENT
from auditor.model.record import group_by
from auditor.readers.git.commits import LINK
from auditor.readers.shell.runners import RUNNERS, justfile, makefile, script_tables, taskfile
from auditor.readers.text.word_lists import load_table

_ACTIONS = ("action.yml", "action.yaml")
_SCRIPTS = (".sh", ".bash", ".ps1", ".mk", ".just")
_YAML = (".yaml", ".yml")
_SCRIPT_TABLES = convert(load_table(Path(script_tables.__file__).with_suffix(".yaml")), dict[str, Any])
_TASK_FILES: dict[str, tuple[str, ...]] = {
    "makefile": makefile.NAMES,
    "package_json": ("package.json",),
    "justfile": justfile.NAMES,
    "taskfile": taskfile.NAMES,
    "cloud_build": ("cloudbuild.y*ml",),
    "semantic_release": (".releaserc*",),
    "nx": ("project.json",),
    "tox": ("tox.ini",),
    **{name: tuple(row["tables"]) for name, row in _SCRIPT_TABLES.items()},
}
"""A task runner, or its module in `RUNNERS` -> patterns for the files that it reads by default."""
_ANY_SCRIPT = " ".join([*(f"*{suffix}" for suffix in _SCRIPTS), *_ACTIONS, "workflows/*.y*ml", *RUNNERS])
"""Replaces the text of a file that cannot be read."""
_LOCK_FILES = ("-lock.json", "-lock.yaml", ".lock", "go.sum")
_COMMENT = re.compile(r"(?m)^[ \t]*#.*")
_VARIABLE = re.compile(r"\$(?:\{\{[^{}\n]*\}\}|\{[^{}\n]*\}|\(\w+\)|\w+)")
_WORD = re.compile(r"[\w.*/+-]+")
_INTERPRETER = re.compile(r"python[\d.]*|node|deno|bun|tsx|ts-node|ruby|php|run|require|main")
"""Matches the word before source code that is run."""
_MANIFESTS = (*_YAML, ".json", ".tpl", *KUSTOMIZATIONS)
_APPLIES_FOLDERS = re.compile(r"\b(?:helm|kapp|ko|kubectl|kustomize|oc) |\bmanifests:")
_UNNAMED_FOLDER = re.compile(r"""(?:-[fk]|--filename|--kustomize|build)[ =]+["']?\*| \./?(?!\S)|build *(?:\||$)""")
"""Matches a command that reads the current folder, or the folder in a variable."""


class PipelineInputs:
    """Follows the names in pipelines and scripts."""

    def __init__(self, change: ChangedFiles) -> None:
        self._change = change

    def find(self, pipeline: str) -> set[str]:
        """Return the changed files that a pipeline names, also through its scripts, actions and called workflows."""
        found, pending, seen = {pipeline}, [pipeline], set[tuple[str, bool]]()
        folders = set[str]()
        for path in pending:  # grows
            lines = _split_commands(self._read_commands(path))
            folders.update(_list_applied_folders(lines))
            names = set(_list_names(lines)) - seen
            seen |= names
            targets = {target for name, is_run in names for target in self._find_files(name, is_run=is_run)} - found
            found |= targets
            pending += targets & self._change.new.files.keys()
        found |= self._find_manifests(folders)
        return {
            path
            for path in found & self._change.changed
            if not _is_package(path) or self._change.differs(path, ["scripts"])
        }

    @cached_property
    def _by_name(self) -> dict[str, list[str]]:
        return group_by(self._change.old.files.keys() | self._change.new.files.keys(), posixpath.basename)

    @cached_property
    def _manifests(self) -> dict[str, list[str]]:
        """Return folder -> the files below it that can be manifests. The root, "", has only its own YAML files."""
        by_folder: dict[str, list[str]] = {}
        for path in (path for name, paths in self._by_name.items() if name.endswith(_MANIFESTS) for path in paths):
            if "/" not in path and path.endswith(_YAML):
                by_folder.setdefault("", []).append(path)
            folder = "" if path.endswith(_LOCK_FILES) else path
            while folder := posixpath.dirname(folder):
                by_folder.setdefault(folder, []).append(path)
        return by_folder

    def _find_manifests(self, names: set[str]) -> set[str]:
        """Return the manifests in the folders with these names, and the files that their kustomizations refer to."""
        by_name = group_by(self._manifests, posixpath.basename) if names else {}
        folders = {
            folder
            for name in names
            for folder in (self._manifests if "*" in name else by_name.get(posixpath.basename(name), ()))
            if all(map(fnmatchcase, folder.split("/")[::-1], name.split("/")[::-1]))
        }
        found = {path for folder in folders for path in self._manifests[folder]}
        pending = list(found)
        for path in pending:  # grows
            data = read_file(self._change.new, path) if posixpath.basename(path) in KUSTOMIZATIONS else None
            for word in possible_paths(data or b""):
                target = posixpath.normpath(f"{path}/../{word}")
                added = set(self._manifests.get(target, [target])) - found
                found |= added
                pending += added
        return found

    def _find_files(self, name: str, *, is_run: bool) -> Iterator[str]:
        """Yield the files that a name or pattern can stand for, in any working directory and checkout folder."""
        folder, _, last = name.rpartition("/")
        is_pattern = "*" in last or "[" in last
        matches = [each for each in self._by_name if fnmatchcase(each, last)] if is_pattern else [last]
        matches = [match for match in matches if not match.endswith(_LOCK_FILES)]
        for path in (path for match in matches for path in self._by_name.get(match, ())):
            if (CODE_OR_DOCUMENT.search(path) and not is_run) or (last == "*" and not _is_script(path)):
                continue
            parents = path.split("/")[-2::-1]
            needs_folder = is_pattern and folder.strip("*/")
            if (parents or not needs_folder) and all(map(fnmatchcase, parents, filter(None, folder.split("/")[::-1]))):
                yield path

    def _read_commands(self, path: str) -> str:
        """Return the text of a file in which it can name further files."""
        file, entry = self._change.new.folder / path, self._change.new.files.get(path)
        if entry is not None and entry.kind == LINK and file.is_symlink():
            return f"run {file.readlink()}"
        if CODE_OR_DOCUMENT.search(path):
            return ""
        if (data := read_file(self._change.new, path)) is None:
            return _ANY_SCRIPT if _is_script(path) or path.endswith(_YAML) else ""
        text = data.decode(errors="replace")
        if _is_package(path):  # its scripts also start the application
            return " ".join(word for word in _WORD.findall(text) if _is_script(word))
        return text if _is_script(path) or path.endswith((*_YAML, ".toml", ".ini")) else ""


def _split_commands(text: str) -> set[str]:
    """Return the lines of a text without comments, and with `*` for variables."""
    return set(_VARIABLE.sub("*", _COMMENT.sub("", text)).replace("\\\n", " ").replace("&&", "\n").splitlines())


def _normalize(word: str) -> str:
    return "/".join(part for part in word.rpartition("../")[2].split("/") if part not in {"", "."})


def _list_applied_folders(lines: set[str]) -> Iterator[str]:
    """Yield each possible name of a folder with manifests that a command applies, "" for the root."""
    commands = set(filter(_APPLIES_FOLDERS.search, lines))
    if any(map(_UNNAMED_FOLDER.search, commands)):  # any other line can set the folder
        commands = lines
        yield ""
    for line in commands:
        for previous, word in pairwise(["", *_WORD.findall(line)]):
            name = _normalize(word).removesuffix("/**").removesuffix("/*")
            if previous not in {"-n", "--namespace"} and f"{word}:" not in line and any(map(str.isalnum, name)):
                yield name


def _list_names(lines: set[str]) -> Iterator[tuple[str, bool]]:
    """Yield each possible name of a file, with `*` for variables, and whether the file is run."""
    for line in lines:
        previous = ""
        for word in _WORD.findall(line.replace("\\", "/")):
            if word.startswith("-") and previous:  # an option, not an item of a list
                continue
            name = _normalize(word)
            is_run = bool(_INTERPRETER.fullmatch(posixpath.basename(previous)) if previous else "/" in word)
            if _is_specific(name):
                yield name, is_run and "*" not in posixpath.basename(name)
            if previous == "uses":
                yield from ((posixpath.join(name, action), False) for action in _ACTIONS)
            yield from ((file, False) for file in _TASK_FILES.get(word) or _TASK_FILES.get(RUNNERS.get(word, ""), ()))
            previous = word


def _is_specific(name: str) -> bool:
    """Return whether a name selects certain files, unlike `*.*`, `v*` or `src/**`."""
    if "*" not in posixpath.basename(name) or name.endswith(_SCRIPTS):
        return True
    folder, last = posixpath.split(name)
    return "**" not in name and any(map(str.isalpha, posixpath.basename(folder) or last.rpartition(".")[0]))


def _is_script(path: str) -> bool:
    name = posixpath.basename(path)
    return name.endswith(_SCRIPTS) or not ("." in name or name.isupper() or name in {"Containerfile", "Dockerfile"})


def _is_package(path: str) -> bool:
    return posixpath.basename(path) in {"composer.json", "package.json"}
