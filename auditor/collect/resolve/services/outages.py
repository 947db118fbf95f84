"""Withdraw the number of people of each service whose evidence is incomplete because of a transient gap.

The count assumes that a list is harmless if the token may never read it. A list that the next run can read is different,
because it can contain a path that the previous run has reported.
"""

from collections.abc import Iterator

from auditor.analysis.people.permissions import Unread
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.settings import UNREAD_LISTS
from auditor.model.evidence import ORGANIZATION_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import container_finder, local_name
from auditor.model.record import ORGANIZATION, group_by

_REGISTRY = "image"
"""The beginning of the fact types that the count does not read."""
_CLUSTERS = "#clusters"
_MOST = 3
"""Gaps that are kept for one service. They all belong to a few questions."""


class ServiceOutages:
    """The transient gaps of an audit, by the repository, clusters or organization that they are about."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        gaps = [gap for gap in audit.transient if not gap.kind.startswith(_REGISTRY)]
        # An unread repository has a gap for all teams of its owner. A service whose own team is missing is unknown anyway.
        whole = {gap.reason for gap in gaps if gap.kind == "hosted_repository"}
        gaps = [gap for gap in gaps if not (gap.kind == "team" and gap.reason in whole)]
        self._clusters = {
            *audit.facts["cluster"],
            *audit.live["cluster"],
            *(g.path for g in gaps if g.kind == "cluster"),
        }
        self._find_container = container_finder(dict.fromkeys([*audit.names, *self._clusters], ""))
        self._gaps = group_by(gaps, self._locate)

    def _locate(self, gap: Gap) -> str:
        container = self._find_container(gap.path)
        if container in self._clusters:
            return _CLUSTERS
        is_shared = gap.kind.partition(".")[0] in ORGANIZATION_KINDS or "*" in gap.path
        return container.lower() or (ORGANIZATION if is_shared else gap.path.lower())

    def find(self, paths: ServicePaths) -> Unread:
        """Return the gaps that can hide a path of a service."""
        places = dict.fromkeys(self._list_places(paths)) if self._gaps else ()
        by_reason = {gap.reason: gap for place in places for gap in self._gaps.get(place.lower(), ())[:_MOST]}
        return tuple(by_reason.values())[:_MOST]

    def _list_places(self, paths: ServicePaths) -> Iterator[str]:
        yield from (paths.repository, self._audit.hosted_name(paths.repository), ORGANIZATION)
        branches = (branch for job in paths.jobs for branch in (job.source, job.definition, job.protected))
        yield from (branch.setting.repository for branch in branches if branch and branch.setting)
        yield from [_CLUSTERS] if paths.namespaces else ()


def remove_unread_lists(paths: ServicePaths) -> None:
    """Remove the assumptions that an unread list is harmless."""
    paths.assumptions = [each for each in paths.assumptions if local_name(each.topic.id) not in UNREAD_LISTS]
    paths.not_evaluated = paths.not_evaluated.difference(UNREAD_LISTS.values())
