"""Decode a JSON report so that equal values are one object in memory.

Most texts of a large report repeat: IDs of controls and resources, messages, fixes and quoted lines. Texts are
interned, so two reports share them, too.
"""

from __future__ import annotations

from sys import intern
from typing import Any

import msgspec
from msgspec.structs import asdict, force_setattr

from auditor.model.facts.services import Service
from auditor.model.place import SourceLine
from auditor.model.report import Report, Result

_EMPTY: list[Any] = []
"""All empty lists. Records are never changed."""


class _Outline(Report, frozen=True, kw_only=True):
    """A report whose large members are not decoded yet."""

    results: list[msgspec.Raw] = []  # type: ignore[assignment]
    sources: dict[str, msgspec.Raw]  # type: ignore[assignment]
    services: dict[str, msgspec.Raw] = {}  # type: ignore[assignment]


def decode(data: bytes) -> Report:
    """Return the report. Raises the errors of `msgspec.json.decode`."""
    result, source, service = (msgspec.json.Decoder(record).decode for record in (Result, SourceLine, Service))
    try:
        outline = msgspec.json.decode(data, type=_Outline)
        members = {
            "results": [_share_result(result(entry)) for entry in outline.results],
            "sources": {intern(name): _share(source(entry)) for name, entry in outline.sources.items()},
            "services": {intern(name): _share(service(entry)) for name, entry in outline.services.items()},
        }
    except msgspec.ValidationError:
        return msgspec.json.decode(data, type=Report)  # raises the error with its complete path
    return Report(**asdict(outline) | members)


def _share_result(result: Result) -> Result:
    """Do the same as `_share`, but faster, because most of the records are results."""
    force_setattr(result, "control", intern(result.control))
    force_setattr(result, "subject", intern(result.subject))
    force_setattr(result, "container", intern(result.container))
    force_setattr(result, "about", intern(result.about))
    force_setattr(result, "page", intern(result.page))
    force_setattr(result, "findings", _share(result.findings) if result.findings else _EMPTY)
    force_setattr(result, "reasons", _share(result.reasons) if result.reasons else _EMPTY)
    return result


def _share(value: Any) -> Any:
    """Return a value that was just decoded, with shared texts and empty lists. Records are changed in place."""
    if type(value) is str:
        return intern(value)
    if type(value) is list:
        return [intern(item) if type(item) is str else _share(item) for item in value] or _EMPTY
    for name in getattr(value, "__struct_fields__", ()):
        if member := getattr(value, name):
            force_setattr(value, name, intern(member) if type(member) is str else _share(member))
    return value
