"""The credentials and images of jobs that work beside a production job."""

from __future__ import annotations

import pytest

from tests.test_ordinary_deployments import messages, results
from tests.test_production_jobs import MAIN, job, step, write

SCOPED = "credentials.scoped"
LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "ci", "password": "${{ secrets.REGISTRY_PASSWORD }}"}}
HELM = "helm upgrade shop chart -n prod --set image.tag=$GITHUB_SHA"


def push(*references: str) -> dict:
    return {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "\n".join(references)}}


@pytest.mark.parametrize(("file", "status"), [("dev", "fail"), ("prod-tools", "pass")])
@pytest.mark.parametrize(
    ("work", "secret"),
    [
        (step(f"{HELM} --dry-run", "KUBECONFIG"), "KUBECONFIG"),
        (step("curl -X DELETE -u ci:$REGISTRY_PASSWORD https://r.example/1", "REGISTRY_PASSWORD"), "REGISTRY_PASSWORD"),
        (LOGIN, "REGISTRY_PASSWORD"),
    ],
)
def test_a_pipeline_for_another_stage_needs_no_production_key(tmp_path, work, secret, file, status):
    build = job(LOGIN, push("acme/shop:${{ github.sha }}"))
    write(tmp_path, {"build": build, "deploy": job(step(HELM, "KUBECONFIG"), needs="build")})
    write(tmp_path, {"go": job(work)}, file=file)
    assert results(tmp_path, SCOPED)[f"go#{secret}"] == status


@pytest.mark.parametrize(("output", "tag"), [("acme/shop:prod-$GITHUB_SHA", False), ("acme/shop:prod-latest", True)])
def test_a_deployment_uses_the_tag_in_the_output_that_it_receives(tmp_path, output, tag):
    name = step(f'echo "image={output}" >> $GITHUB_OUTPUT', "", id="name")
    pushes = step("docker build --push -t acme/shop:prod-$GITHUB_SHA -t acme/shop:prod-latest .", "")
    build = job(name, pushes, outputs={"image": "${{ steps.name.outputs.image }}"})
    start = step("ssh app@shop.example docker compose up -d", "", env={"WEB": "${{ needs.build.outputs.image }}"})
    write(tmp_path, {"build": build, "deploy": job(start, needs="build", environment="production")}, MAIN)
    assert ("prod-latest" in messages(tmp_path, "attestations.promotion_waits")) == tag


SIGN = step("cosign sign ${{ vars.IMAGE }}:latest", "", **{"if": "inputs.stage == 'production'"})


@pytest.mark.parametrize(
    ("image", "other", "steps", "is_release"),
    [
        ("${{ vars.IMAGE }}", "production", [], False),
        ("acme/shop", "production", [], True),
        ("${{ vars.IMAGE }}", "production", [SIGN], True),
        ("${{ vars.REGISTRY_USER }}/shop", "production", [], True),
        ("${{ vars.IMAGE }}", "blue", [], True),
    ],
)
def test_a_build_that_production_repeats_is_evaluated_once(tmp_path, image, other, steps, is_release):
    on = {"workflow_dispatch": {"inputs": {"stage": {"type": "choice", "options": ["development", other]}}}}
    write(tmp_path, {"build": job(push(f"{image}:latest"), *steps, environment="${{ inputs.stage }}")}, on)
    found = results(tmp_path, "attestations.sbom_attested")
    assert found
    assert (set(found) != {f"build ({other})"}) == is_release


def test_a_preview_of_a_change_can_read_production(tmp_path):
    write(tmp_path, {"deploy": job(step(HELM, "KUBECONFIG"))})
    write(tmp_path, {"go": job(step("helm diff upgrade shop chart -n prod", "KUBECONFIG"))}, file="preview")
    assert results(tmp_path, SCOPED)["go#KUBECONFIG"] == "pass"


@pytest.mark.parametrize(("verb", "is_final"), [("restart", True), ("status", False)])
def test_a_restarted_workload_can_pull_the_production_tag(tmp_path, verb, is_final):
    build = job(step("docker build --push -t acme/shop:$GITHUB_SHA -t acme/shop:prod-latest .", ""))
    script = f"kubectl -n prod set image deploy/a a=acme/shop:$GITHUB_SHA\nkubectl -n prod rollout {verb} deploy/b"
    write(tmp_path, {"build": build, "deploy": job(step(script, "KUBECONFIG"), needs="build")})
    assert ("prod-latest" in messages(tmp_path, "attestations.promotion_waits")) == is_final
