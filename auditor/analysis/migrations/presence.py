"""Decide by its path whether a file needs the search for migrations, which is slow to import."""

import re

_DOCUMENT_SUFFIXES = (".md", ".markdown", ".rst", ".adoc", ".txt")
_DOCUMENT = re.compile(
    r"(?:docs?|documentation)/.+\.(?:md|markdown|rst|adoc|txt)"
    r"|(?!(?:(?!docs?/|documentation/)[^/]+/)*(?:tests?|testdata|fixtures)/)"  # these folders describe tests
    r"(?:(?:[^/]+/)?(?:README|CONTRIBUTING)[^/]*"
    r"|[^/]*migration[^/]*\.(?:md|markdown|rst|adoc|txt)"
    r"|.+/(?:README|MIGRATIONS?|[^/]*migration[^/]*)\.(?:md|markdown|rst))",
    re.IGNORECASE,
)
_DATABASE_CODE = re.compile(
    r"/(?i:data|database|datastore|db|persistence|schema|sqlstore|storage|store)(?:/[^/]+|\.\w+)\Z"
)
"""A file that has the name of the database layer, or is directly in such a folder."""
_TESTS = ("_test.go", ".d.ts", ".test.ts", ".spec.ts", ".test.js", ".spec.js", "Test.java", "Test.kt", "Test.php")

HOMES = frozenset({"migrations", "migration", "migrate"})
LANGUAGES = {"cs": "C#", "exs": "Elixir", "go": "Go", "java": "Java", "kt": "Java", "php": "PHP", "rs": "Rust"}
"""Extension -> the language in which `code_markers.py` recognizes migrations."""
LANGUAGES |= dict.fromkeys(("cjs", "js", "mjs", "ts"), "JavaScript")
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


def is_test(path: str) -> bool:
    """Return whether the name of a file shows that it contains only tests or types."""
    return path.endswith(_TESTS)


def may_be_migration(path: str) -> bool:
    """Return whether a source file is in a folder, or has a name, that mentions migrations or the database."""
    return (
        path.rpartition(".")[2] in LANGUAGES
        and (mentions_migrations(path) or _DATABASE_CODE.search(f"/{path}") is not None)
        and not (path.endswith(".Designer.cs") or is_test(path))
    )


def mentions_migrations(path: str) -> bool:
    """Return whether the name of a file or of one of its folders mentions migrations."""
    return "migrat" in path.lower()


def may_document_policies(path: str) -> bool:
    """Return whether a file with this path may document migration policies."""
    lower = path.lower()
    may_match = lower.endswith(_DOCUMENT_SUFFIXES) or "readme" in lower or "contributing" in lower or not path.isascii()
    return may_match and _DOCUMENT.fullmatch(path) is not None
