"""The locks that PostgreSQL takes for the operations of a migration framework. `sql/locking.py` evaluates them."""

import re
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, Action, Opaque
from auditor.analysis.migrations.sql import postgres

CHECKS_ROWS = "checks all rows for NULL"
_NOT_NULL = re.compile(r"""\s*["`]?(\w+)["`]?\s+IS\s+NOT\s+NULL\s*""", re.IGNORECASE)


def create_index(table: str, *, concurrently: bool = False, is_explicit: bool = True) -> Action:
    """Return the action of a new index. `is_explicit`: whether its table and its mode are literals."""
    if concurrently:
        return Action("constraint", "index", table, what="CONCURRENTLY")
    what = "" if is_explicit else GENERATED
    return Action("constraint", "index", table, what=what, slow="creates an index without CONCURRENTLY")


def create_unique_index(table: str) -> Action:
    return Action("constraint", "index", table, slow="builds the index of a constraint without USING INDEX")


def add_check(table: str, name: object, condition: str, *, is_valid: bool) -> list[Action]:
    """Return the action of a check that excludes NULL. After its validation, `SET NOT NULL` reads no rows."""
    if (match := _NOT_NULL.fullmatch(condition)) is None:
        return []
    column = match[1].lower()
    check = Action("constraint", "check", table, column, to=str(name or "").lower(), reads=frozenset({column}))
    if is_valid:
        return [replace(check, slow="checks all rows for a constraint without NOT VALID")]
    return [replace(check, what="NOT VALID")]


def change_check(kind: Literal["validation", "dropped check"], table: str, name: object) -> Action:
    """Return the action that validates or removes a constraint. Without a literal name, it affects each check."""
    return Action("constraint", kind, table, to=name.lower() if isinstance(name, str) else "")


def describe_rewrite(default: object, column_type: object = "") -> str:
    """Return why PostgreSQL rewrites a table to add a column, "" if it does not. `default` can be an SQL expression."""
    is_serial, is_call = column_type in ("serial", "bigserial"), isinstance(default, str) and "(" in default
    if not is_serial and not is_call:
        return ""
    try:
        return postgres.read(f"ALTER TABLE t ADD c {'serial' if is_serial else f'int DEFAULT {default}'}")[0].slow
    except Opaque:  # a plain text, or SQL for another database
        return ""
