"""Find the direct subcharts of a chart, and whether values enable them."""

from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.template_functions import is_unknown, lookup
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.dependencies import declared_dependencies
from auditor.collectors.helm.partial.partial_values import Values, merge_layers, parse_layer, setting_layer
from auditor.collectors.helm.render import Request
from auditor.readers.text.yaml import Node


class Subchart(Struct, frozen=True):
    """A dependency of a chart, or a chart in its charts/ folder."""

    name: str
    alias: str
    """The key of its values."""
    declaration: Node | None
    chart: ChartFiles | None
    """None if it is missing."""
    path: str
    """Its folder in the parent, with `/`, or its archive."""

    def is_enabled(self, values: Values) -> bool | None:
        """Return whether the values of the parent enable the subchart, None if this is unknown."""
        if self.declaration is None:
            return True
        for path in filter(None, self.declaration.text_at("condition").replace(" ", "").split(",")):
            value = lookup(values, list(path.split(".")), None)
            if isinstance(value, bool) or is_unknown(value):
                return value if isinstance(value, bool) else None
        return None if self.declaration.get("tags") is not None else True


def list_subcharts(chart: ChartFiles) -> Iterator[Subchart]:
    """Yield each subchart once for each of its aliases. Raises Unreadable."""
    present = {name: (_extract(chart, path), path) for path, name in charts.list_subchart_paths(chart, "")}
    declared = [(node.raw_text_at("name"), node) for node in declared_dependencies(chart)]
    for name, node in declared:
        yield Subchart(name, node.raw_text_at("alias") or name, node, *present.get(name, (None, "")))
    for name in sorted(present.keys() - dict(declared).keys()):
        yield Subchart(name, name, None, *present[name])


def _extract(chart: ChartFiles, path: str) -> ChartFiles:
    """Return the subchart in a folder or archive. Raises Unreadable."""
    if path.endswith("/"):
        files, vendored = (
            {name.removeprefix(path): data for name, data in part.items() if name.startswith(path)}
            for part in (chart.files, chart.vendored)
        )
    else:
        packed = {name.partition("!")[2]: data for name, data in chart.vendored.items() if name.startswith(f"{path}!")}
        files, vendored = {name.partition("/")[2]: data for name, data in packed.items()}, {}
    metadata = charts.parse_mapping("Chart.yaml", files.get("Chart.yaml", b""))
    name, version = metadata.raw_text_at("name"), metadata.raw_text_at("version")
    return ChartFiles(chart.folder, files, vendored, name, version, metadata)


def are_disabled(request: Request, prefixes: tuple[str, ...]) -> bool:
    """Return whether conditions disable the subcharts whose rendered templates start with these prefixes."""
    chart = request.chart
    layers = map(parse_layer, request.all_values)
    values = merge_layers([*layers, *(setting_layer(*setting) for setting in request.settings)])
    subcharts = [item for item in list_subcharts(chart) if f"{chart.name}/charts/{item.alias}/" in prefixes]
    return bool(subcharts) and all(item.is_enabled(values) is False for item in subcharts)
