"""Assumptions about images and production end where a workflow or `auditor.yaml` contradicts them."""

import pytest

from tests import auditing
from tests.analysis.production.commits import COMMIT
from tests.analysis.steps.effects.surrounding_steps import results
from tests.analysis.steps.images.references import LOGIN, deploy, push
from tests.analysis.steps.images.released import DIGEST, IMAGE, SIGNED, TAGGED, audit
from tests.helpers.workflows import DECLARED, job, statuses, step, write

OUTPUT = "${{ steps.push.outputs.digest }}"


@pytest.mark.parametrize(
    ("script", "outputs"),
    [
        ("kbld -f k8s | kubectl apply -f -", {}),
        ("./bin/pin-images\nkubectl apply -f out.yaml", {}),
        ("ko resolve -f k8s > out.yaml\nkubectl apply -f out.yaml", {}),
        ("export IMAGE=$(ko build .)\nenvsubst < web.yaml | kubectl apply -f -", {}),
        (f"shipit deploy {IMAGE}@sha256:{'a' * 64}", {}),
        ("shipit deploy --image-tag ${{ needs.build.outputs.tag }}", {"tag": f"v1@{OUTPUT}"}),
    ],
)
def test_a_deployment_can_have_a_digest(tmp_path, script, outputs):
    deployment = job(step(script), needs="build", environment="production")
    write(tmp_path, {"build": job(push(TAGGED), outputs=outputs), "deploy": deployment})
    assert audit(tmp_path, DIGEST) == [{"deploy": "unknown"}]


@pytest.mark.parametrize(
    "sender",
    [
        {"run": f"gh workflow run main.yml -f image={IMAGE}@{OUTPUT}"},
        {"run": f"gh variable set IMAGE --body {IMAGE}@{OUTPUT}"},
        {"uses": "softprops/action-gh-release@v2", "with": {"tag_name": "v1.2.3", "body": OUTPUT}},
        {"uses": "peter-evans/repository-dispatch@v3", "with": {"event-type": "go", "client-payload": OUTPUT}},
    ],
)
def test_github_passes_a_digest_to_another_workflow(tmp_path, sender):
    write(tmp_path, {"build": job(push(TAGGED), sender)}, file="image")
    deploy(tmp_path, step("shipit deploy --image $REFERENCE"))
    assert audit(tmp_path, DIGEST)[0]["deploy"] == "unknown"


@pytest.mark.parametrize("environment", ["production", "live"])
def test_declared_environments_replace_the_usual_names(tmp_path, environment):
    build = job(push(TAGGED), environment=environment)
    write(tmp_path, {"build": build})
    (tmp_path / "auditor.yaml").write_text("scope: {production: {environments: [live]}}")
    assert SIGNED not in auditing.controls_with(auditing.audit(tmp_path), "fail")
    write(tmp_path, {"build": build, "update": job(*COMMIT, needs="build")})
    assert statuses(tmp_path, DECLARED)["update"] == "unknown"


def test_a_domain_for_staging_is_not_the_name_of_its_owner(tmp_path):
    write(tmp_path, {"deploy": job(step("shipit deploy --url https://shop-staging.com"))})
    assert statuses(tmp_path) == {"deploy": "no"}


def test_only_rsync_has_a_short_option_for_dry_runs(tmp_path):
    upload = step("someone/ftp-deploy@v1", "FTP_PASSWORD") | {"with": {"args": "-n"}}
    write(tmp_path, {"deploy": job(upload, environment="production")})
    assert statuses(tmp_path) == {"deploy": "scope"}


def test_a_command_can_scan_and_upload_an_image(tmp_path):
    write(tmp_path, {"work": job(LOGIN, step("./bin/docker-scan-and-upload", ""))})
    assert results(tmp_path, "pipelines.main_never_releases") == {"unknown"}
