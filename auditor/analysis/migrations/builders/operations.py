"""Convert the calls of schema builders to actions and SQL."""

import re
from collections.abc import Iterator
from re import Pattern
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, Action, Column, Opaque, Type, normalize_name, set_default
from auditor.analysis.migrations.builders.frameworks import TABLE, Rule
from auditor.analysis.migrations.datatypes import parse_type, type_by_name
from auditor.analysis.migrations.operation_locks import CHECKS_ROWS, create_index, describe_rewrite

Fields = dict[str, Any]
_FIELDS = {option: field for field, options in TABLE.options.items() for option in options.split()}
_STATEMENT = re.compile(
    r"(?i);|\b(?:alter|drop|truncate|delete\s+from)\s|\A\s*(?:update|create|insert|rename|call|do|set)\s"
)
_BOUND_NAME = re.compile(r"\?\?|\s:\w+:(?!:)")
_ALWAYS = re.compile(r"(?i)\s*(?:true|1|1\s*=\s*1)\s*")
_NULL = re.compile(r"(?i)null")
_REQUIRES = re.compile(r"(?i)\W*\w+\W+is not null\W*|primary key")
_CONSTRAINT = re.compile(r"(?i)\bnot\s+null\b|\bprimary\b")


class Operation(Struct, eq=False):
    """A call with its modifiers. `branch`: counts the branches before it; `parent`: the call that creates its table."""

    method: str
    line: int
    branch: int
    fields: Fields
    parent: Operation | None = None


class Receiver(Struct, frozen=True):
    """An object with the methods of `kind` in `frameworks.yaml`. `operation`: the call that returned it."""

    kind: str
    operation: Operation | None = None


COMPUTED = Receiver("value")
"""Data that is only known at run time."""
EXTERNAL = Receiver("external")
"""An unknown object, such as an import. It has no known methods."""


def bind_arguments(rule: Rule, method: str, values: list[Any], named: Fields) -> Fields:
    """Return the fields that a call sets."""
    fields: Fields = {
        key: method.partition("<")[2][:-1] or method if value == "$" else value for key, value in rule.fields.items()
    }
    named = dict(named)
    for index, parameter in enumerate(rule.parameters):
        name, _, field = parameter.partition(":")
        if name in named or index < len(values):
            value = named.pop(name) if name in named else values[index]
            if name.startswith("*") and not isinstance(value, list):
                value = values[index:]
            key = (field or name).lstrip("*")
            fields |= _options(value, key) if key in {"options", "definition"} else {key: value}
    fields |= _options(named, "options")
    if isinstance(fields.get("option"), str):
        fields |= _options({fields["option"]: fields.get("value")}, "options")
    nested = [item for entries in values if isinstance(entries, dict) for item in entries.values()]
    if fields.get("constraint") and any(_matches(_REQUIRES, value) for value in [*values, *nested, *named.values()]):
        raise Opaque(f"`{method}` may make a column mandatory")
    if rule.verb != "append" and (rule.verb, rule.returns) != ("none", "value"):
        for value in [*values, *nested]:
            inner = _fields_of(value)
            if (
                inner.get("verb") == "sql"
                and isinstance(inner.get("text"), str)
                and not _STATEMENT.search(inner["text"])
            ):
                # an expression, such as the default `knex.raw("now()")`
                inner |= {"text": f"SELECT {inner['text']}"} if fields.get("evaluates") else {"verb": "describe"}
    return fields


def _fields_of(value: Any) -> Fields:
    return value.operation.fields if isinstance(value, Receiver) and value.operation else {}


def _matches(pattern: Pattern[str], value: Any) -> bool:
    """Return whether a constant or an SQL expression matches a pattern."""
    value = _fields_of(value).get("text", value)
    return isinstance(value, str | int) and pattern.fullmatch(str(value)) is not None


def _options(value: Any, role: str) -> Fields:
    """Return the fields in an object with options. The definition of a column can also be only its type."""
    if isinstance(value, list) and len(value) == 1:  # Elixir: `[null: false]`
        value = value[0]
    if isinstance(value, dict):
        return {_FIELDS[key]: item for key, item in value.items() if key in _FIELDS}
    if role == "definition" and (isinstance(value, str) or _fields_of(value)):
        return {"type": value}
    return {"unread": True} if value else {}


def _text(value: Any) -> str:
    value = _fields_of(value).get("text", value)
    if not isinstance(value, str):
        raise Opaque
    return value


def _table(fields: Fields, key: str = "table") -> str:
    name = fields.get(key, fields.get("name"))
    if inner := _options(name, "options") if isinstance(name, dict) else _fields_of(name):
        return _table(inner)
    return normalize_name(f"{_text(fields.get('schema') or '')}.{_text(name)}").partition(" as ")[0]


def _type(fields: Fields) -> Type:
    fields = fields | _fields_of(fields.get("type"))
    match fields.get("type"):
        case ["array", str(item)]:
            fields |= {"type": item, "array": True}
    name, values = fields.get("text", fields.get("type")), fields.get("values")
    if isinstance(name, str) and (_CONSTRAINT.search(name) or _STATEMENT.search(name)):
        raise Opaque
    sizes = [
        str(size) if isinstance(size, str | int) else ""
        for key in ("length", "scale")
        if (size := fields.get(key)) is not None
    ]
    if not isinstance(name, str) or not all(size.isdecimal() for size in sizes):
        return Type()
    if name.lower() == "enum":
        is_known = isinstance(values, list) and all(isinstance(value, str) for value in values)
        return Type("enum", (), tuple(values)) if values and is_known else Type()
    parsed = parse_type(TABLE.types.get(name.lower(), name))
    result = type_by_name(parsed.name, tuple(map(int, sizes)) or parsed.sizes, many=bool(fields.get("array")))
    return (
        replace(result, name=f"{result.name} unsigned")
        if fields.get("unsigned") and result.name.endswith("int")
        else result
    )


def _column(fields: Fields) -> Column:
    flags = [fields.get("nullable", True), *(fields.get(key, False) for key in ("required", "primary", "counted"))]
    if fields.get("unread") or not all(isinstance(flag, int) for flag in flags):
        raise Opaque
    nullable, required, primary, counted = flags
    generated = counted or fields.get("generated")
    is_serial = isinstance(fields.get("type"), str) and "serial" in fields["type"].lower()
    default = fields.get("default")
    is_stored = isinstance(default, str | int | list | dict | Receiver) and not _fields_of(default).get("client")
    is_unread = EXTERNAL in (default, _fields_of(default).get("text"))
    has_default = bool((is_stored and not is_unread and not _matches(_NULL, default)) or generated or is_serial)
    name = _text(fields.get("column", fields.get("name"))).lower() + fields.get("suffix", "")
    return Column(
        name,
        _type(fields),
        bool(not nullable or required or primary),
        has_default,
        unread_default=is_unread and not has_default,
    )


def _each_column(fields: Fields) -> list[Fields]:
    """Return the fields of each column of a call."""
    shared = {key: value for key, value in fields.items() if key != "name"}
    match fields.get("columns"):
        case None if "suffixes" in fields:
            return [fields | {"suffix": suffix} for suffix in fields["suffixes"].split(",")]
        case None:
            return [] if fields["verb"] == "create" else [fields]
        case dict(columns) if fields["verb"] != "drop_column":
            return [shared | {"column": name} | _options(value, "definition") for name, value in columns.items()]
        case list(columns):
            return [
                shared | (_options(item, "options") if isinstance(item, dict) else {"column": item}) for item in columns
            ]
        case str(name):
            return [shared | {"column": name}]
    raise Opaque


def _describe_rewrite(fields: Fields) -> str:
    """Return why PostgreSQL rewrites a table to add a column, "" if it does not."""
    inner = _fields_of(fields.get("default"))
    default = f"{inner['function']}()" if "function" in inner else inner.get("text", fields.get("default"))
    return describe_rewrite(default, fields.get("type"))


def _change_column(table: str, fields: Fields) -> Iterator[Action]:
    verb, column = fields["verb"], _column(fields)
    action = Action("drop column", "table", table, column.name, cascade=fields.get("cascade") is True)
    if (
        verb == "redefine" or (verb == "alter" and fields.keys() & {"type", "length", "scale", "unsigned"})
    ) and not column.type.name:
        raise Opaque
    if verb == "drop_column":
        yield action
    elif verb in {"add", "redefine"}:
        slow = _describe_rewrite(fields) if verb == "add" else CHECKS_ROWS if column.required else ""
        yield replace(action, verb="add column" if verb == "add" else "column", columns=(column,), slow=slow)
    elif verb == "rename_column":
        yield replace(action, verb="rename column", to=_text(fields.get("to")).lower())
    else:
        if "type" in fields:
            yield replace(action, verb="type", type=column.type)
        if fields.keys() & {"default", "old_default"}:
            yield set_default(table, column)
        if column.required:
            yield replace(action, verb="required", slow=CHECKS_ROWS)
        elif fields.keys() & {"nullable", "required"}:
            yield replace(action, verb="optional")


def _change_rows(table: str, fields: Fields) -> Iterator[Action | str]:
    values = fields.get("values")
    if fields.get("where") in (COMPUTED, EXTERNAL) or _matches(_ALWAYS, fields.get("where")):  # may match all rows
        raise Opaque
    if (fields.get("where") or fields.get("filtered")) and fields["verb"] != "truncate":
        return
    if fields.get("partial"):
        raise Opaque
    if fields["verb"] != "update":
        yield Action("empty", "table", table, what=fields["verb"].upper())
        return
    for name, value in values.items() if isinstance(values, dict) else [(_text(values), fields.get("value"))]:
        if isinstance(value, Receiver):
            yield f"UPDATE {table} SET {name} = {_text(value)}"  # noqa: S608 - only parsed
        else:
            yield Action("overwrite", "table", table, name.lower())


def convert(operation: Operation, children: list[Operation]) -> Iterator[Action | str]:
    """Yield the actions and SQL of a call. `children`: the calls that add columns to the table that it creates.

    Raises Opaque if an argument is computed at run time.
    """
    fields = operation.fields
    verb, kind = fields["verb"], fields.get("kind", "table")
    if verb == "describe":
        return
    if fields.get("unread") and verb != "index":
        raise Opaque
    if verb == "sql":
        if _BOUND_NAME.search(_text(fields.get("text"))):
            raise Opaque
        yield _text(fields["text"])
        return
    table = _table(fields)
    if verb == "create":
        columns = [_column(item) for call in (operation, *children) for item in _each_column(call.fields)]
        if fields.get("primary") and all(column.name != "id" for column in columns):
            columns.append(Column("id", Type("bigint"), required=True, has_default=True))
        is_open = bool(fields.get("open"))
        values = _type(fields | {"type": "enum"}).values
        if kind == "enum" and not values:
            raise Opaque
        yield Action(
            "create",
            kind,
            table,
            columns=tuple(columns),
            values=values,
            lenient=True,
            open=is_open,
            what=GENERATED * is_open,
        )
    elif verb == "drop":
        yield Action(
            "drop",
            kind,
            table,
            cascade=fields.get("cascade") in (True, "cascade"),
            lenient=operation.method.endswith("IfExists"),
        )
    elif verb == "rename":
        target = {"to": fields.get("to") or fields["table"], "schema": fields.get("new_schema", fields.get("schema"))}
        if _table(target, "to") != table or target["to"] != fields.get("table"):
            yield Action("rename", kind, table, to=_table(target, "to"))
    elif verb in {"delete", "truncate", "update"}:
        yield from _change_rows(table, fields)
    elif verb != "index":
        yield from (action for item in _each_column(fields) for action in _change_column(table, item))
    if fields.get("concurrently") is True:
        yield create_index(table, concurrently=True)
    elif verb == "index" or fields.get("indexed"):
        yield create_index(table)
