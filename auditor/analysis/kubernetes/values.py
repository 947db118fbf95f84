"""Reads typed values of an object. A value of the wrong type is a defect, because the API server rejects the object."""

import re
from collections.abc import Iterator
from typing import TypeGuard

from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.document import Document
from auditor.readers.text.validation_rules import describe_value
from auditor.readers.text.yaml import Node

OPEN = "$()"
"""Stands for a value, or a part of one, that is unknown."""
_SUBSTITUTED = re.compile(r"\$\(|\$\{|\{\{")
"""Matches placeholders that Kubernetes, Flux, an ApplicationSet, Terraform or helmfile replaces."""


def is_open(text: str) -> bool:
    """Return whether a part of the value is a placeholder."""
    return _SUBSTITUTED.search(text) is not None


class Reader:
    """Reads the values of one object and collects its defects."""

    def __init__(self, document: Document) -> None:
        self.document = document
        self.defects: list[Remark] = []

    def defect(self, message: str, node: Node) -> None:
        self.defects.append(Remark(message=message, at=self.document.at(node)))

    def check_keys(self, node: Node) -> None:
        """Add a defect for each key that occurs twice in one mapping."""
        for key, line, column in repeated_keys(node):
            at = At(source=self.document.source, line=line, column=column)
            self.defects.append(Remark(message=f"the key `{key}` is duplicated", at=at))

    def text(self, node: Node | None, default: str = "") -> str:
        if node is None or node.is_null:
            return default
        if node.kind != "scalar" or node.tag not in {"str", "timestamp", "value", "merge", "binary"}:
            self.defect(f"`{describe_value(node)}` is not a string", node)
            return node.text if node.kind == "scalar" else default
        return node.text

    def boolean(self, node: Node | None, default: bool) -> bool:
        if node is None or node.is_null:
            return default
        if node.tag != "bool":
            self.defect(f"{_describe_value(node)} is not a boolean", node)
            return default
        return node.text.lower() in {"yes", "true", "on", "y"}

    def integer(self, node: Node | None, default: int) -> int:
        if node is None or node.is_null:
            return default
        value = node.plain() if node.tag == "int" else None
        if not isinstance(value, int) or isinstance(value, bool) or abs(value) > 2**31:
            self.defect(f"{_describe_value(node)} is not an integer", node)
            return default
        return value

    def choice(self, node: Node | None, allowed: tuple[str, ...], default: str = "") -> str:
        """Return a value that is one of `allowed`. Other values are defects and count as not set."""
        value = self.text(node)
        if node is not None and value and value not in allowed:
            self.defect(f"`{value}` is not one of {', '.join(allowed)}", node)
            return default
        return value or default

    def texts(self, node: Node | None) -> list[str]:
        if node is None or node.is_null:
            return []
        if node.items is None:
            self.defect(f"`{describe_value(node)}` is not a list", node)
            return []
        return [self.text(item) for item in node.children()]


def _describe_value(node: Node) -> str:
    """Return the value as a message names it: `"true"` in quotes is a string."""
    return f"{'the string ' if node.tag == 'str' else ''}`{describe_value(node)}`"


def items(node: Node | None, *path: str) -> Iterator[Node]:
    """Return the mappings in the list at a path."""
    return (item for item in (node.children(*path) if node is not None else ()) if item.kind == "map")


def is_set(node: Node | None) -> TypeGuard[Node]:
    """Return whether a value exists and is not null."""
    return node is not None and not node.is_null


def texts(node: Node | None, key: str, *, alone: bool = False) -> list[str]:
    """Return the texts in the list at a key. With `alone`, a single text counts as a list."""
    value = node.get(key) if node is not None else None
    if value is None:
        return []
    return [value.text] if alone and value.text else value.texts_at()


def filters(block: Node | None) -> list[Node]:
    """Return the filters of `match` or `exclude`: the entries of `any` or `all`, otherwise the block itself."""
    entries = [*items(block, "any"), *items(block, "all")]
    return entries or ([block] if block is not None else [])


def repeated_keys(node: Node, budget: int = 20_000) -> Iterator[tuple[str, int, int]]:
    """Return the keys that occur twice in one mapping: (key, line, column)."""
    pending = [node]
    while pending and budget > 0:
        budget -= 1
        current = pending.pop()
        yield from current.duplicates
        pending.extend((current.entries or {}).values())
        pending.extend(current.items or ())
