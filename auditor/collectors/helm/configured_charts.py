"""Find the charts that the entries in auditor.yaml name, and add the deliveries that install them."""

from collections.abc import Callable
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm import DEFAULT_NAMESPACE, ChartSpec, Config, merge
from auditor.collectors.helm.value_entries import is_unread
from auditor.discovery.base import Tree
from auditor.model.installation import Installation
from auditor.readers.text import globs
from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node


def find_charts(root: Path, path: str) -> list[Path]:
    """Return the folders that the `path` of an entry stands for."""
    if not globs.has_pattern(path, root):
        return [(root / path).absolute()]
    return [folder.absolute() for folder in globs.find(path, root) if (folder / "Chart.yaml").is_file()]


def list_configured(chart: Path, tree: Tree) -> list[Installation]:
    """Return the installations for production that auditor.yaml declares for a chart, with absolute paths. Entries
    without values and guesses declare none."""
    from auditor.collectors.helm.prepare import resolve_path

    installations = []
    for node in tree.chart_entries:
        try:
            (spec,) = merge([Config(charts=[decode_node(ChartSpec, node)])])[0].charts
        except Mismatch:  # the validation of the configuration reports it
            continue
        is_declared = (spec.values or spec.set) and not spec.values_assumed and not any(map(is_unread, spec.files))
        if is_declared and spec.production and normpath(chart) in map(normpath, find_charts(tree.base, spec.path)):
            values = [
                normpath(resolve_path(tree.base, chart, each)) if isinstance(each, str) else each
                for each in spec.values
            ]
            namespace = "" if spec.namespace == DEFAULT_NAMESPACE else spec.namespace
            installations.append(Installation(release=spec.release, namespace=namespace, values=values, set=spec.set))
    return installations


def add_deliveries(options: Node, root: Path, discover: Callable[[list[Path]], list[dict[str, object]]]) -> Node:
    """Return the options of `sources.helm` with an entry for each delivery. `discover` returns these for the configured
    charts. Invalid options stay unchanged, so that their validation fails."""
    charts = options.get("charts")
    if charts is None or charts.items is None:
        return options
    paths = filter(None, (entry.text_at("path") for entry in charts.items))
    folders = dict.fromkeys(Path(normpath(folder)) for path in paths for folder in find_charts(root, path))
    present = {entry.text_at("delivery") for entry in charts.items}
    added = [build_node(entry, charts) for entry in discover(list(folders)) if entry["delivery"] not in present]
    if not added:
        return options
    return replace(options, entries={**dict(options.pairs()), "charts": replace(charts, items=[*charts.items, *added])})
