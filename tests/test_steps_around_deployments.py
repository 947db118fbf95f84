"""Webhooks that start a deployment, and the builds and tests around one."""

import pytest

from tests import auditing
from tests.reports.test_first_screen import screen
from tests.test_production_jobs import job, statuses, step, write
from tests.test_side_jobs import PRODUCTION, call

CHECKOUT = {"uses": "actions/checkout@v4"}
LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "ci", "password": "${{ secrets.HUB_KEY }}"}}


def results(root, control):
    return {result.status for result in auditing.audit(root).results if result.control == control}


@pytest.mark.parametrize(
    ("title", "secret", "expected"),
    [
        ("Invoke redeployment", "WEBHOOK_SECRET", "assumed"),
        ("Send the event", "WEBHOOK_SECRET", "unknown"),
        ("Invoke redeployment", "SLACK_WEBHOOK", "no"),
    ],
)
def test_a_webhook_deploys_if_its_step_starts_a_deployment(tmp_path, title, secret, expected):
    write(tmp_path, {"ship": job(step("someone/webhook@v1", secret, name=title))})
    assert statuses(tmp_path) == {"ship": expected}
    assert ("fail" in results(tmp_path, "credentials.workload_identity")) is (expected == "assumed")


@pytest.mark.parametrize(("secret", "expected"), [("LIVE_TOKEN", "named"), ("API_TOKEN", "unknown")])
def test_the_job_and_its_credential_count_more_than_a_copied_title(tmp_path, secret, expected):
    write(tmp_path, {"production": job(step("zork deploy", secret, name="Deploy to staging"))})
    assert statuses(tmp_path) == {"production": expected}


@pytest.mark.parametrize(("title", "deploys"), [("Build the images", False), ("Run the script", True)])
def test_a_folder_does_not_make_a_build_a_deployment(tmp_path, title, deploys):
    write(tmp_path, {"first": job(step("deploy/images.py", "AWS_SECRET_ACCESS_KEY", name=title)), "ship": PRODUCTION})
    assert (statuses(tmp_path)["first"] != "no") is deploys


@pytest.mark.parametrize(("file", "deploys"), [("build", False), ("apply", True)])
def test_a_called_build_before_a_deployment_does_not_deploy(tmp_path, file, deploys):
    write(tmp_path, {"pre-deploy": call(file, "API_TOKEN"), "ship": PRODUCTION})
    assert (statuses(tmp_path)["pre-deploy"] != "no") is deploys


@pytest.mark.parametrize(("name", "expected"), [("image-name", "unknown"), ("runner-image", "not_applicable")])
def test_a_called_build_may_push_the_image_that_it_names(tmp_path, name, expected):
    build = call("build", "API_TOKEN", **{name: "shop"}) | {"permissions": {"id-token": "write"}}
    write(tmp_path, {"first": build, "ship": job(step("ssh app@prod.example ./start", "SSH_KEY"), needs="first")})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


@pytest.mark.parametrize(("verb", "expected"), [("push", "unknown"), ("pull", "not_applicable")])
def test_a_script_in_another_language_may_push_an_image(tmp_path, verb, expected):
    (tmp_path / "images.py").write_text(f'run(["docker", "{verb}", name])\n')
    build = job(CHECKOUT, LOGIN, step("python images.py", ""))
    write(tmp_path, {"build": build, "ship": job(step("ssh app@prod.example ./start", "SSH_KEY"), needs="build")})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


@pytest.mark.parametrize(
    ("mode", "host", "before", "fails"),
    [
        ("test", "localhost", "true", False),
        ("production", "localhost", "true", True),
        ("test", "db.example", "true", True),
        ("test", "localhost", "ssh -fN -L 5432:db:5432 app@bastion.example", True),
    ],
)
def test_a_local_database_for_tests_can_be_dropped(tmp_path, mode, host, before, fails):
    variables = {"RAILS_ENV": mode, "DATABASE_URL": f"postgres://app@{host}/shop"}
    reset = job(step(f"{before}\nbin/rails db:drop", "RAILS_MASTER_KEY"), env=variables, **{"runs-on": "self-hosted"})
    write(tmp_path, {"reset": reset, "ship": PRODUCTION})
    assert ("fail" in results(tmp_path, "migrations.forward_only")) is fails


@pytest.mark.parametrize(("option", "expected"), [("--context", "pass"), ("--token", "fail")])
def test_the_name_of_a_context_is_not_confidential(tmp_path, option, expected):
    write(tmp_path, {"ship": job(step(f'zork deploy {option} "$KUBE_CONTEXT"', "KUBE_CONTEXT"))})
    assert results(tmp_path, "credentials.not_on_argv") == {expected}


@pytest.mark.parametrize(("name", "expected"), [("prod", "named"), ("tools", "unknown"), ("staging", "no")])
def test_maintenance_changes_the_stage_that_its_job_names(tmp_path, name, expected):
    write(tmp_path, {name: job(step("zork bootstrap", "AWS_SECRET_ACCESS_KEY"))})
    assert statuses(tmp_path) == {name: expected}


@pytest.mark.parametrize(("name", "deploys"), [("deploy", False), ("announce", True)])
def test_a_build_does_not_deploy_if_a_later_job_starts_the_deployment(tmp_path, name, deploys):
    build = job(LOGIN, step("docker build --push -t acme/shop:latest .", ""))
    sender = job(step("gh workflow run roll.yml -R acme/platform", "GH_PAT"), needs="image")
    write(tmp_path, {"image": build, name: sender}, file="production")
    assert (statuses(tmp_path)["image"] != "no") is deploys


@pytest.mark.parametrize(("code", "expected"), [("image = ", "fail"), ("# ", "not_applicable")])
def test_the_cdk_builds_its_image_assets(tmp_path, code, expected):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    (tmp_path / "infra").mkdir()
    (tmp_path / "infra/stack.py").write_text(f'{code}ecs.ContainerImage.from_asset(".")\n')
    write(tmp_path, {"ship": job(CHECKOUT, step("cdk deploy --all", "AWS_SECRET_ACCESS_KEY"))})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


@pytest.mark.parametrize(("tag", "expected"), [("${{ github.sha }}", "pass"), ("latest", "fail")])
def test_an_image_in_lower_case_keeps_its_tag(tmp_path, tag, expected):
    name = step(f"echo \"REF=$(echo ghcr.io/acme/shop:{tag} | tr '[:upper:]' '[:lower:]')\" >> $GITHUB_ENV", "")
    push = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "${{ env.REF }}"}}
    write(tmp_path, {"image": job(name, push)})
    assert results(tmp_path, "pipelines.main_never_releases") == {expected}


@pytest.mark.parametrize(("file", "expected"), [("title-lint", "fail"), ("lint", "unknown"), ("docs-scan", "unknown")])
def test_a_workflow_for_titles_cannot_be_the_missing_check(tmp_path, file, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"test": job(CHECKOUT, step("pytest", "")), "other": call(file)}, "pull_request", "requests")
    assert results(tmp_path, "pipelines.pr_validates") == {expected}


def test_the_first_screen_lists_the_deployment_before_maintenance(tmp_path):
    restart = job(step("kubectl -n prod delete pod cache-0", "KUBECONFIG"))
    write(tmp_path, {"cache": restart, "ship": PRODUCTION})
    text = screen(auditing.audit(tmp_path)).partition("The files show")[2]
    assert text.index("main.yml/ship") < text.index("main.yml/cache")


@pytest.mark.parametrize(("action", "deploys"), [("ghaction-github-pages", True), ("gh-pages-preview", False)])
def test_an_action_that_is_named_only_after_pages_publishes_the_site(tmp_path, action, deploys):
    write(tmp_path, {"site": job(step(f"someone/{action}@v1", ""))})
    assert ("fail" in results(tmp_path, "duties.production_gated")) is deploys


@pytest.mark.parametrize(("before", "expected"), [(LOGIN, "unknown"), (CHECKOUT, "not_applicable")])
def test_an_unknown_tool_may_push_an_image_after_a_registry_login(tmp_path, before, expected):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    write(tmp_path, {"ship": job(before, step("zork deploy"))})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


@pytest.mark.parametrize(("tool", "has_tag"), [("zork", True), ("./deploy.py", True), ("frob", False)])
def test_another_tool_does_not_deploy_the_same_image_again(tmp_path, tool, has_tag):
    jobs = {
        "image": job(LOGIN, step("docker build --push -t acme/shop:main .", "")),
        "first": job(step("zork deploy acme/shop:main"), needs="image"),
        "second": job(step(f"{tool} deploy"), needs="first"),
    }
    write(tmp_path, jobs)
    found = [result for result in auditing.audit(tmp_path).results if result.control == "digests.deploy_by_digest"]
    assert any(result.subject.endswith("/second") and result.status == "fail" for result in found) is has_tag


@pytest.mark.parametrize(("name", "expected"), [("restart", "named"), ("restart-staging", "no")])
def test_an_input_for_an_environment_offers_production(tmp_path, name, expected):
    on = {"workflow_dispatch": {"inputs": {"environment": {"type": "environment", "default": "staging"}}}}
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {name: job(step("cf restage shop"), environment="${{ inputs.environment }}")}, on, "manual")
    assert statuses(tmp_path)[name] == expected


def test_a_known_deployment_does_not_hide_the_key_of_an_unknown_tool(tmp_path):
    write(tmp_path, {"ship": job(step("zork deploy", "ZORK_KEY"), *PRODUCTION["steps"])})
    found = [result for result in auditing.audit(tmp_path).results if result.control == "credentials.workload_identity"]
    assert any("`ZORK_KEY`" in finding.message for result in found for finding in result.findings)


def test_the_deployment_of_a_language_model_is_no_key(tmp_path):
    write(tmp_path, {"agent": job(step("someone/agent@v1", "AZURE_OPENAI_DEPLOYMENT_ID")), "ship": PRODUCTION})
    assert statuses(tmp_path)["agent"] == "no"
