"""Parse Alembic and Django migrations without running them. Their operations must be written explicitly."""

import ast
import warnings
from collections.abc import Callable, Iterator

from msgspec.structs import replace

from auditor.analysis.migrations.actions import (
    GENERATED,
    MADE_UP,
    Action,
    Column,
    Opaque,
    Type,
    UnknownChange,
    join_qualified_name,
    set_default,
)
from auditor.analysis.migrations.datatypes import type_by_class as typed
from auditor.analysis.migrations.operation_locks import (
    CHECKS_ROWS,
    add_check,
    change_check,
    create_index,
    describe_rewrite,
)
from auditor.analysis.migrations.python import django
from auditor.analysis.migrations.python.python_rows import (
    CHANGING_METHODS,
    Code,
    argument,
    bind,
    column_with_default,
    constants,
    literal,
    method_name,
    written_name,
)
from auditor.analysis.migrations.steps import COMPLEX_CODE, INVALID_CODE, Script
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "python.yaml")

MAX_READ = 1024 * 1024

_ALEMBIC = _LISTS.mapping("sqlalchemy_types")
_ENTRIES = frozenset({"Migration", "upgrade"})
_FINE = _LISTS.words("harmless_alembic_operations")


def read(text: str, app: str = "") -> Script:
    """Return the operations that a migration runs on upgrade. `app`: the label of the migration's Django app. Never
    raises; `errors` contains the errors."""
    script = Script()
    if len(text) > MAX_READ:
        script.errors.append((f"it is larger than {MAX_READ // 1024 // 1024} MiB", 0))
        return script
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(text)
        _module(bind(tree, constants(tree)), script, app)
    except SyntaxError as error:
        script.errors.append((INVALID_CODE, error.lineno or 0))
    except ValueError, RecursionError, MemoryError:
        script.errors.append((COMPLEX_CODE, 0))
    return script


def _module(tree: ast.Module, script: Script, app: str) -> None:
    code = Code(_operate, script)
    code.take_in(tree)
    defined = {node.name for node in tree.body if isinstance(node, ast.FunctionDef | ast.ClassDef)}
    for node in tree.body:
        if isinstance(node, ast.Assign | ast.AnnAssign):
            target = node.targets[0] if isinstance(node, ast.Assign) else node.target
            name = target.id if isinstance(target, ast.Name) else ""
            if name == "revision":
                script.revision = str(literal(node.value))
            elif name == "down_revision":
                parents = literal(node.value)
                if not isinstance(parents, tuple | list):  # only a merge has several
                    parents = [parents] if parents else []
                script.after = tuple(map(str, parents))
            elif name in _ENTRIES:
                script.errors.append((f"the effect of `{name}` is unknown", node.lineno))
        elif isinstance(node, ast.ImportFrom):
            imported = {alias.asname or alias.name for alias in node.names} & _ENTRIES
            script.errors += [
                (f"the effect of `{name}` is unknown", node.lineno) for name in sorted(imported - defined)
            ]
        elif isinstance(node, ast.FunctionDef) and node.name == "upgrade":
            code.run(node.body)
        elif isinstance(node, ast.ClassDef) and node.name == "Migration":
            for statement in node.body:
                if not isinstance(statement, ast.Assign) or not isinstance(assigned := statement.targets[0], ast.Name):
                    continue
                if assigned.id == "operations":
                    django.Operations(app, code).read(statement.value)
                elif assigned.id == "dependencies":
                    pairs = statement.value.elts if isinstance(statement.value, ast.List | ast.Tuple) else []
                    dependencies = [literal(pair) for pair in pairs]
                    script.after = tuple(
                        str(pair[1]) for pair in dependencies if isinstance(pair, tuple) and len(pair) == 2
                    )


def _operate(call: ast.Call, table: str) -> Iterator[Action]:
    """Return the actions of an Alembic operation. Raises Opaque if its effect is unknown."""
    name = method_name(call)
    if name in _OPERATIONS:
        yield from _OPERATIONS[name](call, table)
    elif name not in _FINE:
        raise (UnknownChange if name in CHANGING_METHODS else Opaque)(f"the effect of `{name}` is unknown")


def _place(call: ast.Call, table: str) -> tuple[str, int]:
    """Return the table of an operation and the position of the next argument."""
    if table:
        return table, 0
    schema = literal(argument(call, -1, "schema"))
    name = written_name(call, 0, "table_name")
    return join_qualified_name([str(schema), name]) if schema else name, 1


def _column(call: ast.AST | None) -> Column:
    """Parse a column, such as `sa.Column("label", sa.String(9), nullable=False, server_default="")`."""
    if not isinstance(call, ast.Call) or not call.args:
        raise UnknownChange("a column is not written explicitly")
    name = written_name(call, 0, "name")
    kind = next((arg for arg in call.args[1:] if _alchemy(arg).name), None)
    settings = {keyword.arg: literal(keyword.value) for keyword in call.keywords}
    computed = any(isinstance(item, ast.Call) and method_name(item) in {"Computed", "Identity"} for item in call.args)
    required = settings.get("nullable") is False or settings.get("primary_key") is True
    if computed or settings.get("autoincrement"):
        return Column(name, _alchemy(kind), required=required, has_default=True)
    return replace(
        column_with_default(name, argument(call, -1, "server_default")), type=_alchemy(kind), required=required
    )


def _alchemy(node: ast.AST | None) -> Type:
    """Return the column type for a SQLAlchemy type."""
    call = node if isinstance(node, ast.Call) else None
    func = call.func if call is not None else node
    name = func.attr if isinstance(func, ast.Attribute) else getattr(func, "id", "")
    if not name or name in {"ForeignKey", "Identity", "Computed", "Sequence", "CheckConstraint"}:
        return Type()
    arguments = [literal(arg) for arg in call.args] if call is not None else []
    settings = {keyword.arg: literal(keyword.value) for keyword in call.keywords} if call is not None else {}
    if name == "Enum":
        return Type("enum", (), tuple(value for value in arguments if isinstance(value, str)))
    if name in {"DateTime", "TIMESTAMP"} and settings.get("timezone"):
        return typed("timestamptz")
    sizes = tuple(
        value
        for value in [*arguments, settings.get("length")]
        if isinstance(value, int) and not isinstance(value, bool)
    )
    return typed(_ALEMBIC.get(name, name), sizes)


def _add(call: ast.Call, table: str) -> Iterator[Action]:
    name, place = _place(call, table)
    definition = argument(call, place, "column")
    column = _column(definition)
    options = {keyword.arg: keyword.value for keyword in getattr(definition, "keywords", ())}
    is_counted = any(_read_expression(each) == "Identity()" for each in getattr(definition, "args", ()))
    slow = describe_rewrite(_read_expression(options.get("server_default")), "serial" if is_counted else "")
    yield Action("add column", "table", name, column.name, columns=(column,), slow=slow)
    index = options.get("index")
    is_explicit = isinstance(index, ast.Constant | None)
    if literal(index) or not is_explicit:
        yield create_index(name, is_explicit=is_explicit)


def _read_expression(node: ast.expr | None) -> str:
    """Return the SQL of `sa.text("now()")` or `sa.func.now()`, "" for other values."""
    if not isinstance(node, ast.Call):
        return ""
    return str(literal(argument(node, 0, "text"))) if method_name(node) == "text" else f"{method_name(node)}()"


def _place_after_name(call: ast.Call, table: str) -> tuple[str, int]:
    """Return the table of a new index or constraint, MADE_UP if it is no literal, and the next argument's position."""
    if table:
        return table, 1
    schema, name = literal(argument(call, -1, "schema")), literal(argument(call, 1, "table_name"))
    return join_qualified_name([str(schema or ""), name]) if isinstance(name, str) else MADE_UP, 2


def _create_index(call: ast.Call, table: str) -> Iterator[Action]:
    name, mode = _place_after_name(call, table)[0], argument(call, -1, "postgresql_concurrently")
    is_explicit = (
        name not in {MADE_UP, "?"} and isinstance(mode, ast.Constant | None) and all(each.arg for each in call.keywords)
    )
    yield create_index(name, concurrently=bool(literal(mode)), is_explicit=is_explicit)


def _create_check(call: ast.Call, table: str) -> Iterator[Action]:
    name, place = _place_after_name(call, table)
    condition, is_valid = argument(call, place, "condition"), not literal(argument(call, -1, "postgresql_not_valid"))
    text = str(literal(condition) or _read_expression(condition))
    yield from add_check(name, _read_constraint_name(call), text, is_valid=is_valid)


def _drop_constraint(call: ast.Call, table: str) -> Iterator[Action]:
    yield change_check("dropped check", _place_after_name(call, table)[0], _read_constraint_name(call))


def _read_constraint_name(call: ast.Call) -> object:
    """Return the name of a constraint, also inside `op.f(NAME)`."""
    name = argument(call, 0, "constraint_name")
    return literal(argument(name, 0, "name") if isinstance(name, ast.Call) and method_name(name) == "f" else name)


def _drop(call: ast.Call, table: str) -> Iterator[Action]:
    name, place = _place(call, table)
    yield Action("drop column", "table", name, written_name(call, place, "column_name"))


def _alter(call: ast.Call, table: str) -> Iterator[Action]:
    name, place = _place(call, table)
    column = written_name(call, place, "column_name")
    for keyword in call.keywords:
        value = literal(keyword.value)
        if keyword.arg == "nullable" and value is not None:
            yield Action("optional" if value else "required", "table", name, column, slow="" if value else CHECKS_ROWS)
        elif keyword.arg == "type_":
            yield Action("type", "table", name, column, type=_alchemy(keyword.value))
        elif keyword.arg == "server_default":
            yield set_default(name, column_with_default(column, None if value is False else keyword.value))
    new_name = literal(argument(call, -1, "new_column_name"))
    if new_name:
        yield Action("rename column", "table", name, column, str(new_name).lower())


def _create(call: ast.Call, table: str) -> Iterator[Action]:
    name, place = _place(call, table)
    columns = [arg for arg in call.args[place:] if isinstance(arg, ast.Call) and method_name(arg) == "Column"]
    generated = any(isinstance(node, ast.Starred) for node in call.args)
    definitions = tuple(map(_column, columns))
    yield Action("create", "table", name, columns=definitions, open=generated, what=GENERATED if generated else "")


def _drop_table(call: ast.Call, table: str) -> Iterator[Action]:
    yield Action("drop", "table", _place(call, table)[0])


def _rename(call: ast.Call, table: str) -> Iterator[Action]:
    yield Action("rename", "table", written_name(call, 0, "old_table_name"), to=written_name(call, 1, "new_table_name"))


_OPERATIONS: dict[str, Callable[[ast.Call, str], Iterator[Action]]] = {
    "add_column": _add,
    "drop_column": _drop,
    "alter_column": _alter,
    "create_check_constraint": _create_check,
    "create_index": _create_index,
    "create_table": _create,
    "drop_constraint": _drop_constraint,
    "drop_table": _drop_table,
    "rename_table": _rename,
}
