"""Find AWS roles that identities of an OIDC provider can assume."""

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

from auditor.collectors.terraform.aws_conditions import convert_conditions, find_issuer_host
from auditor.collectors.terraform.aws_policies import as_list, read_statements
from auditor.collectors.terraform.formulas import TRUE, Formula, all_of, any_of, negate
from auditor.collectors.terraform.instances import list_instances
from auditor.collectors.terraform.issuers import ACCOUNTS
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Unknown, Values, as_unknown, to_text
from auditor.model.place import At
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "aws.yaml")

PROVIDER = "aws_iam_openid_connect_provider"
ASSUME_WITH_TOKEN, ASSUME_BY_ACCOUNT = "sts:assumerolewithwebidentity", "sts:assumerole"
EKS = "https://oidc.eks.amazonaws.com"
_REQUEST_KEYS = _LISTS.words("request_keys")
"""Condition keys that do not depend on the caller, so that everyone can satisfy them."""
_ARN = re.compile(r"arn:[^:]*:iam::[^:]*:oidc-provider/(.+)", re.DOTALL)
_ACCOUNT = re.compile(r"arn:[^:]*:iam::(\d{12}):")
_REFERENCE = re.compile(r"\$\{([^}]*?)(?:\.(?:arn|url|id))?\}")
_CLUSTER = re.compile(r"\$\{[^}]*(?:\beks|eks\b|_eks_|cluster)[^}]*\}", re.IGNORECASE)
"""A reference to a value that is named after a cluster."""


def find_trusts(folder: Folder) -> Iterator[Trust]:
    """Yield one trust for each role and issuer. The statements that allow access are its alternatives."""
    values = Values(folder)
    for resource in list_instances(folder):
        policy = resource.body.attributes.get("assume_role_policy")
        if resource.type != "aws_iam_role" or resource.data or policy is None:
            continue
        at = resource.at(policy.line, policy.column)
        policy_statements, location = read_statements(values.evaluate(policy), folder, values, at)
        if isinstance(policy_statements, Unknown):
            yield Trust("aws", resource, policy_statements, policy_statements, at)
        else:
            yield from _find_role_trusts(resource, policy_statements, values, location)


def _find_role_trusts(
    resource: Resource, policy_statements: list[dict[str, Any]], values: Values, at: At
) -> Iterator[Trust]:
    """Yield the trusts of a role: what is allowed and not denied.

    A statement that cannot be read is a separate trust, because it does not restrict the other statements.
    """
    applying = [statement for statement in policy_statements if _applies_to(statement, ASSUME_WITH_TOKEN)]
    allowed = [statement for statement in applying if statement.get("Effect", "Allow") == "Allow"]
    denied = [statement for statement in applying if statement.get("Effect") == "Deny"]
    allowed_by_issuer: dict[str | Unknown, list[dict[str, Any]]] = {}
    for statement in allowed:
        for principal in _oidc_principals(statement):
            allowed_by_issuer.setdefault(_find_issuer(principal, values), []).append(statement)
    for issuer, issuer_statements in allowed_by_issuer.items():
        alternatives = [convert_conditions(statement, issuer, at) for statement in issuer_statements]
        issuer_host = find_issuer_host(issuer_statements) if isinstance(issuer, Unknown) else ""
        issuer_url = f"https://{issuer_host}" if issuer_host else _cluster_issuer(issuer)
        host = issuer.removeprefix("https://") if isinstance(issuer, str) else "?"
        name = f"@{host}" if len(allowed_by_issuer) > 1 else ""
        denials = [convert_conditions(each, issuer, at) for each in denied if _denies_issuer(each, issuer, values)]
        unknown = next((formula for formula in (*denials, *alternatives) if isinstance(formula, Unknown)), None)
        formulas = [formula for formula in alternatives if isinstance(formula, Formula)]
        if any(isinstance(formula, Unknown) for formula in denials):  # it may restrict each alternative
            formulas = []
        if formulas:
            allowing = formulas[0] if len(formulas) == 1 else any_of(*formulas, at=at)
            condition = all_of(allowing, *(negate(formula) for formula in denials if isinstance(formula, Formula)))
            yield Trust("aws", resource, issuer_url, condition, at, name, account=_find_account(issuer_statements))
        if unknown is not None:
            yield Trust("aws", resource, issuer_url, unknown, at, f"{name}|unread" if formulas else name)
    if _allows_every_account(policy_statements):
        reason = "A statement allows every AWS account to assume the role."
        yield Trust("aws", resource, ACCOUNTS, TRUE, at, "|accounts" if allowed_by_issuer else "", beside=reason)


def _find_account(statements: list[dict[str, Any]]) -> str:
    """Return the account in the ARN of the OIDC provider, which is that of the role, or "" if it is unknown."""
    principals = (to_text(principal) for statement in statements for principal in _oidc_principals(statement))
    return next((match[1] for principal in principals if (match := _ACCOUNT.match(principal))), "")


def _allows_every_account(policy_statements: list[dict[str, Any]]) -> bool:
    """Return whether every AWS account can assume the role.

    False if a condition depends on the caller, or if a statement denies everyone, or everyone except some.
    """
    applicable = [statement for statement in policy_statements if _applies_to(statement, ASSUME_BY_ACCOUNT)]
    return not any(map(_denies_everyone, applicable)) and any(
        statement.get("Effect", "Allow") == "Allow"
        and _is_everyone(statement.get("Principal"))
        and not _depends_on_caller(statement.get("Condition"))
        for statement in applicable
    )


def _denies_everyone(statement: dict[str, Any]) -> bool:
    """Return whether a statement denies everyone, or everyone except some.

    A statement with a condition for the request does not, because every caller can send another request. For example,
    `aws:SecureTransport` only requires HTTPS.
    """
    condition = statement.get("Condition")
    tests = condition.values() if isinstance(condition, dict) else ()
    keys = {to_text(key).lower() for test in tests if isinstance(test, dict) for key in test}
    return (
        statement.get("Effect") == "Deny"
        and ("NotPrincipal" in statement or _is_everyone(statement.get("Principal")))
        and keys.isdisjoint(_REQUEST_KEYS)
    )


def _depends_on_caller(condition: Any) -> bool:
    """Return whether a condition depends on the caller. True if it cannot be read."""
    if not isinstance(condition, dict) or not all(isinstance(keys, dict) for keys in condition.values()):
        return bool(condition)
    return any(
        to_text(key).lower() not in _REQUEST_KEYS and ("*" not in as_list(values) or "not" in to_text(operator).lower())
        for operator, keys in condition.items()
        for key, values in keys.items()
    )


def _is_everyone(principal: Any) -> bool:
    if isinstance(principal, dict):
        return "*" in as_list(principal.get("AWS")) or "*" in as_list(principal.get("*"))
    return bool(principal == "*")


def _applies_to(statement: dict[str, Any], action: str) -> bool:
    """Return whether a statement applies to an action."""
    for key in ("Action", "NotAction"):
        patterns = [
            to_text(pattern).lower() for pattern in as_list(statement.get(key)) if not isinstance(pattern, Unknown)
        ]
        if patterns:
            return any(fnmatchcase(action, pattern.replace("[", "[[]")) for pattern in patterns) is (key == "Action")
    return False


def _oidc_principals(statement: dict[str, Any]) -> list[Any]:
    principal = statement.get("Principal")
    principals = as_list(principal.get("Federated")) if isinstance(principal, dict) else []
    return [
        name
        for name in principals
        if "saml-provider/" not in to_text(name)
        and (not to_text(name).endswith(".amazonaws.com") or "oidc-provider" in to_text(name))
    ]


def _denies_issuer(statement: dict[str, Any], issuer: str | Unknown, values: Values) -> bool:
    """Return whether a deny statement applies to identities of this issuer."""
    principal = statement.get("Principal")
    if not isinstance(principal, dict) or _is_everyone(principal):
        return principal is not None
    return any(_find_issuer(name, values) == issuer for name in _oidc_principals(statement))


def _cluster_issuer(issuer: str | Unknown) -> str | Unknown:
    """Return the issuer of EKS if an unknown issuer is named after a cluster, such as `module.eks.oidc_provider_arn`."""
    return EKS if isinstance(issuer, Unknown) and _CLUSTER.search(issuer.known) else issuer


def _find_issuer(principal: Any, values: Values) -> str | Unknown:
    if isinstance(principal, Unknown):
        return principal
    arn = _ARN.fullmatch(to_text(principal))
    name = arn[1] if arn is not None else to_text(principal)
    reference = _REFERENCE.fullmatch(name)
    if reference is None:
        if "$" not in name and (arn is not None or "/" not in name):
            return "https://" + name
        return Unknown(f"the provider {clip(to_text(principal))} is unknown", name)
    provider = values.folder.resources.get(reference[1])
    if provider is None or provider.type != PROVIDER:
        return (
            EKS if "aws_eks_cluster" in reference[1] else Unknown(f"{reference[1]} is not defined in these files", name)
        )
    url = values.attribute(provider.body, "url")
    if isinstance(url, str) and "$" not in url:
        return url if url.startswith("https://") else "https://" + url
    return EKS if "aws_eks_cluster" in to_text(url) else as_unknown(url, "its URL")
