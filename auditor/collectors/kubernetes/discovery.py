"""Find the Kubernetes manifests in a folder without auditor.yaml, and the names of production namespaces.

The input is each file in the folder. The output is `sources.kubernetes`. For example, a folder `k8s` with a Deployment,
a Service and a Kyverno policy gives `{cluster: default, manifests: [k8s/]}`. Namespaces and built images are added to
`tree.mentions`, from which a later step guesses the scope.

Terms:

- A *manifest* here is a file with admission policies, rollouts, workloads, Argo CD Applications or settings of an
  admission controller. Files in charts do not count, because the collector for Helm renders them.
- A *supporting file* matters only together with manifests, such as a file with roles, or one that may install an
  admission controller.
- A file is *in use* if it is outside examples, tests and archives, or if a file in use refers to it. The files in such
  folders are *skipped*: they are opened only if necessary.
- A *delivery* is an object through which Argo CD or Flux deploys other objects.

The caller runs these steps of `Manifests`:

1. `see` gets each file, and classifies it with the functions of `file_contents`.
2. `leads_to` returns the paths that kustomizations list. This can put further files in use, so it is repeated until it
   returns nothing new.
3. `settle` removes what is not in use, reports the namespaces, and selects the supporting files and kustomizations.
4. `sources` returns the paths, and `notes` returns the assumptions.
"""

import os
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import filterfalse
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.kubernetes.applications_in_values import has_applications
from auditor.analysis.kubernetes.applied.repositories import is_external
from auditor.analysis.kubernetes.applied.sources import AppliedSource, read_sources
from auditor.analysis.kubernetes.data_files import is_json_data
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import (
    CHART,
    applies_folders,
    is_helmfile,
    may_fetch_charts,
    may_install_controller,
)
from auditor.analysis.kubernetes.names import (
    KUSTOMIZATIONS,
    TESTS,
    files_compared_by_test,
    folder_contents,
    listed_files,
    relevant_kustomizations,
    rollout_namespaces,
)
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.production.built_images import images_built_by, may_build_images
from auditor.analysis.vocabulary.stages import names_production, production_counterparts
from auditor.collectors.kubernetes import file_contents
from auditor.collectors.kubernetes.file_contents import TemplateOutput
from auditor.collectors.kubernetes.manifests.chart_marks import installs_policy_chart, may_declare_releases
from auditor.collectors.kubernetes.manifests.delivery.files_in_charts import find_applied_files, list_extra_files
from auditor.collectors.kubernetes.manifests.relevance import binds_users
from auditor.collectors.kubernetes.manifests.unread_file import read_without_bulk
from auditor.collectors.kubernetes.production_folders import ProductionFolders
from auditor.collectors.kubernetes.updaters.unknown_groups import may_update_images
from auditor.collectors.kubernetes.used_namespaces import namespaces_in_file, runs_in_own_namespace
from auditor.discovery.base import MANIFEST_SUFFIXES, MAX_FILE, Discovery, File, Tree
from auditor.discovery.manifest_names import is_named_like_manifest
from auditor.model.evidence import Assumed
from auditor.readers.folders import is_below, parents_of
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import TERRAFORM
from auditor.readers.text.kustomization_keys import may_render_charts
from auditor.readers.text.yaml import TextError

_ENDINGS = (*MANIFEST_SUFFIXES, *KUSTOMIZATIONS, *TERRAFORM, ".gotmpl")
"""Endings of the names of all files that can declare objects, except helmfiles."""


class _FileNamespaces(NamedTuple):
    """The namespaces that one file names."""

    path: Path
    used: set[str]
    """The namespaces that the file uses."""
    with_rollouts: set[str]
    """The namespaces of its Rollouts and Canaries."""


class Manifests(Discovery):
    """Finds the manifests that affect an audit, and the kustomizations that can change them. `found` contains both.

    Unreadable files and folders are included, so that they are reported as gaps. If there are only workloads,
    applications and remote content, the policies of the cluster are assumed to be in another repository. `presence.py`
    must list each name and text that makes a file a manifest.
    """

    def __init__(self, tree: Tree) -> None:
        super().__init__(tree)
        # Subsets of the manifests.
        self._unreadable: set[Path] = set()
        """Files and folders that cannot be read or parsed, and may therefore be manifests."""
        self._plain_manifests: set[Path] = set()
        """Files with workloads, or with objects through which Argo CD deploys them, but without policies and
        rollouts."""
        self._policy_files: list[Path] = []

        # Files that can be read in addition to the manifests, or in their place.
        self._supporting_files: list[Path] = []
        """Files that may install an admission controller, through which Flux applies folders, or with roles."""
        self._unclassified_files: list[File] = []
        """Other files. Only those in use are parsed to find out whether they install an admission controller."""
        self._remote_content_files: list[Path] = []
        """Files that install charts or list manifests of other repositories. They are read even if there is nothing
        else."""
        self._flux_folder_files: list[Path] = []
        """Files through which Flux applies folders. They are read if there is nothing else."""
        self._role_files: dict[Path, bool] = {}
        """File with roles or bindings -> whether it binds users or groups."""
        self._kustomizations: dict[Path, bytes] = {}
        """Kustomization -> its content."""

        # Charts.
        self._charts: set[Path] = set()
        """The folders with a Chart.yaml."""
        self._template_output: dict[Path, set[TemplateOutput]] = {}
        """Folder with templates of a chart -> what they create."""
        self._values_with_applications: set[Path] = set()
        """Files with Applications in the values of a chart. They are read also in the folder of a chart."""
        self._applied_in_charts: set[Path] = set()
        """Files in the folder of a chart that are applied without Helm."""

        # Files that show which namespaces and images belong to production.
        self._file_namespaces: list[_FileNamespaces] = []
        self._delivery_files: list[Path] = []
        """Files through which Argo CD or Flux deploy to a namespace."""
        self._helmfile_releases: dict[Path, list[Object]] = {}
        self._image_build_files: list[Path] = []
        """Files that may build images."""

        self._mixed_folders: set[Path] = set()
        """Folders that contain, at any depth, files which must not be read as manifests. `sources` lists the manifests
        in such a folder instead of the folder itself."""
        self._has_searched_skipped_tests = False
        self._followed_kustomizations: frozenset[Path] = frozenset()
        """The kustomizations that were in use at the last call of `leads_to`."""
        self._listed_paths: list[Path] = []
        """The result of that call."""

    # Step 1: classify the files.

    def see(self, file: File) -> None:
        if may_build_images(file.name):
            self._image_build_files.append(file.path)
        may_declare_objects = (
            file.name.endswith(_ENDINGS) or "helmfile." in file.name or file.folder.name == "helmfile.d"
        )
        if not may_declare_objects:
            return
        if file.name == CHART:
            self._charts.add(file.folder)
        if file.skipped_folder and file.name not in TESTS:  # a test can name files outside of its folder
            self.skipped.append(file)
        else:
            self._add_file(file)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        if folder.owners or bounded or not self.tree.may_deploy(folder.path):
            self._mixed_folders.update(folder.path.parents)
        else:
            self._unreadable.add(folder.path)
            self.found.append(folder.path)

    def _add_file(self, file: File) -> None:
        """Open a file, and record it as a manifest, a supporting file or an unrelated file."""
        is_yaml_or_json = file.suffix in MANIFEST_SUFFIXES
        belongs_to_other_collector = bool(file.owners)
        if is_yaml_or_json and "templates" in file.path.parts:
            output = self._template_output.setdefault(file.folder, set())
            output.update(file_contents.list_template_output(file.data or b""))
        if may_declare_releases(file.path) and installs_policy_chart(file.data or b"", file.path, self.tree.root):
            self._supporting_files.append(file.path)

        may_be_helmfile = not belongs_to_other_collector and (is_yaml_or_json or file.suffix == ".gotmpl")
        may_be_manifest = not belongs_to_other_collector and (is_yaml_or_json or file.name in KUSTOMIZATIONS)
        if may_be_helmfile and is_helmfile(file.data or b""):
            self._add_helmfile(file)
        elif may_be_manifest:
            if self._examine_file(file):
                self._add_manifest(file)
                return
        elif _may_install_controller_chart(file):
            self._supporting_files.append(file.path)
        if is_yaml_or_json:
            self._mark_folders_if_unrelated(file)

    def _add_helmfile(self, file: File) -> None:
        """Add a helmfile if it has releases, or if it cannot be parsed and seems to have some."""
        from auditor.analysis.kubernetes import helmfile

        data = file.data or b""
        try:
            releases = list(helmfile.objects(Document("", "", data), helmfile.file_reader(file.path, self.tree.root)))
            installs_charts = bool(releases)
        except TextError:
            releases = []
            installs_charts = b"chart:" in data
        if installs_charts:
            self._remote_content_files.append(file.path)
            self._supporting_files.append(file.path)
            self._helmfile_releases[file.path] = releases

    def _examine_file(self, file: File) -> bool:
        """Record what a file contains. Return whether it is a manifest, or may be one but cannot be read."""
        data = file.data
        if data is None and file.passed_over and not file.path.is_symlink():  # the file is too large
            data = read_without_bulk(file.path, self.tree.root)
        if data and is_json_data(file.name, data) and not file_contents.has_nested_delivery(data):
            return False
        if data and len(data) > MAX_FILE and file.passed_over:  # it is still too large to parse
            return file_contents.may_run_pods(data) or file_contents.has_any_mark(data, file_contents.API_GROUP_MARKS)
        if data is None:
            return self._record_unreadable(file)
        try:
            self._record_namespaces(file, data)
        except TextError:
            # For JSON, the functions of `file_contents` decide whether the file seems to be applied.
            if file.suffix != ".json":
                return self._record_unreadable(file)

        self._record_purposes(file, data)
        if self._classify_manifest(file, data):
            return True
        self._classify_other_file(file, data)
        return False

    def _record_unreadable(self, file: File) -> bool:
        """Record a file that cannot be read. Return whether it must be reported: links and large files are not."""
        if not file.passed_over:
            self._unreadable.add(file.path)
        return file.path in self._unreadable

    def _record_namespaces(self, file: File, data: bytes) -> None:
        """Record the namespaces that a file names. Raises TextError."""
        used = namespaces_in_file(data, kustomization=file.name in KUSTOMIZATIONS)
        with_rollouts = set(rollout_namespaces(data))
        if used or with_rollouts:
            self._file_namespaces.append(_FileNamespaces(file.path, used, with_rollouts))

    def _record_purposes(self, file: File, data: bytes) -> None:
        """Record whether a file is a test or a kustomization, and whether it has deliveries or roles."""
        path = file.path
        self._record_if_test(file, data)
        if file.name in KUSTOMIZATIONS:
            self._kustomizations[path] = data
        elif "templates" not in path.parts and has_applications(data):
            self._values_with_applications.add(path)
        has_target_namespace = file_contents.has_any_mark(data, file_contents.TARGET_NAMESPACE_MARKS)
        if has_target_namespace or path in self._values_with_applications:
            self._delivery_files.append(path)
        if file_contents.has_roles(data):
            self._role_files[path] = binds_users(data)

    def _record_if_test(self, file: File, data: bytes) -> None:
        """If a file is a test of Kyverno or Chainsaw, take its folder and its expected results out of use."""
        expected_results = files_compared_by_test(data, file.name)
        if expected_results is not None:
            self.tree.add_test(file.path, expected_results)

    def _classify_manifest(self, file: File, data: bytes) -> bool:
        """Return whether a file is a manifest, and record whether it is one without policies and rollouts."""
        if file_contents.has_policy_or_rollout(data, file.suffix) or file.path in self._values_with_applications:
            if file_contents.is_plain_argo_manifest(data):
                self._plain_manifests.add(file.path)
            return True
        if file_contents.has_workloads(data, file.suffix):
            self._plain_manifests.add(file.path)
            return True
        return False

    def _classify_other_file(self, file: File, data: bytes) -> None:
        """Record a file that is not a manifest. It is a supporting file if it brings other objects into the cluster."""
        has_remote_content = may_fetch_charts(data) or (
            file.name in KUSTOMIZATIONS and file_contents.has_remote_content(data)
        )
        applies_flux_folders = applies_folders(data)
        if has_remote_content:
            self._remote_content_files.append(file.path)
        if applies_flux_folders:
            self._flux_folder_files.append(file.path)
        if has_remote_content or applies_flux_folders:
            self._supporting_files.append(file.path)
        else:
            self._unclassified_files.append(file)

    def _add_manifest(self, file: File) -> None:
        self.found.append(file.path)
        if file.path not in self._plain_manifests and file.contains(file_contents.POLICY_MARKS):
            self._policy_files.append(file.path)

    def _mark_folders_if_unrelated(self, file: File) -> None:
        """Mark the folders around a YAML or JSON file as mixed, unless it has Kubernetes objects.

        A folder with other objects, such as a Service, can still be configured as a whole, so that new manifests in it
        are read. For kustomizations, `_add_kustomizations` decides this.
        """
        if file.path in self._kustomizations or file.folder in self._mixed_folders:
            return
        if not file_contents.has_kubernetes_objects(file.data_unless_plain_workflow):
            self._mark_folders_as_mixed([file.path])

    def _mark_folders_as_mixed(self, paths: Iterable[Path]) -> None:
        """Prevent `sources` from listing any folder that contains one of these paths."""
        for path in paths:
            self._mixed_folders.update(parents_of(path))

    # Step 2: follow the kustomizations.

    def leads_to(self) -> Iterable[Path]:
        """Return the files and folders that the kustomizations in use list."""
        self._find_skipped_tests()
        kustomizations = frozenset(filter(self.tree.in_use, self._kustomizations))
        if kustomizations != self._followed_kustomizations:
            targets = listed_files(self._kustomizations, sorted(kustomizations))
            self._followed_kustomizations = kustomizations
            self._listed_paths = [path for target in targets for path in folder_contents(target)]
        return self._listed_paths

    def _find_skipped_tests(self) -> None:
        """Look for tests with unusual names if a policy seems to be in use. It may only be their expected result."""
        if self._has_searched_skipped_tests or not any(map(self.tree.in_use, self._policy_files)):
            return
        self._has_searched_skipped_tests = True
        for file in self.skipped:
            if file.suffix in MANIFEST_SUFFIXES and (data := file.data):
                self._record_if_test(file, data)

    # Step 3: decide which files to read.

    def settle(self) -> None:
        # Select the manifests.
        self._add_incomplete_kustomizations()
        if self.skipped:
            self._read_skipped_neighbors()
        self._applied_in_charts = self._find_applied_in_charts()
        self.found = [path for path in self.found if not self._belongs_to_chart(path)]
        super().settle()  # moves the manifests that are not in use from `found` to `left_out`

        # Report what indicates production.
        self._mention_file_namespaces()
        self._mention_helmfile_namespaces()
        self._mention_target_namespaces()
        self._mention_deployed_namespaces()
        self._mention_built_images()

        # Complete the paths.
        self._use_substitutes_for_manifests()
        self._mark_folders_as_mixed(self.left_out)
        self.skipped = list(filter(is_named_like_manifest, self.skipped))
        self.list_skipped_folders()
        self._unreadable &= set(self.found)
        self._select_supporting_files()
        self._add_kustomizations()

    def _add_incomplete_kustomizations(self) -> None:
        """Add the kustomizations of production that list a missing path, such as a base that a pipeline downloads."""
        production_kustomizations = self._find_production_kustomizations()
        listed_paths = listed_files(self._kustomizations, production_kustomizations)
        missing_paths = set(filterfalse(os.path.exists, listed_paths))
        if not missing_paths:
            return
        for path, data in self._kustomizations.items():
            is_used_by_production = path in production_kustomizations or path.parent in listed_paths
            if not is_used_by_production or path in self._remote_content_files:
                continue
            directly_listed_paths = listed_files({path: data}, [path])
            if missing_paths & directly_listed_paths:
                self._remote_content_files.append(path)
                self._supporting_files.append(path)

    def _find_production_kustomizations(self) -> set[Path]:
        """Return the kustomizations in use that have the name of production in a namespace or in their path."""
        with_production_namespace = {
            namespaces.path for namespaces in self._file_namespaces if any(map(names_production, namespaces.used))
        }
        return {
            path
            for path in filter(self.tree.in_use, self._kustomizations)
            if path in with_production_namespace
            or any(map(names_production, self.tree.relative(path.parent).split("/")))
        }

    def _read_skipped_neighbors(self) -> None:
        """Read the skipped files that decide whether a folder with manifests in use is read as a whole."""
        paths = (*self.found, *self._remote_content_files, *self._flux_folder_files, *self._kustomizations)
        folders = {folder for path in filter(self.tree.in_use, paths) for folder in parents_of(path)}
        candidates = {folder for folder in folders - self._mixed_folders if is_below(folder, self.tree.root)}
        if not candidates:
            return
        for file in self.skipped:
            # Each file can make further folders mixed. The remaining files in these need not be opened.
            undecided_folders = candidates.intersection(parents_of(file.path)) - self._mixed_folders
            if undecided_folders:
                self._add_file(file)
                is_manifest = bool(self.found) and self.found[-1] == file.path
                if is_manifest:  # an example must not be read with its folder
                    self._mark_folders_as_mixed([file.path])

    def _find_applied_in_charts(self) -> set[Path]:
        """Return the files in the folders of charts that Argo CD, Flux, a command or a kustomization applies."""
        tree = self.tree
        paths = (*self.found, *self._supporting_files, *self._role_files, *self._kustomizations)
        files_in_charts = list_extra_files(filter(tree.in_use, paths), self._charts)
        if not files_in_charts:
            return set()
        delivery_files = {*self._delivery_files, *self._flux_folder_files, *tree.rendered}
        sources = self._read_sources(delivery_files, tree.rendered)
        local_sources = (source for source in sources if source.path and not is_external(source))
        applied_directly = find_applied_files(files_in_charts, local_sources, tree.repository_of)
        applied_kustomizations = [
            path
            for path in filter(tree.in_use, self._kustomizations)
            if path in applied_directly or path not in files_in_charts
        ]
        targets = listed_files(self._kustomizations, applied_kustomizations)
        listed_paths = {path for target in targets for path in folder_contents(target)}
        return applied_directly | (files_in_charts.keys() & listed_paths)

    def _read_sources(self, paths: Iterable[Path], rendered: dict[Path, list[bytes]]) -> Iterator[AppliedSource]:
        """Yield what the deliveries in the files in use apply. `rendered`: template -> its output."""
        for path in filter(self.tree.in_use, paths):
            with suppress(files.Unreadable, TextError):
                for text in rendered.get(path) or [self._read(path)]:
                    for obj in file_contents.read_unlocated_objects(parse_manifest(text)):
                        yield from read_sources(obj, path, self.tree.repository_of(path))

    def _read(self, path: Path) -> bytes:
        """Return the content of a file. Raises Unreadable."""
        return files.read(path, root=self.tree.root, limit=MAX_FILE)

    def _belongs_to_chart(self, path: Path) -> bool:
        """Return whether a path is in the folder of a chart, and has no purpose outside of the chart."""
        if not self._charts or path in self._values_with_applications or path in self._applied_in_charts:
            return False
        return not self._charts.isdisjoint((path, *parents_of(path)))

    def _is_used_outside_charts(self, path: Path) -> bool:
        return self.tree.in_use(path) and not self._belongs_to_chart(path)

    def _mention_file_namespaces(self) -> None:
        """Report the namespaces that the files in use name."""
        mentions = self.tree.mentions
        for namespaces in self._file_namespaces:
            if self.tree.in_use(namespaces.path):
                mentions.add_manifest(namespaces.used if self._runs_something(namespaces) else ())
                mentions.add_rollouts(namespaces.with_rollouts)

    def _runs_something(self, namespaces: _FileNamespaces) -> bool:
        """Return whether something runs in the namespaces that a file uses.

        This is assumed, except for a kustomization with a production namespace. Its namespace counts only if the listed
        objects run something there. Objects of Argo CD and Flux deploy to other namespaces.
        """
        kustomization = self._kustomizations.get(namespaces.path)
        if kustomization is None or may_render_charts(kustomization):
            return True
        if not any(map(names_production, namespaces.used)):
            return True
        targets = listed_files(self._kustomizations, [namespaces.path])
        return any(self._may_run_something(target) for target in targets if not target.is_dir())

    def _may_run_something(self, path: Path) -> bool:
        try:
            return runs_in_own_namespace(self._read(path))
        except files.Unreadable:  # it may be an address
            return True

    def _mention_helmfile_namespaces(self) -> None:
        """Report the namespaces of the releases in helmfiles."""
        for path in filter(self.tree.in_use, self._helmfile_releases):
            from auditor.analysis.kubernetes import helmfile

            path_in_repository = path.relative_to(self.tree.repository_of(path)).as_posix()
            for namespace, is_production in helmfile.namespaces(self._helmfile_releases[path], path_in_repository):
                if is_production:
                    self.tree.mentions.add_deliveries([namespace])
                else:
                    self.tree.mentions.add_manifest([namespace])

    def _mention_target_namespaces(self) -> None:
        """Report the namespaces to which Argo CD and Flux deploy. In an ApplicationSet, they can be names of folders."""
        namespaces = {source.namespace for source in self._read_sources(self._delivery_files, rendered={})}
        self.tree.mentions.add_manifest(name for name in namespaces if "{{" not in name)
        self.tree.mentions.add_deliveries(production_counterparts(namespaces))

    def _mention_deployed_namespaces(self) -> None:
        """Report the namespaces in the folders of production. If no namespace is known then, report those of each file."""
        kustomizations = {path: data for path, data in self._kustomizations.items() if self.tree.in_use(path)}
        delivery_files = list(filter(self.tree.in_use, (*self._flux_folder_files, *self._delivery_files)))
        manifests = [*self.found, *filter(self.tree.in_use, self._remote_content_files)]
        folders = ProductionFolders(self.tree, kustomizations, manifests, delivery_files)
        mentions = self.tree.mentions
        mentions.add_deliveries(folders.named_namespaces())
        mentions.add_applied(folders.applied_namespaces())
        if not (mentions.namespaces or mentions.gitops_namespaces or mentions.applied_namespaces):
            mentions.manifests = folders.namespaces_by_file()

    def _mention_built_images(self) -> None:
        """Report the images that the repository builds, if it has manifests."""
        if not self.found:
            return
        for path in filter(self.tree.in_use, self._image_build_files):
            with suppress(files.Unreadable):
                self.tree.mentions.add_built_images(images_built_by(path.name, self._read(path)))

    def _use_substitutes_for_manifests(self) -> None:
        """If there is no manifest, use the first of these that exist: files with remote content, files through which
        Flux applies folders, or charts that render deliveries."""
        for substitutes in (self._remote_content_files, self._flux_folder_files):
            if not self.found:
                self.found = list(filter(self._is_used_outside_charts, substitutes))
                self._plain_manifests.update(self.found)
        if self.found:
            return
        rendering_folders = {folder for template in self.tree.rendered for folder in parents_of(template)}
        self.found = sorted(chart / CHART for chart in self._charts & rendering_folders)
        self._mark_folders_as_mixed(self.found)
        self._plain_manifests.update(path for path in self.found if not self._creates_policies(path.parent))

    def _select_supporting_files(self) -> None:
        """Complete the supporting files, and keep those that are in use. Without manifests, none is needed."""
        if not self.found:
            self._supporting_files = []
            return
        candidates = list(self._supporting_files)
        candidates += sorted(chart / CHART for chart in self._charts if self._configures_cluster(chart))
        role_files = list(filter(self._is_used_outside_charts, self._role_files))
        binds_people = any(self._role_files[path] for path in role_files)
        if binds_people:
            candidates += role_files
        for file in self._unclassified_files:
            if self._is_used_outside_charts(file.path) and _may_install_controller_or_updater(file):
                candidates.append(file.path)

        manifests = set(self.found)
        self._supporting_files = []
        for path in dict.fromkeys(candidates):  # removes duplicates
            is_needed = path not in manifests and self.tree.in_use(path)
            if is_needed and (path.name == CHART or not self._belongs_to_chart(path)):
                self._supporting_files.append(path)

    def _configures_cluster(self, chart: Path) -> bool:
        """Return whether a chart installs other charts, or creates policies and runs nothing itself."""
        output = self._list_chart_output(chart)
        return "deliveries" in output or output == {"policies"}

    def _creates_policies(self, chart: Path) -> bool:
        return "policies" in self._list_chart_output(chart)

    def _list_chart_output(self, chart: Path) -> set[TemplateOutput]:
        """Return what the templates of a chart create."""
        templates = chart / "templates"
        chart_output: set[TemplateOutput] = set()
        for folder, output in self._template_output.items():
            if folder.is_relative_to(templates):
                chart_output |= output
        return chart_output

    def _add_kustomizations(self) -> None:
        """Add the kustomizations that can move, change or omit the manifests."""
        relevant: set[Path] = set()
        if self.found:
            in_use = {path: data for path, data in self._kustomizations.items() if self._is_used_outside_charts(path)}
            relevant = relevant_kustomizations(in_use, {*self.found, *self._supporting_files})
        self.found += sorted(relevant)
        self._supporting_files = [path for path in self._supporting_files if path not in relevant]
        # The others must not be read with their folder. A file `Kustomization`, without a suffix, is listed by name.
        self._mark_folders_as_mixed(
            path for path in self._kustomizations if path not in relevant or path.suffix not in MANIFEST_SUFFIXES
        )

    # Step 4: return the result.

    def options(self, paths: list[str]) -> object:
        return {"cluster": "default", "manifests": paths}

    def sources(self) -> object:
        if not self.found:
            return None
        paths = {self._find_widest_path(manifest) for manifest in self.found}
        listed_folders = tuple(path for path in paths if path.endswith("/"))
        for path in self._supporting_files:
            relative_path = self.tree.relative(path)
            is_role_in_listed_folder = path in self._role_files and relative_path.startswith(listed_folders)
            if not is_role_in_listed_folder:
                paths.add(relative_path)
        options: dict[str, object] = {"cluster": "default", "manifests": sorted(paths)}
        if self._has_no_policies():
            options["admission"] = "if_whole"  # report missing policies only if these manifests are the whole cluster
        return options

    def _find_widest_path(self, manifest: Path) -> str:
        """Return the highest folder around a manifest that is not mixed, with a final slash. Otherwise, the file."""
        for folder in reversed(parents_of(manifest)):
            if is_below(folder, self.tree.root) and folder not in self._mixed_folders:
                return self.tree.relative(folder) + "/"
        return self.tree.relative(manifest)

    def _has_no_policies(self) -> bool:
        """Return whether there is certainly no policy among the manifests."""
        charts = [path.parent for path in self._supporting_files if path.name == CHART]
        if any(map(self._creates_policies, charts)):
            return False
        return all(path in self._plain_manifests or path in self._kustomizations for path in self.found)

    def notes(self) -> Iterable[Assumed]:
        if self.found and self._has_no_policies():
            line = "sources: {kubernetes: {admission: true}}"
            value = "in another repository, unless the cluster gets nothing but these manifests, which contain none"
            what = "admission policies of the cluster"
            yield Assumed(code="admission.other-repository", what=what, value=value, line=line)

    def incomplete(self) -> bool:
        return bool(self._unreadable)


def _may_install_controller_chart(file: File) -> bool:
    """Return whether a Chart.yaml, a Terraform file or a template of helmfile may install an admission controller."""
    if file.name != CHART and not file.name.endswith((*TERRAFORM, ".gotmpl")):
        return False
    return file.data is None or may_install_controller(file.data, file.name)


def _may_install_controller_or_updater(file: File) -> bool:
    """Return whether a file may install an admission controller, or configure a tool that updates images."""
    data = file.data or b""
    return may_install_controller(data, file.name) or may_update_images(data)
