"""Evaluate progressive delivery with Argo Rollouts and Flagger, in manifests and rendered charts.

This module only recognizes objects. `evaluation` returns their facts.
"""

from __future__ import annotations

from auditor.analysis.rollouts.scaling import is_relevant
from auditor.analysis.rollouts.values import Item, find_node
from auditor.readers.text.yaml import Node, text_of

ARGO, FLAGGER = "argoproj.io", "flagger.app"
"""API groups."""
OBJECTS = frozenset({"Rollout", "AnalysisTemplate", "ClusterAnalysisTemplate", "Canary", "MetricTemplate"})


def is_rollout(group: str, kind: str) -> bool:
    """Return whether the object controls how a change reaches users: a Rollout or a Canary."""
    return (group, kind) in {(ARGO, "Rollout"), (FLAGGER, "Canary")}


def rollout_target(node: Node) -> tuple[str, str]:
    """Return kind and name of the workload that a Canary controls, or whose Pod template a Rollout uses."""
    reference = find_node(node, "spec", "targetRef") or find_node(node, "spec", "workloadRef")
    return text_of(reference, "kind") or ("Deployment" if reference is not None else ""), text_of(reference, "name")


def is_supported(group: str, kind: str) -> bool:
    """Return whether this package evaluates the object."""
    return is_rollout(group, kind) or (group in {ARGO, FLAGGER} and kind in OBJECTS) or is_relevant(group, kind)


__all__ = ["OBJECTS", "Item", "is_rollout", "is_supported", "rollout_target"]
