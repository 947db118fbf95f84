"""Record the rendering of a chart, for tests and fixtures."""

from msgspec.structs import replace

from auditor.collectors.helm import ChartSpec, recordings
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.prepare import prepare
from auditor.collectors.helm.rendering import obtain_rendering
from auditor.collectors.helm.rollout_switches import find_rollout_switches
from auditor.evidence.context import CollectContext


def record_rendering(spec: ChartSpec, context: CollectContext) -> str:
    """Render a chart, and return the text of the recording for `rendered`. Requires Helm. Raises ChartError and
    Unreadable."""
    prepared = prepare(spec, charts.load((context.root / spec.path).absolute()), context)
    result, request, _ = obtain_rendering(replace(spec, rendered=""), prepared, context)
    switches, needs = find_rollout_switches(spec, request, result, context)
    return recordings.write(request, replace(result, switches=switches, needs=needs))
