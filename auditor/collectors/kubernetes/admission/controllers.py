"""Find the Deployment of an admission controller in manifests."""

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.engines import runs_controller
from auditor.model.place import At
from auditor.readers.text.images import tag_and_digest
from auditor.readers.text.yaml import Node


class ControllerDeployment(Struct, frozen=True):
    """The Deployment of an admission controller. All fields are None if no manifest contains it."""

    object: Object | None = None
    container: Node | None = None
    """The first container."""
    image: Node | None = None

    @property
    def version(self) -> str:
        """Return the version in the tag of the image, "" if it is unknown."""
        if self.image is None or self.image.kind != "scalar":
            return ""
        return tag_and_digest(self.image.text)[0].removeprefix("v")

    def at(self, default: At) -> At:
        """Return the location of the image, or `default` if there is no Deployment."""
        return self.object.at(self.image) if self.object is not None else default


def find_controller_deployment(manifests: Manifests, engine: str) -> ControllerDeployment:
    """Return the Deployment that runs the image of an admission controller."""
    for obj in manifests.objects:
        if runs_controller(obj, engine):
            container = next(iter(items(obj.node, "spec", "template", "spec", "containers")), None)
            return ControllerDeployment(obj, container, container.get("image") if container is not None else None)
    return ControllerDeployment()
