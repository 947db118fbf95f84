"""Commands and names that resemble a login, a wait, a rollback or a migration, each beside a real one."""

import pytest

from auditor.analysis.steps.commands.checks.smoke_tests import is_health_path
from auditor.analysis.steps.effects.messages import is_deployment_marker
from tests.analysis.steps.effects.servers import SMOKE, WATCHED, over_ssh, results
from tests.helpers.workflows import SERVER, job, statuses, step, write

IDENTITY, ARGUMENTS, ORDER = "credentials.workload_identity", "credentials.not_on_argv", "migrations.before_deploy"
ARN = "arn:aws:iam::123456789012:role/shop"
HELM = step("helm upgrade shop chart -n production --wait", "")
POLL = step(
    "for i in $(seq 30); do\nS=$(aws lambda get-function --function-name shop)\n"
    'if [ "$S" = Successful ]; then exit 0; fi\nsleep 5\ndone\nexit 1'
)


def with_role(action: str, key: str = "role-to-assume") -> dict:
    return {"uses": f"{action}@v4", "with": {key: ARN}}


LOGIN = with_role("aws-actions/configure-aws-credentials")


@pytest.mark.parametrize(
    ("control", "steps", "status"),
    [
        (IDENTITY, [with_role("other/sign"), HELM], "unknown"),
        (IDENTITY, [with_role("other/cloud-login"), HELM], "pass"),
        (IDENTITY, [with_role("other/lambda-deploy", "role")], "unknown"),
        (IDENTITY, [with_role("other/lambda-deploy")], "pass"),
        (IDENTITY, [LOGIN, step("serverless deploy", "SERVERLESS_ACCESS_KEY")], "pass"),
        (IDENTITY, [step("serverless deploy", "SERVERLESS_ACCESS_KEY")], "fail"),
        (IDENTITY, [LOGIN, step("pulumi up --yes", "PULUMI_CONFIG_PASSPHRASE")], "pass"),
        (IDENTITY, [LOGIN, step('echo "$K8S_CONFIGMAP" > a', "K8S_CONFIGMAP"), HELM], "pass"),
        (IDENTITY, [LOGIN, step('echo "$K8S_CONFIG" > a', "K8S_CONFIG"), HELM], "fail"),
        (ARGUMENTS, [HELM, step('curl -H "Authorization: Bearer $CF_API" https://a.example', "CF_API")], "fail"),
        (ARGUMENTS, [HELM, step("docker login -u me -p $GH_CONTAINER", "GH_CONTAINER")], "fail"),
        (ARGUMENTS, [HELM, step("mkdir -p $GH_CONTAINER", "GH_CONTAINER")], "pass"),
        (ARGUMENTS, [HELM, step("psql $PROD_URI", "PROD_URI")], "fail"),
        (ARGUMENTS, [HELM, step("curl $PROD_URI", "PROD_URI")], "pass"),
        (ARGUMENTS, [HELM, step("function zork($a) { }\nzork $env:API_TOKEN", shell="pwsh")], "unknown"),
        (ARGUMENTS, [HELM, step("$a = 1\nzork '$env:API_TOKEN'", shell="pwsh")], "pass"),
        (ARGUMENTS, [HELM, step("$a = 1\nzork \"'$env:API_TOKEN'\"", shell="pwsh")], "fail"),
        (WATCHED, [step("aws ecs update-service --service shop --force-new-deployment"), POLL], "unknown"),
        (WATCHED, [step("aws lambda update-function-code --function-name shop"), POLL], "pass"),
        (ORDER, [HELM, step('zork "Now run prisma migrate deploy"')], None),
        (ORDER, [HELM, step('zork "cd app\nprisma migrate deploy"')], "fail"),
        (ORDER, [HELM, step('zork "doppler run -- prisma migrate deploy"')], "fail"),
        (ORDER, [HELM, step('zork "timeout 60 prisma migrate deploy"')], "fail"),
        (ORDER, [HELM, step('rg "prisma migrate deploy"')], None),
        (ORDER, [HELM, step('zork "cd app && npx prisma migrate deploy"')], "fail"),
        (SMOKE, [over_ssh("systemctl restart shop\n./notify-deploy.sh")], "fail"),
        (SMOKE, [over_ssh("systemctl restart shop\n./backup-and-deploy.sh")], "unknown"),
        (SMOKE, [over_ssh("./deploy-no-backup.sh")], "unknown"),
    ],
)
def test_steps(tmp_path, control, steps, status):
    write(tmp_path, {"deploy": job(*steps, environment="production", permissions={"id-token": "write"}, **SERVER)})
    assert results(tmp_path, control).get("deploy") == status


@pytest.mark.parametrize(
    ("name", "status"),
    [
        ("Repeat the previous attempt", "fail"),
        ("Use the previous image", "pass"),
        ("Use the previous commit", "pass"),
        ("Use the previous tag on failure", "pass"),
        ("Retry if the previous release failed", "fail"),
    ],
)
def test_second_attempt_is_no_rollback(tmp_path, name, status):
    deploy = job(HELM, step("curl -f https://shop.example/health", ""), environment="production")
    after = job(HELM | {"name": name}, environment="production", needs="deploy", **{"if": "failure()"})
    write(tmp_path, {"deploy": deploy, "after": after})
    assert results(tmp_path, SMOKE)["deploy"] == status


@pytest.mark.parametrize(("tasks", "deploys"), [("deploy-app", True), ("-x appDeploy", False), ("preDeploy", False)])
def test_gradle_tasks(tmp_path, tasks, deploys):
    write(tmp_path, {"ci": job(step(f"./gradlew build {tasks}", "SSH_KEY"))})
    assert statuses(tmp_path) == {"ci": "assumed" if deploys else "no"}


@pytest.mark.parametrize(("path", "only_reads"), [("status/db", True), ("status/reset", False)])
def test_status_of_component(tmp_path, path, only_reads):
    write(tmp_path, {"production": job(over_ssh(f"docker ps\ncurl -f http://localhost/{path}"))})
    assert (statuses(tmp_path)["production"] == "no") == only_reads


@pytest.mark.parametrize(
    ("text", "status"), [("rsync -a out/ /opt/shop", "assumed"), ("tar xf a.tar -C /opt/go", "no")]
)
def test_folder_in_opt(tmp_path, text, status):
    write(tmp_path, {"deploy": job(step(text, ""), **SERVER)})
    assert statuses(tmp_path) == {"deploy": status}


@pytest.mark.parametrize(
    ("change", "waits"), [("lambda update-function-code", True), ("ecs update-service --force-new-deployment", False)]
)
def test_later_job_polls(tmp_path, change, waits):
    deploy = job(step(f"aws {change}"), environment="production")
    write(tmp_path, {"deploy": deploy, "wait": job(POLL, environment="production", needs="deploy")})
    assert (results(tmp_path, WATCHED)["deploy"] == "pass") == waits


def test_health_is_a_whole_word():
    assert is_health_path("/healthz/db")
    assert not is_health_path("/healthcare/reload")


def test_marker_with_another_task():
    assert is_deployment_marker(["rake", "rollbar:deploy", "TO=live"])
    assert not is_deployment_marker(["rake", "rollbar:deploy", "TO=live", "ship"])


@pytest.mark.parametrize(("program", "status"), [("pre-commit", "fail"), ("prek", "unknown")])
def test_colon_in_skipped_hook(tmp_path, program, status):
    checks = step(f"npm test\nnpm run build\nSKIP=a:b {program} run --all-files", "")
    write(tmp_path, {"ci": job(step("actions/checkout@v4", ""), checks)}, {"pull_request": None})
    write(tmp_path, {"deploy": job(HELM, environment="production")}, file="live")
    (tmp_path / ".pre-commit-config.yaml").write_text("repos: []")
    assert list(results(tmp_path, "pipelines.pr_validates").values()) == [status]
