"""Roles, pools and credentials that modules of the public registry create."""

import pytest

from auditor.readers.text.hcl.trusts import has_external_trust
from tests.collectors.terraform.collecting import collect, pins

__all__ = ["collect"]
GITHUB = "GitHub Actions"
IAM = "terraform-aws-modules/iam/aws//modules/"
MAIN = "repo:my-org/pay:ref:refs/heads/main"
ANY = "repo:my-org/pay:*"
EKS_PROVIDER = '{ main = { provider_arn = module.eks.oidc_provider_arn, namespace_service_accounts = ["a:b"] } }'


def call(source: str, **arguments: str) -> str:
    lines = "".join(f"  {name} = {value}\n" for name, value in arguments.items())
    return f'module "ship" {{\n  source = "{source}"\n{lines}}}\n'


def result(collect, text):
    """Return product and subject of each trust, and the kinds of gaps."""
    facts, gaps = collect({"infra/main.tf": text}, paths=["infra"])
    subjects = {
        (fact.product, *((pin.how, *pin.values) for pin in fact.pins or () if pin.claim == "sub"))
        for fact in facts.values()
    }
    return subjects, {gap.kind for gap in gaps}


@pytest.mark.parametrize(
    ("source", "arguments", "expected"),
    [
        ("iam-github-oidc-role", {"subjects": '["my-org/pay:*"]'}, (GITHUB, ("pattern", ANY))),
        ("iam-github-oidc-role", {"subjects": f'["{MAIN}"]'}, (GITHUB, ("equals", MAIN))),
        ("iam-github-oidc-role", {}, (GITHUB,)),
        (
            "iam-github-oidc-role",
            {"subjects": f'["{MAIN}"]', "subject_condition": '"StringEquals"'},
            (GITHUB, ("equals", MAIN)),
        ),
        (
            "iam-role",
            {"enable_github_oidc": "true", "oidc_wildcard_subjects": '["my-org/pay:*"]'},
            (GITHUB, ("pattern", ANY)),
        ),
        ("iam-role", {"enable_github_oidc": "true", "oidc_subjects": f'["{MAIN}"]'}, (GITHUB, ("equals", MAIN))),
        (
            "iam-role",
            {
                "enable_oidc": "true",
                "oidc_provider_urls": '["https://token.actions.githubusercontent.com"]',
                "oidc_wildcard_subjects": f'["{ANY}"]',
            },
            (GITHUB, ("pattern", ANY)),
        ),
        (
            "iam-role",
            {
                "trust_policy_permissions": """{ ci = {
                  actions = ["sts:AssumeRoleWithWebIdentity"]
                  principals = [{ type = "Federated"
                    identifiers = ["arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com"] }]
                  condition = [{ test = "StringLike", variable = "token.actions.githubusercontent.com:sub"
                    values = ["repo:my-org/pay:*"] }] } }"""
            },
            (GITHUB, ("pattern", ANY)),
        ),
        (
            "iam-assumable-role-with-oidc",
            {
                "create_role": "true",
                "provider_url": '"token.actions.githubusercontent.com"',
                "oidc_subjects_with_wildcards": f'["{ANY}"]',
            },
            (GITHUB, ("pattern", ANY)),
        ),
        (
            "iam-assumable-role-with-oidc",
            {
                "create_role": "true",
                "provider_urls": '["https://token.actions.githubusercontent.com"]',
                "oidc_fully_qualified_subjects": f'["{MAIN}"]',
            },
            (GITHUB, ("equals", MAIN)),
        ),
    ],
)
def test_roles_of_aws_modules(collect, source, arguments, expected):
    text = call(IAM + source, **arguments)
    assert result(collect, text) == ({expected}, set())


@pytest.mark.parametrize(
    ("source", "arguments"),
    [
        (f"{IAM}iam-github-oidc-provider", {}),
        (f"{IAM}iam-oidc-provider", {}),
        (f"{IAM}iam-role-for-service-accounts-eks", {"oidc_providers": EKS_PROVIDER}),
        (f"{IAM}iam-role-for-service-accounts", {"oidc_providers": EKS_PROVIDER}),
        (f"{IAM}iam-eks-role", {"cluster_service_accounts": '{ main = ["a:b"] }'}),
        (f"{IAM}iam-github-oidc-role", {"create": "false", "subjects": '["my-org/pay:*"]'}),
        (f"{IAM}iam-github-oidc-role", {"count": "0", "subjects": '["my-org/pay:*"]'}),
        (f"{IAM}iam-role", {"trust_policy_permissions": '{ a = { actions = ["sts:AssumeRole"] } }'}),
        ("terraform-aws-modules/eks-pod-identity/aws", {"name": '"dns"'}),
        ("terraform-google-modules/kubernetes-engine/google//modules/workload-identity", {}),
        ("Azure/avm-res-managedidentity-userassignedidentity/azurerm", {"name": '"app"'}),
    ],
)
def test_modules_without_access_for_pipelines(collect, source, arguments):
    assert result(collect, call(source, **arguments)) == (set(), set())


@pytest.mark.parametrize(
    ("name", "gaps"),
    [
        ("terraform-aws-oidc-role", {"federation_trust"}),
        ("terraform-aws-github-oidc", {"federation_trust"}),
        ("terraform-aws-irsa-github-oidc", {"federation_trust"}),
        ("terraform-aws-irsa-oidc", set()),
    ],
)
@pytest.mark.parametrize(
    "source",
    [
        "git::https://github.com/acme/{}.git?ref=v1",
        "git::ssh://git@gitlab.acme.example:2222/acme/{}.git",
        "git@github.com:acme/{}.git",
        "github.com/acme/{}",
        "acme/{}/aws",
    ],
)
def test_modules_that_cannot_be_read(collect, source, name, gaps):
    """Their name decides. IRSA gives roles to service accounts of a cluster, not to pipelines."""
    assert result(collect, call(source.format(name))) == (set(), gaps)


@pytest.mark.parametrize(
    "subjects",
    ['["system:serviceaccount:kube-system:external-dns"]', "[var.subject]", "var.subjects"],
)
def test_roles_for_service_accounts_are_no_roles_for_pipelines(collect, subjects):
    """The issuer is an output of the cluster's module."""
    arguments = {
        "create_role": "true",
        "provider_url": 'replace(module.eks.cluster_oidc_issuer_url, "https://", "")',
        "oidc_fully_qualified_subjects": subjects,
    }
    products = {product for product, *_ in result(collect, call(f"{IAM}iam-assumable-role-with-oidc", **arguments))[0]}
    assert products == {"EKS"}


@pytest.mark.parametrize(
    "source",
    [
        f"registry.terraform.io/{IAM}iam-github-oidc-role",
        "git::https://github.com/terraform-aws-modules/terraform-aws-iam.git//modules/iam-github-oidc-role?ref=v5.44.0",
        "github.com/terraform-aws-modules/terraform-aws-iam//modules/iam-github-oidc-role",
        "git@github.com:terraform-aws-modules/terraform-aws-iam.git//modules/iam-github-oidc-role",
    ],
)
def test_ways_to_name_a_module(collect, source):
    assert result(collect, call(source, subjects='["my-org/pay:*"]')) == ({(GITHUB, ("pattern", ANY))}, set())


def test_other_modules_are_unknown(collect):
    """A fork can create other resources."""
    source = "github.com/acme/terraform-aws-iam//modules/iam-github-oidc-role"
    assert result(collect, call(source, subjects='["my-org/pay:*"]')) == (set(), {"federation_trust"})


def test_instances_of_a_module(collect):
    """Each instance has its own ID. The location is that of the subjects."""
    arguments = {"for_each": '{ a = "main", b = "*" }', "subjects": '["my-org/pay:ref:refs/heads/${each.value}"]'}
    facts, _ = collect({"infra/main.tf": call(f"{IAM}iam-github-oidc-role", **arguments)}, paths=["infra"])
    assert {identity.partition("#")[2]: fact.at.line for identity, fact in facts.items()} == {
        'module.ship["a"].aws_iam_role.this': 4,
        'module.ship["b"].aws_iam_role.this': 4,
    }


def test_a_module_that_a_module_calls(collect):
    inner = 'variable "repo" {}\n' + call(f"{IAM}iam-github-oidc-role", subjects='["${var.repo}:*"]')
    outer = 'module "role" {\n  source = "../role"\n  repo = "my-org/pay"\n}\n'
    facts, gaps = collect({"role/main.tf": inner, "prod/main.tf": outer})
    assert [(fact.product, [pin.values for pin in fact.pins if pin.claim == "sub"]) for fact in facts.values()] == [
        (GITHUB, [[ANY]])
    ]
    assert gaps == []


def test_unknown_subjects_are_a_gap(collect):
    text = 'variable "subjects" {}\n' + call(f"{IAM}iam-github-oidc-role", subjects="var.subjects")
    assert result(collect, text)[1] == {"federation_trust.pins", "federation_trust.any_branch"}


GH_OIDC = "terraform-google-modules/github-actions-runners/google//modules/gh-oidc"
ACCOUNT = '{{ ship = {{ sa_name = "projects/p/serviceAccounts/ship", attribute = "{}" }} }}'


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (
            {"sa_mapping": ACCOUNT.format("attribute.repository/my-org/pay")},
            {("repository", "equals", ("my-org/pay",))},
        ),
        ({"sa_mapping": ACCOUNT.format("*")}, set()),
        ({}, set()),
        ({"attribute_condition": f"\"assertion.sub == '{MAIN}'\"", "sa_mapping": ACCOUNT.format("*")}, {MAIN}),
    ],
)
def test_pools_of_the_google_module(collect, arguments, expected):
    text = call(GH_OIDC, pool_id='"ci"', provider_id='"github"', **arguments)
    facts, gaps = collect({"infra/main.tf": text}, paths=["infra"])
    (fact,) = facts.values()
    values = {pin.values[0] for pin in fact.pins if pin.claim == "sub"} if expected == {MAIN} else pins(fact)
    assert (fact.product, values, gaps) == (GITHUB, expected, [])


def test_a_binding_to_the_pool_of_the_google_module(collect):
    text = (
        call(GH_OIDC, pool_id='"ci"', provider_id='"github"')
        + """
resource "google_service_account_iam_member" "ship" {
  service_account_id = "ship"
  role               = "roles/iam.workloadIdentityUser"
  member             = "principalSet://iam.googleapis.com/${module.ship.pool_name}/attribute.repository/my-org/pay"
}
"""
    )
    facts, gaps = collect({"infra/main.tf": text}, paths=["infra"])
    assert [pins(fact) for fact in facts.values()] == [{("repository", "equals", ("my-org/pay",))}]
    assert gaps == []


AVM = "Azure/avm-res-managedidentity-userassignedidentity/azurerm"
CREDENTIAL = '{{ ci = {{ name = "ci", audience = ["a"], issuer = {}, subject = "{}" }} }}'
GITHUB_URL = '"https://token.actions.githubusercontent.com"'


@pytest.mark.parametrize(
    ("source", "arguments", "expected"),
    [
        (AVM, {"federated_identity_credentials": CREDENTIAL.format(GITHUB_URL, MAIN)}, (GITHUB, ("equals", MAIN))),
        (
            AVM,
            {
                "federated_identity_credentials": CREDENTIAL.format(
                    "module.aks.oidc_issuer_url", "system:serviceaccount:a:b"
                )
            },
            ("Kubernetes", ("equals", "system:serviceaccount:a:b")),
        ),
        (
            "ned1313/github_oidc/azuread",
            {"entity_type": '"ref"', "repository_name": '"my-org/pay"', "ref_branch": '"main"'},
            (GITHUB, ("equals", MAIN)),
        ),
        (
            "ned1313/github_oidc/azuread",
            {"entity_type": '"pull_request"', "repository_name": '"my-org/pay"'},
            (GITHUB, ("equals", "repo:my-org/pay:pull_request")),
        ),
    ],
)
def test_credentials_of_azure_modules(collect, source, arguments, expected):
    assert result(collect, call(source, **arguments))[0] == {expected}


@pytest.mark.parametrize(
    ("text", "found"),
    [
        (call(f"{IAM}iam-github-oidc-role"), True),
        (call(f"{IAM}iam-role", enable_github_oidc="true"), True),
        (call(GH_OIDC), True),
        (call("github.com/acme/github-oidc-role"), True),
        (call(f"{IAM}iam-role-for-service-accounts-eks"), False),
        (call("terraform-google-modules/kubernetes-engine/google//modules/workload-identity"), False),
        (call(f"{IAM}iam-policy"), False),
    ],
)
def test_files_that_call_such_modules_are_found(text, found):
    assert has_external_trust(text.encode()) is found
