"""Variants of commands that deploy or check, and similar commands that must keep their results."""

import json

import pytest

from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, over_ssh, results
from tests.helpers.workflows import job, statuses, step, write

DIGEST, AWS = "digests.deploy_by_digest", "AWS_SECRET_ACCESS_KEY"
CHECKOUT = step("actions/checkout@v4", "")


def deploy(root, control: str, *steps: dict) -> str | None:
    write(root, {"go": job(CHECKOUT, *steps, environment="production")})
    return results(root, control).get("go")


@pytest.mark.parametrize(
    ("images", "before", "applies"),
    [
        (["grafana/grafana:11.0.0"], "", False),
        (["grafana/grafana:11.0.0", "my-org/shop:1"], "", True),
        (["ghcr.io/my-org/grafana:1"], "", True),
        (["shop:1"], "", True),
        (["redis:7", "<IMAGE>"], "", True),
        (["nginx:1"], "docker build --push -t my-org/shop:1 .", True),
    ],
)
def test_third_party_images_in_a_task_definition(tmp_path, images, before, applies):
    (tmp_path / "task.json").write_text(json.dumps({"containerDefinitions": [{"image": each} for each in images]}))
    script = f"""{before}
        aws ecs register-task-definition --cli-input-json file://task.json
        aws ecs update-service --service shop --task-definition shop"""
    assert (deploy(tmp_path, DIGEST, step(script, AWS)) in {"fail", "unknown"}) == applies


@pytest.mark.parametrize(
    ("text", "changes"),
    [
        ('locals {\n  a = {\n    source = "manual"\n  }\n}', False),
        ('module "a" {\n  source = "my-org/shop/aws"\n}', True),
        ('module "a" { source = "my-org/shop/aws" }', True),
        ('module "a" {\n  source = var.origin\n}', True),
        ('terraform {\n  backend "s3" {}\n}', True),
        ("terraform {\n  cloud {}\n}", True),
        ('resource "aws_s3_bucket" "a" {}', True),
    ],
)
def test_module_without_resources(tmp_path, text, changes):
    (tmp_path / "main.tf").write_text(text)
    write(tmp_path, {"go": job(CHECKOUT, step("terraform apply", AWS), environment="production")})
    assert (statuses(tmp_path)["go"] != "no") == changes


@pytest.mark.parametrize(
    ("control", "command", "status"),
    [
        (DIGEST, step("TF_CLI_ARGS_apply='-var=image_tag=v1' terraform apply", AWS), "fail"),
        (DIGEST, step("TF_CLI_ARGS='-var image_tag=v1' terraform apply", AWS), "fail"),
        (DIGEST, step("TF_CLI_ARGS_plan='-var=image_tag=v1' terraform apply", AWS), None),
        (DIGEST, step("TF_CLI_ARGS='-var=size=v1' terraform apply", AWS), None),
        (DIGEST, step("TF_CLI_ARGS='-var=image_tag=v1' terraform plan", AWS), None),
        (DIGEST, step("TF_CLI_ARGS='-destroy -var=image_tag=v1' terraform apply", AWS), None),
        (DIGEST, step("ARGS='-var=image_tag=v1' terraform apply", AWS), None),
        (DIGEST, step("TF_CLI_ARGS='-target=a.b -var=image_tag=v1' terraform apply", AWS), None),
        (WATCHED, step("cf8 push shop"), "pass"),
        (WATCHED, step("cf8 push shop --no-wait"), "fail"),
        (WATCHED, step("cf8 logs shop"), None),
        (WATCHED, step("cf8 scale shop"), None),
        (WATCHED, over_ssh("docker stack deploy -c stack.yml shop"), "fail"),
        (WATCHED, over_ssh("docker stack deploy --detach=false -c stack.yml shop"), "unknown"),
        (WATCHED, over_ssh("docker stack deploy -c stack.yml shop\n./wait.sh"), "unknown"),
        (WATCHED, over_ssh("helm -n shop upgrade shop chart"), "fail"),
        (WATCHED, over_ssh("helm upgrade shop chart --atomic"), "unknown"),
        (WATCHED, over_ssh("helm upgrade shop chart $FLAGS"), "unknown"),
        (WATCHED, over_ssh("helm upgrade shop chart\nkubectl rollout status deploy/shop"), "pass"),
        (SMOKE, over_ssh("helm upgrade shop chart"), "fail"),
    ],
)
def test_deployments(tmp_path, control, command, status):
    assert deploy(tmp_path, control, command) == status


@pytest.mark.parametrize(
    "script",
    ["helm diff upgrade a b", "helm upgrade a b --dry-run", "helm plugin install a", "echo helm upgrade", "helm list"],
)
def test_other_helm_commands_on_a_server(tmp_path, script):
    assert deploy(tmp_path, WATCHED, over_ssh(script)) != "fail"


@pytest.mark.parametrize(("index", "passes"), [(0, True), (1, False)])
def test_pipe_status_of_a_command_with_several_values(tmp_path, index, passes):
    script = (
        f"if [ -f /a ]; then F=a; else F=b; fi\nsam deploy --config-file $F | sed s/a/b/\nexit ${{PIPESTATUS[{index}]}}"
    )
    assert (deploy(tmp_path, WATCHED, step(script, AWS)) == "pass") == passes


@pytest.mark.parametrize(("rest", "is_harmless"), [("", True), ("-n 1", True), ("zork", False), ("-n 1 zork", False)])
def test_xargs_prints_by_default(tmp_path, rest, is_harmless):
    write(tmp_path, {"go": job(step(f"cat /a | xargs {rest}", AWS), environment="production")})
    assert (statuses(tmp_path)["go"] == "no") == is_harmless


@pytest.mark.parametrize(
    "tag", ["qa-latest", "staging-latest", "latest", "prod-latest", "aqua-latest", "stable", "lts"]
)
def test_tags_of_other_environments_are_no_releases(tmp_path, tag):
    script = f"docker pull my-org/shop:old\ndocker tag my-org/shop:old my-org/shop:{tag}\ndocker push my-org/shop:{tag}"
    write(tmp_path, {"go": job(step(script, ""))}, {"workflow_dispatch": None})
    assert bool(messages(tmp_path, "pipelines.scan_before_publish")) != tag.startswith(("qa", "staging"))


@pytest.mark.parametrize(
    ("handler", "passes"),
    [
        ("sleep 5; settle", True),
        ("settle || true", False),
        ("echo failed", False),
        ("zork undo; settle", False),
        ("if [ -f /a ]; then settle; fi", False),
        ("exit 0; settle", False),
    ],
)
def test_waiting_again(tmp_path, handler, passes):
    script = f"""settle() {{ aws ecs wait services-stable --services shop; }}
        aws ecs update-service --service shop --force-new-deployment
        if ! settle; then {handler}; fi"""
    assert (deploy(tmp_path, WATCHED, step(script, AWS)) == "pass") == passes


@pytest.mark.parametrize(
    "rest",
    ["flask db upgrade", "flask db current", "flask db upgrade --sql", "echo flask db upgrade", "flask routes", ""],
)
def test_migration_in_a_new_container_on_a_server(tmp_path, rest):
    script = over_ssh(f"docker compose up -d\ndocker run --rm my-org/shop:1 {rest}")
    assert (deploy(tmp_path, "migrations.before_deploy", script) == "fail") == (rest == "flask db upgrade")


def semgrep(**inputs: str) -> dict:
    return step("semgrep/semgrep-action@v1", "", **{"with": inputs})


@pytest.mark.parametrize(
    ("command", "check", "counts"),
    [
        ("dotnet test", "build", True),
        ("dotnet test --no-build", "build", False),
        ("dotnet test out/Shop.dll", "build", False),
        ("dotnet restore", "build", False),
        ("dotnet tool install zork", "build", False),
        ("bundle install", "build", False),
        ("bundle check", "test", False),
        ("./gradlew :shop:shadowJar", "build", True),
        ("./gradlew assembleRelease", "build", True),
        ("./gradlew javadocJar", "build", False),
        ("./gradlew help -x shadowJar", "build", False),
        ("semgrep --error --config p/secrets", "secret scan", True),
        ("semgrep --error --config p/secrets", "vulnerability scan", False),
        ("semgrep --config p/secrets", "secret scan", False),
        ("semgrep --error --config p/python --exclude p/secrets", "secret scan", False),
        ("semgrep --validate --config p/secrets", "secret scan", False),
        (semgrep(config="p/python p/secrets"), "secret scan", True),
        (semgrep(config="p/python"), "secret scan", False),
        (semgrep(config="p/secrets", auditOn="pull_request"), "secret scan", False),
    ],
)
def test_checks(tmp_path, command, check, counts):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    last = step(command, "") if isinstance(command, str) else command
    write(tmp_path, {"go": job(CHECKOUT, step("eslint .", ""), last)}, {"pull_request": None})
    assert (check not in messages(tmp_path, "pipelines.pr_validates")) == counts
