"""Find analysis templates, and resolve templates that refer to others."""

import re
from collections.abc import Iterable

from msgspec import Struct

from auditor.analysis.rollouts import Item, find_node, is_template_kind
from auditor.analysis.rollouts.metrics import (
    Arguments,
    build_metric,
    earliest_failure,
    earliest_success,
    read_seconds,
)
from auditor.analysis.rollouts.values import Defects, find_version_errors, mappings
from auditor.model.facts.rollouts import Metric
from auditor.model.record import Remark, group_by
from auditor.readers.text.yaml import Node

TEMPLATE, CLUSTER_TEMPLATE, METRIC_TEMPLATE = "AnalysisTemplate", "ClusterAnalysisTemplate", "MetricTemplate"
MAX_TEMPLATES = 200
MAX_METRICS = 500


class Templates:
    """All templates of a source."""

    def __init__(self, items: Iterable[Item]) -> None:
        self._named = group_by(filter(is_template, items), lambda item: (item.kind, item.name))

    def find(self, kind: str, name: str, namespace: str) -> Item | None:
        """Return the template with this name. Namespaces are compared if both are known."""
        for item in self._named.get((kind, name), ()):
            if kind == CLUSTER_TEMPLATE or item.namespace == namespace or not item.namespace or not namespace:
                return item
        return None


def is_template(item: Item) -> bool:
    return is_template_kind(item.group, item.kind)


class ResolvedTemplates(Struct):
    """The metrics of several templates together."""

    metrics: list[Metric] = []
    missing: list[str] = []
    """Templates that do not exist."""
    durations: list[float | None] = []
    """The seconds during which each metric is measured; None if it has no end."""
    earliest_success: float = 0
    """The seconds after which all metrics, except dry runs, can have succeeded."""
    earliest_failures: list[float] = []
    """The seconds after which each metric can fail at the earliest."""
    delays: list[float] = []
    """The seconds before the first measurement of each metric."""


def template_references(node: Node | None) -> list[tuple[str, str]]:
    """Return the kind and name of each template that an analysis or template refers to."""
    return [read_reference(reference) for reference in mappings(node, "templates")]


def read_reference(node: Node) -> tuple[str, str]:
    is_cluster = node.text_at("clusterScope").lower() == "true"
    return CLUSTER_TEMPLATE if is_cluster else TEMPLATE, node.text_at("templateName")


def read_arguments(node: Node | None) -> dict[str, str | None]:
    """Return the arguments that an analysis sets."""
    return {argument.text_at("name"): _read_value(argument) for argument in mappings(node, "args")}


def _read_value(node: Node) -> str | None:
    if node.text_at("valueFrom", "podTemplateHashValue") == "Stable":
        return "stable"  # it stands for the hash, so that a query shows which Pods it selects
    value = find_node(node, "value")
    return value.text if value is not None and value.kind == "scalar" else None


def dry_run_patterns(node: Node | None) -> list[str]:
    """Return the patterns of metrics that are ignored (`dryRun`). As in Go's regexp.MatchString, they can match a part
    of the name; `*` matches all."""
    return [name for entry in mappings(node, "dryRun") if (name := entry.text_at("metricName"))]


def _matches_dry_run(expression: str, name: str) -> bool:
    """Return whether a `dryRun` pattern matches the metric's name. Patterns with groups match only literally, to avoid
    slow regular expressions."""
    if expression in {"*", name}:
        return True
    if (
        len(expression) > 200
        or len(name) > 253
        or sum(expression.count(character) for character in "*+?{") > 3
        or "(" in expression
    ):
        return False
    try:
        return re.search(expression, name) is not None
    except re.error:
        return False


def resolve_templates(
    names: Iterable[tuple[str, str]],
    namespace: str,
    templates: Templates,
    arguments: Arguments,
    dry_run: list[str],
    defects: Defects,
) -> ResolvedTemplates:
    """Return everything that these templates contain. Each template is added once, so that cycles have no effect."""
    result, seen, pending = ResolvedTemplates(), set[tuple[str, str]](), list(names)
    items: list[Item] = []
    while pending and len(seen) < MAX_TEMPLATES:
        kind, name = pending.pop(0)
        if (kind, name) in seen:
            continue
        seen.add((kind, name))
        item = templates.find(kind, name, namespace)
        if item is None:
            result.missing.append(f"{kind}/{name}")
            continue
        items.append(item)
        pending += template_references(item.node.get("spec"))
    arguments = {**_merge_defaults(items, defects), **arguments}
    for item in items:
        spec = item.node.get("spec")
        _add_template(item, spec, arguments, [*dry_run, *dry_run_patterns(spec)], result, defects)
    return result


# upstream: argoproj/argo-rollouts utils/analysis/helpers.go, up to 1.9
def _merge_defaults(items: list[Item], defects: Defects) -> dict[str, str]:
    """Return the values that the templates of one analysis give their arguments. Two values for one argument are a
    defect, even if the Rollout sets the argument."""
    first: dict[str, tuple[str, Item]] = {}
    for item in items:
        for argument in mappings(item.node.get("spec"), "args"):
            name, value = argument.text_at("name"), _read_value(argument)
            if value is not None and first.setdefault(name, (value, item))[0] != value:
                message = (
                    f"Templates `{first[name][1].name}` and `{item.name}` give the argument `{name}` different "
                    "values, so the rollout is rejected. Rename the argument in one of them."
                )
                defects.remarks.append(Remark(message=message, at=item.at(argument)))
    return {name: value for name, (value, _) in first.items()}


def _add_template(
    item: Item, spec: Node | None, arguments: Arguments, dry_run: list[str], result: ResolvedTemplates, defects: Defects
) -> None:
    all_arguments = {**read_arguments(spec), **arguments}
    declared = {argument.text_at("name"): argument for argument in mappings(spec, "args")}
    unset = {
        name
        for name, argument in declared.items()
        if name not in arguments and find_node(argument, "value") is None and find_node(argument, "valueFrom") is None
    }
    template_defects = Defects(item, find_version_errors(item))
    for node in mappings(spec, "metrics")[: MAX_METRICS - len(result.metrics)]:
        name = node.text_at("name")
        is_dry_run = any(_matches_dry_run(pattern, name) for pattern in dry_run)
        built, duration = build_metric(node, all_arguments, template_defects, is_dry_run=is_dry_run)
        if any(other.name == built.name for other in result.metrics):
            template_defects.add(f"Two metrics have the name `{built.name}`.", node)
        result.metrics.append(built)
        result.durations.append(duration)
        if not built.dry_run:
            result.earliest_success = max(result.earliest_success, earliest_success(node, all_arguments))
        result.earliest_failures.append(earliest_failure(node, all_arguments))
        result.delays.append(read_seconds(node, "initialDelay", all_arguments))
    if item.id != defects.item.id:
        for name in sorted(unset):
            template_defects.add(
                f"Template `{item.name}` requires the argument `{name}`, which is not set.", declared[name]
            )
    defects.remarks += template_defects.remarks
