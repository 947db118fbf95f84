"""Keep a path through Argo CD or Flux accepted when another service comes or goes.

All deliveries of one branch share their paths, which are named after the first of them (`analysis/path_items.py`).
"""

from collections.abc import Collection

from auditor.analysis.extents import is_listed
from auditor.model.facts.services import DELIVERY_TOOLS, Service
from auditor.model.ids import remove_label

_WORKFLOWS = (".yml", ".yaml")


def follow_deliveries(accepted: list[str], found: Collection[str], service: Service) -> list[str]:
    """Return the accepted items of a service. A name that no path has anymore passes to at most one delivery, and only
    if this has no further items."""
    from auditor.analysis.path_items import list_pipelines, rename_pipeline

    deliveries = {remove_label(path.name) for path in service.paths if path.name.endswith(DELIVERY_TOOLS)}
    current = {remove_label(path.name.partition("/")[0]) for path in service.paths}
    names = list_pipelines(accepted)
    former = sorted(name for name in names - current if not name.endswith(_WORKFLOWS))
    for name in sorted((list_pipelines(found) & deliveries) - names):
        own = [item for item in found if name in list_pipelines([item])]
        for candidate in former:
            renamed = [rename_pipeline(item, candidate, name) for item in accepted]
            if all(is_listed(item, renamed) for item in own):
                accepted = renamed
                former.remove(candidate)
                break
    return accepted
