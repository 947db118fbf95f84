"""Find PostgreSQL statements that lock a table in use while they read or write all its rows."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action
from auditor.analysis.migrations.contract_facts import sanitize_text
from auditor.analysis.migrations.releases.history import Past
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.steps import Folder, StatementAction, Step
from auditor.model.facts.migrations import SchemaChange
from auditor.model.gap import Gap, gap_at

FRIENDLY = "CONCURRENTLY"
_UNKNOWN_DATABASE = "This migration locks a table in PostgreSQL, but its database is unknown."
_DECLARE = "Set `database` for this folder under `sources.repository.migrations` in `auditor.yaml`."


def may_lock(steps: Iterable[Step]) -> bool:
    return any(doing.action.slow for step in steps for doing in step.doings)


def locks(folder: Folder, past: list[Past], since: int) -> Iterator[tuple[str, SchemaChange] | Gap]:
    """Return statements that lock tables which existed before the migration, or that avoid this with CONCURRENTLY.
    Statements that were released before `since`, in seconds since 1970, are omitted."""
    released = next((state for state in reversed(past) if state.release.time < since), None)
    schema = Schema()
    for step in folder.steps:
        for doing in step.actions_for(folder.database):
            relevant = doing.action.slow or doing.action.what == FRIENDLY
            if (
                relevant
                and not (released is not None and released.has(doing.key))
                and _in_use(doing.action, step, schema)
            ):
                identity, fact = _fact(step, doing)
                if fact.holds and step.converted and not folder.dialect:
                    fact = replace(fact, holds=None)
                    yield gap_at(fact.at, "schema_change.holds", identity, _UNKNOWN_DATABASE, hint=_DECLARE)
                yield identity, fact
            schema.apply(step, doing)
        schema.end()


def _in_use(action: Action, step: Step, schema: Schema) -> bool:
    """Return whether a table existed before this migration, and the statement must check its rows. NOT NULL needs no
    check if the column is already required."""
    table = schema.tables.get(action.name)
    if table is None:
        return True  # no migration made it, so it was there before them all
    state = table.columns.get(action.column)
    created = table.born is not None and table.born.step is step
    return not created and (action.verb not in {"required", "column"} or state is None or not state.column.required)


def _fact(step: Step, doing: StatementAction) -> tuple[str, SchemaChange]:
    action = doing.action
    name = f"{action.object} {action.to}".strip()
    return f"{step.identity}#lock {sanitize_text(name)}", SchemaChange(
        at=step.document.at(line=doing.line or step.line, column=1),
        migration=step.identity,
        change="lock",
        object=sanitize_text(action.object),
        released=False,
        holds=action.slow,
    )
