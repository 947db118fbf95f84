"""Deployments to hosting platforms and by other systems, with their secrets, tests and scans."""

import pytest

from tests.analysis.production.neighbors import PRODUCTION, call
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.analysis.tools.actions import action
from tests.helpers.workflows import job, statuses, step, write


def firebase(project):
    key = "${{ secrets.FIREBASE_KEY }}"
    return job(
        action(
            "FirebaseExtended/action-hosting-deploy@v0", channelId="live", projectId=project, firebaseServiceAccount=key
        )
    )


@pytest.mark.parametrize(("project", "expected"), [("shop-4f2a", "unknown"), ("shop", "named"), ("shop-prod", "scope")])
def test_the_main_site_in_a_staging_workflow_is_production_only_for_the_production_project(tmp_path, project, expected):
    write(tmp_path, {"ship": firebase("shop")})
    write(tmp_path, {"site": firebase(project)}, file="staging")
    assert statuses(tmp_path)["site"] == expected


@pytest.mark.parametrize(
    ("variable", "secret", "fails"),
    [("NEXT_PUBLIC_MAP", "PROD_MAP_KEY", False), ("MAP", "PROD_MAP_KEY", True), ("VITE_KEY", "PROD_ADMIN_KEY", True)],
)
def test_a_value_for_the_browser_is_no_production_secret(tmp_path, variable, secret, fails):
    write(tmp_path, {"ship": PRODUCTION})
    write(
        tmp_path,
        {"test": job(step("npm test", ""), env={variable: f"${{{{ secrets.{secret} }}}}"})},
        "pull_request",
        "ci",
    )
    assert ("fail" in results(tmp_path, "credentials.scoped")) is fails


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([step("az pipelines run --name shop", "AZURE_KEY")], "unknown"),
        ([step("aws codepipeline start-pipeline-execution --name shop", "AWS_SECRET_ACCESS_KEY")], "unknown"),
        (
            [step("alembic upgrade head", "DATABASE_URL"), step("curl ${{ secrets.WEB_URL }}", "", name="Deploy web")],
            "fail",
        ),
    ],
)
def test_a_deployment_by_another_system_needs_a_smoke_test(tmp_path, steps, status):
    """An unread pipeline can contain the test."""
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {status}


PROBE = "curl -f https://shop.example/health"
UNDO = step("zork undo", **{"if": "failure()"})


@pytest.mark.parametrize(
    ("steps", "later", "expected"),
    [
        ([step(PROBE, "")], {}, "fail"),
        ([step(PROBE, ""), UNDO], {}, "unknown"),
        ([step(f"trap 'zork undo' ERR\n{PROBE}")], {}, "unknown"),
        ([step(PROBE, "")], {"undo": job(step("zork undo"), needs="deploy", **{"if": "failure()"})}, "unknown"),
    ],
)
def test_an_unknown_tool_has_no_rollback_if_nothing_follows_the_test(tmp_path, steps, later, expected):
    write(tmp_path, {"deploy": job(step("zork deploy"), *steps), **later})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {expected}


@pytest.mark.parametrize(("ref", "expected"), [("stable", "no"), ("other", "unknown")])
def test_a_pushed_branch_is_explained_by_the_job_that_deploys_it(tmp_path, ref, expected):
    write(tmp_path, {"ship": job(action("actions/checkout@v4", ref=ref), step("flyctl deploy"))})
    write(tmp_path, {"sync": job(CHECKOUT, step("git push origin stable", ""))}, "workflow_dispatch", "sync")
    assert statuses(tmp_path)["sync"] == expected


@pytest.mark.parametrize(("name", "expected"), [(".github/workflows/main.yml", "assumed"), ("Other", "no")])
def test_the_name_of_the_workflow_selects_a_branch(tmp_path, name, expected):
    write(tmp_path, {"go": job(step(f'if [ "${{{{ github.workflow }}}}" = "{name}" ]; then flyctl deploy; fi'))})
    assert statuses(tmp_path) == {"go": expected}


def test_an_unread_workflow_for_versions_may_create_a_tag(tmp_path):
    write(tmp_path, {"version": call("bump-version", "BOT_TOKEN")})
    assert results(tmp_path, "pipelines.main_never_releases") == {"unknown"}


@pytest.mark.parametrize(("image", "expected"), [("acme/shop:1", "pass"), ("acme/other:1", "fail")])
def test_separate_scans_of_one_image_cover_the_severities(tmp_path, image, expected):
    scan = "trivy image --exit-code 1 --severity"
    write(tmp_path, {"scan": job(step(f"{scan} HIGH acme/shop:1\n{scan} CRITICAL {image}", ""))})
    assert results(tmp_path, "pipelines.scan_blocks") == {expected}


@pytest.mark.parametrize(
    ("script", "expected"),
    [("{} pre-live", "pass"), ("{} other", "fail"), ('if [ "$(date +%u)" = 1 ]; then {} pre-live; fi', "fail")],
)
def test_a_swap_waits_for_its_slot(tmp_path, script, expected):
    deployment = action("azure/webapps-deploy@v3", app_name="shop", slot_name="pre-live", images="acme/shop:1")
    swap = step(script.format("az webapp deployment slot swap -n shop --slot"), "AZURE_KEY")
    write(tmp_path, {"deploy": job(deployment, swap, environment="production")})
    assert results(tmp_path, "rollouts.watched") == {expected}


def test_an_unreadable_serverless_configuration_may_contain_an_image(tmp_path):
    write(tmp_path, {"deploy": job(CHECKOUT, step("serverless deploy"))})
    (tmp_path / "serverless.yml").write_text("functions: [")
    assert results(tmp_path, "digests.deploy_by_digest") == {"unknown"}


@pytest.mark.parametrize(("name", "expected"), [("docker-publish", "fail"), ("lint", "not_applicable")])
def test_a_restart_after_an_unread_push_is_a_deployment(tmp_path, name, expected):
    restart = step("kubectl rollout restart deployment shop -n production", "KUBECONFIG")
    write(tmp_path, {"api": job(action(f"someone/{name}@v1", image_name="acme/shop"), restart)})
    assert results(tmp_path, "rollouts.watched") == {expected}


def test_a_main_site_beside_that_of_an_unknown_project_is_a_question(tmp_path):
    write(tmp_path, {"ship": firebase("${{ vars.PROJECT }}")})
    write(tmp_path, {"site": firebase("shop")}, file="staging")
    assert statuses(tmp_path)["site"] == "unknown"
