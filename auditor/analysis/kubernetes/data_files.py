"""Recognize JSON data without the slow YAML parser. Dashboards, API descriptions and reports often quote manifests."""

from __future__ import annotations

import msgspec

from auditor.analysis.kubernetes.applications_in_values import may_have_applications

_Entries = dict[str, msgspec.Raw]
_TOP_LEVEL = msgspec.json.Decoder(_Entries | list[_Entries])
_MANIFEST_KEYS = frozenset({"apiversion", "kind", "items", "application", "connaisseur", "<<"})
"""Top-level keys of objects, of their lists and of Connaisseur's values, in lower case, and YAML's merge key."""


def is_json_data(name: str, data: bytes) -> bool:
    """Return whether a file is valid JSON whose top level shows that it declares nothing for a cluster."""
    if not name.endswith(".json"):
        return False
    try:
        value = _TOP_LEVEL.decode(data)
    except (ValueError, RecursionError, msgspec.DecodeError):
        return False
    keys = (key.lower() for entries in (value if isinstance(value, list) else [value]) for key in entries)
    return _MANIFEST_KEYS.isdisjoint(keys) and not may_have_applications(data)
