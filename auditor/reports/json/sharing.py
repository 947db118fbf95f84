"""Decode a JSON report so that equal values are one object in memory.

Most texts of a large report repeat: IDs of controls and resources, messages, fixes and quoted lines.
"""

from collections.abc import Iterator, Mapping
from sys import intern
from typing import Any

import msgspec
from msgspec.structs import asdict, force_setattr

from auditor.model.earlier_messages import upgrade_report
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


def decode(data: bytes, beside: Report | None = None) -> Report:
    """Return the report. It shares equal records with the report `beside`. Raises the errors of `msgspec.json.decode`."""
    try:
        outline = msgspec.json.decode(data, type=_Outline)
        members: dict[str, Any] = {
            "problems": [],
            "results": list(_results(outline.results, beside.results if beside else [])),
            "sources": dict(_records(outline.sources, SourceLine, beside.sources if beside else {})),
            "services": dict(_records(outline.services, Service, beside.services if beside else {})),
        }
    except msgspec.ValidationError:
        return msgspec.json.decode(data, type=Report)  # raises the error with its complete path
    return upgrade_report(Report(**asdict(outline) | members))


def _results(entries: list[msgspec.Raw], existing: list[Result]) -> Iterator[Result]:
    by_control: dict[tuple[str, str], dict[str, Result]] = {}
    for result in existing:
        by_control.setdefault((result.control, result.aspect), {})[result.subject] = result
    for result in map(msgspec.json.Decoder(Result).decode, entries):
        other = by_control.get((result.control, result.aspect), {}).get(result.subject)
        yield other if other is not None and other == result else _share_result(result)


def _records(entries: dict[str, msgspec.Raw], record: type, existing: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    decoder: msgspec.json.Decoder[Any] = msgspec.json.Decoder(record)
    for name, value in zip(entries, map(decoder.decode, entries.values()), strict=True):
        yield intern(name), existing[name] if existing.get(name) == value else _share(value)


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
