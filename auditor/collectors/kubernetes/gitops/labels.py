"""Decide whether a label selector may select an Application of Argo CD."""

from collections.abc import Iterable, Mapping

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.admission.selectors import is_met, requirements
from auditor.readers.text.yaml import Node

_TRACKING = frozenset(
    {
        "app.kubernetes.io/instance",
        "app.kubernetes.io/managed-by",
        "argocd.argoproj.io/instance",
        "kustomize.toolkit.fluxcd.io/name",
        "kustomize.toolkit.fluxcd.io/namespace",
        "helm.toolkit.fluxcd.io/name",
        "helm.toolkit.fluxcd.io/namespace",
    }
)
"""Labels with which Argo CD, Flux and Helm mark the objects that they apply."""


def find_added_labels(objects: Iterable[Object]) -> frozenset[str]:
    """Return the keys of the labels that deliveries can set in the objects that they apply."""
    keys = set(_TRACKING)
    for obj in objects:
        spec = obj.node.get("spec", "template", "spec") if obj.kind == "ApplicationSet" else obj.node.get("spec")
        if spec is None:
            continue
        keys.update(key for key, _ in spec.pairs("commonMetadata", "labels"))
        for source in (spec.get("source") or spec, *spec.children("sources")):
            keys.update(key for key, _ in source.pairs("kustomize", "commonLabels"))
    return frozenset(keys)


def may_select(selector: Node, labels: Mapping[str, str] | None, added: frozenset[str]) -> bool:
    """Return False only if the known labels contradict a selector. `labels`: None if they are unknown. `added`: the
    keys whose values can differ in the cluster."""
    if labels is None or any(map(is_open, labels)):
        return True
    for key, operator, values in requirements(selector):
        value = labels.get(key)
        is_known = key not in added and not any(map(is_open, (key, operator, value or "", *values)))
        if is_known and not is_met(operator, value, values):
            return False
    return True
