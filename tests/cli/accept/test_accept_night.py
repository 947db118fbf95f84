"""`waive` and `confirm` work on the report or the stored run of a scheduled audit, without a token."""

import gzip
import json
import re
import shlex

import pytest
import yaml

from auditor import api
from auditor.cli import run
from auditor.config.shared_entries import expand_values
from tests.auditing import ROOT
from tests.cli.teams import open_team
from tests.compare.check.clones import commit, edit
from tests.helpers import screen
from tests.servers.github.first_run import TOKENS

TERMS = ("--reason", "Checked", "--requested-by", "ada", "--approved-by", "bo")
BYPASS = "my-org/pay#ruleset/42/bypass"
NEXT_DAY = "2026-11-25T09:00:00Z"
FILE, RUN = ("--report", "../report.json"), ("--report", "1", "--store", "../runs")
both_sources = pytest.mark.parametrize("source", [FILE, RUN], ids=["file", "run"])


@pytest.fixture
def team(request, tmp_path, monkeypatch, capfd):
    yield from open_team(getattr(request, "param", "ruleset"), tmp_path, monkeypatch, capfd)


@pytest.fixture
def person(monkeypatch, capfd):
    """Return a function that runs a command on the next day, and that fails for each request."""

    def run_without_token(*arguments, as_of=NEXT_DAY):
        with monkeypatch.context() as patch:
            patch.delenv("GITHUB_TOKEN", raising=False)
            patch.setattr("socket.socket.connect", lambda *_: pytest.fail("The command has sent a request."))
            capfd.readouterr()
            code = run([*arguments, "--as-of", as_of])
        return code, " ".join("".join(capfd.readouterr()).split())

    return run_without_token


@pytest.fixture
def says_yes(monkeypatch):
    monkeypatch.setattr("auditor.cli.confirm.is_possible", lambda: True)
    monkeypatch.setattr("click.confirm", lambda *_, **__: True)


def audit_night(team, role="app"):
    return team.run(role, "audit", "--store", "../runs", "--format=text", "--format=json=../report.json")


def read_entries(team, key):
    return list(expand_values(key, yaml.safe_load((team.root / "auditor.yaml").read_text()).get(key)))


def read_report(team):
    return json.loads((team.root.parent / "report.json").read_text())


def pass_next_night(team, monkeypatch, role="app"):
    commit(team.root, "Accept the results")
    monkeypatch.setenv("GITHUB_TOKEN", TOKENS[role])
    report = api.audit(runtime=api.Runtime(as_of="2026-11-26T03:17:00Z"))
    assert (report.exit_code, {line.state for line in (*report.waivers, *report.confirmations)}) == (0, {"in force"})
    return report


@both_sources
@pytest.mark.parametrize("role", ["app", "action"])
@pytest.mark.usefixtures("says_yes")
def test_the_next_night_passes_after_commands_in_a_row(team, person, monkeypatch, role, source):
    """All controls are evaluated. The numbers stay those of the report, and nothing is written twice."""
    edit(team.root / "auditor.yaml", "controls: {select:", "# {select:")
    assert audit_night(team, role)[0] == 1
    problems = [each for each in read_report(team)["problems"] if each["enforced"]]

    assert f"Problem {problems[0]['id']}: " in person("waive", "1", *source, *TERMS)[1]
    words = person("waive", *(str(each["number"]) for each in problems), *source, *TERMS)[1]
    assert f"Problem {problems[0]['id']} is already accepted." in words
    assert re.findall(r"Problem (P-\w+): ", words) == [each["id"] for each in problems[1:]]
    code, words = person("confirm", *source, *TERMS)

    assert (code, "Added" in words, "hidden-settings" in words) == (0, True, False), words
    written = (team.root / "auditor.yaml").read_text()
    assert "There is nothing to confirm." in person("confirm", *source, *TERMS)[1]
    assert "is already accepted" in person("waive", "2", *source, *TERMS)[1]
    assert (team.root / "auditor.yaml").read_text() == written
    pass_next_night(team, monkeypatch, role)


@both_sources
@pytest.mark.parametrize("team", ["classic"], indirect=True)
@pytest.mark.usefixtures("says_yes")
def test_the_next_night_passes_with_an_accepted_bypass(team, person, monkeypatch, source):
    team.pay.protections[0].enforce_admins = False
    team.configure("scope: {bypass_actors: [role admin]}")
    assert audit_night(team)[0] == 1

    assert person("waive", "1", *source, *TERMS)[0] == 0
    assert person("confirm", *source, *TERMS)[0] == 0

    report = pass_next_night(team, monkeypatch)
    assert [each.accepted_bypass.actors for each in report.results if each.accepted_bypass] == [("role admin",)]


@both_sources
def test_a_question_keeps_its_number_after_a_confirmation(team, person, source):
    audit_night(team, "action")
    first, second = (each["id"] for each in read_report(team)["questions"][:2])

    for number in ("Q1", "Q2", "Q1"):
        code, words = person("confirm", number, "--yes", *source, *TERMS)

    written = [each["question"] for each in read_entries(team, "confirmations")]
    assert (code, "There is nothing to confirm." in words) == (0, True), words
    assert (written[0], second in written) == (first, True)


@both_sources
@pytest.mark.usefixtures("says_yes")
def test_an_entry_that_expires_soon_is_renewed_once(team, person, monkeypatch, source):
    team.run("app", "confirm", BYPASS, "--yes", *TERMS, "--expires", "2026-11-25")
    monkeypatch.setenv("CI", "true")
    assert "To renew it, run `auditor confirm --report 1 --store ../runs" in " ".join(audit_night(team)[1].split())

    assert "Renewed 1 confirmation" in person("confirm", *source, *TERMS)[1]
    assert "There is nothing to confirm." in person("confirm", *source, *TERMS)[1]
    pass_next_night(team, monkeypatch)


@both_sources
@pytest.mark.parametrize("team", ["classic"], indirect=True)
def test_a_waiver_for_what_the_night_cannot_read_is_kept(team, person, source):
    team.pay.protections[0].enforce_admins = False
    terms = "reason: Outages, requested_by: ada, approved_by: bo, expires: 2027-01-31"
    team.configure(
        f"waivers:\n  - {{control: branches.no_bypass, subject: my-org/pay@main, items: [team ops], {terms}}}"
    )
    audit_night(team)

    person("waive", "1", *source, *TERMS)

    waivers = [each for each in read_entries(team, "waivers") if each["control"] == "branches.no_bypass"]
    assert [each["reason"] for each in waivers] == ["Outages", "Checked"]


@pytest.mark.usefixtures("says_yes")
def test_the_commands_of_a_failed_night_make_the_next_one_pass(team, person, monkeypatch, tmp_path):
    variables = {"GITHUB_ACTIONS": "true", "GITHUB_RUN_ID": "987", "RUNNER_TEMP": str(tmp_path / "temporary")}
    (tmp_path / "temporary").mkdir()
    store, summary = tmp_path / "temporary/audit-runs", tmp_path / "summary.md"
    with monkeypatch.context() as patch:
        for name, value in variables.items():
            patch.setenv(name, value)
        code, output = team.run("app", "audit", f"--store={store}", "--format=text", f"--format=markdown={summary}")

    command = screen.read_part(output, "Next")
    download, explain = command.split(" && ")
    assert (code, download) == (3, "gh run download 987 --name audit-runs --dir ../runs-987"), output
    assert command in summary.read_text()
    assert "gh auth token" not in output + summary.read_text()
    store.rename("../runs-987")
    code, words = person(*shlex.split(explain)[1:])
    assert code == 0
    assert person(*shlex.split(re.search(r"`auditor (confirm .*?)`", words)[1]), *TERMS)[0] == 0
    pass_next_night(team, monkeypatch)


def test_only_the_audit_of_a_job_names_its_store(team, monkeypatch, capfd):
    assert "--store ../runs" not in audit_night(team)[1]
    monkeypatch.setenv("CI", "true")
    team.pay.rulesets[0].rules.clear()

    assert screen.read_part(audit_night(team)[1], "Next") == "auditor explain --report 2 --store ../runs 1"

    assert run(["report", "../report.json"]) == 0
    assert screen.read_part(capfd.readouterr().out, "Next") == "auditor explain --report ../report.json 1"
    for source in (FILE, ("--report", "2", "--store", "../runs")):
        assert run(["explain", "1", *source]) == 0
        assert f" {shlex.join(source)} --reason " in screen.read_part(capfd.readouterr().out, "Accept")


def test_unsuitable_input_changes_nothing(team, person, tmp_path):
    team.run("app", "audit", "--format=json=../report.json", "--format=html=../page.html", "--format=sarif=../a.sarif")
    team.run("app", "check", "--base", "HEAD", "--format=json=../check.json")
    report = read_report(team)
    others = {
        "repository": report | {"checkout": report["checkout"] | {"uri": "https://github.com/my-org/shop"}},
        "old": report | {"as_of": "2026-10-01T03:17:00Z"},
    }
    for name, document in others.items():
        (team.root.parent / f"{name}.json").write_text(json.dumps(document))
    (team.root / "other.yaml").write_text((team.root / "auditor.yaml").read_text())
    messages = {
        ("../page.html",): "--format json=report.json",
        ("../a.sarif",): "--format json=report.json",
        ("../missing.json",): "Check the path.",
        ("..",): "Pass the JSON report in it.",
        ("../check.json",): "this is a report of `auditor check`",
        ("../repository.json",): "this is an audit in my-org/shop, not in my-org/pay",
        ("../old.json",): "is more than 30 days old",
        ("latest",): "There is no run store.",
        ("latest", "--store", str(tmp_path / "empty")): "there is no run store",
        ("../report.json", "--config", "other.yaml"): "this audit used the configuration `auditor.yaml`",
        ("../report.json", "--probe"): "--report and --probe cannot be combined",
    }
    before = (team.root / "auditor.yaml").read_text()

    for arguments, message in messages.items():
        for command in (("waive", "1"), ("confirm", "Q1", "--yes")):
            code, words = person(*command, *TERMS, "--report", *arguments)
            assert (code, message in words) == (2, True), words

    assert (team.root / "auditor.yaml").read_text() == before


def test_the_report_of_an_earlier_release_needs_ids(person, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").write_text("services: {}\n")
    (tmp_path / "old.json").write_bytes(gzip.decompress((ROOT / "fixtures/formats/1.0.0/report.json.gz").read_bytes()))
    options = ("--report", "old.json", *TERMS)

    code, words = person("waive", "7", *options)

    assert (code, "may have given its problems other numbers" in words) == (2, True), words
    assert person("waive", re.search(r"P-\w+", words)[0], *options)[0] == 0
    assert "Added 1 confirmation" in person("confirm", "my-org/shop#input/image", "--yes", *options)[1]


@both_sources
def test_a_waiver_that_the_next_night_would_ignore_is_not_written(team, person, source):
    team.configure(f'confirmations: [{{question: "{BYPASS}", fingerprint: "00000000"}}]')
    audit_night(team)

    code, words = person("waive", "1", *source, *TERMS)

    assert (code, "A waiver does not apply to audit.waivers_sound" in words) == (2, True), words


def test_an_edited_scope_gets_a_warning(team, person):
    audit_night(team)
    assert "other values" not in person("confirm", *FILE, *TERMS)[1]

    team.configure("scope: {bypass_actors: [role admin]}")

    assert "used other values for `bypass_actors`" in person("confirm", *FILE, *TERMS)[1]


@both_sources
def test_an_outage_cannot_be_confirmed(team, person, monkeypatch, source):
    monkeypatch.setattr("auditor.readers.http.client._pause", lambda _: 0)
    team.github.order("/repos/my-org/pay/rulesets/*", status=502)
    audit_night(team)

    code, words = person("confirm", "Q1", "--yes", *source, *TERMS)

    assert (code, "the audit is incomplete" in words, read_entries(team, "confirmations")) == (2, True, []), words


def test_the_function_takes_a_stored_run(team):
    audit_night(team)
    terms = {"reason": "Checked", "requested_by": "ada", "approved_by": "bo"}

    outcome = api.confirm(runtime=api.Runtime(as_of=NEXT_DAY), report="latest", store="../runs", accept=bool, **terms)

    assert outcome.added == [BYPASS]


def test_a_store_without_a_register_names_the_other_ways_to_waive_a_change(team, person):
    audit_night(team)

    code, words = person("waive", "pay#2", *RUN, *TERMS)

    assert (code, "by its number in the report" in words, "without --report" in words) == (2, True, True), words
