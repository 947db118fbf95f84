"""Find the permission with which the identity of a trust policy administers its cloud account."""

from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

from auditor.collectors.terraform.aws_policies import as_list, read_statements
from auditor.collectors.terraform.instances import instances_by_key
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Ref, Unknown, Values, nested_bodies, to_outline
from auditor.collectors.terraform.workload_grants import WorkloadGrants
from auditor.model.facts.federation import RoleInstallation
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "permissions.yaml")
_ROLES, _ACTIONS, _GRANTS = _LISTS.words("roles"), _LISTS.words("actions"), _LISTS.words("grants")
_HOLDERS = ("role", "roles", "role_name", "member", "members", "principal_id")
_POLICIES = ("policy_arn", "policy_arns", "managed_policy_arns", "role_definition_name")


class Permissions:
    """The permissions that the resources of a folder grant."""

    def __init__(self, folder: Folder) -> None:
        self._folder, self._workloads = folder, list(WorkloadGrants(folder).list_all())
        self._grants = [
            (instance, [to_outline(holder) for name in _HOLDERS for holder in as_list(self._read(instance, name))])
            for resource in folder.resources.values()
            if resource.type in _GRANTS and not resource.data and self._read(resource, "count") != 0
            for instance in instances_by_key(resource, folder).values() or [resource]
        ]

    def describe(self, trust: Trust, root: str, variable_files: str) -> RoleInstallation:
        """Return where an identity is created, and what it administers. `root`: ID of the folder that Terraform runs in."""
        provider = trust.resource.body.attributes.get("provider")
        alias = f"{provider.value}" if provider is not None and provider.kind == "attr" else ""
        account = trust.role.account if trust.role is not None and trust.cloud != "azure" else ""
        grants = [trust.resource, *(grant for grant, holders in self._grants if self._is_holder(trust, holders))]
        found = [(name, is_limited, grant) for grant in grants for name, is_limited in self._list_admin_rights(grant)]
        name, is_limited, grant = min(found, key=lambda item: item[1], default=("", False, trust.resource))
        if not name and self._folder.is_partial:
            name, is_limited = "a permission in a module that was not evaluated", True
        project = to_outline(self._read(grant, "project")) if name else ""
        return RoleInstallation(
            folder=root,
            variant="+".join(filter(None, (variable_files, alias))),
            account=project if project and "$" not in project else account,
            administers=name,
            limited=bool(name) and (is_limited or self._read(trust.resource, "permissions_boundary") is not None),
            workloads=[grant for holders, grant in self._workloads if self._is_holder(trust, holders)],
        )

    def _is_holder(self, trust: Trust, holders: list[str]) -> bool:
        """Return whether one of these values refers to the identity of a trust policy, or contains its name."""
        address = trust.resource.address.replace('["', ".").replace('"]', "").replace("[", ".").replace("]", "")
        own = f"${{{address}" if trust.cloud == "aws" else trust.acts_as.removesuffix("}")
        name = trust.role.name if trust.role is not None and trust.role.type != "provider" else ""
        for holder in holders:
            principal = self._folder.resources.get(".".join(holder.removeprefix("${").split(".")[:2]))
            text = holder
            if principal is not None and principal.type == "azuread_service_principal":
                text = to_outline(self._read(principal, "client_id") or self._read(principal, "application_id"))
            is_named = name and (
                text == name or text.startswith(f"serviceAccount:{name}@") or _is_arn(text, name, trust)
            )
            if is_named or (own.startswith("$") and (f"{own}." in text or f"{own}}}" in text)):
                return True
        return False

    def _list_admin_rights(self, grant: Resource) -> Iterator[tuple[str, bool]]:
        """Yield the roles and policies in a resource that administer an account, each with whether it has conditions."""
        scope = to_outline(self._read(grant, "scope")).lower()
        if (scope and not any(word in scope for word in ("subscription", "management"))) or "resourcegroups/" in scope:
            return
        is_google = grant.type.startswith("google_") and grant.type in _GRANTS
        documents = [
            Values(self._folder).attribute(body, "policy") for body in nested_bodies(grant.body, "inline_policy")
        ]
        documents.append(self._read(grant, "policy"))
        for value in (
            value for key in (("role",) if is_google else _POLICIES) for value in as_list(self._read(grant, key))
        ):
            policy = self._folder.resources.get(value.address) if isinstance(value, Ref) else None
            written = (self._read(policy, "name") or self._read(policy, "arn")) if policy and policy.data else value
            if (name := to_outline(written).rpartition(":policy/")[2]).lower() in _ROLES:
                yield name, bool(nested_bodies(grant.body, "condition")) or "condition" in grant.body.attributes
            documents.append(self._read(policy, "policy") if policy is not None else None)
        for document in filter(None, documents):
            statements = read_statements(document, self._folder, Values(self._folder), grant.at(grant.body.line, 1))[0]
            for statement in () if isinstance(statements, Unknown) else statements:
                if action := _find_admin_action(statement):
                    denies = not isinstance(statements, Unknown) and any(s.get("Effect") == "Deny" for s in statements)
                    yield action, denies or bool(statement.get("Condition"))

    def _read(self, resource: Resource, name: str) -> Any:
        return Values(self._folder).attribute(resource.body, name) if name in resource.body.attributes else None


def _is_arn(text: str, name: str, trust: Trust) -> bool:
    """Return whether a text is the ARN of the role of a trust policy."""
    account = trust.role.account if trust.role is not None else ""
    return ":role/" in text and text.endswith(f"/{name}") and ("$" in text or account in text)


def _find_admin_action(statement: dict[str, Any]) -> str:
    """Return the action with which a statement lets its holder change every role, "" if there is none."""
    resources = map(to_outline, as_list(statement.get("Resource")))
    if statement.get("Effect", "Allow") != "Allow" or not any(
        r == "*" or r.endswith((":*", ":role/*")) for r in resources
    ):
        return ""
    for key in ("Action", "NotAction"):
        patterns = [to_outline(pattern) for pattern in as_list(statement.get(key))]
        for action in sorted(_ACTIONS) if patterns else ():
            match = next((pattern for pattern in patterns if fnmatchcase(action, pattern.lower())), "")
            if bool(match) == (key == "Action"):
                return match or key
    return ""
