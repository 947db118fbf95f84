"""The fields that the policies of all admission controllers share."""

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.model.place import At
from auditor.readers.text.yaml import Node


class AnyPolicy(Struct, frozen=True):
    """A policy of any admission controller."""

    object: Object
    id: str

    def at(self, node: Node | None = None) -> At:
        return self.object.at(node)

    def spec(self, *path: str) -> Node | None:
        return self.object.node.get("spec", *path)
