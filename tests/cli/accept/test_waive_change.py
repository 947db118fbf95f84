"""`auditor waive` accepts a change by its name in the register."""

import json
import shlex

import pytest

from tests.cli.teams import open_team
from tests.compare.check.clones import edit
from tests.servers.github import history

TERMS = ("--reason", "INC-12", "--requested-by", "ada", "--approved-by", "eli")


@pytest.fixture
def team(tmp_path, monkeypatch, capfd):
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    for each in open_team("ruleset", tmp_path, monkeypatch, capfd):
        edit(each.root / "auditor.yaml", "select: [", "select: [duties.changes_reviewed, ")
        each.configure("changes: {ticket: 'PAY-[0-9]+'}")
        yield each


def merge_hotfix(team, day):
    pull = history.propose(team.pay, "bo", "fix: outage", {"main.go": day.encode()}, f"{day}T09:00:00Z")
    history.merge(team.pay, pull, "bo", f"{day}T10:00:00Z")
    return f"my-org/pay#{pull.number}"


def read_json(team, *arguments):
    output = team.run("owner", *arguments, "--format=json")[1]
    return json.JSONDecoder().raw_decode(output)[0]


def list_tests(team, name, status):
    [row] = [each for each in read_json(team, "changes")["rows"] if each["id"] == name]
    return {test for test, result in row["tests"].items() if result["status"] == status}


def test_the_waiver_covers_the_failed_tests_of_one_change_and_its_findings(team):
    other, name = merge_hotfix(team, "2026-11-23"), merge_hotfix(team, "2026-11-24")
    failed = list_tests(team, name, "fail")
    assert {"requested", "approved"} <= failed

    code, output = team.run("owner", "waive", name, *TERMS)

    assert code == 0, output
    assert (list_tests(team, name, "waived"), list_tests(team, other, "fail")) == (failed, failed)
    report = read_json(team, "audit")
    reviews = [it["status"] for it in report["results"] if it["control"] == "duties.changes_reviewed"]
    assert reviews.count("waived") == 1
    assert [it["state"] for it in report["waivers"] if it["control"] == "register"] == ["for the register"]
    assert "is already waived" in team.run("owner", "waive", name, *TERMS)[1]
    edit(team.root / "auditor.yaml", '"requested", ', "")
    assert list_tests(team, name, "fail") == {"requested"}


def test_the_command_that_the_register_prints_accepts_the_change(team):
    merge_hotfix(team, "2026-11-24")
    [command] = [line for line in team.run("owner", "changes")[1].splitlines() if "auditor waive" in line]
    command = command.replace("REASON", "INC-12").replace("REQUESTER", "ada").replace("APPROVER", "eli")
    _, verb, name, *options = shlex.split(command)

    code, output = team.run("owner", verb, name, *options)

    assert code == 0, output
    assert list_tests(team, name, "waived")


def test_an_unknown_name_changes_nothing(team):
    name, before = merge_hotfix(team, "2026-11-24"), (team.root / "auditor.yaml").read_text()

    code, output = team.run("owner", "waive", f"{name}99", *TERMS)

    assert (code, "has no change" in output, (team.root / "auditor.yaml").read_text()) == (2, True, before), output


def test_the_waiver_does_not_cover_a_change_with_a_similar_name(team):
    name = merge_hotfix(team, "2026-11-24")
    terms = "reason: INC-12, requested_by: ada, approved_by: eli, expires: 2027-01-30"
    others = name[:-1], f"{name}0", name.replace("pay", "shop"), name.partition("/")[2]
    team.configure("waivers:\n" + "".join(f'  - {{control: register, subject: "{it}", {terms}}}\n' for it in others))

    assert not list_tests(team, name, "waived")
    edit(team.root / "auditor.yaml", f'"{name}0"', f'"{name}"')
    assert list_tests(team, name, "waived")
