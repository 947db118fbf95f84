"""Builds the facts `cluster_access` and `cluster_user`, and `deployer` for the administrators in manifests."""

import re
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests
from auditor.analysis.scope.declared import matches_any
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.namespaces import production_views
from auditor.collectors.kubernetes.live.deployers import EXEC_REQUIRES_CREATE, build_deployer, namespaces
from auditor.collectors.kubernetes.live.escalation import code
from auditor.collectors.kubernetes.live.roles import Grant, Roles, principals, service_account
from auditor.collectors.kubernetes.people.manifest_roles import ANYONE, ManifestRoles, UncertainGrant
from auditor.collectors.kubernetes.people.paths import AccessPaths, EditedObject, Path
from auditor.model.accounts import matches_account
from auditor.model.configuration import Scope
from auditor.model.facts.accounts import ClusterAccess, ClusterUser
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.record import Remark

_KIND = "cluster_user"
_UNKNOWN_RELEASE = (
    "allows `get` on `pods/exec`, which runs commands in Pods before Kubernetes 1.35. The version of the cluster is "
    "unknown"
)
_LIST_RESOURCES = "List the resources of the role without `pods/exec` and `*`."
_EVERYONE = frozenset(
    {
        "group:system:authenticated",
        "group:system:authenticated:oauth",
        "group:system:unauthenticated",
        "user:system:anonymous",
    }
)
"""Names of Kubernetes and OpenShift that include people, although they start with `system:`."""
_PROVIDERS = {
    "Kubernetes": r"(?:user|group):system:.*|user:(?:kube-apiserver|kube-proxy|kubernetes|cluster-autoscaler)",
    "kubeadm": r"group:kubeadm:.*|user:(?:kubernetes-admin|kube-apiserver-kubelet-client)",
    "EKS": r"(?:user|group):eks:.*",
    "GKE": r"user:(?:kubelet(?:-nodepool)?(?:-bootstrap)?|[^@]+@[^@]+\.gserviceaccount\.com|serviceAccount:.+)",
    "AKS": r"user:(?:aks-support|aksService|aksProblemDetector|acsService|hcpService|clusterAdmin|clusterUser"
    r"|masterclient|nodeclient)",
    "k3s and RKE2": r"user:(?:k3s|rke2)-(?:cloud-controller-manager|controller)",
    "OpenShift": r"user:(?:kube:admin|kubeadmin)",
    "Flux": r"user:gotk:[^:]+:reconciler",
}
"""Product -> its components, and the administrator accounts that exist in each of its clusters."""
_BUILT_IN = re.compile("|".join(_PROVIDERS.values()))


def people_in_cluster(
    cluster: str, scope: Scope, live: Manifests, deliveries: Sequence[EditedObject] = (), *, is_hub: bool = False
) -> Iterator[Yielded]:
    """Yield the facts of a running cluster. Lists that could not be read are already reported as gaps. `is_hub`: whether
    only its `deliveries` belong to production."""
    roles = Roles(live.rights)
    if roles.empty:
        if not any(_KIND in (manifest_gap.hides or ()) for manifest_gap in live.unread):
            reason = "The cluster has no RBAC roles, so another authorizer controls permissions."
            yield Gap(_KIND, cluster, reason, "kubernetes.no-roles")
        return
    patterns = [] if is_hub else scope.production.namespaces
    production = frozenset(name for name in namespaces(live) if matches_any(patterns, name))
    production = production.union(*(each.namespaces for each in deliveries))
    if not production and any(manifest_gap.unlisted_resource == ("", "Namespace") for manifest_gap in live.unread):
        production = frozenset(patterns)
    if production:
        lists = [page for page in live.rights if page.value["kind"] == "ClusterRoleBindingList"] or live.rights
        yield cluster, ClusterAccess(at=At(source=lists[0].source, line=1), running=True)
        find_paths = partial(AccessPaths, roles, production, patterns, deliveries)
        yield from _user_facts(cluster, scope, roles, find_paths, live.kubernetes_release, [])


def people_in_manifests(cluster: str, scope: Scope, manifests: Manifests) -> Iterator[Yielded]:
    """Yield the facts of manifests. If no binding names a person, they do not show who has access, and there are none."""
    unread = [manifest_gap for manifest_gap in manifests.unread if manifest_gap.hides is None]
    read, people = ManifestRoles(manifests), PeopleFilter(scope)
    uncertain = [entry for entry in read.uncertain if people.is_person(entry.principal)]
    bound = (read.roles.location(name) for name in read.roles.subjects if people.is_person(name))
    at = next(bound, next((entry.grant.at for entry in uncertain if entry.principal != ANYONE), None))
    if at is None:
        return
    production = frozenset(view.name for view in production_views(scope.production.namespaces, manifests))
    yield cluster, ClusterAccess(at=at, running=False)
    yield from (manifest_gap.gap(_KIND, cluster) for manifest_gap in unread if not manifest_gap.whole_file)
    find_paths = partial(AccessPaths, read.roles, production, scope.production.namespaces)
    yield from _user_facts(cluster, scope, read.roles, find_paths, None, uncertain)


def _user_facts(
    cluster: str,
    scope: Scope,
    roles: Roles,
    find_paths: Callable[..., AccessPaths],
    release: tuple[int, int] | None,
    uncertain: list[UncertainGrant],
) -> Iterator[Yielded]:
    """Yield the people with access, and a gap for each binding that may give access to others."""
    accounts = sorted(filter(PeopleFilter(scope).is_person, roles.subjects))
    if not accounts and not uncertain:
        return
    certain = find_paths(get_runs_commands=release is not None and release < EXEC_REQUIRES_CREATE)
    possible = find_paths(get_runs_commands=True) if release is None else certain
    with_access, manifest_gaps = set(), []
    for principal in accounts:
        if paths := certain.of_account(principal):
            with_access.add(principal)
            yield _build_fact(cluster, principal, paths)
        elif paths := possible.of_account(principal):
            grant = paths[0][0]
            reason = f"{code(grant.binding)} {_UNKNOWN_RELEASE}"
            at, cause = grant.at, "kubernetes.unknown-version"
            manifest_gaps.append(
                ManifestGap(reason, at.source, at.line, _LIST_RESOURCES, code=cause, values=(grant.binding,))
            )
    for principal, grant, manifest_gap in uncertain:
        if principal not in with_access and possible.of_grant(grant, [grant, *roles.grants([principal])]):
            manifest_gaps.append(manifest_gap)
    yield from (manifest_gap.gap(_KIND, cluster) for manifest_gap in dict.fromkeys(manifest_gaps))


def _build_fact(cluster: str, principal: str, paths: list[tuple[Grant, Path]]) -> tuple[str, ClusterUser]:
    kind, _, name = principal.partition(":")
    grants = [
        Remark(message=f"{code(grant.binding)} ({code(grant.role)}) allows the {kind} to {path.action}.", at=grant.at)
        for grant, path in paths
    ]
    return f"{cluster}/people/{kind.capitalize()}/{name}", ClusterUser(
        at=grants[0].at,
        account=account_name(principal),
        namespaces=sorted({namespace for _, path in paths for namespace in path.namespaces}),
        grants=list(dict.fromkeys(grants)),
    )


class PeopleFilter:
    """Tells people from programs. Names have the form `user:NAME` or `group:NAME`, as in `Roles`."""

    def __init__(self, scope: Scope) -> None:
        self._held = {principals(account)[0].lower() for accounts in scope.people.values() for account in accounts}
        self._deployers = {principals(account)[0] for account in scope.deployers}
        self._machines = scope.machine_accounts

    def is_person(self, principal: str) -> bool:
        """Return whether people can use an account. This includes a machine account that `scope.people` lists."""
        if principal in _EVERYONE or principal.lower() in self._held:
            return True
        return not (
            _BUILT_IN.fullmatch(principal)
            or principal in self._deployers
            or matches_account(self._machines, account_name(principal))
        )


def account_name(principal: str) -> str:
    """Return the name of a user, or `group:NAME`."""
    return principal.removeprefix("user:")


def find_administering_deployers(cluster: str, scope: Scope, manifests: Manifests) -> Iterator[Yielded]:
    """Yield each account with a ClusterRoleBinding to `cluster-admin`. Other accounts have no fact, because manifests
    cannot show that an account lacks a permission."""
    if not scope.deployers:
        return
    roles = ManifestRoles(manifests).roles
    for account in scope.deployers:
        too_wide = [
            Remark(message=f"{code(grant.binding)} gives it the role `cluster-admin`", at=grant.at)
            for grant in roles.grants(principals(account))
            if grant.role == "ClusterRole cluster-admin" and not grant.namespace
        ]
        if too_wide:
            yield from build_deployer(cluster, service_account(account) or account, too_wide[0].at, too_wide, "")
