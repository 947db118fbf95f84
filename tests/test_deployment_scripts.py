"""Scripts and steps that start a version, wait for it and remove the previous one."""

import pytest

from tests.test_hosted_deployments import action
from tests.test_indirect_changes import KEY, PUSH
from tests.test_production_jobs import SERVER, job, step, write
from tests.test_steps_around_deployments import CHECKOUT, results

START = "docker run -d --name green ghcr.io/acme/shop:latest"
CHECK = "curl -fsS --retry 10 --retry-all-errors http://localhost:8080/health || exit 1"


def over_ssh(script, name="appleboy/ssh-action@v1", key="script"):
    return action(name, host="shop.example", key="${{ secrets.SSH_KEY }}", **{key: script})


def test_an_unknown_ssh_action_runs_its_script_on_the_server(tmp_path):
    write(tmp_path, {"deploy": job(over_ssh(START, "acme/ssh-remote-action@v1", "command"))})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


@pytest.mark.parametrize(("last", "expected"), [("docker stop blue", "pass"), ("docker restart green", "unknown")])
def test_a_health_check_counts_if_only_the_switch_follows(tmp_path, last, expected):
    write(tmp_path, {"deploy": job(over_ssh(f"{START}\n{CHECK}\nnginx -s reload\n{last}"))})
    assert results(tmp_path, "rollouts.watched") == {expected}


def test_the_containers_are_the_only_deployment_on_a_runner(tmp_path):
    script = step(f"{START}\n{CHECK}\nnginx -s reload\nnetstat -tln", "DATABASE_URL", name="Deploy")
    write(tmp_path, {"deploy": job(script, **SERVER)})
    assert results(tmp_path, "rollouts.watched") == {"pass"}


def test_compose_builds_an_image_on_a_runner(tmp_path):
    write(tmp_path, {"deploy": job(CHECKOUT, step("docker compose up -d --build", ""), **SERVER)})
    assert results(tmp_path, "signatures.release_signs_digest") == {"fail"}


@pytest.mark.parametrize(("command", "expected"), [("flyctl deploy", "pass"), ("echo failed", "fail")])
def test_the_last_attempt_fails_the_job(tmp_path, command, expected):
    first = step("flyctl deploy", id="first", **{"continue-on-error": True})
    write(tmp_path, {"deploy": job(first, step(command, **{"if": "steps.first.outcome == 'failure'"}))})
    assert results(tmp_path, "rollouts.watched") == {expected}


def test_reading_a_deployment_of_codedeploy_starts_none(tmp_path):
    script = "aws deploy create-deployment\naws deploy wait deployment-successful\naws deploy get-deployment"
    write(tmp_path, {"deploy": job(step(script, KEY))})
    assert results(tmp_path, "rollouts.watched") == {"pass"}


def test_a_service_pulls_the_pushed_image_by_its_tag(tmp_path):
    write(tmp_path, {"deploy": job(PUSH, step("aws apprunner start-deployment --service-arn $ARN", KEY))})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


def test_an_unread_script_with_a_registry_password_may_push_an_image(tmp_path):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    password = {"DOCKER_PASSWORD": "${{ secrets.DOCKER_PASSWORD }}"}
    write(tmp_path, {"deploy": job(CHECKOUT, step("python deploy.py", KEY), env=password)})
    assert results(tmp_path, "attestations.sbom_attested") == {"unknown"}
