"""Build the facts of a Rollout (Argo Rollouts 1.9) and its analyses."""

from collections.abc import Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.reconciliation.texts import walk
from auditor.analysis.rollouts import Item, find_node
from auditor.analysis.rollouts.refusals import ROLLOUT_RULES
from auditor.analysis.rollouts.scaling import ScalingIndex
from auditor.analysis.rollouts.steps import CanarySteps, first_exposure, is_routed, read_steps
from auditor.analysis.rollouts.templates import (
    ResolvedTemplates,
    Templates,
    dry_run_patterns,
    read_arguments,
    read_reference,
    resolve_templates,
    template_references,
)
from auditor.analysis.rollouts.values import MAX_NUMBER, Defects, find_version_errors, mappings
from auditor.model.facts.rollouts import Analysis, Rollout, Step
from auditor.readers.text.yaml import Node, text_of

_CANNOT_STOP = "The analysis cannot stop the rollout"


def build_rollout(item: Item, templates: Templates, scaling: ScalingIndex) -> tuple[Rollout, dict[str, Analysis]]:
    """Return the fact of a Rollout, and those of its analyses by ID."""
    defects = Defects(item, find_version_errors(item))
    spec = item.node.get("spec")
    canary, blue_green = find_node(spec, "strategy", "canary"), find_node(spec, "strategy", "blueGreen")
    strategy = "canary" if canary is not None else "blue-green" if blue_green is not None else "none"
    if canary is not None and blue_green is not None:
        defects.add("The Rollout has two strategies.", canary)
    _check_template(spec, defects)
    _check_kept_deployment(item, scaling, defects)
    defects.check_rules(ROLLOUT_RULES, spec)
    replicas = _minimum_replicas(item, spec, scaling, defects)
    steps: list[Step] = []
    first_weight, exposure, routed = 100, 100, False
    analyses: dict[str, Analysis] = {}
    if canary is not None and canary.entries is not None:
        canary_steps = read_steps(canary, defects)
        routed = is_routed(canary)
        steps = list(_timed_steps(item, canary_steps, templates))
        first_weight = -(-canary_steps.first_weight * 100 // canary_steps.max_weight)
        exposure = first_exposure(canary_steps, replicas, canary, routed=routed)
        analyses = dict(_canary_analyses(item, canary, canary_steps, templates))
    elif blue_green is not None:
        analyses = dict(_blue_green_analyses(item, blue_green, templates))
    reference, routing = find_node(spec, "workloadRef"), find_node(canary, "trafficRouting")
    fact = Rollout(
        at=item.at(spec.get("strategy") or spec if spec is not None else item.node),
        engine="argo",
        namespace=item.namespace,
        name=item.name,
        chart=item.chart,
        target=f"{reference.text_at('kind')}/{reference.text_at('name')}" if reference is not None else "",
        target_without_pods=scaling.has_idle_deployment(item) or UNSET,
        strategy=strategy,  # type: ignore[arg-type]
        steps=steps,
        first_weight=first_weight,
        replicas=replicas,
        routed=routed,
        exposure=exposure,
        defects=defects.remarks,
        analyses=list(analyses),
        canary_service=text_of(canary, "canaryService") or UNSET,
        routes=sorted({node.text for _, node in walk(routing) if node.text}) if routing else UNSET,
    )
    return fact, analyses


def _timed_steps(item: Item, canary_steps: CanarySteps, templates: Templates) -> Iterator[Step]:
    """Yield the steps with their least durations."""
    for step, node, pause in zip(canary_steps.steps, canary_steps.nodes, canary_steps.durations, strict=True):
        seconds = pause or 0
        if (analysis := find_node(node, "analysis")) is not None:
            seconds = _resolve_analysis(analysis, templates, Defects(item)).earliest_success
        yield replace(step, seconds=int(min(seconds, MAX_NUMBER))) if seconds >= 1 else step


def _check_template(spec: Node | None, defects: Defects) -> None:
    """Check that the selector matches the labels of the Pod template."""
    item = defects.item
    if spec is None or spec.entries is None:
        defects.add("The Rollout has no `spec`.", item.node)
        return
    template = find_node(spec, "template")
    if find_node(spec, "workloadRef") is not None:
        if template is not None and template.entries:
            defects.add("The Rollout has both `template` and `workloadRef`.", template)
        return
    label_node = find_node(template, "metadata", "labels")
    labels = {key: value.text for key, value in label_node.pairs()} if label_node is not None else {}
    selected_labels = find_node(spec, "selector", "matchLabels")
    if template is None:
        defects.add("The Rollout has neither `template` nor `workloadRef`.", spec)
    elif find_node(spec, "selector") is None:
        defects.add("The Rollout has no `selector`.", spec, "labels")
    elif not labels:
        defects.add("The Pod template has no labels, so the `selector` matches none of the Pods.", template, "labels")
    elif selected_labels is not None:
        for key, value in selected_labels.pairs():
            if labels.get(key) != value.text:
                defects.add(
                    f"The `selector` requires label `{key}: {value.text[:40]}`, which the Pod template does not have.",
                    value,
                    "labels",
                )


def _minimum_replicas(item: Item, spec: Node | None, scaling: ScalingIndex, defects: Defects) -> int:
    """Return the minimum number of Pods: that of an autoscaler, otherwise `replicas`."""
    replicas = defects.read_integer(find_node(spec, "replicas"), "replicas", 1)
    min_replicas = scaling.min_replicas(item)
    return min_replicas if min_replicas is not None else replicas


def _check_kept_deployment(item: Item, scaling: ScalingIndex, defects: Defects) -> None:
    """Report a Deployment that keeps its own Pods beside the Rollout, because it updates them all at once."""
    target = scaling.find_deployment(item) if scaling.keeps_deployment(item) else None
    if target is not None and not scaling.has_idle_deployment(item):
        node = find_node(item.node, "spec", "workloadRef") or item.node
        defects.add(
            f"Deployment `{target.name}` keeps its own Pods (`scaleDown: never`) and updates them all at once.",
            node,
            "kept_deployment",
        )


def _canary_analyses(
    item: Item, canary: Node, canary_steps: CanarySteps, templates: Templates
) -> Iterator[tuple[str, Analysis]]:
    for number, node in enumerate(canary_steps.nodes):
        analysis, experiment = find_node(node, "analysis"), find_node(node, "experiment")
        if analysis is not None:
            yield _read_analysis(item, f"step {number}", analysis, templates, waits=True)
        if experiment is not None and mappings(experiment, "analyses"):
            yield _read_experiment(item, f"experiment {number}", experiment, templates)
    background = find_node(canary, "analysis")
    if background is not None:
        yield _read_background_analysis(item, background, canary_steps, templates)


def _blue_green_analyses(item: Item, node: Node, templates: Templates) -> Iterator[tuple[str, Analysis]]:
    for key, part, waits in (
        ("prePromotionAnalysis", "pre-promotion", True),
        ("postPromotionAnalysis", "post-promotion", False),
    ):
        analysis = find_node(node, key)
        if analysis is not None:
            yield _read_analysis(item, part, analysis, templates, waits=waits)


def _resolve_analysis(node: Node, templates: Templates, defects: Defects) -> ResolvedTemplates:
    names = template_references(node)
    if not names:
        defects.add("The analysis has no template.", node)
    return resolve_templates(
        names, defects.item.namespace, templates, read_arguments(node), dry_run_patterns(node), defects
    )


def _build_analysis(
    part: str, node: Node, resolved: ResolvedTemplates, defects: Defects, *, waits: bool, harmless: list[str]
) -> tuple[str, Analysis]:
    item = defects.item
    fact = Analysis(
        at=item.at(node),
        rollout=item.id,
        part=part,
        missing=resolved.missing,
        metrics=resolved.metrics,
        dry_run=dry_run_patterns(node),
        waits=waits,
        harmless=harmless,
        defects=defects.remarks,
    )
    return item.part_id(part), fact


def _read_analysis(item: Item, part: str, node: Node, templates: Templates, *, waits: bool) -> tuple[str, Analysis]:
    defects = Defects(item)
    return _build_analysis(part, node, _resolve_analysis(node, templates, defects), defects, waits=waits, harmless=[])


def _read_experiment(item: Item, part: str, node: Node, templates: Templates) -> tuple[str, Analysis]:
    """Return the analysis of an experiment. If the experiment has a duration, only analyses with
    `requiredForCompletion` can fail it."""
    defects, resolved, harmless = Defects(item), ResolvedTemplates(), list[str]()
    all_analyses = mappings(node, "analyses")
    has_duration = find_node(node, "duration") is not None
    deciding = [
        analysis
        for analysis in all_analyses
        if not has_duration or analysis.text_at("requiredForCompletion").lower() == "true"
    ]
    if not deciding:
        harmless.append(f"{_CANNOT_STOP}: the experiment has a duration, and no analysis sets `requiredForCompletion`.")
    for analysis in deciding or all_analyses:
        names, arguments = [read_reference(analysis)], read_arguments(analysis)
        template = resolve_templates(names, item.namespace, templates, arguments, dry_run_patterns(node), defects)
        resolved.metrics += template.metrics
        resolved.missing += template.missing
    return _build_analysis(part, node, resolved, defects, waits=False, harmless=harmless)


def _read_background_analysis(
    item: Item, node: Node, canary_steps: CanarySteps, templates: Templates
) -> tuple[str, Analysis]:
    defects = Defects(item)
    resolved = _resolve_analysis(node, templates, defects)
    start = defects.read_integer(find_node(node, "startingStep"), "startingStep")
    problem = _find_timing_problem(canary_steps, max(start, 0), resolved)
    return _build_analysis("background", node, resolved, defects, waits=False, harmless=[problem] if problem else [])


def _find_timing_problem(canary_steps: CanarySteps, start: int, resolved: ResolvedTemplates) -> str:
    """Return why a background analysis starts or ends too late to stop the rollout, "" if it does not."""
    if not any(step.holds for step in canary_steps.steps[start:]):
        return f"{_CANNOT_STOP}: it starts at step {start}, after which no step waits."
    if None not in (remaining := canary_steps.durations[start:]):
        total = sum(filter(None, remaining))
        steps_take = f"and the steps take {total:.0f} seconds."
        if resolved.delays and (delay := min(resolved.delays)) >= total:
            return f"{_CANNOT_STOP}: it first measures after {delay:.0f} seconds, {steps_take}"
        if resolved.earliest_failures and (failure := min(resolved.earliest_failures)) >= 2 * total:
            return f"{_CANNOT_STOP}: it fails after {failure:.0f} seconds at the earliest, {steps_take}"
    if not resolved.durations or None in resolved.durations:  # it runs until the rollout ends
        return ""
    end = max(seconds or 0.0 for seconds in resolved.durations)
    if (last_weight := _seconds_to_last_weight(canary_steps, start)) is not None and end < last_weight:
        problem = f"it ends after {end:.0f} seconds, and that weight is set after {last_weight:.0f} seconds."
        return f"{_CANNOT_STOP} at its last weight: {problem}"
    return ""


def _seconds_to_last_weight(canary_steps: CanarySteps, start: int) -> float | None:
    """Return the seconds from step `start` until the last partial weight is set. Return None if there is no such
    weight, or if it has an analysis of its own."""
    partial = [
        index for index, step in enumerate(canary_steps.steps) if step.kind == "setWeight" and 0 < step.weight < 100
    ]
    if not partial or partial[-1] <= start:
        return None
    if any(step.kind in {"analysis", "experiment"} for step in canary_steps.steps[partial[-1] :]):
        return None
    durations = canary_steps.durations[start : partial[-1]]
    return sum(duration if duration is not None else 0.0 for duration in durations)
