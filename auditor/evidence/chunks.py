"""Divide evidence and reports into parts for the run store, one for each container, and join them again.

A part that did not change since the last run has the same content and is stored once. Two values would change all parts
in each run, so a part contains a placeholder: AS_OF for the time of the run, and a hash for the number of a gap.

Only one part at a time is in memory in addition to the document.
"""

import hashlib
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, partial
from itertools import chain, groupby
from operator import attrgetter
from typing import Any

import msgspec

from auditor import evidence as documents
from auditor.evidence.compressed import PackedRecords, encode
from auditor.model.evidence import KINDS, Evidence, Facts
from auditor.model.gap import Gap
from auditor.model.ids import container_finder
from auditor.model.place import Source
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report, Result
from auditor.model.run import Tree

HEAD = ("as_of", "checkout", "evidence_sha256", "period")
"""Fields that differ in each run. They are stored in its record."""
_OPTIONAL = ("containers_running", "fail_for", "regressions", "saved_as")
"""Fields that are not stored if they are empty."""
AS_OF = "as_of"
SMALL = 4096
"""Fields with fewer bytes are stored together."""
COUNTS = "controls.population"
"""The number of resources of each control. It is stored separately, because the other fields of a control rarely
change."""
_SOURCE = re.compile(rb's[0-9a-f]{12}"')
_CHANGING_SOURCE = b'"collector":"schedule"'
"""Part of a source that differs in each run. It is stored with the organization, which has few facts."""
_LISTS = {"gaps": "path", "results": "container"}
"""List -> field of its entries that determines the container."""
_GAP_NUMBER = re.compile(rb'gap":(?<="gap":)(\d+)')
_GAP_HASH = re.compile(rb'"gap":"([0-9a-f]{16})"')
_COUNT_KEY = b'"population":{"count":'
_COUNT = re.compile(re.escape(_COUNT_KEY) + rb"(\d+)")
_Raw = msgspec.Raw
_Records = dict[str, _Raw]
type Read = Callable[[Iterable[str]], Iterable[bytes]]
"""Returns contents by their hashes, in the same order."""


def hash_content(data: bytes) -> str:
    """Return the SHA-256 of a content, which is its name in the run store."""
    return hashlib.sha256(data).hexdigest()


def hash_pieces(document: Iterable[bytes]) -> str:
    """Return the SHA-256 of a document that is written in pieces."""
    digest = hashlib.sha256()
    for piece in document:
        digest.update(piece)
    return digest.hexdigest()


def hash_gap(gap: bytes | _Raw) -> str:
    """Return the hash that replaces the number of a gap. `gap`: its canonical JSON."""
    return hash_content(bytes(gap))[:16]


def divide(document: Evidence | Report, keep: Callable[[bytes], str]) -> tuple[str, dict[str, Any]]:
    """Store a document in parts. Return the hash of its tree, and the fields for the record of the run. `keep` stores a
    content and returns its hash."""
    fields = documents.members(document) if isinstance(document, Evidence) else msgspec.structs.asdict(document)
    head = {name: msgspec.json.decode(encode(fields.pop(name))) for name in HEAD if name in fields}
    maps = {name: fields.pop(name) for name in KINDS if name in fields and isinstance(document, Evidence)}
    if live := fields.pop("live", None):
        maps |= {f"live.{kind}": facts for kind in KINDS if (facts := getattr(live, kind))}
    lists = {name: fields.pop(name) for name in _LISTS if name in fields}
    sources = fields.pop("sources")
    by_container, containers_of_entries = _group(maps, lists, frozenset({ORGANIZATION, *document.containers}))
    gaps = [hash_gap(encode(gap)) for gap in lists["gaps"]] if "results" in lists else []
    if len(set(gaps)) < len(gaps):
        gaps = []  # two gaps are equal, so results contain their numbers instead of hashes
    read_at, placeholder = _read_times(head["as_of"])
    stored_sources: set[str] = set()
    parts = {}
    # A source is stored in the last part that refers to it, and other sources in the part "".
    for container in sorted(by_container, reverse=True):
        part: dict[str, Any] = {
            name: _select_records(maps[name], keys) if name in maps else _entries(lists[name], keys, gaps)
            for name, keys in by_container[container].items()
        }
        referenced = _find_sources(encode(part)) if container else set(sources)
        if container == ORGANIZATION:
            referenced |= {identity for identity in sources if _CHANGING_SOURCE in bytes(_record(sources, identity))}
        part["sources"] = {
            identity: _Raw(bytes(_record(sources, identity)).replace(read_at, placeholder))
            for identity in sorted(referenced - stored_sources)
            if identity in sources
        }
        stored_sources |= referenced
        parts[container] = keep(encode(part))
    encoded = {name: encode(value) for name, value in sorted(fields.items()) if value or name not in _OPTIONAL}
    if "controls" in encoded:
        encoded[COUNTS] = b"[" + b",".join(_COUNT.findall(encoded["controls"])) + b"]"
        encoded["controls"] = _COUNT.sub(_COUNT_KEY + b"0", encoded["controls"])
    small = {name: _Raw(data) for name, data in encoded.items() if len(data) < SMALL}
    numbers = {container: number for number, container in enumerate(sorted(by_container))}
    tree = Tree(
        pieces=dict(sorted(parts.items())),
        members={"": keep(encode(small))} | {name: keep(data) for name, data in encoded.items() if name not in small},
        order={
            name: [(numbers[container], len(list(entries))) for container, entries in groupby(containers)]
            for name, containers in containers_of_entries.items()
        },
    )
    return keep(encode(tree)), head


def _find_sources(data: bytes) -> set[str]:
    """Return the IDs of the sources that canonical JSON refers to."""
    starts = {rest[:14] for rest in data.rsplit(b'"source":"')[1:]}  # faster than a search with a pattern
    return {start[:-1].decode() for start in starts if _SOURCE.match(start)}


def _group(
    maps: Mapping[str, Mapping[str, Any]], lists: Mapping[str, Sequence[Any]], containers: frozenset[str]
) -> tuple[dict[str, dict[str, list[Any]]], dict[str, list[str]]]:
    """Group the content of a document by container.

    Return container -> field -> IDs of a map or indexes of a list, and list -> container of each entry.
    """
    by_container: dict[str, dict[str, list[Any]]] = defaultdict(dict)
    by_container[""] = {name: [] for name in maps}  # so that fact types without facts are stored, too
    find_container = container_finder(containers)
    for name, records in maps.items():
        for container, identities in groupby(records, find_container):
            by_container[container].setdefault(name, []).extend(identities)
    containers_of_entries = {
        name: list(map(cache(find_container), map(attrgetter(_LISTS[name]), entries)))
        for name, entries in lists.items()
    }
    for name, containers_of_list in containers_of_entries.items():
        for index, container in enumerate(containers_of_list):
            by_container[container].setdefault(name, []).append(index)
    return by_container, containers_of_entries


def _record(records: Mapping[str, Any], identity: str) -> _Raw:
    return records.raw_json(identity) if isinstance(records, PackedRecords) else _Raw(encode(records[identity]))


def _select_records(records: Mapping[str, Any], identities: Sequence[str]) -> _Records:
    read = records.raw_json if isinstance(records, PackedRecords) else partial(_record, records)
    return {identity: read(identity) for identity in identities}


def _entries(entries: Sequence[Any], indexes: Iterable[int], gaps: Sequence[str]) -> _Raw:
    """Return entries of a list by their indexes, with hashes instead of the numbers of gaps."""
    data = encode([entries[index] for index in indexes])
    return _Raw(_GAP_NUMBER.sub(lambda match: f'gap":"{gaps[int(match[1])]}"'.encode(), data) if gaps else data)


def _read_times(as_of: str) -> tuple[bytes, bytes]:
    """Return the field `read_at` of a source that was read in this run: as in the document, and as in a part."""
    return f'"read_at":"{as_of}"'.encode(), f'"read_at":"{AS_OF}"'.encode()


def join_evidence(tree: Tree, head: Mapping[str, Any], read: Read) -> Evidence:
    """Return the evidence that `divide` stored in the current format. Raises msgspec.ValidationError."""
    fields, parts = _read_parts(tree, head, read)
    maps: dict[str, PackedRecords[Any]] = {name: PackedRecords(kind) for name, kind in documents.PACKED.items()}
    live: dict[str, PackedRecords[Any]] = {}
    gaps: list[list[Gap]] = []
    for part in parts:
        gaps.append(msgspec.json.decode(part.pop("gaps", b"[]"), type=list[Gap]))
        for name, records in part.items():
            kind = name.removeprefix("live.")
            if kind not in documents.PACKED:
                raise msgspec.ValidationError(f"unknown fact type `{kind}`")
            facts = maps[name] if kind == name else live.setdefault(kind, PackedRecords(KINDS[kind]))
            record_type: Any = documents.PACKED[kind]
            for identity, record in msgspec.json.decode(records, type=dict[str, record_type]).items():
                facts.add(identity, record)
    evidence = msgspec.json.decode(encode(fields | {"sources": {}, "gaps": []}), type=Evidence)
    return msgspec.structs.replace(evidence, gaps=_restore_order(tree, "gaps", gaps), live=Facts(**live), **maps)


def join_report(tree: Tree, head: Mapping[str, Any], read: Read, beside: Report | None = None) -> Report:
    """Return the report that `divide` stored. Raises msgspec.ValidationError, like `join_evidence`.

    `beside` is a report that is already in memory. Both share equal results, because these need most of the memory.
    """
    fields, parts = _read_parts(tree, head, read)
    sources: dict[str, Source] = {}
    gaps_by_part: list[list[msgspec.Raw]] = []
    encoded_results: list[bytes] = []
    for part in parts:
        sources |= msgspec.json.decode(part["sources"], type=dict[str, Source])
        gaps_by_part.append(msgspec.json.decode(part.get("gaps", b"[]"), type=list[msgspec.Raw]))
        encoded_results.append(bytes(part.get("results", b"[]")))
    encoded_gaps = [bytes(gap) for gap in _restore_order(tree, "gaps", gaps_by_part)]
    shared = {result.key: result for result in beside.results if result.container in tree.pieces} if beside else {}
    results_by_part = []
    for data in _number_gaps(encoded_results, encoded_gaps):
        results = msgspec.json.decode(data, type=list[Result])
        results_by_part.append([same if (same := shared.get(result.key)) == result else result for result in results])
    report = msgspec.json.decode(encode(fields | {"sources": {}}), type=Report)
    return msgspec.structs.replace(
        report,
        sources=dict(sorted(sources.items())),
        gaps=[msgspec.json.decode(gap, type=Gap) for gap in encoded_gaps],
        results=_restore_order(tree, "results", results_by_part),
    )


def join_json(tree: Tree, head: Mapping[str, Any], read: Read) -> dict[str, Any]:
    """Return a document of any format as plain JSON, as `divide` stored it. Raises msgspec.MsgspecError."""
    fields, parts = _read_parts(tree, head, read)
    document: dict[str, Any] = msgspec.json.decode(encode(fields | {"sources": {}}))
    lists: dict[str, list[bytes]] = {name: [] for name in _LISTS}
    for part in parts:
        for name, by_part in lists.items():
            by_part.append(bytes(part.pop(name, b"[]")))
        for name, records in part.items():
            side = document.setdefault("live", {}) if name.startswith("live.") else document
            side.setdefault(name.removeprefix("live."), {}).update(msgspec.json.decode(records))
    gaps = _restore_order(tree, "gaps", [msgspec.json.decode(each, type=list[_Raw]) for each in lists["gaps"]])
    document["gaps"] = list(map(msgspec.json.decode, gaps))
    if "results" in tree.order:
        results = map(msgspec.json.decode, _number_gaps(lists["results"], gaps))
        document["results"] = _restore_order(tree, "results", list(results))
    return document | {"sources": dict(sorted(document["sources"].items()))}


def _number_gaps(results: Iterable[bytes], gaps: Sequence[bytes | _Raw]) -> Iterator[bytes]:
    """Yield encoded results with the numbers of their gaps instead of the hashes."""
    numbers = {hash_gap(gap): number for number, gap in enumerate(gaps)}
    for data in results:
        yield _GAP_HASH.sub(lambda match: f'"gap":{numbers[match[1].decode()]}'.encode(), data)


def _read_parts(tree: Tree, head: Mapping[str, Any], read: Read) -> tuple[dict[str, Any], Iterator[_Records]]:
    """Return the fields that belong to no container, and the parts with the time of the run."""
    contents = iter(read([*tree.members.values(), *tree.pieces.values()]))
    fields: dict[str, Any] = dict(head)
    for name, content in zip(tree.members, contents):  # noqa: B905 - the remaining contents are the parts
        fields |= {name: _Raw(content)} if name else msgspec.json.decode(content, type=_Records)
    if COUNTS in fields:
        counts = iter(msgspec.json.decode(fields.pop(COUNTS), type=list[int]))
        fields["controls"] = _Raw(_COUNT.sub(lambda _: b"%s%d" % (_COUNT_KEY, next(counts)), bytes(fields["controls"])))
    read_at, placeholder = _read_times(head["as_of"])
    return fields, (msgspec.json.decode(content.replace(placeholder, read_at), type=_Records) for content in contents)


def _restore_order(tree: Tree, name: str, by_part: Sequence[Sequence[Any]]) -> list[Any]:
    """Return the entries of a list in their original order."""
    remaining = [iter(entries) for entries in by_part]
    return list(chain.from_iterable([next(remaining[part]) for _ in range(count)] for part, count in tree.order[name]))
