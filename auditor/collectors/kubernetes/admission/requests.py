"""Admission requests: operations and kinds of objects."""

from collections.abc import Callable

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.yaml import Node

type Place = Callable[[Node], At]


OPERATIONS = ("CREATE", "UPDATE")
DEBUGGING = "ephemeralcontainers"
"""Subresource that adds a container to a running Pod. This is a separate UPDATE request."""


class GroupVersionKind(Struct, frozen=True):
    """The kind of object in a request."""

    group: str
    version: str
    kind: str


POD = GroupVersionKind("", "v1", "Pod")
DEPLOYMENT = GroupVersionKind("apps", "v1", "Deployment")
