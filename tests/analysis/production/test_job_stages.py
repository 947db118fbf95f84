"""The stage of a job follows from its events and its neighbors if its names are missing or misleading."""

import pytest

from tests import auditing
from tests.analysis.production.neighbors import call, unknown_controls
from tests.helpers.workflows import MAIN, SERVER, job, statuses, step, write

DEPLOY = step("zork deploy", "ZORK_TOKEN")
PRODUCTION = job(DEPLOY, environment="production")
NIGHTLY = {"schedule": [{"cron": "0 3 * * *"}]}


@pytest.mark.parametrize(
    ("only", "on", "expected"),
    [
        (job(DEPLOY, name="Deploy Stage"), MAIN, "assumed"),
        (job(DEPLOY, name="Deploy to Stage"), MAIN, "no"),
        (job(step("zork deploy -d staging"), name="Deploy Stage"), MAIN, "no"),
        (job(DEPLOY | {"name": "Stage 2: deploy"}), MAIN, "assumed"),
        (job(step("go run ./tools -w . live", name="Deploy")), MAIN, "named"),
        (job(step("dotnet run --project tools", name="Deploy")), MAIN, "assumed"),
        (job(step("go mod tidy", name="Deploy")), MAIN, "no"),
        (job(step("for app in shop shop-staging; do\nflyctl deploy -a $app\ndone")), MAIN, "assumed"),
        (job(step("for app in shop-dev shop-staging; do\nflyctl deploy -a $app\ndone")), MAIN, "no"),
        (job(step("flyctl deploy -a dev-portal")), MAIN, "unknown"),
        (job(step("heroku pipelines:promote -a shop-staging")), MAIN, "assumed"),
        (job(step("zork up", "RAILWAY_TOKEN")), MAIN, "assumed"),
        (job(step("zork push", "AWS_SECRET_ACCESS_KEY")), MAIN, "unknown"),
        (job(step('./deploy.sh "$PR_ID"')), MAIN, "assumed"),
        (job(step("./gradlew deploy stage")), MAIN, "no"),
        (job(step("zork", name="部署到非生产环境")), MAIN, "no"),
        (job(step("git pull\nmvn deploy", "MAVEN_PASSWORD"), name="Deploy", **SERVER), MAIN, "no"),
        (job(step("zork up", "ZORK_KEY")), MAIN, "unknown"),
        (job(step("ko apply -f config", "KUBECONFIG")), MAIN, "assumed"),
        (job(step("./gradlew test zorkDeploy")), MAIN, "assumed"),
        (job(step("./gradlew shopCD")), MAIN, "assumed"),
        (job(step("npm publish\ncp -r dist /var/www/shop", ""), name="Deploy", **SERVER), MAIN, "assumed"),
        (job(step("turbo run build deploy")), MAIN, "assumed"),
        (job(step("zork", name="Desplegar a producción")), MAIN, "named"),
        (job(step("zork", name="개발 서버 배포")), MAIN, "no"),
        (job(step("cp -r dist /var/www/shop", ""), name="Deploy", **SERVER), MAIN, "assumed"),
        (job(step("cp -r dist /var/www/shop", ""), **SERVER), MAIN, "assumed"),
        (job(step("cp -r dist /var/www/shop", ""), name="Deploy"), MAIN, "no"),
        (job(DEPLOY | {"if": "env.GO == 'true'"}, env={"GO": "${{ github.event_name == 'push' }}"}), MAIN, "assumed"),
        (job(DEPLOY | {"if": "env.GO == 'true'"}, env={"GO": False}), MAIN, "no"),
        (job(step("zork deploy ${{ vars.STAGE }}")), MAIN, "assumed"),
        (job(step("zork deploy ${{ vars.STAGE_HOST }}")), MAIN, "no"),
        (job(step("flyctl deploy")), NIGHTLY, "assumed"),
        (job(step("zork --bind 127.0.0.1:80 -e production")), "pull_request", "no"),
        (job({"uses": "acme/test-results@" + "12cd3" * 8, "env": DEPLOY["env"]}), MAIN, "no"),
    ],
)
def test_the_only_job(tmp_path, only, on, expected):
    write(tmp_path, {"go": only}, on)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(
    ("other", "on", "expected"),
    [
        (job(DEPLOY, name="Review app"), "workflow_dispatch", "no"),
        (job(DEPLOY, name="Shop app"), "workflow_dispatch", "assumed"),
        (job(DEPLOY), {"push": {"branches-ignore": ["main"]}}, "unknown"),
        (job(DEPLOY), {"push": {"branches-ignore": ["wip"]}}, "assumed"),
        (job(DEPLOY, environment="blog"), MAIN, "assumed"),
        (job(DEPLOY, environment="blog"), "workflow_dispatch", "unknown"),
        (call("task", env="production", command="zork frob"), "workflow_dispatch", "named"),
        (call("update", env="production"), "workflow_dispatch", "named"),
        (call("verify", env="production"), "workflow_dispatch", "no"),
        (
            job(step("zork deploy $GITHUB_REF_NAME"), name="Deploy, then QA"),
            {"push": {"branches": ["prod", "qa"]}},
            "named",
        ),
        ({"uses": "acme/ci/.github/workflows/deploy.yml@v1"}, MAIN, "unknown"),
        ({"uses": "acme/ci/.github/workflows/lint.yml@v1"}, MAIN, "no"),
        (job(DEPLOY, name="Build and deploy Storybook"), MAIN, "unknown"),
        (job(DEPLOY | {"name": "Deploy stage=blue"}), MAIN, "assumed"),
        (
            job(step("zork deploy ${{ inputs.env }}")),
            {"workflow_dispatch": {"inputs": {"env": {"default": "prod"}}}},
            "named",
        ),
        (call("task", env="staging", command="zork frob"), "workflow_dispatch", "no"),
        (job(step("zork deploy \"${{ vars.ZONE != 'prod' }}\"")), "pull_request", "unknown"),
    ],
)
def test_a_job_beside_production(tmp_path, other, on, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": other}, on, "extra")
    assert statuses(tmp_path)["other"] == expected


def test_an_environment_before_production_is_one_question(tmp_path):
    jobs = {"first": job(step("zork deploy"), environment="mars"), "ship": PRODUCTION | {"needs": "first"}}
    write(tmp_path, jobs, file="deploy-production")
    assert unknown_controls(tmp_path, "/first") == {"duties.production_gated"}


@pytest.mark.parametrize(("secret", "expected"), [("ZORK_TOKEN", "unknown"), ("OTHER_TOKEN", "assumed")])
def test_a_secret_of_several_environments_does_not_show_the_target(tmp_path, secret, expected):
    write(tmp_path, {"ship": PRODUCTION, "try": job(step("zork deploy", secret), environment="staging")})
    write(tmp_path, {"other": job(DEPLOY)}, "workflow_dispatch", "extra")
    assert statuses(tmp_path)["other"] == expected


def test_without_a_deployment_only_one_job_keeps_all_doubt(tmp_path):
    write(tmp_path, {"one": call("java"), "two": call("node")})
    assert "rollouts.watched" in unknown_controls(tmp_path, "/one")
    assert unknown_controls(tmp_path, "/two") == {"duties.production_gated", "credentials.not_on_argv"}


@pytest.mark.parametrize(("file", "expected"), [("Dockerfile", "unknown"), ("index.html", "not_applicable")])
def test_an_unread_deployment_may_build_the_image(tmp_path, file, expected):
    write(tmp_path, {"ship": call("deploy")})
    (tmp_path / file).write_text("FROM scratch\n")
    results = auditing.audit(tmp_path).results
    assert {each.status for each in results if each.control == "signatures.release_signs_digest"} == {expected}


@pytest.mark.parametrize(
    ("repository", "title", "expected"),
    [
        ("acme/settings", "Deploy to production", {"fail"}),
        ("acme/settings", "Deploy to staging", set()),
        ("acme/settings", "Copy", {"unknown"}),
        ("acme/shop.wiki", "Copy", set()),
    ],
)
def test_names_show_the_target_of_a_commit_with_unknown_files(tmp_path, repository, title, expected):
    checkout = {"uses": "actions/checkout@v4", "with": {"repository": repository, "token": "${{ secrets.GH_PAT }}"}}
    write(tmp_path, {"go": job(checkout, step("git commit -am update && git push", ""), name=title)})
    results = [each for each in auditing.audit(tmp_path).results if each.subject.endswith("/go")]
    assert {each.status for each in results if each.control == "duties.production_gated"} == expected


@pytest.mark.parametrize("on", [NIGHTLY, {"push": {"branches-ignore": ["main"]}}])
def test_the_application_of_production_is_production_for_each_event(tmp_path, on):
    write(tmp_path, {"ship": job(step("flyctl deploy -a shop"), environment="production")})
    write(tmp_path, {name: job(step(f"flyctl deploy -a {name}")) for name in ("shop", "shop-next")}, on, "extra")
    found = statuses(tmp_path)
    assert found["shop"] == "assumed" != found["shop-next"]


@pytest.mark.parametrize(("app", "expected"), [("shop-staging", "unknown"), ("shop", "named")])
def test_the_production_slot_of_a_staging_app_is_a_question(tmp_path, app, expected):
    write(tmp_path, {"ship": PRODUCTION})
    deploy = step("azure/webapps-deploy@v3", **{"with": {"app-name": app, "slot-name": "Production"}})
    write(tmp_path, {"other": job(deploy, environment="Production")}, file="staging")
    assert statuses(tmp_path)["other"] == expected


@pytest.mark.parametrize(("bucket", "expected"), [("shop-docs", "unknown"), ("shop", "named")])
def test_documentation_about_production_is_a_question(tmp_path, bucket, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"docs": job(step(f"aws s3 sync out s3://{bucket}/production", "AWS_KEY"))}, file="extra")
    assert statuses(tmp_path)["docs"] == expected


@pytest.mark.parametrize(
    ("app", "expected"), [("shop-staging", "fail"), ("staging-${{ github.event.number }}", "pass")]
)
def test_a_pull_request_must_not_deploy_to_staging(tmp_path, app, expected):
    write(tmp_path, {"go": job(step(f"flyctl deploy -a {app}"))}, "pull_request")
    write(tmp_path, {"ship": PRODUCTION}, file="extra")
    results = auditing.audit(tmp_path).results
    assert [each.status for each in results if each.control == "pipelines.pr_never_publishes"] == [expected]


def test_a_workflow_that_starts_itself_does_not_start_production(tmp_path):
    write(tmp_path, {"ship": PRODUCTION}, "workflow_dispatch")
    write(tmp_path, {"again": job(step('gh workflow run "${{ github.workflow }}"', "GH_TOKEN"))}, NIGHTLY, "extra")
    assert unknown_controls(tmp_path, "/again") == set()


def test_a_commit_beside_that_for_staging_deploys_the_pushed_image(tmp_path):
    checkout = {"uses": "actions/checkout@v4", "with": {"repository": "acme/config", "token": "${{ secrets.GH_PAT }}"}}
    deploy = job(step("docker build --push -t acme/shop:1 .", ""), checkout, step("git commit -am x && git push", ""))
    write(tmp_path, {"deploy": deploy})
    write(tmp_path, {"deploy": deploy}, file="staging")
    unknown = unknown_controls(tmp_path, "main.yml/deploy")
    results = [each for each in auditing.audit(tmp_path).results if each.control == "digests.deploy_by_digest"]
    assert [each.status for each in results if "main.yml" in each.subject] == ["fail"]
    assert "duties.production_gated" not in unknown


def test_an_upload_of_documentation_hides_no_other_change(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    uploads = [step(f"aws s3 sync out s3://{bucket}/production", "AWS_KEY") for bucket in ("shop-docs", "shop")]
    write(tmp_path, {"docs": job(*uploads)}, file="extra")
    assert statuses(tmp_path)["docs"] == "named"


def test_a_declared_environment_outweighs_the_name_of_an_app(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    deploy = step("azure/webapps-deploy@v3", **{"with": {"app-name": "shop-staging"}})
    write(tmp_path, {"other": job(deploy, environment="Production")}, file="staging")
    (tmp_path / "auditor.yaml").write_text("scope: {production: {environments: [production, Production]}}")
    assert "duties.production_gated" in unknown_controls(tmp_path, "/other")


def test_a_service_may_be_named_scorecard(tmp_path):
    write(tmp_path, {"go": job(step("zork up scorecard", "SSH_KEY"), environment="production")})
    assert statuses(tmp_path) == {"go": "scope"}


def test_the_image_of_a_pull_request_is_not_that_of_an_unread_deployment(tmp_path):
    write(tmp_path, {"ship": call("deploy")})
    write(tmp_path, {"try": job(step("docker build --push -t acme/shop:pr .", ""))}, "pull_request", "extra")
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    assert "signatures.release_signs_digest" in unknown_controls(tmp_path, "/ship")
