"""Find the cloud roles that can change the workloads of a production job without administering its account.

For example, a job deploys to the namespace `shop` of an EKS cluster, and Terraform gives another role the policy
`AmazonEKSEditPolicy` for this namespace. Each job that can assume the other role can then change production too.

A *grant* is one such permission. Its names can contain `${...}` for a part that the files do not contain.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.role_users import Role
from auditor.collect.resolve.services.clusters import MAYBE_CLUSTER, SOME_NAMESPACE, list_namespaces
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.model.configuration import Scope
from auditor.model.facts.federation import RoleInstallation, WorkloadGrant

_TOOLS = {"gcloud app": "appengine", "gcloud functions": "cloudfunctions", "gcloud run": "run", "gcloud": "run"}
"""Tool -> the platform of Google Cloud that it deploys to."""


_ANY_NAMESPACE = "*"
"""The key of the grants whose namespace is a pattern or unknown."""


class Match(NamedTuple):
    """A grant that may reach the workloads of a job."""

    role: Role
    installation: RoleInstallation
    """Where Terraform creates the role."""
    grant: WorkloadGrant
    is_same_cluster: bool | None
    """Whether the grant is for the cluster or project of the job. None if its name does not show this."""
    is_certain: bool
    """Whether the grant certainly includes the workloads, provided that the account is the same."""


class _Targets(NamedTuple):
    """Where a job deploys."""

    named_namespaces: set[str]
    """The namespaces that its commands name."""
    namespaces: set[str]
    """The named namespaces. If there are none, the patterns for production namespaces."""
    may_use_cluster: bool
    uses_cluster: bool
    named_clusters: set[str]
    """The clusters or projects that its commands name."""
    granted_clusters: set[str]
    """The clusters for which its own roles have grants."""
    platforms: set[str | None]
    """The platforms of Google Cloud, such as `run`. None stands for another platform."""


class WorkloadRoles:
    """The grants of all roles, indexed by namespace."""

    def __init__(self, roles: Sequence[Role], scope: Scope) -> None:
        self._scope = scope
        self._by_namespace: dict[str, list[tuple[Role, RoleInstallation, WorkloadGrant]]] = {}
        for role in roles:
            for installation in role.first.installations:
                for grant in installation.workloads:
                    for key in dict.fromkeys(map(_index_key, grant.namespaces)):
                        self._by_namespace.setdefault(key, []).append((role, installation, grant))

    def select(self, job: SelectedJob, own_roles: Sequence[RoleInstallation]) -> Iterator[Match]:
        """Yield the grants that may reach the workloads of a job. `own_roles`: the roles with which it deploys."""
        if not self._by_namespace:
            return
        targets = _find_targets(job, own_roles, self._scope)
        for key in self._list_keys(targets):
            for role, installation, grant in self._by_namespace.get(key, ()):
                if grant.platform:
                    is_same = _compare_project(grant, targets)
                    if is_same is not False and grant.platform in targets.platforms:
                        yield Match(role, installation, grant, is_same, is_certain=True)
                elif targets.may_use_cluster:
                    is_same = _compare_clusters(grant.cluster, targets.named_clusters | targets.granted_clusters)
                    has_namespace = key != _ANY_NAMESPACE or _matches_namespace(grant, targets)
                    if is_same is not False and (has_namespace or _may_name_production(grant)):
                        is_certain = has_namespace and _is_certain(grant, targets, is_same)
                        yield Match(role, installation, grant, is_same, is_certain)

    def _list_keys(self, targets: _Targets) -> list[str]:
        """Return the keys of the index that may contain grants for the namespaces of a job."""
        names = targets.named_namespaces or {
            key for key in self._by_namespace if key != _ANY_NAMESPACE and matches_any(targets.namespaces, key)
        }
        return [_ANY_NAMESPACE, *sorted(names)]


def _index_key(namespace: str) -> str:
    return _ANY_NAMESPACE if "*" in namespace or "$" in namespace else namespace


def _find_targets(job: SelectedJob, own_roles: Sequence[RoleInstallation], scope: Scope) -> _Targets:
    all_namespaces = set(list_namespaces((touch for touch in job.changes if not touch.platform), scope))
    named_namespaces = all_namespaces - {SOME_NAMESPACE, MAYBE_CLUSTER}
    possible_namespaces = set(scope.production.namespaces) if all_namespaces else set()
    # The name of a cluster is the last part of its ARN.
    named_clusters = {touch.cluster.rpartition("/")[2] for touch in job.changes if "$" not in touch.cluster}
    own_grants = (grant for installation in own_roles for grant in installation.workloads)
    return _Targets(
        named_namespaces=named_namespaces,
        namespaces=named_namespaces or possible_namespaces,
        may_use_cluster=bool(all_namespaces),
        uses_cluster=bool(named_namespaces) or SOME_NAMESPACE in all_namespaces,
        named_clusters=named_clusters - {""},
        granted_clusters={grant.cluster for grant in own_grants if "$" not in grant.cluster} - {""},
        platforms={_TOOLS.get(touch.tool) for touch in job.changes if touch.platform},
    )


def _matches_namespace(grant: WorkloadGrant, targets: _Targets) -> bool:
    return any(matches_any(grant.namespaces, name) for name in targets.namespaces)


def _may_name_production(grant: WorkloadGrant) -> bool:
    """Return whether a grant has a namespace with an unknown part, and the rest names no other environment."""
    return any("$" in name and not names_other_environment(name) for name in grant.namespaces)


def _is_certain(grant: WorkloadGrant, targets: _Targets, is_same_cluster: bool | None) -> bool:
    """Return whether a grant for a matching namespace certainly includes the workloads of a job."""
    is_for_all_clusters = not grant.cluster
    is_for_production = names_production(grant.cluster) and not targets.named_clusters
    includes_cluster = bool(is_same_cluster) or is_for_all_clusters or is_for_production
    # If the job names no namespace, only a grant for all namespaces is sure to include its own.
    includes_namespace = bool(targets.named_namespaces) or "*" in grant.namespaces
    return targets.uses_cluster and includes_cluster and includes_namespace


def _compare_project(grant: WorkloadGrant, targets: _Targets) -> bool | None:
    """Return whether a grant is for the Google Cloud project of a job, None if this is unknown."""
    return _compare_clusters(grant.account, targets.named_clusters) if targets.named_clusters else None


def _compare_clusters(name: str, clusters: set[str]) -> bool | None:
    """Return whether a permission names one of these clusters, None if this is unknown."""
    if name in clusters:
        return True
    is_literal = bool(name) and "$" not in name
    if names_other_environment(name) or (is_literal and clusters):
        return False
    return None
