"""Changing the rules after the first reading makes no earlier merge unknown, also in another store."""

import codecs
import json
import zipfile
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from auditor.model.readings import Imported, RequiredCheck, RuleEvaluation
from auditor.model.register import RegisterSettings
from auditor.runs.register import build_register, load_readings
from auditor.runs.register.imports import reduce_reading
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register import samples
from tests.runs.register.samples import DELETED, approvals, at, build, change, check, current, history, reading, rule
from tests.runs.register.year import serve, statuses  # noqa: F401 (a fixture)
from tests.servers.github import compliant, rulesets, year
from tests.servers.github.world import Token

pytestmark = pytest.mark.usefixtures("any_audit_saves")

FILE = Path("auditor-readings.jsonl")
STRICTER = rule(checks=[RequiredCheck(name="test"), RequiredCheck(name="new")])
EDITED = history((15, STRICTER))


def imported(*changes, **fields):
    return replace(reduce_reading(reading(*changes, day=12, **fields)), imported=Imported(at=at(20), sha256="ab" * 32))


def results(register):
    return [register.rows[0].tests[name].status for name in ("tested", "under_rule")]


def test_an_imported_reading_decides_the_merges_that_it_covers_and_is_disclosed():
    own = reading(change(), change(13), rules=EDITED)
    assert results(build(own)) == ["unknown", "unknown"]
    register = build(own, imported(change()))
    assert results(register) == ["pass", "pass"]
    covered, later = (row.tests for row in register.rows)
    assert [name for name, result in covered.items() if result.is_imported] == ["tested", "under_rule"]
    assert FILE.name in covered["tested"].detail
    assert later["under_rule"].status == "unknown"
    assert [(each.read_on, each.imported_on) for each in register.imports] == [(["2026-06-12"], "2026-06-20")]


def test_an_imported_reading_supplies_deleted_values():
    own = reading(change(checks=None, unread={"checks": DELETED}), deployments=[samples.deployment(by=None)])
    tests = build(own, imported(change())).rows[0].tests
    assert [tests[name].status for name in ("tested", "deployed_with_approval")] == ["pass", "pass"]


def test_an_edited_file_changes_no_known_result_and_adds_no_row():
    off = history((1, rule()), (9, rule(active=False)), (12, rule()))
    deployments = [samples.deployment(by=())]
    own = reading(change(approvals=approvals(), checks=[check("failed")]), rules=off, deployments=deployments)
    edited = imported(change(), change(11), rules=history((1, rule("ruleset/2", checks=[]))))
    assert build(edited, own).rows == build(own).rows
    assert list(statuses(build(own))["my-org/pay#10"].values()).count("fail") == 4


def test_the_checks_of_a_ruleset_that_is_created_after_a_reading_are_not_expected():
    new = replace(STRICTER, id="ruleset/2")
    later = history((15, new), created={new.id: at(15, "00:00")})
    assert results(build(reading(change(), rules=later)))[0] == "unknown"
    readings = [reading(change(), day=12, rules=current()), reading(change(), rules=later)]
    assert results(build(*readings))[0] == "pass"
    earlier = build_register(readings, RegisterSettings(), organization="", start="", end="", lacks=["later_rules"])
    assert results(earlier)[0] == "unknown"


@pytest.mark.parametrize(
    ("pull_request", "checks_passed", "expected"),
    [(True, True, ["pass", "pass"]), (True, False, ["unknown", "pass"]), (False, False, ["unknown", "unknown"])],
)
def test_the_record_of_a_merge_decides_what_no_reading_covers(pull_request, checks_passed, expected):
    record = RuleEvaluation(commit=samples.commit(10), pull_request=pull_request, checks_passed=checks_passed)
    assert results(build(reading(change(), rules=replace(EDITED, evaluations=[record])))) == expected


@pytest.fixture
def adopted(serve, tmp_path, monkeypatch):  # noqa: F811
    """Return a team that saved its readings, and then edited its ruleset before and after another merge."""
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    made = year.start()
    made.add(year.Change("2026-08-28", "bo", "cleo"))
    team = serve(made)
    team.register("--save-readings", "--store", "laptop")
    world = made.world
    [ruleset] = world.repositories[year.REPOSITORY].rulesets
    rulesets.edit(ruleset, year.OWNER, "2026-11-25T08:00:00Z", name="renamed")
    made.add(year.Change("2026-11-26", "eli", "cleo"))
    required = {"strict_required_status_checks_policy": False, "required_status_checks": [{"context": "new"}]}
    rules = [*ruleset.rules, {"type": "required_status_checks", "parameters": required}]
    rulesets.edit(ruleset, year.OWNER, "2026-11-27T08:00:00Z", rules=rules)
    world.now = "2026-12-05T03:00:00Z"
    names = "actions administration checks contents deployments metadata pull_requests statuses"
    permissions = dict.fromkeys(names.split(), "read")
    world.apps["reader"] = year.App("reader", 7003, "my-org", permissions)
    world.tokens["ghs_reader"] = Token("ghs_reader", app="reader", permissions=permissions)
    monkeypatch.setenv("GITHUB_TOKEN", "ghs_reader")
    return team


@pytest.mark.slow
def test_the_nightly_store_gets_the_readings_once_and_its_bundle_is_proven(adopted):
    assert "PAY-" not in FILE.read_text()
    assert "Imported " in adopted.run("audit").err
    adopted.github.world.now = "2026-12-06T03:00:00Z"
    assert "Imported " not in adopted.run("changes").err
    assert adopted.run("export", "-o", "bundle.zip").code == 0
    with zipfile.ZipFile("bundle.zip") as bundle:
        rows = json.loads(bundle.read("register/register.json"))["rows"]
        assert FILE.name.encode() in bundle.read("index.html")
    found = [[row["tests"][name] for name in ("tested", "under_rule")] for row in rows if row["number"]]
    assert [[(test["status"], "is_imported" in test) for test in tests] for tests in found] == [
        [("pass", True)] * 2,
        [("pass", False)] * 2,
    ]
    checks = json.loads(adopted.run("verify", "bundle.zip", "--format", "json").out)["checks"]
    [proof] = [each for each in checks if each["what"] == "register"]
    assert proof["state"] == "proven"
    assert FILE.name in " ".join(proof["details"])


def test_saving_again_keeps_the_lines_of_a_colleague(adopted, monkeypatch):
    earlier = FILE.read_bytes()
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    adopted.register("--save-readings")
    lines = FILE.read_bytes()
    assert lines.startswith(earlier)
    assert len(earlier.splitlines()) < len(lines.splitlines()) == len(set(lines.splitlines()))


@pytest.mark.parametrize(
    "line", [b"<<<<<<< HEAD", b'{"repository": "my-org/payouts", "read_at": "2026-13-01T00:00:00Z"}']
)
def test_an_invalid_file_is_reported_and_neither_imported_nor_overwritten(adopted, line):
    content = line + b"\n" + FILE.read_bytes()
    FILE.write_bytes(content)
    outcome = adopted.run("changes", "--save-readings")
    assert (outcome.code, FILE.read_bytes()) == (2, content)
    assert f"{FILE}:1: not a valid reading" in outcome.err
    assert "keep the lines of both sides" in " ".join(outcome.err.split())
    assert not any(each.imported for each in load_readings(Store("store")))


def test_a_file_that_was_saved_on_windows_is_imported(adopted):
    FILE.write_bytes(codecs.BOM_UTF8 + FILE.read_bytes().replace(b"\n", b"\r\n"))
    assert adopted.register().imports


def test_readings_of_other_repositories_or_of_the_future_are_not_imported(adopted):
    others = [reading(change()), reading(change(), repository=year.REPOSITORY, read_at="2027-01-01T00:00:00Z")]
    FILE.write_bytes(b"\n".join(map(msgspec.json.encode, others)))
    assert not adopted.register().imports
