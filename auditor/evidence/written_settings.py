"""Convert the parsed `auditor.yaml` to the record that the evidence keeps of it, and back.

A comparison of two audits uses it to find the setting that changed, and its line. It has no comments or other text.
"""

import json
from collections.abc import Iterator
from typing import Any

from auditor.model.configuration import WrittenSettings
from auditor.readers.text.yaml import Node, TextError, extend_pointer, parse

_TAGS = {type(None): "null", bool: "bool", int: "int", float: "float"}


def record_settings(text: str) -> WrittenSettings | None:
    """Return the settings in the text of `auditor.yaml`. None if it is empty or invalid."""
    try:
        root = next(iter(parse(text)), None)
        if root is None or root.entries is None:
            return None
        return WrittenSettings(values=root.plain(), lines=dict(_list_lines(root, "")))
    except TextError:
        return None


def _list_lines(node: Node, pointer: str) -> Iterator[tuple[str, int]]:
    entries = [(key, value, node.keys[key][0] if key in node.keys else value.line) for key, value in node.pairs()]
    items = [(str(index), item, item.line) for index, item in enumerate(node.children())]
    for step, value, line in (*entries, *items):
        yield extend_pointer(pointer, step), line
        yield from _list_lines(value, extend_pointer(pointer, step))


def restore_settings(settings: WrittenSettings | None) -> Node | None:
    """Return the settings as a parsed document. Each value is on the line of its key."""
    return _restore(settings.values, "", settings.lines) if settings is not None else None


def _restore(value: Any, pointer: str, lines: dict[str, int]) -> Node:
    line = lines.get(pointer, 0)
    if isinstance(value, dict):
        entries = {key: _restore(item, extend_pointer(pointer, key), lines) for key, item in value.items()}
        entries = dict(sorted(entries.items(), key=lambda entry: (entry[1].line, entry[0])))  # stored JSON is sorted
        return Node(
            line, 0, pointer, "map", entries=entries, keys={key: (node.line, 0) for key, node in entries.items()}
        )
    if isinstance(value, list):
        items = [_restore(item, extend_pointer(pointer, str(index)), lines) for index, item in enumerate(value)]
        return Node(line, 0, pointer, "seq", items=items)
    if isinstance(value, str):
        return Node(line, 0, pointer, "str", value)
    return Node(line, 0, pointer, _TAGS[type(value)], "" if value is None else json.dumps(value))
