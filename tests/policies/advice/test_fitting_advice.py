"""Fixes fit the job, and a job that follows them does not get the same finding again."""

import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import SMOKE, WATCHED, over_ssh, results
from tests.analysis.steps.images.deployed import DIGEST, IMAGE
from tests.helpers.workflows import job, step, write
from tests.policies.advice.reading import advice

UP, CHECK = "docker compose up -d", step("curl -f https://shop.example.com/health", "")
BUILD = step("docker/build-push-action@v6", "", id="push", **{"with": {"push": True, "tags": f"{IMAGE}:latest"}})
FAILED = {"if": "failure()"}


def deploy(root, *steps: dict, runner: str = "ubuntu-24.04") -> None:
    (root / "compose.yml").write_text(f"services:\n  web:\n    image: {IMAGE}:latest\n")
    write(root, {"deploy": job(*steps, environment="production", **{"runs-on": runner})})


def examples(root, control: str) -> str:
    found = auditing.audit_control(root, control)
    return " ".join(finding.example for result in found for finding in result.findings)


@pytest.mark.parametrize(
    ("handler", "expected"),
    [
        (f"git checkout HEAD~1 && {UP} --build", "pass"),
        ("docker compose -f previous.yml up -d", "unknown"),
        (UP, "unknown"),
        (f"git checkout HEAD~1 && git pull && {UP}", "unknown"),
        ("docker compose logs", "fail"),
    ],
)
def test_a_rollback_on_the_runner(tmp_path, handler, expected):
    deploy(tmp_path, step(UP, ""), CHECK, step(handler, "", **FAILED), runner="shop-vps")
    assert results(tmp_path, SMOKE) == {"deploy": expected}


def test_the_runner_does_not_roll_back_another_server(tmp_path):
    handler = step("docker compose -f previous.yml up -d", "", **FAILED)
    deploy(tmp_path, step(UP, ""), over_ssh(UP), CHECK, handler, runner="shop-vps")
    assert results(tmp_path, SMOKE)["deploy"] != "pass"


def test_an_unread_command_after_the_failure_is_named(tmp_path):
    deploy(tmp_path, step("shipit deploy"), CHECK, step("shipit revert --yes", **FAILED))
    [result] = (each for each in auditing.audit(tmp_path).results if each.control == SMOKE)
    assert result.status == "unknown"
    assert "`shipit revert` runs after a failure, and it is unknown" in str(result)


@pytest.mark.parametrize("on_server", [False, True])
@pytest.mark.parametrize(
    ("edit", "expected"),
    [
        ('"s|:latest|@${{ steps.push.outputs.digest }}|" compose.yml', "unknown"),
        ('"s|:latest|@${{ steps.push.outputs.digest }}|" other.yml', "fail"),
        ('"s|:latest|:v2|" compose.yml', "fail"),
    ],
)
def test_an_edit_can_pin_the_image_of_a_compose_file(tmp_path, edit, expected, on_server):
    copy, edit = step("scp compose.yml app@shop.example:", "SSH_KEY"), f"sed -i {edit}"
    deploy(tmp_path, BUILD, *([copy, over_ssh(f"{edit}\n{UP}")] if on_server else [step(edit, ""), copy, over_ssh(UP)]))
    assert results(tmp_path, DIGEST) == {"deploy": expected}


@pytest.mark.parametrize("start", [UP, f"docker run -d {IMAGE}:latest"])
def test_only_compose_gets_the_digest_in_a_variable(tmp_path, start):
    deploy(tmp_path, BUILD, over_ssh(start))
    assert ("Compose file in a variable" in advice(tmp_path, DIGEST)) == (start == UP)


@pytest.mark.parametrize("program", ["", "kubectl "])
def test_fixes_use_the_action_that_runs_kubectl(tmp_path, program):
    inputs = {"command": f"{program}set image deployment/api api={IMAGE}:v1"}
    deploy(tmp_path, step("other-org/kubectl@v2", "KUBE_CONFIG", **{"with": inputs}))
    for control, verb in ((SMOKE, "undo"), (WATCHED, "status")):
        example = examples(tmp_path, control)
        assert "uses: other-org/kubectl@v2\n" in example
        assert f"command: {program}rollout {verb} deployment/api" in example
