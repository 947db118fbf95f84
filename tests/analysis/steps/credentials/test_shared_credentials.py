"""Which secrets are credentials, and which steps and jobs receive them."""

import json

import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import MAIN, job, statuses, step, write

ARGUMENTS, SCOPED, REQUESTS = "credentials.not_on_argv", "credentials.scoped", "pipelines.pr_never_publishes"
IDENTITY = "credentials.workload_identity"
LEAK = "curl -H 'Authorization: Bearer ${{ secrets.API_TOKEN }}' https://shop.example"
DEPLOY = step("flyctl deploy", "FLY_API_TOKEN")


@pytest.mark.parametrize(
    ("condition", "status"),
    [
        ("steps.missing.outputs.data == 'true'", None),
        ("steps.missing.outcome == 'success'", None),
        ("needs.missing.outputs.data", None),
        ("steps.missing.outputs.data != 'true'", "fail"),
        ("steps.missing.outputs.data || vars.FORCE", "fail"),
        ("steps.CHANGES.outputs.data == 'true'", "fail"),
        ("contains(steps.*.outcome, 'success')", "fail"),
        ("needs.first.outputs.data", "fail"),
    ],
)
def test_a_step_that_depends_on_a_missing_step_or_job_never_runs(tmp_path, condition, status):
    changes = step("./changes.sh", "", id="changes")
    first = job(changes, outputs={"data": "${{ steps.changes.outputs.data }}"})
    write(tmp_path, {"first": first, "load": job(changes, step(LEAK, "", **{"if": condition}), needs="first")})
    assert results(tmp_path, ARGUMENTS).get("load") == status


@pytest.mark.parametrize("index", ["matrix.key", "format('{0}_TOKEN', matrix.site)"])
def test_a_secret_that_the_matrix_selects_is_an_argument(tmp_path, index):
    script = f'link=$(curl -H "Authorization: Bearer ${{{{ secrets[{index}] }}}}" -d "at=`date`" shop.example | jq .a)'
    legs = [{"key": "EU_TOKEN", "site": "EU"}, {"key": "US_TOKEN", "site": "US"}]
    write(tmp_path, {"check": job(step(script, ""), strategy={"matrix": {"include": legs}})})
    found = messages(tmp_path, ARGUMENTS)
    assert "`EU_TOKEN`" in found
    assert "`US_TOKEN`" in found


@pytest.mark.parametrize(
    ("command", "name", "status"),
    [
        ("oc login --server=$X", "PLATFORM", "pass"),
        ("argocd app list --server $X", "PLATFORM", "pass"),
        ("certbot renew --email $X", "CONTACT", "pass"),
        ("curl -X POST $X/api/v1/jobs", "PLATFORM", "pass"),
        ("curl -X POST $X/api/v1/jobs", "PLATFORM_TOKEN", "fail"),
        ("curl $X/start", "PING", "fail"),
        ("curl https://shop.example/$X/api/v1", "PLATFORM", "fail"),
        ("tool --server-password $X", "PLATFORM", "fail"),
    ],
)
def test_an_address_may_be_an_argument(tmp_path, command, name, status):
    write(tmp_path, {"check": job(step(command.replace("$X", f"${{{{ secrets.{name} }}}}"), ""))})
    assert results(tmp_path, ARGUMENTS) == {"check": status}


@pytest.mark.parametrize(
    ("name", "is_credential"),
    [
        ("PROD_CONTACT_EMAIL", False),
        ("PROD_MAIL_FROM", False),
        ("PROD_SERVER", False),
        ("PROD_EMAIL_PASSWORD", True),
        ("PROD_SSH_KEY_SERVER", True),
    ],
)
def test_an_address_is_no_production_secret(tmp_path, name, is_credential):
    write(tmp_path, {"deploy": job(DEPLOY)})
    write(tmp_path, {"test": job(step("npx vitest run", name))}, "pull_request", "checks")
    assert [name in messages(tmp_path, control) for control in (SCOPED, REQUESTS)] == [is_credential] * 2


def log_in(**inputs: str) -> dict:
    return {"uses": "docker/login-action@v3", "with": {"password": "${{ secrets.PUSH_PASSWORD }}", **inputs}}


HOOK = step('curl -X POST "$DEPLOY_HOOK"', "DEPLOY_HOOK")
BY_SCRIPT = step('echo "$PUSH_PASSWORD" | docker login -u ci.bot --password-stdin r.example.com', "PUSH_PASSWORD")


@pytest.mark.parametrize(
    ("login", "image", "deployment", "status"),
    [
        (log_in(registry="r.example.com/team"), "r.example.com/shop", HOOK, "fail"),
        (BY_SCRIPT, "r.example.com/shop", HOOK, "fail"),
        (log_in(), "team/shop", HOOK, "fail"),
        (log_in(), "${{ vars.OWNER }}/shop", HOOK, "fail"),
        (log_in(), "r.example.com/shop", HOOK, "pass"),
        (BY_SCRIPT, "team/shop", HOOK, "pass"),
        (log_in(), "team/shop", DEPLOY, "pass"),
        (log_in(), "team/shop", step("actions/deploy-pages@v4", ""), "pass"),
    ],
)
def test_the_password_that_publishes_a_release_is_a_production_credential(tmp_path, login, image, deployment, status):
    write(tmp_path, {"deploy": job(deployment)})
    push = step(f"docker build --push -t {image}:${{{{ github.ref_name }}}} .", "")
    write(tmp_path, {"publish": job(login, push)}, {"push": {"tags": ["v*"]}}, "image")
    write(tmp_path, {"test": job(step("npx vitest run", "PUSH_PASSWORD"))}, "pull_request", "checks")
    assert results(tmp_path, REQUESTS)["test"] == status
    assert ("publishes an image for production" in messages(tmp_path, SCOPED)) == (status == "fail")
    assert results(tmp_path, SCOPED).get("publish#PUSH_PASSWORD", "pass") == "pass"


@pytest.mark.parametrize(
    ("reading", "status"),
    [
        (step("someone/load-secrets-action@v1", "STORE_TOKEN"), "fail"),
        (step('echo "$VAULT_TOKEN" > ~/.vault-token', "VAULT_TOKEN"), "fail"),
        (step('echo "$MAPS_TOKEN" > .env', "MAPS_TOKEN"), "pass"),
    ],
)
def test_the_token_of_a_secret_manager_is_only_for_production_jobs(tmp_path, reading, status):
    write(tmp_path, {"deploy": job(reading, DEPLOY, environment="production")})
    write(tmp_path, {"label": job(reading, step("gh issue list", ""))}, "issues", "issues")
    assert results(tmp_path, SCOPED)[f"label#{next(iter(reading['env']))}"] == status
    (service,) = auditing.collect(tmp_path).service.values()
    assert not any(path.most for path in service.paths)  # its values may only configure the application


@pytest.mark.parametrize(
    ("name", "status"),
    [
        ("staging-${{ github.event.pull_request.number }}", "fail"),
        ("${{ format('pr-{0}', github.event.number) }}", "fail"),
        ("${{ vars.PREFIX }}-${{ github.event.number }}", "fail"),
        ("${{ vars.TARGET || format('pr-{0}', github.event.number) }}", "unknown"),
        ("staging-${{ github.head_ref }}", "fail"),
        ("${{ github.head_ref }}", "unknown"),
    ],
)
def test_an_environment_for_each_pull_request_has_no_protection(tmp_path, name, status):
    write(tmp_path, {"deploy": job(DEPLOY, environment="production")})
    preview = job(step("flyctl deploy --app shop-preview", "FLY_API_TOKEN"), environment=name)
    write(tmp_path, {"preview": preview}, "pull_request", "preview")
    assert results(tmp_path, SCOPED)["preview#FLY_API_TOKEN"] == status
    assert results(tmp_path, REQUESTS)["preview"] == status


@pytest.mark.parametrize(("name", "is_change"), [("Smoke test", False), ("Deploy and smoke test", True), ("", True)])
def test_a_smoke_test_that_sends_data_is_no_known_change(tmp_path, name, is_change):
    request = step('curl -X POST -H "Authorization: $PROD_TOKEN" https://shop.example/links', "PROD_TOKEN", name=name)
    write(tmp_path, {"check": job(request)}, "workflow_dispatch")
    assert (statuses(tmp_path)["check"] not in {"no", "unknown"}) == is_change


@pytest.mark.parametrize(("digest", "is_key"), [("needs.build.outputs.digest", True), ("vars.DIGEST", False)])
def test_a_job_of_another_stage_can_publish_the_production_image(tmp_path, digest, is_key):
    push = {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "team/shop:main"}}
    build = job(log_in(), push, environment="dev", outputs={"digest": "${{ steps.push.outputs.digest }}"})
    deploy = step(f"kubectl set image deploy/shop shop=team/shop@${{{{ {digest} }}}}", "KUBECONFIG")
    write(tmp_path, {"build": build, "deploy": job(deploy, needs="build", environment="production")})
    assert ("PUSH_PASSWORD" in messages(tmp_path, "credentials.workload_identity")) == is_key


def write_with_variables(root, jobs: dict, *secrets: str) -> None:
    write(root, jobs)
    variables = {name: f"${{{{ secrets.{name} }}}}" for name in secrets}
    (root / ".github/workflows/main.yml").write_text(json.dumps({"on": MAIN, "env": variables, "jobs": jobs}, indent=1))


def fixes(root, control: str) -> str:
    found = auditing.audit_control(root, control)
    return " ".join(finding.fix for result in found for finding in result.findings)


@pytest.mark.parametrize(
    ("target", "fails"), [({}, True), ({"ref": "dev"}, False), ({"repository": "my-org/other-gitops"}, False)]
)
def test_a_token_that_pushes_to_the_branch_of_production_counts_in_every_environment(tmp_path, target, fails):
    for stage, own in {"prod": {}, "dev": target}.items():
        inputs = {"repository": "my-org/gitops", "token": "${{ secrets.PUSH_TOKEN }}", **own}
        push = step(f"cd overlays/{stage}\nkustomize edit set image web=web:1\ngit commit -am new\ngit push", "")
        steps = step("actions/checkout@v4", "", **{"with": inputs}), push
        write(tmp_path, {stage: job(*steps, environment=stage)}, file=stage)
    assert results(tmp_path, SCOPED).get("dev#PUSH_TOKEN") == ("fail" if fails else None)
    assert ("pushes to the same branch" in messages(tmp_path, SCOPED)) == fails
    assert "GITHUB_TOKEN" not in fixes(tmp_path, IDENTITY)


@pytest.mark.parametrize(
    ("title", "key"),
    [
        ("Deploy to Zork.io", "ZORK_TOKEN"),
        *((f"Deploy {text}", "GCP_SA_KEY") for text in ("Zork", "to production", "to Europe")),
    ],
)
def test_the_target_in_the_name_of_a_step_shows_its_key(tmp_path, title, key):
    deploy = job(step("Rscript deploy.R gcp", "", name=title), environment="production")
    write_with_variables(tmp_path, {"deploy": deploy}, "GCP_SA_KEY", "ZORK_TOKEN", "PRODUCTION_MAP_KEY")
    assert f"the long-lived secret `{key}`" in messages(tmp_path, IDENTITY)


@pytest.mark.parametrize(("key", "needs_role"), [("PULUMI_ACCESS_TOKEN", False), ("CLOUD_TOKEN", True)])
def test_a_cloud_role_does_not_replace_the_token_of_another_service(tmp_path, key, needs_role):
    steps = step("my-org/cloud-login@v1", key), step("aws s3 sync dist s3://shop", "")
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert key in messages(tmp_path, IDENTITY)
    assert ("IAM role" in fixes(tmp_path, IDENTITY)) == needs_role


def test_a_resource_group_is_no_name_for_an_environment(tmp_path):
    write(tmp_path, {"deploy": job(step("az containerapp update -n web -g rg-shop --image shop.azurecr.io/web:1"))})
    assert "environment `production`" in fixes(tmp_path, "duties.production_gated")


@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("gcloud compute ssh web --command=\"echo 'FETCHED' | LOGIN\"", "fail"),
        ('ssh web "echo FETCHED | LOGIN"', "fail"),
        ("docker login -u bot -p FETCHED", "fail"),
        ('echo FETCHED | ssh web "LOGIN"', "pass"),
        ("ssh web 'echo $(gcloud auth print-access-token) | LOGIN'", "pass"),
        ("echo FETCHED | LOGIN", "pass"),
        ("docker build --build-arg KEY=${{ secrets.POSTHOG_KEY }} .", "pass"),
        ("docker build --build-arg KEY=${{ secrets.STRIPE_PUBLISHABLE_KEY }} .", "pass"),
        ("docker build --build-arg KEY=${{ secrets.POSTHOG_API_KEY }} .", "fail"),
        ("docker build --build-arg KEY=${{ secrets.PERSONAL_POSTHOG_KEY }} .", "fail"),
        ('curl -H "Authorization: Bearer ${{ secrets.POSTHOG_KEY }}" shop.example', "fail"),
    ],
)
def test_fetched_passwords_and_browser_keys_in_arguments(tmp_path, command, status):
    command = command.replace("FETCHED", "${{ steps.auth.outputs.access_token }}")
    login = step(command.replace("LOGIN", "docker login -u bot --password-stdin"))
    write(tmp_path, {"check": job(step("google-github-actions/auth@v3", "", id="auth"), login)})
    assert results(tmp_path, ARGUMENTS) == {"check": status}


@pytest.mark.parametrize(
    ("sites", "apart"),
    [
        ("production staging next", {"deploy (staging)": "no", "deploy (next)": "unknown"}),
        ("production staging canary", {"deploy (staging)": "no"}),
        ("production staging eu", {"deploy (staging)": "no"}),
        ("api next", {}),
    ],
)
def test_an_early_channel_in_a_matrix_of_stages_is_a_question(tmp_path, sites, apart):
    deploy = step("npx wrangler deploy --env ${{ matrix.site }}", "CLOUDFLARE_API_TOKEN")
    write(tmp_path, {"deploy": job(deploy, strategy={"matrix": {"site": sites.split()}})})
    assert {name: status for name, status in statuses(tmp_path).items() if status in {"no", "unknown"}} == apart


@pytest.mark.parametrize(("keys", "status"), [({}, "fail"), ({"environment": "review"}, "unknown")])
def test_only_its_own_approval_stops_a_job_of_a_pull_request(tmp_path, keys, status):
    push = job(step("docker push ghcr.io/my-org/shop:latest", ""), needs="wait", **keys)
    write(tmp_path, {"wait": job(step("echo", ""), environment="review"), "push": push}, "pull_request", "pr")
    assert results(tmp_path, REQUESTS)["push"] == status


@pytest.mark.parametrize(
    ("command", "key", "status"),
    [("cp a.zip", "STAGING", "unknown"), ("cp a.zip", "PREVIEW", "pass"), ("ls", "STAGING", "pass")],
)
def test_a_change_with_a_staging_key_may_reach_staging(tmp_path, command, key, status):
    login = {"uses": "google-github-actions/auth@v2", "with": {"credentials_json": f"${{{{ secrets.GCP_{key}_KEY }}}}"}}
    write(tmp_path, {"store": job(login, step(f"gsutil {command} gs://shop/code", ""))}, "pull_request", "pr")
    assert results(tmp_path, REQUESTS)["store"] == status


@pytest.mark.parametrize("key", ["CLOUDFLARE_API_TOKEN", "CF_API_TOKEN"])
@pytest.mark.parametrize("option", ["", "--env staging", "--name shop-preview"])
def test_a_token_that_uploads_versions_may_deploy_the_worker(tmp_path, key, option):
    write(tmp_path, {"deploy": job(step("wrangler deploy", "CLOUDFLARE_API_TOKEN"), environment="production")})
    upload = job(step(f"wrangler versions upload {option}", key), environment="staging")
    write(tmp_path, {"upload": upload}, "pull_request", "pr")
    found = [each for each in auditing.audit(tmp_path).results if each.control == SCOPED and "/upload" in each.subject]
    assert [each.status for each in found] == ([] if option else ["unknown"])
