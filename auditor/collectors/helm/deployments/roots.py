"""Find the charts that the roots of a repository do not reach.

Roots are the objects of Argo CD and Flux, helmfiles, Terraform resources and commands that deploy a part of the
repository. A chart counts as reached if anything that is not understood may deploy it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import suppress
from os.path import lexists, normpath, realpath
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.applied.walk import find_applied_parents
from auditor.collectors.helm.defaults import find_production_values, parse_file
from auditor.collectors.helm.deployments.chart_references import ChartReferences
from auditor.collectors.helm.deployments.command_charts import ChartCommand, build_deliveries
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.unused_charts import HelmfileListing
from auditor.readers.folders import is_below
from auditor.readers.text import files


class Roots(Struct, frozen=True):
    """What one repository declares about its deployments."""

    root: Path
    charts: Mapping[Path, str]
    """Folder -> name."""
    deliveries: Collection[Delivery]
    commands: Collection[ChartCommand]
    helmfiles: Mapping[Path, HelmfileListing]
    app_charts: Mapping[Path, bool]
    """Chart with templates of Applications or releases -> whether it has rendered any."""

    def find_unreached(self) -> dict[Path, Path | None]:
        """Return the charts that no root deploys by themselves, each with the deployed chart that includes it."""
        if not self._is_understood():
            return {}
        deployed = {
            Path(realpath(item.folder))
            for item in self.deliveries
            if item.production is not False and lexists(item.folder)
        }
        reached = {chart for chart in self.charts if chart.resolve() in deployed or self._is_in_command(chart)}
        if not deployed and not reached:
            return {}
        parents = self._find_parts(reached)
        has_unknown_folder = any(not command.chart.strip("/.") for command in self.commands)
        candidates = [
            chart
            for chart in self.charts
            if chart not in reached
            and not self._may_be_applied(chart)
            and not (find_production_values(chart, self.root) if chart in parents else has_unknown_folder)
        ]
        understood = {item.declared_in for item in self.deliveries}
        unreferenced = ChartReferences(self.root, self.charts, understood).find_unreferenced(
            candidates, parents, {chart / CHART_FILE for chart in candidates}
        )
        return {chart: parents.get(chart) for chart in candidates if chart in unreferenced}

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

    def _may_be_applied(self, chart: Path) -> bool:
        """Return whether a chart is a root itself, matches a generated path, or is in an applied folder
        without a kustomization, in which a plugin may read anything."""
        return (
            chart in self.app_charts
            or any(item.folder == chart or item.may_generate(chart) for item in self.deliveries)
            or bool(find_applied_parents(chart, {item.folder for item in self.deliveries}))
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
