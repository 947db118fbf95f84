"""The description of an updater, and of the changes that it makes."""

from collections.abc import Callable, Iterable
from functools import cached_property
from typing import NamedTuple

from msgspec import Struct

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.evidence.context import CollectContext
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.yaml import Node


class Doubt(NamedTuple):
    """Why it is unknown what a controller changes."""

    name: str
    """Last part of the ID of the question."""
    reason: str
    hint: str
    known: str = ""
    """What is known about the subject. A confirmation lapses if it changes."""


def describe_missing(updater: str, kind: str, name: str, effect: str) -> Doubt:
    """Return the doubt about an object that was not read. `effect`: what the updater may do."""
    reason = f"{updater} may {effect}: no file that was read contains the {kind} `{name}`."
    hint = f"Add the file with the {kind} to `sources.kubernetes.manifests`."
    return Doubt(f"{updater.lower()}/{kind}/{name}", reason, hint)


class Update(Struct, frozen=True, kw_only=True):
    """An image that a controller replaces with new versions."""

    at: At
    image: str = ""
    """Name without a tag. If it is empty or a variable, all images of the target are meant."""
    constraint: str = ""
    """The permitted versions, "" for all."""
    sets_digest: bool = False
    commits: bool = False
    """Whether the controller pushes a commit instead of changing the cluster."""
    branch: str = ""
    """Branch for the commit. Empty for the deployed branch."""
    is_forced: bool = False
    """Whether the controller sets the image even if the target does not run it yet."""
    marker: str = ""
    """Text in the files whose images the controller replaces. Empty if it needs none."""
    folder: str = ""
    """Folder of the repository below which the controller searches for the marker. Empty for the whole repository."""
    repository: str | None = None
    """For a controller outside of production, the address of the repository that it commits to, "" if it is unknown.
    Such a controller counts only if a file of production has its marker."""
    fix: str = ""
    """Replaces the fix of the updater."""
    target: Object | None = None
    """The workload or delivery that is changed, None for each one that runs the image."""
    applications: str = ""
    """Pattern for the names of the Applications of Argo CD that are changed. Empty if the tool does not matter."""
    selector: Node | None = None
    """Label selector that these Applications must also match."""
    namespace: str = ""
    """Namespace in which the image runs, "" if it is unknown."""
    doubt: Doubt | None = None


class Objects:
    """The objects that those of an updater can refer to. An updater often serves several environments."""

    def __init__(self, manifests: Manifests, context: CollectContext) -> None:
        self.manifests, self.context = manifests, context

    def find(self, group: str, kind: str, name: str, namespace: str) -> list[Object]:
        """Return the objects with a name, preferably those of production. An empty namespace matches each one."""
        found = [
            obj
            for obj in self._by_name.get((group, kind, name), ())
            if obj.namespace == namespace or not (obj.namespace and namespace)
        ]
        return [obj for obj in found if not obj.other_environment] or found

    def list_all(self, group: str, kind: str) -> list[Object]:
        """Return the objects of a kind in all environments."""
        return self._by_kind.get((group, kind), [])

    @cached_property
    def flux(self) -> FluxSources:
        return FluxSources((*self.manifests.objects, *self.manifests.other_environments))

    @cached_property
    def _by_kind(self) -> dict[tuple[str, str], list[Object]]:
        objects = (*self.manifests.objects, *self.manifests.other_environments)
        return group_by(objects, lambda obj: (obj.group, obj.kind))

    @cached_property
    def _by_name(self) -> dict[tuple[str, str, str], list[Object]]:
        objects = (*self.manifests.objects, *self.manifests.other_environments)
        return group_by(objects, lambda obj: (obj.group, obj.kind, obj.name))


class Updater(Struct, frozen=True, kw_only=True):
    """A controller that replaces images."""

    name: str
    group: str
    """Its API group. Files with such objects are read, and they give no assumption about an unknown controller."""
    kinds: tuple[str, ...] = ()
    """Kinds that start updates although no other object refers to them. An unknown change to one is a gap."""
    fix: str
    """How to set digests, or to have the changes reviewed."""
    read: Callable[[Object, Objects], Iterable[Update]]
    """Returns the updates that an object starts. It is called for each object of production."""
    acts_from_anywhere: bool = False
    """Whether `read` is also called for the objects of other environments, because their commits can reach production."""
    read_markers: Callable[[Update, str, bytes], Update | None] | None = None
    """Returns an update with a `marker` as it affects a file with this path and text, None if it does not."""
    read_chart: Callable[[Node, Object, Iterable[bytes]], Iterable[Update]] | None = None
    """The same for the values of a chart, the object that installs it, and the texts of its files."""
    read_file: Callable[[bytes, Objects], Iterable[Update]] | None = None
    """The same for the text of a file that sets a first-party image."""
