"""Parse SQL with sqlglot, and read names, columns, types and conditions from its syntax trees.

For example, `read_columns` returns two `Column` records for the tree of `CREATE TABLE users (id INT PRIMARY KEY, mail
TEXT)`, of which `id` is `required`. All names are returned in lower case.

A node of sqlglot has its main child in `this`, a second child in `expression`, a list of children in `expressions`, and
all of its parts by name in `args`.
"""

__lazy_modules__ = ["sqlglot", "sqlglot.expressions"]  # slow to import, and not needed for PostgreSQL

import logging
import re
from typing import Any

import sqlglot
import sqlglot.expressions as exp
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Column, Type, join_qualified_name
from auditor.analysis.migrations.datatypes import type_by_name

IDENTIFIER = r"""(?:[\w$#]+|"[^"]+"|`[^`]+`|\[[^\]]+\])"""
"""Pattern for a plain or quoted identifier, for statements that sqlglot does not support."""
QUALIFIED_NAME = rf"{IDENTIFIER}(?:\s*\.\s*{IDENTIFIER}){{0,3}}"
"""Pattern for up to four identifiers with dots between them."""
KINDS = {"PROC": "procedure", "DATABASE": "schema", "MATERIALIZED VIEW": "view", "FOREIGN TABLE": "table"}
"""Keyword for a type of object -> `Action.kind`, if this is not the keyword in lower case."""


def parse(text: str, dialect: str) -> list[Any]:
    """Return a syntax tree for each statement, or an empty list if sqlglot rejects the text.

    For some unsupported statements, sqlglot logs a warning and returns a `Command` node with the unparsed text.
    """
    log = logging.getLogger("sqlglot")
    was_disabled = log.disabled
    log.disabled = True
    try:
        return [tree for tree in sqlglot.parse(text, read=dialect) if tree is not None]
    except sqlglot.errors.SqlglotError, ValueError, RecursionError:
        return []
    finally:
        log.disabled = was_disabled


def node_type(node: Any) -> str:
    """Return the name of a node's class, such as `Create`."""
    return type(node).__name__


def read_kind(statement: Any) -> str:
    """Return the type of object that a CREATE, ALTER or DROP statement is for, as in `Action.kind`."""
    keyword = str(statement.args.get("kind") or "")
    return KINDS.get(keyword.upper(), keyword.lower())


def read_name(node: Any) -> str:
    """Return the name of the table or column that a node contains. A table has its schema, but not its catalog."""
    while _wraps_name(node):
        node = node.this
    if node_type(node) == "Table":
        return join_qualified_name([node.db, node.name])
    return str(node.name).lower()


def _wraps_name(node: Any) -> bool:
    """Return whether the name of a node is in its main child."""
    if node_type(node) in {"Schema", "Index"}:
        return True
    return node_type(node) not in {"Table", "Column"} and _has_child_node(node)


def _has_child_node(node: Any) -> bool:
    return bool(node.this) and not isinstance(node.this, str)


def is_temporary(table: Any) -> bool:
    """Return whether a node names a temporary table, such as `#orders` in SQL Server."""
    if any(identifier.args.get("temporary") for identifier in table.find_all(exp.Identifier)):
        return True
    return table.find(exp.TemporaryProperty) is not None


def read_columns(create: Any) -> tuple[Column, ...]:
    """Return the columns that a CREATE statement defines. The primary key and `CHECK (... IS NOT NULL)` make columns
    required."""
    definitions = _list_definitions(create)
    columns = [read_column(definition) for definition in definitions if isinstance(definition, exp.ColumnDef)]
    required_names = read_primary_key(create)
    for definition in definitions:
        for constraint in _unwrap_constraint(definition):
            if name := find_checked_not_null_column(constraint):
                required_names.add(name)
    return tuple(replace(column, required=True) if column.name in required_names else column for column in columns)


def read_primary_key(create: Any) -> set[str]:
    """Return the names of the columns in the primary key of a CREATE TABLE."""
    names: set[str] = set()
    for definition in _list_definitions(create):
        if isinstance(definition, exp.ColumnDef) and definition.find(exp.PrimaryKeyColumnConstraint):
            names.add(definition.name.lower())
        for constraint in _unwrap_constraint(definition):
            if isinstance(constraint, exp.PrimaryKey):
                for key_part in constraint.expressions:
                    column = key_part.this if _has_child_node(key_part) else key_part
                    names.add(str(column.name).lower())
    return names


def _list_definitions(create: Any) -> list[Any]:
    """Return the columns and constraints in the parentheses of a CREATE statement, which sqlglot calls `Schema`."""
    return create.this.expressions if isinstance(create.this, exp.Schema) else []


def _unwrap_constraint(definition: Any) -> list[Any]:
    """Return the content of `CONSTRAINT name ...`, or any other definition as it is."""
    return definition.expressions if isinstance(definition, exp.Constraint) else [definition]


def read_column(definition: Any) -> Column:
    """Return the column for a definition such as `mail TEXT NOT NULL`."""
    name = definition.name.lower()
    required = has_default = computed = False
    for column_constraint in definition.args.get("constraints") or ():
        constraint = column_constraint.kind
        match node_type(constraint):
            case "NotNullColumnConstraint":  # also stands for an explicit NULL
                required = not constraint.args.get("allow_null")
            case "PrimaryKeyColumnConstraint":
                required = True
            case "DefaultColumnConstraint":
                has_default = node_type(constraint.this) != "Null"
            case "AutoIncrementColumnConstraint" | "GeneratedAsIdentityColumnConstraint":
                has_default = required = True
            case "ComputedColumnConstraint" | "GeneratedAsRowColumnConstraint":
                has_default = computed = True
            case "CheckColumnConstraint":
                required = required or _find_not_null_column(constraint.this) == name
    column_type = read_type(definition.args.get("kind"))
    return Column(
        name, column_type, required=required, has_default=has_default, writable=not computed, computed=computed
    )


def read_type(data_type: Any) -> Type:
    """Return the type for a node such as `VARCHAR(20)` or `ENUM('a', 'b')`. Without a node, the type is unknown."""
    if data_type is None:
        return Type()
    # `this` is a text or a member of sqlglot's enumeration of types.
    if isinstance(data_type.this, str):
        type_name = data_type.this
    else:
        type_name = getattr(data_type.this, "value", str(data_type.this))
    if type_name in {"USERDEFINED", "USER-DEFINED"}:
        return type_by_name(str(data_type.args.get("kind") or ""))
    parameters = data_type.expressions
    values = tuple(value.name for value in parameters if value.is_string)
    sizes = tuple(int(size.name) for size in parameters if not size.is_string and size.name.isdecimal())
    name = str(type_name).lower()
    if values:
        name = "enum"
    elif re.match(r"u(?:tiny|small|medium|big)?int\b", name):  # sqlglot's name for INT UNSIGNED is UINT
        name = f"{name.removeprefix('u')} unsigned"
    return type_by_name(name, sizes, values)


def find_checked_not_null_column(constraint: Any) -> str:
    """Return the column of `CHECK (column IS NOT NULL)`, "" for another constraint."""
    return _find_not_null_column(constraint.this) if isinstance(constraint, exp.CheckColumnConstraint) else ""


def _find_not_null_column(condition: Any) -> str:
    """Return the column of `column IS NOT NULL`, "" for another condition."""
    while isinstance(condition, exp.Paren):
        condition = condition.this
    if not isinstance(condition, exp.Not):
        return ""
    negated = condition.this  # sqlglot parses the condition as `NOT (column IS NULL)`
    is_null_test = isinstance(negated, exp.Is) and isinstance(negated.expression, exp.Null)
    if is_null_test and isinstance(negated.this, exp.Column):
        return str(negated.this.name).lower()
    return ""


def is_always_true(condition: Any) -> bool:
    """Return whether a condition is missing or, as written, true for every row, such as `1 = 1`."""
    if condition is None:
        return True
    if isinstance(condition, exp.Where | exp.Paren):
        return is_always_true(condition.this)
    if isinstance(condition, exp.Or):
        return is_always_true(condition.left) or is_always_true(condition.right)
    if isinstance(condition, exp.And):
        return is_always_true(condition.left) and is_always_true(condition.right)
    if isinstance(condition, exp.EQ):
        return bool(condition.left == condition.right)
    return isinstance(condition, exp.Boolean | exp.Literal) and str(condition.this).lower() in {"true", "1"}


def keeps_valid_rows(condition: Any) -> bool:
    """Return whether a condition excludes no rows, or only rows that constraints would reject: rows with missing
    values, invalid references or duplicates."""
    if isinstance(condition, exp.Where | exp.Paren):
        return keeps_valid_rows(condition.this)
    if isinstance(condition, exp.And | exp.Or):
        return keeps_valid_rows(condition.left) and keeps_valid_rows(condition.right)
    return is_always_true(condition) or _looks_up_other_rows(condition) or bool(_find_not_null_column(condition))


def _looks_up_other_rows(condition: Any) -> bool:
    """Return whether a condition joins another table, or is `[NOT] EXISTS` or `[NOT] IN` with a subquery."""
    if isinstance(condition, exp.EQ):
        return isinstance(condition.left, exp.Column) and isinstance(condition.right, exp.Column)
    test = condition.this if isinstance(condition, exp.Not) else condition
    return isinstance(test, exp.Exists) or (isinstance(test, exp.In) and test.args.get("query") is not None)
