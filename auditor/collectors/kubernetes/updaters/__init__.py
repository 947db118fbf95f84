"""The controllers that replace images with new versions. The count of people and the marks both use this list."""

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.updaters import argo_cd, flux, kargo, keel
from auditor.collectors.kubernetes.updaters.update import Objects, Update, Updater
from auditor.evidence.context import CollectContext

UPDATERS = (argo_cd.UPDATER, flux.UPDATER, kargo.UPDATER, keel.UPDATER)
GROUPS = frozenset(updater.group for updater in UPDATERS)
MARKS = tuple(f"{group}/v1".encode() for group in sorted(GROUPS))
"""Texts in files that contain objects of an updater."""
KINDS = frozenset(kind for updater in UPDATERS for kind in updater.kinds)


def list_updates(manifests: Manifests, context: CollectContext) -> list[tuple[Updater, Update]]:
    """Return what the objects of a cluster tell each updater to change."""
    objects = Objects(manifests, context)
    readers = [(updater, obj) for obj in (*manifests.objects, *manifests.with_unknown_images) for updater in UPDATERS]
    readers += [(each, obj) for each in UPDATERS if each.acts_from_anywhere for obj in manifests.other_environments]
    return [(updater, update) for updater, obj in readers for update in updater.read(obj, objects)]
