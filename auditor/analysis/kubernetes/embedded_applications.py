"""Converts the values of a chart to the Applications and ApplicationSets of Argo CD that it creates."""

import re
from collections.abc import Iterator
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.objects import Object, objects
from auditor.analysis.kubernetes.releases import deployed_sources, releases
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import build_node, parse_embedded
from auditor.readers.text.yaml import Node, TextError

_VERSION = "argoproj.io/v1alpha1"
# upstream: argoproj/argo-helm charts/argocd-apps/values.yaml, since 0.0.1
_SPECS = {"applications": "Application", "additionalApplications": "Application", "applicationsets": "ApplicationSet"}
_OBJECTS = re.compile(r"(?i)^(?:extra|additional|raw)|(?:objects|manifests|resources|templates)$")
"""Matches the keys that contain complete objects."""
_ESCAPED = re.compile(r"\{\{ *[`\"]([^`\"]{0,200})[`\"] *\}\}")
"""Matches an expression for Argo CD in a value that the chart renders as a template."""
_MAX_DEPTH = 2
"""Levels of dependencies and sections above the keys."""


def applications_of_release(obj: Object) -> Iterator[Object]:
    """Yield the Applications in the values that an object contains."""
    for kind, layer in (layer for release in releases(obj, []) for layer in release.layers):
        for values in [layer] if kind == "values" else _parse_text(layer, obj.document) if kind == "text" else []:
            yield from find_applications(values, obj.document, 0)


def find_applications(values: Node, document: Document, depth: int) -> Iterator[Object]:
    for key, value in values.pairs():
        entries = [*value.pairs(), *((item.text_at("name"), item) for item in value.children())]
        if key in _SPECS:
            candidates = [_with_spec(_SPECS[key], name, spec) for name, spec in entries if _is_spec(spec)]
        elif _OBJECTS.search(key):
            items = [value, *(item for _, item in entries)]
            candidates = [node for item in items for node in (item, *_parse_text(item, document))]
        else:
            candidates = []
        for candidate in candidates:
            if candidate.text_at("apiVersion") == _VERSION:
                yield from filter(_deploys, objects(_unescape(candidate), document))
        if depth < _MAX_DEPTH and key not in _SPECS:
            yield from find_applications(value, document, depth + 1)


def _is_spec(node: Node) -> bool:
    """Return whether an entry is a complete `spec`. Templates of other charts complete shorter entries themselves."""
    spec = node.get("template", "spec") or node
    return node.text_at("enabled") != "false" and None not in (spec.get("project"), spec.get("destination"))


def _with_spec(kind: str, name: str, spec: Node) -> Node:
    metadata = {"name": name, "namespace": spec.get("namespace")}
    return build_node({"apiVersion": _VERSION, "kind": kind, "metadata": metadata, "spec": spec}, spec)


def _deploys(obj: Object) -> bool:
    return obj.kind in CHARTS and any(source.text_at("repoURL") for _, _, source in deployed_sources(obj))


def _parse_text(node: Node, document: Document) -> list[Node]:
    if "repoURL" in node.text:
        with suppress(TextError):
            return parse_embedded(node, document)
    return []


def _unescape(node: Node) -> Node:
    if node.entries is not None:
        return replace(node, entries={key: _unescape(value) for key, value in node.pairs()})
    if node.items is not None:
        return replace(node, items=[_unescape(item) for item in node.items])
    return replace(node, text=_ESCAPED.sub(r"\1", node.text))
