"""Finds the values that `replacements` copy: in listed objects, and in generated ConfigMaps."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.collectors.kubernetes.manifests.evaluated_fields import parse_field_path
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way, parse_file
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import follow_way
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import join
from auditor.collectors.kubernetes.manifests.kustomize.patches import UnknownResult
from auditor.collectors.kubernetes.manifests.kustomize.replacements import Source, read_field
from auditor.collectors.kubernetes.manifests.kustomize.selecting import Target
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import build_node, with_source
from auditor.readers.text.yaml import Node

_MAX_NESTED = 10
"""Maximum number of replacements that copy the results of each other."""


class ReplacementSources:
    """The objects of a build from which replacements can copy values."""

    def __init__(self, build: Build) -> None:
        self._build = build
        self._values: dict[int, Node | None] = {}
        self._objects: dict[Path, list[Object]] = {}
        self._depth = 0

    def connect(self) -> None:
        """Let the replacements of all kustomizations find their values. Each is searched when it is first needed."""
        for _, _, kustomization in self._build.kustomizations():
            for change in kustomization.changes:
                if change.replacement is not None:
                    change.replacement.source.find = self._find

    def _find(self, source: Source) -> Node | None:
        """Return the value of a source, None if it is unknown or differs between the builds that use it."""
        if id(source) not in self._values and self._depth < _MAX_NESTED:
            self._values[id(source)] = None
            self._depth += 1
            with suppress(UnknownResult):
                values = list(self._candidates(source))
                if len({value.text for value in values}) == 1:
                    self._values[id(source)] = values[0]
            self._depth -= 1
        return self._values.get(id(source))

    def _candidates(self, source: Source) -> Iterator[Node]:
        """Yield the field of each object that a source selects. Raises UnknownResult."""
        parts = {key: value.text for key, value in source.entry.pairs("source") if key not in {"fieldPath", "options"}}
        path = source.entry.text_at("source", "fieldPath") or "metadata.name"
        for obj, way in self._objects_before(source):
            if parts.get("kind", obj.kind) != obj.kind:
                continue
            end = follow_way(obj, way)
            if end.object is None or Target(parts, any_name=True).selects(end.object, end.history) is False:
                continue
            value = read_field(end.object.node, path)
            is_identity = path == "metadata.namespace" or (obj.generated and not path.startswith("data."))
            if value is None or is_identity or end.unfollowed or end.history.is_unknown(parse_field_path(path)):
                raise UnknownResult
            yield with_source(value, obj.document.source)

    def _objects_before(self, source: Source) -> Iterator[tuple[Object, Way]]:
        """Yield the objects to which a replacement applies, each with the changes before it."""
        build = self._build
        for path, ways in (*build.ways.items(), *build.uses.items()):
            for way in ways:
                is_source = [
                    change.replacement is not None and change.replacement.source is source for _, change in way.steps
                ]
                if any(is_source):
                    before = replace(way, steps=way.steps[: is_source.index(True)])
                    yield from ((obj, before) for obj in self._read(path))

    def _read(self, path: Path) -> list[Object]:
        """Return the objects in a file, or the ConfigMaps that a kustomization generates. Raises UnknownResult."""
        if path not in self._objects:
            contents = parse_file(path, self._build.context, Manifests())
            if contents is None:
                raise UnknownResult
            document, nodes = contents
            if path in self._build.uses:
                entries = [entry for node in nodes for entry in node.children("configMapGenerator")]
                self._objects[path] = [self._generate(entry, path, document) for entry in entries]
            else:
                self._objects[path] = [obj for node in nodes for obj in read_objects(node, document)]
        return self._objects[path]

    # upstream: kubernetes-sigs/kustomize api/kv/kv.go, since 5.5
    def _generate(self, entry: Node, path: Path, document: Document) -> Object:
        """Return the ConfigMap of an entry in `configMapGenerator`, with the values from `envs` and `literals`."""
        data: dict[str, Node] = {}
        for name in (*entry.texts_at("envs"), *filter(None, [entry.text_at("env")])):
            with suppress(Unreadable):
                file = self._build.context.document(join(path, name))
                for number, line in enumerate(file.data.decode(errors="replace").splitlines(), 1):
                    key, equals, text = line.lstrip().partition("=")
                    if equals and not key.startswith("#"):
                        data[key] = Node(number, 1, "", "str", text, source=file.source)
        for literal in entry.children("literals"):
            key, _, text = literal.text.partition("=")
            is_quoted = len(text) > 1 and text[0] == text[-1] and text[0] in "\"'"
            data[key] = replace(literal, text=text[1:-1] if is_quoted else text)
        name = entry.text_at("name")
        node = build_node({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}, entry)
        return Object("", "v1", "ConfigMap", entry.text_at("namespace"), name, node, document, generated="whole")
