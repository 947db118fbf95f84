"""Reads policies that a chart creates, and the objects through which it installs other charts (app of apps).

Charts in the repository are rendered. Other charts can contain complete objects in their values, such as the chart
`raw`.
"""

import json
import posixpath
from collections.abc import Iterator
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.repositories import repository_root
from auditor.analysis.kubernetes.applied.sources import NO_SOURCES, read_address
from auditor.analysis.kubernetes.installation import CHART, CHARTS
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.releases import Release, releases
from auditor.collectors.kubernetes import updaters
from auditor.collectors.kubernetes.manifests.chart_marks import DELIVERY_MARKS, POLICY_MARKS, chart_texts
from auditor.collectors.kubernetes.manifests.chart_values import Layers, Values
from auditor.collectors.kubernetes.policy_kinds import NAMESPACED, find_kind
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext
from auditor.model.installation import InlineValues, Installation
from auditor.readers.text import files
from auditor.readers.text.node_builder import parse_embedded
from auditor.readers.text.yaml import Node, TextError
from auditor.words import list_cited

MAX_CHARTS = 200
"""Maximum number of charts that are rendered for a cluster."""
_KEPT = CHARTS | {"Kustomization", "GitRepository"}


def add_rendered_objects(delivering: list[Object], manifests: Manifests, context: CollectContext) -> list[Object]:
    """Return the Argo CD and Flux objects that deploy other objects, including those that charts in the repository
    render (app of apps)."""
    layers, rendered = Layers(manifests, context), set[Path]()
    charts = [obj for obj in manifests.objects if obj.kind == CHART]
    objects, flux = list(delivering), FluxSources(delivering)
    for obj in (*delivering, *charts):
        is_chart = obj.kind == CHART
        for release in [Release(obj)] if is_chart else releases(obj, delivering):
            own_folder = (context.root / obj.document.uri).parent.absolute()
            folder = own_folder if is_chart else chart_folder(release, context, flux)
            if folder is not None and folder not in rendered and len(rendered) < MAX_CHARTS:
                rendered.add(folder)
                values = layers.merge_values(release.layers, obj, folder)
                output = rendered_objects(release, folder, values, Manifests(), context)
                objects += [inner for inner in output if inner.kind in _KEPT]
    return objects


def chart_folder(release: Release, context: CollectContext, flux: FluxSources = NO_SOURCES) -> Path | None:
    """Return the folder of a chart in a known repository, None for other charts."""
    manifest = context.root / release.object.document.uri
    roots = [context.place_of(manifest).root, context.root]
    if len(context.places) > 1 and (url := read_address(release, flux)):
        roots[:0] = filter(None, [repository_root(url, release.object, context)])
    for root in roots if release.possible_path else ():
        folder = Path(posixpath.normpath((root.absolute() / release.possible_path.lstrip("/")).as_posix()))
        if (folder if release.path else folder / CHART).exists():
            return folder
    return None


def rendered_objects(
    release: Release, folder: Path, values: Values, manifests: Manifests, context: CollectContext
) -> list[Object]:
    """Return the policies and installations that a chart in the repository renders.

    If it cannot be rendered, its policies are a gap. If some values are unknown, its objects are uncertain. A folder
    without Chart.yaml contains manifests, which are read separately.
    """
    if not (folder / CHART).exists():
        return []
    marks = {mark for data in chart_texts(folder) for mark in (*POLICY_MARKS, *DELIVERY_MARKS) if mark in data}
    values_text = json.dumps(values.node.plain()) if values.node.entries else "{}"
    if not marks and not any(mark.decode() in values_text for mark in POLICY_MARKS):
        return []
    installation = Installation(
        release=release.name,
        namespace=release.namespace,
        values=[] if release.object.kind == CHART else [InlineValues(inline=values_text)],
    )
    try:
        documents = context.render_chart(folder, installation, context)
    except files.Unreadable as error:
        if not marks <= {*DELIVERY_MARKS}:
            reason = f"chart {context.uri(folder)} contains admission policies, but cannot be rendered: {error.reason}"
            source, line = release.object.document.source, release.object.node.line
            names, hides = (context.uri(folder), *list_cited(error.reason)), frozenset(ADMISSION_KINDS)
            gap = ManifestGap(reason, source, line, code="helm.unrendered-policies", values=names, hides=hides)
            manifests.unread.append(gap)
        return []
    objects = [obj for document, node in documents for obj in read_objects(node, document)]
    installed = [_assign_release(obj, release, altered=not values.whole) for obj in objects if _is_kept(obj)]
    return [_with_unknown_values(obj) if obj.altered else obj for obj in installed]


def _with_unknown_values(obj: Object) -> Object:
    """Return a policy with a doubt if its template has expressions, because unknown values can change or omit it."""
    if find_kind(obj.group, obj.kind) is None or b"{{" not in obj.document.data:
        return obj
    return replace(obj, unlisted=f"values that could not be read may change {obj.kind} `{obj.name}`")


def objects_in_values(release: Release, values: Node) -> Iterator[Object]:
    """Yield the policies in the values of a chart, as objects or as text."""
    document = release.object.document
    for node in nodes(values):
        if node.kind == "map" and node.get("apiVersion") is not None:
            trees = [node]
        elif node.kind == "scalar" and any(mark.decode() in node.text for mark in POLICY_MARKS):
            try:
                trees = parse_embedded(node, document)
            except TextError:
                continue
        else:
            continue
        for embedded in trees:
            for obj in read_objects(embedded, document):
                if find_kind(obj.group, obj.kind) is not None and obj.node.text_at("metadata", "name"):
                    yield _assign_release(obj, release, altered=False)


def _assign_release(obj: Object, release: Release, *, altered: bool) -> Object:
    """Return an object with the namespace and environment of the release that installs it."""
    is_namespaced = obj.kind in NAMESPACED or obj.kind in _KEPT or obj.group in updaters.GROUPS
    return replace(
        obj,
        namespace=obj.namespace or (release.namespace if is_namespaced else ""),
        altered=altered or release.object.altered,
        other_environment=release.object.other_environment,
    )


def _is_kept(obj: Object) -> bool:
    return (
        obj.kind in _KEPT
        or obj.group in updaters.GROUPS
        or obj.is_a("", "Namespace")
        or find_kind(obj.group, obj.kind) is not None
    )
