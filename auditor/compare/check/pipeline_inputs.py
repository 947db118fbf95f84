"""Find the changed files that an unevaluated pipeline refers to. Paths are relative to the root of the repository."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import Path

from auditor.compare.check.changed_files import ChangedFiles, read_file
from auditor.compare.check.missing_files import CODE_OR_DOCUMENT
from auditor.model.record import group_by
from auditor.readers.git.commits import LINK
from auditor.readers.shell.runners import RUNNERS, justfile, makefile, script_tables, taskfile
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import load_table

_ACTIONS = ("action.yml", "action.yaml")
_SCRIPTS = (".sh", ".bash", ".ps1", ".mk", ".just")
_YAML = (".yaml", ".yml")
_SCRIPT_TABLES = load_table(Path(script_tables.__file__).with_suffix(".yaml"))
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
_COMMENT = compile_lazily(r"(?m)^[ \t]*#.*")
_VARIABLE = compile_lazily(r"\$(?:\{\{[^{}\n]*\}\}|\{[^{}\n]*\}|\(\w+\)|\w+)")
_WORD = compile_lazily(r"[\w.*/+-]+")
_INTERPRETER = compile_lazily(r"python[\d.]*|node|deno|bun|tsx|ts-node|ruby|php|run|require|main")
"""Matches the word before source code that is run."""


class PipelineInputs:
    """Follows the names in pipelines and scripts."""

    def __init__(self, change: ChangedFiles) -> None:
        self._change = change

    def find(self, pipeline: str) -> set[str]:
        """Return the changed files that a pipeline names, also through its scripts, actions and called workflows."""
        found, pending, seen = {pipeline}, [pipeline], set[tuple[str, bool]]()
        for path in pending:  # grows
            names = set(_list_names(self._read_commands(path))) - seen
            seen |= names
            targets = {target for name, is_run in names for target in self._find_files(name, is_run=is_run)} - found
            found |= targets
            pending += targets & self._change.new.files.keys()
        return {
            path
            for path in found & self._change.changed
            if not _is_package(path) or self._change.differs(path, ["scripts"])
        }

    @cached_property
    def _by_name(self) -> dict[str, list[str]]:
        return group_by(self._change.old.files.keys() | self._change.new.files.keys(), posixpath.basename)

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


def _list_names(text: str) -> Iterator[tuple[str, bool]]:
    """Yield each possible name of a file, with `*` for variables, and whether the file is run."""
    for line in set(_VARIABLE.sub("*", _COMMENT.sub("", text)).replace("\\\n", " ").replace("&&", "\n").splitlines()):
        previous = ""
        for word in _WORD.findall(line.replace("\\", "/")):
            if word.startswith("-") and previous:  # an option, not an item of a list
                continue
            name = "/".join(part for part in word.rpartition("../")[2].split("/") if part not in {"", "."})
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
