"""Read statements of MySQL, MariaDB, SQLite, SQL Server and Oracle with sqlglot. Statements that sqlglot does not
support are parsed in this module."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterator
from typing import Any

from msgspec.structs import replace

from auditor.analysis.migrations.actions import (
    TAKES,
    Action,
    Column,
    Opaque,
    Type,
    join_qualified_name,
    normalize_name,
    shorten,
)
from auditor.analysis.migrations.datatypes import type_by_name
from auditor.analysis.migrations.sql.splitting import cut
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "dialects.yaml")

_KINDS = {"PROC": "procedure", "DATABASE": "schema", "MATERIALIZED VIEW": "view", "FOREIGN TABLE": "table"}
_ASKED_FOR = _LISTS.words("named_objects")
"""Types of objects that code uses by name."""
_HARMLESS = _LISTS.words("harmless_statements")
_DANGER = compile_lazily(
    r"\b(?:DROP|ALTER|TRUNCATE|DELETE|RENAME|EXECUTE|EXEC|CALL|SP_RENAME|UPDATE|INTO)\b", re.IGNORECASE
)
_TEXTS = compile_lazily(r"'(?:[^'\\]|''|\\.)*'")
_FLOW = compile_lazily(
    r"\s*(?:(?:BEGIN|DECLARE)\s+(?!TRAN|WORK|TRY\b)|(?:ELSE|LOOP|THEN|EXCEPTION)\b|WHEN\b.*?\bTHEN\b"
    r"|(?:ELS(?:E\s*)?)?IF\b.*?\bTHEN\b|END\b(?:\s+(?:IF|LOOP))?)\s*",
    re.IGNORECASE | re.DOTALL,
)
_PART = r"""(?:[\w$#]+|"[^"]+"|`[^`]+`|\[[^\]]+\])"""
_NAME = rf"{_PART}(?:\s*\.\s*{_PART}){{0,3}}"
_ALTER = compile_lazily(rf"ALTER\s+TABLE\s+(?:IF\s+EXISTS\s+)?({_NAME})\s+(?P<rest>.*)\Z", re.IGNORECASE | re.DOTALL)
_FINE = compile_lazily(
    r"(?:VALIDATE|ENABLE|DISABLE|CONVERT\s+TO|(?:DEFAULT\s+)?(?:CHARACTER|CHARSET|COLLATE)|ORDER\s+BY"
    r"|ENGINE|AUTO_INCREMENT|ROW_FORMAT|ALGORITHM|LOCK\b|COMMENT"
    r"|(?:ADD|REORGANIZE|ANALYZE|CHECK|OPTIMIZE|REBUILD|REPAIR|COALESCE)\s+PARTITION|PARTITION\s+BY"
    r"|REBUILD|(?:WITH\s+)?(?:NO)?CHECK\s+CONSTRAINT|SET\s*\(|(?:NO)?(?:LOGGING|PARALLEL|CACHE|COMPRESS)"
    r"|(?:DROP|ADD|RENAME|MODIFY|ALTER)\s+(?:CONSTRAINT|INDEX|KEY|PRIMARY|FOREIGN|CHECK|UNIQUE|PROJECTION"
    r"|SUPPLEMENTAL|SPATIAL|FULLTEXT)|FORCE|SPLIT|MOVE|TABLESPACE|STATS_\w+|KEY_BLOCK_SIZE)\b",
    re.IGNORECASE,
)
_RESTATES = compile_lazily(
    rf"ALTER\s+COLUMN\s+({_PART}\s+(?!SET\b|DROP\b|TYPE\b|ADD\b|RENAME\b|RESTART\b|SELECTIVITY\b)\w.*)\Z",
    re.IGNORECASE | re.DOTALL,
)
"""H2 repeats the complete definition of a column, like MODIFY in MySQL."""
_CALLS = compile_lazily(rf"\s*(?:CALL|EXEC|EXECUTE)\s+({_NAME})", re.IGNORECASE)
_RUNS = compile_lazily(r"\s*EXEC(?:UTE)?\s*(?:IMMEDIATE\s*|\(\s*)N?'((?:[^']|'')*)'\s*\)?\s*;?\s*\Z", re.IGNORECASE)
_RENAMES = compile_lazily(r"\s*RENAME\s+(?:TABLE\s+|TABLES\s+)?(.*)\Z", re.IGNORECASE | re.DOTALL)
_PROGRAM = compile_lazily(
    r"\s*CREATE\s+(?:OR\s+(?:REPLACE|ALTER)\s+)?(?:DEFINER\s*=\s*\S+\s+)?(?:(?:NON)?EDITIONABLE\s+)?"
    r"(?P<kind>FUNCTION|PROCEDURE|PROC|TRIGGER|PACKAGE|EVENT)\s+"
    rf"(?:BODY\s+)?(?:IF\s+NOT\s+EXISTS\s+)?(?P<name>{_NAME})",
    re.IGNORECASE,
)
_INDEX = compile_lazily(
    r"\s*CREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:UNIQUE|FULLTEXT|SPATIAL|BITMAP|(?:NON)?CLUSTERED|COLUMNSTORE"
    rf"|FILTERED)\s+)*INDEX\b.*?\bON\s+({_NAME})",
    re.IGNORECASE | re.DOTALL,
)
_MADE = compile_lazily(
    r"\s*CREATE\s+(?:OR\s+REPLACE\s+)?(?:PUBLIC\s+)?(USER|ROLE|LOGIN|EXTENSION|SEQUENCE|SYNONYM|TYPE"
    rf"|TABLESPACE|DATABASE|SCHEMA|STATISTICS|DOMAIN)\s+(?:BODY\s+)?(?:IF\s+NOT\s+EXISTS\s+)?({_NAME})",
    re.IGNORECASE,
)
_LATER = compile_lazily(r"\n\s*(?:DROP|ALTER|TRUNCATE|DELETE|EXEC)\b", re.IGNORECASE)
_ASKED = compile_lazily(r"\s*(?:CREATE|IF|SELECT)\b", re.IGNORECASE)
_KEPT = compile_lazily(
    r"\s*DROP\s+(?:INDEX|TRIGGER|EVENT|STATISTICS|PUBLICATION|RULE|POLICY)\b[^;\n]*;?\s*\Z", re.IGNORECASE
)
_INTO = compile_lazily(r"\s*SELECT\b[^;]*\bINTO\s+[@:]", re.IGNORECASE)
_TSQL_SAFE = frozenset({"sp_addextendedproperty", "sp_updateextendedproperty", "sp_refreshview", "sp_executesql"})


def read(text: str, dialect: str) -> list[Action]:
    """Return the actions of a statement. Raises Opaque if its effect is unknown."""
    if (program := _PROGRAM.match(text)) is not None:
        return [_program(program, text, dialect)]
    if _INTO.match(text) is not None:
        return []
    if _DANGER.search(_TEXTS.sub("''", text)) is None and _ASKED.match(text) is None:
        return _read_harmless_statement(text, dialect)
    return list(_read(text, dialect, 0))


def harmless_actions(text: str) -> list[Action] | None:
    """Return the actions of a CREATE or DROP statement that is harmless in every database, None for another
    statement."""
    if (program := _PROGRAM.match(text)) is not None:
        return [_program(program, text)]
    if (index := _INDEX.match(text)) is not None:
        return [Action("constraint", "index", normalize_name(index[1]))]
    if _KEPT.match(text) is not None:
        return []
    if (created := _MADE.match(text)) is not None and _LATER.search(_TEXTS.sub("''", text)) is None:
        return [Action("create", created[1].lower(), normalize_name(created[2]))]
    return None


def _read_harmless_statement(text: str, dialect: str) -> list[Action]:
    """Return no actions for a statement without destructive keywords. Raises Opaque if it does not start with a known
    keyword."""
    head = re.match(r"\s*\(*\s*([A-Za-z_]+)", text)
    if head is None and text.strip(" ;()\n\t/"):
        raise Opaque(f"`{shorten(text)}` is not a known statement")
    if head is not None and head[1].upper() not in _HEADS:
        raise Opaque(f"`{shorten(text)}` is not a known statement")
    return []


_HEADS = _LISTS.words("harmless_keywords")


def _trees(text: str, dialect: str) -> list[Any]:
    """Parse SQL with sqlglot. Returns an empty list if sqlglot rejects it."""
    import sqlglot

    log = logging.getLogger("sqlglot")
    level, log.disabled = log.disabled, True
    try:
        return [tree for tree in sqlglot.parse(text, read=dialect) if tree is not None]
    except (sqlglot.errors.SqlglotError, ValueError, RecursionError):
        return []
    finally:
        log.disabled = level


_VIRTUAL = compile_lazily(
    rf"\s*CREATE\s+VIRTUAL\s+TABLE\s+(?P<exists>IF\s+NOT\s+EXISTS\s+)?(?P<name>{_NAME})\s+USING\b", re.IGNORECASE
)
_NO_COMMA = compile_lazily(
    r"(?<![,(\s])(?=\s+(?:CONSTRAINT\s+\S+\s+)?(?:FOREIGN\s+KEY|UNIQUE|PRIMARY\s+KEY|CHECK)\s*\()", re.IGNORECASE
)


def _read(text: str, dialect: str, depth: int) -> Iterator[Action]:
    if depth > 8:
        raise Opaque("it is nested too deeply")
    if dialect == "sqlite" and (virtual := _VIRTUAL.match(text)) is not None:
        yield Action(
            "create", "table", normalize_name(virtual["name"]), open=True, lenient=virtual["exists"] is not None
        )
        return
    trees = _trees(text, dialect)
    if not trees and dialect == "sqlite":  # which needs no comma between the constraints of a table
        trees = _trees(_NO_COMMA.sub(",", text), dialect)
    if (not trees or type(trees[0]).__name__ == "Command") and (actions := harmless_actions(text)) is not None:
        yield from actions
        return
    if not trees:
        yield from _read_unsupported(text, dialect, depth)
    for tree in trees:
        yield from _tree(tree, text, dialect, depth)


def _tree(tree: Any, text: str, dialect: str, depth: int) -> Iterator[Action]:
    kind = type(tree).__name__
    if kind == "Command":
        arguments = (
            tree.expression if isinstance(tree.expression, str) else tree.expression.name if tree.expression else ""
        )
        yield from _read_unsupported(f"{tree.this} {arguments}".strip(), dialect, depth)
    elif kind in {"IfBlock", "Block", "WhileBlock"}:
        for block in [*tree.expressions, tree.args.get("true"), tree.args.get("false"), tree.args.get("body")]:
            if block:
                for action in _tree(block, text, dialect, depth):
                    yield replace(action, lenient=True)
    elif (reader := _READERS.get(kind)) is not None:
        yield from reader(tree, text, dialect)
    elif kind not in _HARMLESS:
        raise Opaque(f"`{shorten(text)}` is not a known statement")


def _read_unsupported(text: str, dialect: str, depth: int) -> Iterator[Action]:
    """Read a statement that sqlglot does not support."""
    text = re.sub(r"\s+END\s*;?\s*\Z", "", text, flags=re.IGNORECASE) if depth < 4 else text
    bare = _TEXTS.sub("''", text)
    if depth < 4 and re.match(r"\s*REPLACE\s+INTO\b", text, re.IGNORECASE):
        yield from _read(re.sub(r"REPLACE", "INSERT", text, count=1, flags=re.IGNORECASE), dialect, 4)
    elif (runs := _RUNS.match(text)) is not None:
        yield from _read(runs[1].replace("''", "'"), dialect, depth + 1)
    elif (renames := _RENAMES.match(text)) is not None:
        for renaming in renames[1].split(","):
            old_name, _, new_name = re.sub(r"\s+TO\s+", "\0", renaming, flags=re.IGNORECASE).partition("\0")
            yield Action("rename", "table", normalize_name(old_name), to=normalize_name(new_name))
    elif (calls := _CALLS.match(text)) is not None:
        yield Action("call", "procedure", normalize_name(calls[1]))
    elif (alters := _ALTER.match(text)) is not None:
        yield from _read_alter_table(normalize_name(alters[1]), alters[1], alters["rest"], dialect, depth)
    elif (flow := _FLOW.match(text)) is not None and flow[0].strip():
        remainder = text[flow.end() :]
        if remainder.strip(" ;\n"):
            for action in _read(remainder, dialect, depth + 1):
                yield replace(action, lenient=True)
    elif _DANGER.search(bare) is not None:
        raise Opaque(f"`{shorten(text)}` cannot be parsed")
    else:
        _read_harmless_statement(text, dialect)


def _read_alter_table(table: str, written: str, text: str, dialect: str, depth: int) -> Iterator[Action]:
    """Read each action of an ALTER TABLE separately, because one unsupported action hides the others."""
    clauses = split_at_commas(text)
    before = ""
    for clause in clauses:
        body = clause.strip(" ;\n\t")
        if before and re.match(r"(?:COLUMN\s+)?[\w\"`\[\]]+\Z", body, re.IGNORECASE):
            body = f"{before} {re.sub(r'(?i)^COLUMN ', '', body)}"
        before = "DROP COLUMN" if re.match(r"DROP\s+COLUMN\b|DROP\s+CONSTRAINT\b", body, re.IGNORECASE) else ""
        inner = re.match(
            r"(DROP|MODIFY|SET\s+UNUSED)\s*(?:COLUMNS?\s*)?\((.*)\)[^)]*\Z", body, re.IGNORECASE | re.DOTALL
        )
        unused = re.match(r"SET\s+UNUSED\s+(?:COLUMN\s+)?([\w\"]+)", body, re.IGNORECASE)
        added = re.match(r"ADD\s+COLUMN\s*\((.*)\)\Z", body, re.IGNORECASE | re.DOTALL)
        if added is not None and depth < 4:
            for definition in split_at_commas(added[1]):
                yield from _read_alter_table(table, written, f"ADD COLUMN {definition}", dialect, 4)
        elif inner is not None:
            for definition in split_at_commas(inner[2]):
                if inner[1].upper() == "MODIFY":
                    yield from _modify(table, definition.strip(), dialect)
                else:
                    yield Action("drop column", "table", table, normalize_name(definition))
        elif unused is not None:
            yield Action("drop column", "table", table, normalize_name(unused[1]))
        elif re.match(r"(?:DROP|TRUNCATE|DISCARD|EXCHANGE|SWITCH)\s+(?:SUB)?PARTITION|SWITCH\b", body, re.IGNORECASE):
            yield Action("empty", "table", table, what=" ".join(body.upper().split()[:2]))
        elif _FINE.match(body):
            yield Action("constraint", "table", table)
        elif (modifies := re.match(r"MODIFY\s+(?:COLUMN\s+)?(.*)\Z", body, re.IGNORECASE | re.DOTALL)) is not None:
            yield from _modify(table, modifies[1], dialect)
        else:
            trees = _trees(f"ALTER TABLE {written} {body}", dialect)
            if not trees or type(trees[0]).__name__ != "Alter" or _has_unparsed_action(trees[0]):
                if (restates := _RESTATES.match(body)) is not None:
                    yield from _modify(table, restates[1], "mysql")
                    continue
                raise Opaque(f"`ALTER TABLE {table} {shorten(body)}` cannot be parsed")
            yield from _alter(trees[0], body, dialect)


def _modify(table: str, definition: str, dialect: str) -> Iterator[Action]:
    """Read the column in a MODIFY clause. Oracle lists only the changes, MySQL the complete definition."""
    name, _, specification = definition.partition(" ")
    keywords = f" {' '.join(specification.upper().split())} "
    trees = _trees(f"CREATE TABLE x ({definition})", dialect) if specification.strip() else []
    columns = _columns(trees[0]) if trees and type(trees[0]).__name__ == "Create" else ()
    if dialect != "oracle":
        if not columns:
            raise Opaque(f"`MODIFY {shorten(definition)}` cannot be parsed")
        yield Action("column", "table", table, normalize_name(name), columns=columns)
        return
    if columns and columns[0].type != Type():
        yield Action("type", "table", table, normalize_name(name), type=columns[0].type)
    if " NOT NULL " in keywords:
        yield Action("required", "table", table, normalize_name(name))
    elif " NULL " in keywords and " DEFAULT NULL " not in keywords:
        yield Action("optional", "table", table, normalize_name(name))
    if " DEFAULT " in keywords:
        yield Action("no default" if " DEFAULT NULL " in keywords else "default", "table", table, normalize_name(name))


def split_at_commas(text: str) -> list[str]:
    """Split a text at the commas outside parentheses and quotes."""
    parts, level, start = [], 0, 0
    for token in re.finditer(r"'(?:[^']|'')*'|\"[^\"]*\"|`[^`]*`|[(),]", text):
        level += {"(": 1, ")": -1}.get(token[0], 0)
        if token[0] == "," and level == 0:
            parts.append(text[start : token.start()])
            start = token.end()
    return [*parts, text[start:]]


def _program(match: re.Match[str], text: str, dialect: str = "") -> Action:
    kind = match["kind"].lower()
    if kind in {"trigger", "event"}:
        return Action("create", kind, normalize_name(match["name"]), what="trigger")
    try:
        does = tuple(_body(text[match.end() :], dialect))
        takes = any(action.verb in TAKES or action.verb == "call" for action in does)
    except Opaque:
        does = ()
        takes = _DANGER.search(re.sub(r"\bINTO\b|\bUPDATE\b", "", text[match.end() :], flags=re.IGNORECASE)) is not None
    effect = "takes" if takes else ""
    return Action(
        "create", _KINDS.get(kind.upper(), kind), normalize_name(match["name"]), what=effect, open=True, does=does
    )


_BEGIN = compile_lazily(r"\bBEGIN\b", re.IGNORECASE)
_STEERS = compile_lazily(
    r"\s*(?:(?:\w+\s*:\s*)?(?:BEGIN|LOOP|REPEAT|WHILE\b.*?\bDO)\b|(?:ELS(?:E\s*)?)?IF\b.*?\bTHEN\b|WHEN\b.*?\bTHEN\b|ELSE\b|END\b.*\Z)\s*",
    re.IGNORECASE | re.DOTALL,
)
_NO_EFFECT = compile_lazily(
    r"\s*(?:DECLARE|FETCH|OPEN|CLOSE|LEAVE|ITERATE|SIGNAL|RESIGNAL|SET|UNTIL|RETURN)\b", re.IGNORECASE
)
_ASKS = compile_lazily(r"\b(?:IF|CASE|WHILE|HANDLER)\b", re.IGNORECASE)


def _body(text: str, dialect: str) -> Iterator[Action]:
    """Return the actions of a MySQL stored program. Raises Opaque for other databases, without a BEGIN, and if
    a statement has an unknown effect."""
    begin = _BEGIN.search(text)
    if dialect != "mysql" or begin is None:
        raise Opaque("a stored program cannot be parsed")
    conditional = _ASKS.search(_TEXTS.sub("''", text)) is not None
    for statement in cut(text[begin.end() :], dialect).statements:
        command = statement.text
        while (steers := _STEERS.match(command)) is not None:
            command = command[steers.end() :]
        if command and _NO_EFFECT.match(command) is None:
            for action in read(command, dialect):
                yield replace(action, lenient=action.lenient or conditional)


def _name(tree: Any) -> str:
    """Return the name of the table or column that an expression contains."""
    while type(tree).__name__ in {"Schema", "Index"} or (
        type(tree).__name__ not in {"Table", "Column"} and tree.this and not isinstance(tree.this, str)
    ):
        tree = tree.this
    if type(tree).__name__ == "Table":
        return join_qualified_name([tree.catalog and "", tree.db, tree.name])
    return str(tree.name).lower()


def _temporary(tree: Any) -> bool:
    import sqlglot.expressions as known

    return any(bool(identifier.args.get("temporary")) for identifier in tree.find_all(known.Identifier)) or any(
        True for _ in tree.find_all(known.TemporaryProperty)
    )


def _columns(tree: Any) -> tuple[Column, ...]:
    import sqlglot.expressions as known

    schema = tree.this
    if not isinstance(schema, known.Schema):
        return ()
    columns = [_column(expression) for expression in schema.expressions if isinstance(expression, known.ColumnDef)]
    keys = _key(tree)
    for definition in schema.expressions:
        for constraint in [definition, *(definition.expressions if isinstance(definition, known.Constraint) else [])]:
            if isinstance(constraint, known.CheckColumnConstraint) and (name := _not_null_column(constraint.this)):
                keys.add(name)
    return tuple(replace(column, required=True) if column.name in keys else column for column in columns)


def _key(tree: Any) -> set[str]:
    """Return the columns of a table's primary key."""
    import sqlglot.expressions as known

    keys: set[str] = set()
    for definition in tree.this.expressions if isinstance(tree.this, known.Schema) else ():
        if isinstance(definition, known.ColumnDef) and definition.find(known.PrimaryKeyColumnConstraint):
            keys.add(definition.name.lower())
        for constraint in [definition, *(definition.expressions if isinstance(definition, known.Constraint) else [])]:
            if isinstance(constraint, known.PrimaryKey):
                keys |= {
                    str(item.this.name if item.this and not isinstance(item.this, str) else item.name).lower()
                    for item in constraint.expressions
                }
    return keys


def _not_null_column(condition: Any) -> str:
    """Return the column of `column IS NOT NULL`, "" for another condition."""
    import sqlglot.expressions as known

    while isinstance(condition, known.Paren):
        condition = condition.this
    test = condition.this if isinstance(condition, known.Not) else None
    if isinstance(test, known.Is) and isinstance(test.expression, known.Null) and isinstance(test.this, known.Column):
        return str(test.this.name).lower()
    return ""


def _column(tree: Any) -> Column:
    required, has_default, writable, computed = False, False, True, False
    for item in tree.args.get("constraints") or ():
        match type(item.kind).__name__:
            case "NotNullColumnConstraint":
                required = not item.kind.args.get("allow_null")
            case "PrimaryKeyColumnConstraint":
                required = True
            case "DefaultColumnConstraint":
                has_default = type(item.kind.this).__name__ != "Null"
            case "AutoIncrementColumnConstraint" | "GeneratedAsIdentityColumnConstraint":
                has_default = required = True
            case "ComputedColumnConstraint" | "GeneratedAsRowColumnConstraint":
                has_default, writable, computed = True, False, True
            case "CheckColumnConstraint":
                required = required or _not_null_column(item.kind.this) == tree.name.lower()
    name, kind = tree.name.lower(), _type(tree.args.get("kind"))
    return Column(name, kind, required=required, has_default=has_default, writable=writable, computed=computed)


def _type(tree: Any) -> Type:
    if tree is None:
        return Type()
    kind = tree.this if isinstance(tree.this, str) else getattr(tree.this, "value", str(tree.this))
    if kind in {"USERDEFINED", "USER-DEFINED"}:
        return type_by_name(str(tree.args.get("kind") or ""))
    values = tuple(expression.name for expression in tree.expressions if expression.is_string)
    sizes = tuple(int(size.name) for size in tree.expressions if not size.is_string and size.name.isdecimal())
    low = str(kind).lower()
    return type_by_name(
        "enum" if values else f"{low[1:]} unsigned" if re.match(r"u(?:tiny|small|medium|big)?int\b", low) else low,
        sizes,
        values,
    )


def _create(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    kind = str(tree.kind or "").upper()
    kind = _KINDS.get(kind, kind.lower())
    lenient, replaces = bool(tree.args.get("exists")), bool(tree.args.get("replace"))
    if kind == "index":
        table = tree.this.args.get("table")
        yield Action("constraint", "index", _name(table) if table else "", to=tree.this.name.lower())
        return
    query = tree.expression
    name = _name(tree.this)
    temporary = "temporary" if _temporary(tree.this) or _temporary_property(tree) else ""
    if kind not in {"table", "view"}:
        yield Action("create", kind, name, lenient=lenient, replace=replaces)
        return
    columns = _columns(tree)
    if dialect == "sqlite":  # gives a number to a row that comes without
        keys = _key(tree)
        columns = tuple(
            replace(column, has_default=True) if column.name in keys and column.type.name == "int" else column
            for column in columns
        )
    action = Action("create", kind, name, columns=columns, lenient=lenient, replace=replaces, what=temporary)
    like = [
        item
        for item in (tree.args.get("properties") or ()) and tree.args["properties"].expressions
        if type(item).__name__ == "LikeProperty"
    ]
    if like:
        action = replace(action, to=_name(like[0].this), open=True)
    if query is not None:
        action = _add_query_columns(action, query)
    yield action


def _temporary_property(tree: Any) -> bool:
    properties = tree.args.get("properties")
    return properties is not None and any(
        type(expression).__name__ == "TemporaryProperty" for expression in properties.expressions
    )


def _add_query_columns(action: Action, query: Any) -> Action:
    """Add the columns and tables of a query to the action that creates a view or table from it."""
    import sqlglot.expressions as known

    names = [column.alias_or_name.lower() for column in getattr(query, "selects", [])]
    star = not names or any(name in {"*", ""} for name in names)
    tables = [_name(table) for table in query.find_all(known.Table)]
    reads = frozenset(
        [
            *tables,
            *(
                ("*" if isinstance(reference, known.Star) else reference.name.lower())
                for reference in query.find_all(known.Column, known.Star)
            ),
        ]
    )
    simple = (
        isinstance(query, known.Select)
        and len(tables) == 1
        and not query.args.get("group")
        and not query.args.get("distinct")
    )
    columns = action.columns or tuple(Column(name) for name in names if name not in {"*", ""})
    return replace(
        action,
        columns=columns,
        open=star and not action.columns,
        reads=reads,
        of=tables[0] if simple else "",
        some=not _keeps_valid_rows(query.args.get("where")),
    )


def _has_unparsed_action(tree: Any) -> bool:
    return any(type(action).__name__ == "Command" for action in tree.args.get("actions") or ())


def _alter(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    kind = _KINDS.get(str(tree.args.get("kind") or "").upper(), str(tree.args.get("kind") or "").lower())
    if kind == "view":
        for query in tree.args.get("actions") or ():
            yield _add_query_columns(Action("create", "view", _name(tree.this), replace=True), query)
        return
    if kind != "table":
        return
    table = _name(tree.this)
    if _has_unparsed_action(tree):
        match = _ALTER.match(text)
        if match is None:
            raise Opaque(f"`{shorten(text)}` cannot be parsed")
        yield from _read_alter_table(table, match[1], match["rest"], dialect, 1)
        return
    for action in tree.args.get("actions") or ():
        for change in _action(table, action, dialect):
            yield replace(change, lenient=change.lenient or bool(tree.args.get("exists")))


def _action(table: str, tree: Any, dialect: str) -> Iterator[Action]:
    match type(tree).__name__:
        case "ColumnDef":
            column = _column(tree)
            yield Action(
                "add column", "table", table, column.name, columns=(column,), lenient=bool(tree.args.get("exists"))
            )
        case "Schema":
            for expression in tree.expressions:
                yield from _action(table, expression, dialect)
        case "ModifyColumn":
            column = _column(tree.this)
            old = tree.args.get("rename_from")
            if old is not None and old.name.lower() != column.name:
                yield Action("rename column", "table", table, old.name.lower(), column.name)
            yield Action("column", "table", table, column.name, columns=(column,))
        case "AlterColumn":
            yield from _alter_column(table, tree, dialect)
        case "Drop":
            if str(tree.args.get("kind") or "").upper() == "COLUMN":
                for expression in tree.args.get("tables") or [tree.this]:
                    yield Action(
                        "drop column", "table", table, expression.name.lower(), lenient=bool(tree.args.get("exists"))
                    )
            else:
                for expression in tree.args.get("tables") or [tree.this]:
                    yield Action("drop", "constraint", table, to=expression.name.lower() if expression else "")
        case "AlterRename":
            yield Action("rename", "table", table, to=_name(tree.this))
        case "RenameColumn":
            yield Action("rename column", "table", table, tree.this.name.lower(), tree.args["to"].name.lower())
        case "AddConstraint":
            yield from _constraint(table, tree)
        case "DropPartition":
            yield Action("empty", "table", table, what="DROP PARTITION")
        case name if name in {"Select", "Command"}:
            raise Opaque(f"`ALTER TABLE {table}` cannot be parsed")
        case _:
            yield Action("constraint", "table", table)


def _constraint(table: str, tree: Any) -> Iterator[Action]:
    import sqlglot.expressions as known

    for expression in tree.expressions:
        name = expression.name.lower() if isinstance(expression, known.Constraint) else ""
        parts = expression.expressions if isinstance(expression, known.Constraint) else [expression]
        not_null_columns = [
            column
            for constraint in parts
            if isinstance(constraint, known.CheckColumnConstraint) and (column := _not_null_column(constraint.this))
        ]
        for column in not_null_columns:
            yield Action("required", "table", table, column, what=f"CHECK {name}")
        if not not_null_columns:
            yield Action("constraint", "table", table, to=name)


def _alter_column(table: str, tree: Any, dialect: str) -> Iterator[Action]:
    name, args = tree.this.name.lower(), tree.args
    if args.get("dtype") is not None:
        kind = _type(args["dtype"])
        if dialect == "tsql":  # says type and nullability anew; NULL is the default
            yield Action("type", "table", table, name, type=kind)
            yield Action("required" if args.get("allow_null") is False else "optional", "table", table, name)
        else:
            yield Action("type", "table", table, name, type=kind)
    elif args.get("default") is not None:
        yield Action("default", "table", table, name)
    elif args.get("allow_null") is not None:
        yield Action("optional" if args.get("drop") or args["allow_null"] else "required", "table", table, name)
    elif args.get("drop"):
        yield Action("no default", "table", table, name)
    else:
        yield Action("constraint", "table", table)


def _drop(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    kind = str(tree.args.get("kind") or "").upper()
    kind = _KINDS.get(kind, kind.lower())
    if kind not in _ASKED_FOR or tree.args.get("temporary"):
        return
    for target in tree.args.get("tables") or [tree.this]:
        if not _temporary(target):
            name = _name(target)
            yield Action(
                "drop",
                kind,
                name,
                lenient=bool(tree.args.get("exists")),
                cascade=bool(tree.args.get("cascade")) and dialect != "mysql",
            )


def _truncate(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    for expression in tree.expressions:
        if not _temporary(expression):
            yield Action("empty", "table", _name(expression), what="TRUNCATE")


def _always(condition: Any) -> bool:
    """Return whether a condition is missing or, as written, true for every row, such as `1 = 1`."""
    import sqlglot.expressions as known

    if condition is None:
        return True
    if isinstance(condition, known.Where | known.Paren):
        return _always(condition.this)
    if isinstance(condition, known.Or):
        return _always(condition.left) or _always(condition.right)
    if isinstance(condition, known.And):
        return _always(condition.left) and _always(condition.right)
    if isinstance(condition, known.EQ):
        return bool(condition.left == condition.right)
    return isinstance(condition, known.Boolean | known.Literal) and str(condition.this).lower() in {"true", "1"}


def _rows(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    """Return the actions of a statement that reads or writes rows, including its nested statements."""
    import sqlglot.expressions as known

    for node in tree.walk():
        if isinstance(node, known.Delete):
            if (
                _always(node.args.get("where"))
                and not node.args.get("using")
                and not node.args.get("tables")
                and not node.args.get("limit")
            ) and not _temporary(node.this):
                yield Action("empty", "table", _name(node.this), what="DELETE")
        elif isinstance(node, known.Insert):
            yield from _read_copy(node)
        elif isinstance(node, known.Update) and node.this is not None:
            joined = bool(node.this.args.get("joins")) or node.args.get("from_") is not None
            for item in node.expressions:
                if isinstance(item, known.EQ) and isinstance(item.this, known.Column):
                    fixed = isinstance(item.expression, known.Literal | known.Null | known.Boolean)
                    if not fixed:
                        reads = frozenset(column.name.lower() for column in item.expression.find_all(known.Column))
                        yield Action("fill", "table", _name(node.this), item.this.name.lower(), reads=reads)
                    elif _always(node.args.get("where")) and not joined:
                        yield Action("overwrite", "table", _name(node.this), item.this.name.lower())
        elif isinstance(node, known.Anonymous):
            yield Action("call", "function", str(node.name).lower())
        elif isinstance(node, known.Into) and node.this is not None and isinstance(node.this, known.Table):
            temporary = "temporary" if _temporary(node.this) else ""
            action = Action("create", "table", _name(node.this), what=temporary)
            query = tree.copy()
            query.set("into", None)
            yield _add_query_columns(action, query)


def _read_copy(tree: Any) -> Iterator[Action]:
    import sqlglot.expressions as known

    query = tree.expression
    if not isinstance(query, known.Select):
        return
    condition = query.args.get("where")
    if (
        condition is None or _always(condition) or condition.find(known.Column)
    ):  # leaving out some rows is as harmless as a DELETE of these
        for table in query.find_all(known.Table):
            yield Action("copy", "table", _name(tree.this), to=_name(table), some=not _keeps_valid_rows(condition))


def _keeps_valid_rows(condition: Any) -> bool:
    """Return whether a condition excludes no rows, or only rows that constraints would reject: rows with missing
    values, invalid references or duplicates."""
    import sqlglot.expressions as known

    if isinstance(condition, known.Where | known.Paren):
        return _keeps_valid_rows(condition.this)
    if isinstance(condition, known.And | known.Or):
        return _keeps_valid_rows(condition.left) and _keeps_valid_rows(condition.right)
    test = condition.this if isinstance(condition, known.Not) else condition
    asks = isinstance(test, known.Exists) or (isinstance(test, known.In) and test.args.get("query") is not None)
    if isinstance(condition, known.EQ) and isinstance(condition.left, known.Column):
        asks = isinstance(condition.right, known.Column)  # by which another table is joined
    return _always(condition) or asks or bool(_not_null_column(condition))


def _execute(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    import sqlglot.expressions as known

    target = tree.this
    arguments = [
        expression.name for expression in tree.expressions if isinstance(expression, known.Literal | known.National)
    ]
    name = _name(target) if isinstance(target, known.Table) else ""
    bare = name.rpartition(".")[2]
    if bare == "sp_rename" and len(arguments) >= 2:
        kind = arguments[2].upper() if len(arguments) > 2 else "OBJECT"
        old_name = normalize_name(arguments[0])
        if kind == "COLUMN":
            yield Action(
                "rename column",
                "table",
                old_name.rpartition(".")[0],
                old_name.rpartition(".")[2],
                normalize_name(arguments[1]),
            )
        elif kind == "OBJECT":
            yield Action("rename", "table", old_name, to=join_qualified_name([*old_name.split(".")[:-1], arguments[1]]))
    elif bare == "sp_executesql" and arguments:
        yield from _read(arguments[0], dialect, 1)
    elif bare in _TSQL_SAFE - {"sp_executesql"}:
        return
    elif (
        isinstance(target, known.Subquery) and isinstance(target.this, known.Table) and not target.find(known.Parameter)
    ):
        yield from _read(target.this.name, dialect, 1)
    elif bare and not target.find(known.Parameter):
        yield Action("call", "procedure", name)
    else:
        raise Opaque(f"the effect of `{shorten(text)}` is unknown")


_READERS = {
    "Create": _create,
    "Alter": _alter,
    "Drop": _drop,
    "TruncateTable": _truncate,
    "Delete": _rows,
    "Update": _rows,
    "Insert": _rows,
    "Select": _rows,
    "Union": _rows,
    "Merge": _rows,
    "Execute": _execute,
    "ExecuteSql": _execute,
}
