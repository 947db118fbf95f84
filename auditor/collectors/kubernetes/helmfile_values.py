"""Merges the values that helmfile gives a release, as far as they can be read."""

from __future__ import annotations

from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.helmfile import skips_missing_files
from auditor.analysis.kubernetes.partial_templates import render
from auditor.analysis.kubernetes.releases import Release, nested_mapping
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import exists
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
                if not skips_missing_files(obj.node) or exists(path):
                    unread.append((node, str(error)))
        for layer in layers:
            values = (merge_values(values, layer) or values) if layer is not None and layer.kind == "map" else values
    return values, unread


def _read_file(path: Path, release: Release, context: CollectContext) -> list[Node]:
    document, environment = context.document(path), release.object.environment
    if path.suffix == ".gotmpl" and environment is not None:
        documents = render(decode(document.data), environment.template_data(release.object.node)).documents
    else:
        documents = parse(document.data)
    return [with_source(node, document.source) for node in documents]
