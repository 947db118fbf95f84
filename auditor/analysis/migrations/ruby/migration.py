"""Run a migration of Active Record symbolically: from its `up` or `change` method to a list of actions."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action, Column, Opaque, UnknownChange, shorten
from auditor.analysis.migrations.ruby.models import table_of_model
from auditor.analysis.migrations.ruby.operations import (
    OPERATIONS,
    Call,
    adapt_types,
    change_table,
    create_table,
    new_columns,
)
from auditor.analysis.migrations.ruby.syntax import UNREAD, Literals, children, descendants
from auditor.analysis.migrations.steps import INVALID_CODE, Script
from auditor.analysis.migrations.syntax_trees import InvalidCode, line_of, parse, source_of
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "migration.yaml")

if TYPE_CHECKING:
    from tree_sitter import Node

MAX_STATEMENTS = 150_000
"""Statements that are run, in loops and methods each time."""

_DESTRUCTIVE = re.compile(
    r"(?:\b|_)(?:[Dd]elete(?!_(?:prefix|suffix)\b)|[Dd]estroy|[Tt]runcate|[Dd]rop(?=_)|[Ee]xec(?:ute)?"
    r"|[Rr]emove|[Rr]ename)(?![a-z])|\bupdate_all\b"
)
"""Names of methods that may remove data. Other methods that change rows only set values, like UPDATE."""
_MAY_RUN_SQL = re.compile(
    r"(?:\b|_)[Ee]xec(?:ute)?(?![a-z])|(?:lock|statement)_timeout\b|[(,]\s*(?:connection|self)\s*[,)]"
)
"""Code that runs SQL, names a timeout, or passes the connection to other code."""
_HELPER = re.compile(
    r"\.(?:call|invoke|new|perform\w*|run|(?:delete|destroy|drop|remove|rename|truncate)_(?!all\b)\w+)\b"
)
"""Calls that run code of the application, unlike `destroy` or `delete_all`."""
_SELECTS_ROWS = re.compile(r"\.(?:where|find|find_by|limit)\b")
_HARMLESS = re.compile(
    r"(?:(?:add|remove|rename|validate)_(?:index|foreign_key|check_constraint|unique_constraint|exclusion_constraint|unique_key)(?:es)?"
    r"|validate_constraint|enable_extension|disable_ddl_transaction!"
    r"|change_(?:table|column)_comment|say|puts|print|p"
    r"|private|raise|sleep|reset_column_information|create_schema|include|extend|require\w*|attr_\w+)"
)
"""Methods that change neither columns nor rows."""
_RUNS_SQL = re.compile(r"execute|exec_(?:query|update|delete)|select_(?:all|values?|rows|one)")
_NO_TIMEOUT = "disable_statement_timeout"
_SIMPLE_RECEIVER = re.compile(r"[\w.:]*")
_TRANSPARENT = frozenset(
    {"reversible", "safety_assured", "say_with_time", "suppress_messages", "transaction", "up", "up_only"}
)
"""Methods that run their block once."""
_BATCHES = frozenset({"each_batch", "in_batches"})
"""Methods of a model whose block gets each part of the rows."""
_RECORDS = frozenset({"each", "each_record", "find_each"})
"""Methods of a model whose block gets each row."""
_DELETE_ROW = frozenset({"delete", "destroy", "destroy!"})
_ALL_ROWS = frozenset({"all", "in_batches", "unscoped"})
_ONLY_DOWN = frozenset({"down", "revert"})
"""Methods whose block runs only when the migration is rolled back."""
_CONDITIONAL = frozenset(
    {"begin", "case", "case_match", "conditional", "if", "if_modifier", "rescue", "unless", "unless_modifier"}
)
_LOOPS = frozenset({"for", "until", "until_modifier", "while", "while_modifier"})
_SEQUENCES = _LISTS.words("statement_sequences")
_NOT_RUN = frozenset({"condition", "exceptions", "guard", "pattern", "value", "variable"})
"""Fields of these nodes that are not statements."""
_METHODS = frozenset({"method", "singleton_method"})


class _Table(Struct, frozen=True):
    """The table of a block. `columns` is None in `change_table`, whose table exists."""

    variable: str
    name: str
    columns: list[Column] | None


def read(text: str, dialect: str = "postgres") -> Script:
    """Return what a migration does when it is applied to a database of a dialect. Never raises."""
    import tree_sitter_ruby

    script = Script()
    try:
        _Migration(parse(text, tree_sitter_ruby.language()), script).run()
    except InvalidCode as error:
        script.errors.append((INVALID_CODE, error.args[0]))
    except ValueError, RecursionError:
        script.errors.append(("it is not a valid Active Record migration", 0))
    if dialect in {"mysql", "sqlite"}:
        script.actions = [
            (adapt_types(action, dialect) if isinstance(action, Action) else action, line)
            for action, line in script.actions
        ]
    return script


class _Migration:
    def __init__(self, root: Node, script: Script) -> None:
        self.root = root
        self.script = script
        self.literals = Literals(root)
        self.tables_of_models: dict[str, str] = {}
        self.methods: dict[str, Node] = {}
        self.block_tables: list[_Table] = []
        self.batches: dict[str, str] = {}
        self.records: dict[str, str] = {}
        self.conditions = 0
        self.loops = 0
        self.remaining = MAX_STATEMENTS

    def run(self) -> None:
        """Run `up` and `change`. Raises ValueError if there is neither."""
        entries = list(self._define(self.root, ""))
        if not entries:
            raise ValueError
        for entry in entries:
            self._run(entry.child_by_field_name("body"))

    def _define(self, body: Node, model: str) -> Iterator[Node]:
        """Store the constants, tables and methods of a class, and return the methods to run."""
        for node in children(body):
            if node.type in {"class", "module"}:
                header = source_of(node.child_by_field_name("superclass"))
                name = source_of(node.child_by_field_name("name"))
                inner = node.child_by_field_name("body")
                entries = list(self._define(inner, name)) if inner is not None else []
                if body is self.root or "Migration" in name + header:
                    yield from entries
            elif node.type in _METHODS:
                name = source_of(node.child_by_field_name("name"))
                self.methods[name] = node
                if name in {"up", "change"}:
                    yield node
            elif node.type == "assignment":
                value = self.literals.value(node.child_by_field_name("right"))
                name = source_of(node.child_by_field_name("left")).removeprefix("self.")
                if name == "table_name" and isinstance(value, str):
                    self.tables_of_models[model] = value.lower()
                self.literals.variables[name] = value
            elif node.type == "call":  # `private def move`
                yield from self._define(node.child_by_field_name("arguments") or node, model)

    @contextmanager
    def _variables(self, variables: dict[str, Any]) -> Iterator[None]:
        before = self.literals.variables
        self.literals.variables = before | variables
        yield
        self.literals.variables = before

    def _run(self, node: Node | None) -> None:
        """Run a statement, or the statements of a block. Raises ValueError if there are too many."""
        self.remaining -= 1
        if self.remaining < 0:
            raise ValueError
        if node is None:
            return
        if node.type in _SEQUENCES:
            self._run_parts(node)
        elif node.type in _CONDITIONAL:
            self.conditions += 1
            self._run_parts(node)
            self.conditions -= 1
        elif node.type in _LOOPS:
            self.loops += 1
            self._run_parts(node)
            self.loops -= 1
        elif node.type == "rescue_modifier":
            self.conditions += 1
            self._run(node.child_by_field_name("body"))
            self._run(node.child_by_field_name("handler"))
            self.conditions -= 1
        elif node.type == "binary" and source_of(node.child_by_field_name("operator")) in {"&&", "and", "or", "||"}:
            self.conditions += 1
            self._run(node.child_by_field_name("right"))
            self.conditions -= 1
        elif node.type in {"break", "next", "return"}:
            for argument in children(node):
                self._run_parts(argument)
        else:
            try:
                self._run_expression(node)
            except Opaque as error:
                self.script.report(error, line_of(node))

    def _run_parts(self, node: Node) -> None:
        for index, child in enumerate(node.named_children):
            if child.type not in {"comment", "heredoc_body"} and node.field_name_for_named_child(index) not in _NOT_RUN:
                self._run(child)

    def _run_expression(self, statement: Node) -> None:
        if statement.type in {"assignment", "operator_assignment"}:
            self._assign(statement)
        elif statement.type in {"call", "element_reference", "identifier"}:
            self._run_call(statement, statement)
        elif statement.type not in _METHODS:
            self._check_harmless(statement)

    def _assign(self, statement: Node) -> None:
        left, right = statement.child_by_field_name("left"), statement.child_by_field_name("right")
        if right is not None and right.type in _CONDITIONAL:
            self._run(right)
        elif right is not None and right.type in {"call", "element_reference"}:
            self._run_call(right, statement)
        else:
            self._check_harmless(statement)
        is_known = statement.type == "assignment" and not self.conditions and not self.loops
        if left is not None:
            targets = children(left) if left.type == "left_assignment_list" else [left]
            value = self.literals.value(right) if is_known and targets == [left] else UNREAD
            self.literals.variables |= dict.fromkeys(map(source_of, targets), value)

    def _run_call(self, node: Node, statement: Node) -> None:
        """Run a call and the calls that it is chained to. Raises Opaque if the effect is unknown."""
        chain = list(_chain(node))
        if (_method(node) or source_of(node)) == _NO_TIMEOUT and _NO_TIMEOUT not in self.methods:
            self.script.actions.append(("SET statement_timeout = 0", line_of(node)))
            self._run_block(node, statement)
            return
        with_block = next((call for call in chain if call.child_by_field_name("block") is not None), None)
        query = next((call for call in chain if self._runs_sql(call)), None)
        if query is not None:
            self._run_sql(query, statement)
        if with_block is not None:
            self._run_block(with_block, statement)
            other_methods = [_method(call) for call in chain if call not in {with_block, query}]
            if any(_DESTRUCTIVE.search(name) for name in other_methods):
                self._check_harmless(statement)
        elif query is None:
            self._run_plain_call(node, statement)

    def _runs_sql(self, call: Node) -> bool:
        return (
            _RUNS_SQL.fullmatch(_method(call)) is not None
            and _SIMPLE_RECEIVER.fullmatch(source_of(call.child_by_field_name("receiver"))) is not None
            and call.child_by_field_name("arguments") is not None
        )

    def _run_sql(self, query: Node, statement: Node) -> None:
        arguments = children(query.child_by_field_name("arguments"))
        sql = self.literals.value(arguments[0], sql=True) if arguments else UNREAD
        block = query.child_by_field_name("block")
        after = self._code(statement, start=query.end_byte if block is None else block.start_byte)
        if not isinstance(sql, str) or ("{" not in after and _DESTRUCTIVE.search(after)):
            raise Opaque(f"the SQL that `{self._excerpt(query)}` runs is not written explicitly")
        self.script.actions.append((sql, line_of(statement)))

    def _run_block(self, node: Node, statement: Node) -> None:
        """Run a call with a block."""
        block = node.child_by_field_name("block")
        if block is None:
            return
        call = self._call(node)
        parameters = [source_of(name) for name in children(block.child_by_field_name("parameters"))]
        body = block.child_by_field_name("body")
        values = self.literals.value(node.child_by_field_name("receiver")) if call.name == "each" else UNREAD
        if isinstance(values, list):
            for value in values:
                with self._variables(dict.fromkeys(parameters[:1], value)):
                    self._run(body)
        elif call.name in {"create_table", "create_join_table"}:
            *before, table = create_table(call)
            for action in before:
                self._add(action, statement)
            columns = list(table.columns)
            self._run_table_block(_Table("".join(parameters[:1]), table.name, columns), body)
            self._add(replace(table, columns=tuple(columns)), statement)
        elif call.name == "change_table":
            self._run_table_block(_Table("".join(parameters[:1]), call.text(0), None), body)
        elif call.name in {"drop_table", "drop_join_table"}:
            self._run_plain_call(node, statement)
        elif call.name in _TRANSPARENT:
            self._run(body)
        elif call.name not in _ONLY_DOWN:
            self.loops += 1
            with self._variables(dict.fromkeys(parameters, UNREAD)), self._rows(node, call, parameters):
                self._run(body)
            self.loops -= 1

    @contextmanager
    def _rows(self, node: Node, call: Call, parameters: list[str]) -> Iterator[None]:
        """Store the variables of a block that contain rows, with their model if the block gets all of its rows."""
        before = self.batches, self.records
        model = self._model_of(node.child_by_field_name("receiver"))
        if re.search(r"\b(?:next|break)\b", source_of(node)) is not None:
            model = ""
        self.batches = self.batches | dict.fromkeys(parameters, model if call.name in _BATCHES else "")
        self.records = {name: rows for name, rows in self.records.items() if name not in parameters}
        if call.name in _RECORDS and (model or call.name != "each"):
            self.records |= dict.fromkeys(parameters[:1], model)
        yield
        self.batches, self.records = before

    def _run_table_block(self, table: _Table, body: Node | None) -> None:
        self.block_tables.append(table)
        self._run(body)
        self.block_tables.pop()

    def _run_plain_call(self, node: Node, statement: Node) -> None:
        call = self._call(node)
        table = self.block_tables[-1] if self.block_tables else None
        is_variable = (receiver := node.child_by_field_name("receiver")) is not None and receiver.type == "identifier"
        if table is not None and call.receiver == table.variable:
            if table.columns is not None:
                table.columns.extend(new_columns(call))
                return
            for action in change_table(call, table.name):
                self._add(action, statement)
        elif not call.receiver and call.name in self.methods:
            self._run_method(call)
        elif (model := self._model_with_all_rows(node)) and (is_variable or not self._changes_some_rows(statement)):
            self._change_all_rows(model, node, call, statement)
        elif call.name in _DELETE_ROW and call.receiver in self.records:
            return  # it deletes only some rows
        elif call.name in OPERATIONS and call.receiver in {"", "connection"}:
            for action in OPERATIONS[call.name](call):
                self._add(action, statement)
        elif (
            _HARMLESS.fullmatch(call.name) is None
            and not call.receiver.endswith("logger")
            and call.name not in self.literals.variables
        ):
            if not call.receiver and node == statement:
                raise Opaque(f"the effect of `{self._excerpt(statement)}` is unknown")
            self._check_harmless(statement)

    def _run_method(self, call: Call) -> None:
        """Run a method of the migration. A recursive call is not followed."""
        method = self.methods.pop(call.name)
        parameters = children(method.child_by_field_name("parameters"))
        variables: dict[str, Any] = {}
        for index, parameter in enumerate(parameters):
            name = source_of(parameter.child_by_field_name("name") or parameter)
            default = self.literals.value(parameter.child_by_field_name("value"))
            positional = call.values[index] if index < len(call.values) else default
            variables[name] = call.named.get(name, default) if parameter.type == "keyword_parameter" else positional
        with self._variables(variables):
            self._run(method.child_by_field_name("body"))
        self.methods[call.name] = method

    def _model_with_all_rows(self, node: Node) -> str:
        """Return the model of `Model.update_all` or `Model.delete_all`, "" for other calls. The receiver can also be a
        variable that contains each batch or row of the model."""
        receiver = node.child_by_field_name("receiver")
        if _method(node) in _DELETE_ROW and not self.conditions:
            return self.records.get(source_of(receiver), "")
        if _method(node) not in {"delete_all", "destroy_all", "update_all"}:
            return ""
        return self._model_of(receiver)

    def _model_of(self, receiver: Node | None) -> str:
        """Return the model whose rows an expression contains, "" if these are not all rows."""
        while receiver is not None and receiver.type == "call":
            if _method(receiver) not in _ALL_ROWS:
                return ""
            receiver = receiver.child_by_field_name("receiver")
        if receiver is not None and receiver.type == "identifier":
            return self.batches.get(source_of(receiver), "")
        return source_of(receiver) if receiver is not None and receiver.type in {"constant", "scope_resolution"} else ""

    def _change_all_rows(self, model: str, node: Node, call: Call, statement: Node) -> None:
        table = self.tables_of_models.get(model) or table_of_model(model)
        if call.name != "update_all":
            self._add(Action("empty", "table", table, what="DELETE"), statement)
            return
        if call.values:
            assignments = self.literals.value(children(node.child_by_field_name("arguments"))[0], sql=True)
            if not isinstance(assignments, str):
                raise Opaque(f"the effect of `{self._excerpt(statement)}` is unknown")
            sql = f"UPDATE {table} SET {assignments}"  # noqa: S608 - it is parsed, not run
            self.script.actions.append((sql, line_of(statement)))
        for column in call.named:
            self._add(Action("overwrite", "table", table, column.lower()), statement)

    def _check_harmless(self, statement: Node) -> None:
        """Raise Opaque if an expression may remove data or run SQL."""
        code = self._code(statement)
        if _MAY_RUN_SQL.search(code):
            raise Opaque(f"the effect of `{self._excerpt(statement)}` is unknown")
        if _DESTRUCTIVE.search(code) is not None and not self._changes_some_rows(statement):
            raise (Opaque if _HELPER.search(code) else UnknownChange)(
                f"the effect of `{self._excerpt(statement)}` is unknown"
            )

    def _changes_some_rows(self, statement: Node) -> bool:
        """Return whether an expression changes only a selection of rows."""
        code = self._code(statement)
        other_code = re.sub(r"\b(?:update|delete|destroy)_all\b", "", code)
        return _DESTRUCTIVE.search(other_code) is None and (self.loops > 0 or _SELECTS_ROWS.search(code) is not None)

    def _add(self, action: Action, statement: Node) -> None:
        conditional = self.conditions > 0 and action.verb not in {"empty", "overwrite"}
        self.script.actions.append((replace(action, lenient=action.lenient or conditional), line_of(statement)))

    def _call(self, node: Node) -> Call:
        """Return a call with the values of its arguments."""
        values: list[Any] = []
        named: dict[str, Any] = {}
        sets_default = _method(node) in {"change_column_default", "change_default"}
        for argument in children(node.child_by_field_name("arguments")):
            if argument.type == "pair":
                key = self.literals.value(argument.child_by_field_name("key"))
                readers = {"default": self.literals.default, "index": self.literals.options}
                read_value = self.literals.default if sets_default else readers.get(str(key), self.literals.value)
                named[str(key)] = read_value(argument.child_by_field_name("value"))
            elif argument.type == "splat_argument":
                value = self.literals.value(children(argument)[0])
                values += value if isinstance(value, list) else [UNREAD]
            else:
                is_default = sets_default and len(values) == (1 if _method(node) == "change_default" else 2)
                values.append(self.literals.default(argument) if is_default else self.literals.value(argument))
        name = source_of(node.child_by_field_name("method") or node)
        return Call(source_of(node.child_by_field_name("receiver")), name, values, named, self._excerpt(node))

    def _code(self, node: Node, *, start: int = 0) -> str:
        """Return the code of a node from a byte on, without comments and heredocs."""
        code, offset = source_of(node).encode(), node.start_byte
        position = max(start - offset, 0)
        if b"#" not in code and b"<<" not in code:
            return code[position:].decode(errors="replace")
        parts = []
        for descendant in descendants(node):
            begin = descendant.start_byte - offset
            if descendant.type in {"comment", "heredoc_beginning", "heredoc_body"} and begin >= position:
                parts += [code[position:begin], b"..." if descendant.type == "heredoc_beginning" else b""]
                position = descendant.end_byte - offset
        return b"".join([*parts, code[position:]]).decode(errors="replace")

    def _excerpt(self, node: Node) -> str:
        """Return the beginning of a node's code for messages."""
        return shorten(self._code(node))


def _chain(node: Node) -> Iterator[Node]:
    """Return the calls of `first(1).second[2].third`, last call first."""
    link: Node | None = node
    while link is not None and link.type in {"call", "element_reference"}:
        if link.type == "call":
            yield link
        link = link.child_by_field_name("receiver" if link.type == "call" else "object")


def _method(call: Node) -> str:
    return source_of(call.child_by_field_name("method"))
