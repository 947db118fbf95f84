"""Determine who can change the workloads of a service directly in a cluster."""

from functools import cache

from msgspec.structs import replace

from auditor.analysis.people.permissions import DirectAccess, Fix, Group
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.services.accounts import CLUSTER, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.clusters import MAYBE_CLUSTER, SOME_NAMESPACE
from auditor.model.facts.accounts import ClusterUser
from auditor.model.place import At

CONTROL = "credentials.no_direct_access"


class Clusters:
    """The people with access to the production clusters. A running cluster replaces its manifests."""

    def __init__(self, audit: Audit, accounts: Accounts) -> None:
        self._accounts = accounts
        running = set(audit.live["cluster_access"])
        in_files = {name: user for name, user in audit.facts["cluster_user"].items() if _cluster(name) not in running}
        self._users: dict[str, ClusterUser] = {**in_files, **audit.live["cluster_user"]}
        self._unread = tuple(
            gap for gap in audit.all_gaps("cluster_user") if gap.origin != "file" or gap.path not in running
        )
        self._production = {namespace for user in self._users.values() for namespace in user.namespaces}
        names = (identity.rpartition("/")[2] for found in (audit.facts, audit.live) for identity in found["namespace"])
        self._production |= {name for name in names if matches_any(audit.scope.production.namespaces, name)}
        self.is_evaluated = bool(running) or any(gap.origin != "file" for gap in self._unread)
        self._known = cache(self._find_known)

    def list_access(self, namespaces: set[str], at: At) -> list[DirectAccess]:
        """Return who can change workloads in one of the namespaces. `at`: the location of the service."""
        named = namespaces - {SOME_NAMESPACE, MAYBE_CLUSTER}
        known = self._known(frozenset(named or namespaces))
        if not self._unread:
            return known
        group = self._accounts.unknown("a person with access", CLUSTER, self._unread, at)
        return [*known, _build_access(self._unread[0].path.partition("/")[0], group)]

    def _find_known(self, namespaces: frozenset[str]) -> list[DirectAccess]:
        by_binding: dict[tuple[str, At, bool], list[Group]] = {}
        for identity, user in self._users.items():
            is_everywhere = SOME_NAMESPACE in namespaces and self._production.issubset(user.namespaces)
            is_proven = is_everywhere or not namespaces.isdisjoint(user.namespaces)
            if not is_proven and namespaces.isdisjoint({SOME_NAMESPACE, MAYBE_CLUSTER}):
                continue
            name = user.account.removeprefix("group:")
            at = user.grants[0].at if user.grants else user.at
            is_group = name != user.account
            description = f"a member of the group `{name}`" if is_group else f"`{name}`"
            group = self._accounts.group(description, CLUSTER, [f"?{name}" if is_group else name], at)
            if not is_proven and (is_group or self._accounts.list_people(group)):
                reason = (
                    f"It is unknown whether the service runs in `{user.namespaces[0]}`, which {description} can change."
                )
                unread = doubt(
                    reason,
                    "Set the namespace in the command that deploys the service.",
                    at,
                    topic=ask("cluster", _cluster(identity), "namespace", known=" ".join(sorted(user.namespaces))),
                )
                group = replace(group, accounts=frozenset(), unread=unread)
            by_binding.setdefault((_cluster(identity), at, is_proven), []).append(group)
        return [_build_access(cluster, self._accounts.union(groups)) for (cluster, _, _), groups in by_binding.items()]


def _cluster(identity: str) -> str:
    return identity.partition("/people/")[0]


def _build_access(cluster: str, group: Group) -> DirectAccess:
    text = f"Delete each binding that allows {group.name} to change production directly."
    fix = Fix(control=CONTROL, text=text, at=group.at)
    return DirectAccess(type="cluster", name=cluster, group=group, fix=fix)
