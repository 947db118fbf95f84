"""Which secrets are credentials, and which jobs and commands must not get them."""

import json

import pytest

from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import MAIN, job, step, write

ARGV, SCOPED, IDENTITY = "credentials.not_on_argv", "credentials.scoped", "credentials.workload_identity"
OIDC = {"permissions": {"id-token": "write"}}
ROLE = "arn:aws:iam::123456789012:role/deploy"
SYNC = step("aws s3 sync dist s3://shop", "")


def action(name: str, **inputs: str) -> dict:
    return {"uses": f"{name}@v1", "with": {key.replace("_", "-"): value for key, value in inputs.items()}}


def log_in(**inputs: str) -> dict:
    return action("aws-actions/configure-aws-credentials", **(inputs or {"role_to_assume": ROLE}))


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("tool push %.dkr.ecr.example.com/shop:1", "OURS", "pass"),
        ("tool push registry.example/%/shop:1", "OURS", "pass"),
        ("tool list eu-docker.pkg.dev/shop/%", "OURS", "pass"),
        ("tool delete gcr.io/shop/%@{}", "OURS", "pass"),
        ("tool list gcr.io/shop/%", "API_KEY", "fail"),
        ("tool list gcr.io/shop?code=%", "OURS", "fail"),
        ("tool list gcr.io.example/%", "OURS", "fail"),
        ("tool run arn:aws:iam::%:role/shop", "OURS", "pass"),
        ("tool copy dist s3://%/shop", "OURS", "pass"),
        ("tool copy dist app@%:/srv", "OURS", "pass"),
        ("tool copy dist /srv/%/www", "OURS", "pass"),
        ("tool run-task shop-%", "REPORT_ENV", "pass"),
        ("tool scan --table-name=%", "OURS", "pass"),
        ("tool target --space %", "REPORT_ENV", "pass"),
        ("tool %", "PROD_PGHOST", "pass"),
        ("tool %", "CI_AWS_ACCOUNT", "pass"),
        ("tool %", "RAILS_ENV", "pass"),
        ("tool %", "MAX_UPLOADS", "pass"),
        ("tool %", "LIVE_MODE_KEY", "fail"),
        ("tool %", "GHOST", "fail"),
        ("curl --user % https://ci.example", "JENKINS_BASIC", "fail"),
        ("tool --key %", "FIREBASE_ACCOUNT", "fail"),
        ("tool --key %", "KEY_PATH", "pass"),
        ("tool --data %", "PROD_ENV", "fail"),
        ("tool run shop-%", "API_KEY", "fail"),
        ("tool run shop-% %", "OURS", "fail"),
        ("tool https://%@git.example/shop", "OURS", "fail"),
        ("tool https://app:%@git.example/shop", "OURS", "fail"),
        ("tool https://shop.example/start/shop-%", "OURS", "fail"),
        ("tool shop.example/start/%", "OURS", "fail"),
        ("tool --password=shop-%", "OURS", "fail"),
        ("tool --password shop-%", "OURS", "fail"),
        ("tool --from-literal=password='%'", "OURS", "fail"),
        ("tool '%'", "OURS", "fail"),
        ("echo '%' | tool", "OURS", "pass"),
        ("tool '$OURS'", "OURS", "pass"),
    ],
)
def test_a_secret_in_an_argument_is_classified_by_name_and_use(tmp_path, command, secret, status):
    write(tmp_path, {"go": job(step(command.replace("%", f"${{{{ secrets.{secret} }}}}"), secret))})
    assert results(tmp_path, ARGV) == {"go": status}


@pytest.mark.parametrize(("kind", "status"), [("PASSWORD", "fail"), ("USERNAME", "pass")])
def test_a_secret_with_a_computed_name_is_found_in_arguments(tmp_path, kind, status):
    env = {"value": f"${{{{ secrets[format('{{0}}_{kind}', vars.SPACE)] }}}}", "OTHER": "${{ secrets.OTHER }}"}
    write(tmp_path, {"go": job({"run": 'tool auth "$value"', "env": env})})
    assert results(tmp_path, ARGV) == {"go": status}


FETCHED = log_in(aws_access_key_id="${{ env.ID }}", aws_secret_access_key="${{ steps.keys.outputs.KEY }}")
PLAN = {"run": "terraform plan -out=plan", "env": {"TF_VAR_cloudflare_api_token": "${{ secrets.EDGE }}"}}


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([log_in(), SYNC], "pass"),
        ([action("other/secrets-fetch", token="${{ secrets.MANAGER_TOKEN }}"), FETCHED, SYNC], "fail"),
        ([action("other/secrets-fetch"), FETCHED, SYNC], "unknown"),
        ([log_in(), FETCHED, SYNC], "pass"),
        ([log_in(), step("terraform plan -out=plan", ""), step("terraform apply plan", "")], "pass"),
        ([log_in(), PLAN, step("terraform apply plan", "")], "fail"),
        ([log_in(), step("flyctl deploy", "")], "unknown"),
        ([log_in(), step("python seed.py", "SHOP_API_KEY", name="Deploy")], "unknown"),
        ([log_in(), step("python seed.py", "SLACK_TOKEN", name="Deploy")], "pass"),
        ([log_in(), step('curl -X POST -H "Key: $API_TOKEN" https://shop.example/deploy')], "fail"),
    ],
)
def test_an_oidc_login_does_not_cover_other_keys(tmp_path, steps, status):
    write(tmp_path, {"deploy": job(*steps, environment="production", **OIDC)})
    assert results(tmp_path, IDENTITY) == {"deploy": status}


DEPLOY = job(step("flyctl deploy --app shop-production", "FLY_API_TOKEN"))
STAGING_CALL = {
    "uses": "other/ci/.github/workflows/deploy.yml@v1",
    "with": {"environment": "staging"},
    "secrets": {"key": "${{ secrets.FLY_API_TOKEN }}"},
}


@pytest.mark.parametrize("is_apart", [True, False])
def test_a_staging_call_must_not_get_the_production_key(tmp_path, is_apart):
    write(tmp_path, {"deploy": DEPLOY} | ({} if is_apart else {"staging": STAGING_CALL}))
    if is_apart:
        write(tmp_path, {"staging": STAGING_CALL}, file="other")
    assert results(tmp_path, SCOPED)["staging#FLY_API_TOKEN"] == "fail"


def test_an_unread_job_of_another_pipeline_must_not_get_the_production_key(tmp_path):
    write(tmp_path, {"deploy": DEPLOY})
    write(tmp_path, {"label": job(step("node label.js", "FLY_API_TOKEN"))}, {"issues": {}}, file="other")
    assert results(tmp_path, SCOPED)["label#FLY_API_TOKEN"] != "pass"


@pytest.mark.parametrize(("passed", "fails"), [("SHARED_TOKEN", True), ("FLY_API_TOKEN", False)])
def test_a_secret_that_a_caller_renames_is_the_same_in_each_environment(tmp_path, passed, fails):
    call = {"inputs": {"stage": {"type": "string"}}, "secrets": {"FLY_API_TOKEN": {}}}
    deploy = job(step("flyctl deploy", "FLY_API_TOKEN"), environment="${{ inputs.stage }}")
    write(tmp_path, {"deploy": deploy}, {"workflow_call": call}, file="called")
    caller = {"uses": "./.github/workflows/called.yml", "secrets": {"FLY_API_TOKEN": f"${{{{ secrets.{passed} }}}}"}}
    write(tmp_path, {stage: caller | {"with": {"stage": stage}} for stage in ("staging", "production")})
    assert ("does not change production" in messages(tmp_path, SCOPED)) is fails


def test_a_pull_request_job_fails_if_an_approval_would_not_help(tmp_path):
    write(tmp_path, {"deploy": job(log_in(), SYNC, environment="production", **OIDC)})
    preview = job(log_in(), step("aws s3 sync dist s3://shop-staging", ""), environment="staging", **OIDC)
    write(tmp_path, {"preview": preview}, {"pull_request": {}}, file="other")
    assert set(results(tmp_path, SCOPED).values()) == {"fail"}


def test_identifiers_and_secrets_in_conditions_are_no_findings(tmp_path):
    env = {name: f"${{{{ secrets.PROD_{name} }}}}" for name in ("PGHOST", "PGUSER", "PAUSED", "PGPASSWORD")}
    wait = job(step("sleep 1", "", **{"if": "env.PAUSED == 'no'"}), needs="deploy")
    write(tmp_path, {})
    workflow = {"on": MAIN, "env": env, "jobs": {"deploy": DEPLOY, "wait": wait}}
    (tmp_path / ".github/workflows/main.yml").write_text(json.dumps(workflow))
    failed = {name for name, status in results(tmp_path, SCOPED).items() if status == "fail"}
    assert failed == {"wait#PROD_PGPASSWORD"}


def test_a_part_of_an_address_is_no_production_credential(tmp_path):
    copy = step("aws s3 sync dist s3://${{ secrets.OURS }}/www", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"deploy": job(copy)})
    assert set(results(tmp_path, SCOPED)) == {"deploy#AWS_SECRET_ACCESS_KEY"}


@pytest.mark.parametrize(
    ("setting", "key"),
    [
        ("GRAFANA_URL", "GRAFANA_DB_URL"),
        ("BOX_SSH_OPTS", "BOX_SSH_KEY"),
        ("CF_API", "CF_API_KEY"),
        ("SHOP_APP_QA", "SERVICE_ACCOUNT_SHOP_APP"),
        ("UPLOAD_CONTAINER", "SAS_UPLOAD_CONTAINER"),
    ],
)
def test_a_setting_may_be_an_argument(tmp_path, setting, key):
    write(tmp_path, {name: job(step(f"tool ${name}", name)) for name in (setting, key)})
    assert results(tmp_path, ARGV) == {setting: "pass", key: "fail"}


def test_a_setting_of_production_is_no_production_secret(tmp_path):
    names = ("PROD_SHOP_API_URL", "PROD_BANNER_MESSAGE", "PROD_KV_URL")
    write(tmp_path, {"go": job(*(step("true", name) for name in names))})
    assert results(tmp_path, SCOPED) == {"go#PROD_KV_URL": "fail"}


SHIP = step("python3 deploy.py production -v 3", "")
BOX = "${{ secrets.BOX_KEY }}"
STORED = log_in(aws_access_key_id="a", aws_secret_access_key="${{ secrets.CLOUD }}")


@pytest.mark.parametrize(
    ("steps", "keys", "secret"),
    [
        ([step("openssl enc -d -pass env:BOX_PASS -in a -out b", "BOX_PASS"), SHIP], {}, "BOX_PASS"),
        ([step("openssl dgst -passin env:BOX_PASS a", "BOX_PASS"), SHIP], {}, ""),
        ([step("other/git-crypt-unlock@v1", "GIT_CRYPT_KEY"), SHIP], {"runs-on": "large"}, "GIT_CRYPT_KEY"),
        ([STORED, action("appleboy/ssh-action", host="box", key=BOX, script="./deploy.sh")], {}, "BOX_KEY"),
        ([log_in(), step("cf auth\ncf push", "CF_PASSWORD")], OIDC, "CF_PASSWORD"),
        ([action("other/ship", password=BOX)], OIDC, "BOX_KEY"),
    ],
)
def test_the_key_that_reaches_a_deployment_is_named(tmp_path, steps, keys, secret):
    write(tmp_path, {"deploy": job(*steps, **keys)})
    found = messages(tmp_path, IDENTITY)
    assert f"secret `{secret}`" in found if secret else "long-lived" not in found


def test_the_id_of_an_access_key_is_not_named(tmp_path):
    ship = action("other/ship", access_key="${{ secrets.ACCESS_KEY_ID_SHOP }}", secret_key=BOX)
    write(tmp_path, {"deploy": job(ship)})
    assert "secret `BOX_KEY`" in messages(tmp_path, IDENTITY)


@pytest.mark.parametrize(("secret", "status"), [("", "pass"), ("APIKEY", "fail")])
def test_a_tool_that_requests_its_own_token(tmp_path, secret, status):
    write(tmp_path, {"deploy": job(step("nais/deploy/actions/deploy@v2", secret), env={"CLUSTER": "prod"}, **OIDC)})
    assert results(tmp_path, IDENTITY) == {"deploy": status}


@pytest.mark.parametrize("output", ["key", "day"])
def test_an_encoded_secret_in_the_output_of_a_job(tmp_path, output):
    script = 'V=$(echo "$BOX_KEY" | base64 | base64)\necho "key=$V" >> $GITHUB_OUTPUT\necho day=1 >> $GITHUB_OUTPUT'
    first = job(step(script, "BOX_KEY", id="s"), outputs={"v": f"${{{{ steps.s.outputs.{output} }}}}"})
    write(tmp_path, {"a": first, "deploy": job(SHIP, needs="a", env={"V": "${{ needs.a.outputs.v }}"})})
    assert ("`BOX_KEY`" in messages(tmp_path, IDENTITY)) == (output == "key")


@pytest.mark.parametrize(
    ("command", "status"), [("zork", "fail"), ("Connect-Zork", "unknown"), ("Invoke-RestMethod", "pass")]
)
def test_a_secret_in_an_argument_of_powershell(tmp_path, command, status):
    write(tmp_path, {"go": job(step(f"$out = {command} -Key $env:api_token", shell="pwsh"))})
    assert results(tmp_path, ARGV) == {"go": status}


@pytest.mark.parametrize(("name", "status"), [("issue-labeler", "pass"), ("ai-labeler", "unknown")])
def test_an_action_that_sorts_issues(tmp_path, name, status):
    write(tmp_path, {"go": job(action(f"other/{name}", repo_token=BOX))}, "issues")
    assert results(tmp_path, "pipelines.pr_never_publishes") == {"go": status}


def test_a_request_does_not_need_the_key_of_the_workflow(tmp_path):
    flush = job(step('curl -X POST -H "Key: $CDN_KEY" https://api.fastly.com/purge', "CDN_KEY"), needs="deploy")
    write(tmp_path, {"deploy": job(step("flyctl deploy -a shop-prod", "")), "purge": flush})
    path = tmp_path / ".github/workflows/main.yml"
    path.write_text(json.dumps(json.loads(path.read_text()) | {"env": {"FLY_API_TOKEN": BOX}}, indent=1))
    found = results(tmp_path, SCOPED)
    assert (found["deploy#BOX_KEY"], found["purge#BOX_KEY"]) == ("pass", "fail")


@pytest.mark.parametrize(("subject", "status"), [('"repo:my-org/*"', "fail"), ("var.subjects[count.index]", "unknown")])
def test_a_trust_policy_with_an_unknown_count(tmp_path, subject, status):
    (tmp_path / "main.tf").write_text(f"""
        resource "aws_iam_role" "ci" {{ assume_role_policy = data.aws_iam_policy_document.ci[0].json }}
        data "aws_iam_policy_document" "ci" {{
          count = var.copies
          statement {{
            actions = ["sts:AssumeRoleWithWebIdentity"]
            principals {{
              type = "Federated"
              identifiers = ["arn:aws:iam::123456789012:oidc-provider/token.actions.githubusercontent.com"]
            }}
            condition {{
              test = "StringLike"
              variable = "token.actions.githubusercontent.com:sub"
              values = [{subject}]
            }}
          }}
        }}""")
    assert set(results(tmp_path, "credentials.trust_condition").values()) == {status}


APPLY = "kubectl apply -n production -f k8s"


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([action("other/connect", kube_token=BOX), APPLY], "fail"),
        ([action("other/setup-kubectl", token=BOX), APPLY], "pass"),
        ([f"{APPLY} --token {BOX}"], "fail"),
        ([f"helm upgrade shop . -n production --password {BOX} --set token={BOX}"], "pass"),
        ([f"az login -u a -p {BOX}", "az webapp deploy -n shop"], "fail"),
        (["az webapp deploy -n shop"], "unknown"),
        ([f"cf login -u a -p {BOX}", "cf push"], "fail"),
        ([f"sshpass -p {BOX} ssh box.example ./deploy.sh"], "fail"),
        ([f"npx serverless deploy --param key={BOX}"], "pass"),
    ],
)
def test_a_role_does_not_replace_the_key_of_a_tool(tmp_path, steps, status):
    steps = [step(each, "") if isinstance(each, str) else each for each in steps]
    write(tmp_path, {"deploy": job(log_in(), *steps, **OIDC)})
    assert results(tmp_path, IDENTITY) == {"deploy": status}


AZURE = {"ARM_USE_OIDC": True, "ARM_CLIENT_ID": "1"}


@pytest.mark.parametrize(
    ("deployment", "status"),
    [
        (step("terraform apply", "", env=AZURE), "pass"),
        (step("terraform apply", "", env=AZURE | {"ARM_USE_OIDC": False}), "unknown"),
        (step("terraform apply", "", env=AZURE | {"ARM_ACCESS_KEY": BOX}), "fail"),
        (action("other/ship", azure_client_id="1"), "pass"),
        (action("other/ship", azure_client_id="1", client_secret=BOX), "fail"),
        (action("other/ship", task_role=ROLE), "unknown"),
    ],
)
def test_a_role_without_a_login_action(tmp_path, deployment, status):
    write(tmp_path, {"deploy": job(deployment, environment="production", **OIDC)})
    assert results(tmp_path, IDENTITY).get("deploy") == status


@pytest.mark.parametrize("permissions", [OIDC, {}])
def test_an_unread_workflow_can_use_the_role_in_its_inputs(tmp_path, permissions):
    write(tmp_path, {"deploy": job(log_in(), SYNC, **OIDC)})
    call = {"uses": "other/ci/.github/workflows/plan.yml@v1", "with": {"as": ROLE}, **permissions}
    write(tmp_path, {"plan": call}, "pull_request", file="other")
    assert ("fail" in results(tmp_path, SCOPED).values()) == bool(permissions)


@pytest.mark.parametrize("command", ["merge", "view"])
def test_the_token_that_merges_a_deployment(tmp_path, command):
    script = (
        "git checkout -b new\nyq -i '.image = \"shop:2\"' production/app.yaml\ngit commit -am a\ngit push origin new"
    )
    steps = [step(text, "GH_TOKEN") for text in (script, "gh pr create", f"gh pr {command}")]
    write(
        tmp_path,
        {"deploy": job(action("actions/checkout", repository="my-org/gitops"), *steps, environment="production")},
    )
    assert ("`GH_TOKEN`" in messages(tmp_path, IDENTITY)) == (command == "merge")


def test_a_secret_that_selects_the_key_is_not_the_key(tmp_path):
    ship = action("other/ship", password="${{ secrets[env.CF_PASSWORD] }}")
    write(tmp_path, {"deploy": job(ship, env={"CF_PASSWORD": "KEY_${{ secrets.WHICH }}"})})
    assert "secret `secrets[env.CF_PASSWORD]`" in messages(tmp_path, IDENTITY)


@pytest.mark.parametrize("event", [{"schedule": [{"cron": "0 1 * * *"}]}, "pull_request"])
def test_an_uncertain_dispatch_beside_a_push(tmp_path, event):
    write(tmp_path, {"deploy": DEPLOY}, MAIN | {"workflow_dispatch": {}})
    write(tmp_path, {"go": job(step("gh workflow run main.yml", "GH_TOKEN"), environment="bot")}, event, file="other")
    found = results(tmp_path, "pipelines.pr_never_publishes")
    assert ("unknown" in found.values()) == (event == "pull_request")


def test_a_possible_deployment_does_not_justify_the_key_of_its_neighbor(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy -a shop-prod", "FLY_API_TOKEN"))})
    other = {"uses": "other/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit"}
    write(tmp_path, {"go": other, "look": job(step("flyctl status", "FLY_API_TOKEN"))}, "issues", file="other")
    assert results(tmp_path, SCOPED)["look#FLY_API_TOKEN"] != "pass"


@pytest.mark.parametrize("has_token", [True, False])
def test_a_bearer_token_in_a_variable_is_a_stored_key(tmp_path, has_token):
    header = ' -H "Authorization: Bearer ${{ vars.WATCHTOWER_TOKEN }}"' if has_token else ""
    write(tmp_path, {"deploy": job(step("curl -f ${{ vars.WATCHTOWER_URL }}" + header, ""))})
    assert ["WATCHTOWER" in messages(tmp_path, control) for control in (ARGV, IDENTITY)] == [has_token] * 2


@pytest.mark.parametrize(
    ("command", "status"), [("gcloud secrets versions access latest --secret", "pass"), ("tool --password", "fail")]
)
def test_a_variable_can_contain_the_name_of_a_secret(tmp_path, command, status):
    steps = step(command + " ${{ vars.DB_SECRET }}", ""), step("wrangler deploy", "CLOUDFLARE_API_TOKEN")
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, ARGV) == {"deploy": status}


@pytest.mark.parametrize("file", ["key", "other"])
def test_git_pushes_with_the_file_in_its_ssh_command(tmp_path, file):
    script = "git clone git@github.com:my-org/gitops.git\ncd gitops\n"
    script += "yq -i '.image.tag = 1' prod/values.yaml\ngit commit -am release\ngit push"
    push = step(script, "", env={"GIT_SSH_COMMAND": "ssh -i /tmp/key"})
    write(tmp_path, {"deploy": job(step(f'echo "$OURS" > /tmp/{file}', "OURS"), push)})
    assert ("OURS" in messages(tmp_path, IDENTITY)) == (file == "key")


@pytest.mark.parametrize("name", ["PROD_DB_URL", "DB_URL"])
def test_a_build_can_read_an_inherited_database_login(tmp_path, name):
    (tmp_path / "next.config.js").write_text(f"module.exports = {{ env: {{ database: process.env.{name} }} }};")
    migration = step("npx prisma migrate deploy", "", env={"DATABASE_URL": f"${{{{ env.{name} }}}}"})
    (tmp_path / "package.json").write_text(json.dumps({"scripts": {"build": "next build"}}))
    steps = action("actions/checkout"), step("npm run build", ""), step("wrangler deploy", "CLOUDFLARE_API_TOKEN")
    web = job(*steps, environment="production")
    write(tmp_path, {"api": job(migration, environment="production"), "web": web})
    path = tmp_path / ".github/workflows/main.yml"
    path.write_text(json.dumps(json.loads(path.read_text()) | {"env": {name: "${{ secrets.PROD_DB_URL }}"}}))
    assert results(tmp_path, SCOPED)["web#PROD_DB_URL"] == "pass"


def call(file: str, stage: str, key: str = "secrets", role: str = "${{ vars.ROLE }}") -> dict:
    passed = {"with": {"environment": stage}}
    passed.setdefault(key, {})["AWS_ROLE_ARN"] = role
    return {"uses": f"my-org/ci/.github/workflows/{file}.yml@v1", **passed, **OIDC}


@pytest.mark.parametrize(
    ("keys", "on", "status"),
    [
        ({}, MAIN, "unknown"),
        ({"key": "with"}, MAIN, "fail"),
        ({"role": ROLE}, MAIN, "fail"),
        ({}, "pull_request", "fail"),
    ],
)
def test_an_unread_environment_can_replace_a_passed_role(tmp_path, keys, on, status):
    write(tmp_path, {"live": call("deploy", "production", **keys)})
    write(tmp_path, {"staging": call("deploy", "staging", **keys)}, on, "staging")
    assert list(results(tmp_path, SCOPED).values()) == [status]


@pytest.mark.parametrize("file", ["ecs_preflight", "preflight_and_apply", "deploy_with_preflight", "ecs"])
def test_an_unread_preflight_is_only_a_question(tmp_path, file):
    write(tmp_path, {"first": call(file, "production"), "deploy": call("deploy", "production")})
    assert results(tmp_path, "duties.production_gated")["first"] == "unknown"
    assert ("first" in results(tmp_path, "rollouts.watched")) == (file != "ecs_preflight")


def test_another_pipeline_may_release_the_image_that_a_job_builds_again(tmp_path):
    command = "kubectl -n {} set image deploy/shop shop=ghcr.io/my-org/shop{}"
    inputs = {"push": True, "tags": "ghcr.io/my-org/shop:${{ github.sha }}"}
    build = {"id": "b", "uses": "docker/build-push-action@v6", "with": inputs}
    deploy = step(command.format("production", "@${{ steps.b.outputs.digest }}"), "KUBECONFIG")
    write(tmp_path, {"hotfix": job(build, deploy, environment="production")}, "workflow_dispatch")
    assert results(tmp_path, "digests.preflight_match")["hotfix"] == "pass"
    jobs = {
        "build": {"uses": "my-org/ci/.github/workflows/docker-build.yml@v1"},
        "staging": job(step(command.format("staging", ":${{ github.ref_name }}"), "KUBECONFIG"), needs="build"),
        "live": call("deploy-ecs", "production") | {"needs": "staging"},
    }
    write(tmp_path, jobs, {"push": {"tags": ["v*"]}}, "release")
    assert results(tmp_path, "digests.preflight_match")["hotfix"] == "unknown"


@pytest.mark.parametrize(
    ("task", "status"),
    [("check-links", "pass"), ("check", "fail"), ("test-links", "fail"), ("check-links-e2e", "fail")],
)
def test_a_link_check_is_no_test(tmp_path, task, status):
    write(tmp_path, {"deploy": job(step(f"npm run {task}", ""), step("wrangler deploy", "CLOUDFLARE_API_TOKEN"))})
    assert results(tmp_path, "duties.only_production_pipeline_deploys") == {"deploy": status}


@pytest.mark.parametrize("image", ["shop", "my-org/shop", "postgres:17", "$IMAGE"])
def test_compose_builds_an_image_with_a_local_name(tmp_path, image):
    (tmp_path / "compose.yaml").write_text(json.dumps({"services": {"web": {"build": ".", "image": image}}}))
    write(tmp_path, {"go": job(action("actions/checkout"), step("docker compose up -d", ""))}, "push")
    assert ("pass" in results(tmp_path, "pipelines.roles").values()) == (image == "shop")
