"""Join a stored document from the parts that differ from a newer document. All other content is shared with the newer
one, so the cost depends on what changed. The result equals that of `chunks.join_evidence` or `chunks.join_report`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from typing import Any, TypeVar

import msgspec
from msgspec.structs import replace

from auditor.evidence.chunks import Read, join_evidence, join_report
from auditor.evidence.compressed import PackedRecords, encode
from auditor.model.evidence import KINDS, Evidence, Facts
from auditor.model.place import Source, SourceLine
from auditor.model.report import Report, Result
from auditor.model.run import Tree

T = TypeVar("T")
S = TypeVar("S", Source, SourceLine)

_decode_fields = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def earlier_evidence(tree: Tree, head: Mapping[str, Any], read: Read, newer: Evidence, newer_tree: Tree) -> Evidence:
    """Return the stored evidence. `read` must return the contents of both trees. Raises msgspec.ValidationError."""
    parts = _Parts(tree, newer_tree, read)
    changed = join_evidence(parts.changed, head, read)

    def combine(old: Facts, new: Facts, prefix: str = "") -> dict[str, Any]:
        return {
            kind: _overlay(KINDS[kind], getattr(new, kind), parts.newer_ids(prefix + kind), getattr(old, kind))
            for kind in KINDS
        }

    live = combine(changed.live, newer.live if newer.observed else Facts(), "live.")
    sources = _overlay(Source, newer.sources, parts.newer_ids("sources"), {})
    return replace(
        changed,
        **combine(changed, newer),
        live=Facts(**{kind: facts for kind, facts in live.items() if facts}),
        sources=_EarlierSources(changed.sources, sources, changed.as_of, newer.as_of),
        gaps=parts.merge("gaps", changed.gaps, _as_stored(newer.gaps)),
    )


def earlier_report(tree: Tree, head: Mapping[str, Any], read: Read, newer: Report, newer_tree: Tree) -> Report:
    """Return the stored report, like `earlier_evidence`."""
    gaps = [encode(gap) for gap in newer.gaps]
    if len(set(gaps)) < len(gaps):  # its parts contain the numbers of gaps instead of their hashes
        return join_report(tree, head, read, newer)
    parts = _Parts(tree, newer_tree, read)
    changed = join_report(parts.changed, head, read, newer, lambda own: parts.merge("gaps", own, gaps))
    positions = {encode(gap): number for number, gap in enumerate(changed.gaps)}
    numbers = [positions.get(gap) for gap in gaps]
    results = newer.results
    if numbers != list(range(len(gaps))):
        results = [_renumber(result, numbers) if result.reasons else result for result in results]
    removed = set(parts.newer_ids("sources"))
    sources = {
        identity: _read_earlier(source, changed.as_of, newer.as_of)
        for identity, source in newer.sources.items()
        if identity not in removed
    }
    return replace(
        changed,
        sources=dict(sorted((sources | changed.sources).items())),
        results=parts.merge("results", changed.results, results),
    )


def results_by_part(report: Report, tree: Tree) -> dict[str, list[Result]]:
    """Return the results of a report by the hash of the part that contains them. `tree`: from `divide`."""
    return {tree.pieces[name]: results for name, results in _split(tree, "results", report.results).items()}


class _Parts:
    """The parts of a stored document, compared with those of a newer one."""

    def __init__(self, tree: Tree, newer: Tree, read: Read) -> None:
        self._tree, self._newer = tree, newer
        self._same = {name for name, content in tree.pieces.items() if newer.pieces.get(name) == content}
        pieces = {name: content for name, content in tree.pieces.items() if name not in self._same}
        numbers = {name: number for number, name in enumerate(pieces)}
        order = {
            field: [(numbers[name], count) for name, count in _runs(tree, field) if name in numbers]
            for field in tree.order
        }
        self.changed = Tree(pieces=pieces, members=tree.members, order=order)
        """The stored document without the parts that are the same."""
        self._newer_ids: dict[str, list[str]] = {}
        for part in read([content for name, content in newer.pieces.items() if name not in self._same]):
            for field, records in _decode_fields(part).items():
                if field not in newer.order:
                    self._newer_ids.setdefault(field, []).extend(_decode_fields(records))

    def newer_ids(self, field: str) -> list[str]:
        """Return the IDs in the other parts of the newer document."""
        return self._newer_ids.get(field, [])

    def merge(self, field: str, changed: Sequence[T], newer: Sequence[T]) -> list[T]:
        """Return a list of the stored document, from its entries in `self.changed` and the list of the newer one."""
        by_part = _split(self._newer, field, newer)
        shared, own = {name: iter(by_part[name]) for name in self._same & by_part.keys()}, iter(changed)
        merged: list[T] = []
        for name, count in _runs(self._tree, field):
            merged.extend(islice(shared.get(name, own), count))
        return merged


def _split(tree: Tree, field: str, entries: Sequence[T]) -> dict[str, list[T]]:
    """Return the entries of a list by their container."""
    by_part: dict[str, list[T]] = {}
    start = 0
    for name, count in _runs(tree, field):
        by_part.setdefault(name, []).extend(entries[start : start + count])
        start += count
    return by_part


def _runs(tree: Tree, field: str) -> Iterator[tuple[str, int]]:
    """Yield the container and the number of the consecutive entries of a list."""
    names = list(tree.pieces)
    return ((names[number], count) for number, count in tree.order[field])


def _overlay(
    kind: type[Any], records: Mapping[str, Any], removed: Sequence[str], added: Mapping[str, Any]
) -> PackedRecords[Any]:
    """Return a copy of the records without some, and with others."""
    copy = records.copy() if isinstance(records, PackedRecords) else PackedRecords(kind)
    for identity, record in () if isinstance(records, PackedRecords) else records.items():
        copy.add(identity, record)
    for identity in removed:
        copy.discard(identity)
    for identity, record in added.items():
        copy.add(identity, record)
    return copy


def _as_stored(records: list[T]) -> list[T]:
    """Return records as they are after decoding, which escapes characters that are not valid text."""
    return [msgspec.json.decode(encode(record), type=type(record)) for record in records]


def _renumber(result: Result, numbers: Sequence[int | None]) -> Result:
    reasons = [reason if reason.gap is None else replace(reason, gap=numbers[reason.gap]) for reason in result.reasons]
    return replace(result, reasons=reasons)


def _read_earlier(source: S, as_of: str, newer_as_of: str) -> S:
    return replace(source, read_at=as_of) if source.read_at == newer_as_of else source


class _EarlierSources(Mapping[str, Source]):
    """The sources of the changed parts, and those of the newer evidence with the earlier time."""

    def __init__(self, own: Mapping[str, Source], shared: Mapping[str, Source], as_of: str, newer_as_of: str) -> None:
        self._own, self._shared, self._times = own, shared, (as_of, newer_as_of)

    def __getitem__(self, identity: str) -> Source:
        return self._own[identity] if identity in self._own else _read_earlier(self._shared[identity], *self._times)

    def __iter__(self) -> Iterator[str]:
        return iter(sorted([*self._own, *self._shared]))

    def __len__(self) -> int:
        return len(self._own) + len(self._shared)
