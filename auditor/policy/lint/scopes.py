"""Check where variables get their values: negation (S1, S4), duplicate names (S20), `with` (S14)."""

from collections.abc import Iterator
from typing import Any

from auditor.errors import LintError
from auditor.policy.lint.tree import COMPREHENSIONS, Module, Node, children, is_node, split, uses, walk

NOT_IMPORT = "future.keywords.not"
_DOCUMENTS = frozenset({"input", "data"})


def check_scopes(module: Module, rule_names: frozenset[str]) -> Iterator[LintError]:
    """Yield the findings of one module. `rule_names` contains the names of the rules in its package, from all
    modules."""
    yield from _check_not_import(module)
    global_names = rule_names | _DOCUMENTS
    for rule in module.rules:
        _, fields = split(rule.node)
        names = {use.root for use in uses(rule.parameters)}
        if reserved := names & _DOCUMENTS:
            yield module.finding(rule.start, "S20", f"an argument cannot have the name `{min(reserved)}`")
        bodies = fields.get("bodies", [])
        for body in bodies:
            yield from _query(module, body["query"], global_names | names, names)
        bound = (global_names | names).union(*(_variables_with_value(body["query"]) for body in bodies))
        yield from _check_nested_scopes(
            module, [fields.get("head"), fields.get("value"), [body["assign"] for body in bodies]], bound, names
        )


def _check_not_import(module: Module) -> Iterator[LintError]:
    """Report a module that uses `not` without the import for it."""
    first = next((fields for kind, fields in module.nodes if kind == "NotExpr"), None)
    if first is not None and not any(
        import_name(module, statement) == NOT_IMPORT for statement in module.tree["imports"]
    ):
        yield module.finding(
            first["span"]["start"],
            "S1",
            f"add `import {NOT_IMPORT}` below the package. Without it, OPA can miss a failure if a value is undefined",
        )


def import_name(module: Module, statement: Node) -> str:
    """Return what is imported, such as `future.keywords.not` or `data.lib.x as y`."""
    return " ".join(module.text(statement["span"]).removeprefix("import").split())


def _query(
    module: Module, query: Node, known: frozenset[str] | set[str], outer: frozenset[str] | set[str]
) -> Iterator[LintError]:
    """Check the body of a rule. Names in `known` already have a value. Names in `outer` are local variables and cannot
    be declared again."""
    declared = set(outer)
    for name, start in _find_declarations(module, query):
        if name in declared | _DOCUMENTS and name != "_":
            yield module.finding(start, "S20", f"the variable `{name}` already exists. Use another name")
        declared.add(name)
    bound = set(known) | _variables_with_value(query)
    for statement in query["stmts"]:
        kind, fields = split(statement["literal"])
        if kind == "NotExpr":
            for use in uses(fields["expr"], shallow=True):
                if use.arguments is None and use.root not in bound:
                    yield module.finding(
                        use.start,
                        "S4",
                        f"`{use.root}` has no value before the `not`. Assign it with `some ... in` in a separate rule",
                    )
        if statement.get("with_mods"):
            yield from _check_with_modifiers(module, statement["with_mods"], declared)
        yield from _check_nested_scopes(module, statement["literal"], bound, declared)


def _check_nested_scopes(
    module: Module, value: Any, known: set[str] | frozenset[str], outer: set[str]
) -> Iterator[LintError]:
    """Check the comprehensions and `every` blocks in a node."""
    kind, fields = split(value) if is_node(value) else ("", value)
    if kind == "Every":
        names = {module.text(fields[part]) for part in ("key", "value") if fields.get(part)}
        yield from _query(module, fields["query"], set(known) | names, outer | names)
        yield from _check_nested_scopes(module, fields["domain"], known, outer)
        return
    if kind in COMPREHENSIONS:
        yield from _query(module, fields["query"], known, outer)
        known = set(known) | _variables_with_value(fields["query"])
        fields = {name: part for name, part in fields.items() if name != "query"}
    for node in children(fields):
        yield from _check_nested_scopes(module, node, known, outer)


def _find_declarations(module: Module, query: Node) -> Iterator[tuple[str, int]]:
    """Yield the names that `:=` and `some` declare, with their positions."""
    for statement in query["stmts"]:
        kind, fields = split(statement["literal"])
        if kind == "SomeVars":
            yield from ((module.text(span), span["start"]) for span in fields["vars"])
        elif kind == "SomeIn":
            yield from (
                (use.root, use.start)
                for part in ("key", "value")
                if fields[part]
                for use in uses(fields[part])
                if not use.path
            )
        elif kind == "Expr":
            inner, parts = split(fields["expr"])
            if inner == "AssignExpr" and parts["op"] == "ColEq":
                yield from ((use.root, use.start) for use in uses(parts["lhs"]) if not use.path)


def _variables_with_value(query: Node) -> set[str]:
    """Return the variables that have a value because an expression without `not` contains them. `some x` alone assigns
    no value, and each `_` is a new variable."""
    names: set[str] = set()
    for statement in query["stmts"]:
        kind, fields = split(statement["literal"])
        if kind in {"Expr", "SomeIn", "Every"}:
            names |= {use.root for use in uses({kind: fields}, shallow=True) if use.arguments is None}
    return names - {"_"}


def _check_with_modifiers(module: Module, modifiers: list[Node], declared: set[str]) -> Iterator[LintError]:
    """Check the use of `with`."""
    for modifier in modifiers:
        start = modifier["span"]["start"]
        target = next(uses(modifier["refr"]), None)
        if not module.test:
            yield module.finding(start, "S14", "`with` is allowed in tests only. Use a function with an argument")
        elif target is None or not (
            target.name == "input" or (target.root == "data" and target.path[:1] == ("parameters",))
        ):
            yield module.finding(start, "S14", "`with` can replace only `input` and `data.parameters`")
        elif any(use.root not in declared for use in uses(modifier["as"])) or any(
            kind in COMPREHENSIONS | {"Call"} for kind, _ in walk(modifier["as"])
        ):
            yield module.finding(
                start,
                "S14",
                "the value after `as` must be a variable of this rule: `doc := ...`, then `with input as doc`",
            )
