"""Determine which settings make a chart render a Rollout: render it again without each setting, and with the opposite
value."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.helm_values import PUBLIC_VALUES
from auditor.analysis.rollouts import is_rollout
from auditor.collectors.helm import ChartSpec
from auditor.collectors.helm.chart import flatten_values
from auditor.collectors.helm.prepare import ChartError, read_values, resolve_path
from auditor.collectors.helm.render import RenderError, RenderResult, Request, render
from auditor.collectors.helm.workloads import find_objects, parse_output
from auditor.evidence.context import CollectContext
from auditor.readers.text.yaml import TextError, parse

MAX_TRIES = 8
_SWITCH_NAME = re.compile(
    r"rollout|canary|progressive|argo|flagger|deployment|strategy|workload|controller", re.IGNORECASE
)


def find_rollout_switches(
    spec: ChartSpec, request: Request, rendering: RenderResult, context: CollectContext
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the fields `rollout_switches` and `rollout_needs` of the chart's fact. Both are empty if it renders no
    Rollout."""
    expected = _find_rollouts(rendering)
    if not expected:
        return (), ()
    configured = {key: value for key, value in spec.set.items() if value.lower() in PUBLIC_VALUES}
    switches, needs, remaining = list[str](), list[str](), MAX_TRIES
    for number, path in enumerate(spec.values):
        if not isinstance(path, str):
            continue
        remaining -= 1
        texts = tuple(text for index, text in enumerate(request.values) if index != number)
        if remaining >= 0 and _disables_rollout(replace(request, values=texts), expected):
            needs.append(context.uri(resolve_path(context.root, request.chart.folder, path)))
    for key, value in {**dict(_find_likely_switches(request)), **configured}.items():
        remaining -= 2
        if remaining < 0:
            break
        settings = [(other, other_value) for other, other_value in request.settings if other != key]
        if key in configured and _disables_rollout(replace(request, settings=tuple(settings)), expected):
            needs.append(f"{key}={value}")
        opposite = {"true": "false", "false": "true"}.get(value.lower())
        if opposite is None or _disables_rollout(replace(request, settings=(*settings, (key, opposite))), expected):
            switches.append(f"{key}={value}")
    return tuple(switches), tuple(needs)


def find_omitted_switches(
    spec: ChartSpec, configured: ChartSpec, request: Request, rendering: RenderResult, context: CollectContext
) -> tuple[tuple[str, ...], tuple[str, ...]] | None:
    """Return the same for a job that renders no Rollout, although the chart does with the configured switches in place
    of the job's. The job then only needs other values. Return None for other jobs."""
    switches = {key: value for key, value in configured.set.items() if value.lower() in PUBLIC_VALUES}
    others = {key: value for key, value in request.settings if value.lower() not in PUBLIC_VALUES}
    settings = tuple((others | switches).items())
    if _find_rollouts(rendering) or (settings, configured.values) == (request.settings, spec.values):
        return None
    try:
        texts = tuple(read_values(layer, request.chart, context) for layer in configured.values)
        enabled = replace(request, values=texts, settings=settings)
        found = find_rollout_switches(replace(configured, set=switches), enabled, render(enabled), context)
    except ChartError, RenderError:
        return None
    return found if any(found) else None


def _disables_rollout(request: Request, expected: set[str]) -> bool:
    """Return whether an expected rollout is missing. A chart that does not render at all deploys nothing."""
    try:
        return not expected <= _find_rollouts(render(request))
    except RenderError:
        return False


def _find_rollouts(rendering: RenderResult) -> set[str]:
    names: set[str] = set()
    for _, text in rendering.manifests:
        try:
            documents = parse_output(text)
        except TextError:
            continue
        names |= {f"{item.kind}/{item.name}" for item in find_objects(documents) if is_rollout(item.group, item.kind)}
    return names


def _find_likely_switches(request: Request) -> Iterator[tuple[str, str]]:
    """Yield the Boolean values of the chart whose names suggest that they change how it is deployed."""
    for source in request.all_values:
        try:
            documents = parse(source)
        except TextError:
            continue
        for key, node in flatten_values(documents[0], "", 0) if documents else ():
            if node.tag == "bool" and _SWITCH_NAME.search(key):
                yield key, "true" if node.text.lower() in {"true", "yes", "on", "y"} else "false"
