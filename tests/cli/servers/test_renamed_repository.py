"""An audit of a repository that was renamed on the simulated GitHub."""

import json

import pytest

from auditor.readers.http import client
from auditor.readers.text import times
from tests.servers.github import compliant, history, year
from tests.servers.github.server import Fault, GitHub

OLD, NEW = year.REPOSITORY, "my-org/payments"
WORKFLOW = """
on: {push: {branches: [main, trunk]}}
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - run: flyctl deploy
"""
CONFIG = """\
organization: my-org
services: {{{service}: {{jobs: [deploy.yml/deploy]}}}}
sources:
  github_actions: {{}}
  github: {{api_url: "{url}", repositories: ["{source}"]}}
waivers:
  - {{control: duties.no_direct_pushes, subjects: ["my-org/payouts@*"], reason: "The payments were down.",
     items: [no-pull-request], requested_by: ada, approved_by: bo, expires: 2026-12-31}}
"""


@pytest.fixture
def audit(auditor, monkeypatch, tmp_path):
    """Return a function that audits a clone with these names, and returns the outcome with its statuses."""
    made = year.start()
    made.add(year.Change("2026-11-16", "bo", "cleo"))
    made.add(year.Change("2026-11-18", "ada", "-", case="direct push"))
    monkeypatch.setattr(times, "now", lambda: made.world.now)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    folder = tmp_path / "clone"
    (folder / ".github/workflows").mkdir(parents=True)
    (folder / ".github/workflows/deploy.yml").write_text(WORKFLOW)
    (folder / ".git").mkdir()
    (folder / ".git/HEAD").write_text("ref: refs/heads/main\n")
    monkeypatch.chdir(folder)

    def run(*options, remote=OLD, service=OLD, source=OLD):
        (folder / ".git/config").write_text(f'[remote "origin"]\n\turl = https://github.com/{remote}\n')
        (folder / "auditor.yaml").write_text(CONFIG.format(url=github.url, service=service, source=source))
        got = auditor("audit", "--format", "json", *options)
        got.report = json.loads(got.out)
        got.statuses = {
            (each["control"], each.get("aspect"), each["subject"].replace(NEW, OLD)): each["status"]
            for each in got.report["results"]
        }
        return got

    with GitHub(made.world, checked=False) as github:
        run.github, run.year = github, made
        yield run


@pytest.mark.parametrize(
    "names",
    [{}, {"remote": NEW}, {"source": NEW, "service": NEW}, {"remote": NEW, "source": "my-org/*"}],
    ids=["all old", "old auditor.yaml", "old remote", "old service"],
)
def test_the_results_stay_the_same(audit, names):
    before = audit()
    history.move(audit.year.world, audit.year.repository, NEW)
    after = audit(**names)
    assert "waived" in before.statuses.values()
    assert (after.statuses, after.code) == (before.statuses, before.code)
    assert after.report["containers"].keys() & {OLD, NEW} == {NEW}
    assert after.err.count(f"{OLD} is now {NEW} on GitHub.") == 1
    assert ("git remote set-url" in after.err) == ("remote" not in names)
    assert [each["value"] for each in after.report["assumed"] if OLD in each["what"]] == [NEW]


def test_the_stored_run_has_no_regression_and_verifies(audit, auditor, tmp_path):
    store = ("--store", str(tmp_path / "store"))
    audit(*store)
    history.move(audit.year.world, audit.year.repository, NEW)
    assert audit(*store).report["comparison"]["differences"] == []
    assert auditor("export", *store).code == 0
    checks = json.loads(auditor("verify", "evidence.zip", "--format", "json").out)["checks"]
    assert {each["state"] for each in checks if each["what"] in {"answers", "judgement"}} == {"proven"}


def test_replacing_the_old_name_after_a_run_that_followed_it_weakens_no_rule(audit, tmp_path):
    store = ("--store", str(tmp_path / "store"))
    history.move(audit.year.world, audit.year.repository, NEW)
    audit(*store)
    causes = audit(*store, remote=NEW, source=NEW, service=NEW).report["comparison"]["causes"]
    assert causes
    assert not [each for each in causes if each.get("weakens")]


def test_a_failed_request_for_the_old_name_is_a_gap(audit, monkeypatch):
    monkeypatch.setattr(client.time, "sleep", lambda _: None)
    history.move(audit.year.world, audit.year.repository, NEW)
    audit.github.faults.append(Fault(f"/repos/{OLD}", status=502))
    got = audit(source=NEW, service=NEW)
    assert any(gap["path"] == OLD and "502" in gap["reason"] for gap in got.report["gaps"])


def test_the_checks_of_a_renamed_default_branch_stay_known(audit):
    """Merged pull requests keep the former name of their base branch."""
    history.rename(audit.year.repository, "trunk", "ada", "2026-11-23T09:00:00Z")
    assert not [gap for gap in audit().report["gaps"] if gap["kind"] == "branch.reports"]
