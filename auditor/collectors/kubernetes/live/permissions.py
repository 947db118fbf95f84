"""Evaluates the permissions of an account: whether it can deploy to production, and what it can do besides."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.engines import is_any_controller
from auditor.collectors.kubernetes.kyverno.kinds import GROUP as KYVERNO_GROUP
from auditor.collectors.kubernetes.live.escalation import (
    PowerfulIdentities,
    approves_users,
    bindable_roles,
    code,
    full_access,
)
from auditor.collectors.kubernetes.live.roles import (
    CHANGE,
    READ,
    Grant,
    Roles,
)
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS
from auditor.collectors.kubernetes.resources import RBAC, SETTINGS
from auditor.collectors.kubernetes.workloads import TEMPLATES
from auditor.model.record import Remark
from auditor.words import join_words

ADMISSION: dict[str, tuple[str, ...]] = {
    **dict.fromkeys((kind.group for kind in POLICY_KINDS), ("*",)),
    # Kyverno's first group also contains resources that do not decide what is admitted, such as update requests.
    KYVERNO_GROUP: tuple(kind.plural for kind in POLICY_KINDS if kind.group == KYVERNO_GROUP),
    "constraints.gatekeeper.sh": ("*",),
    "templates.gatekeeper.sh": ("*",),
    "policies.kubewarden.io": ("*",),
}
"""API group -> resources that affect admission."""
EXCEPTIONS = frozenset(kind.plural for kind in POLICY_KINDS if kind.role == "exception")
"""Resources that exempt objects from policies."""
_ENGINES = frozenset({"kyverno", "cosign-system", "connaisseur"})
"""Default namespaces of admission controllers."""
_KUBELET_VERBS = frozenset({"get", "create"})
"""Verbs with which the API of a node runs commands."""
_SYSTEM = "kube-system"


def all_rights(manifests: Manifests) -> bool:
    """Return whether all roles and bindings could be read."""
    return not any("deployer" in (manifest_gap.hides or ()) for manifest_gap in manifests.unread)


class PermissionCheck:
    """Evaluates permissions.

    `whole`: whether all roles and bindings could be read. `controlled`: whether the cluster has an admission
    controller. `engines`: their namespaces. `placed`: whether all of these are known. `get_runs_commands`: whether `get`
    on `pods/exec` is sufficient to run commands, as before Kubernetes 1.35.
    """

    def __init__(
        self, production: list[str], manifests: Manifests, roles: Roles, *, get_runs_commands: bool = False
    ) -> None:
        self.production, self.whole = production, all_rights(manifests)
        controller_namespaces = {obj.namespace for obj in manifests.objects if is_any_controller(obj)}
        self.controlled, self.engines = bool(controller_namespaces), _ENGINES | controller_namespaces
        self._roles, self._identities = roles, PowerfulIdentities(roles)
        self._exec_verbs = {"create", "get"} if get_runs_commands else {"create"}
        self.placed = not any(manifest_gap.workloads and manifest_gap.policies for manifest_gap in manifests.unread)

    def is_production(self, namespace: str) -> bool:
        return matches_any(self.production, namespace)

    def deploys(self, grant: Grant) -> bool:
        """Return whether a grant allows changes to production workloads."""
        return (not grant.namespace or self.is_production(grant.namespace)) and can_change_workloads(grant)

    def too_wide(self, grants: list[Grant]) -> list[Remark] | None:
        """Return a message for each binding that allows more than deployments to production."""
        # Bindings cannot exist before their namespace.
        needed = any(
            not grant.namespace and grant.allows({"create"}, "", "namespaces", all_of=True) for grant in grants
        )
        everywhere = needed or not self.whole or self.is_production(_SYSTEM)
        mighty = any(not grant.namespace and full_access(grant) for grant in grants)
        remarks = []
        for grant in grants:
            excess = list(self._excess(grant, everywhere=everywhere, mighty=mighty))
            if not mighty:
                excess += [] if full_access(grant) else self._identities.describe_impersonation(grant)
                excess += self._excess_by_binding(grant, grants, everywhere=everywhere)
                excess += ["approve client certificates for other users"] if approves_users(grant, grants) else []
            if excess:
                message = f"{code(grant.binding)} ({code(grant.role)}) allows the account to {join_words(excess)}"
                remarks.append(Remark(message=message, at=grant.at))
        return remarks or ([] if self.whole and self.placed else None)

    def _excess(self, grant: Grant, *, everywhere: bool, mighty: bool) -> Iterator[str]:
        """Return the unnecessary permissions of one binding.

        `everywhere`: whether access to all workloads is necessary. `mighty`: whether the account has all permissions in
        the cluster.
        """
        if grant.namespace:
            return self._excess_in_namespace(grant, mighty=mighty)
        return self._excess_in_cluster(grant, everywhere=everywhere)

    def _excess_in_namespace(self, grant: Grant, *, mighty: bool) -> Iterator[str]:
        where = grant.namespace
        if self.is_production(where):
            if everything := full_access(grant):
                yield everything
                return
            if self._can_change_labels(grant):
                yield f"change the labels of namespace `{where}`"
        acts = can_change_workloads(grant) or _can_impersonate(grant, all_of=True) or self._can_run_commands(grant)
        if where in self.engines and (acts or _can_impersonate(grant) or _can_change_settings(grant)):
            yield f"change the admission controller in namespace `{where}`"
        elif acts and not mighty and (account := self._identities.in_namespace(where)):
            yield f"run as {account}"
        if any(not EXCEPTIONS.isdisjoint(rule.resources) and not rule.verbs <= READ for rule in grant.rules):
            yield f"create policy exceptions in namespace `{where}`"

    def _excess_in_cluster(self, grant: Grant, *, everywhere: bool) -> Iterator[str]:
        if everything := full_access(grant):
            yield everything
            return
        yield from self._excess_in_every_namespace(grant, everywhere=everywhere)
        if grant.allows({"create"}, "", "persistentvolumes"):
            yield "access the files of every node through PersistentVolumes"
        for group, resources in ADMISSION.items():
            if grant.allows(CHANGE, group, *resources):
                yield f"change admission control ({group})"
                break
        if self._can_change_labels(grant):
            yield "change the labels of namespaces"
        if grant.allows(CHANGE, RBAC, "clusterroles", "clusterrolebindings"):
            yield "change ClusterRoles and ClusterRoleBindings"

    def _excess_in_every_namespace(self, grant: Grant, *, everywhere: bool) -> Iterator[str]:
        """Return the unnecessary permissions for resources that belong to a namespace, and for the Pods of nodes."""
        if not everywhere and can_change_workloads(grant, all_of=True):
            yield "change workloads in every namespace"
        elif not everywhere and self._can_run_commands(grant, all_of=True):
            yield "run commands in every Pod"
        elif not everywhere and grant.allows(_KUBELET_VERBS, "", "nodes/proxy"):
            yield "run commands in every Pod of a node"
        elif not everywhere and self.controlled and _can_change_settings(grant):
            yield "change the settings of the admission controller"
        if grant.allows(READ, "", "secrets", all_of=True):
            yield "read every Secret"
        if _can_impersonate(grant, all_of=True):
            yield "act as every ServiceAccount"

    def _excess_by_binding(self, grant: Grant, grants: list[Grant], *, everywhere: bool) -> Iterator[str]:
        """Return the unnecessary permissions that an account gets if it binds itself to the roles that a grant
        names."""
        for bindable in bindable_roles(grant, grants, self._roles):
            if bindable.namespace:
                excess = list(self._excess_in_namespace(bindable, mighty=False))
            elif full_access(bindable):
                excess = ["do everything in every namespace"]
            else:
                excess = list(self._excess_in_every_namespace(bindable, everywhere=everywhere))
            if excess:
                yield f"bind itself to {code(bindable.role)}, and then to {join_words(excess)}"

    def _can_run_commands(self, grant: Grant, *, all_of: bool = False) -> bool:
        """Return whether a grant allows running commands in existing Pods."""
        return (
            grant.allows(self._exec_verbs, "", "pods/exec", all_of=all_of)
            or grant.allows({"update", "patch"}, "", "pods/ephemeralcontainers", all_of=all_of)
            or (all_of and not grant.namespace and grant.allows(_KUBELET_VERBS, "", "nodes/proxy", all_of=True))
        )

    def _can_change_labels(self, grant: Grant) -> bool:
        """Return whether a grant allows changes to the labels of a production namespace."""
        return any(
            rule.allows({"update", "patch"}, "", {"namespaces"})
            and (not rule.names or any(map(self.is_production, rule.names)))
            for rule in grant.rules
        )


def can_change_workloads(grant: Grant, *, all_of: bool = False) -> bool:
    """Return whether a grant allows creating or changing a workload."""
    verbs = {"create", "update", "patch"}
    return any(grant.allows(verbs, group, f"{kind.lower()}s", all_of=all_of) for group, kind in TEMPLATES)


def _can_impersonate(grant: Grant, *, all_of: bool = False) -> bool:
    """Return whether a grant allows impersonating a ServiceAccount or creating a token for it."""
    return grant.allows({"impersonate"}, "", "serviceaccounts", all_of=all_of) or grant.allows(
        {"create"}, "", "serviceaccounts/token", all_of=all_of
    )


def _can_change_settings(grant: Grant) -> bool:
    """Return whether a grant allows changes to a ConfigMap of an admission controller."""
    return any(
        rule.allows(CHANGE, "", {"configmaps"}) and (not rule.names or not rule.names.isdisjoint(SETTINGS))
        for rule in grant.rules
    )
