"""Finds admission policies and controllers that Argo CD or Flux apply from folders that are not configured."""

from collections.abc import Callable, Collection, Iterable, Iterator
from pathlib import Path

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import CHART, controller_of_chart
from auditor.analysis.kubernetes.names import TESTS
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.releases import releases
from auditor.analysis.vocabulary.controllers import ENGINES
from auditor.collectors.kubernetes.engines import configures_controller, is_any_controller
from auditor.collectors.kubernetes.manifests.chart_marks import DELIVERY_MARKS, POLICY_MARKS
from auditor.collectors.kubernetes.manifests.delivery.delivered_folders import applies_folder, list_sources
from auditor.collectors.kubernetes.manifests.delivery.file_selection import FileSelection, read_selection
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, kustomization_of
from auditor.collectors.kubernetes.manifests.unread_file import facts_hidden_by_file
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.discovery.base import ARCHIVES, NOT_LIVE
from auditor.evidence.context import CollectContext
from auditor.readers.folders import walk
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError

_SUFFIXES = frozenset({".yaml", ".yml", ".json"})
_MARKS = (*POLICY_MARKS, *DELIVERY_MARKS, *(engine.encode() for engine in ENGINES))
_ADMISSION = frozenset(ADMISSION_KINDS)
_UNUSED = NOT_LIVE | ARCHIVES
type _Contents = dict[Path, list[Object] | None]
"""File -> its objects, None if it may contain a policy but cannot be read."""


def unread_policies(
    applied: Iterable[AppliedSource],
    repositories: Collection[Object],
    configured: Iterable[Path],
    is_other_environment: Callable[[AppliedSource], bool],
    context: CollectContext,
) -> Iterator[ManifestGap]:
    """Yield a gap for each applied folder with a policy or an admission controller in a file that is not configured.

    `repositories`: objects of Flux with the addresses of repositories.
    """
    context = context.separate()  # these files are not evidence
    read, seen = {path.absolute() for path in configured}, set[tuple[Path, FileSelection | bool, bool]]()
    pending = list(applied)
    for delivery in pending:  # grows, because the objects in a folder can apply further folders
        is_other, selection = is_other_environment(delivery), read_selection(delivery)
        if (key := (delivery.folder, selection or delivery.is_recursive, is_other)) in seen:
            continue
        seen.add(key)
        contents = _unread_contents(delivery, selection, read, context)
        deciding = [path for path, objects in contents.items() if objects is None or any(map(_decides, objects))]
        if deciding:
            yield _gap(delivery, deciding[0], context, other_environment=is_other)
        inner = [obj for objects in contents.values() for obj in objects or ()]
        sources = list_sources(inner, context, FluxSources([*repositories, *inner])) if inner else ()
        pending += (source for source in sources if applies_folder(source, context))


def _gap(delivery: AppliedSource, file: Path, context: CollectContext, *, other_environment: bool) -> ManifestGap:
    by = delivery.by
    return ManifestGap(
        f"{by.kind} `{by.name}` applies {context.uri(file)}, which may affect admission but is not configured",
        by.document.source,
        by.node.line,
        f"Add `{context.uri(delivery.folder)}/` to `sources.kubernetes.manifests`.",
        _ADMISSION,
        code="delivery.unconfigured-file",
        values=(by.kind, by.name, context.uri(file)),
        hint_type="source",
        other_environment=other_environment,
        whole_file=True,
    )


def _unread_contents(
    delivery: AppliedSource, selection: FileSelection | None, read: Collection[Path], context: CollectContext
) -> _Contents:
    """Return the files that a delivery applies and that are not read, except tests, examples and archives. Charts are
    rendered separately."""
    folder, kustomization = delivery.folder, None if selection else kustomization_of(delivery.folder)
    is_chart = selection is None and (folder / CHART).exists()
    if kustomization in read or is_chart or not folder.is_relative_to(context.root.absolute()):
        return {}
    if kustomization is not None:
        build = Build(context, Manifests(), {})
        build.build(kustomization)
        manifests = [path.absolute() for path in build.pending if path not in build.patches]
        charts: _Contents = {kustomization: build.found.objects}
    else:
        manifests, charts = _files(delivery, selection), {}
    return charts | {
        path: _objects(path, context)
        for path in manifests
        if path not in read and path.suffix in _SUFFIXES and (selection is None or selection.may_select(path))
    }


def _files(delivery: AppliedSource, selection: FileSelection | None) -> list[Path]:
    """Return the files in a folder without a kustomization."""
    folder = delivery.folder
    try:
        is_recursive = selection.may_recurse if selection else delivery.is_recursive
        entries = walk(folder) if is_recursive else sorted(folder.iterdir())
    except OSError:
        return []
    paths = [path for path in entries if isinstance(path, Path)]
    excluded = {path.parent for path in paths if path.name in {*TESTS, CHART}}
    return [
        path
        for path in paths
        if excluded.isdisjoint(path.parents) and _UNUSED.isdisjoint(path.relative_to(folder).parts)
    ]


def _objects(path: Path, context: CollectContext) -> list[Object] | None:
    """Return the objects in a file, None if it may contain a policy but cannot be read. Only files that may affect
    admission or apply further folders are parsed."""
    try:
        data = files.read(path, root=context.root)
        if not any(mark in data for mark in _MARKS):
            return []
        document = Document("", context.uri(path), data)
        return [obj for node in parse_manifest(data) for obj in read_objects(node, document)]
    except files.Unreadable, TextError:
        hidden = facts_hidden_by_file(path, context.root)
        return None if hidden is None or not hidden.isdisjoint(_ADMISSION) else []


def _decides(obj: Object) -> bool:
    """Return whether an object is a policy, or installs or configures an admission controller."""
    return (
        find_kind(obj.group, obj.kind) is not None
        or is_any_controller(obj)
        or (obj.is_a("", "ConfigMap") and configures_controller(obj.name))
        or any(controller_of_chart(release.chart) for release in releases(obj, []))
    )
