"""Waiting and smoke tests in scripts on servers, in loops that poll, and around requests."""

import pytest

from auditor.readers.shell.state import MAX_COMMANDS
from tests import auditing
from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, over_ssh, results
from tests.helpers.workflows import job, step, write

UP, CHECK = "docker compose up -d", "curl -fsS http://localhost/up"
POLL = f'for i in $(seq 9); do\nB="$({CHECK} || true)"\nif echo "$B" | grep -q UP; then exit 0; fi\nsleep 2\ndone'
LAMBDA = """aws lambda update-function-code --function-name shop
for i in $(seq 9); do
S=$(aws lambda get-function-configuration --function-name shop --query LastUpdateStatus)
if [ "$S" = Successful ]; then break; fi
if [ "$S" = Failed ]; then %s; fi
sleep 2
done"""


@pytest.mark.parametrize(
    ("script", "waits", "smoke"),
    [
        (f"{UP}\n{CHECK}", "pass", "does not roll back"),
        (f"{UP} && {CHECK}", "pass", "does not roll back"),
        (f"{UP}\n{CHECK}\necho done", "fail", "without `set -e`"),
        (f"set -e\n{UP}\n{CHECK}\necho done", "pass", "does not roll back"),
        (f"{CHECK}\n{UP}", "fail", "no smoke test"),
        (f"set -e\n{UP}\n{POLL}\nexit 1", "pass", "does not roll back"),
        (f"set -e\n{UP}\n{POLL}", "fail", "succeeds even if"),
        (f"{UP} && curl -fsS https://hc-ping.com/abc", "fail", "no smoke test"),
        (f"set -e\n{UP}\n{CHECK} || {{ ./restore.sh; exit 1; }}", "pass", ""),
        (f"set -e\n{UP}\n{CHECK}\n{UP} web", "unknown", "does not roll back"),
        (f"{UP} --wait", "pass", "no smoke test"),
        (f"{UP} --wait\ndocker image prune -f", "fail", "no smoke test"),
    ],
)
def test_a_script_on_a_server_is_evaluated(tmp_path, script, waits, smoke):
    write(tmp_path, {"deploy": job(over_ssh(script))})
    assert results(tmp_path, WATCHED) == {"deploy": waits}
    assert results(tmp_path, SMOKE) == {"deploy": "fail" if smoke else "unknown"}
    assert smoke in messages(tmp_path, SMOKE)


@pytest.mark.parametrize(
    ("script", "waits"),
    [
        ("ssh app@shop.example 'bash -s' < up.sh", "pass"),
        ("ssh app@shop.example 'bash -s' < up.sh || true", "fail"),
        ("scp up.sh app@shop.example:/srv\nssh app@shop.example bash /srv/up.sh", "pass"),
        ("ssh app@shop.example bash /srv/up.sh", "unknown"),
        ("scp up.sh app@shop.example:/srv\nssh app@shop.example 'cd /srv && ./up.sh'", "pass"),
        ("rsync -a ./ app@shop.example:/srv/\nssh app@shop.example bash /srv/up.sh", "pass"),
        ("scp .env app@shop.example:/srv\nssh app@shop.example bash /srv/up.sh", "unknown"),
        ("scp up.sh app@shop.example:/tmp\nssh app@shop.example bash /srv/up.sh", "unknown"),
        ("scp up.sh app@other.example:/srv\nssh app@shop.example bash /srv/up.sh", "unknown"),
        ("ssh app@shop.example 'cd /srv && git pull && ./up.sh'", "pass"),
        ("ssh app@shop.example 'cd /srv && git pull && /opt/up.sh'", "unknown"),
        ("ssh app@shop.example 'cd /srv && git pull && cd /opt && ./up.sh'", "unknown"),
        ("rsync -a --exclude '*.sh' ./ app@shop.example:/srv/\nssh app@shop.example bash /srv/up.sh", "unknown"),
        ("scp up.sh app@shop.example:\nssh app@shop.example bash up.sh", "pass"),
        ("scp up.sh $USER@$HOST:/srv/go.sh\nssh $USER@$HOST bash /srv/go.sh", "pass"),
        (f"ssh -f app@shop.example '{UP} --wait'", "fail"),
        (f"ssh -nf app@shop.example '{UP} && {CHECK}'", "fail"),
        ("ssh -f app@shop.example 'git pull'", "unknown"),
        (f"ssh app@shop.example '{UP} --wait db && {UP}'", "fail"),
        (f"aws ssm send-command --parameters 'commands=[\"{UP}\"]'", "fail"),
        (f"aws ssm send-command --parameters 'commands=[\"{UP} --wait\"]'", "fail"),
        (LAMBDA % "exit 1", "unknown"),
        (LAMBDA % "break", "unknown"),
        ('curl -u "a:$SSH_KEY" -d tag=1 https://keel.example/v1/webhooks/native', "fail"),
    ],
)
def test_waiting_of_scripts(tmp_path, script, waits):
    (tmp_path / "up.sh").write_text(f"set -e\n{UP}\n{CHECK}\n")
    write(tmp_path, {"deploy": job(step(script, "SSH_KEY"))})
    assert results(tmp_path, WATCHED) == {"deploy": waits}


@pytest.mark.parametrize(("receiver", "message"), [("sh", "no smoke test"), ("grep ok", "does not roll back")])
def test_an_installer_is_no_smoke_test(tmp_path, receiver, message):
    write(tmp_path, {"deploy": job(step(f"flyctl deploy\ncurl -fs https://shop.example | {receiver}"))})
    assert message in messages(tmp_path, SMOKE)


@pytest.mark.parametrize(("others", "waits"), [({}, "pass"), ({"cli": "other"}, "unknown")])
def test_an_action_that_is_named_after_a_client_runs_it(tmp_path, others, waits):
    write(tmp_path, {"deploy": job(step("someone/gcloud@v1", **{"with": {"args": "app deploy", **others}}))})
    assert results(tmp_path, WATCHED) == {"deploy": waits}


@pytest.mark.parametrize(
    ("name", "expected"),
    [("Deploy to production", {"deploy": "fail"}), ("Clear the cache", {}), ("Record deployment in New Relic", {})],
)
def test_a_request_can_be_the_deployment(tmp_path, name, expected):
    write(tmp_path, {"deploy": job(step('curl -u "$API_TOKEN" -d tag=1 https://ci.example/queue', name=name))})
    assert results(tmp_path, SMOKE) == expected


def test_the_inputs_of_an_unknown_action_do_not_show_that_it_waits(tmp_path):
    inputs = {"bucket": "shop", "distribution_id": "E1"}
    write(tmp_path, {"deploy": job(step("someone/deploy-site@v1", **{"with": inputs}))})
    assert results(tmp_path, WATCHED) == {"deploy": "unknown"}


@pytest.mark.parametrize(("source", "waits"), [("up.sh,.env", "pass"), (".env", "unknown")])
def test_an_action_copies_the_script(tmp_path, source, waits):
    (tmp_path / "up.sh").write_text(f"set -e\n{UP}\n{CHECK}\n")
    server = {"host": "${{ secrets.HOST }}", "key": "${{ secrets.SSH_KEY }}"}
    copy = step("appleboy/scp-action@v1", "", **{"with": {**server, "source": source, "target": "/srv"}})
    start = step("appleboy/ssh-action@v1", "", **{"with": {**server, "script": "bash /srv/up.sh"}})
    write(tmp_path, {"deploy": job(copy, start)})
    assert results(tmp_path, WATCHED) == {"deploy": waits}


@pytest.mark.parametrize("client", ["ssh app@shop.example", "docker exec shop sh -c"])
def test_nested_scripts_share_the_limit_of_their_script(tmp_path, client):
    script = f"{client} 'f() {{ {'true; ' * 50}}}; {'f; ' * 50}'\n"
    write(tmp_path, {"deploy": job(step(script * 2, "SSH_KEY"))})
    assert any(f"more than {MAX_COMMANDS} commands" in gap.reason for gap in auditing.audit(tmp_path).gaps)


@pytest.mark.parametrize(("folder", "status"), [("shop", "pass"), ("other", None)])
def test_a_clone_remains_for_later_steps(tmp_path, folder, status):
    (tmp_path / "Makefile").write_text("prepare:\n\tpython manage.py migrate\n")
    steps = over_ssh(f"cd {folder}\ngit pull"), over_ssh(f"cd shop\nmake prepare\n{UP}")
    write(tmp_path, {"deploy": job(*steps, environment="production")})
    assert results(tmp_path, "migrations.forward_only").get("deploy") == status


@pytest.mark.parametrize(
    ("command", "waits", "smoke"),
    [
        ("npx sanity deploy", "pass", "fail"),
        ("someone/deploy-static-site-to-aws@v1", "pass", "fail"),
        ("someone/deploy-server-to-aws@v1", "unknown", "fail"),
    ],
)
def test_uploads_of_static_sites(tmp_path, command, waits, smoke):
    write(tmp_path, {"deploy": job(step(command))})
    assert (results(tmp_path, WATCHED), results(tmp_path, SMOKE)) == ({"deploy": waits}, {"deploy": smoke})


def test_a_sanity_script_may_be_a_smoke_test(tmp_path):
    write(tmp_path, {"deploy": job(step("flyctl deploy"), step("node sanity.js", ""))})
    assert "may test the deployment" in messages(tmp_path, SMOKE)


@pytest.mark.parametrize(("command", "is_key"), [("appleboy/ssh-action@v1", False), ("someone/write-env@v1", True)])
def test_a_file_on_a_server_is_no_login_of_the_job(tmp_path, command, is_key):
    script = 'echo "DB_PASSWORD=${{ secrets.DB_PASSWORD }}" >> .env'
    settings = step(command, "", **{"with": {"key": "${{ secrets.SSH_KEY }}", "script": script}})
    write(tmp_path, {"deploy": job(settings, over_ssh(f"python manage.py migrate\n{UP}"), environment="production")})
    assert ("secret `DB_PASSWORD`" in messages(tmp_path, "credentials.workload_identity")) == is_key


@pytest.mark.parametrize(("service", "builds"), [("web", True), ("db", False)])
def test_compose_builds_the_service_that_it_runs(tmp_path, service, builds):
    (tmp_path / "compose.yaml").write_text("services: {web: {build: .}, db: {image: postgres}}")
    write(tmp_path, {"deploy": job(step("flyctl deploy"))})
    write(
        tmp_path, {"unit": job(step(f"docker compose run --rm -e A=1 {service} pytest web", ""))}, "pull_request", "ci"
    )
    assert ("No recognized build" not in messages(tmp_path, "pipelines.pr_validates")) == builds
