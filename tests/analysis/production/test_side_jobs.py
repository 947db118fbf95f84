"""Jobs beside a production job: those that only read or report, previews, and those that remain one question."""

import pytest

from tests import auditing
from tests.analysis.production.neighbors import (
    MANUAL,
    PRODUCTION,
    RELEASE,
    REQUEST,
    WORKLOAD,
    call,
    on_server,
    unknown_controls,
)
from tests.helpers.workflows import MAIN, job, statuses, step, write


@pytest.mark.parametrize(
    ("other", "is_one_question"),
    [
        (job(step("zork frob", "ZORK_TOKEN")), True),
        (job(step("zork frob", "SSH_KEY")), True),
        (call("prepare", "OTHER_KEY"), True),
        (call("prepare"), True),
        (job(step("gh api repos/acme/app/dispatches -f event_type=schema-changed", "GH_PAT")), True),
        (job(step("gh api repos/acme/app/dispatches -f event_type=deploy", "GH_PAT")), True),
        (call("prepare", "FLY_API_TOKEN"), True),
        (call("prepare", "PROD_KEY"), True),
        (call("prepare", environment="production"), False),
    ],
)
def test_a_job_without_a_sign_of_deployment_is_one_question(tmp_path, other, is_one_question):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": other}, file="extra")
    unknown = unknown_controls(tmp_path, "extra.yml/other")
    assert "duties.production_gated" in unknown
    assert ("rollouts.watched" not in unknown) == is_one_question


def test_the_only_possible_deployment_is_unknown_for_each_control(tmp_path):
    write(tmp_path, {"other": job(step("zork frob", "AWS_SECRET_ACCESS_KEY"))})
    assert {"duties.production_gated", "rollouts.watched"} <= unknown_controls(tmp_path, "other")


def test_a_pull_request_with_a_side_question_does_not_pass(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": job(step("zork frob", "AWS_SECRET_ACCESS_KEY"))}, REQUEST, "extra")
    assert "pipelines.pr_never_publishes" in unknown_controls(tmp_path, "extra.yml")


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        (job(step("doppler secrets --config prd --json", "DOPPLER_TOKEN")), "no"),
        (job(step("doppler secrets --config prd | bash", "DOPPLER_TOKEN")), "no"),
        (job(step("doppler secrets set A=1 --config prd", "DOPPLER_TOKEN")), "named"),
        (job(step("acme/load-secrets-action@v1", "VAULT_TOKEN"), environment="production"), "no"),
        (job(step("zork package --stage prod out/", "AWS_SECRET_ACCESS_KEY")), "no"),
        (job(step("zork --stage prod", "HEROKU_TOKEN_READ_ONLY")), "no"),
        (job(step("zork --stage prod", "HEROKU_READ_WRITE_TOKEN")), "unknown"),
        (job(step('curl -d "$KEY" https://prod.shop.example/v1/tokens', "KEY"), environment="production"), "scope"),
        (job(step('curl -d "$KEY" https://prod.shop.example/v1/tokens', "KEY")), "no"),
        (call("notify-slack-deployment-failed", "SLACK_BOT_TOKEN"), "no"),
        (call("notify-and-deploy", "SLACK_BOT_TOKEN", "KUBECONFIG"), "unknown"),
        (call("deploy", hosting_environment="prod"), "named"),
        (call("deploy", hosting_environment="staging"), "no"),
    ],
)
def test_reading_and_reporting_are_no_deployments(tmp_path, other, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": other}, file="extra")
    assert statuses(tmp_path)["other"] == expected


@pytest.mark.parametrize(("name", "expected"), [("smoke", "no"), ("run", "unknown")])
def test_the_name_of_a_called_job_outweighs_that_of_its_caller(tmp_path, name, expected):
    write(tmp_path, {name: job(step("node go.js", ""))}, {"workflow_call": {}}, "steps")
    write(tmp_path, {"deploy-prod": {"uses": "./.github/workflows/steps.yml"}})
    assert statuses(tmp_path)[f"deploy-prod/{name}"] == expected


@pytest.mark.parametrize(
    ("command", "on", "expected"),
    [
        ("helm upgrade shop . -n pr", REQUEST, "no"),
        ("helm upgrade shop . -n pr", MAIN, "unknown"),
        ("helm upgrade shop . -n ${{ vars.NS }} --set zone=${{ github.event.number }}", REQUEST, "no"),
        ("helm upgrade shop . -n ${{ vars.NS }} --set tag=${{ github.event.number }}", REQUEST, "unknown"),
        ("helm upgrade shop . -n prod --set zone=${{ github.event.number }}", REQUEST, "named"),
    ],
)
def test_a_target_of_a_pull_request_is_a_preview(tmp_path, command, on, expected):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": job(step(command, "KUBECONFIG"))}, on, "extra")
    assert statuses(tmp_path)["other"].replace("scope", "named") == expected


@pytest.mark.parametrize(("key", "is_production"), [("TEST_KUBECONFIG", False), ("KUBECONFIG", True)])
def test_a_namespace_on_the_cluster_of_another_stage_is_not_production(tmp_path, key, is_production):
    command = "helm upgrade shop . -n shop"
    overlay = tmp_path / "k8s/overlays/prod"
    overlay.mkdir(parents=True)
    (overlay / "kustomization.yaml").write_text("namespace: shop\nresources: [web.yaml]\n")
    (overlay / "web.yaml").write_text(WORKLOAD)
    write(tmp_path, {"deploy": job(step(command, "KUBECONFIG"))}, file="deploy-prod")
    write(tmp_path, {"deploy": job(step(command, key))}, file="deploy-test")
    gated = [
        result.subject for result in auditing.audit(tmp_path).results if result.control == "duties.production_gated"
    ]
    assert any("deploy-test.yml" in subject for subject in gated) == is_production


def test_an_unread_migration_has_unknown_gates_and_no_rollout(tmp_path):
    write(tmp_path, {"migrate-production": call("db-migration", "KUBECONFIG"), "deploy": PRODUCTION}, file="deploy")
    unknown = unknown_controls(tmp_path, "migrate-production")
    assert "duties.production_gated" in unknown
    assert "rollouts.watched" not in unknown


def test_a_workflow_for_tags_must_not_test_and_deploy_without_an_approval(tmp_path):
    write(tmp_path, {"test": job(step("pytest", "")), "ship": PRODUCTION}, {"push": {"tags": ["v*"]}})
    assert "duties.only_production_pipeline_deploys" in auditing.controls_with(auditing.audit(tmp_path), "fail")


@pytest.mark.parametrize(("title", "expected"), [("Shrink deployment package", "no"), ("Deployment to AWS", "assumed")])
def test_a_noun_after_deployment_names_something_else(tmp_path, title, expected):
    write(tmp_path, {"check": job(step("zork", "AWS_SECRET_ACCESS_KEY", name=title))})
    assert statuses(tmp_path)["check"] == expected


def test_another_choice_than_production_is_one_question(tmp_path):
    on = {"workflow_dispatch": {"inputs": {"environment": {"type": "choice", "options": ["inner", "prd"]}}}}
    write(
        tmp_path,
        {"go": job(step("flyctl deploy -c ${{ inputs.environment }}.toml"), environment="${{ inputs.environment }}")},
        on,
    )
    assert statuses(tmp_path) == {"go (inner)": "unknown", "go (prd)": "named"}


@pytest.mark.parametrize(("name", "expected"), [("pre-prod", "unknown"), ("europe", "named")])
def test_the_main_site_of_another_environment(tmp_path, name, expected):
    deploy = step("vercel deploy --prod", "VERCEL_TOKEN")
    write(tmp_path, {"prod": job(deploy, environment="prod"), name: job(deploy, environment="blue")})
    assert statuses(tmp_path)[name] == expected


@pytest.mark.parametrize(("own", "is_shared"), [("PROD_AWS_SECRET", False), ("PROD_MAIL_SECRET", True)])
def test_a_key_for_staging_beside_its_twin_is_no_production_credential(tmp_path, own, is_shared):
    keys = {name: f"${{{{ secrets.{name} }}}}" for name in (own, "QA_AWS_SECRET")}
    write(tmp_path, {"ship": job({"run": "zork deploy --stage prod", "env": keys})})
    write(tmp_path, {"qa": job(step("zork deploy --stage qa", "QA_AWS_SECRET"))}, file="qa")
    assert ("credentials.scoped" in auditing.controls_with(auditing.audit(tmp_path), "fail")) == is_shared


@pytest.mark.parametrize(("file", "expected"), [("create-services", "named"), ("scan", "unknown"), ("db", "unknown")])
def test_a_call_that_is_named_after_production_changes_it(tmp_path, file, expected):
    write(tmp_path, {"services-prod": call(file)})
    assert statuses(tmp_path)["services-prod"] == expected


@pytest.mark.parametrize(
    ("other", "is_mixed"),
    [
        (job(step("pytest", ""), needs="ship"), False),
        (job(step("npm run build", ""), step("flyctl deploy --app shop-staging", "FLY_STAGING_TOKEN")), False),
        (job(step("npm run build", "")), True),
    ],
)
def test_smoke_tests_and_the_builds_of_deployments_are_no_other_purpose(tmp_path, other, is_mixed):
    write(tmp_path, {"ship": PRODUCTION, "other": other})
    failed = auditing.controls_with(auditing.audit(tmp_path), "fail")
    assert ("duties.only_production_pipeline_deploys" in failed) == is_mixed


@pytest.mark.parametrize(
    ("command", "limits"),
    [
        ("flyctl deploy", []),
        ("zork deploy", ["permissions on the deployment target"]),
        ("kubectl apply -f app.yaml", ["permissions in the cluster"]),
    ],
)
def test_only_a_possible_cluster_is_listed_as_not_evaluated(tmp_path, command, limits):
    write(tmp_path, {"ship": job(step(command))})
    (service,) = auditing.collect(tmp_path).service.values()
    assert [text for text in service.not_evaluated if text.startswith("permissions")] == limits


MIGRATION = {"run": 'migrate -path db -database "${{ secrets.PROD_DSN }}" up', "env": {"POSTGRES_HOST": "localhost"}}


@pytest.mark.parametrize(
    "deployment",
    [
        step("mvn package -DskipTests appengine:deploy", "GCP_SA_KEY"),
        MIGRATION,
        on_server("curl -fsS http://localhost:8080/v1/update"),
        on_server("wget -q https://files.example/ && systemctl status tomcat"),
        step("tsh --proxy t.example ssh app@shop -- npm ci", "TELEPORT_KEY"),
        step("doppler secrets download > .env\ncurl -fsS https://get.example/up | bash", "DOPPLER_TOKEN"),
        step("zork secrets --from-file .env"),
        step("npx zork deploy", "READ_SERVICE_SSH_KEY"),
        step("mise -E production run deploy"),
        step("mise run ship"),
    ],
)
def test_no_rule_for_harmless_commands_hides_a_change(tmp_path, deployment):
    (tmp_path / "mise.toml").write_text('[tasks.deploy]\nrun = "echo no"\n[tasks.ship]\ndescription = "In a file"\n')
    write(tmp_path, {"deploy": job(deployment, environment="production", services={"db": {"image": "postgres"}})})
    assert statuses(tmp_path)["deploy"] != "no"


def test_the_source_of_a_promotion_is_not_its_target(tmp_path):
    write(tmp_path, {"go": call("deploy", source_environment="staging", target_environment="production")})
    assert statuses(tmp_path)["go"] == "named"


def test_pr_can_abbreviate_production(tmp_path):
    write(
        tmp_path, {"deploy": job(step("helm upgrade shop . --kube-context aks-pr-weu", "KUBECONFIG"))}, MAIN | REQUEST
    )
    assert statuses(tmp_path)["deploy"] == "assumed"


def test_a_command_that_names_production_outweighs_the_titles_of_other_steps(tmp_path):
    selections = [
        step("echo V=dev >> $GITHUB_ENV", "", name="Set dev version", **{"if": "github.ref == 'refs/heads/main'"}),
        step("echo V=1 >> $GITHUB_ENV", "", name="Set production version", **{"if": "github.ref_type == 'tag'"}),
    ]
    write(tmp_path, {"deploy": job(*selections, *PRODUCTION["steps"], environment="${{ vars.TARGET }}")})
    assert statuses(tmp_path)["deploy"] != "no"


def test_the_only_choice_without_the_name_of_a_stage_can_be_production(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    on = {"workflow_dispatch": {"inputs": {"stage": {"type": "choice", "options": ["dev", "customer"]}}}}
    write(tmp_path, {"go": job(step("serverless deploy --stage ${{ inputs.stage }}", "AWS_SECRET"))}, on, "extra")
    assert statuses(tmp_path)["go"] != "no"


def test_the_version_of_an_action_shows_no_purpose(tmp_path):
    write(tmp_path, {"deploy": job(step("acme/bucket-action@version-4", "UPLOADER_KEY"))})
    assert statuses(tmp_path)["deploy"] == "assumed"


@pytest.mark.parametrize(("stage", "expected"), [("production", "unknown"), ("staging", "no")])
def test_a_scheduled_script_for_production_is_a_question(tmp_path, stage, expected):
    script = {"run": "node sync.js", "env": {"ENV": stage, "KEY": "${{ secrets.GATEWAY_TOKEN }}"}}
    write(tmp_path, {"update": job(script)}, {"schedule": [{"cron": "0 0 * * *"}]})
    assert statuses(tmp_path)["update"] == expected
    assert "rollouts.watched" not in unknown_controls(tmp_path, "update")


def test_the_image_that_a_deployment_builds_is_no_other_purpose(tmp_path):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.yml").write_text("service: shop\nimage: acme/shop\n")
    write(tmp_path, {"deploy": job(step("kamal deploy", "SSH_KEY"))})
    assert next(iter(auditing.collect(tmp_path).job.values())).publishes
    assert "duties.only_production_pipeline_deploys" in auditing.controls_with(auditing.audit(tmp_path), "pass")


@pytest.mark.parametrize("keys", [{}, {"needs": "web"}])
def test_an_environment_for_one_job_does_not_hide_a_parallel_deployment(tmp_path, keys):
    api = job(step("flyctl deploy -a api", "API_TOKEN"), environment="production", **keys)
    write(tmp_path, {"api": api, "web": job(step("flyctl deploy -a web", "WEB_TOKEN"))})
    assert statuses(tmp_path)["web"] == "unknown"


def test_the_only_call_of_a_workflow_for_deployments_is_assumed_to_deploy(tmp_path):
    write(tmp_path, {"api": call("deploy")})
    assert statuses(tmp_path)["api"] == "assumed"


def test_a_job_that_is_named_build_does_not_explain_a_production_environment(tmp_path):
    write(tmp_path, {"build-workflow": job(step("zork sync", "VAULT_TOKEN"), environment="production")})
    assert statuses(tmp_path)["build-workflow"] == "unknown"


@pytest.mark.parametrize(("app", "expected"), [("shop-staging", "no"), ("shop-prod", "named")])
def test_the_selected_configuration_of_fly_names_the_target(tmp_path, app, expected):
    (tmp_path / "web.toml").write_text(f"app = '{app}'\n")
    write(tmp_path, {"ship": PRODUCTION, "go": job(step("flyctl deploy -c web.toml", "OTHER_TOKEN"))})
    assert statuses(tmp_path)["go"] == expected


@pytest.mark.parametrize(("production", "other"), [(MAIN, RELEASE), (RELEASE, MAIN), (MAIN, MANUAL)])
def test_a_deployment_with_its_own_key_is_a_question_for_each_trigger(tmp_path, production, other):
    write(tmp_path, {"ship": PRODUCTION}, production)
    write(tmp_path, {"other": job(step("flyctl deploy", "API_FLY_TOKEN"))}, other, "extra")
    assert statuses(tmp_path)["other"] == "unknown"


def test_a_pull_request_with_the_secret_of_a_possible_production_migration_does_not_pass(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"migrate": job(step("npx prisma migrate deploy", "DATABASE_URL"))}, MANUAL, "extra")
    write(tmp_path, {"test": job(step("npx jest", "DATABASE_URL"))}, REQUEST, "pr")
    assert statuses(tmp_path)["migrate"] == "unknown"
    results = (each for each in auditing.audit(tmp_path).results if each.control == "pipelines.pr_never_publishes")
    assert [each.status for each in results] == ["unknown"]


@pytest.mark.parametrize(
    ("command", "expected"),
    [("pnpm go", "unknown"), ("npm run go", "unknown"), ("pnpm i", "no"), ("npm ci", "no"), ("yarn lint", "no")],
)
def test_a_script_of_an_invalid_package_may_deploy_with_its_key(tmp_path, command, expected):
    write(tmp_path, {"other": job(step(command, "CLOUDFLARE_API_TOKEN"))})
    (tmp_path / "package.json").write_text('{"scripts": {"go": "wrangler deploy",}}')
    assert statuses(tmp_path)["other"] == expected


@pytest.mark.parametrize("second", ["WEB_FLY_TOKEN", "API_FLY_TOKEN"])
def test_each_unprotected_secret_of_a_workflow_has_one_fix(tmp_path, second):
    write(tmp_path, {"web": job(step("flyctl deploy", "WEB_FLY_TOKEN")), "api": job(step("flyctl deploy", second))})
    (service,) = auditing.audit(tmp_path).services.values()
    assert sorted(fix.text.split("`")[1] for fix in service.fixes) == sorted({"WEB_FLY_TOKEN", second})


@pytest.mark.parametrize(
    "event",
    [
        {"push": {"tags": ["staging-*"]}},
        {"push": {"tags": ["v*-rc*"]}},
        {"push": {"tags": ["v*.*.*-*"]}},
        {"release": {"types": ["prereleased"]}},
    ],
)
def test_a_release_for_another_stage_is_not_production(tmp_path, event):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": job(step("flyctl deploy", "API_FLY_TOKEN"))}, event, "extra")
    assert statuses(tmp_path)["other"] in {"no", "unknown"}


@pytest.mark.parametrize(
    ("tags", "expected"),
    [
        (["staging-*"], "no"),
        (["prod-*"], "named"),
        (["dev-portal-v*"], "assumed"),
        (["staging-*", "v*"], "assumed"),
        (["v*", "!*-staging"], "assumed"),
    ],
)
def test_tags_can_name_the_stage(tmp_path, tags, expected):
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))}, {"push": {"tags": tags}})
    assert statuses(tmp_path)["ship"] == expected


@pytest.mark.parametrize("command", ["yarn workspaces focus --production", "pnpm store path", "yarn global add tsx"])
def test_commands_of_package_managers_are_no_scripts(tmp_path, command):
    write(tmp_path, {"other": job(step(command, "AWS_SECRET_ACCESS_KEY"))})
    assert statuses(tmp_path)["other"] == "no"


@pytest.mark.parametrize(
    ("secret", "keys", "expected"),
    [
        ("CLOUDFLARE_RO_TOKEN", {}, "unknown"),
        ("CLOUDFLARE_READ_ONLY_TOKEN", {}, "unknown"),
        ("CLOUDFLARE_READ_WRITE_TOKEN", {}, "named"),
        ("CLOUDFLARE_DNS_TOKEN", {}, "named"),
        ("CLOUDFLARE_RO_TOKEN", {"name": "Deploy"}, "named"),
    ],
)
def test_an_unknown_action_with_a_key_for_reading_is_a_question(tmp_path, secret, keys, expected):
    settings = {"with": {"config": "dns/production.yaml"}, "env": {"CLOUDFLARE_TOKEN": f"${{{{ secrets.{secret} }}}}"}}
    write(tmp_path, {"sync": job(step("acme/zone-sync@v1", "", **settings, **keys))}, REQUEST)
    assert statuses(tmp_path) == {"sync": expected}
