"""Cloud trust policies in one repository, and the workflows of another one that use their roles."""

import json

import pytest

from tests import auditing
from tests.collect.resolve.roles import (
    ANY,
    CONTROL,
    HOST,
    MAIN,
    PRODUCTION,
    SHARED,
    WORKFLOW,
    collect,  # noqa: F401 (fixtures)
    login,
    role,
)

# ruff: noqa: F811

ARN = "arn:aws:iam::111122223333:role/pay-production"
ENVIRONMENTS = "GET /repos/my-org/pay/environments?per_page=100"
CALL = f"on: workflow_dispatch\njobs:\n  deploy:\n    permissions: {{id-token: write}}\n    uses: {SHARED}@v3\n"
CALLED = f"""on: workflow_call
jobs:
  apply:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - {{uses: aws-actions/configure-aws-credentials@v6, with: {{role-to-assume: "{ARN}"}}}}
      - run: helm upgrade pay ./chart --namespace prod
"""
DEPLOYS = "which job `deploy` uses to deploy to production."


def messages(evidence):
    return [exposure.message for trust in evidence.federation_trust.values() for exposure in trust.exposures or ()]


def results(evidence):
    found = [result for result in auditing.judge(evidence).results if result.control == CONTROL]
    return sorted(found, key=lambda result: result.subject)


def gaps(evidence):
    return [gap for gap in evidence.gaps if gap.kind == "federation_trust.exposures"]


def test_finding_shows_the_login_step_in_another_repository(collect):
    """The result of the Terraform repository names the job and points to its key."""
    evidence = collect(role(ANY))
    (result,) = results(evidence)
    finding = result.findings[0]
    assert (result.status, result.container) == ("fail", "my-org/infra")
    assert finding.message == f"Any branch of `my-org/pay` can assume role `pay-production`, {DEPLOYS}"
    source = evidence.sources[finding.at.source]
    assert source.uri == WORKFLOW
    assert finding.at.pointer.endswith("/with/role-to-assume")


@pytest.mark.parametrize(
    ("subjects", "start"),
    [
        (["repo:*"], "Any repository on GitHub can"),
        (["repo:my-org/*"], "Any repository of `my-org` can"),
        (["repo:my-org@12/pay@34:*"], "Any branch of `my-org/pay` can"),
        ([PRODUCTION, MAIN], "Any job on branch `main` of `my-org/pay` can"),
        ([PRODUCTION, "repo:my-org/pay:ref:refs/tags/v*"], "Any job on tag `v*` of `my-org/pay` can"),
        ([PRODUCTION, "repo:my-org/web:ref:refs/heads/main"], "Any job on branch `main` of `my-org/web` can"),
        ([PRODUCTION, "repo:my-org/pay:pull_request"], "Any pull request of `my-org/pay` can"),
        ([PRODUCTION, "repo:my-org/pay:environment:stage"], "Any job of `my-org/pay` in environment `stage` can"),
    ],
)
def test_message_names_who_can_assume_the_role(collect, subjects, start):
    """The message begins with the widest group of runs that the policy accepts."""
    (message,) = messages(collect(role(*subjects)))
    assert message.startswith(f"{start} assume role `pay-production`")


def test_approval_in_an_earlier_job_does_not_protect_the_role(collect):
    """The token of the deployment does not show the approval, so every job on the branch gets the same one."""
    approve = {"runs-on": "ubuntu-24.04", "environment": "production", "steps": [{"run": "true"}]}
    jobs = {"approve": approve, "deploy": {"environment": None, "needs": "approve"}}
    assert messages(collect(role(MAIN), {WORKFLOW: {"jobs": jobs}})) == [
        (
            "Any job on branch `main` of `my-org/pay` can assume role `pay-production` without the approval of environment "
            "`production`. Job `deploy` uses this role to deploy to production."
        )
    ]


def test_role_for_the_protected_environment_passes(collect):
    """The job is listed as a user of the role, and nobody else can assume it."""
    evidence = collect(role(PRODUCTION))
    (trust,) = evidence.federation_trust.values()
    assert [(user.job, user.named, user.production) for user in trust.used_by] == [
        ("my-org/pay#production.yml/deploy", True, True)
    ]
    assert [result.status for result in results(evidence)] == ["pass"]


@pytest.mark.parametrize(
    "other",
    [
        role(PRODUCTION, MAIN, name="pay-images"),
        role(PRODUCTION, MAIN, account="999922223333"),
        role("repo:my-org/web:*"),
    ],
)
def test_other_roles_are_not_linked(collect, other):
    """A role with another name, in another account or for another repository is not that of the job."""
    (trust,) = collect(other).federation_trust.values()
    assert (trust.used_by, trust.exposures) == ([], [])


def test_role_of_the_same_name_for_staging_is_not_linked(collect):
    """Without an account in the files, the folder shows that the role belongs to another environment."""
    staging = {"my-org/infra/staging/main.tf": role(ANY, name="deploy", account="ACCOUNT")}
    evidence = collect("", login(**{"role-to-assume": "arn:aws:iam::111122223333:role/ci/deploy"}), files=staging)
    assert [trust.used_by for trust in evidence.federation_trust.values()] == [[]]


def test_only_the_last_login_before_the_deployment_is_for_production(collect):
    """A role that the job only uses to read images may also accept jobs without the environment."""
    step = {"uses": "aws-actions/configure-aws-credentials@v6", "with": {"role-to-assume": "images"}}
    evidence = collect(role(PRODUCTION, MAIN, name="images"), {WORKFLOW: {"jobs": {"deploy": {"steps": {-1: step}}}}})
    (trust,) = evidence.federation_trust.values()
    assert ([user.production for user in trust.used_by], trust.exposures) == ([False], [])


@pytest.mark.parametrize("inputs", [{"aws-access-key-id": "${{ secrets.KEY_ID }}"}, {"role-chaining": True}])
def test_login_without_a_token_is_not_linked(collect, inputs):
    """With an access key or an earlier role, the trust policy for tokens is not used."""
    assert messages(collect(role(ANY), login(**{"role-to-assume": ARN}, **inputs))) == []


def test_role_in_a_secret_is_described_as_far_as_it_is_known(collect):
    """The message does not claim that the job uses the role."""
    assert messages(collect(role(ANY), login(**{"role-to-assume": "${{ secrets.ROLE }}"}))) == [
        (
            "Any branch of `my-org/pay` can assume role `pay-production`. This role accepts job `deploy`, which deploys "
            "to production with `${{ secrets.ROLE }}`."
        )
    ]


def test_role_in_a_secret_is_unknown_if_several_roles_accept_the_job(collect):
    """The role that also accepts `main` may be the one for production, or not."""
    terraform = role(PRODUCTION) + role(PRODUCTION, MAIN, name="pay-images", label="images")
    evidence = collect(terraform, login(**{"role-to-assume": "${{ vars.ROLE }}"}))
    assert [result.status for result in results(evidence)] == ["pass", "unknown"]


def test_unread_environment_is_unknown_without_affecting_the_exit_code(collect):
    """Only GitHub shows which branches can use the environment."""
    evidence = collect(role(PRODUCTION), sources={"github": None})
    assert [gap.unconfigured for gap in gaps(evidence)] == [True]
    assert [result.status for result in results(evidence)] == ["unknown"]


def test_unread_workflow_does_not_turn_a_failure_into_a_pass(collect):
    """The job that uses the role may be in the called workflow that could not be read."""
    evidence = collect(role(PRODUCTION, MAIN) + role(PRODUCTION, label="exact"), files={WORKFLOW: CALL})
    assert [result.status for result in results(evidence)] == ["unknown", "pass"]


def test_missing_workflows_do_not_turn_a_failure_into_a_pass(collect):
    """The job that uses the role may be in the folder that could not be read."""
    evidence = collect(role(PRODUCTION, MAIN), sources={"github_actions": {"path": "my-org/pay/.github/missing"}})
    assert [result.status for result in results(evidence)] == ["unknown"]


def test_audit_without_workflows_keeps_its_result(collect):
    """Without a job, nothing shows that the role needs an approval."""
    evidence = collect(role(PRODUCTION, MAIN), sources={"github_actions": None})
    assert [result.status for result in results(evidence)] == ["pass"]


def test_missing_environment_allows_any_branch(collect):
    """GitHub creates an environment without rules when a job names it."""
    evidence = collect(role(PRODUCTION), {"answers.yaml": {ENVIRONMENTS: {"total_count": 0, "environments": []}}})
    assert messages(evidence) == [
        (
            "Any branch of `my-org/pay` can assume role `pay-production` through environment `production`. "
            "Job `deploy` uses this role to deploy to production."
        )
    ]


def test_job_shows_that_a_role_is_for_production(collect):
    """A feature branch fails, although neither the name of the role nor its subjects indicate production."""
    changes = login(**{"role-to-assume": "deploy"})
    changes[WORKFLOW]["jobs"]["deploy"]["environment"] = None
    evidence = collect(role("repo:my-org/pay:ref:refs/heads/feature/x", name="deploy"), changes)
    assert [result.status for result in results(evidence)] == ["fail"]


def test_equal_calls_of_a_module_remain_one_resource(collect):
    """The name of a role does not change the ID of its trust policy, which waivers refer to."""
    calls = "".join(f'module "{name}" {{\n  source = "./role"\n  name = "pay-{name}"\n}}\n' for name in ("a", "b"))
    module = 'variable "name" {}\n' + role(ANY, name="${var.name}")
    evidence = collect(calls, login(**{"role-to-assume": "pay-b"}), files={"my-org/infra/role/main.tf": module})
    ((identity, trust),) = evidence.federation_trust.items()
    assert identity == "my-org/infra/role/main.tf#aws_iam_role.deploy"
    assert [user.named for user in trust.used_by] == [True]


GOOGLE = f"""
    resource "google_iam_workload_identity_pool" "ci" {{
      workload_identity_pool_id = "ci"
    }}
    resource "google_iam_workload_identity_pool_provider" "github" {{
      workload_identity_pool_id          = google_iam_workload_identity_pool.ci.workload_identity_pool_id
      workload_identity_pool_provider_id = "github"
      attribute_mapping   = {{ "google.subject" = "assertion.sub", "attribute.repository" = "assertion.repository" }}
      attribute_condition = "assertion.sub.startsWith('repo:my-org/')"
      oidc {{ issuer_uri = "https://{HOST}" }}
    }}
    resource "google_service_account" "deployer" {{
      account_id = "deployer"
    }}
    resource "google_service_account_iam_member" "deployer" {{
      service_account_id = google_service_account.deployer.name
      role               = "roles/iam.workloadIdentityUser"
      member = "principalSet://iam.googleapis.com/${{google_iam_workload_identity_pool.ci.name}}/attribute.repository/my-org/pay"
    }}
"""
PROVIDER = "projects/1/locations/global/workloadIdentityPools/ci/providers/github"


@pytest.mark.parametrize(
    ("terraform", "account", "expected"),
    [
        (GOOGLE, "deployer", ["Any branch of `my-org/pay` can use service account `deployer`"]),
        (GOOGLE, "reader", []),
        (
            GOOGLE.partition('resource "google_service_account"')[0],
            "",
            ["Any repository of `my-org` can use provider `ci/github`"],
        ),
    ],
    ids=["same account", "other account", "provider"],
)
def test_google_login_is_matched_by_service_account_or_provider(collect, terraform, account, expected):
    """Without a service account, the provider gives the access."""
    email = account and f"{account}@shop.iam.gserviceaccount.com"
    step = login("google-github-actions/auth", workload_identity_provider=PROVIDER, service_account=email or None)
    assert messages(collect(terraform, step)) == [f"{start}, {DEPLOYS}" for start in expected]


def test_second_credential_of_an_azure_identity_bypasses_the_approval(collect):
    """Each federated credential is exact, but together they accept jobs without the environment."""
    terraform = 'resource "azurerm_user_assigned_identity" "pay" {\n  name = "pay"\n}\n' + "".join(
        f'resource "azurerm_federated_identity_credential" "{label}" {{\n'
        f'  parent_id = azurerm_user_assigned_identity.pay.id\n  issuer = "https://{HOST}"\n  subject = "{subject}"\n}}\n'
        for label, subject in (("first", PRODUCTION), ("second", MAIN))
    )
    evidence = collect(terraform, login("azure/login", **{"client-id": "${{ secrets.CLIENT_ID }}"}))
    assert [result.status for result in results(evidence)] == ["pass", "fail"]
    assert messages(evidence)[0].startswith("Any job on branch `main` of `my-org/pay` can use identity `pay` without")


@pytest.mark.parametrize(
    ("terraform", "environment", "expected"),
    [
        (role(PRODUCTION, job_workflow_ref=f"{SHARED}@refs/tags/v3"), "production", ""),
        (role(ANY, job_workflow_ref=f"{SHARED}@refs/tags/v3"), "production", ""),
        (role(PRODUCTION, job_workflow_ref=f"{SHARED}@*"), "production", f"The workflow `{SHARED}` of any branch"),
        (role(f"{PRODUCTION}:job_workflow_ref:{SHARED}@*"), "production", f"The workflow `{SHARED}` of any branch"),
        (
            role(job_workflow_ref=f"{SHARED}@refs/tags/v3"),
            "production",
            f"Any repository on GitHub that calls `{SHARED}`",
        ),
        (
            role(f"repo:my-org/pay:job_workflow_ref:{SHARED}@refs/tags/v3"),
            "",
            f"Any branch of `my-org/pay` that calls `{SHARED}`",
        ),
    ],
    ids=[
        "exact",
        "environment of the workflow",
        "any ref",
        "any ref in the subject",
        "any caller",
        "any calling branch",
    ],
)
def test_shared_workflow_must_have_a_fixed_ref_and_caller(collect, terraform, environment, expected):
    """`job_workflow_ref` describes the called workflow, not the repository and branch that call it."""
    called = CALLED.replace("    environment: production\n", "") if not environment else CALLED
    files = {WORKFLOW: CALL, SHARED: called}
    evidence = collect(terraform, sources={"github_actions": {"path": "my-org/*/.github/workflows"}}, files=files)
    (trust,) = evidence.federation_trust.values()
    assert len(trust.used_by) == 1
    assert [exposure.message for exposure in trust.exposures] == (
        [f"{expected} can assume role `pay-production`, {DEPLOYS.replace('`deploy`', '`deploy/apply`')}"]
        if expected
        else []
    )


@pytest.mark.parametrize(("project", "expected"), [("shop-dev-1", 1), ("shop-qa", 2), ("shop", 2), ("devices", 2)])
def test_project_of_a_login_selects_the_folder_of_its_stage(collect, project, expected):
    inputs = {"workload_identity_provider": PROVIDER, "service_account": f"deployer@{project}.iam.gserviceaccount.com"}
    steps = [{"uses": "google-github-actions/auth@v3", "with": inputs}]
    job = {"runs-on": "ubuntu-24.04", "permissions": {"id-token": "write"}, "steps": steps}
    files = {f"my-org/infra/{stage}/main.tf": GOOGLE for stage in ("dev", "stg")}
    files["my-org/pay/.github/workflows/other.yml"] = json.dumps({"on": "push", "jobs": {"go": job}})
    assert sum(bool(trust.used_by) for trust in collect("", files=files).federation_trust.values()) == expected
