"""Find PostgreSQL statements that lock a table in use while they read or write all its rows."""

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import partial

from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, Action, Type
from auditor.analysis.migrations.contract_facts import sanitize_text
from auditor.analysis.migrations.datatypes import fits
from auditor.analysis.migrations.python.django_models import ModelAction
from auditor.analysis.migrations.releases.history import Past
from auditor.analysis.migrations.schema import ColumnState, Schema
from auditor.analysis.migrations.sql.transactions import SCANS, list_locked_scans
from auditor.analysis.migrations.steps import Folder, Step
from auditor.model.facts.migrations import SchemaChange
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id

FRIENDLY = "CONCURRENTLY"
_UNKNOWN_DATABASE = "This migration locks a table in PostgreSQL, but its database is unknown."
_DECLARE = "Set `database` for this folder under `sources.repository.migrations` in `auditor.yaml`."
_UNKNOWN_INDEX = "The table or the options of this index are not written explicitly."
_WRITE_INDEX = "Write the name of the table and the options in the call."
_UNKNOWN_BOUNDS = "It is unknown whether a `CHECK` constraint of this table implies the bounds of the partition."
_REPEAT_BOUNDS = "Write the same values in the constraint and in `FOR VALUES`."
_UNKNOWN_TRANSACTION = "This statement blocks the table if the migration runs in one transaction, which is unknown."
_SPLIT_MIGRATION = "Move the statement to a later migration, and deploy that migration separately."
_UNKNOWN_FIELD = "It is unknown whether this field could be NULL before, because no migration that was read creates it."
_ADD_MIGRATION = "Add the migration that creates the field to this folder."
_SCRIPTS = (".py", ".rb")
_TEXTS = frozenset({"text", "varchar"})
_CONVERTED = _TEXTS | {
    "bigint",
    "boolean",
    "char",
    "date",
    "double",
    "int",
    "json",
    "numeric",
    "real",
    "smallint",
    "uuid",
}
"""Types whose storage is known. Others, such as domains, can share that of another type."""
_TIMES = frozenset({"timestamp", "timestamptz"})
"""Types with the same storage in the time zone UTC."""


def may_lock(folder: Folder, steps: Iterable[Step]) -> bool:
    return _may_be_postgres(folder) and any(_has_slow_action(step) or any(list_locked_scans(step)) for step in steps)


def _may_be_postgres(folder: Folder) -> bool:
    return folder.dialect in {"postgres", ""}


def _has_slow_action(step: Step) -> bool:
    # Outside SQL files, the indexes of a new table often are separate operations.
    created = {action.name for action in step.actions if action.verb == "create" and step.file.endswith(_SCRIPTS)}
    return any(
        action.slow or (isinstance(action, ModelAction) and action.has_indexed_field)
        for action in step.actions
        if action.name not in created
    )


def locks(folder: Folder, past: list[Past], since: int) -> Iterator[tuple[str, SchemaChange] | Gap]:
    """Return statements that lock tables which existed before the migration, or that avoid this with CONCURRENTLY.
    Statements that were released before `since`, in seconds since 1970, are omitted."""
    if not _may_be_postgres(folder):
        return
    released = next((state for state in reversed(past) if state.release.time < since), None)
    schema, constraints, repeats = Schema(), _Constraints(), Counter[int]()
    for step in folder.steps:
        scans = dict(list_locked_scans(step, folder.database))
        reported = set[str]()
        for position, written in enumerate(step.actions_for(folder.database)):
            repeats[written.key] += 1
            is_old = released is not None and released.has(written.key, repeats[written.key])
            for action in schema.models.preview(written.action):
                is_new_scan = position in scans and _identify(step, action) not in reported
                if (
                    (action.slow or action.what == FRIENDLY or is_new_scan)
                    and not is_old
                    and _in_use(action, step, schema)
                    and (reads_rows := _reads_rows(action, schema, constraints)) is not False
                ):
                    identity, fact = _fact(step, action, written.line)
                    reported.add(identity)
                    explain = partial(gap_at, fact.at, "schema_change.holds", identity)
                    gap = None
                    if fact.holds and not folder.is_dialect_known:
                        gap = explain(
                            _UNKNOWN_DATABASE, "migration.unknown-database", hint=_DECLARE, hint_type="source"
                        )
                    elif action.what == GENERATED:
                        gap = explain(_UNKNOWN_INDEX, "migration.unknown-index", hint=_WRITE_INDEX)
                    elif reads_rows is None and action.of_model:
                        gap = explain(_UNKNOWN_FIELD, "migration.unknown-field", hint=_ADD_MIGRATION)
                    elif reads_rows is None:
                        gap = explain(_UNKNOWN_BOUNDS, "migration.unknown-bounds", hint=_REPEAT_BOUNDS)
                    elif scans.get(position) is False:
                        gap = explain(_UNKNOWN_TRANSACTION, "migration.unknown-transaction", hint=_SPLIT_MIGRATION)
                    if gap is not None:
                        yield gap
                    yield identity, fact if gap is None else replace(fact, holds=None)
                constraints.apply(action)
            schema.apply(step, written)
        schema.end()


class _Constraints:
    """The CHECK constraints, the indexes, the keys and the partition key of each table."""

    def __init__(self) -> None:
        self._by_table: dict[str, list[Action]] = {}
        self._by_name: dict[str, list[Action]] = {}
        """The name of an entry -> all entries of its table."""

    def apply(self, action: Action) -> None:
        own = self._by_table.setdefault(action.name, [])
        if action.kind in {"check", "index", "key", "partition key"} and action.verb == "constraint":
            generated = [
                action.name.rpartition(".")[2],
                *(action.reads if len(action.reads) == 1 else ()),
                "idx" if action.kind == "index" else action.kind,
            ]
            own.append(replace(action, to=action.to or "_".join(generated)))
            self._by_name[own[-1].to] = own
        elif action.kind == "validation":
            own[:] = [replace(each, what="") if action.to in {"", each.to} else each for each in own]
        elif action.kind == "dropped check":
            own[:] = [each for each in own if each.kind != "check" or action.to not in {"", each.to}]
        elif action.kind == "dropped index":
            entries = self._by_name.get(action.to, [])
            entries[:] = [each for each in entries if (each.kind, each.to) != ("index", action.to)]
        elif action.verb == "drop column":
            own[:] = [each for each in own if action.column not in each.reads]
        elif action.verb == "rename column":
            own[:] = [
                replace(each, reads=each.reads - {action.column} | {action.to}) if action.column in each.reads else each
                for each in own
            ]
        elif action.verb == "drop":
            own[:] = [each for each in own if action.kind == "constraint" and each.to != action.to]
        elif action.verb == "rename":
            self._by_table[action.to] = self._by_table.pop(action.name)

    def find(self, table: str, kind: str, *, is_valid: bool = True) -> list[Action]:
        """Return the valid entries of a table, or those that are not validated."""
        own = self._by_table.get(table, ())
        return [each for each in own if each.kind == kind and (each.what != "NOT VALID") == is_valid]

    def may_contain_null(self, table: str, state: ColumnState) -> bool:
        """Return whether a column is optional, or required only by a check that is not validated. In a schema
        builder, a call that is not recorded can validate the check."""
        if any(check.column == state.column.name for check in self.find(table, "check")):
            return False
        required = state.required
        cause = required.action.what if required and not required.step.converted else ""
        pending = (each for each in self.find(table, "check", is_valid=False) if state.column.name in each.reads)
        return not state.column.required or any(cause in {"CHECK ", f"CHECK {each.to}"} for each in pending)


def _in_use(action: Action, step: Step, schema: Schema) -> bool:
    """Return whether a table existed before this migration. If no migration created it, it existed before all."""
    table = schema.tables.get(action.name)
    if table is None:  # a function of the migration can stand before the call that creates its table
        return all((other.verb, other.name) != ("create", action.name) for other in step.actions)
    return table.born is None or table.born.step is not step


def _reads_rows(action: Action, schema: Schema, constraints: _Constraints) -> bool | None:
    """Return whether a statement must process all rows, None if this is unknown."""
    columns = schema.tables[action.name].columns if action.name in schema.tables else {}
    state = columns.get(action.column)
    if action.verb == "type":
        if action.what == "USING" or any(action.column in one.reads for one in constraints.find(action.name, "check")):
            return True
        if state is not None and {state.column.type.name, action.type.name} == _TIMES:  # indexes are built again
            entries = [*constraints.find(action.name, "index"), *constraints.find(action.name, "key")]
            return any(action.column in entry.reads for entry in entries)
        return state is not None and _needs_conversion(state.column.type, action.type)
    if action.verb == "column" and action.of_model and state is None:  # Django repeats a whole field for any change
        return None
    if action.verb in {"required", "column"}:
        return state is None or constraints.may_contain_null(action.name, state)
    if action.what == "ONLY":  # it has no effect on a table without partitions
        is_created = action.name in schema.tables and schema.tables[action.name].born is not None
        return is_created and not constraints.find(action.name, "partition key")
    if action.kind == "validation":
        return all(check.to != action.to for check in constraints.find(action.name, "check"))
    optional = (name for name, each in columns.items() if constraints.may_contain_null(action.name, each))
    if action.kind == "primary key":
        indexes = {index.to: index.reads for index in constraints.find(action.name, "index")}
        return not indexes.get(action.to, frozenset()).isdisjoint(optional)
    if action.kind != "partition":
        return True
    keys = {name for key in constraints.find(action.to, "partition key") for name in key.reads}
    checks = [check for check in constraints.find(action.name, "check") if not keys or keys & check.reads]
    values = {value for check in checks for value in check.values}
    if not values or not keys.isdisjoint(optional):  # NULL satisfies a check
        return True
    return False if values.issuperset(action.values) else None


def _needs_conversion(old: Type, new: Type) -> bool:
    """Return whether a change of the type is known to rewrite all rows."""
    names = {old.name, new.name}
    if names <= _TEXTS:
        return not fits(old, new)
    if names == {"numeric"}:
        return not fits(old, new) or (bool(new.sizes) and sum(old.sizes[1:]) != sum(new.sizes[1:]))
    if names <= _TIMES:
        return False
    return (old != new or old.storage != new.storage) and names <= _CONVERTED | _TIMES


def _identify(step: Step, action: Action) -> str:
    name = " ".join(filter(None, (action.object, action.to, action.kind if action.kind in SCANS else "")))
    if action.what == FRIENDLY and not action.to:  # it must not hide another index without a name
        name += " concurrently"
    return join_id(step.identity, f"lock {sanitize_text(name)}")


def _fact(step: Step, action: Action, line: int) -> tuple[str, SchemaChange]:
    return _identify(step, action), SchemaChange(
        at=step.document.at(line=line or step.line, column=1),
        migration=step.identity,
        change="lock",
        object=sanitize_text(action.object),
        released=False,
        holds=SCANS.get(action.kind, action.slow),
    )
