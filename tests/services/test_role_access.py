"""The other ways to the cloud role of a production job: its trust policy, its account, and its OIDC token."""

from __future__ import annotations

import pytest

from auditor.collect.resolve.services.role_access import UNAPPLIED
from tests.services.organization import LOGIN, PAY, WITH_ROLE, collect, environment, github, interval, trust, workflow

ONE, TWO, OPEN = (1, 1), (2, 2), (1, 2)
ADMIN = '"arn:aws:iam::aws:policy/AdministratorAccess"'
ISSUER = "token.actions.githubusercontent.com"
WITH_KEY = {"env": {"AWS_SECRET_ACCESS_KEY": "${{ secrets.AWS_KEY }}"}}


def role(grant, subject="pay:pull_request", account="111122223333", arguments=""):
    """Return the role `terraform` with further resources."""
    text = trust("SUBJECT")["pay/infra/trust.tf"].replace("pay:SUBJECT", subject).replace("111122223333", account)
    text = text.replace('name = "deploy"', f'name = "deploy"\n{arguments}').replace('"deploy"', '"terraform"')
    return {"pay/infra/terraform.tf": f"{text}\n{grant}\n"}


def attach(policy=ADMIN, more=""):
    return f'resource "aws_iam_role_policy_attachment" "a" {{\nrole = aws_iam_role.terraform.name\npolicy_arn = {policy}\n{more}\n}}'


def inline(action, resource="*", more=""):
    policy = f'jsonencode({{Statement = [{{Effect = "Allow", Action = "{action}", Resource = "{resource}"{more}}}]}})'
    return f'resource "aws_iam_role_policy" "a" {{\nrole = "terraform"\npolicy = {policy}\n}}'


def audit(folder, files):
    files = workflow(WITH_ROLE, environment="production") | trust("environment:production") | files
    answers = github(environments={"production": environment()}) | github(None, name="open") | github(name="infra")
    return collect(folder, files, answers)


PLAN = [LOGIN | {"with": {"role-to-assume": "arn:aws:iam::111122223333:role/terraform"}}, {"run": "terraform plan"}]
CHECKOUT = {"uses": "actions/checkout@v5", "with": {"ref": "${{ github.event.pull_request.head.sha }}"}}
TESTS = [CHECKOUT, {"run": "go test ./..."}]
CASES = {
    "administrator for pull requests": (role(attach()), ONE),
    "administrator that a job uses": (role(attach()) | workflow(PLAN, "pull_request", name="plan.yml"), ONE),
    "reader": (role(attach(ADMIN.replace("Administrator", "ReadOnly"))), TWO),
    "unknown permissions": (role(""), TWO),
    "administrator for the protected branch": (role(attach(), "pay:ref:refs/heads/main"), TWO),
    "administrator for the environment": (role(attach(), "pay:environment:production"), TWO),
    "administrator for an open repository": (role(attach(), "open:ref:refs/heads/main"), ONE),
    "administrator for a protected repository": (role(attach(), "infra:ref:refs/heads/main"), TWO),
    "administrator for an unread repository": (role(attach(), "other:ref:refs/heads/main"), OPEN),
    "administrator for the organization": (role(attach(), "*"), ONE),
    "administrator of another account": (role(attach(), account="999999999999"), TWO),
    "list of policies": (role(attach("each.value", f"for_each = toset([{ADMIN}])")), ONE),
    "policy in the role": (role("", arguments=f"managed_policy_arns = [{ADMIN}]"), ONE),
    "permissions boundary": (role(attach(), arguments='permissions_boundary = "arn:limit"'), OPEN),
    "all actions of IAM": (role(inline("iam:*")), ONE),
    "reading actions of IAM": (role(inline("iam:Get*")), TWO),
    "all actions for one bucket": (role(inline("*", "arn:aws:s3:::state/*")), TWO),
    "trust policy applied with a key of the repository": (
        workflow([{"run": "terraform -chdir=infra apply"} | WITH_KEY], name="iam.yml"),
        ONE,
    ),
    "another folder applied with this key": (
        workflow([{"run": "terraform -chdir=staging apply"} | WITH_KEY], name="iam.yml"),
        TWO,
    ),
    "trust policy applied from the protected branch": (
        role("", "pay:ref:refs/heads/main")
        | workflow([PLAN[0], {"run": "cd infra && terraform apply"}], name="iam.yml"),
        TWO,
    ),
    "trust policy applied by a role for any branch": (
        role("", "pay:ref:*") | workflow([PLAN[0], {"run": "cd infra && terraform apply"}], name="iam.yml"),
        ONE,
    ),
    "token without a login step": (
        workflow(TESTS, "pull_request_target", name="smoke.yml", environment="production"),
        ONE,
    ),
    "no token in the environment": (
        workflow(TESTS, "pull_request_target", name="smoke.yml", environment="production", permissions={}),
        TWO,
    ),
    "token that the role rejects": (workflow(TESTS, "pull_request_target", name="smoke.yml"), TWO),
}


@pytest.mark.parametrize("name", CASES)
def test_everyone_who_can_use_or_change_the_role_can_change_production(tmp_path, name):
    files, expected = CASES[name]
    assert interval(audit(tmp_path, files)) == expected


@pytest.mark.parametrize(
    ("name", "is_listed"), [("reader", True), ("trust policy applied from the protected branch", False)]
)
def test_a_trust_policy_that_no_job_applies_is_not_evaluated(tmp_path, name, is_listed):
    assert (UNAPPLIED in audit(tmp_path, CASES[name][0]).service[PAY].not_evaluated) == is_listed


GOOGLE = f"""\
resource "google_iam_workload_identity_pool_provider" "ci" {{
  workload_identity_pool_id = "ci"
  attribute_mapping = {{ "google.subject" = "assertion.sub" }}
  oidc {{ issuer_uri = "https://{ISSUER}" }}
}}
resource "google_service_account" "ci" {{ account_id = "ci" }}
resource "google_service_account_iam_member" "ci" {{
  service_account_id = google_service_account.ci.name
  role = "roles/iam.workloadIdentityUser"
  member = "principal://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci/subject/repo:my-org/pay:pull_request"
}}
resource "google_project_iam_member" "ci" {{
  project = "shop"
  role = "ROLE"
  member = "serviceAccount:${{google_service_account.ci.email}}"
}}
"""
AZURE = f"""\
resource "azuread_application" "ci" {{ display_name = "ci" }}
resource "azuread_service_principal" "ci" {{ client_id = azuread_application.ci.client_id }}
resource "azuread_application_federated_identity_credential" "ci" {{
  application_id = azuread_application.ci.id
  issuer = "https://{ISSUER}"
  subject = "repo:my-org/pay:pull_request"
}}
resource "azurerm_role_assignment" "ci" {{
  scope = data.azurerm_subscription.current.id
  role_definition_name = "ROLE"
  principal_id = azuread_service_principal.ci.object_id
}}
"""


@pytest.mark.parametrize(
    ("text", "name", "administers"),
    [(GOOGLE, "roles/owner", True), (GOOGLE, "roles/viewer", False), (AZURE, "Owner", True), (AZURE, "Reader", False)],
    ids=["owner", "viewer", "Owner", "Reader"],
)
def test_the_administrators_of_each_cloud_are_recorded(tmp_path, text, name, administers):
    (fact,) = collect(tmp_path, {"pay/infra/main.tf": text.replace("ROLE", name)}).federation_trust.values()
    assert [item.administers for item in fact.installations] == [name if administers else ""]
