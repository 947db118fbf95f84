"""A team keeps a bypass for its two owners. It pastes only what `auditor` prints, and signs nothing untrue."""

import copy
import json
import re
import shlex
import zipfile
from textwrap import dedent

import msgspec
import pytest

from auditor.api.notify.causes import describe_systems
from auditor.cli import run
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Report
from tests.cli.teams import open_team
from tests.compare.check.clones import commit, edit
from tests.helpers import screen
from tests.policy.confirming import fill_in
from tests.runs.assessment.stories import rows, text_of
from tests.servers.github import history, rulesets
from tests.servers.github.world import Actors

OWNERS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "pull_request"}
WRITERS = {"actor_id": 4, "actor_type": "RepositoryRole", "bypass_mode": "always"}
EXCEPTION = "2 people, except for the accepted bypass of organization owners"
LATER = "2026-11-24T09:00:00Z"


@pytest.fixture
def team(request, tmp_path, monkeypatch, capfd):
    for each in open_team(getattr(request, "param", "ruleset"), tmp_path, monkeypatch, capfd):
        each.organization.owners.add("bo")
        each.organization.members.discard("bo")
        for ruleset in each.pay.rulesets:
            ruleset.bypass_actors = [OWNERS]
        yield each


def read(team, role, *arguments):
    """Return the exit code and the words of a command, or else of the complete audit."""
    code, output = team.run(role, *(arguments or ("audit", "-v")))
    return code, " ".join(output.split())


def keep_bypass(team):
    """Follow the plan: declare the actors, and waive the number."""
    team.configure(dedent(re.search(r"(?m)^ *scope:\n.*bypass_actors.*", team.run("owner", "explain", "pay")[1])[0]))
    command = re.search(r"auditor (waive .*)", team.run("owner", "explain", "pay")[1])[1]
    for value in ("Outages", "ada", "bo"):
        command = command.replace("TODO", value, 1)
    code, output = team.run("owner", *shlex.split(command))
    assert code == 0, output
    commit(team.root, "Accept the bypass")


def assert_accepted(team, role, actors="organization owners"):
    code, mark, words = team.read_mark(role, "-v")
    number = re.search(r"◇ 2 people, except for the accepted bypass of (.*?)(?:,| \(confirmed\)| my-org/pay)", words)
    assert (code, mark, number and number[1]) == (0, "!", actors), words
    assert "For read-only tokens" not in words


def test_the_next_commands_lead_to_the_waiver_for_a_declared_bypass(team):
    team.configure('scope:\n  bypass_actors: ["organization owners"]\n')
    output = team.run("owner")[1]
    for _ in ("problem", "plan"):
        output = team.run("owner", *shlex.split(screen.read_part(output, "Next"))[1:])[1]
    assert "auditor waive P-" in output


def test_the_night_is_green_until_a_further_actor_can_bypass(team):
    keep_bypass(team)
    team.paste_from_owner()

    settings = (team.root / "auditor.yaml").read_text()
    assert "Exactly these actors can bypass: organization owners (in pull requests)." in settings
    assert_accepted(team, "owner")
    assert_accepted(team, "app")
    for role in ("owner", "app"):
        report = json.loads(team.run(role, "audit", "--format", "json", "--no-progress")[1])
        assert not [each for each in report["results"] if each["status"] == "fail"]
        accepted = [each["accepted_bypass"] for each in report["results"] if "accepted_bypass" in each]
        assert accepted == [{"actors": ["organization owners"], "people": 2}]

    rulesets.edit(team.pay.rulesets[0], "ada", LATER, bypass_actors=[OWNERS, WRITERS])

    code, words = read(team, "app", "audit", "-v")
    assert (code, "lapsed" in words, "accepted bypass" in words) == (3, True, False)
    assert ("Let an administrator run `auditor confirm`" in words, "covers no finding" in words) == (True, False)
    code, words = read(team, "owner", "audit", "-v")
    assert (code, "has no effect" in words, "accepted bypass" in words) == (1, True, False)
    assert "For read-only tokens" not in words
    plan = read(team, "owner", "explain", "pay")[1]
    assert "The confirmation of `my-org/pay#ruleset/42/bypass` lapses with this change" in plan


def test_every_output_names_the_exception(team, tmp_path):
    keep_bypass(team)
    team.paste_from_owner()
    for role in ("owner", "app"):
        store, bundle = str(tmp_path / f"{role} store"), str(tmp_path / f"{role}.zip")
        files = {name: tmp_path / f"{role}.{name}" for name in ("json", "html", "markdown", "oscal")}
        team.run(role, "audit", "--store", store, *(f"--format={name}={path}" for name, path in files.items()))
        outputs = [path.read_text() for path in files.values()]
        for command in (("explain", "pay"), ("explain", "duties.two_people_at_least", "my-org/pay"), ("access",)):
            outputs.append(read(team, role, *command, "--report", str(files["json"]))[1])
        outputs.append(describe_systems(msgspec.json.decode(outputs[0], type=Report), ["my-org/pay"]))
        assert run(["export", "--store", store, "-o", bundle, *["--pseudonyms"] * (role == "app")]) == 0
        with zipfile.ZipFile(bundle) as archive:
            outputs.append(archive.read("tables/services.csv").decode())
        assert [EXCEPTION in each for each in outputs] == [True] * 9
        assert '#58; 2 people"' not in files["markdown"].read_text()  # the diagram
        assert json.loads(outputs[0])["readiness"]["rows"][0]["people"] == "partial"
    edit(team.root / "main.go", "main", "pay")
    code, words = read(team, "app", "check", "--base", "HEAD", "-v")
    assert (code, f"still {EXCEPTION}" in words) == (0, True), words


def test_a_number_with_other_open_questions_names_the_exception(team, tmp_path):
    keep_bypass(team)
    team.paste_from_owner()
    report, exception = tmp_path / "report.json", EXCEPTION.removeprefix("2 people")

    code, words = read(team, "action", "audit", "--format=markdown", f"--format=json={report}")

    assert (code, f"It is unknown whether one person can change production{exception} " in words) == (3, True), words
    assert '"accepted_bypass"' not in report.read_text()
    assert f"needs 1 or {EXCEPTION}" in read(team, "action", "explain", "pay", "--report", str(report))[1]
    assert f"my-org/pay needs{exception}" in read(team, "action", "access", "--report", str(report))[1]
    edit(team.root / "main.go", "main", "pay")
    assert f"still 1 or {EXCEPTION}" in read(team, "action", "check", "--base", "HEAD", "-v")[1]


def test_the_history_of_the_nights_names_the_exception(team, tmp_path):
    keep_bypass(team)
    team.paste_from_owner()
    store = ("--store", str(tmp_path / "store"))
    team.run("app", "audit", *store)

    overview, control = (read(team, "app", "history", *name, *store)[1] for name in ([], [PEOPLE_CONTROL]))

    assert f"{PEOPLE_CONTROL} ◇ waived since" in overview
    assert [f"needs {EXCEPTION} (confirmed)." in each for each in (overview, control)] == [True, True]
    assert "unknown" not in control


@pytest.mark.parametrize("role", ["owner", "app"])
def test_the_chart_has_the_number_of_the_headline(team, tmp_path, role):
    keep_bypass(team)
    team.paste_from_owner()
    options = ("--store", str(tmp_path / "store"), f"--format=json={tmp_path / 'report.json'}")
    for _ in range(2):
        team.run(role, "audit", *options, f"--format=html={tmp_path / 'report.html'}")
    trend = json.loads((tmp_path / "report.json").read_text())["history"]["trend"]
    assert [(each["least"], each["most"]) for each in trend] == [(2, 2), (2, 2)]


def test_a_printed_question_never_selects_another_one_with_a_better_token(team):
    keep_bypass(team)
    name = re.search(r"auditor explain .*?(Q-\w+)", team.run("app", "explain", "pay")[1])[1]
    assert "my-org/pay#ruleset/42/bypass" in read(team, "app", "explain", name)[1]

    code, words = read(team, "owner", "explain", name)

    assert (code, "only with another token" in words) == (2, True), words
    assert "In this run, Q1 is `" in read(team, "owner", "explain", "Q1")[1]
    terms = ("--reason", "Checked", "--requested-by", "ada", "--approved-by", "bo", "--yes")
    assert team.run("owner", "confirm", name, *terms)[0] == 2
    assert "In this run, Q1 is `" in read(team, "owner", "confirm", "Q1", *terms)[1]


def test_the_owners_are_alone_on_a_confirmation_of_their_bypass(team, tmp_path):
    history.people(team.world, "cy")
    team.organization.members.add("cy")
    team.pay.collaborators["cy"] = "admin"
    keep_bypass(team)
    team.paste_from_owner()

    team.run("app", "access", f"--format=json={tmp_path / 'access.json'}")

    entries = json.loads((tmp_path / "access.json").read_text())["entries"]
    assert [each["name"] for each in entries if each["possibly_alone"]["count"]] == ["ada", "bo"]
    assert [each["name"] for each in entries if "confirmed_alone" in each] == ["ada", "bo"]
    assert not [each for each in entries if each["alone"]["count"]]


def test_the_bundle_gives_the_answer_of_the_night(team, tmp_path):
    store = ("--store", str(tmp_path / "store"))
    team.run("app", "audit", *store)
    keep_bypass(team)
    team.paste_from_owner()
    headline = re.search(r"## auditor: \S+ (A change .*)", team.run("app", "audit", *store, "--format=markdown")[1])[1]

    assert run(["export", *store, "-o", str(tmp_path / "night.zip")]) == 0

    with zipfile.ZipFile(tmp_path / "night.zip") as archive:
        cover = text_of(archive.read("index.html"))
        service, access = rows(archive.read("tables/services.csv"))[-1], rows(archive.read("tables/access.csv"))
    assert f"{headline}. This relies on 1 statement of management" in cover
    assert "The answer changed during the period, and holds only since run 2 " in cover
    assert "Evidence alone shows 1 or 2 people (my-org/pay). The statement is by ada and bo, valid since" in cover
    assert [service[name] for name in ("People needed", "By evidence alone", "Result", "At least")] == [
        f"{EXCEPTION}, on 1 statement of management", "1 or 2 people", "unknown", "1",
    ]  # fmt: skip
    assert service["Statements of management"].startswith("`my-org/pay#ruleset/42/bypass`: ada and bo, until ")
    alone = {row["Name"]: row["Alone"] for row in access if row["Alone"] and row["Last run"] == "2"}
    assert alone == dict.fromkeys(("ada", "bo"), "confirmed: my-org/pay")


@pytest.mark.parametrize(
    "actors", ['"organization owners": "always"', '"organization owners": "pull requests", ada: always']
)
def test_a_confirmation_cannot_name_more_than_the_waiver_accepts(team, actors):
    keep_bypass(team)
    team.paste_from_owner()
    edit(team.root / "auditor.yaml", '["organization owners"]', '["organization owners", ada]')

    edit(team.root / "auditor.yaml", '"organization owners": "pull requests"', actors)

    code, words = read(team, "app")
    assert (code, "accepted bypass" in words) == (3, False), words


def test_the_waiver_need_not_name_the_actors_that_bypass_only_checks(team):
    (reviews,) = team.pay.rulesets
    checks = copy.deepcopy(reviews)
    checks.id, checks.bypass_actors = 43, [OWNERS | {"bypass_mode": "always"}]
    checks.rules = [{"type": "required_linear_history"}]
    team.pay.rulesets.append(checks)
    keep_bypass(team)
    team.paste_from_owner()

    assert_accepted(team, "app")


def test_the_question_about_a_hotfix_offers_its_waiver(team):
    keep_bypass(team)
    team.paste_from_owner()
    pull = history.propose(team.pay, "bo", "fix: outage", {"main.go": b"fixed"}, "2026-11-24T09:00:00Z")
    history.merge(team.pay, pull, "bo", "2026-11-24T10:00:00Z")

    questions = json.loads(team.run("action", "audit", "--format=json")[1])["questions"]

    (question,) = [each for each in questions if "/merge/" in each["id"]]
    assert "`auditor waive`" in question["answers"][0]["text"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ('bypass_actors: ["organization owners"]', "bypass_actors: [ada]"),
        ("control: duties.two_people_at_least", "control: branches.last_push_approved"),
    ],
)
def test_the_confirmation_needs_the_declaration_and_the_waiver(team, old, new):
    keep_bypass(team)
    team.paste_from_owner()

    edit(team.root / "auditor.yaml", old, new)

    code, words = read(team, "app")
    assert (code, "accepted bypass" in words) == (3, False), words


@pytest.mark.parametrize("command", ["waive --narrow", "baseline --upgrade"])
def test_a_token_that_cannot_read_the_bypass_reports_what_stays_unbounded(team, command):
    if command.startswith("waive"):
        keep_bypass(team)
        file = team.root / "auditor.yaml"
    else:
        team.run("owner", "baseline")
        file = team.root / "auditor-baseline.yaml"
    text = re.sub(r"    items:.*\n(      - .*\n)*|,\s+items: \[[^]]*\]", "", file.read_text())
    file.write_text(re.sub(r"(?m)^version: .*", 'version: "1.0.0"', text))
    commit(team.root, "Accept the bypass as in 1.0.0")

    assert "Not narrowed" in read(team, "app", *command.split())[1]
    words = read(team, "owner", *command.split())[1]
    assert ("Narrowed" in words, "Not narrowed" in words) == (True, False), words


def test_the_waiver_names_the_mode_whoever_the_owners_are(team):
    keep_bypass(team)
    team.organization.owners.update(team.organization.members)
    team.organization.members.clear()
    assert read(team, "owner")[0] == 0

    rulesets.edit(team.pay.rulesets[0], "ada", LATER, bypass_actors=[OWNERS | {"bypass_mode": "always"}])

    code, words = read(team, "owner")
    assert (code, "bypass by organization owners: always`" in words) == (1, True), words


def test_a_confirmation_without_actors_does_not_hide_the_waived_bypass(team):
    keep_bypass(team)
    team.paste_from_owner()
    edit(team.root / "auditor.yaml", '{"organization owners": "pull requests"}', "{}")
    assert read(team, "app")[0] == 2

    edit(team.root / "auditor.yaml", "    bypass_actors: {}\n", "")

    assert_accepted(team, "app")


def test_another_path_for_one_person_is_no_accepted_bypass(team):
    keep_bypass(team)

    team.pay.environments[0].refs = None

    output = team.run("owner", "audit", "--format", "json")[1]
    assert ('"declared_bypass"' in output, '"accepted_bypass"' in output) == (False, False)


def test_the_exception_needs_an_answer_to_the_questions_of_other_paths(team):
    keep_bypass(team)
    edit(
        team.root / ".github/workflows/deploy.yml",
        "      - run: kubectl",
        "      - uses: acme/notify@main\n      - run: kubectl",
    )
    assert "accepted bypass" not in read(team, "owner")[1]
    team.paste_from_owner()

    printed = re.search(r"(?ms)^ *- question: .*expires: \S+$", team.run("app", "explain", "Q1")[1])[0]
    team.configure(re.sub(r"(?m)^", "  ", fill_in(dedent(printed))))

    assert_accepted(team, "app")
    assert_accepted(team, "owner")


def test_a_ruleset_of_the_organization(team):
    team.organization.rulesets, team.pay.rulesets = team.pay.rulesets, []
    team.owner_token.scopes += ("admin:org",)
    keep_bypass(team)
    team.paste_from_owner()

    assert_accepted(team, "app")


@pytest.mark.parametrize("team", ["classic"], indirect=True)
def test_administrators_in_classic_protection(team):
    team.pay.protections[0].enforce_admins = False
    keep_bypass(team)
    team.paste_from_owner()

    exception = "role admin"
    assert_accepted(team, "app", exception)
    team.confirm_other_settings("writer")
    assert_accepted(team, "writer", exception)


@pytest.mark.parametrize("team", ["classic"], indirect=True)
def test_the_confirmation_of_a_possible_bypass_names_the_declared_actors(team):
    team.pay.protections[0].allowances = Actors(users=["ada"])
    team.configure("scope: {bypass_actors: [ada]}")

    output = team.run("app", "explain", "Q1")[1]
    assert "exactly these actors can bypass: user ada (always)" in " ".join(output.split())
    team.configure(fill_in(dedent(re.search(r"(?ms)^ *confirmations:$.*expires: \S+$", output)[0])))

    assert_accepted(team, "app", "user ada")


def test_the_bypass_stays_accepted_after_its_workflow_is_renamed_and_listed(team):
    keep_bypass(team)
    team.paste_from_owner()
    name = re.search(r'"pipeline (\S+\.ya?ml)', (team.root / "auditor.yaml").read_text())[1]
    folder = team.root / ".github/workflows"
    (folder / name).rename(folder / "ship.yml")
    commit(team.root, "Rename the workflow")
    assert read(team, "owner")[0] == 1
    team.configure("services:\n  my-org/pay:\n    jobs: [ship.yml/deploy]\n")
    commit(team.root, "List the workflow")
    assert_accepted(team, "owner")


def confirm_hidden_list(team):
    """Declare the owners, and confirm the question of the App without an owner's token."""
    team.configure('scope:\n  bypass_actors: ["organization owners", "role admin"]\n')
    terms = ("--reason", "Checked", "--requested-by", "ada", "--approved-by", "bo", "--yes")
    return read(team, "app", "confirm", "my-org/pay#ruleset/42/bypass", *terms)


def test_the_token_of_the_night_alone_can_accept_a_hidden_bypass_list(team):
    code, words = confirm_hidden_list(team)

    assert (code, "no actor other than organization owners and role admin can bypass" in words) == (0, True), words
    assert_accepted(team, "app", "organization owners and role admin")
    rulesets.edit(team.pay.rulesets[0], "ada", LATER, bypass_actors=[WRITERS])
    assert read(team, "app")[0] == 3


@pytest.mark.parametrize(
    ("actor", "state"),
    [(OWNERS, "not judged"), (WRITERS, "contradicted"), (OWNERS | {"bypass_mode": "exempt"}, "contradicted")],
    ids=["declared", "undeclared", "exempt"],
)
def test_an_owner_reads_whether_the_confirmation_of_a_hidden_list_is_true(team, actor, state):
    team.pay.rulesets[0].bypass_actors = [actor]
    confirm_hidden_list(team)

    report = json.loads(team.run("owner", "audit", "--format=json")[1])

    assert [each["state"] for each in report["confirmations"]] == [state]


def test_a_hidden_list_with_more_actors_than_are_declared_cannot_be_confirmed(team):
    team.pay.rulesets[0].bypass_actors = [OWNERS, WRITERS, WRITERS | {"actor_id": 5}]

    code, words = confirm_hidden_list(team)

    assert (code, "cannot be confirmed" in words, "Ask an administrator" in words) == (2, True, True), words


def test_a_pasted_confirmation_cannot_name_fewer_actors_than_the_hidden_list_has(team):
    team.pay.rulesets[0].bypass_actors = [OWNERS, WRITERS]
    confirm_hidden_list(team)

    edit(team.root / "auditor.yaml", ', "role admin": possibly', "")

    assert read(team, "app")[0] == 3


@pytest.mark.parametrize(("requires_last_push", "has_exception"), [(True, False), (False, True)])
def test_a_ruleset_without_a_bypass_list_ends_the_exception_if_it_requires_the_same(
    team, requires_last_push, has_exception
):
    other = copy.deepcopy(team.pay.rulesets[0])
    other.id, other.bypass_actors = other.id + 1, []
    [reviews] = [rule["parameters"] for rule in other.rules if rule["type"] == "pull_request"]
    reviews["require_last_push_approval"] = requires_last_push
    team.pay.rulesets.append(other)
    team.configure('scope:\n  bypass_actors: ["organization owners"]\n')
    terms = ("--reason", "Checked", "--requested-by", "ada", "--approved-by", "bo", "--yes")
    code, words = read(
        team, "app", "confirm", *(f"my-org/pay#ruleset/{it.id}/bypass" for it in team.pay.rulesets), *terms
    )
    assert (code, f"/my-org/pay/settings/rules/{other.id} " in words) == (0, True), words

    code, mark, words = team.read_mark("app", "-v")

    assert (code, EXCEPTION in words, mark) == (0, has_exception, "!" if has_exception else "✓"), words
