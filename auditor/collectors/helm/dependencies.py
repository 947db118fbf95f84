"""Dependencies that a chart declares, but that charts/ does not contain. The objects of the chart itself can still be
rendered; the objects of the missing dependencies are unknown."""

import hashlib
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.rollouts import is_supported
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.render import RenderError, RenderResult, Request, render
from auditor.collectors.helm.workloads import find_containers, find_objects, parse_output
from auditor.readers.text.yaml import Node, TextError

_VALUE_REFERENCE = r"""\.Values(?:\.{0}(?![\w-])((?:\.\w+)*)|[ \t]+"{0}"((?:[ \t]+"[^"]*")*))"""
"""Matches references to the values of a dependency in templates: `.Values.redis.host` and `index .Values "redis"
"host"`."""
_ASSIGNMENT = re.compile(
    r'\{\{-? *(\$\w+) *:= *(?:\.Values\.(\w+)|index \.Values "([\w-]+)")(?: *\| *default dict)? *-?\}\}'
)
_DIG = re.compile(r'\bdig((?: "\w+"){1,9}) (?:"[^"]*"|\w+) \.Values\.([\w-]+)(?![\w.-])')


def find_missing(chart: ChartFiles) -> list[str]:
    """Return the names of missing dependencies, sorted. Helm refuses to render such a chart, even if they are disabled.
    Raises Unreadable."""
    present = {name for _, name in charts.list_subchart_paths(chart, "")}
    return sorted({dependency.raw_text_at("name") for dependency in declared_dependencies(chart)} - present - {""})


def list_declared(chart: ChartFiles) -> Iterator[tuple[str, str, str]]:
    """Yield name, version range and repository of each declared dependency."""
    for dependency in declared_dependencies(chart):
        yield dependency.raw_text_at("name"), dependency.raw_text_at("version"), dependency.raw_text_at("repository")


def add_placeholders(chart: ChartFiles, names: Collection[str], used_values: Iterable[str] = ()) -> None:
    """Add a chart with one ConfigMap for each missing dependency, so that Helm renders everything else. Helm omits
    placeholders that `condition` or `tags` disable.

    `used_values`: values of the chart that the placeholders also set. Raises TextError if the declaring file contains a
    cycle.
    """
    file = _declaring_file(chart)
    tree = charts.parse_mapping(file, chart.files[file]).plain()
    values: dict[str, object] = dict.fromkeys(used_values, "auditor")
    for node, entry in zip(declared_dependencies(chart), tree["dependencies"], strict=True):
        if node.raw_text_at("name") in names:
            entry["version"] = "*"
            # default values of the placeholder enable it, with priority over `tags` and later conditions
            values |= dict.fromkeys(node.raw_text_at("condition").replace(" ", "").split(","), True)
    chart.files[file] = json.dumps(tree).encode()
    for name in names:
        config_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": _placeholder_name(name)}}
        metadata = {"apiVersion": "v2", "name": name, "version": "1.0.0"}
        placeholder_values = _nest_values(values, find_value_keys(chart, [name]))
        for path, content in {
            "Chart.yaml": metadata,
            "templates/mark.yaml": config_map,
            "values.yaml": placeholder_values,
        }.items():
            chart.files[f"charts/{_placeholder_name(name)}/{path}"] = json.dumps(content).encode()


def find_enabled(rendering: RenderResult, names: Iterable[str]) -> list[str]:
    """Return the missing dependencies that are enabled, so that more is deployed than was rendered."""
    return [name for name in names if any(_placeholder_name(name) in text for _, text in rendering.manifests)]


def _placeholder_name(name: str) -> str:
    """Return a safe name for the chart and folder of a placeholder."""
    return f"auditor-stands-in-for-{hashlib.sha256(name.encode()).hexdigest()[:16]}"


def may_affect_chart(request: Request, rendering: RenderResult | None, names: Collection[str]) -> bool:
    """Return whether the values of missing dependencies may change the objects of the chart itself.

    The chart can import their values, and its templates can read them. If a template reads a value that the chart does
    not set, the chart is rendered again with a text for this value, and the results are compared. Without `rendering`,
    any such reference counts.
    """
    chart = request.chart
    if any(
        dependency.raw_text_at("name") in names and dependency.get("import-values") is not None
        for dependency in declared_dependencies(chart)
    ):
        return True
    value_keys = find_value_keys(chart, names)
    used_values = set(_find_used_values(request, value_keys))
    if not used_values or rendering is None or used_values & value_keys:  # the templates use all values of a dependency
        return bool(used_values)
    changed_chart = replace(chart, files=dict(chart.files))
    add_placeholders(changed_chart, names, sorted(used_values))
    try:
        return relevant_output(render(replace(request, chart=changed_chart))) != relevant_output(rendering)
    except RenderError, TextError:
        return True


def _find_used_values(request: Request, value_keys: Iterable[str]) -> Iterator[str]:
    """Yield the values of dependencies that templates read and that neither the chart nor its deployment sets."""
    own_files = {
        path: data for path, data in request.chart.files.items() if path.startswith(("templates/", "values.yaml"))
    }
    texts = [*(data.decode("utf-8", "replace") for data in own_files.values()), *request.values]
    set_values = {*dict(request.settings), *charts.flatten_texts(request.all_values)}
    for name in value_keys:
        pattern = re.compile(_VALUE_REFERENCE.format(re.escape(name)))
        for match in (match for text in texts for match in pattern.finditer(_expand_variable(text, name))):
            dotted, quoted = match.groups(default="")
            path = name + (dotted or "".join(f".{key}" for key in re.findall(r'"([^"]*)"', quoted)))
            if path not in set_values:
                yield path


def _expand_variable(text: str, key: str) -> str:
    """Return a template that reads the values below a key by their paths, instead of through a variable or `dig`."""
    if found := next((each for each in _ASSIGNMENT.finditer(text) if key in each.groups()), None):
        text = re.sub(rf"{re.escape(found[1])}\b", f".Values.{key}", text.replace(found[0], ""))
    return _DIG.sub(r'index .Values "\2"\1', text)


def relevant_output(rendering: RenderResult) -> list[object]:
    """Return the parts of a rendering that controls evaluate: images of containers, and rollouts."""
    output: list[object] = []
    for _, text in rendering.manifests:
        documents = parse_output(text)
        output += [(item.object, item.name, item.role, item.image) for item in find_containers(documents)]
        for item in find_objects(documents):
            if is_supported(item.group, item.kind):
                parts = item.node.pairs("spec")
                output.append(
                    (item.kind, item.name, [(key, value.plain()) for key, value in parts if key != "template"])
                )
    return output


def _nest_values(values: Mapping[str, object], value_keys: Collection[str]) -> dict[str, object]:
    """Return values as the dependency itself defines them: `redis.host` becomes `host`."""
    nested: dict[str, Any] = {}
    for path in sorted(values, key=len, reverse=True):  # longer paths first
        name, *parents = path.split(".")
        if name in value_keys and parents:
            *parents, last = parents
            target = nested
            for key in parents:
                target = target.setdefault(key, {})
            target.setdefault(last, values[path])
    return nested


def find_value_keys(chart: ChartFiles, names: Collection[str]) -> set[str]:
    """Return the names or aliases under which the values of these dependencies are set."""
    return {
        dependency.raw_text_at("alias") or dependency.raw_text_at("name")
        for dependency in declared_dependencies(chart)
        if dependency.raw_text_at("name") in names
    }


def _declaring_file(chart: ChartFiles) -> str:
    """Return the file that declares the dependencies. Charts for Helm 2 have a separate one."""
    is_in_chart_file = chart.metadata is not None and chart.metadata.get("dependencies") is not None
    return "Chart.yaml" if is_in_chart_file or "requirements.yaml" not in chart.files else "requirements.yaml"


def declared_dependencies(chart: ChartFiles) -> Iterator[Node]:
    """Yield the entries of `dependencies`. Raises Unreadable."""
    file = _declaring_file(chart)
    yield from charts.parse_mapping(file, chart.files[file]).children("dependencies")
