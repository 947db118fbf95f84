"""Decode YAML nodes into msgspec structs.

Unknown keys and wrong types are errors with a location. For a misspelled key, the error suggests the most similar one.
"""

import functools
import sys
import types
import typing
from collections.abc import Iterable
from typing import Any

import msgspec

from auditor.readers.text import yaml_mistakes
from auditor.readers.text.scalars import unquote
from auditor.readers.text.yaml import Node


class Mismatch(Exception):
    """A value does not have the expected type.

    `line` and `column` are its position. `hint` tells the user what to do, or is "".
    """

    def __init__(self, message: str, node: Node, hint: str = "", *, place: tuple[int, int] | None = None) -> None:
        super().__init__(message)
        self.message, self.hint = message, hint
        self.line, self.column = place or (node.line, node.column)


def did_you_mean(word: str, known_words: Iterable[str]) -> str:
    """Return "Did you mean `x`?" with the known word that is most similar, or "" if none is."""
    import difflib

    close = difflib.get_close_matches(word, list(known_words), n=1, cutoff=0.6)
    return f"Did you mean `{close[0]}`?" if close else ""


def decode_node(kind: Any, node: Node, where: str = "") -> Any:
    """Decode a node as `kind`: a msgspec Struct, list, dict, union, Literal or scalar.

    Text fields accept any scalar and get its raw text. `where` names the node in messages. Raises Mismatch.
    """
    return _decode(kind, node, where or "the document")


def _decode(kind: Any, node: Node, where: str) -> Any:
    if kind is Any or kind is object:
        return node.plain()
    origin = typing.get_origin(kind)
    if origin is typing.Annotated:
        return _decode(typing.get_args(kind)[0], node, where)
    if origin in {typing.Union, types.UnionType}:
        return _decode_union(typing.get_args(kind), node, where)
    if origin is typing.Literal:
        choices = typing.get_args(kind)
        if node.kind != "scalar" or node.text not in choices:
            raise Mismatch(f"{where} must be one of {', '.join(choices)}", node, did_you_mean(node.text, choices))
        return node.text
    if origin is list:
        return _decode_list(typing.get_args(kind)[0], node, where)
    if origin is dict:
        if node.entries is None:
            raise Mismatch(f"{where} must be a mapping, not {_describe(node)}", node)
        _reject_duplicate_keys(node, where)
        return {key: _decode(typing.get_args(kind)[1], value, f"{where}.{key}") for key, value in node.entries.items()}
    if isinstance(kind, type) and issubclass(kind, msgspec.Struct):
        return _decode_struct(kind, node, where)
    return _decode_scalar(kind, node, where)


def _decode_union(kinds: tuple[Any, ...], node: Node, where: str) -> Any:
    kinds = tuple(kind for kind in kinds if kind is not msgspec.UnsetType)  # no node stands for a missing key
    if node.is_null:
        if type(None) in kinds:
            return None
        raise Mismatch(f"{where} is empty", node)
    for kind in kinds:
        if _fits(kind, node):
            return _decode(kind, node, where)
    return _decode(next(kind for kind in kinds if kind is not type(None)), node, where)


def _fits(kind: Any, node: Node) -> bool:
    """Return whether a node has the general form of a member of a union."""
    origin = typing.get_origin(kind)
    if origin is list:
        return node.items is not None
    if origin is dict or (isinstance(kind, type) and issubclass(kind, msgspec.Struct)):
        return node.entries is not None
    if node.kind != "scalar" or kind is type(None):
        return False
    return kind not in _SCALARS or type(_scalar_value(node)) in _SCALARS[kind][1]


def _decode_list(kind: Any, node: Node, where: str) -> list[Any]:
    if node.items is None:
        raise Mismatch(
            f"{where} must be a list, not {_describe(node)}",
            node,
            f"Write `[{node.text}]`." if node.kind == "scalar" and node.text else "Begin each entry with `- `.",
        )
    return [_decode(kind, item, f"{where}[{number}]") for number, item in enumerate(node.items)]


def _decode_struct(kind: type[msgspec.Struct], node: Node, where: str) -> Any:
    fields = _fields(kind)
    known_keys = f"Known keys: {', '.join(fields)}."
    if node.entries is None:
        hint = known_keys if node.kind == "scalar" else ""
        raise Mismatch(f"{where} must be a mapping, not {_describe(node)}", node, hint)
    _reject_duplicate_keys(node, where)
    for key in node.entries:
        if key not in fields:
            outer, _, inner = key.partition(".")
            nested = f"Write `{inner}:` on a separate line below `{outer}:`." if inner and outer in fields else ""
            raise Mismatch(
                f"unknown key `{key}`{yaml_mistakes.odd_character_hint(key)} in {where}",
                node,
                nested or _misplaced_key_hint(key, fields) or did_you_mean(key, fields) or known_keys,
                place=node.keys[key],
            )
    values = {}
    for name, field in fields.items():
        value = node.entries.get(name)
        if value is not None and not (value.is_null and not field.required):
            values[field.name] = _decode(field.type, value, name if _is_root(where) else f"{where}.{name}")
        elif field.required:
            raise Mismatch(f"missing key `{name}` in {where}", node)
    return kind(**values)


def _misplaced_key_hint(key: str, fields: dict[str, msgspec.structs.FieldInfo]) -> str:
    """Return where to move a key that belongs one level deeper, or ""."""
    parents = [
        f"`{name}:`"
        for name, field in fields.items()
        for kind in (typing.get_args(field.type) if isinstance(field.type, types.UnionType) else [field.type])
        if isinstance(kind, type) and issubclass(kind, msgspec.Struct) and key in _fields(kind)
    ]
    return f"Indent `{key}` below {' or '.join(parents)}." if parents else ""


@functools.cache
def _fields(kind: type[msgspec.Struct]) -> dict[str, msgspec.structs.FieldInfo]:
    """Return the fields of a struct by their names in the document."""
    return {field.encode_name: field for field in msgspec.structs.fields(kind)}


def _is_root(where: str) -> bool:
    """Return whether `where` names a document ("the configuration", "METADATA"), which is not repeated before its
    keys."""
    return where.startswith("the ") or where.isupper()


def _reject_duplicate_keys(node: Node, where: str) -> None:
    if node.duplicates:
        key, line, column = node.duplicates[0]
        raise Mismatch(
            f"duplicate key `{key}` in {where}", node, "Combine both values under one key.", place=(line, column)
        )


_SCALARS: dict[Any, tuple[str, set[type]]] = {
    bool: ("true or false", {bool}),
    int: ("an integer", {int}),
    float: ("a number", {int, float}),
}


def _decode_scalar(kind: Any, node: Node, where: str) -> Any:
    if node.kind != "scalar" or node.is_null:
        raise Mismatch(
            f"{where} must be {'text' if kind is str else _SCALARS.get(kind, ('a value',))[0]}, not {_describe(node)}",
            node,
            "Put quotes around a text that contains `: `." if kind is str and node.entries else "",
        )
    if kind is str:
        odd_character = "" if node.quoted else yaml_mistakes.find_mistyped_character(node.text)
        if odd_character:
            raise Mismatch(
                f"{where} begins or ends with {yaml_mistakes.describe_character(odd_character)}",
                node,
                "Use straight quotes, or no quotes."
                if odd_character in yaml_mistakes.QUOTES
                else "Remove this character.",
            )
        return node.text
    expected, accepted = _SCALARS[kind]
    value = _scalar_value(node)
    if type(value) not in accepted or (kind is float and not abs(value) <= sys.float_info.max):  # JSON has no infinity
        raise Mismatch(f"{where} must be {expected}, not `{node.text}`", node)
    return kind(value)  # a stored 1 is read as 1.0, with another hash


def _scalar_value(node: Node) -> Any:
    """Return the value of a scalar. Quotes around a number, `true` or `false` are ignored."""
    return unquote(node.plain())


def _describe(node: Node) -> str:
    return {"map": "a mapping", "list": "a list"}.get(node.kind, "empty" if node.is_null else f"`{node.text[:40]}`")
