"""Workload identity pools that modules for Google Cloud create."""

from collections.abc import Callable, Iterator

from auditor.collectors.terraform.modules import Resource
from auditor.collectors.terraform.published_modules.arguments import Arguments
from auditor.collectors.terraform.values import Unknown, to_outline

_PROVIDER = "google_iam_workload_identity_pool_provider"
_MEMBER = "google_service_account_iam_member"
_CLAIMS = {"google.subject": "sub", "attribute.actor": "actor", "attribute.aud": "aud"}
_DEFAULT_MAPPING = {key: f"assertion.{claim}" for key, claim in _CLAIMS.items()} | {
    "attribute.repository": "assertion.repository"
}


# upstream: terraform-google-modules/terraform-google-github-actions-runners modules/gh-oidc/main.tf, since 2.0
def _github_pool(arguments: Arguments) -> Iterator[Resource]:
    """Yield the provider of the pool, and the service accounts that its identities can use."""
    pool = arguments.get("pool_id", "")
    provider = {
        "workload_identity_pool_id": pool,
        "attribute_condition": arguments.get("attribute_condition"),
        "attribute_mapping": arguments.get("attribute_mapping", _DEFAULT_MAPPING),
    }
    issuer = arguments.get("issuer_uri", "https://token.actions.githubusercontent.com")
    yield arguments.resource(_PROVIDER, "main", provider, "attribute_condition", {"oidc": {"issuer_uri": issuer}})
    members = f"principalSet://iam.googleapis.com/{to_outline(pool)}"
    arguments.outputs["pool_name"] = pool
    accounts = arguments.get("sa_mapping", {})
    for key, account in accounts.items() if isinstance(accounts, dict) else [("", accounts)]:
        if isinstance(account, dict):
            member: object = f"{members}/{to_outline(account.get('attribute'))}"
        else:
            member = Unknown("the service accounts are known only when Terraform runs", members)
        attributes = {
            "service_account_id": account.get("sa_name") if isinstance(account, dict) else None,
            "role": "roles/iam.workloadIdentityUser",
            "member": member,
        }
        yield arguments.resource(_MEMBER, f'wif-sa["{key}"]', attributes, "sa_mapping")


def _cluster_identity(_: Arguments) -> Iterator[Resource]:
    """Yield nothing, because only workloads of a cluster can use the service account."""
    yield from ()


_GKE = "terraform-google-modules/kubernetes-engine/google//modules/"
MODULES: dict[str, Callable[[Arguments], Iterator[Resource]]] = {
    "terraform-google-modules/github-actions-runners/google//modules/gh-oidc": _github_pool,
    f"{_GKE}workload-identity": _cluster_identity,
}
