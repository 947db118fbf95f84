"""Resolve scalars as GitHub does: to the types of the YAML 1.2 core schema, and back to text where text is needed.

`on` and `yes` are strings, `012` is the number 12, and `3.10` becomes the text `3.1`.
"""

import re
from typing import Literal

from auditor.readers.text.scalars import resolve_tag
from auditor.readers.text.yaml import Node

Type = Literal["null", "boolean", "number", "text"]
NULLS = frozenset({"", "~", "null", "Null", "NULL"})
_BOOLEANS = frozenset({"true", "True", "TRUE", "false", "False", "FALSE"})
_NUMBER = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
_INTEGER = re.compile(r"0x[0-9a-fA-F]+|0o[0-7]+")
_SPECIAL = {".inf": "Infinity", ".nan": "NaN"}
_FIRST = frozenset("~nNtTfF+-.0123456789")
"""The first characters of scalars that may not be text."""


def resolve(node: Node) -> tuple[Type, str]:
    """Return the type of a scalar, and the text that an expression or action gets for it."""
    text = node.text
    if node.quoted or (text and text[0] not in _FIRST):
        return "text", text
    if node.tag == "str" and resolve_tag(text) != "str":
        return "text", text  # with the tag `!!str`
    if text in NULLS:
        return "null", ""
    if text in _BOOLEANS:
        return "boolean", text.lower()
    if _NUMBER.fullmatch(text):
        return "number", _format_number(float(text))
    if _INTEGER.fullmatch(text):
        return "number", _format_number(float(int(text[2:], 16 if text[1] == "x" else 8)))
    special = _SPECIAL.get(text.lstrip("+-").lower())
    if special is not None:
        return "number", "-" + special if text[0] == "-" else special
    return "text", text


def _format_number(value: float) -> str:
    """Return a number with at most 15 digits."""
    text = f"{value:.15g}"
    return "Infinity" if text == "inf" else "-Infinity" if text == "-inf" else text.replace("e", "E")
