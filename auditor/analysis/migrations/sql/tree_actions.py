"""Translate sqlglot's syntax trees of CREATE, DROP, TRUNCATE and statements on rows into actions.

An *action* (`Action`) is one effect of a statement on the schema or on its rows, in a form that is the same for all
databases. For example, the tree of `DELETE FROM users` gives `Action("empty", "table", "users", what="DELETE")`, and
that of `DELETE FROM users WHERE id = 7` gives no action.

A node of sqlglot has its main child in `this`, and all of its parts by name in `args`. `args["exists"]` stands for IF
EXISTS or IF NOT EXISTS, which makes an action `lenient`.
"""

__lazy_modules__ = ["sqlglot.expressions"]  # slow to import, and not needed for PostgreSQL

from collections.abc import Iterator
from typing import Any

import sqlglot.expressions as exp
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action, Column
from auditor.analysis.migrations.sql.trees import (
    is_always_true,
    is_temporary,
    keeps_valid_rows,
    node_type,
    read_columns,
    read_kind,
    read_name,
    read_primary_key,
)
from auditor.readers.text.word_lists import WordLists

_KINDS_USED_BY_NAME = WordLists(__file__, "dialects.yaml").words("named_objects")
"""Types of objects that code uses by name. Dropping another type, such as an index, has no action."""
_UNKNOWN_COLUMN_NAMES = frozenset({"*", ""})
"""The names that sqlglot gives `*` and an expression without an alias."""


def read_create(create: Any, dialect: str) -> Action:
    """Return the action of a CREATE statement."""
    kind = read_kind(create)
    if kind == "index":
        index = create.this
        table = index.args.get("table")
        return Action("constraint", "index", read_name(table) if table else "", to=index.name.lower())
    action = Action(
        "create",
        kind,
        read_name(create.this),
        lenient=bool(create.args.get("exists")),
        replace=bool(create.args.get("replace")),
    )
    if kind not in {"table", "view"}:
        return action
    action = replace(action, columns=_read_created_columns(create, dialect))
    if is_temporary(create.this) or _find_property(create, "TemporaryProperty") is not None:
        action = replace(action, what="temporary")
    if (like := _find_property(create, "LikeProperty")) is not None:  # CREATE TABLE a LIKE b
        action = replace(action, to=read_name(like.this), open=True)
    if create.expression is not None:  # CREATE ... AS SELECT
        action = add_query_columns(action, create.expression)
    return action


def _read_created_columns(create: Any, dialect: str) -> tuple[Column, ...]:
    """Return the columns of a new table. In SQLite, an integer primary key gets a number if an insert omits it."""
    columns = read_columns(create)
    if dialect != "sqlite":
        return columns
    primary_key = read_primary_key(create)
    return tuple(
        replace(column, has_default=True) if column.name in primary_key and column.type.name == "int" else column
        for column in columns
    )


def _find_property(create: Any, property_type: str) -> Any:
    """Return the first property of a CREATE statement with this node type, None if there is none."""
    properties = create.args.get("properties")
    if properties is None:
        return None
    return next((node for node in properties.expressions if node_type(node) == property_type), None)


def add_query_columns(action: Action, query: Any) -> Action:
    """Add the columns and tables of a query to the action that creates a view or table from it."""
    selected_names = [column.alias_or_name.lower() for column in getattr(query, "selects", [])]
    known_columns = tuple(Column(name) for name in selected_names if name not in _UNKNOWN_COLUMN_NAMES)
    has_unknown_columns = not selected_names or len(known_columns) < len(selected_names)
    tables = [read_name(table) for table in query.find_all(exp.Table)]
    referenced_columns = [
        "*" if isinstance(reference, exp.Star) else reference.name.lower()
        for reference in query.find_all(exp.Column, exp.Star)
    ]
    is_writable_view = (
        isinstance(query, exp.Select)
        and len(tables) == 1
        and not query.args.get("group")
        and not query.args.get("distinct")
    )
    return replace(
        action,
        columns=action.columns or known_columns,
        open=has_unknown_columns and not action.columns,
        reads=frozenset([*tables, *referenced_columns]),
        of=tables[0] if is_writable_view else "",
        some=not keeps_valid_rows(query.args.get("where")),
    )


def read_drop(drop: Any, dialect: str) -> Iterator[Action]:
    """Yield an action for each object of a DROP statement, except for temporary tables."""
    kind = read_kind(drop)
    if kind not in _KINDS_USED_BY_NAME or drop.args.get("temporary"):
        return
    cascade = bool(drop.args.get("cascade")) and dialect != "mysql"  # MySQL accepts CASCADE, but ignores it
    for target in drop.args.get("tables") or [drop.this]:
        if not is_temporary(target):
            yield Action("drop", kind, read_name(target), lenient=bool(drop.args.get("exists")), cascade=cascade)


def read_truncate(truncate: Any) -> Iterator[Action]:
    """Yield an action for each table of a TRUNCATE statement, except for temporary tables."""
    for table in truncate.expressions:
        if not is_temporary(table):
            yield Action("empty", "table", read_name(table), what="TRUNCATE")


def read_row_statement(statement: Any) -> Iterator[Action]:
    """Yield the actions of a statement that reads or writes rows, including its nested statements."""
    for node in statement.walk():
        if isinstance(node, exp.Delete):
            if _deletes_all_rows(node) and not is_temporary(node.this):
                yield Action("empty", "table", read_name(node.this), what="DELETE")
        elif isinstance(node, exp.Insert):
            yield from _read_insert(node)
        elif isinstance(node, exp.Update) and node.this is not None:
            yield from _read_update(node)
        elif isinstance(node, exp.Anonymous):  # a function that is not built into sqlglot, and may be a stored one
            yield Action("call", "function", str(node.name).lower())
        elif isinstance(node, exp.Into) and isinstance(node.this, exp.Table):
            yield _read_select_into(statement, node.this)


def _deletes_all_rows(delete: Any) -> bool:
    """Return whether neither a condition, a join nor a limit restricts a DELETE."""
    if not is_always_true(delete.args.get("where")):
        return False
    return not any(delete.args.get(part) for part in ("using", "tables", "limit"))


def _read_insert(insert: Any) -> Iterator[Action]:
    """Yield a `copy` for each table from which an INSERT ... SELECT takes rows."""
    query = insert.expression
    if not isinstance(query, exp.Select):
        return
    condition = query.args.get("where")
    # A condition on columns omits some rows, which is as harmless as a DELETE of these rows. A condition without
    # columns, such as `1 = 0`, may omit all rows, so the statement does not count as a copy.
    if condition is None or is_always_true(condition) or condition.find(exp.Column):
        for source in query.find_all(exp.Table):
            target = read_name(insert.this)
            yield Action("copy", "table", target, to=read_name(source), some=not keeps_valid_rows(condition))


def _read_update(update: Any) -> Iterator[Action]:
    """Yield a `fill` for each column that gets a computed value, and an `overwrite` for each column that gets a constant
    in all rows."""
    has_join = bool(update.this.args.get("joins")) or update.args.get("from_") is not None
    for assignment in update.expressions:
        if not (isinstance(assignment, exp.EQ) and isinstance(assignment.this, exp.Column)):
            continue
        column, value = assignment.this.name.lower(), assignment.expression
        if not isinstance(value, exp.Literal | exp.Null | exp.Boolean):
            source_columns = frozenset(source.name.lower() for source in value.find_all(exp.Column))
            yield Action("fill", "table", read_name(update.this), column, reads=source_columns)
        elif is_always_true(update.args.get("where")) and not has_join:
            yield Action("overwrite", "table", read_name(update.this), column)


def _read_select_into(statement: Any, table: Any) -> Action:
    """Return the action of a SELECT ... INTO that creates a table."""
    what = "temporary" if is_temporary(table) else ""
    action = Action("create", "table", read_name(table), what=what)
    query = statement.copy()
    query.set("into", None)  # otherwise, the new table would count as a source of the query
    return add_query_columns(action, query)
