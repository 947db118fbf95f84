"""Read `package.json`, and select the packages of a workspace."""

import json
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.readers.shell.runners.task import MAX_TASKS, Call, join
from auditor.readers.shell.state import Script
from auditor.readers.text.recent_results import Readers
from auditor.readers.text.yaml import TextError, parse

MAX_DEPTH = 3
"""The number of folder levels for which `**` stands."""


class Package(Struct, frozen=True):
    """A folder with a JSON file that contains scripts."""

    folder: str
    file: Script
    settings: dict[str, Any]

    @property
    def scripts(self) -> dict[str, Any]:
        scripts = self.settings.get("scripts")
        return scripts if isinstance(scripts, dict) else {}

    def locate(self, name: str, text: str) -> Script:
        """Return commands with the location of a script's name."""
        start = max(self.file.text.find('"scripts"'), 0)
        match = re.compile(rf'"{re.escape(name)}"\s*:').search(self.file.text, start)
        line = self.file.text.count("\n", 0, match.start() if match is not None else start)
        return Script(text, lambda _: self.file.locate(line))


def parse_package(folder: str, file: Script) -> Package | None:
    """Return a package, None if its file is invalid."""
    try:
        settings = json.loads(file.text)
    except ValueError, RecursionError:
        return None
    return Package(folder, file, settings) if isinstance(settings, dict) else None


def find_package(call: Call, folder: str) -> Package | None:
    """Return the package that contains a folder."""
    found = next(call.find_upward(folder, ["package.json"]), None)
    return parse_package(*found) if found is not None else None


def find_workspace(call: Call, folder: str) -> tuple[Package, list[Package]] | None:
    """Return the root of the workspace that contains a folder, and its other packages. Return None if they are unknown."""

    def find(readers: Readers) -> tuple[tuple[Package, list[Package]] | None, int]:
        repository = replace(call.repository, list_folders=readers["folders"])
        found = _read_workspace(replace(call, read_file=readers["file"], repository=repository), folder)
        return found, 10 * sum(len(each.file.text) for each in (found[0], *found[1])) if found is not None else 0

    sources: Readers = {"file": call.read_file, "folders": call.repository.list_folders}
    return call.repository.memo.evaluate(("workspace", folder), sources, find)


def _read_workspace(call: Call, folder: str) -> tuple[Package, list[Package]] | None:
    for root_folder, file in call.find_upward(folder, ["package.json"]):
        root = parse_package(root_folder, file)
        if root is None or not (patterns := _list_patterns(call, root)):
            continue
        excluded = [join(root_folder, pattern[1:]) for pattern in patterns if pattern.startswith("!")]
        folders = dict.fromkeys(
            path
            for pattern in patterns
            if not pattern.startswith("!")
            for path in expand_pattern(call, root_folder, pattern)
            if path != root_folder and not any(fnmatchcase(path, other) for other in excluded)
        )
        if len(folders) > MAX_TASKS * 5:
            return None
        files = {path: found for path in folders if (found := call.read(path, ["package.json"])) is not None}
        return root, [package for path in files if (package := parse_package(path, files[path])) is not None]
    return None


def _list_patterns(call: Call, root: Package) -> list[str]:
    if (file := call.read(root.folder, ["pnpm-workspace.yaml"])) is not None:
        try:
            return [text for document in parse(file.text, documents=1) for text in document.texts_at("packages")]
        except TextError:
            return []
    patterns = root.settings.get("workspaces")
    patterns = patterns.get("packages") if isinstance(patterns, dict) else patterns
    return [pattern for pattern in patterns if isinstance(pattern, str)] if isinstance(patterns, list) else []


def expand_pattern(call: Call, root: str, pattern: str) -> list[str]:
    """Return the folders that a pattern such as `apps/*` matches."""

    def list_children(parents: list[str], glob: str) -> list[str]:
        return [
            join(parent, name)
            for parent in parents[: MAX_TASKS * 5]
            for name in call.repository.list_folders(parent) or ()
            if fnmatchcase(name, glob)
        ]

    folders = [root]
    for part in pattern.split("/")[:10]:
        if part == "**":
            level = folders
            for _ in range(MAX_DEPTH):
                level = list_children(level, "*")
                folders = [*folders, *level]
        else:
            folders = list_children(folders, part) if "*" in part else [join(folder, part) for folder in folders]
    return folders


def select_packages(packages: Sequence[Package], selectors: Sequence[str], folder: str) -> list[Package] | None:
    """Return the packages that names, paths or patterns select. Return None if they match nothing, or depend on changes
    or on dependencies."""
    if any(set(selector) & set("$[^") or "..." in selector for selector in selectors):
        return None
    included = [selector for selector in selectors if not selector.startswith("!")] or ["*"]
    excluded = [selector[1:] for selector in selectors if selector.startswith("!")]
    return [
        package
        for package in packages
        if any(_is_selected(package, selector, folder) for selector in included)
        and not any(_is_selected(package, selector, folder) for selector in excluded)
    ] or None


def _is_selected(package: Package, selector: str, folder: str) -> bool:
    name, path = str(package.settings.get("name", "")), join(folder, selector.strip("{}"))
    return (
        fnmatchcase(name, selector)
        or name.partition("/")[2] == selector  # without its scope
        or fnmatchcase(package.folder, path)
        or package.folder.startswith(f"{path}/")
    )
