"""Determines how Argo CD and Flux change objects when they apply a folder."""

from collections.abc import Iterable, Iterator
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.rules import ProductionTable
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.applied.walk import find_applied_parents
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import is_kustomization, possible_paths
from auditor.analysis.kubernetes.objects import WORKLOADS, Object
from auditor.collectors.kubernetes.manifests.delivery.applied_folders import (
    BASES,
    DELIVERING,
    AppliedFolders,
    find_omission,
    may_deliver,
)
from auditor.collectors.kubernetes.manifests.delivery.delivered_clusters import DeliveredClusters
from auditor.collectors.kubernetes.manifests.delivery.delivered_folders import (
    applies_folder,
    find_external_folders,
    find_preview_kustomizations,
    list_sources,
    read_edits,
)
from auditor.collectors.kubernetes.manifests.delivery.directory_sources import DirectorySources
from auditor.collectors.kubernetes.manifests.delivery.repeated_objects import find_source_positions
from auditor.collectors.kubernetes.manifests.delivery.substitution import Variables
from auditor.collectors.kubernetes.manifests.delivery.suspension import find_suspension
from auditor.collectors.kubernetes.manifests.delivery.unapplied_folders import (
    UnappliedFolders,
    find_commented_folders,
    is_replaced,
)
from auditor.collectors.kubernetes.manifests.delivery.unread_folders import unread_policies
from auditor.collectors.kubernetes.manifests.delivery.variables import VariableSources
from auditor.collectors.kubernetes.manifests.kustomize.building import (
    Build,
    Step,
    Steps,
    Way,
    kustomization_of,
)
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import built_objects
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.manifests.kustomize.kustomization import read_kustomization
from auditor.collectors.kubernetes.manifests.kustomize.transforming import set_default_namespace
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError


class DeliveredFolders(AppliedFolders):
    """The changes that Argo CD and Flux make to the files of a build. `paths`: the manifests that may contain their
    objects. `is_trial`: the gaps of the build are not used."""

    def __init__(self, build: Build, paths: list[Path], *, is_trial: bool = False) -> None:
        super().__init__(build)
        self._root = build.context.root.absolute()
        self._of: dict[Path, list[AppliedSource]] = {}
        self._applying: dict[Path, list[AppliedSource]] = {}
        self._edits: dict[AppliedSource, list[Step]] = {}
        self._variables = VariableSources(build.pending, build.context)
        self._substitutions: dict[AppliedSource, list[Step]] = {}
        self._clusters = DeliveredClusters(self._outer_ways)
        self._lost: list[tuple[Step, list[Path]]] = []
        """Possible changes to images by files that could not be read, with the affected folders."""
        self._commented: set[Path] = set()
        self._previews: list[Object] = []
        delivering = list(self._objects(paths))
        if delivering or any(obj.kind == CHART for obj in build.found.objects):
            from auditor.collectors.kubernetes.manifests.chart_objects import add_rendered_objects

            delivering = add_rendered_objects(delivering, build.found, build.context)
        self._sources = [obj for obj in delivering if obj.kind == "GitRepository"]
        self._flux = FluxSources(self._sources)
        self._suspensions: dict[AppliedSource, str] = {}
        previews = (replace(each, is_preview=True) for each in list_sources(self._previews, build.context, self._flux))
        declared = [*list_sources(delivering, build.context, self._flux), *previews]
        self._positions = find_source_positions(declared)
        for delivery in declared:
            if applies_folder(delivery, build.context):
                self._of.setdefault(delivery.folder, []).append(delivery)
                build.found.applied.setdefault(delivery.by.at(), []).append(delivery.folder)
        build.found.external_folders |= find_external_folders(delivering, build.context)
        self.sources = [delivery for folder_deliveries in self._of.values() for delivery in folder_deliveries]
        self._table = ProductionTable(self.sources, build.environments, self._is_applied_elsewhere)
        declaring = {self._root / obj.document.uri for obj in delivering}
        self._directories = DirectorySources(self.sources, declaring, build.context)
        self._omissions: dict[AppliedSource, str] = {}
        self._unapplied = UnappliedFolders(self._of, self._commented, build)
        built = {path.absolute(): path for path in build.done}
        for folder in self._of:
            if (path := kustomization_of(self._root / folder)) is not None and path in built:
                build.build(built[path])
        signs = (self._table.read_signs(delivery) for delivery in self.sources if not delivery.is_preview)
        self._reaches_production = any(each.production or not each.other for each in signs)
        self.build_applied_bases()
        if not is_trial:
            self._add_unread_policies()
            build.found.decisions |= {delivery.key: self._table.decide(delivery) for delivery in self.sources}

    def _add_unread_policies(self) -> None:
        """Add a gap for each applied folder with policies that are not configured."""
        build = self._build
        build.found.unread += unread_policies(
            self.sources,
            self._sources,
            (*build.done, *build.pending),
            lambda delivery: self._table.decide(delivery).is_other,
            build.context,
        )

    def _objects(self, paths: list[Path]) -> Iterator[Object]:
        """Return the objects through which Argo CD and Flux deploy others."""
        build = self._build
        for path in paths:
            data: bytes | None = None
            try:
                data = files.read(path, root=build.context.root, is_tracked=False)
                if not may_deliver(path, data):
                    continue
                document = build.context.document(path)
                self._commented |= find_commented_folders(data, build.context.place_of(path).root.absolute())
                objects = [obj for node in parse_manifest(data) for obj in read_objects(node, document)]
            except files.Unreadable, TextError:  # reported when the file is read
                self._record_unread(path, data)
                continue
            for obj in objects:
                self._previews += find_preview_kustomizations(obj)
                if obj.kind in DELIVERING:
                    self._add_image_sources(build.ways.get(path, ()))
                    yield from (
                        reached for reached, _ in built_objects(obj, build.ways.get(path) or [Way((), path.parent)])
                    )

    def _record_unread(self, path: Path, data: bytes | None) -> None:
        """Record a file that could not be read and may change images. If it cannot be parsed, the paths in its text
        show the affected folders. Otherwise it may affect any folder."""
        if path.is_symlink():
            return
        context = self._build.context
        home = context.place_of(path).root.absolute()
        folders = [home] if data is None else [Path(normpath(home / word)) for word in possible_paths(data)]
        reason = "it may set images, and it could not be read"
        document = Document(context.mention(path).source, context.uri(path), b"")
        self._lost.append(((document, Change(reason, 0, WORKLOADS, only_images=True)), folders))

    def ways(self, path: Path) -> list[Way]:
        """Return all ways in which the objects of a file or kustomization reach a cluster."""
        build = self._build
        listed = build.ways.get(path) or build.uses.get(path)
        file, plain = path.absolute(), Way((), path.parent, build.aside(path.parent))
        selecting = [] if is_kustomization(path) else self._directories.list_applying(file)
        ends = [self._deliver(plain, delivery, file) for delivery in selecting]
        for way in listed or [plain]:
            ends += self._follow_way(way, file, is_listed=bool(listed), is_selected=bool(selecting))
        is_omitted = any(end.omission for end in ends) or self._directories.list_omitting(file)
        if is_omitted and not listed and self._unapplied.is_file_applied_by_command(file):
            ends = [*(end for end in ends if end.delivered), self._without_delivery(plain)]
        if not listed or not self._reaches_production:
            return ends
        applied = {
            root for end in ends if not end.other_environment and self._is_delivered(root := end.root.absolute())
        }
        return [
            replace(end, other_environment=True, unapplied=not applied) if self._is_unapplied(end, applied) else end
            for end in ends
        ]

    def _is_delivered(self, root: Path) -> bool:
        return bool(self._deliveries(root, is_listed=True))

    def _is_unapplied(self, way: Way, applied: set[Path]) -> bool:
        """Return whether nothing applies a base or component, or an overlay whose file production gets from the folders
        `applied`."""
        root = way.root.absolute()
        if way.other_environment or way.delivered or self._is_delivered(root):
            return False
        is_part = way.root in self._build.components or root.name in BASES
        environments = self._build.environments
        is_only_production = environments.is_other(root) is False and all(
            environments.is_other(folder) is None for folder in applied
        )
        is_overlay = is_replaced(root, applied) and not is_only_production and not environments.is_listed(root)
        return (is_part or is_overlay) and self._unapplied.is_unnamed(root)

    def delivers(self, ways: Iterable[Way]) -> bool:
        """Return whether Argo CD or Flux applies one of these folders."""
        return any(way.root.absolute() in self._of for way in ways)

    def selects(self, path: Path) -> bool:
        """Return whether Argo CD may apply a file as a plain manifest."""
        return bool(self._directories.list_applying(path.absolute()))

    def omits(self, ways: Iterable[Way]) -> bool:
        """Return whether Argo CD or Flux would be expected to apply these folders, but applies none of them."""
        return all(
            way.unapplied
            or self._unapplied.is_left_out(root := way.root.absolute())
            or self._unapplied.is_disabled(root)
            for way in ways
        )

    def find_suspension(self, obj: Object, ways: list[Way]) -> str:
        """Return why production may not get the current version of an object, "" if it does."""
        production = [way for way in ways if not way.other_environment] or ways
        return find_suspension(obj, self._flux) or next((way.suspension for way in production if way.suspension), "")

    def _suspension_of(self, delivery: AppliedSource) -> str:
        """Return why a delivery is not reconciled. Objects that apply it in turn can be suspended, or suspend it with a
        patch."""
        if delivery not in self._suspensions:
            self._suspensions[delivery] = ""  # ends the recursion if the object applies itself
            file = self._build.context.root / delivery.by.document.uri
            patched = [obj for obj, _ in built_objects(delivery.by, self._outer_edits(delivery))]
            ways = self.ways(file)
            reasons = (self.find_suspension(obj, ways) for obj in patched or [delivery.by])
            self._suspensions[delivery] = next(filter(None, reasons), "")
        return self._suspensions[delivery]

    def _is_left_out(self, ways: list[Way]) -> bool:
        return all(self._unapplied.is_left_out(way.root.absolute()) for way in ways)

    def _is_explained_by_delivery(self, folder: Path) -> bool:
        delivered = self._deliveries(folder.absolute(), is_listed=True)
        decisions = map(self._table.decide, delivered)
        return bool(delivered) and (not self._build.aside(folder) or any(each.is_other_by_object for each in decisions))

    def _follow_way(self, way: Way, file: Path, *, is_listed: bool, is_selected: bool) -> list[Way]:
        """Return the ends of a way, except those in which Argo CD applies a plain manifest (`is_selected`)."""
        root, directories = way.root.absolute(), self._directories
        if building := [item for item in self._deliveries(root, is_listed=is_listed) if item not in directories]:
            return [self._deliver(way, delivery, file) for delivery in building]
        if not is_listed:
            return [] if is_selected else [self._with_omission(self._without_delivery(way), file)]
        end, kustomization = self._without_delivery(way), self._build.kustomization_of(root) or file
        applying = directories.list_applying(kustomization)
        if not (applying or directories.list_omitting(kustomization)) or self._unapplied.is_applied_by_command(root):
            return [end]
        if not applying:
            end = self._with_omission(end, kustomization)
            return [] if is_selected and end.is_excluded else [end]
        by, uri = applying[0].by, self._build.context.uri(kustomization)
        reason = f"{by.kind} `{by.name}` does not build {uri}, because it sets `directory`"
        if is_selected:
            return []
        return [replace(self._deliver(way, item, file), omission=reason, source_position=None) for item in applying]

    def _deliver(self, way: Way, delivery: AppliedSource, file: Path) -> Way:
        is_other = self._table.decide(delivery, way.root.absolute()).is_other
        if not is_other and delivery.plugin is not None and (name := delivery.plugin.text_at("name")):
            self._build.found.plugins.add(fill(name, delivery.parameters))
        clusters = self._clusters.find(delivery, self._cluster_in_path(way.root))
        steps, suspension = self._with_edits(way, delivery), self._suspension_of(delivery)
        omission = self._directories.describe_omission(delivery, file) or self._omission_of(delivery)
        end = Way(steps, way.root, is_other, clusters, suspension, delivered=delivery.folder, omission=omission)
        # A file that the source may omit replaces no other file.
        return end if omission else replace(end, source_position=self._positions.get(delivery))

    def _without_delivery(self, way: Way) -> Way:
        root = way.root.absolute()
        unread_changes = [step for step, folders in self._lost if any(map(root.is_relative_to, folders))]
        return replace(
            way,
            steps=(*way.steps, *unread_changes[:1]),
            other_environment=way.other_environment
            or (self._unapplied.is_disabled(root) and not self._build.environments.is_listed(way.root)),
            clusters=self._cluster_in_path(way.root),
        )

    def _with_omission(self, way: Way, file: Path) -> Way:
        """Return a way without a delivery, with the reason if an Application omits the file from its folder."""
        omitting, environments = self._directories.list_omitting(file), self._build.environments
        if not omitting:
            return way
        is_production = environments.is_listed(way.root) or (
            environments.is_other(way.root) is False
            and all(self._table.decide(each).is_other_by_object for each in omitting)
        )
        is_excluded = not is_production and not self._lost and self._unapplied.is_file_unnamed(file, omitting[0].folder)
        return replace(way, omission=self._directories.describe_omission(omitting[0], file), is_excluded=is_excluded)

    def _omission_of(self, delivery: AppliedSource) -> str:
        """Return why the object of a delivery may itself not be applied."""
        if delivery not in self._omissions:
            self._omissions[delivery] = ""  # ends the recursion if the object applies itself
            file = self._build.context.root / delivery.by.document.uri
            is_read = file in self._build.pending  # other files are templates of charts
            self._omissions[delivery] = find_omission(self.ways(file)) if is_read else ""
        return self._omissions[delivery]

    def _outer_ways(self, delivery: AppliedSource) -> list[Way]:
        """Return the ways in which the object of a delivery itself reaches a cluster."""
        return self.ways(self._build.context.root / delivery.by.document.uri)

    def _deliveries(self, root: Path, *, is_listed: bool) -> list[AppliedSource]:
        """Return the deliveries that apply a folder, as a kustomization or as separate files."""
        if not self._of or (not is_listed and self._build.kustomization_of(root) is not None):
            return []
        if root not in self._applying:
            parents = find_applied_parents(root, self._of)
            above = [delivery for folder in parents for delivery in self._of[folder] if delivery.is_recursive]
            self._applying[root] = [*self._of.get(root, ()), *above]
        return self._applying[root]

    def _with_edits(self, way: Way, delivery: AppliedSource) -> Steps:
        """Return the changes of a way together with those that the delivery adds to the kustomization.

        Only replacements and transformers follow the images. An added entry of `images` replaces one with the same name,
        and Argo CD sorts the entries.
        """
        kustomization = self._build.kustomization_of(way.root)
        uri = self._build.context.uri(kustomization) if kustomization is not None else ""
        steps, images, last = list[Step](), dict[str, Step](), list[Step]()
        edits = self._kustomization_edits(delivery)
        may_change_sources = any(change.patch is not None or change.replacing is not None for _, change in edits)
        for document, change in way.steps:
            if change.follows_images and document.uri == uri:
                is_unknown = may_change_sources and change.replacement is not None
                last.append((document, replace(change, replacement=None) if is_unknown else change))
            elif change.replacing is not None and document.uri == uri:
                images[change.replacing.name] = document, change
            else:
                steps.append((document, change))
        new_images = {
            change.replacing.name: (document, change) for document, change in edits if change.replacing is not None
        }
        steps += [step for step in edits if step[1].replacing is None]
        images |= new_images
        names = sorted(images) if new_images and delivery.by.kind != "Kustomization" else list(images)
        return (*steps, *(images[name] for name in names), *last, *self._substitution(delivery))

    def _substitution(self, delivery: AppliedSource) -> list[Step]:
        """Return the replacement of variables, which is Flux's last change."""
        if delivery not in self._substitutions:
            self._substitutions[delivery] = []  # ends the recursion if the object applies itself
            variables = self._variables_of(delivery) if delivery.by.kind == "Kustomization" else None
            reason = f"Kustomization `{delivery.by.name}` replaces variables"
            change = Change(reason, delivery.by.node.line, substitution=variables)
            self._substitutions[delivery] = [(delivery.by.document, change)] if variables is not None else []
        return self._substitutions[delivery]

    def _variables_of(self, delivery: AppliedSource) -> Variables | None:
        """Return the variables of a Kustomization, after the changes by the Kustomizations that apply it in turn. If
        these are unknown, they may define more variables."""
        ways = self._outer_edits(delivery)
        results = list(built_objects(delivery.by, ways))
        if not ways or (len(results) == 1 and not results[0][1]):
            return self._variables.variables(results[0][0] if results else delivery.by)
        variables = self._variables.variables(delivery.by)
        return None if variables is None else replace(variables, complete=False)

    def _outer_edits(self, delivery: AppliedSource) -> list[Way]:
        """Return the changes to a delivering object by the deliveries of production that apply it in turn."""
        file = self._build.context.root / delivery.by.document.uri
        return [
            Way((*self._kustomization_edits(outer), *self._substitution(outer)), way.root)
            for way in self._build.ways.get(file) or [Way((), file.parent)]
            for outer in self._deliveries(way.root.absolute(), is_listed=file in self._build.ways)
            if outer.by is not delivery.by and not self._table.decide(outer, way.root.absolute()).is_other
        ]

    def _kustomization_edits(self, delivery: AppliedSource) -> list[Step]:
        """Return the changes that a delivery adds to the kustomization."""
        if delivery not in self._edits:
            document, context = delivery.by.document, self._build.context
            file = delivery.folder / "kustomization.yaml"
            edits = read_kustomization(file, document, [read_edits(delivery)], context)
            steps = [step for folder in edits.components for step in self._build.component_steps(folder, file)]
            self._add_image_sources([Way(tuple(steps), delivery.folder)])
            steps += [(document, change) for change in edits.changes if not change.adds_objects]
            if (unread := delivery.unread_override) is not None:
                reason = "it may set images, and it could not be read"
                override = Document(context.mention(unread).source, context.uri(unread), b"")
                steps.append((override, Change(reason, 0, WORKLOADS, only_images=True)))
            if (plugin := delivery.plugin) is not None and not plugin.text_at("name"):
                reason = f"{delivery.by.kind} `{delivery.by.name}` uses an Argo CD plugin without `name`, which may set images"
                steps.append((document, Change(reason, plugin.line, WORKLOADS, only_images=True)))
            if delivery.default_namespace:
                reason = f"{delivery.by.kind} `{delivery.by.name}` sets the namespace"
                steps.append(
                    (document, set_default_namespace(delivery.default_namespace, reason, delivery.by.node.line))
                )
            self._edits[delivery] = steps
        return self._edits[delivery]

    def _is_applied_elsewhere(self, delivery: AppliedSource) -> bool:
        outer = self._outer_ways(delivery)
        return bool(outer) and all(way.other_environment for way in outer)
