"""Evaluate progressive delivery with Argo Rollouts and Flagger, in manifests and rendered charts.

This module only recognizes objects. `evaluation` returns their facts.
"""

from collections.abc import Callable

from msgspec import Struct

from auditor.model.facts.kubernetes import RolledOut
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node, text_of

SCALERS = {("autoscaling", "HorizontalPodAutoscaler"): "minReplicas", ("keda.sh", "ScaledObject"): "minReplicaCount"}
WORKLOADS = frozenset({"Deployment", "StatefulSet", "DaemonSet"})
ARGO, FLAGGER = "argoproj.io", "flagger.app"
"""API groups."""
OBJECTS = frozenset({"Rollout", "AnalysisTemplate", "ClusterAnalysisTemplate", "Canary", "MetricTemplate"})


def is_rollout(group: str, kind: str) -> bool:
    """Return whether the object controls how a change reaches users: a Rollout or a Canary."""
    return (group, kind) in {(ARGO, "Rollout"), (FLAGGER, "Canary")}


def is_template_kind(group: str, kind: str) -> bool:
    """Return whether the object defines metrics that the analysis of a rollout can refer to."""
    return (group, kind) in {(ARGO, "AnalysisTemplate"), (ARGO, "ClusterAnalysisTemplate"), (FLAGGER, "MetricTemplate")}


def rollout_target(node: Node) -> tuple[str, str]:
    """Return kind and name of the workload that a Canary controls, or whose Pod template a Rollout uses."""
    reference = find_node(node, "spec", "targetRef") or find_node(node, "spec", "workloadRef")
    return text_of(reference, "kind") or ("Deployment" if reference is not None else ""), text_of(reference, "name")


def is_supported(group: str, kind: str) -> bool:
    """Return whether this package evaluates the object."""
    return is_rollout(group, kind) or (group in {ARGO, FLAGGER} and kind in OBJECTS) or is_relevant(group, kind)


class Item(Struct, frozen=True):
    """An object to evaluate."""

    group: str
    kind: str
    namespace: str
    """Empty if the chart uses the namespace of the release."""
    name: str
    node: Node
    at: Callable[[Node], At]
    id: str
    """The ID of its fact."""
    chart: str = ""
    """The ID of the chart that renders it, or ""."""

    def part_id(self, name: str) -> str:
        """Return the ID of a part of the object."""
        return f"{self.id}/{name}" if self.chart else join_id(self.id, name)


def find_node(node: Node | None, *path: str) -> Node | None:
    """Return the node at a path, or None if it is null."""
    result = node.get(*path) if node is not None else None
    return None if result is None or result.is_null else result


def is_relevant(group: str, kind: str) -> bool:
    """Return whether the object can change the number of Pods of a rollout."""
    return (group, kind) in SCALERS or (group == "apps" and kind in WORKLOADS)


def rollout_mode(kind: str, *, driven: bool) -> RolledOut:
    """Return how a change of a workload with a first-party image reaches its users. `driven`: whether a Rollout or
    Canary controls it."""
    if kind != "Deployment":
        return ""
    return "stepwise" if driven else "at_once"
