"""Finds the configurations of skaffold that apply to a manifest."""

from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests import skaffold
from auditor.evidence.context import CollectContext
from auditor.readers.text.images import split

_NAMES = ("skaffold.yaml", "skaffold.yml")


def has_skaffold(path: Path) -> bool:
    """Return whether a folder around a file contains a configuration of skaffold."""
    return any((folder / name).is_file() for folder in path.absolute().parents for name in _NAMES)


class Skaffold:
    """The configurations of skaffold around the manifests."""

    def __init__(self, context: CollectContext) -> None:
        self._context = context
        self._in: dict[Path, skaffold.Configuration | None] = {}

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

    def _configurations(self, path: Path) -> Iterator[skaffold.Configuration]:
        """Return the configurations in the folders around a file, up to the root of its repository."""
        root = self._context.place_of(path).root.absolute()
        for folder in path.absolute().parents:
            if folder not in self._in:
                self._in[folder] = self._read(folder)
            if (configuration := self._in[folder]) is not None:
                yield configuration
            if folder == root or root not in folder.parents:
                return

    def _read(self, folder: Path) -> skaffold.Configuration | None:
        file = next((folder / name for name in _NAMES if (folder / name).is_file()), None)
        return skaffold.read_configuration(file, self._context) if file else None
