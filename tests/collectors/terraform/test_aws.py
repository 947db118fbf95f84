"""Roles of AWS: whom statements let in, whichever way they are written and put together."""

import json

import pytest

from tests.collectors.terraform.collecting import SUB, collect, pins

__all__ = ["collect"]
HOST = "gocdnext.example.com"
PROVIDER = f"arn:aws:iam::1:oidc-provider/{HOST}"
EXACT = {"StringEquals": {f"{HOST}:sub": SUB}}
WIDE = {"StringLike": {f"{HOST}:sub": "project:*"}}


def statement(condition, **fields):
    return {
        "Effect": "Allow",
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Principal": {"Federated": PROVIDER},
        "Condition": condition,
    } | fields


def trusts(collect, *statements, **options):
    """The trusts of a role with these statements: `@issuer` -> how `sub` is asked for."""
    policy = json.dumps({"Statement": list(statements)})
    facts, _ = collect(
        {
            "infra/main.tf": 'resource "aws_iam_role" "r" {\n  assume_role_policy = file("${path.module}/trust.json")\n}\n',
            "infra/trust.json": policy,
        },
        paths=["infra"],
        **options,
    )
    return {
        identity.partition("aws_iam_role.r")[2]: next((pin.how for pin in fact.pins or () if pin.claim == "sub"), None)
        for identity, fact in facts.items()
    }


@pytest.mark.parametrize(
    ("statements", "expected"),
    [
        ([statement(EXACT)], {"": "equals"}),
        ([statement(EXACT), statement(WIDE)], {"": "pattern"}),
        ([statement(WIDE), statement({"StringNotEquals": {f"{HOST}:sub": SUB}}, Effect="Deny")], {"": "equals"}),
        (
            [statement(WIDE), statement({"StringNotEquals": {f"{HOST}:sub": SUB}}, Effect="Deny", Principal="*")],
            {"": "equals"},
        ),
        ([statement(WIDE), statement({"StringEquals": {f"{HOST}:sub": SUB}}, Effect="Deny")], {"": "pattern"}),
        (
            [statement(WIDE), statement({"StringNotEquals": {"aws:SourceIp": "10.0.0.1"}}, Effect="Deny")],
            {"": "pattern"},
        ),
        ([statement(EXACT), statement({}, Effect="Deny")], {}),
        ([statement(EXACT), statement({}, Effect="Deny", Action="sts:TagSession")], {"": "equals"}),
        ([statement(WIDE, Action=["sts:Assume*"])], {"": "pattern"}),
        ([statement(WIDE, Action="*")], {"": "pattern"}),
        ([statement(WIDE, Action="sts:AssumeRole")], {}),
        ([statement(WIDE, Principal={"AWS": "*"})], {}),
        ([statement({**EXACT, "StringLike": {"aws:RequestTag/team": "*"}})], {"": "equals"}),
    ],
)
def test_what_a_policy_comes_to(collect, statements, expected):
    """Any Allow suffices, and no Deny may hold; actions go by pattern; what no token decides neither names nor widens."""
    assert trusts(collect, *statements) == expected


DOCUMENT = """
data "aws_iam_policy_document" "%s" {
  %s
  statement {
    sid     = "%s"
    actions = ["sts:AssumeRoleWithWebIdentity"]
    principals {
      type        = "Federated"
      identifiers = ["arn:aws:iam::1:oidc-provider/gocdnext.example.com"]
    }
    condition {
      test     = "StringLike"
      variable = "gocdnext.example.com:sub"
      values   = ["%s"]
    }
  }
}
"""
ROLE = 'resource "aws_iam_role" "r" {\n  assume_role_policy = data.aws_iam_policy_document.main.json\n}\n'


@pytest.mark.parametrize(
    ("joined", "sid", "how"),
    [
        ("source_policy_documents", "b", "pattern"),
        ("source_policy_documents", "a", "equals"),
        ("override_policy_documents", "a", "pattern"),
        ("override_policy_documents", "b", "pattern"),
    ],
)
def test_documents_that_are_put_together(collect, joined, sid, how):
    """Statements add up; of two with one `sid` the later counts."""
    files = (
        ROLE
        + DOCUMENT % ("main", f"{joined} = [data.aws_iam_policy_document.more.json]", "a", SUB)
        + DOCUMENT % ("more", "", sid, "project:*")
    )
    facts, gaps = collect({"infra/main.tofu": files}, paths=["infra"])
    assert gaps == []
    assert [pin.how for fact in facts.values() for pin in fact.pins if pin.claim == "sub"] == [how]


def test_a_wide_statement_stays_wide_beside_one_that_cannot_be_read(collect):
    """What is not known of another way in makes no way narrower."""
    found = trusts(collect, statement(WIDE), statement({"StringEquals": {f"{HOST}:sub": "${aws:PrincipalTag/x}"}}))
    assert found == {"": "pattern", "|unread": None}


@pytest.mark.parametrize(
    ("claims", "expected"),
    [
        ({"sub": "repo:o/r:ref:refs/heads/main"}, {("repository", True), ("ref", True), ("sub", True)}),
        ({"sub": "repo:o/r:environment:prod"}, {("repository", True), ("environment", True), ("sub", True)}),
        ({"sub": "repo:o/r:pull_request"}, {("repository", True), ("sub", True)}),
        ({"sub": "repo:o/r:*"}, {("sub", False)}),
        ({"repository": "o/r", "ref": "main"}, {("repository", True), ("ref", False)}),
        (
            {"workflow_ref": "o/r/.github/workflows/ship.yml@refs/heads/main"},
            {("repository", True), ("ref", True), ("workflow_ref", True)},
        ),
    ],
)
def test_claims_of_github(collect, claims, expected):
    """A subject names the repository, and a ref or an environment; a wildcard under StringEquals is a letter like any other."""
    text = json.dumps(
        {
            "Statement": statement(
                {
                    "StringEquals": {
                        f"token.actions.githubusercontent.com:{claim}": value for claim, value in claims.items()
                    }
                },
                Principal={"Federated": "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com"},
            )
        }
    )
    facts, _ = collect(
        {"infra/main.tf": f'resource "aws_iam_role" "r" {{\n  assume_role_policy = <<EOT\n{text}\nEOT\n}}\n'},
        paths=["infra"],
    )
    (fact,) = facts.values()
    assert fact.product == "GitHub Actions"
    assert {(claim, pin.real) for claim, _, _ in pins(fact) for pin in fact.pins if pin.claim == claim} == expected


@pytest.mark.parametrize(
    ("operator", "wanted", "repository"),
    [
        ("StringLike", "repo:o/r:*", ("equals", ("o/r",))),
        ("StringLike", ["repo:o/r:*", "repo:o/s:ref:*"], ("one of", ("o/r", "o/s"))),
        ("StringLike", "repo:o/r*", None),
        ("StringLike", ["repo:o/r:*", "*"], None),
        ("StringNotLike", "repo:o/r:*", None),
        ("StringLikeIfExists", "repo:o/r:*", None),
        ("ForAllValues:StringLike", "repo:o/r:*", None),
    ],
)
def test_a_subject_that_begins_with_a_repository_names_it(collect, operator, wanted, repository):
    """`repo:o/r:*` leaves the ref open, and not the repository."""
    text = json.dumps(
        {
            "Statement": statement(
                {operator: {"token.actions.githubusercontent.com:sub": wanted}},
                Principal={"Federated": "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com"},
            )
        }
    )
    facts, _ = collect(
        {"infra/main.tf": f'resource "aws_iam_role" "r" {{\n  assume_role_policy = <<EOT\n{text}\nEOT\n}}\n'},
        paths=["infra"],
    )
    (fact,) = facts.values()
    assert next(((pin.how, tuple(pin.values)) for pin in fact.pins if pin.claim == "repository"), None) == repository
    assert not any(pin.of == "ref" for pin in fact.pins)


def accounts(**fields):
    return {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}} | fields


@pytest.mark.parametrize(
    ("statements", "is_open"),
    [
        ([accounts()], True),
        ([accounts(Principal="*")], True),
        ([accounts(Action=["sts:TagSession", "sts:*"], Principal={"AWS": ["arn:aws:iam::1:root", "*"]})], True),
        ([accounts(), accounts(Effect="Deny", Principal={"AWS": "arn:aws:iam::1:user/x"})], True),
        ([accounts(Principal={"AWS": "arn:aws:iam::1:root"})], False),
        ([accounts(Action="sts:TagSession")], False),
        ([accounts(Condition={"StringEquals": {"aws:PrincipalOrgID": "o-1"}})], False),
        ([accounts(Condition={"Bool": {"aws:MultiFactorAuthPresent": "true"}})], True),
        (
            [accounts(Condition={"Bool": {"aws:SecureTransport": "true"}, "StringEquals": {"sts:ExternalId": "a"}})],
            False,
        ),
        ([accounts(Condition={"StringLike": {"aws:PrincipalArn": ["*"]}})], True),
        ([accounts(Condition={"StringLike": {"aws:PrincipalArn": "arn:aws:iam::1:role/*"}})], False),
        ([accounts(), accounts(Effect="Deny", Condition={"StringNotEquals": {"aws:PrincipalOrgID": "o-1"}})], False),
        ([accounts(), accounts(Effect="Deny", Condition={"Bool": {"aws:SecureTransport": "false"}})], True),
        ([accounts(), accounts(Effect="Deny", Condition={"Bool": {"aws:MultiFactorAuthPresent": "false"}})], True),
        ([accounts(), accounts(Effect="Deny")], False),
    ],
)
def test_a_statement_for_every_account_is_a_trust_of_its_own(collect, statements, is_open):
    """However exactly tokens are named beside it, where their condition cannot be read, and where the role lets no tokens in."""
    for tokens in ([statement(EXACT)], [statement({"StringEquals": {f"{HOST}:sub": "${var.unknown}"}})], []):
        policy = json.dumps({"Statement": [*tokens, *statements]})
        facts, _ = collect(
            {"infra/main.tf": f'resource "aws_iam_role" "r" {{\n  assume_role_policy = jsonencode({policy})\n}}\n'},
            paths=["infra"],
        )
        said = {fact.product: [remark.message for remark in fact.any_branch or ()] for fact in facts.values()}
        wanted = {"gocdnext": []} if tokens else {}
        assert said == (
            wanted | {"AWS": ["A statement allows every AWS account to assume the role."]} if is_open else wanted
        )


GITHUB_HOST = "token.actions.githubusercontent.com"


@pytest.mark.parametrize(
    ("condition", "product", "claims"),
    [
        (None, "any", set()),
        ({}, "any", set()),
        (
            {"StringEqualsIfExists": {f"{GITHUB_HOST}:subject": "repo:o/r:ref:refs/heads/main"}},
            "GitHub Actions",
            {("subject", False)},
        ),
        ({"StringEquals": {f"{GITHUB_HOST}:aud": "sts.amazonaws.com"}}, "GitHub Actions", {("aud", True)}),
        (
            {"StringEquals": {f"{GITHUB_HOST}:aud": "sts.amazonaws.com", "gitlab.com:sub": "x"}},
            None,
            {("aud", True), ("sub", False)},
        ),
        ({"StringEquals": {"aws:SourceIp": "10.0.0.1"}}, None, set()),
    ],
)
def test_a_provider_that_is_not_among_the_files(collect, condition, product, claims):
    """The keys of the conditions name its host; without any condition it makes no difference whose tokens they are."""
    given = statement(condition, Principal={"Federated": "PROVIDER"})
    policy = json.dumps(
        {
            "Statement": given
            if condition is not None
            else {key: value for key, value in given.items() if key != "Condition"}
        }
    )
    policy = policy.replace('"PROVIDER"', "data.terraform_remote_state.shared.outputs.provider")
    facts, gaps = collect(
        {"infra/main.tf": f'resource "aws_iam_role" "r" {{\n  assume_role_policy = jsonencode({policy})\n}}\n'}
    )
    (fact,) = facts.values()
    assert (fact.product, {(pin.claim, pin.real) for pin in fact.pins}) == (product, claims)
    assert [remark.message for remark in fact.any_branch] == (
        ["There is no condition, so any token from the issuer can assume the role."] if product == "any" else []
    )
    assert ("federation_trust.product" in {gap.kind for gap in gaps}) is (product is None)


@pytest.mark.parametrize(
    ("statements", "product"),
    [
        ([statement({})], "any"),
        (
            [
                statement({"StringEquals": {"oidc.eks.eu-west-1.amazonaws.com/id/A:sub": "system:serviceaccount:a:b"}}),
                statement({}),
            ],
            "any",
        ),
        ([statement({"StringLike": {"oidc.eks.eu-west-1.amazonaws.com/id/A:sub": "*"}})], "EKS"),
        (
            [
                statement({}),
                statement(
                    {"StringNotEquals": {"oidc.eks.eu-west-1.amazonaws.com/id/A:sub": "system:serviceaccount:a:b"}},
                    Effect="Deny",
                ),
            ],
            "EKS",
        ),
    ],
)
def test_nothing_is_asked_for_whoever_the_issuer_is(collect, statements, product):
    """What a known issuer's role fails for, and one whose issuer is not known, is the same."""
    policy = json.dumps({"Statement": statements}).replace(
        PROVIDER, "arn:aws:iam::1:oidc-provider/oidc.eks.eu-west-1.amazonaws.com/id/A"
    )
    facts, _ = collect(
        {"infra/main.tf": f'resource "aws_iam_role" "r" {{\n  assume_role_policy = jsonencode({policy})\n}}\n'}
    )
    assert [fact.product for fact in facts.values()] == [product]


def asked(collect, operator, wanted, **more):
    """The pins of a role for GitHub whose condition asks for these subjects, by claim; None where they are unread."""
    condition = {operator: {f"{GITHUB_HOST}:sub": wanted}} | (
        {"StringEquals": {f"{GITHUB_HOST}:{claim}": value for claim, value in more.items()}} if more else {}
    )
    policy = json.dumps(
        {"Statement": statement(condition, Principal={"Federated": f"arn:aws:iam::1:oidc-provider/{GITHUB_HOST}"})}
    ).replace('\\"', '"')
    facts, gaps = collect(
        {
            "infra/main.tf": (
                f'variable "x" {{}}\nvariable "y" {{}}\nresource "aws_iam_role" "r" {{\n'
                f"  assume_role_policy = jsonencode({policy})\n}}\n"
            )
        }
    )
    (fact,) = facts.values()
    assert (fact.pins is None) == bool(gaps)
    return (
        None if fact.pins is None else {pin.claim for pin in fact.pins if pin.real and pin.how in {"equals", "one of"}}
    )


@pytest.mark.parametrize(
    ("operator", "wanted", "claims"),
    [
        ("StringEquals", "repo:o/r:environment:${var.x}", {"sub", "repository", "environment"}),
        (
            "StringEquals",
            ["repo:o/r:environment:${var.x}", "repo:o/r:environment:prod"],
            {"sub", "repository", "environment"},
        ),
        ("StringEquals", '${format("repo:%s:environment:%s", var.x, var.y)}', {"sub", "repository", "environment"}),
        ("StringEquals", "repo:${var.x}/${var.y}:ref:refs/heads/main", {"sub", "repository", "ref"}),
        ("StringEquals", "repo:${github_repository.r.full_name}:ref:refs/heads/${var.y}", {"sub", "repository", "ref"}),
        ("StringEquals", "repo:${var.x}:pull_request", {"sub", "repository"}),
        ("StringEquals", "repo:o/r:${var.x}", None),
        ("StringEquals", "repo:${var.x}", None),
        ("StringEquals", "${var.x}", None),
        ("StringEquals", '${lower("repo:o/r:environment:${var.x}")}', None),
        ("StringEquals", "repo:o/r:environment:$${aws:PrincipalTag/x}", None),
        ("StringLike", "repo:o/r:environment:${var.x}", None),
        ("StringLike", "repo:${var.x}:*", {"repository"}),
        ("StringLike", "repo:${var.x}/${var.y}:*", {"repository"}),
        ("StringLike", "repo:${var.x}*", set()),
        ("StringLike", "repo:$${aws:PrincipalTag/x}:*", set()),
    ],
)
def test_what_a_subject_names_whatever_a_variable_holds(collect, operator, wanted, claims):
    """Equality names one repository, ref or environment, whichever; a pattern leaves open what stands after it, and a
    variable in it may hold a wildcard."""
    assert asked(collect, operator, wanted) == claims


def test_a_repository_of_a_pattern_that_may_be_a_wildcard(collect):
    """With the ref asked for beside it, everything rests on what the variable holds."""
    assert asked(collect, "StringLike", "repo:${var.x}:*", ref="refs/heads/main") is None
    assert asked(collect, "StringLike", "repo:o/r:*", ref="refs/heads/main") == {"repository", "ref"}


DYNAMIC = """
variable "ids" {}
data "aws_iam_policy_document" "main" {
  dynamic "statement" {
    for_each = %s
    content {
      actions = ["%s"]
      principals {
        type        = "%s"
        identifiers = [%s]
      }
      dynamic "condition" {
        for_each = %s
        iterator = asked
        content {
          test     = "StringEquals"
          variable = "gocdnext.example.com:${asked.key}"
          values   = [asked.value]
        }
      }
    }
  }
}
"""
OF_EACH, ALL, NONE = f'{{ sub = "{SUB}" }}', "[1]", "[]"


@pytest.mark.parametrize(
    ("over", "action", "type_", "identifier", "asked", "expected"),
    [
        ("toset(var.ids)", "sts:AssumeRole", "AWS", "statement.key", NONE, []),
        ("toset(var.ids)", "sts:AssumeRole", "AWS", '"*"', NONE, [None]),
        ("toset(var.ids)", "sts:AssumeRoleWithWebIdentity", "Federated", "statement.key", OF_EACH, [None]),
        ("toset(var.ids)", "sts:AssumeRole", "${statement.value}", '"x"', NONE, [None]),
        (f'["{PROVIDER}"]', "sts:AssumeRoleWithWebIdentity", "Federated", "statement.value", OF_EACH, [{"sub"}]),
        (
            f'[{{ arn = "{PROVIDER}" }}]',
            "sts:AssumeRoleWithWebIdentity",
            "Federated",
            "statement.value.arn",
            NONE,
            [set()],
        ),
        (f'["{PROVIDER}"]', "sts:AssumeRoleWithWebIdentity", "Federated", "statement.value", "var.ids", [None]),
        (NONE, "sts:AssumeRoleWithWebIdentity", "Federated", "statement.value", NONE, []),
        (ALL, "sts:AssumeRole", "AWS", '"*"', NONE, [set()]),
    ],
)
def test_statements_of_a_dynamic_block(collect, over, action, type_, identifier, asked, expected):
    """They are read where the files settle over what, and where they let in accounts that they name; else nobody can tell whom."""
    facts, gaps = collect({"infra/main.tf": ROLE + DYNAMIC % (over, action, type_, identifier, asked)})
    assert [
        None if fact.pins is None or fact.product is None else {pin.claim for pin in fact.pins if pin.claim == "sub"}
        for fact in facts.values()
    ] == expected
    assert bool(gaps) == (None in expected)
