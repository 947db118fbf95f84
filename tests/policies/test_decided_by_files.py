"""Results that the files decide are not unknown."""

import pytest

from tests import auditing
from tests.helpers.workflows import MAIN, job, statuses, step, write

PROOFS = {"signatures.release_signs_digest", "attestations.sbom_attested", "attestations.provenance_attested"}
PRODUCTION = job(step("flyctl deploy --app shop-prod", "FLY_API_TOKEN"))
LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "me", "password": "${{ secrets.DOCKER_TOKEN }}"}}


def controls(root, status: str, name: str) -> set[str]:
    results = auditing.audit(root).results
    return {result.control for result in results if result.status == status and result.subject.endswith(f"/{name}")}


def test_a_deployment_that_may_build_affects_only_signatures_and_attestations(tmp_path):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    write(tmp_path, {"deploy": job(LOGIN, step("zork deploy"))})
    unknown = controls(tmp_path, "unknown", "deploy")
    assert unknown >= PROOFS
    assert unknown.isdisjoint({"attestations.promotion_waits", "pipelines.scan_before_publish"})


@pytest.mark.parametrize(("extra", "status"), [("", "fail"), ("    run(['cosign', 'sign', name])\n", "unknown")])
def test_a_deployment_script_builds_an_image_in_a_module(tmp_path, extra, status):
    (tmp_path / "deploy.py").write_text("import images\nimages.create('shop')\n")
    commands = "    run(['docker', 'build', '-t', name, '.'])\n    run(['docker', 'push', name])\n"
    (tmp_path / "images.py").write_text(f"from subprocess import run\ndef create(name):\n{commands}{extra}")
    write(tmp_path, {"deploy": job(LOGIN, step("python deploy.py"))})
    assert controls(tmp_path, status, "deploy") >= PROOFS


@pytest.mark.parametrize("action", ["docker://example.com/prepare:v1", "someone/release-notes@v1"])
def test_a_token_for_packages_gives_no_access_to_images(tmp_path, action):
    prepare = {"uses": action, "env": {"TOKEN": "${{ secrets.NPM_REGISTRY_TOKEN }}"}}
    write(tmp_path, {"deploy": job(prepare, step("zork deploy"))})
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    assert controls(tmp_path, "unknown", "deploy").isdisjoint(PROOFS)


@pytest.mark.parametrize(("on", "status"), [(MAIN, "fail"), ({"push": {"tags": ["v*"]}}, "unknown")])
def test_an_image_is_deployed_if_the_same_push_starts_a_deployment(tmp_path, on, status):
    build = step("docker build -t ghcr.io/my-org/shop:${{ github.sha }} --push .", "")
    write(tmp_path, {"image": job(LOGIN, build)}, MAIN, "image")
    write(tmp_path, {"deploy": job(step("zork deploy"))}, on)
    assert controls(tmp_path, status, "image") >= PROOFS


def test_an_unknown_action_with_a_key_is_a_question_if_no_job_deploys(tmp_path):
    write(tmp_path, {"go": job(step("acme/coderefs-action@v1", "ACME_TOKEN"))})
    assert statuses(tmp_path) == {"go": "unknown"}


def test_a_push_from_the_folder_of_the_own_checkout_is_no_deployment(tmp_path):
    own = {"uses": "actions/checkout@v4", "with": {"path": "site"}}
    other = {
        "uses": "actions/checkout@v4",
        "with": {"repository": "a/sdk", "path": "sdk", "token": "${{ secrets.PAT }}"},
    }
    write(tmp_path, {"go": job(own, other, step("cd site\ngit commit -am docs\ngit push", ""))}, "workflow_dispatch")
    assert statuses(tmp_path) == {"go": "no"}


def test_a_selected_environment_counts_more_than_a_word_in_a_command(tmp_path):
    def configure(stage, name):
        return {"name": f"Set {stage} variables", "if": f"matrix.env == '{name}'", "run": 'echo A=1 >> "$GITHUB_ENV"'}

    deploy = job(
        configure("staging", "net"),
        configure("production", "org"),
        step("ssh app@$HOST docker compose -f /srv/prod/compose.yml up -d", "SSH_KEY"),
        environment="${{ matrix.env }}",
        strategy={"matrix": {"env": ["net"]}},
    )
    write(tmp_path, {"go": deploy})
    assert statuses(tmp_path) == {"go": "no"}


def test_a_possible_change_in_a_production_job_is_a_question(tmp_path):
    script = 'if [ "$(cat mode)" = live ]; then aws cloudfront update-distribution --id "$ID"; fi'
    steps = [step(text, "AWS_SECRET_ACCESS_KEY") for text in ("aws s3 sync dist s3://shop", script)]
    write(tmp_path, {"deploy": job(*steps)}, "workflow_dispatch")
    assert "duties.only_production_pipeline_deploys" in controls(tmp_path, "unknown", "deploy")


@pytest.mark.parametrize(("other", "shared"), [("fly.staging.toml", False), ("worker/fly.toml", True)])
def test_legs_with_the_configuration_of_another_stage_stay_apart(tmp_path, other, shared):
    legs = [{"config": "fly.toml", "token": "FLY_A"}, {"config": other, "token": "FLY_B"}]
    deploy = step("flyctl deploy -c ${{ matrix.config }}", "", env={"FLY_API_TOKEN": "${{ secrets[matrix.token] }}"})
    write(tmp_path, {"deploy": job(deploy, strategy={"matrix": {"include": legs}})})
    write(tmp_path, {"test": job(step("npm test", "FLY_B"))}, ["pull_request"], "test")
    assert ("credentials.scoped" in controls(tmp_path, "fail", "test#FLY_B")) == shared


@pytest.mark.parametrize(("image", "status"), [("ghcr.io/my-org/shop:latest", "assumed"), ("library/redis", "no")])
def test_a_push_deploys_if_watchtower_runs_the_image(tmp_path, image, status):
    services = f"services:\n  app:\n    image: {image}\n  updates:\n    image: containrrr/watchtower\n"
    (tmp_path / "docker-compose.yml").write_text(services)
    write(tmp_path, {"image": job(LOGIN, step("docker build -t ghcr.io/my-org/shop:latest --push .", ""))})
    assert statuses(tmp_path) == {"image": status}


@pytest.mark.parametrize(
    ("action", "status"), [("acme/actions/cicd-deploy@v1", "assumed"), ("acme/deployer@v1", "unknown")]
)
def test_a_deploy_action_can_deploy_with_a_token_for_github(tmp_path, action, status):
    write(tmp_path, {"deploy": job(step(action, "GH_AUTH_TOKEN"))})
    assert statuses(tmp_path) == {"deploy": status}


def test_the_payload_of_a_pull_request_has_no_ref(tmp_path):
    deploy = PRODUCTION | {"if": "github.event.ref == 'refs/heads/main'"}
    write(tmp_path, {"test": job(step("npm test", "")), "deploy": deploy}, MAIN | {"pull_request": None})
    results = auditing.audit(tmp_path).results
    assert {result.status for result in results if result.control == "pipelines.pr_never_publishes"} == {"pass"}
    assert statuses(tmp_path)["deploy"] != "no"


@pytest.mark.parametrize(("branches", "status"), [(["main", "develop"], "fail"), (["develop"], "pass")])
@pytest.mark.parametrize(
    "script",
    [
        'if [ "$GITHUB_REF_NAME" = main ]; then T=latest; else T=next; fi\necho "tag=$T" >> $GITHUB_OUTPUT',
        'case "$GITHUB_REF_NAME" in\nmain) echo tag=latest >> $GITHUB_OUTPUT;;\n*) echo tag=next >> $GITHUB_OUTPUT;;\nesac',
    ],
)
def test_each_tag_that_a_branch_selects_is_published(tmp_path, script, branches, status):
    build = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "a/b:${{ steps.t.outputs.tag }}"}}
    write(tmp_path, {"image": job(LOGIN, {"id": "t", "run": script}, build)}, {"push": {"branches": branches}})
    results = auditing.audit(tmp_path).results
    assert {result.status for result in results if result.control == "pipelines.main_never_releases"} == {status}


@pytest.mark.parametrize(("other", "is_production"), [("kiwi", False), ("eu", True)])
def test_the_alternative_to_the_production_environment_is_another_stage(tmp_path, other, is_production):
    environment = f"${{{{ github.ref == 'refs/heads/main' && 'production' || '{other}' }}}}"
    write(
        tmp_path, {"deploy": job(step("flyctl deploy", "FLY_API_TOKEN"), environment=environment)}, "workflow_dispatch"
    )
    assert (statuses(tmp_path)[f"deploy ({other})"] != "no") == is_production
