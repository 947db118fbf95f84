"""Translate ALTER TABLE and ALTER VIEW of MySQL, MariaDB, SQLite, SQL Server and Oracle into actions.

An *action* (`Action`) is one effect of a statement on the schema or on its rows, in a form that is the same for all
databases. A *clause* is one of the changes that an ALTER TABLE lists with commas between them. For example,
`ALTER TABLE users DROP COLUMN mail, RENAME TO people` has two clauses, which give `drop column` and `rename`.

There are two entry points:

- `read_tree` takes the syntax tree of a statement that sqlglot has parsed.
- `read_clauses` takes the text of a statement that sqlglot does not support. It recognizes each clause with regular
  expressions, or passes it to sqlglot separately.

Both raise `Opaque` if the effect of a clause is unknown. The verb `constraint` stands for every change that affects
neither columns nor rows.
"""

__lazy_modules__ = ["sqlglot.expressions"]  # slow to import, and not needed for PostgreSQL

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import sqlglot.expressions as exp
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action, Column, Opaque, Type, normalize_name
from auditor.analysis.migrations.sql.outlines import outline_statement
from auditor.analysis.migrations.sql.tree_actions import add_query_columns
from auditor.analysis.migrations.sql.trees import (
    IDENTIFIER,
    QUALIFIED_NAME,
    find_checked_not_null_column,
    node_type,
    parse,
    read_column,
    read_columns,
    read_kind,
    read_name,
    read_type,
)

STATEMENT = re.compile(
    rf"ALTER\s+TABLE\s+(?:IF\s+EXISTS\s+)?({QUALIFIED_NAME})\s+(?P<rest>.*)\Z", re.IGNORECASE | re.DOTALL
)
"""Matches an ALTER TABLE. The first group is the table, and `rest` contains the clauses."""

_DROP_LIST_START = re.compile(r"DROP\s+(?P<kind>COLUMN|CONSTRAINT)\b", re.IGNORECASE)
_DROP_LIST_ITEM = re.compile(r"(?:(?P<kind>COLUMN)\s+)?(?P<name>[\w\"`\[\]]+)\Z", re.IGNORECASE)
_ADD_COLUMN_LIST = re.compile(r"ADD\s+COLUMN\s*\((.*)\)\Z", re.IGNORECASE | re.DOTALL)
_CHANGE_COLUMN_LIST = re.compile(
    r"(DROP|MODIFY|SET\s+UNUSED)\s*(?:COLUMNS?\s*)?\((.*)\)[^)]*\Z", re.IGNORECASE | re.DOTALL
)
"""Matches Oracle's clauses for several columns, such as `DROP (a, b)`."""
_SET_UNUSED = re.compile(r"SET\s+UNUSED\s+(?:COLUMN\s+)?([\w\"]+)", re.IGNORECASE)
_REMOVE_PARTITION = re.compile(r"(?:DROP|TRUNCATE|DISCARD|EXCHANGE|SWITCH)\s+(?:SUB)?PARTITION|SWITCH\b", re.IGNORECASE)
_HARMLESS_CLAUSE = re.compile(
    r"(?:VALIDATE|ENABLE|DISABLE|CONVERT\s+TO|(?:DEFAULT\s+)?(?:CHARACTER|CHARSET|COLLATE)|ORDER\s+BY"
    r"|ENGINE|AUTO_INCREMENT|ROW_FORMAT|ALGORITHM|LOCK\b|COMMENT"
    r"|(?:ADD|REORGANIZE|ANALYZE|CHECK|OPTIMIZE|REBUILD|REPAIR|COALESCE)\s+PARTITION|PARTITION\s+BY"
    r"|REBUILD|(?:WITH\s+)?(?:NO)?CHECK\s+CONSTRAINT|SET\s*\(|(?:NO)?(?:LOGGING|PARALLEL|CACHE|COMPRESS)"
    r"|(?:DROP|ADD|RENAME|MODIFY|ALTER)\s+(?:CONSTRAINT|INDEX|KEY|PRIMARY|FOREIGN|CHECK|UNIQUE|PROJECTION"
    r"|SUPPLEMENTAL|SPATIAL|FULLTEXT)|FORCE|SPLIT|MOVE|TABLESPACE|STATS_\w+|KEY_BLOCK_SIZE)\b",
    re.IGNORECASE,
)
_MODIFY_COLUMN = re.compile(r"MODIFY\s+(?:COLUMN\s+)?(.*)\Z", re.IGNORECASE | re.DOTALL)
_REDEFINE_COLUMN = re.compile(
    rf"ALTER\s+COLUMN\s+({IDENTIFIER}\s+(?!SET\b|DROP\b|TYPE\b|ADD\b|RENAME\b|RESTART\b|SELECTIVITY\b)\w.*)\Z",
    re.IGNORECASE | re.DOTALL,
)
"""Matches the ALTER COLUMN of H2, which repeats the complete definition of a column, like MODIFY in MySQL."""


class Table(NamedTuple):
    """The table that a statement changes."""

    name: str
    """The name for actions and messages: in lower case and without quotes."""
    written_name: str
    """The name as in the statement, for SQL that sqlglot must parse again."""


def read_tree(alter: Any, text: str, dialect: str) -> Iterator[Action]:
    """Yield the actions of a parsed ALTER statement. Only tables and views have any. `text` is its SQL."""
    kind = read_kind(alter)
    if kind == "view":
        for query in _list_parsed_clauses(alter):
            yield add_query_columns(Action("create", "view", read_name(alter.this), replace=True), query)
        return
    if kind != "table":
        return
    table = read_name(alter.this)
    if _has_unparsed_clause(alter):
        statement = STATEMENT.match(text)
        if statement is None:
            raise Opaque(f"`{outline_statement(text)}` cannot be parsed")
        yield from read_clauses(Table(table, written_name=statement[1]), statement["rest"], dialect, may_rewrite=True)
        return
    has_if_exists = bool(alter.args.get("exists"))
    for clause in _list_parsed_clauses(alter):
        for action in _read_parsed_clause(table, clause, dialect):
            yield replace(action, lenient=action.lenient or has_if_exists)


def read_clauses(table: Table, text: str, dialect: str, *, may_rewrite: bool) -> Iterator[Action]:
    """Read each clause separately, because sqlglot parses none of them if one is unsupported.

    `may_rewrite`: whether to rewrite `ADD COLUMN (a INT, b INT)` as one clause for each column.
    """
    dropped_kind = ""
    for part in split_at_commas(text):
        clause = part.strip(" ;\n\t")
        # In `DROP COLUMN a, b` and `DROP CONSTRAINT a, b`, the name `b` has the same kind as `a`.
        if dropped_kind and (item := _DROP_LIST_ITEM.match(clause)):
            clause = f"DROP {item['kind'] or dropped_kind} {item['name']}"
        drop = _DROP_LIST_START.match(clause)
        dropped_kind = drop["kind"] if drop else ""
        yield from _read_clause(table, clause, dialect, may_rewrite=may_rewrite)


def split_at_commas(text: str) -> list[str]:
    """Split a text at the commas outside parentheses and quotes."""
    parts = []
    open_parentheses = start = 0
    # Quoted texts are tokens too, so that the parentheses and commas in them are skipped.
    for token in re.finditer(r"'(?:[^']|'')*'|\"[^\"]*\"|`[^`]*`|[(),]", text):
        if token[0] == "(":
            open_parentheses += 1
        elif token[0] == ")":
            open_parentheses -= 1
        elif token[0] == "," and open_parentheses == 0:
            parts.append(text[start : token.start()])
            start = token.end()
    return [*parts, text[start:]]


# Clauses that sqlglot has parsed.


def _list_parsed_clauses(alter: Any) -> list[Any]:
    return alter.args.get("actions") or []


def _has_unparsed_clause(alter: Any) -> bool:
    """Return whether sqlglot has kept a clause as text, in a `Command` node."""
    return any(node_type(clause) == "Command" for clause in _list_parsed_clauses(alter))


def _read_parsed_clause(table: str, clause: Any, dialect: str) -> Iterator[Action]:
    """Yield the actions for the node of one clause."""
    match node_type(clause):
        case "ColumnDef":  # ADD COLUMN
            column = read_column(clause)
            has_if_not_exists = bool(clause.args.get("exists"))
            yield Action("add column", "table", table, column.name, columns=(column,), lenient=has_if_not_exists)
        case "Schema":  # ADD (a INT, b INT)
            for definition in clause.expressions:
                yield from _read_parsed_clause(table, definition, dialect)
        case "ModifyColumn":  # MODIFY, or CHANGE with the old name
            column = read_column(clause.this)
            old_column = clause.args.get("rename_from")
            if old_column is not None and old_column.name.lower() != column.name:
                yield Action("rename column", "table", table, old_column.name.lower(), to=column.name)
            yield Action("column", "table", table, column.name, columns=(column,))
        case "AlterColumn":
            yield from _read_alter_column(table, clause, dialect)
        case "Drop":
            yield from _read_drop_clause(table, clause)
        case "AlterRename":
            yield Action("rename", "table", table, to=read_name(clause.this))
        case "RenameColumn":
            yield Action("rename column", "table", table, clause.this.name.lower(), to=clause.args["to"].name.lower())
        case "AddConstraint":
            yield from _read_add_constraint(table, clause)
        case "DropPartition":
            yield Action("empty", "table", table, what="DROP PARTITION")
        case "Select" | "Command":
            raise Opaque(f"`ALTER TABLE {table}` cannot be parsed")
        case _:
            yield Action("constraint", "table", table)


def _read_alter_column(table: str, clause: Any, dialect: str) -> Iterator[Action]:
    """Yield the actions of an ALTER COLUMN, which changes the type, the default or whether NULL is allowed."""
    column, parts = clause.this.name.lower(), clause.args
    if parts.get("dtype") is not None:
        yield Action("type", "table", table, column, type=read_type(parts["dtype"]))
        if dialect == "tsql":  # SQL Server also resets the nullability, and NULL is the default
            is_required = parts.get("allow_null") is False
            yield Action("required" if is_required else "optional", "table", table, column)
    elif parts.get("default") is not None:  # SET DEFAULT
        yield Action("default", "table", table, column)
    elif parts.get("allow_null") is not None:  # SET NOT NULL or DROP NOT NULL
        is_optional = parts.get("drop") or parts["allow_null"]
        yield Action("optional" if is_optional else "required", "table", table, column)
    elif parts.get("drop"):  # DROP DEFAULT
        yield Action("no default", "table", table, column)
    else:
        yield Action("constraint", "table", table)


def _read_drop_clause(table: str, clause: Any) -> Iterator[Action]:
    """Yield an action for each dropped column, constraint or index."""
    drops_columns = read_kind(clause) == "column"
    for target in clause.args.get("tables") or [clause.this]:
        if drops_columns:
            yield Action("drop column", "table", table, target.name.lower(), lenient=bool(clause.args.get("exists")))
        else:
            yield Action("drop", "constraint", table, to=target.name.lower() if target else "")


def _read_add_constraint(table: str, clause: Any) -> Iterator[Action]:
    """Yield the actions for new constraints. `CHECK (column IS NOT NULL)` makes the column required."""
    for constraint in clause.expressions:
        if isinstance(constraint, exp.Constraint):  # CONSTRAINT name ...
            name, parts = constraint.name.lower(), constraint.expressions
        else:
            name, parts = "", [constraint]
        required_columns = [column for column in map(find_checked_not_null_column, parts) if column]
        for column in required_columns:
            yield Action("required", "table", table, column, what=f"CHECK {name}")
        if not required_columns:
            yield Action("constraint", "table", table, to=name)


# Clauses as text.


def _read_clause(table: Table, clause: str, dialect: str, *, may_rewrite: bool) -> Iterator[Action]:
    """Yield the actions for the text of one clause."""
    if may_rewrite and (added := _ADD_COLUMN_LIST.match(clause)):
        for definition in split_at_commas(added[1]):
            yield from read_clauses(table, f"ADD COLUMN {definition}", dialect, may_rewrite=False)
    elif changed := _CHANGE_COLUMN_LIST.match(clause):
        keyword, definitions = changed.groups()
        for definition in split_at_commas(definitions):
            if keyword.upper() == "MODIFY":
                yield from _read_modify(table.name, definition.strip(), dialect)
            else:
                yield Action("drop column", "table", table.name, normalize_name(definition))
    elif unused := _SET_UNUSED.match(clause):
        yield Action("drop column", "table", table.name, normalize_name(unused[1]))
    elif _REMOVE_PARTITION.match(clause):
        first_two_words = " ".join(clause.upper().split()[:2])
        yield Action("empty", "table", table.name, what=first_two_words)
    elif _HARMLESS_CLAUSE.match(clause):
        yield Action("constraint", "table", table.name)
    elif modified := _MODIFY_COLUMN.match(clause):
        yield from _read_modify(table.name, modified[1], dialect)
    elif (alter := _parse_clause(table, clause, dialect)) is not None:
        yield from read_tree(alter, clause, dialect)
    elif redefined := _REDEFINE_COLUMN.match(clause):
        yield from _read_modify(table.name, redefined[1], "mysql")
    else:
        raise Opaque(f"`ALTER TABLE {table.name} {outline_statement(clause)}` cannot be parsed")


def _parse_clause(table: Table, clause: str, dialect: str) -> Any:
    """Return the syntax tree of an ALTER TABLE with only this clause, None if sqlglot does not support it."""
    trees = parse(f"ALTER TABLE {table.written_name} {clause}", dialect)
    is_supported = bool(trees) and node_type(trees[0]) == "Alter" and not _has_unparsed_clause(trees[0])
    return trees[0] if is_supported else None


def _read_modify(table: str, definition: str, dialect: str) -> Iterator[Action]:
    """Read the column in a MODIFY clause. Oracle lists only the changes, MySQL the complete definition."""
    written_name, _, specification = definition.partition(" ")
    name = normalize_name(written_name)
    columns = _parse_column_definition(definition, dialect) if specification.strip() else ()
    if dialect == "oracle":
        if columns and columns[0].type != Type():
            yield Action("type", "table", table, name, type=columns[0].type)
        yield from _read_null_and_default(table, name, specification)
    elif columns:
        yield Action("column", "table", table, name, columns=columns)
    else:
        raise Opaque(f"`MODIFY {outline_statement(definition)}` cannot be parsed")


def _parse_column_definition(definition: str, dialect: str) -> tuple[Column, ...]:
    """Parse a definition such as `mail TEXT NOT NULL` as part of a CREATE TABLE. Return no columns if this fails."""
    trees = parse(f"CREATE TABLE x ({definition})", dialect)
    return read_columns(trees[0]) if trees and node_type(trees[0]) == "Create" else ()


def _read_null_and_default(table: str, column: str, specification: str) -> Iterator[Action]:
    """Yield the actions for NULL, NOT NULL and DEFAULT in the text after the column in Oracle's MODIFY."""
    keywords = f" {' '.join(specification.upper().split())} "  # each word has one space on both sides
    removes_default = " DEFAULT NULL " in keywords
    if " NOT NULL " in keywords:
        yield Action("required", "table", table, column)
    elif " NULL " in keywords and not removes_default:
        yield Action("optional", "table", table, column)
    if " DEFAULT " in keywords:
        yield Action("no default" if removes_default else "default", "table", table, column)
