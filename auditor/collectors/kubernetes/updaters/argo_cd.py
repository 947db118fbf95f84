"""Argo CD Image Updater. An annotation of the Application selects the images, or since version 1.0 an `ImageUpdater`."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.updaters.update import Objects, Update, Updater
from auditor.model.place import At
from auditor.readers.text.yaml import Node, text_of

_GROUP = "argocd-image-updater.argoproj.io"


def _read(obj: Object, _objects: Objects) -> Iterator[Update]:
    if obj.is_a(_GROUP, "ImageUpdater"):
        yield from _read_resource(obj)
    elif obj.is_a("argoproj.io", "Application", "ApplicationSet"):
        yield from _read_annotations(obj)


def _read_resource(obj: Object) -> Iterator[Update]:
    spec = obj.node.get("spec") or obj.node
    for reference in items(spec, "applicationRefs"):
        method, branch = (
            reference.text_at("writeBackConfig", *key) or spec.text_at("writeBackConfig", *key)
            for key in (("method",), ("gitConfig", "branch"))
        )
        if method.startswith("git") and _opens_pull_requests(reference, spec):
            continue  # its changes need a merge
        pattern, selector = reference.text_at("namePattern") or "*", reference.get("labelSelectors")
        for image in items(reference, "images"):
            strategy, forces = (
                next(filter(None, (node.text_at("commonUpdateSettings", key) for node in (image, reference, spec))), "")
                for key in ("updateStrategy", "forceUpdate")
            )
            name = image.get("imageName")
            is_forced = forces == "true" or image.get("manifestTargets", "kustomize") is not None
            update = _build_update(text_of(name), obj.at(name), strategy, method, branch)
            yield replace(update, applications=pattern, selector=selector, is_forced=is_forced)


# upstream: argoproj-labs/argocd-image-updater api/v1alpha1/imageupdater_types.go, since 1.3
def _opens_pull_requests(reference: Node, spec: Node) -> bool:
    """Return whether `pullRequest` names a provider, such as `github`. A reference inherits the setting of `spec`."""
    path = ("writeBackConfig", "gitConfig", "pullRequest")
    return any(not provider.is_null for node in (reference, spec) for _, provider in node.pairs(*path))


def _read_annotations(obj: Object) -> Iterator[Update]:
    application = (obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else None) or obj.node
    annotations = application.pairs("metadata", "annotations")
    settings = {key.partition("/")[2]: node for key, node in annotations if key.startswith(f"{_GROUP}/")}
    images, method, branch = map(settings.get, ("image-list", "write-back-method", "git-branch"))
    for entry in filter(None, map(str.strip, text_of(images).split(","))):
        alias, _, image = entry.rpartition("=")
        strategy, forces, original = (
            text_of(settings.get(f"{alias}.{key}")) or text_of(settings.get(key))
            for key in ("update-strategy", "force-update", "kustomize.image-name")
        )
        update = _build_update(image, obj.at(images), strategy, text_of(method), text_of(branch))
        namespace = application.text_at("spec", "destination", "namespace")
        yield replace(update, target=obj, namespace=namespace, is_forced=forces == "true" or bool(original))


def _build_update(image: str, at: At, strategy: str, method: str, branch: str) -> Update:
    """Return the update of an image such as `ghcr.io/my-org/my-app:~1.4`. `branch` can be `BASE:TARGET`."""
    folder, slash, name = image.rpartition("/")
    name, _, constraint = name.partition(":")
    return Update(
        at=at,
        image=folder + slash + name,
        constraint=constraint,
        sets_digest=strategy == "digest",
        commits=method.startswith("git"),
        branch=branch.rpartition(":")[2],
    )


UPDATER = Updater(
    name="Argo CD Image Updater",
    group=_GROUP,
    kinds=("ImageUpdater",),
    fix="Use the update strategy `digest`. To review each update, also use the method `git` with another branch.",
    read=_read,
)
