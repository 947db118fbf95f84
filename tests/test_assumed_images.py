"""Limits of the rules that infer a pushed or deployed image from names."""

from __future__ import annotations

import pytest

from tests.test_deployed_images import DIGEST, IMAGE, LOGIN, REGISTER, SETS_TAG, SIGNED, UPDATE, push
from tests.test_ordinary_deployments import results
from tests.test_production_jobs import job, step, write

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
