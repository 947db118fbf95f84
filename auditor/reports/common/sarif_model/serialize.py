"""Serialization of sarif-om objects, which sarif-om does not include."""

from collections.abc import Iterator, Mapping
from functools import cache
from itertools import islice
from typing import Any

import attr
import msgspec

from auditor.reports.common.words import escape_controls

RENAMED = {("Suppression", "state"): "status"}
"""sarif-om was generated from a draft. In errata 01, the state of a suppression is called `status`."""

ALWAYS_WRITTEN = frozenset({"kind", "level"})
"""Properties that are written even if they have the default value, because readers interpret a missing `level`
differently."""

BATCH = 200
"""Number of entries of a long list that are in memory at the same time."""


def to_builtins(value: Any) -> Any:
    """Return objects as dictionaries with the property names of SARIF, without nulls and default values."""
    if isinstance(value, str):
        return escape_controls(value)
    if isinstance(value, list | tuple):
        return [to_builtins(item) for item in value]
    if isinstance(value, dict):
        return {escape_controls(str(key)): to_builtins(item) for key, item in value.items() if item is not None}
    kind = type(value)
    if not attr.has(kind):
        return value
    out: dict[str, Any] = {}
    for attribute, name, default in _fields(kind):
        item = getattr(value, attribute)
        if item is not None and (name in ALWAYS_WRITTEN or item != default):
            out[name] = to_builtins(item)
    return out


@cache
def _fields(kind: type) -> list[tuple[str, str, Any]]:
    """Return the attribute, the SARIF name and the default value of each field."""
    fields = []
    for field in attr.fields(kind):
        name: str = field.metadata["schema_property_name"]
        default = field.default.factory() if isinstance(field.default, attr.Factory) else field.default  # type: ignore[arg-type]
        fields.append((field.name, RENAMED.get((kind.__name__, name), name), default))
    return fields


def text(log: Any) -> str:
    """Return the log as JSON with sorted keys, two spaces and a final line feed."""
    return _encode(to_builtins(log)) + "\n"


def pieces(log: Any, long: Mapping[str, Iterator[Any]]) -> Iterator[str]:
    """Yield the same text as `text` in pieces. `long` contains lists of the run that are generated while they are
    written. An empty one is replaced by the list of the run."""
    document = to_builtins(log)
    first_batches = {name: batch for name in sorted(long) if (batch := list(islice(long[name], BATCH)))}
    placeholders = {name: f"\0{name}" for name in first_batches}  # text in a log never contains this character
    document["runs"][0].update({name: [mark] for name, mark in placeholders.items()})
    remaining = _encode(document) + "\n"
    for name, batch in first_batches.items():
        finished, _, remaining = remaining.partition(_encode([placeholders[name]])[4:-2])
        yield finished
        yield from _entries(batch, long[name])
    yield remaining


def _entries(batch: list[Any], remaining: Iterator[Any]) -> Iterator[str]:
    """Yield the entries of a list of the run, without its brackets. `batch` contains the first ones."""
    while batch:
        text = _encode([[[[to_builtins(entry) for entry in batch]]]])  # nested as deeply as in the log
        batch = list(islice(remaining, BATCH))
        yield text[text.index("{") : text.rindex("}") + 1] + (",\n        " if batch else "")


def _encode(value: Any) -> str:
    return msgspec.json.format(msgspec.json.encode(value, order="sorted"), indent=2).decode()
