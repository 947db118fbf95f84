"""Applies strategic merge patches, and the operations add, replace and remove of JSON Patch.

A part of a patch whose result is unknown is skipped if no control evaluates the field that it changes.
"""

from contextlib import suppress
from typing import Any

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.collectors.kubernetes.manifests.evaluated_fields import EvaluatedFields, Field, parse_pointer
from auditor.collectors.kubernetes.manifests.kustomize.history import History
from auditor.readers.text.yaml import Node

SCHEMA = "openapi"
"""Key of a kustomization that defines how the lists of custom resources are merged."""
_IDENTITY = (("apiVersion",), ("kind",))
_OPERATIONS = frozenset({"add", "replace", "remove"})
_CORE = frozenset({"", "apps", "batch"})
_WITHOUT_MERGED_LISTS = frozenset({"kustomize.toolkit.fluxcd.io", "rbac.authorization.k8s.io"})
"""API groups in which a patch always replaces lists."""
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


def apply_patch(body: Node, obj: Object, history: History) -> Object | None:
    """Return the patched object, None if the patch deletes it. Raises UnknownResult."""
    if body.items is None and body.text_at("$patch") == "delete":
        return None
    patching = _Patching(obj, history)
    if body.items is None:
        return with_node(obj, patching.merge(obj.node, _without_identity(body), ()))
    node = _with_empty_metadata(obj.node, history) if obj.kind in WORKLOADS else obj.node
    for operation in body.items:
        node = patching.operate(node, operation)
    return with_node(obj, node)


def with_node(obj: Object, node: Node | None) -> Object:
    """Return an object with new content, and the name and namespace in it. Raises UnknownResult for another kind."""
    if node is None or any(node.text_at(*path) != obj.node.text_at(*path) for path in _IDENTITY):
        raise UnknownResult
    name, namespace = node.text_at("metadata", "name"), node.text_at("metadata", "namespace")
    changed = replace(obj, node=node)
    if namespace != obj.node.text_at("metadata", "namespace"):
        changed = replace(changed, namespace=namespace)
    return changed if name == obj.node.text_at("metadata", "name") else changed.with_name(name)


class _Patching:
    """Applies the parts of a patch to one object."""

    def __init__(self, obj: Object, history: History) -> None:
        self._history, self._evaluated = history, EvaluatedFields(obj)
        self._is_workload = obj.kind in WORKLOADS and obj.group in _CORE
        is_custom = "." in obj.group and not obj.group.endswith(".k8s.io")
        self._replaces_lists = obj.group in _WITHOUT_MERGED_LISTS or (is_custom and SCHEMA not in history.features)

    def _skip(self, field: Field) -> None:
        """Skip an unknown change to a field. Raises UnknownResult if the field is evaluated."""
        if field in self._evaluated:
            raise UnknownResult
        self._history.unknown.add(field)

    # upstream: kubernetes-sigs/kustomize kyaml/yaml/merge2/merge2.go, since 4.0
    def merge(self, lower: Node | None, upper: Node, field: Field) -> Node | None:
        """Apply a strategic merge patch to a value. None means that the value is removed."""
        try:
            if upper.items is not None:
                return self._merge_lists(lower, upper, field)
            if upper.entries is not None:
                return self._merge_mappings(lower, upper, field)
        except UnknownResult:
            self._skip(field)
            return lower
        return None if upper.is_null else upper

    def _merge_mappings(self, lower: Node | None, upper: Node, field: Field) -> Node | None:
        instruction = upper.text_at("$patch")
        changes = {key: value for key, value in upper.pairs() if key != "$patch"}
        if instruction == "delete":
            return None
        if instruction not in {"", "merge", "replace"} or (instruction == "replace" and field in {(), ("metadata",)}):
            raise UnknownResult
        if lower is None or lower.entries is None or instruction == "replace":
            lower = replace(upper, entries={})
        entries = dict(lower.pairs())
        for key, value in changes.items():
            if key.startswith("$"):  # such as `$setElementOrder/env`
                self._skip((*field, *key.split("/")[1:]))
            elif (merged := self.merge(entries.get(key), value, (*field, key))) is None:
                entries.pop(key, None)
            else:
                entries[key] = merged
        return replace(lower, entries=entries)

    # upstream: kubernetes-sigs/kustomize kyaml/yaml/walk/associative_sequence.go, since 5.5
    def _merge_lists(self, lower: Node | None, upper: Node, field: Field) -> Node | None:
        """Merge two lists. If a key identifies their items, those of the patch come first."""
        key = _KEYS.get(field[-1]) if self._is_workload else None
        if key is None:
            has_instructions = any(item.get("$patch") is not None for item in upper.children())
            if has_instructions or not (self._is_workload or self._replaces_lists):
                raise UnknownResult
            return upper
        instructions = {item.text_at("$patch") for item in upper.children() if _is_instruction(item)}
        if not instructions <= {"replace"}:
            raise UnknownResult
        others = list(lower.children()) if lower is not None and not instructions else []
        merged = []
        for item in (item for item in upper.children() if not _is_instruction(item)):
            if not item.text_at(key) or item.text_at("$patch") == "replace":
                raise UnknownResult
            same = next((other for other in others if other.text_at(key) == item.text_at(key)), None)
            others = [other for other in others if other is not same]
            merged.append(self.merge(same, item, field))
        return replace(upper, items=[*filter(None, merged), *others])

    def operate(self, node: Node, operation: Node) -> Node:
        """Apply one operation of a JSON Patch."""
        kind, path, value = operation.text_at("op"), operation.text_at("path"), operation.get("value")
        steps = [step.replace("~1", "/").replace("~0", "~") for step in path.split("/")]
        if kind in _OPERATIONS and len(steps) > 1 and not steps[0] and (value is not None or kind == "remove"):
            with suppress(LookupError, ValueError):
                return _change_value(node, steps[1:], kind, value)
            if self._is_workload and path.startswith("/metadata/labels/") and node.get("metadata", "labels") is None:
                raise UnknownResult  # kustomize rejects the patch
        for pointer in (path, *([operation.text_at("from")] if kind == "move" else [])):
            self._skip(parse_pointer(pointer))
        return node


def _is_instruction(item: Node) -> bool:
    """Return whether an item, such as `$patch: replace`, applies to its whole list."""
    return [key for key, _ in item.pairs()] == ["$patch"]


def _without_identity(body: Node) -> Node:
    """Return a strategic merge patch without the identity of its object."""
    entries = {key: value for key, value in body.pairs() if key not in {"apiVersion", "kind"}}
    metadata = entries.get("metadata")
    if metadata is not None:
        entries["metadata"] = replace(
            metadata, entries={key: value for key, value in metadata.pairs() if key not in {"name", "namespace"}}
        )
    return replace(body, entries=entries)


def _with_empty_metadata(node: Node, history: History) -> Node:
    """Return a workload with annotations, which kustomize adds, and with labels if an unknown change may add them."""
    metadata = node.get("metadata")
    if metadata is None or metadata.entries is None:
        return node
    empty = Node(metadata.line, metadata.column, metadata.pointer, "map", entries={}, source=metadata.source)
    keys = ("annotations", "labels") if history.is_unknown(("metadata", "labels")) else ("annotations",)
    entries = dict.fromkeys(keys, empty) | metadata.entries
    return replace(node, entries=dict(node.pairs()) | {"metadata": replace(metadata, entries=entries)})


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
