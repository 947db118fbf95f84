"""Copies a value into the fields of an object, as `replacements` in a kustomization does."""

import re
from collections.abc import Callable

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.kubernetes.manifests.evaluated_fields import split_field_path
from auditor.collectors.kubernetes.manifests.kustomize.patches import UnknownResult
from auditor.readers.text import scalars
from auditor.readers.text.yaml import Node, text_of

_LITERAL = re.compile(r"[\w-]+")
_INDEX = re.compile(r"-?[0-9]{1,9}")


class Source(Struct):
    """The value that an entry of `replacements` copies."""

    entry: Node
    find: Callable[[Source], Node | None] | None = None
    """Returns the selected field, None if it is unknown. It is set when all kustomizations are built."""

    def value(self) -> Node:
        """Return the value. Raises UnknownResult."""
        value = self.entry.get("sourceValue") or (self.find(self) if self.find is not None else None)
        if value is None or value.kind != "scalar" or value.is_null:
            raise UnknownResult
        delimiter, index = _read_options(self.entry.get("source", "options"))
        if not delimiter:
            return value
        parts = value.text.split(delimiter)
        if not 0 <= index < len(parts):
            raise UnknownResult
        return replace(value, text=parts[index])


class Replacement(Struct, frozen=True):
    """A field into which a value is copied."""

    source: Source
    path: str
    options: Node | None

    def apply(self, node: Node) -> Node:
        """Return an object with the new value. Raises UnknownResult, also if the field does not exist."""
        return self._write(node, split_field_path(self.path), self.source.value())

    # upstream: kubernetes-sigs/kustomize api/filters/replacement/replacement.go, since 5.5
    def _write(self, node: Node, steps: list[str], value: Node) -> Node:
        if not steps:
            if node.kind != "scalar":
                raise UnknownResult
            text = self.new_text(node.text, value.text)
            return replace(value, text=text, tag=node.tag if node.tag == "str" else scalars.resolve_tag(text))
        if node.items is not None:
            positions = _find_positions(node.items, steps[0], is_exact=False)
            items = [
                self._write(item, steps[1:], value) if n in positions else item for n, item in enumerate(node.items)
            ]
            return replace(node, items=items)
        inner = node.get(key := steps[0].strip("[]"))
        if inner is None:
            raise UnknownResult
        return replace(node, entries=dict(node.pairs()) | {key: self._write(inner, steps[1:], value)})

    def new_text(self, old: str, new: str) -> str:
        """Return the text of the field after a value is copied into it. Raises UnknownResult."""
        delimiter, index = _read_options(self.options)
        if not delimiter:
            return new
        parts = old.split(delimiter)
        return delimiter.join([new, *parts] if index < 0 else [*parts[:index], new, *parts[index + 1 :]])


def read_field(node: Node, path: str) -> Node | None:
    """Return the value at a `fieldPath`, None if there is none. Raises UnknownResult."""
    value: Node | None = node
    for step in split_field_path(path):
        if value is not None and value.items is not None:
            value = value.items[_find_positions(value.items, step, is_exact=True)[0]]
        elif value is not None:
            value = value.get(step.strip("[]"))
    return value


# upstream: kubernetes-sigs/kustomize kyaml/yaml/match.go, since 5.5
def _find_positions(items: list[Node], step: str, *, is_exact: bool) -> list[int]:
    """Return the positions of the items that `0`, `*` or `[name=web]` selects. In a target, the value only has to be a
    part of the item's value. Raises UnknownResult if there are none."""
    key, _, wanted = step.strip("[]").partition("=")
    if step == "*" and not is_exact:
        positions = list(range(len(items)))
    elif _LITERAL.fullmatch(wanted):
        texts = [item.text_at(key) for item in items]
        positions = [n for n, text in enumerate(texts) if wanted == text or (not is_exact and wanted in text)]
    else:
        positions = [n for n in range(len(items)) if str(n) == step]
    if not positions:
        raise UnknownResult
    return positions


def _read_options(options: Node | None) -> tuple[str, int]:
    """Return `delimiter` and `index`. Raises UnknownResult."""
    index = text_of(options, "index") or "0"
    if not _INDEX.fullmatch(index):
        raise UnknownResult
    return text_of(options, "delimiter"), int(index)
