"""Describe how the Pods of a Deployment are scaled, so that a new Rollout can take them over."""

import re
from collections.abc import Callable, Iterable

from msgspec import UNSET

from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.rollouts import SCALERS, find_node
from auditor.model.facts.kubernetes import Autoscaler, PodSettings
from auditor.model.place import At
from auditor.readers.text.yaml import Node

type Locate = Callable[[Node], At]
_INTERNAL_PORT = re.compile(r"metrics|prom|health|probe|debug|pprof")
"""The names of ports on which a workload serves no users."""


class Autoscalers:
    """The autoscalers that target Deployments. `objects`: the API group, namespace, node and locator of each object."""

    def __init__(self, objects: Iterable[tuple[str, str, Node, Locate]]) -> None:
        self._by_target: dict[tuple[str, str], list[Autoscaler]] = {}
        for group, namespace, node, locate in objects:
            kind = node.text_at("kind")
            target = find_node(node, "spec", "scaleTargetRef") if (group, kind) in SCALERS else None
            if target is not None and target.text_at("kind") in {"", "Deployment"}:  # the default of KEDA
                autoscaler = Autoscaler(kind=kind, name=node.text_at("metadata", "name"), at=locate(target))
                self._by_target.setdefault((namespace, target.text_at("name")), []).append(autoscaler)

    def describe_pods(self, namespace: str, deployment: Node, locate: Locate) -> PodSettings:
        """Return the settings of a Deployment, with the autoscalers that target it."""
        replicas = find_node(deployment, "spec", "replicas")
        containers = (each.node for each in list_containers("Deployment", deployment) if each.role == "container")
        ports = (port for container in containers for port in container.children("ports"))
        return PodSettings(
            replicas="" if replicas is None else replicas.text,
            replicas_at=UNSET if replicas is None else locate(replicas),
            autoscalers=self._by_target.get((namespace, deployment.text_at("metadata", "name")), []),
            has_port=any(not _INTERNAL_PORT.search(port.text_at("name")) for port in ports),
        )
