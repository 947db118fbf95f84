"""Decide by its path whether a file needs the search for migrations, which is slow to import."""

from __future__ import annotations

from auditor.analysis.migrations.code_markers import may_be_migration

HOMES = frozenset({"migrations", "migration", "migrate"})
_LOG_MARKS = ("changelog", "liquibase", "migrat", "/db/", "/database/", "/sql/")
_ENDINGS = (".sql", ".xml", "_journal.json", "atlas.sum", "sqitch.plan")


def is_home(path: str) -> bool:
    """Return whether the name of a folder is a usual name for a folder with migrations."""
    return path.rpartition("/")[2].lower() in HOMES


def may_be_changelog(path: str) -> bool:
    """Return whether an XML, YAML or JSON file may be a changelog."""
    return path.endswith(".xml") or any(map(f"/{path.lower()}".__contains__, _LOG_MARKS))


def needs_search(path: str) -> bool:
    """Return True for each file that `finding.py` can recognize without a declaration."""
    if path.endswith(_ENDINGS) or "db.changelog" in path:
        return True
    if path.endswith((".yaml", ".yml", ".json")):
        return may_be_changelog(path)
    return not path.endswith((".md", ".rst")) and (
        "igrat" in path
        or "alembic" in path
        or ("versions" in path and path.endswith(".py"))
        or ("__" in path and path.endswith((".java", ".kt")))
        or may_be_migration(path)
    )
