"""Replace the deployments of charts with those that production gets after the patches of kustomizations and Flux."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor import collectors
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.deployments.gitops import read_deliveries
from auditor.collectors.helm.deployments.post_renderers import PostRenderers
from auditor.collectors.helm.value_entries import PATCHED, UNREAD_VALUES
from auditor.evidence.context import CollectContext, FinalObject
from auditor.model.configuration import Scope


def apply_patches(
    deliveries: list[Delivery], manifests: PostRenderers, charts: Mapping[Path, str], root: Path
) -> list[Delivery]:
    """Return the deployments, with the final values for the `charts` of the repository at `root`."""
    declaring = sorted({item.declared_in for item in deliveries if item.is_object and item.folder in charts})
    users = manifests.find_patching(declaring, deliveries)
    if not users:
        return deliveries
    changed = collectors.object_patcher()(declaring, users, CollectContext(root, "", Scope()))
    return [item for item in deliveries if item.declared_in not in changed] + [
        item for path, objects in changed.items() for final in objects for item in _read(final, path, root, charts)
    ]


def _read(final: FinalObject, path: Path, root: Path, charts: Mapping[Path, str]) -> Iterator[Delivery]:
    for item in read_deliveries(final.node, path, root, charts, final.applied_from):
        yield replace(item, values=[f"{UNREAD_VALUES}{final.doubt}{PATCHED}", *item.values]) if final.doubt else item
