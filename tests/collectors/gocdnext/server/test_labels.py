"""A label that reduces the required approvals counts only if GitHub shows that it was set when the gate was approved."""

from datetime import timedelta

import pytest
import yaml

from auditor import config
from auditor.collect.register import ChangeSources
from auditor.collectors.github import labels
from auditor.model.readings import Wanted
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.times import format_time
from auditor.runs.trace.gocdnext import trace_version
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub
from tests.servers.gocdnext.accounts import ADMIN
from tests.servers.gocdnext.auditing import CONTROLS, audit_file
from tests.servers.gocdnext.team import PROD, TOKEN_VARIABLE, Team

NOW = "2026-11-24T14:30:00Z"
GATE = {"approvers": ["frank@my-org.example"], "quorum_by_label": {"hotfix": 1, "breaking": 3}}
CHANGES = {PROD: {"when": {"event": ["pull_request"]}, "jobs": {"approve-prod": {"approval": GATE}}}}


class Hotfix:
    """A pull request with the label `hotfix`, whose first run failed before the gate."""

    def __init__(self, team, github):
        self.team, self.github, self.path = team, github, None
        repository = github.world.repositories["my-org/my-app"]
        self.pull = history.propose(repository, "bo", "fix: a fault", {"a": b"b"}, self._now())
        self.label("hotfix")
        runs = team.server.open_pull_request(self.pull.number, "alice", team.commits[-1], ["hotfix"])
        self.first = next(run for run in runs if run.pipeline.name == "prod")
        self.first.outputs["digest"] = "sha256:" + "a" * 64
        team.server.run_jobs(self.first, fail=["check-stage"])

    def _now(self):
        self.team.server.clock.advance(minutes=5)
        return format_time(self.team.server.clock.now)

    def label(self, name, *, remove=False):
        history.label(self.pull, name, "bo", self._now(), remove=remove)

    def rerun(self, *voters):
        run = self.team.server.run_jobs(self.team.server.rerun(self.first, self.team.account("alice")))
        self.team.vote(run, *voters)
        self.team.server.run_jobs(run)

    def configure(self, *, with_github=True):
        path = self.team.write_config(controls={"select": CONTROLS})
        settings = yaml.safe_load(path.read_text())
        if with_github:
            settings["sources"]["github"] = {"repositories": ["my-org/my-app"], "api_url": self.github.url}
        path.write_text(yaml.safe_dump(settings))
        return path

    def audit(self, *, with_github=True, replay=False):
        answers = ResponseStore(self.team.folder.parent / "responses", replay=replay)
        return audit_file(self.configure(with_github=with_github), NOW, ADMIN, answers)


@pytest.fixture
def hotfix(tmp_path, monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    monkeypatch.setenv(TOKEN_VARIABLE, ADMIN)
    world = compliant.world()
    history.repository(world, "my-org/my-app", {"README.md": b"# My app\n"})
    with Team(tmp_path, NOW, CHANGES) as team, GitHub(world) as github:
        team.day(1)
        yield Hotfix(team, github)


def status(audit):
    results = (result for result in audit.results if result.control == "duties.deployments_approved")
    (result,) = (result for result in results if result.subject in audit.evidence.deployment)
    return result.status


def read_record(hotfix, **options):
    """Return the record of the deployment for the register of changes."""
    sources = ChangeSources(config.load(hotfix.configure(**options)))
    sources.tasks = [task for task in sources.tasks if task.name == "gocdnext"]
    wanted = Wanted(start=format_time(hotfix.team.now - timedelta(days=30)))
    (reading,) = sources.read(wanted, NOW, ResponseStore(hotfix.team.folder.parent / "responses"), lambda _: None)
    (record,) = reading.deployments
    return record


def traced(audit):
    """Return the state of the deployment in `auditor trace`."""
    (deployment,) = audit.evidence.deployment.values()
    return trace_version(audit.evidence, deployment.version).sections[1].statements[0].state


def test_label_that_was_set_passes(hotfix):
    """Its removal after the deployment does not matter."""
    hotfix.rerun("carol")
    hotfix.label("hotfix", remove=True)
    audit = hotfix.audit()
    assert (status(audit), traced(audit)) == ("pass", "pass")


def test_label_that_was_removed_before_the_rerun_fails(hotfix):
    """The server accepts one approval. Adding the label again later does not help."""
    hotfix.label("hotfix", remove=True)
    hotfix.rerun("carol")
    hotfix.label("hotfix")
    audit = hotfix.audit()
    assert (status(audit), traced(audit)) == ("fail", "fail")
    assert "because of label `hotfix`, which was not set at that time" in audit.text("deployments_approved")
    assert read_record(hotfix).gates == {"approve-prod": 2}


def test_label_with_a_higher_number_that_was_added_later_fails(hotfix):
    """The highest number of all labels applies, but the rerun has only the labels of the first run."""
    hotfix.label("Breaking")
    hotfix.rerun("carol")
    assert "which requires 3 approvals" in hotfix.audit().text("deployments_approved")


def test_label_is_unknown_without_github(hotfix):
    """The trace and the register do not show the deployment as approved either. Other controls keep their results."""
    hotfix.rerun("carol")
    audit = hotfix.audit(with_github=False)
    assert (status(audit), traced(audit)) == ("unknown", "")
    assert {"no_gate_bypass", "author_exclusion_in_force"} <= audit.controls("pass")
    assert "Label `hotfix`" in read_record(hotfix, with_github=False).unread.reason


@pytest.mark.parametrize("cause", ["permission", "limit", "renamed label", "earlier recording"])
def test_label_is_unknown_without_all_events(hotfix, monkeypatch, cause):
    """An incomplete list of events can lack the removal."""
    hotfix.rerun("carol")
    if cause == "permission":
        del hotfix.github.world.tokens[compliant.AUDITOR].permissions["pull_requests"]
    elif cause == "limit":
        monkeypatch.setattr(labels, "MAX_PAGES", 1)
        for _ in range(100):
            hotfix.label("docs")
    elif cause == "renamed label":
        hotfix.pull.events[-1]["label"]["name"] = "urgent"
    else:
        hotfix.audit(with_github=False)
    assert status(hotfix.audit(replay=cause == "earlier recording")) == "unknown"


def test_events_on_later_pages_count(hotfix):
    """The removal is the event number 102."""
    for _ in range(100):
        hotfix.label("docs")
    hotfix.label("hotfix", remove=True)
    hotfix.rerun("carol")
    assert status(hotfix.audit()) == "fail"
