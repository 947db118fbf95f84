"""Build the facts of a Canary (Flagger, `flagger.app/v1beta1`) and its analysis."""

import math

from msgspec import UNSET, UnsetType

from auditor.analysis.rollouts import Item, find_node
from auditor.analysis.rollouts.measurements import (
    find_error_limit,
    find_namespaces,
    find_other_environments,
    search_error_limit,
)
from auditor.analysis.rollouts.metrics import add_query_hash, find_placeholder
from auditor.analysis.rollouts.queries import result_range
from auditor.analysis.rollouts.query_shapes import find_unlisted_query
from auditor.analysis.rollouts.refusals import CANARY_RULES
from auditor.analysis.rollouts.scaling import ScalingIndex
from auditor.analysis.rollouts.templates import METRIC_TEMPLATE, Templates
from auditor.analysis.rollouts.values import Defects, find_version_errors, mappings
from auditor.model.facts.rollouts import Analysis, Metric, Rollout, Step
from auditor.readers.text.yaml import Node, text_of

DEFAULT_PROVIDER = "istio"
"""The default of Flagger's controller."""
SUCCESS_RATE = "request-success-rate"
BUILT_IN_METRICS = {SUCCESS_RATE: (0.0, 100.0), "request-duration": (0.0, math.inf)}
"""Built-in metrics -> range of their values."""
MAX_STEPS = 100


def build_canary(item: Item, templates: Templates, scaling: ScalingIndex) -> tuple[Rollout, dict[str, Analysis]]:
    """Return the fact of a Canary, and that of its analysis by ID."""
    defects = Defects(item, find_version_errors(item))
    spec = item.node.get("spec")
    defects.check_rules(CANARY_RULES, spec)
    analysis = find_node(spec, "analysis")
    for key, message in (
        ("skipAnalysis", "The Canary skips its analysis, so every change is promoted at once."),
        ("suspend", "The Canary is suspended, so changes are not analyzed."),
    ):
        node = find_node(spec, key)
        if node is not None and node.text.lower() == "true":
            defects.add(message, node)
    if analysis is None:
        defects.add("The Canary has no `analysis`, so the API server rejects it.", spec or item.node)
    provider = text_of(spec, "provider") or scaling.flagger_provider or DEFAULT_PROVIDER
    steps, strategy = _build_steps(analysis, provider, defects)
    weights = [step.weight for step in steps if step.kind == "setWeight" and step.weight > 0]
    target = find_node(spec, "targetRef")
    if target is None:
        defects.add("The Canary has no `targetRef`.", spec or item.node)
    analyses = {item.part_id("analysis"): _build_analysis(item, analysis, templates)} if analysis is not None else {}
    fact = Rollout(
        at=item.at(analysis or spec or item.node),
        engine="flagger",
        namespace=item.namespace,
        name=item.name,
        chart=item.chart,
        target=f"{text_of(target, 'kind') or 'Deployment'}/{text_of(target, 'name')}",
        strategy=strategy,  # type: ignore[arg-type]
        steps=steps,
        first_weight=weights[0] if weights else 100,
        replicas=0,
        routed=strategy == "canary",
        exposure=weights[0] if weights else 100,
        defects=defects.remarks,
        analyses=list(analyses),
        canary_service=f"{text_of(spec, 'service', 'name') or text_of(target, 'name')}-canary" if weights else UNSET,
    )
    return fact, analyses


def _build_steps(analysis: Node | None, provider: str, defects: Defects) -> tuple[list[Step], str]:
    if analysis is None:
        return [], "none"
    iterations = defects.read_integer(find_node(analysis, "iterations"), "`iterations`")
    weights, node = _read_weights(analysis, defects)
    if iterations > 0:
        return [], "a/b" if mappings(analysis, "match") else "blue-green"
    if provider.startswith("kubernetes"):
        return [], "blue-green"
    if not weights:
        defects.add("No step has a weight, so the Canary never advances.", analysis)
        return [], "canary"
    at = defects.item.at(node or analysis)
    steps = []
    for weight in weights:
        steps.append(Step(kind="setWeight", weight=weight, at=at))
        steps.append(Step(kind="analysis", weight=weight, holds=True, at=at))
    return steps, "canary"


def _read_weights(analysis: Node, defects: Defects) -> tuple[list[int], Node | None]:
    weight_list, single_step = find_node(analysis, "stepWeights"), find_node(analysis, "stepWeight")
    if weight_list is not None and weight_list.items is not None:
        return [
            min(max(defects.read_integer(node, "a step weight"), 0), 100)
            for node in list(weight_list.children())[:MAX_STEPS]
        ], weight_list
    step = defects.read_integer(single_step, "`stepWeight`")
    max_weight = defects.read_integer(find_node(analysis, "maxWeight"), "`maxWeight`", 100)
    if step <= 0:
        return [], single_step
    max_weight = min(max_weight, 100) if max_weight > 0 else 100
    return [min(weight, 100) for weight in range(step, max(max_weight, step) + 1, step)][:MAX_STEPS], single_step


def _build_analysis(item: Item, node: Node, templates: Templates) -> Analysis:
    defects = Defects(item)
    missing, metrics = [], []
    for metric in mappings(node, "metrics"):
        # upstream: fluxcd/flagger pkg/controller/scheduler_metrics.go, since 1.36
        if metric.text_at("name") not in BUILT_IN_METRICS and not _has_query(metric):
            problem = (
                f"Metric `{metric.text_at('name') or '(unnamed)'}` is not built in and has no `templateRef` or `query`."
            )
            defects.add(f"{problem} Flagger ignores it, and from 1.36 on, it rolls back every change.", metric)
        reference, template = find_node(metric, "templateRef"), None
        if reference is not None:
            name, namespace = reference.text_at("name"), reference.text_at("namespace") or item.namespace
            template = templates.find(METRIC_TEMPLATE, name, namespace)
            if template is None:
                missing.append(f"{METRIC_TEMPLATE}/{name}")
            else:
                defects.remarks += find_version_errors(template)
        metrics.append(_build_metric(metric, item, template.node.get("spec") if template is not None else metric))
    hooks = [
        _build_webhook(metric, item)
        for metric in mappings(node, "webhooks")
        if metric.text_at("type") in {"", "rollout"}
    ]
    # Hooks that only generate load cannot fail. They are listed only without other metrics.
    metrics += [hook for hook in hooks if not hook.harmless]
    return Analysis(
        at=item.at(node),
        rollout=item.id,
        part="analysis",
        missing=missing,
        metrics=metrics or hooks,
        dry_run=[],
        waits=False,
        harmless=[],
        defects=defects.remarks,
    )


def _build_metric(node: Node, item: Item, settings: Node | None) -> Metric:
    name = node.text_at("name") or "(unnamed)"
    source = (
        "template" if find_node(node, "templateRef") is not None else "query" if node.text_at("query") else "built-in"
    )
    query = settings.text_at("query") if settings is not None else ""
    provider = text_of(settings, "provider", "type") or "prometheus"
    unlisted = find_unlisted_query(provider, [query]) if query else UNSET
    metric = Metric(
        name=name,
        provider=provider if unlisted == "provider" else source,
        unlisted=unlisted,
        harmless=_why_never_fails(node, name, query),
        placeholder=find_placeholder(settings, {}),
        namespaces=find_namespaces(query),
        other_environments=find_other_environments(query),
        error_limit=_find_error_limit(node, name, query),
        at=item.at(node),
    )
    return add_query_hash(metric, settings, {})


def _find_error_limit(node: Node, name: str, query: str) -> int | UnsetType:
    minimum, maximum = _read_limits(node, name)
    low, high = _parse_number(minimum or "-inf"), _parse_number(maximum or "inf")
    if low is None or high is None:
        return UNSET
    if name == SUCCESS_RATE and not _has_query(node):
        return search_error_limit(lambda rate: low <= 100 * (1 - rate) <= high)
    return find_error_limit(query, lambda value: low <= value <= high)


def _read_limits(node: Node, name: str) -> tuple[str, str]:
    """Return the minimum and the maximum of a metric. Without `thresholdRange`, `threshold` applies (default 0): a
    minimum for the success rate, a maximum for other metrics."""
    if (limits := find_node(node, "thresholdRange")) is not None:
        return text_of(limits, "min"), text_of(limits, "max")
    return (node.text_at("threshold"), "") if name == SUCCESS_RATE else ("", node.text_at("threshold") or "0")


def _why_never_fails(node: Node, name: str, query: str) -> list[str]:
    # upstream: fluxcd/flagger pkg/controller/scheduler_metrics.go, since 1.0
    limits, is_built_in = find_node(node, "thresholdRange"), not _has_query(node) and name in BUILT_IN_METRICS
    lowest_value, highest_value = BUILT_IN_METRICS[name] if is_built_in else result_range(query)
    minimum, maximum = _read_limits(node, name)
    if limits is not None and not minimum and not maximum:
        return ["its `thresholdRange` has neither min nor max"]
    if (is_built_in or query) and _is_at_most(minimum, lowest_value) and not _is_below(maximum, highest_value):
        return ["its value is always within the limits"]
    return []


def _has_query(node: Node) -> bool:
    """Return whether the metric has a query of its own."""
    return find_node(node, "templateRef") is not None or bool(node.text_at("query"))


def _is_at_most(number: str, limit: float) -> bool:
    return not number or (_parse_number(number) is not None and (_parse_number(number) or 0) <= limit)


def _is_below(number: str, limit: float) -> bool:
    value = _parse_number(number)
    return value is not None and value < limit


def _parse_number(number: str) -> float | None:
    try:
        return float(number) if len(number) < 40 else None
    except ValueError:
        return None


def _build_webhook(node: Node, item: Item) -> Metric:
    """Build the metric of a webhook that is called during the rollout. The load tester runs a plain `cmd` in the
    background, so its result is ignored."""
    runs_in_background = bool(node.text_at("metadata", "cmd")) and node.text_at("metadata", "type") in {"", "cmd"}
    harmless = (
        ["the load tester runs the command in the background and ignores its result"] if runs_in_background else []
    )
    metric = Metric(
        name=node.text_at("name") or "(unnamed)",
        provider="webhook",
        harmless=harmless,
        unlisted="provider",
        at=item.at(node),
    )
    return add_query_hash(metric, node, {})
