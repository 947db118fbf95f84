"""A job that follows a failure can send the notification of a workflow."""

import pytest

from tests import auditing

WORKFLOW = """\
on: workflow_dispatch
jobs:
  deploy:
    runs-on: ubuntu-24.04
    steps:
      - run: helm upgrade shop chart --namespace prod
  notify:
    needs: {needs}
    if: {condition}
    runs-on: ubuntu-24.04
    steps:
      - run: gh issue create --title "The deployment failed"
"""


@pytest.mark.parametrize(
    ("needs", "condition", "expected"),
    [
        ("deploy", "failure()", ["failure"]),
        ("deploy", "always()", ["always"]),
        ("deploy", "always() && needs.deploy.result == 'success'", []),
        ("deploy", "github.ref == 'refs/heads/main'", []),
        ("[]", "always()", []),
    ],
)
def test_the_condition_of_the_job_applies_to_its_steps(tmp_path, needs, condition, expected):
    """The job must wait for another one, and run if that one fails."""
    path = tmp_path / ".github/workflows/release.yml"
    path.parent.mkdir(parents=True)
    path.write_text(WORKFLOW.format(needs=needs, condition=condition))
    [pipeline] = auditing.collect(tmp_path).pipeline.values()
    assert [notification.on for notification in pipeline.notifications] == expected
