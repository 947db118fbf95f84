"""A harmless change gets one line, which states if missing evidence can hide an effect."""

import json
import re

import pytest

from tests import auditing
from tests.cli.teams import open_team
from tests.compare.check.clones import HARMLESS, commit, edit
from tests.compare.check.files import WORKFLOW
from tests.helpers.repositories import git
from tests.helpers.workflows import write_file

DEPLOY = ".github/workflows/ship.yml"


@pytest.fixture
def team(tmp_path, monkeypatch, capfd):
    """Return a team with an unreadable second repository."""
    for team in open_team("ruleset", tmp_path, monkeypatch, capfd):
        edit(team.root / "auditor.yaml", "[my-org/pay]", "[my-org/pay, my-org/infra]")
        edit(team.root / "auditor.yaml", "select: [", "select: [duties.production_gated, ")
        write_file(team.root, DEPLOY, WORKFLOW)
        commit(team.root, "Add a repository and a deployment")
        yield team


def check(team, *arguments):
    """Return the exit code, the output on one line, the Markdown and the JSON report."""
    page, data = team.root.parent / "page.md", team.root.parent / "report.json"
    formats = ["--format", f"markdown={page}", "--format", f"json={data}"]
    code, output = team.run("action", "check", "--base", "HEAD", *formats, *(arguments or ["--format", "text"]))
    output = re.sub(r"(?m)^Wrote .*$", "", output)
    return code, " ".join(output.split()), page.read_text(), json.loads(data.read_text())


def test_unknown_results_of_both_sides_are_only_in_the_details(team):
    edit(team.root / "main.go", "main", "pay")

    code, output, page, report = check(team)

    assert (code, bool(re.fullmatch(rf"{HARMLESS}HEAD at \w+\.", output))) == (0, True), output
    assert page.replace("`", "") == f"**auditor:** ✅ {output}\n"
    assert report["comparison"]["unchanged"]["unknown"]
    assert check(team, "--format", "github")[1] == output
    assert "unknown results" in check(team, "--format", "text", "-v")[1]


def test_new_readings_are_named_and_edited_ones_weaken_the_audit(team):
    readings = team.root / "auditor-readings.jsonl"
    readings.write_bytes(b'{"approvals":1}\n')
    commit(team.root, "Save the readings")

    readings.write_bytes(b'{"approvals":1}\r\n{"approvals":2}\r\n')
    assert check(team)[:2] == (
        0,
        f"This change makes nothing worse. The edit of `{readings.name}` applies after the merge.",
    )
    readings.write_bytes(b'{"approvals":0}\n')
    assert "1 saved reading, which the change replaces" in check(team)[1]
    readings.unlink()
    assert check(team)[1].startswith(HARMLESS)


def test_a_source_that_was_not_read_is_stated(team):
    code, output, page, _ = check(team, "--format", "text", "--offline")

    assert code == 0
    assert output.startswith("? No regression was found. A configured source was not read. `--offline`")
    assert page.startswith("**auditor:** ➖ No regression was found.")
    assert output.endswith("The change edits nothing for which the check needs the unread source.")
    assert "edits nothing" not in check(team, "--format", "text", "--offline", "--allow-unknown", "duties.*")[1]


def test_a_token_that_reads_only_another_repository_is_stated(team):
    git(team.root, "remote", "set-url", "origin", "https://github.com/my-org/infra.git")

    assert "A configured source was not read" in check(team)[1]


def test_an_edited_job_with_an_unknown_result_cannot_be_decided(team):
    settings = team.root / "auditor.yaml"
    settings.write_text(re.sub(r", github: \{.*?\}", "", settings.read_text()))
    commit(team.root, "Read only files")
    edit(team.root / DEPLOY, "app.yaml --namespace prod", "app.yaml --namespace production")

    code, output, page, report = check(team)

    assert code == 3
    assert output.startswith("The check cannot decide. ? The effect on `ship.yml/deploy` is unknown."), output
    assert "This affects `duties.production_gated`" in output
    assert ("The check cannot decide" in page, "✅" in page) == (True, False)
    assert [report["results"][number]["status"] for number in report["comparison"]["undecided"]] == ["unknown"]


def test_a_blocked_change_does_not_repeat_what_is_unchanged(team):
    edit(team.root / DEPLOY, "    environment: production\n", "")

    code, output, page, _ = check(team)

    assert code
    assert not re.search("Unchanged|unchanged|: still|infra", output + page), output


def test_a_question_about_an_unread_setting_shows_the_edit_that_raises_it(team):
    [review] = (rule for rule in team.pay.rulesets[0].rules if rule["type"] == "pull_request")
    review["parameters"]["required_approving_review_count"] = 2
    agent = ".github/workflows/claude.yml"
    write_file(team.root, agent, (auditing.FIXTURES / "journeys/company/platform" / agent).read_text())

    code, output, _, _ = check(team)

    assert (code, f"{agent}:1 + name: Claude" in output, "The effect of this edit depends" in output) == (
        3,
        True,
        True,
    ), output
