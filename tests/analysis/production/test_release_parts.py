"""Jobs and matrix legs that run together with a production job."""

import pytest

from tests.analysis.production.results import results
from tests.helpers.workflows import MAIN, job, statuses, step, write

DEPLOY = step("flyctl deploy", "FLY_API_TOKEN")
PUSH = step("docker build --push -t acme/api:latest .", "DOCKER_PASSWORD")


@pytest.mark.parametrize(("gate", "status"), [({}, "fail"), ({"environment": "production"}, "unknown")])
def test_the_gate_of_one_job_does_not_let_others_pass(tmp_path, gate, status):
    migrate = job(step("alembic upgrade head", "DATABASE_URL"))
    write(tmp_path, {"migrate": migrate, "web": job(DEPLOY, needs="migrate", **gate)})
    write(tmp_path, {"api": job(step("flyctl deploy -c api.toml"))}, file="api")
    found = results(tmp_path, "duties.production_gated")
    assert [found[name].status for name in ("main.yml/migrate", "api.yml/api")] == [status, status]


def test_an_earlier_deployment_with_the_same_tool_can_be_staging(tmp_path):
    write(tmp_path, {"first": job(step("flyctl deploy")), "web": job(DEPLOY, needs="first", environment="production")})
    assert statuses(tmp_path)["first"] == "unknown"


def test_matrix_legs_without_environments_stay_apart(tmp_path):
    deploy = step("flyctl deploy -c fly.${{ matrix.to }}.toml", "FLY_API_TOKEN")
    write(tmp_path, {"web": job(deploy, strategy={"matrix": {"to": ["staging", "production"]}})})
    assert results(tmp_path, "credentials.scoped")["main.yml/web (staging)#FLY_API_TOKEN"].status == "fail"
    [(name, gate)] = results(tmp_path, "duties.production_gated").items()
    assert name == "main.yml/web"
    assert "environment: ${{ matrix.to }}" in gate.findings[0].example


@pytest.mark.parametrize(
    ("name", "needs", "status"),
    [("deploy-api", [], "unknown"), ("deploy-api", ["deploy-api"], "no"), ("image", [], "no")],
)
def test_a_mutable_tag_that_no_job_deploys_is_a_question(tmp_path, name, needs, status):
    write(tmp_path, {name: job(PUSH), "web": job(DEPLOY, needs=needs)})
    assert statuses(tmp_path)[name] == status


@pytest.mark.parametrize(("others", "status"), [({}, "assumed"), ({"web": job(DEPLOY)}, "unknown")])
def test_documentation_is_production_only_without_an_application(tmp_path, others, status):
    write(tmp_path, {"storybook": job(step("wrangler deploy")), **others})
    assert statuses(tmp_path)["storybook"] == status


@pytest.mark.parametrize(("needs", "status"), [([], "fail"), (["web"], "unknown")])
def test_only_a_later_unread_job_can_be_the_smoke_test(tmp_path, needs, status):
    call = {"uses": "acme/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit", "needs": needs}
    write(tmp_path, {"web": job(DEPLOY), "infra": call})
    assert results(tmp_path, "rollouts.smoke_and_rollback")["main.yml/web"].status == status


@pytest.mark.parametrize(("others", "is_doubted"), [({}, True), ({"web": job(DEPLOY)}, False)])
def test_an_unread_call_without_secrets_can_be_the_only_deployment(tmp_path, others, is_doubted):
    write(tmp_path, {"infra": {"uses": "acme/ci/.github/workflows/deploy.yml@v1"}, **others})
    assert ("main.yml/infra" in results(tmp_path, "rollouts.watched")) == is_doubted


def test_tests_with_a_database_are_no_part_of_the_release(tmp_path):
    tests = job(step("alembic upgrade head && pytest", "DATABASE_URL"))
    write(tmp_path, {"integration": tests, "web": job(DEPLOY, needs="integration", environment="production")})
    assert statuses(tmp_path)["integration"] != "assumed"


def test_a_variable_selects_the_stage_for_each_event(tmp_path):
    choice = {"inputs": {"target_environment": {"type": "choice", "options": ["test", "production"]}}}
    target = {"SHOP_ENV": "${{ (github.event_name == 'push' && 'test') || inputs.target_environment }}"}
    write(tmp_path, {"deploy": job(step("zork up"), env=target)}, {**MAIN, "workflow_dispatch": choice})
    assert list(results(tmp_path, "duties.production_gated")) == ["main.yml (workflow_dispatch)/deploy"]


@pytest.mark.parametrize(
    ("settings", "option", "status"),
    [
        ('{"publishCmd": "flyctl deploy --image-label \\"${nextRelease.version}\\""}', "", "assumed"),
        ("plugins: [[exec, {publishCmd: flyctl deploy}]]", "", "assumed"),
        ("module.exports = {/* a */ publishCmd: 'flyctl deploy'}", "", "assumed"),
        ("publishCmd: flyctl deploy\r\n  -a shop-staging", "", "no"),
        ("publishCmd: flyctl deploy", " --dry-run", "no"),
        ("# publishCmd: flyctl deploy\nextends: shared", "", "unknown"),
    ],
)
def test_plugins_of_a_release_tool_can_deploy(tmp_path, settings, option, status):
    write(tmp_path, {"release": job(step(f"npx semantic-release{option}", "FLY_API_TOKEN"))})
    (tmp_path / ".releaserc").write_text(settings)
    assert statuses(tmp_path) == {"release": status}


@pytest.mark.parametrize(("option", "may_push"), [("--pre-release-label rc", False), ("--push", True)])
def test_only_some_options_suggest_a_push(tmp_path, option, may_push):
    write(tmp_path, {"go": job(step(f"zork {option}", "DOCKER_PASSWORD"))})
    assert ("main.yml/go" in results(tmp_path, "attestations.sbom_attested")) == may_push


@pytest.mark.parametrize(("secret", "status"), [("ZORK_TOKEN", "unknown"), ("SSH_KEY", "assumed")])
def test_the_deployment_job_explains_the_name_of_its_workflow(tmp_path, secret, status):
    write(tmp_path, {"deploy": job(DEPLOY), "other": job(step("zork run", secret))}, file="deploy")
    assert statuses(tmp_path)["other"] == status


@pytest.mark.parametrize(("branch", "status"), [("prod", "assumed"), ("main", "unknown")])
def test_a_deployment_workflow_that_only_pushes_an_image(tmp_path, branch, status):
    write(tmp_path, {"go": job(PUSH)}, {"push": {"branches": [branch]}}, file="deploy")
    assert statuses(tmp_path) == {"go": status}


def test_a_written_variable_reaches_the_environment_of_a_later_job(tmp_path):
    steps = [
        step("echo TO=dev >> $GITHUB_ENV", ""),
        step("echo TO=prod >> $GITHUB_ENV", "", **{"if": "github.event_name == 'release'"}),
        step('echo "to=${{ env.TO }}" >> $GITHUB_OUTPUT', "", id="pick"),
    ]
    condition = {"if": "always() && !contains(needs.*.result, 'failure')"}
    web = job(DEPLOY, needs="pick", environment="${{ needs.pick.outputs.to }}", **condition)
    write(
        tmp_path,
        {"pick": job(*steps, outputs={"to": "${{ steps.pick.outputs.to }}"}), "web": web},
        {**MAIN, "release": {}},
    )
    assert list(results(tmp_path, "duties.production_gated")) == ["main.yml (release)/web"]


def test_a_stored_key_is_reported_if_the_images_are_unknown(tmp_path):
    write(
        tmp_path, {"deploy": job(step("zork --push", "DOCKER_PASSWORD"), step("sam deploy", "AWS_SECRET_ACCESS_KEY"))}
    )
    assert results(tmp_path, "credentials.workload_identity")["main.yml/deploy"].status == "fail"


def test_the_container_of_a_job_receives_secrets(tmp_path):
    container = {"image": "python:3", "env": {"TOKEN": "${{ secrets.FLY_API_TOKEN }}"}}
    write(tmp_path, {"web": job(DEPLOY)})
    write(tmp_path, {"test": job(step("pytest", ""), container=container)}, "pull_request", "ci")
    assert results(tmp_path, "pipelines.pr_never_publishes")["ci.yml/test"].status == "fail"


def test_only_the_image_of_the_production_environment_needs_a_signature(tmp_path):
    choice = {"inputs": {"to": {"type": "choice", "options": ["dev", "production"]}}}
    image, keys = "acme/api-${{ inputs.to }}:${{ github.sha }}", {"environment": "${{ inputs.to }}"}
    build = job(step(f"docker build --push -t {image} .", "DOCKER_PASSWORD"), **keys)
    web = job(step(f"flyctl deploy --image {image}"), needs="build", **keys)
    write(tmp_path, {"build": build, "web": web}, {"workflow_dispatch": choice})
    assert list(results(tmp_path, "signatures.release_signs_digest")) == ["main.yml/build (production)"]


@pytest.mark.parametrize(("option", "deploys"), [("", False), ("--force-new-deployment", True)])
def test_scaling_a_service_needs_no_smoke_test(tmp_path, option, deploys):
    write(tmp_path, {"go": job(step(f"aws ecs update-service --cluster prod --desired-count 0 {option}"))})
    assert ("main.yml/go" in results(tmp_path, "rollouts.smoke_and_rollback")) == deploys


def test_a_promotion_names_its_source(tmp_path):
    write(tmp_path, {"go": job(step("zork promote", name="Promote staging"))}, "workflow_dispatch", "production")
    assert statuses(tmp_path) == {"go": "named"}


def test_an_unread_restart_releases_no_image(tmp_path):
    write(tmp_path, {"prod": {"uses": "acme/ci/.github/workflows/restart.yml@v1", "secrets": "inherit"}})
    (tmp_path / "Dockerfile").touch()
    assert "main.yml/prod" in results(tmp_path, "duties.production_gated")
    assert "main.yml/prod" not in results(tmp_path, "attestations.sbom_attested")
