"""Merges the values of a chart from all sources, as Helm does."""

import base64
import posixpath
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.applied.sources import EXTERNAL_FILE
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import Layer, nested_mapping
from auditor.analysis.kubernetes.values import items
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.kustomization_keys import respell_keys
from auditor.readers.text.node_builder import build_node, merge_values, parse_embedded, with_source
from auditor.readers.text.yaml import Node, TextError, parse


class Values(Struct, frozen=True):
    """Merged values of a chart."""

    node: Node
    whole: bool
    """Whether all sources could be read."""


class Layers:
    """Reads the sources of values: ConfigMaps, Secrets and files."""

    def __init__(self, manifests: Manifests, context: CollectContext) -> None:
        self.context = context
        self.holders = {
            (o.kind, o.name): o for o in manifests.objects if o.group == "" and o.kind in {"ConfigMap", "Secret"}
        }

    def merge_values(self, layers: list[Layer], obj: Object, chart: Path | None = None) -> Values:
        """Merge sources of values. Later ones override earlier ones.

        If a source cannot be read, the values before it are dropped, because it may override them.
        """
        values, complete = build_node({}, obj.node), True
        for how, node in layers:
            try:
                values = merge_values(values, self._layer(how, node, obj, chart)) or values
            except Unreadable, TextError:
                values, complete = build_node({}, obj.node), False
        return Values(values, complete)

    def _layer(self, how: str, node: Node, obj: Object, chart: Path | None) -> Node | None:
        """Return the values of one source, None if it has none. Raises Unreadable or TextError."""
        if how == "values":
            return node
        if how == "text":
            return _single_mapping(parse_embedded(node, obj.document))
        if how == "set" and (mapping := nested_mapping(node)) is not None:
            return mapping
        if how == "held":
            return self._from_holder(node, obj)
        if how == "beside":
            return self.file((self.context.root / obj.document.uri).parent / node.text)
        if how == "inside" and node.text.startswith("$"):  # from another source of the same Application
            return self.file(
                self.context.place_of(self.context.root / obj.document.uri).root / node.text.partition("/")[2]
            )
        if how == "inside" and chart is not None and not EXTERNAL_FILE.match(node.text):
            return self.file(chart / node.text)
        if how == "inside" and node.text == "values.yaml":
            return None
        raise Unreadable("the file does not exist here")

    def _from_holder(self, reference: Node, obj: Object) -> Node | None:
        """Return the values that Flux reads from a ConfigMap or Secret: a complete file, or a single value for
        `targetPath`."""
        kind, name = reference.text_at("kind"), reference.text_at("name")
        key, holder = reference.text_at("valuesKey") or "values.yaml", self.holders.get((kind, name))
        value = (holder.node.get("stringData", key) or holder.node.get("data", key)) if holder is not None else None
        if holder is None or value is None:
            return self._from_generator(name, key, (self.context.root / obj.document.uri).parent)
        if kind == "Secret" and holder.node.get("stringData", key) is None:
            value = build_node(_decode_base64(value.text), value)
        if target := reference.text_at("targetPath"):
            values = nested_mapping(build_node({"name": target, "value": value}, value))
        else:
            values = _single_mapping(parse_embedded(value, holder.document))
        return with_source(values, holder.document.source) if values is not None else None

    def _from_generator(self, name: str, key: str, folder: Path) -> Node | None:
        """Return the content of a file from which the kustomization in the same folder generates a ConfigMap or
        Secret."""
        kustomization = next(
            (folder / file_name for file_name in KUSTOMIZATIONS if (folder / file_name).is_file()), None
        )
        tree = self.file(kustomization) if kustomization is not None else None
        tree = respell_keys(tree) if tree is not None else None
        for generator in ("configMapGenerator", "secretGenerator"):
            for entry in items(tree, generator):
                for file in (entry.get("files") or entry).children():
                    key_name, _, path = file.text.rpartition("=")
                    if entry.text_at("name") == name and (key_name or posixpath.basename(path)) == key:
                        return self.file(folder / path)
        raise Unreadable("no file contains it")

    def file(self, path: Path) -> Node | None:
        """Read a YAML file. Its nodes contain their source."""
        document = self.context.document(Path(posixpath.normpath(path.as_posix())))
        if path.suffix == ".gotmpl" and b"{{" in document.data:
            raise Unreadable("it is a template")
        content = _single_mapping(parse(document.data))
        return with_source(content, document.source) if content is not None else None


def _decode_base64(text: str) -> str:
    try:
        return base64.b64decode(text, validate=True).decode()
    except ValueError:
        raise TextError("not valid base64") from None


def _single_mapping(documents: list[Node]) -> Node | None:
    if len(documents) > 1 or (documents and documents[0].entries is None and not documents[0].is_null):
        raise TextError("not a mapping")
    return documents[0] if documents and documents[0].entries is not None else None
