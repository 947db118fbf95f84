"""Find the files in a repository that set the variables of a folder: variable files in other folders, and module calls
outside of the configured paths. Only their values are used."""

import os
from collections.abc import Iterator
from pathlib import Path

from auditor.collectors.terraform import modules
from auditor.collectors.terraform.modules import Folder
from auditor.collectors.terraform.variable_files import has_default
from auditor.discovery.base import ARCHIVES, NOT_LIVE
from auditor.evidence.context import CollectContext
from auditor.readers.folders import walk
from auditor.readers.text import files
from auditor.readers.text.hcl.tree import Expr
from auditor.readers.text.hcl.trusts import list_module_sources


class Inputs:
    """Adds `outside_callers` and `variable_files` to folders. `budget`: the bytes that can still be read."""

    def __init__(self, folders: dict[Path, Folder], context: CollectContext, budget: list[int]) -> None:
        self._folders = {_normalize(path): folder for path, folder in folders.items()} | folders
        self._context, self._budget = context, budget
        self._repositories: dict[Path, _Repository] = {}
        self._connected: set[Path] = set()

    def connect(self, folder: Folder) -> bool:
        """Find the inputs of a folder and of the folders that call it. Return whether they can add values."""
        pending, seen, has_inputs = [folder], set(), False
        while pending:
            current = pending.pop()
            if current.path in seen:
                continue
            seen.add(current.path)
            if current.variables:
                self._add_inputs(current)
                has_inputs = has_inputs or bool(current.outside_callers or current.variable_files)
            pending += [caller for caller, _ in (*current.callers, *current.outside_callers)]
        return has_inputs

    def read_module(self, path: Path) -> Folder | None:
        """Return a local module, also one outside of the configured paths. None if it is not in the audited folder."""
        path = _normalize(path)
        if path not in self._folders and path.is_relative_to(_normalize(self._context.root.absolute())):
            entries = walk(path) if path.is_dir() else ()
            paths = [each for each in entries if isinstance(each, Path) and each.parent == path]
            self._read(path, list(filter(modules.is_terraform, paths)))
        return self._folders.get(path)

    def _add_inputs(self, folder: Folder) -> None:
        if folder.path in self._connected:
            return
        self._connected.add(folder.path)
        root = self._context.place_of(folder.path).root.absolute()
        root = root if root.is_relative_to(self._context.root.absolute()) else self._context.root.absolute()
        if root not in self._repositories:
            self._repositories[root] = _Repository(root, self._context)
        repository = self._repositories[root]
        target = _normalize(folder.path)
        inside = {_normalize(caller.path) for caller, _ in folder.callers}
        for path in repository.callers.get(target, ()):
            if _normalize(path) in inside:
                continue
            caller = self._read(path, repository.code[path])
            calls = (call for call in caller.calls if _find_target(path, modules.source_of(call)) == target)
            folder.outside_callers += [(caller, call) for call in calls if caller is not folder]
            if caller.unread:
                folder.variable_files[path] = None
        if (inside or folder.outside_callers) and repository.unread:  # it can contain a further call
            folder.variable_files[repository.unread[0]] = None
        for path, nearest in () if inside else repository.list_variable_files(target):
            if path in folder.variable_files:
                continue
            context = self._context if nearest == target else self._context.separate()
            values = modules.read_folder(path.parent, [path], context, self._budget)[0].variable_files.get(path)
            if nearest == target:
                folder.variable_files[path] = values
            elif values and (shared := _select_shared_values(values, folder, has_owner=nearest in repository.code)):
                folder.variable_files[path] = shared
                self._context.document(path)

    def _read(self, path: Path, paths: list[Path]) -> Folder:
        if path not in self._folders:
            self._folders[path], errors = modules.read_folder(path, paths, self._context, self._budget)
            self._folders[path].unread = next((reason for _, reason, _ in errors), "")
        return self._folders[path]


class _Repository:
    """The Terraform files of a repository, without those of examples and tests."""

    def __init__(self, root: Path, context: CollectContext) -> None:
        self.code: dict[Path, list[Path]] = {}
        """Folder -> its files with resources."""
        self.callers: dict[Path, dict[Path, None]] = {}
        """Folder -> the folders that call it as a module."""
        self.unread: list[Path] = []
        """The files with resources that cannot be read."""
        self._root = root
        self._variable_files: list[Path] = []
        place = context.place_of(root)
        for path in walk(root):
            if isinstance(path, Path) and modules.is_terraform(path) and context.place_of(path) == place:
                if ".tfvars" in path.name:
                    self._variable_files.append(path)
                else:
                    self.code.setdefault(path.parent, []).append(path)
        for folder in filter(self._is_live, self.code):
            for path in self.code[folder]:
                self._add_calls(path)

    def _add_calls(self, path: Path) -> None:
        """Add the folder of a file to the callers of its local modules."""
        try:
            sources = list_module_sources(files.read(path, root=self._root))
        except files.Unreadable:
            self.unread.append(path)
            return
        for target in filter(None, (_find_target(path.parent, source) for source in sources)):
            self.callers.setdefault(target, {})[path.parent] = None

    def list_variable_files(self, folder: Path) -> Iterator[tuple[Path, Path]]:
        """Yield the variable files that may belong to a folder, each with the nearest folder above it that contains
        code at any depth. The file belongs to that folder, and may belong to those below it."""
        above_code = {parent for path in self.code for parent in (path, *path.parents)}
        for path in self._variable_files:
            nearest = next((parent for parent in path.parents if parent in above_code), None)
            if nearest is None or not folder.is_relative_to(nearest):
                continue
            if path.parent == folder or (path.parent not in self.code and self._is_live(path.parent)):
                yield path, nearest

    def _is_live(self, folder: Path) -> bool:
        """Return whether a folder is outside of examples, tests and archives. `test` can be an environment."""
        names = {part.lstrip("._").lower() for part in folder.relative_to(self._root).parts} - {"test"}
        return names.isdisjoint(NOT_LIVE) and names.isdisjoint(ARCHIVES)


def _select_shared_values(values: dict[str, Expr], folder: Folder, *, has_owner: bool) -> dict[str, Expr]:
    """Return the values of a file that several folders may share. If it probably belongs to another folder, it only
    replaces defaults, so that it cannot make an unknown value known."""
    declared = values.keys() & folder.variables.keys()
    if not has_owner and 2 * len(declared) > len(values):
        return values
    return {name: value for name, value in values.items() if name in declared and has_default(folder, name)}


def _find_target(folder: Path, source: str) -> Path | None:
    """Return the folder of a local module, None for other sources."""
    return _normalize(folder / source) if source.startswith(".") else None


def _normalize(path: Path) -> Path:
    return Path(os.path.normpath(path))
