"""Find the Helm charts in a folder, and the files that install them in production.

The input is each file in the folder. The output is the list `sources.helm.charts` for auditor.yaml, and the assumptions
behind it. For example, `charts/shop/Chart.yaml` and an Argo CD Application that deploys `charts/shop` with
`values-prod.yaml` give an entry for `charts/shop` with these values. CI jobs are read later, so they do not count here.

Terms:

- A *delivery* (`Delivery`) is a declaration that deploys a folder: an object of Argo CD or Flux, a release of helmfile
  or Terraform, a chart in a kustomization, or a command in a script. Its `production` is None if no name indicates an
  environment.
- A file is *in use* if it is outside examples, tests and archives, or if a file in use refers to it. The files in such
  folders are *skipped*: they are opened only if necessary.
- An *app of apps* is a chart whose templates create further deliveries.
- A chart is *unused* if it is deployed only to other environments, or is a copy of an external chart. It is *unreached*
  if the repository declares what it deploys, and nothing leads to the chart. Both count only if a job deploys them.

The caller runs these steps of `Charts`:

1. `see` gets each file, and records the charts and the files that may contain deliveries.
2. `leads_to` reads the deliveries and returns the paths that they use. This can put further files in use, so it is
   repeated until it returns nothing new.
3. `settle` removes what is not in use, and finds the unused and unreached charts.
4. `sources`, `initial_sources` and `complete` return the entries, and `notes` returns the assumptions.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.applied.flux_sources import SOURCE_MARK
from auditor.analysis.kubernetes.applied.walk import find_reachable
from auditor.analysis.kubernetes.applied.written import WrittenDeliveries, read_flux_sources
from auditor.analysis.kubernetes.data_files import is_json_data
from auditor.analysis.kubernetes.installation import is_helmfile
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, folder_contents
from auditor.collectors.helm.configured_charts import add_deliveries
from auditor.collectors.helm.defaults import (
    default_entries,
    find_declared_values,
    find_production_values,
    omit_delivered_values,
    parse_file,
)
from auditor.collectors.helm.deployments import gitops, kustomize_charts
from auditor.collectors.helm.deployments.app_of_apps import AppsOfApps
from auditor.collectors.helm.deployments.checkouts import Checkouts
from auditor.collectors.helm.deployments.command_charts import (
    ChartCommand,
    build_deliveries,
    find_commands,
    is_script,
    is_workflow,
    may_install,
)
from auditor.collectors.helm.deployments.deliveries import (
    CHART_FILE,
    Delivery,
    may_declare_deliveries,
    renders_deliveries,
    select_production,
)
from auditor.collectors.helm.deployments.patched_releases import apply_patches
from auditor.collectors.helm.deployments.post_renderers import PostRenderers
from auditor.collectors.helm.deployments.referenced_values import add_referenced_values
from auditor.collectors.helm.deployments.root_values import RootValues
from auditor.collectors.helm.deployments.roots import Roots
from auditor.collectors.helm.deployments.unused_charts import HelmfileListing, find_unused_charts
from auditor.collectors.helm.value_entries import ONE_OF, POST_RENDERED, UNREAD_VALUES
from auditor.discovery.base import MANIFEST_SUFFIXES, Discovery, File, Tree
from auditor.model.evidence import Assumed
from auditor.model.record import group_by
from auditor.readers.folders import is_below, parents_of
from auditor.readers.text.files import TERRAFORM, git_root
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.kustomization_keys import may_render_charts
from auditor.readers.text.yaml import Node, TextError
from auditor.words import and_more

_UNREACHED = "none, because no applied file refers to the chart; it is evaluated only if a job deploys it"
type _Entry = dict[str, object]
"""An entry of `sources.helm.charts`."""


class _SearchInput(NamedTuple):
    """What a search for the deliveries of apps of apps started from. The search is repeated only if this changes."""

    charts: set[Path]
    """The apps of apps."""
    written_count: int
    """The number of deliveries that are written in files, and not rendered."""


class Charts(Discovery):
    """Finds the outermost folders with a Chart.yaml, and the charts inside them that a file deploys. Charts in folders
    with examples are ignored, unless a file deploys them, or an unreadable file may do so.

    `found` contains the folders of these charts.
    """

    def __init__(self, tree: Tree) -> None:
        super().__init__(tree)
        self._repository_of = tree.repository_of  # the searched folder can contain several repositories
        # Filled by `see`.
        self._nested_charts: set[Path] = set()
        """Charts in the folder of another chart that are not known to be deployed by themselves."""
        self._files: dict[File, None] = {}
        """All files except Chart.yaml, as an ordered set."""
        self._pending: list[File] = []
        """Files that may deploy something, and that are not read yet."""

        # Filled by `leads_to`. The values of type `bytes` are the contents of the files.
        self._deliveries: list[Delivery] = []
        self._decided_deliveries: list[Delivery] = []
        """The deliveries as they were when their `production` was last determined."""
        self._checkouts = Checkouts()
        """The local repositories, charts and Flux sources that deliveries can refer to."""
        self._flux_sources: dict[Path, bytes] = {}
        self._kustomizations: dict[Path, bytes] = {}
        self._config_maps: dict[Path, bytes] = {}
        """Files with ConfigMaps, from which a HelmRelease can take values."""
        self._helmfiles: dict[Path, HelmfileListing] = {}
        self._post_renderers = PostRenderers()
        self._unread: dict[Path, bytes] = {}
        """Files that cannot be parsed. The content is empty for files and folders that cannot be opened."""
        self._delivery_templates: set[Path] = set()
        """Templates that create deliveries."""
        self._apps_of_apps: AppsOfApps | None = None
        """The last search for the deliveries that charts create."""
        self._last_search_input: _SearchInput | None = None

        # Filled by `settle`.
        self._commands: list[ChartCommand] = []
        """Commands that deploy charts, in scripts that are not skipped."""
        self._unused: set[Path] = set()
        self._unreached: dict[Path, Path | None] = {}
        """Unreached chart -> the deployed chart that includes it as a dependency, if there is one."""

    # Step 1: record the files.

    def see(self, file: File) -> None:
        if file.name == CHART_FILE:
            if any(file.folder.is_relative_to(chart) for chart in self.found):
                self._nested_charts.add(file.folder)
            else:
                self.found.append(file.folder)
            return
        self._files[file] = None
        if file.skipped_folder:
            self.skipped.append(file)
        else:
            self._add_pending(file)

    def _add_pending(self, file: File) -> None:
        """Remember a file if its name shows that it can contain deliveries. Scripts are read in `settle`."""
        # A file with owners belongs to another collector, as a workflow does.
        is_manifest = not file.owners and (file.suffix in MANIFEST_SUFFIXES or file.name in KUSTOMIZATIONS)
        may_have_deliveries = is_manifest or file.name.endswith(TERRAFORM) or _is_helmfile_template(file)
        if may_have_deliveries and not is_script(file):
            self._pending.append(file)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        if not folder.owners and not bounded and self.tree.may_deploy(folder.path):
            self._unread[folder.path] = b""

    # Step 2: read the deliveries.

    def leads_to(self) -> Iterable[Path]:
        """Return the paths that deliveries use, except charts that are only deployed to other environments."""
        self._read_pending()
        if self.skipped and self._find_app_charts():  # each installation affects the output of an app of apps
            self._read_skipped()
        self._render_apps_of_apps()
        self._deliveries = self._decide_production(self._deliveries)
        self._add_deployed_nested_charts()
        paths: list[Path] = []
        for delivery in self._deliveries:
            if self._puts_folder_in_use(delivery):
                paths += self._list_deployed_paths(delivery)
        return paths

    def _read_pending(self) -> None:
        """Read the files in use. If there are charts, read all: each installation of a chart affects its rendering."""
        files, self._pending = self._pending, []
        if not self.found:
            self._pending = [file for file in files if not self.tree.in_use(file.path)]
            files = [file for file in files if self.tree.in_use(file.path)]
        if files:
            self._find_checkouts(files)
        earlier_count = len(self._deliveries)
        for file in files:
            if file.name.endswith(TERRAFORM):
                self._read_terraform(file)
            elif (data := file.data) is not None:
                self._read_manifest(file.path, data)
            elif not file.passed_over:  # links and very large files are not reported
                self._unread[file.path] = b""
        has_appended_deliveries = 0 < earlier_count < len(self._deliveries)
        if self.found and has_appended_deliveries:
            self._deliveries.sort(key=_position_in_walk)

    def _read_skipped(self) -> None:
        for file in self.skipped:
            self._add_pending(file)
        self.skipped = []
        self._read_pending()

    def _find_checkouts(self, files: list[File]) -> None:
        """Determine the repositories, charts and Flux sources that the deliveries in these files can refer to."""
        for file in files:
            if not file.name.endswith(TERRAFORM) and self.tree.in_use(file.path):
                data = file.data or b""
                if SOURCE_MARK in data:
                    self._flux_sources[file.path] = data
        git_roots = filter(None, map(git_root, self.found))
        nested_repositories = {folder for folder in git_roots if is_below(folder, self.tree.root)}
        deploying_repositories = {self._repository_of(file.path) for file in files} if self._chart_names else set()
        repositories = frozenset({*self._chart_names, *nested_repositories, *deploying_repositories})
        self._checkouts = Checkouts(repositories, self._chart_names, read_flux_sources(self._flux_sources.items()))

    @cached_property
    def _chart_names(self) -> dict[Path, dict[Path, str]]:
        """Return repository -> folder of a chart -> its name. This includes configured charts in other checkouts."""
        names: dict[Path, dict[Path, str]] = {}
        outside_repositories = {chart: git_root(chart) or chart for chart in self.tree.outside_charts}
        for chart in (*filter(self.tree.in_use, self.found), *outside_repositories):
            documents = parse_file(chart / CHART_FILE)
            repository = outside_repositories.get(chart) or self._repository_of(chart)
            names.setdefault(repository, {})[chart] = documents[0].text_at("name") if documents else ""
        return names

    def _read_terraform(self, file: File) -> None:
        """Add the deliveries in a Terraform file."""
        from auditor.collectors.helm.deployments.terraform_charts import find_terraform_charts

        try:
            self._deliveries += find_terraform_charts(file.data or b"", file.path, self._repository_of(file.path))
        except TextError:
            self._unread[file.path] = file.data or b""

    def _read_manifest(self, path: Path, data: bytes) -> None:
        """Add the deliveries in a manifest, kustomization or helmfile, and keep the file if it can change others."""
        try:
            if self.found and renders_deliveries(data) and path.parent not in self.found:
                self._delivery_templates.add(path)
            if is_json_data(path.name, data):
                return
            self._post_renderers.add(path, data)
            if path.name in KUSTOMIZATIONS:
                self._kustomizations[path] = data
            if b"ConfigMap" in data or b"configMapGenerator" in data:
                self._config_maps[path] = data
            repository = self._repository_of(path)
            if may_declare_deliveries(data):
                self._deliveries += gitops.find_deliveries(data, path, repository, self._checkouts)
            if _may_have_kustomize_charts(path, data):
                self._deliveries += kustomize_charts.find_kustomize_charts(data, path, repository)
            if is_helmfile(data):
                self._read_helmfile(path, data, repository)
        except TextError:
            self._unread[path] = data

    def _read_helmfile(self, path: Path, data: bytes, repository: Path) -> None:
        """Add the deliveries in a helmfile. Raises TextError."""
        from auditor.collectors.helm.deployments.helmfile_charts import find_helmfile_charts, list_helmfile_charts

        self._deliveries += find_helmfile_charts(data, path, repository)
        if self.found:
            self._helmfiles[path] = list_helmfile_charts(data, path, repository)

    def _find_app_charts(self) -> set[Path]:
        """Return the apps of apps that are in use."""
        folders = {folder for path in self._delivery_templates for folder in parents_of(path)}
        return set(filter(self.tree.in_use, folders.intersection(self.found)))

    def _render_apps_of_apps(self) -> None:
        """Replace the deliveries in the templates of charts with those that the charts render."""
        charts = self._find_app_charts()
        if not charts:
            return
        templates = {path for path in self._delivery_templates if not charts.isdisjoint(parents_of(path))}
        written_deliveries = [
            delivery
            for delivery in self._deliveries
            if delivery.declared_in not in templates and not delivery.is_rendered
        ]
        search_input = _SearchInput(charts, len(written_deliveries))
        if search_input == self._last_search_input:
            return
        self._last_search_input = search_input
        self._apps_of_apps = AppsOfApps(
            self.tree, charts, self._checkouts, self._decide_production, self._add_external_values
        )
        self._apps_of_apps.search(written_deliveries)
        self._deliveries = self._apps_of_apps.deliveries
        self.tree.rendered = self._apps_of_apps.outputs

    @property
    def _folders_by_app_chart(self) -> dict[Path, set[Path]]:
        """Return app of apps -> the folders that its deliveries deploy."""
        return self._apps_of_apps.installed if self._apps_of_apps is not None else {}

    def _decide_production(self, deliveries: list[Delivery]) -> list[Delivery]:
        """Return the deliveries with `production` for the objects of Argo CD and Flux. A further object can change it
        for the others, so all are decided again after each change."""
        is_decided = deliveries == self._decided_deliveries
        if is_decided or all(delivery.source is None for delivery in deliveries):
            return deliveries
        environments = Environments(self.tree.scope, self.tree.base, self._repository_of)
        kustomizations = {path: data for path, data in self._kustomizations.items() if self.tree.in_use(path)}
        deliveries = gitops.decide_production(deliveries, WrittenDeliveries(kustomizations, environments))
        self._decided_deliveries = list(deliveries)
        return deliveries

    def _add_deployed_nested_charts(self) -> None:
        """Add the nested charts that a delivery in use deploys by themselves to `found`."""
        deployed_charts = {
            delivery.folder
            for delivery in self._deliveries
            if delivery.folder in self._nested_charts and self.tree.in_use(delivery.declared_in)
        }
        self._nested_charts -= deployed_charts
        self.found += sorted(deployed_charts)

    def _puts_folder_in_use(self, delivery: Delivery) -> bool:
        """Return whether the folder of a delivery counts as in use, even if it is among examples or tests."""
        if not self.tree.in_use(delivery.declared_in) or not delivery.folder.is_relative_to(self.tree.root):
            return False
        is_chart_for_other_environment = delivery.production is False and (delivery.folder / CHART_FILE).is_file()
        return not is_chart_for_other_environment

    def _list_deployed_paths(self, delivery: Delivery) -> list[Path]:
        """Return the paths that a delivery uses. Subfolders count only if its own path names examples, tests or an
        archive, because a path such as `./` often belongs to another repository."""
        paths = folder_contents(delivery.folder)
        if not delivery.is_recursive:
            return paths
        relative_folder = self.tree.relative_path(delivery.folder)
        if not self.tree.find_unused_folder(relative_folder):
            return paths
        files_inside = (file.path for file in self._files if file.relative.startswith(f"{relative_folder}/"))
        folders = {folder for path in files_inside for folder in parents_of(path)}
        # The search stops at charts, and at folders in which a `.sourceignore` can hide files from Flux.
        excluded = {*self.found, *(file.folder for file in self._files if file.name == ".sourceignore")}
        used_paths = set(paths)
        for folder in sorted(folders):  # a parent comes first, and adds its subfolders to `used_paths`
            if folder in used_paths and excluded.isdisjoint((folder, *parents_of(folder))):
                used_paths.update(set(folder_contents(folder)).difference(self.found))
        return list(used_paths)

    # Step 3: decide which charts production gets.

    def in_use(self, path: Path) -> bool:
        return self.tree.in_use(path) or bool(self.unreadable_files(path))

    def settle(self) -> None:
        self._deliveries = [delivery for delivery in self._deliveries if self.tree.in_use(delivery.declared_in)]
        self._unread = {
            path: data
            for path, data in self._unread.items()
            if self.tree.in_use(path) and not any(path.is_relative_to(chart) for chart in self.found)
        }
        super().settle()  # removes the charts that are not in use from `found`
        if self.found:
            self._commands = _read_commands(file for file in self._files if not file.skipped_folder)
        if self.found or self.tree.outside_charts:
            self._patch_deliveries()
        self._deliveries = self._decide_production(self._deliveries)
        for repository in sorted({self._repository_of(chart) for chart in self.found}):
            self._find_undeployed_charts(repository)
        self.tree.mentions.add_deliveries(delivery.namespace for delivery in self._deliveries if delivery.production)
        self._comment_on_unreadable_files()

    def _patch_deliveries(self) -> None:
        """Apply the patches that change the deliveries, repository by repository."""
        for repository in sorted({self._repository_of(delivery.declared_in) for delivery in self._deliveries}):
            self._deliveries = apply_patches(self._deliveries, self._post_renderers, self._checkouts, repository)

    def _find_undeployed_charts(self, repository: Path) -> None:
        """Find the unused and the unreached charts of a repository, and remove the deliveries of the unused ones."""
        helmfiles = {
            path: listing
            for path, listing in self._helmfiles.items()
            if self.tree.in_use(path) and self._repository_of(path) == repository
        }
        deliveries = [
            delivery
            for delivery in self._deliveries
            if repository in {self._repository_of(delivery.declared_in), self._repository_of(delivery.folder)}
        ]
        self._add_unused_charts(repository, deliveries, helmfiles)
        self._deliveries = [delivery for delivery in self._deliveries if delivery.folder not in self._unused]
        chart_count = len(self._chart_names.get(repository, ()))
        if chart_count + len(deliveries) > 1:  # a single chart without deliveries counts as reached
            self._add_unreached_charts(repository, deliveries, helmfiles)

    def _add_unused_charts(
        self, repository: Path, deliveries: list[Delivery], helmfiles: dict[Path, HelmfileListing]
    ) -> None:
        """Add the unused charts of a repository. `deliveries`: those that it declares, and those of its folders."""
        possibly_in_production = {delivery.folder for delivery in deliveries if delivery.production is not False}
        other_charts = [
            chart
            for chart in self.found
            if self._repository_of(chart) == repository and chart not in possibly_in_production
        ]
        # If another repository deploys folders of this one, all of its deliveries count.
        other_repositories = {self._repository_of(delivery.declared_in) for delivery in deliveries} - {repository}
        other_deliveries = [
            delivery for delivery in self._deliveries if self._repository_of(delivery.declared_in) in other_repositories
        ]
        candidates = self._exclude_deployed_by(self._commands, other_charts, repository)
        if unused := find_unused_charts(candidates, [*deliveries, *other_deliveries], helmfiles, repository):
            # A script among tests can also deploy a chart, which must then be evaluated.
            self._unused.update(self._exclude_deployed_by(self._skipped_commands, unused, repository))

    def _add_unreached_charts(
        self, repository: Path, deliveries: list[Delivery], helmfiles: dict[Path, HelmfileListing]
    ) -> None:
        """Add the charts that the roots of a repository do not reach. Roots are its deliveries and commands."""
        has_output_by_app_chart = {
            chart: any(is_below(template, chart) for template in self.tree.rendered)
            for chart in self._folders_by_app_chart
            if self._repository_of(chart) == repository
        }
        roots = Roots(
            root=repository,
            charts=self._chart_names.get(repository, {}),
            deliveries=deliveries,
            commands=self._select_commands(self._commands, repository),
            helmfiles=helmfiles,
            kustomizations=self._read_kustomizations(repository) if deliveries else {},
            app_charts=has_output_by_app_chart,
            workflows=self._read_workflows(repository),
        )
        if unreached := roots.find_unreached():
            for chart in self._exclude_deployed_by(self._skipped_commands, unreached, repository):
                self._unreached[chart] = unreached[chart]

    def _read_kustomizations(self, repository: Path) -> dict[Path, bytes]:
        """Return the content of each kustomization in a repository that is not skipped."""
        return {
            file.path: file.data or b""
            for file in self._files
            if file.name in KUSTOMIZATIONS and not file.skipped_folder and is_below(file.path, repository)
        }

    def _read_workflows(self, repository: Path) -> list[bytes]:
        """Return the workflows of a repository that may install a chart in a cluster that is not only for tests."""
        workflows = (file for file in self._files if is_workflow(file) and not file.skipped_folder)
        texts = (file.data_unless_plain_workflow for file in workflows if self._repository_of(file.path) == repository)
        return [data for data in texts if may_install(data)]

    @cached_property
    def _skipped_commands(self) -> list[ChartCommand]:
        """Return the commands that deploy charts in the scripts among examples, tests and archives."""
        return _read_commands(file for file in self._files if file.skipped_folder)

    def _select_commands(self, commands: list[ChartCommand], repository: Path) -> list[ChartCommand]:
        return [command for command in commands if self._repository_of(command.file) == repository]

    def _exclude_deployed_by(
        self, commands: list[ChartCommand], charts: Iterable[Path], repository: Path
    ) -> list[Path]:
        """Return the charts of a repository that none of the commands can deploy to production."""
        commands = self._select_commands(commands, repository)
        may_deploy_any_chart = any(not command.chart.strip("*/.") for command in commands)  # `helm install a "$CHART"`
        if may_deploy_any_chart:
            return []
        return [chart for chart in charts if not build_deliveries(chart, commands, repository)]

    def _comment_on_unreadable_files(self) -> None:
        """Set the comment that `auditor init` writes above the charts if an unreadable file may deploy one."""
        unread = sorted({path for chart in self.found for path in self.unreadable_files(chart)})
        if unread:
            names = flow_style(self.tree.relative_path(unread[0])) + and_more(len(unread) - 1, " ")
            self.comments = (
                f"Could not read {names}, which may deploy a chart.",
                "For each entry with `production: unknown`, set `production` and `values`, or remove the entry.",
            )

    def unreadable_files(self, chart: Path) -> list[Path]:
        """Return the unreadable files that may deploy a chart to production: those that contain the name of its folder,
        and those whose text is unknown."""
        is_repository = chart == self.tree.root or (chart / ".git").exists()
        if is_repository:  # its folder has no name within the repository, so every text matches
            folder_name = re.compile(b"")
        else:
            folder_name = re.compile(rb"(?<![\w-])%s(?![\w-])" % re.escape(chart.name.encode()))
        repository = self._repository_of(chart)
        return sorted(
            path
            for path, data in self._unread.items()
            if (not data or folder_name.search(data)) and self._repository_of(path) == repository
        )

    # Step 4: return the entries.

    def options(self, paths: list[str]) -> object:
        return {"charts": [{"path": path} for path in paths]}

    def sources(self) -> object:
        """Return the entries of all charts, for an audit without auditor.yaml."""
        entries = [entry for chart in sorted(self.found) for entry in self._build_entries(chart, self.tree.base)]
        return {"charts": entries} if entries else None

    def initial_sources(self) -> object:
        """Return `sources` without what each audit reads again. An unread file gets a comment instead of an entry in
        `values`, which would stay unknown when the file can be read."""
        if not self.found:
            return None
        entries: list[_Entry] = []
        for chart in sorted(self.found):
            entries += self._build_initial_entries(chart, self.tree.base)
        for entry in entries:
            if entry.get("production") == "unknown" and UNREAD_VALUES in str(entry.get("values")):
                del entry["values"]
        return {"charts": entries}

    def complete(self, options: Node) -> Node:
        """Return the options from auditor.yaml with an entry for each delivery of the configured charts."""
        configured_releases = {entry.text_at("release") for entry in options.children("charts")} - {""}

        def list_entries(configured_charts: list[Path]) -> list[_Entry]:
            charts = self._add_installed_charts(configured_charts)
            return [entry for chart in charts for entry in self._list_delivery_entries(chart, configured_releases)]

        return add_deliveries(options, self.tree.base, list_entries)

    def _add_installed_charts(self, charts: list[Path]) -> list[Path]:
        """Return charts with those that their deliveries install, directly or through further charts."""
        reached_folders = find_reachable(charts, lambda chart: self._folders_by_app_chart.get(chart, ()))
        installed_charts = [folder for folder in reached_folders - set(charts) if (folder / CHART_FILE).is_file()]
        return [*charts, *sorted(installed_charts)]

    def _list_delivery_entries(self, chart: Path, separate_releases: Collection[str]) -> Iterator[_Entry]:
        """Yield the entries that outrank auditor.yaml, which are those with the key `delivery`. A command in a script
        does so only if it has a post-renderer, because no entry can describe that."""
        if chart not in self.found and chart not in self._deliveries_by_folder:
            return
        deliveries = self.production_deliveries(chart)
        if not deliveries:
            return
        for entry in self._build_entries(chart, self.tree.base, separate_releases):
            if "delivery" in entry:
                yield entry
            elif POST_RENDERED in str(entry.get("values")):
                yield entry | {"delivery": self.tree.relative(deliveries[0].declared_in)}

    def _build_initial_entries(self, chart: Path, base: Path) -> list[_Entry]:
        """Return the entries of a chart as they are written to auditor.yaml."""
        return omit_delivered_values(self._build_entries(chart, base))

    def _build_entries(self, chart: Path, base: Path, separate_releases: Collection[str] = ()) -> list[_Entry]:
        """Return an entry for each different delivery of a chart, or a guess if it has none.

        Paths are relative to `base`. `separate_releases` keep their own entry, even if another has the same values.
        """
        fallback_values = self._choose_values(chart)
        deliveries = []
        for delivery in self.production_deliveries(chart):
            with_values_added = self._add_external_values(delivery)
            post_renderers = self._post_renderers.find(delivery.declared_in, self._deliveries)
            deliveries.append(replace(with_values_added, changed_by=post_renderers))
        return default_entries(
            chart,
            deliveries,
            self.unreadable_files(chart),
            base,
            self._repository_of(chart),
            values_files=fallback_values.files,
            is_declared=fallback_values.is_declared,
            is_unused=chart in self._unused or self._is_unreached(chart),
            separate=separate_releases,
        )

    def _choose_values(self, chart: Path) -> RootValues:
        """Return the values files of a chart for the case that nothing installs it: those that the scope declares, or
        else those whose names indicate production."""
        if self._apps_of_apps is not None and chart in self._apps_of_apps.roots:
            return self._apps_of_apps.roots[chart]
        if declared_files := find_declared_values(chart, self.tree.scope, self.tree.base):
            return RootValues(declared_files, is_declared=True)
        return RootValues(find_production_values(chart, self._repository_of(chart)), is_declared=False)

    def production_deliveries(self, chart: Path) -> list[Delivery]:
        """Return the production deliveries of a chart. Commands in scripts count only if nothing else deploys it."""
        if self._is_unreached(chart):
            return []
        if deliveries := self._deliveries_by_folder.get(chart):
            return select_production(deliveries, self._production_namespaces)
        repository = self._repository_of(chart)
        commands = [
            command for command in self._select_commands(self._commands, repository) if self.tree.in_use(command.file)
        ]
        from_commands = build_deliveries(chart, commands, repository)
        named_as_production = [delivery for delivery in from_commands if delivery.production]
        return named_as_production or from_commands

    def _is_unreached(self, chart: Path) -> bool:
        """Return whether no root deploys a chart by itself, and neither another system nor an unread file may do so."""
        if chart not in self._unreached:
            return False
        is_deployed_by_other_system = any(map(chart.absolute().is_relative_to, self.tree.deployed_by_others))
        return not is_deployed_by_other_system and not self.unreadable_files(chart)

    @cached_property
    def _deliveries_by_folder(self) -> dict[Path, list[Delivery]]:
        """Return the deliveries of each folder. Use it only after `settle`."""
        return group_by(self._deliveries, lambda delivery: delivery.folder)

    @cached_property
    def _production_namespaces(self) -> set[str]:
        """Return the namespaces to which Argo CD and Flux deploy for production."""
        to_production = (delivery for delivery in self._deliveries if delivery.production and delivery.is_object)
        return {delivery.namespace for delivery in to_production if delivery.namespace}

    def _add_external_values(self, delivery: Delivery) -> Delivery:
        """Return a delivery with the values that it does not contain itself: the digest that a command sets in an Argo
        CD Application, or the ConfigMaps in the `valuesFrom` of a HelmRelease."""
        if delivery.application:
            return replace(delivery, gets_digest=delivery.application in self._digest_receivers)
        if not delivery.references:
            return delivery
        repository = self._repository_of(delivery.declared_in)
        templates = delivery.folder / "templates"
        config_maps = {
            path: data
            for path, data in self._config_maps.items()
            if self._repository_of(path) == repository and self.tree.in_use(path) and not is_below(path, templates)
        }
        return add_referenced_values(delivery, config_maps, repository)

    @cached_property
    def _digest_receivers(self) -> set[str]:
        """Return the names of the Argo CD Applications in which a command sets a digest."""
        scripts = (file for file in self._files if not file.skipped_folder and is_script(file))
        return {name for file in scripts for name in gitops.find_digest_receivers(file.data_unless_plain_workflow)}

    # Step 4, continued: return the assumptions. The `line` of each is the configuration that would replace it.

    def notes(self) -> Iterable[Assumed]:
        """Yield the assumptions about the deployment of charts: values, settings, and whether they are deployed to
        production."""
        for chart in sorted(self.found):
            deliveries = self.production_deliveries(chart)
            entries = self._build_initial_entries(chart, self.tree.root)
            line = f"sources: {{helm: {{charts: {json.dumps(entries)}}}}}"
            if deliveries:
                yield self._describe_deliveries(chart, deliveries, entries, line)
            elif self._is_unreached(chart):
                yield self._describe_unreached(chart, line)
            else:
                if "production" in entries[0]:
                    yield self._describe_deployment_by_pipelines(chart, line)
                yield from self._describe_guessed_values(chart, entries[0], line)

    def _describe_deliveries(
        self, chart: Path, deliveries: list[Delivery], entries: list[_Entry], line: str
    ) -> Assumed:
        """Return the assumption that these deliveries deploy a chart."""
        files = sorted({self.tree.relative_path(delivery.declared_in) for delivery in deliveries})
        has_settings = any("set" in entry for entry in entries)
        return Assumed(
            code="helm.deploying-files",
            subject=self.tree.relative_path(chart),
            values=tuple(files),
            what=f"files that deploy {self.tree.relative_path(chart)}",
            value=json.dumps(files),
            line="`auditor init` adds it" if has_settings else line,
            line_type="edit" if has_settings else "declaration",
        )

    def _describe_unreached(self, chart: Path, line: str) -> Assumed:
        """Return the assumption that a chart is not deployed, or only as a dependency of another chart."""
        parent_chart = self._unreached[chart]
        parent_name = self.tree.relative_path(parent_chart) if parent_chart else ""
        name, values = self.tree.relative_path(chart), ("unreached", parent_name)
        what = f"deployment of {name} to production"
        value = f"only as a part of {parent_name}" if parent_name else _UNREACHED
        return Assumed(code="helm.deployment", subject=name, values=values, what=what, value=value, line=line)

    def _describe_deployment_by_pipelines(self, chart: Path, line: str) -> Assumed:
        """Return the assumption that a chart is in production only if a pipeline deploys it."""
        value = "only by pipelines"
        values: tuple[str, ...] = ("pipelines",)
        if unread := self.unreadable_files(chart):
            first_file = self.tree.relative_path(unread[0])
            value += f"; {first_file}, which may deploy it, could not be read"
            values += (first_file,)
        name = self.tree.relative_path(chart)
        what = f"deployment of {name} to production"
        return Assumed(code="helm.deployment", subject=name, values=values, what=what, value=value, line=line)

    def _describe_guessed_values(self, chart: Path, entry: _Entry, line: str) -> Iterator[Assumed]:
        """Yield the assumptions about the values files and the settings of a chart without deliveries."""
        chart_name = self.tree.relative_path(chart)
        values = entry.get("values")
        if isinstance(values, list) and not self._choose_values(chart).is_declared:
            has_several_candidates = values[0].startswith(ONE_OF)
            yield Assumed(
                code="helm.values",
                subject=chart_name,
                values=tuple(values),
                what=f"values of {chart_name}",
                value=f"unknown: {values[0]}" if has_several_candidates else json.dumps(values),
                line=line,
            )
        settings = entry.get("set")
        if isinstance(settings, dict):
            for name, value in settings.items():
                what = f"{name} of {chart_name}"
                subject = f"{chart_name}/{name}"
                yield Assumed(code="helm.set", subject=subject, values=(value,), what=what, value=value, line=line)


def _is_helmfile_template(file: File) -> bool:
    return file.suffix == ".gotmpl" and (file.name.startswith("helmfile") or is_helmfile(file.data or b""))


def _position_in_walk(delivery: Delivery) -> tuple[tuple[str, ...], str]:
    """Return the key that sorts deliveries as their files are listed: by folder, then by the name of the file."""
    return delivery.declared_in.parent.parts, delivery.declared_in.name


def _may_have_kustomize_charts(path: Path, data: bytes) -> bool:
    """Return whether a file may make Kustomize render a chart, with `helmCharts` or a HelmChartInflationGenerator."""
    if b"HelmChart" in data:
        return True
    if path.name in KUSTOMIZATIONS:
        return may_render_charts(data)
    return b"helmChart" in data


def _read_commands(files: Iterable[File]) -> list[ChartCommand]:
    """Return the commands that deploy charts in scripts. The collector for GitHub Actions reads those in workflows."""
    scripts = (file for file in files if is_script(file) and not is_workflow(file))
    return [command for file in scripts for command in find_commands(file.data or b"", file.path)]
