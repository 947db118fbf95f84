"""Decide without parsing whether a manifest or template may use a production namespace."""

import re

_PRODUCTION = re.compile(rb"(?:pr(?<![a-z]pr)(?:od|d|oduction)|live(?<![a-z]live))(?![a-z])")


def may_name_production_namespace(data: bytes) -> bool:
    """Return whether a text mentions a namespace and contains a word for production."""
    text = data.lower() if b"amespace" in data else b""
    return (b"prod" in text or b"prd" in text or b"live" in text) and _PRODUCTION.search(text) is not None
