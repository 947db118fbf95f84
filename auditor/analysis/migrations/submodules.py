"""Determine which submodules that are not checked out may contain migrations."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from auditor.analysis.migrations.finding import NOT_RUN
from auditor.readers.git.missing import submodule_names
from auditor.readers.text import files

MAX_FILES = 100
_WITHOUT_SCHEMA = re.compile(
    r"(?i)^docs?(?:/|$)|(?:^|/)(?:profiles?|themes?)(?:/|$)|(?:^|[/_-])(?:configs?|json[_-]?schemas?|secrets?|themes?|ya?ml)$"
    r"|(?:grafonnet|jsonnet|grafana-dashboards|googletest|forge-std|openzeppelin)[^/]*$|(?:^|[/_-])(?:fonts|icons|locales)$"
)
"""Paths of submodules with documentation, settings, themes or libraries without a database."""
_SERVICE = re.compile(r"(?i)api|app|back|core|model|schema|serv|stor(?:age|e)")
_DATABASE = re.compile(
    r"(?i)sql|db\b|\bdb_|dbc|database|migrat|postg|\bpg|pg\b|psycopg|lib/pq|(?<!f)(?<!st)orm\b|alembic|cassandra"
    r"|clickhouse|diesel|django|doctrine|drizzle|entityframework|flyway|hibernate|jpa|knex|laravel|liquibase|mongo|oracle|prisma|rails"
    r"|sequel|supabase"
)
_DEPENDENCIES = re.compile(
    r"(?:^|/)(?:Cargo\.toml|Gemfile|Pipfile|build\.gradle(?:\.kts)?|(?:composer|package)\.json|go\.mod|mix\.exs|pom\.xml"
    r"|pyproject\.toml|requirements[^/]*\.txt)$|\.csproj$"
)
_SETTINGS = re.compile(r"(?:^|/)(?:(?:docker-)?compose[^/]*\.ya?ml|\.gitmodules)$|^\.(?:github/workflows|gocdnext)/")


def select_possible(
    submodules: Mapping[str, str], root: Path, paths: Sequence[str], *, is_declared: bool
) -> dict[str, str]:
    """Return the submodules that may contain migrations. `is_declared`: auditor.yaml declares migrations."""
    names = [name for name in submodules if NOT_RUN.isdisjoint(name.split("/")) and not _WITHOUT_SCHEMA.search(name)]
    websites = {folder for folder, text in submodule_names(root, "branch").items() if text.endswith(" gh-pages")}
    names = [name for name in names if root / name not in websites]
    has_database = bool(names) and (is_declared or _may_use_database(root, [*paths, *names]))
    return {name: submodules[name] for name in names if has_database or _SERVICE.search(name)}


def _may_use_database(root: Path, paths: Sequence[str]) -> bool:
    """Return False if a repository lists its dependencies, and no dependency, pipeline or path names a database."""
    lists = list(filter(_DEPENDENCIES.search, paths))
    sources = [*lists, *filter(_SETTINGS.search, paths)]
    if not lists or len(sources) > MAX_FILES or any(map(_DATABASE.search, paths)):
        return True
    try:
        return any(_DATABASE.search(files.read(root / path, root=root).decode(errors="replace")) for path in sources)
    except files.Unreadable:
        return True
