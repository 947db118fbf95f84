"""The duration, cause, correction, deployments and response of a deviation, as the files of a bundle show them."""

import csv
import io
import re
import zipfile

import jsonschema
import msgspec
import openpyxl
import pytest
from msgspec.structs import replace

from auditor import config
from auditor.errors import ConfigurationError
from auditor.model.bundle import ExportInputs
from auditor.model.cause import Cause, Commit
from auditor.model.facts.deployments import Deployment
from auditor.model.facts.hosting import Environment
from auditor.model.gap import Gap
from auditor.model.readings import Coverage, DeploymentRecord, Reading
from auditor.model.register import RegisterSettings
from auditor.runs.assessment import columns, files, responses
from auditor.runs.assessment.assessing import Options
from auditor.runs.assessment.period import Period as Days
from auditor.runs.bundle import deriving
from auditor.runs.register import build_register, storing
from tests import auditing
from tests.reports import minimal
from tests.runs.assessment.stories import APP, AT, JOB, RESPONSE, SOC2, Story, moment, rows, text_of
from tests.runs.history.keeping import QUORUM, gate

KEY = (QUORUM, "design", JOB)
BROKEN = Cause(
    kind="file",
    text="`required` changed from 2 to 1",
    file="prod.yaml",
    line=12,
    commit=Commit(id="a" * 40, author="ana", link="https://github.com/my-org/app/commit/aaaa"),
    results=[KEY],
)
REPAIRED = replace(BROKEN, text="`required` changed from 1 to 2", commit=Commit(id="b" * 40, author="ben"))
WEAKENED = Cause(kind="parameter", text="`minimum` changed from 2 to 1", weakens=True, controls=[QUORUM], results=[KEY])


def deployment(when, **fields):
    return Deployment(at=AT, environment="production", commit="c" * 40, when=when, outcome="succeeded", **fields)


@pytest.fixture
def story(tmp_path):
    return Story(tmp_path / "store")


@pytest.fixture(scope="module")
def twice(tmp_path_factory):
    """Return the files for two lapses of one job. Run 6 was written late, and there is no run on November 7."""
    story = Story(tmp_path_factory.mktemp("twice") / "store")
    story.run(1, "pass")
    story.run(2, "pass")
    story.run(3, "fail", causes=[BROKEN])
    story.run(4, "fail")
    story.run(5, "pass", causes=[REPAIRED])
    story.run(6, "pass", written_at=moment(8, "01:00"))
    story.run(8, "fail")
    facts = {"deployment": {f"{APP}#deployments/1": deployment(moment(3, "12:00"))}}
    story.run(9, "pass", causes=[WEAKENED], facts=facts)
    return story.files("2026-11-01..2026-11-09", responses=[RESPONSE])


def test_each_lapse_has_its_own_dates(twice):
    first, second = rows(twice["tables/deviations.csv"])
    names = ("Dates", "Hours at least", "Hours at most", "Ending", "Deployed")
    assert [first[name] for name in names] == ["2026-11-03 to 2026-11-04", "24", "72", "corrected", "yes"]
    assert [second[name] for name in names] == ["2026-11-08", "0", "", "rules changed", "unknown"]
    assert rows(twice[f"csv/{QUORUM}.csv"])[0]["Deviated on"].split("\\n") == [
        "1: 2026-11-03 to 2026-11-04 (at least 1 day, at most 3 days)",
        "2: 2026-11-08 (found in one run, end unknown)",
    ]


def test_page_and_workbook_explain_a_lapse(twice):
    book = openpyxl.load_workbook(io.BytesIO(twice["evidence.xlsx"]))
    sheets = [" ".join(str(cell) for row in book[name].values for cell in row) for name in ("Findings", QUORUM)]
    for text in (text_of(twice["index.html"]), *sheets):
        for expected in (
            "at least 1 day, at most 3 days",
            "changed from 2 to 1 in commit aaaaaaa, by ana (prod.yaml:12)",
            "changed from 1 to 2 in commit bbbbbbb, by ben",
            "my-org/app at ccccccc to production on 2026-11-03 12:00 UTC",
            "zoe on 2027-01-08",
        ):
            assert expected in text
    assert b"<b>mistake" not in twice["index.html"]
    assert b"javascript:" not in twice["index.html"]


def test_first_page_names_late_runs_and_weakened_rules(twice):
    first_page = text_of(twice["index.html"].partition(b'id="summary"')[0])
    assert "run 6 of 2026-11-06 (written 47 hours after its date)" in first_page
    assert "Weaker rules since run 8 of 2026-11-09: minimum changed from 2 to 1" in first_page
    assert "Suitability of design" in first_page
    assert "Operating effectiveness" in first_page


def test_days_of_late_runs_are_marked(twice):
    assert [(row["First day"], row["Last day"], row["Reason"]) for row in rows(twice["tables/not-observed.csv"])] == [
        ("2026-11-07", "2026-11-07", "no run"),
        ("2026-11-06", "2026-11-06", "run not written at its date"),
        ("2026-11-09", "2026-11-09", "activity not read"),
    ]
    assert "not written at their date: 2026-11-06." in text_of(twice["index.html"])
    assert "not written at their date: run 6" in rows(twice["tables/deviations.csv"])[1]["History"]
    late = rows(twice["tables/runs.csv"])[5]
    assert (late["Timing"], late["Written by"], late["Commit"]) == ("late", "GitHub Actions, audit #6", "3f2a9c1b7d10")


def test_tables_match_their_schema(twice):
    schema = columns.tables_schema()
    paths = [path for path in twice if path.endswith(".csv")]
    assert {path for path in paths if not path.startswith("csv/")} | {"csv/CONTROL.csv"} == set(columns.FILES) - {
        "tables/company-controls.csv",
        "tables/observations.csv",
        "tables/upkeep.csv",
        "tables/confirmations.csv",
        "tables/readiness.csv",
        "tables/containers.csv",
    }
    for path in paths:
        table = schema["properties"].get(path, schema["properties"]["csv/CONTROL.csv"])
        assert next(csv.reader(io.StringIO(twice[path].decode()))) == table["items"]["required"]
        jsonschema.validate(rows(twice[path]), table)


def test_workbook_matches_its_schema(twice):
    schema, sheets = columns.workbook_schema(), {}
    for sheet in openpyxl.load_workbook(io.BytesIO(twice["evidence.xlsx"])):
        lines = [["" if cell is None else cell for cell in row] for row in sheet.values]
        if sheet.title in schema["properties"]:
            assert lines[0] == schema["properties"][sheet.title]["items"]["required"]
        else:
            lines = lines[[any(line) for line in lines].index(False) + 1 :]
            assert set(lines[0]) <= set(schema["additionalProperties"]["items"]["properties"])
        sheets[sheet.title] = [dict(zip(lines[0], line, strict=True)) for line in lines[1:]]
    jsonschema.validate(sheets, schema)
    assert {"What": "Format version", "": "1"} in sheets["Overview"]
    assert list(sheets)[:5] == ["Overview", "Criteria", "Controls", "Findings", "Unknown"]


def test_population_columns_keep_their_positions(twice):
    assert twice[f"csv/{QUORUM}.csv"].startswith(
        b'"Result","Tested","Item","Formerly","What happened","When","Written by","Approved by","Brought in by",'
        b'"What was found, or why it is not known","Where","Page","Deviation","Waiver","Waiver requested by",'
        b'"Waiver said to be approved by","Waiver until","First run","First seen","Last run","Last seen","In the sample"'
    )


def with_control(**fields):
    return {"controls": minimal.CONTROLS | {QUORUM: replace(minimal.CONTROLS[QUORUM], **fields)}}


UNLISTED = with_control(reads={"population": ["gate"]}) | {
    "results": [gate("unknown", f"{APP}/prod.yaml")],
    "gaps": [Gap("gate", f"{APP}/prod.yaml", "the file is not valid YAML", "test.unread", source="prod")],
}


@pytest.mark.parametrize(
    ("last", "ending", "expected"),
    [
        ({"causes": [WEAKENED]}, "rules changed", "`minimum` changed from 2 to 1"),
        ({"causes": [REPAIRED, replace(WEAKENED, results=[])]}, "rules changed", "`minimum` changed from 2 to 1"),
        (with_control(values={"minimum": 0}), "rules changed", "duties.gate_quorum:minimum changed"),
        ({"causes": [Cause(kind="time", text="30 days passed", results=[KEY])]}, "past event", "cannot be corrected"),
        ({"status": "waived"}, "not corrected", "A waiver accepts a deviation, but does not correct it"),
        ({"status": None}, "removed", "no longer existed"),
        ({"status": "not_applicable"}, "removed", "no longer in scope"),
        ({"status": "unknown"}, "unknown", "could evaluate the resource"),
        (UNLISTED, "unknown", "could evaluate the resource"),
        (with_control(assessed=[]) | {"results": []}, "unknown", "no longer evaluated"),
    ],
)
def test_other_endings_are_no_correction(story, last, ending, expected):
    story.lapse(**last)
    [row] = story.deviations()
    assert (row["Ending"], row["Hours at most"], row["Ended before"]) == (ending, "", "")
    assert expected in row["Correction"]
    assert "Corrected" not in row["Correction"]


def test_runs_without_causes_show_location_and_commits(story):
    story.lapse()
    [row] = story.deviations()
    assert re.search(
        r"Not recorded\. The finding is at \S+:12\. .* 3f2a9c1b7d10 in run 1 and \w+ in run 2", row["Cause"]
    )
    assert row["Correction"].startswith("Corrected.")


def test_requirement_is_that_of_the_deviation(story):
    story.lapse(**with_control(title="One approval is enough"))
    assert story.deviations()[0]["Requirement"] == minimal.CONTROLS[QUORUM].title


def test_unknown_runs_widen_the_longest_duration(story):
    for day, status in enumerate(("pass", "unknown", "fail", "unknown", "fail", "unknown", "pass"), 1):
        story.run(day, status)
    [row] = story.deviations()
    assert row["Duration"] == "at least 2 days, at most 6 days"
    assert "1 run in between could not evaluate it" in row["History"]


def test_start_is_unknown_after_stricter_rules(story):
    story.run(1, "pass")
    story.run(2, "fail", causes=[replace(WEAKENED, weakens=False)])
    story.run(3, "pass", causes=[REPAIRED])
    [row] = story.deviations()
    assert (row["Duration"], row["Ending"]) == ("found in one run, start unknown", "corrected")


def test_resource_that_returns_has_two_deviations(story):
    for day, status in enumerate(("fail", None, "fail"), 1):
        story.run(day, status)
    assert [row["Ending"] for row in story.deviations()] == ["removed", "not corrected"]


OPERATION = {"aspects": ["operation"], "assessed": ["operation"]}
READ = {"environment": {f"{APP}#environments/production": Environment(at=AT, name="production")}}


@pytest.mark.parametrize(
    ("last", "state", "expected"),
    [
        ({"facts": READ}, "no", "there was none from 2026-11-02 02:00 UTC to 2026-11-05 02:00 UTC"),
        ({}, "unknown", "No source that records the deployments"),
        ({"facts": {}}, "unknown", "No source that records the deployments"),
        ({"facts": READ, "reach": 2}, "unknown", "not read for 2026-11-02 02:00 UTC to 2026-11-03 02:00 UTC"),
        ({"facts": READ, "status": "fail"}, "unknown", "may have continued"),
        (
            {"facts": READ | {"gaps": [Gap("deployment", APP, "HTTP 403", "test.unread", origin="history")]}},
            "unknown",
            "HTTP 403",
        ),
        (
            {"facts": READ | {"deployment": {"my-org/other#deployments/1": deployment(moment(3, "12:00"))}}},
            "no",
            "there was none",
        ),
        (
            {"facts": {"deployment": {f"{APP}#deployments/1": deployment(moment(4, "12:00"))}}},
            "possibly",
            "between two runs",
        ),
    ],
)
def test_no_deployment_requires_complete_records(story, last, state, expected):
    story.lapse(**last)
    [row] = story.deviations()
    assert row["Deployed"] == state
    assert expected in row["Deployments"]


def test_deployments_of_an_unread_server_are_unknown(story):
    """GitHub has no deployments, but a job of gocdnext deploys the repository."""
    job = next(job for job in auditing.demo().job.values() if job.product == "gocdnext")
    story.lapse(facts=READ | {"job": {JOB: replace(job, environment="production")}})
    [row] = story.deviations()
    assert (row["Deployed"], "gocdnext may deploy" in row["Deployments"]) == ("unknown", True)


@pytest.mark.parametrize(("deployed", "start", "state"), [(3, 1, "yes"), (1, 1, "no"), (8, 4, "unknown")])
def test_deployments_of_the_register_count(story, deployed, start, state):
    story.lapse()
    record = DeploymentRecord(
        id=f"{APP}#deployments/1",
        product="GitHub Actions",
        environment="production",
        commit="c" * 40,
        when=moment(deployed, "12:00"),
        outcome="succeeded",
        approvers=[],
    )
    coverage = Coverage(topic="deployments", source="GitHub's deployments", start=moment(start))
    reading = Reading(repository=APP, read_at=moment(9), deployments=[record], coverage=[coverage])
    storing.ReadingWriter(story.store).add(reading)
    register = build_register([reading], RegisterSettings(), organization="my-org", start="", end="")
    assert story.deviations(register=register)[0]["Deployed"] == state


def test_deployment_with_a_finding_is_deployed(story):
    identity = f"{APP}#deployments/1"
    facts = {"deployment": {identity: deployment(moment(1, "12:00"))}}
    story.run(2, None, facts=facts, results=[gate("fail", identity, aspect="operation")], **with_control(**OPERATION))
    [row] = story.deviations()
    assert (row["Dates"], row["Ending"], row["Deployed"], row["Hours at least"]) == (
        "2026-11-01",
        "past event",
        "yes",
        "",
    )


@pytest.mark.parametrize(("contained", "state"), [(True, "yes"), (False, "unknown")])
def test_change_is_deployed_with_a_later_commit(story, contained, state):
    change = replace(next(iter(auditing.demo().change.values())), when=moment(1), commit="d" * 40)
    identity = f"{APP}@main/{change.commit[:12]}"
    later = deployment(moment(1, "12:00"), commits=[change.commit] if contained else [])
    facts = {"change": {identity: change}, "deployment": {f"{APP}#deployments/1": later}}
    story.run(2, None, facts=facts, results=[gate("fail", identity, aspect="operation")], **with_control(**OPERATION))
    assert story.deviations()[0]["Deployed"] == state


def test_response_belongs_to_one_lapse(story):
    """Its day selects the lapse. A day before the period selects none."""
    for day, status in enumerate(("fail", "pass", "fail", "pass"), 1):
        story.run(day, status)
    others = [replace(RESPONSE, subject="other", line=8), replace(RESPONSE, deviation="2026-10-01", line=9)]
    unmatched = []
    found = story.deviations(responses=[RESPONSE, *others], on_unmatched=unmatched.append)
    assert [bool(row["Management's response"]) for row in found] == [False, True]
    assert unmatched == others


def test_pseudonyms_replace_the_names_in_the_resources_of_a_response():
    named = replace(RESPONSE, subject="my-org/pay@main#user Ana", subjects=["*#user ben", "*#user *"])
    [selected] = responses.select([named], Days.parse(""), pseudonyms={"ana": "person-1"})
    assert [selected.subject, *selected.subjects] == ["my-org/pay@main#user person-1", "*#user person", "*#user *"]


def test_pseudonyms_omit_author_and_text(story):
    story.lapse()
    earlier = replace(RESPONSE, deviation="2026-10-01")
    [selected] = responses.select([RESPONSE, earlier], Days.parse("2026-11-01.."), pseudonyms={})
    assert (selected.by, selected.response) == ("", "")
    [row] = story.deviations(responses=[selected])
    assert row["Management's response"] == "A response of 2027-01-08 exists. Its text and author are omitted."


ENTRY = """\
responses:
  - control: duties.gate_quorum
    subject: my-org/app#prod/a
    deviation: 2026-11-03
    response: A mistake.
    by: zoe
    date: 2027-01-08
"""


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    subject: my-org/app#prod/a\n", "", ":2: a response requires either"),
        ("2026-11-03", "November", ":4: responses: `deviation` must be a date"),
        ("A mistake.", "' '", ":5: responses: `response` is empty"),
        ("    by: zoe\n", "", ":2: .*by"),
        ("2027-01-08", "2026-01-08", ":7: responses: the response of 2026-01-08 is dated before"),
    ],
)
def test_invalid_response_names_its_line(tmp_path, old, new, expected):
    (tmp_path / "auditor.yaml").write_text(ENTRY.replace(old, new))
    with pytest.raises(ConfigurationError, match=f"auditor.yaml{expected}"):
        config.load(tmp_path / "auditor.yaml")


def test_export_shows_responses_and_verify_derives_them(story, tmp_path, monkeypatch):
    from click.testing import CliRunner

    from auditor.cli import cli

    story.lapse()
    settings = f"store: {{place: store}}\n{ENTRY}{ENTRY.replace('responses:', '').replace('prod/a', 'prod/z')}"
    (tmp_path / "auditor.yaml").write_text(settings)
    monkeypatch.chdir(tmp_path)
    result = CliRunner().invoke(cli, ["export", "-c", "auditor.yaml"])
    assert result.exit_code == 0
    assert re.findall(r"auditor.yaml:(\d+): the response", result.output) == ["10"]
    with zipfile.ZipFile(tmp_path / "evidence.zip") as bundle:
        inputs = msgspec.json.decode(bundle.read("inputs.json"), type=ExportInputs)
        assert b"A mistake." in bundle.read("index.html")
        assert deriving.assessment_files(story.store, inputs, None)["index.html"] == bundle.read("index.html")


def test_unknown_days_are_listed_once(story):
    """A resource is unknown in each run. There is no run on November 3, and another resource fails on November 5."""
    for day, status in ((1, "pass"), (2, "pass"), (4, "pass"), (5, "fail")):
        story.run(day, None, results=[gate(status), gate("unknown", f"{APP}#prod/b")])
    table = rows(story.files()["tables/not-observed.csv"])
    assert [(row["First day"][-2:], row["Last day"][-2:]) for row in table if row["Reason"] == "unknown"] == [
        ("01", "02"),
        ("04", "04"),
        ("05", "05"),
    ]


def test_first_page_counts_deviations_and_names_a_missing_run_once(twice):
    first_page = text_of(twice["index.html"].partition(b'id="summary"')[0])
    assert "2 found: 1 ended with a change of the rules, 1 corrected" in first_page
    assert "There was no run on 1 day: 2026-11-07." in first_page
    assert "scheduled run" not in first_page


def test_cause_has_the_time_of_its_commit(story):
    story.lapse(causes=[replace(REPAIRED, commit=Commit(id="b" * 40, author="ben", time=moment(4, "16:30")))])
    [row] = story.deviations()
    assert row["Correction"].endswith("According to Git, commit bbbbbbb was made on 2026-11-04 16:30 UTC.")
    assert row["Hours at most"] == "72"


def test_page_shows_that_the_requirement_changed(story):
    story.lapse(**with_control(title="One approval is enough", values={"minimum": 0}))
    page = text_of(story.files()["index.html"])
    assert "1 of 2 failed (finding 1); parameters changed on 2026-11-05" in page
    assert f"Requirement at that time{minimal.CONTROLS[QUORUM].title}" in page


@pytest.mark.parametrize(("framework", "is_soc2"), [(SOC2, True), ("iso27001-2022", False)])
def test_terms_of_soc2_are_used_only_for_soc2(story, framework, is_soc2):
    story.lapse()
    page = text_of(files(story.store, story.store.runs(), Options(framework=framework))["index.html"]).lower()
    assert "at least 1 day" in page
    for term in ("criterion", "criteria", "suitability of design", "operating effectiveness"):
        assert (term in page) == is_soc2
    assert ("clause" in page) != is_soc2


def test_response_for_another_framework_is_no_mistake(story):
    story.lapse()
    mistyped, unmatched = replace(RESPONSE, control="duties.quorum", line=8), []
    options = {"responses": [RESPONSE, mistyped]}
    contents = files(story.store, story.store.runs(), Options(framework="cra-2024-2847", **options), unmatched.append)
    assert (rows(contents["tables/deviations.csv"]), unmatched) == ([], [mistyped])
