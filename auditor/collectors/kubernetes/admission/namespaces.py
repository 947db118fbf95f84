"""Production namespaces, as declared in the configuration.

A declared name counts whether a manifest contains it or not. A glob stands for the matching namespaces in the
manifests. If there are none, it stands for every name that it matches: a policy then covers it only if the policy
applies to the whole glob.
"""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import VALUES, Manifests, Object
from auditor.collectors.kubernetes import policy_kinds
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.used_namespaces import ARGO_CD, namespaces_in_document
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production
from auditor.model.facts.kubernetes import Namespace
from auditor.model.record import Fact

CLUSTER_WIDE = policy_kinds.CLUSTER_WIDE | {
    "Namespace",
    VALUES,
    "ClusterRole",
    "ClusterRoleBinding",
    "CustomResourceDefinition",
}
_ENGINE_GROUPS = {"admissionregistration.k8s.io", "apiextensions.k8s.io", "scheduling.k8s.io", "storage.k8s.io"}


def labels_of(obj: Object) -> dict[str, str]:
    """Return the labels of an object."""
    return {key: value.text for key, value in obj.node.pairs("metadata", "labels") if value.kind == "scalar"}


def namespaces(cluster: str, manifests: Manifests) -> Iterator[tuple[str, Fact]]:
    """Return one fact for each Namespace object."""
    for obj in _namespace_objects(manifests).values():
        identity = f"{cluster}/Namespace/{obj.name}"
        yield identity, Namespace(at=obj.at(obj.node.get("metadata", "name")), name=obj.name, labels=labels_of(obj))


def production_views(declared: list[str], manifests: Manifests) -> list[NamespaceView]:
    """Return the declared production namespaces without duplicates."""
    shown = _namespace_objects(manifests)
    existing = set(shown) | {
        o.namespace or "default"
        for o in manifests.objects
        if o.kind not in CLUSTER_WIDE and o.group not in _ENGINE_GROUPS
    }
    names: dict[str, bool] = {}
    for pattern in declared:
        if "*" not in pattern and "?" not in pattern:
            names[pattern] = False
            continue
        matching = sorted(name for name in existing if matches(pattern, name))
        names.update(dict.fromkeys(matching or [pattern], not matching))
    views = []
    for name, glob in names.items():
        obj = shown.get(name)
        views.append(
            NamespaceView(
                name,
                glob,
                labels_of(obj) if obj is not None else {},
                complete=obj is not None,
            )
        )
    return views


def is_production_assumed(context: CollectContext, manifests: Manifests) -> bool:
    """Return whether production namespaces are only assumed from their usual names: the configuration does not declare
    them, and no file uses these names."""
    production = context.scope.production
    if context.rule_paths.get("configuration") or production.namespaces != Production().namespaces:
        return False
    if "production.namespaces" in context.scope.places:
        return False
    return not any(
        name in production.namespaces
        for obj in manifests.objects
        for name in (*namespaces_in_document(obj.node), *([] if obj.is_a("argoproj.io", *ARGO_CD) else [obj.namespace]))
    )


def _namespace_objects(manifests: Manifests) -> dict[str, Object]:
    return {obj.name: obj for obj in manifests.objects if obj.is_a("", "Namespace") and obj.name}
