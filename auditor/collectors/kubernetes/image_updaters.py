"""Find the images that Argo CD Image Updater replaces in the cluster, without a commit.

An annotation of the Application selects them, or since version 1.0 an object `ImageUpdater`.
"""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.model.place import At
from auditor.readers.text.yaml import Node, text_of

_ANNOTATION = "argocd-image-updater.argoproj.io/"


def updated_images(manifests: Manifests) -> Iterator[tuple[str, str, str, At]]:
    """Yield name, version constraint, namespace and location of each image. The namespace is "" if it is unknown."""
    for obj in manifests.objects:
        if obj.is_a("argoproj.io", "Application", "ApplicationSet"):
            yield from _by_annotation(obj)
        elif obj.kind == "ImageUpdater":
            for reference in items(obj.node, "spec", "applicationRefs"):
                method = reference.get("writeBackConfig", "method") or obj.node.get("spec", "writeBackConfig", "method")
                for image in items(reference, "images") if not _commits(method) else ():
                    name = image.get("imageName")
                    yield (*_split(text_of(name)), "", obj.at(name))


def _by_annotation(obj: Object) -> Iterator[tuple[str, str, str, At]]:
    """Yield the images of an Application, or of those that an ApplicationSet generates."""
    application = obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else obj.node
    annotations = application.get("metadata", "annotations") if application is not None else None
    images = annotations.get(f"{_ANNOTATION}image-list") if annotations is not None else None
    if application is None or annotations is None or images is None:
        return
    if _commits(annotations.get(f"{_ANNOTATION}write-back-method")):
        return
    namespace = application.text_at("spec", "destination", "namespace")
    for entry in text_of(images).split(","):
        if entry.strip():
            yield (*_split(entry.strip().rpartition("=")[2]), namespace, obj.at(images))


def _commits(method: Node | None) -> bool:
    """Return whether new versions are committed to Git, and not only written to the cluster."""
    return text_of(method).startswith("git")


def _split(image: str) -> tuple[str, str]:
    """Return the name and the version constraint: `ghcr.io/my-org/my-app:~1.4`."""
    folder, slash, name = image.rpartition("/")
    name, _, constraint = name.partition(":")
    return folder + slash + name, constraint
