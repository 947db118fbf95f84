"""Published modules whose files are not in the repository, but whose resources follow from their arguments.

`add_resources` adds the resources of these modules that decide who has access to a cloud account, so that they are
evaluated like resources in files. To support another module, read its source, and add a function to `aws`, `azure` or
`google`.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from auditor.collectors.terraform.instances import instances_by_key
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.published_modules import aws, azure, google
from auditor.collectors.terraform.published_modules.arguments import Arguments
from auditor.collectors.terraform.values import Values

_REGISTRY = re.compile(
    r"(?:registry\.(?:terraform\.io|opentofu\.org)/)?(?P<owner>[\w-]+)/(?P<name>[\w-]+)/(?P<provider>\w+)"
    r"(?://(?P<folder>[\w/.-]+))?"
)
_GITHUB = re.compile(
    r"(?:git::)?(?:(?:https|ssh)://)?(?:git@)?github\.com[/:](?P<owner>[\w-]+)"
    r"/terraform-(?P<provider>[a-z]+)-(?P<name>[\w-]+?)(?:\.git)?(?://(?P<folder>[\w/.-]+))?(?:\?.*)?"
)
_MODULES = aws.MODULES | azure.MODULES | google.MODULES


def is_supported(source: str) -> bool:
    """Return whether the resources of a module are known. `source` is the argument of the module call."""
    return _registry_address(source) in _MODULES


def add_resources(folder: Folder) -> Folder:
    """Return the folder with the resources and outputs of the published modules that it calls."""
    resources: dict[str, Resource] = {}
    outputs: dict[str, dict[str, object]] = {}
    for call in folder.calls:
        source = call.body.attributes.get("source")
        list_resources = _MODULES.get(_registry_address(str(source.value))) if source is not None else None
        if list_resources is None:
            continue
        for instance in _list_instances(call, folder):
            arguments = Arguments(instance, folder)
            resources |= {resource.address: resource for resource in list_resources(arguments)}
            outputs[instance.name] = arguments.outputs
    return replace(folder, resources=folder.resources | resources, outputs=outputs) if resources else folder


def _registry_address(source: str) -> str:
    """Return the address of a module in the public registry, "" if it has none.

    A repository on GitHub has the same address as the module that the registry publishes from it.
    """
    match = _GITHUB.fullmatch(source) or _REGISTRY.fullmatch(source)
    if match is None:
        return ""
    folder = (match["folder"] or "").strip("/")
    return f"{match['owner']}/{match['name']}/{match['provider']}".lower() + (f"//{folder}" if folder else "")


def _list_instances(call: Resource, folder: Folder) -> Iterator[Resource]:
    """Yield the instances of a module call. If their number is unknown, yield the call itself."""
    values = Values(folder)
    if values.attribute(call.body, "count") == 0 or values.attribute(call.body, "for_each") in ([], {}):
        return
    yield from instances_by_key(call, folder).values() or [call]
