"""Admission requests: their operations, their kinds of objects, and the Deployments for which a policy is evaluated."""

import re
from collections.abc import Callable, Collection

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.yaml import Node

type Place = Callable[[Node], At]


_NAME = re.compile(r"[a-z0-9][a-z0-9.-]*")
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


class Deployments(Struct, frozen=True):
    """The Deployments with a certain image, and without a name that a policy lists. An evaluation records the names and
    images that policies compare them with."""

    image: str = ""
    """Prefix of the image of one container. Empty for any image."""
    name: str = ""
    """The only listed name that they can have."""
    has_pods: bool = True
    """False for the Deployments with `replicas: 0`."""
    listed_names: set[str] = set()
    listed_images: set[str] = set()

    def lack_names(self, names: Collection[str]) -> bool:
        """Return whether none of the Deployments has one of these names. False if one of them is a pattern."""
        if not names or not all(isinstance(name, str) and _NAME.fullmatch(name) for name in names):
            return False
        self.listed_names.update(names)
        return self.name not in names

    def have_image(self, prefix: str) -> bool:
        """Return whether each of the Deployments has an image with this prefix."""
        self.listed_images.add(prefix)
        return self.image.startswith(prefix)


def matches_resource(rule: Node, group: str, version: str, resource: str) -> bool:
    """Return whether a rule of a webhook or policy matches a resource. `*` matches all resources, `pods/*` all
    subresources of Pods, and `*/*` everything."""
    kind, _, part = resource.partition("/")
    names = {resource, "*/*", f"{kind}/*", f"*/{part}"} if part else {resource, "*", "*/*"}
    accepted = {"resources": names, "apiGroups": {group, "*"}, "apiVersions": {version, "*"}}
    return all(values.intersection(rule.texts_at(key)) for key, values in accepted.items())
