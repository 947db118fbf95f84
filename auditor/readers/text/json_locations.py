"""Locate values in the JSON of an API response: by their line in the indented JSON."""

import json
from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.yaml import Node


class ResponseDocument(Struct, frozen=True):
    """An API response that was read."""

    source: str
    """The ID of its Source."""
    value: Any
    """The decoded JSON."""

    def at(self, *path: str | int) -> At:
        """Return the location of the value at a path of keys and indexes. If the path does not exist, use its longest
        part that does."""
        line, value, steps = 1, self.value, []
        for step in path:
            preceding = _preceding_values(value, step)
            if preceding is None:
                break
            line += 1 + sum(_count_lines(item) for item in preceding)
            value = value[step]
            steps.append(_escape_pointer(step))
        return At(source=self.source, line=line, pointer="".join(f"/{step}" for step in steps))

    def each(self, *path: str | int, show: str) -> Iterator[tuple[At, Any]]:
        """Yield the entries of the list at a path, each with the location of its field `show`, or of the entry if the
        field is missing.

        Raises LookupError, TypeError if there is no such list.
        """
        entries, at = self.value, self.at(*path)
        for step in path:
            entries = entries[step]
        line = at.line + 1
        for number, entry in enumerate(entries):
            inside = ResponseDocument(self.source, entry).at(show)
            yield (
                At(source=self.source, line=line + inside.line - 1, pointer=f"{at.pointer}/{number}{inside.pointer}"),
                entry,
            )
            line += _count_lines(entry)

    def tree(self) -> Node:
        """Return the response as a tree of nodes, each with its line."""
        return _build_tree(self.value, 1, "")[0]


def _build_tree(value: Any, line: int, pointer: str) -> tuple[Node, int]:
    """Convert a value that begins on `line`. Return the node and the line after it."""
    if isinstance(value, dict):
        below = line + 1
        node = Node(line, 0, pointer, "map", entries={})
        for key, item in value.items():
            node.keys[key] = (below, 0)
            node.entries[key], below = _build_tree(item, below, f"{pointer}/{_escape_pointer(key)}")  # type: ignore[index]
        return node, below + 1 if value else line + 1
    if isinstance(value, list):
        below, items = line + 1, []
        for number, item in enumerate(value):
            child, below = _build_tree(item, below, f"{pointer}/{number}")
            items.append(child)
        return Node(line, 0, pointer, "seq", items=items), below + 1 if value else line + 1
    if isinstance(value, str):
        return Node(line, 0, pointer, "str", value, quoted=True), line + 1
    tag = "null" if value is None else "bool" if isinstance(value, bool) else type(value).__name__
    return Node(line, 0, pointer, tag, json.dumps(value)), line + 1


def _escape_pointer(step: str | int) -> str:
    """Escape a step of a JSON pointer (RFC 6901)."""
    return str(step).replace("~", "~0").replace("/", "~1")


def _preceding_values(value: Any, step: str | int) -> list[Any] | None:
    """Return the values before an entry, or None if there is no such entry."""
    if isinstance(value, dict) and step in value:
        return list(value.values())[: list(value).index(str(step))]
    if isinstance(value, list) and isinstance(step, int) and step < len(value):
        return value[:step]
    return None


def _count_lines(value: Any) -> int:
    """Return the number of lines of a value, as indented by `json.dumps`."""
    return (
        2 + sum(_count_lines(item) for item in (value.values() if isinstance(value, dict) else value))
        if value and isinstance(value, (dict, list))
        else 1
    )
