"""Render a chart with one set of values, and read the containers, workloads and migrations in its output.

The result is a `RenderedChart`. For a chart with one Deployment, it contains the Deployment, its containers and their
images, each with the line of the template that produced it. `inspect_chart` has these steps:

1. Render the chart with Helm, or replay a recording. A digest is set in the values, as a pipeline would do, so that
   the images show whether the chart uses it.
2. Apply the post-renderers and kustomizations that change the output (`ChartSpec.changed_by`).
3. Read the containers, and then the workloads, rollouts and migrations.
4. If dependencies are missing in `charts/`, remove from the result what they could change.
5. Find the *switches*: the values that make the chart render a Rollout.

The *owner* is the organization of the chart's repository. Its images are first-party, and those of other publishers
are third-party.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis import rollouts
from auditor.analysis.kubernetes.workload_migrations import Applier, migration_facts
from auditor.analysis.rollouts import rollout_mode
from auditor.analysis.scope.declared import matches_images
from auditor.collectors.helm import DEFAULT_NAMESPACE, PLACEHOLDER_DIGEST, ChartSpec
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.installations import PlannedChart
from auditor.collectors.helm.listed_items import list_items
from auditor.collectors.helm.prepare import ChartError, PreparedChart
from auditor.collectors.helm.render import RenderResult, Request
from auditor.collectors.helm.rendered_chart import RenderedChart
from auditor.collectors.helm.rendered_objects import (
    Located,
    find_rollout_objects,
    list_applied_workloads,
    list_promotions,
    locate_objects,
)
from auditor.collectors.helm.rendering import HINT_VALUES, check_doubts, find_missing_output
from auditor.collectors.helm.rollout_switches import find_omitted_switches, find_rollout_switches
from auditor.collectors.helm.template_lines import find_image_line
from auditor.collectors.helm.third_party import (
    may_render_rollouts,
    mentions_rollouts,
    only_third_party,
    repository_owner,
)
from auditor.collectors.helm.untraced_values import render_with_untraced
from auditor.collectors.helm.workloads import Container, find_containers, parse_output
from auditor.evidence.context import CollectContext
from auditor.model import At
from auditor.model.facts.charts import ChartContainer, RenderedObject
from auditor.model.facts.migrations import WorkloadMigration
from auditor.model.place import source_id
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import is_first_party, tag_and_digest
from auditor.readers.text.yaml import TextError

_ROLLOUT = re.compile(rb"^kind: *[\"']?Rollout\b", re.MULTILINE)
_ROLE_ORDER = ("init", "container", "ephemeral")
"""The order of the containers of one workload in the result."""
_ARCHIVE = ".tgz"
"""The ending of a packaged subchart, whose lines cannot be locations."""


def inspect_chart(
    planned: PlannedChart, prepared: PreparedChart, document: Document, context: CollectContext
) -> RenderedChart:
    """Render a chart, and return what its output contains. `document` is its Chart.yaml. Raises ChartError."""
    chart, spec = prepared.chart, planned.spec
    output, request, digest = render_with_untraced(spec, prepared, context)
    owner = repository_owner(request, context)
    missing_dependencies = find_missing_output(prepared, request, output)
    check_doubts(prepared, request, output, owner)

    final_output, overridden_images = _apply_post_renderers(spec, chart, output, context)
    containers = _list_containers(spec, chart, final_output, overridden_images, document, context)
    if overridden_images and _is_placeholder_replaced(digest, containers):
        digest = ""  # a post-renderer chooses the digest, not a value of the chart
    _require_complete_images(containers)
    _record_rendering(planned, prepared, digest, containers, context)

    objects = _read_objects(planned, chart, final_output, containers, owner, document, context)
    result = replace(objects, digest=digest, containers=containers, overridden_images=list(overridden_images))

    if missing_dependencies:
        may_be_first_party = not only_third_party(request, missing_dependencies, owner)
        if containers or may_be_first_party:
            result.error = prepared.missing_error(missing_dependencies)
        if may_be_first_party:
            return _remove_uncertain_objects(result, request, missing_dependencies, owner)
    return _add_switches(result, planned, request, output, context)


def _apply_post_renderers(
    spec: ChartSpec, chart: ChartFiles, output: RenderResult, context: CollectContext
) -> tuple[RenderResult, dict[str, At]]:
    """Return the manifests that the cluster gets, and the location of each image that a post-renderer sets."""
    if not spec.changed_by:
        return output, {}
    from auditor.collectors.helm.post_rendering import post_render

    return post_render(spec, chart.folder, output, context)


# Containers.


def _list_containers(
    spec: ChartSpec,
    chart: ChartFiles,
    output: RenderResult,
    overridden_images: dict[str, At],
    document: Document,
    context: CollectContext,
) -> list[ChartContainer]:
    """Return the containers, sorted by workload and role. A container has a namespace only if it differs from the
    namespace of the release."""
    containers = []
    for container in _find_containers(chart, output, document, context):
        at = overridden_images.get(container.image, container.at)
        namespace = UNSET if container.namespace == spec.namespace else container.namespace
        containers.append(replace(container, at=at, namespace=namespace))
    return sorted(containers, key=lambda container: (container.object, _ROLE_ORDER.index(container.role)))


def _find_containers(
    chart: ChartFiles, output: RenderResult, document: Document, context: CollectContext
) -> Iterator[ChartContainer]:
    """Yield the containers in the order of the templates and their lines. Raises ChartError."""
    for template_name, text in output.manifests:
        containers = _parse_containers(chart, template_name, text)
        if not containers:
            continue
        file = charts.template_file(chart, template_name)
        has_lines = bool(file) and not file.endswith(_ARCHIVE)
        template = chart.files[file].decode("utf-8", "replace") if has_lines else ""
        earlier_uses = Counter[str]()  # tells apart the lines of containers with the same image
        for container in sorted(containers, key=lambda container: container.line):
            line = find_image_line(template, container.image, earlier_uses[container.image])
            earlier_uses[container.image] += 1
            yield build_container(container, locate_line(chart, file, line, document, context))


def _parse_containers(chart: ChartFiles, template_name: str, text: str) -> list[Container]:
    """Return the containers in the output of one template. Raises ChartError if it is not a Kubernetes object."""
    try:
        nodes = parse_output(text)
        containers = list(find_containers(nodes))
    except TextError as error:
        reason = f"{template_name} does not render to valid YAML in line {error.line}: {error.message}"
        raise ChartError(
            reason, code="helm.invalid-output", values=(template_name,), file=charts.template_file(chart, template_name)
        ) from None
    if any(node.entries is None and not node.is_null for node in nodes):  # neither a mapping nor empty
        reason = f"{template_name} does not render to a Kubernetes object"
        values = (template_name,)
        raise ChartError(reason, code="helm.no-object", values=values, file=charts.template_file(chart, template_name))
    return containers


def build_container(container: Container, at: At) -> ChartContainer:
    """Return the record of a container for the fact of its chart."""
    tag, digest = tag_and_digest(container.image)
    return ChartContainer(
        object=container.object,
        container=container.name,
        role=container.role,
        image=container.image,
        tag=tag,
        digest=digest,
        at=at,
        namespace=container.namespace or UNSET,
    )


def locate_line(chart: ChartFiles, file: str, line: int, document: Document, context: CollectContext) -> At:
    """Return the location of a line in a file of the chart, by default the start of `document`, its Chart.yaml."""
    if not file:
        return document.at(line=1, column=1)
    if file.endswith(_ARCHIVE):
        archive, _folder = chart.locate(file)
        return context.mention(archive)
    try:
        path, folder = chart.locate(file)
        return context.document(path, within=folder).at(line=line, column=1)
    except Unreadable:
        return document.at(line=1, column=1)


def _is_placeholder_replaced(digest: str, containers: list[ChartContainer]) -> bool:
    """Return whether the example digest was set in the values, but no image has it."""
    return PLACEHOLDER_DIGEST in digest and not any(PLACEHOLDER_DIGEST in container.image for container in containers)


def _require_complete_images(containers: list[ChartContainer]) -> None:
    """Raise ChartError if an image is empty or lacks its beginning, as in `:1.0`. Production must have more values."""
    for container in containers:
        if not container.image or container.image.startswith((":", "@", "/")):
            problem = f"{container.object} has the incomplete image `{container.image}`"
            reason = f"{problem}, because the chart is deployed with other values"
            values = (container.object, container.image)
            raise ChartError(
                reason, HINT_VALUES, code="helm.incomplete-image", values=values, hint_type="source", lacks_values=True
            )


def _record_rendering(
    planned: PlannedChart,
    prepared: PreparedChart,
    digest: str,
    containers: list[ChartContainer],
    context: CollectContext,
) -> None:
    """Add the rendered images to the sources of the evidence. The command omits other values, which may be secrets."""
    command = "helm template"
    if digest:
        command += " --set " + ",".join(f"{name}={digest}" for name in prepared.digest_values)
    listing = "".join(
        f"{container.object} {container.role} {container.container} {container.image}\n" for container in containers
    )
    name = f"{context.uri(prepared.chart.folder)} (images rendered for {planned.identity})"
    context.rendered(name, listing.encode(), query=command.strip())


# Workloads, rollouts and migrations.


def _read_objects(
    planned: PlannedChart,
    chart: ChartFiles,
    output: RenderResult,
    containers: list[ChartContainer],
    owner: str,
    document: Document,
    context: CollectContext,
) -> RenderedChart:
    """Return a result with the workloads and rollouts. For production, it also has the migrations, and the objects that
    the readiness table must account for."""
    spec, identity = planned.spec, planned.identity
    located = list(locate_objects(chart, output, lambda file, line: locate_line(chart, file, line, document, context)))
    workloads, rollout_items = find_rollout_objects(located, identity)
    migrations = _find_migrations(planned, located, owner, context) if spec.production else []
    promotions = list_promotions(located)
    listed = list_items(located, identity, owner, context) if spec.production else []
    if has_deployment_values(spec):
        workloads = _add_rollout_modes(workloads, containers, chart, owner, context)
    return RenderedChart(
        objects=workloads, rollout_items=rollout_items, migrations=migrations, promotions=promotions, listed=listed
    )


def _find_migrations(
    planned: PlannedChart, located: list[Located], owner: str, context: CollectContext
) -> list[tuple[str, WorkloadMigration]]:
    """Return the migrations of a rendered chart. Unless a job installs it, either Helm or Argo CD may run its hooks."""

    def may_be_first_party(image: str) -> bool:
        is_declared = matches_images(context.scope.production.images, image)
        return is_declared or is_first_party(image, owner) is not False

    appliers = {Applier("Helm")}
    if not _is_installed_by_job(planned, context):
        appliers.add(Applier("Argo CD"))
    namespace = "" if planned.spec.namespace == DEFAULT_NAMESPACE else planned.spec.namespace
    workloads = list_applied_workloads(located, planned.identity, namespace, may_be_first_party, frozenset(appliers))
    return list(migration_facts(list(workloads), planned.identity))


def _is_installed_by_job(planned: PlannedChart, context: CollectContext) -> bool:
    """Return whether a CI job certainly deploys the chart, and the values do not come from a file such as an
    Application."""
    if planned.spec.delivery:
        return False
    return any(not deployment.doubt for deployment in context.deployed(context.fact_id(planned.folder)))


def has_deployment_values(spec: ChartSpec) -> bool:
    """Return whether a chart is in production with a known namespace or with values files."""
    return bool(spec.production and (spec.files or spec.namespace != DEFAULT_NAMESPACE))


def _add_rollout_modes(
    workloads: list[RenderedObject],
    containers: list[ChartContainer],
    chart: ChartFiles,
    owner: str,
    context: CollectContext,
) -> list[RenderedObject]:
    """Set `rolled_out`, which states whether a workload is replaced at once or progressively.

    Third-party workloads are exempt, unless their template can render a Rollout with other values.
    """
    images_by_workload: dict[str, list[str]] = {}
    for container in containers:
        images_by_workload.setdefault(container.object, []).append(container.image)
    third_party = {name for name, images in images_by_workload.items() if is_third_party(images, owner)}
    rollout_templates = _find_rollout_templates(chart, context)
    result = []
    for workload in workloads:
        is_exempt = f"{workload.kind}/{workload.name}" in third_party and workload.at.source not in rollout_templates
        if is_exempt:
            result.append(workload)
        else:
            result.append(replace(workload, rolled_out=rollout_mode(workload.kind, driven=workload.driven)))
    return result


def is_third_party(images: Iterable[str], owner: str) -> bool:
    """Return whether a workload runs an image of another publisher, and no first-party image."""
    answers = {is_first_party(image, owner) for image in images}  # None if the publisher is unknown
    return False in answers and True not in answers


def _find_rollout_templates(chart: ChartFiles, context: CollectContext) -> set[str]:
    """Return the source IDs of the templates that contain `kind: Rollout`."""
    template_ids = set()
    for name, data in chart.files.items():
        if _ROLLOUT.search(data) and not name.endswith(_ARCHIVE):
            path, _folder = chart.locate(name)
            template_ids.add(source_id(context.uri(path)))
    return template_ids


def _remove_uncertain_objects(
    result: RenderedChart, request: Request, missing_dependencies: list[str], owner: str
) -> RenderedChart:
    """Return the result for a chart that lacks dependencies which may be first-party. Its workloads are then unknown.

    The exception is a workload that is replaced at once, if nothing indicates a rollout. A dependency can add further
    workloads, but this one remains.
    """
    result = replace(result, listed=[], may_have_rollouts=may_render_rollouts(request, missing_dependencies, owner))
    has_plain_deployment = any(workload.rolled_out == "at_once" for workload in result.objects or ())
    has_rollouts = any(item.kind in rollouts.OBJECTS for item in result.rollout_items) or mentions_rollouts(request)
    if has_plain_deployment and not has_rollouts:
        return replace(result, switches=[], needs=[], may_have_deployments=True)
    return replace(result, objects=None)


def _add_switches(
    result: RenderedChart, planned: PlannedChart, request: Request, output: RenderResult, context: CollectContext
) -> RenderedChart:
    """Add the values that enable the chart's Rollout (`switches`), and those that the Rollout requires (`needs`)."""
    if output.replayed:  # the search renders the chart again, so a recording must contain its result
        return replace(
            result,
            switches=None if output.switches is None else list(output.switches),
            needs=None if output.needs is None else list(output.needs),
        )
    spec = planned.spec
    omitted_by_job = None
    if planned.steps and planned.entry is not None:  # the values of a job have replaced an entry in auditor.yaml
        configured = replace(planned.with_configured or spec, set=planned.entry.set)
        omitted_by_job = find_omitted_switches(spec, configured, request, output, context)
    switches, needs = omitted_by_job or find_rollout_switches(spec, request, output, context)
    return replace(result, switches=list(switches), needs=list(needs), is_switched_off=omitted_by_job is not None)
