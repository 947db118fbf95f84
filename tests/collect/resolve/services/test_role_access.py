"""The other ways to the cloud role of a production job: its trust policy, its account, and its OIDC token."""

import pytest

from auditor.collect.resolve.services.credentials.role_access import UNAPPLIED
from tests.collect.resolve.services.organization import (
    LOGIN,
    PAY,
    WITH_ROLE,
    WITH_SECRET,
    collect,
    count_again,
    environment,
    github,
    interval,
    trust,
    workflow,
)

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
    ("registry", "subject", "expected"),
    [
        ("111122223333.dkr.ecr.eu-west-1.amazonaws.com", "environment:production", TWO),
        ("111122223333.dkr.ecr.eu-west-1.amazonaws.com", "*", ONE),
        ("ghcr.io/my-org", "environment:production", OPEN),
    ],
)
def test_the_role_decides_who_can_publish_in_its_cloud(tmp_path, registry, subject, expected):
    push = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": f"{registry}/pay:latest"}}
    files = workflow([LOGIN, push], environment="production") | trust(subject)
    assert interval(audit(tmp_path, files)) == expected


def access(policy="Edit", cluster='"main"', scope='type = "cluster"', holder="aws_iam_role.terraform.arn"):
    return f"""resource "aws_eks_access_policy_association" "a" {{
cluster_name = {cluster}
principal_arn = {holder}
policy_arn = "arn:aws:eks::aws:cluster-access-policy/AmazonEKS{policy}Policy"
access_scope {{\n{scope}\n}}
}}
resource "aws_eks_cluster" "this" {{ name = "main" }}"""


def aws_auth(roles):
    return f"""resource "kubernetes_config_map_v1_data" "a" {{\ndata = {{\nmapRoles = {roles}\n}}\n}}
resource "aws_eks_cluster" "this" {{ name = "main" }}"""


MAPPING = 'yamlencode([{rolearn = aws_iam_role.terraform.arn, groups = ["GROUP"]}])'
ENTRIES = """module "eks" {
source = "terraform-aws-modules/eks/aws"
cluster_name = "main"
access_entries = {ci = {principal_arn = aws_iam_role.terraform.arn, policy_associations = {all = {
policy_arn = "arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy", access_scope = {type = "cluster"}}}}}
}"""
CLUSTER_CASES = {
    "whole cluster": (access(), ONE),
    "reference to the cluster": (access(cluster="aws_eks_cluster.this.name"), ONE),
    "ARN of the role": (access(holder='"arn:aws:iam::111122223333:role/terraform"'), ONE),
    "another role": (access(holder='"arn:aws:iam::111122223333:role/other"'), TWO),
    "another cluster": (access(cluster='"tools"'), TWO),
    "unknown cluster": (access(cluster="var.cluster"), OPEN),
    "reader": (access("View"), TWO),
    "production namespace": (access(scope='type = "namespace"\nnamespaces = ["dev", "pro*"]'), ONE),
    "another namespace": (access(scope='type = "namespace"\nnamespaces = ["dev"]'), TWO),
    "module": (ENTRIES, ONE),
    "masters": (aws_auth(MAPPING.replace("GROUP", "system:masters")), ONE),
    "masters in YAML": (
        aws_auth("<<EOT\n- rolearn: ${aws_iam_role.terraform.arn}\n  groups: [system:masters]\nEOT"),
        ONE,
    ),
    "unread group": (aws_auth(MAPPING.replace("GROUP", "deployers")), OPEN),
}


@pytest.mark.parametrize("name", CLUSTER_CASES)
def test_a_role_that_can_write_to_the_cluster_can_change_production(tmp_path, name):
    grant, expected = CLUSTER_CASES[name]
    steps = [LOGIN, {"run": "aws eks update-kubeconfig --name main"}, *WITH_ROLE[1:]]
    assert interval(audit(tmp_path, role(grant) | workflow(steps, environment="production"))) == expected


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


@pytest.mark.parametrize(
    ("name", "command", "expected"),
    [
        ("container.developer", "helm upgrade pay ./chart --namespace prod", ONE),
        ("container.viewer", "helm upgrade pay ./chart --namespace prod", TWO),
        ("run.admin", "helm upgrade pay ./chart --namespace prod", TWO),
        ("run.admin", "gcloud run deploy pay --image pay", ONE),
    ],
)
def test_a_role_in_the_project_counts_for_the_platform_of_the_job(tmp_path, name, command, expected):
    provider = "projects/1/locations/global/workloadIdentityPools/ci/providers/ci"
    inputs = {"service_account": "deploy@shop.iam.gserviceaccount.com", "workload_identity_provider": provider}
    steps = [{"uses": "google-github-actions/auth@v3", "with": inputs}, {"run": command}]
    account = GOOGLE[GOOGLE.index('resource "google_service_account"') : GOOGLE.index('resource "google_project')]
    account = account.replace('"ci"', '"deploy"').replace(".ci.", ".deploy.")
    text = GOOGLE.replace("ROLE", f"roles/{name}") + account.replace("pull_request", "environment:production")
    files = workflow(steps, environment="production") | {"pay/infra/trust.tf": text}
    assert interval(audit(tmp_path, files)) == expected


def test_a_role_counts_if_the_evidence_of_a_check_lacks_the_job_that_uses_it(tmp_path):
    evidence = audit(tmp_path, CASES["administrator that a job uses"][0])
    jobs = {identity: job for identity, job in evidence.job.items() if "plan.yml" not in identity}
    service = count_again(evidence, job=jobs)[0][PAY]
    assert (service.least, service.most) == ONE


def test_a_role_for_a_namespace_of_aks_is_recorded(tmp_path):
    text = AZURE.replace("ROLE", "Azure Kubernetes Service RBAC Writer")
    text = text.replace("data.azurerm_subscription.current.id", '"${azurerm_kubernetes_cluster.a.id}/namespaces/prod"')
    text += 'resource "azurerm_kubernetes_cluster" "a" { name = "main" }'
    (fact,) = collect(tmp_path, {"pay/infra/main.tf": text}).federation_trust.values()
    assert [(grant.cluster, grant.namespaces) for grant in fact.installations[0].workloads] == [("main", ["prod"])]


@pytest.mark.parametrize("has_role", [True, False])
def test_the_fix_that_adds_an_environment_names_the_new_subject(tmp_path, has_role):
    files = workflow([*WITH_ROLE * has_role, *WITH_SECRET]) | trust("*")
    text = " ".join(fix.text for fix in collect(tmp_path, files, github()).service[PAY].fixes)
    assert "set `environment` in the job" in text
    assert ("`repo:my-org/pay:environment:FILL_IN_NAME`" in text) is has_role


def test_the_fix_of_a_role_says_that_an_environment_replaces_the_branch(tmp_path):
    fixes = collect(tmp_path, workflow(WITH_ROLE) | trust("*"), github()).service[PAY].fixes
    assert "`environment:NAME` instead of" in fixes[0].text


@pytest.mark.parametrize(("name", "is_real"), [("pay", True), ("<REPO>", False)])
def test_a_subject_with_a_placeholder_matches_no_token(tmp_path, name, is_real):
    (fact,) = collect(tmp_path, role("", f"{name}:ref:refs/heads/main")).federation_trust.values()
    assert [pin.real for pin in fact.pins if pin.claim == "sub"] == [is_real]
