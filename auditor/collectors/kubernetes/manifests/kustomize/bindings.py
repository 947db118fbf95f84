"""Writes the new names and namespaces of service accounts and roles into the bindings of the same build."""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way, parse_file
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import WayResult, follow_way
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.collectors.kubernetes.resources import RBAC
from auditor.readers.text import files
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node

_KINDS = ("ServiceAccount", "Role", "ClusterRole")
_DEFINITION = re.compile(rb"kind[\"']?: *[\"']?(?:ServiceAccount|Role|ClusterRole)\b")


class Bindings:
    """The service accounts and roles of a build, which are read when a binding first needs them."""

    def __init__(self, build: Build) -> None:
        self._build = build

    def with_references(self, obj: Object, way: Way) -> Way:
        """Return a way that also updates the references of a binding."""
        if not obj.is_a(RBAC, "RoleBinding", "ClusterRoleBinding"):
            return way
        is_renamed = any(any(change.affixes) or change.feature == "namespace" for _, change in way.steps)
        binding = follow_way(obj, way).object if is_renamed else None
        operations = list(self._operations(binding, way)) if binding is not None else []
        if not operations:
            return way
        change = Change("the kustomization renames objects", obj.node.line, patch=build_node(operations, obj.node))
        return replace(way, steps=(*way.steps, (obj.document, change)))

    def _operations(self, binding: Object, way: Way) -> Iterator[dict[str, object]]:
        references = {f"/subjects/{number}": node for number, node in enumerate(binding.node.children("subjects"))}
        for path, reference in (*references.items(), ("/roleRef", binding.node.get("roleRef"))):
            if reference is None or (end := self._resolve(reference, binding, way)) is None:
                continue
            for key, text in (("name", end.name), ("namespace", end.namespace if path in references else "")):
                if text and text != reference.text_at(key):
                    value = build_node(text, reference.get(key) or reference)
                    yield {"op": "add", "path": f"{path}/{key}", "value": value}

    def _resolve(self, reference: Node, binding: Object, way: Way) -> WayResult | None:
        """Return the only object of the build that a reference names, preferably one with the same changes."""
        kind, namespace = reference.text_at("kind"), reference.text_at("namespace")
        candidates = self._definitions.get((way.root, kind, reference.text_at("name")), [])
        own = {id(change) for _, change in way.steps}
        ends = [follow_way(obj, other) for obj, other in candidates if {id(step[1]) for step in other.steps} <= own]
        ends = [
            end
            for end in ends or [follow_way(*candidate) for candidate in candidates]
            if end.object is not None
            and namespace in {"", *end.history.namespaces}
            and (namespace or kind == "ClusterRole" or binding.namespace in {"", end.namespace})
        ]
        return ends[0] if len(ends) == 1 else None

    @cached_property
    def _definitions(self) -> dict[tuple[Path, str, str], list[tuple[Object, Way]]]:
        """Applied folder, kind and original name -> the objects with their ways."""
        definitions: dict[tuple[Path, str, str], list[tuple[Object, Way]]] = {}
        for path, ways in self._build.ways.items():
            for obj in self._read(path):
                for way in ways:
                    definitions.setdefault((way.root, obj.kind, obj.name), []).append((obj, way))
        return definitions

    def _read(self, path: Path) -> list[Object]:
        context = self._build.context
        with suppress(files.Unreadable):  # reported when the objects of the file are read
            has_definition = _DEFINITION.search(files.read(path, root=context.root, is_tracked=False))
            if has_definition and (contents := parse_file(path, context, Manifests())):
                return [obj for node in contents[1] for obj in read_objects(node, contents[0]) if obj.kind in _KINDS]
        return []
