"""Finds builds that kustomize rejects because of their objects: duplicates, and patches for missing objects. The
cluster then keeps an earlier version."""

from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import WORKLOADS, ManifestGap, Object
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import follow_way
from auditor.collectors.kubernetes.manifests.kustomize.selecting import Target

_NOT_READ = frozenset({"ConfigMap", "Secret", "CustomResourceDefinition"})
"""Kinds of objects that a build can contain although they were not read."""
type _Member = tuple[Object, Way]


def find_rejections(build: Build, objects: Mapping[Path, list[Object]]) -> Iterator[tuple[Path, ManifestGap]]:
    """Yield each rejected folder with its first problem. `objects`: the content of the files that could be read."""
    members: dict[Path, list[_Member]] = {}
    incomplete = {
        way.root
        for path, _, content in build.kustomizations()
        if content.charts or any(change.adds_objects for change in content.changes)
        for way in build.uses.get(path, ())
    }
    for path, ways in build.ways.items():
        for way in ways:
            members.setdefault(way.root, []).extend((obj, way) for obj in objects.get(path, ()))
            if path not in objects:
                incomplete.add(way.root)
    for root, content in members.items():
        manifest_gap = _find_duplicate(content)
        if manifest_gap is None and root not in incomplete and root not in build.components and not build.lost:
            manifest_gap = _find_unused_patch(content)
        if manifest_gap is not None:
            uri = build.context.uri(root)
            reason = f"kustomize rejects {uri}/: {manifest_gap.reason}"
            yield root, replace(manifest_gap, reason=reason, values=(uri, *manifest_gap.values))


def _find_duplicate(members: list[_Member]) -> ManifestGap | None:
    groups: dict[tuple[str, ...], list[_Member]] = {}
    for obj, way in members:
        if obj.name and not obj.node.pointer:  # not a part of another object
            groups.setdefault((obj.group, obj.version, obj.kind, obj.name), []).append((obj, way))
    for group in (group for group in groups.values() if len(group) > 1):
        seen: set[tuple[str, str]] = set()
        for obj, way in group:
            end = follow_way(obj, way)
            if end.object is None or end.unfollowed:
                continue
            if (identity := (end.history.namespaces[-1], end.name)) in seen:
                reason = f"it contains {obj.kind} `{obj.name}` twice"
                hint = "Remove one, or make it a patch."
                values = (obj.kind, obj.name)
                return ManifestGap(
                    reason, obj.document.source, obj.node.line, hint, code="kustomize.duplicate-object", values=values
                )
            seen.add(identity)
    return None


def _find_unused_patch(members: list[_Member]) -> ManifestGap | None:
    patches = {id(step[1]): step for _, way in members for step in way.steps if step[1].needs_object}
    for document, change in patches.values():
        target = change.target or Target()
        kind, name = target.parts.get("kind"), target.parts.get("name")
        if kind not in WORKLOADS:  # it may be cluster-scoped
            target = replace(target, parts={**target.parts, "namespace": ""})
        candidates = sorted((item for item in members if item[0].kind == kind), key=lambda item: item[0].name != name)
        if kind not in _NOT_READ and not any(_may_select(target, obj, way) for obj, way in candidates):
            reason = f"{document.uri} patches {kind} `{name}`, which it does not contain"
            hint = "Correct `apiVersion` and `metadata` in the patch."
            values = (document.uri, str(kind), str(name))
            return ManifestGap(reason, document.source, change.line, hint, code="kustomize.unused-patch", values=values)
    return None


def _may_select(target: Target, obj: Object, way: Way) -> bool:
    ends = (follow_way(obj, replace(way, steps=steps)) for steps in ((), way.steps))  # the first is faster
    return any(end.unfollowed or target.selects(obj, end.history) is not False for end in ends)
