"""`auditor check` does not pass a change that takes an unread environment from a production job."""

import pytest

from auditor.cli import run
from tests.compare.check.clones import commit
from tests.helpers.repositories import git

WORKFLOW = """\
on:
  push:
    branches: [main]
jobs:
  staging:
    runs-on: ubuntu-24.04
    environment: staging
    steps: [{run: kubectl apply -f app.yaml --namespace staging}]
  approve:
    needs: staging
    runs-on: ubuntu-24.04
    steps: [{run: echo approved}]
  deploy:
    needs: approve
    runs-on: ubuntu-24.04
    steps: [{run: kubectl apply -f app.yaml --namespace prod}]
"""


def workflow(job="deploy", environment="production"):
    return WORKFLOW.replace(f"  {job}:\n", f"  {job}:\n    environment: {environment}\n")


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        pytest.param(workflow(), WORKFLOW, 3, id="removed"),
        pytest.param(workflow(), workflow(environment="blue"), 3, id="replaced"),
        pytest.param(workflow(), WORKFLOW.replace("  deploy:", "  ship:"), 3, id="removed from a renamed job"),
        pytest.param(workflow("approve"), WORKFLOW, 3, id="removed from an earlier job"),
        pytest.param(workflow(), workflow(environment="Production"), 3, id="other case"),
        pytest.param(workflow(), workflow().replace("  deploy:", "  ship:"), 0, id="renamed job"),
        pytest.param(WORKFLOW, workflow(), 3, id="added"),
    ],
)
def test_a_production_job_must_keep_its_environment(tmp_path, monkeypatch, capfd, before, after, expected):
    path = tmp_path / ".github/workflows/main.yml"
    path.parent.mkdir(parents=True)
    path.write_text(before)
    git(tmp_path, "init", "-q", "-b", "main")
    commit(tmp_path, "begin")
    path.write_text(after)
    monkeypatch.chdir(tmp_path)
    code = run(["check", "--offline", "--base", "HEAD", "--control", "duties.production_gated"])
    assert code == expected, capfd.readouterr().out
