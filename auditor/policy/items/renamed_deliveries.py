"""Keep a path through Argo CD or Flux accepted when another service comes or goes.

All deliveries of one branch share their paths, which are named after the first of them (`analysis/path_items.py`).
"""

import re
from collections.abc import Collection

from auditor.analysis.extents import is_listed
from auditor.model.facts.services import DELIVERY_TOOLS, Service
from auditor.model.ids import remove_label

_TARGET = re.compile(r"(^| to )pipeline ([^\s/:]+)")
_WORKFLOWS = (".yml", ".yaml")


def follow_deliveries(accepted: list[str], found: Collection[str], service: Service) -> list[str]:
    """Return the accepted items of a service. A name that no path has anymore passes to at most one delivery, and only
    if this has no further items."""
    deliveries = {remove_label(path.name) for path in service.paths if path.name.endswith(DELIVERY_TOOLS)}
    current = {remove_label(path.name.partition("/")[0]) for path in service.paths}
    names = _list_names(accepted)
    former = sorted(name for name in names - current if not name.endswith(_WORKFLOWS))
    for name in sorted((_list_names(found) & deliveries) - names):
        own = [item for item in found if name in _list_names([item])]
        for candidate in former:
            renamed = [_rename(item, candidate, name) for item in accepted]
            if all(is_listed(item, renamed) for item in own):
                accepted = renamed
                former.remove(candidate)
                break
    return accepted


def _list_names(items: Collection[str]) -> set[str]:
    return {match[2] for item in items for match in _TARGET.finditer(item)}


def _rename(item: str, former: str, name: str) -> str:
    return _TARGET.sub(lambda match: f"{match[1]}pipeline {name}" if match[2] == former else match[0], item)
