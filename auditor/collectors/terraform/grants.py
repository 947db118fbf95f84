"""Determine which identity a trust policy gives access to, and whether it belongs to production, judging by names."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Literal

from auditor.analysis.vocabulary.stages import names_other_environment, names_production, names_reader
from auditor.collectors.terraform.instances import instances_by_key
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.values import Ref, Values, to_outline

_NAMES = ("name", "name_prefix", "account_id", "display_name")
IDENTITY_ARGUMENTS = (
    "service_account_id",
    "application_id",
    "application_object_id",
    "user_assigned_identity_id",
    "parent_id",
)
"""Arguments that name the identity in a role binding or credential."""

_REFERENCE = re.compile(r"\$\{((?:data\.)?[^.{}]+\.[^.{}]+)\.?([^{}]*)\}")


def find_identity(resource: Resource, folder: Folder) -> str:
    """Return the identity that a resource gives access to: `${ADDRESS}` of its resource, or its ID as written. Return
    "" if it is unknown."""
    arguments = (Values(folder).attribute(resource.body, name) for name in IDENTITY_ARGUMENTS)
    written_id = next((to_outline(value) for value in arguments if value is not None), "")
    reference = _REFERENCE.search(written_id)
    identity = folder.resources.get(reference[1]) if reference is not None else None
    if reference is None or identity is None:
        return "" if "${...}" in written_id else written_id
    if not identity.repeated:
        return f"${{{identity.address}}}"
    return f"${{{identity.address}.{reference[2]}}}" if reference[2] in instances_by_key(identity, folder) else ""


def find_environment(
    resource: Resource, folder: Folder, module: str, path: str
) -> Literal["production", "another", ""]:
    """Return the environment of an identity, judging by the most specific name that indicates one.

    The order is: identity, resource, `module` (an address), folders in `path`.
    """
    for name in (*_list_names(resource, folder), *module.split(".")[::-1], *Path(path).parts[::-1]):
        if names_reader(name) or names_other_environment(name):
            return "another"
        if names_production(name):
            return "production"
    return ""


def _list_names(resource: Resource, folder: Folder) -> Iterator[str]:
    values = Values(folder)
    for argument in IDENTITY_ARGUMENTS:
        value = values.attribute(resource.body, argument)
        identity = folder.resources.get(value.address) if isinstance(value, Ref) else None
        if identity is not None:
            yield from _resource_names(identity, values)
        elif isinstance(value, str):
            yield value
    yield from _resource_names(resource, values)


def _resource_names(resource: Resource, values: Values) -> Iterator[str]:
    yield from (value for name in _NAMES if isinstance(value := values.attribute(resource.body, name), str))
    yield resource.name
