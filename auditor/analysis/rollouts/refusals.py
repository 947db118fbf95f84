"""Rules for which the API server or a controller rejects Rollouts and Canaries. A rejected object performs no steps."""

import re
from collections.abc import Callable, Iterator

from auditor.analysis.rollouts import find_node
from auditor.analysis.rollouts.values import mappings
from auditor.readers.text.validation_rules import ValidationRule
from auditor.readers.text.yaml import Node, text_of

_CANARY = "strategy.canary"
_ROUTING, _STEP = f"{_CANARY}.trafficRouting", f"{_CANARY}.steps[]"
_ZERO = frozenset({"0", "0%"})
_INTERVAL = re.compile(r"[0-9]+[ms]")
_MATCHES = ("exact", "regex", "prefix")


def _require(field: str, names: str) -> Iterator[ValidationRule[Node]]:
    """Yield a rule for each required key."""
    for name in names.split():
        yield ValidationRule(
            field, f"`{field.replace('[]', '[{n}]', 1).replace('[]', '')}` has no `{name}`.", _is_missing(name)
        )


def _is_missing(name: str) -> Callable[[Node, Node], bool]:
    return lambda node, _: node.entries is not None and find_node(node, name) is None


def _is_true(node: Node) -> bool:
    return node.text.lower() == "true"


def _read_integer(node: Node, name: str, default: int) -> int:
    """Return an integer. Other values are reported elsewhere and count as missing."""
    child = find_node(node, name)
    value = child.plain() if child is not None and child.tag == "int" else None
    return value if isinstance(value, int) else default


def _has_router(spec: Node, *routers: str) -> bool:
    """Return whether one of these routers is configured. An empty `plugins` does not count."""
    sections = [(name, find_node(spec, "strategy", "canary", "trafficRouting", name)) for name in routers]
    return any(node is not None and (name != "plugins" or bool(node.entries)) for name, node in sections)


def _has_no_routing(_: Node, spec: Node) -> bool:
    return find_node(spec, "strategy", "canary", "trafficRouting") is None


def _misses_service(service: str) -> Callable[[Node, Node], bool]:
    """Return a check whether the router requires this service, but the Rollout does not name it. With `pingPong`, ALB
    and Istio use other services; with a `destinationRule`, Istio selects Pods by labels."""

    def is_missing(routing: Node, spec: Node) -> bool:
        has_ping_pong = find_node(spec, "strategy", "canary", "pingPong") is not None
        by_labels = find_node(routing, "istio", "destinationRule") is not None
        routers = ["nginx", "smi", "ambassador", "appMesh", "traefik", "apisix"]
        if not has_ping_pong:
            routers += ["alb"] if by_labels else ["alb", "istio"]
        return _has_router(spec, *routers) and not spec.text_at("strategy", "canary", service)

    return is_missing


def _are_equal(first: str, second: str, node: Node) -> bool:
    return node.text_at(first) != "" and node.text_at(first) == node.text_at(second)


def _has_invalid_affinity(node: Node, _: Node) -> bool:
    """Return whether there is not exactly one strategy, or a weight that is not between 1 and 100."""
    preferred, required = (
        find_node(node, f"{name}DuringSchedulingIgnoredDuringExecution") for name in ("preferred", "required")
    )
    return (preferred is None) is (required is None) or (
        preferred is not None and not 1 <= _read_integer(preferred, "weight", 0) <= 100
    )


def _is_invalid_match(value: Node | None, spec: Node) -> bool:
    """Return whether there is not exactly one way to compare. ALB only supports exact matches."""
    methods = [name for name in _MATCHES if text_of(value, name)]
    return methods != ["exact"] if _has_router(spec, "alb") else len(methods) != 1


def _is_unmanaged_route(route: Node, spec: Node) -> bool:
    routing = find_node(spec, "strategy", "canary", "trafficRouting")
    return routing is not None and route.text_at("name") not in {
        managed.text_at("name") for managed in mappings(routing, "managedRoutes")
    }


def _has_both_or_none(first: str, second: str) -> Callable[[Node, Node], bool]:
    """Return a check whether both keys are set, or none."""
    return lambda node, _: bool(node.text_at(first)) is (find_node(node, second) is not None)


def _has_other_router(*routers: str) -> Callable[[Node, Node], bool]:
    """Return a check whether none of these routers is configured."""
    return lambda _, spec: not _has_router(spec, *routers)


_AFFINITY = "`antiAffinity` requires exactly one strategy, and the preferred one requires a weight from 1 to 100."
_VALUE = "The header match of step {n} must have exactly one of exact, regex and prefix (only exact with ALB)."

ROLLOUT_RULES: tuple[ValidationRule[Node], ...] = (
    # upstream: argoproj/argo-rollouts manifests/crds/rollout-crd.yaml, up to 1.10
    *_require("strategy.blueGreen", "activeService"),
    *_require(f"{_CANARY}.pingPong", "pingService pongService"),
    *_require(f"{_CANARY}.replicaProgressThreshold", "type value"),
    *_require(f"{_ROUTING}.alb", "servicePort"),
    *_require(f"{_ROUTING}.ambassador", "mappings"),
    *_require(f"{_ROUTING}.traefik", "weightedTraefikServiceName"),
    *_require(f"{_ROUTING}.istio.virtualService", "name"),
    *_require(f"{_ROUTING}.istio.destinationRule", "name canarySubsetName stableSubsetName"),
    *_require(f"{_ROUTING}.managedRoutes[]", "name"),
    *_require(f"{_STEP}.plugin", "name"),
    *_require(f"{_STEP}.setMirrorRoute", "name"),
    *_require(f"{_STEP}.experiment", "templates"),
    *_require(f"{_STEP}.experiment.templates[]", "name specRef"),
    *_require(f"{_STEP}.experiment.analyses[]", "name templateName"),
    # upstream: argoproj/argo-rollouts pkg/apis/rollouts/validation/validation.go, up to 1.10
    ValidationRule(
        "minReadySeconds",
        "`minReadySeconds` must be less than `progressDeadlineSeconds`.",
        lambda _, spec: (
            _read_integer(spec, "minReadySeconds", 0) >= _read_integer(spec, "progressDeadlineSeconds", 600)
        ),
        since=(0, 9),
    ),
    ValidationRule(
        "strategy.blueGreen",
        "`activeService` and `previewService` are the same.",
        lambda node, _: _are_equal("activeService", "previewService", node),
        since=(0, 9),
    ),
    ValidationRule(
        "strategy.blueGreen",
        "`scaleDownDelayRevisionLimit` is greater than `revisionHistoryLimit`.",
        lambda node, spec: (
            _read_integer(node, "scaleDownDelayRevisionLimit", 0) > _read_integer(spec, "revisionHistoryLimit", 10)
        ),
        since=(0, 9),
    ),
    ValidationRule("strategy.blueGreen.antiAffinity", _AFFINITY, _has_invalid_affinity, since=(0, 9)),
    ValidationRule(f"{_CANARY}.antiAffinity", _AFFINITY, _has_invalid_affinity, since=(0, 9)),
    ValidationRule(
        _CANARY,
        "`canaryService` and `stableService` are the same.",
        lambda node, _: _are_equal("canaryService", "stableService", node),
        since=(0, 9),
    ),
    ValidationRule(
        _CANARY,
        "`maxSurge` and `maxUnavailable` are both 0.",
        lambda node, _: node.text_at("maxSurge") in _ZERO and node.text_at("maxUnavailable") in _ZERO,
        since=(0, 9),
    ),
    ValidationRule(
        _ROUTING, "`trafficRouting` requires `canaryService`.", _misses_service("canaryService"), since=(1, 0)
    ),
    ValidationRule(
        _ROUTING, "`trafficRouting` requires `stableService`.", _misses_service("stableService"), since=(1, 0)
    ),
    ValidationRule(
        f"{_CANARY}.scaleDownDelaySeconds",
        "`scaleDownDelaySeconds` requires `trafficRouting`.",
        _has_no_routing,
        since=(1, 1),
    ),
    ValidationRule(
        f"{_CANARY}.dynamicStableScale",
        "`dynamicStableScale` requires `trafficRouting`.",
        lambda node, spec: _is_true(node) and _has_no_routing(node, spec),
        since=(1, 1),
    ),
    ValidationRule(
        f"{_CANARY}.dynamicStableScale",
        "`dynamicStableScale` cannot be combined with `scaleDownDelaySeconds`.",
        lambda node, spec: (
            _is_true(node) and find_node(spec, "strategy", "canary", "scaleDownDelaySeconds") is not None
        ),
        since=(1, 1),
    ),
    ValidationRule(
        f"{_CANARY}.pingPong",
        "`pingService` and `pongService` are the same.",
        lambda node, _: _are_equal("pingService", "pongService", node),
        since=(1, 2),
    ),
    ValidationRule(
        f"{_CANARY}.pingPong",
        "`pingPong` with alb requires a `rootService`.",
        lambda _, spec: (
            _has_router(spec, "alb") and not spec.text_at("strategy", "canary", "trafficRouting", "alb", "rootService")
        ),
        since=(1, 2),
    ),
    ValidationRule(
        f"{_STEP}.setCanaryScale",
        "`setCanaryScale` in step {n} requires `trafficRouting`.",
        _has_no_routing,
        since=(1, 3),
    ),
    ValidationRule(
        f"{_STEP}.setHeaderRoute",
        "The route of step {n} is not listed in `managedRoutes`.",
        _is_unmanaged_route,
        since=(1, 3),
    ),
    ValidationRule(
        f"{_STEP}.setMirrorRoute",
        "The route of step {n} is not listed in `managedRoutes`.",
        _is_unmanaged_route,
        since=(1, 3),
    ),
    ValidationRule(
        f"{_STEP}.setHeaderRoute.match[]",
        _VALUE,
        lambda node, spec: _is_invalid_match(find_node(node, "headerValue"), spec),
        since=(1, 4),
    ),
    ValidationRule(
        f"{_ROUTING}.maxTrafficWeight",
        "`maxTrafficWeight` is supported only with nginx and plugins.",
        _has_other_router("nginx", "plugins"),
        since=(1, 7),
    ),
    ValidationRule(
        f"{_STEP}.setHeaderRoute",
        "`setHeaderRoute` in step {n} requires `trafficRouting` with istio, alb, apisix or plugins.",
        _has_other_router("istio", "alb", "apisix", "plugins"),
        since=(1, 7),
    ),
    ValidationRule(
        f"{_STEP}.experiment.templates[].weight",
        "The experiment weights in step {n} require `trafficRouting` with istio, alb, smi or plugins.",
        _has_other_router("istio", "alb", "smi", "plugins"),
        since=(1, 8),
    ),
    ValidationRule(
        f"{_CANARY}.pingPong",
        "`pingPong` requires `trafficRouting` with alb, istio or plugins.",
        lambda node, spec: not _has_no_routing(node, spec) and not _has_router(spec, "alb", "istio", "plugins"),
        since=(1, 10),
    ),
    ValidationRule(
        f"{_STEP}.setMirrorRoute",
        "`setMirrorRoute` in step {n} requires `trafficRouting` with istio or plugins.",
        _has_other_router("istio", "plugins"),
        since=(1, 10),
    ),
    # upstream: argoproj/argo-rollouts pkg/apis/rollouts/validation/validation_references.go, up to 1.10
    ValidationRule(
        f"{_ROUTING}.nginx",
        "`nginx` requires either `stableIngress` or `stableIngresses`.",
        _has_both_or_none("stableIngress", "stableIngresses"),
    ),
    ValidationRule(
        f"{_ROUTING}.alb", "`alb` requires either `ingress` or `ingresses`.", _has_both_or_none("ingress", "ingresses")
    ),
    ValidationRule(
        f"{_ROUTING}.istio",
        "`istio` requires either `virtualService` or `virtualServices`.",
        lambda node, _: (find_node(node, "virtualService") is None) is (find_node(node, "virtualServices") is None),
    ),
)

CANARY_RULES: tuple[ValidationRule[Node], ...] = (
    # upstream: fluxcd/flagger artifacts/flagger/crd.yaml, since 1.0
    *_require("targetRef", "apiVersion kind name"),
    *_require("service", "port"),
    ValidationRule("canaryAnalysis", "`canaryAnalysis` is ignored. Use `analysis` instead.", lambda _, __: True),
    *_require("analysis", "interval threshold"),
    *_require("analysis.metrics[]", "name"),
    *_require("analysis.metrics[].templateRef", "name"),
    *_require("analysis.webhooks[]", "name url"),
    ValidationRule(
        "targetRef.kind",
        "`targetRef.kind` must be Deployment, DaemonSet or Service.",
        lambda node, _: node.text not in {"Deployment", "DaemonSet", "Service"},
    ),
    *(
        ValidationRule[Node](
            field,
            "`{it}` is not an interval in minutes or seconds.",
            lambda node, _: _INTERVAL.match(node.text) is None,
        )
        for field in ("analysis.interval", "analysis.metrics[].interval", "analysis.webhooks[].timeout")
    ),
    ValidationRule(
        "analysis",
        "`analysis` must have exactly one of stepWeight, stepWeights and iterations.",
        lambda node, _: (
            sum(find_node(node, name) is not None for name in ("stepWeight", "stepWeights", "iterations")) != 1
        ),
        since=(1, 3),
    ),
)
