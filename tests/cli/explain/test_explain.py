"""`auditor explain CONTROL SUBJECT` and `auditor explain FILE:LINE`: findings with all details, or as a waiver."""

import json
import re
import shlex
from pathlib import Path

import pytest
import yaml

from tests import auditing
from tests.helpers import screen

DEMO = Path(__file__).parents[3] / "reports/demo/report.json"


@pytest.fixture
def explain(auditor, monkeypatch):
    monkeypatch.chdir(auditing.FIXTURES / "demo")  # the terminal quotes these files
    return lambda *arguments: auditor("explain", "--report", DEMO, *arguments)


def test_finding_has_all_details(explain):
    """The output contains the message, all locations, the fix, the number of resources and the result ID."""
    row = next(
        r
        for r in json.loads(DEMO.read_text())["results"]
        if r["control"] == "signatures.admission_policy" and r["status"] == "fail"
    )
    got = explain(row["control"], row["subject"])
    assert got.code == 0
    output = " ".join(got.out.split())
    for part in (
        *(" ".join(finding["message"].split()) for finding in row["findings"]),
        "prod-cluster/signatures.yaml:9",
        "▸ 9 │",
        "Fix: Remove the entry of `validationFailureActionOverrides` in ClusterPolicy `require-cosign-signature`",
        "Evaluated: 3 resources",
        "Result ID: ",
    ):
        assert part in output


def test_waived_finding_names_its_waiver(explain):
    """The output contains the reason, the approver and the expiry date."""
    assert (
        "Preview environments still pull latest"
        in explain("digests.no_moving_tags", "my-org/shop#release/build").out.partition("Waiver: ")[2]
    )


@pytest.mark.parametrize("part", ["shop#prod/smoke-prod", "shop#prod/smoke"])
def test_part_of_a_subject_is_enough(explain, part):
    """It must match only one resource."""
    assert "my-org/shop#prod/smoke-prod" in explain("duties.gate_quorum", part).out


@pytest.mark.parametrize(
    ("part", "message"),
    [
        ("smoke-prod", "has results for 2 resources that match `smoke-prod`"),
        ("nothing", "has no result for `nothing`"),
        ("", "has results for 8 resources"),
    ],
)
def test_ambiguous_subject_lists_commands(explain, part, message):
    """The worst result comes first. Each command works when it is copied."""
    got = explain("duties.gate_quorum", part)
    assert got.code == 2
    first, *others = got.err.splitlines()
    assert message in first
    status, *command = shlex.split(others[0])
    assert status == "failed"
    assert explain(*command[4:]).code == 0


def test_without_a_report_a_new_audit_runs(auditor, tmp_path):
    """It is the same as `auditor audit`. An unknown control is an error before the audit starts."""
    (tmp_path / "CODEOWNERS").write_text("/auth/ @my-org/a\n")
    (tmp_path / "auth").mkdir()
    (tmp_path / "auth/login.py").write_text("")
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources:\n  repository: {path: .}\n")
    assert "Result ID" in auditor("explain", "duties.code_owners_cover_risk", "auth").out
    assert "Did you mean `duties.gate_quorum`?" in auditor("explain", "duties.gate_qourum", "auth").err


def test_control_that_was_not_evaluated(auditor, tmp_path):
    """The message contains the reason and what to do."""
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources:\n  repository: {path: .}\n")
    got = auditor("explain", "signatures.admission_policy", "prod")
    assert got.code == 2
    assert "was not evaluated: " in got.err
    assert "auditor doctor" in got.err


GATE = "my-org/shop/.gocdnext/prod.yaml"


@pytest.mark.parametrize(
    "location", [f"{GATE}:14", ".gocdnext/prod.yaml:14", "…ocdnext/prod.yaml:14", f"{GATE}:14:5"], ids=str
)
def test_location_shows_all_its_findings(explain, location, tmp_path):
    """The location can be written as in reports: in full, relative to its repository, or shortened."""
    if location.startswith(".gocdnext"):
        location = f"shop/{location}"  # both repositories of the demo have this file
    if location.startswith("…"):
        location = f"…shop/.g{location[1:]}"
    got = explain(location)
    assert got.code == 0, got.err
    report = json.loads(DEMO.read_text())
    expected = {
        result["control"]
        for result in report["results"]
        for finding in result["findings"]
        if (report["sources"][finding["at"]["source"]]["uri"], finding["at"].get("line")) == (GATE, 14)
    }
    assert "duties.gate_quorum" in expected
    assert all(control in got.out for control in expected)
    assert "▸ 14 │" in got.out
    assert got.out.count("✕ CRITICAL  duties.gate_quorum") == 1  # two jobs with the same finding


def test_location_without_findings_lists_others_in_the_file(explain):
    """The output contains a command for the first one, which works when it is copied."""
    got = explain(f"{GATE}:1")
    assert got.code == 2
    first, *others, last = got.err.splitlines()
    assert "there are no findings at this line" in first
    assert f"  {GATE}:14  duties.gate_quorum" in "\n".join(others)
    command = shlex.split(last.partition("`")[2].rstrip("`."))
    assert explain(*command[4:]).code == 0
    complete = explain(GATE)
    assert (complete.code, complete.err.splitlines()[1:]) == (2, [*others, last])


@pytest.mark.parametrize(
    ("location", "problem"),
    [
        ("nowhere.yaml:3", "the report does not include this file"),
        ("auditor.yaml:1", "there are no findings at this line"),
        (".gocdnext/main.yaml:1", "Findings in this file"),
    ],
)
def test_location_without_result_says_why(explain, location, problem):
    got = explain(location)
    assert got.code == 2
    assert problem in got.err


def test_path_relative_to_the_current_folder(auditor, tmp_path, monkeypatch):
    """This works in a folder below auditor.yaml, with a new audit, and for the example organization."""
    (tmp_path / "auth").mkdir()
    (tmp_path / "auth/login.py").write_text("")
    (tmp_path / "auth/CODEOWNERS").write_text("")
    (tmp_path / ".github").mkdir()
    (tmp_path / ".github/CODEOWNERS").write_text("/auth/ @my-org/a\n/auth/ nobody@\n")
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources:\n  repository: {path: .}\n")
    monkeypatch.chdir(tmp_path / "auth")
    got = auditor("explain", "--config", "../auditor.yaml", "../.github/CODEOWNERS:2")
    assert got.code == 0, got.err
    assert "▸ 2 │ /auth/ nobody@" in got.out
    assert "duties.gate_quorum" in auditor("explain", "--demo", f"{GATE}:14").out


def waiver(printed, **values):
    """Return the printed waiver as auditor.yaml reads it, with its placeholders replaced."""
    for name, value in values.items():
        assert f"{name}: TODO\n" in printed
        printed = printed.replace(f"{name}: TODO\n", f"{name}: {value}\n")
    return f"waivers:\n{printed}"


@pytest.mark.slow
def test_printed_waiver_covers_its_finding(auditor, tmp_path):
    """Unchanged, the waiver is valid but incomplete. When the placeholders are replaced, it covers the finding."""
    subject = "my-org/shop#prod/deploy-prod"
    printed = auditor("explain", "--demo", "duties.gate_quorum", subject, "--waiver")
    assert (printed.code, "Another person must approve" in printed.err) == (0, True)
    assert "expires: 2027-02-22\n" in printed.out, "90 days after the report"
    assert auditor("collect", "--demo", "-o", "evidence.json").code == 0
    demo = auditing.FIXTURES / "demo/auditor.yaml"
    states = {}
    for name, text in {
        "unchanged": waiver(printed.out),
        "complete": waiver(
            printed.out, reason="the second group starts in May", requested_by="example-sam", approved_by="example-ada"
        ),
    }.items():
        settings = re.sub(r"(?ms)^waivers:\n(?:  .*?\n)+", "", demo.read_text())
        (tmp_path / "auditor.yaml").write_text(f"{settings}\n{text}")
        (tmp_path / "keys").mkdir(exist_ok=True)
        for key in (demo.parent / "keys").iterdir():
            (tmp_path / "keys" / key.name).write_bytes(key.read_bytes())
        got = auditor("evaluate", "evidence.json", "-c", "auditor.yaml", "--format", "json")
        assert got.code == 1, got.err
        report = json.loads(got.out)
        [line] = report["waivers"]
        assert line["matched"] == [subject]
        [result] = [
            result
            for result in report["results"]
            if (result["control"], result["subject"]) == (line["control"], subject)
        ]
        states[name] = line["state"], result["status"]
    assert states == {"unchanged": ("incomplete", "fail"), "complete": ("in force", "waived")}


def test_location_prints_a_waiver_for_each_resource(explain):
    """YAML reads every subject unchanged."""
    got = explain(f"{GATE}:14", "--waiver")
    entries = yaml.safe_load(got.out)
    assert ("duties.gate_quorum", "my-org/shop#prod/deploy-prod") in {
        (entry["control"], entry["subject"]) for entry in entries
    }
    assert len({(entry["control"], entry["subject"]) for entry in entries}) == len(entries)


def test_only_a_finding_can_be_waived(explain):
    """Passed results are refused. For a waived finding, the message names its waiver."""
    assert "the status `passed`" in explain("duties.gate_quorum", "my-org/pay#prod/deploy-prod", "--waiver").err
    got = explain("digests.no_moving_tags", "my-org/shop#release/build", "--waiver")
    assert got.code == 2
    assert re.search(r"edit auditor\.yaml:\d+\.", got.err)


@pytest.mark.parametrize(
    ("folder", "shown", "hidden"),
    [(".github/workflows", "runs-on:", "stages:"), (".gocdnext", "stages:", "runs-on:")],
)
def test_examples_are_for_the_ci_system_of_the_folder(auditor, tmp_path, monkeypatch, folder, shown, hidden):
    (tmp_path / folder).mkdir(parents=True)
    monkeypatch.chdir(tmp_path)
    fix = auditor("explain", "pipelines.pr_validates").out.partition("How to fix it")[2]
    assert shown in fix
    assert hidden not in fix


def test_a_number_explains_its_fix(auditor, explain):
    listed = screen.read_problems(auditor("report", DEMO).out)[1].partition(" --> ")[0]
    assert re.fullmatch(rf"2 of \d+ · .* {re.escape(listed)}", screen.read_part(explain("2").out, "Problem"))
    got = explain("999")
    assert got.code == 2
    assert "Use a number from 1 to " in got.err


def test_a_number_in_an_empty_folder_is_no_all_clear(auditor, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    got = auditor("explain", "1")
    assert got.code == 2
    assert "nothing to evaluate" in got.err
    assert "auditor explain --demo 1" in got.err
