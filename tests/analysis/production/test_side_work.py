"""Beside a production deployment, a job that may change production gets an open question."""

import pytest

from tests import auditing
from tests.analysis.production.commits import commit
from tests.helpers.workflows import MAIN, job, statuses, step, write

SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"), environment="production")
KEY = {"FLY_API_TOKEN": "${{ secrets.FLY_API_TOKEN }}"}
OWN_KEY = {"ZORK_TOKEN": "${{ secrets.ZORK_TOKEN }}"}
NIGHTLY = {"schedule": [{"cron": "0 1 * * *"}]}
PREVIEW = step("aws s3 sync out s3://$BUCKET/$BRANCH", "AWS_SECRET_ACCESS_KEY", name="Deploy")


@pytest.mark.parametrize(
    ("name", "content", "on"),
    [
        ("go", job(step("acme/fly-machines@v1", ""), env=KEY), MAIN),
        ("go", job(step("acme/disk@v1", "FLY_API_TOKEN")), MAIN),
        ("go", job(step("python sync.py", ""), env=KEY), MAIN),
        ("go", job(step("zork frob", "ZORK_TOKEN")), MAIN),
        ("go", job(step("python fix_orders.py", "ADMIN_TOKEN")), "workflow_dispatch"),
        ("go", job(step("acme/functions@v1", "EDGE_TOKEN")), MAIN),
        ("go", job(step("acme/gateway@v1", ""), env=OWN_KEY), MAIN),
        ("go", job(step("./ops/run.sh", "SSH_KEY")), "issue_comment"),
        ("go", job(step("python grant.py", "DATABASE_URL")), "issues"),
        ("go", job(step("zork metadata apply", "ZORK_ADMIN_SECRET")), MAIN),
        ("copy-from-staging", job(step("node content.js", "PROD_DATABASE_URL")), "workflow_dispatch"),
        ("go", job(*commit("platform", "echo $GITHUB_SHA > shop/REVISION")), MAIN),
        ("go", job(step("zork publish", "ZORK_TOKEN")), MAIN),
        ("go", job(step("zork frob", "SSH_KEY")), MAIN),
        ("go", job(step("zork deploy", "ZORK_TOKEN")), "issue_comment"),
        ("go", job(PREVIEW), "pull_request"),
        ("staging", job(step("node metrics.js", "PROD_DATABASE_URL")), NIGHTLY),
        ("metrics", job(step("node metrics.js", "PROD_DATABASE_URL")), NIGHTLY),
    ],
)
def test_job_beside_a_deployment_is_a_question(tmp_path, name, content, on):
    write(tmp_path, {"ship": SHIP})
    write(tmp_path, {name: content}, on, "other")
    assert statuses(tmp_path)[name] == "unknown"


def test_preview_with_the_production_key_still_fails(tmp_path):
    write(tmp_path, {"ship": job(PREVIEW)}, file="production")
    write(tmp_path, {"go": job(PREVIEW)}, "pull_request", "other")
    assert "pipelines.pr_never_publishes" in auditing.controls_with(auditing.audit(tmp_path), "fail")


@pytest.mark.parametrize(
    "push",
    [
        {"branches": ["stable", "beta"], "tags": ["v*"]},
        {"branches": ["main", "beta"], "tags": ["v*"]},
        {"branches": ["stable", "beta"]},
    ],
)
def test_release_channels_beside_a_release_are_not_assumed_to_be_production(tmp_path, push):
    release = step("zork deploy release", **{"if": "startsWith(github.ref, 'refs/tags/')"})
    channel = step("zork deploy channel", **{"if": "startsWith(github.ref, 'refs/heads/')"})
    write(tmp_path, {"deploy": job(release, channel)}, {"push": push})
    assert sum(each.what.startswith("production job") for each in auditing.collect(tmp_path).assumed) == 1
    assert "no" not in statuses(tmp_path).values()


@pytest.mark.parametrize("environment", ["beta", "eu"])
def test_unread_call_for_another_environment_is_a_question(tmp_path, environment):
    write(tmp_path, {"ship": SHIP})
    call = {"uses": "acme/ci/.github/workflows/deploy.yml@v1", "with": {"environment": environment}}
    write(tmp_path, {"go": call | {"secrets": {"key": "${{ secrets.AWS_KEY }}"}}}, file="other")
    assert statuses(tmp_path)["go"] == "unknown"


@pytest.mark.parametrize(("tenants", "expected"), [(["oak", "elm"], "assumed"), ([], "unknown")])
def test_environment_among_those_of_tenants_is_production(tmp_path, tenants, expected):
    for number, name in enumerate(["production", "ash", *tenants, *(f"{each}-staging" for each in tenants)]):
        deploy = job(step("kubectl apply -f k8s", "KUBECONFIG"), environment=name)
        write(tmp_path, {f"go{number}": deploy}, {"push": {"tags": [f"v{number}.*"]}}, f"w{number}")
    assert statuses(tmp_path)["go1"] == expected


ROLE = step("aws-actions/configure-aws-credentials@v4", "", **{"with": {"role-to-assume": "arn:aws:iam::1:role/a"}})
OIDC = {"permissions": {"id-token": "write"}}
TESTS, SETTING = step("cargo test", ""), {"JWT_SECRET": "${{ secrets.JWT_SECRET }}"}
PURGE = step("az cdn endpoint purge --resource-group shop-prod", "AZURE_KEY")


@pytest.mark.parametrize(
    ("name", "content", "is_dismissed"),
    [
        ("go", job(step("flyctl deploy", "FLY_CANADA_TOKEN"), environment="canada"), False),
        ("go", job(step("sccache --start-server", ""), TESTS, env=SETTING), True),
        ("go", job(step("zork --yes", ""), TESTS, env=SETTING), False),
        ("go", job(ROLE, step("acme/find-latest-tag@v1", ""), step("zork up", ""), **OIDC), False),
        ("go", job(step("acme/tracker@v1", "LINEAR_ACCESS_KEY")), True),
        ("dev", job(PURGE), False),
        ("go", job(PURGE), False),
        ("dev", job(PURGE, environment="production"), False),
        ("dev", job(step("az cdn endpoint delete --resource-group shop-prod", "AZURE_KEY")), False),
    ],
)
def test_credentials_and_purpose_limit_the_question(tmp_path, name, content, is_dismissed):
    write(tmp_path, {"ship": SHIP})
    write(tmp_path, {name: content}, "workflow_dispatch", "other")
    assert (statuses(tmp_path)[name] == "no") == is_dismissed
