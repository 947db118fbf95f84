"""Search the text of Terraform files for cloud trust policies."""

import re

_FEDERATION = re.compile(
    rb"workload_identity_pool|openid_connect_provider|oidc-provider/|AssumeRoleWithWebIdentity"
    rb"|federated_identity_credential|assume_role_policy[^\n]{0,200}file\(|\benable_(?:github_|bitbucket_)?oidc\b"
)
_FEDERATION_PARTS = (b"dentity", b"openid", b"oidc", b"assume_role_policy")
"""Each match of `_FEDERATION` contains one of these texts."""
_FEDERATED_IDENTITY = re.compile(
    rb"principal(?:Set)?://iam\.googleapis\.com/(?![^\n]{0,300}(?:svc\.id\.goog|workforce))|token\.actions\.githubusercontent\.com"
)
"""An identity in a workload identity pool that is neither a workload of GKE nor a person, or the issuer of GitHub."""
_MODULE_SOURCE = re.compile(rb'''(?m)(?:^|[{,])[ \t]*"?source"?[ \t]*[=:][ \t]*"([^"\n]{1,300})"''')
_FEDERATION_MODULE = re.compile(r"oidc|federat|workload[-_ ]?identity|(?:^|[-_/])wif(?:$|[-_/])", re.IGNORECASE)
_CLUSTER_MODULE = re.compile(
    r"irsa|service[-_]accounts?\b|pod[-_]identity|kubernetes|(?:^|[-_/])(?:eks|gke|aks)(?:$|[-_/])", re.IGNORECASE
)
_HOST = re.compile(r"^(?:\w+::)?(?:[\w+]+://)?(?:[^/@]*@)?[\w-]+(?:\.[\w-]+)+(?::\d+)?[/:]")
"""The beginning of a module source, up to its host. Each module on GitHub has `github` in its host."""
_CI_MODULE = re.compile(r"git(?:hub|lab)|gocdnext|pipeline|deploy|actions|(?:^|[-_/])ci(?:$|[-_/])", re.IGNORECASE)
_PUBLIC_PRINCIPAL = re.compile(rb"""(?:Principal|AWS|identifiers)["']?[ \t]*[=:]\s*(?:\[\s*)?\\?["']\*""")
"""A principal that includes everyone, in an AWS policy."""
_ACCOUNT_PRINCIPAL = re.compile(rb"""\bAWS\\?["']?[ \t]*[=:]|\btype["']?[ \t]*[=:][ \t]*["']AWS["']""")
"""A principal that is an account, role or user, in an AWS policy. Most roles are only for services of AWS."""
_TOP_LEVEL_BLOCK = re.compile(rb"(?m)^(?=[a-z]+[ \t]+[\"{])")
"""The beginning of a block at the top level."""
_IMPERSONATION_ROLE = re.compile(
    rb"roles/iam\.(?:workloadIdentityUser|serviceAccountTokenCreator|serviceAccountUser)\b"
)
"""Google roles that allow one identity to act as another."""


def has_external_trust(data: bytes) -> bool:
    """Return whether external identities, or everyone, can access a cloud account."""
    return (
        (any(part in data for part in _FEDERATION_PARTS) and _FEDERATION.search(data) is not None)
        or names_federated_identity(data)
        or (b"roles/iam.workloadIdentityUser" in data and b"svc.id.goog" not in data)
        or (b"sts:AssumeRole" in data and _PUBLIC_PRINCIPAL.search(data) is not None)
        or any(map(suggests_federation, list_module_sources(data)))
    )


def names_federated_identity(data: bytes) -> bool:
    """Return whether a text contains an identity of a CI system, or its issuer."""
    return (b"://iam." in data or b"token.actions." in data) and _FEDERATED_IDENTITY.search(data) is not None


def list_module_sources(data: bytes) -> list[str]:
    """Return the values of all arguments `source` in a file."""
    return [source.decode("utf-8", "replace") for source in _MODULE_SOURCE.findall(data)]


def suggests_federation(source: str, name: str = "") -> bool:
    """Return whether the source or name of a module suggests that it gives CI pipelines access to a cloud account.

    Modules that give access to workloads of a cluster are no such modules.
    """
    source = _HOST.sub("", source, count=1)
    words = f"{source} {name}"
    is_for_cluster = _CLUSTER_MODULE.search(words) is not None and _CI_MODULE.search(words) is None
    return not is_for_cluster and any(map(_FEDERATION_MODULE.search, (source, name)))


def has_trust_policy(data: bytes) -> bool:
    """Return whether anyone except services of the cloud provider can assume a role."""
    return (
        has_external_trust(data)
        or _IMPERSONATION_ROLE.search(data) is not None
        or any(
            b"sts:AssumeRole" in block and _ACCOUNT_PRINCIPAL.search(block) is not None
            for block in _TOP_LEVEL_BLOCK.split(data)
        )
    )
