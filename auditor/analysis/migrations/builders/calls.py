"""Follow the forward function of a migration, and list its operations in the order of execution."""

from collections import ChainMap
from typing import Any

from msgspec import Struct

from auditor.analysis.migrations.actions import Opaque
from auditor.analysis.migrations.builders.frameworks import CONSTANTS, Framework, Rule, rules_of
from auditor.analysis.migrations.builders.operations import COMPUTED, EXTERNAL, Operation, Receiver, bind_arguments
from auditor.analysis.migrations.builders.syntax import Expression

MAX_WORK = 300_000
"""Expressions that are evaluated, in loops and functions each time. Each 10 characters of a text count as one."""
_THIS = frozenset({"this", "$this", "self", "static", "exports", "module"})
Scope = ChainMap[str, Any]


class _Function(Struct, frozen=True):
    code: Expression
    scope: Scope


class Calls:
    """The operations of one file. All branches of a condition count. `errors`: the reason and line of unread code."""

    def __init__(self, framework: Framework) -> None:
        self.framework = framework
        self.operations: list[Operation] = []
        self.errors: list[tuple[str, int]] = []
        self.members: Scope = ChainMap()
        self.this = Receiver(framework.this)
        self.implicit = Receiver(framework.names)
        self.returned: list[Any] = []
        self.work = self.branch = 0

    def read(self, file: Expression) -> None:
        """Follow the code of a file. Raises ValueError or RecursionError if it exceeds a limit."""
        self._evaluate(file, self.members)
        if all(self._find_entry(name) is None for name in self.framework.forward):
            self.errors.append(("the file does not define the forward function of its framework", 1))
        for name in ["constructor", "__construct", *self.framework.forward]:
            if isinstance(function := self._find_entry(name), _Function):
                arguments = self.framework.arguments if name in self.framework.forward else []
                self._enter(function, list(map(Receiver, arguments)))
            elif function is not None:
                self.errors.append((f"the effect of `{name}` is unknown", 1))

    def read_shorthands(self, file: Expression) -> Any:
        """Return the column shorthands that a file exports. Raises ValueError or RecursionError at a limit."""
        self._evaluate(file, self.members)
        return EXTERNAL if self.errors else self._find_entry("shorthands")

    def _find_entry(self, name: str) -> Any:
        """Return a member that the framework uses, None if it is missing, or EXTERNAL if it is ambiguous."""
        found = [value for key, value in self.members.items() if key.lstrip(".").lower() == name.lower()]
        return next(iter(found), None) if all(value is found[0] for value in found) else EXTERNAL

    def _set_properties(self, values: dict[str, Any], scope: Scope) -> None:
        """Set properties of `this` or `exports`. In a function or branch, their values become unknown."""
        self.members.update({f".{key}": value if scope is self.members else EXTERNAL for key, value in values.items()})

    def _evaluate(self, code: Expression, scope: Scope) -> Any:
        try:
            value = self._statement(code, scope)
        except Opaque as error:
            self.errors.append((str(error), code.line))
            value = EXTERNAL
        self.work += 1 + (
            len(value) // 10 if isinstance(value, str) else len(value) if isinstance(value, list | dict) else 0
        )
        if self.work > MAX_WORK:
            raise ValueError
        return value

    def _statement(self, code: Expression, scope: Scope) -> Any:
        match code.kind, code.parts:
            case "block" | "sequence", parts:
                inner = scope.new_child() if code.kind == "block" else scope
                for part in sorted(parts, key=lambda part: part.kind != "define"):
                    value = self._evaluate(part, inner)
                    if code.text == "export statement" and isinstance(value, dict):
                        self._set_properties(value, scope)
            case "branch", parts:
                value = None
                for part in parts:
                    self.branch += 1
                    value = self._evaluate(part, scope.new_child())
                self.branch += 1
                return COMPUTED if code.text in {"||", "??", "or"} and value not in (EXTERNAL, None) else EXTERNAL
            case "loop", [variable, items, body]:
                function = Expression("function", code.line, "", [variable, body])
                self._repeat(_Function(function, scope), self._evaluate(items, scope))
                self.returned.append(EXTERNAL)
                if variable.text.startswith("$") and variable.text in scope:  # PHP has no variables of a loop
                    self._assign(variable, EXTERNAL, scope)
            case "return", parts:
                values = [self._evaluate(part, scope) for part in parts]
                self.returned += values or [None]
            case "define", [name, function]:  # the overload that a call selects is unknown
                scope[name.text] = EXTERNAL if name.text in scope.maps[0] else _Function(function, scope)
            case "declare", [target, *value]:
                self._bind(target, self._evaluate(value[-1], scope) if value else EXTERNAL, scope)
            case "assign", [target, value]:
                self._assign(target, self._evaluate(value, scope), scope)
            case "modify", [target, *rest]:
                self._assign(target, self._evaluate(Expression("computed", code.line, "", rest), scope), scope)
            case _:
                return self._expression(code, scope)
        return EXTERNAL

    def _expression(self, code: Expression, scope: Scope) -> Any:
        match code.kind, code.parts:
            case "text", _:
                return code.text
            case "constant", _:
                return int(code.text) if code.text.isdecimal() else CONSTANTS.get(code.text.lower(), COMPUTED)
            case "name", _:
                value = self.this if code.text in _THIS else scope.get(code.text, EXTERNAL)
                return self._member(Receiver(self.framework.names), code.text) if value is EXTERNAL else value
            case "function", _:
                return _Function(code, scope)
            case "member", [owner, name]:
                return self._member(self._evaluate(owner, scope), name.text)
            case "call", [callee, *arguments]:
                return self._call(callee, arguments, scope)
            case "new", [Expression("sequence") as body]:
                return self._evaluate(body, scope)
            case "new", [name, *rest]:
                arguments = [item for part in rest for item in part.parts]
                return self._call(Expression("name", code.line, f"new {name.text}"), arguments, scope)
            case "list", parts:
                values, named = self._arguments(parts, scope)
                return COMPUTED if values and named else named or values
            case "join" | "computed" | "record" | "spread", parts:
                values = [self._evaluate(part, scope) for part in parts]
                allowed = {str} if code.text == "+" else {str, int}
                if code.kind == "join" and all(type(value) in allowed for value in values):
                    return "".join(map(str, values))
                return EXTERNAL if code.text == "subscript expression" and values[0] is EXTERNAL else COMPUTED
        raise Opaque(f"the effect of `{code.text}` is unknown")

    def _arguments(self, parts: list[Expression], scope: Scope) -> tuple[list[Any], dict[str, Any]]:
        """Return the values without names and with names, in a call, list or object."""
        values: list[Any] = []
        named: dict[str, Any] = {}
        for part in parts:
            inner = part.parts if part.kind in {"pair", "define", "spread"} else [part]
            match part.kind, [self._evaluate(item, scope) for item in inner]:
                case "pair" | "define", [str(key), value]:
                    named[key] = value
                case "spread", [dict(entries)]:
                    named |= entries
                case "spread", [list(items)]:
                    values += items
                case "pair" | "spread", _:
                    raise Opaque("the entries of a list or object are computed at run time")
                case _, items:
                    values += items
        return values, named

    def _bind(self, target: Expression, value: Any, scope: Scope) -> None:
        if target.kind in {"name", "text"}:
            is_repeated = scope is self.members and target.text in scope
            scope[target.text] = EXTERNAL if is_repeated else value
        for index, part in enumerate(target.parts):
            if part.kind == "pair":
                self._bind(part.parts[1], self._member(value, part.parts[0].text), scope)
            else:
                is_item = target.kind == "list" and isinstance(value, list) and len(value) == len(target.parts)
                self._bind(part, value[index] if is_item else COMPUTED, scope)
        if target.kind == "unknown":
            self.errors.append((f"the effect of `{target.text}` is unknown", target.line))

    def _assign(self, target: Expression, value: Any, scope: Scope) -> None:
        if target.kind == "name":
            owner = next((names for names in scope.maps if target.text in names), scope.maps[0])
            self.work += len(owner) // 10
            is_captured = target.text.startswith("$") and _Function in map(type, owner.values())  # PHP copies values
            is_shared = is_captured or owner is not scope.maps[0]
            if is_shared and isinstance(owner.get(target.text), str | list | dict | _Function):
                owner[target.text] = EXTERNAL
                raise Opaque(f"`{target.text}` changes at run time")
            owner[target.text] = value if owner is scope.maps[0] else COMPUTED
            return
        holder = self._evaluate(target.parts[0], scope) if target.parts else None
        if holder is self.this and target.kind == "member":
            name = target.parts[1].text
            self._set_properties(value if name == "exports" and isinstance(value, dict) else {name: value}, scope)
            if name == "exports":
                self.members.setdefault(".up", EXTERNAL)
        elif not (
            isinstance(holder, Receiver)
            and target.parts[0].kind == "name"
            and self._member(holder, target.parts[-1].text) is COMPUTED
        ):
            raise Opaque("a list or object changes at run time")

    def _member(self, owner: Any, name: str) -> Any:
        keys = [f".{name}"] if "js" in self.framework.suffixes else [f".{name}", name, f"${name}"]
        if owner is self.this and (found := [self.members[key] for key in keys if key in self.members]):
            return found[0] if len(found) == 1 else EXTERNAL
        if isinstance(owner, dict):
            return owner.get(name, EXTERNAL)
        if not isinstance(owner, Receiver) or owner is COMPUTED:
            return COMPUTED
        rule = rules_of(owner.kind).get(f".{name.lower()}")
        if rule is None:
            return owner if owner is self.this and name == "exports" else EXTERNAL
        return self._apply(rule, owner, Operation(name, 0, self.branch, bind_arguments(rule, name, [], {})))

    def _call(self, callee: Expression, arguments: list[Expression], scope: Scope) -> Any:
        if callee.kind == "member":
            owner, name = self._evaluate(callee.parts[0], scope), callee.parts[-1].text
            target = self._member(owner, name) if owner is self.this or isinstance(owner, dict) else None
            method = name if callee.parts[-1].kind == "name" else "?"
        elif callee.kind == "name" and scope.get(callee.text, EXTERNAL) is EXTERNAL:
            owner, target, name, method = self.implicit, None, callee.text, callee.text.replace(" ", ":")
        else:
            owner = target = self._evaluate(callee, scope)
            name, method = callee.text, "()"
        values, named = self._arguments(arguments, scope)
        if isinstance(target, _Function) and not named:
            return self._enter(target, values)
        receiver = owner if isinstance(owner, Receiver) else COMPUTED
        method = method.partition("<")[0].lower()
        rule = rules_of(receiver.kind).get(method) or rules_of("promise").get(method)
        if rule is None:
            raise Opaque(f"the effect of `{name}` is unknown")
        return self._call_method(rule, owner, Operation(name, callee.line, self.branch, {}), values, named)

    def _call_method(self, rule: Rule, owner: Any, call: Operation, values: list[Any], named: dict[str, Any]) -> Any:
        """Record the call of a method in the table, and follow the functions in its arguments."""
        receiver = owner if isinstance(owner, Receiver) else COMPUTED
        bodies = [value for value in (*values, *named.values()) if isinstance(value, _Function)]
        named = {key: value for key, value in named.items() if not isinstance(value, _Function)}
        call.fields = bind_arguments(
            rule, call.method, [None if isinstance(value, _Function) else value for value in values], named
        )
        is_unread = call.fields.get("body") or (values and values[-1] in (EXTERNAL, COMPUTED))
        if is_unread if "body" in rule.parameters else bodies:
            raise Opaque(f"the effect of a function in `{call.method}` is unknown")
        result = self._apply(rule, receiver, call)
        if rule.verb == "append" and isinstance(owner, list):
            owner.append(COMPUTED)
        for body in bodies:
            if rule.verb == "each":
                self._repeat(body, owner)
            else:
                self._enter_block(body, result)
        if rule.verb == "identity":
            return call.fields.get("value", EXTERNAL)
        return receiver if call.fields.get("chained") else result

    def _apply(self, rule: Rule, receiver: Receiver, call: Operation) -> Receiver:
        """Record a call, and return the receiver of the next call."""
        operation = receiver.operation
        if rule.verb == "set" and operation:
            if operation.branch != self.branch and call.fields.keys() & {"nullable", "default", "where"}:
                raise Opaque(f"`{call.method}` depends on a condition")
            operation.fields |= call.fields
        elif rule.verb not in {"none", "each", "append", "identity"}:
            keys = ["text"] if rule.verb == "sql" else ["table", "schema"]
            inherited = {key: operation.fields[key] for key in keys if operation and key in operation.fields}
            if operation and "text" in inherited and "text" not in call.fields:  # sql`...`.execute(db)
                call.line = operation.line
            call.fields = {"verb": rule.verb} | inherited | call.fields
            call.parent = operation if operation is None or operation.fields["verb"] == "create" else operation.parent
            self.operations.append(operation := call)
        kind = rule.returns or receiver.kind
        return {"value": COMPUTED, "external": EXTERNAL}.get(kind) or Receiver(kind, operation)

    def _enter_block(self, function: _Function, receiver: Receiver) -> None:
        """Follow the function that is passed to a schema builder."""
        outer, known = self.implicit, len(self.errors)
        self.implicit = receiver if function.code.parts[-1].text == "do block" else outer
        result = self._enter(function, [receiver])
        self.implicit = outer
        if receiver.operation and len(self.errors) > known:
            receiver.operation.fields["open"] = True
        for name, column in result.items() if isinstance(result, dict) else ():  # `new { Id = table.Column() }`
            if isinstance(column, Receiver) and column.operation:
                column.operation.fields.setdefault("column", name)

    def _repeat(self, function: _Function, items: Any) -> None:
        for item in items if isinstance(items, list) and items else [COMPUTED]:
            self._enter(function, [item])

    def _enter(self, function: _Function, values: list[Any]) -> Any:
        """Follow a function. Return its result if it has exactly one."""
        scope, outer, self.returned = function.scope.new_child(), self.returned, []
        for index, parameter in enumerate(function.code.parts[:-1]):
            self._bind(parameter, values[index] if index < len(values) else EXTERNAL, scope)
        self._evaluate(function.code.parts[-1], scope)
        results, self.returned = self.returned, outer
        return results[0] if len(results) == 1 else EXTERNAL
