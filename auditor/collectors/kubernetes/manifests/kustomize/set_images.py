"""Finds the images that kustomizations set in objects which are not read, such as those of remote bases and charts."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import releases
from auditor.collectors.kubernetes.manifests.kustomize.building import Way
from auditor.collectors.kubernetes.manifests.kustomize.transforming import image_change
from auditor.collectors.kubernetes.workloads import ROLES, is_workload
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import build_node


def images_of_way(way: Way) -> Iterator[tuple[str, At]]:
    """Yield each image for which a way sets a tag or digest, as it is after the last change."""
    steps = [(document, change.replacing) for document, change in way.steps if change.replacing is not None]
    for number, (document, first) in enumerate(steps):
        image, location = build_node(first.name, first.entry), None
        for later_document, later in [(document, first), *steps[number + 1 :]]:
            if later.readable and (changed := later.replace_image(image)) is not image:
                image, location = changed, later_document.at(changed)
        if location is not None and any(split(image.text)[1:]):
            yield image.text, location


def images_of_post_renderers(obj: Object) -> Iterator[tuple[str, At]]:
    """Yield the images that the post-renderers of a HelmRelease set in a chart from a registry or Helm repository."""
    renderers = list(obj.node.children("spec", "postRenderers"))
    if renderers and not any(release.path for release in releases(obj, [])):
        entries = [entry for renderer in renderers for entry in renderer.children("kustomize", "images")]
        yield from images_of_way(Way(tuple((obj.document, image_change(entry)) for entry in entries), Path()))


def images_of_custom_resource(obj: Object) -> Iterator[tuple[str, At]]:
    """Yield the images that a kustomization sets in an object other than a workload, such as a Service of Knative."""
    for node in () if is_workload(obj) or obj.kind in CHARTS else nodes(obj.node):
        roles = [role for role in ROLES if role in node.entries] if node.entries else ()
        for container in (container for role in roles for container in node.children(role)):
            if (image := container.get("image")) is not None and image.source not in {"", obj.document.source}:
                yield image.text, obj.at(image)
