"""Add or replace entries of a list in a YAML file, and keep its comments, layout, line endings and encoding.

UTF-16 is written in the byte order of the machine.
"""

import contextlib
import copy
import json
import re
import textwrap
from bisect import bisect_left, bisect_right
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from auditor.errors import ConfigurationError
from auditor.readers.text.encoding import decode_text

_FastLoader = getattr(yaml, "CBaseLoader", yaml.BaseLoader)


def extend_list(path: Path, data: bytes, key: str, entries: str, replaced: Collection[int] = ()) -> bytes:
    """Return the content `data` of a file with further entries in the top-level list `key`.

    `entries`: a list in block style. `replaced`: indexes of the entries to remove. Raises ConfigurationError unless
    all other values stay the same.
    """
    with contextlib.suppress(yaml.YAMLError, ValueError):
        document, removed = _Document(data, key), set(replaced)
        kept = [entry for index, entry in enumerate(document.entries) if index not in removed]
        document.append(textwrap.dedent(entries), removed)
        return document.render(document.values | {key: [*kept, *load_values(entries)]})
    raise refuse_layout(path, key, "add entries to")


def extend_entries(
    path: Path, data: bytes, key: str, additions: Mapping[int, str], dropped: Collection[str] = ()
) -> bytes:
    """Return the content `data` of a file with further keys in entries of the top-level list `key`.

    `additions`: index of an entry -> keys in block style. They replace equal keys, and those in `dropped`. Raises
    ConfigurationError unless all other values stay the same.
    """
    with contextlib.suppress(yaml.YAMLError, ValueError):
        document = _Document(data, key)
        expected = list(document.entries)
        for index, lines in additions.items():
            added = load_values(lines)
            document.remove_keys(index, {*dropped, *added})
            document.extend(index, textwrap.dedent(lines))
            expected[index] = {name: value for name, value in expected[index].items() if name not in dropped} | added
        return document.render(document.values | {key: expected})
    raise refuse_layout(path, key, "add keys to the entries of")


def set_values(
    path: Path, data: bytes, key: str, inner: str, values: Mapping[tuple[int, int | None], Mapping[str, str]]
) -> bytes:
    """Return the content `data` of a file with other values in entries of the top-level list `key`.

    `values`: a position -> its existing keys with their values as YAML. A position is the index of an entry, and that of an
    item of its list `inner` or None. Raises ConfigurationError unless all other values stay the same.
    """
    with contextlib.suppress(yaml.YAMLError, ValueError, LookupError):
        document = _Document(data, key)
        expected = copy.deepcopy(document.entries)
        for (index, number), own in values.items():
            entry = expected[index] if number is None else expected[index][inner][number]
            entry.update({name: load_values(value) for name, value in own.items()})
            document.set_values(index, own, None if number is None else (inner, number))
        return document.render(document.values | {key: expected})
    raise refuse_layout(path, key)


def refuse_layout(path: Path, key: str, action: str = "change the entries of") -> ConfigurationError:
    """Return the error for a list whose entries cannot be changed."""
    return ConfigurationError(
        f"{path}: cannot {action} `{key}` in this layout, so the file was not changed",
        f"Write `{key}` as a list with one `-` for each entry, without anchors and tabs.",
    )


def replace_entries(data: bytes, key: str, entries: Mapping[int, str], others: str | None) -> bytes:
    """Return the content of a file in which entries of the top-level list `key` are replaced at their positions.

    `entries`: index -> an entry in block style, or "" to remove it. `others`: the text that replaces all other
    top-level keys, None to keep them. Return b"" if this is not possible in the layout of the file.
    """
    with contextlib.suppress(yaml.YAMLError, ValueError):
        document = _Document(data, key)
        expected = [
            new
            for index, old in enumerate(document.entries)
            for new in ((load_values(entries[index]) or ()) if index in entries else [old])
        ]
        document.replace(entries)
        if others is not None:
            document.replace_other_keys(others)
        return document.render((document.values if others is None else load_values(others) or {}) | {key: expected})
    return b""


def replace_members(path: Path, data: bytes, key: str, inner: str, members: Mapping[tuple[int, int], str]) -> bytes:
    """Return the content `data` of a file with changes in the lists `inner` of the entries of the top-level list `key`.

    `members`: the index of an entry and of an item of its list -> a mapping in flow style, or "" to remove the item.
    Raises ConfigurationError unless all other values stay the same.
    """
    with contextlib.suppress(yaml.YAMLError, ValueError):
        document = _Document(data, key)
        expected = list(document.entries)
        for index in {index for index, _ in members}:
            texts = {number: text for (own, number), text in members.items() if own == index}
            document.replace_members(index, inner, texts)
            items = (load_values(texts[n]) if n in texts else old for n, old in enumerate(expected[index][inner]))
            expected[index] = expected[index] | {inner: list(filter(None, items))}
        return document.render(document.values | {key: expected})
    raise ConfigurationError(
        f"{path}: cannot change `{inner}` in this layout, so the file was not changed",
        f"Write `{key}` and `{inner}` as lists with one `-` for each entry, without anchors and tabs.",
    )


def load_values(text: str) -> Any:
    """Return the content of a YAML text as texts, lists and mappings. Raises YAMLError."""
    return yaml.load(text, _FastLoader)  # noqa: S506 - this loader creates no other objects


class _TokenLoader(yaml.BaseLoader):
    """A loader that records where each token starts and ends. It is written in Python, so positions count characters."""

    def __init__(self, text: str) -> None:
        super().__init__(text)
        self.spans: list[tuple[int, int]] = []

    def get_token(self) -> Any:
        token: Any = super().get_token()
        if token.start_mark.index < token.end_mark.index:
            self.spans.append((token.start_mark.index, token.end_mark.index))
        return token


class _Change(NamedTuple):
    """A text that replaces a part of the original text."""

    start: int
    end: int
    text: str
    starts_line: bool = False


class _Document:
    """A YAML file with the position of one top-level list. It is parsed once, and `render` applies all changes."""

    def __init__(self, data: bytes, key: str) -> None:
        self._text, self._encoding = decode_text(data)
        self._key = key
        self._newline = "\r\n" if "\r\n" in self._text else "\n"
        loader = _TokenLoader(self._text)
        self._root: Any = loader.get_single_node()
        self._tokens = loader.spans
        self._pairs = self._root.value if isinstance(self._root, yaml.MappingNode) else []
        self._list: Any = next((value for name, value in self._pairs if name.value == key), None)
        self._changes: list[_Change] = []
        self.values: dict[str, Any] = loader.construct_document(self._root) if self._pairs else {}
        self.entries: list[Any] = self.values.get(key) or []

    def render(self, expected: Mapping[str, Any]) -> bytes:
        """Return the changed file. Raises YAMLError or ValueError unless it has the expected values."""
        pieces: list[str] = []
        position = 0
        for change in sorted(self._changes, key=lambda change: (change.start, change.end)):
            pieces += filter(None, [self._text[position : change.start]])
            is_inside_line = change.starts_line and bool(pieces) and not pieces[-1].endswith("\n")
            pieces += filter(None, [("\n" * is_inside_line + change.text).replace("\n", self._newline)])
            position = change.end
        text = "".join(pieces) + self._text[position:]
        if load_values(text) != expected:
            raise ValueError("the edit changes other values")
        try:
            return text.encode(self._encoding)
        except UnicodeEncodeError as error:
            raise ConfigurationError(
                f"cannot add `{text[error.start]}` to `{self._key}`: the encoding of the file lacks this character",
                "Save the file as UTF-8, and run the command again.",
            ) from None

    def append(self, entries: str, removed: Collection[int]) -> None:
        """Add entries at the end of the list, and remove those at these indexes. Comments in a block list stay."""
        text, root, node = self._text, self._root, self._list
        is_flow = bool(getattr(root, "flow_style", False))
        column = self._pairs[0][0].start_mark.column if self._pairs else 0
        if node is None and is_flow:
            self._append_inline(root, f'"{self._key}": {_as_flow(entries)}')
            return
        if node is None:
            end = root.end_mark.index if self._pairs else len(text)
            self._insert_lines(end, f"{self._key}:\n{textwrap.indent(entries, '  ')}", column)
            return
        start, end = node.start_mark.index, node.end_mark.index
        if isinstance(node, yaml.SequenceNode) and not node.flow_style:
            self.replace(dict.fromkeys(removed, ""))
            dash = self._find_token_end(node.value[0].start_mark.index) - 1
            self._insert_lines(self._find_next_line(end), entries, dash - text.rfind("\n", 0, dash) - 1)
        elif isinstance(node, yaml.SequenceNode) and (node.value or is_flow or "#" in text[start:end]):
            starts = [*(item.start_mark.index for item in node.value), self._find_token_end(end - 1)]
            self._changes += (_Change(starts[index], starts[index + 1], "") for index in removed)
            self._append_inline(node, _as_flow(entries)[1:-1], is_separated=len(node.value) - 1 in removed)
        else:
            self._changes.append(_Change(len(text[:start].rstrip(" ")), end, ""))
            self._insert_lines(self._find_next_line(end), entries, column + 2)

    def extend(self, index: int, lines: str) -> None:
        """Add keys at the end of an entry."""
        entry = self._list.value[index]
        if entry.flow_style:
            self._append_inline(entry, _as_flow(lines)[1:-1])
        else:
            self._insert_lines(self._find_next_line(entry.end_mark.index), lines, entry.value[0][0].start_mark.column)

    def remove_keys(self, index: int, names: Collection[str]) -> None:
        """Remove keys from an entry that has others too."""
        entry, is_first = self._list.value[index], True
        for number, (name, value) in enumerate(entry.value):
            if name.value not in names:
                is_first = False
            elif is_first:
                self._changes.append(_Change(name.start_mark.index, entry.value[number + 1][0].start_mark.index, ""))
            elif entry.flow_style:
                self._changes.append(_Change(entry.value[number - 1][1].end_mark.index, value.end_mark.index, ""))
            else:
                self._replace_lines(name.start_mark.index, value.end_mark.index, "")

    def set_values(self, index: int, values: Mapping[str, str], member: tuple[str, int] | None) -> None:
        """Replace the values of existing keys in an entry. `member`: the name of its list and the index of the item that
        has the keys."""
        node = self._list.value[index]
        if member is not None:
            node = {name.value: value for name, value in node.value}[member[0]].value[member[1]]
        for name, value in node.value:
            if name.value in values:
                start = value.start_mark.index
                end = start + len(self._text[start : value.end_mark.index].rstrip())  # a block has a line end
                self._changes.append(_Change(start, end, values[name.value]))

    def replace(self, entries: Mapping[int, str]) -> None:
        """Replace the entries at these indexes of a block list. Their comments precede them."""
        for index, lines in entries.items():
            self._replace_item(self._list.value[index], textwrap.dedent(lines))

    def replace_members(self, index: int, inner: str, texts: Mapping[int, str]) -> None:
        """Replace items of the list `inner` in an entry with mappings in flow style, or remove them."""
        node = next((value for name, value in self._list.value[index].value if name.value == inner), None)
        if node is None:
            raise ValueError("the list belongs to an anchor")
        starts = [*(item.start_mark.index for item in node.value), self._find_token_end(node.end_mark.index - 1)]
        for number, text in texts.items():
            item = node.value[number]
            if not node.flow_style:
                self._replace_item(item, text and "- " + text.replace("\n", "\n  ") + "\n")
            else:
                end = item.end_mark.index if text else starts[number + 1]
                self._changes.append(_Change(starts[number], end, re.sub(r"\n *", " ", text)))

    def _replace_item(self, item: yaml.Node, lines: str) -> None:
        dash = self._find_token_end(item.start_mark.index) - 1
        self._replace_lines(dash, item.end_mark.index, lines)

    def replace_other_keys(self, lines: str) -> None:
        """Add these lines before the list, and remove the other top-level keys."""
        for name, value in self._pairs:
            start = name.start_mark.index
            if name.value == self._key:
                self._insert_lines(self._text.rfind("\n", 0, start) + 1, lines, name.start_mark.column)
            else:
                self._replace_lines(start, value.end_mark.index, "")

    def _replace_lines(self, first: int, last: int, lines: str) -> None:
        """Replace the lines between two positions, at the column of the first position. Comments stay."""
        text = self._text
        start, end = text.rfind("\n", 0, first) + 1, self._find_next_line(last)
        rest = text[start:end]
        tokens = self._tokens[bisect_left(self._tokens, (start,)) : bisect_left(self._tokens, (end,))]
        for left, right in reversed(tokens):
            rest = rest[: left - start] + rest[right - start :]
        comments = "".join(f"{line.strip()}\n" for line in rest.splitlines() if line.strip())
        indentation = " " * len(text[start:first].partition("-")[0])
        self._changes.append(_Change(start, end, textwrap.indent(comments + lines, indentation)))

    def _find_token_end(self, position: int) -> int:
        """Return the end of the last token before a position."""
        return self._tokens[bisect_right(self._tokens, position, key=lambda span: span[1]) - 1][1]

    def _find_next_line(self, position: int) -> int:
        """Return the start of the line that follows the last token before a position."""
        return self._text.find("\n", self._find_token_end(position) - 1) + 1 or len(self._text)

    def _append_inline(self, node: yaml.Node, addition: str, *, is_separated: bool = False) -> None:
        end = self._find_token_end(node.end_mark.index - 1)
        separator = "" if is_separated else {"[": "", "{": "", ",": " "}.get(self._text[end - 1], ", ")
        self._changes.append(_Change(end, end, separator + addition))

    def _insert_lines(self, position: int, lines: str, column: int) -> None:
        self._changes.append(_Change(position, position, textwrap.indent(lines, " " * column), starts_line=True))


def _as_flow(text: str) -> str:
    """Return a YAML text in flow style."""
    return json.dumps(yaml.safe_load(text), default=str, ensure_ascii=False)
