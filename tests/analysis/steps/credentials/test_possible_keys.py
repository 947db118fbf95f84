"""Secrets and caches that may give access to production, and jobs that cannot run."""

import json
import subprocess

import pytest

from auditor.analysis.vocabulary.secrets import gives_no_access, is_confidential
from tests import auditing
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, step, write

SCOPED, REQUESTS = "credentials.scoped", "pipelines.pr_never_publishes"
OIDC = {"id-token": "write"}


def call(secret: str, parameter: str = "key", **keys) -> dict:
    return {
        "uses": "other/ci/.github/workflows/deploy.yml@v1",
        "with": {"environment": "production"},
        "secrets": {parameter: f"${{{{ secrets.{secret} }}}}"},
        **keys,
    }


@pytest.mark.parametrize(
    ("secret", "parameter", "permissions", "status"),
    [
        ("MODULES_SSH_KEY", "key", OIDC, "unknown"),
        ("FILTER_TOKEN", "key", OIDC, "unknown"),
        ("MODULES_SSH_KEY", "key", {}, "fail"),
        ("SSH_DEPLOY_KEY", "key", OIDC, "fail"),
        ("SSH_KEY_PRODUCTION", "key", OIDC, "fail"),
        ("HEROKU_API_KEY", "key", OIDC, "fail"),
        ("SHOP_TOKEN", "cloudflare-api-token", OIDC, "fail"),
        ("DATABASE_URL", "key", OIDC, "fail"),
    ],
)
def test_secret_of_an_unread_call(tmp_path, secret, parameter, permissions, status):
    write(tmp_path, {"deploy": call(secret, parameter, permissions=permissions)})
    write(tmp_path, {"lint": job(step("npm run lint", secret))}, "pull_request", "ci")
    found = {
        (result.control, result.subject.rpartition("/")[2]): result.status
        for result in auditing.audit(tmp_path).results
    }
    assert found[SCOPED, f"lint#{secret}"] == found[REQUESTS, "lint"] == status
    assert found["credentials.workload_identity", "deploy"] == status
    assert {value for key, value in found.items() if key[0] == "duties.two_people_at_least"} == {status}


def test_possible_key_that_another_job_deploys_with(tmp_path):
    copy = job(step("rsync -a dist/ app@production.example:/srv", "SSH_KEY"))
    write(tmp_path, {"deploy": call("SSH_KEY", permissions=OIDC), "files": copy})
    write(tmp_path, {"lint": job(step("npm run lint", "SSH_KEY"))}, "pull_request", "ci")
    assert results(tmp_path, SCOPED)["lint#SSH_KEY"] == "fail"


DEPLOY = step("netlify deploy --prod", "NETLIFY_AUTH_TOKEN")


@pytest.mark.parametrize(
    ("command", "is_before", "status"),
    [("npx playwright test", True, "fail"), ("npx playwright test", False, "pass"), ("npm run lint", True, "pass")],
)
def test_tests_in_the_production_environment(tmp_path, command, is_before, status):
    check = job(step(command, "NETLIFY_AUTH_TOKEN"), environment="production", needs=[] if is_before else ["deploy"])
    write(tmp_path, {"check": check, "deploy": job(DEPLOY, environment="production", needs=["check"] * is_before)})
    assert results(tmp_path, SCOPED)["check#NETLIFY_AUTH_TOKEN"] == status


@pytest.mark.parametrize(("needs", "status"), [([], "fail"), (["deploy"], "pass")])
def test_tests_of_their_own_build(tmp_path, needs, status):
    check = job(step("go build ./...\ngo test ./...", "NETLIFY_AUTH_TOKEN"), environment="production", needs=needs)
    write(tmp_path, {"check": check, "deploy": job(DEPLOY, environment="production")})
    assert results(tmp_path, SCOPED)["check#NETLIFY_AUTH_TOKEN"] == status


def test_tests_before_a_deployment_that_ignores_them(tmp_path):
    check = job(step("npm test", "NETLIFY_AUTH_TOKEN"), environment="production")
    deploy = job(DEPLOY, environment="production", needs=["check"], **{"if": "always()"})
    write(tmp_path, {"check": check, "deploy": deploy})
    assert results(tmp_path, SCOPED)["check#NETLIFY_AUTH_TOKEN"] == "fail"


@pytest.mark.parametrize(
    ("cache", "mode", "needs", "status"),
    [
        ({}, "write", ["build"], "fail"),
        ({"cache": False}, "write", ["build"], "pass"),
        ({}, "read", ["build"], "pass"),
        ({}, "write", [], "pass"),
    ],
)
def test_cache_of_a_build_without_credentials(tmp_path, cache, mode, needs, status):
    read = {"permissions": {"contents": "read"}}
    upload = step("actions/upload-artifact@v4", "", **{"with": {"name": "bin", "path": "bin"}})
    build = job(step("actions/setup-go@v5", "", **{"with": cache}), step("go build -o bin/", ""), upload, **read)
    download = [step("actions/download-artifact@v4", "", **{"with": {"name": "bin"}})] if needs else []
    write(tmp_path, {"build": build, "deploy": job(*download, DEPLOY, needs=needs, **read)})
    checkout = step("actions/checkout@v4.2.2", "", **{"with": {"ref": "${{ github.event.pull_request.head.sha }}"}})
    unit = job(checkout, step("go test ./...", ""), **read, **{"cache-mode": mode})
    write(tmp_path, {"unit": unit}, "pull_request_target", "ci")
    assert results(tmp_path, REQUESTS)["unit"] == status


@pytest.mark.parametrize(
    ("on", "status"), [(["workflow_call"], None), (["workflow_call", "workflow_dispatch"], "unknown")]
)
def test_reusable_workflow_without_a_caller(tmp_path, on, status):
    write(tmp_path, {"deploy": job(DEPLOY, environment="production")})
    unit = job(step("npm test", "NETLIFY_AUTH_TOKEN"), environment="${{ vars.TARGET }}")
    write(tmp_path, {"unit": unit}, on, "unit")
    assert results(tmp_path, SCOPED).get("unit#NETLIFY_AUTH_TOKEN") == status


@pytest.mark.parametrize(
    ("on", "host", "operator", "status"),
    [
        ("pull_request_target", "github.com", "!=", "fail"),
        ("pull_request_target", "github.com", "==", "unknown"),
        ("pull_request_target", "git.example", "!=", "unknown"),
        ("pull_request", "github.com", "!=", "unknown"),
    ],
)
def test_ref_of_an_unread_check(tmp_path, on, host, operator, status):
    for command in (
        "init -q -b main",
        f"remote add origin https://{host}/my-org/shop.git",
        "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main",
    ):
        subprocess.run(["git", *command.split()], cwd=tmp_path, check=True)
    write(tmp_path, {"deploy": job(DEPLOY)})
    check = {"uses": "other/ci/.github/workflows/check.yml@v1", "if": f"github.ref {operator} 'refs/heads/main'"}
    write(tmp_path, {"check": check}, on, "ci")
    write(tmp_path, {"unit": job(step("npm test", ""))}, "pull_request", "unit")
    assert set(results(tmp_path, "pipelines.pr_validates").values()) == {status}


@pytest.mark.parametrize("name", ["STORE_USE_HTTPS", "ENABLE_SEARCH", "SkipMigrations", "APP_DEBUG", "SEARCH_DISABLED"])
def test_switches_give_no_access(name):
    assert not is_confidential(name)
    assert gives_no_access(name)


@pytest.mark.parametrize(
    "name", ["USE_TOKEN", "SINGLE_USE_PIN", "SKIP_WAF_SECRET", "FORCE_DEPLOY_URL", "DEBUG_PASSWORD"]
)
def test_keys_are_not_switches(name):
    assert is_confidential(name)
    assert not gives_no_access(name)


@pytest.mark.parametrize(("permissions", "expected"), [(OIDC, ["unknown"]), ({}, ["fail", "fail"])])
def test_a_possible_key_has_one_result(tmp_path, permissions, expected):
    write(tmp_path, {"deploy": call("FILTER_TOKEN", permissions=permissions)})
    write(tmp_path, dict.fromkeys(("lint", "unit"), job(step("npm test", "FILTER_TOKEN"))), "pull_request", "ci")
    assert [status for name, status in results(tmp_path, SCOPED).items() if "deploy" not in name] == expected


@pytest.mark.parametrize(("value", "status"), [("needs.login.outputs.key", "unknown"), ("secrets.KEY", "fail")])
def test_an_output_is_no_stored_secret(tmp_path, value, status):
    deploy = job(step("terraform apply", "AWS_SECRET_ACCESS_KEY"), environment="production")
    write(tmp_path, {"apply": deploy}, {"workflow_call": {"secrets": {"AWS_SECRET_ACCESS_KEY": {}}}}, "apply")
    caller = {"uses": "./.github/workflows/apply.yml", "secrets": {"AWS_SECRET_ACCESS_KEY": f"${{{{ {value} }}}}"}}
    login = job(step("zork", "", id="a"), outputs={"key": "${{ steps.a.outputs.key }}"})
    write(tmp_path, {"login": login, "deploy": caller | {"needs": ["login"]}})
    assert results(tmp_path, "credentials.workload_identity")["apply"] == status


@pytest.mark.parametrize(
    ("name", "is_public"),
    [("MAIL_BCC", True), ("ROOT_CA_CERT", True), ("MAIL_TOKEN", False), ("CA_KEY", False), ("SERVER_PEM", False)],
)
def test_recipients_and_authorities_are_public(name, is_public):
    assert is_confidential(name) != is_public


@pytest.mark.parametrize(
    ("file", "secret", "status"),
    [
        ("tests", "PAYMENT_KEY", "fail"),
        ("reports", "PAYMENT_KEY", "pass"),
        ("reports", "SERVERLESS_ACCESS_KEY", "fail"),
    ],
)
def test_secret_of_a_deployment_in_another_workflow(tmp_path, file, secret, status):
    env = {name: f"${{{{ secrets.{name} }}}}" for name in (secret, "AWS_SECRET_ACCESS_KEY")}
    write(tmp_path, {"deploy": job(step("sls deploy --stage prod", env=env))})
    write(tmp_path, {"bundle": job(step("sls package", secret))}, file=file)
    assert results(tmp_path, SCOPED)[f"bundle#{secret}"] == status


@pytest.mark.parametrize(
    ("name", "value", "fails"), [("flavor", "blue", False), ("flavor", "${{ secrets.A }}", True), ("token", "x", True)]
)
def test_literal_that_is_passed_as_a_secret(tmp_path, name, value, fails):
    apply = job(step(f"terraform apply -var a=${{{{ secrets.{name} }}}}", ""), environment="production")
    write(tmp_path, {"apply": apply}, {"workflow_call": {"secrets": {name: {}}}}, "apply")
    write(tmp_path, {"go": {"uses": "./.github/workflows/apply.yml", "secrets": {name: value}}})
    assert ("fail" in results(tmp_path, "credentials.not_on_argv").values()) == fails


@pytest.mark.parametrize(
    ("inputs", "status"), [({}, "pass"), ({"permission": "none"}, "unknown"), ({"config-from-file": "a"}, "unknown")]
)
def test_slash_commands_of_members(tmp_path, inputs, status):
    relay = step("peter-evans/slash-command-dispatch@v4", "", **{"with": {"token": "${{ secrets.RELAY }}", **inputs}})
    write(tmp_path, {"relay": job(relay)}, "issue_comment")
    assert results(tmp_path, REQUESTS)["relay"] == status


@pytest.mark.parametrize("is_other_run", [True, False])
def test_fix_for_the_artifact_of_a_fork(tmp_path, is_other_run):
    files = {"name": "site", "path": "site"}
    checkout = step("actions/checkout@v4.2.2", "", **{"with": {"ref": "${{ github.event.pull_request.head.sha }}"}})
    build = job(checkout, step("npm run build", ""), step("actions/upload-artifact@v4", "", **{"with": files}))
    run = {"run-id": "${{ github.event.workflow_run.id }}"} if is_other_run else {}
    download = step(
        "actions/download-artifact@v4", "", **{"with": files | run | {"github-token": "${{ github.token }}"}}
    )
    preview = job(download, step("sh site/a.sh", "NETLIFY_AUTH_TOKEN"))
    write(tmp_path, {"deploy": job(DEPLOY)}, file="release")
    if is_other_run:
        write(tmp_path, {"preview": preview}, {"workflow_run": {"workflows": ["CI"], "types": ["completed"]}})
        workflow = {
            "name": "CI",
            "on": {"pull_request_target": {"types": ["labeled", "synchronize"]}},
            "jobs": {"build": build},
        }
        (tmp_path / ".github/workflows/ci.yml").write_text(json.dumps(workflow, indent=1))
    else:
        write(tmp_path, {"build": build, "preview": preview | {"needs": "build"}}, "pull_request_target")
    assert ("Do not use artifacts of pull requests" in repr(auditing.audit(tmp_path))) == is_other_run


def test_site_keys_and_addresses_for_error_reports_are_public():
    assert not any(map(is_confidential, ["SENTRY_DSN_WORKER", "HCAPTCHA_SITEKEY", "TURNSTILE_SITE_KEY"]))
    assert gives_no_access("TURNSTILE_SITE_KEY")


@pytest.mark.parametrize(
    "name",
    [
        *("SENTRY_DSN_TOKEN", "SENTRY_DSN_POSTGRES", "SENTRY_DB_DSN", "DSN_WORKER", "SENTRY_AUTH_TOKEN"),
        *("SITE_KEY", "WEBSITE_KEY", "DEPLOY_SITE_KEY", "HCAPTCHA_SECRET_KEY", "HCAPTCHA_SITE_KEY_SECRET"),
    ],
)
def test_keys_that_resemble_public_values_are_confidential(name):
    assert is_confidential(name)


@pytest.mark.parametrize(
    ("command", "name", "status"),
    [
        ("aws secretsmanager describe-secret --secret-id", "SHOP_CONFIG", "pass"),
        ("aws secretsmanager create-secret --secret-string", "SHOP_CONFIG", "fail"),
        ("zork login --secret-id", "VAULT_SECRET_ID", "fail"),
        ("zork --role", "WORKER_ROLE", "pass"),
        ("zork --role", "SERVICE_ROLE_KEY", "fail"),
        ("zork --role-key", "SERVICE_ROLE", "fail"),
        ("zork --service-role", "SERVICE_ROLE", "fail"),
    ],
)
def test_names_of_roles_and_stored_secrets_may_be_arguments(tmp_path, command, name, status):
    write(tmp_path, {"go": job(step(f'{command} "${name}"', name))})
    assert results(tmp_path, "credentials.not_on_argv")["go"] == status


UPLOAD = "az storage blob upload-batch -d web -s dist"
FILES = "${{ secrets.FILES_KEY }}"


@pytest.mark.parametrize("login", [{"creds": "${{ secrets.AZURE_CREDS }}"}, {"client-id": "1", "tenant-id": "2"}])
@pytest.mark.parametrize(
    ("upload", "is_key"),
    [
        (step(f"{UPLOAD} --account-key $FILES_KEY", "FILES_KEY"), True),
        (step(f"{UPLOAD} --sas-token={FILES}", ""), True),
        (step(UPLOAD, env={"AZURE_STORAGE_KEY": FILES}), True),
        (step("azure/cli@v2", "", **{"with": {"inlineScript": f"{UPLOAD} \\\n --connection-string {FILES}"}}), True),
        (step(f"{UPLOAD} --metadata maps=$FILES_KEY", "FILES_KEY"), False),
        (step(f"{UPLOAD} --auth-mode login", env={"AZURE_STORAGE_KEY": FILES}), False),
        (step("az webapp deploy -n shop", env={"AZURE_STORAGE_KEY": FILES}), False),
    ],
)
def test_the_key_of_a_storage_account_beside_a_login(tmp_path, login, upload, is_key):
    steps = step("azure/login@v2", "", **{"with": login}), upload
    write(tmp_path, {"deploy": job(*steps, environment="production", permissions=OIDC)})
    assert ("FILES_KEY" in messages(tmp_path, "credentials.workload_identity")) == is_key


ROLE = step("aws-actions/configure-aws-credentials@v4", "", **{"with": {"role-to-assume": "arn:aws:iam::1:role/ci"}})
UNREAD = step("zork deploy", "")


def agent(secret: str) -> dict:
    return step("webfactory/ssh-agent@v0.9.0", "", **{"with": {"ssh-private-key": f"${{{{ secrets.{secret} }}}}"}})


@pytest.mark.parametrize(
    ("secret", "steps", "scoped", "requests"),
    [
        ("SSH_KEY", [ROLE, agent("SSH_KEY"), UNREAD], "unknown", "unknown"),
        ("SSH_KEY", [agent("SSH_KEY"), UNREAD], "fail", "fail"),
        ("SSH_KEY", [ROLE, agent("SSH_KEY"), step("zork deploy", "SSH_HOST")], "fail", "fail"),
        ("SSH_KEY", [ROLE, agent("SSH_KEY"), step("kamal deploy", "")], "fail", "fail"),
        ("SERVER_KEY", [ROLE, agent("SERVER_KEY"), UNREAD], "fail", "fail"),
        ("CMS_API_TOKEN", [ROLE, step("zork deploy", "CMS_API_TOKEN")], "fail", "unknown"),
        ("CMS_API_TOKEN", [step("zork deploy", "CMS_API_TOKEN")], "fail", "fail"),
        ("ZORK_API_TOKEN", [ROLE, step("zork deploy", "ZORK_API_TOKEN")], "fail", "fail"),
        ("ADMIN_API_TOKEN", [ROLE, step("zork deploy", "ADMIN_API_TOKEN")], "fail", "fail"),
        ("DAGGER_CLOUD_TOKEN", [ROLE, step("dagger call deploy", "DAGGER_CLOUD_TOKEN")], None, "pass"),
    ],
)
def test_secret_of_an_unread_command_beside_a_role(tmp_path, secret, steps, scoped, requests):
    write(tmp_path, {"deploy": job(*steps, environment="production", permissions=OIDC)})
    write(tmp_path, {"lint": job(step("npm run lint", secret))}, "pull_request", "ci")
    assert (results(tmp_path, SCOPED).get(f"lint#{secret}"), results(tmp_path, REQUESTS)["lint"]) == (scoped, requests)


@pytest.mark.parametrize(("keys", "status"), [({}, "unknown"), ({"environment": "production"}, None)])
def test_another_environment_may_get_the_key_of_the_repository(tmp_path, keys, status):
    write(tmp_path, {"deploy": job(DEPLOY, **keys)})
    write(tmp_path, {"draft": job(step("netlify deploy", "NETLIFY_AUTH_TOKEN"), environment="preview")}, file="preview")
    assert results(tmp_path, SCOPED).get("draft#NETLIFY_AUTH_TOKEN") == status
