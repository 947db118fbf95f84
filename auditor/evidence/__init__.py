"""Encode and decode the evidence document.

Decoding is strict. It rejects unknown fields, missing fact types, duplicate IDs and keys, and everything that
`consistency` reports.
"""

import hashlib
import json
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

from auditor.errors import EvidenceError
from auditor.evidence import compressed
from auditor.evidence.compressed import PackedRecords
from auditor.evidence.consistency import inconsistencies
from auditor.evidence.upgrade import upgrade_json
from auditor.model.evidence import KINDS, Evidence, Facts
from auditor.model.place import Source
from auditor.model.record import Fact

OPTIONAL = ("baseline_version", "known", "readiness", "unread_environments", "world", "written_settings")
"""Written only where there is something in them."""
PACKED: dict[str, type[Any]] = {"sources": Source, **KINDS}
"""Fields that can contain many records, with the type of the records. They are compressed in memory."""
_FILE_HASH: dict[str, str] = {}
"""The last result of `sha256` -> the hash of the same JSON with a line feed."""


def members(evidence: Evidence) -> dict[str, Any]:
    """Return the fields that are written, by name."""
    content = {name: getattr(evidence, name) for name in Evidence.__struct_fields__}
    if not evidence.observed:
        del content["observed"], content["live"]
    for name in OPTIONAL:
        if not content[name]:
            del content[name]
    return content


def pieces(evidence: Evidence) -> Iterator[bytes]:
    """Yield the canonical JSON in parts: sorted keys, in one line."""
    yield from _object(members(evidence))
    yield b"\n"


def _object(members: Mapping[str, Any]) -> Iterator[bytes]:
    yield b"{"
    for number, (name, value) in enumerate(sorted(members.items())):
        yield b"%s%s:" % (b"," if number else b"", compressed.encode(name))
        if isinstance(value, PackedRecords):
            yield from value.pieces()
        elif isinstance(value, Facts):
            yield from _object(_drop_empty_kinds(value))
        else:
            yield compressed.encode(value)
    yield b"}"


def _drop_empty_kinds(facts: Facts) -> dict[str, Mapping[str, Fact]]:
    """Return the facts by type, without empty types."""
    return {kind: getattr(facts, kind) for kind in KINDS if getattr(facts, kind)}


def encode(evidence: Evidence) -> bytes:
    """Return the canonical JSON."""
    return b"".join(pieces(evidence))


def sha256(evidence: Evidence, known: tuple[str, str] | None = None) -> str:
    """Return the hash of the canonical JSON without the final line feed. `known`: the result of `hashes`."""
    content_hash, file_hash = known or hashes(evidence)
    _FILE_HASH.clear()
    _FILE_HASH[content_hash] = file_hash
    return content_hash


def hashes(evidence: Evidence) -> tuple[str, str]:
    """Return the hash of the canonical JSON without the final line feed, and with it."""
    digest, last = hashlib.sha256(), b""
    for piece in pieces(evidence):
        digest.update(last)
        last = piece
    digest.update(last.removesuffix(b"\n"))
    content_hash = digest.hexdigest()
    digest.update(b"\n")
    return content_hash, digest.hexdigest()


def file_sha256(evidence: Evidence, content_hash: str) -> str:
    """Return the hash of the canonical JSON with the final line feed. `content_hash`: its `sha256`, which usually saves
    reading the evidence again."""
    return _FILE_HASH.get(content_hash) or _FILE_HASH[sha256(evidence)]


def decode(data: bytes) -> Evidence:
    """Return the evidence from its JSON. Raises EvidenceError with the reason and the position."""
    try:
        evidence = decode_records(upgrade_json(data))
        if not _is_canonical(evidence, data):  # not as we write it: a key may stand twice, or be left out
            _check_fact_types(json.loads(data, object_pairs_hook=_unique_keys))
    except RecursionError:
        raise EvidenceError("nested too deeply") from None
    except msgspec.ValidationError as error:
        raise EvidenceError(f"not valid evidence for this version: {error}") from None
    except (msgspec.DecodeError, ValueError) as error:
        raise EvidenceError(f"invalid JSON: {error}", "Copy the file again, or run `auditor collect`.") from None
    for failure in inconsistencies(evidence, is_stored=True):
        raise EvidenceError(failure)
    return evidence


_Records = dict[str, msgspec.Raw]
_Opened = msgspec.defstruct(
    "_Opened",
    [
        ("sources", _Records),
        ("live", dict[str, _Records], msgspec.field(default_factory=dict)),
        *((kind, _Records, msgspec.field(default_factory=dict)) for kind in KINDS),
    ],
    bases=(Evidence,),
    frozen=True,
    kw_only=True,
)
"""Evidence whose many records are not decoded yet."""


def decode_records(data: bytes) -> Evidence:
    """Decode the document record by record. If a record is invalid, decode everything at once, so that the error
    contains its position."""
    opened = msgspec.json.decode(data, type=_Opened)
    fields = {name: getattr(opened, name) for name in Evidence.__struct_fields__}
    del opened
    if unknown := fields["live"].keys() - KINDS.keys():
        raise EvidenceError(f"live: unknown fact type `{min(unknown)}`")
    try:
        fields["live"] = Facts(**{kind: _pack(KINDS[kind], records) for kind, records in fields["live"].items()})
        for name, kind in PACKED.items():
            fields[name] = _pack(kind, fields[name])
    except msgspec.ValidationError:
        msgspec.json.decode(data, type=Evidence)
        raise
    return Evidence(**fields)


def _pack(kind: type[Any], records: _Records) -> PackedRecords[Any]:
    decoder = msgspec.json.Decoder(kind)
    packed = PackedRecords(kind)
    for identity, record in records.items():
        packed.add(identity, decoder.decode(record))
    return packed


def _is_canonical(evidence: Evidence, data: bytes) -> bool:
    """Return whether `data` is the canonical JSON of the evidence."""
    start = 0
    for piece in pieces(evidence):
        if not data.startswith(piece, start):
            return False
        start += len(piece)
    return start == len(data)


def _unique_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Return the keys of a JSON object with the only value that `_check_fact_types` needs. All values of a large document would
    take six times its size."""
    members = {key: value if key == "readable" else None for key, value in pairs}
    if len(members) != len(pairs):
        seen: set[str] = set()
        twice = next(key for key, _ in pairs if key in seen or seen.add(key))  # type: ignore[func-returns-value]
        raise EvidenceError(f"duplicate key `{twice}`")
    return members


def _check_fact_types(document: dict[str, Any]) -> None:
    """Check that the document contains each fact type that was read, even without facts."""
    readable = document.get("readable") or []
    missing = next((kind for kind in KINDS if kind not in document and kind in readable), None)
    if missing:
        raise EvidenceError(f"missing key `{missing}`: each fact type must be present, even without facts")
