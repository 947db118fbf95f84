"""Split the evidence into one document for each repository or cluster, so that a policy sees only related facts and
memory use stays low."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from typing import Any

import msgspec
from msgspec.structs import replace

from auditor.evidence.compressed import PackedRecords, encode
from auditor.evidence.views import MergedFacts
from auditor.model.control import Aspect, Control, is_built_in
from auditor.model.evidence import KINDS, Evidence
from auditor.model.ids import SEPARATORS, prefixes
from auditor.model.record import ORGANIZATION, Fact
from auditor.policy.engine.document import EncodedFacts
from auditor.policy.fold import EvidenceIndex

ORIGIN_OF: dict[Aspect, str] = {"design": "file", "implementation": "live", "operation": "history"}
RELEASE_FIELDS = dict.fromkeys(("keyless_signers", "release_proofs", "released_images"), msgspec.UNSET)
"""Fields of a coverage that grow with the number of repositories. Built-in controls read them only for a cluster."""

Facts = dict[str, msgspec.Raw | Fact]
type Ids = dict[str, list[str]]
"""Fact type -> IDs."""


def origin_for(control: Control, aspect: Aspect) -> str:
    """Return the origin of the facts that a control reads for an aspect. "" stands for all: a control with one aspect
    reads all facts, unless METADATA contains `apart`."""
    return "" if control.sees_all() else ORIGIN_OF[aspect]


class Shards:
    """The documents for all containers of one type, such as repositories. Other fact types than those of the controls
    are empty.

    The document of a repository contains its own facts, those of the organization and those of clusters. If all
    controls have `follows` in METADATA, it contains only the facts of clusters to which its own facts refer. The
    document of a cluster contains its own facts and those of the organization. The document of the organization
    contains all facts.

    `without`: paths whose facts are omitted. Only the containers that are affected by this have a document then.
    """

    def __init__(
        self,
        evidence: Evidence,
        controls: Sequence[Control],
        per: str,
        origin: str,
        index: EvidenceIndex,
        without: Collection[str] = (),
    ) -> None:
        self._evidence = evidence
        self._follows = _followed_fields(controls) if per == "repository" else None
        common, clusters, self._by_container = _facts_by_shard(
            evidence, controls, per, origin, index, frozenset(without)
        )
        if self._follows is None:
            common = {kind: [*common.get(kind, ()), *clusters.get(kind, ())] for kind in {*common, *clusters}}
        self._by_reference = _by_reference(clusters) if self._follows else {}
        self._common = {kind: self._facts(kind, ids) for kind, ids in common.items()}
        if per == "repository" and all(is_built_in(control.id) for control in controls):
            for kind in common.keys() & {"admission_coverage", "attestation_coverage"}:
                self._common[kind] = {
                    each: replace(getattr(evidence, kind)[each], **RELEASE_FIELDS) for each in common[kind]
                }
        self._base: dict[str, Any] = {
            "as_of": evidence.as_of,
            "period": evidence.period,
            "scope": msgspec.Raw(encode(evidence.scope)),
            **{kind: msgspec.Raw(encode(self._common.get(kind, {}))) for kind in KINDS},
        }
        containers = (
            [ORGANIZATION]
            if per == ORGANIZATION
            else [name for name, container_type in evidence.containers.items() if container_type == per]
        )
        if without and not any(_is_common(per, index.container_type(index.container(path))) for path in without):
            containers = list({index.container(path) for path in without}.intersection(containers))
        self.names = sorted(containers)
        self.without_own_facts = frozenset(name for name in self.names if name not in self._by_container)

    def document(self, name: str) -> bytes:
        """Return the document of one container as JSON."""
        ids_by_type = self._by_container.get(name, {})
        own = {kind: self._facts(kind, ids) for kind, ids in ids_by_type.items()}
        for kind, identity in self._referenced_in_clusters(ids_by_type):
            own.setdefault(kind, {}).update(self._facts(kind, [identity]))
        fields = {**self._base, **{kind: {**self._common.get(kind, {}), **facts} for kind, facts in own.items()}}
        return EncodedFacts(encode(fields))

    def _referenced_in_clusters(self, ids_by_type: Ids) -> Iterator[tuple[str, str]]:
        """Yield the type and ID of each fact in clusters to which these facts refer, in the fields of `follows`."""
        for field in sorted(self._follows or ()) if self._by_reference else ():
            kind, *path = field.split(".")
            for identity in ids_by_type.get(kind, ()):
                for text in _list_texts(getattr(self._evidence, kind)[identity], path):
                    yield from self._by_reference.get(text, ())

    def _facts(self, kind: str, ids: Iterable[str]) -> Facts:
        """Return facts of one type, ready to be encoded."""
        facts: Mapping[str, Fact] = getattr(self._evidence, kind)
        get = facts.raw_json if isinstance(facts, PackedRecords | MergedFacts) else facts.__getitem__
        return {identity: get(identity) for identity in ids}


def reads_clusters(evidence: Evidence, controls: Iterable[Control], index: EvidenceIndex) -> bool:
    """Return whether a cluster has facts of a type that these controls read."""
    return any(
        index.container_type(index.container(identity)) == "cluster"
        for kind in _fact_types(controls) & KINDS.keys()
        for identity in getattr(evidence, kind)
    )


def _fact_types(controls: Iterable[Control]) -> set[str]:
    return {kind.partition(".")[0] for control in controls for kind in control.kinds()}


def _followed_fields(controls: Iterable[Control]) -> set[str] | None:
    """Return the fields in `follows` of all controls. None if a control has no `follows` and can therefore read all
    facts of clusters."""
    follows = [control.follows for control in controls]
    return None if None in follows else {field for fields in follows for field in fields or ()}


def _list_texts(value: Any, path: list[str]) -> Iterator[str]:
    """Yield the texts at a path of fields, in each entry of the lists on this path."""
    for each in value if isinstance(value, list) else [value] if value else ():
        yield from _list_texts(getattr(each, path[0]), path[1:]) if path else [each]


def _by_reference(clusters: Ids) -> dict[str, list[tuple[str, str]]]:
    """Return the facts by their ID and by each part at its end, which other facts can use as a reference."""
    references: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for kind, ids in clusters.items():
        for identity in ids:
            starts = (index + 1 for index, letter in enumerate(identity) if letter in SEPARATORS)
            for start in (0, *starts):
                references[identity[start:]].append((kind, identity))
    return references


def _facts_by_shard(
    evidence: Evidence,
    controls: Iterable[Control],
    per: str,
    origin: str,
    index: EvidenceIndex,
    without: frozenset[str],
) -> tuple[Ids, Ids, dict[str, Ids]]:
    """Return the IDs of the facts that these controls read: those in all documents, those of clusters, and those that
    only the document of one container has."""
    fact_types = _fact_types(controls)
    common: Ids = defaultdict(list)
    clusters: Ids = defaultdict(list)
    by_container: dict[str, Ids] = defaultdict(lambda: defaultdict(list))
    for kind in KINDS:
        facts = getattr(evidence, kind) if kind in fact_types else ()
        selected = [identity for identity in facts if facts[identity].origin == origin] if origin else facts
        if without:
            selected = [identity for identity in selected if without.isdisjoint(prefixes(identity))]
        for container, ids in groupby(selected, index.container):
            container_type = index.container_type(container)
            if _is_common(per, container_type):
                (clusters if container_type == "cluster" and per == "repository" else common)[kind] += ids
            elif container_type == per:
                by_container[container][kind] += ids
    return common, clusters, by_container


def _is_common(per: str, container_type: str) -> bool:
    """Return whether all containers of type `per` can read the facts in a container of this type."""
    return ORGANIZATION in (per, container_type) or (per == "repository" and container_type == "cluster")
