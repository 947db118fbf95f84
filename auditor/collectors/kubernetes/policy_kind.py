"""The record that describes one kind of admission policy."""

from collections.abc import Callable, Mapping
from typing import Any, Literal

from msgspec import Struct

from auditor.readers.text.yaml import Node

Release = tuple[int, int]
LATER = (999, 0)
"""Stands for a release that does not exist yet."""
AffectedFacts = frozenset[str] | None
"""Kinds of fact that an object can affect. None means any kind."""


def _affects_anything(_spec: Node | None) -> AffectedFacts:
    return None


def _is_never_incomplete(_spec: Node | None) -> bool:
    return False


class PolicyKind(Struct, frozen=True, eq=False):
    """A kind of admission policy, or of an object that policies depend on.

    An entry in `kinds.py` of the admission controller's package is the only place that describes a kind. `readers.py`
    in the same package evaluates its objects.
    """

    group: str
    kind: str
    plural: str
    """Name of the resource in URLs and roles."""
    versions: Mapping[str, tuple[Release, Release]]
    """API version -> the first release of the admission controller that serves it, and the first that no longer does.
    The preferred version comes first."""
    unrequested_versions: frozenset[str] = frozenset()
    """Versions that manifests may use, but that are not requested from a running cluster."""
    namespaced: bool = False
    keeps_namespace: bool = False
    """Whether the ID of a cluster-wide object contains a namespace that its manifest sets by mistake. Waivers and
    baselines refer to these IDs."""
    role: Literal["policy", "binding", "exception", "reference"] = "policy"
    """An `exception` exempts objects from policies. A `reference` is data that policies use."""
    recognizes_misspelling: bool = False
    """Whether an object is read as this kind if its `kind` or `apiVersion` has the wrong case, or if it has no
    `apiVersion`. Requires a name that other products do not use."""
    compared_fields: tuple[str, ...] = ()
    """Fields below `spec` that are compared between a manifest and the cluster. Without any, objects are not compared."""
    status_fields: Mapping[str, Any] = {}
    """Fields of `status` that are kept from the responses of a cluster, as a tree. None keeps a whole value."""
    affects: Callable[[Node | None], AffectedFacts] = _affects_anything
    """Return the kinds of fact that an object with this `spec` can affect."""
    successors: str = ""
    """Names of the kinds that replace this one, with a verb."""
    is_incomplete: Callable[[Node | None], bool] = _is_never_incomplete
    """Return whether a file with this `spec` may be a patch. Its effect is then unknown if no kustomization lists
    it."""

    def reason_without_effect(self, release: Release | None) -> str:
        """Return why a release of the admission controller does not evaluate objects of this kind, "" if it does, or if
        the release is unknown."""
        if release is None or any(since <= release < until for since, until in self.versions.values()):
            return ""
        first = min(since for since, _ in self.versions.values())
        if release < first:
            return f"{self.kind} requires version {first[0]}.{first[1]}, not {release[0]}.{release[1]}"
        return f"version {release[0]}.{release[1]} no longer supports {self.kind}; {self.successors}"

    @property
    def requested_versions(self) -> tuple[str, ...]:
        """Versions that are requested from a running cluster, preferred first."""
        return tuple(version for version in self.versions if version not in self.unrequested_versions)

    @property
    def affects_other_namespaces(self) -> bool:
        """Whether an object in any namespace can affect production."""
        return not self.namespaced or self.role == "exception"


def affects_only(*facts: str) -> Callable[[Node | None], AffectedFacts]:
    """Return the value of `PolicyKind.affects` for a kind whose objects all affect the same kinds of fact."""
    affected = frozenset(facts)
    return lambda _spec: affected
