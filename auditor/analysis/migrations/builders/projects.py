"""Read the databases and the version of Laravel from the dependency files and settings around a migration folder."""

import re
from collections.abc import Callable
from contextlib import suppress

from auditor.analysis.migrations.builders.frameworks import TABLE
from auditor.analysis.migrations.settings import Project
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

_DEPENDENCY_FILES = {
    "cs": (".csproj",),
    "exs": ("mix.exs",),
    "js": ("package.json",),
    "php": ("composer.json",),
    "py": (
        "Pipfile", "pyproject.toml", "requirements.txt", "requirements/base.txt", "requirements/common.txt",
        "requirements/prod.txt", "requirements/production.txt", "setup.cfg", "setup.py",
    ),
}  # fmt: skip
"""The endings of the files at the root of a project, by the suffix of its migrations."""
_SETTINGS_FILES = {
    "php": (".env.dist", ".env.example", "config/database.php", "config/packages/doctrine.yaml"),
    "py": ("alembic.ini",),
}
_ALL_FILES = tuple(ending for each in (*_DEPENDENCY_FILES.values(), *_SETTINGS_FILES.values()) for ending in each)
_COMMENT = re.compile(r"(?m)^[ \t]*(?:#|//|<!--).*")
_LARAVEL = re.compile(r'"(?:laravel/framework|illuminate/database)"\s*:\s*"[~^v]?(\d{1,3})[\d.*x]*"')


def list_project_files(files: list[str]) -> list[str]:
    """Return the files that `read_project` may need. A repository can have hundreds of folders with migrations."""
    return [path for path in files if path.endswith(_ALL_FILES)]


def read_project(migration: str, files: list[str], read: Callable[[str], bytes]) -> Project:
    """Return the nearest project around a migration. It is empty if there is none, or if a file is unreadable."""
    suffix = migration.rpartition(".")[2]
    dependencies = _DEPENDENCY_FILES.get(suffix, _DEPENDENCY_FILES["js"])
    roots = {
        path: path[: path.removesuffix(ending).rfind("/") + 1]
        for ending in (*dependencies, *_SETTINGS_FILES.get(suffix, ()))
        for path in files
        if path.endswith(ending)
    }
    around = [root for path, root in roots.items() if path.endswith(dependencies) and migration.startswith(root)]
    nearest, text = max(around, key=len, default=""), ""
    with suppress(Unreadable):
        contents = [decode_text(read(path)).text for path, root in roots.items() if root == nearest]
        text = _COMMENT.sub("", "\n".join(contents))
    dialects = frozenset(name for name, pattern in TABLE.drivers.items() if re.search(pattern, text))
    return Project(dialects, int(match[1]) if (match := _LARAVEL.search(text)) else 0)
