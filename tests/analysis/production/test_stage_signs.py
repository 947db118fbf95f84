"""Signs of another stage that do not hide a production job, and doubt that stays one question."""

import pytest

from auditor.model.configuration import Production, Scope
from tests import auditing
from tests.analysis.production.commits import COMMIT
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, LOGIN, results
from tests.helpers.workflows import MAIN, job, statuses, step, write

FLY = step("flyctl deploy", "FLY_API_TOKEN")
ROLE = {"uses": "aws-actions/configure-aws-credentials@v4", "with": {"role-to-assume": "arn:aws:iam::1:role/deploy"}}


def unknown_controls(root, name):
    found = auditing.audit(root).results
    return {each.control for each in found if each.status == "unknown" and (each.subject or "").endswith(f"/{name}")}


@pytest.mark.parametrize(("on", "expected"), [(MAIN | {"pull_request": {}}, "assumed"), ("pull_request", "no")])
def test_the_number_of_a_pull_request_is_empty_for_pushes(tmp_path, on, expected):
    inputs = {"with": {"number": "${{ github.event.pull_request.number }}"}}
    write(tmp_path, {"deploy": job(step("someone/site@v1", name="Deploy", **inputs))}, on)
    assert statuses(tmp_path) == {"deploy": expected}


@pytest.mark.parametrize(("host", "expected"), [("api.acme-dev.com", "assumed"), ("dev.acme.com", "no")])
def test_the_domain_of_the_owner_names_no_stage(tmp_path, host, expected):
    script = f"ssh host 'git pull && systemctl restart shop && curl -f https://{host}/health'"
    write(tmp_path, {"deploy": job(step(script, "SSH_KEY"))})
    assert statuses(tmp_path) == {"deploy": expected}


def test_a_condition_shows_that_a_typed_input_can_be_production(tmp_path):
    login = {"run": "echo login", "if": "inputs.env == 'prod'"}
    on = {"workflow_dispatch": {"inputs": {"env": {"type": "string"}}}}
    write(tmp_path, {"deploy": job(login, step("terraform apply ${{ inputs.env }}.plan"))}, on)
    assert statuses(tmp_path) == {"deploy": "named"}


def test_the_beta_branch_is_a_question_beside_the_default_branch(tmp_path):
    write(tmp_path, {"deploy": job(FLY)})
    write(tmp_path, {"ship": job(FLY)}, {"push": {"branches": ["beta"]}}, "other")
    assert statuses(tmp_path) == {"deploy": "assumed", "ship": "unknown"}


def test_a_commit_after_the_production_environment_is_a_question(tmp_path):
    approval = job({"run": "true"}, environment="production")
    write(tmp_path, {"approve": approval, "update": job(*COMMIT, needs="approve")})
    assert statuses(tmp_path)["update"] == "unknown"


def test_a_commit_for_the_development_branch_is_one_question(tmp_path):
    write(tmp_path, {"deploy": job(FLY)})
    write(tmp_path, {"update": job(*COMMIT)}, {"push": {"branches": ["dev"]}}, "other")
    assert unknown_controls(tmp_path, "update") == {"duties.production_gated"}


def test_a_request_beside_an_assumed_deployment_is_one_question(tmp_path):
    request = step('curl -X POST -H "Authorization: $API_TOKEN" https://example.com/items')
    write(tmp_path, {"deploy": job(FLY), "items": job(request)})
    assert unknown_controls(tmp_path, "items") == {"duties.production_gated"}


def test_a_step_that_is_named_like_a_production_deployment_is_never_silent(tmp_path):
    write(tmp_path, {"go": job(step("someone/request@v1", "", name="Deploy to production"))})
    assert statuses(tmp_path) == {"go": "unknown"}


@pytest.mark.parametrize(
    ("name", "script", "on"),
    [
        ("test", "node Deploy/bot.js --heartbeat", "pull_request"),
        ("all", "bundle exec rails db:migrate RAILS_ENV=test", MAIN),
        ("chrome", "npx chrome-webstore-upload-cli upload", MAIN),
    ],
)
def test_other_work_is_no_deployment(tmp_path, name, script, on):
    write(tmp_path, {name: job(step(script))}, on)
    assert statuses(tmp_path) == {name: "no"}


def test_the_latest_image_is_production_if_nothing_deploys(tmp_path):
    write(tmp_path, {"image": job(LOGIN, {"run": "docker build -t acme/shop .\ndocker push acme/shop"})})
    assert results(tmp_path, "duties.two_people_at_least") == {"fail"}


@pytest.mark.parametrize(("tag", "expected"), [("$GITHUB_SHA", ["prod"]), ("shared", ["dev", "prod"])])
def test_the_image_of_a_development_build_is_no_release(tmp_path, tag, expected):
    build = step(f"docker build -t acme/shop .\ndocker push acme/shop\nflyctl deploy --image acme/shop:{tag}")
    write(tmp_path, {name: job(LOGIN, build, environment=name) for name in ("dev", "prod")}, "workflow_dispatch")
    found = (each for each in auditing.audit(tmp_path).results if each.control == "signatures.release_signs_digest")
    assert [each.subject.rpartition("/")[2] for each in found] == expected


def test_a_site_that_is_named_production_is_no_question(tmp_path):
    write(tmp_path, {"app": job(FLY), "site": job(step("actions/deploy-pages@v4", ""))}, file="deploy-production")
    assert statuses(tmp_path) == {"app": "named", "site": "named"}


@pytest.mark.parametrize(
    "work", [step("someone/deploy-gist@v1", "GIST_TOKEN"), step("sqlite3 shop.db '.backup copy.sqlite'")]
)
def test_badges_and_backups_change_nothing(tmp_path, work):
    write(tmp_path, {"go": job(work)})
    assert statuses(tmp_path) == {"go": "no"}


@pytest.mark.parametrize("event", ["image-published", "deploy"])
def test_any_event_can_start_a_second_deployment(tmp_path, event):
    send = step(f"gh api repos/acme/other/dispatches -f event_type={event}", "GH_TOKEN")
    write(tmp_path, {"deploy": job(FLY, send)})
    assert results(tmp_path, "rollouts.watched") == {"unknown"}


@pytest.mark.parametrize(("label", "expected"), [("shop-server", "assumed"), ("linux-8-core", "no")])
def test_a_runner_with_its_own_label_can_be_the_server(tmp_path, label, expected):
    write(tmp_path, {"deploy": job({"run": "docker compose up -d"}, **{"runs-on": label})})
    assert statuses(tmp_path) == {"deploy": expected}


@pytest.mark.parametrize(
    ("name", "work"),
    [
        ("finish", step('curl -X POST "$GOTIFY_URL/message?token=$API_TOKEN"')),
        ("approve", step("someone/manual-approval@v1")),
        ("start-runner", step("someone/machine@v1", "AWS_SECRET_ACCESS_KEY")),
        ("chrome", {"uses": "someone/chrome-extension@v1", "with": {"token": "${{ secrets.API_TOKEN }}"}}),
    ],
)
def test_other_jobs_of_a_production_workflow_deploy_nothing(tmp_path, name, work):
    write(tmp_path, {"deploy": job(FLY), name: job(work)}, file="deploy-production")
    assert statuses(tmp_path)[name] == "no"


def test_the_name_of_a_job_does_not_hide_a_release_to_an_environment(tmp_path):
    write(tmp_path, {"testnet": job(FLY, environment="europe")}, {"push": {"tags": ["v*"]}})
    assert statuses(tmp_path) == {"testnet": "unknown"}


def test_a_production_release_deploys_its_output_folder(tmp_path):
    write(tmp_path, {"build-app": job(step("scp -r dist host:/srv", "SSH_KEY"))}, file="release-prod")
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"fail"}


def test_the_address_of_a_service_account_is_no_key(tmp_path):
    inputs = {"service_account": "${{ env.ACCOUNT }}", "workload_identity_provider": "${{ env.PROVIDER }}"}
    env = {"ACCOUNT": "${{ secrets.SERVICE_ACCOUNT }}", "PROVIDER": "${{ secrets.IDENTITY_PROVIDER }}"}
    login = {"uses": "google-github-actions/auth@v2", "with": inputs}
    deploy = job(login, {"run": "terraform apply"}, env=env, permissions={"id-token": "write"})
    write(tmp_path, {"deploy": deploy, "test": job({"run": "pytest"}, env=env)})
    assert "fail" not in results(tmp_path, "credentials.scoped")


@pytest.mark.parametrize(
    ("script", "expected"), [("docker run containrrr/watchtower --run-once shop", "assumed"), ("zork shop", "unknown")]
)
def test_a_deployment_workflow_on_its_own_runner_is_never_silent(tmp_path, script, expected):
    write(tmp_path, {"image": job({"run": script}, **{"runs-on": "self-hosted"})}, file="deploy-api")
    assert statuses(tmp_path) == {"image": expected}


@pytest.mark.parametrize(("file", "expected"), [("deploy", "unknown"), ("deploy-dev", "no")])
def test_the_configuration_of_a_tool_does_not_hide_a_deployment(tmp_path, file, expected):
    (tmp_path / "fly.toml").write_text("app = 'shop-dev'")
    write(tmp_path, {"api": job(CHECKOUT, FLY)}, file=file)
    assert statuses(tmp_path) == {"api": expected}


def test_a_migration_can_get_its_password_from_an_earlier_job(tmp_path):
    migration = job({"run": "dotnet ef database update"}, needs="setup")
    write(tmp_path, {"setup": job({"run": "true"}), "migrate": migration}, file="deploy-prod")
    assert statuses(tmp_path)["migrate"] == "named"


def test_a_second_push_to_a_platform_can_fail_the_job(tmp_path):
    write(tmp_path, {"deploy": job(step("git subtree push -P api dokku main || git push dokku main"))})
    assert results(tmp_path, "rollouts.watched") == {"pass"}


def test_a_deployment_workflow_deploys_by_restarting_containers(tmp_path):
    restart = {"name": "Restart the container", "run": "docker run -d acme/shop:latest"}
    write(tmp_path, {"api": job(restart, **{"runs-on": "self-hosted"})}, file="deploy")
    assert results(tmp_path, "rollouts.watched") == {"fail"}


@pytest.mark.parametrize("values", ["values.prod.yaml", "values.yaml"])
def test_a_cluster_with_an_ambiguous_name_is_a_question(tmp_path, values):
    script = f"aws eks update-kubeconfig --name shop-demo\nhelm upgrade shop chart -n shop -f {values}"
    write(tmp_path, {"go": job(*(step(line, "AWS_SECRET_ACCESS_KEY") for line in script.splitlines()))})
    assert statuses(tmp_path, Scope(production=Production(namespaces=["web-prod"])))["go"] == "unknown"


@pytest.mark.parametrize(
    ("command", "keys", "is_production"),
    [
        ("netlify deploy --prod --site ${{ secrets.NETLIFY_STAGING_SITE_ID }}", {}, False),
        ("netlify deploy --prod --site=shop-dev", {}, False),
        ("vercel --prod", {"env": {"NETLIFY_SITE_ID": "shop-staging"}}, True),
        ("netlify deploy --prod --site shop-staging; netlify deploy --prod", {}, True),
        ("NETLIFY_SITE_ID=shop netlify deploy --prod", {"env": {"NETLIFY_SITE_ID": "shop-staging"}}, True),
        ("netlify deploy --prod --site shop-staging", {"environment": "production"}, True),
        ("netlify deploy --prod --site shop", {"env": {"NETLIFY_SITE_ID": "shop-staging"}}, True),
        ("netlify deploy --prod --site ${{ vars.DEV_PORTAL_SITE_ID }}", {}, True),
        ("netlify deploy --prod --site ${{ vars.STAGING_SITE || vars.SITE }}", {}, True),
        ("for s in shop-staging shop; do netlify deploy --prod --site $s; done", {}, True),
        ("netlify deploy --prod --dir staging", {}, True),
    ],
)
def test_the_main_slot_of_a_staging_site_is_not_production(tmp_path, command, keys, is_production):
    write(tmp_path, {"go": job(step(command), **keys)})
    assert statuses(tmp_path)["go"] in ({"scope", "named"} if is_production else {"no"})


@pytest.mark.parametrize(
    ("command", "runner", "is_local"),
    [
        ("sqlite3 shop.db < schema.sql", "ubuntu-24.04", True),
        ("sqlite3 shop.db < schema.sql", "self-hosted", False),
        ("sqlite3 /mnt/shop.db < schema.sql", "ubuntu-24.04", False),
        ("ssh app@shop.example 'sqlite3 shop.db < schema.sql'", "ubuntu-24.04", False),
        ("kubectl exec shop -- sqlite3 shop.db 'DROP TABLE orders'", "ubuntu-24.04", False),
    ],
)
def test_a_sqlite_file_on_a_temporary_runner_is_no_production_database(tmp_path, command, runner, is_local):
    write(tmp_path, {"go": job(step(command, "SSH_KEY"), **{"runs-on": runner})})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert all(touch.verb != "migrate" for touch in fact.touches) == is_local


@pytest.mark.parametrize(
    ("branch", "more", "is_other"),
    [
        ("main", [], True),
        ("stable", [], False),
        ("*", [], False),
        ("main", [FLY], False),
        ("main", [ROLE, step("aws ecs update-service --service shop --force-new-deployment", "")], False),
    ],
)
def test_the_ref_selects_the_key_of_another_stage(tmp_path, branch, more, is_other):
    key = "${{ github.ref_name == 'main' && secrets.GCP_KEY_DEV || secrets.GCP_KEY }}"
    login = {"uses": "google-github-actions/auth@v3", "with": {"credentials_json": key}}
    write(tmp_path, {"go": job(login, step("gcloud run deploy shop", ""), *more)}, {"push": {"branches": [branch]}})
    assert statuses(tmp_path)["go"] == ("no" if is_other else "assumed")


@pytest.mark.parametrize(("secret", "expected"), [("SSH_KEY_DEV", "pass"), ("SSH_KEY_EU", "fail")])
def test_each_event_selects_its_own_key(tmp_path, secret, expected):
    key = f"${{{{ github.event_name == 'push' && secrets.{secret} || secrets.SSH_KEY_PROD }}}}"
    write(tmp_path, {"go": job(step("kamal deploy", "", env={"SSH_KEY": key}))}, MAIN | {"release": {}})
    assert "pipelines.main_never_releases" in auditing.controls_with(auditing.audit(tmp_path), expected)


@pytest.mark.parametrize(
    ("command", "title", "deploys"),
    [
        ("generate-env.js --manifest env/deploy.json --output .env", "Generate settings", False),
        ("generate-env.js --manifest env/deploy.json --output .env", "Deploy", True),
        ("generate-env.js --manifest env/deploy.json --output .env --deploy", "Generate settings", True),
        ("generate-env.js --manifest env/deploy.json --output s3://shop/a.env", "Generate settings", True),
        ("generate-env.js --output .env && node deploy.js", "Generate settings", True),
        ("deploy.js --output result.json", "Generate settings", True),
    ],
)
def test_a_script_that_generates_a_file_does_not_deploy(tmp_path, command, title, deploys):
    steps = step(f"node {command}", name=title), step("scp .env app@shop.example:/srv", "SSH_KEY")
    write(tmp_path, {"go": job(*steps, environment="production")})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert any(touch.unread for touch in fact.touches) == deploys


@pytest.mark.parametrize(
    ("action", "secret", "deploys"),
    [
        ("acme/actions/mirror-publish@v1", "VERCEL_TOKEN", True),
        ("acme/actions/deploy@v1", "SSH_KEY", True),
        ("acme/actions/deploy@v1", "TRACKER_TOKEN", False),
        ("acme/actions/publish@v1", "NPM_TOKEN", False),
        ("acme/actions/url@v1", "VERCEL_TOKEN", False),
    ],
)
def test_a_second_deployment_through_an_unknown_action_keeps_its_key(tmp_path, action, secret, deploys):
    write(tmp_path, {"go": job(FLY, step(action, secret), environment="production")})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert any(touch.credential == secret for touch in fact.touches) == deploys


def test_the_site_of_a_later_step_does_not_hide_production(tmp_path):
    deploy = step("netlify deploy --prod")
    write(tmp_path, {"go": job(deploy, deploy | {"env": {"NETLIFY_SITE_ID": "shop-staging"}})})
    assert statuses(tmp_path)["go"] == "scope"


@pytest.mark.parametrize(
    ("file", "neighbors"),
    [
        ("site-prod", {}),
        ("site", {}),
        ("site-prod", {"site": job(step("vercel deploy --prod", "SITE_TOKEN"))}),
    ],
)
def test_the_main_site_in_a_job_for_previews_is_a_question(tmp_path, file, neighbors):
    write(tmp_path, {"api": job(FLY)})
    write(tmp_path, {"preview": job(step("vercel deploy --prod", "VERCEL_TOKEN"))} | neighbors, file=file)
    assert statuses(tmp_path)["preview"] == "unknown"
