"""The tables and columns of Django models. Operations of Django name models and fields, so earlier migrations
determine what an operation changes in the database."""

from collections.abc import Iterator
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action
from auditor.analysis.migrations.operation_locks import create_index, create_unique_index


class FieldColumn(Struct, frozen=True):
    """The column of a field, "" if it has none. `pattern` derives the column from the name of the field, and is ""
    if `db_column` sets it. `indexed`, `unique`: Django creates such an index for the field."""

    column: str
    pattern: str = "{}"
    indexed: bool = False
    unique: bool = False


class ModelAction(Action, frozen=True):
    """An operation on a model. `name` is the default name of its table, and `column` the name of a field."""

    model: str = ""
    """The name of the model in code, after the operation."""
    table: str | None = None
    """The `db_table` of the model, None if it is not set."""
    managed: bool | None = None
    """Whether migrations change the table. None if the operation does not set it."""
    proxy: bool = False
    """Whether a new model uses the table of another model."""
    fields: tuple[tuple[str, FieldColumn], ...] = ()
    """The columns of new fields by name."""
    in_state: bool = True
    """Whether the operation changes Django's state of the models."""
    in_database: bool = True
    """Whether the operation changes the database."""

    @property
    def has_indexed_field(self) -> bool:
        return any(field.indexed or field.unique for _, field in self.fields)


class Model(Struct, frozen=True):
    """A model: its name in code, its table, and the columns of its fields. `named`: `db_table` sets the table.
    `proxy`: it uses the table of another model."""

    name: str
    table: str
    named: bool = False
    managed: bool = True
    proxy: bool = False
    fields: dict[str, FieldColumn] = {}


class Models(Struct):
    """The models of an app by the default names of their tables."""

    by_key: dict[str, Model] = {}

    def apply(self, action: ModelAction) -> list[Action]:
        """Return the changes of an operation to the database, and update the models."""
        before = dict(self.by_key)
        old = self.by_key.get(action.name) or Model(action.model, action.name)
        changes = list(self._changes(old, action))
        if not action.in_state:
            self.by_key = before
        return changes if action.in_database and old.managed and not old.proxy else []

    def preview(self, action: Action) -> list[Action]:
        """Return the changes of any action to the database, without updating the models."""
        return Models(dict(self.by_key)).apply(action) if isinstance(action, ModelAction) else [action]

    def _changes(self, old: Model, action: ModelAction) -> Iterator[Action]:
        if action.verb == "create":
            model = Model(
                action.model,
                action.table or action.name,
                action.table is not None,
                action.managed is not False,
                action.proxy,
                dict(action.fields),
            )
            self.by_key[action.name] = model
            if model.managed and not model.proxy:
                yield _to_database_action(action, name=model.table)
        elif action.verb == "drop":
            self.by_key.pop(action.name, None)
            yield _to_database_action(action, name=old.table)
        elif action.verb == "rename":
            yield from self._rename(old, action)
        elif action.verb in {"add column", "column"}:
            yield from self._define_field(old, action)
        elif action.verb in {"drop column", "rename column"}:
            yield from self._remove_field(old, action)
        elif action.managed is not None:
            self.by_key[action.name] = replace(old, managed=action.managed)
        else:
            field = old.fields.get(action.column)
            reads = frozenset(old.fields[name].column if name in old.fields else name for name in action.reads)
            yield _to_database_action(
                action, name=old.table, column=field.column if field else action.column, reads=reads
            )

    def _rename(self, old: Model, action: ModelAction) -> Iterator[Action]:
        """Apply RenameModel, or AlterModelTable, which keeps the name of the model."""
        key = action.to or action.name
        has_db_table = old.named if action.to else action.table is not None
        table = old.table if action.to and old.named else action.table or key
        self.by_key.pop(action.name, None)
        self.by_key[key] = replace(old, name=action.model if action.to else old.name, table=table, named=has_db_table)
        if table != old.table:
            yield _to_database_action(action, name=old.table, to=table)

    def _define_field(self, old: Model, action: ModelAction) -> Iterator[Action]:
        """Apply AddField or AlterField."""
        [(name, new_field)] = action.fields
        old_field = old.fields.get(name, new_field)
        self.by_key[action.name] = replace(old, fields=old.fields | {name: new_field})
        if action.verb == "column" and old_field.column and new_field.column and old_field.column != new_field.column:
            yield Action(
                "rename column", "table", old.table, old_field.column, new_field.column, of_model=action.of_model
            )
        if new_field.column and action.columns:
            yield _to_database_action(action, name=old.table, column=new_field.column)
        before = FieldColumn("") if action.verb == "add column" else old_field
        if new_field.unique and not before.unique:
            yield create_unique_index(old.table)
        elif new_field.indexed and not new_field.unique and (before.unique or not before.indexed):
            yield create_index(old.table)

    def _remove_field(self, old: Model, action: ModelAction) -> Iterator[Action]:
        """Apply RemoveField or RenameField."""
        field = old.fields.get(action.column, FieldColumn(action.column))
        fields = {name: value for name, value in old.fields.items() if name != action.column}
        if action.verb == "drop column":
            self.by_key[action.name] = replace(old, fields=fields)
            if field.column:
                yield _to_database_action(action, name=old.table, column=field.column)
            return
        column = field.pattern.format(action.to) if field.pattern and field.column else field.column
        self.by_key[action.name] = replace(old, fields=fields | {action.to: replace(field, column=column)})
        if column != field.column:
            yield _to_database_action(action, name=old.table, column=field.column, to=column)


def _to_database_action(action: Action, **changes: Any) -> Action:
    """Return the action on the database that corresponds to an action on a model."""
    plain = Action(
        action.verb,
        action.kind,
        action.name,
        action.column,
        action.to,
        action.columns,
        lenient=action.lenient,
        reads=action.reads,
        what=action.what,
        slow=action.slow,
        of_model=action.of_model,
    )
    return replace(plain, **changes)
