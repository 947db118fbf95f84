"""Build trees of `Node`s from several sources, and keep the location of each value."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

import msgspec

from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError, decode, parse, split_lines

Position = tuple[int, int]
"""(line, column)."""


def parse_embedded(value: Node, document: Document) -> list[Node]:
    """Parse the YAML documents in a text value of another file.

    Each node gets its own line of the file if the text is written there literally, as in a block scalar. Otherwise, it
    gets the location of the value. Raises TextError.
    """
    text_lines = split_lines(value.text)
    try:
        file_lines = split_lines(decode(document.data)) if not value.source or value.source == document.source else []
    except TextError:
        file_lines = []

    def locate(line: int, column: int) -> Position:
        file_line = (
            file_lines[value.line + line - 1]
            if 0 < line <= len(text_lines) and value.line + line <= len(file_lines)
            else ""
        )
        if not file_line.endswith(text_lines[line - 1]) or not text_lines[line - 1].strip():
            return value.line, value.column
        return value.line + line, column + len(file_line) - len(text_lines[line - 1])

    return [_relocate(node, locate, value.source, value.pointer) for node in parse(value.text)]


def with_source(node: Node, source: str) -> Node:
    """Return the tree with the ID of its source in every node that has none."""
    copy = msgspec.structs.replace(node, source=node.source or source)
    if node.entries is not None:
        copy.entries = {key: with_source(value, source) for key, value in node.entries.items()}
        copy.keys, copy.duplicates = dict(node.keys), list(node.duplicates)
    if node.items is not None:
        copy.items = [with_source(value, source) for value in node.items]
    return copy


def with_lines(node: Node, lines: Sequence[int]) -> Node:
    """Return the tree with other lines. `lines`: new line of each line, beginning with the first one; 1 for others."""
    return _relocate(node, lambda line, column: (lines[line - 1] if 0 < line <= len(lines) else 1, column), node.source)


def _relocate(node: Node, locate: Callable[[int, int], Position], source: str, pointer: str | None = None) -> Node:
    """Return a copy of the tree with the position of each node replaced by the result of `locate`."""
    line, column = locate(node.line, node.column)
    return msgspec.structs.replace(
        node,
        line=line,
        column=column,
        pointer=node.pointer if pointer is None else pointer,
        source=node.source or source,
        entries={key: _relocate(value, locate, source, pointer) for key, value in node.pairs()}
        if node.entries is not None
        else None,
        items=[_relocate(value, locate, source, pointer) for value in node.children()]
        if node.items is not None
        else None,
        keys={key: locate(*mark) for key, mark in node.keys.items()},
        duplicates=[(key, *locate(*mark)) for key, *mark in node.duplicates],
    )


def merge_values(lower: Node | None, upper: Node | None) -> Node | None:
    """Merge two values like Helm: mappings key by key, while other values are replaced. A null value removes the
    key."""
    if lower is None or upper is None or lower.entries is None or upper.entries is None:
        return upper if upper is not None else lower
    entries = dict(lower.entries)
    for key, value in upper.pairs():
        if value.is_null:
            entries.pop(key, None)
        else:
            entries[key] = merge_values(entries.get(key), value) or value
    return msgspec.structs.replace(upper, entries=entries, keys=lower.keys | upper.keys)


def build_node(data: Any, at: Node) -> Node:
    """Build a tree from plain data. Values that are not yet a `Node` get the location of `at`."""
    if isinstance(data, Node):
        return data
    node = Node(at.line, at.column, at.pointer, "str", source=at.source)
    if isinstance(data, Mapping):
        node.tag, node.entries = "map", {key: build_node(value, at) for key, value in data.items() if value is not None}
    elif isinstance(data, Sequence) and not isinstance(data, str):
        node.tag, node.items = "seq", [build_node(value, at) for value in data]
    else:
        node.text = str(data)
    return node
