"""Read ClickHouse statements. sqlglot parses them after they are converted to its subset of the syntax."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action, Column, normalize_name
from auditor.analysis.migrations.sql import alter_table, dialects

_CLUSTER = re.compile(r"\s+ON\s+CLUSTER\s+(?:'[^']*'|\"[^\"]*\"|`[^`]*`|\{[^}]*\}|[\w-]+)", re.IGNORECASE)
_WRAPPED = re.compile(r"\b(?:LowCardinality|Nullable)\(((?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)")
_MAX_WRAPPED = 4
_ENUM = re.compile(r"\bEnum(?:8|16)?\(((?:'(?:[^'\\]|\\.|'')*'|[^()'])*)\)")
_NUMBER = re.compile(r"('(?:[^'\\]|\\.|'')*')\s*=\s*-?\d+")
_NAME = r"(?:[\w$]+|`[^`]+`|\"[^\"]+\")(?:\.(?:[\w$]+|`[^`]+`|\"[^\"]+\"))?"
_HARMLESS = re.compile(
    r"\s*(?:SYSTEM|OPTIMIZE|KILL|(?:CREATE|ALTER|DROP)\s+(?:OR\s+REPLACE\s+)?(?:ROW\s+POLICY|POLICY|QUOTA"
    r"|SETTINGS\s+PROFILE|PROFILE|NAMED\s+COLLECTION))\b",
    re.IGNORECASE,
)
_EXCHANGE = re.compile(rf"\s*EXCHANGE\s+(?:TABLES|DICTIONARIES)\s+({_NAME})\s+AND\s+({_NAME})\s*;?\s*\Z", re.IGNORECASE)
_DETACH = re.compile(
    rf"\s*(?:DETACH\s+(?:TABLE|VIEW|DICTIONARY)|DROP\s+DICTIONARY)\s+(?:IF\s+EXISTS\s+)?({_NAME})", re.IGNORECASE
)
_ALTER = re.compile(
    rf"\s*ALTER\s+(?:TABLE|VIEW)\s+(?:IF\s+EXISTS\s+)?({_NAME})\s+(.*?)[\s;]*\Z", re.IGNORECASE | re.DOTALL
)
_KEEPS = re.compile(
    r"(?:MATERIALIZE|REMOVE|RESET|FREEZE|UNFREEZE|FETCH|APPLY|ATTACH|COMMENT|ADD\s+(?:INDEX|PROJECTION|CONSTRAINT|STATISTICS)"
    r"|(?:DROP|CLEAR)\s+(?:INDEX|PROJECTION|CONSTRAINT|STATISTICS)"
    r"|MODIFY\s+(?:TTL|SETTING|COMMENT|ORDER|SAMPLE|QUERY|REFRESH|SQL|STATISTICS)"
    r"|MODIFY\s+COLUMN\s+(?:IF\s+EXISTS\s+)?\S+\s+(?:REMOVE|MODIFY|RESET|DEFAULT|MATERIALIZED|ALIAS|CODEC"
    r"|COMMENT|TTL|AFTER|FIRST)|MOVE\b.*\bTO\s+(?:DISK|VOLUME))\b",
    re.IGNORECASE | re.DOTALL,
)
_PARTITION = re.compile(r"(DROP|DETACH|MOVE|REPLACE)\s+(?:DETACHED\s+)?PART(?:ITION)?\b", re.IGNORECASE)
_CLEAR = re.compile(r"CLEAR\s+COLUMN\s+(?:IF\s+EXISTS\s+)?(\S+)", re.IGNORECASE)
_MODIFY = re.compile(
    r"(?:MODIFY|ALTER)\s+COLUMN\s+(?:IF\s+EXISTS\s+)?(\S+)\s+(?:TYPE\s+)?(.*?)"
    r"(?:\s+(?:DEFAULT|MATERIALIZED|ALIAS|EPHEMERAL|CODEC|COMMENT|TTL|AFTER|FIRST|SETTINGS|NOT\s+NULL|NULL)\b.*)?\Z",
    re.IGNORECASE | re.DOTALL,
)


def read(text: str) -> list[Action]:
    """Return the actions of a statement. Raises Opaque if its effect cannot be determined."""
    text = _convert_types(_CLUSTER.sub("", text))
    if _HARMLESS.match(text) is not None:
        return []
    if (exchange := _EXCHANGE.match(text)) is not None:
        first, second = normalize_name(exchange[1]), normalize_name(exchange[2])
        renames = ((first, f"{first}_exchanged"), (second, first), (f"{first}_exchanged", second))
        return [Action("rename", "table", old_name, to=new_name) for old_name, new_name in renames]
    if (detach := _DETACH.match(text)) is not None:
        return [Action("drop", "table", normalize_name(detach[1]), lenient=" IF EXISTS " in text.upper())]
    if (alter := _ALTER.match(text)) is not None:
        commands = alter_table.split_at_commas(alter[2])
        return [action for command in commands for action in _alter(alter[1], command.strip())]
    return [_with_defaults(_as_table(action)) for action in dialects.read(text, "clickhouse")]


def _as_table(action: Action) -> Action:
    """Return an action on a dictionary as one on a table, because queries read both."""
    return replace(action, kind="table", open=True) if action.kind == "dictionary" else action


def _convert_types(text: str) -> str:
    """Return a statement without the types that only change how values are stored."""
    for _ in range(_MAX_WRAPPED):
        text = _WRAPPED.sub(r"\1", text)
    return _ENUM.sub(lambda enum: "ENUM(" + _NUMBER.sub(r"\1", enum[1]) + ")", text)


def _with_defaults(action: Action) -> Action:
    """Return an action whose columns can be left out by an INSERT: each type has a default."""

    def adapt(column: Column) -> Column:
        return replace(column, required=False, has_default=True)

    return replace(action, columns=tuple(map(adapt, action.columns)))


def _alter(written: str, command: str) -> Iterator[Action]:
    table = normalize_name(written)
    if _KEEPS.match(command) is not None:
        yield Action("constraint", "table", table)
    elif (partition := _PARTITION.match(command)) is not None:
        yield Action("empty", "table", table, what=f"{partition[1].upper()} PARTITION")
    elif (clear := _CLEAR.match(command)) is not None:
        yield Action("overwrite", "table", table, normalize_name(clear[1]))
    elif command.upper().startswith("UPDATE"):
        yield from dialects.read(f"UPDATE {written} SET {command[6:]}", "clickhouse")  # noqa: S608 - it is parsed, not run
    elif command.upper().startswith("DELETE"):
        yield from dialects.read(f"DELETE FROM {written} {command[6:]}", "clickhouse")  # noqa: S608
    else:
        if (modify := _MODIFY.fullmatch(command)) is not None:
            command = f"MODIFY COLUMN {modify[1]} {modify[2]}"
        for action in dialects.read(f"ALTER TABLE {written} {command}", "clickhouse"):
            yield _with_defaults(action)
