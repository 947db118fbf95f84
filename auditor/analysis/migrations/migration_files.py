"""The migration files of a repository, by tool and folder."""

from collections import defaultdict
from typing import Literal, NamedTuple

from msgspec import Struct, field

from auditor.analysis.migrations.settings import Settings

Tool = Literal["goose", "flyway", "liquibase", "sql", "code"]


class Home(NamedTuple):
    """A folder that a migration tool reads. `dialect`: the dialect of its files, if the folder has files for several
    databases."""

    tool: Tool
    path: str
    dialect: str = ""


class MigrationFiles(Struct):
    """The migrations of a repository."""

    folders: dict[Home, list[str]] = field(default_factory=lambda: defaultdict(list))
    """The files of each folder."""
    changelogs: list[str] = []
    """Changelogs of Liquibase."""
    code: dict[str, tuple[str, str]] = {}
    """The language and the first file of each folder with migrations whose language or framework is not supported."""
    marked: dict[str, list[str]] = {}
    """The migrations in each folder of `code` that also contains other source files."""
    unread: dict[str, str] = {}
    """The reason for each file that could not be read."""
    settings: Settings = field(default_factory=Settings)
    """The settings of migration tools."""
    guessed: set[str] = set()
    """Folders that are recognized only by their names and the names of their files."""

    def join(self, other: MigrationFiles) -> None:
        """Add the migrations from another part of the repository."""
        for home, files in other.folders.items():
            self.folders[home] += files
        self.changelogs += other.changelogs
        self.code |= other.code
        self.marked |= other.marked
        self.unread |= other.unread
