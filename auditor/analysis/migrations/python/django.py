"""Read the operations of Django migrations."""

import ast
import re
from collections.abc import Callable, Iterator

from msgspec.structs import asdict, replace

from auditor.analysis.migrations.actions import Action, Column, Opaque, Type
from auditor.analysis.migrations.datatypes import type_by_class
from auditor.analysis.migrations.operation_locks import (
    CHECKS_ROWS,
    add_check,
    change_check,
    create_index,
    describe_rewrite,
)
from auditor.analysis.migrations.python.django_models import FieldColumn, ModelAction
from auditor.analysis.migrations.python.python_rows import (
    Code,
    argument,
    column_with_default,
    literal,
    method_name,
    written_name,
)
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "python.yaml")
_HARMLESS = _LISTS.words("harmless_django_operations")
_TYPES = {
    "CharField": ("varchar", ()),
    "TextField": ("text", ()),
    "EmailField": ("varchar", (254,)),
    "URLField": ("varchar", (200,)),
    "SlugField": ("varchar", (50,)),
    "FileField": ("varchar", (100,)),
    "ImageField": ("varchar", (100,)),
    "IntegerField": ("int", ()),
    "PositiveIntegerField": ("int", ()),
    "BigIntegerField": ("bigint", ()),
    "PositiveBigIntegerField": ("bigint", ()),
    "SmallIntegerField": ("smallint", ()),
    "PositiveSmallIntegerField": ("smallint", ()),
    "BooleanField": ("boolean", ()),
    "NullBooleanField": ("boolean", ()),
    "DurationField": ("bigint", ()),
    "FilePathField": ("varchar", (100,)),
    "GenericIPAddressField": ("varchar", (39,)),
    "DateTimeField": ("timestamptz", ()),
    "DateField": ("date", ()),
    "TimeField": ("time", ()),
    "DecimalField": ("numeric", ()),
    "FloatField": ("double", ()),
    "UUIDField": ("uuid", ()),
    "JSONField": ("jsonb", ()),
    "AutoField": ("int", ()),
    "BigAutoField": ("bigint", ()),
    "SmallAutoField": ("smallint", ()),
    "BinaryField": ("blob", ()),
}
_LINKS = ("ForeignKey", "OneToOneField", "ParentalKey")
"""Endings of the names of fields with a foreign key. Libraries add a prefix, as in `TreeForeignKey`."""
_COUNTS = frozenset({"AutoField", "BigAutoField", "SmallAutoField"})
_NO_COLUMN = frozenset({"CompositePrimaryKey", "ForeignObject"})
_ENDINGS_WITHOUT_COLUMN = ("GenericForeignKey", "GenericRelation", "TaggableManager")
_FUNCTIONS = {"Random": "random()", "RandomUUID": "gen_random_uuid()", "UUID4": "uuidv4()", "UUID7": "uuidv7()"}
"""The SQL of the functions for `db_default` that differ from row to row."""
_NOT_NULL = re.compile(r"(?:check|condition)=[\w.]*Q\((?:\('(\w+)__isnull', False\)|(\w+)__isnull=False)\)[,)]")


class Operations:
    """Reads the operations of a migration into `code.script`. `app`: the label of its app."""

    def __init__(self, app: str, code: Code) -> None:
        self.app, self.code = app.lower(), code

    def read(self, value: ast.expr, *, in_state: bool = True, in_database: bool = True) -> None:
        """Read a list of operations. `in_state`, `in_database`: what they change."""
        if not isinstance(value, ast.List | ast.Tuple):
            self.code.script.errors.append(("its operations are not written explicitly", value.lineno))
            return
        for call in value.elts:
            if not isinstance(call, ast.Call):
                self.code.script.errors.append(("an operation is not written explicitly", call.lineno))
                continue
            try:
                if method_name(call) == "SeparateDatabaseAndState":
                    self._read_separately(call)
                elif method_name(call) in _MODELS:
                    for action in _MODELS[method_name(call)](call):
                        changed = self._with_app(replace(action, in_state=in_state, in_database=in_database))
                        self.code.actions.append((changed, call.lineno))
                elif in_database:
                    self._run(call)
            except Opaque as error:
                self.code.script.report(error, call.lineno)

    def _read_separately(self, call: ast.Call) -> None:
        for place, name in enumerate(("database_operations", "state_operations")):
            inner = argument(call, place, name)
            if inner is not None and literal(inner) != []:
                self.read(inner, in_state=place == 1, in_database=place == 0)

    def _run(self, call: ast.Call) -> None:
        """Read an operation that runs SQL or code."""
        name, code = method_name(call), self.code
        if name == "RunSQL":
            code.actions += [(text, call.lineno) for text in code.sql(argument(call, 0, "sql"))]
            state = argument(call, 2, "state_operations")
            if state is not None and literal(state) is None and not isinstance(state, ast.Constant):
                self.read(state, in_database=False)
        elif name == "RunPython":
            function = getattr(argument(call, 0, "code"), "id", "")
            if function in code.functions:
                before = len(code.actions)
                code.call(function, [])
                code.actions[before:] = [
                    (_by_model(action) if isinstance(action, Action) else action, line)
                    for action, line in code.actions[before:]
                ]
            elif "noop" not in ast.dump(call.args[0] if call.args else call):
                raise Opaque("the function that `RunPython` calls is unknown")
        elif name not in _HARMLESS and not name.endswith("Extension"):
            raise Opaque(f"the statements that `{name}` runs are unknown")

    def _with_app(self, action: ModelAction) -> ModelAction:
        """Return the action with the default names of tables, which begin with the app."""
        action = replace(action, of_model=_model_name(action))
        if not self.app:
            return action
        to = f"{self.app}_{action.to}" if action.to and action.verb == "rename" else action.to
        return replace(action, name=f"{self.app}_{action.name}", to=to)


def _model_name(action: ModelAction) -> str:
    """Return the model and field that an operation changes, in lower case."""
    field = action.fields[0][0] if action.verb in {"add column", "column"} else action.column
    return f"{action.name}.{field}" if field else action.name


def _by_model(action: Action) -> Action:
    """Return a change of rows that names a model instead of a table."""
    return ModelAction(
        action.verb, action.kind, action.name, action.column, reads=action.reads, what=action.what, model=""
    )


def _field(name: str, node: ast.AST | None) -> tuple[FieldColumn, Column | None]:
    """Return the column of a field. Django keeps no default in the database except for `db_default`."""
    if not isinstance(node, ast.Call):
        raise Opaque("a field is not written explicitly")
    kind = method_name(node)
    settings = {keyword.arg or "": keyword.value for keyword in node.keywords}
    if kind in _NO_COLUMN or kind.endswith(_ENDINGS_WITHOUT_COLUMN) or "through" in settings:
        return FieldColumn(""), None
    if kind.endswith(("ManyToManyField", "M2MField")) or (kind == "TagField" and "to" in settings):
        # has a table of its own, which is named after the field and goes with it
        return FieldColumn(name), Column(name)
    column = literal(settings.get("db_column"))
    pattern = "" if isinstance(column, str) else "{}_id" if _is_link(node) else "{}"
    indexed = literal(settings["db_index"]) if "db_index" in settings else _is_link(node) or kind == "SlugField"
    unique = kind.endswith("OneToOneField") or literal(settings.get("unique")) or literal(settings.get("primary_key"))
    name_in_table = column.lower() if isinstance(column, str) else pattern.format(name)
    field_column = FieldColumn(name_in_table, pattern, indexed=bool(indexed), unique=bool(unique))
    if kind == "GeneratedField":
        output_field = settings.get("output_field")
        type_ = _type(output_field) if isinstance(output_field, ast.Call) else Type()
        return field_column, Column(field_column.column, type_, has_default=True, writable=False, computed=True)
    required = literal(settings.get("null")) is not True and kind != "NullBooleanField"
    if kind in _COUNTS:
        return field_column, Column(field_column.column, _type(node), required=required, has_default=True)
    with_default = column_with_default(field_column.column, settings.get("db_default"))
    return field_column, replace(with_default, type=_type(node), required=required)


def _is_link(field: ast.Call) -> bool:
    """Return whether a field has a foreign key."""
    return method_name(field).endswith(_LINKS) or any(keyword.arg == "on_delete" for keyword in field.keywords)


def _type(node: ast.Call) -> Type:
    """Return the column type of a field. The type of a foreign key is unknown."""
    kind = method_name(node)
    if _is_link(node):
        return Type()
    if kind.endswith("ArrayField") and isinstance(base := argument(node, 0, "base_field"), ast.Call):
        element = _type(base)  # PostgreSQL does not enforce the size of an array
        return replace(element, name=f"{element.name}[]") if element.name else Type()
    settings = {keyword.arg: literal(keyword.value) for keyword in node.keywords}
    name, sizes = _TYPES.get(kind, (kind, ()))
    if isinstance(length := settings.get("max_length"), int) and name != "text":
        sizes = (length,)
    if kind == "DecimalField":
        sizes = (int(settings.get("max_digits") or 0), int(settings.get("decimal_places") or 0))
    return type_by_class(name, sizes)


def _create(call: ast.Call) -> Iterator[ModelAction]:
    fields = argument(call, 1, "fields")
    columns, field_columns = [], []
    for pair in fields.elts if isinstance(fields, ast.List | ast.Tuple) else ():
        if isinstance(pair, ast.Tuple) and len(pair.elts) == 2:
            name = str(literal(pair.elts[0])).lower()
            field_column, column = _field(name, pair.elts[1])
            field_columns.append((name, field_column))
            columns += [column] if column is not None else []
    name = written_name(call, 0, "name", lower=False)
    options = _options(argument(call, 2, "options"))
    table = options.get("db_table")
    yield ModelAction(
        "create",
        "table",
        name.lower(),
        columns=tuple(columns),
        model=name,
        table=_table_name(table) if isinstance(table, str) else None,
        managed=options.get("managed") is not False,
        proxy=options.get("proxy") is True,
        fields=tuple(field_columns),
    )


def _options(node: ast.expr | None) -> dict[str, object]:
    """Return the options of a model that are literals."""
    pairs = zip(node.keys, node.values, strict=True) if isinstance(node, ast.Dict) else ()
    return {str(literal(key)): literal(value) for key, value in pairs}


def _table_name(written: str) -> str:
    """Return `db_table` without the quotes that name a schema: `depot"."parcel`."""
    return written.replace('"', "").lower()


def _define_field(call: ast.Call) -> Iterator[ModelAction]:
    """Read AddField or AlterField."""
    model, name = written_name(call, 0, "model_name", lower=False), written_name(call, 1, "name")
    field, is_new = argument(call, 2, "field"), method_name(call) == "AddField"
    field_column, column = _field(name, field)
    if is_new:
        default = argument(field, -1, "db_default") if isinstance(field, ast.Call) else None
        slow = describe_rewrite(_FUNCTIONS.get(method_name(default))) if isinstance(default, ast.Call) else ""
    else:
        slow = CHECKS_ROWS if column is not None and column.required else ""
    yield ModelAction(
        "add column" if is_new else "column",
        "table",
        model.lower(),
        field_column.column or name,
        columns=(column,) if column is not None else (),
        model=model,
        fields=((name, field_column),),
        slow=slow,
    )


def _of_model(call: ast.Call, action: Action) -> ModelAction:
    """Return an action on an index or a constraint for the model that an operation names."""
    model = written_name(call, 0, "model_name", lower=False)
    return ModelAction(**asdict(replace(action, name=model.lower())), model=model)


def _add_index(call: ast.Call) -> Iterator[ModelAction]:
    yield _of_model(call, create_index("", concurrently=method_name(call) == "AddIndexConcurrently"))


def _add_constraint(call: ast.Call) -> Iterator[ModelAction]:
    """Read a check with which a field can become mandatory without a long lock."""
    constraint = argument(call, 1, "constraint")
    if isinstance(constraint, ast.Call) and (match := _NOT_NULL.search(ast.unparse(constraint))):
        name, is_valid = literal(argument(constraint, -1, "name")), method_name(call) == "AddConstraint"
        checks = add_check("", name, f"{match[1] or match[2]} IS NOT NULL", is_valid=is_valid)
        yield from (_of_model(call, check) for check in checks if method_name(constraint) == "CheckConstraint")


def _validate_constraint(call: ast.Call) -> Iterator[ModelAction]:
    yield _of_model(call, change_check("validation", "", literal(argument(call, 1, "name"))))


def _remove_constraint(call: ast.Call) -> Iterator[ModelAction]:
    yield _of_model(call, change_check("dropped check", "", literal(argument(call, 1, "name"))))


def _remove_field(call: ast.Call) -> Iterator[ModelAction]:
    model = written_name(call, 0, "model_name", lower=False)
    yield ModelAction("drop column", "table", model.lower(), written_name(call, 1, "name"), model=model)


def _rename_field(call: ast.Call) -> Iterator[ModelAction]:
    model = written_name(call, 0, "model_name", lower=False)
    names = written_name(call, 1, "old_name"), written_name(call, 2, "new_name")
    yield ModelAction("rename column", "table", model.lower(), *names, model=model)


def _delete_model(call: ast.Call) -> Iterator[ModelAction]:
    model = written_name(call, 0, "name", lower=False)
    yield ModelAction("drop", "table", model.lower(), model=model)


def _rename_model(call: ast.Call) -> Iterator[ModelAction]:
    new_name = written_name(call, 1, "new_name", lower=False)
    yield ModelAction("rename", "table", written_name(call, 0, "old_name"), to=new_name.lower(), model=new_name)


def _rename_table(call: ast.Call) -> Iterator[ModelAction]:
    """Read AlterModelTable. `table=None` sets the default name."""
    table = argument(call, 1, "table")
    if not isinstance(table, ast.Constant):
        raise Opaque(f"a name in `{method_name(call)}` is not written explicitly")
    model = written_name(call, 0, "name", lower=False)
    name = _table_name(table.value) if isinstance(table.value, str) else None
    yield ModelAction("rename", "table", model.lower(), model=model, table=name)


def _change_options(call: ast.Call) -> Iterator[ModelAction]:
    """Read AlterModelOptions, which can exclude a model from later migrations."""
    model = written_name(call, 0, "name", lower=False)
    managed = _options(argument(call, 1, "options")).get("managed")
    yield ModelAction("constraint", "table", model.lower(), model=model, managed=managed is not False)


_MODELS: dict[str, Callable[[ast.Call], Iterator[ModelAction]]] = {
    "AddConstraint": _add_constraint,
    "AddConstraintNotValid": _add_constraint,
    "AddField": _define_field,
    "AddIndex": _add_index,
    "AddIndexConcurrently": _add_index,
    "AlterField": _define_field,
    "AlterModelOptions": _change_options,
    "AlterModelTable": _rename_table,
    "CreateModel": _create,
    "DeleteModel": _delete_model,
    "RemoveConstraint": _remove_constraint,
    "RemoveField": _remove_field,
    "RenameField": _rename_field,
    "RenameModel": _rename_model,
    "ValidateConstraint": _validate_constraint,
}
