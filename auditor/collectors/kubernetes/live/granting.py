"""Roles with exactly the permissions that an audit requires, as YAML."""

import json

from auditor.collectors.kubernetes.resources import RESOURCES

_LISTING = """\
# Read-only access for `auditor`: it can list the resources that it evaluates, but no Secrets.
# Apply this file as a cluster administrator:  auditor init --kubernetes | kubectl apply -f -
"""
_SECRETS = """\
---
# Permission to list Secrets, for `secrets: true` under sources.kubernetes. An account with this permission can read the
# values of all Secrets in the cluster. `auditor` requests only their names, types and times. To limit the permission
# to production, replace this ClusterRoleBinding with a RoleBinding in each production namespace.
"""
_PROBING = """\
# Permission for `auditor audit --probe` to create Pods in these namespaces of cluster CLUSTER.
# `auditor` sends only dry-run requests, which store nothing, but the account can also create real Pods. It is therefore
# separate from the read-only account.  Set sources.kubernetes.probe.context to a context that uses it.
# Apply this file as a cluster administrator:  auditor init --kubernetes --probe | kubectl apply -f -
"""
_ACCOUNT = """\
apiVersion: v1
kind: Namespace
metadata:
  name: auditor
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: NAME
  namespace: auditor
---
"""
_ROLE = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: NAME
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: NAME}
subjects:
  - {kind: ServiceAccount, name: auditor, namespace: auditor}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: NAME
rules:
"""
_PROBE_ROLE = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: auditor-probe
  namespace: NAMESPACE
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: auditor-probe
  namespace: NAMESPACE
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: auditor-probe}
subjects:
  - {kind: ServiceAccount, name: auditor-probe, namespace: auditor}
"""


def role(*, secrets: bool = False) -> str:
    """Return YAML for an account that can list the resources of an audit. `secrets`: whether it can also list
    Secrets."""
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for resource in RESOURCES:
        groups.setdefault((resource.group, resource.names), []).append(resource.plural)
    rules = "".join(_rule(group, plurals, names) for (group, names), plurals in groups.items())
    secrets_role = _SECRETS + _ROLE.replace("NAME", "auditor-secrets") + _rule("", ["secrets"]) if secrets else ""
    return _LISTING + (_ACCOUNT + _ROLE).replace("NAME", "auditor") + rules + secrets_role


def _rule(group: str, plurals: list[str], names: tuple[str, ...] = ()) -> str:
    only = f"    resourceNames: [{', '.join(names)}]\n" if names else ""
    return f'  - apiGroups: ["{group}"]\n    resources: [{", ".join(plurals)}]\n{only}    verbs: [list]\n'


def probe_role(cluster: str, namespaces: list[str]) -> str:
    """Return YAML for an account that can create Pods in these namespaces."""
    roles = [_PROBE_ROLE.replace("NAMESPACE", json.dumps(name)) for name in dict.fromkeys(namespaces)]
    account = _PROBING.replace("CLUSTER", " ".join(cluster.split())) + _ACCOUNT.replace("NAME", "auditor-probe")
    return account + "---\n".join(roles)
