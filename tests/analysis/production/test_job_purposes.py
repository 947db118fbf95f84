"""Which jobs deploy, and which ones only test, clean up or operate production."""

import pytest

from auditor.analysis.tools.hooks.helm.helm_images import parse_options
from tests import auditing
from tests.analysis.production.neighbors import PRODUCTION
from tests.analysis.production.results import KEY, PUSH, by_job
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.analysis.tools.actions import action
from tests.helpers.workflows import SERVER, job, statuses, step, write


def test_a_test_on_the_production_server_is_a_question(tmp_path):
    copy = step("rsync -a . app@shop.example:$FOLDER", "SSH_KEY", name="Deploy")
    write(tmp_path, {"integration-test": job(copy), "production": job(copy)})
    assert statuses(tmp_path) == {"integration-test": "unknown", "production": "named"}


@pytest.mark.parametrize(("service", "expected"), [("$NAME", "no"), ("shop-prod", "named")])
def test_a_cleanup_after_a_pull_request_removes_a_preview(tmp_path, service, expected):
    events = {"pull_request": {"types": ["closed"]}}
    write(tmp_path, {"cleanup": job(step(f"helm uninstall {service}", "KUBECONFIG"))}, on=events)
    assert statuses(tmp_path) == {"cleanup": expected}


def test_a_job_named_like_a_production_deployment_is_never_silent(tmp_path):
    write(tmp_path, {"deploy-production": job(step("acme/build-image@v1", ""))})
    assert statuses(tmp_path) == {"deploy-production": "unknown"}


def test_an_expression_can_select_the_production_tag(tmp_path):
    tag = "acme/shop:${{ github.ref_name == 'main' && 'production' || 'development' }}"
    push = action("docker/build-push-action@v6", push=True, tags=tag)
    write(tmp_path, {"image": job(push)}, on={"push": {"branches": ["main", "next"]}})
    assert results(tmp_path, "duties.production_gated") == {"fail"}


def test_a_migration_does_not_explain_a_later_deployment_step(tmp_path):
    steps = step("alembic upgrade head", "DATABASE_URL"), step("python update.py", KEY, name="Deploy the service")
    write(tmp_path, {"ship": job(*steps, environment="production")})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"fail"}


@pytest.mark.parametrize(("name", "inputs"), [("run-production", {}), ("run", {"service": "shop-prod"})])
def test_the_file_or_an_input_of_an_unread_workflow_names_production(tmp_path, name, inputs):
    write(tmp_path, {"go": {"uses": f"acme/ci/.github/workflows/{name}.yml@v1", "with": inputs, "secrets": "inherit"}})
    assert statuses(tmp_path)["go"] in {"assumed", "named"}


def test_the_mode_of_pm2_names_no_environment(tmp_path):
    write(
        tmp_path, {"deploy-staging": job(step("pm2 start app.js --env production", ""), **SERVER), "ship": PRODUCTION}
    )
    assert statuses(tmp_path)["deploy-staging"] == "no"


@pytest.mark.parametrize("control", ["pipelines.production_manual_only", "duties.only_production_pipeline_deploys"])
@pytest.mark.parametrize(("event", "is_unknown"), [("workflow_dispatch", False), ("push", True)])
def test_a_manual_start_settles_the_trigger_of_a_possible_change(tmp_path, control, event, is_unknown):
    write(tmp_path, {"ship": PRODUCTION}, on="workflow_dispatch", file="ship")
    write(tmp_path, {"go": job(step("transfer", "PROD_KEY"))}, on=event)
    (tmp_path / "auditor.yaml").write_text("scope: {production: {secrets: [PROD_KEY]}}")
    assert ("unknown" in results(tmp_path, control)) is is_unknown


def test_the_name_of_a_workflow_shows_a_deployment_to_staging(tmp_path):
    write(tmp_path, {"go": job(step("gcloud run deploy shop --image gcr.io/$PROJECT/shop", "GCP_KEY"))}, file="staging")
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


@pytest.mark.parametrize(("order", "expected"), [(1, "fail"), (-1, "pass")])
def test_only_tests_before_the_deployment_are_another_purpose(tmp_path, order, expected):
    (tmp_path / "package.json").write_text('{"scripts": {"test": "vitest run"}}')
    write(tmp_path, {"ship": job(CHECKOUT, *[step("npm test", ""), step("flyctl deploy")][::order])})
    assert results(tmp_path, "duties.only_production_pipeline_deploys") == {expected}


def test_pull_requests_must_not_get_the_token_that_pushes_to_production(tmp_path):
    clone = action("actions/checkout@v4", repository="acme/deployments", token="${{ secrets.PAT }}")
    commit = step("yq -i '.image.tag = \"v2\"' values.yaml\ngit commit -am release\ngit push", "")
    write(tmp_path, {"deploy-production": job(PUSH, clone, commit)})
    write(tmp_path, {"test": job(CHECKOUT, step("pytest", "PAT"))}, on="pull_request", file="checks")
    assert by_job(tmp_path, "credentials.scoped")["test#PAT"] == "fail"


@pytest.mark.parametrize(("branch", "expected"), [("release", "unknown"), ("main", "named")])
def test_a_push_that_starts_the_production_job_is_a_question(tmp_path, branch, expected):
    write(tmp_path, {"ship": PRODUCTION}, on={"push": {"branches": [branch]}})
    write(
        tmp_path, {"promote-production": job(CHECKOUT, step("git push origin release", ""))}, "workflow_dispatch", "go"
    )
    assert statuses(tmp_path)["promote-production"] == expected


def test_a_login_is_no_change(tmp_path):
    write(tmp_path, {"migration": job(step("supabase link --project-ref prod"))}, on="pull_request")
    assert statuses(tmp_path) == {"migration": "no"}


@pytest.mark.parametrize(
    ("name", "event"), [("build-test", "push"), ("clean", {"pull_request": {"types": ["closed"]}})]
)
def test_the_name_of_a_job_does_not_hide_its_deployment(tmp_path, name, event):
    write(tmp_path, {"production": job(step("flyctl deploy"))})
    write(tmp_path, {name: job(step("flyctl deploy"))}, on=event, file="api")
    assert statuses(tmp_path)[name] != "no"


def test_the_cloud_key_that_pushes_the_production_image_is_a_production_credential(tmp_path):
    login = action("aws-actions/configure-aws-credentials@v4", **{"aws-secret-access-key": "${{ secrets.PUSH_KEY }}"})
    build = job(login, action("aws-actions/amazon-ecr-login@v2"), step("docker build --push -t $REGISTRY/shop:a .", ""))
    deploy = job(step("helm upgrade shop . -n prod", "KUBECONFIG"), needs="build")
    write(tmp_path, {"build": build, "deploy": deploy})
    write(tmp_path, {"test": job(CHECKOUT, step("pytest", "PUSH_KEY"))}, on="pull_request", file="checks")
    assert by_job(tmp_path, "credentials.scoped")["test#PUSH_KEY"] == "fail"


@pytest.mark.parametrize(("needs", "expected"), [({"needs": "ci"}, "unknown"), ({}, "fail")])
def test_an_unread_workflow_may_test_the_commit_before_its_tag(tmp_path, needs, expected):
    tag = job(CHECKOUT, step("git tag v1.2.3\ngit push origin v1.2.3", ""), **needs)
    write(tmp_path, {"ci": {"uses": "acme/ci/.github/workflows/node.yml@v1"}, "tag": tag})
    assert results(tmp_path, "pipelines.main_green_before_tag") == {expected}


def test_a_preview_environment_may_lack_its_own_key(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))})
    preview = job(CHECKOUT, step("flyctl deploy", "FLY_API_TOKEN"), environment="review")
    write(tmp_path, {"preview": preview}, on="pull_request", file="review")
    assert results(tmp_path, "pipelines.pr_never_publishes") == {"unknown"}


def test_an_email_about_production_is_no_change(tmp_path):
    write(tmp_path, {"notify": job(step("aws sns publish --topic-arn prod --subject Done --message ok", KEY))})
    assert statuses(tmp_path) == {"notify": "no"}


@pytest.mark.parametrize(("secret", "expected"), [("PROJECT_REF_PROD", "pass"), ("TOKEN_PROJECT_PROD", "fail")])
def test_only_an_identifier_stays_public_with_a_stage(tmp_path, secret, expected):
    write(tmp_path, {"ship": job(step(f"zork --use ${secret}", secret))})
    assert results(tmp_path, "credentials.not_on_argv") == {expected}


@pytest.mark.parametrize(("setting", "expected"), [("DATABASE=shop-test", "assumed"), ("APP_ENV=test", "no")])
def test_only_the_stage_in_the_settings_of_a_service_names_its_target(tmp_path, setting, expected):
    write(tmp_path, {"go": job(step(f"gcloud run deploy shop --set-env-vars {setting}", "GCP_KEY"))})
    assert statuses(tmp_path) == {"go": expected}


def test_a_syntax_check_runs_no_script(tmp_path):
    (tmp_path / "run.sh").write_text("flyctl deploy\n")
    write(tmp_path, {"go": job(CHECKOUT, step("bash -n run.sh"))})
    assert statuses(tmp_path) == {"go": "no"}


def test_a_deploy_hook_in_a_variable_is_not_silent(tmp_path):
    write(tmp_path, {"deploy": job(step("curl -f ${{ vars.DEPLOY_HOOK }}", ""))})
    assert statuses(tmp_path) == {"deploy": "assumed"}


@pytest.mark.parametrize(
    "commands",
    [
        ["aws ecs create-service --service-name shop"],
        ['aws ssm send-command --parameters "$SCRIPT"'],
        ["acme/upload-site@v1", "acme/invalidate-cdn@v1"],
    ],
)
def test_a_deployment_job_needs_a_smoke_test(tmp_path, commands):
    write(tmp_path, {"deploy": job(*(step(command, KEY) for command in commands))})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"fail"}


@pytest.mark.parametrize("command", ["go install example.com/tool@v1.2.0", "npm run audit"])
def test_a_tool_or_an_own_script_is_no_known_check(tmp_path, command):
    write(tmp_path, {"check": job(CHECKOUT, step(command, ""))}, on="pull_request")
    (check,) = auditing.collect(tmp_path).job.values()
    assert not check.checks
    assert not check.scans


def test_a_variable_with_options_is_not_the_helm_release():
    assert parse_options(["upgrade", "$EXTRA_ARGS", "shop", "./chart"]).positional[:3] == ["upgrade", "shop", "./chart"]


@pytest.mark.parametrize(
    ("name", "title", "expected"),
    [
        ("go", "Promote the article", "unknown"),
        ("go", "Promote the release", "assumed"),
        ("deploy", "Promote", "assumed"),
    ],
)
def test_a_script_can_promote_other_things_than_releases(tmp_path, name, title, expected):
    write(tmp_path, {name: job(step("node promote.js", "CF_API_TOKEN", name=title))}, "workflow_dispatch")
    assert statuses(tmp_path) == {name: expected}
