"""The Deployments for which a policy is evaluated: those with a certain image, and without a name that it lists."""

import re
from collections.abc import Collection

from msgspec import Struct

_NAME = re.compile(r"[a-z0-9][a-z0-9.-]*")


class Deployments(Struct, frozen=True):
    """A group of Deployments. An evaluation records the names and images that policies compare them with."""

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
