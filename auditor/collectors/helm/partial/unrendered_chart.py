"""Complete the result of a chart that Helm cannot render, with what its templates show.

The *outline* of a chart lists what it creates with all values that it may be deployed with. For example, a template
with `kind: Deployment` and `image: "{{ .Values.image }}:latest"` creates a container without a digest, even if a
required value is missing. Such a finding is certain, so it is reported. Everything else stays unknown (None).
"""

from pathlib import Path

from msgspec.structs import replace

from auditor.analysis import rollouts
from auditor.analysis.rollouts import rollout_mode
from auditor.collectors.helm import ChartSpec
from auditor.collectors.helm.inspection import build_container, has_deployment_values, is_third_party, locate_line
from auditor.collectors.helm.partial.outline import Outline, outline_chart
from auditor.collectors.helm.rendered_chart import RenderedChart
from auditor.collectors.helm.rendered_objects import WORKLOADS
from auditor.collectors.helm.templates import KINDS_WITHOUT_PODS
from auditor.evidence.context import CollectContext
from auditor.model.facts.charts import ChartContainer, RenderedObject
from auditor.readers.text.document import Document


def inspect_templates(
    spec: ChartSpec, folder: Path, failed: RenderedChart, document: Document, context: CollectContext
) -> RenderedChart:
    """Add what the templates decide to `failed`, the result with the error. `document` is the Chart.yaml."""
    lacks_values = failed.error is not None and failed.error.lacks_values
    outline = outline_chart(spec, folder, context, lacks_values=lacks_values)
    if outline is None:
        return failed
    if _creates_no_pods(outline):  # the error then hides nothing
        return RenderedChart(containers=[], objects=[], switches=[], needs=[])

    workloads, containers_without_digest = _list_certain_objects(spec, outline, document, context)
    result = failed
    if containers_without_digest:
        result = replace(result, digest="", containers=containers_without_digest, is_outline=True)
    if outline.kinds is not None:
        result = replace(result, may_have_rollouts=not outline.kinds.isdisjoint(rollouts.OBJECTS))
    if not _are_rollout_modes_known(spec, outline):
        return result

    # Further Deployments matter only if the chart is deployed. Otherwise, even rendered ones are not evaluated.
    is_deployed = has_deployment_values(spec) or bool(context.deployed(context.fact_id(folder)))
    may_have_deployments = outline.may_have_deployments and is_deployed
    return replace(result, objects=workloads, switches=[], needs=[], may_have_deployments=may_have_deployments)


def _creates_no_pods(outline: Outline) -> bool:
    """Return whether the chart certainly creates only objects such as Services and ConfigMaps."""
    if not outline.kinds:
        return False
    return outline.kinds <= KINDS_WITHOUT_PODS and not outline.has_other_products


def _list_certain_objects(
    spec: ChartSpec, outline: Outline, document: Document, context: CollectContext
) -> tuple[list[RenderedObject], list[ChartContainer]]:
    """Return the workloads that the chart creates with all values, and the containers that never have a digest."""
    workloads: list[RenderedObject] = []
    containers: list[ChartContainer] = []
    for workload in outline.workloads:
        at = locate_line(outline.chart, workload.file, workload.line, document, context)
        if workload.kind in WORKLOADS:
            is_evaluated = has_deployment_values(spec) and not is_third_party(workload.images, outline.owner)
            mode = rollout_mode(workload.kind, driven=False) if is_evaluated else ""
            workloads.append(RenderedObject(kind=workload.kind, name=workload.name, rolled_out=mode, at=at))
        for container in workload.without_digest:
            container_at = locate_line(outline.chart, workload.file, container.line, document, context)
            containers.append(build_container(container, container_at))
    return workloads, containers


def _are_rollout_modes_known(spec: ChartSpec, outline: Outline) -> bool:
    """Return whether the outline shows how the workloads are rolled out, and which of them must be evaluated."""
    if not outline.kinds or not outline.kinds.isdisjoint({"Rollout", "Canary"}):
        return False
    if spec.files and outline.workloads:
        # Third-party workloads are exempt, but unknown values can replace their default images.
        return not all(is_third_party(workload.images, outline.owner) for workload in outline.workloads)
    return True
