"""Checks for objects that the API server rejects: unknown versions, invalid names and filters of the wrong type."""

import re
from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import filters
from auditor.collectors.kubernetes.policy_kind import LATER, Release
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.readers.text.yaml import Node
from auditor.words import clip

_LABEL = r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?"
_NAME = re.compile(rf"^{_LABEL}(?:\.{_LABEL}){{0,30}}$")
_LISTS = ("kinds", "names", "namespaces", "operations")
LONGEST_RULE_NAME = 63
TIMEOUTS = range(1, 31)

type Said = Iterator[tuple[str, Node]]


def object_defects(obj: Object, release: Release | None = None) -> Said:
    """Return the defects of an object's version and name. `release`: of the admission controller, None if unknown."""
    kind = find_kind(obj.group, obj.kind)
    versions = kind.versions if kind is not None else {obj.version: ((0, 0), LATER)}
    without_effect = kind.reason_without_effect(release) if kind is not None else ""
    served = [version for version, (since, until) in versions.items() if release is None or since <= release < until]
    for key, right in (("kind", obj.kind), ("apiVersion", f"{obj.group}/{obj.version}" if obj.group else obj.version)):
        value = obj.node.get(key)
        if value is not None and value.text != right and value.text.lower() == right.lower():
            yield f"`{key}` must be {right}, not {clip(value.text)}", value
    if not obj.version:
        yield "it has no `apiVersion`", obj.node
    elif without_effect:
        yield without_effect, obj.node.get("kind") or obj.node
    elif obj.version not in served:
        yield (
            f"{obj.group} has no {obj.kind} in version {obj.version}, only in {', '.join(served) or 'other releases'}",
            obj.node.get("apiVersion") or obj.node,
        )
    name = obj.node.get("metadata", "name")
    if not obj.name:
        yield "it has no name", obj.node.get("metadata") or obj.node
    elif not _NAME.match(obj.name) or len(obj.name) > 253:
        yield f"`{clip(obj.name)}` is not a valid object name", name or obj.node


def rule_name_defects(rules: list[tuple[str, Node]]) -> Said:
    """Return a defect for each rule with the name of an earlier one."""
    seen: set[str] = set()
    for name, node in rules:
        if name in seen and name:
            yield f"two rules have the name `{clip(name)}`", node
        seen.add(name)


def filter_defects(block: Node, *, namespaced: bool) -> Said:
    """Return the defects of `match` or `exclude`. `namespaced`: whether the policy belongs to a namespace."""
    for part in filters(block):
        resources = part.get("resources")
        if resources is None or resources.entries is None:
            continue
        for key in _LISTS:
            value = resources.get(key)
            if value is None or value.is_null:
                continue
            if value.items is None:
                yield f"`{key}` is not a list", value
            elif key == "namespaces" and namespaced and value.items:
                yield "a namespaced policy cannot select `namespaces`", value
