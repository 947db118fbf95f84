"""Limits of the rules that infer a pushed or deployed image from names."""

import pytest

from tests.analysis.steps.effects.servers import results
from tests.analysis.steps.images.deployed import DIGEST, IMAGE, LOGIN, REGISTER, SETS_TAG, SIGNED, UPDATE, push
from tests.helpers.workflows import job, step, write

ECR = "123456789012.dkr.ecr.eu-west-1.amazonaws.com"


def action(name: str, inputs: dict) -> dict:
    return step(f"someone/{name}@v1", "", **{"with": inputs})


@pytest.mark.parametrize(
    ("name", "key", "deploys"),
    [("tag-image", "kube-config", True), ("ecs-tag-image", "key", True), ("tag-image", "service-account-key", False)],
)
def test_an_action_for_a_cluster_does_more_than_copy(tmp_path, name, key, deploys):
    inputs = {"image": IMAGE, "from": "rc", "to": "live", key: "${{ secrets.DEPLOY_KEY }}"}
    write(tmp_path, {"deploy": job(action(name, inputs), environment="production")})
    assert (results(tmp_path, "credentials.workload_identity").get("deploy") == "fail") == deploys


@pytest.mark.parametrize(
    ("build", "expected"),
    [
        (step("earthly --push +all", ""), "fail"),
        (step("zork --push", ""), "unknown"),
        (action("docker-push", {"image": IMAGE, "tag": "1", "publish": True}), "fail"),
        (action("docker-push", {"image": IMAGE, "tag": "1", "publish": False}), "unknown"),
        (action("registry-push", {"image": IMAGE, "tag": "1"}), "fail"),
        (action("registry-push", {"name": "vpc", "tag": "1"}), "unknown"),
    ],
)
def test_only_clear_signs_prove_a_push(tmp_path, build, expected):
    write(tmp_path, {"deploy": job(LOGIN, build, SETS_TAG)})
    assert results(tmp_path, SIGNED).get("deploy") == expected


@pytest.mark.parametrize(
    ("options", "other_file", "expected"),
    [
        ("--project-name shop-latest", "notes.yml", "fail"),
        ("--project-name ShopTests", "notes.yml", "unknown"),
        ("--project-name shop", "buildspec-db.yml", "unknown"),
        ("--project-name shop-tests --buildspec-override buildspec.yml", "buildspec-db.yml", "fail"),
    ],
)
def test_a_codebuild_project_can_have_another_specification(tmp_path, options, other_file, expected):
    (tmp_path / "buildspec.yml").write_text(f"phases:\n  build:\n    commands:\n    - docker push {IMAGE}\n")
    (tmp_path / other_file).write_text("phases: {}\n")
    write(tmp_path, {"deploy": job(step(f"aws codebuild start-build {options}"), SETS_TAG)})
    assert results(tmp_path, SIGNED).get("deploy") == expected


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("deploy.py", "go()", "fail"),
        ("deploy.py", "go(find_digest())", "unknown"),
        ("deploy_static.py", "go()", "unknown"),
    ],
)
def test_a_script_may_not_deploy_the_pushed_tag(tmp_path, name, text, expected):
    (tmp_path / name).write_text(text)
    deploy = job(step("actions/checkout@v4", ""), step(f"python {name}"), needs="build", environment="production")
    write(tmp_path, {"build": job(push("${{ github.sha }}")), "deploy": deploy})
    assert results(tmp_path, DIGEST) == {"deploy": expected}


@pytest.mark.parametrize(("name", "expected"), [("shop", "fail"), ("proxy", "unknown")])
def test_a_module_can_use_the_registry_of_another_publisher(tmp_path, name, expected):
    (tmp_path / "main.tf").write_text(f'resource "aws_lambda_function" "a" {{\n  image_uri = "{ECR}/{name}:1"\n}}\n')
    write(
        tmp_path,
        {"build": job(push("1")), "deploy": job(step("terraform apply", "AWS_SECRET_ACCESS_KEY"), needs="build")},
    )
    assert results(tmp_path, DIGEST) == {"deploy": expected}


@pytest.mark.parametrize(
    ("variable", "expected"),
    [(f"APP_IMAGE={IMAGE}:1", "fail"), (f"BASE_IMAGE={IMAGE}:1", "unknown"), ("DB_IMAGE=postgres:18", "unknown")],
)
def test_images_for_the_build_are_not_in_a_task_definition(tmp_path, variable, expected):
    write(tmp_path, {"deploy": job(step(f"{variable}\n{REGISTER} --cli-input-json file://new.json\n{UPDATE}"))})
    assert results(tmp_path, DIGEST) == {"deploy": expected}


CHECKOUT = step("actions/checkout@v4", "")
SERVICE = 'new aws.ecs.Service("shop", {\n  image: reference,\n})'


def deploy_after_push(root, *steps: dict, **keys) -> str | None:
    deploy = job(CHECKOUT, *steps, needs="build", environment="production", **keys)
    write(root, {"build": job(push("1")), "deploy": deploy})
    return results(root, DIGEST).get("deploy")


@pytest.mark.parametrize(
    ("update", "program", "expected"),
    [
        (step("pulumi up -C stack"), SERVICE, "fail"),
        (step("pulumi/actions@v6", **{"with": {"command": "up", "work-dir": "stack"}}), SERVICE, "fail"),
        (step("pulumi destroy"), SERVICE, None),
        (step("pulumi up -C dns"), SERVICE, None),
        (step("pulumi up --target bucket"), SERVICE, None),
        (step("pulumi up"), SERVICE.replace("reference", '"redis:7"'), None),
        (step("pulumi up"), SERVICE.replace("ecs.Service", "ec2.Instance"), None),
        (step("pulumi up"), SERVICE + 'ignoreChanges: ["taskDefinition"]', None),
    ],
)
def test_pulumi_may_deploy_the_pushed_image(tmp_path, update, program, expected):
    (tmp_path / "stack").mkdir()
    (tmp_path / "stack/index.ts").write_text(program)
    assert deploy_after_push(tmp_path, update) == expected


@pytest.mark.parametrize(
    ("arguments", "runner", "expected"),
    [
        (f"-d --restart always {IMAGE}:1", "self-hosted", "fail"),
        (f"-d --restart always {IMAGE}:1", "ubuntu-24.04", None),
        ("-d --restart always redis:7", "self-hosted", None),
        (f"-d --restart no {IMAGE}:1", "self-hosted", None),
        (f"-d {IMAGE}:1 --restart always", "self-hosted", None),
        (f"--rm {IMAGE}:1", "self-hosted", None),
    ],
)
def test_a_lasting_container_after_a_migration_is_a_deployment(tmp_path, arguments, runner, expected):
    steps = step("alembic upgrade head", "DATABASE_URL"), step(f"docker run {arguments}", "")
    assert deploy_after_push(tmp_path, *steps, **{"runs-on": runner}) == expected


@pytest.mark.parametrize(
    ("verb", "setting", "image", "expected"),
    [
        ("apply", "dockerfile", "${module.build.url}:${var.version}", "unknown"),
        ("apply", "# dockerfile", "${module.build.url}:1", None),
        ("apply", "docker_host", "${module.build.url}:1", None),
        ("apply", "dockerfile", "redis:7", None),
        ("apply -destroy", "dockerfile", "${module.build.url}:1", None),
        ("plan", "dockerfile", "${module.build.url}:1", None),
    ],
)
def test_terraform_may_build_its_image(tmp_path, verb, setting, image, expected):
    text = f'module "build" {{\n  {setting} = "a"\n}}\nresource "docker_container" "a" {{\n  image = "{image}"\n}}\n'
    (tmp_path / "main.tf").write_text(text)
    write(tmp_path, {"deploy": job(CHECKOUT, step(f"terraform {verb}"), environment="production")})
    for control in (DIGEST, SIGNED, "digests.preflight_match"):
        assert results(tmp_path, control).get("deploy") == expected


def test_terraform_deploys_the_image_that_it_may_build_by_a_literal_tag(tmp_path):
    text = 'module "b" {\n  dockerfile = "a"\n}\nresource "docker_container" "a" {\n  image = "${module.b.url}:1"\n}\n'
    (tmp_path / "main.tf").write_text(text)
    write(tmp_path, {"deploy": job(CHECKOUT, step("terraform apply"), environment="production")})
    assert (results(tmp_path, DIGEST), results(tmp_path, SIGNED)) == ({"deploy": "fail"}, {"deploy": "unknown"})


@pytest.mark.parametrize(
    ("first", "name", "inputs", "expected"),
    [
        (LOGIN, "deploy-stack", {"tag": "1", "build": True}, "unknown"),
        (CHECKOUT, "deploy-stack", {"tag": "1", "build": True}, None),
        (LOGIN, "deploy-stack", {"tag": "1", "build": False}, None),
        (LOGIN, "deploy-stack", {"tag": "1"}, None),
        (LOGIN, "deploy-stack", {"build": True}, None),
        (LOGIN, "changelog", {"tag": "1", "create-tag": True}, None),
    ],
)
def test_a_deployment_action_may_build_its_image(tmp_path, first, name, inputs, expected):
    write(tmp_path, {"deploy": job(first, action(name, inputs), environment="production")})
    assert results(tmp_path, SIGNED).get("deploy") == expected


@pytest.mark.parametrize(
    ("command", "releases"),
    [
        *((text, True) for text in ("npx auto shipit", "/opt/auto shipit -v", "yarn auto shipit")),
        *(
            (text, False)
            for text in ("auto shipit -d", "auto shipit -h", "auto info", "echo auto shipit", "zork shipit")
        ),
    ],
)
def test_auto_creates_a_release(tmp_path, command, releases):
    write(tmp_path, {"tag": job(step(command, "GH_TOKEN"))})
    assert ("fail" in results(tmp_path, "pipelines.main_green_before_tag").values()) == releases


@pytest.mark.parametrize(("service", "expected"), [("shop", "fail"), ("tools", None)])
def test_pull_of_compose_build_has_no_value(tmp_path, service, expected):
    services = f"services:\n  shop: {{build: ., image: '{IMAGE}:1'}}\n  tools: {{image: redis}}\n"
    (tmp_path / "compose.yaml").write_text(services)
    write(tmp_path, {"deploy": job(CHECKOUT, step(f"docker compose build --push --pull {service}", ""), SETS_TAG)})
    assert (results(tmp_path, SIGNED).get("deploy") == "fail") == bool(expected)


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        *((text, "fail") for text in ("$HOST/shop:1.2.3", "$OTHER/shop:1.2.3", "$HOST/$(id):1.2.3")),
        *((text, "unknown") for text in ("$HOST", "$HOST/shop", "$HOST/shop:$HOST", "$HOST/shop:$(id)")),
    ],
)
def test_an_output_keeps_the_tag_of_a_secret_registry(tmp_path, value, expected):
    name = step(f'echo "ref={value}" >> $GITHUB_OUTPUT', "HOST", id="name")
    inputs = {"push": True, "tags": "${{ steps.name.outputs.ref }}"}
    build = step("docker/build-push-action@v6", "", id="build", **{"with": inputs})
    write(tmp_path, {"image": job(name, build)})
    assert set(results(tmp_path, "pipelines.scan_before_publish").values()) == {expected}
