"""Finds the policies, analysis templates and controllers that a production cluster needs, but does not get."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.kubernetes.installation import CHART, CHARTS
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import (
    DESTINATION,
    GENERATED,
    NOWHERE,
    OWN,
    Clusters,
    ManifestGap,
    Manifests,
    Object,
    join_clusters,
)
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.rollouts import OBJECTS, is_rollout, is_template_kind
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.controllers import ROLLOUT_CONTROLLERS
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.evidence.context import CollectContext
from auditor.model.record import group_by
from auditor.readers.text.yaml import TextError
from auditor.words import list_cited

if TYPE_CHECKING:
    from auditor.analysis.kubernetes.applied.sources import AppliedSource

NOT_APPLIED = "neither Argo CD nor Flux applies {}, so it may never be applied"
_APPLY = "Let Argo CD or Flux apply the template to each cluster that uses it, or remove it."
_UNNAMED = frozenset({OWN, GENERATED})
"""These often only manage other clusters, so a namespace that is unknown does not make them production."""
type _Key = tuple[str, str, str, str]


class ProductionClusters:
    """The production clusters of a source, and the objects that each of them gets."""

    def __init__(self, manifests: Manifests, context: CollectContext) -> None:
        self._manifests, self._context = manifests, context

    def mark_missing(self) -> None:
        """Mark the policies that a production cluster does not get, and replace such templates with gaps. Equal copies
        for several clusters count once."""
        manifests = self._manifests
        shared = (obj for obj in manifests.objects if is_policy(obj) or is_template_kind(obj.group, obj.kind))
        copies = group_by((obj for obj in shared if not obj.other_environment), _key)
        getting = {key: join_clusters(obj.clusters for obj in same) for key, same in copies.items()}
        policies = (obj for obj in (*manifests.objects, *manifests.unlisted) if is_policy(obj))
        with_policies = frozenset(cluster for obj in policies for cluster in obj.clusters)
        marked: dict[int, Object | None] = {}
        for key, same in copies.items():
            applied = [obj for obj in same if NOWHERE not in obj.clusters] or same
            for obj in same if getting[key] else ():
                if obj is not applied[0] and (
                    NOWHERE in obj.clusters - applied[0].clusters or _is_equal(applied[0], obj)
                ):
                    marked[id(obj)] = None
                elif is_policy(obj):
                    suspended = obj.suspend(next((each.suspension for each in applied if each.suspension), ""))
                    marked[id(obj)] = self._mark_policy(suspended, getting[key], with_policies)
                elif missing := _list_missing(getting[key], self._find_users(obj)):
                    reason, hides = _describe(obj, missing[0]), frozenset({"analysis_template"})
                    values = list_cited(reason)
                    manifests.unread.append(
                        ManifestGap(reason, obj.document.source, obj.node.line, _APPLY, hides, values=values)
                    )
                    marked[id(obj)] = None
        manifests.objects[:] = [kept for obj in manifests.objects if (kept := marked.get(id(obj), obj)) is not None]

    def list_installations(self) -> Iterator[tuple[str, Object]]:
        """Yield each controller that all production clusters get if they need it, with an object that installs it."""
        for name, found in group_by(self._manifests.installations, lambda pair: pair[0]).items():
            objects = [obj for _, obj in found if obj.suspension or not (obj.unlisted or obj.omitted)]
            placed = [
                (obj, clusters)
                for obj in objects
                for clusters, _ in self._list_targets(obj)
                if NOWHERE not in clusters and not obj.other_environment
            ]
            users = [obj for obj in self._rollouts if ROLLOUT_CONTROLLERS[obj.group] == name]
            needed = self._locate(users or self._manifests.running)
            if placed and not _list_missing(join_clusters(clusters for _, clusters in placed), needed):
                yield name, placed[0][0]

    def list_names(self) -> list[str]:
        """Return the names of the production clusters if there are several. `*` stands for those of a generator."""
        groups = group_by(sorted(self._needing_policies), lambda cluster: cluster[0])
        names = [name for _, name in max(groups.values(), key=len, default=[])]  # a folder can also be a destination
        names += [GENERATED[1]] * (GENERATED in self._needing_policies and GENERATED[1] not in names)
        return names if names[1:] or GENERATED[1] in names else []

    def _mark_policy(self, obj: Object, getting: Clusters, with_policies: Clusters) -> Object:
        missing = _list_missing(getting, self._needing_policies)
        if not missing:
            return obj
        is_certain = NOWHERE not in with_policies
        unprotected = _list_missing(with_policies, set(missing) - {GENERATED}) if is_certain else []
        reason = _describe(obj, (unprotected or missing)[0])
        return replace(obj, unlisted=reason, missing_in=unprotected[0][1] if unprotected else "")

    @cached_property
    def _needing_policies(self) -> Clusters:
        """The folders of clusters that run anything, and the destinations that run something in a production
        namespace. If there is none, the namespaces do not show which destinations only support production."""
        running = [obj for obj in self._manifests.running if not obj.other_environment]
        named = frozenset(cluster for obj in running for cluster in obj.clusters) - _UNNAMED - {NOWHERE}
        return (self._locate(running) or named) | {cluster for cluster in named if cluster[0] != DESTINATION}

    @cached_property
    def _rollouts(self) -> list[Object]:
        objects = (*self._manifests.objects, *self._manifests.with_unknown_images)
        return [obj for obj in objects if is_rollout(obj.group, obj.kind)]

    @cached_property
    def _users(self) -> dict[str, list[Object]]:
        """Name of a template -> the rollouts and templates that refer to it."""
        users: dict[str, list[Object]] = {}
        for obj in (*self._manifests.objects, *self._manifests.with_unknown_images):
            for node in nodes(obj.node) if obj.kind in OBJECTS else ():
                if name := node.text_at("templateName") or node.text_at("templateRef", "name"):
                    users.setdefault(name, []).append(obj)
        return users

    def _find_users(self, template: Object) -> Clusters:
        """Return the clusters that need a template. If no manifest refers to it, any production chart may do so."""
        users = [
            obj
            for obj in self._users.get(template.name, ())
            if template.kind != "AnalysisTemplate" or obj.namespace == template.namespace
        ]
        if users:
            return frozenset(cluster for obj in users for cluster in obj.clusters) - {NOWHERE}
        releases = (obj for obj in self._manifests.running if obj.kind in CHARTS)
        return self._locate(releases, template.namespace if template.kind == "AnalysisTemplate" else "")

    def _locate(self, objects: Iterable[Object], only_namespace: str = "") -> Clusters:
        """Return the clusters in which workloads and releases run in a production namespace."""
        patterns = self._context.scope.production.namespaces
        return frozenset(
            cluster
            for obj in objects
            for clusters, namespace in (() if obj.other_environment else self._list_targets(obj))
            if only_namespace in ("", namespace)
            if matches_any(patterns, namespace or "default")
            or ((not namespace or is_open(namespace)) and clusters.isdisjoint(_UNNAMED))
            for cluster in clusters - {NOWHERE}
        )

    def _list_targets(self, obj: Object) -> list[tuple[Clusters, str]]:
        """Return the clusters and the namespace for a workload, or for each production release of an object. Folders of
        manifests are left out, because their own objects show this."""
        if obj.kind not in CHARTS:
            return [(obj.clusters, obj.namespace)]
        from auditor.collectors.kubernetes.manifests.delivery.chart_destinations import list_destinations

        return [
            (each.clusters, each.namespace)
            for each in list_destinations(obj, self._context)
            if not self._is_other(each.source) and (each.folder is None or (each.folder / CHART).is_file())
        ]

    def _is_other(self, source: AppliedSource | None) -> bool:
        decision = self._manifests.decisions.get(source.key) if source is not None else None
        return decision is not None and decision.is_other


def _list_missing(getting: Clusters, needed: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return the needed clusters that are known not to be among `getting`. Only clusters that are named in the same way
    can be compared, and a generator can select any destination."""
    groups = {group for group, _ in getting} - ({DESTINATION} if GENERATED in getting else set())
    folders = {name for group, name in getting if group != DESTINATION}  # such a cluster has its own Argo CD or Flux
    missing = (cluster for cluster in needed if cluster[0] in groups and cluster not in getting)
    return sorted(cluster for cluster in missing if cluster[0] != DESTINATION or cluster[1] not in folders)


def _describe(obj: Object, cluster: tuple[str, str]) -> str:
    if NOWHERE in obj.clusters:
        return NOT_APPLIED.format(obj.document.uri)
    if cluster == GENERATED:
        return f"an ApplicationSet may deploy production to clusters that do not get {obj.kind} `{obj.name}`"
    return f"production cluster `{cluster[1]}` does not get {obj.kind} `{obj.name}`"


def _key(obj: Object) -> _Key:
    return obj.group, obj.kind, obj.namespace, obj.name


def is_policy(obj: Object) -> bool:
    """Return whether an object is an admission policy."""
    policy_kind = find_kind(obj.group, obj.kind)
    return policy_kind is not None and policy_kind.role == "policy"


def _is_equal(obj: Object, other: Object) -> bool:
    try:
        return bool(obj.node.plain() == other.node.plain())
    except TextError:  # too large to compare
        return False
