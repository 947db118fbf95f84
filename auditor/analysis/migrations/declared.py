"""Apply the migration declarations in auditor.yaml: their paths, tools and databases."""

import glob
import posixpath
from collections.abc import Collection, Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from functools import partial
from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations import Declaration
from auditor.model.record import group_by

if TYPE_CHECKING:
    from auditor.analysis.migrations.migration_files import Home, MigrationFiles

_LANGUAGES = {
    "py": "Python",
    "rb": "Ruby",
    "js": "JavaScript",
    "ts": "TypeScript",
    "php": "PHP",
    "exs": "Elixir",
    "rs": "Rust",
    "go": "Go",
    "cs": "C#",
    "java": "Java",
    "kt": "Kotlin",
}


class Declarations(Struct, frozen=True):
    """The declarations for one repository."""

    places: Mapping[str, list[Declaration]] = {}
    """The declarations for each folder or file below the root of the repository, the last one first."""
    homes: Collection[str] = ()
    """The paths in which all SQL files are migrations, although no tool is declared."""
    met: set[Declaration] = set()
    """The declarations that lead to migrations."""

    def _find_declarations(self, path: str) -> Iterator[tuple[str, Declaration]]:
        """Yield the declarations for a file or folder and the folders around it, each with its path, the nearest
        first."""
        while self.places:
            for declaration in self.places.get(path, ()):
                yield path, declaration
            if not path:
                break
            path = path.rpartition("/")[0]

    def _declared_tool(self, path: str) -> tuple[str, str]:
        """Return the path and tool of the declaration for a file, or empty strings. A folder declared without a tool
        can contain migrations even if a folder around it is declared with `tool: none`."""
        is_declared = False
        for place, declaration in self._find_declarations(path):
            if declaration.tool is not None and not (is_declared and declaration.tool == "none"):
                return place, declaration.tool
            is_declared = is_declared or declaration.tool is None
        return "", ""

    def tool(self, path: str) -> str:
        """Return the tool that is declared for a file, or "" if there is none."""
        return self._declared_tool(path)[1] if self.places else ""

    def shares(self, path: str, files: Iterable[str]) -> bool:
        """Return whether other repositories use the database of a folder or changelog, or of any of its files."""
        return bool(self.places) and any(
            declaration.shared for candidate in {path, *files} for _, declaration in self._find_declarations(candidate)
        )

    def dialect(self, path: str, files: Iterable[str] = ()) -> str:
        """Return the declared SQL dialect of a folder or changelog, or else of the first file that has one. The
        result is "" if no database is declared, or if the path below the declared one names a database."""
        from auditor.analysis.migrations.settings import DIALECTS

        for candidate in (path, *files) if self.places else ():
            for place, declaration in self._find_declarations(candidate):
                if declaration.database is not None:
                    inner = candidate[len(place) :].lower().split("/")
                    return DIALECTS[declaration.database] if DIALECTS.keys().isdisjoint(inner) else ""
        return ""

    def language(self, path: str) -> str:
        """Return the programming language of a file that is declared with `tool: code`, or "" for other files."""
        return _LANGUAGES.get(path.rpartition(".")[2], "") if self.tool(path) == "code" else ""

    def folders(self, path: str) -> list[str]:
        """Return the names of the folders around a file that can show that the file is not run. Folders in a declared
        path are omitted, because their files are run."""
        place = next((place for place, _ in self._find_declarations(path)), "") if self.places else ""
        return path[len(place) :].lstrip("/").split("/")[:-1]

    def is_open(self, path: str) -> bool:
        """Return whether a file is in one of `homes`."""
        return any(place in self.homes for place, _ in self._find_declarations(path))

    def is_home(self, path: str) -> bool:
        """Return whether an SQL file is a migration because of its path."""
        return bool(self.places) and (self.tool(path) in {"goose", "flyway", "sql"} or self.is_open(path))

    def assign_files(self, discovered: MigrationFiles) -> None:
        """Assign the discovered files to the declared tools and folders. Files that the declared tool does not run
        are removed."""
        for home, files in list(discovered.folders.items()) if self.places else ():
            moved = group_by(files, partial(self._home, home))
            if list(moved) != [home]:
                del discovered.folders[home]
                for target, target_files in moved.items():
                    if target.tool in {home.tool, "goose", "sql"}:  # flyway runs no file of another name
                        discovered.folders[target] += target_files
        discovered.changelogs = [file for file in discovered.changelogs if self.tool(file) in {"", "liquibase"}]

    def _home(self, home: Home, file: str) -> Home:
        place, tool = self._declared_tool(file)
        if home.tool == "code" or not tool:
            return home
        folder = file.rpartition("/")[0] if home.tool == "flyway" else home.path
        if tool == "flyway":  # it also runs the files in subfolders
            folder = place
        return home._replace(tool=tool, path=folder)  # type: ignore[arg-type]

    def for_second_search(self, discovered: MigrationFiles) -> Declarations | None:
        """Return declarations for a second search, or None if it is not needed. The search treats all SQL files as
        migrations in places that have no declared tool and no migrations yet."""
        homes = {
            place
            for place, declarations in self.places.items()
            if place
            and any(declaration.tool is None for declaration in declarations)
            and not self.tool(place)
            and not _holds(discovered, place)
        }
        return replace(self, homes=homes) if homes else None

    def record_matches(self, discovered: MigrationFiles) -> None:
        """Record the declarations that lead to migrations, and set the declared dialect of each folder."""
        for place, declarations in self.places.items():
            if _holds(discovered, place):
                self.met.update(declarations)
        for home, files in discovered.folders.items():
            if dialect := self.dialect(home.path, files):
                discovered.settings.dialects[home.path] = dialect


def _holds(discovered: MigrationFiles, place: str) -> bool:
    files = [
        *discovered.changelogs,
        *discovered.unread,
        *discovered.code,
        *(file for folder_files in discovered.folders.values() for file in folder_files),
    ]
    return any(not place or file == place or file.startswith(f"{place}/") for file in files)


def resolve(declarations: Iterable[Declaration], files: Iterable[str]) -> Declarations:
    """Return the declarations for each path in the repository that contains these files. A path that exists is not a
    glob."""
    places: dict[str, list[Declaration]] = {}
    for declaration in declarations:
        path = posixpath.normpath(declaration.path)
        is_pattern = glob.has_magic(path) and not any(f"{file}/".startswith(f"{path}/") for file in files)
        for match in _matching_paths(path, files) if is_pattern else [path]:
            entries = places.setdefault("" if match == "." else _folder(match, declaration), [])
            if declaration not in entries:
                entries.insert(0, declaration)
    return Declarations(places)


def _folder(path: str, declaration: Declaration) -> str:
    """Return the path that a declaration applies to. For an SQL file, this is its folder, unless the file is a
    changelog or is declared with `tool: none`."""
    return path.rpartition("/")[0] if path.endswith(".sql") and declaration.tool not in {"liquibase", "none"} else path


def _matching_paths(pattern: str, files: Iterable[str]) -> list[str]:
    """Return the files, and the folders around them, that match a glob. `**` matches any number of folders."""
    paths = {
        path[:end]
        for path in files
        for end in [*(at for at, character in enumerate(path) if character == "/"), len(path)]
    }
    patterns = pattern.split("/")
    return sorted(path for path in paths if _fits(path.split("/"), patterns))


def _fits(names: list[str], patterns: list[str]) -> bool:
    if not patterns:
        return not names
    if patterns[0] == "**":
        return _fits(names, patterns[1:]) or (bool(names) and _fits(names[1:], patterns))
    return bool(names) and fnmatchcase(names[0], patterns[0]) and _fits(names[1:], patterns[1:])
