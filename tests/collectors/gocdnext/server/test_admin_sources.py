"""With a viewer's token, the administrative responses come from a file or from a proxy."""

from datetime import timedelta

import pytest

from auditor.collectors import gocdnext
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.response_store import ResponseStore
from tests.collectors.gocdnext.server.approvers import GATE, enforced, members
from tests.servers.gocdnext.accounts import ADMIN, VIEWER
from tests.servers.gocdnext.auditing import audit

NEED_MAINTAINER = {"production_manual_only", "reviewed_definition_only"}
FILE = {"admin_file": "admin.json"}


@pytest.fixture
def save(team, monkeypatch, tmp_path):
    """Save the file as an administrator, at the simulated time or later."""

    def save(time=None):
        monkeypatch.setenv("GOCDNEXT_TOKEN", ADMIN)
        as_of = f"{time or team.server.clock.advance(minutes=1):%Y-%m-%dT%H:%M:%SZ}"
        context = CollectContext(team.folder, as_of, Scope(), answers=ResponseStore(tmp_path / "admin"))
        path = team.folder / "admin.json"
        path.write_bytes(gocdnext.collect_admin_file(gocdnext.Config(url=team.server.url), context))
        return path

    return save


def test_a_file_gives_the_results_of_an_administrator(team, save):
    team.merge("erin")
    team.deploy()
    path = save(team.now)
    path.write_bytes(b"\xef\xbb\xbf" + path.read_bytes().replace(b"\n", b"\r\n"))

    found = audit(team, VIEWER, FILE)

    assert found.having("fail") == audit(team).having("fail") != []
    assert found.controls("unknown") == NEED_MAINTAINER


def test_a_file_contains_groups_and_compliance_policies(team, save):
    team.server.add_policy("gate", GATE)
    save(team.now)

    evidence = audit(team, VIEWER, FILE).evidence

    assert enforced(evidence)["_compliance_gate"] is True
    assert members(evidence)["sre"] == ["erin", "frank"]


def test_a_file_does_not_cover_later_deployments_or_the_groups_of_today(team, save):
    team.deploy()
    save()
    team.day(20)
    team.deploy()

    found = audit(team, VIEWER, FILE)

    assert "deployments_approved prod-1" in found.having("pass")
    assert {"deployments_approved prod-2", "freezes_respected prod-2"} <= set(found.having("unknown"))
    assert "more than 7 days old" in found.text("approvers_staffed")


def test_a_freeze_that_ended_after_the_file_was_saved_is_not_a_gap(team, save):
    team.deploy()
    team.server.freeze("production")
    save(team.now - timedelta(days=1))
    team.server.unfreeze("production")

    assert "freezes_respected prod-1" in audit(team, VIEWER, FILE).having("pass")


@pytest.mark.parametrize(
    ("edit", "reason"),
    [
        (lambda data: data.replace(b"127.0.0.1", b"other.example"), "is from another server"),
        (lambda data: data[:200], "is not a file of `auditor collect --admin-only`"),
        (lambda data: data.replace(b"/admin/users", b"/x"), "does not contain /api/v1/admin/users"),
    ],
)
def test_an_unusable_file_is_a_gap(team, save, edit, reason):
    path = save(team.now)
    path.write_bytes(edit(path.read_bytes()))

    assert reason in audit(team, VIEWER, FILE).text("approvers_staffed")


def test_a_proxy_receives_only_its_own_token(team, monkeypatch):
    team.deploy()
    proxy = {"admin_url": team.server.url}
    assert "requires a token" in audit(team, VIEWER, proxy).text("approvers_staffed")

    monkeypatch.setenv("GOCDNEXT_ADMIN_TOKEN", ADMIN)
    monkeypatch.setenv("GOCDNEXT_ADMIN_URL", team.server.url)

    assert audit(team, VIEWER, proxy).controls("unknown") == NEED_MAINTAINER


def test_the_times_of_a_file_can_have_another_offset(team, save):
    team.deploy()
    path = save(team.now)
    data = path.read_bytes()
    path.write_bytes(data.replace(b'"start": "2026-09-25T00:00:00Z"', b'"start": "2026-09-25T05:30:00+05:30"'))

    assert path.read_bytes() != data
    assert audit(team, VIEWER, FILE).controls("unknown") == NEED_MAINTAINER
