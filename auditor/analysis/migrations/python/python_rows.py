"""Read the Python code of a migration statement by statement: the SQL that it runs, and the rows that it changes
through models of SQLAlchemy and Django."""

import ast
import copy
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from auditor.analysis.migrations.actions import MADE_UP, Action, Column, Opaque, UnknownChange
from auditor.analysis.migrations.steps import Script
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "python_rows.yaml")

MAX_RUN = 50_000
"""Maximum number of statements, counted each time they run, and of syntax nodes that are copied for them."""
MAX_BOUND = 200_000
"""Maximum number of characters that replace names."""
_RUNS_SQL = frozenset({"execute", "executemany", "executescript", "exec_driver_sql"})
_SOME = frozenset({"filter", "filter_by", "where", "exclude", "first", "last", "get", "one", "limit", "latest"})
_WRAPS = frozenset({"text", "dedent", "cleandoc", "SQL", "strip", "bindparams", "format", "sql", "lstrip", "rstrip"})
_HANDLES = frozenset({"op", "session", "conn", "connection", "bind", "engine", "schema_editor", "cursor", "db"})
_CONTAINERS = frozenset({"Counter", "OrderedDict", "defaultdict", "deque", "dict", "list", "set", "sorted"})
_DANGER = re.compile(r"drop|truncate|delete|purge|^exec|^eval$|call_command|migrat|downgrade|run_sql", re.IGNORECASE)
_SQL_FUNCTION = re.compile(r"(?:sa|sqlalchemy|func|expression|sql)\..+|(?:\w+\.)*(?:[A-Z]\w*|dumps|false|str|true)")
"""Functions and classes whose result is never None."""
_HARMLESS = _LISTS.words("harmless_methods")
"""Methods and functions that remove nothing, even if their result is not used or a database connection is passed to
them."""
CHANGING_METHODS = _LISTS.words("changing_methods")


def literal(node: ast.AST | None) -> Any:
    """Return the value of a literal, None for any other expression."""
    try:
        return ast.literal_eval(node) if isinstance(node, ast.expr) else None
    except ValueError, TypeError, SyntaxError, MemoryError, RecursionError:
        return None


def method_name(call: ast.Call) -> str:
    """Return the name of the called method: `add_column` for `op.add_column`."""
    return call.func.attr if isinstance(call.func, ast.Attribute) else getattr(call.func, "id", "")


def argument(call: ast.Call, place: int, name: str) -> ast.expr | None:
    """Return an argument by name or position, None if it is missing. A negative position accepts only the name."""
    value = next((keyword.value for keyword in call.keywords if keyword.arg == name), None)
    return value if value is not None or place < 0 or place >= len(call.args) else call.args[place]


def column_with_default(name: str, node: ast.expr | None) -> Column:
    """Return a column whose default in the database is an expression. None stands for a missing default."""
    match node:
        case None | ast.Constant(value=None):
            return Column(name)
        case ast.Call() if method_name(node) == "null" or (
            method_name(node) == "text" and str(literal(argument(node, 0, "text"))).lower() == "null"
        ):
            return Column(name)
        case ast.Call(args=[inner, *_]) if method_name(node) in {"Value", "literal", "text"}:
            return column_with_default(name, inner)
        case ast.Call():
            is_read = _SQL_FUNCTION.fullmatch(ast.unparse(node.func)) is not None
        case ast.Attribute(value=ast.Attribute(), attr="name" | "value"):  # a member of an enum
            is_read = True
        case _:
            is_read = not isinstance(node, ast.Name | ast.Attribute | ast.Subscript | ast.IfExp | ast.BoolOp)
    return Column(name, has_default=is_read, unread_default=not is_read)


def written_name(call: ast.Call, place: int, name: str, *, lower: bool = True) -> str:
    """Return an argument that must be a literal string. Raises Opaque."""
    value = literal(argument(call, place, name))
    if not isinstance(value, str):
        raise UnknownChange(f"a name in `{method_name(call)}` is not written explicitly")
    return value.lower() if lower else value


class _NameReplacer(ast.NodeTransformer):
    """Replaces names with literal values, until the replacements exceed MAX_BOUND characters."""

    def __init__(self, values: dict[str, Any]) -> None:
        self.values = {name: repr(value) for name, value in values.items()}
        self.left = MAX_BOUND

    def visit_Name(self, node: ast.Name) -> ast.expr:
        expression = self.values.get(node.id, "")
        self.left -= len(expression)
        if not isinstance(node.ctx, ast.Load) or not expression or self.left < 0:
            return node
        return ast.copy_location(ast.parse(expression, mode="eval").body, node)


def constants(tree: ast.Module) -> dict[str, Any]:
    """Return the literal values of module variables that are assigned only once."""
    values = {}
    for node in tree.body:
        match node:
            case ast.Assign([ast.Name(name), *_]) if (value := literal(node.value)) is not None:
                values[name] = value
    nodes = ast.walk(tree) if values else ()
    assignments = Counter(
        node.id for node in nodes if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load)
    )
    return {name: value for name, value in values.items() if assignments[name] == 1}


class Code:
    """Runs the code of a migration and adds its effects and its problems to a script.

    `operate`: reads an Alembic operation on a table, or raises Opaque. If the table is "", the arguments of the
    operation name it. `tables`: the table of each variable or class. `texts`: the possible strings of each variable.
    `containers`: the variables that contain a list, set or dictionary.
    """

    def __init__(self, operate: Callable[[ast.Call, str], Iterable[Action]], script: Script) -> None:
        self.operate, self.script, self.actions = operate, script, script.actions
        self.functions: dict[str, ast.FunctionDef] = {}
        self.tables: dict[str, str] = {}
        self.texts: dict[str, list[str]] = {}
        self.batches: dict[str, str] = {}
        self.containers: set[str] = set()
        self.left = MAX_RUN

    def take_in(self, tree: ast.Module) -> None:
        """Register the functions, models and variables of a module."""
        for node in tree.body:
            if isinstance(node, ast.FunctionDef | ast.ClassDef):
                self._define(node)
            elif isinstance(node, ast.Assign):
                self._assign(node.targets, node.value)

    def run(self, body: list[ast.stmt]) -> None:
        for node in body:
            self._count_statement(1)
            self._statement(node)

    def _count_statement(self, much: int) -> None:
        """Reduce the remaining number of statements. Raises ValueError if none are left."""
        self.left -= much
        if self.left < 0:
            raise ValueError

    def call(self, name: str, arguments: list[ast.expr]) -> None:
        """Run a function of the module. Recursive calls are not followed."""
        function = self.functions.pop(name)
        names = [arg.arg for arg in function.args.args]
        values = {
            parameter: literal(value)
            for parameter, value in zip(names, arguments, strict=False)
            if literal(value) is not None
        }
        previous_texts, self.texts = self.texts, dict(self.texts)
        previous_containers = self.containers
        passed = {parameter for parameter, value in zip(names, arguments, strict=False) if self._is_container(value)}
        self.containers = self.containers - set(names) | passed
        self._run_with(function.body, values)
        self.texts, self.containers = previous_texts, previous_containers
        self.functions[name] = function

    def _run_with(self, body: list[ast.stmt], values: dict[str, Any]) -> None:
        """Run statements after replacing names with literal values."""
        if values:
            self._count_statement(sum(1 for node in body for _ in ast.walk(node)))
            bound = _NameReplacer(values)
            body = [bound.visit(copy.deepcopy(node)) for node in body]
        self.run(body)

    def _define(self, node: ast.FunctionDef | ast.ClassDef) -> None:
        if isinstance(node, ast.FunctionDef):
            self.functions[node.name] = node
            return
        for statement in node.body:
            if isinstance(statement, ast.Assign) and getattr(statement.targets[0], "id", "") == "__tablename__":
                self.tables[node.name] = str(literal(statement.value)).lower()

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case ast.With():
                for item in node.items:
                    self._enter(item)
                self.run(node.body)
            case ast.If():
                self._expression(node.test)
                before, after = self.texts, dict[str, list[str]]()
                for branch in (node.body, node.orelse):
                    self.texts = dict(before)
                    self.run(branch)
                    for name, texts in self.texts.items():
                        after[name] = list(dict.fromkeys([*after.get(name, ()), *texts]))
                self.texts = after
            case ast.For():
                self._loop(node)
            case ast.While():
                self._expression(node.test)
                self.run([*node.body, *node.orelse])
            case ast.Try():
                self.run([*node.body, *(statement for handler in node.handlers for statement in handler.body)])
                self.run([*node.orelse, *node.finalbody])
            case ast.FunctionDef() | ast.ClassDef():
                self._define(node)
            case ast.Assign():
                self._assign(node.targets, node.value)
                self._expression(node.value)
            case ast.AnnAssign() if node.value is not None:
                self._assign([node.target], node.value)
                self._expression(node.value)
            case ast.Expr():
                self._expression(node.value, alone=True)
            case ast.Return() | ast.AugAssign() if node.value is not None:
                self._expression(node.value)

    def _enter(self, item: ast.withitem) -> None:
        call, name = item.context_expr, item.optional_vars
        if isinstance(call, ast.Call) and isinstance(name, ast.Name) and method_name(call) == "batch_alter_table":
            table = literal(argument(call, 0, "table_name"))
            self.batches[name.id] = str(table).lower() if table else "?"
        else:
            self._expression(call)

    def _loop(self, node: ast.For) -> None:
        """Run the body of a loop once for each literal value, or once if the values are not literals."""
        values = literal(node.iter)
        names = [getattr(target, "id", "") for target in getattr(node.target, "elts", [node.target])]
        self.containers -= set(names)
        if not isinstance(values, list | tuple | set) or not all(names):
            self._expression(node.iter)
            self.run([*node.body, *node.orelse])
            return
        for value in values:
            parts = [value] if isinstance(node.target, ast.Name) else value
            if isinstance(parts, list | tuple) and len(parts) == len(names):
                self._run_with(node.body, dict(zip(names, parts, strict=True)))

    def _assign(self, targets: list[ast.expr], value: ast.expr) -> None:
        name = getattr(targets[0], "id", "")
        if not name:
            return
        self.containers = self.containers | {name} if self._is_container(value) else self.containers - {name}
        self.texts.pop(name, None)
        try:
            self.texts[name] = self.sql(value)
        except Opaque:
            if isinstance(value, ast.Call) and (table := self._table(value)):
                self.tables[name] = table

    def _is_container(self, node: ast.expr) -> bool:
        """Return whether an expression is a list, set or dictionary of Python, whose methods change no rows."""
        if isinstance(node, ast.Name):
            return node.id in self.containers
        if isinstance(node, ast.Call):
            owner = getattr(node.func.value, "id", "") if isinstance(node.func, ast.Attribute) else "collections"
            return owner == "collections" and method_name(node) in _CONTAINERS
        return isinstance(node, ast.List | ast.Set | ast.Dict | ast.ListComp | ast.SetComp | ast.DictComp)

    def _table(self, node: ast.expr | None) -> str:
        """Return the table that an expression refers to, "" if it is unknown."""
        if isinstance(node, ast.Name):
            return self.tables.get(node.id, "")
        if not isinstance(node, ast.Call):
            return ""
        if method_name(node) in {"table", "Table", "create_table"}:
            return str(literal(argument(node, 0, "name")) or "").lower()
        return _historical_table(node) if method_name(node) == "get_model" else ""

    def _expression(self, node: ast.AST, *, alone: bool = False) -> None:
        """Run the calls in an expression. `alone`: its value is not used, so the call must have another effect."""
        if not isinstance(node, ast.Call):
            for child in ast.iter_child_nodes(node):
                self._expression(child)
            return
        chain = list(_chain(node))
        try:
            self._call(node, chain, alone=alone)
        except Opaque as error:
            self.script.report(error, node.lineno)
        for call in chain:
            for value in (*call.args, *(keyword.value for keyword in call.keywords)):
                self._expression(value)

    def _call(self, node: ast.Call, chain: list[ast.Call], *, alone: bool) -> None:
        if len(chain) == 1 and isinstance(node.func, ast.Attribute) and self._is_container(node.func.value):
            return
        names = [method_name(call) for call in chain]
        first = chain[-1].func
        owner = getattr(first.value, "id", "") if isinstance(first, ast.Attribute) else ""
        runs = next((call for call in chain if method_name(call) in _RUNS_SQL), None)
        if runs is not None:
            statement = argument(runs, 0, "sql") or argument(runs, -1, "statement") or argument(runs, -1, "sqltext")
            if not (isinstance(statement, ast.Call) and self._by_model(statement)):
                self.actions += [(text, runs.lineno) for text in self.sql(statement)]
        elif owner == "op" or owner in self.batches:
            table = self.batches.get(owner, "")
            self.actions += [(action, node.lineno) for action in self.operate(chain[-1], table)]
        elif isinstance(node.func, ast.Name) and node.func.id in self.functions:
            self.call(node.func.id, node.args)
        elif self._by_model(node):
            self._rows(node, chain)
        elif names[0] not in _HARMLESS and not self._of_value(names, owner):
            handed = any(getattr(arg, "id", "") in _HANDLES for arg in node.args)
            if alone or handed or _DANGER.search(names[0]) is not None:
                is_change = isinstance(node.func, ast.Attribute) and names[0] in CHANGING_METHODS
                raise (UnknownChange if is_change else Opaque)(f"the effect of `{names[0]}` is unknown")

    def _of_value(self, names: list[str], owner: str) -> bool:
        """Return whether a call changes a single object or mapping, such as `row.delete()` or `values.update(...)`."""
        return names in (["delete"], ["update"]) and owner != "" and owner not in self.tables

    def _by_model(self, node: ast.Call) -> bool:
        """Return whether a call reads or changes rows through a model or table."""
        chain = list(_chain(node))
        names = {method_name(call) for call in chain}
        if not {"update", "delete"} & names:
            return bool({"select", "insert"} & names)
        return self._model(chain) != "" or bool({"query", "get_model", "values"} & names)

    def _model(self, chain: list[ast.Call]) -> str:
        """Return the table of `User.objects.all().delete()`, `session.query(User).delete()` or
        `update(users).values(...)`, "" if it is unknown."""
        first = chain[-1].func
        root = first.value if isinstance(first, ast.Attribute) else None
        while isinstance(root, ast.Attribute):
            root = root.value
        candidates = [
            root,
            *(node.args[0] for node in chain if node.args),
            *(node for node in chain if method_name(node) == "get_model"),
        ]
        return next((table for node in candidates if (table := self._table(node))), "")

    def _rows(self, node: ast.Call, chain: list[ast.Call]) -> None:
        """Add the changes of a call that affects all rows of a table. Raises Opaque if the table is unknown."""
        names = {method_name(call) for call in chain}
        does = names & {"update", "delete"}
        if names & _SOME or not does:
            return
        table = self._model(chain)
        if not table:
            raise UnknownChange(f"the table that `{method_name(node)}` changes is not written explicitly")
        if does == {"delete"}:
            self.actions.append((Action("empty", "table", table, what="DELETE"), node.lineno))
            return
        for call in chain:
            if method_name(call) in {"update", "values"}:
                self.actions += [(action, node.lineno) for action in _set(call, table)]

    def sql(self, node: ast.expr | None) -> list[str]:
        """Return the possible strings of an expression, with placeholders for values that are only known at run time.
        Raises Opaque."""
        match node:
            case ast.Constant() if isinstance(node.value, str):
                return [node.value]
            case ast.Name() if node.id in self.texts:
                return self.texts[node.id]
            case ast.Tuple() if len(node.elts) == 2 and not isinstance(node.elts[1], ast.Constant | ast.JoinedStr):
                return self.sql(node.elts[0])  # with its parameters
            case ast.List() | ast.Tuple() if node.elts:
                return [text for element in node.elts for text in self.sql(element)]
            case ast.JoinedStr():
                return ["".join(self._part(part) for part in node.values)]
            case ast.BinOp(op=ast.Mod()):
                return [re.sub(r"%(?:\(\w+\))?[sd]", MADE_UP, text) for text in self.sql(node.left)]
            case ast.BinOp(op=ast.Add()):
                return [part + suffix for part in self.sql(node.left) for suffix in self.sql(node.right)][:100]
            case ast.Call() if method_name(node) in _WRAPS:
                receiver = node.func.value if isinstance(node.func, ast.Attribute) else None
                takes_text = receiver is None or method_name(node) in {"text", "dedent", "cleandoc", "SQL"}
                texts = self.sql(argument(node, 0, "text") if takes_text else receiver)
                return [re.sub(r"\{\w*\}", MADE_UP, text) for text in texts] if method_name(node) == "format" else texts
        raise Opaque("the SQL that it runs is not written explicitly")

    def _part(self, node: ast.expr) -> str:
        inner = node.value if isinstance(node, ast.FormattedValue) else node
        try:
            return self.sql(inner)[0]
        except Opaque:
            value = literal(inner)
            return MADE_UP if value is None else str(value)


def _historical_table(call: ast.Call) -> str:
    """Return the default table of `apps.get_model("shop", "User")` or `apps.get_model("shop.User")`, "" if the model
    is not a literal."""
    app, model = literal(argument(call, 0, "app_label")), literal(argument(call, 1, "model_name"))
    if isinstance(app, str) and model is None:
        app, _, model = app.rpartition(".")
    return f"{app}_{model}".lower() if isinstance(app, str) and isinstance(model, str) and model else ""


def _chain(node: ast.Call) -> Iterator[ast.Call]:
    """Return the calls of `a.b().c()`, starting with the last."""
    at: ast.expr = node
    while isinstance(at, ast.Call | ast.Attribute):
        if isinstance(at, ast.Call):
            yield at
            at = at.func
        else:
            at = at.value


def bind(tree: ast.Module, values: dict[str, Any]) -> ast.Module:
    """Replace names in a module with literal values."""
    return _NameReplacer(values).visit(tree) if values else tree


def _set(call: ast.Call, table: str) -> Iterator[Action]:
    """Return an action for each column that a call such as `update(state=1)`, `values(state=1)` or
    `update({User.state: 1})` changes in all rows."""
    pairs = [(keyword.arg or "", keyword.value) for keyword in call.keywords]
    for mapping in call.args:
        if isinstance(mapping, ast.Dict):
            pairs += [
                (str(literal(key) or getattr(key, "attr", "")), value)
                for key, value in zip(mapping.keys, mapping.values, strict=True)
            ]
    for name, value in pairs:
        if isinstance(value, ast.Constant):
            yield Action("overwrite", "table", table, name.lower())
        elif name and name != "synchronize_session":
            reads = {str(node.value).lower() for node in ast.walk(value) if isinstance(node, ast.Constant)}
            reads |= {node.attr.lower() for node in ast.walk(value) if isinstance(node, ast.Attribute)}
            yield Action("fill", "table", table, name.lower(), reads=frozenset(reads))
