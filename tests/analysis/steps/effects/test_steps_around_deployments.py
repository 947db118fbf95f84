"""Webhooks that start a deployment, and the builds and tests around one."""

import pytest

from tests import auditing
from tests.analysis.production.neighbors import PRODUCTION, call
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, LOGIN, results
from tests.helpers.workflows import job, statuses, step, write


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


@pytest.mark.parametrize(
    ("title", "deploys"), [("Build the images", False), ("Run it", True), ("Build and release", True)]
)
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


@pytest.mark.parametrize(("name", "deploys"), [("deploy", False), ("e2e", True), ("deploy-docs", True)])
def test_a_build_does_not_deploy_if_a_later_job_starts_the_deployment(tmp_path, name, deploys):
    build = job(LOGIN, step("docker build --push -t acme/shop:latest .", ""))
    sender = job(step(f"gh workflow run {name}.yml -R acme/platform", "GH_PAT"), needs="image")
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


@pytest.mark.parametrize(
    ("file", "expected"), [("title-lint", "fail"), ("entitlements", "unknown"), ("docs-scan", "unknown")]
)
def test_a_workflow_for_titles_cannot_be_the_missing_check(tmp_path, file, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"test": job(CHECKOUT, step("pytest", "")), "other": call(file)}, "pull_request", "requests")
    assert results(tmp_path, "pipelines.pr_validates") == {expected}


@pytest.mark.parametrize(("action", "deploys"), [("ghaction-github-pages", True), ("gh-pages-preview", False)])
def test_an_action_that_is_named_only_after_pages_publishes_the_site(tmp_path, action, deploys):
    write(tmp_path, {"site": job(step(f"someone/{action}@v1", ""))})
    assert ("fail" in results(tmp_path, "duties.production_gated")) is deploys


@pytest.mark.parametrize(("before", "expected"), [(LOGIN, "unknown"), (CHECKOUT, "not_applicable")])
def test_an_unknown_tool_may_push_an_image_after_a_registry_login(tmp_path, before, expected):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    write(tmp_path, {"ship": job(before, step("zork deploy"))})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


def test_a_known_deployment_does_not_hide_the_key_of_an_unknown_tool(tmp_path):
    write(tmp_path, {"ship": job(step("zork deploy", "ZORK_KEY"), *PRODUCTION["steps"])})
    found = [result for result in auditing.audit(tmp_path).results if result.control == "credentials.workload_identity"]
    assert any("`ZORK_KEY`" in finding.message for result in found for finding in result.findings)


def test_the_deployment_of_a_language_model_is_no_key(tmp_path):
    write(tmp_path, {"agent": job(step("someone/agent@v1", "AZURE_OPENAI_DEPLOYMENT_ID")), "ship": PRODUCTION})
    assert statuses(tmp_path)["agent"] == "no"


@pytest.mark.parametrize(
    ("command", "is_silent"),
    [
        ("cf restage shop", False),
        ("aws rds failover-db-cluster --db-cluster-identifier shop", False),
        ("aws apprunner pause-service --service-arn shop", False),
        ("aws rds describe-db-clusters", True),
        ("cf target -s shop", True),
        ("cf curl /v3/deployments", True),
        ("cf curl /v3/deployments -X POST", False),
    ],
)
def test_a_cloud_command_with_an_unknown_verb_is_not_silent(tmp_path, command, is_silent):
    write(tmp_path, {"go": job(step(command, "AWS_SECRET_ACCESS_KEY"), environment="production")})
    assert (statuses(tmp_path) == {"go": "no"}) is is_silent


@pytest.mark.parametrize(("image", "expected"), [("./Dockerfile", "fail"), ("r.example/a:1", "not_applicable")])
def test_wrangler_builds_the_dockerfile_of_a_container(tmp_path, image, expected):
    (tmp_path / "wrangler.toml").write_text(f'[[containers]]\nimage = "{image}"\n')
    write(tmp_path, {"ship": job(CHECKOUT, step("wrangler deploy", "CLOUDFLARE_API_TOKEN"))})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


def test_the_name_of_an_image_does_not_join_the_outputs_of_branches(tmp_path):
    script = """part() { if [ -f blue ]; then printf '%s\\n' blue; else printf '%s\\n' green; fi; }
docker build --push -t "ghcr.io/acme/shop-$(part):v1.0.0" ."""
    write(tmp_path, {"image": job(step(script, ""))}, {"push": {"tags": ["v*"]}})
    messages = [finding.message for result in auditing.audit(tmp_path).results for finding in result.findings]
    assert any("ghcr.io/acme/shop-" in message for message in messages)
    assert not any("blue" in message and "green" in message for message in messages)


def test_a_site_for_documentation_does_not_hide_a_pushed_production_image(tmp_path):
    image = job(LOGIN, step("docker build --push -t acme/shop:latest .", ""), environment="production")
    write(tmp_path, {"image": image})
    write(tmp_path, {"docs": job(step("actions/deploy-pages@v4", ""))}, file="docs")
    assert results(tmp_path, "signatures.release_signs_digest") == {"fail"}


@pytest.mark.parametrize(("operands", "is_doubted"), [("HEAD origin/main", True), ("origin/main HEAD", False)])
def test_a_check_of_the_ancestry_may_reject_a_chosen_ref(tmp_path, operands, is_doubted):
    checkout = CHECKOUT | {"with": {"ref": "${{ inputs.version }}"}}
    ship = job(checkout, step(f"git merge-base --is-ancestor {operands}", ""), *PRODUCTION["steps"])
    write(tmp_path, {"ship": ship}, {"workflow_dispatch": {"inputs": {"version": {}}}})
    (found,) = auditing.collect(tmp_path).job.values()
    assert [each.origin == "unknown" for each in found.inputs if each.type == "code"] == [is_doubted]


@pytest.mark.parametrize(("action", "deploys"), [("git-deploy-key", False), ("deploy-key-vault", True)])
def test_an_action_that_provides_a_deploy_key_does_not_deploy(tmp_path, action, deploys):
    plan = job(step(f"someone/{action}@v1", "MODULES_KEY"), step("terraform plan", "AWS_SECRET_ACCESS_KEY"))
    write(tmp_path, {"plan-production": plan})
    assert ("fail" in results(tmp_path, "duties.production_gated")) is deploys


def test_the_cleanup_of_production_images_is_no_question(tmp_path):
    cleanup = job(step("doctl registry repository delete-tag shop old", "DIGITALOCEAN_TOKEN"))
    write(tmp_path, {"ship": PRODUCTION, "cleanup-production-images": cleanup}, file="deploy")
    assert statuses(tmp_path)["cleanup-production-images"] == "no"


@pytest.mark.parametrize(("name", "expected"), [("cluster", "unknown"), ("bucket", "not_applicable")])
def test_a_call_that_may_build_and_deploy_may_push_an_image(tmp_path, name, expected):
    write(tmp_path, {"build-and-deploy": call("service", "SONAR_TOKEN", **{name: "shop"})})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


@pytest.mark.parametrize(("name", "may_scan"), [("scan-image", True), ("image", False)])
def test_an_action_with_an_input_for_a_scanner_may_scan_the_image(tmp_path, name, may_scan):
    write(tmp_path, {"image": job(step("someone/tools@v1", "", **{"with": {name: "acme/shop:1"}}))})
    (found,) = auditing.collect(tmp_path).job.values()
    assert (found.scans is None) is may_scan


@pytest.mark.parametrize(("keys", "expected"), [({"environment": "production"}, "assumed"), ({}, "unknown")])
def test_a_person_can_select_the_environment_of_a_production_job(tmp_path, keys, expected):
    on = {"workflow_dispatch": {"inputs": {"target": {"type": "environment", "default": "staging"}}}}
    write(tmp_path, {"ship": PRODUCTION | keys})
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="${{ inputs.target }}")}, on, "manual")
    assert statuses(tmp_path)["go"] == expected


def test_changing_the_folder_in_powershell_is_no_deployment(tmp_path):
    write(tmp_path, {"go": job(step("cd api\n$env:API_TOKEN | Add-Content .env", shell="pwsh"))})
    assert "fail" not in results(tmp_path, "duties.production_gated")


@pytest.mark.parametrize(
    ("deployment", "has_dockerfile", "expected"),
    [
        (step("dokku/github-action@v1", "SSH_KEY"), True, "fail"),
        (
            step("dokku/github-action@v1", "SSH_KEY", **{"with": {"deploy_docker_image": "a/b:1"}}),
            True,
            "unknown",
        ),
        (step("railway up", "RAILWAY_TOKEN"), True, "fail"),
        (step("railway up", "RAILWAY_TOKEN"), False, "not_applicable"),
    ],
)
def test_a_platform_builds_the_dockerfile(tmp_path, deployment, has_dockerfile, expected):
    (tmp_path / ("Dockerfile" if has_dockerfile else "Procfile")).touch()
    write(tmp_path, {"ship": job(CHECKOUT, deployment)})
    assert results(tmp_path, "signatures.release_signs_digest") == {expected}


def test_a_server_starts_an_image_with_the_long_command_of_docker(tmp_path):
    write(tmp_path, {"ship": job(step("ssh app@shop.example docker container run -d acme/shop:main", "SSH_KEY"))})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


@pytest.mark.parametrize(("title", "migrates"), [("Database migrations badge", False), ("Database migrations", True)])
def test_a_badge_is_no_migration(tmp_path, title, migrates):
    write(tmp_path, {"go": job(step("someone/zork@v1", name=title), environment="production")})
    (found,) = auditing.collect(tmp_path).job.values()
    assert any(touch.verb == "migrate" for touch in found.touches) is migrates


@pytest.mark.parametrize(
    ("unread", "kind"),
    [(step("someone/zork@v1", name="Database migrations"), "job.touches.command"), ({"uses": "./gone"}, "job.images")],
)
def test_the_evidence_of_an_unread_action_is_consistent(tmp_path, unread, kind):
    write(tmp_path, {"go": job(CHECKOUT, unread), "ship": PRODUCTION})
    assert kind in {gap.kind for gap in auditing.consistent_evidence(tmp_path).gaps}


@pytest.mark.parametrize(
    ("command", "files"),
    [
        ("cdk deploy", {"infra/stack.py": "#" * 600_000}),
        ("cdk deploy", {f"infra/stack{number}.py": "" for number in range(301)}),
        ("wrangler deploy", {"wrangler.toml": "#" * 600_000}),
        ("node images.js\nssh app@prod.example ./start", {"images.js": "/" * 600_000}),
    ],
    ids=["large stack", "many stacks", "large configuration", "large script"],
)
def test_a_file_that_was_not_read_may_build_an_image(tmp_path, command, files):
    (tmp_path / "infra").mkdir()
    for name, text in {"Dockerfile": "FROM scratch\n", **files}.items():
        (tmp_path / name).write_text(text)
    write(tmp_path, {"ship": job(CHECKOUT, LOGIN, step(command, "SSH_KEY"))})
    assert results(tmp_path, "signatures.release_signs_digest") == {"unknown"}


@pytest.mark.parametrize(("types", "expected"), [(["closed"], "fail"), (["closed", "opened"], "pass")])
def test_tests_of_a_closed_pull_request_cannot_block_it(tmp_path, types, expected):
    write(tmp_path, {"test": job(CHECKOUT, step("pytest", ""))}, {"pull_request": {"types": types}})
    assert results(tmp_path, "pipelines.roles") == {expected}


@pytest.mark.parametrize(
    ("on", "command", "expected"),
    [
        ("repository_dispatch", "docker build -t shop .", "fail"),
        ({"schedule": [{"cron": "0 0 * * *"}]}, "npm test", "fail"),
        ("repository_dispatch", "npm run lint && npm run build", "pass"),
        ("workflow_dispatch", "docker build -t shop .", "pass"),
    ],
)
def test_only_a_manual_start_allows_other_purposes(tmp_path, on, command, expected):
    write(tmp_path, {"production": job(CHECKOUT, step(command, ""), step("flyctl deploy"))}, on)
    assert results(tmp_path, "duties.only_production_pipeline_deploys") == {expected}


@pytest.mark.parametrize(
    ("test", "upload_index", "expected"), [("!= ''", 2, "fail"), ("", 2, "unknown"), ("!= ''", 3, "unknown")]
)
def test_a_comparison_and_an_artifact_before_the_push_contain_no_digest(tmp_path, test, upload_index, expected):
    push = step("docker build --push -t acme/shop:$GITHUB_SHA .", "")
    outputs = {"changed": "${{ steps.diff.outputs.diff " + test + " }}"}
    build = job(LOGIN, step("someone/diff@v1", "", id="diff"), push, outputs=outputs)
    build["steps"].insert(upload_index, step("actions/upload-artifact@v4", "", **{"with": {"path": "out"}}))
    inputs = {"task-definition": "task.json", "service": "shop"}
    deploy = step("aws-actions/amazon-ecs-deploy-task-definition@v2", **{"with": inputs})
    write(tmp_path, {"build": build, "production": job(deploy, needs="build")})
    assert results(tmp_path, "digests.deploy_by_digest") == {expected}
