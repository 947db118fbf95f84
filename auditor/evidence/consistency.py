"""Find contradictions and unknown names in an evidence document."""

from collections import ChainMap
from collections.abc import Iterator
from datetime import date, datetime
from typing import Any, get_args

import msgspec
from msgspec.structs import astuple

from auditor.evidence.upgrade.removed_fields import REMOVED_FIELDS
from auditor.evidence.views import observed_containers, split_by_origin
from auditor.model.configuration import Production
from auditor.model.control import SEVERITIES, Aspect
from auditor.model.evidence import KINDS, Evidence, fields
from auditor.model.facts.machines import BotUpdates
from auditor.model.ids import is_within, prefixes
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, Fact, group_by
from auditor.words import clip

ASPECTS = get_args(Aspect)
MAX_LINE = 2**31
EMPTY_IF_UNKNOWN = frozenset(
    {
        "admission_coverage.pattern",
        "attestation_coverage.pattern",
        "service.assumptions",
        "job.builds.pushes",
        "job.images",
        "job.touches.production",
        "job.inputs.outsiders",
        "job.publishes.tag",
        "job.tag_creations.tool",
        "pipeline.starts.sender",
        "workload.containers.running",
    }
)
"""Fields that are empty, incomplete or uncertain instead of `null` if they have a gap."""
_SHARED = frozenset({"access_account", "account_group"})
"""Fact types that all services share. Their IDs are not paths."""
_GLOB = set("*?")
REFERENCES = {
    ("pipeline_file", "pipeline"): "pipeline",
    ("pipeline", "file"): "pipeline_file",
    ("job", "pipeline"): "pipeline",
    ("gate", "pipeline"): "pipeline",
    ("quorum_override", "gate"): "gate",
    ("migration", "folder"): "migration_folder",
    ("schema_change", "migration"): "migration",
    ("schema_change", "expand"): "migration",
    ("verify_rule", "policy"): "admission_policy",
    ("attestor", "policy"): "admission_policy",
    ("attestor", "rule"): "verify_rule",
    ("admission_coverage", "cluster"): "cluster",
    ("required_attestation", "policy"): "admission_policy",
    ("required_attestation", "rule"): "verify_rule",
    ("attestation_coverage", "cluster"): "cluster",
    ("rollout", "chart"): "chart",
    ("analysis", "rollout"): "rollout",
    ("workload_refusal", "cluster"): "cluster",
    ("branch_rule", "branch"): "branch",
    ("change", "branch"): "branch",
    ("bypass_use", "branch"): "branch",
}
"""Fields that hold the id of another fact, "" for none."""
_ADDED = frozenset({"applied", "delivery", "image_update"})
"""Fact types to which the deliveries of a cluster add, without replacing the facts of the files."""
_SCOPE = {"scope.signers", "scope.builders", "scope.images"}


def inconsistencies(evidence: Evidence, *, is_stored: bool = False) -> Iterator[str]:
    """Yield a sentence with the ID for each problem, the most general ones first.

    With `is_stored`, a gap for a known value is no problem. It is a fault of a collector, which some releases have. But
    it can only make results unknown, so the evidence can still be evaluated.
    """
    yield from _setting_problems(evidence)
    yield from _cluster_problems(evidence)
    for half in split_by_origin(evidence):
        yield from _missing_facts(half)
        yield from _gap_problems(half)
        yield from _container_problems(half)
        yield from _null_problems(half, allows_surplus_gaps=is_stored)
        yield from _reference_problems(half, evidence)


def _setting_problems(evidence: Evidence) -> Iterator[str]:
    try:
        datetime.fromisoformat(evidence.as_of)
    except ValueError:
        yield f"as_of is not a valid time: {evidence.as_of[:40]}"
    if set(evidence.assessable) != set(ASPECTS):
        yield f"assessable must contain exactly the aspects {', '.join(ASPECTS)}"
    chosen = evidence.configuration
    if chosen.fail_on not in SEVERITIES:
        yield f"configuration.fail_on must be one of {', '.join(SEVERITIES)}"
    for key in ("waivers", "confirmations"):
        for number, entry in enumerate(getattr(chosen, key) or ()):
            try:
                date.fromisoformat(entry.expires or "2000-01-01")
            except ValueError:
                yield f"configuration.{key}[{number}].expires is not a valid date: {entry.expires[:40]}"
    for kind in KINDS:
        if getattr(evidence, kind) and kind not in evidence.readable:
            yield f"there are facts of type {kind}, but readable does not contain it"


def _missing_facts(evidence: Evidence) -> Iterator[str]:
    """Yield the facts that must exist according to the scope, but for which there is neither a fact nor a gap."""
    configured = {collector for collectors in evidence.assessable.values() for collector in collectors}
    for source in evidence.sources.values():
        if source.collector and source.collector not in configured:
            yield f"{source.uri} was read by the collector {source.collector}, but assessable does not contain it"
    production = evidence.scope.production
    is_guessed = (
        production.namespaces == Production().namespaces and "production.namespaces" not in evidence.scope.places
    )
    namespaces = production.namespaces[:1] if is_guessed else production.namespaces  # the usual names count as one
    running = evidence.scope.running
    for cluster, fact in evidence.cluster.items():
        if not fact.admission or (production.clusters and cluster not in production.clusters):
            continue
        for namespace in () if running and cluster in running.hubs else namespaces:
            if running and fact.origin == "live" and f"{cluster}/Namespace/{namespace}" not in evidence.namespace:
                continue  # a running cluster answers only for the namespaces that it has
            if running and fact.origin != "live" and namespace in (*running.added, *running.absent):
                continue  # manifests answer for these only if they use them
            for pattern in production.images:
                identity = f"{cluster}/{namespace}|{pattern}"
                for kind in () if _GLOB & set(namespace) else ("admission_coverage", "attestation_coverage"):
                    if identity not in getattr(evidence, kind) and not _has_gap(evidence, kind, identity):
                        yield f"{kind} {identity}: declared, but there is neither a fact nor a gap"


def _gap_problems(evidence: Evidence) -> Iterator[str]:
    containers = {*evidence.containers, ORGANIZATION}
    for number, gap in enumerate(evidence.gaps):
        kind, _, field = gap.kind.partition(".")
        if gap.kind in REMOVED_FIELDS:
            continue
        if gap.kind not in _SCOPE and (kind not in KINDS or (field and field.partition(".")[0] not in fields(kind))):
            yield f"gaps[{number}]: unknown fact type or field {clip(gap.kind)}"
        if not gap.path:
            yield f"gaps[{number}]: path is missing"
        if field and kind in KINDS and gap.path not in containers and not _is_in_fact(evidence, kind, gap.path):
            yield f"{gap.kind} {gap.path}: there is a gap for a field, but no fact or container with this ID"


def _is_in_fact(evidence: Evidence, kind: str, path: str) -> bool:
    """Return whether `path` is the ID of a fact of this type, or lies below one. An item without a result stands
    for the facts that no reader has created for it."""
    facts = getattr(evidence, kind)
    return path in evidence.unaccounted or any(place in facts for place in prefixes(path))


def _cluster_problems(evidence: Evidence) -> Iterator[str]:
    clusters = {*evidence.cluster, *evidence.live.cluster}
    for name, sort in evidence.containers.items():
        if sort not in {"repository", "cluster"} or not name:
            yield f"containers: `{name}` is neither a repository nor a cluster"
        if sort == "cluster" and name not in clusters and not _has_gap(evidence, "cluster", name):
            yield f"containers: there is no fact for the cluster {name}"
    for name in evidence.observed:
        if name not in evidence.containers:
            yield f"observed: `{name}` is missing in containers"
    for kind in KINDS:
        if kind not in _ADDED and getattr(evidence.live, kind) and not observed_containers(evidence, kind):
            yield f"live: there are facts of type {kind}, but observed does not contain it"


def _container_problems(evidence: Evidence) -> Iterator[str]:
    for sort in ("repository", "cluster"):
        for name in getattr(evidence, sort):
            if evidence.containers.get(name) != sort:
                yield f"containers: the {sort} {name} is missing"
    containers = {*evidence.containers, ORGANIZATION}
    for kind in KINDS:
        for identity in () if kind in _SHARED else getattr(evidence, kind):
            if not any(prefix in containers for prefix in prefixes(identity)):
                yield f"{kind} {identity or '(without an id)'}: it belongs to no repository, no cluster and not to the organization"


def _has_gap(evidence: Evidence, kind: str, identity: str) -> bool:
    """Return whether a gap explains why the fact is missing."""
    return any(
        gap.kind == kind and not gap.unapplied and (is_within(identity, gap.path) or gap.path == ORGANIZATION)
        for gap in evidence.gaps
    )


def _reference_problems(evidence: Evidence, whole: Evidence) -> Iterator[str]:
    for (kind, field), target in REFERENCES.items():
        facts = ChainMap(getattr(evidence, target), getattr(whole, target))
        for identity, fact in getattr(evidence, kind).items():
            reference = getattr(fact, field)
            if reference and reference not in facts and not _has_gap(evidence, target, reference):
                yield f"{kind} {identity}: its {field} is {reference}, but there is neither that {target} nor a gap"


def _null_problems(evidence: Evidence, *, allows_surplus_gaps: bool) -> Iterator[str]:
    applied = (gap for gap in evidence.gaps if not gap.unapplied)  # the others describe a rejected file, not a field
    gaps = group_by(applied, lambda gap: (gap.kind.partition(".")[0], gap.path))
    for kind in KINDS:
        for identity, fact in getattr(evidence, kind).items():
            gaps_of_fact = gaps.get((kind, identity), ())
            nulls: set[str] = set()
            places: list[At] = []
            _collect_nulls_and_locations(fact, kind, nulls, places)
            for null in sorted(nulls - _list_undecisive(fact)):
                if not any(gap.kind == null for gap in gaps_of_fact):
                    yield f"{kind} {identity}: {null} is null, but there is no gap for it"
            for gap in () if allows_surplus_gaps else gaps_of_fact:
                if nulls.isdisjoint({gap.kind, gap.kind.rpartition(".")[0]}) and gap.kind not in EMPTY_IF_UNKNOWN:
                    yield f"{kind} {identity}: there is a gap for {gap.kind}, but its value is known"
            for at in places:
                if at.source not in evidence.sources:
                    yield f"{kind} {identity}: its location refers to the unknown source `{at.source}`"
                if not 0 <= at.line < MAX_LINE or not 0 <= at.column < MAX_LINE:
                    yield f"{kind} {identity}: its location has an invalid line or column"


def _list_undecisive(fact: Fact) -> set[str]:
    """Return the fields that need no gap if they are unknown, because a declaration accepts each value."""
    is_accepted = isinstance(fact, BotUpdates) and all(each.standard or each.proven for each in fact.unattended)
    return {"bot_updates.unattended.proven"} if is_accepted else set()


def locations(fact: Fact) -> list[At]:
    """Return all locations in a fact."""
    return list_values(fact).places


class Values(msgspec.Struct):
    """The values in a record and in all of its records, without empty fields, flags and integer fields."""

    places: list[At] = []
    texts: list[str] = []
    others: list[object] = []


def list_values(fact: Fact) -> Values:
    """Return the values in a fact, in the order of the fields."""
    values = Values()
    _collect_values(fact, values.texts, values.places, values.others)
    return values


def _collect_values(record: msgspec.Struct, texts: list[str], places: list[At], others: list[object]) -> None:
    for field in filter(None, astuple(record)):
        kind = type(field)
        if kind is str:
            texts.append(field)
        elif kind is At:
            places.append(field)
        elif kind is not bool and kind is not int:
            for item in field if kind is list or isinstance(field, list) else (field,):
                if type(item) is str:
                    texts.append(item)
                elif isinstance(item, msgspec.Struct):
                    _collect_values(item, texts, places, others)
                else:
                    others.append(item)


def _collect_nulls_and_locations(value: Any, path: str, nulls: set[str], places: list[At]) -> None:
    """Collect the fields that are null, and the locations, from a record and everything in it."""
    for name in value.__struct_fields__:
        field = getattr(value, name)
        if isinstance(field, str):
            continue
        if field is None:
            nulls.add(f"{path}.{name}")
        elif isinstance(field, At):
            places.append(field)
        elif isinstance(field, msgspec.Struct):
            _collect_nulls_and_locations(field, f"{path}.{name}", nulls, places)
        elif isinstance(field, list):
            for item in field:
                if isinstance(item, msgspec.Struct):
                    _collect_nulls_and_locations(item, f"{path}.{name}", nulls, places)
