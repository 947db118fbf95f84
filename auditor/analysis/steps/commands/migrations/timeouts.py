"""Find lock and statement timeouts that a migration disables."""

import re
from collections.abc import Iterable
from urllib.parse import unquote

from auditor.model.record import Remark
from auditor.readers.shell.state import Command

_ZERO = re.compile(
    r"\b(?P<name>(?:ddl[_-])?lock[_-]?timeout|(?:x[_-])?statement[_-]?timeout|idle_in_transaction_session_timeout|transaction_timeout)"
    r"(?:['\"]\s*,\s*|\s*[=:]\s*|\s+TO\s+|\s+)['\"]?\s*(?:0+|-1)\s*(?:ms|s|min|m|h|us)?(?![\w.])",
    re.IGNORECASE,
)
_OFF = re.compile(r"(?:0+|-1)\s*(?:ms|s|min|m|h|us)?|off|none|disabled?|false", re.IGNORECASE)
_LOCK = re.compile(r"lock_(?:wait_)?timeout", re.IGNORECASE)
_STATEMENT = re.compile(r"statement_timeout|max_(?:execution|statement)_time", re.IGNORECASE)
_VARIABLES = ("PGOPTIONS", "GOOSE_DBSTRING", "DATABASE_URL", "FLYWAY_INIT_SQL", "FLYWAY_URL", "LIQUIBASE_COMMAND_URL")


def disabled_timeouts(command: Command) -> list[Remark]:
    """Return a remark for each timeout that the options, input or variables of a command disable."""
    others = [" ".join(command.words[1:]), command.stdin, *command.prefix.values(), *map(command.variable, _VARIABLES)]
    texts = [(word, command.locate_argument(word)) for word in command.words[1:]] + [
        (text, command.at) for text in others
    ]
    remarks: dict[str, Remark] = {}
    for text, at in texts:
        for match in _ZERO.finditer(unquote(text[:20_000])):
            name = match["name"].lower().replace("-", "_").removeprefix("x_")
            remarks.setdefault(name, Remark(message=f"`{name}` is disabled.", at=at))
    return list(remarks.values())


def missing_timeouts(preamble: str) -> list[str]:
    """Return a message for each timeout that a SQL preamble does not set. Supports PostgreSQL, MySQL and MariaDB."""
    if "$" in preamble:
        return []
    patterns = {"does not set a lock timeout": _LOCK, "does not set a statement timeout": _STATEMENT}
    return [message for message, pattern in patterns.items() if pattern.search(preamble) is None]


def find_disabled(values: Iterable[tuple[str, str, Remark]]) -> list[Remark]:
    """Return the remarks of the inputs whose value disables a timeout. `values` contains input, value and remark."""
    return [remark for _, value, remark in values if _OFF.fullmatch(value.strip().strip("'\"")) is not None]
