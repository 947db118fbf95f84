"""Expand the column shorthands of node-pg-migrate, which apply to their own migration and to all later ones."""

import re
from collections.abc import Mapping
from typing import Any

from auditor.analysis.migrations.builders.calls import Calls
from auditor.analysis.migrations.builders.frameworks import TABLE
from auditor.analysis.migrations.builders.operations import EXTERNAL, Operation
from auditor.analysis.migrations.builders.syntax import parse_file

_DEFINED = re.compile(r"\bshorthands\b(?![\w :|]{0,80}=\s*undefined\b)")
_MAX_DEPTH = 20


def read_shorthands(texts: Mapping[str, str]) -> dict[str, object]:
    """Return the shorthands of each file that defines some. `texts`: the files of a folder by path."""
    framework, found = TABLE.frameworks["node-pg-migrate"], {}
    for path, text in sorted(texts.items()):
        if path.rpartition(".")[2] in framework.suffixes and _DEFINED.search(text):
            try:
                found[path] = Calls(framework).read_shorthands(parse_file(path, text))
            except ValueError, RecursionError:
                found[path] = EXTERNAL
    return {path: shorthands for path, shorthands in found.items() if shorthands}


def expand_shorthands(operations: list[Operation], file: str, by_file: Mapping[str, object]) -> None:
    """Replace the shorthands in the new columns of a file with their definitions."""
    tables = [shorthands for path, shorthands in by_file.items() if path <= file][::-1]
    for fields in (operation.fields for operation in operations if tables):
        if isinstance(columns := fields.get("columns"), dict):
            fields["columns"] = {name: _expand(definition, tables) for name, definition in columns.items()}


def _expand(definition: Any, tables: list[Any]) -> Any:
    """Return the options of a column, EXTERNAL if they are unknown. `tables`: the shorthands, newest first."""
    options: dict[str, Any] = {}
    for _ in range(_MAX_DEPTH):
        definition = {"type": definition} if isinstance(definition, str) else definition
        if not isinstance(definition, dict) or not isinstance(name := definition.get("type"), str):
            break
        options = definition | options | {"type": name}
        table = next((table for table in tables if not isinstance(table, dict) or name in table), None)
        if table is None:
            return options
        definition = table[name] if isinstance(table, dict) else EXTERNAL
    return EXTERNAL
