"""The credentials and images of jobs that work beside a production job."""

import pytest

from tests.analysis.production.stage_jobs import LOGIN, push
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import MAIN, job, step, write

SCOPED = "credentials.scoped"
HELM = "helm upgrade shop chart -n prod --set image.tag=$GITHUB_SHA"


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


BUILD = job(LOGIN, push("acme/shop:latest"))
DEPLOY = job(step(HELM, "KUBECONFIG"), needs="build")
STAGE = step("helm upgrade shop chart -n staging", "STAGING_KUBECONFIG")


@pytest.mark.parametrize(
    ("name", "steps", "status"),
    [
        ("go", [STAGE], "fail"),
        ("sync", [STAGE], "unknown"),
        ("go", [push("acme/tool:1")], "unknown"),
        ("go", [step("kubectl -n qa get pods", "")], "unknown"),
        ("go", [step("kubectl -n qa delete pod a", "")], "unknown"),
        ("go", [step(HELM, "KUBECONFIG")], "pass"),
    ],
)
def test_an_unread_command_does_not_prove_a_need(tmp_path, name, steps, status):
    write(tmp_path, {"build": BUILD, "deploy": DEPLOY})
    write(
        tmp_path, {name: job(step("echo $PROD_MAIL_KEY > .env", "PROD_MAIL_KEY"), step("frob", ""), *steps)}, file="b"
    )
    assert results(tmp_path, SCOPED)[f"{name}#PROD_MAIL_KEY"] == status


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("go build", "FLY_API_TOKEN", "fail"),
        ("go build", "PROD_MAP_KEY", "pass"),
        ("go build", "DATABASE_URL", "pass"),
        ("vercel build --prod", "VERCEL_TOKEN", "pass"),
    ],
)
def test_a_build_does_not_need_the_key_of_another_pipeline(tmp_path, command, secret, status):
    deploy = job(step("vercel deploy --prod", "VERCEL_TOKEN"), needs="build")
    write(tmp_path, {"build": job(step(command, secret)), "deploy": deploy})
    steps = step("prisma migrate deploy", "DATABASE_URL"), step("flyctl deploy -a api-prod", "FLY_API_TOKEN")
    write(tmp_path, {"deploy-prod": job(*steps)}, file="api")
    assert results(tmp_path, SCOPED)[f"build#{secret}"] == status


@pytest.mark.parametrize(
    ("on", "keys", "status"),
    [
        ("push", {}, "fail"),
        ("push", {"if": "github.ref_name == 'main'"}, "pass"),
        ({"push": {"tags": ["v*"]}}, {}, "pass"),
        ({"push": {"branches-ignore": ["**"], "tags": ["v*"]}}, {}, "pass"),
        (MAIN, {}, "pass"),
    ],
)
def test_all_branches_get_the_password_for_the_production_image(tmp_path, on, keys, status):
    write(tmp_path, {"deploy": job(step(HELM, "KUBECONFIG"))})
    write(tmp_path, {"build": BUILD | keys}, on, "image")
    assert results(tmp_path, SCOPED)["build#REGISTRY_PASSWORD"] == status


@pytest.mark.parametrize(("secret", "status"), [("REGISTRY_PASSWORD", "fail"), ("PULL_PASSWORD", None)])
@pytest.mark.parametrize("is_service", [True, False])
def test_a_job_receives_the_passwords_of_its_containers(tmp_path, is_service, secret, status):
    container = {"image": "acme/db:1", "credentials": {"username": "ci", "password": f"${{{{ secrets.{secret} }}}}"}}
    keys = {"services": {"db": container}} if is_service else {"container": container}
    write(tmp_path, {"build": BUILD, "deploy": DEPLOY, "test": job(step("go test", ""), **keys)})
    assert results(tmp_path, SCOPED).get(f"test#{secret}") == status


@pytest.mark.parametrize(
    ("secret", "keys", "status"),
    [
        ("REGISTRY_PASSWORD", {}, "fail"),
        ("REGISTRY_PASSWORD_0A1B2C3D4E", {"environment": "staging"}, "fail"),
        ("REGISTRY_PASSWORD", {"environment": "staging"}, None),
    ],
)
def test_a_staging_deployment_can_replace_the_production_image(tmp_path, secret, keys, status):
    login = step(f"docker login -u ci -p ${secret}", secret)
    build = job(login, push("acme/shop:latest"))
    write(tmp_path, {"build": build, "deploy": DEPLOY, "try": job(login, STAGE, needs="build", **keys)})
    assert results(tmp_path, SCOPED).get(f"try#{secret}") == status
