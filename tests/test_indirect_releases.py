"""Results for deployments that a dispatch starts, and for images that a Terraform module selects."""

from __future__ import annotations

import pytest

from tests.test_ordinary_deployments import results
from tests.test_production_jobs import job, step, write
from tests.test_requests_and_templates import write_file

SEND = step("gh workflow run deploy.yml", "GH_TOKEN")
RELEASE = step("googleapis/release-please-action@v4", "")
PUSHES = {"push": {"branches": ["main"], "tags": ["v*"]}}
BUILDER = (
    'module "app" {\n  source = "git::https://example.com/a.git"\n  dockerfile = "Dockerfile"\n  tag = local.tag\n}\n'
)
LOOKUP = 'data "aws_ecr_image" "app" {\n  %s = local.value\n}\n'
DIGEST = "${aws_ecr_repository.app.repository_url}@${data.aws_ecr_image.app.image_digest}"


@pytest.mark.parametrize(
    ("on", "sender", "expected"),
    [
        (PUSHES, job(SEND), "fail"),
        (PUSHES, job(SEND, environment="production"), "unknown"),
        (PUSHES, job(SEND, **{"if": "startsWith(github.ref, 'refs/tags/')"}), None),
        (PUSHES, job(RELEASE, SEND), None),
        ("workflow_dispatch", job(SEND), None),
    ],
)
def test_a_dispatch_after_a_push_changes_production(tmp_path, on, sender, expected):
    write(tmp_path, {"send": sender}, on)
    write(tmp_path, {"deploy": job(step("flyctl deploy --app shop-prod"))}, "workflow_dispatch", "deploy")
    found = results(tmp_path, "pipelines.main_never_releases")
    assert {name.partition("#")[2]: status for name, status in found.items()}.get("deploy.yml") == expected


@pytest.mark.parametrize(
    ("block", "image", "expected"),
    [
        (BUILDER, "${module.app.url}:${local.tag}", "fail"),
        (BUILDER, "${module.app.url}:${local.other}", "unknown"),
        (BUILDER + LOOKUP % "image_tag", DIGEST, "fail"),
        (BUILDER + LOOKUP % "image_digest", DIGEST, "unknown"),
    ],
)
def test_a_module_selects_its_image_by_a_tag(tmp_path, block, image, expected):
    write(tmp_path, {"deploy": job(step("terraform apply -auto-approve"), environment="production")})
    write_file(tmp_path, "main.tf", f'{block}resource "aws_lambda_function" "app" {{\n  image_uri = "{image}"\n}}\n')
    assert results(tmp_path, "digests.deploy_by_digest") == {"deploy": expected}
