"""Describe changes to the lines of a team's file. If the layout is unusual, an edit is an instruction instead."""

import re
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path

from auditor.collect.starter.step import Edit
from auditor.errors import UsageError
from auditor.readers.text import yaml
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import Node


def count_indent(line: str) -> int:
    """Return the number of spaces at the start of a line."""
    return len(line) - len(line.lstrip(" "))


class TextFile:
    """A file of the team. Line numbers begin at 1. Raises UsageError if the file cannot be read."""

    def __init__(self, path: Path) -> None:
        self.path = path
        try:
            self.text = yaml.decode(path.read_bytes())
        except OSError, yaml.TextError:
            hint = "Run the command in a clone of the repository, or in the folder that contains your clones."
            raise UsageError(f"{path}: cannot read the file.", hint) from None
        self.lines = yaml.split_lines(self.text) or [""]

    @cached_property
    def documents(self) -> list[Node]:
        """The YAML documents. Empty if the file is no valid YAML, such as a template."""
        try:
            return [each for each in yaml.parse(self.text) if each.entries is not None]
        except yaml.TextError:
            return []

    def find(self, pointer: str = "", line: int = 0) -> Node | None:
        """Return the node with a JSON pointer, in the document that contains a line."""
        earlier = [each for each in self.documents if each.line <= line] or self.documents[:1]
        node = earlier[-1] if earlier else None
        for part in pointer.split("/")[1:]:
            key = part.replace("~1", "/").replace("~0", "~")
            node = node and node.get(int(key) if node.items is not None and key.isdigit() else key)
        return node

    def find_end(self, line: int, indent: int) -> int:
        """Return the last line of the key or list item that starts in a line. `indent`: that of the key or the dash."""
        is_key = not self.lines[line - 1][indent:].startswith("- ")
        last = line
        for number, text in enumerate(self.lines[line:], line + 1):
            is_item = is_key and text[indent:].startswith("- ")  # a list can have the indentation of its key
            if not text.strip() or (text.lstrip().startswith("#") and count_indent(text) <= indent):
                continue
            if count_indent(text) < indent or (count_indent(text) == indent and not is_item):
                break
            last = number
        return last

    def locate_key(self, mapping: Node, key: str) -> tuple[int, int] | None:
        """Return the first and the last line of an entry. None unless it starts a line of this mapping."""
        line, column = mapping.keys.get(key, (0, 0))
        if not self.is_block(mapping) or line < mapping.line or self.lines[line - 1][: column - 1].strip(" -"):
            return None
        return line, self.find_end(line, column - 1)

    def locate_item(self, item: Node) -> tuple[int, int, int] | None:
        """Return the first line, the last line and the indentation of a list item. None unless it has a dash."""
        text = self.lines[item.line - 1]
        if text[: item.column - 1].strip() != "-":
            return None
        return item.line, self.find_end(item.line, count_indent(text)), count_indent(text)

    def is_block(self, mapping: Node) -> bool:
        """Return whether a mapping has one entry in each line, and takes no entries from another one."""
        return bool(mapping.keys) and not re.match(r"[{*]|<<", self.lines[mapping.line - 1][mapping.column - 1 :])

    def add(self, after: int, text: str, lines: Sequence[str], indent: int = 0) -> Edit:
        """Return the edit that inserts lines after a line."""
        new = tuple(" " * indent + line for line in lines)
        anchor = self.lines[after - 1]
        return Edit(path=self.path, text=text, action="add", first=after, last=after, anchor=anchor, lines=new)

    def replace(self, first: int, last: int, text: str, lines: Sequence[str], indent: int = 0) -> Edit:
        """Return the edit that replaces or deletes lines."""
        new = tuple(" " * indent + line for line in lines)
        anchor = self.lines[first - 1]
        return Edit(path=self.path, text=text, action="replace", first=first, last=last, anchor=anchor, lines=new)

    def describe(self, line: int, text: str, lines: Sequence[str] = ()) -> Edit:
        """Return an edit that only an instruction describes."""
        return Edit(path=self.path, text=text, first=line, last=line, lines=tuple(lines))

    def set_entry(self, mapping: Node, text: str, lines: Sequence[str], after: str = "") -> Edit:
        """Return the edit that sets the key in the first of `lines`. A new key follows `after`, or the last key."""
        key = lines[0].partition(":")[0]
        neighbor = key if key in mapping.keys else after if after in mapping.keys else next(reversed(mapping.keys), "")
        span = self.locate_key(mapping, neighbor)
        if span is None:
            return self.describe(mapping.line, f"{text} Set this key:", lines)
        indent = mapping.keys[neighbor][1] - 1
        if neighbor != key:
            return self.add(span[1], text, lines, indent)
        dash = self.lines[span[0] - 1][:indent]
        return self.replace(*span, text, [dash + lines[0], *(" " * indent + line for line in lines[1:])])

    def add_items(self, mapping: Node, key: str, text: str, items: Sequence[object], after: str = "") -> Edit | None:
        """Return the edit that adds the missing items to the list under a key. None if no item is missing."""
        node = mapping.get(key)
        present = [] if node is None or node.is_null else node.plain() if node.items is not None else [node.text]
        missing = [each for each in items if each not in present]
        if not missing:
            return None
        if node is not None and node.items and (span := self.locate_item(node.items[-1])):
            return self.add(span[1], text, [f"- {flow_style(each)}" for each in missing], span[2])
        return self.set_entry(mapping, text, [f"{key}: {flow_style([*present, *missing])}"], after)
