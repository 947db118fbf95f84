"""The files that decide what is evaluated: `auditor.yaml`, the baseline, policies, tools, leavers and public keys.

If a change edits them, their previous versions apply. The report lists the edits with their owners and with the
controls that they would disable.
"""

import os
import shutil
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor import collectors, config
from auditor.collect.repositories import find_repositories
from auditor.collect.runner import create_tasks
from auditor.collect.settings import declared_tools
from auditor.compare.causes.context import value_of
from auditor.config import Configuration, baseline
from auditor.config.tools import find_files, list_patterns
from auditor.errors import ConfigurationError
from auditor.evidence.context import CollectContext
from auditor.model.facts.repository import RuleFile


class Side(Struct, frozen=True):
    """The files before or after the change."""

    top: Path
    """Root folder of the repository."""
    root: Path
    """Evaluated folder."""


class Rules(Struct, frozen=True):
    """The rules of one side."""

    configuration: Configuration | None = None
    """Content of `auditor.yaml`. None if it does not exist or is invalid."""
    paths: list[Path] = []
    """Files and folders with rules, relative to the repository."""
    error: ConfigurationError | None = None
    """Why `auditor.yaml` is invalid."""
    baselines: list[Path] = []
    """The entry of `paths` that is the baseline, if it is in the repository."""
    tools: list[str] = []
    """The paths and globs under `tools`, relative to the repository."""

    def find_tools(self, *sides: Side) -> list[Path]:
        """Return the files that `tools` would name on these sides, so that a change cannot add one to a glob."""
        found = ((side, path) for side in sides for pattern in self.tools for path in find_files(pattern, side.top))
        return [path.relative_to(side.top) for side, path in found]

    def may_name_tool(self, path: str) -> bool:
        """Return whether `tools` may name a file, which does not have to exist."""
        return any(fnmatchcase(path, pattern.replace("**/", "*")) for pattern in self.tools)


def read_rules(side: Side) -> Rules:
    """Return the rules of one side."""
    config_path = config.find(side.root, None)
    path = Path(os.path.normpath((config_path or side.root / baseline.NAME).absolute()))
    try:
        if config_path is None:
            baseline.load(path)
            return Rules(None, [path.relative_to(side.top)], baselines=[path.relative_to(side.top)])
        configuration = config.load(path)
        declared_tools(configuration)
        if not configuration.sources and not configuration.omits_sources:
            # a comparison without any result would look as if the change was harmless
            raise config.missing_sources(path)
    except ConfigurationError as error:
        folder = path.parent.relative_to(side.top).as_posix()
        text = str(error).replace(f"{path.parent}/", "" if folder == "." else f"{folder}/")
        return Rules(None, [path.relative_to(side.top)], ConfigurationError(text, error.hint))
    inside = [
        file.relative_to(side.top) for file in config.list_rule_files(configuration) if file.is_relative_to(side.top)
    ]
    known = Path(os.path.normpath(configuration.baseline.absolute()))
    patterns = (configuration.root / entry.text for entry in list_patterns(configuration.document))
    tools = [os.path.relpath(pattern, side.top) for pattern in patterns]
    return Rules(configuration, inside, baselines=[file for file in inside if side.top / file == known], tools=tools)


def find_leavers_file(configuration: Configuration | None, top: Path) -> Iterator[Path]:
    """Yield the CSV file with leavers. Use only the older side, or a change could name any file to have it restored."""
    if configuration is not None and configuration.leavers and configuration.leavers.file:
        path = Path(os.path.normpath(configuration.root / configuration.leavers.file.path))
        if path.is_relative_to(top) and path.is_file():
            yield path.relative_to(top)


def copy_paths(paths: Iterable[Path], source: Path, target: Path) -> None:
    """Replace these paths in `target` with those in `source`. Remove the ones that do not exist there."""
    for path in paths:
        for part in (*reversed(path.parents), path):
            destination = target / part
            if destination.is_symlink() or (destination.is_file() and part != path):
                destination.unlink()  # a link could write outside the target
        destination, original = target / path, source / path
        if destination.is_dir():
            shutil.rmtree(destination)
        destination.unlink(missing_ok=True)
        if original.is_dir():
            shutil.copytree(original, destination, symlinks=True)
        elif original.is_file():
            destination.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(original, destination)


def changed_files(paths: Iterable[Path], old: Path, new: Path) -> dict[Path, str]:
    """Return the files in these paths that differ: path -> `changed`, `added` or `removed`."""
    changes: dict[Path, str] = {}
    for path in paths:
        before, after = _read_files(old / path), _read_files(new / path)
        for file in sorted({*before, *after}):
            if before.get(file) != after.get(file):
                change = "added" if file not in before else "removed" if file not in after else "changed"
                changes[path / file] = change
    return changes


def differ_only_in_sources(old: Configuration | None, new: Configuration | None, edited: Iterable[Path]) -> bool:
    """Return whether only `auditor.yaml` changed, and only in settings that select what is read."""
    if old is None or new is None or [path.name for path in edited] not in [[name] for name in config.NAMES]:
        return False
    before, after = (_without_locations((side.scope, side.resolved, side.leavers)) for side in (old, new))
    return before == after


def differ_only_in_services(old: Configuration | None, new: Configuration | None, edited: Iterable[Path]) -> bool:
    """Return whether only `auditor.yaml` changed, and only in `services` and `process`. The file can be new or deleted."""
    before, after = (
        {key: value_of(node, ()) for key, node in side.document.pairs() if key not in {"services", "process"}}
        if side is not None and side.document is not None
        else {}
        for side in (old, new)
    )
    return before == after and all(path.name in config.NAMES for path in edited)


def _without_locations(value: object) -> object:
    """Return settings without their locations in the file."""
    plain = msgspec.to_builtins(value) if not isinstance(value, (dict, list)) else value
    if isinstance(plain, dict):
        return {key: _without_locations(item) for key, item in plain.items() if key not in {"at", "places", "sha256"}}
    return [_without_locations(item) for item in plain] if isinstance(plain, (list, tuple)) else plain


def _read_files(path: Path) -> dict[str, bytes]:
    """Return the files in a path: relative path -> content."""
    if path.is_file():
        return {"": path.read_bytes()}
    files = path.rglob("*") if path.is_dir() else ()
    return {file.relative_to(path).as_posix(): file.read_bytes() for file in files if file.is_file()}


def find_owners(paths: Iterable[Path], configuration: Configuration, top: Path) -> dict[Path, list[str]]:
    """Return the owners of each file according to CODEOWNERS. Empty if it cannot be read. Files that do not exist yet
    are created for the search, and removed afterwards."""
    new = [top / path for path in paths if not os.path.lexists(top / path)]
    for path in new:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    try:
        return dict(_owners([top / path for path in paths], configuration, top))
    finally:
        for path in new:
            path.unlink()


def _owners(paths: list[Path], configuration: Configuration, top: Path) -> Iterator[tuple[Path, list[str]]]:
    repository = collectors.load("repository")
    run = create_tasks(config.from_sources(top, {"repository": {"path": "."}}, configuration.scope))
    repositories = find_repositories(
        top, configuration.scope.organization, [(task.collector, task.options) for task in run]
    )
    context = CollectContext(top, "", configuration.scope, repositories, rule_paths={"configuration": paths})
    for item in repository.collect(run[0].options, context):
        if isinstance(item, tuple) and isinstance(item[1], RuleFile) and item[1].role == "configuration":
            ownerships = item[1].ownerships or []
            all_owned = all(ownership.owners for ownership in ownerships)
            path = Path(context.sources[item[1].at.source].uri)
            yield path, sorted({owner for ownership in ownerships for owner in ownership.owners}) if all_owned else []
