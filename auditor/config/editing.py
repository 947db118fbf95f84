"""Add or replace entries of a list in a YAML file, and keep its comments, layout, line endings and encoding."""

from __future__ import annotations

import codecs
import contextlib
import json
import textwrap
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import yaml

from auditor.errors import ConfigurationError

_ENCODINGS = {
    codecs.BOM_UTF8: "utf-8",
    codecs.BOM_UTF16_LE: "utf-16-le",
    codecs.BOM_UTF16_BE: "utf-16-be",
    b"": "utf-8",
}


def extend_list(path: Path, data: bytes, key: str, entries: str, replaced: Collection[int] = ()) -> bytes:
    """Return the content `data` of a file with further entries in the top-level list `key`.

    `entries`: a list in block style. `replaced`: indexes of the entries to remove. Raises ConfigurationError unless
    all other values stay the same.
    """
    mark = next(mark for mark in _ENCODINGS if data.startswith(mark))
    with contextlib.suppress(yaml.YAMLError, ValueError):
        text = data.removeprefix(mark).decode(_ENCODINGS[mark])
        before = _load(text) or {}
        kept = [entry for index, entry in enumerate(before.get(key) or ()) if index not in replaced]
        text = _Document(text, key).append(textwrap.dedent(entries))
        text = _Document(text, key).remove(replaced) if replaced else text
        if _load(text) == before | {key: [*kept, *_load(entries)]}:
            return mark + text.encode(_ENCODINGS[mark])
    raise ConfigurationError(
        f"{path}: cannot add entries to `{key}` in this layout, so the file was not changed",
        f"Write `{key}` as a list with one `-` for each entry, without anchors and tabs.",
    )


def extend_entries(path: Path, data: bytes, key: str, additions: Mapping[int, str]) -> bytes:
    """Return the content `data` of a file with further keys in entries of the top-level list `key`.

    `additions`: index of an entry -> keys in block style. Raises ConfigurationError unless all other values stay the
    same.
    """
    mark = next(mark for mark in _ENCODINGS if data.startswith(mark))
    with contextlib.suppress(yaml.YAMLError, ValueError):
        text = data.removeprefix(mark).decode(_ENCODINGS[mark])
        before = _load(text)
        expected = [entry | (_load(additions.get(index, "")) or {}) for index, entry in enumerate(before[key])]
        for index, lines in additions.items():
            text = _Document(text, key).extend(index, textwrap.dedent(lines))
        if _load(text) == before | {key: expected}:
            return mark + text.encode(_ENCODINGS[mark])
    raise ConfigurationError(
        f"{path}: cannot add keys to the entries of `{key}` in this layout, so the file was not changed",
        f"Write `{key}` as a list with one `-` for each entry, without anchors and tabs.",
    )


def set_values(path: Path, data: bytes, key: str, indexes: Collection[int], values: Mapping[str, str]) -> bytes:
    """Return the content `data` of a file with other values in entries of the top-level list `key`.

    `values`: an existing key -> its value as YAML. Raises ConfigurationError unless all other values stay the same.
    """
    mark = next(mark for mark in _ENCODINGS if data.startswith(mark))
    with contextlib.suppress(yaml.YAMLError, ValueError):
        text = data.removeprefix(mark).decode(_ENCODINGS[mark])
        before, changed = _load(text), {name: _load(value) for name, value in values.items()}
        expected = [entry | changed if index in indexes else entry for index, entry in enumerate(before[key])]
        text = _Document(text, key).set_values(indexes, values)
        if _load(text) == before | {key: expected}:
            return mark + text.encode(_ENCODINGS[mark])
    raise ConfigurationError(
        f"{path}: cannot change the entries of `{key}` in this layout, so the file was not changed",
        f"Write `{key}` as a list with one `-` for each entry, without anchors and tabs.",
    )


def replace_entries(data: bytes, key: str, entries: Mapping[int, str], others: str | None) -> bytes:
    """Return the content of a file in which entries of the top-level list `key` are replaced at their positions.

    `entries`: index -> an entry in block style, or "" to remove it. `others`: the text that replaces all other
    top-level keys, None to keep them. Return b"" if this is not possible in the layout of the file.
    """
    mark = next(mark for mark in _ENCODINGS if data.startswith(mark))
    with contextlib.suppress(yaml.YAMLError, ValueError):
        text = data.removeprefix(mark).decode(_ENCODINGS[mark])
        before = _load(text) or {}
        expected = [
            new
            for index, old in enumerate(before.get(key) or ())
            for new in ((_load(entries[index]) or ()) if index in entries else [old])
        ]
        text = _Document(text, key).replace(entries) if entries else text
        text = text if others is None else _Document(text, key).replace_other_keys(others)
        if _load(text) == (before if others is None else _load(others) or {}) | {key: expected}:
            return mark + text.encode(_ENCODINGS[mark])
    return b""


def _load(text: str) -> Any:
    return yaml.load(text, yaml.BaseLoader)  # noqa: S506 - this loader creates only texts, lists and mappings


class _Document:
    """A YAML text with the position of one top-level list."""

    def __init__(self, text: str, key: str) -> None:
        self._text, self._key = text, key
        self._newline = "\r\n" if "\r\n" in text else "\n"
        self._root: Any = yaml.compose(text, yaml.BaseLoader)
        self._pairs = self._root.value if isinstance(self._root, yaml.MappingNode) else []
        self._list: Any = next((value for name, value in self._pairs if name.value == key), None)
        marks = ((token.start_mark, token.end_mark) for token in yaml.scan(text, yaml.BaseLoader))
        spans = ((start.index, end.index) for start, end in marks if start and end)
        self._tokens: list[tuple[int, int]] = [(start, end) for start, end in spans if start < end]

    def append(self, entries: str) -> str:
        """Return the text with the entries at the end of the list."""
        text, root, node = self._text, self._root, self._list
        is_flow = bool(getattr(root, "flow_style", False))
        column = self._pairs[0][0].start_mark.column if self._pairs else 0
        inline = json.dumps(yaml.safe_load(entries), default=str, ensure_ascii=False)
        if node is None and is_flow:
            return self._append_inline(root, f'"{self._key}": {inline}')
        if node is None:
            end = root.end_mark.index if self._pairs else len(text)
            return self._insert_lines(end, f"{self._key}:\n{textwrap.indent(entries, '  ')}", column)
        start, end = node.start_mark.index, node.end_mark.index
        if isinstance(node, yaml.SequenceNode) and not node.flow_style:
            dash = self._find_token_end(node.value[0].start_mark.index) - 1
            return self._insert_lines(self._find_next_line(end), entries, dash - text.rfind("\n", 0, dash) - 1)
        if isinstance(node, yaml.SequenceNode) and (node.value or is_flow or "#" in text[start:end]):
            return self._append_inline(node, inline[1:-1])
        return text[:start].rstrip(" ") + self._insert_lines(self._find_next_line(end), entries, column + 2)[end:]

    def extend(self, index: int, lines: str) -> str:
        """Return the text with further keys at the end of an entry."""
        entry = self._list.value[index]
        if entry.flow_style:
            return self._append_inline(entry, json.dumps(yaml.safe_load(lines), ensure_ascii=False)[1:-1])
        return self._insert_lines(
            self._find_next_line(entry.end_mark.index), lines, entry.value[0][0].start_mark.column
        )

    def set_values(self, indexes: Collection[int], values: Mapping[str, str]) -> str:
        """Return the text with other values for existing keys of these entries."""
        text = self._text
        for index in sorted(indexes, reverse=True):
            for name, value in reversed(self._list.value[index].value):
                if name.value in values:
                    start = value.start_mark.index
                    end = start + len(text[start : value.end_mark.index].rstrip())  # a block includes its line end
                    text = text[:start] + values[name.value] + text[end:]
        return text

    def remove(self, indexes: Collection[int]) -> str:
        """Return the text without these entries, none of which is the last. Comments in a block list stay."""
        text, items = self._text, self._list.value
        for index in sorted(indexes, reverse=True):
            start = items[index].start_mark.index
            if self._list.flow_style:
                text = text[:start] + text[items[index + 1].start_mark.index :]
                continue
            text = self._replace_lines(text, self._find_token_end(start), items[index].end_mark.index, "")
        return text

    def replace(self, entries: Mapping[int, str]) -> str:
        """Return the text with other entries at these indexes of a block list. Their comments precede them."""
        text = self._text
        for index in sorted(entries, reverse=True):
            item = self._list.value[index]
            dash = self._find_token_end(item.start_mark.index) - 1
            text = self._replace_lines(text, dash, item.end_mark.index, textwrap.dedent(entries[index]))
        return text

    def replace_other_keys(self, lines: str) -> str:
        """Return the text with these lines before the list, and without the other top-level keys."""
        text = self._text
        for name, value in reversed(self._pairs):
            start = name.start_mark.index
            if name.value == self._key:
                start = text.rfind("\n", 0, start) + 1
                new = textwrap.indent(lines, " " * name.start_mark.column).replace("\n", self._newline)
                text = text[:start] + new + text[start:]
            else:
                text = self._replace_lines(text, start, value.end_mark.index, "")
        return text

    def _replace_lines(self, text: str, first: int, last: int, lines: str) -> str:
        """Return `text` in which `lines` replace the lines between two positions, at the column of the first position.
        Comments stay. `text` must not have changed up to there."""
        start, end = text.rfind("\n", 0, first) + 1, self._find_next_line(last)
        rest = text[start:end]
        for left, right in reversed([span for span in self._tokens if start <= span[0] < end]):
            rest = rest[: left - start] + rest[right - start :]
        comments = "".join(f"{line.strip()}\n" for line in rest.splitlines() if line.strip())
        new = textwrap.indent(comments + lines, " " * len(text[start:first].partition("-")[0]))
        return text[:start] + new.replace("\n", self._newline) + text[end:]

    def _find_token_end(self, position: int) -> int:
        """Return the end of the last token before a position."""
        return max(end for _, end in self._tokens if end <= position)

    def _find_next_line(self, position: int) -> int:
        """Return the start of the line that follows the last token before a position."""
        return self._text.find("\n", self._find_token_end(position) - 1) + 1 or len(self._text)

    def _append_inline(self, node: yaml.Node, addition: str) -> str:
        end = self._find_token_end(node.end_mark.index - 1)
        separator = {"[": "", "{": "", ",": " "}.get(self._text[end - 1], ", ")
        return self._text[:end] + separator + addition + self._text[end:]

    def _insert_lines(self, position: int, lines: str, column: int) -> str:
        head = self._text[:position]
        lines = ("\n" if head and not head.endswith("\n") else "") + textwrap.indent(lines, " " * column)
        return head + lines.replace("\n", self._newline) + self._text[position:]
