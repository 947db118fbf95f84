"""Find objects that change the number of Pods of a rollout: autoscalers, and the Deployment whose template it uses."""

from collections.abc import Iterable
from functools import cached_property

from auditor.analysis.rollouts import SCALERS, Item, find_node, is_relevant
from auditor.model.record import group_by


class ScalingIndex:
    """The autoscalers and workloads of a source."""

    def __init__(self, items: Iterable[Item], provider: str = "") -> None:
        self._provider = provider
        self._items = [item for item in items if is_relevant(item.group, item.kind)]
        self._by_namespace = group_by(self._items, lambda item: item.namespace)

    def min_replicas(self, item: Item) -> int | None:
        """Return the minimum number of Pods that an autoscaler allows. Return None without an autoscaler."""
        for scaler in self._by_namespace.get(item.namespace, ()):
            key = SCALERS.get((scaler.group, scaler.kind))
            if key is None:
                continue
            if (
                scaler.node.text_at("spec", "scaleTargetRef", "kind") == item.kind
                and scaler.node.text_at("spec", "scaleTargetRef", "name") == item.name
            ):
                minimum = scaler.node.text_at("spec", key)
                return max(int(minimum), 1) if minimum.isascii() and minimum.isdigit() and len(minimum) < 9 else 1
        return None

    def keeps_deployment(self, item: Item) -> bool:
        """Return whether an Argo Rollout uses the template of a Deployment that keeps its own Pods."""
        reference = find_node(item.node, "spec", "workloadRef")
        return (
            reference is not None
            and reference.text_at("scaleDown") in {"", "never"}
            and reference.text_at("kind") == "Deployment"
        )

    def find_deployment(self, item: Item) -> Item | None:
        """Return the Deployment whose template a Rollout uses."""
        name = item.node.text_at("spec", "workloadRef", "name")
        neighbors = self._by_namespace.get(item.namespace, ())
        return next((each for each in neighbors if each.kind == "Deployment" and each.name == name), None)

    def has_idle_deployment(self, item: Item) -> bool:
        """Return whether the Deployment whose template a Rollout uses has `replicas: 0`."""
        target = self.find_deployment(item)
        return target is not None and target.node.text_at("spec", "replicas") == "0"

    @cached_property
    def flagger_provider(self) -> str:
        """Return the mesh provider of Flagger, based on its Deployment or chart, or ""."""
        for workload in self._items:
            for container in (workload.node.get("spec", "template", "spec", "containers") or workload.node).children():
                if "flagger" not in container.text_at("image"):
                    continue
                for key in ("args", "command"):
                    for word in (container.get(key) or workload.node).children():
                        name, equals, value = word.text.lstrip("-").partition("=")
                        if word.kind == "scalar" and name == "mesh-provider" and equals:
                            return value
        return self._provider
