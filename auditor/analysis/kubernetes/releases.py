"""Finds the charts that objects of delivery tools install, and the values in the order in which they apply."""

import posixpath
import re
from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.installation import CHARTS, HELM_RELEASE, HELMFILE, controller_of_chart
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_open, items
from auditor.analysis.vocabulary.controllers import FLAGGER
from auditor.readers.text import scalars
from auditor.readers.text.yaml import Node

Layer = tuple[str, Node]
"""A source of values, and the node that defines it. `values`: a mapping; `text`: YAML in a string; `inside`: a file of
the chart; `beside`: a file beside the object; `held`: a ConfigMap or Secret; `set`: a `name` with its `value`; `lost`:
values that cannot be read."""
FILE = "file"
"""Tag of a value that is the content of a file beside the object. The node's text is the path."""
_INDEXED = re.compile(r"[\[{]")
_HELMFILE_CHANGES = ("jsonPatches", "strategicMergePatches", "transformers", "postRenderer")


class Release(Struct, frozen=True):
    """An installation of a chart."""

    object: Object
    chart: str = ""
    """Name or address of the chart."""
    path: str = ""
    """Folder of the chart, if it is in a repository."""
    name: str = ""
    namespace: str = ""
    version: str = ""
    """Version as written."""
    layers: list[Layer] = []

    @property
    def is_post_rendered(self) -> bool:
        """Return whether helmfile or Terraform changes the output of the chart."""
        settings = [self.object.node.get(key) for key in (*_HELMFILE_CHANGES, "postrender")]
        return any(layer is setting for _, layer in self.layers for setting in settings)

    @property
    def possible_path(self) -> str:
        """Return the folder of the chart, provided that it exists. For helmfile and Terraform, `charts/shop` is a folder
        if there is one, and otherwise a chart in the Helm repository `charts`."""
        # upstream: helm/helm pkg/action/install.go, since 3.0
        if self.path or self.object.kind not in {HELMFILE, HELM_RELEASE} or not self.chart or ":" in self.chart:
            return self.path
        return _resolve_folder(self.object, self.chart)


def releases(obj: Object, objects: list[Object]) -> Iterator[Release]:
    """Return the charts that an object installs. `objects`: all objects, because some refer to others."""
    if obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease"):
        yield _flux(obj, objects)
    elif obj.is_a("argoproj.io", "Application", "ApplicationSet"):
        yield from (read_argo_release(obj, application, source) for application, _, source in deployed_sources(obj))
    elif obj.is_a("helm.cattle.io", "HelmChart"):
        yield _k3s(obj, objects)
    elif obj.kind == "HelmChartInflationGenerator":
        yield _kustomize(obj)
    elif obj.kind == HELMFILE:
        yield _helmfile(obj)
    elif obj.kind == HELM_RELEASE:
        yield _terraform(obj)


def mesh_provider(objects: list[Object]) -> str:
    """Return the service mesh that Flagger's chart is configured for, "" if no file sets it."""
    provider = ""
    for release in (release for obj in objects if obj.kind in CHARTS for release in releases(obj, objects)):
        if release.chart.rstrip("/").rpartition("/")[2] == FLAGGER:
            for how, node in release.layers:
                if how == "values":
                    provider = node.text_at("meshProvider") or provider
                elif how == "set" and node.text_at("name") == "meshProvider":
                    provider = node.text_at("value")
    return provider


def _flux(obj: Object, objects: list[Object]) -> Release:
    spec = obj.node.get("spec") or obj.node
    chart, version = spec.text_at("chart", "spec", "chart"), spec.text_at("chart", "spec", "version")
    reference = spec.text_at("chartRef", "name")
    sources = (each for each in objects if each.is_a("source.toolkit.fluxcd.io", spec.text_at("chartRef", "kind")))
    if reference and (source := next((each.node for each in sources if each.name == reference), None)):
        chart = source.text_at("spec", "url") or source.text_at("spec", "chart")
        selected = source.text_at("spec", "ref", "tag") or source.text_at("spec", "ref", "semver")
        version = selected or source.text_at("spec", "version")
    home = spec.text_at("targetNamespace")
    layers: list[Layer] = [("inside", file) for file in spec.children("chart", "spec", "valuesFiles")]
    layers += [("held", reference) for reference in items(spec, "valuesFrom")]
    layers += _layer_at(spec, "values", "values")
    layers += _layer_at(spec, "lost", "postRenderers")
    name = spec.text_at("releaseName") or (f"{home}-{obj.name}" if home else obj.name)
    inside = spec.text_at("chart", "spec", "sourceRef", "kind") == "GitRepository" or chart.startswith((".", "/"))
    return Release(obj, chart or reference, chart if inside else "", name, home or obj.namespace, version, layers)


def deployed_sources(obj: Object) -> Iterator[tuple[Node, Node, Node]]:
    """Return what an Application, or the template of an ApplicationSet, deploys: (object, `spec`, source) for each
    source."""
    application = obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else obj.node
    spec = application.get("spec") if application is not None else None
    if application is not None and spec is not None:
        # upstream: argoproj/argo-cd pkg/apis/application/v1alpha1/types.go, since 2.6
        sources = tuple(items(spec, "sources")) or (spec.get("source"),)
        for source in filter(None, (*sources, spec.get("sourceHydrator", "drySource"))):
            yield application, spec, source


def read_argo_release(obj: Object, application: Node, source: Node) -> Release:
    """Return the release of one source of an Application, or of the template of an ApplicationSet."""
    helm = source.get("helm") or Node(source.line, source.column, "", "map", entries={})
    layers: list[Layer] = [("inside", file) for file in helm.children("valueFiles")]
    # upstream: argoproj/argo-cd pkg/apis/application/v1alpha1/types.go, since 2.6
    layers += _layer_at(helm, "values", "valuesObject") or _layer_at(helm, "text", "values")
    layers += [("set", parameter) for parameter in items(helm, "parameters")]
    layers += _layer_at(helm, "lost", "fileParameters")
    layers += _layer_at(obj.node.get("spec") or obj.node, "lost", "templatePatch")
    address, path = source.text_at("repoURL"), source.text_at("path")
    chart = source.text_at("chart") or (address if address.startswith("oci://") else path)
    if "{{" in chart:  # a generator sets the name
        texts = _texts(obj.node.get("spec", "generators"))
        chart = next((text for text in texts if text in {"kyverno", "policy-controller", "connaisseur"}), chart)
        layers.append(("lost", source))
    name = helm.text_at("releaseName") or application.text_at("metadata", "name")
    namespace = application.text_at("spec", "destination", "namespace")
    return Release(obj, chart, path if chart == path else "", name, namespace, source.text_at("targetRevision"), layers)


def _k3s(obj: Object, objects: list[Object]) -> Release:
    spec = obj.node.get("spec") or obj.node
    overrides = (o.node.get("spec") for o in objects if o.is_a(obj.group, "HelmChartConfig") and o.name == obj.name)
    layers = [layer for each in filter(None, (spec, *overrides)) for layer in _layer_at(each, "text", "valuesContent")]
    layers += [("set", argo_parameter(name, value)) for name, value in spec.pairs("set")]
    namespace = spec.text_at("targetNamespace") or obj.namespace
    return Release(obj, spec.text_at("chart"), "", obj.name, namespace, spec.text_at("version"), layers)


def _kustomize(obj: Object) -> Release:
    """Return the chart of an entry in `helmCharts`, or in the older `helmChartInflationGenerator`."""
    node, is_generator = obj.node, obj.node.get("chartName") is not None
    files = _layer_at(node, "beside", "values" if is_generator else "valuesFile")
    inline = [] if is_generator else _layer_at(node, "values", "valuesInline")
    how = node.text_at("valuesMerge")
    # upstream: kubernetes-sigs/kustomize api/internal/builtins/HelmChartInflationGenerator.go, since 4.1
    layers = inline if how == "replace" else [*inline, *files] if how == "merge" else [*files, *inline]
    layers = [*layers, *(("beside", file) for file in node.children("additionalValuesFiles"))]
    chart = node.text_at("chartName" if is_generator else "name")
    version = node.text_at("chartVersion" if is_generator else "version")
    name, namespace = node.text_at("releaseName") or chart, node.text_at("namespace") or obj.namespace
    return Release(obj, chart, "", name, namespace, version, layers)


def _helmfile(obj: Object) -> Release:
    """Return a release of helmfile. Secrets override values, and `set` overrides both."""
    # upstream: helmfile/helmfile pkg/state/state.go, since 0.150
    node = obj.node
    layers = [layer for key in ("inherit", "valuesPathPrefix") for layer in _layer_at(node, "lost", key)]
    layers += [("lost", node)] if node.text_at("reuseValues") == "true" else []
    values = [*node.children("valuesTemplate"), *node.children("values")]
    layers += [("beside" if value.kind == "scalar" else "values", value) for value in values]
    layers += _layer_at(node, "lost", "secrets")
    for entry in (entry for key in ("setTemplate", "set", "setString") for entry in items(node, key)):
        layers.append(_set_layer(entry, entry.get("value") or entry.get("values")))
    for key in ("env", *_HELMFILE_CHANGES):
        layers += _layer_at(node, "lost", key)
    return _declared_release(obj, layers)


def _terraform(obj: Object) -> Release:
    """Return a `helm_release` of Terraform."""
    # upstream: hashicorp/terraform-provider-helm helm/resource_helm_release.go, since 3.0
    node = obj.node
    layers: list[Layer] = [("lost", node)] if node.text_at("reuse_values") not in {"", "false"} else []
    for key in ("values", "set", "set_list", "set_sensitive", "set_wo"):
        setting = node.get(key)
        if setting is not None and setting.items is None:
            layers.append(("lost", setting))
        for entry in setting.children() if setting is not None else ():
            if key != "values":
                layers.append(_set_layer(entry, entry.get("value")))
            elif entry.tag == FILE:
                layers.append(("beside", entry))
            else:
                layers.append(("values" if entry.kind == "map" else "text", entry))
    return _declared_release(obj, [*layers, *_layer_at(node, "lost", "postrender")])


def _set_layer(setting: Node, value: Node | None) -> Layer:
    name = setting.text_at("name")
    return ("lost", setting) if value is None or not name or is_open(name) else ("set", argo_parameter(name, value))


def _declared_release(obj: Object, layers: list[Layer]) -> Release:
    """Return a release of helmfile or Terraform. If an expression sets the chart, the name of the release identifies
    it."""
    chart, name, namespace = (obj.node.text_at(key) for key in ("chart", "name", "namespace"))
    if is_open(chart) and controller_of_chart(name):
        chart, layers = name, [*layers, ("lost", obj.node)]
    path = _resolve_folder(obj, chart) if chart.startswith((".", "/")) else ""
    name, namespace = ("" if is_open(text) else text for text in (name, namespace))
    return Release(obj, chart, path, name, namespace, obj.node.text_at("version"), layers)


def _resolve_folder(obj: Object, chart: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(obj.document.uri), chart))


def argo_parameter(name: str, value: Node) -> Node:
    """Return `name: value` in the form of an Argo CD parameter."""
    return _mapping_at(value, {"name": Node(value.line, value.column, "", "str", name), "value": value})


def _mapping_at(at: Node, entries: dict[str, Node]) -> Node:
    return Node(at.line, at.column, at.pointer, "map", entries=entries, source=at.source)


def nested_mapping(parameter: Node) -> Node | None:
    """Return the mapping that `--set a.b=value` produces, None if the path contains a list index."""
    name, value = parameter.text_at("name"), parameter.get("value")
    if not name or _INDEXED.search(name) or value is None:
        return None
    mapping = value
    if value.kind == "scalar":
        mapping = Node(
            value.line, value.column, value.pointer, scalars.resolve_tag(value.text), value.text, source=value.source
        )
    for key in reversed(re.split(r"(?<!\\)\.", name)):
        mapping = _mapping_at(value, {key.replace("\\.", "."): mapping})
    return mapping


def _layer_at(node: Node, kind: str, key: str) -> list[Layer]:
    """Return the values at a key as a layer, [] if there are none."""
    value = node.get(key)
    if value is None or value.is_null or not (value.text or value.entries or value.items):
        return []
    return [(kind, value)]


def _texts(node: Node | None) -> Iterator[str]:
    pending = [node] if node is not None else []
    while pending:
        current = pending.pop()
        if current.kind == "scalar":
            yield current.text
        else:
            pending += [*current.children(), *(current.entries or {}).values()]
