"""Determine what the templates of a chart decide if Helm cannot render it exactly.

The templates are evaluated twice. With the values that are certain, they show which objects the chart can create, and
which it always creates. With the default values in place of the unknown ones, they show the names of these objects.
"""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path, PurePosixPath

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.template_functions import UNKNOWN, PartialMapping, lookup
from auditor.collectors.helm import ChartSpec, local_dependencies
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.partial.partial_objects import PartialObject, read_objects
from auditor.collectors.helm.partial.partial_rendering import Renderer
from auditor.collectors.helm.partial.partial_values import Values, merge_layers, parse_layer, setting_layer
from auditor.collectors.helm.prepare import DEFAULT_DIGEST_VALUE, ChartError, list_digest_values, read_values
from auditor.collectors.helm.render import Request
from auditor.collectors.helm.subcharts import Subchart, list_subcharts
from auditor.collectors.helm.templates import is_template
from auditor.collectors.helm.third_party import only_third_party, repository_owner
from auditor.collectors.helm.value_entries import POST_RENDERED
from auditor.collectors.helm.workloads import Container
from auditor.evidence.context import CollectContext
from auditor.model import installation
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError

MAX_CHARTS = 100
_WITHOUT_DIGEST = re.compile(r"[^@$]+|[^@]*(:(?![0-9a-f]{64})\w[\w.-]*)")
"""Matches an image that is completely known, or that ends with a known tag."""
_SERVICES = frozenset({"Deployment", "StatefulSet", "DaemonSet"})
type _Key = tuple[str, str, int, int]
"""Identifies an object: the aliases of its subcharts, its file, its line, and its number among those of this line."""


class Workload(Struct, frozen=True):
    """An object that the chart creates with all possible values."""

    kind: str
    name: str
    file: str
    line: int
    images: list[str]
    """Its images with the default values in place of unknown ones."""
    without_digest: list[Container]
    """The containers whose images have no digest with any possible values."""


class Outline(Struct, frozen=True):
    """What a chart creates with the values that it may be deployed with."""

    chart: ChartFiles
    owner: str
    kinds: frozenset[str] | None
    """The kinds that it can create, None for any."""
    workloads: list[Workload]
    may_have_deployments: bool
    """Whether it can create further Deployments."""
    has_other_products: bool
    """Whether it has dependencies of other publishers, which were not evaluated."""


def outline_chart(spec: ChartSpec, folder: Path, context: CollectContext, *, lacks_values: bool) -> Outline | None:
    """Return the outline of a chart, None if its templates decide nothing.

    `lacks_values`: whether the chart is deployed with more values files than the known ones.
    """
    if spec.changed_by or any(path.endswith(POST_RENDERED) for path in spec.files):
        return None
    try:
        chart = charts.load(folder)
        if not spec.default_values:
            chart.files.pop("values.yaml", None)
        local_dependencies.add_local_dependencies(chart, context.place_of(folder).codeowners_root)
        return _build_outline(spec, chart, context, lacks_values=lacks_values)
    except Unreadable, TextError, RecursionError:
        return None


def _build_outline(spec: ChartSpec, chart: ChartFiles, context: CollectContext, *, lacks_values: bool) -> Outline:
    texts = [_read_if_possible(layer, chart, context) for layer in spec.values]
    if lacks_values:  # inline values override the missing files
        texts.insert(len(texts) - len(list(takewhile(_is_inline, reversed(spec.values)))), None)
    known = tuple(text for text in texts if text is not None)
    traced = {key: value for key, value in spec.set.items() if value != installation.UNKNOWN}
    request = Request(chart, known, tuple(traced.items()), spec.release, spec.namespace)
    owner = repository_owner(request, context)
    others = {item.name for item in list_subcharts(chart) if _is_other_product(item, request, owner)}
    digests = [
        setting_layer(name, UNKNOWN) for name in list_digest_values(spec, chart, known) or [DEFAULT_DIGEST_VALUE]
    ]
    settings = [setting_layer(*setting) for setting in request.settings]
    untraced = [setting_layer(key, UNKNOWN) for key in spec.set if key not in traced]
    layers = [PartialMapping() if text is None else parse_layer(text) for text in texts]
    evaluation = _Evaluation(request, others, [*layers, *digests, *settings, *untraced])
    if evaluation.changes_values:
        evaluation = _Evaluation(request, others, [PartialMapping()], trusts_mappings=False)
    objects = evaluation.objects
    likely = _Evaluation(request, others, [*map(parse_layer, known), *settings]).objects
    kinds = frozenset(kind for item in objects.values() for kind in item.kinds or ())
    # Unknown values can make a generic chart of another publisher run the application.
    may_hold_application = evaluation.has_other_products and None in texts and kinds.isdisjoint(_SERVICES)
    is_open = may_hold_application or any(item.kinds is None for item in objects.values())
    return Outline(
        chart,
        owner,
        None if is_open else kinds,
        [_describe(item, likely.get(key), key[1]) for key, item in objects.items() if item.kind],
        any(not item.kind and "Deployment" in (item.kinds or ()) for item in objects.values()),
        evaluation.has_other_products,
    )


def _is_inline(layer: installation.Layer) -> bool:
    return isinstance(layer, installation.InlineValues)


def _read_if_possible(layer: installation.Layer, chart: ChartFiles, context: CollectContext) -> str | None:
    try:
        return read_values(layer, chart, context)
    except ChartError:
        return None


def _is_other_product(subchart: Subchart, request: Request, owner: str) -> bool:
    location = subchart.declaration.text_at("repository") if subchart.declaration is not None else ""
    return "://" in location and only_third_party(request, [subchart.name], owner)


def _describe(item: PartialObject, likely: PartialObject | None, file: str) -> Workload:
    """Return a workload with the names that it has with the default values."""
    likely = likely if likely is not None and likely.kind == item.kind else item
    name = likely.name if likely.name and UNKNOWN not in likely.name else f"({PurePosixPath(file).name}:{item.line})"
    without_digest = []
    for container in item.containers:
        if match := _WITHOUT_DIGEST.fullmatch(container.image):
            shown = next((other for other in likely.containers if other.line == container.line), container)
            shown = container if UNKNOWN not in container.image + container.name else shown
            is_complete = _WITHOUT_DIGEST.fullmatch(shown.image) and UNKNOWN not in shown.image
            if container.image[0] not in ":/":
                image = shown.image if is_complete and shown.image[0] not in ":/" else f"IMAGE{match[1] or ''}"
                label = shown.name.replace(UNKNOWN, "NAME")
                without_digest.append(replace(shown, object=f"{item.kind}/{name}", name=label, image=image))
    images = [container.image for container in likely.containers]
    return Workload(item.kind, name, file, item.line, images, without_digest)


class _Evaluation:
    """The objects that a chart and its subcharts can create with certain values."""

    def __init__(
        self, request: Request, others: set[str], layers: list[Values], *, trusts_mappings: bool = True
    ) -> None:
        """`others`: the dependencies to ignore. Raises Unreadable or TextError."""
        templates = sorted(request.chart.all_files(), key=lambda pair: (pair[0].count("/"), pair[0]), reverse=True)
        texts = (data.decode("utf-8-sig", "replace") for path, data in templates if is_template(path))
        self._renderer = Renderer(texts, trusts_mappings=trusts_mappings)
        self._release = PartialMapping(Name=request.release, Namespace=request.namespace, Service="Helm")
        self._others, self._charts = others, 0
        self._counts = Counter[tuple[str, str, int]]()
        self.has_other_products = False
        self.objects: dict[_Key, PartialObject] = {}
        self._add_chart(request.chart, layers, (), "", is_certain=True)
        self.changes_values = self._renderer.changes_mappings

    def _add(self, aliases: tuple[str, ...], file: str, item: PartialObject) -> None:
        place = ("/".join(aliases), file, item.line)
        self._counts[place] += 1
        self.objects[(*place, self._counts[place])] = item

    def _add_chart(
        self, chart: ChartFiles, layers: list[Values], aliases: tuple[str, ...], path: str, *, is_certain: bool
    ) -> None:
        self._charts += 1
        if self._charts > MAX_CHARTS:
            raise Unreadable("it has too many subcharts")
        subcharts = list(list_subcharts(chart))
        values = merge_layers([*_default_layers(chart, subcharts), *layers])
        for name, item in self._render(chart, values, aliases[-1] if aliases else chart.name):
            file = path if path.endswith(".tgz") else path + name
            self._add(aliases, file, item if is_certain else PartialObject(item.kinds, item.line))
        for subchart in subcharts:
            is_enabled = subchart.is_enabled(values)
            if is_enabled is False or (subchart.chart is not None and subchart.chart.is_library):
                continue
            if not aliases and subchart.name in self._others:
                self.has_other_products = True
            elif subchart.chart is None:
                self._add(aliases, "Chart.yaml", PartialObject(None, 1))
            else:
                own, shared = (lookup(values, [key], None) for key in (subchart.alias, "global"))
                inner = [own if isinstance(own, dict) else PartialMapping(), {"global": shared or {}}]
                inner_path = path if path.endswith(".tgz") else path + subchart.path
                is_always = is_certain and is_enabled is True
                self._add_chart(subchart.chart, inner, (*aliases, subchart.alias), inner_path, is_certain=is_always)

    def _render(self, chart: ChartFiles, values: Values, name: str) -> Iterator[tuple[str, PartialObject]]:
        """Yield the objects of the chart's own templates, with their files."""
        version = chart.metadata.raw_text_at("appVersion") if chart.metadata is not None else ""
        metadata = PartialMapping(Name=name, Version=chart.version, AppVersion=version)
        data = PartialMapping(Values=values, Release=self._release, Chart=metadata)
        for path, content in chart.files.items():
            file = PurePosixPath(path)
            if file.parts[0] == "templates" and not file.name.startswith("_") and file.name != "NOTES.txt":
                lines = self._renderer.render(content.decode("utf-8-sig", "replace"), data)
                yield from ((path, item) for item in read_objects(lines))


def _default_layers(chart: ChartFiles, subcharts: list[Subchart]) -> Iterator[Values]:
    """Yield the default values of a chart, after those that it gets from its subcharts."""
    if any(item.declaration is not None and item.declaration.get("import-values") is not None for item in subcharts):
        yield PartialMapping()
        return
    for item in subcharts:
        yield {item.alias: parse_layer(item.chart.files.get("values.yaml", b"")) if item.chart else PartialMapping()}
    yield parse_layer(chart.files.get("values.yaml", b""))
