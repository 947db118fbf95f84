"""Find statements that process all rows of a table while their transaction holds the lock of an earlier statement."""

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from msgspec import Struct, convert

from auditor.analysis.migrations.actions import Action
from auditor.analysis.migrations.steps import Step
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.word_lists import load_table

SCANS = {
    "validation": "validates a constraint in the transaction that locked the table",
    "backfill": "updates all rows in the transaction that locked the table",
}
"""The kinds of actions that block a table only with an earlier lock -> the value of `schema_change.holds`."""
_LOCKING_VERBS = frozenset(
    {"add column", "default", "drop column", "no default", "optional", "rename column", "required", "type"}
)


class _Row(Struct, frozen=True, forbid_unknown_fields=True):
    """A row of `transactions.yaml`."""

    path: str = ""
    text: str = ""
    transaction: bool | None = None


@cache
def _load_rows() -> list[_Row]:
    return convert(load_table(Path(__file__).with_name("transactions.yaml")), dict[str, list[_Row]], strict=False)[
        "rows"
    ]


def _has_transaction(step: Step) -> bool | None:
    """Return whether the tool runs a migration in one transaction, None if this is unknown."""
    if step.has_transaction is not None:
        return step.has_transaction
    if step.file.endswith(".sql") and any(
        statement_action.action.what == "CONCURRENTLY" for statement_action in step.statement_actions
    ):
        return False  # PostgreSQL rejects it in a transaction
    text = decode_text(step.document.data).text
    rows = (row for row in _load_rows() if re.search(row.path, step.file, re.IGNORECASE))
    return next(row.transaction for row in rows if re.search(row.text, text, re.IGNORECASE | re.MULTILINE))


def _blocks_writes(action: Action) -> bool:
    if action.verb == "constraint":
        return bool(action.slow) or action.what == "NOT VALID" or action.kind in {"lock", "table", "trigger"}
    return action.verb in _LOCKING_VERBS or action.kind == "constraint"


def list_locked_scans(step: Step, database: str = "") -> Iterator[tuple[int, bool]]:
    """Yield the position in `actions_for` of each scan that may run under an earlier lock, and whether this is certain."""
    if not any(statement_action.action.kind in SCANS for statement_action in step.statement_actions):
        return
    in_transaction = by_tool = _has_transaction(step)
    locked: dict[str, int] = {}  # table -> the position of its latest lock
    new_columns = set[str]()
    certain_from = line = 0
    for position, statement_action in enumerate(step.actions_for(database)):
        action = statement_action.action
        is_same_query = statement_action.continues or (step.converted and statement_action.line == line)
        line = statement_action.line
        if not in_transaction and not is_same_query:
            certain_from = position
            if in_transaction is False:
                locked.clear()
        if action.kind == "begin":
            in_transaction = True
        elif action.kind == "commit":  # the rest of a file that is sent as one query is a new transaction
            in_transaction = False if by_tool is False else None
            locked.clear()
        elif action.kind in SCANS:
            if action.name in locked and all(f"{action.name}.{name}" in new_columns for name in action.reads):
                yield position, locked[action.name] >= certain_from
        elif action.verb == "rename":
            locked[action.to] = position
        elif _blocks_writes(action):
            locked[action.name] = position
            if action.verb == "add column":
                new_columns.add(action.object)
