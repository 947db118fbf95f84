"""Find the permissions that change workloads without administering an account: those for EKS, GKE, AKS and Cloud Run."""

import re
from collections.abc import Iterator
from typing import Any

from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_other_environment, names_reader
from auditor.collectors.terraform.aws_policies import as_list
from auditor.collectors.terraform.instances import expand_dynamic_blocks, instances_by_key
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.values import Ref, Values, nested_bodies, to_outline
from auditor.model.facts.federation import WorkloadGrant
from auditor.readers.text.hcl.tree import Body
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import TextError, parse

_LISTS = WordLists(__file__, "permissions.yaml")
_CLUSTER_ROLES, _PLATFORM_ROLES = _LISTS.words("cluster_roles"), _LISTS.words("platform_roles")
_AKS_SCOPE = re.compile(
    r"(?i)(?:.*/managedClusters/([^/]+)|\$\{((?:data\.)?azurerm_kubernetes_cluster\.[^.]+)[^/]*)(?:/namespaces/(.+))?"
)
_MODULE = re.compile(r"\$\{module\.([\w-]+)\.cluster_(?:name|id)\}")
_UNKNOWN = "${...}"
type _Found = Iterator[tuple[Any, WorkloadGrant]]


class WorkloadGrants:
    """The permissions for workloads that the resources and module calls of a folder grant."""

    def __init__(self, folder: Folder) -> None:
        self._folder = folder

    def list_all(self) -> Iterator[tuple[list[str], WorkloadGrant]]:
        """Yield each permission with the values that identify its holders."""
        readers = {
            "aws_eks_access_policy_association": self._read_association,
            "aws_eks_access_entry": self._read_entry,
            "azurerm_role_assignment": self._read_azure,
            **dict.fromkeys(("google_project_iam_binding", "google_project_iam_member"), self._read_google),
            **{f"kubernetes_config_map{end}": self._read_config_map for end in ("", "_v1", "_v1_data")},
        }
        resources = [(item, readers.get(item.type)) for item in self._folder.resources.values() if not item.data]
        for resource, read in (*resources, *((call, self._read_module) for call in self._folder.calls)):
            if read is not None and self._read(resource.body, "count") != 0:
                at = resource.at(resource.body.line, 1)
                for instance in instances_by_key(resource, self._folder).values() or [resource]:
                    for holders, grant in read(expand_dynamic_blocks(instance.body, Values(self._folder))):
                        yield [to_outline(holder) for holder in as_list(holders)], replace(grant, at=at)

    def _read_association(self, body: Body) -> _Found:
        scopes = nested_bodies(body, "access_scope")
        scope = {key: self._read(item, key) for item in scopes for key in ("type", "namespaces")}
        holder = self._follow(self._read(body, "principal_arn"), "principal_arn")
        for grant in _grant_policy(self._read(body, "policy_arn"), scope, self._read_cluster(body)):
            yield holder, grant

    def _read_entry(self, body: Body) -> _Found:
        for grant in self._grant_groups(self._read(body, "kubernetes_groups"), self._read_cluster(body)):
            yield self._read(body, "principal_arn"), grant

    # upstream: terraform-aws-modules/terraform-aws-eks variables.tf, since 17.0
    def _read_module(self, body: Body) -> _Found:
        entries = self._read(body, "access_entries")
        for entry in _list_mappings(entries):
            cluster = self._read_cluster(body)
            grants = list(self._grant_groups(entry.get("kubernetes_groups"), cluster))
            for item in _list_mappings(entry.get("policy_associations")):
                grants += _grant_policy(item.get("policy_arn"), item.get("access_scope"), cluster)
            yield from ((entry.get("principal_arn"), grant) for grant in grants)
        for key in {"aws_auth_roles", "map_roles"} & body.attributes.keys():
            yield from self._map_roles(self._read(body, key), self._read_cluster(body))

    def _read_config_map(self, body: Body) -> _Found:
        data = self._read(body, "data")
        if isinstance(data, dict) and (roles := data.get("mapRoles")):
            clusters = [item for item in self._folder.resources.values() if item.type == "aws_eks_cluster"]
            cluster = self._name_of(clusters[0]) if len(clusters) == 1 else _UNKNOWN
            is_encoded = isinstance(roles, list) or bool(getattr(roles, "each", ()))  # by `yamlencode`
            yield from self._map_roles(roles if is_encoded else _parse_roles(to_outline(roles)), cluster)

    def _map_roles(self, roles: Any, cluster: str) -> _Found:
        for role in _list_mappings(roles):
            yield from ((role.get("rolearn"), grant) for grant in self._grant_groups(role.get("groups"), cluster))

    def _grant_groups(self, groups: Any, cluster: str) -> Iterator[WorkloadGrant]:
        """Yield the permissions of groups in Kubernetes. Without a binding in the folder, only their names are known."""
        for group in map(to_outline, as_list(groups) if groups else ()):
            grant = WorkloadGrant(name=group, cluster=cluster, namespaces=["*"], limited=group != "system:masters")
            bindings = [
                item
                for item in self._folder.resources.values()
                if item.type.startswith(("kubernetes_role_binding", "kubernetes_cluster_role_binding"))
                and group in self._read_nested(item, "subject", "name")
            ]
            for binding in bindings:
                roles = set(self._read_nested(binding, "role_ref", "name"))
                is_wide = "cluster_role" in binding.type
                namespaces = ["*"] if is_wide else self._read_nested(binding, "metadata", "namespace")
                if roles != {"view"}:
                    yield replace(
                        grant, namespaces=namespaces, limited=roles.isdisjoint({"admin", "cluster-admin", "edit"})
                    )
            is_harmless = grant.limited and (group.startswith("system:") or names_other_environment(group))
            yield from [] if bindings or is_harmless or names_reader(group) else [grant]

    def _read_google(self, body: Body) -> _Found:
        role = to_outline(self._read(body, "role"))
        if role.lower() in _CLUSTER_ROLES | _PLATFORM_ROLES:
            grant = WorkloadGrant(
                name=role,
                namespaces=["*"],
                platform="" if role.lower() in _CLUSTER_ROLES else role.removeprefix("roles/").partition(".")[0],
                account=to_outline(self._read(body, "project")),
                limited=bool(nested_bodies(body, "condition")),
            )
            yield self._read(body, "member") or self._read(body, "members"), grant

    def _read_azure(self, body: Body) -> _Found:
        role, scope = (to_outline(self._read(body, key)) for key in ("role_definition_name", "scope"))
        match = _AKS_SCOPE.fullmatch(scope)
        grant = WorkloadGrant(name=role, namespaces=["*"], limited="condition" in body.attributes)
        if match is not None and role.lower() in {*_CLUSTER_ROLES, "contributor", "owner"}:
            resource = self._folder.resources.get(match[2] or "")
            cluster = self._name_of(resource) if resource is not None else match[1] or _UNKNOWN
            yield self._read(body, "principal_id"), replace(grant, cluster=cluster, namespaces=[match[3] or "*"])
        elif role.lower() in _CLUSTER_ROLES and not names_other_environment(scope):
            is_whole = "subscription" in scope.lower() and "resourcegroups/" not in scope.lower()
            yield self._read(body, "principal_id"), replace(grant, limited=grant.limited or not is_whole)

    def _read_cluster(self, body: Body) -> str:
        value = self._read(body, "cluster_name") or self._read(body, "name")
        name = to_outline(self._follow(self._follow(value, "cluster_name"), "name"))
        if module := _MODULE.fullmatch(name):
            for call in (call for call in self._folder.calls if call.name == module[1]):
                name = to_outline(self._read(call.body, "cluster_name") or self._read(call.body, "name")) or name
        return name or _UNKNOWN

    def _name_of(self, cluster: Resource) -> str:
        return to_outline(self._read(cluster.body, "name")) or _UNKNOWN

    def _follow(self, value: Any, name: str) -> Any:
        """Return an argument of the resource that a value refers to, or the value if there is none."""
        resource = self._folder.resources.get(value.address) if isinstance(value, Ref) else None
        return (resource is not None and self._read(resource.body, name)) or value

    def _read_nested(self, resource: Resource, block: str, name: str) -> list[str]:
        return [to_outline(self._read(body, name)) for body in nested_bodies(resource.body, block)]

    def _read(self, body: Body, name: str) -> Any:
        return Values(self._folder).attribute(body, name) if name in body.attributes else None


def _grant_policy(policy: Any, scope: Any, cluster: str) -> Iterator[WorkloadGrant]:
    """Yield the permission of an access policy of EKS, if it can write."""
    name, scope = to_outline(policy).rpartition("/")[2], scope if isinstance(scope, dict) else {}
    namespaces = ["*"] if scope.get("type") == "cluster" else as_list(scope.get("namespaces") or _UNKNOWN)
    if name.lower() in _CLUSTER_ROLES or "${" in name:
        yield WorkloadGrant(
            name=name, cluster=cluster, namespaces=list(map(to_outline, namespaces)), limited="${" in name
        )


def _list_mappings(value: Any) -> list[dict[str, Any]]:
    """Return the objects in a map or list, as far as they are known."""
    values = value.values() if isinstance(value, dict) else getattr(value, "each", None) or as_list(value)
    return [item for item in values if isinstance(item, dict)]


def _parse_roles(text: str) -> list[dict[str, Any]]:
    """Parse `mapRoles` of the ConfigMap `aws-auth`."""
    try:
        roles = [role for document in parse(text.encode()) for role in document.children()]
    except TextError:
        return []
    return [{"rolearn": role.text_at("rolearn"), "groups": list(role.texts_at("groups"))} for role in roles]
