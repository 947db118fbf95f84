"""Check names and references across all modules: missing rules, name conflicts and recursion (S13, S15, S16, S17)."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

from auditor.errors import LintError
from auditor.model.control import SHARED_FAMILY
from auditor.policy.engine.builtins import TAKEN
from auditor.policy.lint.scopes import NOT_IMPORT, import_name
from auditor.policy.lint.tree import Module, Rule, literal_part, uses, walk

Path = tuple[str, ...]
RESERVED = frozenset({"parameters", "system", "input", "data"})
OWN_ROOTS = frozenset({"controls", "lib"})
_ALLOWED_IMPORTS = frozenset({NOT_IMPORT, "rego.v1"})
_REDUNDANT_IMPORTS = frozenset(f"future.keywords.{word}" for word in ("contains", "every", "if", "in"))


@dataclass
class Program:
    """All modules. `rules` contains the definitions of each rule by its full path."""

    modules: list[Module]
    rules: dict[Path, list[tuple[Module, Rule]]] = field(default_factory=dict)
    prefixes: dict[Path, set[Path]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        for module in self.modules:
            for rule in module.rules:
                self.rules.setdefault((*module.package, *rule.path), []).append((module, rule))
        for path in self.rules:
            for length in range(1, len(path)):
                self.prefixes.setdefault(path[:length], set()).add(path)

    @cached_property
    def functions(self) -> set[Path]:
        return {path for path, defined in self.rules.items() if any(rule.shape == "Func" for _, rule in defined)}

    def rule_names(self, package: Path) -> frozenset[str]:
        """Return the names of the rules in a package."""
        return frozenset(path[len(package)] for path in self.prefixes.get(package, ()))

    def find_referenced_rules(self, path: tuple[str | None, ...]) -> set[Path]:
        """Return the rules that a reference below `data` evaluates. If the reference ends before a rule or contains a
        computed part, these are all rules below it."""
        fixed: Path = ()
        for step in path:
            if step is None:
                break
            fixed = (*fixed, step)
            if fixed in self.rules:
                return {fixed}
        return self.prefixes.get(fixed, set()) if fixed else set(self.rules)


def check_imports(module: Module) -> Iterator[LintError]:
    """Report all imports except `future.keywords.not` and `rego.v1`."""
    for statement in module.tree["imports"]:
        name, start = import_name(module, statement), statement["span"]["start"]
        if name in _REDUNDANT_IMPORTS:
            yield module.finding(start, "S1", f"`import {name}` has no effect. Remove it", is_style=True)
        elif name not in _ALLOWED_IMPORTS:
            yield module.finding(
                start,
                "S1" if name.startswith("future.keywords") else "S13",
                f"only `{NOT_IMPORT}` and `rego.v1` can be imported. Use full paths, such as data.lib.x.y",
            )


def check_names(program: Program) -> Iterator[LintError]:
    """Report rules that have the name of a built-in function or the path of a package."""
    for path, defined in program.rules.items():
        for module, rule in defined:
            if rule.name in TAKEN:
                yield module.finding(
                    rule.start,
                    "S16",
                    f"`{rule.name}` is the name of a built-in function. Use another name",
                )
        module, rule = defined[0]
        if path in program.prefixes:
            yield module.finding(
                rule.start,
                "S17",
                f"the rule `{rule.name}` has the path of the package data.{'.'.join(path)}. Use another name",
            )


def check_packages(module: Module, built_in_packages: set[Path], *, ours: bool) -> Iterator[LintError]:
    """Check the name of a package and its file, and that it does not extend a built-in package. `ours`: the module is
    built in."""
    package, start = module.package, module.tree["package"]["span"]["start"]
    name = ".".join(package)
    if any(step is None for step in package) or package[0] in RESERVED:
        yield module.finding(start, "S17", f"the package name {name} is reserved. Use another name")
        return
    parts = module.path.replace("\\", "/").removesuffix(".rego").split("/")
    expected_path = (
        list(package) if package[0] == "lib" else list(package[1:]) if package[0] == "controls" else [package[-1]]
    )
    if (
        parts[-len(expected_path) :] != expected_path
        or (package[0] == "controls" and len(package) != 3)
        or package == ("lib",)
    ):
        is_test = parts[-1] == f"{package[-1]}_test"
        rule = "The package controls.FAMILY.NAME must be in FAMILY/NAME.rego"
        advice = f"Write `package {name}_test`" if is_test else rule
        yield module.finding(start, "S17", f"the package {name} does not match the path {module.path}. {advice}")
    if not ours:
        families = {path[:2] for path in built_in_packages if path[0] == "controls"} - {("controls", SHARED_FAMILY)}
        if (
            package[0] == "lib"
            or package[:2] in families
            or any(package[: len(path)] == path or path[: len(package)] == package for path in built_in_packages)
        ):
            yield module.finding(start, "S17", f"the package {name} is built in. Use another control family or root")


def check_references(program: Program, module: Module) -> Iterator[LintError]:
    """Report references to rules that do not exist. In Rego, they are undefined without an error, so that findings
    would be missing."""
    roots = {path[0] for path in program.rules} | OWN_ROOTS
    for use in (*uses({**module.tree, "rules": []}), *module.references):
        if use.root != "data" or use.arguments is not None or use.path[:1] == ("parameters",):
            continue
        fixed = literal_part(use.path)
        if not fixed:
            yield module.finding(
                use.start, "S13", "a reference to all of `data` evaluates every rule. Specify the rule"
            )
        elif fixed[0] not in roots or not program.find_referenced_rules(use.path):
            yield module.finding(
                use.start, "S13", f"there is no rule `{use.name}`. Use the full path of an existing rule"
            )
        elif fixed in program.prefixes:
            yield module.finding(
                use.start,
                "S13",
                f"a reference to all of `{use.name}` also evaluates its private rules. Specify the rule",
            )


def check_recursion(program: Program, known: Collection[str] = ()) -> Iterator[LintError]:
    """Report each recursive rule. Modules in `known` are skipped, because they do not refer to other modules."""
    graph = {
        path: list_references(program, defined)
        for path, defined in program.rules.items()
        if any(module.path not in known for module, _ in defined)
    }
    for path in _on_cycles(graph):
        module, rule = program.rules[path][0]
        yield module.finding(
            rule.start, "S15", f"`{'.'.join(rule.path)}` is recursive. To follow a chain, use graph.reachable"
        )


def list_references(program: Program, defined: Iterable[tuple[Module, Rule]]) -> set[Path]:
    """Return all rules to which the definitions of a rule refer."""
    referenced: set[Path] = set()
    for module, rule in defined:
        local = _locals(module, rule)
        for use in uses(rule.node):
            if use.start == rule.start:
                continue  # the head of the rule
            if use.root == "data":
                referenced |= program.find_referenced_rules(use.path)
            elif use.arguments is not None or use.root not in local:
                path = (*module.package, use.root)
                if path in program.rules or path in program.prefixes:
                    referenced |= program.find_referenced_rules((*path, *use.path))
    return referenced


def _locals(module: Module, rule: Rule) -> set[str]:
    """Return the names of the local variables of a rule."""
    names = {use.root for use in uses(rule.parameters)}
    for kind, fields in walk(rule.node):
        if kind == "AssignExpr" and fields["op"] == "ColEq":
            names |= {use.root for use in uses(fields["lhs"])}
        elif kind == "SomeIn":
            names |= {use.root for part in ("key", "value") if fields[part] for use in uses(fields[part])}
        elif kind == "SomeVars":
            names |= {module.text(span) for span in fields["vars"]}
        elif kind == "Every":
            names |= {module.text(fields[part]) for part in ("key", "value") if fields.get(part)}
    return names


def _on_cycles(graph: dict[Path, set[Path]]) -> list[Path]:
    """Return the recursive rules. Rules without references, or to which none refers, are removed first, because this is
    fast."""
    remaining = graph
    while True:
        referenced = set().union(*remaining.values())
        nodes = set(remaining)
        connected = {
            node: targets & nodes for node, targets in remaining.items() if targets & nodes and node in referenced
        }
        if connected == remaining:
            return sorted(node for node in remaining if _is_recursive(remaining, node))
        remaining = connected


def _is_recursive(graph: dict[Path, set[Path]], goal: Path) -> bool:
    """Return whether `goal` can be reached from itself."""
    pending, visited = [*graph[goal]], set(graph[goal])
    while pending:
        node = pending.pop()
        if node == goal:
            return True
        unvisited = graph.get(node, set()) - visited
        visited |= unvisited
        pending += unvisited
    return False
