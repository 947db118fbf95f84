"""`auditor confirm` shows statements and writes them, and expiry is announced with the command that renews."""

import io
import re
import shlex

import pytest
import yaml

from auditor import api, config
from auditor.config import editing
from auditor.config.shared_entries import expand_values
from tests.cli.teams import ADMINISTRATORS, CONTROLS, open_team
from tests.compare.check.clones import edit
from tests.servers.github import rulesets

PEOPLE = ("--requested-by", "ada", "--approved-by", "bo")
TERMS = ("--reason", "Checked: it's #1", *PEOPLE)
BYPASS = "my-org/pay#ruleset/42/bypass"


@pytest.fixture
def team(request, tmp_path, monkeypatch, capfd):
    yield from open_team(getattr(request, "param", "ruleset"), tmp_path, monkeypatch, capfd)


def read_entries(team, key="confirmations"):
    return list(expand_values(key, yaml.safe_load((team.root / "auditor.yaml").read_text()).get(key)))


def join_lines(output):
    return " ".join(output.split())


@pytest.mark.parametrize("team", ["classic", "ruleset"], indirect=True)
def test_one_run_of_an_owner_serves_all_tokens(team):
    team.owner_token.scopes += ("admin:org",)
    code, output = team.run("owner", "confirm", *TERMS)
    assert (code, read_entries(team), "ada and bo state, until 2027-02-22:" in output) == (2, [], True), output
    assert len(re.findall(r"Check: http\S+/settings", output)) == output.count(" state, until ")

    code, output = team.run("owner", *shlex.split(re.search(r"auditor (confirm .* --yes)", output)[1]))

    assert (code, "only administrators can read" in join_lines(output)) == (0, True), output
    lines = (team.root / "auditor.yaml").read_text().partition("confirmations:\n")[2].splitlines()
    assert len(lines) == 5 + len(read_entries(team))
    signed = config.load(team.root / "auditor.yaml").resolved.confirmations
    assert any(re.fullmatch(r"An audit has read the settings of .*\. Checked: it's #1", each.reason) for each in signed)
    for role in ("app", "writer", "action", "owner"):
        team.assert_passes(role)
    assert "There is nothing to confirm." in team.run("owner", "confirm", *TERMS)[1]


def test_an_owner_confirms_no_settings_beside_a_path(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]

    code, output = team.run("owner", "confirm", "--proposed", "--yes", *TERMS)

    assert (code, read_entries(team)) == (0, []), output
    assert "cannot be confirmed for other tokens yet" in join_lines(output)


def test_a_kept_bypass_is_confirmed_with_its_actors(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    team.configure("scope: {bypass_actors: [role admin]}")
    assert team.run("owner", "waive", "1", *TERMS)[0] == 0

    team.run("owner", "confirm", "--proposed", "--yes", *TERMS)

    assert read_entries(team)[0]["bypass_actors"] == {"role admin": "always"}
    code, mark, words = team.read_mark("app", "-v")
    assert (code, mark, "except for the accepted bypass" in words) == (0, "!", True), words


def test_a_terminal_prompts_for_each_statement(team, monkeypatch):
    monkeypatch.setattr("auditor.cli.confirm.is_possible", lambda: True)
    monkeypatch.setattr("sys.stdin", io.StringIO("y\n" + "\n" * 5))

    code, output = team.run("owner", "confirm", *TERMS)

    assert (code, output.count("Is this statement true?") > 1) == (0, True), output
    assert [each["question"] for each in read_entries(team)] == [BYPASS]


def test_a_file_that_cannot_be_edited_is_refused_before_the_first_prompt(team, monkeypatch):
    monkeypatch.setattr("auditor.cli.confirm.is_possible", lambda: True)
    monkeypatch.setattr("sys.stdin", io.StringIO("y\n" * 6))
    team.configure("waivers: &none []\nconfirmations: *none")

    code, output = team.run("owner", "confirm", *TERMS)

    assert (code, "without anchors" in join_lines(output), "Is this statement" in output) == (2, True, False), output


def test_a_lapsed_entry_is_renewed_at_its_place(team):
    team.run("app", "confirm", "Q1", "--yes", *TERMS)
    edit(team.root / "auditor.yaml", "confirmations:\n", "confirmations:\n  # see the ticket\n")
    before = read_entries(team)
    rulesets.edit(team.pay.rulesets[0], "ada", "2026-11-24T09:00:00Z", name="renamed")

    shown = []
    terms = {"reason": "Again", "requested_by": "ada", "approved_by": "eli"}
    outcome = api.confirm(
        runtime=api.Runtime(as_of="2026-11-24T14:30:00Z"),
        accept=lambda statement: shown.append(statement.text) or statement.question == BYPASS,
        **terms,
    )

    assert (outcome.added, outcome.renewed, "can bypass these rules" in shown[0]) == ([], [BYPASS], True)
    assert [each["question"] for each in read_entries(team)] == [each["question"] for each in before]
    assert f'# see the ticket\n  - question: "{BYPASS}"' in (team.root / "auditor.yaml").read_text()
    team.assert_passes("app")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("--yes", *TERMS), "--yes needs questions or --proposed"),
        (("Q1", "--yes", *TERMS, "--approved-by", "ada"), "Another person must approve the confirmation"),
        (("Q1", "--yes", *TERMS, "--reason", "REASON"), "placeholder"),
        (("Q1", "--yes", *TERMS, "--expires", "2027-06-01"), "Use a date from 2026-11-24 to 2027-02-22"),
        (("Q1", "Q99", "--yes", *TERMS), "There is no question `Q99`"),
    ],
)
def test_bad_input_changes_nothing(team, arguments, message):
    code, output = team.run("app", "confirm", *arguments)

    assert (code, message in join_lines(output), read_entries(team)) == (2, True, []), output


def test_expiry_is_announced_14_days_ahead_with_the_command_that_renews(team):
    team.run("owner", "confirm", BYPASS, "--yes", *TERMS, "--expires", "2026-12-09")
    assert "To renew" not in team.run("app")[1]
    edit(team.root / "auditor.yaml", "2026-12-09", "2026-12-08")

    for name in ("text", "markdown", "html"):
        code, output = team.run("app", "audit", "--format", name)
        words = join_lines(re.sub(r"<[^>]*>", "", output))
        assert (code, "1 confirmation expires on 2026-12-08. To renew it" in words) == (0, True), name

    assert "Renewed 1 confirmation" in team.run("owner", "confirm", BYPASS, "--yes", *TERMS)[1]
    assert "To renew" not in team.run("app")[1]


def test_a_renewed_waiver_keeps_its_reason_and_its_limits(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    team.run("owner", "waive", "1", *TERMS, "--expires", "2026-12-01")
    before = read_entries(team, "waivers")
    assert "`auditor waive --renew --requested-by" in team.run("owner")[1]

    code, output = team.run("owner", "waive", "--renew", "--requested-by", "eli", "--approved-by", "bo")

    changed = yaml.safe_load("{requested_by: eli, expires: 2027-02-22}")
    assert (code, read_entries(team, "waivers")) == (0, [each | changed for each in before]), output


def test_entries_that_expired_together_get_advice_that_keeps_them(team):
    team.owner_token.scopes += ("admin:org",)
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    team.configure("scope: {bypass_actors: [role admin]}")
    team.run("owner", "waive", "1", *TERMS)
    team.run("owner", "confirm", "--proposed", "--yes", *TERMS)
    path = team.root / "auditor.yaml"
    path.write_text(path.read_text().replace("2027-02-22", "2026-11-01"))

    assert "Expired waivers cannot be renewed" in team.run("owner", "waive", "--renew", *PEOPLE)[1]
    output = join_lines(team.run("owner", "confirm", *TERMS)[1])
    assert ("Then run this command again" in output, "remove the entry" in output) == (True, False), output


@pytest.mark.parametrize("is_postponed", [False, True])
def test_no_statement_is_offered_for_a_question_that_only_affects_advice(team, is_postponed):
    advice = ", advise: [branches.no_bypass]" * is_postponed
    edit(team.root / "auditor.yaml", f"[{CONTROLS}]", f"[branches.no_bypass]{advice}")

    output = team.run("app", "confirm", *TERMS)[1]

    assert ("ada and bo state" in output, "nothing to confirm" in output) == (not is_postponed, is_postponed), output


def test_an_edit_during_the_prompts_is_not_lost(team, monkeypatch):
    def answer(*_, **__):
        team.configure("# from a colleague")
        return True

    monkeypatch.setattr("auditor.cli.confirm.is_possible", lambda: True)
    monkeypatch.setattr("click.confirm", answer)

    code, output = team.run("app", "confirm", "Q1", *TERMS)

    assert (code, "the file has changed" in join_lines(output), read_entries(team)) == (2, True, []), output
    assert "# from a colleague" in (team.root / "auditor.yaml").read_text()


def test_the_file_is_not_parsed_for_each_statement(team, monkeypatch):
    """The layout is checked before the prompts, and the file is edited after them."""
    team.owner_token.scopes += ("admin:org",)
    parses, loader, load_text = [], editing._TokenLoader, config.load_text
    monkeypatch.setattr(editing, "_TokenLoader", lambda text: parses.append("edit") or loader(text))
    monkeypatch.setattr(config, "load_text", lambda *given: parses.append("load") or load_text(*given))

    team.run("owner", "confirm", "--proposed", "--yes", *TERMS)

    assert (len(read_entries(team)) > 1, parses) == (True, ["edit", "edit", "load"])
