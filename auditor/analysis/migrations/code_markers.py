"""Recognize migrations in programming languages by the library that they use. Their files can have any name."""

import re

from auditor.analysis.migrations.presence import LANGUAGES, is_test

BUILDER_SUFFIXES = (".cjs", ".cs", ".exs", ".js", ".mjs", ".php", ".ts")
"""The languages that the package `builders` reads."""
_SCRIPT = re.compile(
    rb"\bimplements\s+MigrationInterface\b"  # TypeORM
    rb"|\bclass\s+\w+\s+extends\s+Migration\b"  # MikroORM
    rb"|\b(?:queryInterface|pgm)\s*\.\s*(?:create|drop|add|remove|rename|change|alter)(?:Table|Column)"
    rb"|\bup\b[^\n]{0,120}\n(?:[^\n]{0,200}\n){0,5}?[^\n]{0,80}\b(?:knex|db)\s*\.\s*schema\b"  # Knex, Kysely
)
_JVM = re.compile(
    rb"(?:\bextends|\bimplements|:)\s+(?:Base)?JavaMigration\b"  # Flyway
    rb"|@Change(?:Unit|Set)\s*\("  # Mongock, Mongobee
)
_MARKERS = {
    "C#": re.compile(
        rb"[\[,][ \t]*(?:FluentMigrator\.)?\w{0,40}Migration(?:Attribute)?\("
        rb"|\bUp\(\s*MigrationBuilder\b"  # Entity Framework
    ),
    "Elixir": re.compile(rb"\buse\s+Ecto\.Migration\b"),
    "Go": re.compile(
        rb"\b(?:gormigrate|xormigrate|migrate|darwin)\.Migration\s*\{"
        rb"|\b[mM]igrations\.(?:Must)?Register(?:Tx)?\("  # Bun, go-pg
        rb"|\.Migrator\(\)\s*\.(?:Drop|Rename|Alter)(?:Column|Table)\("  # GORM
        rb"|\bgoose\.Add\w*Migration"
    ),
    "Java": _JVM,
    "PHP": re.compile(rb"\bextends\s+(?:Abstract)?Migration\b"),  # Doctrine, Phinx, Laravel
    "Rust": re.compile(rb"\bimpl\s+MigrationTrait\s+for\b"),  # SeaORM
    "JavaScript": _SCRIPT,
}


def may_use_builder(path: str) -> bool:
    """Return whether a file is in a language that `builders` reads, and is neither a test nor a generated model."""
    return path.endswith(BUILDER_SUFFIXES) and not (
        is_test(path) or path.endswith((".Designer.cs", "ModelSnapshot.cs"))
    )


def marked_language(path: str, data: bytes) -> str:
    """Return the language of a source file that defines migrations, "" for other files."""
    language = LANGUAGES.get(path.rpartition(".")[2], "")
    return language if language and _MARKERS[language].search(data) else ""
