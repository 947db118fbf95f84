"""Reads the variables that a Kustomization of Flux defines, inline and in ConfigMaps and Secrets."""

from collections.abc import Iterable
from functools import cached_property
from os.path import commonpath
from pathlib import Path

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.manifests.delivery.substitution import Variables, literals
from auditor.collectors.kubernetes.manifests.delivery.variable_generators import generated_objects
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext
from auditor.readers.folders import walk
from auditor.readers.text import files
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.yaml import TextError, parse

_KINDS = (b"ConfigMap", b"Secret", b"configMapGenerator", b"secretGenerator")
type _Objects = dict[tuple[str, str], list[tuple[Path, Object]]]
"""(Kind, name) -> the files with such an object."""


class VariableSources:
    """The ConfigMaps and Secrets in the manifests, otherwise those in other files of the repository. They are read only
    if a Kustomization refers to one."""

    def __init__(self, paths: Iterable[Path], context: CollectContext) -> None:
        self._paths, self._context = paths, context

    # upstream: fluxcd/pkg kustomize/kustomize_varsub.go, since 1.0
    def variables(self, kustomization: Object) -> Variables | None:
        """Return the variables of a Kustomization, None if it defines none, so that Flux replaces nothing."""
        post_build = kustomization.node.get("spec", "postBuild")
        values: dict[str, str | None] = {}
        complete = True
        for reference in items(post_build, "substituteFrom"):
            source = self._find(reference.text_at("kind"), reference.text_at("name"), kustomization)
            if source is None:
                values = dict.fromkeys(values)  # the missing object can replace them
                complete = False
            else:
                values |= source
        inline = post_build.get("substitute") if post_build is not None else None
        values |= dict(literals(inline, secret=False))
        return Variables(values, complete) if values or not complete else None

    def _find(self, kind: str, name: str, kustomization: Object) -> dict[str, str | None] | None:
        """Return the variables of a ConfigMap or Secret, None if it does not exist.

        Clusters often have objects of the same name. The nearest one in the same folder or above counts. If several are
        equally near, only equal values are known.
        """
        if (kind, name) not in self._objects:
            self._objects[kind, name] = self._read(self._other_files, name.encode()).get((kind, name), [])
        candidates = self._objects[kind, name]
        own_path = self._context.root / kustomization.document.uri
        distances = [len(commonpath([own_path.parent, path.parent])) for path, _ in candidates]
        values: dict[str, str | None] = {}
        nearest = [obj for (_, obj), length in zip(candidates, distances, strict=True) if length == max(distances)]
        for obj in nearest:
            secret = kind == "Secret"
            variables = dict(literals(obj.node.get("data"), secret=secret))
            variables |= dict(literals(obj.node.get("stringData"), secret=secret)) if secret else {}
            values = {
                key: variables.get(key) if values.get(key, variables.get(key)) == variables.get(key) else None
                for key in (*values, *variables)
            }
        return values if nearest else None

    @cached_property
    def _objects(self) -> _Objects:
        return self._read(self._paths, b"")

    @cached_property
    def _other_files(self) -> list[Path]:
        """The other YAML files of the repository."""
        known = {path.absolute() for path in self._paths}
        paths = (path for path in walk(self._context.root) if isinstance(path, Path))
        return [path for path in paths if path.suffix in {".yaml", ".yml"} and path.absolute() not in known]

    def _read(self, paths: Iterable[Path], name: bytes) -> _Objects:
        """Return the objects in these files. Files that do not contain `name` are ignored."""

        def may_define(_: Path, data: bytes) -> bool:
            return name in data and any(kind in data for kind in _KINDS)

        files.add_opened({may_define})
        objects: _Objects = {}
        for path in paths:
            try:
                data = files.read(path, root=self._context.root, is_tracked=False)
                if not may_define(path, data):
                    continue
                document = self._context.document(path)
                file_objects = [obj for node in parse(data) for obj in read_objects(node, document)]
            except files.Unreadable, TextError:  # reported when the file is read
                continue
            file_objects += generated_objects(parse_kustomization_file(data), document, path, self._context)
            for obj in file_objects:
                if obj.is_a("", "ConfigMap", "Secret"):
                    objects.setdefault((obj.kind, obj.name), []).append((path, obj))
        return objects
