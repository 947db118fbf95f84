"""Determine which product issues a token, from the URL of the issuer or the format of the required subjects."""

import re

from auditor.analysis.oidc_subjects import parse_subject
from auditor.collectors.terraform.formulas import Term

GOCDNEXT, GITHUB = "gocdnext", "GitHub Actions"
ACCOUNTS = "https://sts.amazonaws.com"
"""The issuer for roles that every AWS account can assume. It is not a real issuer of tokens."""
ANY = "any"
"""The product for roles without a condition, for which the issuer does not matter."""
_ADDRESSES = {
    r"token\.actions\.githubusercontent\.com(/.*)?|token\.actions\.[^./]+\.ghe\.com(/.*)?|[^/]+/_services/token": GITHUB,
    r"sts\.amazonaws\.com": "AWS",
    r"gitlab\.com": "GitLab",
    r"accounts\.google\.com": "Google",
    r"app\.terraform\.io": "HCP Terraform",
    r"agent\.buildkite\.com": "Buildkite",
    r"oidc\.circleci\.com(/.*)?": "CircleCI",
    r"vstoken\.dev\.azure\.com(/.*)?": "Azure DevOps",
    r"(sts\.windows\.net|login\.microsoftonline\.com)(/.*)?": "Microsoft Entra",
    r"cognito-identity\.amazonaws\.com": "Amazon Cognito",
    r"graph\.facebook\.com": "Facebook",
    r"www\.amazon\.com": "Amazon",
    r"container\.googleapis\.com(/.*)?": "GKE",
    r"api\.bitbucket\.org(/.*)?": "Bitbucket",
    r"kubernetes\.default\.svc(\..*)?": "Kubernetes",
    r"oidc[.-]eks\.([^./]+\.)?(amazonaws\.com(\.cn)?|api\.aws)(/.*)?": "EKS",
    r"([^/]+\.)?oic\.prod-aks\.azure\.com(/.*)?|[^/]+\.azmk8s\.io(/.*)?": "AKS",
    r"[^/]+\.okta\.com(/.*)?": "Okta",
    r"[^/]+\.auth0\.com": "Auth0",
    r"(aws|saml|x509)\.invalid": "another product",
}
"""URLs of the products themselves, not of virtual machines at a cloud provider."""
_SUBJECTS = {
    "project:": GOCDNEXT,
    "system:serviceaccount:": "Kubernetes",
    "repo:": GITHUB,
    "project_path:": "GitLab",
    "organization:": "HCP Terraform",
}


def find_product(issuer: str | None, declared: list[str], subject: Term | None = None) -> str | None:
    """Return the name of the product, or None if it is unknown.

    `declared` are the URLs of gocdnext servers. Without any, every issuer that is not known as another product is
    treated as gocdnext, unless the required subjects have the format of another product.
    """
    address = _strip_scheme(issuer or "").lower()
    known_product = next((name for form, name in _ADDRESSES.items() if re.fullmatch(form, address)), None)
    if issuer is not None and _strip_scheme(issuer) in {_strip_scheme(url) for url in declared}:
        return GOCDNEXT
    values = subject.values if subject is not None else ()
    subject_product = next(
        (name for start, name in _SUBJECTS.items() if values and all(value.startswith(start) for value in values)), None
    )
    if subject_product is None and values and all(parse_subject(value).pairs for value in values):
        subject_product = GITHUB
    if issuer is None:
        return subject_product
    if known_product is None and declared:
        return "another product"
    return known_product or subject_product or GOCDNEXT


def _strip_scheme(address: str) -> str:
    return address.strip().rstrip("/").removeprefix("https://")
