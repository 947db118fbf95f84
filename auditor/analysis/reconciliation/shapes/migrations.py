"""Look up commands and settings in `migrations.yaml`."""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from itertools import pairwise

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "migrations.yaml")
_PROGRAMS, _COMMANDS = _LISTS.words("harmless_programs"), _LISTS.words("harmless_commands")
_READING, _REPORTING = _LISTS.words("reading_subcommands"), _LISTS.words("reporting_options")
NO_MIGRATION = _READING | _LISTS.words("authoring_subcommands")
NEGATIONS = _LISTS.words("negations")
TOOL_NAMES = _LISTS.words("tool_names")
USER_SWITCHERS = _LISTS.words("user_switchers")
SETTINGS_FILES = _LISTS.mapping("settings_files")
_STATEMENTS = tuple(_LISTS.words("harmless_statements"))
_SERVERS = _LISTS.words("servers")
_SWITCHES = _LISTS.mapping("switches")
_TOOLS, _TOOL_SETTINGS = _LISTS.words("configured_tools"), _LISTS.words("tool_settings")
_SCHEMA = re.compile(r"(?i)migrat|\.sql\b|(?<![\w-])(?:db|schema)[ :_-][a-z]")
_PLACE_OPTION = re.compile(r" --[\w-]+-(?:dir|host|name|path|port|url|user)[ =]\S+")
"""An option that only locates the database or its files, with its value."""
_SEPARATOR = re.compile(r"[\n;|]|&&")
_SHELL_START = re.compile(r"\s*(?:(?:\S*sh -\w+|do|else|if|then|until|while|!)\s+)*")


def is_harmless(words: Sequence[str]) -> bool:
    """Return whether a command is known to change no schema."""
    if words[0].rpartition("/")[2] in _PROGRAMS or _matches(_COMMANDS, words):
        return True
    # The word after an option can be its value, as in `wipe --keep logs`.
    operands = (word for before, word in pairwise(words) if not before.startswith("-") or "=" in before)
    subcommands = (word.rpartition(":")[2] for word in operands if "/" not in word)
    return not (_READING.isdisjoint(subcommands) and _REPORTING.isdisjoint(words))


def is_server(words: Sequence[str]) -> bool:
    """Return whether a command starts a known server or worker."""
    return _matches(_SERVERS, words)


def _matches(phrases: frozenset[str], words: Sequence[str]) -> bool:
    given = [words[0].rpartition("/")[2], *(word for word in words[1:] if not word.startswith("-"))]
    globs = (phrase.split() for phrase in phrases)
    return any(len(each) <= len(given) and all(map(fnmatchcase, given, each)) for each in globs)


def is_harmless_sql(text: str) -> bool:
    """Return whether a text has statements, and all of them keep the schema and the rows."""
    code = re.sub(r"'[^']*'|--.*", "", text).lower()
    code = re.sub(r"(?m)^\s*\\.*", r"\g<0>;", code)  # a command of psql ends with its line
    statements = [" ".join(each.split()) for each in code.split(";") if each.strip()]
    creates_table = any(each.startswith("select") and " into " in each for each in statements)
    return bool(statements) and not creates_table and all(each.startswith(_STATEMENTS) for each in statements)


def is_safe_setting(name: str, value: str) -> bool:
    """Return whether a variable or property is unrelated to the schema, or is listed with this value."""
    key = re.sub(r"[^a-z0-9]", "", name.lower())
    if switch := next(filter(key.endswith, _SWITCHES), None):
        return value.lower() in _SWITCHES[switch].split()
    tool = next(filter(key.startswith, _TOOLS), None)
    return tool is None or any(fnmatchcase(key.removeprefix(tool), glob) for glob in _TOOL_SETTINGS)


def list_schema_commands(script: str) -> Iterator[str]:
    """Yield the commands that name the schema or a migration tool, unless they only list or create migrations. These
    need a result even without a credential, and never count as the start of an application."""
    for part in _SEPARATOR.split(script.replace("\\\n", " ")):
        command = _SHELL_START.sub("", part, count=1).strip()
        if command and not command.startswith("#") and _names_schema(command.split()):
            yield command


def _names_schema(words: list[str]) -> bool:
    # Paths, addresses and SQL can contain any word, so only subcommands and options can exempt a command.
    plain = [word for word in words if "/" not in word and "$" not in word]
    subcommands = [part for word in plain if word[0] != "-" and "=" not in word for part in _split_word(word)]
    options = {word.partition("=")[0] for word in plain}
    if words[0] in _PROGRAMS or not (NO_MIGRATION.isdisjoint(subcommands) and _REPORTING.isdisjoint(options)):
        return False
    words = _PLACE_OPTION.sub("", " ".join(words)).split()
    text = " ".join(word for word in words if NEGATIONS.isdisjoint(_split_word(word)) or "/" in word)
    return bool(_SCHEMA.search(text)) or not TOOL_NAMES.isdisjoint(re.findall(r"\w+", text.lower()))


def _split_word(word: str) -> list[str]:
    return re.split(r"[:=_.-]", word)
