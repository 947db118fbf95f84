"""Finds the configurations of skaffold that apply to a manifest, and the images that they replace with built ones."""

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from os.path import relpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.manifests.kustomize.images import ImageReplacement
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import build_node, with_source
from auditor.readers.text.yaml import Node, TextError, parse, text_of

_NAMES = ("skaffold.yaml", "skaffold.yml")
_DEFAULT = "k8s/*.yaml"
_BUILT = "${SKAFFOLD_DIGEST}"
"""Stands for the digest of an image, which is known only after the build."""


def has_skaffold(path: Path) -> bool:
    """Return whether a folder around a file contains a configuration of skaffold."""
    return any((folder / name).is_file() for folder in path.absolute().parents for name in _NAMES)


class Skaffold:
    """The configurations of skaffold around the manifests."""

    def __init__(self, context: CollectContext) -> None:
        self._context = context
        self._in: dict[Path, Configuration | None] = {}

    # upstream: GoogleContainerTools/skaffold pkg/skaffold/kubernetes/manifest/images.go, since 2.0
    def with_built_images(self, obj: Object, path: Path, root: Path) -> Object:
        """Return a workload with an unknown digest for each image that skaffold builds. An image that has a digest
        remains."""
        if not obj.runs_pods:
            return obj
        written = {node.text_at("image") for node in nodes(obj.node)} - {""}
        names = {split(image)[0] for image in written if "@" not in image}
        for configuration in self._configurations(path) if names else ():
            if configuration.deploys(path, root):
                obj = configuration.replace_images(obj, names)
        return obj

    def _configurations(self, path: Path) -> Iterator[Configuration]:
        """Return the configurations in the folders around a file, up to the root of its repository."""
        root = self._context.place_of(path).root.absolute()
        for folder in path.absolute().parents:
            if folder not in self._in:
                self._in[folder] = self._read(folder)
            if (configuration := self._in[folder]) is not None:
                yield configuration
            if folder == root or root not in folder.parents:
                return

    def _read(self, folder: Path) -> Configuration | None:
        file = next((folder / name for name in _NAMES if (folder / name).is_file()), None)
        return read_configuration(file, self._context) if file else None


class Configuration(Struct, frozen=True):
    folder: Path
    images: dict[str, Node]
    """Name of an image that is built -> its location."""
    manifests: list[str]
    """Globs, and folders with a kustomization, that are deployed."""

    def deploys(self, path: Path, root: Path) -> bool:
        """Return whether skaffold deploys a file, as a part of the kustomization in `root` or alone."""
        file, folder = relpath(path, self.folder), relpath(root, self.folder)
        return any(fnmatchcase(file, pattern) or folder == pattern for pattern in self.manifests)

    def replace_images(self, obj: Object, names: set[str]) -> Object:
        """Return a workload with an unknown digest for each of these images that skaffold builds."""
        for name in names & self.images.keys():
            entry = build_node({"name": re.escape(name), "digest": _BUILT}, self.images[name])
            obj = replace(obj, node=ImageReplacement(entry).apply(obj.node))
        return obj


def read_configuration(file: Path, context: CollectContext) -> Configuration | None:
    """Return the configuration in a file, None if it cannot be read."""
    try:
        document = context.document(file)
        contents = [with_source(content, document.source) for content in parse(document.data)]
    except Unreadable, TextError:
        return None
    all_nodes = [node for content in contents for node in nodes(content)]
    images = {
        text_of(image): image
        for node in all_nodes
        for artifact in items(node, "artifacts")
        if (image := artifact.get("image")) is not None
    }
    listed = [
        entry.text.removeprefix("./").rstrip("/")
        for node in all_nodes
        for value in (node.get("rawYaml"), node.get("kustomize", "paths"), node.get("kubectl", "manifests"))
        for entry in (value.children() if value is not None else ())
    ]
    return Configuration(file.parent, images, listed or [_DEFAULT])
