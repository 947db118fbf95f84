"""Only current people of the organization can request and approve a waiver or a confirmation."""

import json

import pytest

from auditor.policy.current_people import CurrentPeople
from tests.cli.teams import ADMINISTRATORS, open_team
from tests.compare.check.clones import edit

LEAVER, UNKNOWN = "names a leaver", "names an unknown person"


@pytest.fixture
def team(tmp_path, monkeypatch, capfd):
    yield from open_team("ruleset", tmp_path, monkeypatch, capfd)


def sign(approver):
    return "--reason", "Checked", "--requested-by", "ada", "--approved-by", approver


def set_scope(team, line):
    file = team.root / "auditor.yaml"
    if "\nscope:\n" not in file.read_text():
        file.write_text(f"{file.read_text()}scope:\n")
    edit(file, "\nscope:\n", f"\nscope:\n  {line}\n")


def list_states(team, key, role="owner"):
    file = team.root.parent / "report.json"
    team.run(role, "audit", "--format", f"json={file}")
    return {line["state"] for line in json.loads(file.read_text())[key]}


@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("@Ana-Roe", None),
        ("Ana Roe <ana.roe@example.com>", None),
        ("ben", None),
        ("ben-ott", LEAVER),
        ("Ben Ott", LEAVER),
        ("mallory", UNKNOWN),
    ],
)
def test_a_name_is_compared_in_each_spelling(name, fault):
    people = CurrentPeople(frozenset({"ana-roe", "ben", "ben-ott"}), frozenset({"ben-ott", "ben@example.com"}))
    assert people.check_name(name) == fault
    assert CurrentPeople().check_name(name) is None


def test_the_waiver_of_a_leaver_ends_until_others_renew_it(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    assert team.run("owner", "waive", "1", *sign("bo"))[0] == 0
    set_scope(team, "leavers: {bo: 2026-11-01}")
    assert list_states(team, "waivers") == {LEAVER}
    code, output = team.run("owner", "upgrade")
    assert (code, "`bo` names a leaver, for " in output) == (1, True), output

    code, output = team.run("owner", "waive", "--renew", *sign("bo"))
    assert (code, "--approved-by: `bo` has left" in output) == (2, True), output
    assert team.run("owner", "waive", "--renew", *sign("eli"))[0] == 0
    assert list_states(team, "waivers") == {"in force"}
    assert team.run("owner", "upgrade")[0] == 0


def test_a_name_must_be_in_the_organization_or_in_the_declared_people(team):
    team.owner_token.scopes += ("admin:org",)
    code, output = team.run("owner", "confirm", "--proposed", "--yes", *sign("pat"))
    assert (code, "--approved-by: `pat` is not in the organization" in output) == (2, True), output

    set_scope(team, "people: {Pat: [pat@example.com]}")
    assert team.run("owner", "confirm", "--proposed", "--yes", *sign("pat"))[0] == 0
    edit(team.root / "auditor.yaml", "[pat@example.com]", "[pat@example.com, former-login]")
    assert list_states(team, "confirmations") == {UNKNOWN}
    assert UNKNOWN not in list_states(team, "confirmations", "action")  # this token cannot read the members
