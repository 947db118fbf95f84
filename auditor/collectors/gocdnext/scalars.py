"""Parse scalars as gocdnext does (Go, yaml.v3), which differs from YAML 1.1 and PyYAML.

A string accepts the raw text of any scalar. A number must not be quoted.
"""

import re

from auditor.readers.text.scalars import resolve_tag
from auditor.readers.text.yaml import Node

_INTEGER = re.compile(r"[-+]?(?:0x[0-9a-fA-F]+|0o?[0-7]+|0b[01]+|0|[1-9][0-9]*)")
_FLOAT = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]{1,4})?")
_DURATION = re.compile(r"([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)")
_SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "μs": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}
_TRUE, _FALSE = {"true", "True", "TRUE"}, {"false", "False", "FALSE"}
_YES, _NO = {"y", "Y", "yes", "Yes", "YES", "on", "On", "ON"}, {"n", "N", "no", "No", "NO", "off", "Off", "OFF"}
_MAX_LENGTH = 64  # characters of a number or duration


def is_string(node: Node) -> bool:
    """Return whether the value is quoted or has the tag `!!str`, so that it is never a number."""
    return node.quoted or (node.tag == "str" and resolve_tag(node.text) != "str")


def type_name(node: Node) -> str:
    """Return the type of the value for gocdnext: map, list, null, bool, int, float, timestamp, str, or a custom tag."""
    if node.kind != "scalar":
        return node.kind
    if node.tag.startswith("!"):
        return node.tag
    if is_string(node):
        return "str"
    if node.is_null or node.tag == "timestamp":
        return node.tag
    if node.text in _TRUE | _FALSE:
        return "bool"
    if integer(node) is not None and _INTEGER.fullmatch(node.text.replace("_", "")):
        return "int"
    return "float" if number(node) is not None else "str"


def integer(node: Node) -> int | None:
    """Parse an integer. Fractions are cut off, as in Go. Return None if gocdnext rejects the value."""
    text = node.text.replace("_", "")
    if node.kind != "scalar" or is_string(node) or len(text) > _MAX_LENGTH:
        return None
    if _INTEGER.fullmatch(text):
        return _parse_integer(text)
    value = number(node)
    return int(value) if value is not None and abs(value) < 2**63 else None


def lenient_integer(node: Node) -> int | None:
    """Parse an integer, with or without quotes."""
    text = node.text.strip().replace("_", "")
    if node.kind != "scalar" or len(text) > _MAX_LENGTH:
        return None
    return _parse_integer(text) if _INTEGER.fullmatch(text) else integer(node)


def _parse_integer(text: str) -> int:
    digits = text.lstrip("+-")
    return int(text, 8 if digits.startswith("0") and digits.isdecimal() else 0)  # in Go, a leading 0 means octal


def number(node: Node) -> float | None:
    """Parse a finite decimal number. Return None if gocdnext rejects the value."""
    text = node.text.replace("_", "")
    if node.kind != "scalar" or is_string(node) or len(text) > _MAX_LENGTH:
        return None
    if _INTEGER.fullmatch(text):
        return float(_parse_integer(text))
    return float(text) if _FLOAT.fullmatch(text) else None


def boolean(node: Node) -> bool | None:
    """Parse a Boolean. `yes` and `no` are also accepted in quotes, `true` and `false` are not. Return None if gocdnext
    rejects the value."""
    if node.kind != "scalar":
        return None
    if not is_string(node) and node.text in _TRUE | _FALSE:
        return node.text in _TRUE
    if node.text in _YES | _NO:
        return node.text in _YES
    return None


def lenient_boolean(node: Node) -> bool | None:
    """Parse a Boolean, with or without quotes."""
    text = node.text.strip().lower()
    return True if text in {"true", "yes", "on", "y"} else False if text in {"false", "no", "off", "n"} else None


def duration(text: str) -> float | None:
    """Parse a Go duration (`90m`, `1h30m`; the unit `d` does not exist) and return the seconds, or None if it is
    invalid."""
    sign = -1.0 if text[:1] == "-" else 1.0
    rest = text[1:] if text[:1] in {"-", "+"} else text
    if rest == "0":
        return 0.0
    if not rest or len(rest) > _MAX_LENGTH or _DURATION.sub("", rest):
        return None
    return sign * sum(float(amount) * _SECONDS[unit] for amount, unit in _DURATION.findall(rest))
