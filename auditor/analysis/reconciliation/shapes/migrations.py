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
PROFILE_SETTINGS = tuple(_LISTS.words("profile_settings"))
TOOL_OPTIONS = _LISTS.mapping("tool_options")
_GROUPS, _CALLS = _LISTS.words("command_groups"), _LISTS.words("harmless_calls")
COMMAND_WORDS = _COMMANDS | _GROUPS
"""The subcommands that this module looks for, so an outline keeps them."""
_STATEMENTS = "|".join(sorted(_LISTS.words("harmless_statements")))
_SQL_TEXT = r"""(?s)'(?:[^'\\]|\\[^'])*'|"[^"]*"|`[^`]*`|--[^\n]*|/\*(?!!).*?\*/"""
"""A string, a quoted name or a comment."""
_OTHER_SQL = r"""['\\]|\b(?:alter|call|create|delete|drop|exec|execute|into|merge|truncate|(?<!do )(?<!key )update)\b"""
"""An unclosed string, a command of psql, or a further statement. SQL Server needs no `;` before it."""
_SERVERS = _LISTS.words("servers")
_SWITCHES = _LISTS.mapping("switches")
_TOOLS, _TOOL_SETTINGS = _LISTS.words("configured_tools"), _LISTS.words("tool_settings")
_SCHEMA = re.compile(r"(?i)migrat|\.sql\b|(?<![\w-])(?:db|schema)[ :_-](?:[a-z]|…\S*#)")
"""The last form is an unknown subcommand in an outline."""
_PLACE_OPTION = re.compile(r" --[\w-]+-(?:dir|host|name|path|port|url|user)[ =]\S+")
"""An option that only locates the database or its files, with its value."""
_SEPARATOR = re.compile(r"[\n;|]|&&")
_SHELL_START = re.compile(r"\s*(?:(?:\S*sh -\w+|do|else|if|then|until|while|!)\s+)*")


def is_harmless(words: Sequence[str]) -> bool:
    """Return whether a command is known to change no schema."""
    if words[0].rpartition("/")[2] in _PROGRAMS or _matches(_COMMANDS, words):
        return True
    if list(words[1:]) in (["--help"], ["--version"]):
        return True
    from auditor.analysis.tools.loading import list_words

    # Any other program can give these words its own meaning.
    program = words[0].rpartition("/")[2]
    if not (list_words(program, "migrating") or list_words(program, "migrating of migrate")):
        return False
    parts = [part for word in _list_operands(words) for part in word.split(":")]
    if not _REPORTING.isdisjoint(words) and _GROUPS.issuperset(parts[:1]):
        return True
    return next((part for part in parts if part not in _GROUPS), "") in _READING


def _list_operands(words: Sequence[str]) -> list[str]:
    """Return the arguments that can be subcommands. The word after an option can be its value, as in `--keep logs`."""
    operands = (word for before, word in pairwise(words) if not before.startswith("-") or "=" in before)
    return [word for word in operands if not word.startswith("-") and set(word).isdisjoint("/$=")]


def is_server(words: Sequence[str]) -> bool:
    """Return whether a command starts a known server or worker."""
    return _matches(_SERVERS, words)


def _matches(phrases: frozenset[str], words: Sequence[str]) -> bool:
    given = [words[0].rpartition("/")[2], *(word for word in words[1:] if not word.startswith("-"))]
    globs = (phrase.split() for phrase in phrases)
    return any(len(each) <= len(given) and all(map(fnmatchcase, given, each)) for each in globs)


def is_harmless_sql(text: str) -> bool:
    """Return whether a text has statements, and all of them keep the schema and the rows."""
    text = re.sub(
        r"(?i)select '(create database [\w\"-]+)'( where [^;\\]*)\\gexec", r"\1\2;", text
    )  # it runs its result
    code = re.sub(_SQL_TEXT, lambda found: " " if found[0][0] in "-/" else "_", text).lower()
    code = re.sub(r"(?m)^\s*\\.*", r"\g<0>;", code)  # a command of psql ends with its line
    statements = [" ".join(each.split()) for each in code.split(";") if each.strip()]
    return bool(statements) and all(map(_is_harmless_statement, statements))


def _is_harmless_statement(statement: str) -> bool:
    if (start := re.match(rf"(?:{_STATEMENTS})(?!\w)", statement)) is None:
        return False
    rest = statement[start.end() :]
    return _CALLS.issuperset(re.findall(r"(?<![\w.\]])([\w.\]]+) ?\(", rest)) and not re.search(_OTHER_SQL, rest)


def normalize_name(name: str) -> str:
    """Return the name of a setting or an option as the lists have it."""
    return re.sub(r"[^a-z0-9]", "", name.lower())


def is_safe_setting(name: str, value: str) -> bool:
    """Return whether a variable or property is unrelated to the schema, or is listed with this value."""
    key = normalize_name(name)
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
    options = {word.partition("=")[0] for word in words}
    if words[0] in _PROGRAMS or not _REPORTING.isdisjoint(options) or _has_exempt_subcommand(words):
        return False
    words = _PLACE_OPTION.sub("", " ".join(words)).split()
    text = " ".join(word for word in words if NEGATIONS.isdisjoint(_split_word(word)) or "/" in word)
    return bool(_SCHEMA.search(text)) or not TOOL_NAMES.isdisjoint(re.findall(r"\w+", text.lower()))


def _has_exempt_subcommand(words: list[str]) -> bool:
    """Return whether a command only lists or creates migrations. In `shop db wipe logs`, `logs` is no subcommand."""
    is_operand = False
    names_schema = False
    for word in (words[0].rpartition("/")[2], *_list_operands(words)):
        parts = _split_word(word)
        if not NO_MIGRATION.isdisjoint(parts):
            return not is_operand
        names_schema |= not (_GROUPS | TOOL_NAMES).isdisjoint(parts)
        is_operand = names_schema and parts[-1] not in _GROUPS | TOOL_NAMES | {"py", "sh"}
    return False


def _split_word(word: str) -> list[str]:
    return re.split(r"[:=_.-]", word)
