"""Select the facts of an earlier evidence document that local files cannot replace."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from typing import Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor.collect.repositories import repository_at
from auditor.collect.resolve import LOOKED_UP
from auditor.collect.runner import create_tasks
from auditor.config import Configuration
from auditor.evidence.compressed import PackedRecords, encode
from auditor.evidence.consistency import locations
from auditor.model.evidence import KINDS, ORGANIZATION_KINDS, Evidence, Facts, can_be_in_files, is_from_github
from auditor.model.facts import accounts, attestations, kubernetes, reconciliation, rollouts
from auditor.model.facts.reviews import REVIEW_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import container_of, is_within
from auditor.model.place import Source, source_id
from auditor.model.record import ORGANIZATION, Fact

_SOURCE = re.compile(rb'"source":"(s[0-9a-f]{12})"')
_OF_CLUSTERS = frozenset({kubernetes.__name__, attestations.__name__})
_OF_BOTH = frozenset({reconciliation.__name__, rollouts.__name__})
"""Modules with the fact types that only clusters have, and that both clusters and repositories can have."""
HINT = "Create a new document with `auditor collect --public -o FILE`."


class LocalScope(Struct, frozen=True):
    """What the local files describe: repositories by the prefix of their IDs, clusters by name, and fact types."""

    repositories: frozenset[str]
    clusters: frozenset[str]
    kinds: frozenset[str]

    def covers(self, container: str) -> bool:
        """Return whether the local files describe this container completely."""
        return container in self.clusters or any(is_within(container, name) for name in self.repositories)


def local_scope(configuration: Configuration) -> LocalScope:
    """Return what the configured files describe. Raises ConfigurationError."""
    place = repository_at(
        configuration.root, configuration.root.absolute(), configuration.scope.organization, named=False
    )
    run = [task for task in create_tasks(configuration) if "design" in task.aspects]
    return LocalScope(
        frozenset({"/".join(place.remote.split("/")[1:]) or place.name}),
        frozenset({getattr(task.options, "cluster", "") for task in run} - {""}),
        frozenset({kind for task in run for kind in task.collector.KINDS if can_be_in_files(kind)}),
    )


def select_facts(evidence: Evidence, local: LocalScope, *, wide: bool) -> Evidence:
    """Return the earlier evidence without what the local files describe.

    `wide`: keep all facts of other repositories, because a control evaluates the whole organization. Otherwise, only
    facts that are looked up are kept.
    """
    selection = _Selection(evidence, local, wide)
    facts = {kind: selection.facts(kind, getattr(evidence, kind)) for kind in KINDS}
    live = {kind: selection.facts(kind, getattr(evidence.live, kind)) for kind in KINDS}
    gaps = [selection.rename_sources(gap) for gap in selection.gaps()]
    paths = [gap.path for gap in gaps]
    paths += [identity for records in (*facts.values(), *live.values()) for identity in records]
    containers = {container_of(path, evidence.containers) for path in paths}
    sources = selection.sources(gaps)
    collectors_read = {source.collector for source in sources.values()}
    for aspect in ("implementation", "operation"):
        collectors_read.update(evidence.assessable.get(aspect, ()))
    return replace(
        evidence,
        **facts,
        live=Facts(**{kind: records for kind, records in live.items() if records}),
        gaps=gaps,
        sources=sources,
        containers={name: sort for name, sort in evidence.containers.items() if name in containers},
        observed={name: kinds for name, kinds in evidence.observed.items() if name in containers},
        assessable={
            aspect: [name for name in names if name in collectors_read] for aspect, names in evidence.assessable.items()
        },
    )


def is_other_repository(evidence: Evidence, local: LocalScope, container: str) -> bool:
    """Return whether a container is a repository that is not among the local files."""
    return evidence.containers.get(container) == "repository" and not local.covers(container)


class _Selection:
    """Selects facts, gaps and sources. Files of the document get the prefix `evidence:`, so that they differ from
    local files."""

    def __init__(self, evidence: Evidence, local_scope: LocalScope, wide: bool) -> None:
        self.evidence, self.mine, self.wide = evidence, local_scope, wide
        self.names: dict[str, tuple[str, str]] = {}
        """Id of a source -> the id and uri under which it is kept, where these are other ones."""
        for identity, source in evidence.sources.items():
            if source.kind != "live" and not source.page:
                uri = f"evidence:{source.uri}"
                self.names[identity] = source_id(f"{source.kind}:{uri}"), uri
        self.used: set[str] = set()
        self.mixed = {
            container
            for kind in KINDS
            if KINDS[kind].__module__ in _OF_CLUSTERS | _OF_BOTH
            for identity, fact in getattr(evidence, kind).items()
            if evidence.containers.get(container := container_of(identity, evidence.containers)) == "cluster"
            and self._of_own_file(fact)
        }
        """Clusters that files of this repository also describe. Their facts can result from these and other files together,
        so they cannot be separated."""

    def _of_own_file(self, fact: Fact) -> bool:
        source = self.evidence.sources.get(fact.at.source)
        if source is None or source.kind == "live":
            return False
        if source.page:
            return any(source.uri.startswith(f"{name}@") for name in self.mine.repositories)
        checkout = self.evidence.checkout
        if checkout is not None and "/".join(checkout.uri.split("/")[3:]) in self.mine.repositories:
            return not source.uri.startswith("../")
        folders = [repository.path for name, repository in self.evidence.repository.items() if self.mine.covers(name)]
        return any(is_within(source.uri, folder) for folder in folders if folder)

    def wants(self, kind: str, path: str, origin: str) -> bool:
        kind = kind.partition(".")[0]
        container = container_of(path, self.evidence.containers)
        if kind in {"scope", *REVIEW_KINDS} or (
            not self.wide and kind not in LOOKED_UP and is_other_repository(self.evidence, self.mine, container)
        ):
            return False
        if origin in {"live", "history"} or (kind in KINDS and not can_be_in_files(kind)):
            return True
        if not container:
            return kind not in self.mine.kinds
        return not self.mine.covers(container) and container not in self.mixed

    def gaps(self) -> Iterator[Gap]:
        """Yield the gaps that remain."""
        others = [name for name in self.evidence.containers if not self.mine.covers(name) and name not in self.mixed]
        for gap in self.evidence.gaps:
            if self.wants(gap.kind, gap.path, gap.origin):
                yield gap
            elif gap.path == ORGANIZATION and gap.origin == "file":
                kind = gap.kind.partition(".")[0]
                yield from (
                    replace(gap, path=name) for name in others if _can_contain(self.evidence.containers[name], kind)
                )

    def facts(self, kind: str, records: Mapping[str, Fact]) -> PackedRecords[Any]:
        kept: PackedRecords[Any] = PackedRecords(KINDS[kind])
        for identity, fact in records.items():
            if self.wants(kind, identity, fact.origin):
                self.used.update(at.source for at in locations(fact))
                kept.add(identity, self.rename_sources(fact))
        return kept

    def rename_sources(self, record: Any) -> Any:
        """Return a record with the new IDs of its sources."""
        data = encode(record)
        changed = _SOURCE.sub(lambda match: b'"source":"%s"' % self._name(match[1].decode()).encode(), data)
        return record if changed == data else msgspec.json.decode(changed, type=type(record))

    def _name(self, source: str) -> str:
        return self.names.get(source, (source, ""))[0]

    def sources(self, gaps: Iterable[Gap]) -> PackedRecords[Source]:
        """Return the sources that the selected records refer to, and all responses of servers."""
        kept: PackedRecords[Source] = PackedRecords(Source)
        pointed = {gap.source for gap in gaps}
        for identity, source in self.evidence.sources.items():
            name, uri = self.names.get(identity, (identity, source.uri))
            if source.kind == "live" or identity in self.used or name in pointed:
                kept.add(name, replace(source, uri=uri))
        return kept


def with_gaps(evidence: Evidence, reason: str, code: str, *values: str) -> Evidence:
    """Return the evidence with gaps in place of all facts."""
    build = partial(Gap, reason=reason, code=code, values=values, hint=HINT)
    gaps: set[Gap] = set()
    hosted_containers = {container_of(path, evidence.containers) for path in hosted_ids(evidence)}
    written = {container_of(path, evidence.containers) for path in _types_in_files(evidence)}
    filed = written | {container_of(gap.path, evidence.containers) for gap in evidence.gaps if gap.origin == "file"}
    for container, sort in evidence.containers.items():
        live = evidence.observed.get(container, ())
        gaps.update(build(kind=kind, path=container, origin="live") for kind in live)
        for kind in evidence.readable:
            if is_from_github(kind):
                if container in hosted_containers:
                    path = ORGANIZATION if kind in ORGANIZATION_KINDS else container
                    gaps.add(build(kind=kind, path=path, origin="any"))
            elif (
                can_be_in_files(kind) and container in (written if kind in live else filed) and _can_contain(sort, kind)
            ):
                gaps.add(build(kind=kind, path=container))
    gaps.update(
        build(kind=kind, path=ORGANIZATION, origin="any")
        for kind in evidence.readable
        if not can_be_in_files(kind) and not is_from_github(kind)
    )
    nothing: dict[str, Any] = {kind: PackedRecords(record) for kind, record in KINDS.items()}
    return replace(evidence, **nothing, live=Facts(), gaps=list(gaps), sources=PackedRecords(Source))


def _can_contain(sort: str, kind: str) -> bool:
    """Return whether files can contain facts of this type about a repository or cluster."""
    module = KINDS[kind].__module__
    if module == accounts.__name__ or kind in REVIEW_KINDS:
        return False
    return module in _OF_BOTH or (module in _OF_CLUSTERS) == (sort == "cluster")


def _types_in_files(evidence: Evidence) -> Iterator[str]:
    """Yield the fact types that files can contain."""
    for kind in KINDS:
        if can_be_in_files(kind):
            yield from getattr(evidence, kind)


def hosted_ids(evidence: Evidence) -> Iterator[str]:
    """Yield the IDs of facts and gaps from hosting services."""
    for kind in KINDS:
        if not can_be_in_files(kind):
            yield from getattr(evidence, kind)
    for gap in evidence.gaps:
        if (kind := gap.kind.partition(".")[0]) in KINDS and not can_be_in_files(kind):
            yield gap.path
