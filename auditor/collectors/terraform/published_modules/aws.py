"""Roles that the modules of `terraform-aws-modules/iam` create."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from auditor.collectors.terraform.aws_policies import as_list
from auditor.collectors.terraform.modules import Resource
from auditor.collectors.terraform.published_modules.arguments import Arguments
from auditor.collectors.terraform.values import Unknown, to_outline

_GITHUB = "token.actions.githubusercontent.com"
type Conditions = dict[str, dict[str, list[Any]]] | Unknown
"""Operator -> key -> values."""


# upstream: terraform-aws-modules/terraform-aws-iam modules/iam-github-oidc-role/main.tf, up to 5
def _github_role(arguments: Arguments) -> Iterator[Resource]:
    if arguments.get("create", default=True) is False:
        return
    operator = arguments.get("subject_condition", "StringLike")
    conditions = _conditions(
        arguments,
        arguments.get("provider_url", _GITHUB),
        {to_outline(operator): list(map(_github_subject, arguments.list("subjects")))},
        "additional_trust_policy_conditions",
    )
    yield _role(arguments, [_token_statement(arguments.get("provider_url", _GITHUB), conditions)], "subjects")


# upstream: terraform-aws-modules/terraform-aws-iam modules/iam-assumable-role-with-oidc/main.tf, up to 5
def _token_role(arguments: Arguments) -> Iterator[Resource]:
    if arguments.get("create_role", default=False) is False:
        return
    exact, patterns = "oidc_fully_qualified_subjects", "oidc_subjects_with_wildcards"
    subjects = {"StringEquals": arguments.list(exact), "StringLike": arguments.list(patterns)}
    issuers = [*arguments.list("provider_urls"), *filter(None, arguments.list("provider_url"))]
    statements = [
        _token_statement(issuer, _conditions(arguments, issuer, subjects, "provider_trust_policy_conditions"))
        for issuer in issuers
    ]
    yield _role(arguments, statements, patterns if subjects["StringLike"] else exact)


# upstream: terraform-aws-modules/terraform-aws-iam modules/iam-assumable-role/main.tf, up to 5
def _custom_role(arguments: Arguments) -> Iterator[Resource]:
    """Yield a role whose trust policy is an argument. Otherwise, only accounts and services can assume it."""
    policy = arguments.get("custom_role_trust_policy", "")
    if arguments.get("create_role", default=False) is not False and policy != "":
        yield arguments.resource(
            "aws_iam_role", "this", {"assume_role_policy": policy} | _name(arguments), "custom_role_trust_policy"
        )


# upstream: terraform-aws-modules/terraform-aws-iam modules/iam-role/main.tf, since 6
def _role_of_version_6(arguments: Arguments) -> Iterator[Resource]:
    if arguments.get("create", default=True) is False:
        return
    exact, patterns = arguments.list("oidc_subjects"), arguments.list("oidc_wildcard_subjects")
    issuers: list[tuple[Any, Callable[[Any], Any]]] = []
    if arguments.get("enable_oidc", default=False) is not False:
        issuers += [(issuer, _keep_subject) for issuer in arguments.list("oidc_provider_urls")]
    if arguments.get("enable_github_oidc", default=False) is not False:
        issuers.append((arguments.get("github_provider", _GITHUB), _github_subject))
    if arguments.get("enable_bitbucket_oidc", default=False) is not False:
        issuers += [(issuer, _keep_subject) for issuer in arguments.list("oidc_provider_urls")[:1]]
    statements: list[Any] = []
    for issuer, convert in issuers:
        subjects = {"StringEquals": list(map(convert, exact)), "StringLike": list(map(convert, patterns))}
        conditions = _conditions(arguments, issuer, subjects, "trust_policy_conditions")
        statements.append(_token_statement(issuer, conditions))
    permissions = arguments.get("trust_policy_permissions", {})
    for permission in permissions.values() if isinstance(permissions, dict) else [permissions]:
        statements.append(_custom_statement(permission) if isinstance(permission, dict) else permission)
    if statements:
        yield _role(arguments, statements, "oidc_wildcard_subjects" if patterns else "oidc_subjects")


def _no_role(_: Arguments) -> Iterator[Resource]:
    """Yield nothing, because only workloads of a cluster can assume the role, or because there is no role."""
    yield from ()


def _keep_subject(subject: Any) -> Any:
    return subject


def _github_subject(subject: Any) -> Any:
    """Return a subject with the prefix `repo:`, which the module adds if it is missing."""
    text = f"repo:{to_outline(subject).removeprefix('repo:')}"
    return replace(subject, known=text) if isinstance(subject, Unknown) else text


def _conditions(arguments: Arguments, issuer: Any, subjects: dict[str, list[Any]], others: str) -> Conditions:
    """Return the conditions for the subject, and those in the argument `others`."""
    conditions: dict[str, dict[str, list[Any]]] = {}
    for operator, values in subjects.items():
        if values:
            conditions[operator] = {f"{_host(issuer)}:sub": values}
    return _add_conditions(conditions, arguments.get(others, []))


def _add_conditions(conditions: dict[str, dict[str, list[Any]]], others: Any) -> Conditions:
    for condition in as_list(others):
        if not isinstance(condition, dict):
            return condition if isinstance(condition, Unknown) else Unknown("it has an unsupported format")
        operator, key = to_outline(condition.get("test")), to_outline(condition.get("variable"))
        conditions.setdefault(operator, {}).setdefault(key, []).extend(as_list(condition.get("values")))
    return conditions


def _token_statement(issuer: Any, conditions: Conditions) -> dict[str, Any]:
    provider = issuer if isinstance(issuer, Unknown) else f"arn:aws:iam::ACCOUNT:oidc-provider/{_host(issuer)}"
    return {"Action": "sts:AssumeRoleWithWebIdentity", "Principal": {"Federated": provider}, "Condition": conditions}


def _custom_statement(permission: dict[str, Any]) -> dict[str, Any]:
    """Convert an entry of `trust_policy_permissions` into a statement."""
    principals: dict[str, list[Any]] = {}
    for principal in as_list(permission.get("principals")):
        if isinstance(principal, dict):
            principals.setdefault(to_outline(principal.get("type")), []).extend(as_list(principal.get("identifiers")))
    return {
        "Effect": permission.get("effect") or "Allow",
        "Action": permission.get("actions"),
        "NotAction": permission.get("not_actions"),
        "Principal": principals,
        "Condition": _add_conditions({}, permission.get("condition")),
    }


def _role(arguments: Arguments, statements: list[Any], located_at: str) -> Resource:
    named = arguments.get("policies")
    policies = list(named.values()) if isinstance(named, dict) else arguments.list("role_policy_arns")
    policy = {"assume_role_policy": {"Statement": statements}, "managed_policy_arns": policies}
    return arguments.resource("aws_iam_role", "this", policy | _name(arguments), located_at)


def _name(arguments: Arguments) -> dict[str, Any]:
    return {"name": arguments.get("name", arguments.get("role_name", ""))}


def _host(issuer: Any) -> str:
    return to_outline(issuer).removeprefix("https://").rstrip("/")


_IAM = "terraform-aws-modules/iam/aws//modules/"
MODULES: dict[str, Callable[[Arguments], Iterator[Resource]]] = {
    f"{_IAM}iam-github-oidc-role": _github_role,
    f"{_IAM}iam-assumable-role-with-oidc": _token_role,
    f"{_IAM}iam-assumable-role": _custom_role,
    f"{_IAM}iam-role": _role_of_version_6,
    f"{_IAM}iam-github-oidc-provider": _no_role,
    f"{_IAM}iam-oidc-provider": _no_role,
    f"{_IAM}iam-eks-role": _no_role,
    f"{_IAM}iam-role-for-service-accounts": _no_role,
    f"{_IAM}iam-role-for-service-accounts-eks": _no_role,
}
