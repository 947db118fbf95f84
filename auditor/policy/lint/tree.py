"""Read the syntax tree that the embedded engine returns for a module.

A node is a mapping with one key: its kind. The value contains its fields. `span` is its position in bytes. The format
has no version number, so all supported kinds are listed here. Other kinds cause a finding.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from itertools import takewhile
from typing import Any, cast

from auditor.errors import LintError, StyleError

Node = Mapping[str, Any]

EXPRESSIONS = frozenset(
    """
    String RawString Number Bool Null Var Array Set Object ArrayCompr SetCompr ObjectCompr Call UnaryExpr RefDot RefBrack BinExpr BoolExpr
    ArithExpr AssignExpr Membership
    """.split()  # noqa: SIM905
)
LITERALS = frozenset({"Expr", "NotExpr", "SomeIn", "SomeVars", "Every"})
RULES = frozenset({"Spec", "Default"})
HEADS = frozenset({"Compr", "Set", "Func"})
COMPREHENSIONS = frozenset({"ArrayCompr", "SetCompr", "ObjectCompr"})
KNOWN = EXPRESSIONS | LITERALS | RULES | HEADS


@dataclass(frozen=True, slots=True)
class Use:
    """A reference such as `data.lib.x[y]`. `root` is its first name. `path` contains the other parts, with None for
    computed ones.

    `arguments` is None unless the reference is a function call. `start` is the position in bytes.
    """

    root: str
    path: tuple[str | None, ...]
    arguments: list[Node] | None
    start: int

    @property
    def name(self) -> str:
        return ".".join([self.root, *(step or "_" for step in self.path)])


@dataclass(frozen=True, slots=True)
class Rule:
    """A rule or function. `shape` is `Compr`, `Set`, `Func` or `Default`. `path` is the literal part of its path in the
    package. `start` is the position of its name in bytes."""

    path: tuple[str, ...]
    shape: str
    node: Node
    start: int
    parameters: list[Node]

    @property
    def name(self) -> str:
        return self.path[0]


@dataclass
class Module:
    """A parsed module."""

    path: str
    source: bytes
    tree: Node
    package: tuple[str, ...] = ()
    rules: list[Rule] = field(default_factory=list)

    @property
    def test(self) -> bool:
        """Return whether the module contains tests. They can use `with` and export any rule."""
        return self.path.endswith("_test.rego")

    @cached_property
    def references(self) -> list[Use]:
        """Return the references in all rules."""
        return list(uses(self.tree["rules"]))

    @cached_property
    def nodes(self) -> list[tuple[str, Any]]:
        """Return kind and fields of all nodes in the rules, depth first."""
        return list(walk(self.tree["rules"]))

    def line(self, start: int) -> int:
        """Return the line of a position in bytes."""
        return self.source.count(b"\n", 0, start) + 1

    def finding(self, start: int, rule: str, message: str, *, is_style: bool = False) -> LintError:
        """Return a finding at a position in bytes. `is_style`: the problem cannot change a result."""
        before = self.source[:start]
        column = len(before[before.rfind(b"\n") + 1 :].decode("utf-8", "replace")) + 1
        return (StyleError if is_style else LintError)(self.path, self.line(start), column, rule, message)

    def text(self, span: Node) -> str:
        return self.source[span["start"] : span["end"]].decode("utf-8", "replace")


def parse(path: str, source: str, tree: Node) -> Module:
    """Return a module from its syntax tree. Raises LookupError, TypeError or ValueError if the format is unexpected."""
    module = Module(path, source.encode(), tree)
    _, module.package = _steps(tree["package"]["refr"])  # type: ignore[assignment]
    module.rules = [_rule(node) for node in tree["rules"]]
    return module


def _rule(node: Node) -> Rule:
    kind, fields = split(node)
    if kind == "Default":
        shape, head, parameters = "Default", fields, fields["args"]
    elif kind == "Spec":
        shape, head = split(fields["head"])
        parameters = head.get("args", [])
    else:
        raise ValueError(kind)
    root, steps = _steps(head["refr"])
    return Rule(literal_part(steps), shape, node, root["span"]["start"], parameters)


def literal_part(path: Iterable[str | None]) -> tuple[str, ...]:
    """Return the parts of a path before the first computed one."""
    return tuple(cast("Iterator[str]", takewhile(lambda step: step is not None, path)))


def split(node: Node) -> tuple[str, Any]:
    """Return the kind and the fields of a node."""
    ((kind, fields),) = node.items()
    return kind, fields


def is_node(value: object) -> bool:
    return isinstance(value, dict) and len(value) == 1 and next(iter(value))[:1].isupper()


def children(value: Any) -> list[Node]:
    """Return the nodes directly below a node, a query or a list."""
    nodes: list[Node] = []
    _gather(value, nodes)
    return nodes


def _gather(value: Any, nodes: list[Node]) -> None:
    """Add the nodes directly below `value` to `nodes`. This function takes most of the time of a check, so it skips
    values that cannot contain nodes."""
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        if isinstance(part, dict):
            if len(part) == 1 and next(iter(part))[:1].isupper():
                nodes.append(part)
            elif "start" not in part:  # not a span
                _gather(part, nodes)
        elif isinstance(part, list):
            _gather(part, nodes)


def walk(value: Any) -> Iterator[tuple[str, Any]]:
    """Yield kind and fields of all nodes, depth first."""
    for node in [value] if is_node(value) else children(value):
        kind, fields = split(node)
        yield kind, fields
        yield from walk(fields)


def uses(value: Any, *, shallow: bool = False) -> Iterator[Use]:
    """Yield each reference once. `shallow`: skip comprehensions and the bodies of `every`, which have their own
    variables."""
    for node in [value] if is_node(value) else children(value):
        kind, fields = split(node)
        if shallow and kind in COMPREHENSIONS:
            continue
        if kind in {"Var", "RefDot", "RefBrack"}:
            yield from _chain(node, shallow=shallow)
        elif kind == "Call":
            called = list(_chain(fields["fcn"], shallow=shallow))
            root, path = _steps(fields["fcn"])
            if root is not None:
                yield Use(str(path[0]), path[1:], fields["params"], called[0].start)
            yield from called[1:] if root is not None else called
            yield from uses(fields["params"], shallow=shallow)
        elif kind == "Every" and shallow:
            yield from uses(fields["domain"], shallow=True)
        else:
            yield from uses(fields, shallow=shallow)


def _chain(node: Node, *, shallow: bool) -> Iterator[Use]:
    root, path = _steps(node)
    if root is not None:
        yield Use(str(path[0]), path[1:], None, root["span"]["start"])
    kind, fields = split(node)
    while kind in {"RefDot", "RefBrack"}:
        if kind == "RefBrack":
            yield from uses(fields["index"], shallow=shallow)
        kind, fields = split(fields["refr"])
    if kind != "Var":
        yield from uses({kind: fields}, shallow=shallow)


def _steps(node: Node) -> tuple[Any, tuple[str | None, ...]]:
    """Return the variable at the beginning of a reference, None if it starts with something else, and all its parts."""
    steps: list[str | None] = []
    kind, fields = split(node)
    while kind in {"RefDot", "RefBrack"}:
        if kind == "RefDot":
            steps.append(fields["field"][1])
        else:
            inner, index = split(fields["index"])
            steps.append(index["value"] if inner in {"String", "RawString"} else None)
        kind, fields = split(fields["refr"])
    if not all(step is None or isinstance(step, str) for step in steps):
        raise TypeError("a step that is not text")
    if kind != "Var":
        return None, tuple(reversed(steps))
    if not isinstance(fields["value"], str):
        raise TypeError("a name that is not text")
    return fields, (fields["value"], *reversed(steps))
