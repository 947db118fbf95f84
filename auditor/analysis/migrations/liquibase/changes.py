"""Read Liquibase change types other than SQL."""

import re
from collections.abc import Iterator

from auditor.analysis.migrations.actions import Action, Column, Opaque, Verb, normalize_name
from auditor.analysis.migrations.datatypes import parse_type
from auditor.analysis.migrations.liquibase.xml import Element
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "liquibase_changes.yaml")

_FINE = _LISTS.words("harmless_changes")
_ADDS = _LISTS.words("index_and_constraint_changes")
_DROPS = {
    "dropView": ("view", "viewName"),
    "dropSequence": ("sequence", "sequenceName"),
    "dropProcedure": ("procedure", "procedureName"),
    "dropFunction": ("function", "functionName"),
    "dropPackage": ("package", "packageName"),
    "dropSynonym": ("synonym", "synonymName"),
}
_RENAMES = {
    "renameTable": ("table", "oldTableName", "newTableName"),
    "renameView": ("view", "oldViewName", "newViewName"),
    "renameSequence": ("sequence", "oldSequenceName", "newSequenceName"),
}
_SIMPLE: dict[str, Verb] = {
    "addNotNullConstraint": "required",
    "dropNotNullConstraint": "optional",
    "addDefaultValue": "default",
    "dropDefaultValue": "no default",
    "addAutoIncrement": "default",
}


def columns(change: Element) -> Iterator[Element]:
    """Return the `column` elements of a change, directly below it or below `columns`."""
    for child in change.children:
        if child.name == "column":
            yield child
        elif child.name == "columns":
            yield from columns(child)


def actions(change: Element) -> Iterator[tuple[Action, int]]:
    """Return the actions of a change with their lines. Raises Opaque if the change type is unknown."""
    if change.name == "addColumn":
        for column in columns(change):
            new_column = _column(column)
            yield Action("add column", "table", _table(change), new_column.name, columns=(new_column,)), column.line
        return
    for action in _change(change):
        yield action, change.line


def _table(change: Element) -> str:
    return normalize_name(change.get("tableName"))


def _change(change: Element) -> Iterator[Action]:
    kind, table = change.name, _table(change)
    column = normalize_name(change.get("columnName"))
    if kind == "createTable":
        yield Action("create", "table", table, columns=tuple(map(_column, columns(change))))
    elif kind == "createView":
        replaces = change.get("replaceIfExists").lower() == "true"
        yield Action("create", "view", normalize_name(change.get("viewName")), open=True, replace=replaces)
    elif kind == "addLookupTable":
        yield Action("create", "table", normalize_name(change.get("newTableName")), open=True)
    elif kind == "dropTable":
        yield Action("drop", "table", table, cascade=change.get("cascadeConstraints").lower() == "true")
    elif kind == "dropColumn":
        for name in [change.get("columnName"), *[element.get("name") for element in columns(change)]]:
            if name:
                yield Action("drop column", "table", table, normalize_name(name))
    elif kind == "mergeColumns":
        merged = Column(normalize_name(change.get("finalColumnName")), parse_type(change.get("finalColumnType")))
        yield Action("add column", "table", table, merged.name, columns=(merged,))
        for key in ("column1Name", "column2Name"):
            if (name := normalize_name(change.get(key))) != merged.name:
                yield Action("drop column", "table", table, name)
    elif kind == "renameColumn":
        names = normalize_name(change.get("oldColumnName")), normalize_name(change.get("newColumnName"))
        yield Action("rename column", "table", table, *names)
    elif kind == "modifyDataType":
        yield Action("type", "table", table, column, type=parse_type(change.get("newDataType")))
    elif kind in _SIMPLE:
        yield Action(_SIMPLE[kind], "table", table, column)
    elif kind == "delete":
        if not change.get("where").strip() and not any(
            child.name == "where" and child.text.strip() for child in change.children
        ):
            yield Action("empty", "table", table, what="DELETE")
    elif kind in _DROPS:
        yield Action("drop", _DROPS[kind][0], normalize_name(change.get(_DROPS[kind][1])))
    elif kind in _RENAMES:
        object_kind, old_key, new_key = _RENAMES[kind]
        yield Action("rename", object_kind, normalize_name(change.get(old_key)), to=normalize_name(change.get(new_key)))
    elif kind in _ADDS:
        yield Action("constraint", "table", table or normalize_name(change.get("baseTableName")))
    elif kind not in _FINE and not _only_appends(change):
        raise Opaque(f"the effect of `{kind}` is unknown")


def _only_appends(change: Element) -> bool:
    """Return whether a change is a `modifySql` that only appends options, such as ` ENGINE=InnoDB`, to the statements
    of its changeset."""
    return change.name == "modifySql" and all(
        child.name == "append" and ";" not in child.get("value") for child in change.children
    )


_REWORDS = frozenset({"append", "prepend", "replace", "regExpReplace"})
_DANGER = re.compile(r";|\b(?:DROP|DELETE|TRUNCATE|ALTER|RENAME|UPDATE|EXEC\w*)\b", re.IGNORECASE)


def only_rewords(change: Element) -> bool:
    """Return whether a change is a `modifySql` that only replaces words, such as a type or option. If the other
    changes only create objects, it removes nothing."""
    return change.name == "modifySql" and all(
        child.name in _REWORDS and not any(map(_DANGER.search, child.attributes.values())) for child in change.children
    )


def _column(element: Element) -> Column:
    constraints = [child for child in element.children if child.name == "constraints"]
    must = any(
        constraint.get("nullable").lower() == "false" or constraint.get("primaryKey").lower() == "true"
        for constraint in constraints
    )
    has_default = any(key.startswith("default") and value for key, value in element.attributes.items())
    counts = element.get("autoIncrement").lower() == "true" or "serial" in element.get("type").lower()
    return Column(
        normalize_name(element.get("name")),
        parse_type(element.get("type")),
        required=must or counts,
        has_default=has_default or counts,
    )
