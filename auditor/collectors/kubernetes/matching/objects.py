"""Compares objects: whether the cluster has each object of the manifests, and which fields differ."""

from collections.abc import Iterable, Iterator, Mapping
from posixpath import basename

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.admission import applied
from auditor.collectors.kubernetes.matching.compared_fields import COMPARED_KINDS
from auditor.collectors.kubernetes.matching.differences import FieldDifference, differences
from auditor.collectors.kubernetes.policy_kinds import NAMESPACED
from auditor.model.configuration import Production
from auditor.model.facts.kubernetes import Applied, Difference
from auditor.model.gap import Gap, gap_at
from auditor.model.place import Source

CLUSTER_WIDE = frozenset(
    kind for (_, kind), (place, _) in COMPARED_KINDS.items() if place == "anywhere"
) - NAMESPACED | {"Namespace"}
_KEPT = ("argocd.argoproj.io/hook", "helm.sh/hook", "kustomize.toolkit.fluxcd.io/ssa")
"""Annotations of objects that are temporary, or that a delivery tool does not update."""
AS_APPLIED = "Add the rendered manifests to `sources.kubernetes.manifests`."


def compare(
    cluster: str, manifests: Manifests, live: Manifests, production: Production, sources: Mapping[str, Source]
) -> Iterator[tuple[str, Applied] | Gap]:
    """Return one fact for each object that the cluster should have unchanged, and a gap if one side is unknown.

    `sources`: files and responses by their ID.
    """
    for manifest_gap in manifests.unread:
        if manifest_gap.whole_file:
            yield manifest_gap.gap("applied", cluster)
    live_objects = {(obj.group, obj.kind, obj.namespace, obj.name): obj for obj in live.objects}
    unlisted = {manifest_gap.unlisted_resource: manifest_gap for manifest_gap in live.unread}
    for identity, obj in _objects(cluster, manifests.objects, production).items():
        unread = unlisted.get((obj.group, obj.kind))
        if unread is not None:
            yield unread.gap("applied", identity)
            continue
        live_object = live_objects.get((obj.group, obj.kind, obj.namespace, obj.name))
        yield _compare_object(identity, obj, live_object, sources)


def _objects(cluster: str, candidates: Iterable[Object], production: Production) -> dict[str, Object]:
    """Return the objects to compare by ID. Objects with the same ID are omitted, because it is unknown which one the
    cluster gets."""
    objects: dict[str, list[Object]] = {}
    for obj in candidates:
        scope, _ = COMPARED_KINDS.get((obj.group, obj.kind), ("", None))
        namespace = obj.name if obj.kind == "Namespace" else obj.namespace
        wide = obj.kind in CLUSTER_WIDE
        if not (scope and obj.name) or is_open(obj.name + obj.namespace):
            continue
        has_place = wide or obj.namespace  # otherwise the namespace depends on the command
        if has_place and (scope == "anywhere" or matches_any(production.namespaces, namespace)):
            identity = f"{cluster}/{'' if wide else f'{obj.namespace}/'}{obj.kind}/{obj.name}"
            objects.setdefault(identity, []).append(obj)
    return {
        identity: several[0]
        for identity, several in objects.items()
        if len(several) == 1 and _is_applied_unchanged(several[0])
    }


def _is_applied_unchanged(obj: Object) -> bool:
    """Return whether the cluster should have the object exactly as written."""
    annotations = obj.node.get("metadata", "annotations")
    is_temporary = annotations is not None and any(annotations.get(key) is not None for key in _KEPT)
    return not (obj.altered or obj.generated or is_temporary or applied.reasons_for_absence(obj, ""))


def _compare_object(
    identity: str, obj: Object, live: Object | None, sources: Mapping[str, Source]
) -> tuple[str, Applied] | Gap:
    _, fields = COMPARED_KINDS[obj.group, obj.kind]
    pairs = [] if live is None else list(differences(obj.node, live.node, fields))
    certain = [pair for pair in pairs if not pair.has_placeholder]
    if pairs and not certain:
        at = obj.at(pairs[0].written)
        reason = f"A variable sets `{pairs[0].path}` of {obj.kind} `{obj.name}`."
        values = (pairs[0].path, obj.kind, obj.name)
        return gap_at(
            at, "applied", identity, reason, "kubernetes.variable", values=values, hint=AS_APPLIED, hint_type="source"
        )
    return identity, Applied(
        at=obj.at(obj.node.get("metadata", "name")),
        kind=obj.kind,
        name=obj.name,
        there=live is not None,
        differences=[describe_difference(pair, obj, live, sources) for pair in certain if live is not None],
    )


def describe_difference(pair: FieldDifference, obj: Object, live: Object, sources: Mapping[str, Source]) -> Difference:
    """Return a difference with its location. If a kustomization or patch sets the value, this is its file."""
    written, running = pair.shorten_values()
    at = obj.at(pair.written or pair.beside_written)
    file = basename(sources[at.source].uri if at.source in sources else obj.document.uri)
    return Difference(
        field=pair.path,
        written=written,
        file=f"{file}:{at.line}" if pair.written is not None else file,
        live=running,
        at=at,
        live_at=live.at(pair.live or pair.beside_live),
    )
