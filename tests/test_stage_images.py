"""An image for another environment is a release only if production can run it."""

from __future__ import annotations

import pytest

from tests.test_ordinary_deployments import results
from tests.test_production_jobs import MAIN, job, step, write
from tests.test_stage_pipelines import LOGIN, push

SIGNED = "signatures.release_signs_digest"
UNREAD = {"uses": "other/docker-release@v1", "env": {"PASSWORD": "${{ secrets.DOCKERHUB_TOKEN }}"}}
COMMIT = "acme/shop:${{ github.sha }}"


def deploy(*images: str) -> dict:
    return step("\n".join(f"kubectl -n prod set image deploy/a a={image}" for image in images), "KUBECONFIG")


@pytest.mark.parametrize(
    ("steps", "environment", "on", "expected"),
    [
        ([UNREAD], "staging", MAIN, None),
        ([push(COMMIT)], "staging", MAIN, None),
        ([], "staging", MAIN, "unknown"),
        ([UNREAD | {"uses": "other/docker-promote@v1"}], "staging", MAIN, "unknown"),
        ([UNREAD], "blue", MAIN, "unknown"),
        ([UNREAD], "staging", "release", "unknown"),
    ],
)
def test_an_unread_action_for_staging_pushes_no_release(tmp_path, steps, environment, on, expected):
    write(tmp_path, {"go": job(*steps, deploy(COMMIT), environment="production")})
    start = step(f"kubectl set image deploy/a a={COMMIT}", "KUBECONFIG")
    write(tmp_path, {"team": job(UNREAD, start, environment=environment)}, on, "team")
    assert results(tmp_path, SIGNED).get("team") == expected


@pytest.mark.parametrize(("build", "expected"), [(UNREAD, "unknown"), (push(COMMIT), "pass")])
def test_an_unread_action_for_staging_can_push_latest(tmp_path, build, expected):
    write(tmp_path, {"go": job(push(COMMIT), deploy(COMMIT), environment="production")}, "workflow_dispatch")
    start = step(f"kubectl set image deploy/a a={COMMIT}", "KUBECONFIG")
    write(tmp_path, {"team": job(build, start, environment="staging")}, MAIN, "team")
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


def test_an_unread_action_for_staging_can_push_the_image_that_production_pulls(tmp_path):
    write(tmp_path, {"go": job(deploy("acme/shop:latest"))}, "workflow_dispatch")
    write(tmp_path, {"build": job(push("acme/shop:latest"))}, MAIN, "image")
    start = step("kubectl set image deploy/a a=acme/shop:latest", "KUBECONFIG")
    write(tmp_path, {"team": job(UNREAD, start, environment="staging")}, MAIN, "team")
    assert results(tmp_path, SIGNED).get("team") == "unknown"


def test_an_environment_without_a_deployment_does_not_explain_an_unread_action(tmp_path):
    write(tmp_path, {"go": job(UNREAD, deploy(COMMIT), environment="production")})
    write(tmp_path, {"team": job(UNREAD, environment="staging")}, MAIN, "team")
    assert results(tmp_path, SIGNED)["team"] == "unknown"


@pytest.mark.parametrize(
    ("deployed", "builder", "is_release"),
    [
        ("redis:7", "image", False),
        ("redis:7", "dev", True),
        ("acme/tool:1.2.3", "image", True),
        ("docker.io/acme/tool:TAG", "image", True),
        ("${{ vars.IMAGE }}", "image", True),
    ],
)
def test_production_can_have_its_build_in_another_pipeline(tmp_path, deployed, builder, is_release):
    write(tmp_path, {"go": job(deploy("acme/shop:latest", deployed))}, "workflow_dispatch")
    write(tmp_path, {"build": job(push("acme/shop:latest"))}, MAIN, builder)
    write(tmp_path, {"tool": job(push("acme/tool:1.2.3"))}, MAIN, "staging")
    assert ("tool" in results(tmp_path, SIGNED)) == is_release


@pytest.mark.parametrize(("deployed", "is_release"), [("acme/tool:1.2.3", True), ("redis:7", False)])
def test_production_can_build_one_image_and_run_another_from_staging(tmp_path, deployed, is_release):
    write(tmp_path, {"go": job(push(COMMIT), deploy(COMMIT, deployed))})
    write(tmp_path, {"tool": job(push("acme/tool:1.2.3"))}, MAIN, "staging")
    assert ("tool" in results(tmp_path, SIGNED)) == is_release


def test_another_repository_can_call_a_workflow_to_publish_a_release(tmp_path):
    write(tmp_path, {"go": job(LOGIN, push(COMMIT), deploy(COMMIT))})
    on = {"workflow_call": {"inputs": {"version": {"type": "string", "required": True}}}}
    write(tmp_path, {"tool": job(LOGIN, push("acme/tool:${{ inputs.version }}"))}, on, "tool")
    assert "tool" in results(tmp_path, SIGNED)
