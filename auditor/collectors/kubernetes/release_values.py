"""Merges the values of a release, as far as they can be read."""

from collections.abc import Iterator
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.helmfile import skips_missing_files
from auditor.analysis.kubernetes.installation import CHART, is_disabled
from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.kubernetes.partial_templates import render
from auditor.analysis.kubernetes.releases import Release, nested_mapping
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.manifests.chart_values import Layers
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import build_node, merge_values, with_source
from auditor.readers.text.yaml import Node, TextError, decode, parse


def read_values(release: Release, context: CollectContext) -> tuple[Node, list[tuple[Node, str]]]:
    """Return the values without secrets, and each entry whose file could not be read, with the reason."""
    obj = release.object
    values, unread = build_node({}, obj.node), list[tuple[Node, str]]()
    for kind, node in release.layers:
        layers = [node] if kind == "values" else [nested_mapping(node)] if kind == "set" else []
        if kind == "beside" and is_open(node.text):
            unread.append((node, "an expression sets its name"))
        elif kind == "beside":
            path = Path(normpath((context.root / obj.document.uri).parent / node.text))
            try:
                layers = list(_read_file(path, release, context))
            except (Unreadable, TextError) as error:
                if not skips_missing_files(obj.node) or path.exists():
                    unread.append((node, str(error)))
        for layer in layers:
            values = (merge_values(values, layer) or values) if layer is not None and layer.kind == "map" else values
    return values, unread


def read_dependency_values(source: AppliedSource, context: CollectContext) -> Iterator[tuple[Node, bool]]:
    """Yield the values that a chart of the repository passes to each enabled external dependency if Argo CD installs
    it, and whether they are final. The collector `helm` reports a chart that cannot be read."""
    release, chart, layers = source.release, source.folder, Layers(Manifests(), context)
    try:
        metadata = layers.file(chart / CHART) if (chart / CHART).exists() else None
    except Unreadable, TextError:
        return
    defaults = [("inside", build_node("values.yaml", release.object.node))] if (chart / "values.yaml").exists() else []
    given = [layer for layer in release.layers if layer[0] != "lost" or layer[1].get("path") is None]  # it is `chart`
    for dependency in metadata.children("dependencies") if metadata is not None else ():
        if dependency.text_at("repository").partition(":")[0] not in {"", "file"}:
            values = layers.merge_values([*defaults, *given], release.object, chart)
            is_final = values.whole and source.unread_override is None
            known = values if values.whole else layers.merge_values(defaults, release.object, chart)
            own = known.node.get(dependency.text_at("alias") or dependency.text_at("name"))
            if own is not None and not (is_final and is_disabled(dependency, values.node)):
                yield own, is_final


def _read_file(path: Path, release: Release, context: CollectContext) -> list[Node]:
    document, environment = context.document(path), release.object.environment
    if path.suffix == ".gotmpl" and environment is not None:
        documents = render(decode(document.data), environment.template_data(release.object.node)).documents
    else:
        documents = parse(document.data)
    return [with_source(node, document.source) for node in documents]
