"""Find the changed files that an unevaluated pipeline or chart refers to. Paths are relative to the root of the
repository."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterator
from contextlib import suppress
from fnmatch import fnmatchcase
from functools import cached_property

from msgspec import Struct

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.production.names import names_production
from auditor.compare.check.missing_files import CODE_OR_DOCUMENT
from auditor.model.record import group_by
from auditor.readers.git.commits import LINK
from auditor.readers.git.placeholders import mark_searches
from auditor.readers.git.trees import Tree
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.text import files
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node, TextError, parse

_ACTIONS = ("action.yml", "action.yaml")
_SCRIPTS = (".sh", ".bash", ".ps1", ".mk", ".just")
_YAML = (".yaml", ".yml")
_TASK_FILES = {
    "makefile": ("GNUmakefile", "[Mm]akefile"),
    "package_json": ("package.json",),
    "justfile": ("*[Jj]ustfile",),
    "taskfile": ("[Tt]askfile*.y*ml",),
    "cloud_build": ("cloudbuild.y*ml",),
    "semantic_release": (".releaserc*",),
    "composer": ("composer.json",),
    "deno": ("deno.json*",),
    "mise": ("*mise.toml",),
    "nx": ("project.json",),
    "pipenv": ("Pipfile",),
    "tox": ("tox.ini",),
    **{name: ("pyproject.toml", f"{name}.toml") for name in ("hatch", "pdm", "pixi", "poe", "rye")},
}
"""A task runner, or its module in `RUNNERS` -> patterns for the files that it reads by default."""
_ANY_SCRIPT = " ".join([*(f"*{suffix}" for suffix in _SCRIPTS), *_ACTIONS, "workflows/*.y*ml", *RUNNERS])
"""Replaces the text of a file that cannot be read."""
_DEPENDENCY_LISTS = ("Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock")
_LOCK_FILES = ("-lock.json", "-lock.yaml", ".lock", "go.sum")
_COMMENT = compile_lazily(r"(?m)^[ \t]*#.*")
_VARIABLE = compile_lazily(r"\$(?:\{\{[^{}\n]*\}\}|\{[^{}\n]*\}|\(\w+\)|\w+)")
_WORD = compile_lazily(r"[\w.*/+-]+")
_INTERPRETER = compile_lazily(r"python[\d.]*|node|deno|bun|tsx|ts-node|ruby|php|run|require|main")
"""Matches the word before source code that is run."""


class References(Struct, frozen=True, dict=True):
    """The files before and after a change."""

    old: Tree
    new: Tree
    changed: set[str]

    def find_for_pipeline(self, pipeline: str) -> set[str]:
        """Return the changed files that a pipeline names, also through its scripts, actions and called workflows."""
        found, pending, seen = {pipeline}, [pipeline], set[tuple[str, bool]]()
        for path in pending:  # grows
            names = set(_list_names(self._read_commands(path))) - seen
            seen |= names
            targets = {target for name, is_run in names for target in self._find_files(name, is_run=is_run)} - found
            found |= targets
            pending += targets & self.new.files.keys()
        return {path for path in found & self.changed if not _is_package(path) or self._differs(path, ["scripts"])}

    def find_for_chart(self, folder: str, values: Collection[str], *, only_dependencies: bool) -> set[str]:
        """Return the changed files that affect what a chart renders. `values`: its further values files."""
        lists = {posixpath.join(folder, name) for name in _DEPENDENCY_LISTS}
        settings = self.changed & {*lists, *values, posixpath.join(folder, "values.yaml")}
        settings |= {path for path in self.changed if _is_production_values(path, folder)}
        subfolders = ["charts/"] if only_dependencies else ["charts/", "files/", "templates/"]
        starts = tuple(posixpath.join(folder, name) for name in subfolders)
        declared = (part for path in lists for part in _read_keys(self.new, path, ["dependencies"]) or ())
        texts = [node.text for part in declared if part is not None for node in nodes(part)]
        if not only_dependencies:
            local = (
                posixpath.join(folder, text.removeprefix("file://")) for text in texts if text.startswith("file://")
            )
            starts += tuple(
                f"{posixpath.normpath(path)}/{name}" for path in local for name in (*subfolders, "values.yaml")
            )
        elif settings:
            texts += [path.removeprefix(starts[0]) for path in self.new.files if path.startswith(starts)]
            names = {word.split("/")[0].split(".")[0] for text in texts for word in _WORD.findall(text)}
            keys = [*names, "global", "tags"]  # with the aliases and conditions
            settings = {path for path in settings if self._differs(path, ["dependencies"] if path in lists else keys)}
        return settings | {path for path in self.changed if path.startswith(starts) and not path.endswith("/.gitkeep")}

    @cached_property
    def _by_name(self) -> dict[str, list[str]]:
        return group_by(self.old.files.keys() | self.new.files.keys(), posixpath.basename)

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
        file, entry = self.new.folder / path, self.new.files.get(path)
        if entry is not None and entry.kind == LINK and file.is_symlink():
            return f"run {file.readlink()}"
        if CODE_OR_DOCUMENT.search(path):
            return ""
        if (data := _read(self.new, path)) is None:
            return _ANY_SCRIPT if _is_script(path) or path.endswith(_YAML) else ""
        text = data.decode(errors="replace")
        if _is_package(path):  # its scripts also start the application
            return " ".join(word for word in _WORD.findall(text) if _is_script(word))
        return text if _is_script(path) or path.endswith((*_YAML, ".toml", ".ini")) else ""

    def _differs(self, path: str, keys: list[str]) -> bool:
        """Return whether the change may affect these top-level keys of a YAML or JSON file."""
        before, after = _read_keys(self.old, path, keys), _read_keys(self.new, path, keys)
        if before is not None and after is not None:
            with suppress(TextError):
                old, new = ([None if node is None else [node.plain()] for node in side] for side in (before, after))
                return old != new
        return True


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


def _is_production_values(path: str, chart: str) -> bool:
    """Return whether a file in the folder of a chart is named like values for production."""
    relative = posixpath.relpath(f"/{path}", f"/{chart}")
    return (
        not relative.startswith("../") and "values" in relative and path.endswith(_YAML) and names_production(relative)
    )


def _is_package(path: str) -> bool:
    return posixpath.basename(path) in {"composer.json", "package.json"}


def _read(tree: Tree, path: str) -> bytes | None:
    """Return the content of a file, None if it cannot be read. A partial clone does not have to contain it."""
    with mark_searches("unsupported"), suppress(files.Unreadable):
        return files.read(tree.folder / path, root=tree.folder)
    return None


def _read_keys(tree: Tree, path: str, keys: list[str]) -> list[Node | None] | None:
    """Return the values of top-level keys, None if the file cannot be read."""
    if (data := _read(tree, path)) is not None:
        with suppress(TextError):
            return [document.get(key) for document in parse(data) for key in keys]
    return None
