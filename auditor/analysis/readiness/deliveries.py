"""Find the deliveries of Argo CD or Flux that apply the workloads of a service."""

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping

from auditor.analysis.readiness.footprint import Footprint, Workload
from auditor.model.evidence import Evidence
from auditor.model.facts.deliveries import Delivery, name_sync_tool
from auditor.model.ids import resource_id
from auditor.model.place import At, Source


class Deliveries:
    """The production deliveries in the audited files, by what they apply."""

    def __init__(self, evidence: Evidence, sources: Mapping[str, Source]) -> None:
        self._by_chart: dict[str, list[Delivery]] = defaultdict(list)
        self._by_folder: dict[str, list[Delivery]] = defaultdict(list)
        checkouts = {name.lower(): fact.path for name, fact in evidence.repository.items()}
        for delivery in evidence.delivery.values():
            if delivery.result != "production":
                continue
            checkout = checkouts.get(delivery.source.partition("/")[2].lower())  # the source begins with its host
            if delivery.chart:
                self._by_chart[resource_id(delivery.chart)].append(delivery)
            elif checkout is not None:
                self._by_folder[posixpath.normpath(f"{checkout}/{delivery.path}")].append(delivery)

        self._folders: dict[str, list[str]] = defaultdict(list)
        """Workload -> the folders with which its manifest is applied."""
        for identity, workload in evidence.workload.items():
            folders = self._folders[resource_id(identity)]
            if workload.pods:
                folders += workload.pods.applied_folders
            elif workload.synced and (manifest := sources.get(workload.at.source)):
                # Only a Deployment records its folders. For other kinds, a delivery of an overlay stays unknown.
                folders.append(posixpath.dirname(manifest.uri) or ".")

    def find(self, service: Footprint) -> dict[str, At]:
        """Return the location of each delivery that is known to apply a workload of the service, by its name."""
        found = {_name(each): each.at for workload in service.workloads for each in self._list_applying(workload)}
        return dict(sorted(found.items()))

    def _list_applying(self, workload: Workload) -> Iterator[Delivery]:
        for folder in self._folders.get(workload.id, ()):
            yield from self._by_folder.get(folder, ())
        of_chart = self._by_chart.get(workload.chart, [])
        if len(of_chart) == 1:  # each of several deliveries can pass the image of another service
            yield from of_chart


def _name(delivery: Delivery) -> str:
    """Return the name as paths to production write it, such as `shop-prod (Argo CD)`."""
    return f"{delivery.name} ({name_sync_tool(delivery.kind)})"
