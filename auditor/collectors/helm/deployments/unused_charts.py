"""Find the charts that are not deployed to production, in a repository that lists what it deploys."""

from collections import Counter
from collections.abc import Collection, Mapping
from pathlib import Path

from msgspec import Struct

from auditor.collectors.helm.defaults import find_production_values
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.discovery.references import find_unreferenced
from auditor.readers.git.repository import git_info
from auditor.readers.text.files import git_root
from auditor.readers.text.images import is_first_party

MIN_SIBLINGS = 2
"""Number of deployed charts in a folder that shows that the repository lists the charts of this folder."""


def find_unused_charts(
    charts: Collection[Path], deliveries: Collection[Delivery], helmfiles: Mapping[Path, HelmfileListing], root: Path
) -> set[Path]:
    """Return the charts that are deployed only to other environments or as previews, and copies of external charts.

    `charts`: charts without a known deployment that may be production.
    """
    if not all(listing.is_complete for listing in helmfiles.values()):
        return set()
    listed = {chart for listing in helmfiles.values() for chart in listing.charts}
    uninstalled = {chart for listing in helmfiles.values() for chart in listing.uninstalled}
    deployed = {delivery.folder for delivery in deliveries}
    siblings = Counter(folder.parent for folder in deployed)
    unlisted = [chart for chart in charts if chart not in listed | deployed and siblings[chart.parent] >= MIN_SIBLINGS]
    return (
        (uninstalled & set(charts) - deployed)
        | _find_copies(unlisted, helmfiles.values(), root)
        | _only_in_other_environments([chart for chart in charts if chart in deployed], deliveries, root)
    )


def _find_copies(charts: list[Path], listings: Collection[HelmfileListing], root: Path) -> set[Path]:
    """Return the charts that helmfile installs from the Helm repository of another publisher instead of their folder."""
    addresses = [address for listing in listings for address in listing.external]
    top = git_root(root) if charts and addresses else None
    owner = (git_info(top).remote or "").partition("/")[2].partition("/")[0] if top is not None else ""
    foreign = {address.rpartition("/")[2] for address in addresses if owner and is_first_party(address, owner) is False}
    return {chart for chart in charts if chart.name in foreign and not find_production_values(chart, root)}


def _only_in_other_environments(charts: list[Path], deliveries: Collection[Delivery], root: Path) -> set[Path]:
    """Return the charts that only their known deployments refer to. If the repository deploys nothing to production, or
    a chart has values for production, another repository may deploy the chart there."""
    others = [delivery for delivery in deliveries if delivery.production is not False]
    candidates = [
        chart
        for chart in (charts if others else ())
        if not find_production_values(chart, root) and not any(delivery.may_generate(chart) for delivery in deliveries)
    ]
    listings = {delivery.declared_in for delivery in deliveries}
    return find_unreferenced(candidates, root, listings=listings, ignores_loops=True)


class HelmfileListing(Struct, frozen=True):
    """The folders of the charts that a helmfile names."""

    charts: frozenset[Path]
    uninstalled: frozenset[Path]
    """Charts whose releases are switched off in each environment that may be production."""
    is_complete: bool
    """Whether expressions cannot add releases or select charts."""
    external: frozenset[str] = frozenset()
    """Addresses of the charts from Helm repositories, such as `charts.example.com/web`."""
