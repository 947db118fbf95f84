"""Roles and bindings (RBAC): the permissions of an account."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from typing import Any, NamedTuple

from auditor.model.place import At
from auditor.readers.text.json_locations import ResponseDocument

BORROWING = frozenset({"Kustomization", "HelmRelease", "App"})
"""Kinds of objects that Flux and kapp-controller deploy with the ServiceAccount that they name."""
LISTS = frozenset({"Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding", "ServiceAccount"}) | BORROWING
INSTANCE = "app.kubernetes.io/instance"
"""Label that identifies an installation."""
RELEASE = "meta.helm.sh/release-name"
"""Annotation that contains the Helm release."""
READ = frozenset({"get", "list", "watch"})
CHANGE = frozenset({"create", "update", "patch", "delete", "deletecollection"})
RUNNING_COMMANDS = frozenset({"pods/exec", "nodes/proxy"})
"""Resources that run commands in Pods, also with the permission `get`."""
_SENSITIVE = frozenset({"secrets", "*", "*/exec", "*/proxy"}) | RUNNING_COMMANDS
"""Resources for which permission to read is relevant."""
_ACCOUNT = "system:serviceaccount:"
RULE_KEYS = ("verbs", "apiGroups", "resources", "resourceNames")


def select_role_fields(item: Any, kind: str) -> dict[str, Any]:
    """Return the relevant data of an object. Roles keep only the rules that allow changes, commands in Pods or access to
    Secrets."""
    metadata = {key: str(text) for key in ("name", "namespace") if (text := item["metadata"].get(key))}
    if kind in BORROWING:
        return dict(item)
    if kind.endswith("Role"):
        rules = filter(_is_relevant, item.get("rules") or ())
        relevant = [{key: [str(value) for value in rule[key]] for key in RULE_KEYS if rule.get(key)} for rule in rules]
        return {"metadata": metadata, "rules": relevant}
    if kind.endswith("Binding"):
        subjects = [
            {key: str(subject[key]) for key in ("kind", "name", "namespace") if key in subject or key != "namespace"}
            for subject in item.get("subjects") or ()
        ]
        role = {key: str(item["roleRef"][key]) for key in ("kind", "name")}
        return {"metadata": metadata, "subjects": subjects, "roleRef": role}
    labels = {**(item["metadata"].get("annotations") or {}), **(item["metadata"].get("labels") or {})}
    return {"metadata": metadata, "instance": str(labels.get(INSTANCE) or labels.get(RELEASE) or "")}


def _is_relevant(rule: Any) -> bool:
    resources = rule.get("resources") or ()
    return bool(resources) and (not READ.issuperset(rule["verbs"]) or not _SENSITIVE.isdisjoint(resources))


class Rule(NamedTuple):
    """A rule of a role."""

    verbs: frozenset[str]
    groups: frozenset[str]
    resources: frozenset[str]
    names: frozenset[str]
    """The only objects to which it applies. If empty, it applies to all."""

    def allows(self, verbs: Collection[str], group: str, resources: Collection[str], *, all_of: bool = False) -> bool:
        """Return whether the rule allows one of the verbs for one of the resources. `*` stands for any resource of the
        group.

        `all_of`: whether it must apply to objects with any name.
        """
        if (all_of and self.names) or (group not in self.groups and "*" not in self.groups):
            return False
        return any(self._allows(verbs, resource) for resource in resources)

    def _allows(self, verbs: Collection[str], resource: str) -> bool:
        subresource = resource.partition("/")[2]
        if self.names and not subresource:  # a new object has no name yet, but a new subresource belongs to an object
            verbs = {*verbs} - {"create"}
        return (("*" in self.verbs and bool(verbs)) or not self.verbs.isdisjoint(verbs)) and (
            resource == "*" or not self.resources.isdisjoint({resource, "*", f"*/{subresource}"})
        )

    @property
    def everything(self) -> bool:
        return "*" in self.verbs and "*" in self.groups and "*" in self.resources and not self.names


def depends_on_release(pages: Iterable[ResponseDocument]) -> bool:
    """Return whether a role allows `get` but not `create` on `pods/exec`, whose effect depends on the version of
    Kubernetes. The roles of Kubernetes' own controllers are ignored."""
    for page in pages:
        for item in page.value["items"] if page.value["kind"] in {"RoleList", "ClusterRoleList"} else ():
            rules = [_rule(rule) for rule in item["rules"]]
            by_get, by_create = (any(r.allows({verb}, "", {"pods/exec"}) for r in rules) for verb in ("get", "create"))
            if by_get and not by_create and not item["metadata"]["name"].startswith("system:"):
                return True
    return False


class Grant(NamedTuple):
    """The permissions that a binding grants."""

    binding: str
    """KIND NAME."""
    namespace: str
    """"" for the whole cluster."""
    role: str
    """KIND NAME."""
    rules: tuple[Rule, ...]
    at: At

    def allows(self, verbs: Collection[str], group: str, *resources: str, all_of: bool = False) -> bool:
        """Return whether a rule allows one of the verbs. See Rule."""
        return any(rule.allows(verbs, group, resources, all_of=all_of) for rule in self.rules)


class Roles:
    """Roles, bindings and ServiceAccounts of a cluster.

    `accounts`: NAMESPACE/NAME -> installation, "" if unknown. `borrowed`: ServiceAccounts with which a controller
    deploys.
    """

    def __init__(self, pages: Iterable[ResponseDocument]) -> None:
        self.accounts: dict[str, str] = {}
        self.borrowed: set[str] = set()
        self._rules: dict[tuple[str, str, str], tuple[Rule, ...]] = {}
        self._bindings: dict[str, list[tuple[str, str, str, str, At]]] = defaultdict(list)
        for page in pages:
            self._add_page(page)

    def _add_page(self, page: ResponseDocument) -> None:
        kind = page.value["kind"].removesuffix("List")
        if kind.endswith("Binding"):
            for at, item in page.each("items", show="roleRef"):
                namespace, role = item["metadata"].get("namespace", ""), item["roleRef"]
                binding = (f"{kind} {item['metadata']['name']}", namespace, role["kind"], role["name"], at)
                for subject in item["subjects"]:
                    self.add_binding(principal_of(subject, namespace), binding)
            return
        for item in page.value["items"]:
            name, namespace = item["metadata"]["name"], item["metadata"].get("namespace", "")
            if kind == "ServiceAccount":
                self.accounts[f"{namespace}/{name}"] = item["instance"]
            elif kind in BORROWING:
                self.borrowed.add(f"{namespace}/{(item.get('spec') or {}).get('serviceAccountName') or 'default'}")
            elif item["rules"]:
                self.add_role(kind, namespace, name, tuple(map(_rule, item["rules"])))

    def add_role(self, kind: str, namespace: str, name: str, rules: tuple[Rule, ...]) -> None:
        """Add a Role or ClusterRole."""
        self._rules[kind, namespace, name] = rules

    def add_binding(self, principal: str, binding: tuple[str, str, str, str, At]) -> None:
        """Add one subject of a binding: KIND NAME and namespace of the binding, kind and name of the role, location."""
        self._bindings[principal].append(binding)

    @property
    def subjects(self) -> Collection[str]:
        """Return the accounts and groups that bindings name, in the form that `principals` returns."""
        return self._bindings.keys()

    def location(self, principal: str) -> At:
        """Return the location of the first binding of one of the `subjects`."""
        return self._bindings[principal][0][-1]

    def grants(self, principals: Iterable[str]) -> Iterator[Grant]:
        """Return the permissions of accounts and groups, in the form that `principals` returns."""
        for principal in principals:
            for binding, namespace, kind, name, at in self._bindings.get(principal, ()):
                if rules := self.rules(kind, namespace, name):
                    yield Grant(binding, namespace, f"{kind} {name}", rules, at)

    def rules(self, kind: str, namespace: str, name: str) -> tuple[Rule, ...]:
        """Return the rules of a Role or ClusterRole."""
        return self._rules.get((kind, namespace if kind == "Role" else "", name), ())

    @property
    def empty(self) -> bool:
        return not self._rules


def service_account(account: str) -> str:
    """Return NAMESPACE/NAME of a ServiceAccount. Also accepts its user name. "" for other users and groups."""
    if account.startswith(_ACCOUNT):
        return account.removeprefix(_ACCOUNT).replace(":", "/", 1)
    return account if account.count("/") == 1 and ":" not in account else ""


def principals(account: str) -> list[str]:
    """Return the names in bindings that include an account: the account and its groups.

    `account`: a ServiceAccount, a user name or `group:NAME`.
    """
    if account.startswith("group:"):
        return [account]
    namespace, slash, name = service_account(account).partition("/")
    if not slash:
        return [f"user:{account}", "group:system:authenticated"]
    names = [f"user:{_ACCOUNT}{namespace}:{name}", f"group:system:serviceaccounts:{namespace}"]
    return [*names, "group:system:serviceaccounts", "group:system:authenticated"]


def principal_of(subject: Any, namespace: str) -> str:
    """Return the subject of a binding in the form that `principals` returns."""
    if subject["kind"] == "ServiceAccount":
        return f"user:{_ACCOUNT}{subject.get('namespace') or namespace}:{subject['name']}"
    return f"{subject['kind'].lower()}:{subject['name']}"


def _rule(rule: Any) -> Rule:
    return Rule(*(frozenset(rule.get(key, ())) for key in RULE_KEYS))
