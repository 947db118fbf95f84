"""Changes that a kustomization makes to the objects that it lists."""

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.collectors.kubernetes.manifests.delivery import substitution as flux_variables
from auditor.collectors.kubernetes.manifests.evaluated_fields import EvaluatedFields, Field, fields_with_text, is_image
from auditor.collectors.kubernetes.manifests.kustomize.history import History
from auditor.collectors.kubernetes.manifests.kustomize.images import ImageReplacement
from auditor.collectors.kubernetes.manifests.kustomize.patches import UnknownResult, apply_patch, with_node
from auditor.collectors.kubernetes.manifests.kustomize.replacements import Replacement
from auditor.collectors.kubernetes.manifests.kustomize.selecting import Target
from auditor.collectors.kubernetes.manifests.relevance import RELEVANT
from auditor.collectors.kubernetes.workloads import is_application_variable
from auditor.readers.text.yaml import Node, TextError

_KEPT = frozenset({"Namespace", "CustomResourceDefinition", "APIService"})
"""Kinds whose names do not change."""
_REFERRED = frozenset({"ConfigMap", "Secret"})
"""Kinds whose new names kustomize also writes into references. This is not supported here."""


class Change(Struct, frozen=True):
    """A change to the objects that a kustomization lists."""

    reason: str
    line: int
    kinds: frozenset[str] | None = None
    """Kinds of objects that it affects, None for all. `WORKLOADS` stands for each object that runs Pods."""
    target: Target | None = None
    """Objects that it affects, None for all."""
    fields: tuple[Field, ...] = ((),)
    """Fields that it can change, if the result is unknown."""
    feature: str = ""
    """Key of the kustomization that other changes depend on, such as `images`."""
    requires: frozenset[str] = frozenset()
    """It only has an effect if a kustomization uses one of these features."""
    follows_images: bool = False
    """Whether kustomize applies it after `images`."""
    adds_objects: bool = False
    """Whether it adds objects that are unknown here."""
    hides: frozenset[str] | None = None
    """Kinds of fact that these objects can affect, None for any."""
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
    patch: Node | None = None
    """Strategic merge patch or JSON Patch."""
    needs_object: bool = False
    """Whether kustomize rejects the patch if its object does not exist."""
    replacement: Replacement | None = None
    """Value that is copied into the one field in `fields`."""
    affixes: tuple[str, str] = ("", "")
    """Prefix and suffix that are added to names."""
    replacing: ImageReplacement | None = None
    """Replacement for images."""
    variables: frozenset[str] = frozenset()
    """It only affects values that contain one of these texts."""
    substitution: flux_variables.Variables | None = None
    """Variables that Flux replaces."""
    names: tuple[str, ...] = ()
    """Paths and URLs that the reason contains outside of backticks."""

    def apply(self, obj: Object, history: History) -> Object | None:
        """Return the object after the change, None if the change deletes it. Raises UnknownResult if the value of an
        evaluated field is unknown."""
        is_selected = self._selects(obj, history)
        if is_selected is False:
            return obj
        changed = self._change(obj, history)
        if is_selected:
            return changed
        if changed is None or have_different_values(obj, changed):
            raise UnknownResult
        history.unknown.update((key,) for key, value in changed.node.pairs() if value is not obj.node.get(key))
        return obj

    def _selects(self, obj: Object, history: History) -> bool | None:
        if not self._affects_kind(obj) or (self.only_without_namespace and obj.namespace):
            return False
        if self.requires and self.requires.isdisjoint(history.features):
            return False
        return self.target is None or self.target.selects(obj, history)

    def _affects_kind(self, obj: Object) -> bool:
        return self.kinds is None or obj.kind in self.kinds or (self.kinds >= WORKLOADS and obj.runs_pods)

    def _change(self, obj: Object, history: History) -> Object | None:
        if self.patch is not None:
            return apply_patch(self.patch, obj, history)
        if self.substitution is not None:
            return self.substitution.replace_in(obj) if self.substitution.affect(obj) else obj
        if any(self.affixes) and obj.kind not in _REFERRED:
            return obj if obj.kind in _KEPT else obj.with_name(self.affixes[0] + obj.name + self.affixes[1])
        if self.replacing is not None and self.replacing.readable:
            return replace(obj, node=self.replacing.apply_to_object(obj.node)) if _has_containers(obj) else obj
        if self.new_namespace:
            return self._move(obj)
        evaluated = EvaluatedFields(obj)
        if self.replacement is not None and self.fields[0] in evaluated:
            return with_node(obj, self.replacement.apply(obj.node))
        others = frozenset(name for name in self.variables if not is_application_variable(name))
        replaced = set(fields_with_text(obj.node, others)) if others else set()
        for field in fields_with_text(obj.node, self.variables) if self.variables else self.fields:
            # The workload reports a variable for its own image as a gap of the digest.
            is_reported = self.variables and is_image(field) and field not in replaced
            if field in evaluated and not is_reported:
                raise UnknownResult
            history.unknown.add(field)
        return obj

    # upstream: kubernetes-sigs/kustomize api/filters/namespace/namespace.go, since 5.5
    def _move(self, obj: Object) -> Object:
        """Return an object in the new namespace. A Namespace gets its name instead."""
        if not obj.is_a("", "Namespace"):
            return replace(obj, namespace=self.new_namespace)
        return (
            obj if self.only_without_namespace or obj.name == self.new_namespace else obj.with_name(self.new_namespace)
        )


def _has_containers(obj: Object) -> bool:
    """Return whether an object may contain containers. Policies only contain patterns for them."""
    return obj.runs_pods or (obj.kind not in RELEVANT and b"ontainers" in obj.document.data)


def have_different_values(obj: Object, other: Object) -> bool:
    """Return whether two versions of an object may differ in an evaluated field."""
    if (obj.namespace, obj.name) != (other.namespace, other.name):
        return True
    try:
        return obj.node is not other.node and EvaluatedFields(obj).values() != EvaluatedFields(other).values()
    except TextError:  # too large to compare
        return True
