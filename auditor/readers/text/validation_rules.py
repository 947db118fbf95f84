"""Check objects with tables of validation rules. Each row describes one reason why a product rejects an object."""

from collections.abc import Callable, Iterable, Iterator

from msgspec import Struct

from auditor.readers.text.yaml import Node
from auditor.words import clip

Version = tuple[int, int]
type Violations = Iterator[tuple[str, Node]]
"""(message, invalid node)."""


class ValidationRule[T](Struct, frozen=True):
    """A rule by which a product rejects an object."""

    field: str
    """The path of the value in the object. "" means the object itself. `[]` after the name of a list means each of its
    entries."""
    message: str
    """The reason. `{n}` is replaced by the index in the first list, and `{it}` by the value."""
    is_violated: Callable[[Node, T], bool | Node | None]
    """Called with the node, unless it is null, and with `context`. Returns whether the node is invalid, or the invalid
    node inside it."""
    since: Version = (0, 0)
    """The first version of the product with this rule."""


def find_violations[T](
    rules: Iterable[ValidationRule[T]], node: Node, context: T, version: Version | None = None
) -> Violations:
    """Yield the violations of an object in a version. None means any version.

    `context` is passed to each rule: the object, or data that was read from it.
    """
    for rule in rules:
        if version is not None and version < rule.since:
            continue
        for number, value in _find_nodes(node, rule.field):
            violation = rule.is_violated(value, context)
            if violation:
                invalid = violation if isinstance(violation, Node) else value
                yield rule.message.replace("{n}", str(number)).replace("{it}", describe_value(invalid)), invalid


def _find_nodes(node: Node, path: str) -> list[tuple[int, Node]]:
    """Return the nodes at a path, each with its index in the first list of the path."""
    while path:
        step, _, path = path.partition(".")
        child = node.entries.get(step.removesuffix("[]")) if node.entries else None
        if child is None or child.tag == "null":
            return []
        if step.endswith("[]"):
            entries = enumerate(child.items or ())
            return [(number, place) for number, entry in entries for _, place in _find_nodes(entry, path)]
        node = child
    return [(0, node)]


def describe_value(node: Node) -> str:
    """Describe a value on one line of at most 80 characters."""
    if node.kind == "scalar":
        return clip(" ".join(node.text.split()))
    return "a mapping" if node.entries is not None else "a list"
