"""Turn the objects of Argo Rollouts and Flagger into facts."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Protocol

import msgspec

from auditor.analysis.rollouts import ARGO, Item, argo, flagger, is_rollout
from auditor.analysis.rollouts.analysis_runs import find_undecided
from auditor.analysis.rollouts.metrics import UNKNOWN_ARGUMENT, find_placeholder
from auditor.analysis.rollouts.past_runs import NO_RUNS, PastRuns
from auditor.analysis.rollouts.promotions import Promotion
from auditor.analysis.rollouts.scaling import ScalingIndex
from auditor.analysis.rollouts.templates import (
    CLUSTER_TEMPLATE,
    METRIC_TEMPLATE,
    Templates,
    is_template,
    resolve_templates,
)
from auditor.analysis.rollouts.values import Defects, find_version_errors
from auditor.model.facts.rollouts import Analysis, AnalysisTemplate, Metric, Rollout
from auditor.model.gap import Gap, gap_at
from auditor.model.record import Fact
from auditor.words import list_cited, sentence


class Unread(Protocol):
    """Why a file of a source could not be read, with the code and values of its gaps."""

    @property
    def reason(self) -> str: ...
    @property
    def code(self) -> str: ...
    @property
    def values(self) -> tuple[str, ...]: ...


def rollout_facts(
    items: Iterable[Item],
    unread: Unread | None = None,
    provider: str = "",
    past: PastRuns = NO_RUNS,
    promotions: Sequence[Promotion] = (),
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of the rollouts, analyses and analysis templates of one source.

    - `unread`: why a file of the source could not be read, or None.
    - `provider`: the mesh provider in the values of Flagger's chart, or "".
    - `past`: the results of past analysis runs.
    - `promotions`: the commands in the containers of the source that skip the steps of a Rollout.
    """
    all_items = list(items)
    templates, scaling = Templates(all_items), ScalingIndex(all_items, provider)
    for item in all_items:
        if is_rollout(item.group, item.kind):
            build = argo.build_rollout if item.group == ARGO else flagger.build_canary
            fact, parts = build(item, templates, scaling)
            if item.group == ARGO and (skips := [each.remark for each in promotions if each.may_promote(item)]):
                fact = msgspec.structs.replace(fact, defects=[*(fact.defects or ()), *skips])
            yield from _mark_uncertain_fields(item, fact, scaling, unread) if unread else [(item.id, fact)]
            for identity, analysis in parts.items():
                yield from _unknown_metric_gaps("analysis", identity, analysis.metrics)
                if item.group == ARGO:
                    yield from _add_run_results(item, identity, analysis, templates, past)
                else:
                    yield identity, analysis
        elif is_template(item) and not find_version_errors(item):
            yield from _template_facts(item, templates)


def _add_run_results(
    item: Item, identity: str, analysis: Analysis, templates: Templates, past: PastRuns
) -> Iterator[tuple[str, Analysis] | Gap]:
    """Yield the fact of an analysis of Argo Rollouts, with the results of its runs."""
    if past.unread:
        at, reason = analysis.at, sentence(past.unread)
        values, hint, topic = list_cited(reason), past.hint, past.topic
        yield gap_at(
            at, "analysis.undecided", identity, reason, "request.failed", values=values, hint=hint, topic=topic
        )
    remarks = None if past.unread else find_undecided(item, analysis.part, templates, past.runs)
    yield identity, msgspec.structs.replace(analysis, undecided=remarks)


def _template_facts(item: Item, templates: Templates) -> Iterator[tuple[str, Fact] | Gap]:
    metrics: list[Metric] = []
    missing: list[str] = []
    if item.kind != METRIC_TEMPLATE:
        resolved = resolve_templates([(item.kind, item.name)], item.namespace, templates, {}, [], Defects(item))
        metrics, missing = resolved.metrics, resolved.missing
    elif placeholder := find_placeholder(item.node.get("spec"), {}):
        at = item.at(item.node)
        metrics = [Metric(name=item.name, provider="template", harmless=[], placeholder=placeholder, at=at)]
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
        reason = f"Metric `{unknown.name}`: {UNKNOWN_ARGUMENT}"
        values = (unknown.name,)
        yield gap_at(
            unknown.at, f"{kind}.metrics.harmless", identity, reason, "rollout.unknown-argument", values=values
        )


def _mark_uncertain_fields(
    item: Item, fact: Rollout, scaling: ScalingIndex, unread: Unread
) -> Iterator[tuple[str, Rollout] | Gap]:
    """Yield the fact without its uncertain fields, and a gap for each of them."""
    causes = dict(_find_uncertain_fields(item, fact, scaling))
    for field, cause in causes.items():
        reason = sentence(f"{cause} may be in a file that could not be read: {unread.reason}")
        yield gap_at(fact.at, f"rollout.{field}", item.id, reason, unread.code, values=unread.values)
    yield item.id, msgspec.structs.replace(fact, **dict.fromkeys(causes))


def _find_uncertain_fields(item: Item, fact: Rollout, scaling: ScalingIndex) -> Iterator[tuple[str, str]]:
    """Yield each uncertain field, and what may change it. Known defects remain certain."""
    if fact.engine == "flagger":
        if not item.node.text_at("spec", "provider") and not scaling.flagger_provider:
            provider = "the Deployment of Flagger, which sets the traffic router,"
            yield "exposure", provider
            if not fact.defects:
                yield "defects", provider
        return
    if fact.strategy == "canary" and not fact.routed and scaling.min_replicas(item) is None:
        yield "exposure", "an autoscaler, which sets the number of Pods,"
    if not fact.defects and scaling.keeps_deployment(item) and scaling.find_deployment(item) is None:
        yield "defects", f"{fact.target}, which may keep its own Pods,"
