"""The namespaces in manifests."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import VALUES, Manifests, Object
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes import policy_kinds
from auditor.collectors.kubernetes.used_namespaces import ARGO_CD, namespaces_in_document
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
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
    production, running = context.scope.production, context.scope.running
    if running and running.namespaces:
        return False
    if context.rule_paths.get("configuration") or production.namespaces != Production().namespaces:
        return False
    if "production.namespaces" in context.scope.places:
        return False
    return not any(name in production.namespaces for name in _list_used(manifests))


def _list_used(manifests: Manifests) -> Iterator[str]:
    for obj in manifests.objects:
        yield from namespaces_in_document(obj.node)
        yield from [] if obj.is_a("argoproj.io", *ARGO_CD) else [obj.namespace]


def list_evaluated(scope: Scope, manifests: Manifests) -> list[str]:
    """Return the names and globs of the production namespaces whose admission is evaluated for these objects.

    With a running cluster, a usual name such as `production` needs no policy if it does not exist. Each cluster answers
    only for its own namespaces, and manifests do not answer for a namespace that only a cluster shows.
    """
    names, running = scope.production.namespaces, scope.running
    if not running:
        return names
    is_declared = "production.namespaces" in scope.places
    if manifests.live is not None:
        existing = {*namespace_objects(manifests), *(obj.namespace for obj in manifests.objects)}
        is_listed = all(manifest_gap.unlisted_resource != ("", "Namespace") for manifest_gap in manifests.unread)
        found = [name for name in names if name in existing or any(matches_any([name], each) for each in existing)]
        return found if (found and is_listed) or (not is_declared and (is_listed or running.namespaces)) else names
    if is_declared:
        return names
    unused = {*running.added, *running.absent}.difference(_list_used(manifests))
    return [name for name in names if name not in unused] or running.namespaces or names


def namespace_objects(manifests: Manifests) -> dict[str, Object]:
    """Return the Namespace objects by their names."""
    return {obj.name: obj for obj in manifests.objects if obj.is_a("", "Namespace") and obj.name}
