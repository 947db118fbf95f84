"""Decides which object Argo CD applies if several sources of an Application contain it."""

from collections.abc import Iterable

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.objects import Manifests, Object, SourcePosition


def find_source_positions(sources: Iterable[AppliedSource]) -> dict[AppliedSource, SourcePosition]:
    """Return the position of each source whose Application has several. `sources`: in the order of their lists.

    Sources with different revisions count as different Applications, because a checkout shows only one revision.
    """
    applications: dict[tuple[object, ...], list[AppliedSource]] = {}
    for source in sources:
        if source.by.group == "argoproj.io" and "{{" not in source.name:
            key = id(source.by), source.name, source.cluster, source.server, source.namespace, source.revision
            applications.setdefault(key, []).append(source)
    return {
        source: (number, position)
        for number, listed in enumerate(applications.values())
        # One entry can stand for several folders, which then belong to different Applications.
        if 1 < len(listed) == len({id(source.node) for source in listed})
        for position, source in enumerate(listed)
    }


# upstream: argoproj/argo-cd controller/state.go, since 2.6
def remove_replaced_objects(manifests: Manifests) -> None:
    """Remove each object that a later source replaces in all Applications that apply it."""
    last: dict[tuple[object, ...], int] = {}
    for obj in (obj for obj in manifests.objects if obj.source_positions and obj.name and not obj.omitted):
        for application, position in filter(None, obj.source_positions):
            key = _identify(obj, application)
            last[key] = max(position, last.get(key, 0))

    def is_replaced(obj: Object) -> bool:
        return bool(obj.source_positions) and all(
            source is not None and source[1] < last.get(_identify(obj, source[0]), 0) for source in obj.source_positions
        )

    for objects in (manifests.objects, manifests.with_unknown_images, manifests.running) if last else ():
        objects[:] = [obj for obj in objects if not is_replaced(obj)]


def _identify(obj: Object, application: int) -> tuple[object, ...]:
    return application, obj.group, obj.kind, obj.namespace, obj.name
