"""Which jobs change production, if no command, name or setting shows it directly."""

import json

import pytest

from auditor.analysis.scope.declared import on_production
from auditor.collect import defaults
from auditor.config.scope_merging import merge_production
from auditor.model.configuration import Production, Scope
from tests import auditing
from tests.helpers.workflows import (
    DECLARED,
    MAIN,
    SERVER,
    WINDOWS,
    WINDOWS_SERVER,
    call,
    job,
    read_job,
    statuses,
    step,
    write,
)

SINGLE_JOBS = [
    ("go", job(step("Copy-Item out/* C:\\inetpub\\shop -Recurse", ""), **WINDOWS_SERVER), "assumed"),
    ("go", job(step("Stop-WebAppPool shop\nCopy-Item out/* $site", ""), **WINDOWS_SERVER), "assumed"),
    ("go", job(step("dotnet test; if ($?) { flyctl deploy }"), **WINDOWS), "assumed"),
    ("test", job(step("iisreset\ndotnet test", ""), **WINDOWS_SERVER), "no"),
    ("go", job(step("$a = 1\nhelm upgrade shop . -n production", "KUBECONFIG"), **WINDOWS), "scope"),
    ("go", job(step("$a = 1\naz webapp deploy --slot staging", "AZURE_KEY"), **WINDOWS), "no"),
    ("test", job(step("<#\ndeploy it\n#>\ndotnet test", "KUBECONFIG"), **WINDOWS), "no"),
    ("go", job(step("az webapp deployment slot swap -n shop --slot staging", "AZURE_KEY")), "assumed"),
    ("go", job(step("az webapp deployment slot swap -s dev --target-slot staging", "AZURE_KEY")), "no"),
    ("go", job(step("scp -r dist scp://app@shop.example/srv", "SSH_KEY")), "assumed"),
    ("go", job(step('rsync -a dist/ "${{ secrets.TARGET }}/www"', "SSH_KEY")), "assumed"),
    ("go", job(step('rsync -a dist/ "$TEMPLATE_TARGET"', "SSH_KEY")), "assumed"),
    ("from-staging", job(step("azure/webapps-deploy@v3", **{"with": {"app-name": "${{ vars.PROD_APP }}"}})), "scope"),
    ("go", job(step("flyctl deploy")), "assumed"),
    ("go", job(step("kamal deploy", "KAMAL_REGISTRY_PASSWORD")), "assumed"),
    ("notify", job(step('node chat.js "*Production build & deploy started*"', "OP_SERVICE_ACCOUNT_TOKEN")), "no"),
    ("go", job(step('zork deploy --to "Production EU" --note "Fix the staging banner"', "ZORK_TOKEN")), "assumed"),
    ("go", job(step('./on-host.sh "deploy shop to production"', "SSH_KEY")), "assumed"),
    ("go", job(step("crazy-max/ghaction-import-gpg@v6", "OP_SERVICE_ACCOUNT_TOKEN")), "no"),
    ("go", job(step("acme/redis-action@v1", "KUBECONFIG", name="Set up Redis")), "no"),
    ("deploy-prod", job(step("docker push ghcr.io/acme/shop:$GITHUB_RUN_NUMBER")), "assumed"),
    ("deploy", job(step("docker push ghcr.io/acme/shop:$GITHUB_RUN_NUMBER")), "no"),
    ("build", job(step("dbt build --target prod")), "named"),
    ("build", job(step("dbt build --target dev")), "no"),
    ("go", job(step("flux push artifact oci://ghcr.io/acme/manifests:production", "GHCR_TOKEN")), "unknown"),
    ("go", job(step("nohup java -jar app.jar --profile=prod &", ""), **SERVER), "unknown"),
    ("go", job(step("someone/merge-branch@v1", "", **{"with": {"target_branch": "production"}})), "unknown"),
    ("go", job(step("someone/merge-branch@v1", "", **{"with": {"target_branch": "develop"}})), "no"),
    ("deploy", job(step("someone/sign-android-release@v1"), step("r0adkll/upload-google-play@v1")), "no"),
    ("deploy", job(step("npx trigger.dev deploy", name="Deploy to Trigger.dev")), "assumed"),
    ("clean-registry", job(step("doctl registry repository delete-tag shop prod-1", "DIGITALOCEAN_TOKEN")), "no"),
    ("readme", job(step("zork sync --stage production", name="Publish the README")), "no"),
    ("ship", job(step("zork up", "AXIOM_TOKEN")), "no"),
    ("go", job(step("npx zork deploy")), "assumed"),
    ("ship", job(step("zork up")), "assumed"),
    ("go", job(step("zork up", name="Deploy")), "assumed"),
    ("go", job(step("zork up"), environment="web"), "assumed"),
    ("go", job(step("someone/zork-deploy@v1")), "assumed"),
    ("test-and-deploy", job(step("npm ci && zork up")), "assumed"),
    ("test", job(step("flyctl deploy", name="Test and deploy")), "assumed"),
    ("go", job(step("ssh app@shop.example 'cd /srv/shop && npm ci --production'", "SSH_KEY")), "assumed"),
    ("go", job(step("rsync -a --exclude test --exclude=dev . app@shop.example:/srv", "SSH_KEY")), "assumed"),
    ("go", job(step("scp site.tar app@shop.dev:/srv > /dev/null", "SSH_KEY")), "assumed"),
    ("deploy", job(step("aws s3 sync dist s3://shop", "AWS_SECRET_ACCESS_KEY")), "assumed"),
    ("deploy", job(step('curl -X POST "$DEPLOY_WEBHOOK"', "DEPLOY_WEBHOOK")), "assumed"),
    ("deploy", job(step('echo "$SSH_KEY" > key', "SSH_KEY"), step("bundle exec cap deploy", "")), "assumed"),
    ("deploy", job(step("zork deploy", ""), **{"runs-on": "self-hosted"}), "assumed"),
    ("go", job(step("git push https://heroku:$API_TOKEN@git.heroku.com/shop.git HEAD:main")), "assumed"),
    ("go", job(step("git remote add web dokku@shop.example:shop && git push web main", "SSH_KEY")), "assumed"),
    ("go", job(step('curl "$DEPLOY_HOOK_URL"', "DEPLOY_HOOK_URL")), "assumed"),
    ("deploy", job(step("docker compose up -d", ""), **{"runs-on": "self-hosted"}), "assumed"),
    ("deploy", job(step("docker compose up -d", "")), "no"),
    ("go", job(step('cp shop.jar /opt/shop && sudo systemctl start "$UNIT"', ""), **SERVER), "assumed"),
    ("go", job(step("pm2 reload shop", ""), **SERVER), "assumed"),
    ("go", job(step("sudo service shop restart", ""), **SERVER), "assumed"),
    ("go", job(step("sudo systemctl start docker && sudo service postgresql start", ""), **SERVER), "no"),
    ("go", job(step("systemctl status shop", ""), **SERVER), "no"),
    ("test", job(step("sudo systemctl restart shop", ""), **SERVER), "no"),
    ("go", job(step("sudo systemctl restart shop", "")), "no"),
    ("deploy", job(step("zork up", ""), environment="production", **SERVER), "unknown"),
    ("deploy", job(step("zork up", ""), environment="staging", **SERVER), "no"),
    ("go", job(step("zork up", "AZURE_OPENAI_KEY")), "no"),
    ("go", job(step("zork up", "MISTRAL_DB_PASSWORD")), "unknown"),
    ("publish", job(step("aws s3 sync public s3://shop", "AWS_SECRET_ACCESS_KEY")), "assumed"),
    ("go", job(step("ssh dev@shop.example /home/dev/up.sh", "SSH_KEY")), "assumed"),
    ("go", job(step("helm upgrade shop repo/shop --set preview.enabled=false", "KUBECONFIG")), "assumed"),
    ("go", job(step("zork build deploy --skip-tests", "DOCKER_HOST_SSH_KEY")), "assumed"),
    ("build", job(step("zork frob", "SSH_KEY")), "unknown"),
    ("deploy", job(step('curl -X POST "$WEBHOOK_URL"', "WEBHOOK_URL")), "assumed"),
    ("go", job(step("zork deploy --dry-run")), "no"),
    ("go", job(step("./gradlew build deploy")), "assumed"),
    ("go", job(step("mkdocs gh-deploy", "GH_TOKEN")), "no"),
    ("go", job(step("flyctl deploy", "CI_TOKEN")), "assumed"),
    ("go", job(step("zork up --stage production")), "named"),
    ("go", job(step("aws s3 sync dist s3://prod-site")), "named"),
    ("go", job(step("aws elbv2 delete-rule --rule-arn ${{ vars.PRODUCTION_RULE }}")), "named"),
    ("go", job(step("aws ecs update-service --service shop --cluster $CLUSTER")), "assumed"),
    ("go", job(step("aws ecs update-service --service shop --cluster $STAGING_CLUSTER")), "no"),
    ("go", job(step("wrangler d1 migrations apply db --remote")), "assumed"),
    ("go", job(step("wrangler d1 migrations apply db --remote --env staging")), "no"),
    ("go", job(step("flyctl deploy --config fly.production.toml")), "named"),
    ("go", job(step("flyctl deploy"), name="Deploy to production and staging"), "named"),
    ("deploy-staging", job(step("flyctl deploy --app shop-prod")), "named"),
    ("go", job(step("zork up"), environment="Production"), "named"),
    ("go", job(step("bundle exec kamal app exec 'rails db:seed'", name="Seed production")), "named"),
    ("go", job(step("zork up"), environment="production"), "scope"),
    ("go", job(step("flyctl deploy --config fly.staging.toml")), "no"),
    ("go", job(step("kamal deploy -d staging")), "no"),
    ("go", job(step("kamal build push")), "no"),
    ("go", job(step("zork deploy --app shop-test")), "no"),
    ("go", job(step("flyctl deploy", "STAGING_FLY_TOKEN")), "no"),
    ("go", job(step("flyctl deploy"), name="Deploy to test"), "no"),
    ("deploy", job(step("DEPLOY_ENV=qa zork up")), "no"),
    ("deploy", job(step("RAILS_ENV=production zork up"), environment="staging"), "no"),
    ("go", job(step("kubectl --context live apply -f app.yaml"), environment="staging"), "no"),
    ("go", job(step('vercel deploy --token "$API_TOKEN"')), "no"),
    ("deploy", job(step("zork up", "CODECOV_TOKEN")), "no"),
    ("deploy", job(step("zork up", "")), "no"),
    ("deploy", job(step("zork up --env production"), step("frob up --env staging")), "named"),
    ("go", job(step("zork deploy", "CARGO_TRACKER_DEPLOY_TOKEN")), "unknown"),
    ("go", job(step("zork deploy --prod", "LICENSE_PORTAL_TOKEN")), "unknown"),
    ("go", job(step("someone/deploy-ecs@v1", ""), environment="web", permissions={"id-token": "write"}), "assumed"),
    ("purge-prod", job(step('curl -X POST -H "Key: $API_TOKEN" https://cdn.example/all')), "no"),
    ("apply", job(step("someone/tools-setup@v1", "PROD_KEY"), step("someone/terraform-plan@v1", "PROD_KEY")), "no"),
    ("services-staging", {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": "inherit"}, "no"),
    ("scan", {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": {"KEY": "${{ secrets.A }}"}}, "no"),
    ("go", job(step("someone/zork@v1", ""), environment="production", permissions={"id-token": "write"}), "scope"),
    ("chat", job(step("someone/chat@v1", "BOT_PAT", **{"with": {"commands": "lock\ndeploy\n"}})), "no"),
    ("go", {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": {"KEY": "${{ secrets.A }}"}}, "unknown"),
    ("go", {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": {"GH_TOKEN": "${{ secrets.A }}"}}, "no"),
    ("go", {"uses": "other/shared/.github/workflows/api-docs.yml@v1", "secrets": {"KEY": "${{ secrets.A }}"}}, "no"),
    ("deploy", job(step("echo done"), environment="production"), "no"),
    ("build", job(step("npm run build:production")), "no"),
    ("e2e", job(step("zork run"), environment="production"), "no"),
    ("publish", job(step("zork upload", "NPM_TOKEN"), environment="release"), "no"),
    ("go", job(step("python manage.py migrate", "")), "no"),
    ("deploy", {"uses": "other/ci/.github/workflows/d.yml@v1", "with": {"env": "staging"}, "secrets": "inherit"}, "no"),
    ("go", {"uses": "other/ci/.github/workflows/d.yml@v1", "secrets": {"t": "${{ secrets.SNYK_TOKEN }}"}}, "no"),
    ("go", job(step("python sync.py")), "unknown"),
    ("go", job(step("heroku builds:create -a shop")), "assumed"),
    ("go", job(step("heroku container:login")), "no"),
    ("deploy", job(step("heroku zork:go -a shop")), "assumed"),
    ("go", job(step("kamal ${{ vars.COMMAND }}", "SSH_KEY")), "unknown"),
    ("go", job(step("aws ssm send-command --document-name up", "AWS_SECRET_ACCESS_KEY")), "assumed"),
    ("build", job(step("aws amplify start-job --app-id a", "AWS_SECRET_ACCESS_KEY")), "assumed"),
    ("build", job(step("aws ecr create-repository --repository-name a", "AWS_SECRET_ACCESS_KEY")), "no"),
    ("backup", job(step("aws s3 cp a.zip s3://shop", "AWS_SECRET_ACCESS_KEY")), "no"),
    ("build", job(step("npm test", ""), step("zork up")), "unknown"),
    ("deploy", job(step("zork up", "SLACK_DEPLOY_TOKEN")), "assumed"),
    ("deploy", job(step("zork up", "FLY_TOKEN_DISCORD_BOT")), "assumed"),
    ("deploy", job(step('curl -X POST "$SLACK_DEPLOY_WEBHOOK"', "SLACK_DEPLOY_WEBHOOK")), "no"),
    ("deploy", job(step('curl "$SHOP_WEBHOOK"', "SHOP_WEBHOOK")), "assumed"),
    ("go", job(step('curl "$DOKPLOY_WEBHOOK"', "DOKPLOY_WEBHOOK")), "assumed"),
    ("deploy", job(step("actions/deploy-pages@v4", "")), "assumed"),
    ("docs", job(step("actions/deploy-pages@v4", "")), "no"),
    ("go", job(step("npx gh-pages -d dist", "")), "unknown"),
    ("go", job(step("git push --force origin release", "")), "unknown"),
    ("deploy", job(step("git push --force origin production", "")), "named"),
    ("deploy-production", job(step("someone/merge-branch@v1", "")), "unknown"),
    ("deploy", job(step('curl "$DEPLOY_URL"', "DEPLOY_URL")), "assumed"),
    ("check", job(step('curl "$DEPLOY_URL"', "DEPLOY_URL")), "no"),
    ("apply-user-testing", job(step("terraform apply", "AWS_SECRET_ACCESS_KEY")), "no"),
    ("go", job(step("node prune-deployments.js")), "unknown"),
    ("go", job(step("zork up --service login-api", name="Deploy")), "assumed"),
    ("go", job(step("git push origin main", "")), "no"),
    ("go", job(step('pg_dump "$DATABASE_URL" -f all.dump', "DATABASE_URL")), "no"),
    ("deploy", job(step("python deploy.py", "GH_PAT")), "unknown"),
    ("deploy-production", job(step("zork deploy --from staging")), "unknown"),
    ("go", {"uses": "other/ci/.github/workflows/d.yml@v1", "secrets": "inherit"}, "unknown"),
]


@pytest.mark.parametrize(("name", "definition", "expected"), SINGLE_JOBS)
def test_the_only_job_of_a_repository(tmp_path, name, definition, expected):
    write(tmp_path, {name: definition})
    assert statuses(tmp_path) == {name: expected}


@pytest.mark.parametrize(
    ("on", "expected"),
    [
        ("workflow_dispatch", "assumed"),
        ({"release": {"types": ["published"]}}, "assumed"),
        ({"push": {"tags": ["v*"]}}, "assumed"),
        ({"push": {"branches": ["main", "develop"]}}, "assumed"),
        ({"push": {"branches": ["production"]}}, "named"),
        ({"push": {"branches": ["develop"]}, "workflow_dispatch": None}, "no"),
        ("pull_request", "unknown"),
    ],
)
def test_the_event_decides_about_an_unnamed_target(tmp_path, on, expected):
    write(tmp_path, {"go": job(step("flyctl deploy"))}, on)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize("tool", ["bundle exec kamal", "terraform"])
def test_a_typed_subcommand_can_deploy(tmp_path, tool):
    on = {"workflow_dispatch": {"inputs": {"command": {"type": "string"}}}}
    write(tmp_path, {"go": job(step(f"{tool} ${{{{ inputs.command }}}}", "SSH_KEY"))}, on)
    assert statuses(tmp_path) == {"go": "assumed"}


@pytest.mark.parametrize(
    ("script", "kind"),
    [("docker compose build web", "build"), ("sls package", "build"), ("coverage run manage.py test", "tests")],
)
def test_a_check_through_another_tool_counts(tmp_path, script, kind):
    assert [check.of for check in read_job(tmp_path, script).checks] == [kind]


def test_a_tag_that_is_named_after_the_commit_is_no_release(tmp_path):
    script = "docker build --push -t ghcr.io/my-org/shop:$SHA_TAG ."
    assert [each.tag_kind for each in read_job(tmp_path, script).publishes] == ["commit"]


def test_beside_named_production_only_a_shared_credential_is_assumed(tmp_path):
    write(tmp_path, {"web": job(step("flyctl deploy --app shop-prod"))})
    others = {"same": job(step("flyctl deploy")), "own": job(step("flyctl deploy", "OTHER_TOKEN"))}
    write(tmp_path, others, "workflow_dispatch", file="more")
    assert statuses(tmp_path) == {"web": "named", "same": "assumed", "own": "unknown"}


def test_an_unread_job_does_not_end_the_assumption(tmp_path):
    unread = {"uses": "other/ci/.github/workflows/d.yml@v1", "secrets": "inherit"}
    write(tmp_path, {"go": job(step("kubectl -n shop apply -f app.yaml", "KUBECONFIG")), "call": unread})
    assert defaults.assume(tmp_path)[0].scope.production.namespaces == ["shop"]


def test_a_declared_scope_excludes_other_targets(tmp_path):
    targets = {name: job(step("flyctl deploy"), environment=name) for name in ("live", "web", "prod-eu")}
    write(tmp_path, targets)
    assert statuses(tmp_path, DECLARED) == {"live": "scope", "web": "no", "prod-eu": "unknown"}


@pytest.mark.parametrize(
    "definition",
    [
        job(step("python sync.py")),
        job(step("flyctl deploy")),
        {"uses": "other/ci/.github/workflows/d.yml@v1", "secrets": "inherit"},
    ],
)
@pytest.mark.parametrize(("key", "expected"), [("jobs", "declared"), ("excluded_jobs", "no")])
def test_a_line_in_the_configuration_settles_a_job(tmp_path, definition, key, expected):
    write(tmp_path, {"go": definition})
    assert statuses(tmp_path, Scope(production=Production(**{key: ["main.yml/go"]}))) == {"go": expected}


def test_an_excluded_job_with_a_declared_target_stays_production(tmp_path):
    write(tmp_path, {"go": job(step("flyctl deploy"), environment="production")})
    assert statuses(tmp_path, Scope(production=Production(excluded_jobs=["*"]))) == {"go": "scope"}


def test_one_side_of_a_change_cannot_exclude_a_job():
    excluding = Scope(production=Production(excluded_jobs=["a/b"]))
    assert merge_production(Scope(), Scope()) == Scope()
    assert not merge_production(excluding, Scope()).production.excluded_jobs
    assert merge_production(excluding, excluding).production.excluded_jobs == ["a/b"]


def test_an_assumption_gives_a_finding_and_its_line_removes_it(tmp_path):
    write(tmp_path, {"ship": job(step("zork up"))})
    sources = "sources: {github_actions: {path: .github/workflows}}\n"
    (tmp_path / "auditor.yaml").write_text(sources)
    report = auditing.audit(tmp_path)
    assert "duties.production_gated" in auditing.controls_with(report, "fail")
    (tmp_path / "auditor.yaml").write_text(sources + next(each.line for each in report.assumed if "ship" in each.what))
    report = auditing.audit(tmp_path)
    assert {result.status for result in report.results if result.control == "duties.production_gated"} == {
        "not_applicable"
    }


@pytest.mark.parametrize(
    ("name", "command", "secret", "expected"),
    [
        ("go", "flyctl deploy", "API_TOKEN", "assumed"),
        ("ship", "zork up", "API_TOKEN", "assumed"),
        ("go", "zork up --stage production", "API_TOKEN", "named"),
        ("go", "kamal deploy -d staging", "API_TOKEN", "no"),
        ("ship", "zork up", "CODECOV_TOKEN", "no"),
        ("go", "python sync.py", "API_TOKEN", "unknown"),
    ],
)
def test_gocdnext_follows_the_same_rules(tmp_path, name, command, secret, expected):
    jobs = {name: {"stage": "last", "image": "alpine", "secrets": [secret], "script": [command]}}
    (tmp_path / ".gocdnext").mkdir()
    pipeline = {"name": "main", "when": {"event": ["push"]}, "stages": ["last"], "jobs": jobs}
    (tmp_path / ".gocdnext/main.yaml").write_text(json.dumps(pipeline, indent=1))
    assert statuses(tmp_path) == {name: expected}


def test_a_pull_request_does_not_have_the_name_of_a_branch(tmp_path):
    deploy = job(step("flyctl deploy"), environment="production", **{"if": "github.ref_name == 'main'"})
    write(tmp_path, {"test": job(step("pytest", "")), "deploy": deploy}, on="pull_request")
    assert statuses(tmp_path) == {"test": "no"}


def test_a_script_dispatches_to_its_own_repository(tmp_path):
    script = (
        "const { repo, owner } = context.repo; github.rest.repos.createDispatchEvent({owner, repo, event_type: 'a'})"
    )
    write(tmp_path, {"go": job(step("actions/github-script@v8", "", **{"with": {"script": script}}))})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert [dispatch.repository for dispatch in fact.dispatches] == [""]


def test_a_variable_from_an_earlier_step_names_the_target(tmp_path):
    choose = step("if [ -f a ]; then echo C=prod-eu >> $GITHUB_ENV; else echo C=dev-eu >> $GITHUB_ENV; fi", "")
    deploy = {
        "run": 'helm upgrade shop ./chart -n "$TARGET"',
        "env": {"TARGET": "${{ env.C }}", "K": "${{ secrets.K }}"},
    }
    write(tmp_path, {"go": job(choose, deploy)})
    assert statuses(tmp_path) == {"go": "named"}


def test_an_input_selects_production_only_for_pushes(tmp_path):
    inputs = {"with": {"production-deploy": "${{ github.event_name == 'push' }}"}}
    deploy = step("nwtgck/actions-netlify@v3", "NETLIFY_AUTH_TOKEN", **inputs)
    write(tmp_path, {"go": job(deploy)}, on={"push": {"branches": ["main"], "tags-ignore": ["**"]}, "pull_request": {}})
    targets = {
        name.partition("#")[2]: fact.touches[0].environment for name, fact in auditing.collect(tmp_path).job.items()
    }
    assert targets == {"main.yml (push)/go": "production", "main.yml (pull_request)/go": "preview"}


@pytest.mark.parametrize(
    ("test", "fails"), [("grep -Fx OK", True), ("jq -e .ok", True), ("grep -v OK", False), ("jq .", False)]
)
def test_a_smoke_test_checks_the_response(tmp_path, test, fails):
    write(tmp_path, {"go": job(step("flyctl deploy"), step(f"curl -s https://shop.example/health | {test}", ""))})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert [smoke.fails for smoke in fact.smokes] == [fails]


def test_the_job_that_builds_for_a_deployment_does_not_deploy(tmp_path):
    image = job(step("docker build -t shop .", ""), step("someone/retag@v1", "AWS_SECRET_ACCESS_KEY"))
    write(tmp_path, {"image": image, "deploy": job(step("flyctl deploy"))}, file="build-and-deploy")
    assert statuses(tmp_path) == {"image": "no", "deploy": "assumed"}


def test_an_unknown_action_logs_in_for_later_steps(tmp_path):
    login = step("someone/zork@v1", "", **{"with": {"token": "${{ secrets.DIGITALOCEAN_TOKEN }}"}})
    write(tmp_path, {"go": job(login, step("helm upgrade shop ./chart -n prod", ""))})
    assert [fact.authentication for fact in auditing.collect(tmp_path).job.values()] == ["secret"]


@pytest.mark.parametrize(
    ("command", "expected"),
    [("flyctl deploy", "unknown"), ("kamal deploy -d staging", "no"), ("zork deploy", "unknown")],
)
def test_another_component_of_a_production_pipeline(tmp_path, command, expected):
    write(tmp_path, {"site": job(step("zork deploy --prod", "SITE_TOKEN")), "api": job(step(command))})
    assert statuses(tmp_path) == {"site": "named", "api": expected}


@pytest.mark.parametrize(
    ("file", "app", "expected"),
    [("main", "${{ vars.APP }}", "scope"), ("deploy-staging", "${{ vars.APP }}", "no"), ("staging", "shop", "named")],
)
def test_the_default_slot_of_a_staging_workflow(tmp_path, file, app, expected):
    write(tmp_path, {"go": job(step("azure/webapps-deploy@v3", **{"with": {"app-name": app}}))}, file=file)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(("file", "expected"), [("azure-dev", "assumed"), ("deploy-azure-dev", "no")])
def test_the_name_of_a_product_is_no_environment(tmp_path, file, expected):
    write(tmp_path, {"go": job(step("azd deploy"))}, file=file)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(
    ("script", "count"),
    [
        ("ci/test-site.js", 1),
        ("ci/smoke.js", 1),
        ("site.test.js", 1),
        ("test/announce.js", 0),
        ("seed-test-data.js", 0),
        ("notify-integration.js", 0),
    ],
)
def test_a_test_script_after_a_deployment_is_a_smoke_test(tmp_path, script, count):
    write(tmp_path, {"go": job(step("flyctl deploy"), step(f"node {script}", ""))})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert len(fact.smokes) == count


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        (["zork cleanup"], ["change"]),
        (["zork cleanup", "zork frob"], ["change", "deploy"]),
        (["zork frob", "zork db upgrade"], ["change", "deploy", "migrate"]),
    ],
)
def test_each_unknown_command_adds_possible_changes(tmp_path, commands, expected):
    write(tmp_path, {"go": job(*(step(command, "AWS_SECRET_ACCESS_KEY") for command in commands))})
    assert [fact.possible_changes for fact in auditing.collect(tmp_path).job.values()] == [expected]


def test_the_unknown_tag_of_an_image_after_a_merge_is_a_gap(tmp_path):
    push = job(step('docker push "$IMAGE"', "REGISTRY_TOKEN"), **{"if": "github.event.pull_request.merged"})
    write(tmp_path, {"go": push}, {"pull_request": {"types": ["closed"]}})
    assert "job.publishes.tag" in {gap.kind for gap in auditing.collect(tmp_path).gaps}


@pytest.mark.parametrize(("environment", "expected"), [("staging", []), ("production", None)])
def test_a_staging_workflow_that_changes_production_can_release(tmp_path, environment, expected):
    jobs = {
        "image": job(step("zork push", "REGISTRY_TOKEN")),
        "go": job(step("flyctl deploy"), environment=environment),
    }
    write(tmp_path, jobs, file="staging")
    assert [fact.publishes for fact in auditing.collect(tmp_path).job.values() if fact.name == "image"] == [expected]


def test_a_step_for_production_in_a_staging_workflow(tmp_path):
    action = step("azure/webapps-deploy@v3", name="Deploy to production", **{"with": {"app-name": "${{ vars.APP }}"}})
    write(tmp_path, {"go": job(action)}, file="staging")
    assert statuses(tmp_path) == {"go": "named"}


@pytest.mark.parametrize(
    ("script", "count"), [("run_site_tests_now", 1), ("seed_test_data", 0), ("upload-test-log", 0)]
)
def test_a_script_that_only_serves_tests_is_no_smoke_test(tmp_path, script, count):
    write(tmp_path, {"go": job(step("flyctl deploy"), step(f"python {script}.py", ""))})
    assert [len(fact.smokes) for fact in auditing.collect(tmp_path).job.values()] == [count]


@pytest.mark.parametrize(
    ("name", "file", "expected"), [("helm", "apply", "unknown"), ("go", "helm", "unknown"), ("docs", "apply", "no")]
)
def test_an_unread_call_for_helm_may_deploy(tmp_path, name, file, expected):
    secrets = {"KUBECONFIG": "${{ secrets.KUBECONFIG }}"}
    write(tmp_path, {name: {"uses": f"someone/shared/.github/workflows/{file}.yml@v1", "secrets": secrets}})
    assert statuses(tmp_path) == {name: expected}


def test_the_default_of_a_chosen_environment_does_not_exclude_production(tmp_path):
    name = "${{ inputs.environment || 'dev' }}"
    on = {"workflow_dispatch": {"inputs": {"environment": {"type": "environment"}}}}
    write(tmp_path, {"go": job(step(f"zork deploy --service shop-{name}"), environment=name)}, on)
    assert statuses(tmp_path) == {"go": "assumed"}


@pytest.mark.parametrize(("cluster", "expected"), [("team-playground", "assumed"), ("team-staging", "no")])
def test_the_only_deployment_has_an_ambiguous_target(tmp_path, cluster, expected):
    write(tmp_path, {"go": job(step(f"helm upgrade shop ./chart --kube-context {cluster}"))})
    assert statuses(tmp_path) == {"go": expected}


def test_another_environment_uploads_with_the_key_of_production(tmp_path):
    for name in ("production", "staging"):
        upload = step(f"aws s3 sync dist s3://shop-{name}", "AWS_SECRET_ACCESS_KEY")
        write(tmp_path, {"go": job(upload)}, file=name)
    results = [result for result in auditing.audit(tmp_path).results if result.control == "credentials.scoped"]
    assert ["staging.yml" in result.subject for result in results if result.status == "fail"] == [True]


def test_a_site_has_previews_for_pull_requests(tmp_path):
    write(tmp_path, {"go": job(step("azure/static-web-apps-deploy@v1"))}, on=MAIN | {"pull_request": {}})
    jobs = auditing.collect(tmp_path).job
    assert {name.partition("#")[2]: fact.touches[0].environment for name, fact in jobs.items()} == {
        "main.yml (push)/go": "production",
        "main.yml (pull_request)/go": "preview",
    }


@pytest.mark.parametrize(("option", "expected"), [("--restart always", "assumed"), ("--rm", "no")])
def test_a_container_outlives_its_job_on_an_own_runner(tmp_path, option, expected):
    write(tmp_path, {"go": job(step(f"docker run -d {option} shop", ""), **{"runs-on": "self-hosted"})})
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(("secret", "expected"), [("SSH_KEY", "assumed"), ("OTHER_SSH_KEY", "unknown")])
def test_a_typed_command_with_the_key_of_production(tmp_path, secret, expected):
    write(tmp_path, {"ship": job(step("kamal deploy -d production", "SSH_KEY"))})
    on = {"workflow_dispatch": {"inputs": {"command": {"type": "string"}}}}
    write(tmp_path, {"go": job(step("${{ inputs.command }}", secret))}, on, "console")
    assert statuses(tmp_path) == {"ship": "named", "go": expected}


def test_an_entry_in_a_change_log_is_no_deployment(tmp_path):
    entry = step("someone/changes@v1", name="Create a change log", **{"with": {"environment": "prod"}})
    write(tmp_path, {"go": job(entry)})
    assert statuses(tmp_path) == {"go": "no"}


def test_a_push_to_heroku_does_not_wait_for_the_dynos(tmp_path):
    write(tmp_path, {"go": job(step("git push https://heroku:$API_TOKEN@git.heroku.com/shop.git HEAD:main"))})
    assert "rollouts.watched" in auditing.controls_with(auditing.audit(tmp_path), "fail")


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("rsync -a dist/ ${{ secrets.USER }}@${{ vars.HOST }}:${{ vars.FOLDER }}/", "assumed"),
        ("rsync -a dist/ ${{ secrets.TARGET }}", "assumed"),
        ("sftp -b commands shop", "assumed"),
        ("rsync -a dist/ $RUNNER_TEMP", "no"),
        ("rsync -a dist/ site/", "no"),
    ],
)
def test_a_copy_to_a_server(tmp_path, command, expected):
    write(tmp_path, {"go": job(step(command, "SSH_KEY"))})
    assert statuses(tmp_path) == {"go": expected}


def site(secret: str) -> dict:
    return job(step("vercel deploy --prod", secret))


@pytest.mark.parametrize(
    ("file", "secret", "expected"),
    [
        ("staging", "OTHER_TOKEN", "unknown"),
        ("storybook", "OTHER_TOKEN", "unknown"),
        ("staging", "API_TOKEN", "scope"),
        ("admin", "OTHER_TOKEN", "scope"),
    ],
)
def test_the_main_site_of_another_project(tmp_path, file, secret, expected):
    write(tmp_path, {"web": site("API_TOKEN")})
    write(tmp_path, {"go": site(secret)}, file=file)
    assert statuses(tmp_path) == {"web": "scope", "go": expected}


def test_the_only_site_is_production_whatever_its_name(tmp_path):
    write(tmp_path, {"go": site("API_TOKEN")}, file="docs")
    assert statuses(tmp_path) == {"go": "scope"}


@pytest.mark.parametrize(
    ("branch", "file", "expected"),
    [
        ("kim_*", "more", "unknown"),
        ("release/*", "more", "assumed"),
        ("main", "docs", "unknown"),
        ("main", "more", "assumed"),
    ],
)
def test_a_side_job_with_the_key_of_production(tmp_path, branch, file, expected):
    write(tmp_path, {"web": job(step("flyctl deploy --app shop-prod"))})
    write(tmp_path, {"go": job(step("flyctl deploy"))}, {"push": {"branches": [branch]}}, file)
    assert statuses(tmp_path) == {"web": "named", "go": expected}
    if expected == "unknown":
        assert "credentials.scoped" in auditing.controls_with(auditing.audit(tmp_path), "unknown")


@pytest.mark.parametrize(("secret", "expected"), [("PROD_GOOGLE_CLIENT_ID", "no"), ("PROD_AWS_SECRET_KEY", "scope")])
def test_a_setting_of_production_gives_no_access(tmp_path, secret, expected):
    write(tmp_path, {"go": job(step("serverless deploy", secret))}, file="staging")
    assert statuses(tmp_path) == {"go": expected}


def test_an_unread_call_that_is_named_as_a_production_deployment(tmp_path):
    write(tmp_path, {"deploy-prod": call("deploy", secrets={"key": "${{ secrets.KUBECONFIG }}"})})
    assert statuses(tmp_path) == {"deploy-prod": "named"}
    report = auditing.audit(tmp_path)
    assert "credentials.workload_identity" in auditing.controls_with(report, "fail")
    assert {
        "digests.deploy_by_digest",
        "digests.preflight_match",
        "duties.production_gated",
        "rollouts.smoke_and_rollback",
        "rollouts.watched",
    } <= set(auditing.controls_with(report, "unknown"))


@pytest.mark.parametrize(("on", "expected"), [("issue_comment", "no"), (MAIN, "unknown")])
def test_an_unread_call_with_only_an_identity(tmp_path, on, expected):
    write(tmp_path, {"go": call("assistant", permissions={"id-token": "write"})}, on)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize("condition", ["always() && needs.web.result == 'failure'", "failure()"])
def test_a_job_that_runs_only_after_a_failure(tmp_path, condition):
    jobs = {
        "preview": job(step("echo", ""), **{"if": "github.event_name == 'pull_request'"}),
        "web": job(step("flyctl deploy --app shop-prod"), needs="preview", **{"if": "always()"}),
        "undo": job(step("helm rollback shop -n prod", "KUBECONFIG"), needs="web", **{"if": condition}),
    }
    write(tmp_path, jobs)
    assert statuses(tmp_path) == {"web": "named", "undo": "scope"}


@pytest.mark.parametrize(
    ("keys", "tag", "expected"),
    [
        ({"environment": "web"}, "latest", "assumed"),
        ({"name": "Production"}, "latest", "assumed"),
        ({"environment": "staging"}, "latest", "no"),
        ({"environment": "release"}, "latest", "no"),
        ({"environment": "web"}, "1.2.3", "no"),
        ({}, "latest", "no"),
        ({}, "production", "assumed"),
    ],
)
def test_a_platform_can_pull_the_pushed_image(tmp_path, keys, tag, expected):
    steps = step("zork assets", "AWS_SECRET_ACCESS_KEY"), step(f"docker build --push -t r.example/shop:{tag} .", "")
    write(tmp_path, {"go": job(*steps, **keys)})
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize("secret", ["AWS_SECRET_KEY", "OTHER_AWS_SECRET_KEY"])
def test_an_unexplained_change_is_a_question_with_any_credential(tmp_path, secret):
    write(tmp_path, {"web": job(step("aws s3 sync dist s3://shop-prod", "AWS_SECRET_KEY"))}, file="deploy")
    write(tmp_path, {"go": job(step("aws autoscaling set-desired-capacity --desired-capacity 1", secret))})
    assert statuses(tmp_path) == {"web": "named", "go": "unknown"}


@pytest.mark.parametrize(("name", "expected"), [("backup", "no"), ("backup-and-restore", "scope"), ("ping", "no")])
def test_a_job_that_only_reads_production(tmp_path, name, expected):
    write(tmp_path, {name: job(step("someone/zork@v1"), environment="production")})
    assert statuses(tmp_path) == {name: expected}


def test_a_dispatch_to_an_unread_repository_is_a_question_whatever_its_name(tmp_path):
    write(tmp_path, {"web": job(step("flyctl deploy --app shop-prod"))}, file="web")
    write(tmp_path, {"notify": job(step("gh api repos/other/app/dispatches -f event_type=new", "GH_TOKEN"))})
    assert "job.touches.production" in {gap.kind for gap in auditing.collect(tmp_path).gaps}


@pytest.mark.parametrize(
    ("command", "secret", "verb"),
    [
        ("node send-mails.js", "DATABASE_URL", "change"),
        ("node deploy.js", "DATABASE_URL", "deploy"),
        ("node up.js", "AWS_SECRET_ACCESS_KEY", "deploy"),
    ],
)
def test_a_task_of_the_application_is_no_deployment(tmp_path, command, secret, verb):
    write(tmp_path, {"go": job(step(command, secret), environment="production")})
    assert [touch.verb for fact in auditing.collect(tmp_path).job.values() for touch in fact.touches] == [verb]


@pytest.mark.parametrize(
    ("name", "has_deployment", "expected"), [("lint", False, "no"), ("build", True, "no"), ("build", False, "unknown")]
)
def test_an_unread_call_with_all_secrets_that_is_named_like_other_work(tmp_path, name, has_deployment, expected):
    others = {"deploy": job(step("flyctl deploy"))} if has_deployment else {}
    write(tmp_path, {name: call(name, secrets="inherit"), **others})
    assert statuses(tmp_path)[name] == expected


def test_the_name_of_a_copied_job_does_not_outweigh_its_workflow_and_command(tmp_path):
    write(tmp_path, {"deploy-production": job(step("firebase deploy --only hosting:staging"))}, file="staging")
    assert statuses(tmp_path) == {"deploy-production": "no"}


@pytest.mark.parametrize(("branch", "expected"), [("production", "no"), ("main", "unknown")])
def test_a_workflow_deploys_the_pushed_branch(tmp_path, branch, expected):
    write(tmp_path, {"web": job(step("flyctl deploy --app shop-prod"))}, {"push": {"branches": [branch]}}, "web")
    write(tmp_path, {"go": job(step("git push origin production", ""))}, "workflow_dispatch")
    assert statuses(tmp_path) == {"web": "named", "go": expected}


@pytest.mark.parametrize(("own_image", "expected"), [(True, {"production.yml"}), (False, {"testing.yml"})])
def test_the_image_of_another_environment_is_no_release(tmp_path, own_image, expected):
    build = step("docker build --push -t r.example/shop:1.2.3 .", "")
    deploy = step("gcloud run deploy shop --image r.example/shop:1.2.3", "GCP_KEY")
    write(tmp_path, {"go": job(build, deploy, environment="test")}, "workflow_dispatch", "testing")
    own = [{**each, "run": each["run"].replace("shop:", "shop-live:")} for each in (build, deploy)]
    steps = own if own_image else [deploy]
    write(tmp_path, {"go": job(*steps, environment="production")}, "workflow_dispatch", "production")
    results = [result for result in auditing.audit(tmp_path).results if result.control.endswith("release_signs_digest")]
    assert {result.subject.partition("#")[2].partition("/")[0] for result in results} == expected


def test_cloudflare_pages_has_previews_for_pull_requests(tmp_path):
    deploy = step("cloudflare/wrangler-action@v3", **{"with": {"command": "pages deploy dist"}})
    write(tmp_path, {"go": job(deploy)}, on=MAIN | {"pull_request": {}})
    assert sorted(fact.touches[0].environment for fact in auditing.collect(tmp_path).job.values()) == [
        "preview",
        "production",
    ]


@pytest.mark.parametrize(
    ("script", "secrets"),
    [
        ("docker login -p ${{ secrets.REGISTRY_PASSWORD }}", ["REGISTRY_PASSWORD"]),
        ("echo ${{ secrets.REGISTRY_PASSWORD }} | docker login --password-stdin", []),
        ("aws ecs update-service --service ${{ secrets.TARGET }}", []),
        ("zork up --name ${{ secrets.API_TOKEN }}", ["API_TOKEN"]),
    ],
)
def test_a_secret_in_the_arguments_on_a_server(tmp_path, script, secrets):
    write(tmp_path, {"go": job(step("appleboy/ssh-action@v1", "", **{"with": {"script": script}}))})
    assert [each.secret for fact in auditing.collect(tmp_path).job.values() for each in fact.disclosures] == secrets


@pytest.mark.parametrize(("source", "expected"), [("build/", "pass"), ("shop.jar", "fail")])
def test_an_action_that_copies_files_needs_no_wait(tmp_path, source, expected):
    write(tmp_path, {"deploy": job(step("appleboy/scp-action@v1", "SSH_KEY", **{"with": {"source": source}}))})
    assert "rollouts.watched" in auditing.controls_with(auditing.audit(tmp_path), expected)


def test_wrangler_deploys_a_preview_for_a_pull_request(tmp_path):
    write(tmp_path, {"go": job(step("npx wrangler pages deploy dist"))}, on=MAIN | {"pull_request": {}})
    jobs = auditing.collect(tmp_path).job
    assert [name.partition("#")[2] for name, fact in jobs.items() if fact.touches[0].production] == [
        "main.yml (push)/go"
    ]


@pytest.mark.parametrize(("app", "expected"), [("staging-shop", "no"), ("shop", "assumed"), ("shop-prod", "named")])
def test_the_app_in_the_configuration_of_fly(tmp_path, app, expected):
    (tmp_path / "fly.toml").write_text(f"app = '{app}'\n")
    write(tmp_path, {"go": job(step("flyctl deploy"))})
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize("line", ['"::set-output name=stage::staging"', '"##[set-output name=stage;]staging"'])
def test_the_deprecated_commands_for_outputs(tmp_path, line):
    choose = job(step(f"echo {line}", "", id="s"), outputs={"stage": "${{ steps.s.outputs.stage }}"})
    deploy = job(step("flyctl deploy"), needs="choose", environment="${{ needs.choose.outputs.stage }}")
    write(tmp_path, {"choose": choose, "go": deploy})
    assert statuses(tmp_path) == {"choose": "no", "go": "no"}


def test_a_version_that_contains_the_commit_is_no_release(tmp_path):
    version = step('echo "VERSION=main-$(echo $GITHUB_SHA | cut -c 1-6)" >> $GITHUB_ENV', "")
    inputs = {"with": {"push": True, "tags": "r.example/shop:${{ env.VERSION }}"}}
    write(tmp_path, {"go": job(version, step("docker/build-push-action@v6", "", **inputs))})
    assert [each.tag_kind for fact in auditing.collect(tmp_path).job.values() for each in fact.publishes] == ["commit"]


@pytest.mark.parametrize(("other", "has_tag"), [("echo", False), ('echo "${{ github.ref_name }}"', True)])
def test_tags_are_no_pipeline_of_their_own_if_they_only_do_less(tmp_path, other, has_tag):
    deploy = job(step("flyctl deploy"), **{"if": "github.ref == 'refs/heads/main'"})
    write(tmp_path, {"test": job(step(other, "")), "go": deploy}, "push")
    assert any("(tag)" in name for name in auditing.collect(tmp_path).job) == has_tag


def test_a_build_for_a_deployment_does_not_deploy(tmp_path):
    build = job(step("someone/build-for-deploy@v1"), name="Build and deploy image")
    write(tmp_path, {"build": build, "deploy": job(step("flyctl deploy"), needs="build")})
    assert statuses(tmp_path) == {"build": "no", "deploy": "assumed"}


def test_each_choice_of_a_target_is_evaluated(tmp_path):
    on = {"workflow_dispatch": {"inputs": {"environment": {"type": "choice", "options": ["testnet", "mainnet"]}}}}
    write(tmp_path, {"go": job(step("helm upgrade shop ./chart -n shop-${{ inputs.environment }}", "KUBECONFIG"))}, on)
    evidence = auditing.collect(tmp_path)
    assert {
        touch.namespace: on_production(touch, evidence.scope)
        for fact in evidence.job.values()
        for touch in fact.touches
    } == {"shop-testnet": False, "shop-mainnet": True}


def test_the_prefix_of_a_tag_does_not_outweigh_the_name_of_the_workflow(tmp_path):
    deploy = step("gcloud run deploy shop --image r.example/shop:dev-${{ github.sha }}", "GCP_KEY")
    write(tmp_path, {"go": job(deploy, step("gcloud run services update shop", "GCP_KEY"))}, file="deploy-prod")
    assert "digests.deploy_by_digest" in auditing.controls_with(auditing.audit(tmp_path), "fail")


@pytest.mark.parametrize(("body", "expected"), [("", "fail"), ("-d ${{ steps.image.outputs.digest }}", "unknown")])
def test_a_request_without_a_digest_deploys_a_tag(tmp_path, body, expected):
    build = step("docker build --push -t r.example/shop:latest .", "")
    write(tmp_path, {"deploy": job(build, step(f'curl -X POST {body} "$DEPLOY_HOOK"', "DEPLOY_HOOK"))})
    assert "digests.deploy_by_digest" in auditing.controls_with(auditing.audit(tmp_path), expected)


@pytest.mark.parametrize("source", ["inputs", "matrix"])
def test_only_the_staging_variant_names_its_target(tmp_path, source):
    stages = ["staging", "production"]
    on = {"workflow_dispatch": {"inputs": {"environment": {"type": "choice", "options": stages}}}}
    flag = f"${{{{ {source}.environment == 'staging' && '-d staging' || '' }}}}"
    matrix = {"strategy": {"matrix": {"environment": stages}}} if source == "matrix" else {}
    write(tmp_path, {"go": job(step(f"kamal deploy {flag}", "SSH_KEY"), **matrix)}, on)
    assert statuses(tmp_path)["go"] in {"assumed", "named"}


@pytest.mark.parametrize("on", [MAIN, "workflow_dispatch"])
def test_a_twin_with_its_own_key_is_a_question(tmp_path, on):
    write(tmp_path, {"web": job(step("flyctl deploy --app shop-prod"))}, {"push": {"branches": ["live"]}}, "web")
    write(tmp_path, {"go": job(step("flyctl deploy", "OTHER_TOKEN"))}, on)
    assert statuses(tmp_path) == {"web": "named", "go": "unknown"}


@pytest.mark.parametrize("program", ["docker compose", "docker-compose"])
def test_compose_pushes_the_images_of_its_file(tmp_path, program):
    services = {"web": {"build": ".", "image": "r.example/shop"}, "db": {"image": "postgres"}}
    (tmp_path / "release.yml").write_text(json.dumps({"services": services}))
    fact = read_job(tmp_path, f"{program} -f release.yml build\n{program} -f release.yml push")
    assert [(each.image, each.tag, each.by) for each in fact.publishes] == [("r.example/shop", "latest", "build")]


@pytest.mark.parametrize(
    ("first", "expected"),
    [
        ("docker compose pull", "fail"),
        ("export A=${{ steps.a.outputs.digest }}", "unknown"),
        ("docker compose build", None),
    ],
)
def test_a_server_pulls_the_mutable_tag_of_the_run(tmp_path, first, expected):
    build = step("docker build --push -t r.example/shop:latest .", "")
    deploy = step("appleboy/ssh-action@v1", "SSH_KEY", **{"with": {"script": f"{first}\ndocker compose up -d"}})
    write(tmp_path, {"deploy": job(build, deploy)})
    results = [
        result.status for result in auditing.audit(tmp_path).results if result.control.endswith("deploy_by_digest")
    ]
    assert results == [expected or "not_applicable"]


def test_the_removal_of_other_images_changes_production(tmp_path):
    write(tmp_path, {"delete-images": job(step("aws s3 rm --recursive s3://shop-prod/photos", "AWS_SECRET_KEY"))})
    assert statuses(tmp_path) == {"delete-images": "named"}


@pytest.mark.parametrize(("name", "keys"), [("deploy", {}), ("go", {"environment": "production"})])
def test_a_deployment_can_run_before_the_build_of_an_image(tmp_path, name, keys):
    steps = step("zork up", "AWS_SECRET_ACCESS_KEY"), step("docker build --push -t r.example/shop:1.2.3 .", "")
    write(tmp_path, {name: job(*steps, **keys)})
    assert statuses(tmp_path)[name] in {"assumed", "scope"}


def test_an_unread_call_with_all_secrets_can_release_beside_a_deployment(tmp_path):
    write(tmp_path, {"build-and-release": call("service", secrets="inherit"), "deploy": job(step("flyctl deploy"))})
    assert statuses(tmp_path)["build-and-release"] == "unknown"


def test_the_report_states_that_a_job_is_assumed_not_to_change_production(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy"), environment="production")}, {"push": {"tags": ["v*"]}})
    write(tmp_path, {"go": job(step("flyctl deploy", "OTHER_TOKEN"), environment="mars")}, file="mars")
    line = f"services: {{{tmp_path.name}: {{jobs: [main.yml/deploy, mars.yml/go]}}}}"
    assert line in [each.line for each in auditing.audit(tmp_path).assumed]


def test_a_secret_in_a_script_that_ssh_sends(tmp_path):
    script = "ssh app@shop.example <<EOF\ndocker login -p ${{ secrets.REGISTRY_PASSWORD }}\nEOF"
    assert [each.secret for each in read_job(tmp_path, script).disclosures] == ["REGISTRY_PASSWORD"]


def test_the_server_runs_the_compose_file_that_the_job_has_copied(tmp_path):
    (tmp_path / "compose.prod.yml").write_text("services:\n  web:\n    image: r.example/shop:stable\n")
    script = "scp compose.prod.yml app@shop.example:/srv/compose.yml\nssh app@shop.example docker compose up -d"
    assert [image.trace.kind for touch in read_job(tmp_path, script).touches for image in touch.images] == ["tag"]
