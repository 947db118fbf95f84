"""Selects the objects of Argo CD and Flux that production depends on."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.sources import read_sources
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.gitops.deliveries import describe_delivery
from auditor.collectors.kubernetes.synced.comparison import Match
from auditor.collectors.kubernetes.synced.running import Running, RunningDeliveries
from auditor.model.configuration import Scope
from auditor.model.facts.deliveries import Delivery, DeliveryResult
from auditor.model.record import group_by


class Production:
    """The deliveries of production, and the deliveries, ApplicationSets and sources above them."""

    def __init__(self, running: RunningDeliveries, matches: Mapping[Running, Match], scope: Scope) -> None:
        self._running, self.matches = running, matches
        self.namespaces: dict[Running, set[str]] = {}
        """Object -> the production namespaces that it can change."""
        self.workloads: dict[Running, set[str]] = defaultdict(set)
        """Object -> IDs of the workloads that it can change."""
        for delivery in running.all:
            if namespaces := running.find_namespaces(delivery):
                for each in running.list_dependencies(delivery):
                    self.namespaces.setdefault(each, set()).update(namespaces)
                    self.workloads[each].update(delivery.workloads)
        self.objects = [each for each in running.all if each in self.namespaces or self._is_named(each, scope)]

    def _is_named(self, running: Running, scope: Scope) -> bool:
        """Return whether the files assign a delivery to production, such as one that applies only policies."""
        match = self.matches.get(running)
        is_named = match is not None and running.deploys and match.files.is_production(match.obj)
        return is_named and (is_production(running.cluster, scope) or bool(self.namespaces))

    def find_definition(self, running: Running) -> Match | None:
        """Return the object in the files that defines or generates a delivery."""
        return self.matches.get(running.parent if running.parent and running.is_generated else running)

    def list_files(self, running: Running) -> set[str]:
        """Return the folders and files that a delivery applies, according to its definition."""
        match = self.find_definition(running)
        return match.files.list_files(match.obj, running.obj.name) if match else set()

    def list_facts(self, root: Path) -> Iterator[tuple[str, Delivery]]:
        """Yield the record of each delivery in the clusters, whatever its stage."""
        production = set(self.objects)
        for same in group_by(self._running.all, lambda each: each.cluster).values():
            flux = FluxSources(each.obj for each in same)
            for running in (each for each in same if each.deploys):
                result: DeliveryResult = "production" if running in production else "other"
                parents = [running.parent.id] if running.parent and not running.is_generated else []
                # The files of the checkout are no part of the record in the cluster.
                sources = read_sources(running.obj, root, root, flux, read_override=lambda _file, _root: [])
                for number, source in enumerate(sources, 1):
                    fact = describe_delivery(source, result, "running-cluster")
                    identity = running.id if number == 1 else f"{running.id} (source {number})"
                    yield identity, replace(fact, applied_by=parents, workloads=sorted(running.workloads))
