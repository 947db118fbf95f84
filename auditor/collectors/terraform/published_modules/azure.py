"""Federated credentials that modules for Azure create."""

from collections.abc import Callable, Iterator
from typing import Any

from auditor.collectors.terraform.modules import Resource
from auditor.collectors.terraform.published_modules.arguments import Arguments
from auditor.collectors.terraform.values import Unknown, to_outline

_GITHUB = "https://token.actions.githubusercontent.com"


# upstream: Azure/terraform-azurerm-avm-res-managedidentity-userassignedidentity main.tf, since 0.4
def _managed_identity(arguments: Arguments) -> Iterator[Resource]:
    name = "federated_identity_credentials"
    credentials = arguments.get(name, {})
    for key, credential in credentials.items() if isinstance(credentials, dict) else [("", credentials)]:
        known = credential if isinstance(credential, dict) else {"issuer": credential, "subject": credential}
        attributes = {"name": arguments.get("name"), "issuer": known.get("issuer"), "subject": known.get("subject")}
        yield arguments.resource("azurerm_federated_identity_credential", f'this["{key}"]', attributes, name)


# upstream: ned1313/terraform-azuread-github_oidc main.tf, since 1.0
def _github_application(arguments: Arguments) -> Iterator[Resource]:
    """Yield a credential for each branch, tag and environment. Before version 2, there was only one of them."""
    repository = to_outline(arguments.get("repository_name"))
    for prefix, names in {
        "ref:refs/heads/": ("ref_branches", "ref_branch"),
        "ref:refs/tags/": ("ref_tags", "ref_tag"),
        "environment:": ("environment_names", "environment_name"),
    }.items():
        for name in names:
            for value in arguments.list(name):
                yield _github_credential(arguments, f"repo:{repository}:{prefix}{to_outline(value)}", name)
    if arguments.get("create_pr_identity") is True or arguments.get("entity_type") == "pull_request":
        yield _github_credential(arguments, f"repo:{repository}:pull_request", "entity_type")


def _github_credential(arguments: Arguments, subject: str, located_at: str) -> Resource:
    attributes: dict[str, Any] = {
        "display_name": arguments.get("identity_name"),
        "issuer": _GITHUB,
        "subject": Unknown("it is known only when Terraform runs", subject) if "${" in subject else subject,
    }
    kind = "azuread_application_federated_identity_credential"
    return arguments.resource(kind, f'this["{subject}"]', attributes, located_at)


MODULES: dict[str, Callable[[Arguments], Iterator[Resource]]] = {
    "azure/avm-res-managedidentity-userassignedidentity/azurerm": _managed_identity,
    "ned1313/github_oidc/azuread": _github_application,
}
