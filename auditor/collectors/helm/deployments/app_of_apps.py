"""Find the deliveries that charts create (app of apps). A delivery can install another such chart, so the search
repeats until it finds nothing new.

A chart gets the values of the deliveries that install it. Otherwise, it is a root, and gets those in auditor.yaml or
those that `root_values` chooses.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from os.path import normpath, relpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.helm.configured_charts import list_configured
from auditor.collectors.helm.deployments import gitops
from auditor.collectors.helm.deployments.checkouts import Checkouts
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.deployments.delivery_templates import Output, render_deliveries
from auditor.collectors.helm.deployments.root_values import MAX_CANDIDATES, RootValues, choose_root_values
from auditor.collectors.helm.value_entries import ONE_OF, TOO_DEEP, UNREAD_VALUES, is_unread
from auditor.discovery.base import Tree
from auditor.model.installation import Installation
from auditor.readers.text.yaml import TextError

MAX_LEVELS = 10
"""Number of charts that may install each other in a row."""
MAX_RENDERINGS = 500
_MISSING_ENVIRONMENT = re.compile(r"(?<=[-_./])(?=\.ya?ml$)")
"""Matches the place of an environment that is missing in the name of a file."""


class _Rendered(Struct, frozen=True):
    """What one installation of a chart creates."""

    output: Output
    deliveries: list[Delivery]


class AppsOfApps:
    """One search for the deliveries that charts create."""

    def __init__(
        self,
        tree: Tree,
        charts: Iterable[Path],
        checkouts: Checkouts,
        decide_production: Callable[[list[Delivery]], list[Delivery]],
        add_values: Callable[[Delivery], Delivery],
    ) -> None:
        """`add_values` returns a delivery with the values of its ConfigMaps."""
        self._tree, self._charts, self._checkouts = tree, sorted(charts), checkouts
        self._decide_production, self._add_values = decide_production, add_values
        self._renderings: dict[tuple[Path, str], _Rendered | None] = {}
        self._followed: set[tuple[Path, str]] = set()
        self._reached: set[Path] = set()
        self.deliveries: list[Delivery] = []
        """The written deliveries, followed by the rendered ones."""
        self.outputs: dict[Path, list[bytes]] = {}
        """Template -> its output for production."""
        self.roots: dict[Path, RootValues] = {}
        """The charts that nothing installs, with the values that were chosen for them."""
        self.installed: dict[Path, set[Path]] = {chart: set() for chart in self._charts}
        """Chart -> the folders that its deliveries deploy."""

    def search(self, written: list[Delivery]) -> None:
        """Follow the written deliveries, and then each root."""
        self.deliveries = list(written)
        self._follow_deliveries()
        while remaining := [chart for chart in self._charts if chart not in self._reached]:
            for chart in self._find_roots(remaining):
                self._add_root(chart)
            self._follow_deliveries()
        self._add_other_environments()

    def _follow_deliveries(self) -> None:
        """Render each new installation. A chart that installs itself with the same values gives nothing new."""
        for level in range(MAX_LEVELS + 1):
            self.deliveries = self._decide_production(self.deliveries)
            pending = [
                item for item in self._list_installations() if _identify(item.folder, item) not in self._followed
            ]
            for delivery in pending:
                self._followed.add(_identify(delivery.folder, delivery))
                if level < MAX_LEVELS and len(self._followed) <= MAX_RENDERINGS:
                    self._add(delivery.folder, _with_full_paths(self._add_values(delivery)))
                else:
                    self._add_unknown(delivery, f"{UNREAD_VALUES}{delivery.declared_in.name}{TOO_DEEP}")
            if not pending:
                return

    def _list_installations(self) -> Iterator[Delivery]:
        """Yield the deliveries of the charts for production, otherwise those without an environment."""
        for chart in self._charts:
            deliveries = [item for item in self.deliveries if item.folder == chart and not _lacks_values(item)]
            yield from [item for item in deliveries if item.production] or [
                item for item in deliveries if item.production is None
            ]

    def _find_roots(self, charts: list[Path]) -> list[Path]:
        """Return the charts that none of the others installs. In a cycle, return the first."""
        installed = {
            item.folder
            for chart in charts
            for installation in (self._list_root_installations(chart) if len(charts) > 1 else ())
            for item in self._read(chart, installation).deliveries
            if item.folder != chart
        }
        return [chart for chart in charts if chart not in installed] or charts[:1]

    def _list_root_installations(self, chart: Path) -> list[Installation]:
        if configured := list_configured(chart, self._tree):
            return configured
        files = self._choose_values(chart).files[:MAX_CANDIDATES]
        return [Installation(values=[str(file)]) for file in files] or [Installation()]

    def _choose_values(self, chart: Path) -> RootValues:
        return choose_root_values(chart, self._tree.repository_of(chart), self._tree.scope, self._tree.base)

    def _add_root(self, chart: Path) -> None:
        self._reached.add(chart)
        if not list_configured(chart, self._tree):
            self.roots[chart] = self._choose_values(chart)
        installations = self._list_root_installations(chart)
        if chart not in self.roots or not self.roots[chart].is_undecided:
            for installation in installations:
                self._add(chart, installation)
            return
        # The charts that any of these files installs share its question.
        candidates = ONE_OF + ", ".join(relpath(file, self._tree.base) for file in self.roots[chart].files)
        for template, _ in (pair for each in installations for pair in self._read(chart, each).output):
            self.outputs.setdefault(template, [])  # so that `init` lists the chart among the manifests
        deliveries = (item for each in installations for item in self._read(chart, each).deliveries)
        for delivery in {item.folder: item for item in deliveries if (item.folder / CHART_FILE).is_file()}.values():
            self.installed[chart].add(delivery.folder)
            self._add_unknown(delivery, candidates)

    def _add_unknown(self, delivery: Delivery, values: str) -> None:
        """Add an installation whose values are not known. `values`: the entry that explains why."""
        self._reached.add(delivery.folder)
        unknown = Delivery(
            folder=delivery.folder,
            repository=self._tree.base,
            values=[values],
            declared_in=delivery.declared_in,
            production=delivery.production,
            is_rendered=True,
        )
        self.deliveries.append(unknown)

    def _add(self, chart: Path, installation: Installation) -> None:
        self._reached.add(chart)
        rendered = self._read(chart, installation)
        is_new = False
        for path, data in rendered.output:
            if data not in self.outputs.setdefault(path, []):
                self.outputs[path].append(data)
                is_new = True
        if is_new:
            self.deliveries += rendered.deliveries
            self.installed[chart].update(item.folder for item in rendered.deliveries)

    def _add_other_environments(self) -> None:
        """Add what the roots create for other environments. This shows which charts only these environments get."""
        for delivery in [item for item in self.deliveries if item.folder in self.roots and item.production is False]:
            rendered = self._read(delivery.folder, _with_full_paths(delivery))
            self.deliveries += [replace(item, production=False, source=None) for item in rendered.deliveries]

    def _read(self, chart: Path, installation: Installation) -> _Rendered:
        """Return what an installation creates, and nothing if it cannot be rendered."""
        key, root = _identify(chart, installation), self._tree.repository_of(chart)
        if key not in self._renderings:
            output = render_deliveries(chart, installation, root) or []
            try:
                found = [
                    item for path, data in output for item in gitops.find_deliveries(data, path, root, self._checkouts)
                ]
                self._renderings[key] = _Rendered(
                    output, [replace(_fill_environment(item), is_rendered=True) for item in found]
                )
            except TextError:
                self._renderings[key] = None
        return self._renderings[key] or _Rendered([], [])


def _identify(chart: Path, installation: Installation) -> tuple[Path, str]:
    return chart, repr((installation.release, installation.namespace, installation.values, installation.set))


def _with_full_paths(delivery: Delivery) -> Installation:
    values = [normpath(delivery.repository / layer) if isinstance(layer, str) else layer for layer in delivery.values]
    return Installation(release=delivery.release, namespace=delivery.namespace, values=values, set=delivery.set)


def _lacks_values(delivery: Delivery) -> bool:
    """Return whether a values file is unknown or missing. The chart is then rendered like a root, to find at least some
    of its deliveries. The collector reports the file."""
    return any(is_unread(name) or not (delivery.repository / name).is_file() for name in delivery.files)


def _fill_environment(delivery: Delivery) -> Delivery:
    """Return a deployment with the values of production if the name of a values file lacks the environment, as in
    `values-.yaml`. The chart then gets the environment from outside of the repository."""
    names = {name: _production_file(name, delivery.repository) for name in delivery.files}
    if all(old == new for old, new in names.items()) or delivery.source is None:
        return delivery
    values = [names[layer] if isinstance(layer, str) else layer for layer in delivery.values]
    return replace(delivery, values=values, source=replace(delivery.source, values_files=list(names.values())))


def _production_file(name: str, repository: Path) -> str:
    """Return the only existing file of production that has this name with an environment, otherwise the name."""
    gap = _MISSING_ENVIRONMENT.search(name)
    if gap is None or (repository / name).exists():
        return name
    start, end = name[: gap.start()], name[gap.start() :]
    folder = (repository / start).parent if not start.endswith("/") else repository / start
    names = [
        path.relative_to(repository).as_posix()
        for path in (folder.iterdir() if folder.is_dir() else ())
        if path.is_relative_to(repository) and path.name.endswith(end)
    ]
    production_names = [
        other for other in names if other.startswith(start) and names_production(other[len(start) : -len(end)])
    ]
    return production_names[0] if len(production_names) == 1 else name
