"""Results for commands that run beside a production credential, but roll nothing out."""

import pytest

from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, statuses, step, write

POST = 'curl -X POST -H "Authorization: Bearer $(cat token)" https://shop.example.com'


@pytest.mark.parametrize("command", ["sudo killall openvpn", "sudo openvpn --config a.ovpn", "rclone config file"])
def test_a_command_that_stays_in_its_job_deploys_nothing(tmp_path, command):
    write(tmp_path, {"report": job(step(command), environment="production")})
    assert statuses(tmp_path) == {"report": "no"}


def test_the_settings_of_a_client_need_no_waiting(tmp_path):
    write(tmp_path, {"deploy": job(step("rclone config file\nrclone sync dist a:site"), environment="production")})
    assert results(tmp_path, "rollouts.watched") == {"deploy": "pass"}


@pytest.mark.parametrize(("path", "expected"), [("db-migrate?a=b", None), ("run-flyway", None), ("start", "fail")])
def test_a_request_that_starts_a_migration_is_no_rollout(tmp_path, path, expected):
    request = step(f"{POST}/{path}", name="Call the service")
    write(tmp_path, {"call": job(request, environment="production")})
    assert statuses(tmp_path)["call"] not in {"no", "unknown"}
    assert results(tmp_path, "rollouts.watched").get("call") == expected


@pytest.mark.parametrize(("verb", "is_missing"), [("plan", False), ("init", True)])
def test_the_plan_of_a_wrapper_for_terraform_is_a_build(tmp_path, verb, is_missing):
    write(tmp_path, {"check": job(step(f"bundle exec terraspace all {verb}", ""))}, on={"pull_request": None})
    write(tmp_path, {"deploy": job(step("flyctl deploy"), environment="production")}, file="deploy")
    assert ("test, linter or build" in messages(tmp_path, "pipelines.roles")) == is_missing


def test_a_deployment_job_that_only_logs_in_may_start_a_forced_command(tmp_path):
    write(tmp_path, {"deploy": job(step("ssh host echo ok", "SSH_KEY"))})
    assert statuses(tmp_path) != {"deploy": "no"}


@pytest.mark.parametrize(("task", "expected"), [("dbmigrate", "fail"), ("migratedb", "fail"), ("dbreport", None)])
def test_the_name_of_a_migration_task_needs_no_separator(tmp_path, task, expected):
    start = step(f"aws ecs run-task --task-definition shop-{task}:3", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"deploy": job(start, step("flyctl deploy"), environment="production")})
    assert results(tmp_path, "migrations.before_deploy").get("deploy") == expected
