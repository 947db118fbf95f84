"""Evaluate past analysis runs: an analysis without valid measurements did not check the release."""

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from auditor.analysis.rollouts import Item, find_node
from auditor.analysis.rollouts.past_runs import Run
from auditor.analysis.rollouts.templates import MAX_TEMPLATES, Templates, read_arguments, template_references
from auditor.analysis.rollouts.values import mappings
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node

MIN_RUNS = 3
"""Minimum number of runs for a result: a single one may have been ended manually."""
DEFAULT_HISTORY_LIMIT = 5
"""How many successful, and how many other runs the controller keeps by default."""
SUCCESSFUL = "Successful"
FINISHED = frozenset({SUCCESSFUL, "Failed", "Error", "Inconclusive"})
_PARTS = {
    "Background": ("background", ("canary", "analysis")),
    "PrePromotion": ("pre-promotion", ("blueGreen", "prePromotionAnalysis")),
    "PostPromotion": ("post-promotion", ("blueGreen", "postPromotionAnalysis")),
}
"""Label `rollout-type` of a run -> name of the analysis, and its path in the Rollout."""


def part_of(labels: Mapping[str, str]) -> str:
    """Return the analysis that a run belongs to, based on its labels, or ""."""
    kind = labels.get("rollout-type", "")
    return f"step {labels.get('step-index', '')}" if kind == "Step" else _PARTS.get(kind, ("",))[0]


def fingerprint(metrics: Iterable[Any]) -> str:
    """Return a hash that is equal for the metrics of templates and of their runs, to which the controller adds empty
    fields."""
    data = sorted(json.dumps(_remove_empty(metric), sort_keys=True) for metric in metrics)
    return hashlib.sha256("\n".join(data).encode()).hexdigest()


def _remove_empty(value: Any) -> Any:
    """Return the value without empty fields."""
    if isinstance(value, dict):
        return {key: cleaned for key, item in value.items() if (cleaned := _remove_empty(item))}
    return [_remove_empty(item) for item in value] if isinstance(value, list) else value


def find_undecided(item: Item, part: str, templates: Templates, runs: Iterable[Run]) -> list[Remark]:
    """Return a remark if an analysis promoted the current release without a valid measurement. Runs with other metrics
    or arguments are ignored."""
    node = _find_analysis(item, part)
    runs_of_rollout = [run for run in runs if run.rollout == f"{item.namespace}/{item.name}"]
    if node is None or sum(run.part == part for run in runs_of_rollout) < MIN_RUNS:
        return []
    metrics = fingerprint(_list_metrics(node, item.namespace, templates))
    arguments = {name: value for name, value in read_arguments(node).items() if value is not None}
    matching_runs = [
        run
        for run in runs_of_rollout
        if run.part == part and run.metrics == metrics and arguments.items() <= run.arguments.items()
    ]
    description = "runs"
    if not _is_history_complete(item, runs_of_rollout):
        matching_runs = [run for run in matching_runs if run.measured or run.phase == SUCCESSFUL]
        description = "successful runs"
    promoted = next((run for run in matching_runs if run.revision == item.node.text_at("status", "stableRS")), None)
    if len(matching_runs) < MIN_RUNS or promoted is None or any(run.measured for run in matching_runs):
        return []
    message = f"None of the last {len(matching_runs)} {description} has a valid measurement, and the current release was still promoted."
    return [Remark(message=message, at=promoted.at)]


# upstream: argoproj/argo-rollouts utils/analysis/filter.go, since 1.2
def _is_history_complete(item: Item, runs: list[Run]) -> bool:
    """Return whether the cluster still has all runs of a Rollout. The controller keeps the newest successful runs and
    the newest other runs. If one of these lists is full, a newer run may be missing while older ones of the other list
    exist."""
    successful = sum(key.phase == SUCCESSFUL for key in runs)
    counts = ((successful, "successfulRunHistoryLimit"), (len(runs) - successful, "unsuccessfulRunHistoryLimit"))
    limits = {limit: item.node.text_at("spec", "analysis", limit) for _, limit in counts}
    return all(
        count < (int(limits[key]) if limits[key].isdecimal() else DEFAULT_HISTORY_LIMIT) for count, key in counts
    )


def _find_analysis(item: Item, part: str) -> Node | None:
    """Return the analysis in the Rollout."""
    strategy = find_node(item.node, "spec", "strategy")
    steps = find_node(strategy, "canary", "steps")
    for number, step in enumerate(steps.children() if steps is not None else ()):
        if part == f"step {number}":
            return find_node(step, "analysis")
    return next((find_node(strategy, *path) for name, path in _PARTS.values() if name == part), None)


def _list_metrics(node: Node, namespace: str, templates: Templates) -> Iterator[Any]:
    """Yield the metrics of all templates of an analysis, including nested ones."""
    seen: set[tuple[str, str]] = set()
    pending = template_references(node)
    while pending and len(seen) < MAX_TEMPLATES:
        reference = pending.pop()
        template = templates.find(*reference, namespace) if reference not in seen else None
        seen.add(reference)
        if template is not None:
            spec = find_node(template.node, "spec")
            yield from (metric.plain() for metric in mappings(spec, "metrics"))
            pending += template_references(spec)
