"""Findings, baselines and waivers follow a pipeline whose ID changes with the events of its workflow."""

import json

import pytest

from auditor.cli import run
from tests import auditing
from tests.compare.check.clones import check, commit
from tests.helpers.repositories import git

PUSH, TARGET = "{push: {branches: [main]}}", "{push: {branches: [main]}, pull_request_target: {}}"
SCHEDULE = TARGET.replace("{push", "{schedule: [{cron: '0 3 * * *'}], push")
JOBS = """
jobs:
  deploy:
    runs-on: ubuntu-24.04
    steps:
      - {uses: actions/checkout@v7, with: {ref: "${{ github.event.pull_request.head.sha }}"}}
      - run: helm upgrade shop ./chart -n prod --set image.tag=v1
        env: {KUBECONFIG: "${{ secrets.PROD_KUBECONFIG }}"}
"""
CONFIGURATION = """\
organization: my-org
scope: {production: {namespaces: [prod]}}
sources: {github_actions: {path: .github/workflows}}
"""
FILE = "my-org/shop#deploy.yml"


@pytest.fixture
def shop(tmp_path, monkeypatch):
    (tmp_path / ".github" / "workflows").mkdir(parents=True)
    (tmp_path / "auditor.yaml").write_text(CONFIGURATION)
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/shop.git")
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return tmp_path


def write(shop, events):
    (shop / ".github" / "workflows" / "deploy.yml").write_text(f"name: deploy\non: {events}{JOBS}")


def regressions(shop, capfd, before, after):
    """Return the differences of `auditor check` that are not improvements, and its exit code."""
    write(shop, before)
    commit(shop, "begin")
    git(shop, "switch", "-q", "-c", "work")
    write(shop, after)
    code, output = check(capfd, "--format", "json")
    differences = json.loads(output.out)["comparison"]["differences"]
    return [difference for difference in differences if difference["change"] not in {"gone", "fixed"}], code


def test_only_the_findings_of_the_added_event_are_new(shop, capfd):
    (*differences, people), code = regressions(shop, capfd, PUSH, TARGET)
    assert code == 1
    assert people["excess"].startswith("New: `pipeline deploy.yml through ")
    assert [difference["control"] for difference in differences] == [
        "duties.only_production_pipeline_deploys",
        "duties.production_gated",
        "pipelines.pr_never_publishes",
        "credentials.scoped",
        "pipelines.production_manual_only",
    ]
    assert all(difference["subject"].startswith(f"{FILE} (pull_request_target)") for difference in differences)
    first_lines = "\n".join(check(capfd)[1].out.splitlines()[:20])
    assert "┌─ .github/workflows/deploy.yml:2" in first_lines
    assert "job.pipeline changed" not in first_lines


def test_a_removed_event_is_no_regression(shop, capfd):
    assert regressions(shop, capfd, TARGET, PUSH) == ([], 0)


def test_findings_of_pull_requests_are_new_for_pull_request_target(shop, capfd):
    (*differences, people), _ = regressions(shop, capfd, "[pull_request]", "[pull_request, pull_request_target]")
    assert (people["control"], people["change"]) == ("duties.two_people_at_least", "worse")
    assert {"pipelines.pr_never_publishes", "credentials.scoped"} <= {entry["control"] for entry in differences}
    assert all("(pull_request_target)" in difference["subject"] for difference in differences)


def test_a_baseline_follows_the_pipeline(shop, capfd):
    """It does not cover the pipeline of the added event."""
    write(shop, PUSH)
    commit(shop, "begin")
    assert run(["baseline"]) == 0
    write(shop, TARGET)
    capfd.readouterr()
    assert run(["audit", "--offline", "--format", "json"]) == 1
    entries = [entry for entry in json.loads(capfd.readouterr().out)["known"] if entry["subject"].startswith(FILE)]
    assert {(entry["subject"].partition(")")[0], entry["state"]) for entry in entries} == {(f"{FILE} (push", "known")}


@pytest.mark.parametrize(
    ("subject", "events", "waived"),
    [
        (f'subject: "{FILE}/deploy"', TARGET, [" (push)"]),
        ('subjects: ["my-org/*#deploy.yml/*"]', TARGET, [" (push)"]),
        (f'subject: "{FILE} (push)/deploy"', SCHEDULE, [" (schedule, push)"]),
        (f'subject: "{FILE} (push)/deploy"', PUSH, [""]),
        (f'subject: "{FILE} (pull_request_target)/deploy"', PUSH, []),
    ],
)
def test_a_waiver_follows_the_pipeline(shop, subject, events, waived):
    people = "reason: Migration in progress, requested_by: dana, approved_by: eli"
    waiver = f"{{control: digests.deploy_by_digest, {subject}, items: [tag], {people}, expires: {auditing.AS_OF[:10]}}}"
    (shop / "auditor.yaml").write_text(f"{CONFIGURATION}waivers: [{waiver}]\n")
    write(shop, events)
    found = [result.subject for result in auditing.audit(shop).results if result.status == "waived"]
    assert found == [f"{FILE}{label}/deploy" for label in waived]
