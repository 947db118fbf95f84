"""The rules of the target branch decide whether the token of a pull request can change production."""

import pytest

from tests.collect.resolve.handovers.commits import CHECKOUT, EDIT, PROPOSE, PULL_REQUEST
from tests.helpers.handovers import Audit, reviews, script, workflow

REQUESTS, TEST = "pipelines.pr_never_publishes", "my-org/pay#ci.yml/test"
CI = """\
on: pull_request
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - run: npx vitest run
        env: {TOKEN: "${{ secrets.NAME }}"}
"""
ACTION = '- uses: peter-evans/create-pull-request@v8\n  with: {token: "${{ secrets.GITOPS_TOKEN }}"}\n'
APP = """\
- id: app
  uses: actions/create-github-app-token@v2
  with: {app-id: 1, private-key: "${{ secrets.APP_KEY }}"}
""" + CHECKOUT.replace("secrets.GITOPS_TOKEN", "steps.app.outputs.token")
DEPLOY_KEY = CHECKOUT.replace("token:", "ssh-key:").replace("GITOPS_TOKEN", "DEPLOY_KEY")
RESTART = script("kubectl -n prod rollout restart deploy/pay")


@pytest.mark.parametrize(
    ("steps", "name", "approvals", "expected"),
    [
        (PULL_REQUEST, "GITOPS_TOKEN", None, "unknown"),
        (PULL_REQUEST, "GITOPS_TOKEN", 0, "fail"),
        (PULL_REQUEST, "GITOPS_TOKEN", 1, "pass"),
        (PULL_REQUEST, "GITOPS_READ", None, "pass"),
        (PULL_REQUEST + script("gh pr merge --auto"), "GITOPS_TOKEN", 2, "pass"),
        (PULL_REQUEST + script("gh pr merge --admin"), "GITOPS_TOKEN", 2, "fail"),
        (CHECKOUT + script(EDIT) + ACTION, "GITOPS_TOKEN", None, "unknown"),
        (APP + script(EDIT + PROPOSE), "APP_KEY", None, "unknown"),
        (DEPLOY_KEY + script(EDIT + PROPOSE), "DEPLOY_KEY", None, "unknown"),
        (DEPLOY_KEY + script(EDIT + PROPOSE), "GITOPS_TOKEN", None, "unknown"),
        (DEPLOY_KEY + script(EDIT + PROPOSE) + RESTART, "DEPLOY_KEY", 2, "pass"),
    ],
)
def test_a_pull_request_job_with_the_token(tmp_path, steps, name, approvals, expected):
    files = {"pay/.github/workflows/ci.yml": CI.replace("NAME", name)}
    audit = Audit(tmp_path, workflow(steps), files, answers=None if approvals is None else reviews(approvals))

    assert audit.status(REQUESTS, TEST) == expected
    assert ("without a review" in audit.text(REQUESTS, TEST)) == (expected == "unknown")


@pytest.mark.parametrize(("steps", "name"), [(PULL_REQUEST, "GITOPS_TOKEN"), (APP + script(EDIT + PROPOSE), "APP_KEY")])
@pytest.mark.parametrize(("approvals", "expected"), [(None, "unknown"), (0, "fail"), (1, "pass")])
def test_the_stored_key_that_opens_the_pull_request(tmp_path, steps, name, approvals, expected):
    audit = Audit(tmp_path, workflow(steps), answers=None if approvals is None else reviews(approvals))

    assert audit.status("credentials.workload_identity") == expected
    assert approvals or name in audit.text("credentials.workload_identity")
