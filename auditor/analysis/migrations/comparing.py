"""Compare two schemas to find what code can do with the first, but not with the second."""

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, Column, Type
from auditor.analysis.migrations.datatypes import fits, takes_calls
from auditor.analysis.migrations.schema import ColumnState, PerformedAction, Schema, Table
from auditor.model.facts.migrations import Change

_CHANGES: dict[str, Change] = {
    "rename": "rename",
    "rename column": "rename",
    "drop column": "drop column",
    "rename value": "rename",
    "overwrite": "update",
}


class Loss(Struct, frozen=True):
    """An object that `done` removes or restricts.

    `outside`: no migration created the object. `unsure`: why the loss is uncertain, or "" if it is certain. `maybe`:
    the key of the object for `Schema.has`, if it is removed only if it exists and no migration of the folder created
    it.
    """

    done: PerformedAction
    change: Change
    object: str
    table: str
    outside: bool = False
    unsure: str = ""
    maybe: tuple[str, str] | None = None


_GENERATED = "The columns of the new table are generated at run time."
_UNDEFINED = "The previous definition of the column is unknown."
_UNREAD_DEFAULT = "The default of the required column is not written explicitly, and may be null."
_SOME = "It is unknown whether code needs the rows that the new table omits."


def losses(before: Schema, after: Schema) -> list[Loss]:
    """Return what code can no longer do, once for each cause and object. If a table is removed, its columns are not
    listed."""
    by_cause: dict[tuple[tuple[int, int], str], Loss] = {}
    for loss in (*_tables(before, after), *_things(before, after), *_missing_objects(before, after)):
        if before.holds(loss.done):
            continue  # the older schema includes this action, too
        existing = by_cause.get((loss.done.key, loss.object))
        if existing is None or (existing.unsure and not loss.unsure):
            by_cause[loss.done.key, loss.object] = loss
    rebuilt = {
        loss.done.key: loss for loss in reversed(by_cause.values()) if loss.unsure and loss.done.action.verb == "create"
    }
    # a table that is created again is reported once, not for each column
    for key, loss in list(by_cause.items()):
        if loss.unsure and rebuilt.get(loss.done.key, loss) is not loss:
            del by_cause[key]
    whole = {loss.done.key for loss in by_cause.values() if loss.object == loss.done.action.object}
    return [
        loss
        for loss in by_cause.values()
        if loss.done.key not in whole
        or loss.object == loss.done.action.object
        or loss.done.action.verb == "create"
        or _is_dependent(loss)
    ]


def _is_dependent(loss: Loss) -> bool:
    """Return whether CASCADE removes an object that is not a part of the dropped one. Code can use either of them."""
    action = loss.done.action
    return action.cascade and not loss.object.startswith(f"{action.object}.")


def _tables(before: Schema, after: Schema) -> Iterator[Loss]:
    outside = {name for (kind, name) in after.gone if kind == "table"} | set(after.tables)
    for name, old in before.tables.items():
        new = after.tables.get(name)
        if new is old:
            continue
        if new is None:
            if (cause := after.took(("table", name))) is not None:
                yield Loss(cause, _drop_change(cause, old), name, name, outside=old.outside)
        elif new.emptied is not None and new.emptied is not old.emptied and not before.holds(new.emptied):
            unsure = _SOME if new.wanted <= new.rows | new.some else ""
            yield Loss(new.emptied, _empty_change(new.emptied, old), name, name, outside=old.outside, unsure=unsure)
            if unsure or new.emptied.action.verb == "empty":
                yield from _columns(name, old, new, before, after)
        else:
            yield from _columns(name, old, new, before, after)
    for name in sorted(outside - set(before.tables)):
        yield from _losses_of_unknown_table(name, before, after)


def _losses_of_unknown_table(name: str, before: Schema, after: Schema) -> Iterator[Loss]:
    """Yield the losses of a table that no migration created. Such a table existed before the first migration, even if
    only a later migration mentions it."""
    new = after.tables.get(name)
    gone = after.gone.get(("table", name))
    if new is not None and new.outside:
        yield from _columns(name, Table("table", {}, None, open=True, outside=True), new, before, after)
        if new.emptied is not None:
            yield Loss(new.emptied, _empty_change(new.emptied, new), name, name, outside=True)
    elif gone is not None and gone.outside and (new is None or new.emptied is not None):
        yield Loss(gone.done, _drop_change(gone.done, None), name, name, outside=True)


def _missing_objects(before: Schema, after: Schema) -> Iterator[Loss]:
    """Yield the losses of objects that are removed only if they exist, and that no migration created."""
    for key, done in after.missed.items():
        kind, name = key
        change: Change = "rename" if done.action.verb in {"rename", "rename column"} else "drop"
        if before.has(key) or (after.has(key) and kind != "table"):
            continue
        if kind == "column":
            yield Loss(done, _CHANGES.get(done.action.verb, "drop column"), name, done.action.name, maybe=key)
        elif kind == "table":
            yield Loss(done, _drop_change(done, None), name, name, maybe=key)
        else:
            yield Loss(done, change, _without_arguments(key), "", maybe=key)


def _drop_change(done: PerformedAction, old: Table | None) -> Change:
    if done.action.verb == "rename":
        return "rename"
    return "drop" if old is not None and old.kind == "view" else "drop table"


def _empty_change(done: PerformedAction, old: Table) -> Change:
    if done.action.verb == "empty":
        return "delete" if done.action.what.startswith("DELETE") else "truncate"
    return _drop_change(done, old)


def _columns(name: str, old: Table, new: Table, before: Schema, after: Schema) -> Iterator[Loss]:
    if old.kind == "table" and new.kind == "view":
        gone = after.gone.get(("table", name))
        if gone is not None and not new.of:
            yield Loss(gone.done, _drop_change(gone.done, old), name, name)
            return
    rebuilt = new.born if ("table", name) in after.gone or new.kind == "view" else None
    for column in old.columns:
        removal = new.gone.get(column)
        cause = removal.done if removal is not None else None if new.open else rebuilt
        if cause is None and rebuilt is not None and rebuilt.action.what == GENERATED and column not in new.columns:
            yield Loss(rebuilt, "drop column", f"{name}.{column}", name, unsure=_GENERATED)
            continue
        cause = cause or after.missed.get(("column", f"{name}.{column}"))
        if column not in new.columns and cause is not None:
            change = _CHANGES.get(cause.action.verb, "drop column")
            yield Loss(cause, change, f"{name}.{column}", name, outside=old.outside)
    for column, removed in new.gone.items():
        if removed.outside and column not in old.columns and column not in new.columns:
            change = _CHANGES.get(removed.done.action.verb, "drop column")
            yield Loss(removed.done, change, f"{name}.{column}", name, outside=True)
    renamings = (removed for removed in new.gone.values() if removed.done.action.verb == "rename column")
    renamed = {number for removed in renamings for number in removed.rows}
    for column, state in new.columns.items():
        previous = old.columns.get(column)
        if previous is None and state.values & renamed:
            continue  # it was renamed, and its old name is reported
        may_exist = old.open or state.outside
        if state is previous or (previous is None and may_exist and state.typed is None and state.required is None):
            cause = state.emptied or state.default_removed
            if previous is None and cause is not None and cause.step.converted:  # a plugin can convert the name
                change = "update" if state.emptied else "not null"
                yield Loss(cause, change, f"{name}.{column}", name, outside=True, unsure=_UNDEFINED)
            continue
        outside = old.outside or state.outside
        yield from (
            Loss(cause, change, f"{name}.{column}", name, outside=outside, unsure=unsure)
            for cause, change, unsure in _column_losses(previous, state, before, after, old_open=may_exist)
            if cause.action.verb != "create" or rebuilt is not None
        )


def _column_losses(
    old: ColumnState | None, new: ColumnState, before: Schema, after: Schema, *, old_open: bool
) -> Iterator[tuple[PerformedAction, Change, str]]:
    """Yield what is no longer possible with a column, at most once for each cause."""
    column = new.column
    unsure = _UNREAD_DEFAULT if column.unread_default else ""
    is_added = new.typed is not None and new.typed.action.verb == "add column"
    if old is None and (is_added or not old_open):
        cause = _cause_of_requirement(new.required, new.default_removed)
        if column.required and not column.has_default and cause is not None:
            yield cause, "not null", unsure
        return
    if new.emptied is not None and (old is None or new.emptied is not old.emptied):
        yield new.emptied, _CHANGES.get(new.emptied.action.verb, "drop column"), ""
        return
    was = old.column if old is not None else None
    if new.unwritable is not None and (was is None or was.writable):
        yield new.unwritable, "type", ""
    elif column.required and new.required is not None and (was is None or not was.required) and _insert_fails(was, new):
        restated = was is None and new.required.action.verb in {"column", "create"}
        yield new.required, "not null", "It is unknown whether the column was required before." if restated else unsure
    elif (
        column.required
        and not column.has_default
        and new.default_removed is not None
        and (was is None or was.may_have_default)
    ):
        yield new.default_removed, "not null", unsure
    if new.typed is not None and (was is None or was.type != column.type):
        same = fits(_resolve_enum(was.type, before) if was is not None else Type(), _resolve_enum(column.type, after))
        if same is not True:
            which = "new" if column.type.is_class else "previous"
            yield new.typed, "type", "" if same is False else f"The {which} type of the column is unknown."


def _insert_fails(was: Column | None, new: ColumnState) -> bool:
    """Return whether an INSERT fails if it omits a required column. ActiveRecord inserts the default that it knows,
    or else NULL."""
    code = new.required is not None and new.required.step.file.endswith(".rb")
    return not new.column.has_default or (code and (was is None or not was.has_default))


def _cause_of_requirement(*causes: PerformedAction | None) -> PerformedAction | None:
    """Return the change that made a column mandatory in INSERT statements. Other changes take precedence over the one
    that added the column, because they are later."""
    known_causes = [cause for cause in causes if cause is not None]
    return max(known_causes, key=lambda cause: cause.action.verb != "add column", default=None)


def _resolve_enum(kind: Type, schema: Schema) -> Type:
    """Return an enum type with its values instead of its name. Other types are returned unchanged."""
    thing = schema.things.get(("type", kind.name))
    return replace(kind, name="enum", values=thing.values) if thing is not None and thing.kind == "enum" else kind


def _things(before: Schema, after: Schema) -> Iterator[Loss]:
    for key, old in before.things.items():
        new = after.things.get(key)
        if new is None:
            if (done := after.took(key)) is not None and not _accepts_old_calls(key, old.arguments, after):
                yield Loss(done, "rename" if done.action.verb == "rename" else "drop", _without_arguments(key), "")
        elif (
            new is not old
            and new.kind == "enum"
            and (missing := [value for value in old.values if value not in new.values])
        ):
            causes = dict(new.lost)
            cause = causes.get(missing[0], new.born)
            if cause is not None:
                yield Loss(cause, _CHANGES.get(cause.action.verb, "drop"), key[1], "")
    for key, gone in after.gone.items():
        # a sequence without a `CREATE SEQUENCE` belongs to a column, and code does not use its name
        if key[0] not in {"table", "sequence"} and gone.outside and key not in before.things:
            action = gone.done.action
            if not _accepts_old_calls(key, None if action.open else action.columns, after):
                change: Change = "rename" if action.verb == "rename" else "drop"
                yield Loss(gone.done, change, _without_arguments(key), "", outside=True)
    for key, new in after.things.items():
        if new.born is None and key not in before.things:
            for _, done in new.lost:
                yield Loss(done, "rename" if done.action.verb == "rename value" else "drop", key[1], "", outside=True)


def _without_arguments(key: tuple[str, str]) -> str:
    """Return the name of an object. For a routine, the arguments are omitted."""
    return key[1].partition("(")[0] if key[0] == "routine" else key[1]


def _accepts_old_calls(key: tuple[str, str], arguments: tuple[Column, ...] | None, after: Schema) -> bool:
    """Return whether an existing routine accepts the calls of a removed one."""
    return key[0] == "routine" and any(
        candidate[0] == "routine"
        and _without_arguments(candidate) == _without_arguments(key)
        and takes_calls(arguments, thing.arguments)
        for candidate, thing in after.things.items()
    )
