"""The definitions on the server are compared with the default branch."""

import subprocess

import pytest

from tests.gocdnext_server.accounts import VIEWER
from tests.gocdnext_server.auditing import audit
from tests.gocdnext_server.team import PROD

MAIN = ".gocdnext/main.yaml"
ONE_APPROVAL = {PROD: {"jobs": {"approve-prod": {"approval": {"required": 1}}}}}
SECRET_JOB = {"stage": "build", "image": "alpine", "secrets": ["PROD_KUBECONFIG"], "script": ["env"]}


def git(team, *arguments):
    subprocess.run(["git", "-C", team.folder, *arguments], check=True, capture_output=True)


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        (ONE_APPROVAL, "Approval gate `approve-prod` of pipeline `prod` has `required` 1 on the server, but 2 in Git."),
        ({PROD: {"when": {"event": ["manual", "tag"]}}}, "starts on `tag` on the server, but not in Git"),
        ({PROD: {"jobs": {"approve-prod": {"approval": {"approver_groups": None}}}}}, "`approver_groups` unset"),
        ({PROD: {"jobs": {"approve-prod": None, "preflight": {"needs": None}}}}, "is in Git, but not on the server"),
        ({PROD: {"jobs": {"deploy-prod": {"deploy": None}}}}, "`deploy.environment` unset on the server"),
        ({PROD: {"jobs": {"check-stage": {"script": ["true"]}}}}, "has a different `script`"),
        ({PROD: {"variables": {"TAG": "hunter2"}}}, "Variable `TAG` of pipeline `prod` has another value"),
        ({PROD: {"stages": ["gate", "evidence", "preflight", "deploy", "verify"]}}, "have another order"),
        ({MAIN: {"jobs": {"leak": SECRET_JOB}}}, "Job `leak` of pipeline `main` is on the server, but not in Git."),
    ],
)
def test_a_definition_that_was_applied_past_git_is_drift(team, changes, text):
    team.apply(changes)

    found = audit(team, VIEWER)

    assert [name for name in found.having("fail") if "drift" in name] == [
        f"definition_drift {'main' if MAIN in changes else 'prod'}"
    ]
    assert text in found.text("definition_drift")
    assert "hunter2" not in found.text("definition_drift")


def test_pipelines_on_only_one_side_are_drift(team):
    files = team.pipeline_files()
    team.server.apply({**files, "main.yaml": files["main.yaml"].replace("name: main", "name: other")})

    assert audit(team, VIEWER).having("fail") == ["definition_drift main", "definition_drift other"]


def test_a_difference_in_a_test_job_is_not_drift(team):
    team.apply({MAIN: {"jobs": {"lint": {"stage": "build", "image": "alpine", "script": ["echo ok"]}}}})

    assert audit(team, VIEWER).having("fail") == []


def test_on_another_branch_the_files_of_the_default_branch_are_compared(team):
    head = team.commits[-1]
    git(team, "checkout", "-b", "feature")
    team.merge("alice", ONE_APPROVAL, webhook=False)
    git(team, "update-ref", "refs/remotes/origin/main", head)
    assert "definition_drift prod" in audit(team, VIEWER).having("pass")

    team.apply()

    assert audit(team, VIEWER).having("fail") == ["definition_drift prod"]


def test_a_checkout_that_is_behind_the_server_is_unknown(team):
    team.server.push("f" * 40, team.pipeline_files())
    team.apply(ONE_APPROVAL)

    found = audit(team, VIEWER)

    assert found.having("fail") == []
    assert "lacks commit fffffff" in found.text("definition_drift")
