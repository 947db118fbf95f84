"""Read the databases and the version of Laravel from the dependency files and settings around a migration folder."""

import re
from collections.abc import Callable
from contextlib import suppress

from auditor.analysis.migrations.builders.frameworks import TABLE
from auditor.analysis.migrations.settings import Project
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

_FILES = {
    "cs": (".csproj",),
    "exs": ("mix.exs",),
    "php": ("composer.json", ".env.dist", ".env.example", "config/database.php", "config/packages/doctrine.yaml"),
}
"""The endings of the files of a project, by the suffix of its migrations. The first one is the dependency file."""
_COMMENT = re.compile(r"(?m)^[ \t]*(?:#|//|<!--).*")
_LARAVEL = re.compile(r'"(?:laravel/framework|illuminate/database)"\s*:\s*"[~^v]?(\d{1,3})[\d.*x]*"')


def read_project(migration: str, files: list[str], read: Callable[[str], bytes]) -> Project:
    """Return the nearest project around a migration. It is empty if there is none, or if a file is unreadable."""
    endings = _FILES.get(migration.rpartition(".")[2], ("package.json",))
    roots = {
        path: path[: path.removesuffix(ending).rfind("/") + 1]
        for ending in endings
        for path in files
        if path.endswith(ending)
    }
    around = [root for path, root in roots.items() if path.endswith(endings[0]) and migration.startswith(root)]
    nearest, text = max(around, key=len, default=""), ""
    with suppress(Unreadable):
        contents = [decode_text(read(path)).text for path, root in roots.items() if root == nearest]
        text = _COMMENT.sub("", "\n".join(contents))
    dialects = frozenset(name for name, pattern in TABLE.drivers.items() if re.search(pattern, text))
    return Project(dialects, int(match[1]) if (match := _LARAVEL.search(text)) else 0)
