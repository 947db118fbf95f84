"""Results for deployments to servers, buckets and hosting platforms, in repositories without `auditor.yaml`."""

import re
import subprocess

import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, over_ssh, results
from tests.helpers.workflows import job, statuses, step, write
from tests.reports.text.screens import screen

CALL = {"uses": "other/ci/.github/workflows/deploy.yml@v1", "secrets": {"key": "${{ secrets.SHOP_KEY }}"}}


@pytest.mark.parametrize(
    ("deployment", "waits"),
    [
        (step("aws s3 sync dist s3://shop", "AWS_SECRET_ACCESS_KEY"), "pass"),
        (step("rsync -a dist/ app@shop.example:/srv", "SSH_KEY"), "pass"),
        (over_ssh("cd /srv/shop\ngit pull\nnpm ci"), "pass"),
        (over_ssh("cd /srv/shop\ngit pull\nnpm run restart"), "unknown"),
        (over_ssh("sudo systemctl restart shop"), "fail"),
        (over_ssh("git pull\nsudo systemctl restart shop\nsystemctl is-active shop"), "fail"),
        (step("azd deploy --no-prompt"), "pass"),
        (step("nix develop -c wrangler deploy"), "pass"),
        (step('curl -X POST "$DEPLOY_HOOK"', "DEPLOY_HOOK"), "fail"),
        (step("railway up"), "fail"),
        (over_ssh("docker run -d movie-db:latest"), "fail"),
        (
            step("aws autoscaling start-instance-refresh --auto-scaling-group-name shop", "AWS_SECRET_ACCESS_KEY"),
            "fail",
        ),
        (step("aws lightsail create-container-service-deployment", "AWS_SECRET_ACCESS_KEY"), "fail"),
        (step("someone/action-netlify-cli@v1"), "pass"),
        (step("dokku/github-action@v1"), "pass"),
        (step("someone/beanstalk-deploy@v1"), "pass"),
        (step("someone/beanstalk-deploy@v1", **{"with": {"wait_for_deployment": False}}), "fail"),
        (step("someone/render-deploy-action@v1"), "fail"),
        (step("someone/heroku-docker-deploy@v1"), "unknown"),
        (step("sam-smith/deploy-action@v1"), "unknown"),
        (step("someone/s3-codedeploy-action@v1", name="Deploy"), "unknown"),
        (step("someone/vercel-deploy-hook@v1"), "unknown"),
        (step("scp shop.jar app@shop.example:/srv", "SSH_KEY"), "fail"),
        (over_ssh("git pull\nsudo systemctl restart shop\nuntil nc -z localhost 80; do sleep 1; done"), "unknown"),
    ],
)
def test_waiting_and_smoke_tests_apply_on_every_platform(tmp_path, deployment, waits):
    write(tmp_path, {"deploy": job(deployment)})
    assert (results(tmp_path, WATCHED), results(tmp_path, SMOKE)) == ({"deploy": waits}, {"deploy": "fail"})


@pytest.mark.parametrize(("name", "file"), [("backup", "deploy"), ("deploy", "restart-workers"), ("go", "main")])
def test_other_work_on_a_server_is_no_deployment(tmp_path, name, file):
    write(tmp_path, {name: job(over_ssh("./run.sh"))}, file=file)
    assert results(tmp_path, SMOKE) == {}


@pytest.mark.parametrize(("order", "message"), [(1, "does not roll back"), (-1, "no smoke test follows")])
def test_only_a_request_after_the_copy_is_a_smoke_test(tmp_path, order, message):
    steps = [step("rsync -a dist/ app@shop.example:/srv", "SSH_KEY"), step("curl -f https://shop.example", "")]
    write(tmp_path, {"deploy": job(*steps[::order])})
    assert message in messages(tmp_path, SMOKE)


def test_a_request_on_the_server_is_a_smoke_test(tmp_path):
    write(tmp_path, {"deploy": job(over_ssh("./release.sh\ncurl -f localhost"))})
    assert "does not roll back" in messages(tmp_path, SMOKE)


def test_a_request_in_the_application_is_a_smoke_test(tmp_path):
    script = "kamal deploy\nkamal app exec 'curl -fsS http://localhost/up'"
    write(tmp_path, {"deploy": job(step(script, "SSH_KEY"))})
    assert "does not roll back" in messages(tmp_path, SMOKE)
    assert "--version" not in messages(tmp_path, "digests.deploy_by_digest")


@pytest.mark.parametrize(("rolls_back", "expected"), [(True, "pass"), (False, "fail")])
def test_the_health_check_of_the_action_for_heroku(tmp_path, rolls_back, expected):
    inputs = {"heroku_api_key": "${{ secrets.KEY }}", "healthcheck": "https://shop.example/up"}
    inputs["rollbackonhealthcheckfailed"] = rolls_back
    write(tmp_path, {"deploy": job(step("akhileshns/heroku-deploy@v3", "", **{"with": inputs}))})
    assert results(tmp_path, SMOKE) == {"deploy": expected}
    assert "no smoke test" not in messages(tmp_path, SMOKE)


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"deploy.yml": "- service: {name: shop, state: restarted}"}, "fail"),
        ({"deploy.yml": "- import_tasks: up.yml", "up.yml": "- wait_for: {port: 8080}"}, "unknown"),
        ({"deploy.yml": "- roles: [other.web]", "requirements.yml": "- other.web"}, "unknown"),
        ({"deploy.yml": "- roles: [web]"}, "unknown"),
        ({}, "unknown"),
    ],
)
def test_a_playbook_without_a_waiting_task_does_not_wait(tmp_path, files, expected):
    (tmp_path / "ops").mkdir()
    for name, content in files.items():
        (tmp_path / "ops" / name).write_text(content)
    write(tmp_path, {"deploy": job(step("ansible-playbook ops/deploy.yml", "SSH_KEY"))})
    assert results(tmp_path, WATCHED) == {"deploy": expected}


@pytest.mark.parametrize(
    ("image", "expected"),
    [("${REGISTRY}/shop:latest", "fail"), ("r.example/shop:web-${TAG}", "fail"), ("${IMAGE}", "unknown")],
)
def test_a_tag_in_a_compose_file_can_contain_variables(tmp_path, image, expected):
    (tmp_path / "compose.yml").write_text(f"services:\n  web:\n    image: {image}\n")
    write(tmp_path, {"deploy": job(over_ssh("docker compose up -d"))})
    assert results(tmp_path, "digests.deploy_by_digest") == {"deploy": expected}


@pytest.mark.parametrize(
    "script",
    [
        "heroku container:push web -a shop\nheroku container:release web -a shop",
        "docker compose build\ndocker tag shop-web r.example/shop:1\ndocker push r.example/shop:1\nflyctl deploy -i r.example/shop:1",
    ],
)
def test_a_deployed_image_needs_a_digest_and_a_signature(tmp_path, script):
    write(tmp_path, {"go": job(step(script))})
    for control in ("digests.deploy_by_digest", "signatures.release_signs_digest"):
        assert results(tmp_path, control) == {"go": "fail"}


def test_an_unknown_target_of_another_job_is_no_smoke_test(tmp_path):
    site = job(step("actions/deploy-pages@v4", ""), needs="go")
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production"), "site": site})
    assert results(tmp_path, SMOKE) == {"go": "fail"}


def test_an_image_for_staging_needs_no_signature(tmp_path):
    def build(tag: str) -> dict:
        return job(step(f"docker build --push -t ghcr.io/my-org/shop:{tag} .", ""))

    deploy = job(step("flyctl deploy --image ghcr.io/my-org/shop:latest"), needs=["early", "final"])
    write(tmp_path, {"early": build("staging"), "final": build("latest"), "deploy": deploy})
    assert results(tmp_path, "signatures.release_signs_digest") == {"final": "fail"}


def test_an_output_with_the_commit_is_no_release_tag(tmp_path):
    name = step('echo "tag=main-$(echo $GITHUB_SHA | cut -c1-7)" >> $GITHUB_OUTPUT', "", id="name")
    build = step("docker build --push -t ghcr.io/my-org/shop:${{ steps.name.outputs.tag }} .", "")
    write(tmp_path, {"image": job(name, build)})
    assert set(results(tmp_path, "pipelines.main_never_releases").values()) == {"pass"}


def test_an_output_with_an_image_keeps_its_name(tmp_path):
    name = step('echo "image=ghcr.io/my-org/shop:$(git rev-parse --short HEAD)" >> $GITHUB_OUTPUT', "", id="name")
    build = step("docker build --push -t ${{ steps.name.outputs.image }} .", "")
    write(tmp_path, {"go": job(name, build, step("flyctl deploy --image ${{ steps.name.outputs.image }}"))})
    assert "pushes `ghcr.io/my-org/shop`" in messages(tmp_path, "signatures.release_signs_digest")


@pytest.mark.parametrize(
    ("condition", "is_unknown"),
    [({}, False), ({"if": "vars.NAME"}, False), ({"run": "cat names >> $GITHUB_ENV"}, True)],
)
def test_an_action_reads_the_variables_that_earlier_steps_wrote(tmp_path, condition, is_unknown):
    name = step('echo "new-image=ghcr.io/my-org/shop:${{ github.sha }}" >> $GITHUB_ENV', "", **condition)
    build = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ env.new-image }}"}})
    write(tmp_path, {"go": job(name, build)})
    assert ("unknown" in results(tmp_path, "pipelines.scan_before_publish").values()) == is_unknown


def test_a_pushed_image_in_a_variable_is_deployed_by_its_tag(tmp_path):
    name = step('echo "IMAGE=ghcr.io/my-org/shop:$(date +%s)" >> $GITHUB_ENV', "")
    build = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ env.IMAGE }}"}})
    deploy = step("google-github-actions/deploy-cloudrun@v2", **{"with": {"service": "a", "image": "${{ env.IMAGE }}"}})
    write(tmp_path, {"go": job(name, build, deploy)})
    assert results(tmp_path, "digests.deploy_by_digest") == {"go": "fail"}


def test_a_setting_of_the_deployment_tool_is_no_second_deployment(tmp_path):
    write(
        tmp_path,
        {"deploy": job(step("azd env new shop-prod\nazd env set DOCKER_USER a\nazd deploy", "DOCKER_SSH_KEY"))},
    )
    [deployment] = auditing.collect(tmp_path).job.values()
    assert (len(deployment.touches), deployment.publishes) == (1, [])


def test_a_release_event_is_named_in_the_message(tmp_path):
    build = step("docker build --push -t ghcr.io/my-org/shop:${{ github.event.release.tag_name }} .", "")
    write(tmp_path, {"go": job(build)}, {"release": {"types": ["published"]}})
    assert "for a release" in messages(tmp_path, "pipelines.main_green_before_tag")


@pytest.mark.parametrize(
    ("argument", "expected"), [("$info.secret", "fail"), ("$info.other", "unknown"), ("shop", "pass")]
)
def test_powershell_can_pass_a_secret_as_an_argument(tmp_path, argument, expected):
    script = f"$info = $Env:API_TOKEN | ConvertFrom-Json\nzork login {argument}"
    write(tmp_path, {"go": job(step(script, shell="pwsh"))})
    assert results(tmp_path, "credentials.not_on_argv") == {"go": expected}


def test_a_workflow_that_its_repository_calls_by_name_has_no_results_of_its_own(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy --app shop-prod"))}, "workflow_call", "ship")
    write(tmp_path, {"go": {"uses": "my-org/shop/.github/workflows/ship.yml@main", "secrets": "inherit"}})
    git = ["git", "-C", str(tmp_path), "-c", "user.name=a", "-c", "user.email=a@example.com"]
    for command in ("init -qb main", "add .", "commit -qm first", "remote add origin https://github.com/my-org/shop"):
        subprocess.run([*git, *command.split()], check=True)
    subjects = [result.subject for result in auditing.audit(tmp_path).results if result.control == SMOKE]
    assert subjects == ["my-org/shop#main.yml/go/ship"]


def test_a_deployment_with_an_unknown_target_is_an_open_question(tmp_path):
    call = {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": "inherit"}
    write(tmp_path, {"test": job(step("pytest", "")), "go": call}, file="deploy")
    report = auditing.audit(tmp_path)
    assert re.search(r"(?m)^  \S+( +\?){6}$", screen(report))
    assert ".github/workflows/deploy.yml:19" in screen(report, verbose=True).partition("Q1: ")[2].partition("Q2: ")[0]


@pytest.mark.parametrize(("secret", "expected"), [("PROFILE_PRD", "named"), ("PROFILE_KEY", "unknown")])
def test_the_name_of_the_workflow_contradicts_its_only_environment(tmp_path, secret, expected):
    write(tmp_path, {"go": job(step("flyctl deploy", secret), environment="development")}, file="deploy-prod")
    assert statuses(tmp_path) == {"go": expected}


def test_staging_stays_staging_in_a_workflow_that_also_deploys_to_production(tmp_path):
    jobs = {name: job(step("flyctl deploy", "PROD_KEY"), environment=name) for name in ("staging", "production")}
    write(tmp_path, jobs, file="deploy-prod")
    assert statuses(tmp_path) == {"staging": "no", "production": "scope"}


def test_another_tool_in_another_workflow_is_a_question(tmp_path):
    write(tmp_path, {"web": job(step("vercel deploy --prod", "VERCEL_TOKEN"))})
    write(tmp_path, {"api": job(step("flyctl deploy"))}, file="backend")
    assert statuses(tmp_path)["api"] == "unknown"


def test_a_second_environment_for_the_same_tool_may_be_a_stage(tmp_path):
    write(tmp_path, {name: job(step("flyctl deploy"), environment=name) for name in ("sprint", "production")})
    assert statuses(tmp_path) == {"sprint": "unknown", "production": "scope"}


def test_a_workflow_that_nothing_calls_is_a_question(tmp_path):
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")})
    image = job(step("./gradlew jib", "AWS_SECRET_ACCESS_KEY"))
    deploy = job(step("kamal deploy", "OLD_KEY"), environment="${{ inputs.target }}")
    write(
        tmp_path, {"image": image, "old": deploy}, {"workflow_call": {"inputs": {"target": {"type": "string"}}}}, "old"
    )
    assert statuses(tmp_path) == {"go": "scope", "image": "no", "old": "unknown"}


def test_pages_with_documentation_are_a_question(tmp_path):
    build = job(step("actions/jekyll-build-pages@v1", "", **{"with": {"source": "./docs"}}))
    write(tmp_path, {"build": build, "site": job(step("actions/deploy-pages@v4", ""), needs="build")}, file="jekyll")
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")})
    assert statuses(tmp_path)["site"] == "unknown"


@pytest.mark.parametrize(("file", "expected"), [("deploy-production", "fail"), ("deploy", "unknown")])
def test_a_commit_goes_to_production_if_the_workflow_is_named_so(tmp_path, file, expected):
    checkout = step("actions/checkout@v7", "", **{"with": {"repository": "my-org/site", "token": "${{ secrets.A }}"}})
    write(tmp_path, {"go": job(checkout, step("git commit -am build\ngit push", ""))}, file=file)
    assert results(tmp_path, "duties.production_gated") == {"go": expected}


def test_a_branch_at_the_commit_of_the_run_contains_no_edits(tmp_path):
    script = 'kustomize edit set image shop=ghcr.io/my-org/shop:1\ngit push origin "$GITHUB_SHA:refs/heads/v$MINOR"'
    write(tmp_path, {"go": job(step(script, ""))})
    assert results(tmp_path, "duties.production_gated") == {}


def test_codeql_scans_but_tests_nothing(tmp_path):
    write(tmp_path, {"scan": job(step("github/codeql-action/analyze@v4", ""))}, "pull_request")
    assert "CodeQL does not fail the job" in messages(tmp_path, "pipelines.pr_validates")
    assert set(results(tmp_path, "pipelines.roles").values()) == {"fail"}


def test_a_release_without_any_check_fails_wherever_its_tag_points(tmp_path):
    write(tmp_path, {"go": job(step("gh release create v1.0.0", ""))}, "workflow_dispatch")
    assert set(results(tmp_path, "pipelines.main_green_before_tag").values()) == {"fail"}


@pytest.mark.parametrize(
    ("action", "has_linter"),
    [("someone/eslint-action", True), ("someone/lint-pr-title", False), ("someone/commitlint-github-action", False)],
)
def test_the_name_of_an_unknown_action_can_contain_its_linter(tmp_path, action, has_linter):
    write(tmp_path, {"go": job(step("pytest", ""), step(f"{action}@v1", ""))}, "pull_request")
    assert ("No recognized linter" not in messages(tmp_path, "pipelines.pr_validates")) == has_linter


def test_an_unread_workflow_that_pushes_images_may_publish_for_pull_requests(tmp_path):
    call = {"uses": "other/ci/.github/workflows/build-push.yml@v1", "with": {"env": "staging"}}
    write(tmp_path, {"staging": call}, "pull_request")
    assert results(tmp_path, "pipelines.pr_never_publishes") == {"staging": "unknown"}


@pytest.mark.parametrize(
    ("request_", "expected"),
    [("kamal app exec 'curl -f localhost || true'", "unknown"), ("heroku run curl -f https://shop.example", "fail")],
)
def test_a_remote_request_can_lose_its_exit_code(tmp_path, request_, expected):
    write(tmp_path, {"deploy": job(step(f"kamal deploy\n{request_} || kamal rollback", "SSH_KEY"))})
    assert results(tmp_path, SMOKE) == {"deploy": expected}


@pytest.mark.parametrize(("secret", "expected"), [("ECR_REPO", "pass"), ("GH_TOKEN_REPO", "fail")])
def test_a_token_for_a_resource_is_confidential(tmp_path, secret, expected):
    write(tmp_path, {"go": job(step(f'zork login "${secret}"', secret))})
    assert results(tmp_path, "credentials.not_on_argv") == {"go": expected}


def test_an_unread_workflow_can_pass_any_token_as_an_argument(tmp_path):
    write(tmp_path, {"go": {"uses": "a/b/.github/workflows/c.yml@v1", "secrets": {"a": "${{ secrets.SONAR_TOKEN }}"}}})
    assert results(tmp_path, "credentials.not_on_argv") == {"go": "unknown"}


@pytest.mark.parametrize(("name", "expected"), [("deploy-prod", "named"), ("notify-deploy", "no")])
def test_a_service_can_be_named_like_a_workflow_for_messages(tmp_path, name, expected):
    write(tmp_path, {name: {**CALL, "uses": "other/ci/.github/workflows/slack-bot.yml@v1"}})
    assert statuses(tmp_path) == {name: expected}


def test_an_unread_deployment_with_all_secrets_can_migrate(tmp_path):
    inheriting = {**CALL, "secrets": "inherit"}
    write(tmp_path, {"all": inheriting, "one": CALL})
    assert results(tmp_path, "migrations.forward_only") == {}
    (tmp_path / "migrations").mkdir()
    (tmp_path / "migrations/001_orders.up.sql").write_text("CREATE TABLE orders (id int);")
    assert results(tmp_path, "migrations.forward_only") == {"all": "unknown"}


def test_an_unknown_program_can_replace_a_variable(tmp_path):
    name = step('echo "IMAGE=ghcr.io/my-org/shop:1" >> $GITHUB_ENV', "")
    change = step("actions/github-script@v8", "", **{"with": {"script": "core.exportVariable(a, b)"}})
    build = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ env.IMAGE }}"}})
    write(tmp_path, {"go": job(name, change, build)})
    assert set(results(tmp_path, "pipelines.scan_before_publish").values()) == {"unknown"}


@pytest.mark.parametrize(
    ("deployment", "files"),
    [
        (job(step("./mvnw jib:build k8s:apply", "KUBECONFIG")), {}),
        (job(step("./gradlew test")), {"gradlew": "#!/bin/sh\nflyctl deploy\n"}),
        (job(step("aws s3 sync s3://shop /srv/shop", "AWS_SECRET_ACCESS_KEY"), **{"runs-on": "self-hosted"}), {}),
    ],
)
def test_builds_and_downloads_can_deploy(tmp_path, deployment, files):
    for name, content in files.items():
        (tmp_path / name).write_text(content)
    write(tmp_path, {"deploy": deployment})
    assert statuses(tmp_path)["deploy"] != "no"


def test_another_repository_can_call_a_workflow_with_a_production_credential(tmp_path):
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")})
    write(tmp_path, {"old": job(step("kamal deploy"))}, "workflow_call", "old")
    assert statuses(tmp_path)["old"] == "unknown"


def test_an_application_on_pages_can_report_its_coverage(tmp_path):
    build = job(step("zork build", "", name="Coverage"))
    write(tmp_path, {"build": build, "site": job(step("actions/deploy-pages@v4", ""), needs="build")}, file="web")
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")})
    assert statuses(tmp_path)["site"] == "unknown"


def test_a_deployed_image_needs_a_signature_whatever_its_tag(tmp_path):
    builds = {tag: job(step(f"docker build --push -t ghcr.io/my-org/{tag}:{tag} .", "")) for tag in ("staging", "v1")}
    deploy = job(step("flyctl deploy --image ghcr.io/my-org/staging:staging"), needs=[*builds], environment="prod")
    write(tmp_path, {**builds, "deploy": deploy})
    assert results(tmp_path, "signatures.release_signs_digest")["staging"] == "fail"


def test_a_path_of_the_deployed_site_is_no_hook(tmp_path):
    write(tmp_path, {"after-deploy": job(step('curl -f "$DEPLOY_URL/up"', "DEPLOY_URL"))})
    assert statuses(tmp_path) == {"after-deploy": "no"}


def test_compose_does_not_build_a_pulled_image(tmp_path):
    script = (
        "docker compose build\ndocker pull redis:8\ndocker tag redis:8 r.example/redis:8\ndocker push r.example/redis:8"
    )
    write(tmp_path, {"go": job(step(script))})
    [found] = auditing.collect(tmp_path).job.values()
    assert [each.by for each in found.publishes] == ["promotion"]


@pytest.mark.parametrize(
    ("command", "expected"),
    [("autoscaling start-instance-refresh", "fail"), ("cloudfront create-invalidation", "pass")],
)
def test_a_later_command_can_start_the_copied_files(tmp_path, command, expected):
    steps = [step(f"aws {text}", "AWS_SECRET_ACCESS_KEY") for text in ("s3 sync dist s3://shop", command)]
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, WATCHED) == {"deploy": expected}


@pytest.mark.parametrize(("on", "expected"), [({"push": {"tags": ["v*"]}}, "no"), ("push", "unknown")])
def test_an_environment_for_each_push_precedes_production_for_releases(tmp_path, on, expected):
    write(tmp_path, {"edge": job(step("flyctl deploy"), environment="edge")})
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")}, on, "ship")
    assert statuses(tmp_path) == {"edge": expected, "go": "scope"}


@pytest.mark.parametrize(("target", "expected"), [("", "no"), ("-n prod", "unknown")])
def test_a_possible_change_in_a_job_for_staging(tmp_path, target, expected):
    script = f'if [ "$TO" = main ]; then kubectl delete pod web {target}; fi'
    write(tmp_path, {"staging": job(step(script, "KUBECONFIG"))})
    assert statuses(tmp_path) == {"staging": expected}


@pytest.mark.parametrize(("on", "expected"), [({"push": {"branches": ["main"]}}, "fail"), ("pull_request", "pass")])
def test_a_called_workflow_adds_no_trigger(tmp_path, on, expected):
    write(tmp_path, {"go": {**CALL, "uses": "acme/ci/.github/workflows/shared.yml@v1"}}, on)
    assert set(results(tmp_path, "pipelines.roles").values()) == {expected}


@pytest.mark.parametrize(
    ("variable", "status"), [("$STAGE", "assumed"), ("${DEPLOY_STAGE}", "assumed"), ("$STAGING", "no")]
)
def test_a_variable_for_the_stage_does_not_mean_staging(tmp_path, variable, status):
    write(tmp_path, {"go": job(step(f"./deploy.sh {variable}", "DEPLOY_TOKEN"))})
    assert statuses(tmp_path) == {"go": status}


def test_an_action_deploys_beside_commands_that_only_configure(tmp_path):
    steps = step("ssh dokku@shop.example config:set shop A=1", "SSH_KEY"), step("dokku/github-action@v1", name="Deploy")
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert results(tmp_path, WATCHED) == {"deploy": "pass"}


@pytest.mark.parametrize(("event", "expected"), [("pull_request", {}), ("push", {"build": "unknown"})])
def test_an_unknown_image_of_a_pull_request_is_no_release(tmp_path, event, expected):
    write(tmp_path, {"build": {"uses": "other/ci/.github/workflows/build-push.yml@v1"}}, on=event)
    assert results(tmp_path, "attestations.sbom_attested") == expected
    assert event == "push" or results(tmp_path, "pipelines.pr_never_publishes") == {"build": "unknown"}


def test_beta_is_production_only_without_another_production(tmp_path):
    write(tmp_path, {"early": job(step("flyctl deploy", "OTHER_TOKEN"), environment="Beta")})
    assert statuses(tmp_path) == {"early": "assumed"}
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")}, file="release")
    assert statuses(tmp_path) == {"early": "unknown", "go": "scope"}


def test_functions_that_call_functions_are_read(tmp_path):
    functions = "".join(f"f{level}() {{ X=$(f{level + 1}); }}\n" for level in range(6))
    write(tmp_path, {"go": job(step(functions + "f6() { flyctl deploy; }\nf0"))})
    assert statuses(tmp_path) == {"go": "assumed"}


def test_an_unread_workflow_can_declare_the_environment_of_its_migration(tmp_path):
    call = CALL | {"uses": "other/ci/.github/workflows/db_migration.yml@v1", "with": {"environment": "production"}}
    write(tmp_path, {"migrate": call})
    assert results(tmp_path, "migrations.environment_declared") == {"migrate": "unknown"}


@pytest.mark.parametrize(
    ("file", "on", "steps", "expected"),
    [
        ("to-dev", "push", [step("azure/functions-action@v1", **{"with": {"app-name": "shop-dev-api"}})], "no"),
        ("portal", "push", [step("azure/functions-action@v1", **{"with": {"app-name": "dev-portal"}})], "scope"),
        ("promote-from-beta", "push", [step("flyctl deploy")], "assumed"),
        ("early", {"push": {"branches": ["beta"]}}, [step("flyctl deploy")], "unknown"),
        (
            "build",
            "push",
            [step("oc login\noc start-build shop -n tools"), step("oc tag -n tools shop:latest shop:dev")],
            "no",
        ),
        ("build", "push", [step("oc delete pod x -n web"), step("oc tag -n tools shop:latest shop:dev")], "assumed"),
    ],
)
def test_a_job_for_another_stage_is_not_production_despite_a_shared_key(tmp_path, file, on, steps, expected):
    write(tmp_path, {"deploy-prod": job(step("flyctl deploy"))}, file="release")
    write(tmp_path, {"go": job(*steps)}, on=on, file=file)
    assert statuses(tmp_path)["go"] == expected


@pytest.mark.parametrize(("check", "waits"), [("{}", True), ('if [ -n "$STRICT" ]; then {}; fi', False)])
def test_a_check_on_the_server_that_can_be_skipped_does_not_wait(tmp_path, check, waits):
    request = "S=$(curl -s http://localhost/health || echo down)"
    script = f"set -e\ndocker compose up -d\n{request}\n" + check.format('[ "$S" = ok ]')
    write(tmp_path, {"deploy": job(over_ssh(script))})
    assert (results(tmp_path, WATCHED) == {"deploy": "pass"}) == waits


@pytest.mark.parametrize(
    ("script", "secret", "expected"),
    [
        ("ln -sfn new $SITE_ROOT/current", "SITE_ROOT", "pass"),
        ("zork $SITE_ROOT", "SITE_ROOT", "fail"),
        ("mkdir $API_TOKEN/current", "API_TOKEN", "fail"),
    ],
)
def test_a_secret_that_names_a_folder_can_be_an_argument(tmp_path, script, secret, expected):
    write(tmp_path, {"deploy": job(step("flyctl deploy", "FLY_API_TOKEN"), step(script, secret))})
    assert results(tmp_path, "credentials.not_on_argv") == {"deploy": expected}


@pytest.mark.parametrize(
    ("title", "target", "is_key"),
    [
        ("Deploy in production", "prod", True),
        ("Deploy", "staging", False),
        ("Update the deployment status", "prod", False),
        ("Create deployment", "prod", False),
        ("Announce the deployment", "prod", False),
    ],
)
def test_an_unknown_action_deploys_a_pushed_image_with_a_token_for_github(tmp_path, title, target, is_key):
    push = step("docker buildx build --push -t ghcr.io/my-org/shop:$GITHUB_SHA .", "")
    inputs = {"env": target, "gh-token": "${{ secrets.WORKFLOW_DEPLOYMENTS_TOKEN }}"}
    write(tmp_path, {"build": job(push, step("someone/zork@v1", "", name=title, **{"with": inputs}))})
    assert ("WORKFLOW_DEPLOYMENTS_TOKEN" in messages(tmp_path, "credentials.workload_identity")) == is_key


@pytest.mark.parametrize(("command", "expected"), [("$WRAPPER", "assumed"), ("true", "no")])
def test_a_script_can_continue_after_exec_with_an_empty_variable(tmp_path, command, expected):
    write(tmp_path, {"go": job(step(f"exec {command}\nflyctl deploy"))})
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(("target", "is_shared"), [("terraform.tfvars.json", True), ("/dev/null", False)])
def test_a_redirection_after_a_quoted_program_stores_a_secret(tmp_path, target, is_shared):
    script = f"jq -n \\\n --arg key \"$RAILS_MASTER_KEY\" \\\n '{{\n key: $key\n }}' > {target}"
    steps = [step(script, "RAILS_MASTER_KEY"), step("terraform apply -auto-approve", "ARM_CLIENT_SECRET")]
    write(tmp_path, {"deploy-production": job(*steps)})
    write(tmp_path, {"test": job(step("rspec", "RAILS_MASTER_KEY"))}, "pull_request", "test")
    assert ("RAILS_MASTER_KEY" in messages(tmp_path, "credentials.scoped")) == is_shared
