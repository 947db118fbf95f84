"""Find the audited checkout that contains a chart or a values file of a delivery."""

from collections.abc import Mapping
from functools import cached_property
from os.path import normpath, relpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.repositories import is_published_by, may_be_same, read_remote
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.releases import Release, deployed_sources
from auditor.readers.git.remotes import remote_name


class Checkouts(Struct, frozen=True, dict=True):
    """The repositories to which the objects of Argo CD and Flux can refer."""

    roots: frozenset[Path] = frozenset()
    charts: Mapping[Path, Mapping[Path, str]] = {}
    """Repository -> folder of a chart that it may publish -> its name."""
    flux: FluxSources = FluxSources()

    @cached_property
    def _by_remote(self) -> dict[str, Path]:
        return {remote: root for root in sorted(self.roots) if (remote := read_remote(root))}

    def find_repository(self, url: str, own: Path) -> Path | None:
        """Return the root of the repository with an address, None if it is not audited. `own`: the repository of the
        object, which is also the result for a fork and for an unknown address."""
        remote, own_remote = remote_name(url).lower(), read_remote(own)
        if remote != own_remote and remote in self._by_remote:
            return self._by_remote[remote]
        return own if may_be_same(url, own_remote) else None

    def locate_published(self, release: Release, url: str, own: Path) -> tuple[Release, Path] | None:
        """Return a release with the folder of its chart and the root of this folder, if it is installed from the
        registry of the owner of an audited repository with this chart. The repository `own` is preferred."""
        if release.path or not release.chart:
            return None
        name = release.chart.rpartition("/")[2]
        found = [
            (folder, root)
            for root, charts in self.charts.items()
            for folder, chart in charts.items()
            if chart == name and is_published_by(url, read_remote(root))
        ]
        found = [pair for pair in found if pair[1] == own] or found
        if len(found) != 1:
            return None
        folder, root = found[0]
        return replace(release, path=folder.relative_to(root).as_posix()), root

    def resolve_values_file(self, name: str, source: AppliedSource, own: Path) -> str:
        """Return a values file such as `$values/prod.yaml` as a path from the repository of the chart, if it is in an
        audited repository. Return other names unchanged."""
        reference, _, path = name.partition("/")
        nodes = [node for _, _, node in deployed_sources(source.by)] if reference.startswith("$") else []
        url = next((node.text_at("repoURL") for node in nodes if node.text_at("ref") == reference[1:]), "")
        root = self.find_repository(url, own) if url else None
        if root is None or not read_remote(root):
            return name
        return Path(relpath(normpath(root / path), source.repository)).as_posix()
