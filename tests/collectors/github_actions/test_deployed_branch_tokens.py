"""The token of a pull request must not be able to push to the branch that a production job deploys."""

import pytest

from tests import auditing
from tests.service_entries import checkout
from tests.workflows import job, step, write, write_file

SETTINGS = "services: {my-org/shop: {jobs: [main.yml/go]}}\n"


@pytest.mark.parametrize(
    ("script", "permission", "expected"),
    [
        ("git push -f origin HEAD:gh-pages", "write", "fail"),
        ("git push -f origin HEAD:site", "write", "fail"),
        ("git push -f origin HEAD:deploy", "write", "fail"),
        ("git checkout --orphan www\ngit commit -am site\ngit push -f origin HEAD", "write", "fail"),
        ("git subtree push --prefix dist origin site", "write", "fail"),
        ("python make.py\ngit push -f origin HEAD:site", "write", "unknown"),
        ("git push -f origin HEAD:site", "read", "pass"),
        ("git push https://github.com/my-org/other HEAD:site", "write", "pass"),
        ("flyctl deploy -a shop\ngit push origin HEAD:badges", "write", "pass"),
        ("python make.py\ngit push origin HEAD:main", "write", "pass"),
        ("git tag latest\ngit push origin latest", "write", "pass"),
    ],
)
def test_the_deployed_branch_can_have_any_name(tmp_path, script, permission, expected):
    write_file(checkout(tmp_path), "auditor.yaml", SETTINGS)
    write(tmp_path, {"go": job(step("actions/checkout@v4", ""), step(script, ""), permissions={"contents": "write"})})
    write(tmp_path, {"test": job(step("npm test", ""), permissions={"contents": permission})}, "pull_request", "pr")
    results = auditing.audit(tmp_path).results
    assert [each.status for each in results if each.control == "pipelines.pr_never_publishes"] == [expected]
