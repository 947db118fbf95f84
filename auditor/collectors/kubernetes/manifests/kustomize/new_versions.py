"""Update a built kustomization of which only the tags and digests in `images` have changed."""

from collections.abc import Collection
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.image_versions import split_versions
from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Step
from auditor.collectors.kubernetes.manifests.kustomize.images import ImageReplacement
from auditor.readers.text.document import Document
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.node_builder import with_source
from auditor.readers.text.yaml import Node, TextError


def update_versions(
    build: Build, image_sources: Collection[str], path: Path, newer: Document, manifests: Manifests
) -> dict[int, Step] | None:
    """Replace a kustomization in `manifests`, and return the new step for the `id` of each of its changes to images.

    Return None if the edit can affect more than the objects of the listed files. `image_sources`: see `AppliedFolders`.
    """
    loaded = build.load(path)
    if loaded is None or newer.source in image_sources:
        return None
    older, kustomization = loaded
    can_be_copied = any(change.replacement for way in build.uses.get(path, ()) for _, change in way.steps)
    node = _parse_if_only_versions_differ(older.data, newer.data)
    if node is None or can_be_copied or kustomization.charts:
        return None
    manifests.kustomizations = [(newer, node) if item[0] is older else item for item in manifests.kustomizations]
    changes = [change for change in kustomization.changes if change.replacing and not change.follows_images]
    return {
        id(change): (newer, replace(change, replacing=ImageReplacement(with_source(entry, newer.source))))
        for change, entry in zip(changes, items(node, "images"), strict=True)
    }


def _parse_if_only_versions_differ(older: bytes, newer: bytes) -> Node | None:
    """Return the only document of the newer text if all keys except `images` keep their values and positions."""
    if split_versions(older)[0] != split_versions(newer)[0]:
        return None
    try:
        before, after = parse_kustomization_file(older), parse_kustomization_file(newer)
    except TextError:
        return None
    if len(before) != 1 or len(after) != 1:
        return None
    return after[0] if all(key == "images" or value == after[0].get(key) for key, value in before[0].pairs()) else None
