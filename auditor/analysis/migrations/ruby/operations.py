"""Convert schema operations of Active Record to actions."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import MADE_UP, Action, Column, Type, UnknownChange, set_default
from auditor.analysis.migrations.datatypes import type_by_name
from auditor.analysis.migrations.operation_locks import (
    CHECKS_ROWS,
    add_check,
    change_check,
    create_index,
    describe_rewrite,
)
from auditor.analysis.migrations.ruby.syntax import UNREAD
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "operations.yaml")

_TYPES = {
    "string": "varchar",
    "integer": "int",
    "float": "double",
    "datetime": "timestamp",
    "binary": "blob",
    "references": "bigint",
    "belongs_to": "bigint",
    "primary_key": "bigint",
}
_INTEGERS = {1: "smallint", 2: "smallint", 3: "int", 4: "int", 5: "bigint", 6: "bigint", 7: "bigint", 8: "bigint"}
"""Type of an integer column by its `limit` in bytes."""
_GENERATED_TYPES = frozenset({"bigserial", "primary_key", "serial", "virtual"})
_NO_COLUMNS = _LISTS.words("methods_without_columns")
"""Methods of a table in a block that change no column."""
_IN_CHANGE_TABLE = {
    "change": "change_column",
    "change_default": "change_column_default",
    "change_null": "change_column_null",
    "check_constraint": "add_check_constraint",
    "index": "add_index",
    "remove": "remove_columns",
    "remove_belongs_to": "remove_reference",
    "remove_references": "remove_reference",
    "rename": "rename_column",
}
"""Operations by their names in the block of `change_table`."""


class Call(Struct):
    """The method call `receiver.name(*values, **named)`. Arguments that are not literals are UNREAD; `code` is the
    call as it is written."""

    receiver: str
    name: str
    values: list[Any]
    named: dict[str, Any]
    code: str

    def text(self, index: int, *, lower: bool = True) -> str:
        """Return an argument that must be a literal text. Raises Opaque."""
        value = self.value(index)
        if not isinstance(value, str):
            raise UnknownChange(f"a name in `{self.code}` is not written explicitly")
        return value.lower() if lower else value

    def value(self, index: int) -> Any:
        """Return an argument, UNREAD if it is missing."""
        return self.values[index] if index < len(self.values) else UNREAD

    def texts(self, start: int) -> list[str]:
        """Return all arguments from `start` on, which must be literal texts. Raises Opaque."""
        return [self.text(index) for index in range(start, len(self.values))]


def _type(name: object, options: dict[str, Any]) -> Type:
    if not isinstance(name, str):
        return Type()
    limit = options.get("limit")
    if name == "integer" and isinstance(limit, int):
        return type_by_name(_INTEGERS.get(limit, "bigint"))
    if name == "enum":
        enum = options.get("enum_type")
        return type_by_name(enum) if isinstance(enum, str) else Type()
    sizes = [size for size in (limit, options.get("precision"), options.get("scale")) if isinstance(size, int)]
    return type_by_name(_TYPES.get(name, name), tuple(sizes), many=options.get("array") is True)


_TEXT_SIZES = ((255, "tiny"), (2**16 - 1, ""), (2**24 - 1, "medium"), (2**32, "long"))


def adapt_types(action: Action, dialect: str) -> Action:
    """Return an action with the types that Active Record uses for MySQL or SQLite."""

    def adapt(column_type: Type) -> Type:
        if dialect == "sqlite" and column_type.name in {"varchar", "text", "blob", "numeric"}:
            return Type(column_type.name)  # SQLite stores values of any size
        if column_type.name == "varchar" and not column_type.sizes:
            return Type("varchar", (255,))
        if column_type.name in {"text", "blob"} and column_type.sizes:
            size = next(prefix for limit, prefix in _TEXT_SIZES if column_type.sizes[0] <= limit or limit == 2**32)
            return Type(size + column_type.name)
        return column_type

    columns = tuple(replace(column, type=adapt(column.type)) for column in action.columns)
    return replace(action, columns=columns, type=adapt(action.type))


def _column(name: str, column_type: object, options: dict[str, Any]) -> Column:
    has_default = options.get("default") not in (None, UNREAD) or column_type in _GENERATED_TYPES
    return Column(
        name,
        _type(column_type, options),
        required=options.get("null") is False or column_type == "primary_key",
        has_default=has_default,
        unread_default=options.get("default") is UNREAD,
        writable=column_type != "virtual",
        computed=column_type == "virtual",
    )


def _reference_columns(name: str, options: dict[str, Any]) -> list[Column]:
    """Return the columns of `references`: the ID and, if it is polymorphic, the type."""
    other_options = {key: value for key, value in options.items() if key != "type"}
    columns = [_column(f"{name}_id", options.get("type", "bigint"), other_options)]
    if options.get("polymorphic") not in {None, False}:
        columns.append(_column(f"{name}_type", "string", other_options))
    return columns


def _timestamp_columns(options: dict[str, Any]) -> list[Column]:
    return [_column(name, "datetime", {"null": False} | options) for name in ("created_at", "updated_at")]


def new_columns(call: Call) -> list[Column]:
    """Return the columns that a call on the table in a block adds, such as `t.string :name`. Raises Opaque."""
    if call.name in _NO_COLUMNS:
        return []
    if call.name == "timestamps":
        return _timestamp_columns(call.named)
    if call.name in {"references", "belongs_to"}:
        return [column for name in call.texts(0) for column in _reference_columns(name, call.named)]
    if call.name == "column":
        return [_column(call.text(0), call.value(1), call.named)]
    return [_column(name, call.name, call.named) for name in call.texts(0)]


def _join_table(call: Call) -> str:
    """Return the name of the table that joins two others."""
    name = call.named.get("table_name")
    return name.lower() if isinstance(name, str) else "_".join(sorted((call.text(0), call.text(1))))


def create_table(call: Call) -> Iterator[Action]:
    """Return the actions of `create_table` or `create_join_table`, without the columns of the block. The last one
    creates the table. Raises Opaque."""
    if call.name == "create_join_table":
        name = _join_table(call)
        columns = [_column(f"{table.removesuffix('s')}_id", "bigint", {"null": False}) for table in call.texts(0)]
    else:
        name = call.text(0)
        key = call.named.get("primary_key", "id")
        columns = []
        if call.named.get("id") is not False and isinstance(key, str):
            key_type = call.named.get("id", "bigint")
            columns = [Column(key, _type(key_type, {}), required=True, has_default=key_type != "string")]
    if call.named.get("force") not in {None, False}:
        yield Action("drop", "table", name, lenient=True)
    lenient = call.named.get("if_not_exists") is True
    yield Action("create", "table", name, columns=tuple(columns), lenient=lenient, open="as" in call.named)


def change_table(call: Call, table: str) -> Iterable[Action]:
    """Return the actions of a call in the block of `change_table`. Raises Opaque."""
    operation = OPERATIONS.get(_IN_CHANGE_TABLE.get(call.name, call.name))
    if operation is None:
        return _add(replace(call, values=[table]), new_columns(call))
    return operation(replace(call, values=[table, *call.values]))


def _add(call: Call, columns: list[Column]) -> Iterator[Action]:
    lenient = call.named.get("if_not_exists") is True
    slow = describe_rewrite(call.named.get("default"), call.value(2) if call.name == "add_column" else call.name)
    for column in columns:
        yield Action("add column", "table", call.text(0), column.name, columns=(column,), lenient=lenient, slow=slow)
    # A reference has an index by default. `add_column` ignores the option, but a table in a block does not.
    index = call.named.get("index", call.name.endswith(("belongs_to", "reference", "references")))
    if columns and index not in (None, False) and call.name not in {"add_column", "add_columns"}:
        options = index if isinstance(index, dict) else {"algorithm": None if index is True else UNREAD}
        yield from _add_index(replace(call, named=options))


def _add_index(call: Call) -> Iterator[Action]:
    table, algorithm = call.value(0), call.named.get("algorithm")
    yield create_index(
        table.lower() if isinstance(table, str) else MADE_UP,
        concurrently=algorithm == "concurrently",
        is_explicit=isinstance(table, str) and algorithm is not UNREAD and not call.values[2:],  # such as `**OPTIONS`
    )


def _add_columns(call: Call) -> Iterator[Action]:
    return _add(call, [_column(name, call.named.get("type"), call.named) for name in call.texts(1)])


def _add_reference(call: Call) -> Iterator[Action]:
    return _add(call, _reference_columns(call.text(1), call.named))


def _remove(call: Call, columns: list[str]) -> Iterator[Action]:
    lenient = call.named.get("if_exists") is True
    for column in columns:
        yield Action("drop column", "table", call.text(0), column, lenient=lenient)


def _remove_reference(call: Call) -> Iterator[Action]:
    return _remove(call, [column.name for name in call.texts(1) for column in _reference_columns(name, call.named)])


def _change_column(call: Call) -> Iterator[Action]:
    table, column = call.text(0), call.text(1)
    yield Action("type", "table", table, column, type=_type(call.text(2), call.named))
    if "null" in call.named:
        yield _set_null(call, nullable=call.named["null"] is not False)
    if "default" in call.named:
        yield set_default(table, _column(column, "", call.named))


def _change_column_null(call: Call) -> Iterator[Action]:
    nullable = call.value(2)
    if not isinstance(nullable, bool):
        raise UnknownChange(f"an option of `{call.code}` is not written explicitly")
    yield _set_null(call, nullable=nullable)


def _set_null(call: Call, *, nullable: bool) -> Action:
    if nullable:
        return Action("optional", "table", call.text(0), call.text(1))
    return Action("required", "table", call.text(0), call.text(1), slow=CHECKS_ROWS)


def _change_column_default(call: Call) -> Iterator[Action]:
    default = call.named["to"] if "to" in call.named else call.value(2)
    yield set_default(call.text(0), _column(call.text(1), "", {"default": default}))


def _drop_table(call: Call) -> Iterator[Action]:
    lenient, cascade = call.named.get("if_exists") is True, call.named.get("force") == "cascade"
    for name in call.texts(0):
        yield Action("drop", "table", name, lenient=lenient, cascade=cascade)


def _add_check_constraint(call: Call) -> Iterator[Action]:
    is_valid = call.named.get("validate") is not False
    for check in add_check(call.text(0), call.named.get("name"), call.text(1), is_valid=is_valid):
        yield Action("required", "table", check.name, check.column, what=f"CHECK {check.to}")
        yield check


def _validate_constraint(call: Call) -> Iterator[Action]:
    yield change_check("validation", str(call.value(0)).lower(), call.named.get("name", call.value(1)))


def _remove_check_constraint(call: Call) -> Iterator[Action]:
    name = call.named.get("name")
    if isinstance(name, str):
        yield Action("drop", "constraint", call.text(0), to=name.lower())


def _create_enum(call: Call) -> Iterator[Action]:
    values = call.value(1)
    if not isinstance(values, list):
        raise UnknownChange(f"the values of `{call.code}` are not written explicitly")
    yield Action("create", "enum", call.text(0), values=tuple(map(str, values)))


def _rename_enum_value(call: Call) -> Iterator[Action]:
    old, new = call.named.get("from"), call.named.get("to")
    if not isinstance(old, str) or not isinstance(new, str):
        raise UnknownChange(f"a name in `{call.code}` is not written explicitly")
    yield Action("rename value", "enum", call.text(0), to=new, values=(old,))


OPERATIONS: dict[str, Callable[[Call], Iterable[Action]]] = {
    "add_belongs_to": _add_reference,
    "add_check_constraint": _add_check_constraint,
    "add_column": lambda call: _add(call, [_column(call.text(1), call.value(2), call.named)]),
    "add_columns": _add_columns,
    "add_enum_value": lambda call: [Action("add value", "enum", call.text(0), values=(call.text(1, lower=False),))],
    "add_index": _add_index,
    "add_reference": _add_reference,
    "add_timestamps": lambda call: _add(call, _timestamp_columns(call.named)),
    "change_column": _change_column,
    "change_column_default": _change_column_default,
    "change_column_null": _change_column_null,
    "create_enum": _create_enum,
    "create_join_table": create_table,
    "create_table": create_table,
    "disable_extension": lambda call: [Action("drop", "extension", call.text(0))],
    "drop_enum": lambda call: [Action("drop", "type", call.text(0), lenient=call.named.get("if_exists") is True)],
    "drop_join_table": lambda call: [Action("drop", "table", _join_table(call))],
    "drop_table": _drop_table,
    "remove_belongs_to": _remove_reference,
    "remove_check_constraint": _remove_check_constraint,
    "remove_column": lambda call: _remove(call, [call.text(1)]),
    "remove_columns": lambda call: _remove(call, call.texts(1)),
    "remove_reference": _remove_reference,
    "remove_timestamps": lambda call: _remove(call, ["created_at", "updated_at"]),
    "rename_column": lambda call: [Action("rename column", "table", call.text(0), call.text(1), call.text(2))],
    "rename_enum_value": _rename_enum_value,
    "rename_table": lambda call: [Action("rename", "table", call.text(0), to=call.text(1))],
    "validate_check_constraint": _validate_constraint,
    "validate_constraint": _validate_constraint,
}
"""Operations by their names. Each raises Opaque if a name is not a literal."""
