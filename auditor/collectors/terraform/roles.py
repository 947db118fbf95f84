"""Determine the names by which a login step selects the identity of a trust policy."""

import re
from typing import Any

from auditor.collectors.terraform.grants import IDENTITY_ARGUMENTS
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Ref, Values, to_outline
from auditor.model.facts.federation import CloudRole

_UNKNOWN = re.compile(r"\$\{[^}]*\}")
_RESOURCE = re.compile(r"\$\{((?:data\.)?[^.{}]+\.[^.{}]+)[^{}]*\}")
_EMAIL = re.compile(r"([^/@]+)@([^/@]+)\.iam\.gserviceaccount\.com$")


def find_role(trust: Trust, folder: Folder) -> CloudRole:
    """Return the role, service account, provider or Azure identity that a trust policy gives access to."""
    values, resource = Values(folder), trust.resource
    if trust.cloud == "aws":
        prefix = _read(resource, values, "name_prefix")
        name = _read(resource, values, "name") or f"{prefix}*"
        return CloudRole(type="role", name=name, account=trust.account)
    written = next(filter(None, (values.attribute(resource.body, name) for name in IDENTITY_ARGUMENTS)), None)
    identity = _find_resource(written, folder)
    if trust.cloud == "azure":
        names = ("display_name", "name")
        name = next(filter(None, (_read(identity, values, name) for name in names)), "*")
        return CloudRole(type="identity", name=name, account=_read(identity, values, "client_id").strip("*"))
    if not resource.type.startswith("google_service_account_iam_"):
        return CloudRole(type="provider", name=_name_provider(trust.provider or resource, values))
    email = _EMAIL.search(_to_pattern(written))
    name, project = email.groups() if email else (_read(identity, values, key) for key in ("account_id", "project"))
    return CloudRole(
        type="service account", name=name.partition("@")[0] or "*", account="" if "*" in project else project
    )


def _name_provider(provider: Resource, values: Values) -> str:
    """Return `POOL/PROVIDER`."""
    argument = "workload_identity_pool_id"
    pool = _find_resource(values.attribute(provider.body, argument), values.folder) or provider
    names = _read(pool, values, argument), _read(provider, values, "workload_identity_pool_provider_id")
    return "/".join(name or "*" for name in names)


def _find_resource(value: Any, folder: Folder) -> Resource | None:
    """Return the resource that a value refers to."""
    if isinstance(value, Ref):
        return folder.resources.get(value.address)
    reference = _RESOURCE.search(to_outline(value))
    return folder.resources.get(reference[1]) if reference is not None else None


def _read(resource: Resource | None, values: Values, argument: str) -> str:
    """Return an argument with `*` for its unknown parts, or "" if it is not set."""
    return _to_pattern(values.attribute(resource.body, argument)) if resource is not None else ""


def _to_pattern(value: Any) -> str:
    return _UNKNOWN.sub("*", to_outline(value))[:200]
