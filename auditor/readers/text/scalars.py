"""Resolve plain scalars to the types of YAML 1.1, like Kubernetes and Helm."""

import re
from typing import Any

import yaml

from auditor.readers.text.text_cache import cache_by_text

_RESOLVERS = yaml.SafeLoader.yaml_implicit_resolvers
TYPED_INITIALS = frozenset(_RESOLVERS)
"""A plain scalar with another first character is a string."""
_PREFIX = "tag:yaml.org,2002:"


def parse_scalar(tag: str, text: str) -> Any:
    """Return the value of a scalar, or its text if JSON cannot represent the value."""
    if tag == "null":
        return None
    try:
        if tag == "bool":
            return text.lower() in {"yes", "true", "on"}
        if tag == "int":
            return _parse_integer(text)
        if tag == "float":
            return _parse_float(text)
    except ValueError, OverflowError:
        return text
    return text


def unquote(value: Any) -> Any:
    """Return the decimal number, `true` or `false` that a text contains, also in lists. Other values stay the same."""
    if isinstance(value, list):
        return [unquote(item) for item in value]
    if isinstance(value, str) and re.fullmatch(r"-?[0-9]{1,18}(\.[0-9]{1,18})?", value.strip()):
        return float(value) if "." in value else int(value)
    return {"true": True, "false": False}.get(value.lower(), value) if isinstance(value, str) else value


def _parse_integer(text: str) -> int:
    value = text.replace("_", "").lower()
    sign = -1 if value.startswith("-") else 1
    value = value.lstrip("+-")
    if len(value) > 40:
        raise ValueError
    if ":" in value:
        total = 0
        for part in value.split(":"):
            total = total * 60 + int(part)
        return sign * total
    if value.startswith("0x"):
        return sign * int(value, 16)
    if value.startswith("0b"):
        return sign * int(value, 2)
    if value.startswith("0") and len(value) > 1:
        return sign * int(value, 8)
    return sign * int(value)


def _parse_float(text: str) -> float | str:
    value = text.replace("_", "").lower()
    if value.lstrip("+-") in {".inf", ".nan"} or ":" in value:
        return text  # JSON has no such value
    return float(value)


@cache_by_text
def resolve_tag(text: str) -> str:
    """Return the YAML 1.1 tag of a plain scalar: `str`, `int`, `bool`, ..."""
    for tag, pattern in _RESOLVERS.get(text[:1], ()):
        if pattern.match(text):
            return str(tag).removeprefix(_PREFIX)
    return "str"
