"""Find the workloads, migrations, rollouts, analyses and analysis templates that a chart renders."""

from collections.abc import Callable, Iterator
from functools import cache
from typing import TYPE_CHECKING

from msgspec import UNSET

from auditor.analysis.kubernetes.pods import find_pod, list_containers
from auditor.analysis.kubernetes.workload_migrations import AppliedWorkload, Applier
from auditor.analysis.rollouts import Item, is_rollout, is_supported, rollout_target
from auditor.analysis.rollouts.pod_settings import Autoscalers
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.render import RenderResult
from auditor.collectors.helm.template_lines import map_lines
from auditor.collectors.helm.workloads import ManifestObject, find_objects, parse_output
from auditor.model.facts.charts import RenderedObject
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node

if TYPE_CHECKING:
    from auditor.analysis.rollouts.promotions import Promotion

type Locate = Callable[[str, int], At]
"""Returns the location of a line in a file of the chart."""
type Located = tuple[ManifestObject, Callable[[Node], At]]
"""An object, and the function that returns the location of its nodes in the template."""
WORKLOADS = frozenset(
    {"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Rollout", "Canary"}
)


def find_rollout_objects(located: list[Located], identity: str) -> tuple[list[RenderedObject], list[Item]]:
    """Return the workloads, and the objects that `analysis.rollouts` evaluates. If two objects have the same kind and
    name, ` again` is added to the second name."""
    workloads: list[RenderedObject] = []
    items: list[Item] = []
    names: set[str] = set()
    targets = {rollout_target(item.node) for item, _ in located if is_rollout(item.group, item.kind)}
    autoscalers = Autoscalers((item.group, item.namespace, item.node, at) for item, at in located)
    for item, at in located:
        if item.kind in WORKLOADS:
            pods = autoscalers.describe_pods(item.namespace, item.node, at) if item.kind == "Deployment" else UNSET
            is_driven = (item.kind, item.name) in targets
            workloads.append(
                RenderedObject(kind=item.kind, name=item.name, driven=is_driven, pods=pods, at=at(item.node))
            )
        if is_supported(item.group, item.kind):
            name = join_id(identity, f"{item.kind}/{item.name}")
            while name in names:
                name += " again"
            names.add(name)
            items.append(Item(item.group, item.kind, item.namespace, item.name, item.node, at, name, identity))
    return sorted(workloads, key=lambda workload: (workload.kind, workload.name)), items


def list_applied_workloads(
    located: list[Located], identity: str, namespace: str, is_own: Callable[[str], bool], appliers: frozenset[Applier]
) -> Iterator[AppliedWorkload]:
    """Yield the objects with Pods. `is_own` returns whether an image is first-party."""
    for item, at in located:
        if (pod := find_pod(item.kind, item.node)) is not None:
            images = (each.node.text_at("image") for each in list_containers(item.kind, item.node))
            yield AppliedWorkload(
                id=join_id(identity, f"{item.kind}/{item.name}"),
                kind=item.kind,
                name=item.name,
                namespace=item.namespace or namespace,
                node=item.node,
                pod=pod,
                at=at,
                own_images=frozenset(image for image in images if is_own(image)),
                appliers=appliers,
            )


def list_promotions(located: list[Located]) -> list[Promotion]:
    """Return the commands in containers that skip the steps of a Rollout."""
    if not any(item.kind == "Rollout" for item, _ in located):
        return []
    from auditor.analysis.rollouts.promotions import find_promotions

    return [promotion for item, at in located for promotion in find_promotions(item.node, item.namespace, at)]


def locate_objects(chart: ChartFiles, rendering: RenderResult, locate: Locate) -> Iterator[Located]:
    """Yield the rendered objects, each with the function that locates its nodes."""
    map_template = cache(map_lines)
    for path, text in rendering.manifests:
        objects = list(find_objects(parse_output(text)))
        if not objects:
            continue
        file = charts.template_file(chart, path)
        template = chart.files[file].decode("utf-8", "replace") if file and not file.endswith(".tgz") else ""

        def at(node: Node, file: str = file, template: str = template, text: str = text) -> At:
            template_lines = map_template(template, text) if template else []
            return locate(file, template_lines[node.line - 1] if 0 < node.line <= len(template_lines) else 1)

        for item in objects:
            yield item, at
