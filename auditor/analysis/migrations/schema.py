"""A model of a database schema. It applies the statements of migrations in order."""

from collections.abc import Iterable

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, Action, Column, Type
from auditor.analysis.migrations.python.django_models import ModelAction, Models
from auditor.analysis.migrations.steps import StatementAction, Step

TYPES = frozenset({"enum", "domain", "type"})
_ROUTINES = frozenset({"function", "procedure", "aggregate", "routine", "package"})
_SHOWN = frozenset({"table", "view"})

_EXTENSION_TYPES = {"postgis": ("geography", "geometry"), "vector": ("halfvec", "sparsevec", "vector")}
"""The column types of extensions. Most other extensions have one type with their own name, such as `citext`."""


class PerformedAction(Struct, frozen=True):
    """An action that a migration performed. `key` is unique within a replay, and is the same in each replay that
    contains the action."""

    step: Step
    statement_action: StatementAction
    key: tuple[int, int]

    @property
    def action(self) -> Action:
        return self.statement_action.action


class ColumnState(Struct, frozen=True):
    """A column, and the actions that set its properties."""

    column: Column
    values: frozenset[int] = frozenset()
    """Identifiers of the columns whose values this column contains."""
    typed: PerformedAction | None = None
    required: PerformedAction | None = None
    default_removed: PerformedAction | None = None
    unwritable: PerformedAction | None = None
    emptied: PerformedAction | None = None
    """The action that removed the values of an earlier column with this name."""
    outside: bool = False
    """Whether no migration created the column."""


class RemovedObject(Struct, frozen=True):
    """An object that a migration removed."""

    done: PerformedAction
    """The action that removed the object."""
    rows: frozenset[int] = frozenset()
    """Identifiers of the rows that the object contained."""
    outside: bool = False
    """Whether no migration created the object."""
    taken: tuple[PerformedAction, frozenset[int]] | None = None
    """An earlier action that removed rows, and these rows."""


class Table(Struct):
    """A table or view."""

    kind: str
    columns: dict[str, ColumnState]
    born: PerformedAction | None
    open: bool = False
    """Whether the table may have more columns."""
    outside: bool = False
    """Whether no migration created the table."""
    rows: frozenset[int] = frozenset()
    """Identifiers of the rows that the table contains."""
    wanted: frozenset[int] = frozenset()
    """The rows of an earlier table with this name, which `emptied` removed."""
    emptied: PerformedAction | None = None
    gone: dict[str, RemovedObject] = {}
    """The removed columns."""
    reads: frozenset[str] = frozenset()
    of: str = ""
    taken: tuple[PerformedAction, frozenset[int]] | None = None
    """An earlier action that removed rows, and these rows."""
    some: frozenset[int] = frozenset()
    """The rows of which a part may be missing."""

    def fill(self, rows: frozenset[int], *, some: bool) -> None:
        """Add the rows of another table. Two copies of the same rows, each with a condition, count as a complete
        copy."""
        if some and not rows <= self.some:
            self.some |= rows - self.rows
        else:
            self.rows |= rows
            self.some -= rows
        self.clear_restored_losses()

    def clear_restored_losses(self) -> None:
        """Clear `emptied` if the table contains all rows that this action removed. Repeat this for `taken`."""
        while self.emptied is not None and self.wanted <= self.rows:
            (self.emptied, self.wanted), self.taken = self.taken or (None, frozenset()), None

    def copy(self) -> Table:
        return replace(self, columns=dict(self.columns), gone=dict(self.gone))


class Thing(Struct, frozen=True):
    """An object other than a table or view, such as an enum with its values, a routine or a sequence. `inner`: only
    the database itself calls it; `arguments`: None if the statement does not specify them."""

    kind: str
    born: PerformedAction | None
    values: tuple[str, ...] = ()
    inner: bool = False
    lost: tuple[tuple[str, PerformedAction], ...] = ()
    arguments: tuple[Column, ...] | None = None


class Schema:
    """The state of a schema. `tables`: tables and views by name; `things`: other objects by (group, name); `gone`:
    the action that removed the last object with a name; `missed`: actions that drop or rename an object only if it
    exists, where no migration created it (the key of a column is "column" and its name with the table); `counts`:
    how often each action was performed, by its key; `models`: the models of a Django app."""

    def __init__(self) -> None:
        self.tables: dict[str, Table] = {}
        self.things: dict[tuple[str, str], Thing] = {}
        self.gone: dict[tuple[str, str], RemovedObject] = {}
        self.missed: dict[tuple[str, str], PerformedAction] = {}
        self.counts: dict[int, int] = {}
        self.models = Models()
        self._own: set[str] = set()
        self._passing: set[str] = set()
        self._rows = 0

    def snapshot(self) -> Schema:
        """Return a copy of the current schema. Later changes to one do not affect the other."""
        schema = Schema()
        schema.tables, schema.things, schema.gone = dict(self.tables), dict(self.things), dict(self.gone)
        schema.missed, schema.counts, schema._rows = dict(self.missed), dict(self.counts), self._rows
        schema.models = Models(dict(self.models.by_key))
        self._own = set()
        return schema

    def run(self, steps: Iterable[Step], database: str = "") -> None:
        for step in steps:
            for statement_action in step.actions_for(database):
                self.apply(step, statement_action)
            self.end()

    def end(self) -> None:
        """End a migration and remove its temporary tables, which exist only during its session."""
        for name in self._passing:
            self.tables.pop(name, None)
            self.gone.pop(("table", name), None)
        self._passing.clear()

    def holds(self, done: PerformedAction) -> bool:
        """Return whether this schema includes an action from another replay."""
        return self.counts.get(done.key[0], 0) >= done.key[1]

    def has(self, key: tuple[str, str]) -> bool:
        """Return whether the schema contains an object, given its key in `missed`."""
        kind, name = key
        if kind == "column":
            table = self.tables.get(name.rpartition(".")[0])
            return table is not None and name.rpartition(".")[2] in table.columns
        return name in self.tables if kind == "table" else key in self.things

    def took(self, key: tuple[str, str]) -> PerformedAction | None:
        """Return the action that removed an object, including actions that remove it only if it exists."""
        gone = self.gone.get(key)
        return gone.done if gone is not None else self.missed.get(key)

    def apply(self, step: Step, statement_action: StatementAction) -> None:
        count = self.counts[statement_action.key] = self.counts.get(statement_action.key, 0) + 1
        written = statement_action.action
        for action in self.models.apply(written) if isinstance(written, ModelAction) else [written]:
            changed = statement_action if action is written else replace(statement_action, action=action)
            self._apply(action, PerformedAction(step, changed, (statement_action.key, count)))

    def _apply(self, action: Action, done: PerformedAction) -> None:
        if action.verb == "create":
            self._create(action, done)
        elif action.verb == "drop":
            self._drop(action, done)
        elif action.verb == "rename":
            self._rename(action, done)
        elif action.verb in {"add value", "drop value", "rename value"}:
            self._value(action, done)
        elif action.verb == "copy":
            self._copy(action)
        elif action.verb not in {"constraint", "call"}:
            self._change(action, done)

    def _table(self, name: str) -> Table:
        """Return a table that can be changed. If no migration created it, it existed before all migrations:
        otherwise, the statement would fail."""
        if name not in self.tables:
            self.tables[name] = Table("table", {}, None, open=True, outside=True, rows=self._allocate_row_id())
        elif name not in self._own:
            self.tables[name] = self.tables[name].copy()
        self._own.add(name)
        return self.tables[name]

    def _allocate_row_id(self) -> frozenset[int]:
        self._rows += 1
        return frozenset({self._rows})

    def _new_column(self, column: Column, done: PerformedAction) -> ColumnState:
        """Return the state of a new column."""
        return ColumnState(
            column,
            self._allocate_row_id(),
            typed=done,
            required=done if column.required else None,
            default_removed=None if column.has_default else done,
            unwritable=None if column.writable else done,
        )

    def _create(self, action: Action, done: PerformedAction) -> None:
        if action.kind not in _SHOWN:
            key = (group(action.kind), _signature(action))
            if key not in self.things or not action.lenient:
                arguments = None if action.open else action.columns
                inner = action.what == "trigger"
                self.things[key] = Thing(action.kind, done, action.values, inner=inner, arguments=arguments)
            return
        old = self.tables.get(action.name)
        if old is not None and action.lenient:
            return
        if action.what == "temporary":
            self._passing.add(action.name)
        if old is not None and action.replace and action.kind == "table":
            self.gone["table", action.name] = RemovedObject(done, old.rows)
        columns, complete = self._columns(action, done)
        table = Table(
            action.kind,
            columns,
            done,
            open=not complete,
            rows=self._allocate_row_id(),
            reads=action.reads,
            of=action.of,
        )
        if action.of and action.kind == "table" and (source := self.tables.get(action.of)) is not None:
            table.fill(source.rows, some=action.some)
        self._place(action.name, table)

    def _columns(self, action: Action, done: PerformedAction) -> tuple[dict[str, ColumnState], bool]:
        """Return the columns of a new table or view, and whether the list is complete. It includes columns of the
        table on which the new one is based."""
        state = {column.name: self._new_column(column, done) for column in action.columns}
        source = self.tables.get(action.of or action.to)
        if source is not None and action.of:
            state = {name: source.columns.get(name, new_column) for name, new_column in state.items()}
        if not action.open:
            return state, True
        if source is None:
            return state, False
        return dict(source.columns) | state, not source.open

    def _place(self, name: str, table: Table) -> None:
        """Add a table under a name. The rows of an earlier table with this name are lost, unless the new table
        contains them."""
        before = self.gone.get(("table", name))
        if before is not None and table.kind == "table":
            table.emptied, table.wanted, table.taken = before.done, before.rows, before.taken
            table.clear_restored_losses()
        self.tables[name] = table
        self._own.add(name)

    def _drop(self, action: Action, done: PerformedAction) -> None:
        if action.kind == "constraint":
            self._drop_constraint(action)
        elif action.kind in _SHOWN:
            self._drop_table(action, done)
        elif action.kind == "schema":
            inside = [name for name in self.tables if name.startswith(action.name + ".")]
            for name in inside:
                self._remove(name, done)
            for name in inside:
                self._cascade(name, "", done)
            self._drop_thing(action, done, known=bool(inside))
        else:
            self._drop_thing(action, done)
            if action.cascade:
                self._drop_dependents(action, done)

    def _drop_dependents(self, action: Action, done: PerformedAction) -> None:
        """Remove the views, columns and defaults that use a removed function, type, sequence or extension."""
        if action.kind == "extension":
            for name in _EXTENSION_TYPES.get(action.name, (action.name,)):
                self._drop_dependents(Action("drop", "type", name, cascade=True), done)
            return
        if group(action.kind) == "routine":
            is_overloaded = any(kind == "routine" and name.startswith(f"{action.name}(") for kind, name in self.things)
            reference = f"{action.name}({len(action.columns) if is_overloaded else ''})"
        elif group(action.kind) in {"type", "sequence"}:
            reference = f"::{action.name}"
        else:
            return
        self._cascade(reference, "", done)
        for name, table in [(name, table) for name, table in self.tables.items() if table.kind == "table"]:
            for column in [state.column for state in table.columns.values()]:
                has_type = action.kind in TYPES and column.type.name.removesuffix("[]") == action.name
                if has_type or (column.computed and reference in column.reads):
                    self._change(Action("drop column", "table", name, column.name, cascade=True), done)
                elif reference in column.reads:
                    self._change(Action("no default", "table", name, column.name), done)

    def _drop_thing(self, action: Action, done: PerformedAction, *, known: bool = False) -> None:
        key = self._key(action)
        thing = self.things.pop(key, None)
        if thing is None and not known and action.lenient:
            self.missed[key] = done
            return
        if thing is None:
            thing = Thing(action.kind, None)
        if not thing.inner:
            self.gone[key] = RemovedObject(done, outside=thing.born is None)

    def _drop_table(self, action: Action, done: PerformedAction) -> None:
        if action.name not in self.tables:
            if action.lenient:
                self.missed["table", action.name] = done
                return
            self._table(action.name)
        self._remove(action.name, done)
        if action.cascade:
            self._cascade(action.name, "", done)

    def _cascade(self, name: str, column: str, done: PerformedAction) -> None:
        """Remove the views that read a removed table or column, or use another removed object."""
        for view_name, view in list(self.tables.items()):
            reads = view.kind == "view" and name in view.reads
            if view_name in self.tables and reads and (not column or column in view.reads or "*" in view.reads):
                self._remove(view_name, done)
                self._cascade(view_name, "", done)

    def _remove(self, name: str, done: PerformedAction) -> None:
        table = self.tables.pop(name)
        earlier = (table.emptied, table.wanted) if table.emptied is not None else None
        self.gone["table", name] = RemovedObject(
            done, table.rows if table.kind == "table" else frozenset(), table.outside, earlier
        )

    def _rename(self, action: Action, done: PerformedAction) -> None:
        if action.kind in _SHOWN:
            if action.lenient and action.name not in self.tables:
                self.missed["table", action.name] = done
                return
            table = self._table(action.name)
            self._remove(action.name, done)
            if action.to:
                table.emptied, table.wanted, table.taken = None, frozenset(), None
                self._place(action.to, table)
            return
        if action.kind == "schema":
            for name in [name for name in self.tables if name.startswith(action.name + ".")]:
                self._remove(name, done)
        key = self._key(action)
        thing = self.things.pop(key, Thing(action.kind, None))
        if not thing.inner:
            self.gone[key] = RemovedObject(done, outside=thing.born is None)
        if action.to:
            self.things[key[0], action.to + key[1][len(action.name) :]] = thing
        if key[0] == "type":
            self._retype(action.name, action.to)

    def _key(self, action: Action) -> tuple[str, str]:
        """Return the key of an existing object. A routine is identified by its arguments, or by its name if no other
        routine has this name."""
        kind = group(action.kind)
        key = (kind, _signature(action))
        if kind != "routine" or key in self.things:
            return key
        same = [thing for thing in self.things if thing[0] == kind and thing[1].partition("(")[0] == action.name]
        return same[0] if len(same) == 1 and (not action.columns or "(" not in same[0][1]) else key

    def _retype(self, old_name: str, new_name: str) -> None:
        """Rename a type in the columns that use it."""
        for name, table in list(self.tables.items()):
            for column, state in list(table.columns.items()):
                kind = state.column.type
                if kind.name.removesuffix("[]") == old_name:
                    new_type = replace(kind, name=new_name + kind.name[len(old_name) :])
                    self._table(name).columns[column] = replace(state, column=replace(state.column, type=new_type))

    def _value(self, action: Action, done: PerformedAction) -> None:
        key = ("type", action.name)
        enum = self.things.get(key, Thing("enum", None))
        values, removed = list(enum.values), enum.lost
        if action.verb != "add value":
            values = [value for value in values if value != action.values[0]]
            removed = (*removed, (action.values[0], done))
        new_value = {"rename value": action.to, "add value": action.values[0]}.get(action.verb)
        if new_value and new_value not in values:
            values.append(new_value)
        self.things[key] = replace(enum, values=tuple(values), lost=removed)

    def _copy(self, action: Action) -> None:
        if action.name in self.tables:
            self._table(action.name).fill(self._table(action.to).rows, some=action.some)

    def _drop_constraint(self, action: Action) -> None:
        """Remove a constraint. Columns that are required only because of it become optional."""
        columns = self._table(action.name).columns if action.name in self.tables else {}
        for name, state in list(columns.items()):
            if state.required is not None and state.required.action.what == f"CHECK {action.to}":
                columns[name] = replace(state, column=replace(state.column, required=False), required=None)

    def _change(self, action: Action, done: PerformedAction) -> None:
        """Apply an action to the columns or rows of a table."""
        if action.lenient and not action.column and action.name not in self.tables:
            return
        table, name = self._table(action.name), action.column
        if action.verb == "empty":
            table.emptied, table.wanted, table.rows = done, table.rows | table.wanted, self._allocate_row_id()
        elif action.verb == "add column":
            column = action.columns[0]
            if column.name not in table.columns:
                removed = table.gone.get(column.name) if not column.computed else None
                table.columns[column.name] = replace(
                    self._new_column(column, done), emptied=removed.done if removed else None
                )
        elif action.verb in {"drop column", "rename column"}:
            self._remove_column(table, action, done)
        else:
            state = table.columns.get(name) or ColumnState(Column(name), self._allocate_row_id(), outside=True)
            if action.verb == "fill":
                sources = [table.columns[read].values for read in action.reads if read in table.columns]
                state = replace(state, values=state.values.union(*sources))
            ignored = {"fill"} if done.step.converted else {"fill", "overwrite"}
            if name in table.columns or action.verb not in ignored:
                table.columns[name] = _alter_column(state, action, done)

    def _remove_column(self, table: Table, action: Action, done: PerformedAction) -> None:
        """Remove or rename a column."""
        name = action.column
        if name not in table.columns and action.lenient and not table.open:
            self.missed["column", action.object] = done
            return
        state = table.columns.pop(name, None) or ColumnState(Column(name), self._allocate_row_id(), outside=True)
        table.gone[name] = RemovedObject(done, state.values, state.outside)
        if action.verb == "rename column":
            removed = table.gone.get(action.to)
            emptied = removed.done if removed is not None and not state.values & removed.rows else None
            table.columns[action.to] = replace(state, column=replace(state.column, name=action.to), emptied=emptied)
        elif action.cascade:
            self._cascade(action.name, name, done)


def group(kind: str) -> str:
    """Return the group of a kind of object. Kinds in the same group share one namespace."""
    if kind in _SHOWN:
        return "table"
    return "type" if kind in TYPES else "routine" if kind in _ROUTINES else kind


def _signature(action: Action) -> str:
    """Return the name of an object. The name of a routine includes its argument types, because PostgreSQL allows
    several routines with the same name."""
    if group(action.kind) != "routine" or action.open:
        return action.name
    return f"{action.name}({', '.join(column.type.name for column in action.columns)})"


def _alter_column(state: ColumnState, action: Action, done: PerformedAction) -> ColumnState:
    column = state.column
    match action.verb:
        case "type":
            return replace(state, column=replace(column, type=action.type), typed=done)
        case "required":
            checked = state.required is not None and state.required.action.what.startswith("CHECK")
            if column.required and (not checked or action.what):  # a check may go again, NOT NULL stays
                return state
            return replace(state, column=replace(column, required=True), required=done)
        case "optional":
            return replace(state, column=replace(column, required=False), required=None)
        case "default":
            return replace(
                state,
                column=replace(column, has_default=True, unread_default=False, writable=True, reads=action.reads),
                default_removed=None,
                unwritable=None,
            )
        case "no default":
            if not column.may_have_default and state.default_removed is not None and action.what != GENERATED:
                return state
            column = replace(column, has_default=False, unread_default=action.what == GENERATED, reads=frozenset())
            return replace(state, column=column, default_removed=done)
        case "unwritable":
            return replace(state, column=replace(column, writable=False), unwritable=done)
        case "overwrite":
            return replace(state, emptied=done)
        case "fill":
            return replace(state, emptied=None)
        case _:
            return _redefine_column(state, action.columns[0], done)


def _redefine_column(state: ColumnState, definition: Column, done: PerformedAction) -> ColumnState:
    """Apply a statement that repeats the whole definition of a column, such as MODIFY. Unchanged properties keep the
    action that set them."""
    old = state.column
    kind = definition.type if definition.type != Type() else old.type
    default_removed = done if old.may_have_default else state.default_removed or done
    return replace(
        state,
        column=replace(definition, name=old.name, type=kind),
        typed=state.typed if kind == old.type else done,
        required=(state.required if old.required else done) if definition.required else None,
        default_removed=None if definition.has_default else default_removed,
        unwritable=(state.unwritable if not old.writable else done) if not definition.writable else None,
    )
