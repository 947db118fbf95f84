"""Render all objects of a chart for other collectors, with the locations of their templates."""

from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm import build_spec
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.deployments.deliveries import renders_deliveries
from auditor.collectors.helm.deployments.root_values import choose_root_values
from auditor.collectors.helm.prepare import ChartError, prepare
from auditor.collectors.helm.render import RenderError, render
from auditor.collectors.helm.template_lines import map_lines
from auditor.collectors.helm.workloads import parse_output
from auditor.evidence.context import CollectContext
from auditor.model.installation import Installation, Layer
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import with_lines
from auditor.readers.text.yaml import Node, TextError


def render_objects(folder: Path, installation: Installation, context: CollectContext) -> list[tuple[Document, Node]]:
    """Return the YAML documents that a chart renders. Raises Unreadable if it cannot be rendered."""
    try:
        chart = charts.load(folder)
        if chart.is_library:
            return []
        spec = replace(build_spec(str(folder), installation), digest_value="")
        values = [spec.values] if spec.values else _choose_values(chart, context)
        prepared = [prepare(replace(spec, values=each), chart, context) for each in values]
        manifests = dict.fromkeys(pair for each in prepared for pair in render(each.requests[-1][0]).manifests)
        return [
            (document, node)
            for path, text in manifests
            for document, node in _parse_manifest(chart, path, text, folder, context)
        ]
    except (ChartError, RenderError) as error:
        raise Unreadable(error.reason) from None
    except TextError as error:
        raise Unreadable(f"it does not render to valid YAML: {error.message}") from None


def _choose_values(chart: charts.ChartFiles, context: CollectContext) -> list[list[Layer]]:
    """Return the values of each installation of a chart that nothing installs. A chart that creates deliveries gets the
    same values as in the search for charts."""
    if not any(map(renders_deliveries, chart.files.values())):
        return [[]]
    folder = Path(normpath(chart.folder))
    root = Path(normpath(context.place_of(folder).root.absolute()))
    chosen = choose_root_values(folder, root, context.scope, context.root)
    return [[]] if chosen.is_undecided or not chosen.files else [[context.uri(file)] for file in chosen.files]


def _parse_manifest(
    chart: charts.ChartFiles, path: str, text: str, folder: Path, context: CollectContext
) -> list[tuple[Document, Node]]:
    """Parse the documents of a template. Their lines are those of the template, or 1 for a packed subchart."""
    file = charts.template_file(chart, path)
    is_readable = bool(file) and not file.endswith(".tgz")
    source, root = chart.locate(file) if is_readable else (folder / "Chart.yaml", folder)
    document = context.document(source, within=root)
    template = chart.files[file].decode("utf-8", "replace") if is_readable else ""
    lines = map_lines(template, text) if template else []
    return [(document, with_lines(node, lines)) for node in parse_output(text) if not node.is_null]
