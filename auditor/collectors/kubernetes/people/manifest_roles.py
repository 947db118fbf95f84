"""Reads roles and bindings from manifests, and adds the built-in roles of Kubernetes."""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.live.roles import CHANGE, READ, RULE_KEYS, Grant, Roles, Rule, principal_of
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.collectors.kubernetes.resources import RBAC
from auditor.readers.text.yaml import Node, text_of
from auditor.words import list_cited

ANYONE = "group:?"
"""Stands for the subjects that an unknown patch can add to a binding."""
_AGGREGATE = f"{RBAC}/aggregate-to-"
_BUILD = "Add the built manifests to `sources.kubernetes.manifests`."
_ADD_ROLE = "Add the role to `sources.kubernetes.manifests`, or add the cluster with `sources.kubernetes.context`."
type _Key = tuple[str, str, str]
"""Kind, namespace and name of a role."""


def _rule(verbs: frozenset[str] | set[str], groups: set[str], resources: set[str]) -> Rule:
    return Rule(frozenset(verbs), frozenset(groups), frozenset(resources), frozenset())


class _Requirement(NamedTuple):
    """One condition of a label selector."""

    key: str
    operator: str
    values: frozenset[str]

    def matches(self, labels: dict[str, str]) -> bool:
        is_met = self.key in labels if "Exist" in self.operator else labels.get(self.key) in self.values
        return is_met != (self.operator in {"NotIn", "DoesNotExist"})


class _Role(NamedTuple):
    rules: tuple[Rule, ...] = ()
    labels: tuple[tuple[str, str], ...] = ()
    selectors: tuple[tuple[_Requirement, ...], ...] = ()
    """Selectors of the ClusterRoles whose rules replace `rules`."""


def _built_in(*rules: Rule, part_of: str = "", aggregates: str = "") -> _Role:
    selectors = ((_Requirement(_AGGREGATE + aggregates, "In", frozenset({"true"})),),) if aggregates else ()
    return _Role(rules, ((_AGGREGATE + part_of, "true"),) if part_of else (), selectors)


_EVERYTHING = (_rule({"*"}, {"*"}, {"*"}),)
# upstream: kubernetes/kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go, since 1.9
_BUILT_IN = {
    "cluster-admin": _built_in(*_EVERYTHING),
    "admin": _built_in(aggregates="admin"),
    "edit": _built_in(aggregates="edit", part_of="admin"),
    "view": _built_in(aggregates="view", part_of="edit"),
    "system:aggregate-to-admin": _built_in(_rule(READ | CHANGE, {RBAC}, {"roles", "rolebindings"}), part_of="admin"),
    "system:aggregate-to-edit": _built_in(
        _rule(READ | CHANGE, {""}, {"pods", "pods/exec", "pods/attach", "secrets", "serviceaccounts/token"}),
        _rule(CHANGE, {"apps", "batch"}, {"deployments", "statefulsets", "daemonsets", "jobs", "cronjobs"}),
        _rule({"impersonate"}, {""}, {"serviceaccounts"}),
        part_of="edit",
    ),
    **dict.fromkeys(
        (
            *("system:aggregate-to-view", "system:basic-user", "system:discovery", "system:monitoring"),
            *("system:public-info-viewer", "system:service-account-issuer-discovery", "system:auth-delegator"),
            *("basic-user", "cluster-reader", "cluster-monitoring-view", "cluster-status", "self-provisioner"),
        ),
        _built_in(),
    ),
}
"""ClusterRoles of Kubernetes and OpenShift, with only the rules that can lead to a change of workloads."""


class UncertainGrant(NamedTuple):
    """The most that a binding can allow, if the manifests do not determine it."""

    principal: str
    grant: Grant
    manifest_gap: ManifestGap


class ManifestRoles:
    """The roles and bindings in manifests. `roles` contains the certain ones, and `uncertain` the other bindings."""

    def __init__(self, manifests: Manifests) -> None:
        self.roles = Roles(())
        self.uncertain: list[UncertainGrant] = []
        self._defined: dict[_Key, list[_Role]] = defaultdict(list)
        self._unknown: dict[_Key, ManifestGap] = {}
        certain = [(obj, None) for obj in manifests.objects if obj.group == RBAC]
        objects: list[tuple[Object, ManifestGap | None]] = [*certain, *manifests.uncertain_rights]
        for name, role in _BUILT_IN.items():
            self._defined["ClusterRole", "", name].append(role)
        for obj, manifest_gap in objects:
            if obj.kind in {"Role", "ClusterRole"}:
                self._add_role(obj, manifest_gap)
        for key in self._defined:
            self.roles.add_role(*key, tuple(dict.fromkeys(self._rules(key, set()))))
        for obj, manifest_gap in objects:
            if obj.kind in {"RoleBinding", "ClusterRoleBinding"}:
                self._add_binding(obj, manifest_gap)

    def _add_role(self, obj: Object, manifest_gap: ManifestGap | None) -> None:
        rules = [Rule(*(_texts(rule, key) for key in RULE_KEYS)) for rule in items(obj.node, "rules")]
        if manifest_gap is None and any(_has_variable(text) for rule in rules for part in rule for text in part):
            manifest_gap = _build_gap(obj, f"a variable sets the rules of {obj.kind} `{obj.name}`", _BUILD)
        selectors = tuple(map(_selector, items(obj.node, "aggregationRule", "clusterRoleSelectors")))
        for name in (obj.name, *obj.former_names - _BUILT_IN.keys()):  # kustomize also renames the role in bindings
            key = _key(obj.kind, obj.namespace, name)
            if manifest_gap is None:
                self._defined[key].append(_Role(tuple(rules), tuple(labels_of(obj).items()), selectors))
            else:
                self._unknown[key] = manifest_gap

    def _rules(self, key: _Key, seen: set[_Key]) -> Iterator[Rule]:
        """Yield the rules of a role, including those of the ClusterRoles that it aggregates."""
        seen.add(key)
        for role in self._defined[key]:
            if not role.selectors:
                yield from role.rules
                continue
            for other, definitions in self._defined.items():
                if other[0] == "ClusterRole" and other not in seen and any(_selects(role, d) for d in definitions):
                    yield from self._rules(other, seen)

    def _add_binding(self, obj: Object, manifest_gap: ManifestGap | None) -> None:
        kind, name = (obj.node.text_at("roleRef", key) for key in ("kind", "name"))
        namespace = obj.namespace if obj.kind == "RoleBinding" else ""
        key, binding = _key(kind, namespace, name), f"{obj.kind} `{obj.name}`"
        rules = self.roles.rules(*key)
        is_patched = manifest_gap is not None and not obj.unlisted
        if key in self._unknown or key not in self._defined:
            missing = _build_gap(obj, f"{binding} refers to {kind} `{name}`, which is in no manifest", _ADD_ROLE)
            rules, manifest_gap = _EVERYTHING, manifest_gap or self._unknown.get(key, missing)
        if obj.kind == "RoleBinding" and (not namespace or _has_variable(namespace)):
            hint = "Set `metadata.namespace`, or add the cluster with `sources.kubernetes.context`."
            namespace = ""
            manifest_gap = manifest_gap or _build_gap(obj, f"the namespace of {binding} is unknown", hint)
        grant = Grant(f"{obj.kind} {obj.name}", namespace, f"{kind} {name}", rules, obj.at())
        if manifest_gap is not None and is_patched:
            self.uncertain.append(UncertainGrant(ANYONE, grant, manifest_gap))
        for subject in items(obj.node, "subjects"):
            fields = {field: subject.text_at(field) for field in ("kind", "name", "namespace")}
            if not fields["name"] or fields["kind"] not in {"User", "Group", "ServiceAccount"}:
                continue
            principal = principal_of(fields, obj.namespace)
            grant = grant._replace(at=obj.at(subject.get("name")))
            if manifest_gap is None:
                self.roles.add_binding(principal, (grant.binding, namespace, kind, name, grant.at))
            else:
                self.uncertain.append(UncertainGrant(principal, grant, manifest_gap))


def _key(kind: str, namespace: str, name: str) -> _Key:
    return kind, namespace if kind == "Role" else "", name


def _texts(node: Node, key: str) -> frozenset[str]:
    return frozenset(map(text_of, node.children(key)))


def _has_variable(text: str) -> bool:
    return "$" in text or "{{" in text


def _selector(node: Node) -> tuple[_Requirement, ...]:
    labels = [_Requirement(key, "In", frozenset({text_of(value)})) for key, value in node.pairs("matchLabels")]
    expressions = [
        _Requirement(entry.text_at("key"), entry.text_at("operator"), _texts(entry, "values"))
        for entry in items(node, "matchExpressions")
    ]
    return (*labels, *expressions)


def _selects(role: _Role, other: _Role) -> bool:
    labels = dict(other.labels)
    return any(all(requirement.matches(labels) for requirement in selector) for selector in role.selectors)


def _build_gap(obj: Object, reason: str, hint: str) -> ManifestGap:
    return ManifestGap(reason, obj.document.source, obj.node.line, hint, values=list_cited(reason), hint_type="source")
