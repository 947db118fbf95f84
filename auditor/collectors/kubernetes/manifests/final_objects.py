"""Determine HelmReleases and Applications as the cluster gets them, after the kustomizations that include them."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.collectors.kubernetes.manifests.delivery.applied_folders import list_possible_deliveries
from auditor.collectors.kubernetes.manifests.delivery.delivered_changes import DeliveredFolders
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way, parse_file
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import WayResult, follow_way
from auditor.collectors.kubernetes.manifests.kustomize.replacement_sources import ReplacementSources
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext, FinalObject

_KINDS = frozenset({"HelmRelease", "Application", "ApplicationSet"})
_FIELDS = [("spec", key) for key in ("chart", "values", "valuesFrom", "source", "sources", "template", "generators")]
"""The fields that select a chart and its values."""


def build_manifests(paths: Sequence[Path], context: CollectContext) -> tuple[Build, DeliveredFolders]:
    """Build the kustomizations among the files, with the changes of the objects of Argo CD and Flux among them. The
    policies in other folders are not searched: the collector of manifests reports those."""
    build = Build(context, Manifests(), dict.fromkeys(paths))
    build.build_all()
    ReplacementSources(build).connect()
    return build, DeliveredFolders(build, list_possible_deliveries(build), is_trial=True)


def select_production(ways: list[Way]) -> list[Way]:
    """Return the ways that lead to production, or all ways if none does."""
    return [way for way in ways if not way.other_environment] or ways


def find_final_objects(
    declaring: Sequence[Path], users: Sequence[Path], context: CollectContext
) -> dict[Path, list[FinalObject]]:
    """Return the final objects of each declaring file in which `users` change a chart or its values. A file that only
    patches the objects of other declaring files has none."""
    build, applied = build_manifests([*declaring, *users], context)
    objects = {path: _read_file(path, context) for path in declaring}
    patches = {path for path in declaring if path in build.patches and path not in build.ways}
    bases = {(obj.kind, obj.name) for path in declaring if path in build.ways for obj in objects[path]}
    found: dict[Path, list[FinalObject]] = {}
    for path in declaring:
        if path in patches:
            if all((obj.kind, obj.name) in bases for obj in objects[path]):
                found[path] = []
            continue
        ways = select_production(applied.ways(path))
        doubt = "an invalid kustomization" if build.unknown_changes(path) else ""
        changed = [_change(obj, ways, doubt) for obj in objects[path]]
        if any(versions is not None for versions in changed):
            found[path] = [
                final
                for obj, versions in zip(objects[path], changed, strict=True)
                for final in ([FinalObject(obj.node, path.parent)] if versions is None else versions)
            ]
    return found


def _read_file(path: Path, context: CollectContext) -> list[Object]:
    contents = parse_file(path, context, Manifests())
    return [obj for node in contents[1] for obj in read_objects(node, contents[0])] if contents else []


def _change(obj: Object, ways: list[Way], doubt: str) -> list[FinalObject] | None:
    """Return the object at the end of each way, or None if no way changes its chart or values."""
    if obj.kind not in _KINDS:
        return None
    ends = [follow_way(obj, way) for way in ways]
    versions = [
        FinalObject(end.object.node, way.root, doubt or next(_list_doubts(end), ""))
        for way, end in zip(ways, ends, strict=True)
        if end.object is not None
    ]
    written = [node and node.plain() for node in (obj.node.get(*field) for field in _FIELDS)]
    is_changed = any(
        final.doubt or written != [node and node.plain() for node in (final.node.get(*field) for field in _FIELDS)]
        for final in versions
    )
    return versions if is_changed else None


def _list_doubts(end: WayResult) -> Iterator[str]:
    """Yield the files whose changes to the chart or values are unknown. Unknown variables remain in the values."""
    for document, change in end.unfollowed:
        if not change.variables and any(field[:2] == own[: len(field)] for field in change.fields for own in _FIELDS):
            yield document.uri
