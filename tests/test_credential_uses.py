"""Which secrets are credentials, and which jobs and commands must not get them."""

from __future__ import annotations

import json

import pytest

from tests.test_ordinary_deployments import messages, results
from tests.test_production_jobs import MAIN, job, step, write

ARGV, SCOPED, IDENTITY = "credentials.not_on_argv", "credentials.scoped", "credentials.workload_identity"
OIDC = {"permissions": {"id-token": "write"}}
ROLE = "arn:aws:iam::123456789012:role/deploy"
SYNC = step("aws s3 sync dist s3://shop", "")


def action(name: str, **inputs: str) -> dict:
    return {"uses": f"{name}@v1", "with": {key.replace("_", "-"): value for key, value in inputs.items()}}


def log_in(**inputs: str) -> dict:
    return action("aws-actions/configure-aws-credentials", **(inputs or {"role_to_assume": ROLE}))


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("tool push %.dkr.ecr.example.com/shop:1", "OURS", "pass"),
        ("tool push registry.example/%/shop:1", "OURS", "pass"),
        ("tool run arn:aws:iam::%:role/shop", "OURS", "pass"),
        ("tool copy dist s3://%/shop", "OURS", "pass"),
        ("tool copy dist app@%:/srv", "OURS", "pass"),
        ("tool copy dist /srv/%/www", "OURS", "pass"),
        ("tool run-task shop-%", "REPORT_ENV", "pass"),
        ("tool scan --table-name=%", "OURS", "pass"),
        ("tool target --space %", "REPORT_ENV", "pass"),
        ("tool %", "PROD_PGHOST", "pass"),
        ("tool %", "CI_AWS_ACCOUNT", "pass"),
        ("tool %", "RAILS_ENV", "pass"),
        ("tool %", "MAX_UPLOADS", "pass"),
        ("tool %", "LIVE_MODE_KEY", "fail"),
        ("tool %", "GHOST", "fail"),
        ("curl --user % https://ci.example", "JENKINS_BASIC", "fail"),
        ("tool --key %", "FIREBASE_ACCOUNT", "fail"),
        ("tool --key %", "KEY_PATH", "pass"),
        ("tool --data %", "PROD_ENV", "fail"),
        ("tool run shop-%", "API_KEY", "fail"),
        ("tool run shop-% %", "OURS", "fail"),
        ("tool https://%@git.example/shop", "OURS", "fail"),
        ("tool https://app:%@git.example/shop", "OURS", "fail"),
        ("tool https://shop.example/start/shop-%", "OURS", "fail"),
        ("tool shop.example/start/%", "OURS", "fail"),
        ("tool --password=shop-%", "OURS", "fail"),
        ("tool --password shop-%", "OURS", "fail"),
        ("tool --from-literal=password='%'", "OURS", "fail"),
        ("tool '%'", "OURS", "fail"),
        ("echo '%' | tool", "OURS", "pass"),
        ("tool '$OURS'", "OURS", "pass"),
    ],
)
def test_a_secret_in_an_argument_is_classified_by_name_and_use(tmp_path, command, secret, status):
    write(tmp_path, {"go": job(step(command.replace("%", f"${{{{ secrets.{secret} }}}}"), secret))})
    assert results(tmp_path, ARGV) == {"go": status}


@pytest.mark.parametrize(("kind", "status"), [("PASSWORD", "fail"), ("USERNAME", "pass")])
def test_a_secret_with_a_computed_name_is_found_in_arguments(tmp_path, kind, status):
    env = {"value": f"${{{{ secrets[format('{{0}}_{kind}', vars.SPACE)] }}}}", "OTHER": "${{ secrets.OTHER }}"}
    write(tmp_path, {"go": job({"run": 'tool auth "$value"', "env": env})})
    assert results(tmp_path, ARGV) == {"go": status}


FETCHED = log_in(aws_access_key_id="${{ env.ID }}", aws_secret_access_key="${{ steps.keys.outputs.KEY }}")
PLAN = {"run": "terraform plan -out=plan", "env": {"TF_VAR_cloudflare_api_token": "${{ secrets.EDGE }}"}}


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([log_in(), SYNC], "pass"),
        ([action("other/secrets-fetch", token="${{ secrets.MANAGER_TOKEN }}"), FETCHED, SYNC], "fail"),
        ([action("other/secrets-fetch"), FETCHED, SYNC], "unknown"),
        ([log_in(), FETCHED, SYNC], "pass"),
        ([log_in(), step("terraform plan -out=plan", ""), step("terraform apply plan", "")], "pass"),
        ([log_in(), PLAN, step("terraform apply plan", "")], "fail"),
        ([log_in(), step("flyctl deploy", "")], "unknown"),
        ([log_in(), step("python seed.py", "SHOP_API_KEY", name="Deploy")], "unknown"),
        ([log_in(), step("python seed.py", "SLACK_TOKEN", name="Deploy")], "pass"),
        ([log_in(), step('curl -X POST -H "Key: $API_TOKEN" https://shop.example/deploy')], "fail"),
    ],
)
def test_an_oidc_login_does_not_cover_other_keys(tmp_path, steps, status):
    write(tmp_path, {"deploy": job(*steps, environment="production", **OIDC)})
    assert results(tmp_path, IDENTITY) == {"deploy": status}


DEPLOY = job(step("flyctl deploy --app shop-production", "FLY_API_TOKEN"))
STAGING_CALL = {
    "uses": "other/ci/.github/workflows/deploy.yml@v1",
    "with": {"environment": "staging"},
    "secrets": {"key": "${{ secrets.FLY_API_TOKEN }}"},
}


@pytest.mark.parametrize("is_apart", [True, False])
def test_a_staging_call_must_not_get_the_production_key(tmp_path, is_apart):
    write(tmp_path, {"deploy": DEPLOY} | ({} if is_apart else {"staging": STAGING_CALL}))
    if is_apart:
        write(tmp_path, {"staging": STAGING_CALL}, file="other")
    assert results(tmp_path, SCOPED)["staging#FLY_API_TOKEN"] == "fail"


def test_an_unread_job_of_another_pipeline_must_not_get_the_production_key(tmp_path):
    write(tmp_path, {"deploy": DEPLOY})
    write(tmp_path, {"label": job(step("node label.js", "FLY_API_TOKEN"))}, {"issues": {}}, file="other")
    assert results(tmp_path, SCOPED)["label#FLY_API_TOKEN"] != "pass"


@pytest.mark.parametrize(("passed", "fails"), [("SHARED_TOKEN", True), ("FLY_API_TOKEN", False)])
def test_a_secret_that_a_caller_renames_is_the_same_in_each_environment(tmp_path, passed, fails):
    call = {"inputs": {"stage": {"type": "string"}}, "secrets": {"FLY_API_TOKEN": {}}}
    deploy = job(step("flyctl deploy", "FLY_API_TOKEN"), environment="${{ inputs.stage }}")
    write(tmp_path, {"deploy": deploy}, {"workflow_call": call}, file="called")
    caller = {"uses": "./.github/workflows/called.yml", "secrets": {"FLY_API_TOKEN": f"${{{{ secrets.{passed} }}}}"}}
    write(tmp_path, {stage: caller | {"with": {"stage": stage}} for stage in ("staging", "production")})
    assert ("does not change production" in messages(tmp_path, SCOPED)) is fails


def test_a_pull_request_job_fails_if_an_approval_would_not_help(tmp_path):
    write(tmp_path, {"deploy": job(log_in(), SYNC, environment="production", **OIDC)})
    preview = job(log_in(), step("aws s3 sync dist s3://shop-staging", ""), environment="staging", **OIDC)
    write(tmp_path, {"preview": preview}, {"pull_request": {}}, file="other")
    assert set(results(tmp_path, SCOPED).values()) == {"fail"}


def test_identifiers_and_secrets_in_conditions_are_no_findings(tmp_path):
    env = {name: f"${{{{ secrets.PROD_{name} }}}}" for name in ("PGHOST", "PGUSER", "PAUSED", "PGPASSWORD")}
    wait = job(step("sleep 1", "", **{"if": "env.PAUSED == 'no'"}), needs="deploy")
    write(tmp_path, {})
    workflow = {"on": MAIN, "env": env, "jobs": {"deploy": DEPLOY, "wait": wait}}
    (tmp_path / ".github/workflows/main.yml").write_text(json.dumps(workflow))
    failed = {name for name, status in results(tmp_path, SCOPED).items() if status == "fail"}
    assert failed == {"wait#PROD_PGPASSWORD"}


def test_a_part_of_an_address_is_no_production_credential(tmp_path):
    copy = step("aws s3 sync dist s3://${{ secrets.OURS }}/www", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"deploy": job(copy)})
    assert set(results(tmp_path, SCOPED)) == {"deploy#AWS_SECRET_ACCESS_KEY"}
