"""Select the facts that a control evaluates if files and a live system describe the same resources."""

from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

from auditor.evidence.compressed import PackedRecords, encode
from auditor.model.evidence import KINDS, Evidence
from auditor.model.gap import Gap
from auditor.model.ids import prefixes
from auditor.model.record import Fact


class MergedFacts(Mapping[str, Fact]):
    """The facts of `first`, and those of `other` that are not in `first` and not below a container in `hides`."""

    def __init__(self, first: Mapping[str, Fact], other: Mapping[str, Fact], hides: frozenset[str]) -> None:
        of_other = {identity: other for identity in other if hides.isdisjoint(prefixes(identity))}
        self._in = dict(sorted({**of_other, **dict.fromkeys(first, first)}.items()))

    def raw_json(self, identity: str) -> msgspec.Raw:
        """Return the canonical JSON of one fact. Raises KeyError."""
        facts = self._in[identity]
        return facts.raw_json(identity) if isinstance(facts, PackedRecords) else msgspec.Raw(encode(facts[identity]))

    def __getitem__(self, identity: str) -> Fact:
        return self._in[identity][identity]

    def __iter__(self) -> Iterator[str]:
        return iter(self._in)

    def __len__(self) -> int:
        return len(self._in)


def evidence_for_origin(evidence: Evidence, origin: str) -> Evidence:
    """Return the evidence for a control that evaluates facts of this origin.

    A control with only one aspect has the origin "". For resources in a live system, it evaluates the live facts and
    not the files. If the live system could not be read, the result is unknown.
    """
    if not evidence.observed or origin not in {"", "live"}:
        return evidence
    chosen: dict[str, Any] = {}
    for kind in KINDS:
        live, written, observed = (
            getattr(evidence.live, kind),
            getattr(evidence, kind),
            observed_containers(evidence, kind),
        )
        # A cluster only adds to the other types, such as its deliveries to those of the files.
        first, other = (live, written) if observed else (written, live)
        chosen[kind] = MergedFacts(first, other, frozenset() if origin else observed)
    return msgspec.structs.replace(evidence, **chosen)


def observed_containers(evidence: Evidence, kind: str) -> frozenset[str]:
    """Return the containers for which this type of fact was read from the live system."""
    return frozenset(container for container, kinds in evidence.observed.items() if kind in kinds)


def concerns_origin(gap: Gap, evidence: Evidence, origin: str) -> bool:
    """Return whether a gap can affect a control that evaluates facts of this origin."""
    if origin:
        return gap.origin in {origin, "any"}
    return gap.origin != "file" or observed_containers(evidence, gap.kind.partition(".")[0]).isdisjoint(
        prefixes(gap.path)
    )


def split_by_origin(evidence: Evidence) -> Iterator[Evidence]:
    """Yield the evidence from files and hosting services, then the evidence from live systems, each with its gaps."""
    if not evidence.observed:
        yield evidence
        return
    live = [_is_live_gap(gap, evidence) for gap in evidence.gaps]
    yield msgspec.structs.replace(
        evidence, gaps=[gap for gap, beside in zip(evidence.gaps, live, strict=True) if not beside]
    )
    facts: dict[str, Any] = {kind: getattr(evidence.live, kind) for kind in KINDS}
    gaps = [gap for gap, beside in zip(evidence.gaps, live, strict=True) if beside or gap.origin == "any"]
    yield msgspec.structs.replace(evidence, **facts, gaps=gaps)


def _is_live_gap(gap: Gap, evidence: Evidence) -> bool:
    return gap.origin == "live" and not observed_containers(evidence, gap.kind.partition(".")[0]).isdisjoint(
        prefixes(gap.path)
    )
