"""Find the cloud roles that can change the workloads of a production job without administering its account."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.role_users import Role
from auditor.collect.resolve.services.clusters import MAYBE_CLUSTER, SOME_NAMESPACE, list_namespaces
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.model.configuration import Scope
from auditor.model.facts.federation import RoleInstallation, WorkloadGrant

_TOOLS = {"gcloud app": "appengine", "gcloud functions": "cloudfunctions", "gcloud run": "run", "gcloud": "run"}
"""Tool -> the platform of Google Cloud that it deploys to."""


class WorkloadRoles:
    """The permissions of all roles for workloads."""

    def __init__(self, roles: Sequence[Role], scope: Scope) -> None:
        self._scope = scope
        self._by_namespace: dict[str, list[tuple[Role, RoleInstallation, WorkloadGrant]]] = {}
        """Namespace, or "*" for patterns and unknown names -> the permissions for it."""
        for role in roles:
            for item, grant in ((each, grant) for each in role.first.installations for grant in each.workloads):
                for key in dict.fromkeys("*" if "*" in name or "$" in name else name for name in grant.namespaces):
                    self._by_namespace.setdefault(key, []).append((role, item, grant))

    def select(
        self, user: SelectedJob, own: Sequence[RoleInstallation]
    ) -> Iterator[tuple[Role, RoleInstallation, WorkloadGrant, bool | None, bool]]:
        """Yield the permissions that may reach the workloads of a job whose roles are `own`. With each: whether it is
        for the cluster or project of the job (None if its name does not show this), and whether it includes the workloads."""
        if not self._by_namespace:
            return
        targets = set(list_namespaces((touch for touch in user.changes if not touch.platform), self._scope))
        platforms = {_TOOLS.get(touch.tool) for touch in user.changes if touch.platform}
        named = targets - {SOME_NAMESPACE, MAYBE_CLUSTER}
        namespaces = named or set(self._scope.production.namespaces if targets else ())
        clusters = {touch.cluster.rpartition("/")[2] for touch in user.changes if "$" not in touch.cluster} - {""}
        granted = {grant.cluster for item in own for grant in item.workloads if "$" not in grant.cluster} - {""}
        keys = named or [key for key in self._by_namespace if key != "*" and matches_any(namespaces, key)]
        for key in ("*", *sorted(keys)):
            for role, item, grant in self._by_namespace.get(key, ()):
                if grant.platform:
                    is_project = _compare_clusters(grant.account, clusters) if clusters else None
                    if grant.platform in platforms and is_project is not False:
                        yield role, item, grant, is_project, True
                    continue
                is_same = _compare_clusters(grant.cluster, clusters | granted)
                has_namespace = key != "*" or any(matches_any(grant.namespaces, name) for name in namespaces)
                may_have = any("$" in name and not names_other_environment(name) for name in grant.namespaces)
                is_cluster = bool(named) or SOME_NAMESPACE in targets
                if is_same is not False and (has_namespace or may_have) and targets:
                    is_known = is_same or not grant.cluster or (names_production(grant.cluster) and not clusters)
                    is_whole = bool(named) or "*" in grant.namespaces
                    yield role, item, grant, is_same, bool(is_known) and has_namespace and is_cluster and is_whole


def _compare_clusters(name: str, clusters: set[str]) -> bool | None:
    """Return whether a permission names one of these clusters, None if this is unknown."""
    if name in clusters:
        return True
    return False if names_other_environment(name) or (name and "$" not in name and clusters) else None
