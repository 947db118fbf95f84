"""Determine the namespaces that the deployments of a service change."""

from collections.abc import Iterable, Iterator

from auditor.analysis.scope.declared import matches_any
from auditor.model.configuration import Scope
from auditor.model.facts.actions import HOSTS, Touch

NOT_EVALUATED = "permissions in the cluster"
TARGET_NOT_EVALUATED = "permissions on the deployment target"
_KUBERNETES_TOOLS = ("helm", "kubectl", "kustomize", "argocd", "flux", "skaffold", "kapp", "oc ", "k8s")
SOME_NAMESPACE, MAYBE_CLUSTER = "", "?"
"""Stand for a production namespace whose name is unknown, and for a target that may not be a cluster."""


def list_namespaces(changes: Iterable[Touch], scope: Scope) -> Iterator[str]:
    """Yield the namespaces that deployments change."""
    for touch in changes:
        if touch.namespace and matches_any(scope.production.namespaces, touch.namespace):
            yield touch.namespace
        elif touch.tool in HOSTS or touch.platform in {"containers", "source", "task"}:
            continue
        elif touch.verb == "deploy" and not touch.namespace:
            is_cluster = touch.cluster or touch.commits or any(tool in f"{touch.tool} " for tool in _KUBERNETES_TOOLS)
            yield SOME_NAMESPACE if is_cluster else MAYBE_CLUSTER
