"""Applies the post-renderers of Flux, and the kustomizations around a chart, to the objects that the chart renders."""

import gc
from collections.abc import Iterator
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import releases
from auditor.analysis.rollouts import is_supported
from auditor.collectors.kubernetes.manifests.final_objects import build_manifests, select_production
from auditor.collectors.kubernetes.manifests.kustomize.building import Step, Way, parse_file
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import built_objects, follow_way
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import ListedFiles
from auditor.collectors.kubernetes.manifests.kustomize.transforming import read_changes
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import ChartOutput, CollectContext
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, parse

_FIELD = ("spec", "postRenderers")


def change_output(output: ChartOutput, context: CollectContext) -> dict[int, list[Node]]:
    """Return the final objects of each manifest that changes, by its index. Raises Unreadable if a change is unknown,
    and TextError."""
    paths = [Path(normpath(context.root / name)) for name in output.changed_by]
    # A build has reference cycles, and the command rarely searches for them. Without this, the builds of all earlier
    # charts stay in memory. Only the objects that were created since the last search are visited.
    gc.collect(0)
    build, applied = build_manifests(paths, context)
    if manifest_gap := build.unknown_changes(paths[0]):
        raise Unreadable(manifest_gap.reason)
    inflating = [path for path, _, content in build.kustomizations() if paths[0] in {path, *content.inputs}]
    ways = [way for path in inflating or paths[:1] for way in applied.ways(path)]
    ways = [replace(way, other_environment=False) for way in select_production(ways)]
    if not inflating:
        declared = _find_releases(paths[0], output, context)
        ways = [Way(tuple(_flux_steps(obj, way, context)), way.root) for obj in declared for way in ways]
    changed: dict[int, list[Node]] = {}
    for number, (name, text) in enumerate(output.manifests):
        before = [obj for node in parse(text) for obj in read_objects(node, Document("", name, text.encode()))]
        after = [node for obj in before for node in _final_versions(obj, ways, may_skip_hooks=not inflating)]
        if after != [obj.node for obj in before]:
            changed[number] = after
    return changed


def _find_releases(path: Path, output: ChartOutput, context: CollectContext) -> list[Object]:
    """Return the HelmReleases in a file that match an installation best. Raises Unreadable."""
    problems = Manifests()
    contents = parse_file(path, context, problems)
    if contents is None:
        raise Unreadable(f"the post-renderers of the chart are unknown: {problems.unread[0].reason}")
    objects = [obj for node in contents[1] for obj in read_objects(node, contents[0])]
    candidates = [release for obj in objects for release in releases(obj, [])]
    if not candidates:
        raise Unreadable(f"{context.uri(path)}, the first file in `changed_by`, installs no chart")
    ranks = [
        (
            Path(release.path).name == output.folder.name,
            release.name == output.installation.release,
            release.namespace == output.installation.namespace,
        )
        for release in candidates
    ]
    return [release.object for release, rank in zip(candidates, ranks, strict=True) if rank == max(ranks)]


def _flux_steps(release: Object, way: Way, context: CollectContext) -> Iterator[Step]:
    """Yield the changes of the post-renderers that a HelmRelease has at the end of a way."""
    end = follow_way(release, way)
    for document, change in end.unfollowed:
        if any(field[:2] == _FIELD[: len(field)] for field in change.fields):
            yield document, Change(change.reason, change.line)
    files = ListedFiles(context.root / release.document.uri, release.document, context)
    for renderer in (end.object or release).node.children(*_FIELD):
        for key, content in renderer.pairs():
            unknown = [Change("the post-renderer is not `kustomize`", content.line)]
            for change in read_changes(content, files) if key == "kustomize" else unknown:
                yield release.document, change


def _final_versions(obj: Object, ways: list[Way], *, may_skip_hooks: bool) -> list[Node]:
    """Return the different results for an object. They keep its name, because references to it are not renamed."""
    if may_skip_hooks and obj.node.text_at("metadata", "annotations", "helm.sh/hook"):
        ways = [*ways, Way((), ways[0].root)]  # Helm 3 passes no hooks to a post-renderer
    versions: list[Node] = []
    for result, unknown in built_objects(obj, ways):
        if unknown and (is_supported(obj.group, obj.kind) or any(node.get("image") for node in nodes(obj.node))):
            document, change = unknown[0]
            raise Unreadable(
                f"{document.uri}:{change.line or 1} may change {obj.kind} `{obj.name}` after the chart is rendered: "
                f"{change.reason}"
            )
        if (version := result.with_name(obj.name).node) not in versions:
            versions.append(version)
    return versions
