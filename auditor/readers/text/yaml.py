"""Parse YAML into a tree of `Node`s with positions.

Untrusted input is limited in depth and number of values, and tags are never executed. Aliases count as the values that
they repeat. The tree contains the raw text of scalars and their resolved tag, because products differ: gocdnext decodes
into strings, Kubernetes into types.
"""

import re
from collections.abc import Iterator
from typing import Any

import msgspec
import yaml
from yaml import AliasEvent, ScalarEvent

from auditor.readers.text import memo, scalars, yaml_mistakes
from auditor.readers.text.encoding import CODE_PAGES, decode_text, mixes_encodings
from auditor.readers.text.json_escapes import replace_surrogates

try:
    from yaml import CSafeLoader as _Loader
except ImportError:  # pragma: no cover - PyYAML without libyaml
    from yaml import SafeLoader as _Loader  # type: ignore[assignment]

MAX_DEPTH = 64
MAX_NODES = 400_000
"""Maximum number of keys and values in a document, with those that aliases repeat."""
MAX_REPEATED = 1_000
"""How many values the aliases of any document can repeat."""
MAX_GROWTH = 99
"""Aliases of larger documents can repeat this many values for each value in the text, as in Kubernetes and gocdnext."""
MAX_POINTER = 1_000
"""Maximum length of a JSON pointer. Below that, values have the pointer of the value that contains them."""

_DOCUMENT_BOUNDARY = re.compile(r"[\n\r\x85\u2028\u2029](?:---|\.\.\.)")
_ACTION = re.compile(rb"^[ \t]*(?:-[ \t]+)*(?:[^\s:#]+:[ \t]+)?\{(?:\{|%-? )", re.MULTILINE)
"""A template action at the beginning of a line or value."""
_PREFIX = "tag:yaml.org,2002:"
_LINE_BREAK = re.compile("\r\n|[\n\r\x85\u2028\u2029]")
_BOOLEANS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}
_END_EVENTS = frozenset({yaml.MappingEndEvent, yaml.SequenceEndEvent})

_NODE_BYTES = 250
"""Approximate memory for a key or value."""
_NO_KEYS: dict[str, tuple[int, int]] = {}
_NO_DUPLICATES: list[tuple[str, int, int]] = []
"""All scalars share these two, which saves a third of their memory."""


class TextError(Exception):
    """The text cannot be parsed. `line` and `column` begin at 1, and 0 means unknown.

    `limit` means that the text may be valid, but `auditor` does not support its encoding, depth or size.
    """

    def __init__(self, message: str, line: int = 0, column: int = 0, *, limit: bool = False) -> None:
        super().__init__(message)
        self.message, self.line, self.column, self.limit = message, line, column, limit


class EncodingError(TextError):
    """The text is not in a supported encoding."""


class Node(msgspec.Struct, gc=False):
    """A value in a document, with its position."""

    line: int
    """Begins at 1, like `column`."""
    column: int
    pointer: str
    """The JSON pointer (RFC 6901)."""
    tag: str
    """The resolved type: `str int float bool null timestamp merge value binary map seq`, or a custom tag in full."""
    text: str = ""
    """The raw text of a scalar."""
    entries: dict[str, Node] | None = None
    """The values of a mapping. None for other nodes."""
    items: list[Node] | None = None
    """The values of a list. None for other nodes."""
    keys: dict[str, tuple[int, int]] = {}
    """The line and column of each key."""
    duplicates: list[tuple[str, int, int]] = []
    """Repeated keys, with line and column."""
    quoted: bool = False
    source: str = ""
    """The ID of the source that contains the node. "" means the source of the whole tree."""

    @property
    def kind(self) -> str:
        """`map`, `list` or `scalar`."""
        return "map" if self.entries is not None else "list" if self.items is not None else "scalar"

    @property
    def is_null(self) -> bool:
        return self.tag == "null"

    def get(self, *path: str | int) -> Node | None:
        """Return the node at a path of keys and indexes, or None if there is none. A null value is a node."""
        node = self
        for step in path:
            if node.entries is not None and step in node.entries:
                node = node.entries[step]
            elif node.items is not None and isinstance(step, int) and -len(node.items) <= step < len(node.items):
                node = node.items[step]
            else:
                return None
        return node

    def children(self, *path: str) -> Iterator[Node]:
        """Iterate over the items of the list at a path. Other values have none."""
        node = self.get(*path) if path else self
        return iter(node.items if node is not None and node.items else ())

    def pairs(self, *path: str) -> Iterator[tuple[str, Node]]:
        """Iterate over the entries of the mapping at a path. Other values have none."""
        node = self.get(*path) if path else self
        return iter(node.entries.items() if node is not None and node.entries else ())

    def text_at(self, *path: str | int) -> str:
        """Return the text of the scalar at a path, "" if it is missing, null or no scalar. To tell these apart, use
        `get`."""
        node = self.get(*path)
        return (
            node.text if node is not None and node.entries is None and node.items is None and node.tag != "null" else ""
        )

    def raw_text_at(self, *path: str) -> str:
        """Return the text at a path like `text_at`, but null as it is written: `null` or `~`."""
        node = self.get(*path)
        return node.text if node is not None else ""

    def texts_at(self, *path: str) -> list[str]:
        """Return the scalars in the list at a path as they are written. Other values have none."""
        return [item.text for item in self.children(*path) if item.kind == "scalar"]

    def boolean_at(self, *path: str) -> bool | None:
        """Return the Boolean at a path, or None if the value is missing or has another type."""
        node = self.get(*path)
        return _BOOLEANS.get(node.text.lower()) if node is not None and node.tag == "bool" else None

    def plain(self) -> Any:
        """Return plain data with the types of YAML 1.1, like Kubernetes and Helm. Timestamps remain text.

        Raises TextError for more than MAX_NODES values.
        """
        return _to_plain_data(self, [MAX_NODES])


def text_of(node: Node | None, *path: str) -> str:
    """Return `Node.text_at` for a node that can be missing."""
    return node.text_at(*path) if node is not None else ""


def _to_plain_data(node: Node, budget: list[int]) -> Any:
    budget[0] -= 1
    if budget[0] < 0:
        raise _too_many_values(node.line, node.column)
    if node.entries is not None:
        return {key: _to_plain_data(value, budget) for key, value in node.entries.items()}
    if node.items is not None:
        return [_to_plain_data(value, budget) for value in node.items]
    return scalars.parse_scalar(node.tag, node.text)


def decode(data: bytes) -> str:
    """Decode a file of a product that supports only UTF-8, and UTF-16 with a byte order mark. Raises TextError."""
    text, encoding = decode_text(data)
    if encoding in CODE_PAGES:
        raise describe_invalid_byte(data)
    return text


def decode_utf8(data: bytes) -> str:
    """Decode a file of a product that supports only UTF-8. Raises TextError."""
    text, encoding = decode_text(data)
    if encoding == "utf_16":
        raise EncodingError("the file is UTF-16, which is not supported here; save it as UTF-8", 1, 1, limit=True)
    if encoding in CODE_PAGES:
        raise describe_invalid_byte(data)
    return text


def decode_own_file(data: bytes) -> str:
    """Decode a file that only `auditor` reads. Raises TextError if it mixes encodings."""
    if mixes_encodings(data):
        raise describe_invalid_byte(data)
    return decode_text(data).text


def describe_invalid_byte(data: bytes) -> EncodingError:
    """Return the error for a file that is not UTF-8, with the position of its first invalid byte."""
    valid = re.split("[\udc80-\udcff]", data.decode(errors="surrogateescape"), maxsplit=1)[0].encode()
    line, column = valid.count(b"\n") + 1, len(valid) - valid.rfind(b"\n")
    return EncodingError(f"not UTF-8 (byte 0x{data[len(valid)]:02X}); save the file as UTF-8", line, column, limit=True)


def split_lines(text: str) -> list[str]:
    """Split a text at the line breaks of YAML 1.1 (5.4), so that line `n` of a Node is item `n - 1`."""
    has_other_breaks = "\r" in text or "\x85" in text or "\u2028" in text or "\u2029" in text
    parts = _LINE_BREAK.split(text) if has_other_breaks else text.split("\n")
    return parts if parts[-1] else parts[:-1]


def parse(data: bytes | str, *, documents: int | None = None) -> list[Node]:
    """Return the documents of a YAML stream, at most the first `documents`. Merge keys are resolved.

    Do not modify the nodes: all readers of the same text share them.

    JSON can contain the escapes that YAML does not have. Raises TextError for invalid encoding or syntax, more than
    MAX_DEPTH levels, more than MAX_NODES values, aliases that repeat too many values, and recursive aliases.
    """
    if not data:
        return []
    text = replace_surrogates(decode(data) if isinstance(data, bytes) else data)
    if isinstance(data, bytes) and text.startswith("\ufeff"):
        raise TextError("unexpected second byte order mark (U+FEFF); remove it", 1, 1)
    if documents and not _DOCUMENT_BOUNDARY.search(text):  # all readers of one document share the result
        documents = None
    parsed, _ = memo.remember(
        ("yaml", text, documents),
        lambda: _parse_text(text, documents),
        lambda result: len(text) + _NODE_BYTES * result[1],
        lambda error: isinstance(error, TextError),
    )
    return list(parsed)


def _parse_text(text: str, limit: int | None) -> tuple[list[Node], int]:
    """Return the documents of a text, and the number of their keys and values."""
    try:
        return _build_documents(text, limit)
    except TextError as error:
        raise error if error.limit else _explain_error(text, error.message, [(error.line, error.column)]) from None
    except yaml.MarkedYAMLError as error:
        places = [(mark.line + 1, mark.column + 1) for mark in (error.problem_mark, error.context_mark) if mark] or [
            (0, 0)
        ]
        problem = error.problem or error.context or "not YAML"
        if "nesting depth" in problem:  # libyaml reads ahead, and has its own limit
            raise TextError(f"nested deeper than {MAX_DEPTH} levels", *places[0], limit=True) from None
        raise _explain_error(text, problem, places) from None
    except yaml.YAMLError as error:
        forbidden = yaml_mistakes.find_forbidden_character(text)
        if forbidden is None:
            raise TextError(str(error).splitlines()[0]) from None
        before = split_lines(text[: forbidden[1]] + "x")
        raise TextError(forbidden[0], len(before), len(before[-1])) from None


def _explain_error(text: str, problem: str, places: list[tuple[int, int]]) -> TextError:
    """Return an error that names the common mistake that caused it, or that repeats the message of the parser."""
    mistake = yaml_mistakes.explain_error(split_lines(text), problem, places)
    if mistake is not None:
        return TextError(*mistake)
    if problem == "found unexpected end of stream" and len(places) > 1:
        return TextError("this quote is not closed", *places[1])
    return TextError(problem, *places[0])


def is_template(data: bytes) -> bool:
    """Return whether invalid YAML seems to be a template.

    Only template actions at the beginning of a line or value count. In quotes they are text, as in policies.
    """
    return (b"{{" in data or b"{%" in data) and _ACTION.search(data) is not None


def _build_documents(text: str, limit: int | None) -> tuple[list[Node], int]:
    documents: list[Node] = []
    loader, total = _Loader(text), 0
    try:
        events = iter(loader.get_event, None)
        for event in events:
            if isinstance(event, yaml.DocumentStartEvent):
                if limit is not None and len(documents) >= limit:
                    break
                document, count = _build_document(events)
                documents.append(document)
                total += count
    finally:
        loader.dispose()
    return documents, total


def _build_document(events: Iterator[Any]) -> tuple[Node, int]:  # noqa: PLR0915
    """Build the tree of one document from parser events, and count its keys and values. It is a single loop without
    recursion, because calls for each value would take most of the time."""
    parent = root = Node(0, 0, "", "")  # the open collection, which is `root` outside of the document
    key: str | None = None  # in a mapping: the key without a value yet
    stack: list[tuple[Node, str | None, str | None, int]] = []  # of each open collection: parent, key, anchor, `count`
    anchors: dict[str, tuple[Node, int]] = {}  # a value and the number of values in it, 0 if it is still open
    count = repeated = 0  # the number of values with aliases expanded, and of those that aliases repeat
    for event in events:
        kind = type(event)
        if kind in _END_EVENTS:
            node = parent
            line, column = node.line, node.column
            parent, key, anchor, before = stack.pop()
            if node.entries and "<<" in node.entries:
                _resolve_merge_key(node)
            if anchor and anchors[anchor][0] is node:
                anchors[anchor] = node, count - before
        else:
            mark = event.start_mark
            line, column, anchor = mark.line + 1, mark.column + 1, event.anchor
            if kind is AliasEvent:
                node, size = _resolve_alias(anchor, anchors, line, column)
                repeated += size
                count += size
            else:
                count += 1
            if count > MAX_NODES:
                raise _too_many_values(line, column)
            if kind is ScalarEvent:
                text = event.value
                if key is None and parent.entries is not None and not anchor and text not in parent.entries:
                    key, parent.keys[text] = text, (line, column)
                    continue
                if event.tag:
                    tag = event.tag.removeprefix(_PREFIX)
                else:
                    tag = (
                        scalars.resolve_tag(text) if text[:1] in scalars.TYPED_INITIALS and event.implicit[0] else "str"
                    )
                node = Node(line, column, "", tag, text, None, None, _NO_KEYS, _NO_DUPLICATES, bool(event.style))
                if anchor:
                    anchors[anchor] = node, 1
            elif kind is not AliasEvent:
                if len(stack) >= MAX_DEPTH:
                    raise TextError(f"nested deeper than {MAX_DEPTH} levels", line, column, limit=True)
                stack.append((parent, key, anchor, count - 1))
                parent, key = _open_collection(event, parent, key, line, column), None
                if anchor:
                    anchors[anchor] = parent, 0
                continue
        # `node` is complete.
        if key is not None and parent.entries is not None:
            node.pointer = node.pointer or extend_pointer(parent.pointer, key)
            parent.entries[key], key = node, None
        elif parent.items is not None:
            node.pointer = node.pointer or extend_pointer(parent.pointer, str(len(parent.items)))
            parent.items.append(node)
        elif parent is root:
            root = node
            break
        elif node.kind == "scalar":  # a repeated key, or one with an anchor or alias
            key, parent.keys[node.text] = node.text, (node.line, node.column)
            if parent.entries and key in parent.entries:
                parent.duplicates.append((key, node.line, node.column))
        else:
            raise TextError("a mapping key must be a scalar", line, column)
    next(events)  # the end of the document, unless invalid text follows
    if repeated > max(MAX_REPEATED, MAX_GROWTH * (count - repeated)):
        message = f"its aliases repeat more than {MAX_GROWTH} values for each value in the text"
        raise TextError(message, root.line, root.column, limit=True)
    return root, count - repeated


def _resolve_alias(name: str, anchors: dict[str, tuple[Node, int]], line: int, column: int) -> tuple[Node, int]:
    """Return the value of an alias, and the number of values in it."""
    if name not in anchors:
        # Without its name, because it can be a password that starts with `*`.
        raise TextError("unknown alias; quote a value that starts with `*`", line, column)
    if not anchors[name][1]:
        raise TextError(f"alias *{name} refers to itself", line, column)
    return anchors[name]


def _too_many_values(line: int, column: int) -> TextError:
    return TextError(f"more than {MAX_NODES} values after its aliases are expanded", line, column, limit=True)


def _open_collection(event: yaml.CollectionStartEvent, parent: Node, key: str | None, line: int, column: int) -> Node:
    """Return an empty mapping or list that is the next value of `parent`."""
    if key is not None:
        pointer = extend_pointer(parent.pointer, key)
    elif parent.items is not None:
        pointer = extend_pointer(parent.pointer, str(len(parent.items)))
    else:
        pointer = parent.pointer
    if isinstance(event, yaml.MappingStartEvent):
        return Node(line, column, pointer, event.tag.removeprefix(_PREFIX) if event.tag else "map", "", {})
    return Node(line, column, pointer, event.tag.removeprefix(_PREFIX) if event.tag else "seq", "", None, [])


def _resolve_merge_key(node: Node) -> None:
    """Resolve `<<`. Keys of the mapping itself have priority, then the first merged mapping with the key (merge type of
    YAML 1.1)."""
    assert node.entries is not None
    source = node.entries["<<"]
    parts = source.items if source.items is not None else [source]
    if any(part.entries is None for part in parts):
        return  # an ordinary key with this name
    del node.entries["<<"]
    for part in parts:
        for key, value in part.pairs():
            if key not in node.entries:
                node.entries[key] = value
                node.keys[key] = part.keys[key]


def extend_pointer(pointer: str, step: str) -> str:
    """Return the JSON pointer of a value, or of the value that contains it if it would be too long."""
    if len(pointer) + len(step) >= MAX_POINTER:
        return pointer
    if "/" in step or "~" in step:
        step = step.replace("~", "~0").replace("/", "~1")
    return f"{pointer}/{step}"
