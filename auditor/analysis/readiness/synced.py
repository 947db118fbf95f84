"""Find the repositories from which Argo CD or Flux deploys a chart, and the sources of deliveries that were not read."""

from collections import defaultdict

from auditor.analysis.readiness.inventory import Inventory
from auditor.model.evidence import Evidence
from auditor.model.facts.deliveries import Delivery
from auditor.model.ids import resource_id
from auditor.model.record import group_by


class Synced:
    """The production deliveries, by the repository that contains their objects."""

    def __init__(self, evidence: Evidence, inventory: Inventory) -> None:
        charts = group_by(evidence.chart, lambda identity: evidence.chart[identity].name) if evidence.delivery else {}
        self.declaring: dict[str, set[str]] = defaultdict(set)
        """Chart -> the repositories with a delivery of it."""
        self.unread: dict[str, list[Delivery]] = defaultdict(list)
        """Repository -> its deliveries from sources of the same owner, or of charts, that were not read."""
        read = set(map(resource_id, evidence.chart))
        for delivery in (each for each in evidence.delivery.values() if each.result == "production"):
            home, other = inventory.locate(delivery.at), delivery.other_source
            published = charts.get(delivery.path, []) if other and other.is_registry else []
            for chart in (delivery.chart, *published) if home else ():
                self.declaring[resource_id(chart)].update([home] if chart else ())
            if (other and not published) or (delivery.chart and resource_id(delivery.chart) not in read):
                self.unread[home].append(delivery)
