"""The namespaces in manifests."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import VALUES, Manifests, Object
from auditor.collectors.kubernetes import policy_kinds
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


def labels_of(obj: Object) -> dict[str, str]:
    """Return the labels of an object."""
    return {key: value.text for key, value in obj.node.pairs("metadata", "labels") if value.kind == "scalar"}


def namespaces(cluster: str, manifests: Manifests) -> Iterator[tuple[str, Fact]]:
    """Return one fact for each Namespace object."""
    for obj in namespace_objects(manifests).values():
        identity = f"{cluster}/Namespace/{obj.name}"
        yield identity, Namespace(at=obj.at(obj.node.get("metadata", "name")), name=obj.name, labels=labels_of(obj))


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


def namespace_objects(manifests: Manifests) -> dict[str, Object]:
    """Return the Namespace objects by their names."""
    return {obj.name: obj for obj in manifests.objects if obj.is_a("", "Namespace") and obj.name}
