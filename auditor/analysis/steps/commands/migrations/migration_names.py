"""Determine from its name whether an unread script or step applies migrations."""

import re

from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists

MAX_NAME = 200
_LISTS = WordLists(__file__, "migrations.yaml")
_FORWARD = _LISTS.words("forward_words") | PRODUCTION_WORDS
_DATABASE = _LISTS.words("database_words")
_OTHER_WORK = _LISTS.words("other_work")
_MIGRATE = frozenset({"migrate", "migrating", "migration", "migrations", "migrator"})
_TOOLS = frozenset({"alembic", "flyway", "liquibase"})
_ENDPOINT = re.compile(r"(?:https?://|\$).*[^/]/([\w-]+)/?(?:\?.*)?")
_WORD = re.compile(r"(?i:db(?=migrat)|migrate(?=db))|[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
_CONJUNCTION = re.compile(r"(?i)(?<![a-z])(?:and|then)(?![a-z])|[,&+]")
_CONTEXT = re.compile(r"(?i)(?<![a-z])(?:after|before|for|post|pre)[ _-](?:the |db |database )*migrat.*")
"""Says only when or why a step does other work, as in "Back up before migration"."""
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}|\$\{?\w+")


@cache_by_text
def _split(name: str) -> set[str]:
    return {word.lower() for word in _WORD.findall(_CONTEXT.sub("", _EXPRESSION.sub("", name[:MAX_NAME])))}


def mentions_migration(name: str) -> bool:
    """Return whether a name contains a word for migrations."""
    is_possible = "migrat" in name.lower() or "$" in name  # an expression can interrupt the word
    return is_possible and not _MIGRATE.isdisjoint(_split(name))


def names_other_work(name: str) -> bool:
    """Return whether a name indicates that migrations are only created, listed or checked."""
    return not _OTHER_WORK.isdisjoint(_split(name))


def names_only_migration(name: str) -> bool:
    """Return whether all words of a name indicate that migrations are applied."""
    return mentions_migration(name) and _split(name) <= _MIGRATE | _FORWARD | _DATABASE


def names_migration(name: str) -> bool:
    """Return whether a name indicates that migrations are applied. Unknown words require a word for databases, because
    `migrate-images` changes no schema."""
    is_about_database = mentions_migration(name) and not _DATABASE.isdisjoint(_split(name))
    return names_only_migration(name) or (is_about_database and not names_other_work(name))


def requests_migration(arguments: list[str]) -> bool:
    """Return whether the path of a URL ends with a name for migrations or their tool, and none names a deployment."""
    names = [match[1] for word in arguments if (match := _ENDPOINT.fullmatch(word[: 5 * MAX_NAME]))]
    is_named = any(names_migration(name) or not _TOOLS.isdisjoint(_split(name)) for name in names)
    return is_named and not any(map(names_deployment, names))


@cache_by_text
def is_migration_title(title: str) -> bool:
    """Return whether a part of the name of a step indicates a migration, as in "Back up and migrate"."""
    return any(map(names_migration, _CONJUNCTION.split(title[:MAX_NAME])))


def also_names_deployment(name: str) -> bool:
    """Return whether a name lists a deployment beside the migration, as in "Migrate and deploy"."""
    return any(names_deployment(part) and not mentions_migration(part) for part in _CONJUNCTION.split(name[:MAX_NAME]))
