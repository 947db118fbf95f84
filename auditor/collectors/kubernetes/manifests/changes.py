"""Changes that a kustomization makes to the objects that it lists."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests.images import ImageReplacement
from auditor.collectors.kubernetes.manifests.patches import Patch, UnknownResult
from auditor.collectors.kubernetes.manifests.substitution import Variables

_KEPT = frozenset({"Namespace", "CustomResourceDefinition", "APIService"})
"""Kinds whose names do not change."""
_REFERRED = frozenset({"ConfigMap", "Secret"})
"""Kinds whose new names kustomize also writes into references. This is not supported here."""


class Change(Struct, frozen=True):
    """A change to the objects that a kustomization lists."""

    reason: str
    line: int
    kinds: frozenset[str] | None = None
    """Kinds of objects that it affects, None for all."""
    adds_objects: bool = False
    """Whether it adds objects that are unknown here."""
    lists_missing_path: bool = False
    """Whether these objects are in a file or folder that does not exist."""
    unrelated: bool = False
    """Whether the added objects belong to another product and do not affect images or rollouts."""
    only_images: bool = False
    """Whether it only changes images."""
    new_namespace: str = ""
    """New namespace of the objects."""
    only_without_namespace: bool = False
    """Whether only objects without a namespace move."""
    patch: Patch | None = None
    """Patch with the objects that it selects."""
    affixes: tuple[str, str] = ("", "")
    """Prefix and suffix that are added to names."""
    replacing: ImageReplacement | None = None
    """Replacement for images."""
    variables: frozenset[str] = frozenset()
    """It only affects objects that contain one of these texts."""
    substitution: Variables | None = None
    """Variables that Flux replaces."""

    def may_affect(self, obj: Object, places: set[str]) -> bool:
        """Return whether the change may affect an object. `places`: its current and former namespaces."""
        if self.patch is not None:
            return self.patch.selects(obj, places) is not False
        if self.substitution is not None:
            return self.substitution.affect(obj)
        if any(self.affixes):
            return obj.kind not in _KEPT
        if self.variables:
            return any(
                node.kind == "scalar" and any(map(node.text.__contains__, self.variables)) for node in nodes(obj.node)
            )
        return (self.kinds is None or obj.kind in self.kinds) and not (self.only_without_namespace and obj.namespace)

    def apply(self, obj: Object, places: set[str]) -> Object | None:
        """Return the changed object, None if the change deletes it. Raises UnknownResult if the result is unknown."""
        if self.patch is not None:
            return self.patch.apply(obj, places)
        if self.substitution is not None:
            return self.substitution.replace_in(obj)
        if any(self.affixes) and obj.kind not in _REFERRED:
            return obj.with_name(self.affixes[0] + obj.name + self.affixes[1])
        if self.replacing is not None and self.replacing.readable:
            return replace(obj, node=self.replacing.apply(obj.node))
        if not self.new_namespace:
            raise UnknownResult
        return replace(obj, namespace=self.new_namespace)
