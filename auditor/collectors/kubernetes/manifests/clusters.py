"""Finds policies that only some of several production clusters get."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from msgspec.structs import replace

from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.objects import WORKLOADS, Manifests, Object
from auditor.collectors.kubernetes.manifests.kustomize.building import Way
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.readers.text.yaml import TextError

_RUNNING = WORKLOADS | CHARTS
"""Kinds of objects that run something. Clusters without them need no policies."""
_Key = tuple[str, str, str, str]


class ProductionClusters:
    """The production clusters of a repository, and the policies that each of them gets."""

    def __init__(self) -> None:
        self._names: dict[str, set[str]] = {}
        """What distinguishes the clusters, such as their common folder -> names of the clusters."""
        self._with_policies: set[tuple[str, str]] = set()
        self._getting: dict[_Key, set[tuple[str, str]] | None] = {}
        """Policy -> clusters that get it, None if all do."""

    def add(self, objects: Collection[Object], ways: Iterable[Way]) -> None:
        """Record which clusters get the objects of a file."""
        production = [way for way in ways if not way.other_environment]
        clusters = {cluster for way in production for cluster in way.clusters}
        if any(obj.kind in _RUNNING for obj in objects):
            for group, name in clusters:
                self._names.setdefault(group, set()).add(name)
        for key in {_key(obj) for obj in objects if is_policy(obj)} if production else ():
            getting = self._getting.setdefault(key, set())
            if getting is None or not all(way.clusters for way in production):
                self._getting[key] = None
            else:
                getting.update(clusters)
                self._with_policies |= clusters

    def mark_missing(self, manifests: Manifests) -> None:
        """Mark the policies that a production cluster does not get. Equal copies of one policy for several clusters
        count once."""
        first: dict[_Key, Object] = {}
        objects = []
        suspensions = {
            _key(obj): obj.suspension for obj in manifests.objects if obj.suspension and not obj.other_environment
        }
        for obj in manifests.objects:
            key = _key(obj)
            getting = self._getting.get(key) if is_policy(obj) else None
            if getting:
                if key in first and _is_equal(first[key], obj):
                    continue
                first.setdefault(key, obj)
                obj = self._with_missing_cluster(obj.suspend(suspensions.get(key, "")), getting)  # noqa: PLW2901
            objects.append(obj)
        manifests.objects[:] = objects

    def _with_missing_cluster(self, obj: Object, getting: set[tuple[str, str]]) -> Object:
        missing = sorted(
            (group, name) for group, _ in getting for name in self._names.get(group, ()) if (group, name) not in getting
        )
        if not missing:
            return obj
        unprotected = [cluster for cluster in missing if cluster not in self._with_policies]
        name = (unprotected or missing)[0][1]
        reason = f"production cluster `{name}` does not get {obj.kind} `{obj.name}`"
        return replace(obj, unlisted=reason, missing_in=name if unprotected else "")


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
