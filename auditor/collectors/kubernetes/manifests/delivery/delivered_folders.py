"""Finds the folders that Argo CD and Flux apply, and the images, patches and namespaces that they set."""

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.repositories import find_folder, is_external, repository_root
from auditor.analysis.kubernetes.applied.sources import FLUX, AppliedSource, read_sources
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext
from auditor.readers.git.remotes import remote_name
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import build_node, with_source
from auditor.readers.text.yaml import Node, parse

_ARGO_FIELDS = ("namePrefix", "nameSuffix", "namespace", "patches", "components", "replicas")
_FLUX_FIELDS = {
    **{key: key for key in ("namePrefix", "nameSuffix", "patches", "patchesStrategicMerge", "patchesJson6902")},
    "components": "components",
    "images": "images",
    "targetNamespace": "namespace",
}
_PULL_REQUEST_LISTS = frozenset({"ListGithubPullRequests", "ListGitlabMergeRequests"})


def find_preview_kustomizations(obj: Object) -> list[Object]:
    """Return the Flux Kustomizations that an ObjectTemplate of Kluctl creates for each pull request."""
    inputs = items(obj.node, "spec", "matrix") if obj.is_a("templates.kluctl.io", "ObjectTemplate") else ()
    if not any(item.text_at("object", "ref", "kind") in _PULL_REQUEST_LISTS for item in inputs):
        return []
    templates = (node for node in nodes(obj.node) if node.text_at("apiVersion").startswith(FLUX))
    return [inner for node in templates for inner in read_objects(node, obj.document)]


def list_sources(objects: Sequence[Object], context: CollectContext, flux: FluxSources) -> Iterator[AppliedSource]:
    """Yield the records of the deliveries among the objects. Those of unknown repositories get the root of their own."""

    def find_repository(obj: Object, url: str) -> Path:
        own = context.place_of(context.root / obj.document.uri).root
        return (repository_root(url, obj, context) or own).absolute()

    def read_override(file: Path, _root: Path) -> list[Node]:
        document = context.document(file)
        return [with_source(node, document.source) for node in parse(document.data)]

    for obj in objects:
        file = context.root.absolute() / obj.document.uri
        yield from read_sources(obj, file, partial(find_repository, obj), flux, read_override=read_override)


def has_known_folder(source: AppliedSource, context: CollectContext) -> bool:
    """Return whether a delivery applies an existing folder of an audited repository."""
    return (
        source.is_from_git
        and repository_root(source.url, source.by, context) is not None
        and find_folder(source.path, source.repository) is not None
        and not is_external(source)
    )


def applies_folder(source: AppliedSource, context: CollectContext) -> bool:
    """Return whether a delivery applies a known folder that can contain manifests."""
    return source.by.kind != "HelmRelease" and has_known_folder(source, context)


def find_external_folders(objects: Sequence[Object], context: CollectContext) -> dict[str, set[str]]:
    """Return unread repository -> the paths that objects take from it, although their own repository has them too."""
    found: dict[str, set[str]] = {}
    for obj in (obj for obj in objects if obj.group == "argoproj.io"):
        file = context.root / obj.document.uri
        for source in read_sources(obj, file.absolute(), context.place_of(file).root.absolute()):
            if source.path == "." and not (source.folder / CHART).is_file():
                continue
            is_unread = source.path and repository_root(source.url, obj, context) is None
            if is_unread and find_folder(source.path, source.repository):
                found.setdefault(remote_name(source.url), set()).add(source.path)
    return found


# upstream: fluxcd/pkg kustomize/kustomize_generator.go, since 1.0
def read_edits(source: AppliedSource) -> Node:
    """Return the changes that Argo CD or Flux makes to the kustomization of a folder."""
    node = source.node
    if source.by.group == FLUX:
        return build_node({to: node.get(key) for key, to in _FLUX_FIELDS.items()}, node)
    fields = {key: node.get("kustomize", key) for key in _ARGO_FIELDS}
    images = [
        _image_entry(image, fill(image.text, source.parameters)) for image in node.children("kustomize", "images")
    ]
    return build_node({**fields, "images": images or None}, node)


# upstream: kubernetes-sigs/kustomize kustomize/commands/edit/set/setimage.go, since 5.0
def _image_entry(at: Node, value: str) -> Node:
    """Return `NAME=REFERENCE`, `NAME:TAG` or `NAME@DIGEST` as an entry of `images`. `*` keeps the current value."""
    name, equals, reference = value.partition("=")
    image_name, tag, digest = split(reference if equals else value)
    parts = {
        "name": name if equals else image_name,
        "newName": image_name if equals else "",
        "newTag": tag,
        "digest": digest,
    }
    return build_node({key: part for key, part in parts.items() if part not in {"", "*"}}, at)
