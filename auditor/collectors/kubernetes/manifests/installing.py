"""Replaces releases of charts that install an admission controller with the objects that these charts create."""

from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.installation import (
    CHART,
    CHARTS,
    controller_dependencies,
    controller_of_address,
    controller_of_chart,
    is_disabled,
)
from auditor.analysis.kubernetes.objects import Clusters, ManifestGap, Manifests, Object, join_clusters
from auditor.analysis.kubernetes.releases import Layer, Release, releases
from auditor.analysis.vocabulary.controllers import CONTROLLERS, ENGINES
from auditor.collectors.kubernetes.manifests import engine_charts
from auditor.collectors.kubernetes.manifests.chart_objects import (
    MAX_CHARTS,
    chart_folder,
    objects_in_values,
    rendered_objects,
)
from auditor.collectors.kubernetes.manifests.chart_values import Layers, Values
from auditor.collectors.kubernetes.manifests.delivery.chart_destinations import list_destinations
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError


def expand_charts(manifests: Manifests, context: CollectContext) -> list[Object]:
    """Replace each release of an admission controller's chart with the objects that the chart creates. Return the
    releases that charts of the repository render with known values.

    If some values are unknown, the release remains, so that other settings are unknown too.
    """
    layers, written = Layers(manifests, context), len(manifests.objects)
    installed_charts: list[tuple[str, Release, Values]] = []
    flux = FluxSources(manifests.objects)
    rendered: set[tuple[Path, str, str, Clusters]] = set()
    for obj in manifests.objects:  # grows, because charts can install others
        count = len(manifests.objects)
        for release in releases(obj, manifests.objects):
            folder = chart_folder(release, context, flux)
            if folder is None and (name := _find_remote_controller(release)):
                manifests.installations.append((name, obj))
            if folder is not None:  # its other manifests are read separately
                installed_charts += _dependency_charts(release, folder, layers, manifests)
                key = folder, release.name, release.namespace, _find_clusters(obj, folder, context)
                if key not in rendered and len(rendered) < MAX_CHARTS:
                    rendered.add(key)
                    values = layers.merge_values(release.layers, obj, folder)
                    manifests.objects += rendered_objects(release, folder, values, manifests, context)
            elif engine := controller_of_chart(release.chart):
                values = layers.merge_values(release.layers, obj)
                # A folder of another repository is unknown.
                is_chart = not release.path or release.path.startswith("charts/")
                installed_charts.append((engine, release, Values(values.node, values.whole and is_chart)))
                manifests.objects += objects_in_values(release, values.node)
            else:
                manifests.objects += objects_in_values(release, layers.merge_values(release.layers, obj).node)
        created = [inner.suspend(obj.suspension) for inner in manifests.objects[count:]]
        clusters = _find_clusters(obj, None, context) if created else obj.clusters
        created = [replace(inner, unlisted=inner.unlisted or obj.unlisted, clusters=clusters) for inner in created]
        manifests.objects[count:] = created
        manifests.running += [inner for inner in created if inner.kind in CHARTS]
    # A chart that no release installs counts with its default values.
    installed = {(release.path, engine) for engine, release, _ in installed_charts if release.path}
    for obj in manifests.objects:
        if obj.kind != CHART:
            continue
        folder = (context.root / obj.document.uri).parent.absolute()
        if folder not in {path for path, *_ in rendered}:
            _add_default_rendering(obj, folder, manifests, context)
        for engine, release, values in _dependency_charts(Release(obj), folder, layers, manifests):
            if (release.path, engine) not in installed:
                installed_charts.append((engine, release, values))
    created_releases = [
        obj for obj in manifests.objects[written:] if obj.kind in CHARTS and not (obj.altered or obj.other_environment)
    ]
    # Replace the releases of admission controllers.
    manifests.installations += [(name, release.object) for name, release, _ in installed_charts]
    installed_charts = [chart for chart in installed_charts if chart[0] in ENGINES]
    done = {id(release.object) for _, release, _ in installed_charts}
    manifests.objects = [obj for obj in manifests.objects if id(obj) not in done and obj.kind != CHART]
    for engine, release, values in installed_charts:
        manifests.objects += _objects(engine, release, values)
    return created_releases


def _add_default_rendering(chart: Object, folder: Path, manifests: Manifests, context: CollectContext) -> None:
    """Add the objects that a chart renders with its default values, and the controllers that they install."""
    values = Values(build_node({}, chart.node), whole=True)
    rendered = rendered_objects(Release(chart), folder, values, manifests, context)
    created = [obj if obj.kind in CHARTS else replace(obj, clusters=chart.clusters) for obj in rendered]
    manifests.objects += created
    manifests.running += [obj for obj in created if obj.kind in CHARTS]
    for obj in created:
        for release in releases(obj, created):
            if chart_folder(release, context) is None and (name := _find_remote_controller(release)):
                manifests.installations.append((name, obj))


def _find_clusters(obj: Object, folder: Path | None, context: CollectContext) -> Clusters:
    """Return the clusters that get the objects of a release, nothing if its `folder` contains no chart."""
    is_chart = folder is None or (folder / CHART).exists()
    return join_clusters(each.clusters for each in list_destinations(obj, context)) if is_chart else frozenset()


def _find_remote_controller(release: Release) -> str:
    """Return the controller that a release installs from its chart or its own repository, "" if there is none."""
    address = release.object.node.text_at("spec", "source", "repoURL")
    return controller_of_chart(release.chart, CONTROLLERS) or controller_of_address(address)


def _objects(engine: str, release: Release, values: Values) -> list[Object]:
    """Return the objects that a chart creates, and the release if some values are unknown."""
    obj = release.object
    is_unknown = obj.altered or bool(obj.unlisted)
    node = build_node({}, obj.node) if is_unknown else engine_charts.known_values(engine, values.node)
    complete = values.whole and node is values.node
    parts = [
        replace(_object(part, obj, complete=complete), chart_values=node)
        for part in engine_charts.chart_objects(engine, release, node, complete=complete)
    ]
    return parts if complete and parts else [*parts, replace(obj, installs_controller=engine)]


def _object(part: dict[str, object], release_object: Object, *, complete: bool) -> Object:
    node = build_node(part, release_object.node)
    group, _, version = node.text_at("apiVersion").rpartition("/")
    values = node.get("values")
    return Object(
        group,
        version,
        node.text_at("kind"),
        node.text_at("metadata", "namespace"),
        node.text_at("metadata", "name") or release_object.name,
        values or node,
        release_object.document,
        generated="whole" if complete else "part",
    )


def _dependency_charts(
    release: Release, folder: Path, layers: Layers, manifests: Manifests
) -> list[tuple[str, Release, Values]]:
    """Return the controllers that a chart in a folder installs as dependencies, with their values."""
    if not (folder / CHART).exists():
        return []
    try:
        chart = layers.file(folder / CHART)
    except (Unreadable, TextError) as error:
        uri, source = layers.context.uri(folder / CHART), release.object.document.source
        reason = f"{uri}, which may install an admission controller, could not be read: {error}"
        gap = ManifestGap(reason, source, release.object.node.line, code="file.unreadable", values=(uri,))
        manifests.unread.append(gap)
        return []
    chart_values: list[Layer] = (
        [("inside", build_node("values.yaml", release.object.node))] if (folder / "values.yaml").exists() else []
    )
    dependencies = []
    for dependency, engine, name in controller_dependencies(chart) if chart is not None else ():
        values = layers.merge_values([*chart_values, *release.layers], release.object, folder)
        if not is_disabled(dependency, values.node):
            below: Node = values.node.get(name) or build_node({}, release.object.node)
            dependency_release = replace(
                release,
                chart=engine,
                path=folder.as_posix(),
                version=dependency.text_at("version"),
                name=release.name or engine,
                namespace=release.namespace or engine,
            )
            dependencies.append((engine, dependency_release, Values(below, values.whole)))
    return dependencies
