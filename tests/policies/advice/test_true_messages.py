"""Findings for workflows of GitHub Actions describe them as they are written."""

import json

import pytest

from tests import auditing
from tests.helpers.workflows import MAIN, job, statuses, step, write

DEPLOY = job(step("flyctl deploy", "FLY_API_TOKEN"))


def messages(root, control):
    results = auditing.judge(auditing.collect(root)).results
    return [finding.message for result in results if result.control == control for finding in result.findings]


@pytest.mark.parametrize(("event", "start"), [("release", "A release can"), ("merge_group", "The merge queue can")])
def test_events_have_their_own_names(tmp_path, event, start):
    write(tmp_path, {"deploy-prod": DEPLOY}, event)
    (message,) = messages(tmp_path, "pipelines.production_manual_only")
    assert message.startswith(start)


def test_a_long_command_is_quoted_with_its_secret(tmp_path):
    write(tmp_path, {"go": job(step("zork up " + "--flag " * 30 + "--token ${{ secrets.TOKEN }} --last", ""))})
    (message,) = messages(tmp_path, "credentials.not_on_argv")
    assert message.endswith("`zork up --flag ... --token ${{ secrets.TOKEN }} ...`.")


def test_steps_of_composite_actions_keep_their_id(tmp_path):
    push = "docker buildx build --push -t ${{ steps.login.outputs.registry }}/app:1.0.0 ."
    steps = [{"id": "login", "uses": "other/login@v1"}, {"run": push, "shell": "bash"}]
    (tmp_path / "push").mkdir()
    (tmp_path / "push/action.yml").write_text(json.dumps({"runs": {"using": "composite", "steps": steps}}))
    write(tmp_path, {"go": job({"uses": "actions/checkout@v4"}, {"uses": "./push"})}, {"push": {"tags": ["v*"]}})
    assert "`*/app`" in messages(tmp_path, "signatures.release_signs_digest")[0]
    assert messages(tmp_path, "rollouts.stage_first") == []  # the project only publishes its image


@pytest.mark.parametrize(("name", "status"), [("reload-prod", "unknown"), ("deploy-prod", "named")])
def test_a_request_changes_production_only_as_a_deployment(tmp_path, name, status):
    write(tmp_path, {name: job(step('curl -X POST https://example.com/api -H "Authorization: $API_TOKEN"'))})
    assert statuses(tmp_path) == {name: status}


@pytest.mark.parametrize(("jobs", "products"), [({"go": DEPLOY}, []), ({"go": job(step("ls"))}, ["Fly.io"])])
def test_the_platform_of_an_evaluated_deployment_is_supported(tmp_path, jobs, products):
    write(tmp_path, jobs, MAIN)
    (tmp_path / "fly.toml").write_text("app = 'web'")
    assert [entry.product for entry in auditing.collect(tmp_path).unsupported] == products


def test_a_request_beside_a_deployment_is_a_question(tmp_path):
    request = job(step('curl -X POST https://example.com/api -H "Authorization: $API_TOKEN"'))
    write(tmp_path, {"deploy-prod": DEPLOY, "reload-prod": request}, file="deploy")
    assert statuses(tmp_path) == {"deploy-prod": "named", "reload-prod": "unknown"}


def test_a_job_that_changes_production_only_for_another_event(tmp_path):
    steps = [
        step(f"flyctl deploy --app {app}", "FLY_API_TOKEN", **{"if": f"github.event_name == '{event}'"})
        for app, event in (("shop-prod", "push"), ("shop-staging", "workflow_dispatch"))
    ]
    write(tmp_path, {"deploy": job(*steps)}, {**MAIN, "workflow_dispatch": {}})
    (message,) = messages(tmp_path, "credentials.scoped")
    assert "does not change production when `workflow_dispatch` starts it" in message


@pytest.mark.parametrize(("secret", "count"), [("CDN_DISTRIBUTION_ID", 0), ("SENTRY_DSN", 0), ("VAULT_SECRET_ID", 1)])
def test_public_values_can_be_arguments(tmp_path, secret, count):
    write(tmp_path, {"go": job(step(f"zork up ${secret}", secret))})
    assert len(messages(tmp_path, "credentials.not_on_argv")) == count


def test_a_member_in_powershell_is_quoted_without_its_translation(tmp_path):
    options = " ".join(f'--{name} "$($info.{name})"' for name in ("client", "tenant", "region", "owner", "secret"))
    script = f"$info = $Env:AZURE_CREDENTIALS | ConvertFrom-Json\nazd auth login {options}"
    write(tmp_path, {"go": job(step(script, "AZURE_CREDENTIALS", shell="pwsh"))})
    (message,) = messages(tmp_path, "credentials.not_on_argv")
    assert message.endswith("`azd auth login ... --secret ${AZURE_CREDENTIALS}.secret`.")


@pytest.mark.parametrize(
    ("script", "count"),
    [('A="${B:-${API_TOKEN:-}}"', 1), ('A="${B:-}"', 0), ('unset API_TOKEN; A="${API_TOKEN:-}"', 0)],
)
def test_a_secret_with_an_empty_default_stays_a_secret(tmp_path, script, count):
    write(tmp_path, {"go": job(step(f'{script}\nzork set "KEY=$A"'))})
    assert len(messages(tmp_path, "credentials.not_on_argv")) == count
