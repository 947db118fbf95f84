"""Replace the deployments of charts with those that production gets after the patches of kustomizations and Flux."""

from collections.abc import Iterator
from pathlib import Path

from msgspec.structs import replace

from auditor import collectors
from auditor.collectors.helm.deployments.checkouts import Checkouts
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.deployments.gitops import read_deliveries
from auditor.collectors.helm.deployments.post_renderers import PostRenderers
from auditor.collectors.helm.value_entries import PATCHED, UNREAD_VALUES
from auditor.evidence.context import CollectContext, FinalObject
from auditor.model.configuration import Scope
from auditor.readers.folders import is_below


def apply_patches(
    deliveries: list[Delivery], manifests: PostRenderers, checkouts: Checkouts, root: Path
) -> list[Delivery]:
    """Return the deployments, with the final values for the charts that the repository at `root` deploys."""
    charts = {folder for found in checkouts.charts.values() for folder in found}
    of_charts = (
        item for item in deliveries if item.is_object and (item.folder in charts or not is_below(item.folder, root))
    )
    declaring = sorted({item.declared_in for item in of_charts if is_below(item.declared_in, root)})
    users = manifests.find_patching(declaring, deliveries)
    if not users:
        return deliveries
    changed = collectors.object_patcher()(declaring, users, CollectContext(root, "", Scope()))
    return [item for item in deliveries if item.declared_in not in changed] + [
        item for path, objects in changed.items() for final in objects for item in _read(final, path, root, checkouts)
    ]


def _read(final: FinalObject, path: Path, root: Path, checkouts: Checkouts) -> Iterator[Delivery]:
    for item in read_deliveries(final.node, path, root, checkouts, final.applied_from):
        yield replace(item, values=[f"{UNREAD_VALUES}{final.doubt}{PATCHED}", *item.values]) if final.doubt else item
