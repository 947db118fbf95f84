"""Deviations of the controls in force, observations of advised ones, and the company's own controls."""

import io
from pathlib import Path

import openpyxl
import pytest
from msgspec.structs import replace

from auditor import config
from auditor.errors import ConfigurationError
from auditor.model.assessment import Event
from auditor.model.cause import Cause
from auditor.model.configuration import CompanyControl
from auditor.runs.assessment import findings
from auditor.runs.assessment.enforcement import Enforcement
from auditor.runs.history.reading import load_runs
from tests.reports import minimal
from tests.runs.assessment.quorum import assess
from tests.runs.assessment.stories import JOB, Story, moment, rows, text_of
from tests.runs.history.keeping import QUORUM, gate
from tests.runs.register import samples

REVIEWED, LEAVERS, DIGESTS = "duties.changes_reviewed", "access.leavers_removed", "digests.pinned"


@pytest.fixture
def story(tmp_path):
    return Story(tmp_path / "store")


def add_days(story, days, **fields):
    """Add a run for each letter: `F` failed and `P` passed, in lower case if the control is advised."""
    for day, letter in enumerate(days, 1):
        controls = {QUORUM: minimal.control(QUORUM, enforced=letter.isupper())}
        story.run(day, "fail" if letter in "Ff" else "pass", controls=controls, **fields)


def add_results(story, statuses, **fields):
    results = [replace(gate(status, JOB), control=name) for name, status in statuses.items()]
    story.run(1, None, results=results, controls={name: minimal.control(name, **fields) for name in statuses})


def own(name, *controls, text="Text"):
    return CompanyControl(id=name, text=text, controls=list(controls))


@pytest.mark.parametrize(
    ("days", "deviations", "observations", "advised"),
    [
        ("ff", 0, 1, "since 2026-11-01 or earlier"),
        ("Ff", 1, 0, "since 2026-11-02"),
        ("Pf", 1, 0, "since 2026-11-02"),
        ("Fpf", 1, 1, "since 2026-11-02"),
        ("fF", 1, 0, "from 2026-11-01 or earlier to 2026-11-01"),
        ("PpfP", 0, 1, "from 2026-11-02 to 2026-11-03"),
    ],
)
def test_only_findings_of_a_control_in_force_are_deviations(story, days, deviations, observations, advised):
    add_days(story, days)
    files = story.files()
    tables = [rows(files.get(f"tables/{name}.csv", b"")) for name in ("deviations", "observations")]
    assert list(map(len, tables)) == [deviations, observations]
    assert {row["Advised"] for table in tables for row in table} == {advised}
    page = text_of(files["index.html"])
    assert f"of 1 control that was only advised, {advised}" in page
    assert ("Changed rules" in page) == days[0].isupper()


@pytest.mark.parametrize(
    ("days", "when", "is_moved", "expected"),
    [
        ("Ppf", moment(1, "12:00"), False, False),
        ("Ppf", moment(2, "12:00"), False, True),
        ("Ppf", "", False, False),
        ("pfF", moment(1, "12:00"), False, True),
        ("f", moment(1, "01:00"), False, True),
        ("f", moment(1, "01:00"), True, False),
    ],
)
def test_the_time_of_an_event_decides(story, days, when, is_moved, expected):
    add_days(story, days, causes=[Cause(kind="selection", text="moved", weakens=True, controls=[QUORUM])] * is_moved)
    [finding] = findings.list_all(assess(story))
    enforcement = Enforcement(story.store, load_runs(story.store, story.store.runs()), {})
    standing = enforcement.classify(QUORUM, minimal.control(QUORUM), replace(finding.entry, event=Event(when=when)))
    assert standing == ("advised" if expected else "deviation")


@pytest.mark.parametrize(
    ("company", "expected"),
    [([], [REVIEWED, LEAVERS, DIGESTS]), ([own("Z", "digests.*"), own("A", LEAVERS)], [DIGESTS, LEAVERS, REVIEWED])],
)
def test_the_order_of_deviations(story, company, expected):
    add_results(story, dict.fromkeys((DIGESTS, REVIEWED, LEAVERS), "fail"))
    summary = []
    files = story.files(company_controls=company, on_summary=summary.extend)
    assert [row["Control"] for row in rows(files["tables/deviations.csv"])] == expected
    assert [rows(files[f"csv/{name}.csv"])[0]["Deviation"] for name in expected] == ["1", "2", "3"]
    assert REVIEWED in summary[1]


def test_an_untested_company_control_does_not_pass(story):
    """A mapped control counts even if the framework has no clause for it."""
    add_results(story, {LEAVERS: "pass", DIGESTS: "fail", "branches.required_checks": "pass"}, frameworks={})
    cases = {
        (): "not evaluated",
        (QUORUM,): "not evaluated",
        (LEAVERS, QUORUM): "partly evaluated",
        (LEAVERS,): "passed",
        (LEAVERS, DIGESTS): "failed",
        ("branches.required_checks",): "failed",  # only in the register
    }
    register = samples.build(samples.reading(samples.change(checks=[samples.check("failed")])))
    files = story.files(company_controls=[own(str(names), *names) for names in cases], register=register)
    assert [row["Result"] for row in rows(files["tables/company-controls.csv"])] == list(cases.values())


def test_a_push_that_only_the_register_contains_fails_the_company_control(story):
    add_results(story, {"duties.no_direct_pushes": "pass"})
    register = samples.build(samples.reading(samples.change(number=0, entered="push", request=None, approvals=None)))
    files = story.files(company_controls=[own("A", "duties.no_direct_pushes")], register=register)
    assert rows(files["tables/company-controls.csv"])[0]["Result"] == "failed"


def test_the_texts_of_the_company_stay_texts(story):
    add_days(story, "F")
    files = story.files(company_controls=[own("=1+<i>", QUORUM, text="=2+<script>")])
    assert not [tag for tag in (b"<i>", b"<script>") if tag in files["index.html"]]
    tables = [rows(data) for path, data in files.items() if path.endswith(".csv")]
    assert not [cell for table in tables for row in table for cell in row.values() if cell.startswith("=")]
    cell = openpyxl.load_workbook(io.BytesIO(files["evidence.xlsx"]))["Company controls"]["B2"]
    assert (cell.value, cell.data_type) == ("=2+<script>", "s")


@pytest.mark.parametrize("entry", ["{id: A, text: b}", "{id: ' ', text: b}", "{id: B, text: ''}", "{id: B, txt: b}"])
def test_a_bad_entry_has_its_line_and_a_next_step(entry):
    with pytest.raises(ConfigurationError, match=r"^auditor\.yaml:3") as raised:
        config.load_text(Path("auditor.yaml"), f"company_controls:\n- {{id: A, text: a}}\n- {entry}\n")
    assert raised.value.hint
