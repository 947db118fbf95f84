"""Analyze the migrations of a repository: their folders and changelogs, their destructive changes, and the documents
that describe the migration policy."""

from typing import Literal

from auditor.model.record import Record

KINDS = ("migration_folder", "migration", "schema_change", "migration_contract")
MADE = KINDS[:3]
"""The kinds of facts that are read from migrations, not from documents."""


class Declaration(Record, frozen=True, kw_only=True):
    """Migrations that are not detected automatically, or whose files do not show their tool or database."""

    path: str
    """Path or glob of a folder or changelog, relative to the root of the repository."""
    tool: Literal["goose", "flyway", "liquibase", "sql", "code", "none"] | None = None
    """Tool that runs the migrations. Use `sql` for any tool that runs SQL files in numerical order. Use `code` for
    migrations in a programming language, and `none` for SQL files that are not migrations. By default, `auditor`
    detects the tool."""
    database: (
        Literal["postgres", "cockroachdb", "mysql", "mariadb", "sqlite", "sqlserver", "oracle", "clickhouse"] | None
    ) = None
    """Database for which the migrations are written. By default, `auditor` detects the database."""
    shared: bool = False
    """Whether other repositories also use this database."""
