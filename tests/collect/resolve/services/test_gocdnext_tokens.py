"""A pull request pipeline of gocdnext that receives an OIDC token for the production role."""

import pytest

from tests.collect.resolve.services.organization import HELM, PAY, collect, github, interval


def files(subject):
    def pipeline(event, name, command):
        job = {"stage": "run", "image": "alpine:3.20", "script": [command]}
        job["id_tokens"] = {"AWS_TOKEN": {"aud": "sts.amazonaws.com"}}
        return {"when": {"event": [event]}, "stages": ["run"], "jobs": {name: job}}

    trust = f"""\
        resource "aws_iam_role" "deploy" {{
          name = "prod-deployer"
          assume_role_policy = jsonencode({{
            Statement = [{{
              Effect = "Allow"
              Action = "sts:AssumeRoleWithWebIdentity"
              Principal = {{ Federated = "arn:aws:iam::111122223333:oidc-provider/gocdnext.example.com" }}
              Condition = {{ StringLike = {{ "gocdnext.example.com:sub" = "{subject}" }} }}
            }}]
          }})
        }}
        """
    return {
        "pay/.gocdnext/main.yaml": pipeline("push", "deploy", HELM),
        "pay/.gocdnext/pr.yaml": pipeline("pull_request", "test", "echo test"),
    } | ({"pay/infra/trust.tf": trust} if subject else {})


@pytest.mark.parametrize(
    ("subject", "expected"),
    [("project:pay:*", (1, 1)), ("project:p*", (1, 2)), ("project:pay:pipeline:main:*", (2, 2))],
)
def test_the_trust_policy_decides_whether_one_person_is_enough(tmp_path, subject, expected):
    evidence = collect(tmp_path, files(subject), github())
    assert interval(evidence) == expected
    if expected == (1, 1):
        assert [(fix.control, fix.least) for fix in evidence.service[PAY].fixes] == [("credentials.trust_condition", 2)]


def test_a_missing_trust_policy_is_named_as_not_evaluated(tmp_path):
    assert "cloud trust policies" in collect(tmp_path, files(""), github()).service[PAY].not_evaluated
