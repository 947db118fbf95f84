"""Read the steps of a canary in Argo Rollouts: their weights, pauses, and the traffic of the first one."""

from msgspec import Struct

from auditor.analysis.rollouts import find_node
from auditor.analysis.rollouts.exposure import canary_pods, percent_rounded_up
from auditor.analysis.rollouts.values import Defects, mappings, parse_duration, parse_pause
from auditor.model.facts.rollouts import Step
from auditor.readers.text.validation_rules import describe_value
from auditor.readers.text.yaml import Node
from auditor.words import clip

EXCLUSIVE_KINDS = ("setWeight", "pause", "analysis", "experiment")
"""Types of which a step can have only one. Other types can be combined with them."""
KINDS = (*EXCLUSIVE_KINDS, "setCanaryScale", "setHeaderRoute", "setMirrorRoute", "plugin")
ROUTERS = ("istio", "nginx", "alb", "smi", "ambassador", "appMesh", "traefik", "apisix", "plugins")
MAX_STEPS = 300


class CanarySteps(Struct, frozen=True):
    """The steps of a canary."""

    steps: list[Step]
    nodes: list[Node]
    """The nodes of the steps."""
    durations: list[float | None]
    """The seconds that each step takes; 0 if it does not wait, None if the duration is unknown."""
    max_weight: int
    first_weight: int
    """The first weight above 0, including that of an experiment; without one, `max_weight`."""


def read_steps(canary: Node, defects: Defects) -> CanarySteps:
    """Read the steps of a canary."""
    max_weight = defects.read_integer(
        find_node(canary, "trafficRouting", "maxTrafficWeight"), "`maxTrafficWeight`", 100
    )
    max_weight = max_weight if max_weight > 0 else 100
    steps_node = find_node(canary, "steps")
    if steps_node is not None and steps_node.items is None:
        defects.add("`steps` is not a list.", steps_node)
    nodes = list(steps_node.children() if steps_node is not None else ())[:MAX_STEPS]
    steps: list[Step] = []
    durations: list[float | None] = []
    weight, first_weight = 0, 0
    for number, node in enumerate(nodes):
        kinds = [key for key, value in node.pairs() if not value.is_null or key == "pause"]
        # upstream: argoproj/argo-rollouts pkg/apis/rollouts/validation/validation.go, since 0.9
        if not kinds or not set(kinds) <= set(KINDS) or len(set(kinds) & set(EXCLUSIVE_KINDS)) > 1:
            content = f"contains {clip(', '.join(kinds))}" if kinds else "is empty"
            defects.add(f"Step {number} {content}. It must have exactly one type.", node)
        kind = next((key for key in KINDS if key in kinds), "")
        if kind == "setWeight":
            weight = defects.read_integer(node.get("setWeight"), f"the weight of step {number}", weight)
            if not 0 <= weight <= max_weight:
                defects.add(f"The weight of step {number} is {weight}, which is not between 0 and {max_weight}.", node)
                weight = min(max(weight, 0), max_weight)
            first_weight = first_weight or weight
        if kind == "experiment" and is_routed(canary):
            first_weight = first_weight or min(_experiment_weight(node, weight), max_weight)
        duration = _step_duration(kind, node, number, defects)
        durations.append(duration)
        steps.append(
            Step(
                kind=kind or "unknown",
                weight=percent_rounded_up(weight, max_weight),
                holds=duration != 0,
                manual=kind == "pause" and duration is None,
                at=defects.item.at(node),
            )
        )
    return CanarySteps(steps, nodes, durations, max_weight, first_weight or max_weight)


def _step_duration(kind: str, node: Node, number: int, defects: Defects) -> float | None:
    """Return the seconds that a step waits. None: until an analysis, an experiment or a person ends it."""
    if kind == "analysis":
        return None if mappings(node, "analysis", "templates") else 0
    if kind == "experiment":
        # upstream: argoproj/argo-rollouts experiments/experiment.go, since 0.9
        return (
            0 if parse_duration(node.text_at("experiment", "duration")) == 0 else None
        )  # without a duration, it runs until a person or an analysis ends it
    if kind != "pause":
        return 0
    duration = find_node(node, "pause", "duration")
    if duration is None:
        return None
    value = parse_pause(duration)
    if value is None or value < 0:
        defects.add(f"The pause of step {number} has the invalid duration `{describe_value(duration)}`.", duration)
        return 0
    return value


def is_routed(canary: Node) -> bool:
    """Return whether a router distributes the traffic by weight."""
    return any(find_node(canary, "trafficRouting", key) is not None for key in ROUTERS)


def _experiment_weight(node: Node, weight: int) -> int:
    """Return the traffic share of the new version during an experiment, including the current weight. Return 0 without
    weights."""
    shares = [
        template.text_at("weight")
        for template in mappings(node, "experiment", "templates")
        if template.text_at("specRef") != "stable"
    ]
    total = sum(int(share) for share in shares if share.isascii() and share.isdigit() and len(share) < 4)
    return weight + total if total else 0


def first_exposure(canary_steps: CanarySteps, replicas: int, canary: Node, *, routed: bool) -> int:
    """Return the percentage of traffic that the first step receives, rounded up."""
    if routed:
        return percent_rounded_up(canary_steps.first_weight, canary_steps.max_weight)
    surge = canary.text_at("maxSurge") not in {"0", "0%"}
    return percent_rounded_up(
        *canary_pods(replicas, canary_steps.first_weight, max_weight=canary_steps.max_weight, surge=surge)
    )
