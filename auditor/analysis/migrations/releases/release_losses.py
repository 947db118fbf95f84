"""Find what the migrations of each release remove or restrict that the code of the previous release may use."""

import re
from collections.abc import Iterable
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.migrations.actions import TAKES, Action
from auditor.analysis.migrations.comparing import Loss, losses
from auditor.analysis.migrations.contract_facts import Removal
from auditor.analysis.migrations.other_mentions import UnparsedMigrations
from auditor.analysis.migrations.releases.history import Line
from auditor.analysis.migrations.releases.releases import Release
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.settings import KNOWN
from auditor.analysis.migrations.steps import Folder, StatementAction, Step

_UNSURE = "Other migrations could not be read, so it is unknown whether a release contains this object."
_NOT_CREATED = "No earlier migration creates this table, but it may exist, because the previous release uses its name."


_HARMLESS = frozenset(["create", "add value", "default", "optional", "constraint", "call", "fill", "copy"])


def may_take(steps: Iterable[Step]) -> bool:
    """Return whether any migration does more than add objects."""
    return any(action.verb not in _HARMLESS and not _adds(action) for step in steps for action in step.actions)


def _adds(action: Action) -> bool:
    return action.verb == "add column" and all(column.has_default or not column.required for column in action.columns)


def is_schema_dump(folder: Folder, folders: Iterable[Folder]) -> bool:
    """Return whether a folder contains only a dump of the schema that migrations in other folders create. Code
    generators read such dumps, and new databases are created from them."""
    actions = [action for step in folder.steps for action in step.actions]
    tables = {action.name for action in actions if action.verb == "create" and action.kind == "table"}
    other_steps = (step for other in folders if other is not folder for step in other.steps)
    created = {action.name for step in other_steps for action in step.actions if action.verb == "create"}
    return bool(tables) and tables <= created and not any(action.verb in _MOVES for action in actions)


_MOVES = TAKES | {"add column", "column", "type"}
"""Actions that occur in migrations, but not in schema dumps."""


def databases(folder: Folder) -> list[Folder]:
    """Return a copy of the folder for each database to which some of its statements are limited, or else the folder
    itself."""
    names = {name for step in folder.steps for each in step.statement_actions for name in each.only} & KNOWN
    return [replace(folder, database=database) for database in sorted(names)] or [folder]


def replay(folder: Folder) -> Schema:
    """Return the schema after all migrations of a folder."""
    schema = Schema()
    schema.run(folder.steps, folder.database)
    return schema


def losses_by_release(
    folder: Folder,
    now: Schema,
    past: Line,
    other_schemas: Iterable[tuple[Schema, Schema]],
    mentions: UnparsedMigrations,
    *,
    whole: bool,
) -> list[Removal]:
    """Return the losses of a folder in the order of releases.

    `other_schemas`: for each other folder that migrates this database, the schema at the last release and the current
    schema. `whole`: all migrations of the repository were read.
    """
    places = _places(folder)
    other_schemas = list(other_schemas)
    listed: set[tuple[tuple[int, int], str]] = set()
    out: list[Removal] = []

    def add(loss: Loss, release: Release | None, before: Release | None) -> None:
        place = places.get(loss.done.key)
        if place is not None and not loss.unsure and loss.change in _WHOLE and _may_be_created_again(loss, place):
            loss = replace(loss, unsure=f"A statement that could not be read may create {loss.object} again.")
        only_if_used = False
        if loss.maybe is not None and not _was_created_elsewhere(loss.maybe, other_schemas, mentions, folder, before):
            only_if_used = now.has(loss.maybe) or not mentions.names(loss.object)
            if only_if_used and (loss.maybe[0] != "table" or (loss.done.action.kind == "view" and now.has(loss.maybe))):
                return
            loss = replace(loss, unsure=_NOT_CREATED if only_if_used else _UNSURE)
        if place is not None and (loss.done.key, loss.object) not in listed:
            listed.add((loss.done.key, loss.object))
            out.append(Removal(loss, *place, release, before, only_if_used))

    for earlier, later in pairwise(past.releases):
        for loss in later.losses:
            add(loss, later.release, earlier.release)
    last = past.releases[-1].release if past.releases else None
    for loss in losses(past.schema, now):
        if not loss.outside:
            add(loss, None, last)
        elif not _is_created_elsewhere(loss, other_schemas):
            add(loss if whole else replace(loss, unsure=_UNSURE), None, last)
    return out


def _was_created_elsewhere(
    key: tuple[str, str],
    other_schemas: list[tuple[Schema, Schema]],
    mentions: UnparsedMigrations,
    folder: Folder,
    before: Release | None,
) -> bool:
    """Return whether another folder or the dump of the previous release creates an object."""
    if any(schema.has(key) for schema, _ in other_schemas):
        return True
    return key[0] == "table" and before is not None and key[1] in mentions.tables_in_dump(before, folder.path)


_WHOLE = frozenset({"drop table", "drop", "rename"})


def _may_be_created_again(loss: Loss, place: tuple[Step, StatementAction]) -> bool:
    """Return whether a statement that could not be read may create a removed object again. The statement must be in
    the same migration after the removal, and name the object."""
    step, statement_action = place
    lines = {line for _, line in step.errors if line >= statement_action.line}
    name = re.compile(rf"\b{re.escape(loss.object.rpartition('.')[2])}\b", re.IGNORECASE)
    return any(
        statement.line in lines
        and _MAKES.search(statement.text) is not None
        and name.search(statement.text) is not None
        for statement in step.statements
    )


_MAKES = re.compile(r"\b(?:CREATE|RENAME|ADD)\b", re.IGNORECASE)


def _places(folder: Folder) -> dict[tuple[int, int], tuple[Step, StatementAction]]:
    """Return the current migration and action for each schema change."""
    counts: dict[int, int] = {}
    places = {}
    for step in folder.steps:
        for statement_action in step.actions_for(folder.database):
            count = counts[statement_action.key] = counts.get(statement_action.key, 0) + 1
            places[statement_action.key, count] = step, statement_action
    return places


def _is_created_elsewhere(loss: Loss, other_schemas: list[tuple[Schema, Schema]]) -> bool:
    """Return whether another folder creates the table, and no release contains it."""
    is_in_other_schema = any(loss.table in schema.tables for schema, _ in other_schemas)
    return not is_in_other_schema and any(
        loss.table in schema.tables or ("table", loss.table) in schema.gone for _, schema in other_schemas
    )
