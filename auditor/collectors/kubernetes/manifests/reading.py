"""Read the objects that a cluster gets from the paths in `sources.kubernetes.manifests`.

For example, `["k8s/"]` with a base and a production overlay gives the objects of the base as the overlay changes them.
The result is a `Manifests` record. Its list `unread` has a `ManifestGap` for each file or change that is unknown.
The gap names the kinds of fact that may be missing (`hides`, None for any), and is later reported as one gap for each kind.

Terms:

- A *way* (`Way`) is one route by which a file reaches the cluster: the folder that is applied, and the changes that
  kustomizations make to the file. A base with two overlays has two ways.
- A *delivery* is an object through which Argo CD or Flux applies a folder.
- The *recording* (`Recording`) tracks which files each object depends on, so that `auditor check` can reuse the objects
  of unchanged files. A file that is opened within `track_shared_files` counts as affecting all objects.

`read_manifests` has these steps:

1. List the files (`configured_files`). Files of charts and tests are omitted.
2. Build the kustomizations, and follow the deliveries. This gives the ways of each file.
3. Parse each file except patches, and add its objects as they reach the cluster (`file_objects`).
4. Add a manifest gap for each build that Kustomize would reject.
5. Remove tests and replaced objects, and separate the objects of other environments from those of production.
"""

from collections.abc import Mapping, Sequence
from functools import partial
from os.path import normpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.analysis.kubernetes import embedded_applications
from auditor.analysis.kubernetes.installation import (
    CHART,
    CHARTS,
    controller_dependencies,
    is_helmfile,
    may_install_controller,
)
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, TEST_GROUPS, is_kustomization
from auditor.analysis.kubernetes.objects import NOWHERE, ManifestGap, Manifests, Object
from auditor.collectors.kubernetes.manifests.chart_marks import creates_objects, may_declare_releases
from auditor.collectors.kubernetes.manifests.clusters import is_policy
from auditor.collectors.kubernetes.manifests.configured_files import is_in_folders, list_configured_files
from auditor.collectors.kubernetes.manifests.delivery import delivered_changes, files_in_charts
from auditor.collectors.kubernetes.manifests.delivery.applied_folders import AppliedFolders, list_possible_deliveries
from auditor.collectors.kubernetes.manifests.delivery.job_namespaces import JobNamespaces
from auditor.collectors.kubernetes.manifests.delivery.repeated_objects import remove_replaced_objects
from auditor.collectors.kubernetes.manifests.file_objects import ManifestFile
from auditor.collectors.kubernetes.manifests.kustomize import rejections, replacement_sources
from auditor.collectors.kubernetes.manifests.kustomize.bindings import Bindings
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Way, parse_file
from auditor.collectors.kubernetes.manifests.relevance import CONTAINERS, RELEVANT
from auditor.collectors.kubernetes.manifests.skaffold_files import Skaffold
from auditor.collectors.kubernetes.manifests.unchanged_manifests import Recording, read_side
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.evidence.context import CollectContext
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import TERRAFORM
from auditor.readers.text.yaml import TextError

_KINDS_THAT_SHOW_PRODUCTION = RELEVANT - {"Namespace", "ConfigMap", "Secret"}
"""Kinds of objects that show that the manifests contain a production environment."""
_ADMISSION_FACTS = frozenset(ADMISSION_KINDS)
_WORKLOAD_FACTS = frozenset({"workload", CONTAINERS, "workload_migration", "fetched", "namespace", *ROLLOUT_KINDS})


def read_manifests(
    patterns: list[str],
    context: CollectContext,
    cluster: str = "",
    job_namespaces: Mapping[str, Sequence[str]] | None = None,
) -> Manifests:
    """Return the objects that the cluster gets from the configured paths and globs.

    `job_namespaces`: as in `AppliedConfig`, the namespaces that CI jobs set with `kubectl --namespace`.
    """
    read_files = partial(_read_files, patterns, context, cluster, job_namespaces or {})
    manifests = read_side(cluster, context, read_files)  # calls `read_files`, unless it can reuse an earlier result
    _remove_tests(manifests, context)
    remove_replaced_objects(manifests)
    _separate_environments(manifests)
    return manifests


def _read_files(
    patterns: list[str],
    context: CollectContext,
    cluster: str,
    job_namespaces: Mapping[str, Sequence[str]],
    recording: Recording,
) -> None:
    """Add the objects and manifest gaps of all files to `recording.manifests`, which is the same record as `build.found`."""
    with recording.track_shared_files():
        build = _build_kustomizations(patterns, context, cluster, recording)
        applied = _find_applied_folders(build)
        skaffold = Skaffold(context)
        applied.add_kustomizations()
        _mark_abandoned_charts(build, applied)
    recording.keep_build(build, applied.image_sources)

    reader = _FileReader(build, applied, skaffold, Bindings(build), JobNamespaces(job_namespaces, build), recording)
    written_objects = reader.read_all()

    with recording.track_shared_files():
        applied.limit_missing_paths(written_objects)
        _add_rejected_builds(build, applied, written_objects)


# Steps 1 and 2: find the files and their ways.


def _build_kustomizations(patterns: list[str], context: CollectContext, cluster: str, recording: Recording) -> Build:
    """List the files to read, and build the kustomizations among them."""
    manifests = recording.manifests
    paths = list_configured_files(patterns, context, manifests)
    chart_folders = {path.parent for path in paths if path.name == CHART}
    for folder in chart_folders:
        _add_chart(folder / CHART, context, manifests)
    outside_charts = [path for path in paths if not is_in_folders(path, chart_folders)]
    applied_in_charts = _find_applied_in_charts(paths, chart_folders, manifests, context)
    pending = dict.fromkeys([*outside_charts, *applied_in_charts])
    build = Build(context, manifests, pending, cluster=cluster, read_file=recording.read_kustomization)
    build.build_all()
    if any(build.kustomizations()):
        replacement_sources.ReplacementSources(build).connect()
    return build


def _add_chart(path: Path, context: CollectContext, manifests: Manifests) -> None:
    """Add a Chart.yaml as an object if the chart depends on an admission controller, or contains admission policies or
    deliveries. Other charts are ignored."""
    parsed = parse_file(path, context, manifests)
    if parsed is None:
        return
    document, nodes = parsed
    if nodes and (any(controller_dependencies(nodes[0])) or creates_objects(path.parent)):
        name = nodes[0].text_at("name")
        chart = Object(group="", version="", kind=CHART, namespace="", name=name, node=nodes[0], document=document)
        manifests.objects.append(chart)


def _find_applied_in_charts(
    paths: list[Path], chart_folders: set[Path], manifests: Manifests, context: CollectContext
) -> list[Path]:
    """Return the manifests in the folders of charts that are applied without Helm.

    Such a manifest can contain a delivery that applies further ones. A trial build with all of them therefore finds the
    deliveries. It has its own context, so that it adds nothing to the evidence.
    """
    chart_by_file = files_in_charts.list_extra_files(paths, chart_folders)
    candidates = {path: chart for path, chart in chart_by_file.items() if _may_have_objects(path, context)}
    if not candidates:
        return []
    pending = dict.fromkeys(path for path in paths if path in candidates or not is_in_folders(path, chart_folders))
    trial = Build(context.separate(), Manifests(objects=list(manifests.objects)), pending)
    trial.build_all()
    sources = _find_applied_folders(trial, is_trial=True).sources
    return sorted(files_in_charts.find_applied_files(candidates, sources, lambda path: context.place_of(path).root))


def _may_have_objects(path: Path, context: CollectContext) -> bool:
    if is_kustomization(path):
        return True
    try:
        data = files.read(path, root=context.root)
    except files.Unreadable:
        return True
    return b"apiVersion" in data.replace(b"\0", b"")  # also finds the key in UTF-16


def _find_applied_folders(build: Build, *, is_trial: bool = False) -> AppliedFolders:
    """Determine how the folders of a build are applied: by deliveries if there may be any, otherwise by commands."""
    delivery_files = list_possible_deliveries(build)
    if delivery_files or any(obj.kind == CHART for obj in build.found.objects):  # a chart can render Applications
        return delivered_changes.DeliveredFolders(build, delivery_files, is_trial=is_trial)
    applied = AppliedFolders(build)
    applied.build_applied_bases()
    return applied


def _mark_abandoned_charts(build: Build, applied: AppliedFolders) -> None:
    """Assign a chart to no cluster if Argo CD or Flux applies other folders, and nothing applies or names the chart."""
    objects = build.found.objects
    for index, obj in enumerate(objects):
        if obj.kind == CHART and applied.is_abandoned([Way(steps=(), root=_folder_of(obj, build.context))]):
            objects[index] = replace(obj, clusters=frozenset({NOWHERE}))


def _folder_of(obj: Object, context: CollectContext) -> Path:
    return (context.root / obj.document.uri).parent


# Step 3: read the files.


class _FileReader(Struct, frozen=True):
    """Reads the files of a build, and adds their objects and manifest gaps to `build.found`."""

    build: Build
    applied: AppliedFolders
    """Which folders Argo CD, Flux or a command applies."""
    skaffold: Skaffold
    """The images that Skaffold builds and replaces."""
    bindings: Bindings
    """The new names of service accounts and roles, for the bindings that refer to them."""
    job_namespaces: JobNamespaces
    recording: Recording

    def read_all(self) -> dict[Path, list[Object]]:
        """Read each file that can contain objects. Return the objects as written, for the files that were parsed."""
        build, recording = self.build, self.recording
        written_objects: dict[Path, list[Object]] = {}
        for path in build.pending:
            if self._is_readable_input(path) or path in build.patches or path in build.done:
                continue  # the build has used the file as an input, a patch or a kustomization
            document = recording.read_file(path, build.context)
            with recording.track_shared_files():
                objects = self._read_file(path, document)
            if objects is not None:
                written_objects[path] = objects
        return written_objects

    def _is_readable_input(self, path: Path) -> bool:
        """Return whether only generators and transformers read a file. If they cannot, it must be reported."""
        if path not in self.build.inputs or path in self.build.ways:
            return False
        with self.recording.track_shared_files():
            try:
                files.read(path, root=self.build.context.root)
            except files.Unreadable:
                return False
        return True

    def _read_file(self, path: Path, document: Document | None) -> list[Object] | None:
        """Add the built objects of a file. Return its objects as written, None if they are unknown.

        `document` is None if the file cannot be read.
        """
        build, manifests = self.build, self.build.found
        if may_declare_releases(path) or (document is not None and is_helmfile(document.data)):
            _add_declared_charts(path, build.context, manifests)
            return None
        first_new_gap = len(manifests.unread)
        parsed = parse_file(path, build.context, manifests, document)
        if parsed is None:  # `parse_file` has added the reason
            new_gaps = manifests.unread[first_new_gap:]
            manifests.unread[first_new_gap:] = [self._narrow_gap(manifest_gap, path) for manifest_gap in new_gaps]
            return None
        document, nodes = parsed
        omitted_by = self._find_omitting_kustomization(path)
        build_gap = build.unknown_changes(path)
        objects = [obj for node in nodes for obj in read_objects(node, document)]
        ways = self._find_ways(path, document, objects)
        file = ManifestFile(path, build, self.applied, self.skaffold, self.bindings, ways, omitted_by, build_gap)
        with self.recording.track_objects(path, ways, partial(file.rebuild, objects)):
            file.add_objects(objects, manifests)
        return objects

    def _find_ways(self, path: Path, document: Document, objects: list[Object]) -> list[Way]:
        """Return the ways of a file, and record which of their folders production gets and does not get."""
        ways = self.job_namespaces.place(path, document, self.applied.ways(path))
        if any(map(is_policy, objects)):  # a policy that nothing seems to apply is unknown, not absent
            ways = [replace(way, other_environment=False) if way.unapplied else way for way in ways]
        self.applied.record_production_file(document, ways)
        if any(obj.runs_pods or obj.kind in CHARTS for obj in objects):
            self.applied.record_ignored_folders(document, ways)
        return ways

    def _find_omitting_kustomization(self, path: Path) -> Path | None:
        """Return the kustomization that omits a file: the one in its folder, or one around it that lists other files in
        this folder. None if a kustomization lists the file, an invalid one names it, or Argo CD may apply it."""
        build, folder = self.build, path.parent
        if path in build.ways or build.unknown_changes(path) is not None or self.applied.selects(path):
            return None
        in_same_folder = [folder / name for name in KUSTOMIZATIONS if folder / name in build.done]
        if in_same_folder:
            return in_same_folder[0] if len(in_same_folder) == 1 else None
        if self.applied.delivers([Way(steps=(), root=folder)]):
            return None
        return build.subfolders.get(folder)

    def _narrow_gap(self, manifest_gap: ManifestGap, path: Path) -> ManifestGap:
        """Return the manifest gap of a file that cannot be parsed, limited to what the file could change. If a kustomization
        or Argo CD omits the file, only its policies matter."""
        # A file that may contain anything may contain a delivery, which decides which environment gets other files.
        may_deliver = manifest_gap.hides is None
        if not may_deliver and all(way.other_environment and not way.unapplied for way in self.applied.ways(path)):
            return replace(manifest_gap, other_environment=True)
        if not self._is_omitted(path) or path in self.build.inputs:
            return manifest_gap
        if manifest_gap.hides is None:
            return replace(manifest_gap, hides=_ADMISSION_FACTS)
        if manifest_gap.workloads:
            return replace(manifest_gap, hides=manifest_gap.hides - _WORKLOAD_FACTS)
        return manifest_gap

    def _is_omitted(self, path: Path) -> bool:
        """Return whether a kustomization omits a file, or Argo CD excludes it."""
        if self._find_omitting_kustomization(path) is not None:
            return True
        return all(way.is_excluded for way in self.applied.ways(path))


def _add_declared_charts(path: Path, context: CollectContext, manifests: Manifests) -> None:
    """Add the charts that Terraform or helmfile installs. The facts of the kind `fetched` describe remote content."""
    from auditor.analysis.kubernetes import helm_release, helmfile

    def read_referenced_file(name: str) -> Document:
        return context.document(Path(normpath(path.parent / name)))

    try:
        document = context.document(path)
        if path.name.endswith(TERRAFORM):
            manifests.objects += helm_release.objects(document)
        else:
            for release in helmfile.objects(document, read_referenced_file):
                manifests.objects += [release, *embedded_applications.applications_of_release(release)]
    except files.Unreadable as error:
        source = context.mention(path, error.reason).source
        reason = f"{context.uri(path)} could not be read: {error.reason}"
        values = (context.uri(path),)
        manifests.unread.append(
            ManifestGap(reason, source, code="file.unreadable", values=values, hides=_ADMISSION_FACTS | {"fetched"})
        )
    except TextError as error:
        explain = partial(ManifestGap, source=document.source, line=error.line, values=(document.uri,))
        if may_install_controller(document.data, path.name):
            reason = f"{document.uri}, which may install an admission controller, could not be read: {error.message}"
            manifests.unread.append(explain(reason, code="kubernetes.unread-installer", hides=_ADMISSION_FACTS))
        if is_helmfile(document.data):
            reason = f"{document.uri} could not be read: {error.message}"
            manifests.unread.append(explain(reason, code="file.unreadable", hides=frozenset({"fetched"})))


# Steps 4 and 5: complete the result.


def _add_rejected_builds(build: Build, applied: AppliedFolders, written_objects: dict[Path, list[Object]]) -> None:
    """Add a manifest gap for each folder that Kustomize refuses to build, if production may get the folder."""
    for folder, manifest_gap in rejections.find_rejections(build, written_objects):
        kustomization = build.kustomization_of(folder) or folder
        ways = [way for way in applied.ways(kustomization) if way.root == folder]
        has_production_way = any(not way.other_environment and not way.is_excluded for way in ways)
        if has_production_way and not applied.omits(ways):
            build.found.unread.append(manifest_gap)


def _remove_tests(manifests: Manifests, context: CollectContext) -> None:
    """Remove the objects in and below each folder with a Test of Kyverno or Chainsaw, whatever its file is named."""
    test_folders = {
        _folder_of(obj, context) for obj in manifests.objects if obj.group in TEST_GROUPS and obj.kind == "Test"
    }
    if not test_folders:
        return
    for objects in (manifests.objects, manifests.unlisted, manifests.running):
        objects[:] = [obj for obj in objects if not is_in_folders(context.root / obj.document.uri, test_folders)]


def _separate_environments(manifests: Manifests) -> None:
    """Move the objects of other environments than production to `other_environments`, and remove their manifest gaps.

    If nothing would remain for production, the names of folders do not identify environments, and nothing is moved.
    """
    if not _has_production_content(manifests):
        return
    for objects in (manifests.objects, manifests.with_unknown_images, manifests.unlisted):
        manifests.other_environments += [obj for obj in objects if obj.other_environment]
        objects[:] = [obj for obj in objects if not obj.other_environment]
    manifests.uncertain_rights = [
        (obj, manifest_gap) for obj, manifest_gap in manifests.uncertain_rights if not obj.other_environment
    ]
    manifests.unread = [manifest_gap for manifest_gap in manifests.unread if not manifest_gap.other_environment]


def _has_production_content(manifests: Manifests) -> bool:
    """Return whether a workload, a policy, a similar object or a manifest gap does not belong to another environment."""
    for obj in (*manifests.objects, *manifests.with_unknown_images, *manifests.unlisted):
        if not obj.other_environment and (obj.kind in _KINDS_THAT_SHOW_PRODUCTION or obj.runs_pods):
            return True
    return any(not manifest_gap.other_environment for manifest_gap in manifests.unread)
