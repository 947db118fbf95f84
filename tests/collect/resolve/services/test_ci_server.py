"""Services whose gocdnext server was read."""

import pytest
from msgspec.structs import replace

from auditor.collect.resolve.services.ci_server import GATE_LIMITS
from auditor.model.facts.ci_server import CiServer, ServerGate, ServerGroup, ServerProject
from tests.collect.resolve.services.laws import check_lost_facts
from tests.collect.resolve.services.organization import HELM, PAY, collect, count_again, github, pipeline
from tests.servers.gocdnext.accounts import VIEWER
from tests.servers.gocdnext.auditing import audit
from tests.servers.gocdnext.team import Team

SERVER = "organization/gocdnext/ci.example.com"
PEOPLE = {name: [name, f"{name}@example.com"] for name in ("ana", "ben", "cho", "vic", "wim", "xia")}
APPROVERS = ["vic", "wim", "xia"]
WITHOUT_SECRET = {"secrets": [], "cluster": "prod", "with": {"command": HELM.removeprefix("helm ")}}
POLICY = """\
stages: [_compliance_gate]
jobs:
  _compliance_gate: {stage: _compliance_gate, approval: {approver_groups: [sre, release-approvers], required: 2}}
"""


@pytest.fixture(scope="module")
def evidence(tmp_path_factory):
    gate = {"approver_groups": ["release", "release"], "required": 2, "quorum_by_label": {"hotfix": 1}}
    files = pipeline("prod", "manual", gate, **WITHOUT_SECRET)
    return collect(tmp_path_factory.mktemp("pay"), files, github(), people=PEOPLE)


def with_server(evidence, *, maintainers=APPROVERS, enforced=0, anonymous=False, requests=False):
    """Return the evidence with the facts of a server. `enforced`: the approvals that a compliance policy requires."""
    at = evidence.repository[PAY].at
    groups = {"roles/maintainer": maintainers, "roles/admin": maintainers[:1], "groups/release": APPROVERS}
    gate = ServerGate(
        at=at, name="_compliance", required=enforced, groups=["release"], enforced=True, people=[], authors=[]
    )
    return replace(
        evidence,
        ci_server={SERVER: CiServer(at=at, url="https://ci.example.com", anonymous=anonymous)},
        server_project={f"{PAY}#projects/pay": ServerProject(at=at, name="pay", pull_request_definitions=requests)},
        server_gate={f"{PAY}#prod/_compliance": gate} if enforced else {},
        server_group={
            f"{SERVER}/{path}": ServerGroup(at=at, name=path, members=[f"{name}@example.com" for name in names])
            for path, names in groups.items()
        },
    )


@pytest.mark.parametrize(
    ("settings", "people", "path_type"),
    [
        ({}, 1, "CI server"),
        ({"enforced": 3}, 3, "CI server"),
        ({"enforced": 3, "anonymous": True}, 1, "CI server"),
        ({"maintainers": []}, 2, "job file"),
        ({"maintainers": [], "enforced": 2}, 4, "job file"),
        ({"maintainers": [], "requests": True}, 1, "job file"),
    ],
)
def test_number_of_people(evidence, settings, people, path_type):
    complete = with_server(evidence, **settings)

    service = count_again(complete)[0][PAY]

    assert (service.least, service.most, service.paths[0].type) == (people, people, path_type)
    assert set(GATE_LIMITS).issubset(service.not_evaluated) == ("enforced" in settings and people > 1)
    check_lost_facts(complete)


def test_a_person_without_a_declared_login_can_have_one(evidence):
    people = {name: [f"{name}@example.com"] for name in APPROVERS}
    complete = with_server(evidence, maintainers=[], enforced=2)

    services, gaps = count_again(replace(complete, scope=replace(evidence.scope, people=people)))

    assert (services[PAY].least, services[PAY].most) == (2, 4)
    assert any("`scope.people`" in gap.hint for gap in gaps)


def test_the_policy_of_one_project_does_not_protect_another(tmp_path):
    files = pipeline("prod", "manual", **WITHOUT_SECRET) | pipeline("other", "manual", **WITHOUT_SECRET)
    complete = with_server(collect(tmp_path, files, github(), people=PEOPLE), enforced=3)
    project = complete.server_project[f"{PAY}#projects/pay"]
    projects = {**complete.server_project, f"{PAY}#projects/other": replace(project, name="other")}
    gates = {**complete.server_gate, f"{PAY}#other/_compliance": complete.server_gate[f"{PAY}#prod/_compliance"]}

    assert count_again(complete, server_project=projects)[0][PAY].least == 1
    assert count_again(complete, server_project=projects, server_gate=gates)[0][PAY].least == 3


@pytest.mark.parametrize("maintainers", [APPROVERS, []])
def test_a_maintainer_may_send_the_secret_of_a_deployment_to_a_notification(tmp_path, maintainers):
    evidence = collect(tmp_path, pipeline("prod", "manual"), github(), people=PEOPLE)

    services, gaps = count_again(with_server(evidence, maintainers=maintainers, enforced=3))

    assert (services[PAY].least, services[PAY].most) == ((1, 3) if maintainers else (5, 5))
    assert [gap.topic.id for gap in gaps] == [f"{PAY}#gocdnext/notifications"] * bool(maintainers)


@pytest.mark.parametrize("to_all", [True, False])
def test_a_gate_shows_whether_its_policy_applies_only_to_frameworks(tmp_path, to_all):
    with Team(tmp_path, "2026-11-24T14:30:00Z") as team:
        team.server.add_policy("gate", POLICY, to_all=to_all)
        gates = audit(team).evidence.server_gate

    assert {gate.only_frameworks is True for gate in gates.values() if gate.enforced} == {not to_all}


def test_a_new_project_may_avoid_the_policy_of_a_framework(evidence):
    complete = with_server(evidence, enforced=3)
    gates = {name: replace(gate, only_frameworks=True) for name, gate in complete.server_gate.items()}

    services, gaps = count_again(complete, server_gate=gates)

    assert (services[PAY].least, services[PAY].most) == (1, 3)
    assert [gap.topic.id for gap in gaps] == [f"{PAY}#gocdnext/new-projects/_compliance"]


def test_a_label_lowers_the_approvals_of_a_pull_request(tmp_path):
    gate = {"approver_groups": ["release", "release"], "required": 2, "quorum_by_label": {"hotfix": 1}}
    evidence = collect(tmp_path, pipeline("prod", "pull_request", gate), github(), people=PEOPLE)

    paths = count_again(with_server(evidence))[0][PAY].paths

    assert {(path.trigger, path.approvals) for path in paths if path.type == "job"} == {
        ("on a pull request", 1),
        ("manually", 2),
    }


@pytest.mark.slow
def test_maintainers_and_policies_of_a_server(tmp_path):
    with Team(tmp_path, "2026-11-24T14:30:00Z") as team:
        unprotected = audit(team).evidence.service["my-org/my-app"]
        team.server.add_policy("gate", POLICY)
        protected = audit(team).evidence.service["my-org/my-app"]
        unread = audit(team, VIEWER).evidence.service["my-org/my-app"]

    assert [service.most for service in (unprotected, protected, unread)] == [1, 2, 0]
    assert unprotected.administrators[1].people == ["root@my-org.example"]
