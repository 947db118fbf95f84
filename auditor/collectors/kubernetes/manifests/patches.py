"""Applies patches of a kustomization.

Supported are strategic merge patches for mappings and scalars, the operations add, replace and remove of JSON Patch
and, for built-in workloads, merging of lists. Other patches require the schema of the object.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.regexps import globs
from auditor.readers.text.yaml import Node

_ANY_CHARACTER = re.compile(r"(?<!\\)\.(?![*+?{])")
_IDENTITY = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))
# upstream: kubernetes-sigs/kustomize kyaml/yaml/merge2/merge2.go, since 4.0
_FLUX = "kustomize.toolkit.fluxcd.io"
"""API group whose objects have no lists that are merged by a key: a patch replaces their lists."""
_OPERATIONS = frozenset({"add", "replace", "remove"})


_CORE = frozenset({"", "apps", "batch"})
# upstream: kubernetes/api core/v1/types.go, since 0.20
_KEYS = {
    **dict.fromkeys(
        ("containers", "initContainers", "ephemeralContainers", "volumes", "env", "imagePullSecrets"), "name"
    ),
    "ports": "containerPort",
    "volumeMounts": "mountPath",
    "volumeDevices": "devicePath",
    "hostAliases": "ip",
    "topologySpreadConstraints": "topologyKey",
    "resourceClaims": "name",
}
"""List in a workload -> key that identifies its items. These lists are merged, all others are replaced."""


class UnknownResult(Exception):
    """Raised if the result of a change is unknown."""


class Patch(Struct, frozen=True):
    """A patch and the objects that it selects."""

    target: dict[str, str]
    """Part of an object's identity -> regular expression. Missing parts match any value."""
    body: Node | None
    """Content of the patch, None if it could not be read."""

    def selects(self, obj: Object, places: set[str]) -> bool | None:
        """Return whether the patch selects an object, None if unknown. `places`: current and former namespaces of the
        object."""
        # upstream: kubernetes-sigs/kustomize api/resmap/reswrangler.go, since 5.5
        texts = {
            "group": {obj.group},
            "version": {obj.version},
            "kind": {obj.kind},
            "name": {obj.name, *obj.former_names},
            "namespace": places,
        }
        matched = [
            _matches_completely(expression, frozenset(texts.get(part, ()))) for part, expression in self.target.items()
        ]
        return False if False in matched else None if None in matched else True

    def apply(self, obj: Object, places: set[str]) -> Object | None:
        """Return the patched object, None if the patch deletes it. Raises UnknownResult."""
        if self.body is None or not self.selects(obj, places):
            raise UnknownResult
        if self.body.items is None and self.body.text_at("$patch") == "delete":
            return None
        node = (
            _apply_operations(_with_empty_metadata(obj.node) if obj.kind in WORKLOADS else obj.node, self.body.items)
            if self.body.items is not None
            else _merge_values(
                obj.node,
                _without_identity(self.body),
                "" if (obj.kind in WORKLOADS and obj.group in _CORE) or obj.group == _FLUX else None,
            )
        )
        if node is None or any(node.text_at(*path) != obj.node.text_at(*path) for path in _IDENTITY):
            raise UnknownResult
        return replace(obj, node=node)


def named_target(body: Node) -> dict[str, str]:
    """Return the target of a strategic merge patch that names its object. A patch without `kind` matches all
    objects."""
    group, _, version = body.text_at("apiVersion").rpartition("/")
    if not body.text_at("kind"):
        return {}
    parts = {
        "group": group,
        "version": version,
        "kind": body.text_at("kind"),
        "name": body.text_at("metadata", "name"),
    }
    return parts | {"namespace": body.text_at("metadata", "namespace") or "default"}


@lru_cache(maxsize=20_000)
def _matches_completely(expression: str, texts: frozenset[str]) -> bool | None:
    """Return whether an expression matches one of the texts completely, None if unknown."""
    # upstream: kubernetes-sigs/kustomize api/types/selector.go, since 5.5
    expression = expression.removeprefix("^").removesuffix("$")
    if expression in {"", ".*", *texts}:
        return True
    loose = _ANY_CHARACTER.sub(r"\\w", expression)
    patterns = globs(f"^(?:{loose})$")  # each matches at least what the expression matches
    if not patterns or not texts:
        return None
    if not any(matches(glob, text) for glob in patterns for text in texts):
        return False
    return None if any("*" in glob for glob in patterns) else True


def _without_identity(body: Node) -> Node:
    """Return a strategic merge patch without the identity of its object."""
    entries = {key: value for key, value in body.pairs() if key not in {"apiVersion", "kind"}}
    metadata = entries.get("metadata")
    if metadata is not None:
        entries["metadata"] = replace(
            metadata, entries={key: value for key, value in metadata.pairs() if key not in {"name", "namespace"}}
        )
    return replace(body, entries=entries)


def _merge_values(lower: Node | None, upper: Node, field: str | None) -> Node | None:
    """Apply a strategic merge patch to a value. None means that the value is removed.

    `field`: key of the value in a workload, None in other objects. Raises UnknownResult for instructions (`$patch`), and
    for lists in other objects, because their schema is unknown.
    """
    if upper.items is not None and field is not None:
        return _merge_lists(lower, upper, _KEYS[field]) if field in _KEYS else upper
    if upper.items is not None or any(key.startswith("$") for key, _ in upper.pairs()):
        raise UnknownResult
    if upper.entries is None:
        return None if upper.is_null else upper
    onto = lower if lower is not None and lower.entries is not None else replace(upper, entries={})
    entries = dict(onto.pairs())
    for key, value in upper.pairs():
        merged_value = _merge_values(entries.get(key), value, None if field is None else key)
        if merged_value is None:
            entries.pop(key, None)
        else:
            entries[key] = merged_value
    return replace(onto, entries=entries)


# upstream: kubernetes-sigs/kustomize kyaml/yaml/walk/associative_sequence.go, since 5.5
def _merge_lists(lower: Node | None, upper: Node, key: str) -> Node:
    """Merge two lists whose items are identified by a key. New items come first. Raises UnknownResult."""
    items = list(lower.items or ()) if lower is not None else []
    added = []
    for item_patch in upper.children():
        name = item_patch.text_at(key)
        index = next((number for number, item in enumerate(items) if name and item.text_at(key) == name), None)
        if not name:
            raise UnknownResult
        if item_patch.text_at("$patch") == "delete":
            items = [item for number, item in enumerate(items) if number != index]
        elif index is None:
            added.append(_merge_values(None, item_patch, ""))
        else:
            items[index] = _merge_values(items[index], item_patch, "") or item_patch
    return replace(upper, items=[*filter(None, added), *items])


def _with_empty_metadata(node: Node) -> Node:
    """Return a workload with labels and annotations, which an inner kustomization may have added."""
    metadata = node.get("metadata")
    if metadata is None or metadata.entries is None:
        return node
    empty = Node(metadata.line, metadata.column, metadata.pointer, "map", entries={}, source=metadata.source)
    entries = {"labels": empty, "annotations": empty} | metadata.entries
    return replace(node, entries=dict(node.pairs()) | {"metadata": replace(metadata, entries=entries)})


def _apply_operations(node: Node, operations: Iterable[Node]) -> Node:
    """Apply the operations of a JSON Patch. Raises UnknownResult."""
    for operation in operations:
        kind, path, value = operation.text_at("op"), operation.text_at("path"), operation.get("value")
        steps = [step.replace("~1", "/").replace("~0", "~") for step in path.split("/")]
        if kind not in _OPERATIONS or len(steps) < 2 or steps[0] or (value is None and kind != "remove"):
            raise UnknownResult
        try:
            node = _change_value(node, steps[1:], kind, value)
        except (LookupError, ValueError):
            raise UnknownResult from None
    return node


def _change_value(node: Node, steps: list[str], kind: str, value: Node | None) -> Node:
    """Add, replace or remove one value. Raises LookupError or ValueError if the path does not exist."""
    values: Any = dict(node.entries) if node.entries is not None else list(node.items or ())
    step: Any = steps[0]
    if node.entries is None:
        adding = kind == "add" and len(steps) == 1
        step = len(values) if step == "-" and adding else int(step)
        if not 0 <= step < len(values) + adding:
            raise IndexError
        if adding:
            values.insert(step, None)
    if len(steps) > 1:
        values[step] = _change_value(values[step], steps[1:], kind, value)
    elif kind == "remove":
        del values[step]
    else:
        values[step] = value
    return replace(node, entries=values) if node.entries is not None else replace(node, items=values)
