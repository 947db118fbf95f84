"""Load the charts with their values, and let Helm render the next ones while the current one is read."""

from collections import deque
from collections.abc import Iterator, Sequence

from msgspec import Struct

from auditor.collectors.helm.chart import ChartFiles, load
from auditor.collectors.helm.installations import PlannedChart
from auditor.collectors.helm.prepare import ChartError, PreparedChart, prepare
from auditor.collectors.helm.render import render_ahead
from auditor.evidence.context import CollectContext
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable

MAX_PROCESSES = 4
CHARTS_PER_PROCESS = 4
"""Fewest charts for each process, because each process must load Helm."""
_ROLLOUT_MARKS = (b"Rollout", b"AnalysisTemplate", b"flagger.app/")


class LoadedChart(Struct, frozen=True):
    """The files of an installation."""

    chart: ChartFiles
    document: Document
    """Its Chart.yaml."""
    prepared: PreparedChart | ChartError | None
    """None if there is nothing to render."""


def load_charts(items: Sequence[PlannedChart], context: CollectContext) -> Iterator[LoadedChart | Unreadable]:
    """Yield the chart of each installation, in order."""
    processes = min(MAX_PROCESSES, context.jobs, len(items) // CHARTS_PER_PROCESS)
    if processes < 2:
        yield from (load_chart(item, context) for item in items)
        return
    waiting = deque[LoadedChart | Unreadable]()
    with render_ahead(processes) as start:
        for item in items:
            waiting.append(loaded := load_chart(item, context))
            prepared = loaded.prepared if isinstance(loaded, LoadedChart) else None
            if isinstance(prepared, PreparedChart) and not item.spec.rendered:
                start(prepared.requests[0][0])
                if prepared.digest_assumed:  # most such charts ignore the digest, and are then rendered without it
                    start(prepared.requests[-1][0])
            if len(waiting) > processes:
                yield waiting.popleft()
        yield from waiting


def load_chart(item: PlannedChart, context: CollectContext) -> LoadedChart | Unreadable:
    """Load a chart. An unused one is rendered only for its rollouts and analyses, to which other objects can refer."""
    try:
        chart = load(item.folder)
        document = context.document(item.folder / "Chart.yaml", within=item.folder)
    except Unreadable as error:
        return error
    if chart.is_library or (
        item.is_unused and not any(mark in data for _, data in chart.all_files() for mark in _ROLLOUT_MARKS)
    ):
        return LoadedChart(chart, document, None)
    try:
        return LoadedChart(chart, document, prepare(item.spec, chart, context))
    except ChartError as error:
        return LoadedChart(chart, document, error)
