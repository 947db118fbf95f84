"""Read stored evidence without the fields that facts no longer have. Both formats can contain them."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import msgspec

from auditor.model.gap import Gap

REMOVED_FIELDS = {
    "gate": ("overrides", "quorum_override"),
    "hosted_repository": ("has_pipelines", "repository.has_pipelines"),
}
"""Fact type -> its removed field, and what a policy reads instead."""


def decode_stored[T](kind: str, record_type: type[T], records: Mapping[str, msgspec.Raw]) -> Iterator[tuple[str, T]]:
    """Yield the stored records of one type with their IDs. Raises msgspec.ValidationError."""
    decoder = msgspec.json.Decoder(record_type)
    for identity, record in records.items():
        if kind in REMOVED_FIELDS:
            fields = msgspec.json.decode(record, type=dict[str, Any])
            fields.pop(REMOVED_FIELDS[kind][0], None)
            yield identity, decoder.decode(msgspec.json.encode(fields))
        else:
            yield identity, decoder.decode(record)


def select_current_gaps(gaps: Iterable[Gap]) -> list[Gap]:
    """Return the gaps that are not about a removed field."""
    removed = {f"{kind}.{field}" for kind, (field, _) in REMOVED_FIELDS.items()}
    return [gap for gap in gaps if gap.kind not in removed]
