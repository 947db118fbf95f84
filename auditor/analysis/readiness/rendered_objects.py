"""Find the chart that renders a running workload or rollout."""

from collections import defaultdict
from typing import NamedTuple

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.evidence import Evidence
from auditor.model.facts.charts import Chart
from auditor.model.ids import container_of, join_id, resource_id
from auditor.readers.text.images import split


class ChartObject(NamedTuple):
    """An object of a production chart."""

    variant: str
    """ID of the chart with the values that render it."""
    name: str
    """`KIND/NAME`."""
    namespace: str
    """Empty if the files do not contain it."""
    images: frozenset[str]
    """The images of its Pods, without versions."""


def find_rendered(evidence: Evidence) -> dict[str, list[ChartObject]]:
    """Return the ID of each running object that exactly one chart renders -> this object in the variants of the chart.

    Kind, name and namespace must be the same. If the namespace of a chart is unknown, an image must be the same instead.
    """
    live, found = evidence.live, {}
    by_name: dict[str, list[ChartObject]] = defaultdict(list)
    for variant, chart in evidence.chart.items() if evidence.observed else ():
        for name in (f"{each.kind}/{each.name}" for each in chart.objects or () if chart.production):
            by_name[name].append(_describe(evidence, variant, chart, name))
    for identity in (*live.workload, *live.rollout) if by_name else ():
        name = "/".join(identity.split("/")[-2:])
        if name not in by_name or is_cluster_of_other_stage(container_of(identity, evidence.containers), evidence):
            continue
        rollout = live.rollout.get(identity)
        workload = live.workload.get(identity.removesuffix(name) + ((rollout.target if rollout else "") or name))
        if workload is None:
            continue
        images = {split(each.image)[0] for each in workload.containers or ()}
        same = [
            each
            for each in by_name[name]
            if each.namespace == workload.namespace or (not each.namespace and images & each.images)
        ]
        if len({resource_id(each.variant) for each in same}) == 1:
            found[identity] = same
    return found


def is_cluster_of_other_stage(cluster: str, evidence: Evidence) -> bool:
    """Return whether a running cluster, such as `staging`, is not the one that the files for production describe."""
    return cluster not in evidence.cluster and names_other_environment(cluster)


def _describe(evidence: Evidence, variant: str, chart: Chart, name: str) -> ChartObject:
    rollout = evidence.rollout.get(join_id(variant, name))
    with_pods = (rollout.target if rollout else "") or name
    containers = [each for each in chart.containers or () if each.object == with_pods]
    namespace = next((each.namespace for each in containers if each.namespace), chart.namespace)
    return ChartObject(variant, name, namespace, frozenset(split(each.image)[0] for each in containers))
