"""Read SQL statements with PostgreSQL's own parser."""

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from msgspec.structs import replace

from auditor.analysis.migrations.actions import (
    MADE_UP,
    TAKES,
    Action,
    Column,
    Opaque,
    Type,
    Verb,
    is_made_up,
    join_qualified_name,
    normalize_name,
)
from auditor.analysis.migrations.datatypes import type_by_name
from auditor.analysis.migrations.sql.outlines import KEYWORDS, outline_statement
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "postgres.yaml")

Tree = dict[str, Any]

_SERIAL = frozenset({"serial", "bigserial", "smallserial", "serial2", "serial4", "serial8"})
_DROPS = {
    "OBJECT_TABLE": "table",
    "OBJECT_FOREIGN_TABLE": "table",
    "OBJECT_VIEW": "view",
    "OBJECT_MATVIEW": "view",
    "OBJECT_TYPE": "type",
    "OBJECT_DOMAIN": "domain",
    "OBJECT_SEQUENCE": "sequence",
    "OBJECT_FUNCTION": "function",
    "OBJECT_PROCEDURE": "procedure",
    "OBJECT_ROUTINE": "routine",
    "OBJECT_AGGREGATE": "aggregate",
    "OBJECT_SCHEMA": "schema",
    "OBJECT_EXTENSION": "extension",
    "OBJECT_LANGUAGE": "language",
}
"""Kinds of objects that code references by name. It does not reference indexes, triggers and policies."""
_BY_TEXT = frozenset({"dblink_exec", "query_to_xml", "exec_sql", "execute_sql", "run_sql", "drop_chunks"}) | frozenset(
    {"dropgeometrycolumn", "dropgeometrytable"}
)
"""Functions that run a text argument as SQL, or drop the object that an argument names."""
_IDENTIFIER = r'(?:"[^"]+"|\w+)'
_NOT_NULL = re.compile(
    rf"(?i)\b(ADD\s+(?:CONSTRAINT\s+{_IDENTIFIER}\s+)?)NOT\s+NULL\s+({_IDENTIFIER})(?:\s+NO\s+INHERIT)?(\s+NOT\s+VALID)?"
)
_SHARE_LOCK = 5
"""The weakest mode of `LOCK TABLE` that blocks writes."""


def _replace_not_null(text: str) -> str:
    """Replace `ADD NOT NULL column` of PostgreSQL 18, which the parser rejects, by a command with the same effect."""
    return _NOT_NULL.sub(
        lambda match: (
            f"{match[1]}CHECK ({match[2]} IS NOT NULL) NOT VALID" if match[3] else f"ALTER {match[2]} SET NOT NULL"
        ),
        text,
    )


def is_valid(text: str) -> bool:
    """Return whether a text is valid SQL for PostgreSQL. False if its parser is not installed."""
    try:
        import pgparse
    except ImportError:
        return False
    try:
        return "\0" not in text and bool(pgparse.fingerprint(_replace_not_null(text)))
    except pgparse.PGQueryError:
        return False


def _describe_error(message: str) -> str:
    """Return a message of the parser. It keeps the token that it quotes only if this is a keyword or punctuation."""
    problem, _, token = message.partition(" at or near ")
    is_known = token.strip('"').lower() in KEYWORDS or re.fullmatch(r'"[^\w\s]{1,2}"', token)
    return message if is_known else problem


def read(text: str) -> list[Action]:
    """Return the actions of a statement. Raises Opaque if its effect cannot be determined."""
    try:
        import pgparse
    except ImportError:
        raise Opaque("the PostgreSQL parser (pgparse) is not available for this platform") from None
    if "\0" in text:  # the parser would stop there
        raise Opaque("it contains an invalid character")
    try:
        statements = pgparse.parse(_replace_not_null(text))
    except pgparse.PGQueryError as error:
        raise Opaque(f"`{outline_statement(text)}`: {_describe_error(error.message)}") from None
    except ValueError:
        raise Opaque("it is nested too deeply, or contains invalid characters") from None
    return [
        action
        for statement in statements
        for kind, tree in statement["stmt"].items()
        for action in _statement(kind, tree)
    ]


def _statement(kind: str, tree: Tree) -> Iterator[Action]:
    if kind == "ExecuteStmt":
        raise Opaque("the effect of `EXECUTE` is unknown")
    if kind in {"InsertStmt", "UpdateStmt", "DeleteStmt"}:
        yield from _row(kind, tree)
        yield from _query(tree)
    elif kind in _NAMED_OBJECTS:
        yield from _create_named(*_NAMED_OBJECTS[kind], tree)
    elif kind in _READERS:
        yield from _READERS[kind](tree)


def _name(tree: Tree) -> str:
    """Return the qualified name of a RangeVar."""
    return join_qualified_name([tree.get("schemaname", ""), tree["relname"]])


def _temporary(relation: Tree) -> str:
    return "temporary" if relation.get("relpersistence") == "t" or relation.get("schemaname") == "pg_temp" else ""


def _words(items: list[Tree]) -> str:
    return join_qualified_name([item["String"]["sval"] for item in items])


def _create(tree: Tree) -> Iterator[Action]:
    relation = tree["relation"]
    columns: list[Column] = []
    required_names: set[str] = set()
    source = ""
    for item in tree.get("tableElts", ()):
        if "ColumnDef" in item:
            columns.append(_column(item["ColumnDef"]))
        elif "TableLikeClause" in item:
            source = _name(item["TableLikeClause"]["relation"])
        elif "Constraint" in item:
            required_names |= _required_columns(item["Constraint"])
    for parent in tree.get("inhRelations", ()):
        source = _name(parent["RangeVar"])
    columns = [replace(column, required=True) if column.name in required_names else column for column in columns]
    yield Action(
        "create",
        "table",
        _name(relation),
        columns=tuple(columns),
        open=bool(source),
        reads=frozenset({source} - {""}),
        to=source,
        lenient=bool(tree.get("if_not_exists")),
        what=_temporary(relation),
    )
    if "partspec" in tree:
        keys = frozenset(item["PartitionElem"].get("name", "").lower() for item in tree["partspec"]["partParams"])
        yield Action("constraint", "partition key", _name(relation), reads=keys - {""})
    for kind, node in _nodes(tree.get("tableElts", [])):
        if kind == "Constraint" and node["contype"] == "CONSTR_CHECK":
            yield _check(_name(relation), node)
    for item in tree.get("tableElts", ()):
        yield from _list_keys(_name(relation), item)


def _list_keys(table: str, definition: Tree) -> Iterator[Action]:
    """Yield the primary and unique keys in the definition of a column or constraint. Each key has an index."""
    column = definition.get("ColumnDef", {})
    for item in column.get("constraints", [definition]):
        key = item.get("Constraint", {})
        if key.get("contype") in {"CONSTR_PRIMARY", "CONSTR_UNIQUE"} and "indexname" not in key:
            names = [each["String"]["sval"].lower() for each in key.get("keys", ())] or [column["colname"].lower()]
            ending = ["pkey"] if key["contype"] == "CONSTR_PRIMARY" else [*names, "key"]
            name = key.get("conname", "").lower() or "_".join([table.rpartition(".")[2], *ending])
            yield Action("constraint", "key", table, to=name, reads=frozenset(names))


def _check(table: str, constraint: Tree) -> Action:
    """Return the action that records a CHECK constraint, with which later statements can skip reading all rows."""
    condition, name = constraint["raw_expr"], constraint.get("conname", "").lower()
    mode, reads = "NOT VALID" if constraint.get("skip_validation") else "", frozenset(_identifiers(condition))
    return Action("constraint", "check", table, to=name, what=mode, reads=reads, values=_list_constants(condition))


def _list_constants(tree: Tree) -> tuple[str, ...]:
    constants = (node for kind, node in _nodes(tree) if kind == "A_Const")
    return tuple(str(node[key].get(key, 0)) for node in constants for key in ("sval", "ival", "fval") if key in node)


def _lock(table: str, reason: str, name: str = "rewrite") -> Action:
    """Return the action for a statement that locks a table while it processes all rows."""
    return Action("constraint", "lock", table, to=name, slow=reason)


def _list_constraint_locks(table: str, constraint: Tree, column: str = "") -> Iterator[Action]:
    """Yield the lock that a new constraint of an existing table needs."""
    kind, name = constraint["contype"], constraint.get("conname", column).lower()
    name = name or _words(constraint.get("keys") or constraint.get("fk_attrs", []))
    name = name or "_".join([*dict.fromkeys(_identifiers(constraint)), "check"])
    if kind in {"CONSTR_CHECK", "CONSTR_FOREIGN"} and not constraint.get("skip_validation"):
        yield _lock(table, "checks all rows for a constraint without NOT VALID", name)
    elif kind in {"CONSTR_PRIMARY", "CONSTR_UNIQUE"} and "indexname" not in constraint:
        yield _lock(table, "builds the index of a constraint without USING INDEX", name)
    elif kind == "CONSTR_PRIMARY":
        yield replace(_lock(table, "checks all rows for NULL", constraint["indexname"].lower()), kind="primary key")
    elif kind == "CONSTR_EXCLUSION":
        yield _lock(table, "builds the index of an exclusion constraint", name)
    if kind == "CONSTR_CHECK":
        yield _check(table, constraint)


def _required_columns(constraint: Tree) -> set[str]:
    """Return the columns that cannot be NULL because of a table constraint."""
    if constraint["contype"] == "CONSTR_PRIMARY":
        return {item["String"]["sval"].lower() for item in constraint.get("keys", ())}
    return (
        {_not_null_column(constraint.get("raw_expr", {}))} - {""} if constraint["contype"] == "CONSTR_CHECK" else set()
    )


def _not_null_column(condition: Tree) -> str:
    """Return the column of `column IS NOT NULL`, or "" for another condition. If AND joins several, return the first."""
    test = condition.get("NullTest")
    if test is not None and test["nulltesttype"] == "IS_NOT_NULL" and "ColumnRef" in test["arg"]:
        last: Tree = test["arg"]["ColumnRef"]["fields"][-1]
        return str(last.get("String", {}).get("sval", "")).lower()
    both = condition.get("BoolExpr", {})
    if both.get("boolop") == "AND_EXPR":
        return next((name for operand in both["args"] if (name := _not_null_column(operand))), "")
    return ""


def _column(tree: Tree) -> Column:
    kind, serial = _type(tree.get("typeName"))
    required, has_default, writable, computed = serial, serial, True, False
    for item in tree.get("constraints", ()):
        constraint = item["Constraint"]
        match constraint["contype"]:
            case "CONSTR_NOTNULL" | "CONSTR_PRIMARY":
                required = True
            case "CONSTR_DEFAULT":
                has_default = not _is_null(constraint["raw_expr"])
            case "CONSTR_IDENTITY":
                has_default, required, writable = True, True, constraint.get("generated_when") != "a"
            case "CONSTR_GENERATED":
                has_default, writable, computed = True, False, True
            case "CONSTR_CHECK":
                required = required or _not_null_column(constraint["raw_expr"]) == tree["colname"].lower()
    values = [item["Constraint"] for item in tree.get("constraints", ())]
    reads = _dependencies([value for value in values if value["contype"] in {"CONSTR_DEFAULT", "CONSTR_GENERATED"}])
    return Column(tree["colname"].lower(), kind, required, has_default, writable, computed, frozenset(reads))


def _varies(column: Tree) -> bool:
    """Return whether the default of a column differs between rows. PostgreSQL must then write a value to each row."""
    if column.get("typeName", {}).get("names", [{}])[-1].get("String", {}).get("sval", "") in _SERIAL:
        return True
    for item in column.get("constraints", ()):
        constraint = item["Constraint"]
        calls = [
            _words(node["funcname"]) for kind, node in _nodes(constraint.get("raw_expr", {})) if kind == "FuncCall"
        ]
        if constraint["contype"] == "CONSTR_DEFAULT" and any(name in _VOLATILE for name in calls):
            return True
        if constraint["contype"] in {"CONSTR_IDENTITY", "CONSTR_GENERATED"}:
            return True
    return False


_VOLATILE = _LISTS.words("volatile_functions")


def _is_null(tree: Tree) -> bool:
    while "TypeCast" in tree:
        tree = tree["TypeCast"]["arg"]
    return bool(tree.get("A_Const", {}).get("isnull"))


def _type(tree: Tree | None) -> tuple[Type, bool]:
    """Return a type, and whether it is a serial type, which generates its own values."""
    if tree is None:
        return Type(), False
    parts = [item["String"]["sval"] for item in tree["names"] if "String" in item]
    name = join_qualified_name(parts[1:] if parts[0] == "pg_catalog" else parts)
    sizes = tuple(
        int(item["A_Const"]["ival"].get("ival", 0))
        for item in tree.get("typmods", ())
        if "ival" in item.get("A_Const", {})
    )
    return type_by_name(name, sizes, many="arrayBounds" in tree), name in _SERIAL


def _alter(tree: Tree) -> Iterator[Action]:
    table = _name(tree["relation"])
    if tree["objtype"] == "OBJECT_TYPE":
        for item in tree["cmds"]:
            command = item["AlterTableCmd"]
            if command["subtype"] != "AT_AddColumn":
                yield Action("drop", "type", table, what="attribute")
        return
    if tree["objtype"] not in {"OBJECT_TABLE", "OBJECT_FOREIGN_TABLE"}:
        return
    for item in tree["cmds"]:
        command = item["AlterTableCmd"]
        for action in (*_command(table, command), *_list_keys(table, command.get("def", {}))):
            yield replace(action, lenient=action.lenient or bool(tree.get("missing_ok")))


_REWRITES = "rewrites the whole table"
_PLAIN = {
    "AT_SetNotNull": "required",
    "AT_DropNotNull": "optional",
    "AT_DropIdentity": "no default",
    "AT_AddIdentity": "default",
    "AT_DropExpression": "no default",
    "AT_SetExpression": "unwritable",
}


def _command(table: str, command: Tree) -> Iterator[Action]:
    kind, column = command["subtype"], command.get("name", "").lower()
    lenient = bool(command.get("missing_ok"))
    definition = command.get("def", {})
    if kind in _PLAIN:
        slow = "checks all rows for NULL" if kind == "AT_SetNotNull" else ""
        yield Action(_PLAIN[kind], "table", table, column, slow=slow)  # type: ignore[arg-type]
        if kind == "AT_AddIdentity" and definition["Constraint"].get("generated_when") == "a":
            yield Action("unwritable", "table", table, column)
    elif kind == "AT_SetIdentity":
        options = {item["DefElem"]["defname"]: item["DefElem"].get("arg", {}) for item in definition["List"]["items"]}
        if options.get("generated", {}).get("Integer", {}).get("ival") == ord("a"):
            yield Action("unwritable", "table", table, column)
    elif kind == "AT_AddColumn":
        new_column = _column(definition["ColumnDef"])
        slow = "rewrites all rows, each with a different value" if _varies(definition["ColumnDef"]) else ""
        yield Action("add column", "table", table, new_column.name, columns=(new_column,), lenient=lenient, slow=slow)
        constraints = [item["Constraint"] for item in definition["ColumnDef"].get("constraints", ())]
        has_default = any(each["contype"] == "CONSTR_DEFAULT" for each in constraints)  # also DEFAULT NULL
        for constraint in () if slow else constraints:
            if constraint["contype"] != "CONSTR_FOREIGN" or has_default:
                yield from _list_constraint_locks(table, constraint, new_column.name)
    elif kind == "AT_DropColumn":
        yield Action(
            "drop column", "table", table, column, lenient=lenient, cascade=command.get("behavior") == "DROP_CASCADE"
        )
    elif kind == "AT_AlterColumnType":
        new_type = _type(definition["ColumnDef"]["typeName"])[0]
        using = definition["ColumnDef"].get("raw_default", {})
        mode = "USING" if using and "ColumnRef" not in using.get("TypeCast", {}).get("arg", using) else ""
        yield Action("type", "table", table, column, type=new_type, what=mode, slow="converts all rows to another type")
    elif kind == "AT_ColumnDefault":
        verb: Verb = "default" if definition and not _is_null(definition) else "no default"
        yield Action(verb, "table", table, column, reads=frozenset(_dependencies(definition)))
    elif kind == "AT_AddConstraint":
        constraint = definition["Constraint"]
        name = constraint.get("conname", "").lower()
        required_columns = _required_columns(constraint) if "indexname" not in constraint else set()
        for required_column in sorted(required_columns):
            yield Action(
                "required", "table", table, required_column, what=f"CHECK {name}" if "raw_expr" in constraint else ""
            )
        if not required_columns:
            yield Action("constraint", "table", table, to=name)
        yield from _list_constraint_locks(table, constraint)
    elif kind == "AT_ValidateConstraint":
        yield Action("constraint", "validation", table, to=column)
    elif kind == "AT_AttachPartition":
        partition, bounds = _name(definition["PartitionCmd"]["name"]), _list_constants(definition)
        slow = "checks all rows for the bounds of the partition"
        yield Action("constraint", "partition", partition, to=table, values=bounds, slow=slow)
    elif kind in {"AT_SetTableSpace", "AT_SetLogged", "AT_SetUnLogged", "AT_SetAccessMethod"}:
        yield _lock(table, _REWRITES)
    elif kind == "AT_DropConstraint":
        yield Action("drop", "constraint", table, to=column)
    elif kind in {"AT_DetachPartition", "AT_DetachPartitionFinalize"}:
        yield Action("empty", "table", table, what="DETACH PARTITION")


def _drop(tree: Tree) -> Iterator[Action]:
    kind = _DROPS.get(tree["removeType"])
    if tree["removeType"] == "OBJECT_INDEX":
        for item in tree["objects"]:
            yield Action("constraint", "dropped index", "", to=_words(item["List"]["items"][-1:]))
    if kind is None:
        return
    lenient, cascade = bool(tree.get("missing_ok")), tree.get("behavior") == "DROP_CASCADE"
    for item in tree["objects"]:
        columns, unsaid = _arguments(item)
        name = _words(item["TypeName"]["names"]) if "TypeName" in item else _object({"object": item})
        yield Action("drop", kind, name, lenient=lenient, cascade=cascade, columns=columns, open=unsaid)


def _rename(tree: Tree) -> Iterator[Action]:
    kind = tree["renameType"]
    lenient = bool(tree.get("missing_ok"))
    if kind == "OBJECT_COLUMN":
        if tree["relationType"] in {"OBJECT_TABLE", "OBJECT_FOREIGN_TABLE"}:
            table = _name(tree["relation"])
            yield Action(
                "rename column", "table", table, tree["subname"].lower(), tree["newname"].lower(), lenient=lenient
            )
        return
    if kind == "OBJECT_ATTRIBUTE":
        yield Action("drop", "type", _name(tree["relation"]), what="attribute")
        return
    if kind not in _DROPS:
        return
    name = _object(tree)
    to = join_qualified_name([*name.split(".")[:-1], tree["newname"]])
    columns, unsaid = _arguments(tree.get("object", {}))
    yield Action("rename", _DROPS[kind], name, to=to, lenient=lenient, columns=columns, open=unsaid)


def _arguments(item: Tree) -> tuple[tuple[Column, ...], bool]:
    """Return the argument types that identify a routine, and whether the statement omits them."""
    routine = item.get("ObjectWithArgs", {})
    types = tuple(Column("", _type(argument.get("TypeName"))[0]) for argument in routine.get("objargs", ()))
    return types, bool(routine.get("args_unspecified"))


def _object(tree: Tree) -> str:
    if "relation" in tree:
        return _name(tree["relation"])
    target = tree.get("object")
    if target is None:
        return str(tree.get("subname", "")).lower()
    if "List" in target:
        return _words(target["List"]["items"])
    if "ObjectWithArgs" in target:
        return _words(target["ObjectWithArgs"]["objname"])
    return str(target.get("String", {}).get("sval", "")).lower()


def _move(tree: Tree) -> Iterator[Action]:
    if tree["objectType"] in _DROPS:
        name = _object(tree)
        to = join_qualified_name([tree["newschema"], name.rpartition(".")[2]])
        columns, unsaid = _arguments(tree.get("object", {}))
        kind = _DROPS[tree["objectType"]]
        yield Action("rename", kind, name, to=to, what="SET SCHEMA", columns=columns, open=unsaid)


def _truncate(tree: Tree) -> Iterator[Action]:
    for item in tree["relations"]:
        yield Action("empty", "table", _name(item["RangeVar"]), what="TRUNCATE")


def _view(tree: Tree) -> Iterator[Action]:
    action = _create_from_query(
        "view", _name(tree["view"]), tree["query"], replaces=bool(tree.get("replace")), names=tree.get("aliases")
    )
    yield replace(action, what=_temporary(tree["view"]))


def _read_create_as(tree: Tree) -> Iterator[Action]:
    """Return the action of CREATE TABLE AS or CREATE MATERIALIZED VIEW."""
    relation = tree["into"]["rel"]
    kind = "view" if tree["objtype"] == "OBJECT_MATVIEW" else "table"
    action = _create_from_query(kind, _name(relation), tree["query"], names=tree["into"].get("colNames"))
    source = "" if kind == "view" else action.of
    yield replace(action, lenient=bool(tree.get("if_not_exists")), of=source, what=_temporary(relation))


def _create_from_query(
    kind: str, name: str, query: Tree, *, replaces: bool = False, names: list[Tree] | None = None
) -> Action:
    """Return the action that creates a table or view from the result of a query."""
    select: Tree = query.get("SelectStmt", {})
    columns: list[Column] = []
    star = "targetList" not in select
    for item in select.get("targetList", ()):
        target = item["ResTarget"]
        fields = target["val"].get("ColumnRef", {}).get("fields", [{}])
        if "A_Star" not in fields[-1] and (label := target.get("name") or _label(target["val"])):
            columns.append(Column(label.lower()))
        else:
            star = True
    if names:
        columns, star = [Column(alias["String"]["sval"].lower()) for alias in names], False
    tables = select.get("fromClause", [])
    single = len(tables) == 1 and "RangeVar" in tables[0] and not {"groupClause", "distinctClause", "op_"} & set(select)
    return Action(
        "create",
        kind,
        name,
        columns=tuple(columns),
        open=star,
        replace=replaces,
        reads=frozenset((*_identifiers(query), *_dependencies(query))),
        of=_name(tables[0]["RangeVar"]) if single and select.get("op", "SETOP_NONE") == "SETOP_NONE" else "",
        some=not _keeps_valid_rows(select.get("whereClause")),
    )


def _label(tree: Tree) -> str:
    """Return the name that a result column has without an alias, or "" if it is unknown."""
    if "ColumnRef" in tree:
        return str(tree["ColumnRef"]["fields"][-1].get("String", {}).get("sval", ""))
    if "FuncCall" in tree:
        return str(tree["FuncCall"]["funcname"][-1]["String"]["sval"])
    return _label(tree["TypeCast"]["arg"]) if "TypeCast" in tree else ""


def _identifiers(tree: Any) -> Iterator[str]:
    """Return the tables and columns that a query references. `*` stands for all columns."""
    for kind, node in _nodes(tree):
        if kind == "RangeVar":
            yield _name(node)
        elif kind == "ColumnRef":
            last = node["fields"][-1]
            yield "*" if "A_Star" in last else last["String"]["sval"].lower()


def _dependencies(tree: Any) -> Iterator[str]:
    """Return the functions, types and sequences that an expression uses, as `Action.reads` names them."""
    for kind, node in _nodes(tree):
        if kind == "TypeCast":
            yield "::" + _type(node["typeName"])[0].name.removesuffix("[]")
        elif kind == "FuncCall":
            name, arguments = _words(node["funcname"]), node.get("args", [])
            yield from (f"{name}()", f"{name}({len(arguments)})")
            for part, constant in _nodes(arguments) if name == "nextval" else ():
                if part == "A_Const" and "sval" in constant:
                    yield "::" + normalize_name(constant["sval"].get("sval", ""))


def _nodes(tree: Any) -> Iterator[tuple[str, Any]]:
    """Return all named nodes of a syntax tree, each before the nodes that it contains."""
    pending = [tree]
    while pending:
        node = pending.pop()
        if isinstance(node, list):
            pending += reversed(node)
        elif isinstance(node, dict):
            for key, value in node.items():
                if isinstance(value, dict | list):
                    if key[0].isupper():
                        yield key, value
                    pending.append(value)


def _query(tree: Tree) -> Iterator[Action]:
    """Return the actions of a statement that reads or writes rows, including the statements in its WITH clause."""
    if (into := tree.get("intoClause")) is not None:
        yield from _read_create_as({"into": into, "objtype": "OBJECT_TABLE", "query": {"SelectStmt": tree}})
    for kind, node in _nodes(tree):
        yield from _row(kind, node)


def _row(kind: str, tree: Tree) -> Iterator[Action]:
    if kind == "FuncCall":
        name = _words(tree["funcname"])
        if name.rpartition(".")[2] in _BY_TEXT:
            raise Opaque(f"`{name}` may change the schema or delete rows")
        yield Action("call", "function", name)
    elif kind == "DeleteStmt":
        if always(tree.get("whereClause")) and "usingClause" not in tree:
            yield Action("empty", "table", _name(tree["relation"]), what="DELETE")
    elif kind == "UpdateStmt":
        for item in tree["targetList"]:
            target = item["ResTarget"]
            fixed = "A_Const" in target["val"] or _is_null(target["val"])
            if not fixed:
                reads = frozenset(_identifiers(target["val"]))
                yield Action("fill", "table", _name(tree["relation"]), target["name"].lower(), reads=reads)
            elif always(tree.get("whereClause")) and "fromClause" not in tree:
                yield Action("overwrite", "table", _name(tree["relation"]), target["name"].lower())
        yield from _list_backfills(tree)
    elif kind == "InsertStmt":
        some = not _keeps_valid_rows(tree.get("selectStmt", {}).get("SelectStmt", {}).get("whereClause"))
        for table in _sources(tree):
            yield Action("copy", "table", _name(tree["relation"]), to=table, some=some)


def _list_backfills(update: Tree) -> Iterator[Action]:
    """Yield an action for an UPDATE of all rows, or of all rows in which the column in `reads` is NULL."""
    condition, table = update.get("whereClause"), _name(update["relation"])
    if condition is None or always(condition):
        yield Action("constraint", "backfill", table)
    elif condition.get("NullTest", {}).get("nulltesttype") == "IS_NULL":
        yield Action("constraint", "backfill", table, reads=frozenset(_identifiers(condition)))


def _transaction(tree: Tree) -> Iterator[Action]:
    if tree["kind"] in {"TRANS_STMT_COMMIT", "TRANS_STMT_ROLLBACK"}:
        yield Action("constraint", "commit", "")
    if tree["kind"] in {"TRANS_STMT_BEGIN", "TRANS_STMT_START"} or tree.get("chain"):
        yield Action("constraint", "begin", "")


def _lock_tables(tree: Tree) -> Iterator[Action]:
    for item in tree["relations"] if tree["mode"] >= _SHARE_LOCK else ():
        yield Action("constraint", "lock", _name(item["RangeVar"]))


def _sources(insert: Tree) -> list[str]:
    select = insert.get("selectStmt", {}).get("SelectStmt", {})
    condition = select.get("whereClause")
    if not always(condition) and not any(kind == "ColumnRef" for kind, _ in _nodes(condition)):
        return []  # a constant condition that matches no row
    return [_name(node) for kind, node in _nodes(select.get("fromClause", [])) if kind == "RangeVar"]


def _keeps_valid_rows(condition: Tree | None) -> bool:
    """Return whether a condition excludes no rows, or only rows that violate constraints: NULL values, missing
    references or duplicates."""
    if condition is None or always(condition) or "SubLink" in condition:
        return True
    if (both := condition.get("BoolExpr")) is not None:
        return all(map(_keeps_valid_rows, both["args"]))
    sides = [condition.get("A_Expr", {}).get(side, {}) for side in ("lexpr", "rexpr")]
    joins = all("ColumnRef" in side for side in sides)  # by which another table is joined
    return joins or ("NullTest" in condition and _not_null_column(condition) != "")


def always(condition: Tree | None) -> bool:
    """Return whether the text of a condition alone shows that it is true for every row."""
    if condition is None:
        return True
    if (constant := condition.get("A_Const")) is not None:
        return bool(constant.get("boolval", {}).get("boolval"))
    if (both := condition.get("BoolExpr")) is not None:
        parts = [always(operand) for operand in both["args"]]
        if both["boolop"] == "NOT_EXPR":
            return "boolval" in both["args"][0].get("A_Const", {}) and not parts[0]
        return any(parts) if both["boolop"] == "OR_EXPR" else all(parts)
    same = condition.get("A_Expr", {})
    left, right = (_without_locations(same.get(side)) for side in ("lexpr", "rexpr"))
    return left is not None and left == right and same["name"][0]["String"]["sval"] == "="


def _without_locations(tree: Any) -> Any:
    """Return a syntax tree without source locations."""
    if isinstance(tree, dict):
        return {key: _without_locations(value) for key, value in tree.items() if key != "location"}
    return [_without_locations(item) for item in tree] if isinstance(tree, list) else tree


def _enum(tree: Tree) -> Iterator[Action]:
    yield Action(
        "create", "enum", _words(tree["typeName"]), values=tuple(value["String"]["sval"] for value in tree["vals"])
    )


def _value(tree: Tree) -> Iterator[Action]:
    name = _words(tree["typeName"])
    if "oldVal" in tree:
        yield Action("rename value", "enum", name, to=tree["newVal"], values=(tree["oldVal"],))
    else:
        yield Action("add value", "enum", name, values=(tree["newVal"],))


def _create_named(kind: str, key: str, tree: Tree) -> Iterator[Action]:
    target = tree.get(key, "")
    name = target.lower() if isinstance(target, str) else _name(target) if isinstance(target, dict) else _words(target)
    yield Action("create", kind, name, lenient=bool(tree.get("if_not_exists")))
    for inner in tree.get("schemaElts", ()):
        for statement_kind, statement in inner.items():
            yield from _statement(statement_kind, statement)


def _function(tree: Tree) -> Iterator[Action]:
    options = {item["DefElem"]["defname"]: item["DefElem"].get("arg", {}) for item in tree.get("options", ())}
    language = options.get("language", {}).get("String", {}).get("sval", "sql").lower()
    body = options.get("as", {}).get("List", {}).get("items", [{}])[0].get("String", {}).get("sval", "")
    returns = tree.get("returnType", {}).get("names", [{}])[-1].get("String", {}).get("sval", "")
    does: tuple[Action, ...] = ()
    try:
        does = tuple(program(body, language)) if body else ()
        takes = any(action.verb in TAKES for action in does)
    except Opaque:
        takes = True
    kind = "procedure" if tree.get("is_procedure") else "function"
    effect = "trigger" if returns in {"trigger", "event_trigger"} else "takes" if takes else ""
    columns = tuple(
        Column(
            parameter.get("name", "").lower(), _type(parameter.get("argType"))[0], has_default="defexpr" in parameter
        )
        for item in tree.get("parameters", ())
        if (parameter := item["FunctionParameter"])["mode"] not in {"FUNC_PARAM_OUT", "FUNC_PARAM_TABLE"}
    )
    name, replaces = _words(tree["funcname"]), bool(tree.get("replace"))
    yield Action("create", kind, name, replace=replaces, what=effect, columns=columns, does=does)


def _read_define(tree: Tree) -> Iterator[Action]:
    """Return the action of CREATE AGGREGATE and similar statements, which define an object by its settings."""
    if tree["kind"] in _DROPS:
        yield Action("create", _DROPS[tree["kind"]], _words(tree["defnames"]), open=True)


def program(body: str, language: str) -> list[Action]:
    """Return the actions of a block or stored program. Raises Opaque if its effect cannot be determined."""
    if language == "sql":
        return read(body)
    if language != "plpgsql":
        raise Opaque(f"functions written in {language} are not supported")
    import pgparse

    mark = "$auditor$"
    if mark in body:
        raise Opaque("a block cannot be parsed")
    try:
        tree = pgparse.parse_pgsql(
            f"CREATE FUNCTION f() RETURNS TABLE (one int) LANGUAGE plpgsql AS {mark}{body}{mark}"
        )
    except pgparse.PGQueryError as error:
        raise Opaque(f"a block cannot be parsed: {_describe_error(error.message)}") from None
    except ValueError:
        raise Opaque("a block cannot be parsed") from None
    return list(_flow(tree, lenient=False))


def _flow(tree: Any, *, lenient: bool) -> Iterator[Action]:
    """Return the actions of a program in order. Those under a condition are lenient: the objects that they create or
    drop may already exist or be missing."""
    if isinstance(tree, list):
        for item in tree:
            yield from _flow(item, lenient=lenient)
    elif isinstance(tree, dict):
        for kind, node in tree.items():
            if kind == "PLpgSQL_stmt_dynexecute":
                yield from _dynamic(node["query"]["PLpgSQL_expr"]["query"], lenient=lenient)
            elif kind in {"PLpgSQL_stmt_execsql", "PLpgSQL_stmt_perform", "PLpgSQL_stmt_call"}:
                text = (node.get("sqlstmt") or node["expr"])["PLpgSQL_expr"]["query"]
                for action in read(text):
                    yield replace(action, lenient=action.lenient or lenient)
            elif kind == "PLpgSQL_stmt_commit":
                yield Action("constraint", "commit", "")
            elif kind != "datums":
                below = lenient or kind in {"PLpgSQL_stmt_if", "PLpgSQL_stmt_case", "PLpgSQL_exception_block"}
                yield from _flow(node, lenient=below)


def _dynamic(text: str, *, lenient: bool) -> Iterator[Action]:
    """Return the actions of an EXECUTE statement. Raises Opaque if the program generates the SQL text."""
    import pgparse

    try:
        value = pgparse.parse(f"SELECT {text}")[0]["stmt"]["SelectStmt"]["targetList"][0]["ResTarget"]["val"]
    except pgparse.PGQueryError, KeyError:
        value = {}
    sql = _text(value)
    if sql is None:
        raise Opaque("a block runs statements that it generates")
    for action in read(sql):
        if is_made_up(action):
            raise Opaque("a block runs statements that it generates")
        if MADE_UP not in f"{action.name} {action.column} {action.to}":
            yield replace(action, lenient=action.lenient or lenient)


def _text(value: Tree) -> str | None:
    """Return the text of a string literal, or of literals and names that `format` or `||` combines. None for other
    values."""
    if (literal := value.get("A_Const", {}).get("sval", {}).get("sval")) is not None:
        return str(literal)
    call, both = value.get("FuncCall", {}), value.get("A_Expr", {})
    if call and _words(call["funcname"]) == "format" and call.get("args"):
        form = _text(call["args"][0])
        return None if form is None else _FORMS.sub(lambda match: "''" if match[1] == "L" else MADE_UP, form)
    if both and both["name"][0].get("String", {}).get("sval") == "||":
        fragments = [_text(both["lexpr"]), _text(both["rexpr"])]
        return "".join(MADE_UP if fragment is None else fragment for fragment in fragments) if any(fragments) else None
    return None


_FORMS = re.compile(r"%(?:\d+\$)?-?\d*([sIL])")


def _do(tree: Tree) -> Iterator[Action]:
    options = {item["DefElem"]["defname"]: item["DefElem"]["arg"]["String"]["sval"] for item in tree["args"]}
    yield from program(options.get("as", ""), options.get("language", "plpgsql").lower())


def _explain(tree: Tree) -> Iterator[Action]:
    if any(item["DefElem"]["defname"] == "analyze" for item in tree.get("options", ())):
        for kind, node in tree["query"].items():
            yield from _statement(kind, node)


def _index(tree: Tree) -> Iterator[Action]:
    name, concurrent = tree.get("idxname", "").lower(), bool(tree.get("concurrent"))
    slow = "" if concurrent else "creates an index without CONCURRENTLY"
    mode = "CONCURRENTLY" if concurrent else "" if tree["relation"].get("inh") else "ONLY"
    keys = frozenset(item["IndexElem"].get("name", "").lower() for item in tree["indexParams"]) - {""}
    yield Action("constraint", "index", _name(tree["relation"]), to=name, slow=slow, what=mode, reads=keys)


def _has_option(options: list[Tree], name: str) -> bool:
    values = (item["DefElem"].get("arg", {}) for item in options if item["DefElem"]["defname"] == name)
    settings = (value.get("String", {}).get("sval", value.get("Integer", {"ival": 1}).get("ival")) for value in values)
    return any(setting not in {"false", "off", 0, None} for setting in settings)


def _name_or_all(tree: Tree) -> str:
    return _name(tree["relation"]) if "relation" in tree else "*"


def _vacuum(tree: Tree) -> Iterator[Action]:
    for item in tree.get("rels", [{}]) if _has_option(tree.get("options", []), "full") else ():
        yield _lock(_name_or_all(item.get("VacuumRelation", {})), _REWRITES)


def _reindex(tree: Tree) -> Iterator[Action]:
    if not _has_option(tree.get("params", []), "concurrently"):
        yield _lock(_name_or_all(tree), "runs a blocking REINDEX")


def _domain(tree: Tree) -> Iterator[Action]:
    if tree["subtype"] in {"O", "C"}:  # SET NOT NULL, ADD CONSTRAINT
        yield Action("constraint", "domain", _words(tree["typeName"]))


_READERS: dict[str, Callable[[Tree], Iterable[Action]]] = {
    "CreateStmt": _create,
    "CreateForeignTableStmt": lambda tree: _create(tree["base"]),
    "AlterTableStmt": _alter,
    "DropStmt": _drop,
    "DropOwnedStmt": lambda _: [Action("drop", "schema", "owned objects")],
    "RenameStmt": _rename,
    "AlterObjectSchemaStmt": _move,
    "TruncateStmt": _truncate,
    "ViewStmt": _view,
    "CreateTableAsStmt": _read_create_as,
    "SelectStmt": _query,
    "MergeStmt": _query,
    "CreateEnumStmt": _enum,
    "AlterEnumStmt": _value,
    "CreateFunctionStmt": _function,
    "DefineStmt": _read_define,
    "DoStmt": _do,
    "CallStmt": lambda tree: [Action("call", "procedure", _words(tree["funccall"]["funcname"]))],
    "ExplainStmt": _explain,
    "TransactionStmt": _transaction,
    "LockStmt": _lock_tables,
    "IndexStmt": _index,
    "ReindexStmt": _reindex,
    "ClusterStmt": lambda tree: [_lock(_name_or_all(tree), _REWRITES)],
    "VacuumStmt": _vacuum,
    "CreateTrigStmt": lambda tree: [
        Action("constraint", "trigger", _name(tree["relation"]), to=tree["trigname"].lower())
    ],
    "AlterDomainStmt": _domain,
}
_NAMED_OBJECTS = {
    "CreateDomainStmt": ("domain", "domainname"),
    "CompositeTypeStmt": ("type", "typevar"),
    "CreateRangeStmt": ("type", "typeName"),
    "CreateSeqStmt": ("sequence", "sequence"),
    "CreateSchemaStmt": ("schema", "schemaname"),
    "CreateExtensionStmt": ("extension", "extname"),
}
"""Statements that create an object of which only the name matters: its kind, and the key that contains the name."""
