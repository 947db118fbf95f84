"""Check objects with tables of validation rules. Each row describes one reason why a product rejects an object."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Generic, TypeVar

from msgspec import Struct

from auditor.readers.text.yaml import Node
from auditor.words import clip

Version = tuple[int, int]
Violations = Iterator[tuple[str, Node]]
"""(message, invalid node)."""
T = TypeVar("T")


class ValidationRule(Struct, Generic[T], frozen=True):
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


def find_violations(
    rules: Iterable[ValidationRule[T]], node: Node, context: T, version: Version | None = None
) -> Violations:
    """Yield the violations of an object in a version. None means any version.

    `context` is passed to each rule: the object, or data that was read from it.
    """
    for rule in rules:
        if version is not None and version < rule.since:
            continue
        if rule.field and rule.field.partition(".")[0].removesuffix("[]") not in (node.entries or ()):
            continue  # most rules are about fields that are not set
        for number, value in _find_nodes(node, rule.field.split(".") if rule.field else []):
            violation = rule.is_violated(value, context)
            if violation:
                invalid = violation if isinstance(violation, Node) else value
                yield rule.message.replace("{n}", str(number)).replace("{it}", describe_value(invalid)), invalid


def _find_nodes(node: Node, path: list[str]) -> Iterator[tuple[int, Node]]:
    """Yield the nodes at a path, each with its index in the first list of the path."""
    if not path:
        yield 0, node
        return
    child = node.get(path[0].removesuffix("[]"))
    if child is None or child.is_null:
        return
    if not path[0].endswith("[]"):
        yield from _find_nodes(child, path[1:])
        return
    for number, entry in enumerate(child.children()):
        yield from ((number, place) for _, place in _find_nodes(entry, path[1:]))


def describe_value(node: Node) -> str:
    """Describe a value on one line of at most 80 characters."""
    return (
        clip(" ".join(node.text.split()))
        if node.kind == "scalar"
        else "a mapping"
        if node.entries is not None
        else "a list"
    )
