"""Find the images that Argo CD Image Updater replaces, in the cluster or with a commit.

An annotation of the Application selects them, or since version 1.0 an object `ImageUpdater`.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.model.place import At
from auditor.readers.text.yaml import text_of

_ANNOTATION = "argocd-image-updater.argoproj.io/"


class Update(Struct, frozen=True):
    """An image that is replaced with each new version."""

    name: str
    constraint: str
    at: At
    method: str
    """`argocd` or "" for a change in the cluster, `git` with optional credentials for a commit."""
    branch: str
    """Branch for the commit, or `BASE:TARGET`. Empty for the deployed branch."""
    namespace: str = ""
    """Namespace of the application, "" if it is unknown."""
    applications: str = "*"
    """Pattern for the names of the applications."""


def updated_images(manifests: Manifests) -> Iterator[tuple[str, str, str, At]]:
    """Yield name, version constraint, namespace and location of each image that is replaced without a commit."""
    for update in (update for obj in manifests.objects for update in list_updates(obj)):
        if not update.method.startswith("git"):
            yield update.name, update.constraint, update.namespace, update.at


def list_updates(obj: Object) -> Iterator[Update]:
    """Yield the images of an ImageUpdater, of an Application, or of those that an ApplicationSet generates."""
    if obj.kind == "ImageUpdater":
        for reference in items(obj.node, "spec", "applicationRefs"):
            method, branch = (
                reference.text_at("writeBackConfig", *key) or obj.node.text_at("spec", "writeBackConfig", *key)
                for key in (("method",), ("gitConfig", "branch"))
            )
            for name in (image.get("imageName") for image in items(reference, "images")):
                pattern = reference.text_at("namePattern") or "*"
                yield Update(*_split(text_of(name)), obj.at(name), method, branch, applications=pattern)
    elif obj.is_a("argoproj.io", "Application", "ApplicationSet"):
        application = (obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else None) or obj.node
        images, written, target = (
            application.get("metadata", "annotations", _ANNOTATION + key)
            for key in ("image-list", "write-back-method", "git-branch")
        )
        namespace = application.text_at("spec", "destination", "namespace")
        for entry in filter(None, map(str.strip, text_of(images).split(","))):
            yield Update(
                *_split(entry.rpartition("=")[2]), obj.at(images), text_of(written), text_of(target), namespace
            )


def _split(image: str) -> tuple[str, str]:
    """Return the name and the version constraint: `ghcr.io/my-org/my-app:~1.4`."""
    folder, slash, name = image.rpartition("/")
    name, _, constraint = name.partition(":")
    return folder + slash + name, constraint
