"""Evaluate the literals in a syntax tree of Ruby."""

import re
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from auditor.analysis.migrations.actions import MADE_UP
from auditor.analysis.migrations.syntax_trees import source_of

if TYPE_CHECKING:
    from tree_sitter import Node

_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "s": " ", "0": "\0", "e": "\x1b", "\n": ""}
_NEVER_NIL = frozenset({"array", "float", "hash", "integer", "lambda", "string", "unary"})
_SQL_LAMBDA = re.compile(r"""-> *\{ *(["'])(.+)\1 *\}""")
_UNCHANGED = frozenset({"chomp", "dup", "freeze", "squish", "strip", "strip_heredoc", "to_s", "to_sym"})
"""Methods that return their text as it is, except for white space."""


class _UnreadValue:
    """The type of UNREAD."""


UNREAD = _UnreadValue()
"""The value of an expression that is not a literal."""


def children(node: Node | None) -> list[Node]:
    """Return the named children, without comments and the texts of heredocs."""
    if node is None:
        return []
    return [child for child in node.named_children if child.type not in {"comment", "heredoc_body"}]


def descendants(node: Node) -> Iterator[Node]:
    """Return a node and all nodes in it, in the order of the code."""
    cursor = node.walk()
    while True:
        if cursor.node is not None:
            yield cursor.node
        if cursor.goto_first_child():
            continue
        while not cursor.goto_next_sibling():
            if not cursor.goto_parent():
                return


class Literals:
    """Evaluates literals, and variables that literals were assigned to."""

    def __init__(self, root: Node) -> None:
        self.variables: dict[str, Any] = {}
        self._heredocs: dict[int, Node] = {}
        if "<<" in source_of(root):
            nodes = list(descendants(root))
            beginnings = (node.start_byte for node in nodes if node.type == "heredoc_beginning")
            bodies = (node for node in nodes if node.type == "heredoc_body")
            self._heredocs = dict(zip(beginnings, bodies, strict=False))

    def value(self, node: Node | None, *, sql: bool = False) -> Any:
        """Return the value of an expression, UNREAD if it is not a literal. In `sql`, a placeholder stands for each
        unknown part of the text."""
        if node is None:
            return UNREAD
        if node.type in {"identifier", "constant"}:
            return self.variables.get(source_of(node), UNREAD)
        evaluate = _VALUES.get(node.type)
        if evaluate is not None:
            return evaluate(source_of(node))
        match node.type:
            case "string" | "delimited_symbol" | "bare_string" | "bare_symbol":
                return self._text(node, sql=sql)
            case "heredoc_beginning":
                return self._text(self._heredocs.get(node.start_byte), sql=sql)
            case "chained_string":
                return _join_parts([self.value(child, sql=sql) for child in children(node)])
            case "array" | "string_array" | "symbol_array":
                return self._list(node)
            case "parenthesized_statements" if len(children(node)) == 1:
                return self.value(children(node)[0], sql=sql)
            case "binary" if source_of(node.child_by_field_name("operator")) == "+":
                return _join_parts([self.value(node.child_by_field_name(side), sql=sql) for side in ("left", "right")])
            case "call" if source_of(node.child_by_field_name("method")) in _UNCHANGED:
                value = self.value(node.child_by_field_name("receiver"), sql=sql)
                return value if node.child_by_field_name("arguments") is None else UNREAD
        return UNREAD

    def default(self, node: Node | None) -> Any:
        """Return the default of a column. A placeholder stands for a value that is not a literal, but never nil."""
        value = self.value(node)
        if value is not UNREAD or node is None:
            return value
        if match := _SQL_LAMBDA.fullmatch(source_of(node)):
            return match[2]
        return (
            MADE_UP
            if node.type in _NEVER_NIL or source_of(node).startswith(("Date.", "DateTime.", "Time."))
            else UNREAD
        )

    def options(self, node: Node | None) -> Any:
        """Return the entries of a hash, such as `{ algorithm: :concurrently }`, or any other value."""
        if node is None or node.type != "hash" or any(pair.type != "pair" for pair in children(node)):
            return self.value(node)
        pairs = [(pair.child_by_field_name("key"), pair.child_by_field_name("value")) for pair in children(node)]
        return {str(self.value(key)): self.value(value) for key, value in pairs}

    def _text(self, node: Node | None, *, sql: bool) -> Any:
        if node is None:
            return UNREAD
        single = source_of(node).startswith("'")
        parts = []
        for child in children(node):
            written = source_of(child)
            if child.type == "interpolation":
                value = self.value(children(child)[0]) if len(children(child)) == 1 else UNREAD
                if not isinstance(value, str | int) and not sql:
                    return UNREAD
                parts.append(str(value) if isinstance(value, str | int) else MADE_UP)
            elif child.type == "escape_sequence":
                parts.append(_ESCAPES.get(written[1:], written[1:]))
            elif child.type != "heredoc_end":
                parts.append(re.sub(r"\\(['\\])", r"\1", written) if single else written)
        text = "".join(parts)
        if node.type == "heredoc_body":
            text = text.removeprefix("\n")
            return text[: text.rfind("\n") + 1]
        return text

    def _list(self, node: Node) -> Any:
        values: list[Any] = []
        for element in children(node):
            value = self.value(element if element.type != "splat_argument" else children(element)[0])
            if value is UNREAD or (element.type == "splat_argument" and not isinstance(value, list)):
                return UNREAD
            values += value if element.type == "splat_argument" else [value]
        return values


def _join_parts(parts: list[Any]) -> Any:
    return "".join(parts) if all(isinstance(part, str) for part in parts) else UNREAD


def _integer(written: str) -> Any:
    digits = written.replace("_", "").replace(" ", "")
    return int(digits) if re.fullmatch(r"-?(?:0|[1-9]\d*)", digits) else UNREAD


_VALUES: dict[str, Callable[[str], Any]] = {
    "true": lambda _: True,
    "false": lambda _: False,
    "nil": lambda _: None,
    "integer": _integer,
    "unary": _integer,
    "simple_symbol": lambda written: written[1:],
    "hash_key_symbol": lambda written: written,
}
