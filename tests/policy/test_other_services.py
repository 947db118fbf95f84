"""An accepted result stays accepted when another service comes or goes, and accepts nothing for that service."""

import pytest
from msgspec.structs import replace

from auditor.compare import Sides, compare
from auditor.compare.check.acceptances import list_wider_waivers
from tests.helpers.upgrades import upgrade
from tests.policy.guide_policies import CLUSTER, ReadyTeam, command, statuses

CONTROL = "readiness.required"
FORMER = "my-org/shop#readiness/rollouts"
APPROVAL = ["--reason", "Planned for May.", "--requested-by", "ana", "--approved-by", "ben", "--expires", "2027-03-01"]
ACCEPT = {"auditor.yaml": ["waive", "1", *APPROVAL], "auditor-baseline.yaml": ["baseline"]}


@pytest.fixture
def team(tmp_path, monkeypatch):
    """Return a team whose repository `shop` builds only the image `cart`, which has a `!` for rollouts."""
    monkeypatch.chdir(tmp_path)
    team = ReadyTeam(tmp_path)
    for path in (f"{CLUSTER}/shop.yaml", "my-org/shop/.github/workflows/release.yml"):
        team.edit(path, "ghcr.io/my-org/shop", "ghcr.io/my-org/cart")
    team.remove(f"{CLUSTER}/rollouts.yaml")
    team.edit("auditor.yaml", "controls:\n", "controls:\n  advise: [rollouts.deployments_forbidden]\n")
    team.require('{services: ["*"], prerequisites: [rollouts]}')
    return team


def add_second_image(team):
    team.add_service("mail")
    (team.folder / "my-org/mail/.github/workflows/release.yml").rename(
        team.folder / "my-org/shop/.github/workflows/mail.yml"
    )


def list_unaccepted(report):
    known = {each.subject for each in report.known if each.state == "known"}
    return {name for name, status in statuses(report, CONTROL).items() if status == "fail"} - known


@pytest.mark.parametrize("file", ACCEPT)
def test_a_prerequisite_stays_accepted_when_a_second_service_arrives(team, file):
    assert command(*ACCEPT[file]) == 0
    add_second_image(team)
    assert list_unaccepted(team.audit()) == {"my-org/shop#readiness/mail/rollouts"}


@pytest.mark.parametrize("file", ACCEPT)
def test_an_entry_without_the_image_covers_only_an_only_service(team, file):
    assert command(*ACCEPT[file]) == 0
    team.edit(file, "#readiness/cart/", "#readiness/")
    assert team.audit().exit_code == 0

    add_second_image(team)
    assert len(list_unaccepted(team.audit())) == 2


@pytest.mark.parametrize("file", ACCEPT)
def test_an_upgrade_adds_the_image_to_an_entry(team, file):
    assert command(*ACCEPT[file]) == 0
    written = (team.folder / file).read_text()
    team.edit(file, "#readiness/cart/", "#readiness/")
    before = team.audit()

    upgrade()

    assert (team.folder / file).read_text() == written
    assert not list(list_wider_waivers(before, team.audit()))


def test_a_result_without_the_image_continues_under_its_new_id(team):
    report = team.audit()
    results = [replace(each, subject=FORMER) if each.control == CONTROL else each for each in report.results]
    old = replace(report, results=results)

    add_second_image(team)
    differences = compare(Sides(old, team.audit(), "run 1")).differences
    regressions = [each.subject for each in differences if each.control == CONTROL and each.is_regression]
    assert regressions == ["my-org/shop#readiness/mail/rollouts"]
