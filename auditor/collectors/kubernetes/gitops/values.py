"""Find what a delivery passes to its chart or folder, so that a check notices a change to it."""

from collections.abc import Iterable, Iterator
from hashlib import sha256
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.repositories import repository_root
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import deployed_sources
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

_EDITS = ("kustomize", "images", "patches", "components", "postBuild")
"""The keys with which Argo CD and Flux change the manifests of a folder."""


def list_referenced_files(source: AppliedSource, context: CollectContext) -> Iterator[AppliedSource]:
    """Yield a record for each values file such as `$values/prod.yaml`, because its source has its own revision."""
    names = (fill(node.text, source.parameters) for kind, node in source.release.layers if kind == "inside")
    for reference, _, path in (name[1:].partition("/") for name in names if name.startswith("$")):
        for node in (node for _, _, node in deployed_sources(source.by) if node.text_at("ref") == reference):
            url, revision = (fill(node.text_at(key), source.parameters) for key in ("repoURL", "targetRevision"))
            if (root := repository_root(url, source.by, context)) is not None:
                root = root.absolute()
                yield replace(source, repository=root, folder=root, values_files=[path], path="", revision=revision)


def summarize_values(
    source: AppliedSource, objects: Iterable[Object], context: CollectContext
) -> tuple[str, list[str]]:
    """Return a hash of the version and the values that a delivery applies, and the IDs of the sources with them.
    `objects`: those among which its ConfigMaps are."""
    layers = source.release.layers
    held = {node.text_at("name") for kind, node in layers if kind == "held"}
    maps = [obj for obj in objects if obj.is_a("", "ConfigMap") and obj.name in held] if held else []
    parts = [*(node for _, node in layers), *map(source.node.get, _EDITS), *(obj.node.get("data") for obj in maps)]
    files = {obj.document.source for obj in (source.by, *maps)}
    files.update(node.source for part in parts if part is not None for node in nodes(part) if node.source)
    for each in list_referenced_files(source, context):
        identity, documents = _read_file(Path(normpath(each.repository / each.values_files[0])), context)
        files.add(identity)
        parts += documents
    version = source.url, source.path, source.release.chart, source.revision, sorted(source.parameters.items())
    text = repr((version, [_flatten(part) for part in parts if part is not None]))
    return sha256(text.encode(errors="replace")).hexdigest()[:16], sorted(files - {""})


def _read_file(path: Path, context: CollectContext) -> tuple[str, list[Node]]:
    """Return the ID and the documents of a values file, none if it is missing or invalid."""
    try:
        document = context.document(path) if path.is_file() else None
    except Unreadable, OSError, ValueError:
        return "", []
    try:
        return (document.source, parse(document.data)) if document else ("", [])
    except TextError:
        return document.source if document else "", []


def _flatten(part: Node) -> object:
    try:
        return part.plain()
    except TextError:
        return None
