"""What counts as waiting for a deployment, and which unread steps can be smoke tests."""

import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, over_ssh
from tests.analysis.steps.effects.waiting import DEPLOY, evaluate
from tests.helpers.workflows import job, step, write

URL = "https://shop.example/up"
CODE = f'S=$(curl -s -o /dev/null -w "%{{http_code}}" {URL})'
POLL = "poll() {\nfor i in 1 2 3; do\n%s\nsleep 5\ndone\nreturn %s\n}\n%s"
ATTEMPT = f"if curl -fs {URL}; then return 0; fi"
RESTART = over_ssh("git pull\nsystemctl restart shop")
NONE, ROLLBACK, HIDDEN, MAYBE = "no smoke test", "does not roll back", "succeeds even if", "may test the deployment"


def later(text: str, **keys) -> dict:
    return step(text, "", **keys)


@pytest.mark.parametrize(
    ("test", "waits", "message"),
    [
        (later(f"curl -fsS --retry 9 {URL}"), "pass", ROLLBACK),
        (later(f"curl -fsS {URL}", **{"continue-on-error": True}), "fail", HIDDEN),
        (later(f"curl -f {URL}", **{"if": "failure()"}), "fail", NONE),
        (later(f"curl {URL}"), "fail", HIDDEN),
        (later("curl -fsS https://hc-ping.com/abc"), "fail", NONE),
        (later('curl -fsS "${{ github.api_url }}/repos/a/b"'), "fail", NONE),
        (later('curl -fsS "$GITHUB_API_URL/repos/a/b"'), "fail", NONE),
        (later(f'V=$(curl -s {URL})\necho "$V"'), "fail", NONE),
        (later(f'{CODE}\nif [ "$S" != 200 ]; then echo down; fi'), "fail", HIDDEN),
        (later(f'{CODE}\nif [ "$S" != 200 ]; then exit 1; fi'), "pass", ROLLBACK),
        (later(f'{CODE}\nif [ "$S" -ge 400 ]; then exit 1; fi'), "unknown", MAYBE),
        (later(f'{CODE}\necho "code=$S" >> "$GITHUB_OUTPUT"'), "unknown", MAYBE),
        (later(POLL % (ATTEMPT, 1, "poll")), "pass", ROLLBACK),
        (later(POLL % (ATTEMPT, 1, "poll || exit 1")), "pass", ROLLBACK),
        (later(POLL % (ATTEMPT, 1, "if ! poll; then exit 1; fi")), "pass", ROLLBACK),
        (later(POLL % (f'{CODE}\n[ "$S" = 200 ] && return 0', 1, "poll")), "pass", ROLLBACK),
        (later(POLL % (ATTEMPT, 1, "poll || true")), "fail", HIDDEN),
        (later(POLL % ("if [ -f done ]; then return 0; fi", 1, f"poll\ncurl -f {URL}")), "pass", ROLLBACK),
        (later(POLL % ("if [ -f done ]; then exit 0; fi", 1, f"poll || true\ncurl -f {URL}")), "fail", HIDDEN),
        (later(POLL % (ATTEMPT, 0, "poll")), "fail", HIDDEN),
        (later(f"npx wait-on {URL}"), "pass", ROLLBACK),
        (later("npx playwright test"), "pass", ROLLBACK),
        (later("pytest tests/smoke"), "pass", ROLLBACK),
        (later("pytest tests"), "unknown", MAYBE),
        (later("pytest tests/unit"), "fail", MAYBE),
        (later("someone/url-health-check-action@v1"), "pass", ROLLBACK),
        (later("someone/ping-url@v1"), "pass", ROLLBACK),
        (later("cypress-io/github-action@v6"), "pass", ROLLBACK),
        (later("someone/setup-playwright@v1"), "fail", NONE),
        (later("npx playwright install"), "fail", NONE),
        (later("someone/request@v1", name="Verify the site"), "unknown", MAYBE),
        (later("python tools/check_queues.py"), "unknown", MAYBE),
        (later("import requests", shell="python", name="Smoke test"), "unknown", MAYBE),
        (later(f"curl -f -o response.json {URL}", name="Health check"), "pass", ROLLBACK),
        (later(f"curl -f -o tool.zip {URL}"), "fail", NONE),
        (later("curl -f https://shop.example/api/revalidate"), "unknown", MAYBE),
        (later("python tools/announce.py"), "fail", NONE),
    ],
)
@pytest.mark.parametrize("has_own_job", [False, True])
def test_a_later_test_is_the_wait(tmp_path, test, waits, message, has_own_job):
    jobs = (
        {"deploy": job(RESTART), "after": job(test, needs="deploy")} if has_own_job else {"deploy": job(RESTART, test)}
    )
    status, smoke, text = evaluate(tmp_path, jobs)
    assert (status, smoke) == (waits, "fail")
    assert message in text


@pytest.mark.parametrize("last", [DEPLOY, step("someone/deploy-site@v1")])
def test_a_test_does_not_wait_for_a_later_deployment(tmp_path, last):
    first = step("someone/deploy-api@v1") if "uses" in last else step("flyctl deploy")
    assert evaluate(tmp_path, {"deploy": job(first, later(f"curl -f {URL}"), last)})[0] != "pass"


def test_a_test_does_not_wait_for_a_hidden_failure(tmp_path):
    steps = RESTART | {"continue-on-error": True}, later(f"curl -f {URL}")
    assert evaluate(tmp_path, {"deploy": job(*steps)})[0] == "fail"


@pytest.mark.parametrize(
    ("deployment", "test", "waits"),
    [
        (DEPLOY, f"curl -fsS --retry 9 {URL}", "fail"),
        (DEPLOY, f"curl -s {URL} | grep OK", "fail"),
        (DEPLOY, f"curl -s {URL}/version | grep OK", "fail"),
        (DEPLOY, f'V=$(curl -s {URL}/$VERSION)\n[ "$V" = ok ]', "fail"),
        (DEPLOY, f'V=$(curl -s {URL})\n[ "$V" = "${{{{ github.sha }}}}" ]', "pass"),
        (
            DEPLOY,
            f'for i in $(seq 30); do curl -fsS {URL} | grep -q "$GITHUB_SHA" && exit 0; sleep 10; done; exit 1',
            "pass",
        ),
        (DEPLOY, "python smoke.py", "fail"),
        (step("scp shop.jar app@shop.example:/srv", "SSH_KEY"), f"curl -f {URL}", "fail"),
        (over_ssh("/opt/shop/update.sh"), f"curl -f {URL}", "unknown"),
        (step("kubectl -n prod set image deployment/shop shop=shop:1", "KUBECONFIG"), f"curl -f {URL}", "fail"),
    ],
)
def test_the_previous_version_can_respond_during_a_rollout(tmp_path, deployment, test, waits):
    assert evaluate(tmp_path, {"deploy": job(deployment, later(test))})[0] == waits


def test_a_possible_test_with_a_rollback_is_unknown(tmp_path):
    steps = (
        DEPLOY,
        later("someone/request@v1", name="Verify the site"),
        DEPLOY | {"if": "failure()", "run": DEPLOY["run"] + " --task-definition old"},
    )
    assert evaluate(tmp_path, {"deploy": job(*steps)})[:2] == ("unknown", "unknown")


@pytest.mark.parametrize(
    ("inputs", "waits", "smoke"),
    [
        ({"atomic": True}, "pass", "fail"),
        ({"wait-for-deployment": True}, "pass", "fail"),
        ({"wait": False}, "fail", "fail"),
        ({"wait-for-lock": True}, "unknown", "fail"),
        ({"healthcheck": "up"}, "unknown", "unknown"),
    ],
)
def test_the_inputs_of_an_unknown_action(tmp_path, inputs, waits, smoke):
    deployment = step("someone/deploy-chart@v1", **{"with": inputs})
    assert evaluate(tmp_path, {"deploy": job(deployment)})[:2] == (waits, smoke)


@pytest.mark.parametrize(
    ("deployment", "waits"),
    [
        (step('curl -u "$API_TOKEN" -d tag=1 https://ci.example/queue', name="Deploy to production"), "fail"),
        (over_ssh("source ~/.profile\ngit pull\npnpm install\npnpm build:web\ncp -r dist/* /srv"), "pass"),
        (over_ssh("git pull\nsource ~/after"), "unknown"),
        (over_ssh("git pull\ncomposer install\nphp artisan queue:restart"), "fail"),
        (over_ssh("source ~/.nvm/nvm.sh\npm2 restart shop\npm2 status"), "fail"),
        (over_ssh("git pull\nsystemctl restart shop\nsystemctl status shop || true"), "fail"),
        (over_ssh("git pull\ndocker compose up -d\ngit status\ndocker compose ps"), "fail"),
        (over_ssh(f"systemctl restart shop\nsleep 5\ncurl -f {URL}"), "pass"),
        (
            step("aws s3 sync dist s3://shop\naws s3api put-bucket-tagging --bucket shop", "AWS_SECRET_ACCESS_KEY"),
            "pass",
        ),
    ],
)
def test_visible_commands_decide(tmp_path, deployment, waits):
    assert evaluate(tmp_path, {"deploy": job(deployment)})[0] == waits


@pytest.mark.parametrize(
    ("check", "waits"),
    [("", "fail"), ("curl -f http://localhost/up", "pass"), ("sudo systemctl is-active shop", "unknown")],
)
def test_a_restart_on_the_runner_does_not_wait(tmp_path, check, waits):
    deployment = job(later(f"sudo systemctl restart shop\n{check}"), **{"runs-on": "self-hosted"})
    assert evaluate(tmp_path, {"deploy": deployment})[0] == waits


def test_a_test_after_another_deployment_may_not_wait(tmp_path):
    site = job(step("flyctl deploy"), later(f"curl -f {URL}"), needs="deploy")
    assert evaluate(tmp_path, {"deploy": job(RESTART), "site": site})[0] == "unknown"


@pytest.mark.parametrize(
    ("deployment", "name"),
    [(step("azure/webapps-deploy@v3"), "azure/webapps-deploy"), (step("oc set image deploy/shop shop=shop:1"), "oc")],
)
def test_messages_name_what_the_pipeline_runs(tmp_path, deployment, name):
    write(tmp_path, {"deploy": job(deployment)})
    assert f"with `{name}`." in messages(tmp_path, "pipelines.main_never_releases")


@pytest.mark.parametrize(
    ("task", "waits"), [("run('ls');", "fail"), ("run('curl -f localhost');", "unknown"), ("", "unknown")]
)
@pytest.mark.parametrize("deployment", ["deployphp/action@v1", "vendor/bin/dep deploy"])
def test_the_tasks_of_deployer_decide(tmp_path, deployment, task, waits):
    (tmp_path / "deploy.php").write_text(task)
    assert evaluate(tmp_path, {"deploy": job(step(deployment, "SSH_KEY"))})[0] == waits


@pytest.mark.parametrize(
    ("query", "state", "end", "waits"),
    [
        ("services[0].deployments[0].rolloutState", "COMPLETED", 1, "pass"),
        ("length(services[0].deployments)", "1", 1, "pass"),
        ("services[0].deployments[0].rolloutState", "COMPLETED", 0, "unknown"),
        ("services[0].runningCount", "1", 1, "unknown"),
    ],
)
def test_loop_that_requires_a_complete_deployment(tmp_path, query, state, end, waits):
    attempt = f"""S=$(aws ecs describe-services --query '{query}')\n[ "$S" = {state} ] && return 0"""
    assert evaluate(tmp_path, {"deploy": job(DEPLOY, later(POLL % (attempt, end, "poll")))})[0] == waits


@pytest.mark.parametrize(
    ("name", "condition", "status"),
    [
        ("rollback", "failure()", "pass"),
        ("revert", "always() && needs.deploy.result == 'failure'", "pass"),
        ("rollback", "always() && needs.deploy.result != 'success'", "pass"),
        ("retry", "failure()", "fail"),
        ("rollback", "always()", "fail"),
    ],
)
def test_job_that_deploys_after_a_failure(tmp_path, name, condition, status):
    jobs = {"deploy": job(DEPLOY, later(f"curl -f {URL}")), name: job(DEPLOY, needs="deploy", **{"if": condition})}
    assert evaluate(tmp_path, jobs)[1] == status


@pytest.mark.parametrize(
    ("script", "status"),
    [
        ("/srv/deploy.sh", "unknown"),
        ("cd /srv\nbash deploy.sh", "unknown"),
        ("./pre-deploy.sh\ngit pull\nsystemctl restart shop", "fail"),
        ("git pull\nsystemctl restart shop\n./prune.sh", "fail"),
    ],
)
def test_script_that_only_the_server_has_may_test(tmp_path, script, status):
    assert evaluate(tmp_path, {"deploy": job(over_ssh(script))})[1] == status


@pytest.mark.parametrize(("program", "is_unread"), [("honeybadger", False), ("zork", True)])
def test_marker_is_no_deployment(tmp_path, program, is_unread):
    write(tmp_path, {"deploy": job(step(f"bundle exec {program} deploy -e production"))})
    assert (NONE in messages(tmp_path, SMOKE)) == is_unread


@pytest.mark.parametrize(
    ("deploy", "fix"),
    [
        ({"uses": "acme/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit"}, "a job"),
        (job(DEPLOY), "a last step"),
    ],
)
def test_notification_for_a_call_needs_its_own_job(tmp_path, deploy, fix):
    write(tmp_path, {"deploy": deploy})
    [result] = [each for each in auditing.audit(tmp_path).results if each.control == "pipelines.failure_notified"]
    assert result.findings[0].fix.startswith(f"Add {fix}")


@pytest.mark.parametrize(
    ("command", "waits"),
    [
        ("clever deploy --force", "pass"),
        ("clever deploy --exit-on deploy-start", "fail"),
        ("scalingo --app shop deploy shop.tgz", "pass"),
        ("scalingo integration-link-manual-deploy main", "fail"),
        ("scalingo integration-link-manual-deploy --follow main", "pass"),
        ("scalingo --app=shop deploy --no-follow shop.tgz", "fail"),
        ("render deploys create shop --wait", "pass"),
        ("render deploys create shop", "fail"),
        ("koyeb service redeploy shop/web", "fail"),
        ("kn service update shop", "pass"),
        ("octo deploy-release --progress", "pass"),
        ("vendor/bin/vapor deploy production", "pass"),
        ("digitalocean/app_action/deploy@v2", "pass"),
        ("jbrooksuk/laravel-forge-action@v1", "fail"),
        ("someone/app_action/deploy@v2", "unknown"),
        ("zork --app shop deploy", "unknown"),
    ],
)
def test_waiting_of_hosting_clients(tmp_path, command, waits):
    assert evaluate(tmp_path, {"deploy": job(step(command), environment="production")})[0] == waits


@pytest.mark.parametrize("matrix", [False, True])
@pytest.mark.parametrize(
    ("keys", "status"),
    [
        ({}, "fail"),
        ({"needs": "deploy"}, "unknown"),
        *(({"needs": name, "if": "failure()"}, "unknown") for name in ("deploy", "pause")),
    ],
)
def test_only_a_later_unread_job_may_wait_or_test(tmp_path, keys, status, matrix):
    legs = {"environment": "${{ matrix.to }}", "strategy": {"matrix": {"to": ["staging", "production"]}}}
    jobs = {
        "deploy": job(DEPLOY, **(legs if matrix else {"environment": "production"})),
        "pause": job(later("sleep 1"), needs="deploy"),
        "other": job(step("zork", "SSH_KEY"), **keys),
    }
    write(tmp_path, jobs)
    found = [each for each in auditing.audit(tmp_path).results if each.control in {WATCHED, SMOKE}]
    assert {each.status for each in found if "/deploy" in each.subject} == {status}


@pytest.mark.parametrize(("last", "after", "message"), [(3, "", ROLLBACK), (4, "", HIDDEN), (3, " || true", HIDDEN)])
def test_function_that_fails_in_its_last_attempt(tmp_path, last, after, message):
    attempt = f'if "$@"; then return 0; fi\nif [ $i -eq {last} ]; then return 1; fi'
    script = f"again() {{\nfor i in 1 2 3; do\n{attempt}\ndone\n}}\nup() {{ curl {URL} | grep ok; }}\nagain up{after}"
    assert message in evaluate(tmp_path, {"deploy": job(RESTART, later(script))})[2]


@pytest.mark.parametrize(("other", "waits"), [("--wait", "pass"), ("", "fail"), ("--wait || true", "fail")])
def test_each_branch_deploys_and_waits(tmp_path, other, waits):
    helm = "helm -n prod upgrade shop ./chart"
    (tmp_path / "chart").mkdir()
    (tmp_path / "chart/Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 1.0.0\n")
    script = f"if helm -n prod status shop; then\n{helm} --wait\nelse\n{helm} --install {other}\nfi"
    assert evaluate(tmp_path, {"deploy": job(step(script, "KUBECONFIG"))})[0] == waits


@pytest.mark.parametrize(
    ("change", "waits"),
    [
        ("aws s3 rm s3://shop/old.js", "pass"),
        ('curl -H "X-Key: $API_TOKEN" -d hash=1 https://shop.example/v1/update', "unknown"),
        ('curl -H "X-Key: $API_TOKEN" -d hash=1 https://shop.example/api/restart', "unknown"),
        ('curl -H "X-Key: $API_TOKEN" -d hash=1 "$URL"', "unknown"),
        ("aws ec2 reboot-instances --instance-ids 1", "unknown"),
    ],
)
def test_changes_after_an_upload_to_a_bucket(tmp_path, change, waits):
    steps = step("aws s3 sync dist s3://shop", "AWS_SECRET_ACCESS_KEY"), step(change)
    assert evaluate(tmp_path, {"deploy": job(*steps)})[0] == waits


@pytest.mark.parametrize("form", ['ssh app@shop.example "%s"', 'echo "%s" | ssh app@shop.example'])
@pytest.mark.parametrize(
    ("text", "status"),
    [("deploy production 1", "unknown"), ("shop-api", "unknown"), ("pm2 restart shop", "fail"), ("reboot", "fail")],
)
def test_program_that_only_the_server_has_may_test(tmp_path, form, text, status):
    assert evaluate(tmp_path, {"deploy": job(step(form % text, "SSH_KEY"))})[1] == status


@pytest.mark.parametrize(("condition", "waits"), [("failure()", "fail"), ("always()", "pass")])
def test_wait_after_a_failure_does_not_count(tmp_path, condition, waits):
    wait = later("aws ecs wait services-stable", **{"if": condition})
    assert evaluate(tmp_path, {"deploy": job(DEPLOY, wait)})[0] == waits
