"""Determines how an account can get the permissions of others: by binding roles, impersonation, tokens and client
certificates."""

from collections.abc import Iterator
from functools import cached_property

from auditor.collectors.kubernetes.live.roles import Grant, Roles, Rule, principals
from auditor.collectors.kubernetes.resources import RBAC

_CERTIFICATES = "certificates.k8s.io"
_CLIENT_SIGNERS = frozenset({"kubernetes.io/kube-apiserver-client", "kubernetes.io/kube-apiserver-client-kubelet"})
"""Signers whose certificates the API server accepts from clients."""
_ALL_SIGNERS = "kubernetes.io/*"
MASTERS = "group:system:masters"
"""Members of this group have all permissions, without a role."""


def full_access(grant: Grant) -> str:
    """Return how a grant allows everything, "" if it does not."""
    where = f"namespace `{grant.namespace}`" if grant.namespace else "the cluster"
    if any(rule.everything for rule in grant.rules):
        return f"do everything in {where}"
    if grant.allows({"escalate", "bind"}, RBAC, "roles", "clusterroles", all_of=True):
        return f"grant itself all permissions in {where}"
    if not grant.namespace and grant.allows({"impersonate"}, "", "users", "groups", all_of=True):
        return "act as any user"
    return ""


def bindable_roles(grant: Grant, grants: list[Grant], roles: Roles) -> Iterator[Grant]:
    """Return what an account gets if it creates RoleBindings for the roles that `grant` allows it to bind by name.

    `grants`: all grants of the account. One of them must allow it to create RoleBindings. ClusterRoleBindings are not
    considered, because permission to change them is excessive itself.
    """
    names = {name for rule in grant.rules if rule.allows({"bind"}, RBAC, {"clusterroles"}) for name in rule.names}
    if not names:
        return
    places = {
        other.namespace or grant.namespace
        for other in grants
        if other.allows({"create", "update", "patch"}, RBAC, "rolebindings")
        and (not grant.namespace or other.namespace in {"", grant.namespace})
    }
    for namespace in [""] if "" in places else sorted(places):
        for name in sorted(names):
            role = f"ClusterRole {name}"
            if not any(other.role == role and other.namespace in {"", namespace} for other in grants):
                rules = tuple(map(_without_nodes, roles.rules("ClusterRole", "", name)))
                yield Grant(grant.binding, namespace, role, rules, grant.at)


def _without_nodes(rule: Rule) -> Rule:
    """Return a rule without the nodes, to which a RoleBinding gives no access."""
    return rule._replace(resources=rule.resources - {"nodes/proxy"})


def approves_users(grant: Grant, grants: list[Grant]) -> bool:
    """Return whether a grant allows approving client certificates, with which the owner acts as the user that they name.

    `grants`: all grants of the account. One of them must allow it to approve certificates of the signer.
    """
    return (
        not grant.namespace
        and grant.allows({"update", "patch"}, _CERTIFICATES, "certificatesigningrequests/approval")
        and any(
            not other.namespace
            and rule.allows({"approve"}, _CERTIFICATES, {"signers"})
            and (not rule.names or not rule.names.isdisjoint(_CLIENT_SIGNERS | {_ALL_SIGNERS}))
            for other in grants
            for rule in other.rules
        )
    )


class PowerfulIdentities:
    """Users, groups and ServiceAccounts with all permissions in the cluster."""

    def __init__(self, roles: Roles) -> None:
        self._roles = roles

    def in_namespace(self, namespace: str) -> str:
        """Return the first such ServiceAccount in a namespace and how it gets its permissions, "" if there is none."""
        return next((text for account, text in self._accounts.items() if account.startswith(f"{namespace}/")), "")

    def describe_impersonation(self, grant: Grant) -> list[str]:
        """Describe how a grant allows impersonating the powerful identities that it names."""
        acts = []
        for rule in grant.rules:
            if not rule.names:
                continue
            for kind in ("user", "group") if not grant.namespace else ():
                if rule.allows({"impersonate"}, "", {f"{kind}s"}):
                    powers = {name: self._power(f"{kind}:{name}") for name in sorted(rule.names)}
                    acts += [f"act as {kind} `{name}`, which {power}" for name, power in powers.items() if power]
            if rule.allows({"impersonate"}, "", {"serviceaccounts"}) or rule.allows(
                {"create"}, "", {"serviceaccounts/token"}
            ):
                for account, text in self._accounts.items():
                    namespace, _, name = account.partition("/")
                    if name in rule.names and grant.namespace in {"", namespace}:
                        acts.append(f"act as {text}")
        return list(dict.fromkeys(acts))

    @cached_property
    def _accounts(self) -> dict[str, str]:
        """Return NAMESPACE/NAME of each ServiceAccount with all permissions -> its name and the binding that grants
        them."""
        accounts = {}
        for account in sorted(self._roles.accounts):
            if power := self._power(principals(account)[0]):
                accounts[account] = f"ServiceAccount `{account.partition('/')[2]}`, which {power}"
        return accounts

    def _power(self, principal: str) -> str:
        """Return how a user or group gets all permissions, as a clause, "" if it does not."""
        if principal == MASTERS:
            return "can do everything in the cluster"
        for grant in self._roles.grants([principal]):
            if not grant.namespace and (everything := full_access(grant)):
                return f"{code(grant.binding)} allows to {everything}"
        return ""


def code(kind_and_name: str) -> str:
    """Return `KIND NAME` with the name as code."""
    kind, _, name = kind_and_name.partition(" ")
    return f"{kind} `{name}`"
