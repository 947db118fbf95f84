"""Decides which users and groups in bindings are people."""

import re

from auditor.collectors.kubernetes.live.roles import principals
from auditor.model.accounts import matches_account
from auditor.model.configuration import Scope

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
