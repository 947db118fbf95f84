"""Credentials of jobs that work for another platform or environment."""

import json

import pytest

from tests import auditing
from tests.analysis.steps.credentials.logins import UPLOAD, action, login, report_keys
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import MAIN, job, step, write

CONTROL = "credentials.scoped"


@pytest.mark.parametrize(
    ("command", "key", "fails"),
    [
        ("railway up", "RAILWAY_TOKEN", True),
        ("npm ci\nrailway up", "RAILWAY_TOKEN", True),
        ("railway up\nturbo run build --token $TURBO_TOKEN", "RAILWAY_TOKEN", False),
        ("pulumi up --stack prod", "PULUMI_ACCESS_TOKEN", False),
    ],
)
def test_a_client_with_its_own_key_does_not_need_an_inherited_one(tmp_path, command, key, fails):
    site = step("vercel deploy --prod --token ${{ secrets.VERCEL_TOKEN }}", "")
    jobs = {"site": job(site), "api": job(step(command, key))}
    write(tmp_path, jobs, file="production")
    workflow = {"on": MAIN, "env": {"TURBO_TOKEN": "${{ secrets.VERCEL_TOKEN }}"}, "jobs": jobs}
    (tmp_path / ".github/workflows/production.yml").write_text(json.dumps(workflow, indent=1))
    assert ("also inherits the secret `VERCEL_TOKEN`" in messages(tmp_path, CONTROL)) == fails


@pytest.mark.parametrize(("needs", "fails"), [([], True), (["image"], False)])
def test_an_image_only_for_staging_needs_its_own_key(tmp_path, needs, fails):
    key = "AWS_SECRET_ACCESS_KEY"
    push = "aws ecr get-login-password | docker login --password-stdin r.example\ndocker build -t r.example/a:1 .\n"
    deploy = "aws ecs update-service --cluster %s --service web --force-new-deployment"
    jobs = {
        "image": job(step(push + "docker push r.example/a:1", key)),
        "staging": job(step(deploy % "staging", key), needs=["image"]),
        "production": job(step(deploy % "production", key), needs=needs),
    }
    write(tmp_path, jobs)
    assert ("Job `image`" in messages(tmp_path, CONTROL)) == fails


@pytest.mark.parametrize(("role", "fails"), [("shop-sandbox", False), ("shop-prod", True)])
def test_only_the_role_that_an_input_selects_for_production_counts(tmp_path, role, fails):
    oidc = {"permissions": {"id-token": "write"}}
    selected = login("shop-${{ inputs.env == 'prod' && 'prod' || 'sandbox' }}")
    deploy = job(selected, step("aws s3 sync dist s3://shop-${{ inputs.env }}", ""), **oidc)
    inputs = {"env": {"type": "choice", "options": ["stage", "prod"]}}
    write(tmp_path, {"deploy": deploy}, {"workflow_dispatch": {"inputs": inputs}})
    write(tmp_path, {"test": job(login(role), step("npm test", ""), **oidc)}, "pull_request", "ci")
    assert ("Job `test`" in messages(tmp_path, CONTROL)) == fails


@pytest.mark.parametrize(("command", "fails"), [("npm test", False), ("./check ${{ secrets.PROD_ACCOUNT }}", True)])
def test_the_account_in_an_arn_is_a_setting(tmp_path, command, fails):
    write(tmp_path, {"test": job(login("reader"), step(command, ""))}, "pull_request")
    assert ("PROD_ACCOUNT" in messages(tmp_path, CONTROL)) == fails


@pytest.mark.parametrize(("key", "is_named"), [("key", True), ("known_hosts", False)])
def test_the_ssh_key_of_a_playbook_beside_a_vault_password(tmp_path, key, is_named):
    vault = step("echo ${{ secrets.ANSIBLE_VAULT_PASSWORD }} > vault", "")
    found = report_keys(tmp_path, vault, action("dawidd6/action-ansible-playbook", key, playbook="deploy.yml"))
    assert "ANSIBLE_VAULT_PASSWORD" in found
    assert ("SHOP_KEY" in found) is is_named


@pytest.mark.parametrize(
    ("secret", "command", "is_named"),
    [
        ("SHOP_KEY", "gcloud kms decrypt --plaintext-file .env", True),
        ("SHOP_KEY", "gcloud kms keys list", False),
        ("SHOP_KEY", "aws kms decrypt", False),
        ("SHOP_KEY", "gcloud kms decrypt\ngcloud app deploy --project shop-staging", False),
        ("STAGING_KEY", "gcloud kms decrypt", False),
    ],
)
def test_a_replaced_login_decrypts_files_for_the_deployment(tmp_path, secret, command, is_named):
    first, last = (action("google-github-actions/auth", "credentials_json", name) for name in (secret, "LAST_KEY"))
    deploy = step("gcloud app deploy --project shop-prod", "")
    write(tmp_path, {"ship": job(first, step(command, ""), last, deploy)})
    found = messages(tmp_path, "credentials.workload_identity")
    assert "LAST_KEY" in found
    assert (secret in found) is is_named


VPN = action("other/connect-vpn", "private-key")


@pytest.mark.parametrize(
    ("steps", "is_named"),
    [
        ([VPN, UPLOAD], True),
        ([action("tailscale/github-action", "authkey"), UPLOAD], True),
        ([step("other/connect-ovpn@v2", "", env={"USER_KEY": "${{ secrets.SHOP_GITHUB_KEY }}"}), UPLOAD], True),
        ([UPLOAD, VPN], False),
        ([{**VPN, "if": "github.event_name == 'pull_request'"}, UPLOAD], False),
        ([action("tailscale/github-action", "oauth-client-id", "SHOP_CLIENT_ID"), UPLOAD], False),
        ([action("other/wireguard", "public-key"), UPLOAD], False),
        ([action("other/connect-vpn", "private-key", "SHOP_STAGING_KEY"), UPLOAD], False),
        ([action("other/connect-vpn", "github-token"), UPLOAD], False),
        ([action("shopvpn/lint", "key"), UPLOAD], False),
    ],
)
def test_the_key_of_a_vpn_beside_a_role(tmp_path, steps, is_named):
    assert ("secret `SHOP_" in report_keys(tmp_path, login("shop"), *steps)) is is_named


def test_the_key_of_a_vpn_alone_cannot_change_production(tmp_path):
    report_keys(tmp_path, login("shop"), VPN, UPLOAD)
    write(tmp_path, {"test": job(VPN, step("npm test", ""))}, "pull_request", "ci")
    assert "SHOP_KEY" not in messages(tmp_path, CONTROL)


@pytest.mark.parametrize("stage", ["staging", "prod"])
@pytest.mark.parametrize("source", ["inputs", "matrix"])
def test_only_one_stage_needs_a_vpn(tmp_path, stage, source):
    connect = {**VPN, "if": f"{source}.env == '{stage}'"}
    upload = step(f"aws s3 sync dist s3://shop-${{{{ {source}.env }}}}", "")
    deploy = job(login("shop"), connect, upload, permissions={"id-token": "write"})
    if source == "matrix":
        deploy["strategy"] = {"matrix": {"env": ["staging", "prod"]}}
    inputs = {"env": {"type": "choice", "options": ["staging", "prod"]}}
    write(tmp_path, {"deploy": deploy}, {"workflow_dispatch": {"inputs": inputs}})
    assert ("SHOP_KEY" in messages(tmp_path, "credentials.workload_identity")) is (stage == "prod")


@pytest.mark.parametrize(("paths", "fails"), [("s3://shop-data data", False), ("data s3://shop-data", True)])
def test_a_role_only_downloads_selected_files(tmp_path, paths, fails):
    report_keys(tmp_path, login("data"), step(f"aws s3 sync {paths} --exclude '*.md'", ""), login("shop"), UPLOAD)
    write(tmp_path, {"test": job(login("data"), permissions={"id-token": "write"})}, "pull_request", "ci")
    assert ("role/data" in messages(tmp_path, CONTROL)) is fails


@pytest.mark.parametrize(
    ("others", "fails"),
    [("DB_USER DB_PASSWORD", False), ("DB_USER", True), ("DB_PASSWORD", True), ("MQ_USER MQ_PASSWORD", True)],
)
def test_the_address_of_a_database_beside_its_login(tmp_path, others, fails):
    env = {name: f"${{{{ secrets.PROD_{name} }}}}" for name in ("DB_URL", *others.split())}
    write(tmp_path, {"test": job(step("npm test", "", env=env))}, "pull_request")
    assert ("PROD_DB_URL" in messages(tmp_path, CONTROL)) is fails


@pytest.mark.parametrize(("name", "status"), [("KEY", None), ("KEY_PROD", "unknown")])
def test_staging_may_lack_its_own_value(tmp_path, name, status):
    deploy = step("flyctl deploy", "", env={"FLY_API_TOKEN": f"${{{{ secrets.{name} }}}}"})
    jobs = {stage: job(deploy, environment=stage) for stage in ("staging", "production")}
    write(tmp_path, jobs)
    assert results(tmp_path, CONTROL).get(f"staging#{name}") == status


def test_a_job_for_both_stages_keeps_its_secret(tmp_path):
    deploy = job(step("flyctl deploy --app shop-${{ inputs.stage }}", "FLY_API_TOKEN"))
    write(tmp_path, {"ship": deploy}, {"workflow_call": {"inputs": {"stage": {"type": "string"}}}}, "called")
    call = {"uses": "./.github/workflows/called.yml", "secrets": "inherit"}
    for stage, event in (("staging", MAIN), ("production", "release")):
        write(tmp_path, {stage: call | {"with": {"stage": stage}}}, event, stage)
    found = repr(list(auditing.collect(tmp_path).service.values()))
    assert "an environment for each target" in found
    assert "replace `FLY_API_TOKEN`" not in found
