"""Translate a SQL statement of MySQL, MariaDB, SQLite, SQL Server, Oracle or ClickHouse into actions.

PostgreSQL has its own parser, and uses only `harmless_actions` from this module.

An *action* (`Action`) is one effect of a statement on the schema or on its rows, in a form that is the same for all
databases. Later steps use the actions to find destructive migrations. A *dialect* is sqlglot's name for the SQL of a
database, such as `mysql` or `tsql` (SQL Server).

    read("ALTER TABLE users DROP COLUMN mail", "mysql") == [Action("drop column", "table", "users", "mail")]

`read` uses the first of these steps that applies:

1. A stored program, such as a procedure, gives one action, which records whether a call of it is destructive.
2. A statement without keywords that can change something gives no actions, and neither does `SELECT … INTO @variable`.
3. sqlglot parses the statement. `tree_actions` and `alter_table` translate most types of syntax trees.
4. If sqlglot does not support the statement, regular expressions recognize it.

If the effect is still unknown, `Opaque` is raised, so that the statement does not count as harmless. An action is
`lenient` if it may not take place, for example in the branch of an `IF`.
"""

__lazy_modules__ = ["sqlglot.expressions"]  # slow to import, and not needed for PostgreSQL

import re
from collections.abc import Iterator
from typing import Any

import sqlglot.expressions as exp
from msgspec.structs import replace

from auditor.analysis.migrations.actions import TAKES, Action, Opaque, join_qualified_name, normalize_name
from auditor.analysis.migrations.sql import alter_table, tree_actions
from auditor.analysis.migrations.sql.outlines import outline_statement
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.sql.trees import KINDS, QUALIFIED_NAME, node_type, parse, read_name
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "dialects.yaml")
_HARMLESS_NODE_TYPES = _LISTS.words("harmless_statements")
_HARMLESS_FIRST_KEYWORDS = _LISTS.words("harmless_keywords")
_HARMLESS_PROCEDURES = frozenset({"sp_addextendedproperty", "sp_updateextendedproperty", "sp_refreshview"})
"""Built-in procedures of SQL Server that change neither columns nor rows."""

_MAX_DEPTH = 8
"""How deeply statements can be nested in branches. The string that `EXEC` runs starts again at depth 1."""
_REWRITE_DEPTH = 4
"""From this depth on, statements are not rewritten. A rewritten statement gets this depth, which prevents a loop."""

# Keywords that decide whether a statement must be parsed.
_STRING_LITERAL = re.compile(r"'(?:[^'\\]|''|\\.)*'")
_DESTRUCTIVE_KEYWORD = re.compile(
    r"\b(?:DROP|ALTER|TRUNCATE|DELETE|RENAME|EXECUTE|EXEC|CALL|SP_RENAME|UPDATE|INTO)\b", re.IGNORECASE
)
_ALWAYS_PARSED = re.compile(r"\s*(?:CREATE|IF|SELECT)\b", re.IGNORECASE)
"""Matches statements that can have actions without a destructive keyword. A query can call a function, for example."""
_SELECT_INTO_VARIABLE = re.compile(r"\s*SELECT\b[^;]*\bINTO\s+[@:]", re.IGNORECASE)

# Statements that are harmless in every database.
_CREATE_INDEX = re.compile(
    r"\s*CREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:UNIQUE|FULLTEXT|SPATIAL|BITMAP|(?:NON)?CLUSTERED|COLUMNSTORE"
    rf"|FILTERED)\s+)*INDEX\b.*?\bON\s+({QUALIFIED_NAME})",
    re.IGNORECASE | re.DOTALL,
)
_HARMLESS_DROP = re.compile(
    r"\s*DROP\s+(?:INDEX|TRIGGER|EVENT|STATISTICS|PUBLICATION|RULE|POLICY)\b[^;\n]*;?\s*\Z", re.IGNORECASE
)
_CREATE_OTHER_OBJECT = re.compile(
    r"\s*CREATE\s+(?:OR\s+REPLACE\s+)?(?:PUBLIC\s+)?(USER|ROLE|LOGIN|EXTENSION|SEQUENCE|SYNONYM|TYPE"
    rf"|TABLESPACE|DATABASE|SCHEMA|STATISTICS|DOMAIN)\s+(?:BODY\s+)?(?:IF\s+NOT\s+EXISTS\s+)?({QUALIFIED_NAME})",
    re.IGNORECASE,
)
_DESTRUCTIVE_NEXT_LINE = re.compile(r"\n\s*(?:DROP|ALTER|TRUNCATE|DELETE|EXEC)\b", re.IGNORECASE)
"""Matches a further statement that follows without a semicolon."""

# Statements that sqlglot does not support.
_CREATE_VIRTUAL_TABLE = re.compile(
    rf"\s*CREATE\s+VIRTUAL\s+TABLE\s+(?P<exists>IF\s+NOT\s+EXISTS\s+)?(?P<name>{QUALIFIED_NAME})\s+USING\b",
    re.IGNORECASE,
)
_MISSING_COMMA = re.compile(
    r"(?<![,(\s])(?=\s+(?:CONSTRAINT\s+\S+\s+)?(?:FOREIGN\s+KEY|UNIQUE|PRIMARY\s+KEY|CHECK)\s*\()", re.IGNORECASE
)
"""Matches the position before a table constraint that does not follow a comma."""
_EXECUTE_STRING = re.compile(
    r"\s*EXEC(?:UTE)?\s*(?:IMMEDIATE\s*|\(\s*)N?'((?:[^']|'')*)'\s*\)?\s*;?\s*\Z", re.IGNORECASE
)
_RENAME_TABLES = re.compile(r"\s*RENAME\s+(?:TABLE\s+|TABLES\s+)?(.*)\Z", re.IGNORECASE | re.DOTALL)
_CALL_PROCEDURE = re.compile(rf"\s*(?:CALL|EXEC|EXECUTE)\s+({QUALIFIED_NAME})", re.IGNORECASE)
_CONTROL_FLOW = re.compile(
    r"\s*(?:(?:BEGIN|DECLARE)\s+(?!TRAN|WORK|TRY\b)|(?:ELSE|LOOP|THEN|EXCEPTION)\b|WHEN\b.*?\bTHEN\b"
    r"|(?:ELS(?:E\s*)?)?IF\b.*?\bTHEN\b|END\b(?:\s+(?:IF|LOOP))?)\s*",
    re.IGNORECASE | re.DOTALL,
)
"""Matches the keywords before the statement in a block or branch, such as `IF ... THEN`."""

# Stored programs.
_CREATE_PROGRAM = re.compile(
    r"\s*CREATE\s+(?:OR\s+(?:REPLACE|ALTER)\s+)?(?:DEFINER\s*=\s*\S+\s+)?(?:(?:NON)?EDITIONABLE\s+)?"
    r"(?P<kind>FUNCTION|PROCEDURE|PROC|TRIGGER|PACKAGE|EVENT)\s+"
    rf"(?:BODY\s+)?(?:IF\s+NOT\s+EXISTS\s+)?(?P<name>{QUALIFIED_NAME})",
    re.IGNORECASE,
)
_BEGIN = re.compile(r"\bBEGIN\b", re.IGNORECASE)
_CONDITION_KEYWORD = re.compile(r"\b(?:IF|CASE|WHILE|HANDLER)\b", re.IGNORECASE)
_MYSQL_CONTROL_FLOW = re.compile(
    r"\s*(?:(?:\w+\s*:\s*)?(?:BEGIN|LOOP|REPEAT|WHILE\b.*?\bDO)\b|(?:ELS(?:E\s*)?)?IF\b.*?\bTHEN\b|WHEN\b.*?\bTHEN\b|ELSE\b|END\b.*\Z)\s*",
    re.IGNORECASE | re.DOTALL,
)
"""Like `_CONTROL_FLOW`, for the body of a MySQL program, which can also have labels and loops."""
_MYSQL_NO_EFFECT = re.compile(
    r"\s*(?:DECLARE|FETCH|OPEN|CLOSE|LEAVE|ITERATE|SIGNAL|RESIGNAL|SET|UNTIL|RETURN)\b", re.IGNORECASE
)
"""Matches statements for variables, cursors, errors and jumps."""


def read(text: str, dialect: str) -> list[Action]:
    """Return the actions of a statement. Raises Opaque if its effect is unknown."""
    if program := _CREATE_PROGRAM.match(text):
        return [_read_program(program, text, dialect)]
    if _SELECT_INTO_VARIABLE.match(text):
        return []
    if _has_destructive_keyword(text) or _ALWAYS_PARSED.match(text):
        return list(_read_statement(text, dialect, depth=0))
    _require_harmless_first_keyword(text)
    return []


def harmless_actions(text: str) -> list[Action] | None:
    """Return the actions of a CREATE or DROP statement that is harmless in every database, None for another
    statement. This needs neither a parser nor the dialect."""
    if program := _CREATE_PROGRAM.match(text):
        return [_read_program(program, text)]
    if index := _CREATE_INDEX.match(text):
        return [Action("constraint", "index", normalize_name(index[1]))]
    if _HARMLESS_DROP.match(text):
        return []
    created = _CREATE_OTHER_OBJECT.match(text)
    if created and not _DESTRUCTIVE_NEXT_LINE.search(_empty_strings(text)):
        kind, name = created.groups()
        return [Action("create", kind.lower(), normalize_name(name))]
    return None


def _has_destructive_keyword(text: str) -> bool:
    return _DESTRUCTIVE_KEYWORD.search(_empty_strings(text)) is not None


def _empty_strings(text: str) -> str:
    """Remove the content of string literals, so that their words do not count as keywords."""
    return _STRING_LITERAL.sub("''", text)


def _require_harmless_first_keyword(text: str) -> None:
    """Raise Opaque unless a statement is empty or starts with a harmless keyword, such as GRANT."""
    if first_word := re.match(r"\s*\(*\s*([A-Za-z_]+)", text):
        is_harmless = first_word[1].upper() in _HARMLESS_FIRST_KEYWORDS
    else:
        is_harmless = not text.strip(" ;()\n\t/")
    if not is_harmless:
        raise Opaque(f"`{outline_statement(text)}` is not a known statement")


def _read_statement(text: str, dialect: str, depth: int) -> Iterator[Action]:
    """Yield the actions of a statement, with sqlglot if possible. `depth` counts the statements around it."""
    if depth > _MAX_DEPTH:
        raise Opaque("it is nested too deeply")
    if dialect == "sqlite" and (virtual_table := _CREATE_VIRTUAL_TABLE.match(text)):
        name = normalize_name(virtual_table["name"])
        yield Action("create", "table", name, open=True, lenient=virtual_table["exists"] is not None)
        return
    trees = parse(text, dialect)
    if not trees and dialect == "sqlite":  # SQLite needs no comma between the constraints of a table
        trees = parse(_MISSING_COMMA.sub(",", text), dialect)
    is_unsupported = not trees or node_type(trees[0]) == "Command"
    if is_unsupported and (actions := harmless_actions(text)) is not None:
        yield from actions
    elif not trees:
        yield from _read_unsupported(text, dialect, depth)
    else:
        for tree in trees:
            yield from _read_tree(tree, text, dialect, depth)


def _read_tree(tree: Any, text: str, dialect: str, depth: int) -> Iterator[Action]:
    """Yield the actions of a syntax tree. `text` is the SQL that it was parsed from."""
    match node_type(tree):
        case "Command":
            yield from _read_unsupported(_restore_command(tree), dialect, depth)
        case "IfBlock" | "Block" | "WhileBlock":
            children = [*tree.expressions, tree.args.get("true"), tree.args.get("false"), tree.args.get("body")]
            for child in filter(None, children):
                for action in _read_tree(child, text, dialect, depth):
                    yield replace(action, lenient=True)
        case "Create":
            yield tree_actions.read_create(tree, dialect)
        case "Alter":
            yield from alter_table.read_tree(tree, text, dialect)
        case "Drop":
            yield from tree_actions.read_drop(tree, dialect)
        case "TruncateTable":
            yield from tree_actions.read_truncate(tree)
        case "Delete" | "Update" | "Insert" | "Select" | "Union" | "Merge":
            yield from tree_actions.read_row_statement(tree)
        case "Execute" | "ExecuteSql":
            yield from _read_execute(tree, text, dialect)
        case other_type if other_type not in _HARMLESS_NODE_TYPES:
            raise Opaque(f"`{outline_statement(text)}` is not a known statement")


def _restore_command(command: Any) -> str:
    """Return the SQL of a `Command` node, in which sqlglot keeps the first keyword and the unparsed rest."""
    rest = command.expression or ""
    return f"{command.this} {rest if isinstance(rest, str) else rest.name}".strip()


def _read_execute(tree: Any, text: str, dialect: str) -> Iterator[Action]:
    """Yield the actions of SQL Server's `EXEC`, which calls a procedure or runs the SQL in a string."""
    target = tree.this
    arguments = [argument.name for argument in tree.expressions if isinstance(argument, exp.Literal | exp.National)]
    qualified_name = read_name(target) if isinstance(target, exp.Table) else ""
    procedure = qualified_name.rpartition(".")[2]
    # sqlglot parses the string in `EXEC('DROP TABLE users')` as the name of a table in a subquery.
    is_in_parentheses = isinstance(target, exp.Subquery) and isinstance(target.this, exp.Table)
    if procedure == "sp_rename" and len(arguments) >= 2:
        yield from _read_sp_rename(arguments)
    elif procedure == "sp_executesql" and arguments:
        yield from _read_statement(arguments[0], dialect, depth=1)
    elif procedure in _HARMLESS_PROCEDURES:
        return
    elif is_in_parentheses and not target.find(exp.Parameter):
        yield from _read_statement(target.this.name, dialect, depth=1)
    elif procedure and not target.find(exp.Parameter):
        yield Action("call", "procedure", qualified_name)
    else:
        raise Opaque(f"the effect of `{outline_statement(text)}` is unknown")


def _read_sp_rename(arguments: list[str]) -> Iterator[Action]:
    """Yield the action of `sp_rename OLD, NEW[, TYPE]`. Other types than columns and objects have no action."""
    old_name, new_name = normalize_name(arguments[0]), arguments[1]
    renamed_type = arguments[2].upper() if len(arguments) > 2 else "OBJECT"
    if renamed_type == "COLUMN":
        table, _, column = old_name.rpartition(".")
        yield Action("rename column", "table", table, column, to=normalize_name(new_name))
    elif renamed_type == "OBJECT":
        schema_parts = old_name.split(".")[:-1]
        yield Action("rename", "table", old_name, to=join_qualified_name([*schema_parts, new_name]))


def _read_unsupported(text: str, dialect: str, depth: int) -> Iterator[Action]:
    """Yield the actions of a statement that sqlglot does not support."""
    may_rewrite = depth < _REWRITE_DEPTH
    if may_rewrite:
        text = re.sub(r"\s+END\s*;?\s*\Z", "", text, flags=re.IGNORECASE)  # the end of the enclosing block
    if may_rewrite and re.match(r"\s*REPLACE\s+INTO\b", text, re.IGNORECASE):
        as_insert = re.sub(r"REPLACE", "INSERT", text, count=1, flags=re.IGNORECASE)
        yield from _read_statement(as_insert, dialect, _REWRITE_DEPTH)
    elif execute := _EXECUTE_STRING.match(text):
        unescaped = execute[1].replace("''", "'")
        yield from _read_statement(unescaped, dialect, depth + 1)
    elif rename := _RENAME_TABLES.match(text):
        yield from map(_read_renaming, rename[1].split(","))
    elif call := _CALL_PROCEDURE.match(text):
        yield Action("call", "procedure", normalize_name(call[1]))
    elif alter := alter_table.STATEMENT.match(text):
        table = alter_table.Table(name=normalize_name(alter[1]), written_name=alter[1])
        yield from alter_table.read_clauses(table, alter["rest"], dialect, may_rewrite=may_rewrite)
    elif (control_flow := _CONTROL_FLOW.match(text)) and control_flow[0].strip():
        inner_statement = text[control_flow.end() :]
        if inner_statement.strip(" ;\n"):
            for action in _read_statement(inner_statement, dialect, depth + 1):
                yield replace(action, lenient=True)
    elif _has_destructive_keyword(text):
        raise Opaque(f"`{outline_statement(text)}` cannot be parsed")
    else:
        _require_harmless_first_keyword(text)


def _read_renaming(renaming: str) -> Action:
    """Return the action for one `OLD TO NEW` in a RENAME TABLE."""
    separator = "\0"
    old_name, _, new_name = re.sub(r"\s+TO\s+", separator, renaming, flags=re.IGNORECASE).partition(separator)
    return Action("rename", "table", normalize_name(old_name), to=normalize_name(new_name))


def _read_program(header: re.Match[str], text: str, dialect: str = "") -> Action:
    """Return the action that creates a stored program.

    Its `what` is `takes` if a call may drop, rename, empty or overwrite something. `does` has the actions of the body.
    """
    kind, name = header["kind"].lower(), normalize_name(header["name"])
    if kind in {"trigger", "event"}:
        return Action("create", kind, name, what="trigger")
    definition = text[header.end() :]
    try:
        body_actions = tuple(_read_program_body(definition, dialect))
        is_destructive = any(action.verb in TAKES or action.verb == "call" for action in body_actions)
    except Opaque:  # decide by keywords instead, of which INTO and UPDATE do not count here
        body_actions = ()
        remaining_text = re.sub(r"\bINTO\b|\bUPDATE\b", "", definition, flags=re.IGNORECASE)
        is_destructive = _DESTRUCTIVE_KEYWORD.search(remaining_text) is not None
    effect = "takes" if is_destructive else ""
    return Action("create", KINDS.get(kind.upper(), kind), name, what=effect, open=True, does=body_actions)


def _read_program_body(definition: str, dialect: str) -> Iterator[Action]:
    """Yield the actions of a MySQL stored program. Raises Opaque for other databases, without a BEGIN, and if
    a statement has an unknown effect."""
    begin = _BEGIN.search(definition)
    if dialect != "mysql" or begin is None:
        raise Opaque("a stored program cannot be parsed")
    # Branches are not tracked, so one condition anywhere makes all actions lenient.
    has_conditions = _CONDITION_KEYWORD.search(_empty_strings(definition)) is not None
    for statement in cut(definition[begin.end() :], dialect).statements:
        command = statement.text
        while control_flow := _MYSQL_CONTROL_FLOW.match(command):
            command = command[control_flow.end() :]
        if command and not _MYSQL_NO_EFFECT.match(command):
            for action in read(command, dialect):
                yield replace(action, lenient=action.lenient or has_conditions)
