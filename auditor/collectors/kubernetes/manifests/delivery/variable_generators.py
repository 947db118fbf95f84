"""Reads the ConfigMaps and Secrets that a kustomization generates, as far as they define variables of Flux."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.evidence.context import CollectContext
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node, TextError, decode

_GENERATORS = {"configMapGenerator": "ConfigMap", "secretGenerator": "Secret"}


# upstream: kubernetes-sigs/kustomize api/kv/kv.go, since 3.0
def generated_objects(
    contents: Iterable[Node], document: Document, path: Path, context: CollectContext, *, with_changes: bool = False
) -> Iterator[Object]:
    """Return the objects that the generators of a kustomization create. Objects that cannot be generated completely are
    omitted. `with_changes`: return only the ConfigMaps, but also those that change others."""
    for content in contents:
        for key, kind in _GENERATORS.items():
            for entry in items(content, key) if kind == "ConfigMap" or not with_changes else ():
                try:
                    data = dict(_values(entry, path.parent, context))
                except files.Unreadable, TextError:
                    continue
                if with_changes or entry.text_at("behavior") in {"", "create"}:
                    node = build_node({"data": data}, entry)
                    yield Object("", "v1", kind, "", entry.text_at("name"), node, document)


def _values(entry: Node, folder: Path, context: CollectContext) -> Iterator[tuple[str, str]]:
    """Yield the variables of a generator. Raises Unreadable and TextError."""
    listed = {key: [node.text for node in entry.children(key)] for key in _KEYS}
    for name in [*listed["envs"], entry.text_at("env")]:
        lines = decode(context.document(folder / name).data).splitlines() if name else []
        for line in lines:
            if line.strip() and not line.lstrip().startswith("#"):
                variable, _, value = line.lstrip().partition("=")
                yield variable, value
    for source in listed["files"]:
        variable, equals, name = source.partition("=")
        file = folder / (name if equals else variable)
        yield variable if equals else file.name, decode(context.document(file).data)
    for literal in listed["literals"]:
        variable, _, value = literal.partition("=")
        yield variable, value[1:-1] if value[:1] in {"'", '"'} and value[-1:] == value[:1] else value


_KEYS = ("envs", "files", "literals")
"""Settings of a generator that define variables."""
