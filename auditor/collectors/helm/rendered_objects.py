"""Find the workloads, rollouts, analyses and analysis templates that a chart renders."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from auditor.analysis.rollouts import Item, is_rollout, is_supported, rollout_target
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.render import RenderResult
from auditor.collectors.helm.template_lines import map_lines
from auditor.collectors.helm.workloads import ManifestObject, find_objects, parse_output
from auditor.model.facts.charts import RenderedObject
from auditor.model.place import At
from auditor.readers.text.yaml import Node

Locate = Callable[[str, int], At]
"""Returns the location of a line in a file of the chart."""
WORKLOADS = frozenset(
    {"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Rollout", "Canary"}
)


def find_rollout_objects(
    chart: ChartFiles, rendering: RenderResult, identity: str, locate: Locate
) -> tuple[list[RenderedObject], list[Item]]:
    """Return the workloads, and the objects that `analysis.rollouts` evaluates. If two objects have the same kind and
    name, ` again` is added to the second name."""
    workloads: list[RenderedObject] = []
    items: list[Item] = []
    names: set[str] = set()
    located = list(_locate_objects(chart, rendering, locate))
    targets = {rollout_target(item.node) for item, _ in located if is_rollout(item.group, item.kind)}
    for item, at in located:
        if item.kind in WORKLOADS:
            workloads.append(
                RenderedObject(
                    kind=item.kind, name=item.name, driven=(item.kind, item.name) in targets, at=at(item.node)
                )
            )
        if is_supported(item.group, item.kind):
            name = f"{identity}#{item.kind}/{item.name}"
            while name in names:
                name += " again"
            names.add(name)
            items.append(Item(item.group, item.kind, item.namespace, item.name, item.node, at, name, identity))
    return sorted(workloads, key=lambda workload: (workload.kind, workload.name)), items


def _locate_objects(
    chart: ChartFiles, rendering: RenderResult, locate: Locate
) -> Iterator[tuple[ManifestObject, Callable[[Node], At]]]:
    for path, text in rendering.manifests:
        relevant = [
            item
            for item in find_objects(parse_output(text))
            if item.kind in WORKLOADS or is_supported(item.group, item.kind)
        ]
        if not relevant:
            continue
        file = charts.template_file(chart, path)
        template = chart.files[file].decode("utf-8", "replace") if file and not file.endswith(".tgz") else ""
        template_lines = map_lines(template, text) if template else []

        def at(node: Node, file: str = file, template_lines: list[int] = template_lines) -> At:
            return locate(file, template_lines[node.line - 1] if 0 < node.line <= len(template_lines) else 1)

        for item in relevant:
            yield item, at
