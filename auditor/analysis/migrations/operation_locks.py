"""The locks that PostgreSQL takes for the operations of a migration framework. `sql/locking.py` evaluates them."""

import re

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


def add_check(table: str, name: object, condition: str) -> list[Action]:
    """Return the action of a check that excludes NULL. With this check, `SET NOT NULL` reads no rows."""
    match = _NOT_NULL.fullmatch(condition)
    return [Action("required", "table", table, match[1].lower(), what=f"CHECK {name or ''}".lower())] if match else []


def describe_rewrite(default: object, column_type: object = "") -> str:
    """Return why PostgreSQL rewrites a table to add a column, "" if it does not. `default` can be an SQL expression."""
    is_serial, is_call = column_type in ("serial", "bigserial"), isinstance(default, str) and "(" in default
    if not is_serial and not is_call:
        return ""
    try:
        return postgres.read(f"ALTER TABLE t ADD c {'serial' if is_serial else f'int DEFAULT {default}'}")[0].slow
    except Opaque:  # a plain text, or SQL for another database
        return ""
