"""Tokens of pull requests that can push to the branch of a production site."""

import json

import pytest

from tests import auditing
from tests.workflows import MAIN, write

ACTION = {"uses": "peaceiris/actions-gh-pages@v4", "with": {"github_token": "${{ secrets.GITHUB_TOKEN }}"}}
KEY = {"deploy_key": "${{ secrets.DEPLOY_KEY }}"}


@pytest.mark.parametrize(
    ("step", "production", "requests", "expected"),
    [
        (ACTION, "write", "write", "fail"),
        (ACTION, "write", "read", "pass"),
        (ACTION, "", "", "fail"),
        ({"run": "npx gh-pages -d dist"}, "write", "write", "fail"),
        ({"run": "mkdocs gh-deploy"}, "write", "write", "fail"),
        (ACTION | {"with": KEY}, "read", "write", "unknown"),
        (ACTION | {"with": KEY | {"external_repository": "my-org/site"}}, "read", "write", "pass"),
        ({"uses": "actions/deploy-pages@v4"}, "write", "write", "pass"),
    ],
)
def test_token_must_not_push_to_the_production_site(tmp_path, step, production, requests, expected):
    (folder := tmp_path / ".github/workflows").mkdir(parents=True)
    for event, name, access, job in (
        ("push", "production", production, {"environment": "production", "steps": [step]}),
        ("pull_request", "test", requests, {"steps": [{"uses": "actions/checkout@v4"}, {"run": "pytest"}]}),
    ):
        keys = {"runs-on": "ubuntu-24.04", **job} | ({"permissions": {"contents": access}} if access else {})
        (folder / f"{name}.yml").write_text(json.dumps({"on": event, "jobs": {name: keys}}))
    results = auditing.judge(auditing.collect(tmp_path)).results
    assert [result.status for result in results if result.control == "pipelines.pr_never_publishes"] == [expected]


@pytest.mark.parametrize(
    ("command", "key", "requests", "expected"),
    [
        ("git push -f origin HEAD:gh-pages", "jobs", "write", "fail"),
        ("git subtree push --prefix dist origin gh-pages", "jobs", "write", "fail"),
        ("git push origin gh-pages", "jobs", "read", "pass"),
        ("git push origin gh-pages", "", "write", "unknown"),
        ("git push origin gh-pages", "excluded_jobs", "write", "pass"),
        ("git push https://${{ secrets.PAT }}@github.com/$GITHUB_REPOSITORY gh-pages", "jobs", "write", "unknown"),
    ],
)
def test_site_that_git_pushes(tmp_path, command, key, requests, expected):
    for event, name, access, run in ((MAIN, "site", "write", command), ("pull_request", "test", requests, "pytest")):
        steps = [{"uses": "actions/checkout@v4"}, {"run": run}]
        keys = {"runs-on": "ubuntu-24.04", "permissions": {"contents": access}, "steps": steps}
        write(tmp_path, {name: keys}, event, name)
    scope = {"production": {key: ["site.yml/site"]} if key else {}}
    sources = {"github_actions": {"path": ".github/workflows"}}
    (tmp_path / "auditor.yaml").write_text(json.dumps({"organization": "my-org", "sources": sources, "scope": scope}))
    report = auditing.audit(tmp_path)
    assert not any("tools:" in gap.hint for gap in report.gaps)
    found = [each.status for each in report.results if each.control == "pipelines.pr_never_publishes"]
    assert found == [expected]
