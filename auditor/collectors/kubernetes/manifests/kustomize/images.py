"""Replaces images as `images` in a kustomization does."""

import re

import msgspec
from msgspec import Struct

from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node, text_of

_LITERAL = re.compile(r"[A-Za-z0-9./:@_-]+")
_REST = r"(?::[a-zA-Z0-9_.{}-]*)?(?:@[a-zA-Z0-9]+(?:[.+_-][a-zA-Z0-9]+)*:[a-zA-Z0-9_.{}-]*)?"
_CONTAINERS = frozenset({"containers", "initContainers"})


class ImageReplacement(Struct, frozen=True):
    """An entry of `images` with `name` and at least one of `newName`, `newTag`, `digest` and `tagSuffix`."""

    entry: Node

    @property
    def name(self) -> str:
        return self.entry.text_at("name")

    @property
    def readable(self) -> bool:
        """Return whether the name can be compared. kustomize interprets it as a regular expression."""
        return _LITERAL.fullmatch(self.name) is not None

    def apply_to_object(self, node: Node) -> Node:
        """Return an object with its images replaced. kustomize visits the usual fields twice, which repeats a suffix."""
        is_repeated = self.entry.get("tagSuffix") and (node.get("spec", "template") or node.get("spec", "containers"))
        return self.apply(self.apply(node) if is_repeated else node)

    # upstream: kubernetes-sigs/kustomize api/filters/imagetag/legacy.go, since 5.5
    def apply(self, node: Node) -> Node:
        """Return an object with the images of all containers replaced. Returns the same node if nothing changes."""
        if node.items is not None:
            items = [self.apply(item) for item in node.items]
            changed = any(new is not old for new, old in zip(items, node.items, strict=True))
            return msgspec.structs.replace(node, items=items) if changed else node
        changes = {}
        for key, value in node.pairs():
            if value.entries or value.items:
                new = self._replace_in_containers(self.apply(value)) if key in _CONTAINERS else self.apply(value)
                if new is not value:
                    changes[key] = new
        return msgspec.structs.replace(node, entries=dict(node.pairs()) | changes) if changes else node

    def _replace_in_containers(self, containers: Node) -> Node:
        items = [self._container(container) for container in containers.children()]
        changed = any(new is not old for new, old in zip(items, containers.children(), strict=True))
        return msgspec.structs.replace(containers, items=items) if changed else containers

    def _container(self, container: Node) -> Node:
        image = container.get("image")
        new_image = self.replace_image(image) if image is not None and image.kind == "scalar" else image
        if new_image is None or new_image is image:
            return container
        return msgspec.structs.replace(container, entries=dict(container.pairs()) | {"image": new_image})

    # upstream: kubernetes-sigs/kustomize api/filters/imagetag/updater.go, since 5.5
    def replace_image(self, image: Node) -> Node:
        """Return the new image. A new tag or digest replaces both old ones, and its location becomes the location of
        the image."""
        if re.fullmatch(self.name + _REST, image.text) is None:
            return image
        name, tag, digest = split(image.text)
        changes = {
            key: value for key in ("newName", "newTag", "digest", "tagSuffix") if text_of(value := self.entry.get(key))
        }
        if "newTag" in changes or "digest" in changes:
            tag, digest = text_of(changes.get("newTag")), text_of(changes.get("digest"))
        elif "tagSuffix" in changes:
            tag, digest = tag + text_of(changes["tagSuffix"]), ""
        text = (text_of(changes.get("newName")) or name) + (f":{tag}" if tag else "") + (f"@{digest}" if digest else "")
        where = next((changes[key] for key in ("digest", "newTag", "tagSuffix", "newName") if key in changes), None)
        if where is None or text == image.text:
            return image
        return msgspec.structs.replace(where, text=text, tag="str")
