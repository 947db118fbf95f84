"""The deployments that a gocdnext server contributes to the register of changes."""

from datetime import timedelta

import pytest
from msgspec.structs import replace

from auditor import collectors, config
from auditor.collect.repositories import find_repositories
from auditor.collect.runner import create_tasks
from auditor.evidence.context import CollectContext
from auditor.model.readings import Interruption, Wanted
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.times import format_time
from tests.servers.gocdnext.accounts import ADMIN, VIEWER
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import TOKEN_VARIABLE


@pytest.fixture
def read(team, monkeypatch):
    """`read()` returns what the collector yields for the last year. The configured `since` is one day."""

    def run(token=ADMIN, days=365, **options):
        monkeypatch.setenv(TOKEN_VARIABLE, token)
        loaded = config.load(team.write_config({"since": "1d"}))
        [task] = [task for task in create_tasks(loaded) if task.name == "gocdnext" and task.options.url]
        places = find_repositories(loaded.root, loaded.scope.organization, [(task.collector, task.options)])
        answers = ResponseStore(team.folder.parent / "responses")
        context = CollectContext(loaded.root, format_time(team.now), loaded.scope, places, answers=answers)
        wanted = Wanted(start=format_time(team.now - timedelta(days=days)))
        return list(collectors.load("gocdnext").read_changes(replace(task.options, **options), context, wanted))

    return run


def test_deployments_have_the_released_commit_and_their_approvers(team, read):
    """The commit is that of the release, although more was merged before the deployment. A rollback is a bypass."""
    team.merge()
    first = team.deploy(voters=["carol", "erin"])
    team.release()
    team.deploy()
    team.rollback(first)
    facts = audit(team).evidence.deployment
    [reading] = read()
    deployed, _, rollback = reading.deployments
    fact = facts[deployed.id]
    assert deployed.commit == fact.release_commit != fact.commit
    assert deployed.digest.startswith("sha256:")
    assert deployed.digest in fact.version
    assert [(one.by, one.when) for one in deployed.approvers] == [(one.by, one.when) for one in fact.approvals]
    assert (len(deployed.approvers), deployed.required, deployed.bypass, deployed.unread) == (2, 2, "", None)
    assert (rollback.approvers, rollback.bypass.startswith("was a rollback")) == ([], True)
    start = format_time(team.now - timedelta(days=365))
    assert [(one.topic, one.start) for one in reading.coverage] == [
        ("deployments", start),
        ("deployment approvals", start),
    ]
    assert read(days=1)[0].deployments == []
    assert read(url="") == []


def test_without_the_audit_log_approvers_are_unknown(team, read):
    """A missing role is no temporary error, so the deployments are stored."""
    team.deploy()
    [reading] = read(VIEWER)
    [deployment] = reading.deployments
    assert deployment.approvers is None
    assert "Only an administrator" in deployment.unread.reason
    assert [bool(one.start) for one in reading.coverage] == [True, False]


@pytest.mark.parametrize("path", ["/projects", "/runs/*", "/admin/audit"])
def test_a_server_error_interrupts_the_reading(team, read, path):
    """Nothing incomplete is stored."""
    team.deploy()
    team.server.faults.fail(path)
    [interruption] = read()
    assert isinstance(interruption, Interruption)
    assert "500" in interruption.unread.reason


@pytest.mark.parametrize("broken", ["release", "deployment"])
def test_an_error_for_one_run_omits_only_its_deployment(team, read, broken):
    """Without the run of its release, the deployed commit is unknown."""
    team.deploy()
    runs = {"release": team.release(), "deployment": team.deploy()}
    team.release()
    team.deploy()
    [complete] = read()
    first, second, third = complete.deployments
    team.server.faults.fail(f"/runs/{runs[broken].id}")
    [reading] = read()
    assert [(one.id, one.commit) for one in reading.deployments] == [(first.id, first.commit), (third.id, third.commit)]
    assert list(reading.coverage[0].omitted) == [second.when]
    assert "500" in reading.coverage[0].omitted[second.when].reason


def test_a_deployment_before_the_period_shows_that_the_server_deploys_the_repository(team, read):
    assert not read(days=1)[0].coverage[0].has_earlier
    team.server.clock.move_to(team.now)
    team.deploy()
    team.now += timedelta(days=3)
    assert read(days=1)[0].coverage[0].has_earlier
