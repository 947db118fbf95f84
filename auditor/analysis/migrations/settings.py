"""Read the settings of migration tools: their folders, the order of their files, and their SQL dialects."""

import re
from collections.abc import Callable, Collection, Iterable

from msgspec import Struct

from auditor.analysis.migrations.python.django_apps import app_label
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "settings.yaml")

MAX_READ = 1024 * 1024
DIALECTS = {
    "mysql": "mysql",
    "mariadb": "mysql",
    "postgres": "postgres",
    "postgresql": "postgres",
    "pgsql": "postgres",
    "cockroachdb": "cockroach",
    "cockroach": "cockroach",
    "sqlite": "sqlite",
    "sqlite3": "sqlite",
    "sqlserver": "tsql",
    "mssql": "tsql",
    "oracle": "oracle",
    "clickhouse": "clickhouse",
}
GRAMMARS = {"cockroach": "postgres"}
"""Dialects that are parsed with the grammar of another dialect."""
KNOWN = frozenset(DIALECTS.values())
_SCRIPTS = re.compile(r"^\s*script_location\s*=\s*(\S+)", re.MULTILINE)
_CHANGE = re.compile(r"^(?![%@#\s])(\S+)", re.MULTILINE)
_PROVIDER = re.compile(r"""["']?(?:dialect|provider)["']?\s*[:=]\s*["'](\w+)["']""")
_NAMES = _LISTS.words("settings_files")
_ADAPTER = re.compile(r"^\s+adapter:\s*[\"']?(\w+)", re.MULTILINE)
_PRODUCTION = re.compile(r"^production:.*?(?=^\w|\Z)", re.MULTILINE | re.DOTALL)
_GEMS = re.compile(r"^\s*gem\s*\(?\s*[\"'](pg|mysql2|trilogy|sqlite3)[\"']", re.MULTILINE)
_RAILS = {"postgresql": "postgres", "postgis": "postgres", "pg": "postgres", "mysql2": "mysql", "trilogy": "mysql"}
_RAILS |= {"sqlite3": "sqlite"}


def is_settings_file(name: str) -> bool:
    return name in _NAMES or name.endswith(".csproj")


class Project(Struct, frozen=True):
    """The application around migrations in code."""

    dialects: frozenset[str] = frozenset()
    """The databases that its drivers and settings name."""
    laravel: int = 0
    """The major version of Laravel, 0 if it is unknown."""


class Settings(Struct):
    """The settings of migration tools."""

    homes: set[str] = set()
    """Folders with SQL files."""
    versions: set[str] = set()
    """Folders with Alembic scripts."""
    order: dict[str, int] = {}
    """The position of each file in a Sqitch plan."""
    dialects: dict[str, str] = {}
    """The configured dialect of each folder."""
    unread: dict[str, str] = {}
    """The reason for each file that could not be read."""
    rails: dict[str, str] = {}
    """The dialect of each Rails application, by its folder."""
    projects: dict[str, Project] = {}
    """The project of each folder whose migrations are written in Python or use a schema builder."""
    labels: dict[str, str] = {}
    """The label of each Django app that sets one, by its folder."""

    def read(self, files: Iterable[str], read: Callable[[str], bytes], aside: Collection[str]) -> None:
        """Read the settings among `files`, except in folders whose names are in `aside`. `read` returns the content
        of a file or raises Unreadable."""
        for path in files:
            folder, _, name = path.rpartition("/")
            if is_settings_file(name) and not set(aside).intersection(folder.split("/")):
                try:
                    self._take(folder, name, decode_text(read(path)).text[:MAX_READ])
                except Unreadable as error:
                    if name in {"sqitch.plan", "alembic.ini"}:
                        self.unread[path] = error.reason

    def _take(self, folder: str, name: str, text: str) -> None:
        if name == "sqitch.plan":
            self._plan(_join(folder, "deploy"), text)
        elif name == "alembic.ini":
            for match in _SCRIPTS.finditer(text):
                place = match[1].replace("%(here)s", "").strip("/").removeprefix("./")
                self.versions.add(_join(folder, place, "versions"))
        elif name == "_journal.json":
            if folder.rpartition("/")[2] == "meta":  # of Drizzle
                self._home(folder.rpartition("/")[0], text)
        elif name == "apps.py":
            if label := app_label(text):
                self.labels[folder] = label
        elif name == "database.yml":
            self._read_adapter(folder, text)
        elif name == "Gemfile":
            gems = {_RAILS[match[1]] for match in _GEMS.finditer(text)}
            dialect = next((candidate for candidate in ("postgres", "mysql", "sqlite") if candidate in gems), "")
            if dialect:
                self.rails.setdefault(folder, dialect)
        elif name.endswith(".csproj"):
            if re.search(r"\bdbup\b", text, re.IGNORECASE):
                self.homes |= {_join(folder, inner) for inner in ("Scripts", "scripts", "Migrations")}
        else:
            self._home(folder, text)

    def _read_adapter(self, folder: str, text: str) -> None:
        """Read the dialect of a Rails application from `config/database.yml`. The production database takes
        precedence."""
        production = _PRODUCTION.search(text)
        adapter = _ADAPTER.search(production[0]) if production is not None else None
        adapter = adapter or _ADAPTER.search(text)
        if folder.rpartition("/")[2] == "config" and adapter is not None and adapter[1] in _RAILS:
            self.rails[folder.rpartition("/")[0]] = _RAILS[adapter[1]]

    def rails_dialect(self, folder: str) -> str:
        """Return the dialect of the Rails application that contains a folder, "" if it is unknown."""
        while folder not in self.rails and folder:
            folder = folder.rpartition("/")[0]
        return self.rails.get(folder, "")

    def django_app(self, folder: str) -> str:
        """Return the label of the Django app that contains a folder with migrations, "" for other folders. By default,
        this is the name of its package."""
        package, _, name = folder.rpartition("/")
        return self.labels.get(package, package.rpartition("/")[2]) if name == "migrations" else ""

    def _plan(self, home: str, text: str) -> None:
        """Read the order of files from a Sqitch plan."""
        self.homes.add(home)
        for match in _CHANGE.finditer(text):
            self.order.setdefault(_join(home, f"{match[1]}.sql"), len(self.order))

    def _home(self, folder: str, text: str) -> None:
        """Add a folder with SQL files, and the dialect that its settings contain."""
        self.homes.add(folder)
        provider = _PROVIDER.search(text)
        if provider is not None and provider[1].lower() in DIALECTS:
            self.dialects[folder] = DIALECTS[provider[1].lower()]


def _join(*parts: str) -> str:
    return "/".join(part for part in parts if part)
