"""Keep a path through Argo CD or Flux accepted when a further delivery gives it its name.

All deliveries of one branch share their paths, which are named after the first of them (`analysis/path_items.py`).
"""

from collections.abc import Iterable

from auditor.model.facts.deliveries import Delivery
from auditor.model.facts.services import DELIVERY_TOOLS, Service
from auditor.model.ids import remove_label


def follow_deliveries(accepted: list[str], service: Service, deliveries: Iterable[Delivery]) -> list[str]:
    """Return the accepted items of a service with the current names of their paths. An item follows only while its own
    delivery exists and reads the same branch. Otherwise, the new name can be that of another path."""
    from auditor.analysis.path_items import list_pipelines, rename_pipeline

    branches: dict[str, set[tuple[str, str]]] = {}
    for delivery in deliveries:
        branches.setdefault(delivery.name, set()).add((delivery.source, delivery.revision))
    current = {remove_label(path.name.partition("/")[0]) for path in service.paths}
    names = {remove_label(path.name) for path in service.paths if path.name.endswith(DELIVERY_TOOLS)}
    for former in sorted((list_pipelines(accepted) - current) & branches.keys()):
        successors = [name for name in names if not branches[former].isdisjoint(branches.get(name, ()))]
        if len(successors) == 1:
            accepted = [rename_pipeline(item, former, successors[0]) for item in accepted]
    return accepted
