"""Search a YAML document for the names of images, without knowing its kind."""

import re
from collections.abc import Container, Iterator

from auditor.analysis.reconciliation.exemptions import hash_content, list_words
from auditor.readers.text.yaml import Node

_IN_TEXT = re.compile(
    r"(?<![\w./:@-])[\w-]{1,63}\.[\w.-]{1,200}(?::\d{1,5})?/[\w./-]{1,255}"
    r"(?::\w[\w.-]{0,127}(?:@sha256:[0-9a-f]{64})?|@sha256:[0-9a-f]{64})(?![\w*/$])"
)
"""Matches a reference with a registry, and with a tag or digest. Other names in a text can be anything."""
_REFERENCE = re.compile(r"\w[\w.:-]*/[^\s*]+")


def walk(root: Node, skipped: Container[str] | None = None) -> Iterator[tuple[str, Node]]:
    """Yield each node with its key, except the descriptions or else the `skipped` keys. The items of a list have the key
    of the list."""
    pending, seen = [("", root)], set[int]()
    skipped = list_words("describing_keys") if skipped is None else skipped
    while pending:
        key, node = pending.pop()
        yield key, node
        content = node.entries or node.items
        if content and id(content) not in seen:  # YAML aliases repeat nodes
            seen.add(id(content))
            children = node.entries.items() if node.entries else ((key, item) for item in node.items or ())
            pending += reversed([child for child in children if child[0] not in skipped])


def hash_node(root: Node) -> str:
    """Return the hash of the keys and values of a node."""
    return hash_content("\n".join(f"{key}={node.text}" for key, node in walk(root, {"metadata", "status"})))


def list_images(root: Node) -> Iterator[tuple[str, Node]]:
    """Yield everything that looks like the reference of an image, with its node."""
    for key, node in walk(root):
        if node.entries:
            yield from _join_parts(key, node)
        elif "/" in node.text:
            reference = node.text.rpartition("=")[2].strip()  # Argo CD writes `NAME=REFERENCE`
            if key.lower().endswith(("image", "images")) and _REFERENCE.fullmatch(reference):
                yield reference, node
            elif ":" in node.text:
                yield from ((match[0], node) for match in _IN_TEXT.finditer(node.text))


def _join_parts(key: str, node: Node) -> Iterator[tuple[str, Node]]:
    """Yield the image of a mapping such as `{repository: NAME, tag: TAG}`."""
    name = node.get("newName") or node.get("repository") or node.get("name")
    if name is None or "/" not in name.text:
        return
    tag, digest = node.text_at("newTag") or node.text_at("tag"), node.text_at("digest")
    if (tag or digest or "image" in key.lower()) and _REFERENCE.fullmatch(name.text):
        parts = (("", node.text_at("registry"), "/"), ("", name.text, ""), (":", tag, ""), ("@", digest, ""))
        yield "".join(before + text + after for before, text, after in parts if text), name
