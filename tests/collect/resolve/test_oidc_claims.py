"""Custom subjects and other claims of GitHub Actions: the result of the trust policy, and the number of people."""

import json

import pytest

from tests import auditing
from tests.collect.resolve.roles import CONTROL, HOST, MAIN, PRODUCTION, SHARED, WORKFLOW, collect, login, role

__all__ = ["collect"]

OWN = "my-org/pay/.github/workflows"
ANY = "repo:my-org/pay:*"
PROVIDER = "projects/1/locations/global/workloadIdentityPools/ci/providers/github"
POOL = "principalSet://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools"
GOOGLE_LOGIN = login(
    "google-github-actions/auth",
    workload_identity_provider=PROVIDER,
    service_account="deployer@pay.iam.gserviceaccount.com",
)
AZURE_LOGIN = login("azure/login", **{"client-id": "${{ secrets.CLIENT_ID }}"})


def statuses(evidence):
    """Return the worst status of the trust policies, and that of the number of people."""
    results = auditing.judge(evidence).results
    trusts = {result.status for result in results if result.control == CONTROL}
    (people,) = (r.status for r in results if (r.control, r.subject) == ("duties.two_people_at_least", "my-org/pay"))
    return next(status for status in ("error", "fail", "unknown", "pass") if status in trusts), people


def aws(*statements):
    """Return a role with one statement for each mapping of operators. The key `Effect` sets its effect."""
    policy = [
        {
            "Effect": tests.get("Effect", "Allow"),
            "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {"Federated": f"arn:aws:iam::111122223333:oidc-provider/{HOST}"},
            "Condition": {
                test: {f"{HOST}:{claim}": value for claim, value in claims.items()}
                for test, claims in tests.items()
                if test != "Effect"
            },
        }
        for tests in statements
    ]
    text = json.dumps({"Statement": policy})
    return f'resource "aws_iam_role" "r" {{\n  name = "pay-production"\n  assume_role_policy = jsonencode({text})\n}}\n'


def equals(**claims):
    return {"StringEquals": claims}


def grant(pool):
    return f"""
resource "google_service_account_iam_member" "{pool}" {{
  service_account_id = "projects/pay/serviceAccounts/deployer@pay.iam.gserviceaccount.com"
  role               = "roles/iam.workloadIdentityUser"
  member             = "{POOL}/{pool}/*"
}}
"""


def google(condition):
    return f"""{grant("ci")}
resource "google_iam_workload_identity_pool_provider" "github" {{
  workload_identity_pool_id = "ci"
  attribute_condition       = "{condition}"
  oidc {{ issuer_uri = "https://{HOST}" }}
}}
"""


def azure(subject):
    return f'resource "azurerm_federated_identity_credential" "c" {{\n  issuer = "https://{HOST}"\n  subject = "{subject}"\n}}\n'


@pytest.mark.parametrize(
    ("subject", "expected"),
    [
        ("repository_owner_id:12:repository_id:34:environment:production", ("pass", "pass")),
        ("environment:production:repository:my-org/pay", ("pass", "pass")),
        ("repo:my-org@12/pay@34:environment:production:workflow:deploy", ("pass", "pass")),
        (f"{PRODUCTION}:job_workflow_ref:*", ("pass", "pass")),
        ("repository_id:34", ("fail", "fail")),
        ("repository_owner:my-org", ("fail", "fail")),
        ("environment:production:repository_owner:my-org", ("fail", "unknown")),
        ("repo:my-org@12/pay@34:workflow:deploy", ("fail", "fail")),
        ("repo:my-org/pay:event_name:workflow_dispatch:runner_environment:self-hosted", ("fail", "fail")),
        ("repo_property_team:pay", ("fail", "fail")),
        (MAIN, ("fail", "unknown")),  # the job has an environment, so its default subject does not match
        ("repo:my-org/pay:actor:ada", ("fail", "unknown")),
        ("repo:my-org/pay:future_claim:x", ("fail", "unknown")),
        ("repo:my-org*/pay*:environment:production", ("fail", "unknown")),
        (f"job_workflow_ref:{SHARED}@refs/heads/main", ("fail", "unknown")),
        ("repository_id:3*:environment:production", ("fail", "unknown")),
    ],
)
def test_subject_with_a_template(collect, subject, expected):
    """The claims in a subject decide, in any order. A claim that cannot be evaluated does not protect."""
    assert statuses(collect(role(subject))) == expected


@pytest.mark.parametrize(
    ("statements", "expected"),
    [
        ([equals(repository_id="34", environment="production")], ("pass", "pass")),
        ([equals(sub=PRODUCTION), equals(repository_id="34", environment="production", actor="ada")], ("pass", "pass")),
        ([equals(sub="repo:my-org@12/pay@34:environment:production", repository="my-org/pay")], ("pass", "pass")),
        ([equals(sub="repo:${var.repository}:environment:${var.environment}")], ("pass", "pass")),
        ([equals(repository="my-org/pay", workflow="deploy")], ("fail", "fail")),
        ([equals(repository_id=["34", "35"], environment="production")], ("pass", "unknown")),
        ([equals(sub=PRODUCTION), equals(sub=MAIN, actor="ada")], ("unknown", "pass")),
        ([{"StringLike": {"sub": ANY}, "StringEqualsIfExists": {"environment": "production"}}], ("fail", "fail")),
        ([{"StringLike": {"sub": ANY}, "StringNotLike": {"sub": "*:pull_request"}}], ("fail", "fail")),
        ([{"StringLike": {"sub": ANY}}, {"Effect": "Deny", "StringNotEquals": {"sub": PRODUCTION}}], ("pass", "pass")),
        (
            [
                equals(repository_id="34"),
                {"Effect": "Deny", "ForAnyValue:StringNotEquals": {"environment": "production"}},
            ],
            ("fail", "fail"),
        ),
        ([equals(sub=PRODUCTION), {"StringLike": {"job_workflow_ref": f"{OWN}/other.yml@*"}}], ("fail", "fail")),
    ],
)
def test_claims_in_aws(collect, statements, expected):
    """Each alternative counts with all of its conditions, also with negations and optional claims."""
    assert statuses(collect(aws(*statements))) == expected


@pytest.mark.parametrize(
    ("terraform", "expected"),
    [
        (google("assertion.repository_id == '34' && assertion.environment == 'production'"), ("pass", "pass")),
        (google("assertion.repository_owner_id == '12' && assertion.workflow == 'deploy'"), ("fail", "fail")),
        (google("assertion.repository_id == '34' && assertion.event_name != 'pull_request'"), ("fail", "fail")),
        (google("assertion.repository_id == '34' && assertion.ref.matches('ma.n')"), ("fail", "unknown")),
        (google(f"assertion.sub == '{PRODUCTION}'") + grant("elsewhere"), ("unknown", "unknown")),
    ],
    ids=["IDs", "name of the workflow", "negation", "regular expression", "second pool"],
)
def test_claims_in_google_cloud(collect, terraform, expected):
    """The same rules apply to the condition of a provider."""
    assert statuses(collect(terraform, GOOGLE_LOGIN)) == expected


@pytest.mark.parametrize(
    ("subject", "expected"),
    [
        ("repository_id:34:environment:production", ("pass", "pass")),
        ("repository_id:34", ("fail", "unknown")),
        ("repo:my-org/pay:workflow:deploy", ("fail", "fail")),
    ],
)
def test_subject_in_azure(collect, subject, expected):
    """If the job does not name the identity, an ID may be that of its repository."""
    assert statuses(collect(azure(subject), AZURE_LOGIN)) == expected


@pytest.mark.parametrize(
    ("claims", "expected"),
    [
        ({"repository": "my-org/pay", "job_workflow_ref": f"{OWN}/production.yml@refs/heads/main"}, "pass"),
        ({"sub": f"workflow_ref:{OWN}/production.yml@refs/heads/main"}, "pass"),
        ({"sub": f"repo:my-org/pay:job_workflow_ref:{SHARED}@refs/heads/main"}, "fail"),
        ({"sub": f"repository_id:34:job_workflow_ref:{SHARED}@refs/heads/main"}, "unknown"),
    ],
)
def test_workflow_fixes_the_branch_only_in_the_accepted_repository(collect, claims, expected):
    """Any branch can call a workflow of another repository."""
    evidence = collect(aws(equals(**claims)), sources={"github_actions": None})
    assert [result.status for result in auditing.judge(evidence).results if result.control == CONTROL] == [expected]


def test_any_branch_can_call_a_reusable_workflow_of_its_own_repository(collect):
    """The ref in `job_workflow_ref` is that of the called workflow, not that of the run."""
    called = """on: workflow_call
jobs:
  apply:
    runs-on: ubuntu-24.04
    steps:
      - {uses: aws-actions/configure-aws-credentials@v6, with: {role-to-assume: pay-production}}
      - run: helm upgrade pay ./chart --namespace prod
"""
    call = "on: workflow_dispatch\njobs:\n  deploy:\n    permissions: {id-token: write}\n    uses: ./.github/workflows/apply.yml\n"
    terraform = role(f"repo:my-org/pay:job_workflow_ref:{OWN}/apply.yml@refs/heads/main")
    assert statuses(collect(terraform, files={WORKFLOW: call, f"{OWN}/apply.yml": called})) == ("fail", "fail")
