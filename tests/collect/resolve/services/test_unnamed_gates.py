"""The steps of a path describe a gate whose environment is unknown in words."""

from tests import auditing
from tests.collect.resolve.services import organization
from tests.collect.resolve.services.organization import LOGIN, trust


def test_an_edited_job_skips_the_approvals_of_earlier_jobs(tmp_path):
    steps = [LOGIN, {"run": "kubectl apply -f app.yaml -n prod"}]
    files = organization.workflow(steps, before={"test": {}}, needs=["test"], environment="production")
    report = auditing.judge(organization.collect(tmp_path, files | trust("*")))
    text = repr(report.services)
    assert "without `production` and the approvals of earlier jobs" in text
    assert "without `an environment`" not in text
