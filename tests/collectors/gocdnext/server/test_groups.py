"""Members of groups and roles, and approval gates that compliance policies add."""

import pytest

from tests.collectors.gocdnext.server.approvers import GATE, enforced, members
from tests.servers.gocdnext.accounts import VIEWER
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import PROD, Team

SCAN = "stages: [_compliance_scan]\njobs:\n  _compliance_scan: {stage: _compliance_scan, image: a, script: [scan]}\n"


@pytest.fixture
def team(tmp_path):
    with Team(tmp_path, "2026-11-24T14:30:00Z") as running:
        running.server.add_group("security", running.people["bob"])
        yield running


def test_members_are_the_enabled_accounts_that_can_act(team):
    team.server.add_member("sre", team.people["vera"])
    team.server.disable(team.people["dave"])
    team.server.add_service_account("held", "maintainer", "gnk_sa_held")

    held = ["held@service-account", "auditor-viewer@service-account"]
    evidence = audit(team, people={"vera": held}, machine_accounts=["frank@*"]).evidence

    assert members(evidence) == {
        "admin": ["root"],
        "maintainer": ["alice", "bob", "carol", "erin", "frank", "held", "root"],
        "release-approvers": ["carol"],
        "sre": ["erin", "frank"],
    }
    assert enforced(evidence) == {"approve-prod": False}


def test_a_policy_enforces_its_gate_in_a_pipeline_without_one(team):
    team.server.add_policy("scan", SCAN)
    team.server.add_policy("gate", GATE, after="_compliance_scan")
    team.merge(changes={PROD: {"jobs": {"approve-prod": {"approval": None, "image": "a", "script": ["true"]}}}})

    evidence = audit(team).evidence

    assert enforced(evidence) == {"_compliance_gate": True}
    assert {name: members(evidence)[name] for name in ("security", "missing")} == {"security": ["bob"], "missing": []}


@pytest.mark.parametrize(
    ("scan", "gate"), [({}, {"before": "evidence"}), ({"before": "evidence"}, {"after": "_compliance_scan"})]
)
def test_a_file_can_add_a_stage_before_a_gate_with_a_position(team, scan, gate):
    team.server.add_policy("scan", SCAN, **scan)
    team.server.add_policy("gate", GATE, **gate)

    assert enforced(audit(team).evidence)["_compliance_gate"] is False


def test_a_viewer_gets_gaps(team):
    team.server.add_policy("gate", GATE)

    evidence = audit(team, VIEWER).evidence

    assert enforced(evidence) == {"_compliance_gate": None, "approve-prod": False}
    assert not evidence.server_group
    unread = {gap.path.rpartition("/")[2] for gap in evidence.gaps if gap.kind == "server_group"}
    assert unread == {"admin", "maintainer", "missing", "release-approvers", "security", "sre"}
