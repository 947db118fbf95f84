"""An owner's run prints the confirmations with which read-only tokens reach ✓."""

import json
import re
from dataclasses import replace

import pytest

from tests.cli.teams import ADMINISTRATORS, CONTROLS, open_team
from tests.compare.check.clones import edit
from tests.helpers import screen
from tests.servers.github import rulesets
from tests.servers.github.world import Protection


@pytest.fixture
def team(request, tmp_path, monkeypatch, capfd):
    yield from open_team(getattr(request, "param", "ruleset"), tmp_path, monkeypatch, capfd)


def test_the_confirmation_of_a_bypass_list_lasts_until_the_ruleset_changes(team):
    code, output = team.run("app")
    assert (code, "(ask an administrator)" in screen.read_part(output, "Not read")) == (3, True), output
    assert "Ask an administrator of my-org/pay to run" in team.read_mark("app", "-v")[2]

    team.paste_from_owner()

    team.assert_passes("app")
    team.assert_passes("owner")
    edit(team.root / "main.go", "main", "pay")
    code, output = team.run("app", "check", "--base", "HEAD", "-v")
    assert (code, "still 2 people (confirmed)" in output) == (0, True), output

    rulesets.edit(team.pay.rulesets[0], "ada", "2026-11-24T09:00:00Z", name="renamed")
    code, output = team.run("app")
    assert (code != 0, "lapsed" in output) == (True, True), output
    assert "replace these `confirmations`" in team.run("owner", "explain", "pay")[1]


def test_the_history_tells_confirmed_from_unknown(team, tmp_path):
    store, page = ("--store", str(tmp_path / "store")), tmp_path / "report.html"
    team.paste_from_owner()
    team.run("app", "audit", *store)
    team.run("app", "audit", *store, f"--format=html={page}")

    overview, control = (team.run("app", "history", *name, *store)[1] for name in ([], ["branches.no_bypass"]))
    recorded = json.loads(team.run("app", "history", *store, "--format=json")[1])["controls"]["branches.no_bypass"]

    assert ("≈  confirmed since" in overview, "unknown" in overview + control) == (True, False), overview + control
    assert "confirmed on 1 day" in page.read_text()
    assert (recorded["state"], recorded["confirmed"], recorded["days"][0]["state"]) == ("unknown", True, "unknown")


def test_a_new_actor_ends_the_confirmation_although_the_time_is_the_same(team):
    team.paste_from_owner()
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]

    assert "lapsed" in team.run("app")[1]
    code, output = team.run("owner", "audit", "-v")
    assert (code, "shows a path" in " ".join(output.split()), "For read-only" in output) == (1, True, False), output


@pytest.mark.parametrize("role", ["writer", "action"])
@pytest.mark.parametrize("team", ["classic", "ruleset"], indirect=True)
def test_other_hidden_settings_need_their_own_confirmation(team, role):
    team.paste_from_owner()
    assert team.read_mark(role)[:2] == (3, "?")

    team.confirm_other_settings(role)

    team.assert_passes(role)
    assert team.run(role, "check", "--base", "HEAD")[0] == 0
    team.assert_passes("owner")
    for rule in team.pay.protections:
        rule.approvals = 0
        assert "lapsed" in team.run(role)[1]


@pytest.mark.parametrize("weak", ["ruleset", "classic"])
def test_the_confirmation_of_a_weak_rule_lapses_with_the_ruleset_that_made_it_safe(team, weak):
    (strict,) = team.pay.rulesets
    if weak == "classic":
        team.pay.protections = [Protection("main", approvals=1)]
    else:
        team.pay.rulesets.append(replace(strict, id=43, name="weak", bypass_actors=[ADMINISTRATORS]))
    team.paste_from_owner()
    team.confirm_other_settings("writer")
    team.assert_passes("writer")

    team.pay.rulesets.remove(strict)

    _, mark, words = team.read_mark("writer")
    assert (mark == "✓", "lapsed" in words) == (False, True), words


def test_a_bypass_that_only_a_classic_rule_prevents_gets_no_confirmation(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    team.pay.protections = [Protection("main", approvals=1, dismiss_stale=True, last_push=True, enforce_admins=True)]
    team.paste_from_owner()

    team.pay.protections[0].enforce_admins = False

    assert team.read_mark("app")[1] != "✓"


def test_a_waived_bypass_is_not_confirmed_as_safe(team):
    team.pay.rulesets[0].bypass_actors = [ADMINISTRATORS]
    terms = "--reason", "Needed during the migration.", "--requested-by", "ada", "--approved-by", "bo"
    assert team.run("owner", "waive", "1", *terms)[0] == 0

    output = team.run("owner", "audit", "-v")[1]

    assert ("2 waived" in output, "For read-only tokens" in output) == (True, False), output


def test_a_bypass_is_not_confirmed_without_its_control(team):
    team.pay.rulesets.append(replace(team.pay.rulesets[0], id=43, name="weak", bypass_actors=[ADMINISTRATORS]))
    edit(team.root / "auditor.yaml", "branches.no_bypass, ", "")

    assert re.findall(r"#ruleset/(\d+)/", team.run("owner", "explain", "pay")[1]) == ["42"]


def test_the_confirmation_for_a_ruleset_of_the_organization_gives_no_pass_after_a_change(team, monkeypatch):
    team.organization.rulesets, team.pay.rulesets = team.pay.rulesets, []
    assert "Ask an owner of the organization my-org" in team.read_mark("app", "-v")[2]
    team.owner_token.scopes += ("admin:org",)
    team.paste_from_owner()
    team.assert_passes("app")

    for change in (
        (team.organization.rulesets[0], "bypass_actors", [ADMINISTRATORS]),
        (team.organization, "plan", "free"),
    ):
        with monkeypatch.context() as patch:
            patch.setattr(*change)
            assert team.read_mark("app")[1] != "✓"


def test_a_changed_service_keeps_the_number_that_confirmations_give(team):
    team.paste_from_owner()
    workflow = next(path for path in (team.root / ".github/workflows").iterdir() if "environment" in path.read_text())
    workflow.with_name("second.yml").write_text(workflow.read_text())

    _, output = team.run("app", "check", "--base", "HEAD", "-v")

    assert re.search(r"in `?my-org/pay`?: still 2 people \(confirmed\)", " ".join(output.split())), output


def test_the_screen_leads_to_the_question_that_causes_the_exit_code(team):
    edit(team.root / "auditor.yaml", CONTROLS, f"{CONTROLS}, duties.bypasses_explained")
    team.pay.rulesets += [replace(team.pay.rulesets[0], id=number, name=f"more {number}") for number in (43, 44)]
    team.paste_from_owner()
    team.owner_token.permissions = team.app_token.permissions

    code, output = team.run("owner", "audit", ".")

    assert (code, screen.read_people(output)) == (3, {"pay": "✓"}), output
    assert "(-v shows why)" in screen.read_part(output, "Not read")
    assert screen.read_part(output, "Next").startswith("auditor ")  # without `cd .`
    words = team.read_mark("owner", "-v")[2]
    assert "Fine-grained tokens cannot read past bypasses, even with this permission." in words


def test_the_log_names_the_line_that_may_open_a_path(team):
    edit(
        team.root / ".github/workflows/deploy.yml",
        "      - run: kubectl",
        "      - run: ${{ vars.X }}\n      - run: kubectl",
    )

    code, output = team.run("action", "check", "--base", "HEAD", "--format", "github")

    assert code == 3, output
    assert re.search(r"deploy.yml,line=22,.*may open a path.*uses `vars.X` as a command", output), output
