import json

import pytest

from auditor.collectors import terraform
from auditor.model.place import source_id
from tests.collectors.terraform.collecting import (
    ROLE,
    SUB,
    collect,  # noqa: F401 (fixtures)
    pins,
)

# ruff: noqa: F811

ID = "my-org/infra/main.tf#aws_iam_role.r"


@pytest.mark.parametrize(
    ("extra", "value"),
    [
        ({}, f'"{SUB}"'),
        ({"infra/l.tf": f'locals {{\n s = "{SUB}"\n}}\n'}, "local.s"),
        ({"infra/v.tf": f'variable "s" {{\n default = "{SUB}"\n}}\n'}, "var.s"),
        ({"infra/v.tf": 'variable "s" {}\n', "infra/x.auto.tfvars": f's = "{SUB}"\n'}, "var.s"),
        (
            {"infra/v.tf": 'variable "p" {\n default = "shop"\n}\n'},
            '"project:${var.p}:pipeline:${lower("PROD")}:ref_type:branch:ref:${join("", ["ma", "in"])}"',
        ),
        ({"infra/l.tf.json": json.dumps({"locals": {"m": {"x": [SUB]}}})}, "local.m.x[0]"),
        ({}, f'true ? "{SUB}" : "x"'),
        ({}, 'format("project:%s:pipeline:prod:ref_type:branch:ref:main", "shop")'),
        ({}, '[for b in ["dev", "main"] : "project:shop:pipeline:prod:ref_type:branch:ref:${b}" if b != "dev"]'),
        ({}, f'[for i, b in ["{SUB}", "x"] : b][0]'),
        ({}, f'{{for k, v in {{x = "{SUB}"}} : "is-${{k}}" => v}}["is-x"]'),
        ({}, f'{{for v in ["{SUB}", "y"] : "x" => v...}}.x[0]'),
        ({"infra/l.tf": f'locals {{\n b = [for b in ["{SUB}"] : b]\n}}\n'}, 'flatten([for b in ["x"] : [local.b]])'),
        ({"infra/v.tf": 'variable "x" {}\n'}, f'concat([for b in var.x : "{SUB}"], [])'),
    ],
)
def test_constants_are_worked_out(collect, extra, value):
    """Locals, defaults and settings of variables, templates and plain functions."""
    facts, gaps = collect({"infra/main.tf": ROLE % value, **extra}, paths=["infra"])
    assert gaps == []
    assert pins(facts[ID]) == {
        ("sub", "equals", (SUB,)),
        ("project_slug", "equals", ("shop",)),
        ("pipeline", "equals", ("prod",)),
        ("ref", "equals", ("main",)),
    }
    assert all(pin.real for pin in facts[ID].pins)
    assert facts[ID].at.line == 3


@pytest.mark.parametrize(
    ("extra", "value"),
    [
        ({}, "var.s"),
        ({}, "local.none"),
        ({}, "local.a"),
        ({}, "each.value"),
        ({}, "module.x.sub"),
        ({}, "random_id.x.hex"),
        ({}, 'file("x")'),
        ({}, "var.x ? 1 : 2"),
        ({}, "[for x in y : x]"),
        ({}, "[for x in y : 1][0]"),
        ({}, 'join("", [for x in y : "a"])'),
        ({}, '{for x in ["a", "b"] : "k" => x}.k'),
        ({}, '{for x in y : "k" => x}.k'),
        ({"infra/bad.tf": "x {"}, f'"{SUB}"'),
        ({"infra/bad.tf": b"\xff"}, f'"{SUB}"'),
    ],
)
def test_what_the_files_do_not_settle_is_a_gap(collect, extra, value):
    """Values that Terraform only knows when it runs, and files that may hold more: the pins are unread, with a gap of each field."""
    facts, gaps = collect(
        {"infra/main.tf": ROLE % value, "infra/loop.tf": "locals {\n a = local.b\n b = local.a\n}\n", **extra},
        paths=["infra"],
    )
    assert (facts[ID].pins, facts[ID].any_branch) == (None, None)
    assert {"federation_trust.pins", "federation_trust.any_branch"} <= {gap.kind for gap in gaps if gap.path == ID}


@pytest.mark.parametrize("twice", ["[%s, %s]", "concat(%s, %s)", '["${%s[0]}${%s[0]}"]'])
def test_what_grows_at_each_level_of_a_loop_comes_to_an_end(collect, twice):
    """Thirty levels that each use a value twice would make a thousand million of it."""
    value = "x30"
    for level in range(30, 0, -1):
        value = f"[for x{level} in [{twice.replace('%s', f'x{level - 1}')}] : {value}]"
    facts, gaps = collect({"infra/main.tf": ROLE % f'flatten([for x0 in [["a"]] : {value}])'}, paths=["infra"])
    assert facts[ID].pins is None
    assert any("calculation is too long" in gap.reason for gap in gaps)


def test_a_wildcard_is_certain_whatever_stands_before_it(collect):
    """Which project is not known, and that any run of it may come in is."""
    facts, gaps = collect(
        {
            "infra/main.tf": ROLE.replace("StringEquals", "StringLike") % '"project:${var.p}:*"',
            "infra/v.tf": 'variable "p" {}\n',
        },
        paths=["infra"],
    )
    assert [(pin.claim, pin.how) for pin in facts[ID].pins] == [("project_slug", "equals"), ("sub", "pattern")]
    assert gaps == []


@pytest.mark.parametrize(
    ("issuer", "declared", "product"),
    [
        ("https://gocdnext.example.com", [], "gocdnext"),
        ("https://token.actions.githubusercontent.com", [], "GitHub Actions"),
        ("https://oidc.eks.eu-west-1.amazonaws.com/id/A", [], "EKS"),
        ("https://ci.westeurope.cloudapp.azure.com", [], "gocdnext"),
        ("https://ec2-1-2-3-4.compute.amazonaws.com", [], "gocdnext"),
        ("https://git.example.com/_services/token", [], "GitHub Actions"),
        ("https://ci.example.com/", ["https://ci.example.com"], "gocdnext"),
        ("https://git.example.com", ["https://ci.example.com"], "another product"),
    ],
)
def test_whose_tokens_they_are(issuer, declared, product):
    """Known issuers are other products'; where gocdnext's are declared, all others are."""
    assert terraform.issuers.find_product(issuer, declared) == product


def test_a_path_that_is_not_there_is_a_gap(collect):
    """A misspelt path makes nothing pass."""
    facts, gaps = collect({}, paths=["infra"])
    assert facts == {}
    assert [(gap.kind, gap.path) for gap in gaps] == [("federation_trust", "my-org/infra")]


def test_an_issuer_that_cannot_be_told_may_be_known_by_its_subject(collect):
    """A subject of Kubernetes is not gocdnext's, whatever the issuer."""
    text = (
        (ROLE % '"system:serviceaccount:a:b"')
        .replace('"arn:aws:iam::1:oidc-provider/gocdnext.example.com"', "module.platform.oidc_provider_arn")
        .replace("gocdnext.example.com", "${module.platform.oidc_provider}")
    )
    facts, gaps = collect({"infra/main.tf": text}, paths=["infra"])
    assert (facts[ID].issuer, facts[ID].product) == (None, "Kubernetes")
    assert [gap.kind for gap in gaps] == ["federation_trust.issuer"]


CREDENTIAL = """
resource "azurerm_federated_identity_credential" "c" {
  for_each = %s
  issuer   = "https://gocdnext.example.com"
  subject  = %s
}
"""


@pytest.mark.parametrize(
    ("over", "subject", "expected"),
    [
        (f'{{ prod = "{SUB}", eu = "project:b:c" }}', "each.value", {'["prod"]': SUB, '["eu"]': "project:b:c"}),
        ('{ prod = { name = "shop" } }', '"project:${each.value.name}:${each.key}"', {'["prod"]': "project:shop:prod"}),
        ('toset(["a", "b"])', '"project:${each.key}"', {'["a"]': "project:a", '["b"]': "project:b"}),
        ("var.subjects", "each.value", {'["set"]': "project:by:the:call"}),
        ('toset(["a", "b"])', f'"{SUB}"', {"": SUB}),
        ("{}", "each.value", {}),
        ("var.elsewhere", "each.value", {"": None}),
    ],
)
def test_a_resource_stands_for_each_key_whose_trust_differs(collect, over, subject, expected):
    """Maps, sets, and what a call of the module gives; where the files do not settle it, it stays one that is unread."""
    call = 'module "m" {\n  source = "../infra"\n  subjects = { set = "project:by:the:call" }\n}\n'
    facts, _ = collect(
        {"infra/main.tf": 'variable "subjects" {}\n' + CREDENTIAL % (over, subject), "prod/main.tf": call}
    )
    found = {
        identity.partition("credential.c")[2]: next(
            (pin.values[0] for pin in fact.pins or () if pin.claim == "sub"), None
        )
        for identity, fact in facts.items()
    }
    assert found == expected


OF_MODULE = 'variable "subject" {}\n' + ROLE % "var.subject"


def called(facts):
    """What stands before the role's address -> the subject that it asks for."""
    return {
        identity.partition("#")[2].removesuffix("aws_iam_role.r"): next(
            (pin.values[0] for pin in fact.pins or () if pin.claim == "sub"), None
        )
        for identity, fact in facts.items()
    }


@pytest.mark.parametrize(
    ("over", "subject", "expected"),
    [
        (
            'for_each = { prod = "project:a", eu = "project:b" }',
            "each.value",
            {'module.m["prod"].': "project:a", 'module.m["eu"].': "project:b"},
        ),
        (
            'for_each = toset(["a", "b"])',
            '"project:${each.key}"',
            {'module.m["a"].': "project:a", 'module.m["b"].': "project:b"},
        ),
        (
            "count = 2",
            '["project:a", "project:b"][count.index]',
            {"module.m[0].": "project:a", "module.m[1].": "project:b"},
        ),
        ("count = length(local.subjects)", "local.subjects[count.index]", {"": "project:a"}),
        ('for_each = toset(["a", "b"])', '"project:a"', {"": "project:a"}),
    ],
)
def test_a_module_stands_for_each_instance_whose_trusts_differ(collect, over, subject, expected):
    """With the values of `each` and `count` where the files settle them, under Terraform's own addresses."""
    call = f'locals {{\n  subjects = ["project:a"]\n}}\nmodule "m" {{\n  source = "../role"\n  {over}\n  subject = {subject}\n}}\n'
    facts, gaps = collect({"role/main.tf": OF_MODULE, "prod/main.tf": call})
    assert (called(facts), gaps) == (expected, [])


def test_a_module_that_several_folders_call(collect):
    """Each call is judged with what it gives, also through another module, and named with the folder that Terraform runs in."""
    middle = 'variable "branch" {}\nmodule "role" {\n  source = "../role"\n  subject = "project:${var.branch}"\n}\n'
    calls = {
        f"{name}/main.tf": f'module "m" {{\n  source = "../middle"\n  branch = "{name}"\n}}\n'
        for name in ("prod", "stage")
    }
    facts, gaps = collect({"role/main.tf": OF_MODULE, "middle/main.tf": middle, **calls})
    assert (called(facts), gaps) == (
        {"prod/module.m.module.role.": "project:prod", "stage/module.m.module.role.": "project:stage"},
        [],
    )


def test_an_instance_that_is_not_known_is_a_gap_at_the_call(collect):
    """It points to the argument that decides, which stands in another file than the role."""
    call = 'module "m" {\n  source = "../role"\n  for_each = var.elsewhere\n  subject = each.value.subject\n}\n'
    facts, gaps = collect({"role/main.tf": OF_MODULE, "prod/main.tf": call})
    assert called(facts) == {"": None}
    assert {(gap.source, gap.line) for gap in gaps} == {(source_id("prod/main.tf"), 4)}


def test_a_role_takes_the_document_of_its_key(collect):
    """`data.aws_iam_policy_document.d[each.key]` is that instance of the data source."""
    text = """
locals {
  subjects = { one = "project:one", two = "project:two" }
}
data "aws_iam_policy_document" "d" {
  for_each = local.subjects
  statement {
    actions = ["sts:AssumeRoleWithWebIdentity"]
    principals {
      type        = "Federated"
      identifiers = ["arn:aws:iam::1:oidc-provider/gocdnext.example.com"]
    }
    condition {
      test     = "StringEquals"
      variable = "gocdnext.example.com:sub"
      values   = [each.value]
    }
  }
}
resource "aws_iam_role" "r" {
  for_each           = local.subjects
  assume_role_policy = data.aws_iam_policy_document.d[each.key].json
}
"""
    facts, gaps = collect({"infra/main.tf": text})
    assert {(identity.partition(".r")[2], pin.values[0]) for identity, fact in facts.items() for pin in fact.pins} == {
        ('["one"]', "project:one"),
        ('["two"]', "project:two"),
    }
    assert gaps == []


@pytest.mark.parametrize(
    ("type_", "argument", "value", "claims"),
    [
        (
            "azurerm_federated_identity_credential",
            "subject",
            "repo:o/r:environment:${var.x}",
            {"sub", "repository", "environment"},
        ),
        ("azurerm_federated_identity_credential", "subject", "repo:o/r:${var.x}", None),
        (
            "azuread_application_flexible_federated_identity_credential",
            "claims_matching_expression",
            "claims['sub'] eq 'repo:o/r:environment:${var.x}'",
            {"sub", "repository", "environment"},
        ),
        (
            "azuread_application_flexible_federated_identity_credential",
            "claims_matching_expression",
            "claims['sub'] matches 'repo:o/r:environment:${var.x}'",
            None,
        ),
        (
            "azuread_application_flexible_federated_identity_credential",
            "claims_matching_expression",
            "claims['sub'] matches 'repo:${var.x}:*'",
            {"sub", "repository"},
        ),
    ],
)
def test_what_azure_asks_for_whatever_a_variable_holds(collect, type_, argument, value, claims):
    """An environment is named, whichever it is; what may be a run for a pull request, or a wildcard, is unread."""
    text = (
        f'variable "x" {{}}\nresource "{type_}" "c" {{\n'
        f'  issuer = "https://token.actions.githubusercontent.com"\n  {argument} = "{value}"\n}}\n'
    )
    facts, gaps = collect({"infra/main.tf": text})
    (fact,) = facts.values()
    assert (None if fact.pins is None else {pin.claim for pin in fact.pins}) == claims
    assert (fact.pins is None) == bool(gaps)
