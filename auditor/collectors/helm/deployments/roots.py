"""Find the charts that the roots of a repository do not reach.

Roots are the objects of Argo CD and Flux, helmfiles, Terraform resources and commands that deploy a part of the
repository. A chart counts as reached if anything that is not understood may deploy it.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress
from operator import ne
from os.path import lexists, normpath, realpath
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.applied.walk import find_applied_parents
from auditor.analysis.kubernetes.names import listed_files
from auditor.collectors.helm.defaults import find_production_values, parse_file
from auditor.collectors.helm.deployments.chart_references import ChartReferences
from auditor.collectors.helm.deployments.command_charts import ChartCommand, build_deliveries
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.unused_charts import HelmfileListing
from auditor.readers.folders import is_below
from auditor.readers.text import files

MIN_LISTED = 2
"""Number of similar manifests in kustomizations that shows that the repository lists such manifests."""


class Roots(Struct, frozen=True):
    """What one repository declares about its deployments."""

    root: Path
    charts: Mapping[Path, str]
    """Folder -> name."""
    deliveries: Collection[Delivery]
    commands: Collection[ChartCommand]
    helmfiles: Mapping[Path, HelmfileListing]
    kustomizations: Mapping[Path, bytes]
    app_charts: Mapping[Path, bool]
    """Chart with templates of Applications or releases -> whether it has rendered any."""
    workflows: Collection[bytes] = ()
    """The workflows that may install a chart. Their jobs decide later whether they do."""

    def find_unreached(self) -> dict[Path, Path | None]:
        """Return the charts that no root deploys by themselves, each with the deployed chart that includes it."""
        if not self._is_understood():
            return {}
        unlisted = self._find_unlisted_manifests()
        applied = [item for item in self.deliveries if item.declared_in not in unlisted]
        deployed = {
            Path(realpath(item.folder)) for item in applied if item.production is not False and lexists(item.folder)
        }
        reached = {chart for chart in self.charts if chart.resolve() in deployed or self._is_in_command(chart)}
        references = ChartReferences(self.root, self.charts, {item.declared_in for item in self.deliveries})
        reached |= references.find_named(self.workflows)
        if not deployed and not reached:
            return {}
        parents = self._find_parts(reached)
        has_unknown_folder = any(not command.chart.strip("/.") for command in self.commands)
        candidates = [
            chart
            for chart in self.charts
            if chart not in reached
            and not self._may_be_applied(chart, applied)
            and not (find_production_values(chart, self.root) if chart in parents else has_unknown_folder)
        ]
        unreferenced = references.find_unreferenced(
            [*candidates, *unlisted], parents, {*unlisted, *(chart / CHART_FILE for chart in candidates)}
        )
        kept = {item.folder for item in self.deliveries if item.declared_in not in unreferenced}
        return {chart: parents.get(chart) for chart in candidates if chart in unreferenced - kept}

    def _is_understood(self) -> bool:
        """Return False if a root can deploy any chart."""
        return (
            all(listing.is_complete for listing in self.helmfiles.values())
            and all(self.app_charts.values())
            and not any("*" in command.chart and not command.chart.strip("*/.") for command in self.commands)
        )

    def _is_in_command(self, chart: Path) -> bool:
        """Return whether a command may deploy a chart. For the chart `.`, the file must show the working folder."""
        name = "/".join(chart.relative_to(self.root).parts[-2:]).encode(errors="surrogateescape")
        for file in {command.file for command in self.commands if not command.chart.strip("/.")}:
            with suppress(files.Unreadable):
                if is_below(file, chart) or name in files.read(file, root=self.root):
                    return True
        return bool(build_deliveries(chart, self.commands, self.root))

    def _may_be_applied(self, path: Path, deliveries: Collection[Delivery]) -> bool:
        """Return whether a chart or manifest is a root itself, matches a generated path, or is in an applied folder
        without a kustomization, in which a plugin may read anything."""
        return (
            path in self.app_charts
            or any(item.folder == path or item.may_generate(path) for item in deliveries)
            or bool(find_applied_parents(path, {item.folder for item in deliveries}))
        )

    def _find_parts(self, charts: Collection[Path]) -> dict[Path, Path]:
        """Return the direct and indirect `file://` dependencies of charts, each with a chart that includes it."""
        parents: dict[Path, Path] = {}
        pending = sorted(charts)
        while pending:
            chart = pending.pop()
            for document in (*parse_file(chart / CHART_FILE), *parse_file(chart / "requirements.yaml")):
                for dependency in document.children("dependencies"):
                    scheme, _, path = dependency.text_at("repository").partition("://")
                    part = Path(normpath(chart / path))
                    if scheme == "file" and part in self.charts and part not in parents:
                        parents[part] = chart
                        pending.append(part)
        return parents

    def _find_unlisted_manifests(self) -> set[Path]:
        """Return the manifests with deployments of charts that no kustomization lists, although kustomizations list
        others of the same environment whose paths differ in only one name."""
        listed = listed_files(self.kustomizations, self.kustomizations)
        peers = {(item.declared_in.parts, item.production) for item in self.deliveries if item.declared_in in listed}

        def is_unlisted(item: Delivery) -> bool:
            file = item.declared_in
            similar = (
                parts for parts, production in peers if (len(parts), production) == (len(file.parts), item.production)
            )
            return (
                item.is_object
                and item.folder in self.charts
                and item.folder not in self.app_charts
                and file not in listed
                and sum(sum(map(ne, parts, file.parts)) == 1 for parts in similar) >= MIN_LISTED
                and not self._may_be_applied(file, [other for other in self.deliveries if other.declared_in != file])
            )

        applied = {item.declared_in for item in self.deliveries if not is_unlisted(item)}
        return {item.declared_in for item in self.deliveries} - applied
