"""Give the policies of a stored run the input that its release gave them.

Up to 1.2.0, some records were written without the fields that had their default. A policy can decide differently if it
sees these fields, so that the run could no longer be verified.
"""

from collections.abc import Mapping
from functools import cache
from typing import Any

from msgspec import NODEFAULT, UNSET, Struct
from msgspec.structs import fields, replace

from auditor.evidence.compressed import PackedRecords, encode
from auditor.model.evidence import KINDS, Evidence, Facts
from auditor.model.facts.actions import UnknownCommand
from auditor.model.facts.deliveries import Delivery
from auditor.model.facts.inputs import Input
from auditor.model.facts.machines import AccountUse
from auditor.model.record import Fact
from auditor.model.setting_change import GithubSetting

_RECORDS = (AccountUse, Delivery, GithubSetting, Input, UnknownCommand)
_KINDS = ("delivery", "deployed_branch", "job", "service")
"""The fact types that contain these records."""


def omit_empty_fields(evidence: Evidence) -> Evidence:
    """Return the evidence with the JSON of earlier releases. Its decoded facts are the same."""
    live = replace(evidence.live, **_pack_kinds(evidence.live))
    return replace(evidence, live=live, **_pack_kinds(evidence))


def _pack_kinds(facts: Facts) -> dict[str, Any]:
    return {kind: _pack(kind, getattr(facts, kind)) for kind in _KINDS}


def _pack(kind: str, facts: Mapping[str, Fact]) -> PackedRecords[Any]:
    packed = PackedRecords(KINDS[kind])
    for identity, fact in facts.items():
        packed.add_json(identity, encode(_without_defaults(fact)))
    return packed


def _without_defaults(value: Any) -> Any:
    """Return a value as plain data, without the omitted fields at any depth."""
    if isinstance(value, list):
        return [_without_defaults(item) for item in value]
    if not isinstance(value, Struct):
        return value
    plain = {}
    for name, key, omitted in _list_fields(type(value)):
        item = getattr(value, name)
        if item is not UNSET and item != omitted:
            plain[key] = _without_defaults(item)
    return plain


@cache
def _list_fields(record: type[Struct]) -> list[tuple[str, str, object]]:
    """Return the name of each field, its key in JSON, and the value that was omitted, or else NODEFAULT."""
    found = []
    for field in fields(record):
        default = field.default if field.default_factory is NODEFAULT else field.default_factory()
        found.append((field.name, field.encode_name, default if issubclass(record, _RECORDS) else NODEFAULT))
    return found
