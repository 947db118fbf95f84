"""Resolve the `sourceRef` or `chartRef` of an object of Flux."""

from collections.abc import Iterable
from os.path import commonpath

from auditor.analysis.kubernetes.objects import Object
from auditor.model.record import group_by
from auditor.readers.text.yaml import Node

_GROUPS = ".toolkit.fluxcd.io"
SOURCE_MARK = b"source.toolkit.fluxcd.io/"
"""A text in each file that defines a source."""


class FluxSources:
    """The objects of Flux that others can refer to."""

    def __init__(self, objects: Iterable[Object] = ()) -> None:
        own = (obj for obj in objects if obj.group.endswith(_GROUPS))
        self._objects = group_by(own, lambda obj: (obj.kind, obj.name))

    def find(self, kind: str, reference: Node | None, user: Object) -> list[Object]:
        """Return the objects that a reference can mean. `kind` applies if the reference has none.

        Each cluster can have an object with this name. The namespace decides first, then the environment, and then the
        nearest file.
        """
        if reference is None:
            return []
        found = self._objects.get((reference.text_at("kind") or kind, reference.text_at("name")), [])
        if len(found) < 2:
            return found
        namespace = reference.text_at("namespace") or user.namespace
        ranks = [
            (
                obj.namespace == namespace,
                obj.other_environment == user.other_environment,
                len(commonpath([f"/{obj.document.uri}", f"/{user.document.uri}"])),
            )
            for obj in found
        ]
        best = max(ranks)
        return [obj for obj, rank in zip(found, ranks, strict=True) if rank == best]

    def find_sources(self, user: Object) -> list[Object]:
        """Return the repositories and buckets from which a Kustomization or HelmRelease can get its content."""
        spec = user.node.get("spec", "chart", "spec") or user.node.get("spec") or user.node
        return [
            source
            for found in self.find("GitRepository", spec.get("chartRef") or spec.get("sourceRef"), user)
            for source in (
                self.find("GitRepository", found.node.get("spec", "sourceRef"), found)
                if found.kind == "HelmChart"
                else [found]
            )
        ]


# upstream: fluxcd/source-controller api/v1/gitrepository_types.go, since 1.0
def read_reference(source: Object) -> tuple[str, str]:
    """Return the field of `ref` that selects the revision of a GitRepository, and its value."""
    fields = ((key, source.node.text_at("spec", "ref", key)) for key in ("commit", "name", "semver", "tag", "branch"))
    return next(((key, value) for key, value in fields if value), ("branch", "master"))
