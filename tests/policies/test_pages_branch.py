"""Tokens of pull requests that can push to the branch of a production site."""

import json

import pytest

from tests import auditing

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
