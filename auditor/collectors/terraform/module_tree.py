"""Connect a folder with the other local modules that Terraform applies in the same run.

A role and its permissions, or a pool and its bindings, can be in different modules. `ModuleTree.view` adds the resources
of the other modules to a folder, so that they are evaluated like its own. Their names end in `@MODULE`.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

from auditor.collectors.terraform import published_modules
from auditor.collectors.terraform.instances import (
    enter_module,
    expand_dynamic_blocks,
    has_no_instances,
    instances_by_key,
)
from auditor.collectors.terraform.modules import Folder, Resource, source_of
from auditor.collectors.terraform.values import Values
from auditor.readers.text.hcl.tree import Block, Body, Expr

MAX_MODULES = 500
"""Instances of modules that are evaluated for one folder."""
_REFERENCED = re.compile(
    r"aws_iam_(?:policy(?:_document)?|openid_connect_provider)|aws_eks_cluster|azuread_(?:application|service_principal)"
    r"|azurerm_(?:kubernetes_cluster|user_assigned_identity)|google_(?:iam_(?:policy|workload_identity_pool)|service_account)"
)
"""The types of resources that permissions and trust policies refer to."""
_GRANTING = re.compile(
    r"aws_iam_(?:role_policy\w*|policy_attachment)|aws_eks_access_\w+|azurerm_role_assignment|google_\w+_iam_\w+"
    r"|google_iam_workload_identity_pool_provider|kubernetes_(?:config_map|(?:cluster_)?role_binding)\w*"
)
_CLUSTER_ARGUMENTS = frozenset({"access_entries", "aws_auth_roles", "map_roles"})
_SPECIAL = re.compile(r"[^\w-]+")
type ReadFolder = Callable[[Path], Folder | None]


class ModuleTree:
    """The modules around one instance of a folder. `read` returns a local module, None if it does not exist."""

    def __init__(self, folder: Folder, read: ReadFolder, audited: set[Path]) -> None:
        self._own, self._read, self._audited = folder, read, audited
        self._opening: set[str] = set()

    def view(self) -> Folder:
        """Return the folder with the resources of other modules, and with the outputs of its local modules."""
        own = self._connect(self._own)
        root = own
        while root.address:
            root = root.callers[0][0]
        resources, calls = dict[str, Resource](), list[Resource]()
        modules = self._list_modules(root)
        for folder in modules[:MAX_MODULES]:
            if folder.address != own.address:
                resources |= {each.address: each for each in self._export(folder)}
                clusters = (call for call in folder.calls if _CLUSTER_ARGUMENTS & call.body.attributes.keys())
                calls += (self._evaluate(each, folder) for call in clusters for each in _list_instances(call, folder))
        own = published_modules.add_resources(own) if own.calls else own
        has_error = any(folder.unread and folder.path not in self._audited for folder in modules)  # others have a gap
        is_partial = has_error or len(modules) > MAX_MODULES
        return replace(own, resources=own.resources | resources, calls=[*own.calls, *calls], is_partial=is_partial)

    def _connect(self, folder: Folder) -> Folder:
        """Return a folder and its callers as parts of this tree."""
        if folder.address:
            folder = replace(folder, callers=[(self._connect(caller), call) for caller, call in folder.callers])
        return self._name(folder)

    def _name(self, folder: Folder) -> Folder:
        name = _SPECIAL.sub("_", folder.address.removeprefix("module.")).strip("_") or "root-module"
        return replace(folder, suffix="" if folder.address == self._own.address else f"@{name}", open_call=self._open)

    def _open(self, folder: Folder, call: Resource) -> dict[str, Folder]:
        """Return the instances of a local module by key. The key is "" if there is none, or if the keys are unknown."""
        source, address = source_of(call), f"{folder.address}{call.name}"
        module = self._read(folder.path / source) if source.startswith(".") else None
        if module is None or address in self._opening:
            return {}
        self._opening.add(address)  # `for_each` can refer to an output of the same call
        instances = {} if has_no_instances(call, folder) else instances_by_key(call, folder) or {"": call}
        self._opening.remove(address)
        return {key: self._name(enter_module(module, each, folder)) for key, each in instances.items()}

    def _list_modules(self, root: Folder) -> list[Folder]:
        modules = [root]
        for folder in modules:
            modules += (module for call in folder.calls for module in self._open(folder, call).values())
            if len(modules) > MAX_MODULES:
                break
        return modules

    def _export(self, folder: Folder) -> Iterator[Resource]:
        for resource in folder.resources.values():
            if _REFERENCED.fullmatch(resource.type):
                yield self._evaluate(resource, folder)
            elif _GRANTING.fullmatch(resource.type):
                yield from (self._evaluate(each, folder) for each in _list_instances(resource, folder))

    def _evaluate(self, resource: Resource, folder: Folder) -> Resource:
        """Return a resource whose arguments are values, so that it does not depend on its folder."""
        body = _evaluate_body(expand_dynamic_blocks(resource.body, Values(folder)), folder)
        name, is_audited = resource.name + folder.suffix, folder.path in self._audited
        return replace(resource, name=name, body=body, is_foreign=True, is_audited=is_audited)


def _list_instances(resource: Resource, folder: Folder) -> list[Resource]:
    if has_no_instances(resource, folder):
        return []
    return list(instances_by_key(resource, folder).values()) or [resource]


def _evaluate_body(body: Body, folder: Folder) -> Body:
    attributes = {
        name: Expr("literal", expr.line, expr.column, Values(folder).evaluate(expr))
        for name, expr in body.attributes.items()
    }
    blocks = [Block(block.type, block.labels, _evaluate_body(block.body, folder)) for block in body.blocks]
    return Body(body.line, body.column, attributes, blocks)
