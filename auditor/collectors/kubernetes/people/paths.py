"""Determines how a binding allows changes to production workloads: directly, or through another account."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.live.escalation import MASTERS, approves_users, bindable_roles, code, full_access
from auditor.collectors.kubernetes.live.permissions import can_change_workloads
from auditor.collectors.kubernetes.live.roles import READ, Grant, Roles, service_account
from auditor.collectors.kubernetes.resources import RBAC, RESOURCES
from auditor.model.record import group_by

_AUTHENTICATED = "group:system:authenticated"
_SERVICE_ACCOUNTS = "group:system:serviceaccounts"
_CONTROLLERS = "kube-system"
_POD_CREATOR = f"user:system:serviceaccount:{_CONTROLLERS}:replicaset-controller"
"""A ServiceAccount that can create Pods in every namespace of every cluster."""
_WRITE = frozenset({"create", "update", "patch"})
_PLURALS = {(each.group, each.kind): each.plural for each in RESOURCES}


class Path(NamedTuple):
    """What a binding allows, and the production namespaces that this affects."""

    action: str
    """A clause such as "change workloads"."""
    namespaces: frozenset[str]


class EditedObject(NamedTuple):
    """An object of Argo CD or Flux, and the production namespaces that a change of it affects."""

    obj: Object
    namespaces: frozenset[str]


class AccessPaths:
    """The paths of all accounts of a cluster.

    `namespaces`: the production namespaces; `patterns`: their declaration. `get_runs_commands`: whether `get` on
    `pods/exec` is sufficient to run commands. `deliveries`: the objects that production depends on.
    """

    def __init__(
        self,
        roles: Roles,
        namespaces: frozenset[str],
        patterns: list[str],
        deliveries: Iterable[EditedObject] = (),
        *,
        get_runs_commands: bool,
    ) -> None:
        self._deliveries = group_by(deliveries, lambda each: (each.obj.group, each.obj.kind, each.obj.namespace))
        self._roles, self._all, self._patterns = roles, namespaces, patterns
        self._exec_verbs = {"create", "get"} if get_runs_commands else {"create"}
        self._reach = dict.fromkeys((MASTERS, _POD_CREATOR), namespaces)
        """Account -> the production namespaces that it can change."""
        while self._extend_reach():
            pass

    def _extend_reach(self) -> bool:
        """Add the accounts that can act as the known ones, and return whether there were any."""
        before = dict(self._reach)
        for principal in self._roles.subjects:
            known = self._reach.get(principal, frozenset())
            if not known >= self._all and (paths := self.of_account(principal)):
                self._reach[principal] = known.union(*(path.namespaces for _, path in paths))
        return self._reach != before

    def of_account(self, principal: str) -> list[tuple[Grant, Path]]:
        """Return the path of each binding that names an account."""
        grants = list(self._roles.grants([principal]))
        all_grants = [*grants, *self._roles.grants([_AUTHENTICATED])]
        return [(grant, path) for grant in grants if (path := self.of_grant(grant, all_grants, principal))]

    def of_grant(self, grant: Grant, grants: list[Grant], principal: str = "") -> Path | None:
        """Return the most direct path of a grant, None if it has none. `grants`: all grants of the account."""
        if path := self._direct(grant):
            return path
        paths = list(self._indirect(grant, grants, principal))
        return Path(paths[0].action, frozenset().union(*(path.namespaces for path in paths))) if paths else None

    def _direct(self, grant: Grant) -> Path | None:
        paths = [path for path in (self._change_workloads(grant), *self._edit_deliveries(grant)) if path]
        return Path(paths[0].action, frozenset().union(*(path.namespaces for path in paths))) if paths else None

    def _edit_deliveries(self, grant: Grant) -> Iterator[Path]:
        """Yield the edits of deliveries. A new one beside them can deploy to the same namespaces."""
        for (group, kind, namespace), same in self._deliveries.items():
            if grant.namespace not in {"", namespace}:
                continue
            plural = _PLURALS[group, kind]
            rules = [rule for rule in grant.rules if rule.allows(_WRITE, group, {plural})]
            editable = [each for each in same if any(not rule.names or each.obj.name in rule.names for rule in rules)]
            if editable:
                action = f"edit {kind} `{editable[0].obj.name}`, which deploys to production"
                yield Path(action, frozenset().union(*(each.namespaces for each in editable)))
            elif kind == "Application" and grant.allows({"create"}, group, "applicationsets"):
                action = f"create ApplicationSets in `{namespace}`, which can deploy to production"
                yield Path(action, frozenset().union(*(each.namespaces for each in same)))

    def _change_workloads(self, grant: Grant) -> Path | None:
        if grant.namespace and not matches_any(self._patterns, grant.namespace):
            return None
        if can_change_workloads(grant):
            action = "change workloads"
        elif self._runs_commands(grant):
            action = "run commands in Pods"
        elif not grant.namespace and grant.allows({"get", "create"}, "", "nodes/proxy"):
            action = "run commands in Pods through the API of their nodes"
        elif not grant.namespace and grant.allows(
            _WRITE, "admissionregistration.k8s.io", "mutatingwebhookconfigurations"
        ):
            action = "change Pods with a mutating webhook"
        elif grant.allows({"escalate"}, RBAC, "roles", "clusterroles"):
            action = "add any permission to a role"
        else:
            action = full_access(grant)
        return Path(action, frozenset({grant.namespace}) if grant.namespace else self._all) if action else None

    def _runs_commands(self, grant: Grant) -> bool:
        return grant.allows(self._exec_verbs, "", "pods/exec", "pods/attach") or grant.allows(
            {"update", "patch"}, "", "pods/ephemeralcontainers"
        )

    def _indirect(self, grant: Grant, grants: list[Grant], principal: str) -> Iterator[Path]:
        if approves_users(grant, grants):
            yield Path("approve client certificates for other users", self._all)
        for bindable in bindable_roles(grant, grants, self._roles):
            if path := self._direct(bindable) or next(self._through_accounts(bindable, grants, principal), None):
                yield Path(f"bind itself to {code(bindable.role)}, and then to {path.action}", path.namespaces)
        yield from self._through_accounts(grant, grants, principal)

    def _through_accounts(self, grant: Grant, grants: list[Grant], principal: str) -> Iterator[Path]:
        """Yield a path for each account with access that a grant allows acting as."""
        runs_pods = can_change_workloads(grant) or self._runs_commands(grant) or bool(full_access(grant))
        reads_secrets = grant.allows(READ, "", "secrets", all_of=True)
        if not (runs_pods or reads_secrets or _may_impersonate(grant)):
            return
        for other, reach in sorted(self._reach.items(), key=lambda entry: (_CONTROLLERS in entry[0], entry[0])):
            if other == principal:
                continue
            kind, _, name = other.partition(":")
            if not grant.namespace and _allows_name(grant, "impersonate", f"{kind}s", name):
                yield Path(f"act as {kind} `{name}`, which can change workloads", reach)
            namespace, name = _service_account_of(other, grant.namespace)
            if not name or grant.namespace not in {"", namespace}:
                continue
            account = f"ServiceAccount `{namespace}/{name}`, which can change workloads"
            if _allows_name(grant, "impersonate", "serviceaccounts", name):
                yield Path(f"act as {account}", reach)
            elif _allows_name(grant, "create", "serviceaccounts/token", name):
                yield Path(f"create a token for {account}", reach)
            elif runs_pods:
                yield Path(f"run a Pod as {account}", reach)
            elif reads_secrets and (namespace != _CONTROLLERS or _creates_secrets(grants, namespace)):
                yield Path(f"read Secrets with tokens of {account}", reach)


def _may_impersonate(grant: Grant) -> bool:
    return grant.allows({"impersonate"}, "", "users", "groups", "serviceaccounts") or grant.allows(
        {"create"}, "", "serviceaccounts/token"
    )


def _allows_name(grant: Grant, verb: str, resource: str, name: str) -> bool:
    return any(rule.allows({verb}, "", {resource}) and (not rule.names or name in rule.names) for rule in grant.rules)


def _creates_secrets(grants: list[Grant], namespace: str) -> bool:
    """Return whether an account can request a token in a Secret. Controllers have no such Secret by default."""
    return any(grant.namespace in {"", namespace} and grant.allows({"create"}, "", "secrets") for grant in grants)


def _service_account_of(principal: str, own_namespace: str) -> tuple[str, str]:
    """Return the namespace and name of a ServiceAccount that a user or group includes, empty texts if there is none."""
    if principal == _SERVICE_ACCOUNTS:
        return own_namespace or "default", "default"
    if principal.startswith(f"{_SERVICE_ACCOUNTS}:"):
        return principal.rpartition(":")[2], "default"
    name = principal.removeprefix("user:")
    namespace, _, name = service_account(name).partition("/") if name.startswith("system:") else ("", "", "")
    return namespace, name
