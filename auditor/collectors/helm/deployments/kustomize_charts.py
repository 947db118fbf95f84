"""Find the charts of a repository that kustomizations render, and their values."""

from collections.abc import Iterator
from os.path import normpath, relpath
from pathlib import Path

from auditor.analysis.kubernetes.definitions import without_definitions
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import releases
from auditor.analysis.kubernetes.values import items
from auditor.collectors.helm.defaults import folder_names, is_production_name
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.layers import build_inline
from auditor.model.installation import Layer
from auditor.readers.text.document import Document
from auditor.readers.text.kustomization_keys import may_render_charts, parse_kustomization_file
from auditor.readers.text.yaml import Node, TextError, is_template

_GENERATOR = "HelmChartInflationGenerator"


def find_kustomize_charts(data: bytes, path: Path, root: Path) -> Iterator[Delivery]:
    """Yield the charts below `root` that a kustomization or its generator renders. Raises TextError for invalid
    YAML."""
    if not may_render_charts(without_definitions(data)):
        return
    try:
        documents = parse_kustomization_file(data)
    except TextError:
        if is_template(data):
            return
        raise
    for document in documents:
        chart_home = document.text_at("helmGlobals", "chartHome")
        nodes = [*items(document, "helmCharts"), *items(document, "helmChartInflationGenerator")]
        for node in [document] if document.text_at("kind") == _GENERATOR else nodes:
            folder = _chart_folder(node, path.parent, node.text_at("chartHome") or chart_home or "charts")
            if folder.is_relative_to(root) and (folder / CHART_FILE).is_file():
                yield _build_delivery(node, folder, document.text_at("namespace"), path, root)


def _chart_folder(node: Node, base: Path, chart_home: str) -> Path:
    """Return the folder of a chart, which may have been downloaded earlier."""
    # upstream: kubernetes-sigs/kustomize api/internal/builtins/HelmChartInflationGenerator.go, since 5.0
    name, version = (
        node.text_at(key) or node.text_at(old_key)
        for key, old_key in (("name", "chartName"), ("version", "chartVersion"))
    )
    download_folder = f"{name}-{version}" if version and (node.text_at("repo") or node.text_at("chartRepo")) else ""
    return Path(normpath(base / chart_home / download_folder / name))


def _build_delivery(node: Node, folder: Path, namespace: str, path: Path, root: Path) -> Delivery:
    """Build the deployment of a chart. `valuesMerge` decides the order of its values. Raises TextError."""
    (release,) = releases(Object("", "", _GENERATOR, namespace, "", node, Document("", "", b"")), [])
    values: list[Layer] = []
    for kind, layer in release.layers:
        values += [relpath(normpath(path.parent / layer.text), root)] if kind == "beside" else build_inline(kind, layer)
    return Delivery(
        folder=folder,
        repository=root,
        values=values,
        release=release.name,
        namespace=release.namespace,
        declared_in=path,
        production=is_production_name([release.namespace, release.name, *folder_names(path.parent, root)]),
    )
