"""Branches that a cloud trusts with production, as files of Terraform name them."""

import json

import pytest

from auditor.collect.resolve.trusted_branches import resolve_unprotected_branches
from auditor.model import Gap
from auditor.model.configuration import Production, Scope
from auditor.model.facts.hosting import HostedRepository
from auditor.model.place import At
from tests.collectors.terraform.collecting import ROLE, collect

__all__ = ["collect"]
MAIN, FEATURE, DEVELOP = "ref:refs/heads/main", "ref:refs/heads/feature/x", "ref:refs/heads/develop"
SCOPE = Scope(production=Production(branches=["lts-*"]))


def judged(collect, subjects, *, label="r", name="", folder="infra"):
    """`fails`, `unknown` or "" of a role that lets runs of o/app with these subjects in."""
    condition = {
        "StringEquals": {"token.actions.githubusercontent.com:sub": [f"repo:o/app:{subject}" for subject in subjects]}
    }
    statement = {
        "Effect": "Allow",
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Principal": {"Federated": "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com"},
        "Condition": condition,
    }
    named = f'  name = "{name}"\n' if name else ""
    text = f'resource "aws_iam_role" "{label}" {{\n{named}  assume_role_policy = jsonencode({json.dumps({"Statement": statement})})\n}}\n'
    trusts, gaps = collect({f"{folder}/main.tf": text})
    assert gaps == []
    hosted = {"o/app": HostedRepository(at=At(source="s"), default_branch="next")}
    found = list(
        resolve_unprotected_branches(
            {"federation_trust": trusts, "hosted_repository": hosted, "repository": {}, "job": {}},
            [],
            SCOPE,
            {"my-org"},
        )
    )
    if any(isinstance(item, Gap) for item in found):
        return "unknown"
    return "fails" if any(item[1].unprotected for item in found) else ""


@pytest.mark.parametrize(
    ("subjects", "expected"),
    [
        ([MAIN], ""),
        ([FEATURE], "fails"),
        ([MAIN, FEATURE], "fails"),
        (["ref:refs/heads/dependabot/npm/x"], "fails"),
        ([DEVELOP], "unknown"),
        (["ref:refs/heads/next"], ""),
        (["ref:refs/heads/lts-2"], ""),
        (["ref:refs/heads/release/1.4"], ""),
        (["ref:refs/tags/v1.4.0"], ""),
        (["environment:production"], ""),
        ([MAIN, "environment:production"], ""),
    ],
)
def test_a_role_of_production(collect, subjects, expected):
    """The default branch, declared ones, releases and environments may act for it; a branch for one change may not, and
    of others nobody can tell."""
    assert judged(collect, subjects, name="prod-deployer") == expected


@pytest.mark.parametrize(
    ("subjects", "names", "expected"),
    [
        ([FEATURE], {}, ""),
        ([MAIN, DEVELOP], {}, ""),
        ([MAIN, FEATURE], {}, "fails"),
        ([MAIN, FEATURE], {"label": "staging"}, ""),
        ([FEATURE, "environment:production"], {}, "fails"),
        ([FEATURE, "environment:${var.name}"], {}, "unknown"),
        (["environment:${var.name}"], {"name": "prod-deployer"}, ""),
        (["ref:refs/heads/${var.name}"], {"name": "prod-deployer"}, "unknown"),
        (["ref:refs/heads/feature/${var.name}"], {"name": "prod-deployer"}, "fails"),
        ([FEATURE], {"folder": "envs/production"}, "fails"),
        ([FEATURE], {"folder": "envs/production", "label": "plan"}, ""),
        ([FEATURE], {"folder": "envs/production", "name": "app-preview"}, ""),
    ],
)
def test_what_a_role_is_for(collect, subjects, names, expected):
    """The nearest name says it, an environment of production, or a protected branch beside; a role of another place, or
    one that only reads, may let in any branch."""
    assert judged(collect, subjects, **names) == expected


@pytest.mark.parametrize(
    ("gap", "expected"),
    [
        ("my-org/.gocdnext/prod.yaml", "unknown"),
        ("my-org#live/deploy", "unknown"),
        ("my-org#other/deploy", ""),
        ("", ""),
    ],
)
def test_a_pipeline_that_is_not_read_may_act_on_production(collect, gap, expected):
    """Then nobody can tell whether a branch for one change does harm; what another pipeline does says nothing."""
    trusts, _ = collect({"infra/main.tf": ROLE % '"project:shop:pipeline:live:ref_type:branch:ref:feature/x"'})
    gaps = [Gap("job", gap, "no YAML", "test.unread")] if gap else []
    found = resolve_unprotected_branches(
        {"federation_trust": trusts, "hosted_repository": {}, "repository": {}, "job": {}}, gaps, SCOPE, {"my-org"}
    )
    assert [item.kind for item in found if isinstance(item, Gap)] == (
        ["federation_trust.unprotected"] if expected else []
    )


CREDENTIAL = """
resource "azuread_application_federated_identity_credential" "%s" {
  application_id = %s
  issuer         = "https://token.actions.githubusercontent.com"
  subject        = "repo:o/app:%s"
}
"""
BINDING = """
resource "google_service_account_iam_member" "%s" {
  service_account_id = %s
  role               = "roles/iam.workloadIdentityUser"
  member             = "principal://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci/subject/repo:o/app:%s"
}
"""
MADE = """
resource "azuread_application" "a" {}
resource "azuread_application" "b" {}
resource "azuread_application" "each" {
  for_each = toset(["one", "two"])
}
resource "azuread_application" "count" {
  count = 2
}
resource "google_iam_workload_identity_pool_provider" "p" {
  workload_identity_pool_id = "ci"
  attribute_mapping         = { "google.subject" = "assertion.sub" }
  oidc {
    issuer_uri = "https://token.actions.githubusercontent.com"
  }
}
"""


@pytest.mark.parametrize("form", [CREDENTIAL, BINDING])
@pytest.mark.parametrize(
    ("first", "second", "beside", "expected"),
    [
        ("azuread_application.a.id", "azuread_application.a.id", MAIN, "fails"),
        ("azuread_application.a.id", '"/applications/${azuread_application.a.object_id}"', MAIN, "fails"),
        ('"/applications/1"', '"/applications/1"', MAIN, "fails"),
        ('azuread_application.each["one"].id', 'azuread_application.each["one"].id', MAIN, "fails"),
        ("azuread_application.a.id", "azuread_application.a.id", "environment:production", "fails"),
        ("azuread_application.a.id", "azuread_application.a.id", "environment:${var.name}", "unknown"),
        ("azuread_application.a.id", "azuread_application.a.id", "ref:refs/heads/feature/y", ""),
        ("azuread_application.a.id", "azuread_application.b.id", MAIN, ""),
        ('azuread_application.each["one"].id', 'azuread_application.each["two"].id', MAIN, ""),
        ("azuread_application.count[0].id", "azuread_application.count[1].id", MAIN, ""),
        ("module.a.id", "module.b.id", MAIN, ""),
    ],
)
def test_several_credentials_of_one_identity(collect, form, first, second, beside, expected):
    """A branch for one change may do what the identity may that another credential or binding lets `main` act as."""
    trusts, _ = collect({"infra/main.tf": MADE + form % ("x", first, FEATURE) + form % ("y", second, beside)})
    found = list(
        resolve_unprotected_branches(
            {"federation_trust": trusts, "hosted_repository": {}, "repository": {}, "job": {}}, [], SCOPE, {"my-org"}
        )
    )
    said = {
        item.path if isinstance(item, Gap) else item[0]: "unknown" if isinstance(item, Gap) else "fails"
        for item in found
    }
    assert said == ({identity: expected for identity in trusts if identity.endswith(".x")} if expected else {})
