"""Find the cloud roles that a job passes to an action, workflow or tool, which then requests the OIDC token itself."""

import re
from collections.abc import Iterator, Mapping
from typing import Literal

from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.federation import CloudLogin
from auditor.readers.text.located import Text
from auditor.readers.text.redact import remove_secrets

_AWS_INPUT = re.compile(r"role_to_assume|(?:assume|aws|ecr|iam|oidc)_role(?:_arn)?$")
_AWS_ROLE = re.compile(r"arn:aws[\w-]*:iam::[^:]+:role/")
_AZURE_INPUT = re.compile(r"(?:arm|az|azure)_client_id")
_FOR_WORKLOAD = re.compile(r"exec|task|service|instance|lambda|function|runtime|cfn|cloudformation")
"""Inputs for the role of the deployed application."""


def list_passed_roles(inputs: Mapping[str, Text], lookup: Lookup) -> Iterator[CloudLogin]:
    """Yield the roles in the inputs of an action or workflow that was not read."""
    if not inputs or not permissions_of(lookup.node).allows_write("id-token"):
        return
    texts = {key.lower().replace("-", "_"): text for key, text in inputs.items()}
    has_provider = any(key.endswith("identity_provider") for key in texts)
    for key, text in texts.items():
        role = remove_secrets(" ".join(lookup.fill(text.text).split()))[:300]
        if role and (cloud := _find_cloud(key, role, has_provider=has_provider)):
            yield CloudLogin(cloud=cloud, role=role, at=text.at)


def _find_cloud(key: str, role: str, *, has_provider: bool) -> Literal["aws", "azure", "gcp"] | None:
    if (_AWS_INPUT.search(key) or _AWS_ROLE.match(role)) and not _FOR_WORKLOAD.search(key):
        return "aws"
    if has_provider and key.removesuffix("_email").endswith("service_account"):
        return "gcp"
    return "azure" if _AZURE_INPUT.fullmatch(key) else None


def list_provider_roles(lookup: Lookup) -> Iterator[CloudLogin]:
    """Yield the role that the Azure provider of Terraform or Pulumi reads from the variables of a step."""
    env = {key: text for layer in reversed(lookup.env) for key, text in layer.items()}
    if "ARM_CLIENT_ID" in env and "ARM_USE_OIDC" in env and lookup.fill(env["ARM_USE_OIDC"].text).lower() == "true":
        yield from list_passed_roles({"ARM_CLIENT_ID": env["ARM_CLIENT_ID"]}, lookup)
