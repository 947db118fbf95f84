"""Determines which objects in a namespace a Kyverno rule applies to, according to `match` and `exclude`."""

import re

from auditor.analysis.kubernetes.values import filters, is_set, items, texts
from auditor.collectors.kubernetes.admission.extent import (
    NEVER,
    NO,
    SOMETIMES,
    YES,
    Applicability,
    all_of,
    any_of,
    never,
    none_of,
    sometimes,
)
from auditor.collectors.kubernetes.admission.requests import DEBUGGING, POD, GroupVersionKind, Place
from auditor.collectors.kubernetes.admission.selectors import (
    NamespaceView,
    find_plain_names,
    find_selected_names,
    is_selective,
    match_names,
    match_namespace_selector,
)
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.model.place import At
from auditor.readers.text.yaml import Node
from auditor.words import inflect, join_quoted

_VERSION = re.compile(r"^(v[0-9]{1,4}((alpha|beta)[0-9]{1,4})?|\*)$")


def rule_matches(
    rule: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind = POD
) -> Applicability:
    """Return whether `match` selects the objects of a kind."""
    match = rule.get("match")
    if match is None or match.kind != "map":
        return never("it has no `match`", location_of(rule), other_kind=True)
    kinds = _kinds(match)
    if not any(matches_kind(kind, "", gvk) for kind in kinds):
        matched = f"it matches {', '.join(kinds)}, not {gvk.kind}s" if kinds else "its `match` lists no kinds"
        return never(matched, location_of(match), other_kind=True)
    all_filters = list(items(match, "all"))
    any_filters = list(items(match, "any"))
    if any_filters:
        return any_of([_filter(f, view, operation, location_of, gvk) for f in any_filters])
    if all_filters:
        return all_of(_filter(f, view, operation, location_of, gvk) for f in all_filters)
    return _filter(match, view, operation, location_of, gvk)


def find_matched_namespaces(rule: Node) -> frozenset[str] | None:
    """Return the only namespaces that `match` can select. None if a filter does not list them by name."""
    matched: set[str] = set()
    for resource_filter in filters(rule.get("match")):
        names = find_plain_names(resource_filter.texts_at("resources", "namespaces"))
        names = names or find_selected_names(resource_filter.get("resources", "namespaceSelector"))
        if names is None:
            return None
        matched |= names
    return frozenset(matched) or None


def rule_excludes(
    rule: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind = POD
) -> Applicability:
    """Return whether `exclude` leaves the objects of a kind in the rule."""
    exclude = rule.get("exclude")
    if exclude is None or exclude.kind != "map":
        return YES
    any_filters, all_filters = list(items(exclude, "any")), list(items(exclude, "all"))
    if any_filters:
        return all_of(_negate_exclusion(f, view, operation, location_of, gvk) for f in any_filters)
    if all_filters:
        excluded = all_of(_excludes(f, view, operation, location_of, gvk) for f in all_filters)
        return none_of(excluded, f"its `exclude` exempts {gvk.kind}s", location_of(exclude))
    return _negate_exclusion(exclude, view, operation, location_of, gvk)


def _negate_exclusion(
    node: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind
) -> Applicability:
    excluded = _excludes(node, view, operation, location_of, gvk)
    return none_of(excluded, f"its `exclude` exempts {_describe_filter(node, gvk)}", location_of(node))


def _excludes(
    node: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind
) -> Applicability:
    resources = node.get("resources")
    kinds = texts(resources, "kinds")
    if gvk is not POD and view.lacks_names(_list_names(resources)):
        return NO
    if kinds and not any(matches_kind(kind, "", gvk) for kind in kinds):
        if gvk is not POD or operation != "UPDATE" or not any(matches_kind(kind, DEBUGGING) for kind in kinds):
            return NO
        extent = _filter(node, view, operation, location_of, gvk, DEBUGGING)
        return Applicability(min(extent.low, SOMETIMES), min(extent.high, SOMETIMES), extent.why, extent.doubts)
    if not (resources is not None and resources.entries) and not any(
        _has(node, key) for key in ("subjects", "roles", "clusterRoles")
    ):
        return NO
    if _only_nodes(node):
        return NO
    return _filter(node, view, operation, location_of, gvk)


def _list_names(resources: Node | None) -> list[str]:
    """Return the names of objects in a filter."""
    name = resources.raw_text_at("name") if resources is not None else ""
    return [*texts(resources, "names"), *filter(None, [name])]


def matches_only_others(rule: Node, view: NamespaceView) -> bool:
    """Return whether every filter of `match` only names other Deployments than those in question."""
    entries = filters(rule.get("match"))
    return bool(entries) and all(view.lacks_names(_list_names(entry.get("resources"))) for entry in entries)


def _only_nodes(node: Node) -> bool:
    """Return whether a filter only selects kubelets. They create nothing but mirror Pods."""
    return {name.text for subject in items(node, "subjects") if (name := subject.get("name"))} == {"system:nodes"}


def _filter(
    node: Node, view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind, subresource: str = ""
) -> Applicability:
    """Return whether a resource filter matches. All attributes must match, with at least one entry of each list."""
    at = location_of(node)
    resources = node.get("resources")
    extents: list[Applicability] = []
    kinds = texts(resources, "kinds")
    if kinds and not any(matches_kind(kind, subresource, gvk) for kind in kinds):
        return never(f"it matches {', '.join(kinds)}, not {gvk.kind}s", at, other_kind=True)
    operations = texts(resources, "operations")
    if operations and operation not in operations:
        return never(f"it matches {', '.join(operations)}, not {operation}", at)
    namespaces = texts(resources, "namespaces")
    if namespaces:
        extents.append(_match_namespace_names(namespaces, view, at))
    if is_set(selector := node.get("resources", "namespaceSelector")):
        extents.append(match_namespace_selector(selector, view, location_of(selector)))
    extents.extend(_narrowings(node, resources, location_of, f"{gvk.kind}s"))
    return all_of(extents)


def _name_namespaces(namespaces: list[str]) -> str:
    return f"{inflect(len(namespaces), 'namespace')} {join_quoted(namespaces)}"


def _match_namespace_names(namespaces: list[str], view: NamespaceView, at: At) -> Applicability:
    matched = match_names(namespaces, view)
    if matched == NEVER:
        return never(f"it matches {_name_namespaces(namespaces)}, not `{view.name}`", at, other_namespace=True)
    if matched == SOMETIMES:
        return sometimes(f"it matches {_name_namespaces(namespaces)}, not all of `{view.name}`", at)
    return YES


def _narrowings(node: Node, resources: Node | None, location_of: Place, objects: str) -> list[Applicability]:
    extents: list[Applicability] = []
    if resources is not None:
        selector = resources.get("selector")
        if is_selective(selector):
            extents.append(sometimes(f"it matches only {objects} with certain labels", location_of(selector)))
        annotations = resources.get("annotations")
        if annotations is not None and annotations.entries:
            extents.append(sometimes(f"it matches only {objects} with certain annotations", location_of(annotations)))
        names = _list_names(resources)
        if names and "*" not in names:
            extents.append(sometimes(f"it matches only {objects} named {', '.join(names)}", location_of(resources)))
    for key in ("subjects", "roles", "clusterRoles"):
        if _has(node, key) and not _includes_all_users(node):
            extents.append(sometimes(f"it matches only requests by certain `{key}`", location_of(node)))
    return extents


# upstream: kyverno/kyverno pkg/utils/match/subjects.go, up to 1.19
def _includes_all_users(node: Node) -> bool:
    """Return whether the subjects include all requests.

    `system:authenticated` does, but a ServiceAccount `*` only includes those of one namespace.
    """
    if _has(node, "roles") or _has(node, "clusterRoles"):
        return False
    subjects = [(subject.text_at("kind"), subject.text_at("name")) for subject in items(node, "subjects")]
    return any(
        name == "*" if kind == "User" else kind == "Group" and matches(name, "system:authenticated")
        for kind, name in subjects
    )


def matches_kind(selector: str, subresource: str, gvk: GroupVersionKind = POD) -> bool:
    """Return whether a kind selector matches objects of a kind, or one of their subresources."""
    group, version, kind, sub = selected_kind(selector)
    return (
        matches(group, gvk.group)
        and matches(version, gvk.version)
        and bool(kind)
        and matches(kind, gvk.kind)
        and matches(sub, subresource)
    )


def selected_kind(selector: str) -> tuple[str, str, str, str]:
    """Return (group, version, kind, subresource) of a kind selector such as `Pod`, `v1/Pod`, `*/Pod`, `*` or
    `Pod/status`, as Kyverno interprets it."""
    parts = selector.split("/")
    parts = [*parts[:-1], *parts[-1].split(".")]
    group, version, kind, sub = "*", "*", "", ""
    if len(parts) == 1:
        kind = parts[0]
    elif len(parts) == 2:
        first, second = parts
        if first == second == "*":
            kind, sub = "*", "*"
        elif first == "*" and second.lower() == second:
            kind, sub = first, second
        elif _VERSION.match(first):
            version, kind = first, second
        else:
            kind, sub = first, second
    elif len(parts) == 3:
        if _VERSION.match(parts[0]):
            version, kind, sub = parts
        else:
            group, version, kind = parts
    elif len(parts) == 4:
        group, version, kind, sub = parts
    return group, version, kind, sub


def _kinds(block: Node) -> list[str]:
    nodes = (block, *items(block, "any"), *items(block, "all"))
    return [kind for node in nodes for kind in node.texts_at("resources", "kinds")]


def _has(node: Node, key: str) -> bool:
    value = node.get(key)
    return value is not None and bool(value.items)


def _describe_filter(node: Node, gvk: GroupVersionKind) -> str:
    """Return what a filter of `exclude` selects."""
    parts: list[str] = []
    resources = node.get("resources")
    for key in ("namespaces", "names", "operations"):
        if listed := texts(resources, key):
            parts.append(f"{key}: {', '.join(listed)}")
    for key, label in {
        "selector": "labels",
        "namespaceSelector": "namespace labels",
        "annotations": "annotations",
    }.items():
        if node.get("resources", key) is not None:
            parts.append(f"with certain {label}")
    for key in ("subjects", "roles", "clusterRoles"):
        if _has(node, key):
            names = [(each.get("name") or each).text for each in node.children(key)]
            parts.append(f"{key}: {', '.join(names)}")
    return f"{gvk.kind}s ({'; '.join(parts)})" if parts else f"{gvk.kind}s"
