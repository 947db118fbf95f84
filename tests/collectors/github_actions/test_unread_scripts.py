"""A script that was not read gives neither a certain failure nor a pass for what its credentials allow."""

import pytest

from tests import auditing
from tests.workflows import call, job, step, write, write_file

DEPLOY = step("kubectl set image deploy/web web=ghcr.io/my-org/shop:1.0.0 -n prod", "KUBECONFIG")
PUSH = step("docker buildx build --push -t ghcr.io/my-org/shop:1.0.0 .", "")
TEST = step("curl -f https://shop.example.com/health", "")
FAILURE = {"if": "failure()"}


def list_statuses(root, control):
    return [each.status for each in auditing.audit(root).results if each.control.endswith(f".{control}")]


@pytest.mark.parametrize(
    ("control", "steps", "expected"),
    [
        ("failure_notified", [DEPLOY, step("python ci/own.py", "SLACK_TOKEN") | FAILURE], "unknown"),
        ("failure_notified", [DEPLOY, step("python ci/own.py", "SLACK_TOKEN")], "fail"),
        ("failure_notified", [DEPLOY, step("python ci/own.py", "KUBECONFIG") | FAILURE], "fail"),
        ("failure_notified", [DEPLOY, step("./ci/own.sh", "SLACK_TOKEN") | FAILURE], "fail"),
        ("watched", [DEPLOY, step("python ci/own.py", "KUBECONFIG")], "unknown"),
        ("watched", [step("python ci/own.py", "KUBECONFIG"), DEPLOY], "fail"),
        ("watched", [DEPLOY, step("python ci/own.py", "SLACK_TOKEN")], "fail"),
        ("smoke_and_rollback", [DEPLOY, step("./ci/x.sh", "KUBECONFIG")], "unknown"),
        ("smoke_and_rollback", [DEPLOY, TEST, step("./ci/x.sh", "KUBECONFIG") | FAILURE], "unknown"),
        ("smoke_and_rollback", [DEPLOY, TEST, step("./ci/x.sh", "SLACK_TOKEN") | FAILURE], "fail"),
        ("release_signs_digest", [PUSH, step("./ci/x.sh", "COSIGN_KEY"), DEPLOY], "unknown"),
        ("release_signs_digest", [PUSH, step("./ci/x.sh", ""), DEPLOY], "fail"),
        ("not_on_argv", [DEPLOY, step("./ci/x.sh")], "unknown"),
        ("not_on_argv", [DEPLOY, step("bash -e x.sh")], "unknown"),
        ("not_on_argv", [DEPLOY, step("source ci/x.sh")], "unknown"),
        ("not_on_argv", [DEPLOY, step("KEY=${{ secrets.API_TOKEN }} bash x.sh", "")], "unknown"),
        ("not_on_argv", [DEPLOY, step("./ci/x.sh $API_TOKEN")], "fail"),
        ("not_on_argv", [DEPLOY, step("./ci/x.sh", "")], "pass"),
        ("not_on_argv", [DEPLOY, step("cd ci && ./own.sh && python own.py && cd ..")], "pass"),
        ("not_on_argv", [DEPLOY, step("python $GITHUB_WORKSPACE/ci/own.py")], "pass"),
    ],
)
def test_the_credentials_of_a_script_limit_the_doubt(tmp_path, control, steps, expected):
    write_file(tmp_path, "ci/own.py", "import helpers\n")
    write_file(tmp_path, "ci/own.sh", "#!/bin/sh\necho done\n")
    write(tmp_path, {"go": job(*steps)})
    assert list_statuses(tmp_path, control) == [expected]


@pytest.mark.parametrize("later", [job(step("node x.js", "DISCORD_WEBHOOK")), call("notify", secrets="inherit")])
def test_a_later_job_may_report_the_failure(tmp_path, later):
    write(tmp_path, {"go": job(DEPLOY), "tell": later | FAILURE | {"needs": "go"}})
    assert list_statuses(tmp_path, "failure_notified") == ["unknown"]
