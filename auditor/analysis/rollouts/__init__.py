"""Evaluate progressive delivery with Argo Rollouts and Flagger, in manifests and rendered charts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import msgspec

from auditor.analysis.rollouts import argo, flagger
from auditor.analysis.rollouts.analysis_runs import NO_RUNS, PastRuns, find_undecided
from auditor.analysis.rollouts.gaps import mark_uncertain_fields
from auditor.analysis.rollouts.metrics import UNKNOWN_ARGUMENT
from auditor.analysis.rollouts.scaling import ScalingIndex, is_relevant
from auditor.analysis.rollouts.templates import (
    CLUSTER_TEMPLATE,
    METRIC_TEMPLATE,
    Templates,
    is_template,
    resolve_templates,
)
from auditor.analysis.rollouts.values import Defects, Item, find_node, find_version_errors
from auditor.model.facts.rollouts import Analysis, AnalysisTemplate, Metric
from auditor.model.gap import Gap
from auditor.model.record import Fact
from auditor.readers.text.yaml import Node, text_of
from auditor.words import sentence

KINDS = ("rollout", "analysis", "analysis_template")
OBJECTS = frozenset({"Rollout", "AnalysisTemplate", "ClusterAnalysisTemplate", "Canary", "MetricTemplate"})


def is_rollout(group: str, kind: str) -> bool:
    """Return whether the object controls how a change reaches users: a Rollout or a Canary."""
    return (group, kind) in {(argo.GROUP, argo.KIND), (flagger.GROUP, flagger.KIND)}


def rollout_target(node: Node) -> tuple[str, str]:
    """Return kind and name of the workload that a Canary controls, or whose Pod template a Rollout uses."""
    reference = find_node(node, "spec", "targetRef") or find_node(node, "spec", "workloadRef")
    return text_of(reference, "kind") or ("Deployment" if reference is not None else ""), text_of(reference, "name")


def is_supported(group: str, kind: str) -> bool:
    """Return whether this package evaluates the object."""
    return (
        is_rollout(group, kind)
        or (group in {argo.GROUP, flagger.GROUP} and kind in OBJECTS)
        or is_relevant(group, kind)
    )


def facts(
    items: Iterable[Item], unread: str = "", provider: str = "", past: PastRuns = NO_RUNS
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of the rollouts, analyses and analysis templates of one source.

    - `unread`: why a file of the source could not be read, or "".
    - `provider`: the mesh provider in the values of Flagger's chart, or "".
    - `past`: the results of past analysis runs.
    """
    all_items = list(items)
    templates, scaling = Templates(all_items), ScalingIndex(all_items, provider)
    for item in all_items:
        if is_rollout(item.group, item.kind):
            build = argo.build_rollout if item.group == argo.GROUP else flagger.build_canary
            fact, parts = build(item, templates, scaling)
            yield from mark_uncertain_fields(item, fact, scaling, unread) if unread else [(item.id, fact)]
            for identity, analysis in parts.items():
                yield from _unknown_metric_gaps("analysis", identity, analysis.metrics)
                yield from (
                    _add_run_results(item, identity, analysis, templates, past)
                    if build is argo.build_rollout
                    else [(identity, analysis)]
                )
        elif is_template(item) and not find_version_errors(item):
            yield from _template_facts(item, templates)


def _add_run_results(
    item: Item, identity: str, analysis: Analysis, templates: Templates, past: PastRuns
) -> Iterator[tuple[str, Analysis] | Gap]:
    """Yield the fact of an analysis of Argo Rollouts, with the results of its runs."""
    if past.unread:
        at, reason = analysis.at, sentence(past.unread)
        yield Gap(
            kind="analysis.undecided", path=identity, reason=reason, hint=past.hint, source=at.source, line=at.line
        )
    remarks = None if past.unread else find_undecided(item, analysis.part, templates, past.runs)
    yield identity, msgspec.structs.replace(analysis, undecided=remarks)


def _template_facts(item: Item, templates: Templates) -> Iterator[tuple[str, Fact] | Gap]:
    metrics: list[Metric] = []
    missing: list[str] = []
    if item.kind != METRIC_TEMPLATE:
        resolved = resolve_templates([(item.kind, item.name)], item.namespace, templates, {}, [], Defects(item))
        metrics, missing = resolved.metrics, resolved.missing
    yield from _unknown_metric_gaps("analysis_template", item.id, metrics)
    namespace = "" if item.kind == CLUSTER_TEMPLATE else item.namespace
    yield (
        item.id,
        AnalysisTemplate(
            at=item.at(item.node), kind=item.kind, namespace=namespace, name=item.name, metrics=metrics, missing=missing
        ),
    )


def _unknown_metric_gaps(kind: str, identity: str, metrics: list[Metric]) -> Iterator[Gap]:
    """Yield a gap if it is unknown whether a metric can fail."""
    unknown = next((metric for metric in metrics if metric.harmless is None), None)
    if unknown is not None:
        yield Gap(
            kind=f"{kind}.metrics.harmless",
            path=identity,
            reason=f"Metric `{unknown.name}`: {UNKNOWN_ARGUMENT}",
            source=unknown.at.source,
            line=unknown.at.line,
        )


__all__ = ["KINDS", "OBJECTS", "Item", "PastRuns", "facts", "is_rollout", "is_supported", "rollout_target"]
