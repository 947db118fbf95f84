"""Finds the manifests below a `Chart.yaml` that are applied without Helm."""

from collections.abc import Callable, Collection, Iterable
from functools import cache
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import is_kustomization
from auditor.collectors.kubernetes.manifests.delivery.file_selection import read_selection
from auditor.collectors.kubernetes.manifests.delivery.named_paths import AppliedPaths
from auditor.readers.folders import is_below, parents_of


def list_extra_files(paths: Iterable[Path], charts: Collection[Path]) -> dict[Path, Path]:
    """Return the files in charts that Helm does not read by itself, each with the innermost chart."""
    own = {CHART, "values.yaml", "values.schema.json", "templates", "crds"}
    return {
        path: chart
        for path in (paths if charts else ())
        if (chart := next((folder for folder in parents_of(path) if folder in charts), None)) is not None
        and path.parts[len(chart.parts)] not in own
    }


def find_applied_files(
    extra: dict[Path, Path], sources: Iterable[AppliedSource], repository_of: Callable[[Path], Path]
) -> set[Path]:
    """Return the files of `list_extra_files` that a source or a command may apply."""
    by_folder: dict[Path, list[AppliedSource]] = {}
    for source in sources:
        by_folder.setdefault(source.folder.absolute(), []).append(source)
    commands, selection_of = cache(AppliedPaths), cache(read_selection)

    def may_apply(source: AppliedSource, file: Path, chart: Path) -> bool:
        if is_below(source.folder.absolute(), chart):  # an ordinary folder, whose omissions are reported later
            return True
        if (selection := selection_of(source)) is not None:
            return selection.may_select(file)
        uses_helm = source.by.kind == "HelmRelease" or source.node.get("helm") is not None
        return is_kustomization(file) and file.parent == source.folder and not uses_helm and source.plugin is None

    def is_applied(file: Path, chart: Path) -> bool:
        around = (source for folder in parents_of(file) for source in by_folder.get(folder, ()))
        if any(may_apply(source, file, chart) for source in around):
            return True
        repository = repository_of(file).absolute()
        return is_below(file, repository) and commands(repository).applies_file(file, below=chart)

    return {path for path, chart in extra.items() if is_applied(path.absolute(), chart.absolute())}
