"""The schedule of the audit, based on the previous run."""

import json

import pytest

from auditor.cli import run
from auditor.errors import StoreError
from auditor.model.run import Document, Run
from auditor.readers.text.durations import count_overdue
from auditor.runs.store import Store
from auditor.runs.store.previous_run import find_previous_run

pytestmark = pytest.mark.usefixtures("any_audit_saves")

HOUR, DAY = 3600, 86400
CONTROL = "audit.ran_on_schedule"


@pytest.fixture
def nightly(tmp_path, monkeypatch):
    """A repository with a run store. Returns what an audit at a certain time reports about its schedule."""
    folder = tmp_path / "repository"
    folder.mkdir()
    monkeypatch.chdir(folder)

    def audit(day, store="store: {place: ../runs, every: 24h}"):
        (folder / "auditor.yaml").write_text(f"organization: my-org\nsources: {{repository: {{path: .}}}}\n{store}\n")
        code = run(["audit", "--as-of", f"{day}:00Z", "--format", "json=report.json"])
        report = json.loads((folder / "report.json").read_text())
        found = [result for result in report["results"] if result["control"] == CONTROL]
        return {"code": code, "report": report, "found": found, "source": report["sources"]}

    return audit


def status(audited):
    return [(result["subject"], result["status"]) for result in audited["found"]]


@pytest.mark.parametrize(
    ("passed", "every", "missed"),
    [
        (DAY, DAY, 0),
        (DAY + 2 * HOUR, DAY, 0),
        (DAY + 2 * HOUR + 1, DAY, 1),
        (2 * DAY, DAY, 1),
        (3 * DAY + HOUR, DAY, 2),
        (HOUR + 1800, HOUR, 0),
        (HOUR + 1801, HOUR, 1),
        (400 * DAY, 0, 0),
    ],
)
def test_a_run_is_missed_once_its_grace_is_over(passed, every, missed):
    """The tolerance is a twelfth of the interval, and at least half an hour. Without an interval, no run is missing."""
    assert count_overdue(passed, every) == missed


def test_a_missed_run_is_a_finding_of_the_next_one_and_of_no_other(nightly):
    """The first run has no previous one. The record of the previous run is the location."""
    assert status(nightly("2026-11-20T03:17")) == [("*", "not_applicable")]
    assert status(nightly("2026-11-21T03:40")) == [("organization/schedule", "pass")]
    late = nightly("2026-11-24T03:17")
    assert status(late) == [("organization/schedule", "fail")]
    [finding] = late["found"][0]["findings"]
    assert finding["message"] == "After run 2 (2026-11-21T03:40:00Z), 2 scheduled runs did not take place."
    source = late["source"][finding["at"]["source"]]
    assert source["uri"] == "../runs/runs/00000002.json"
    assert finding["at"]["pointer"] == "/as_of"
    assert source["sha256"] == Store("../runs").runs()[2].previous
    assert status(nightly("2026-11-25T03:17")) == [("organization/schedule", "pass")]


def test_who_audits_by_hand_misses_nothing(nightly):
    """Without `every`, the control is not evaluated, and the first scheduled run ignores earlier ones."""
    audited = nightly("2026-01-05T09:00", "store: {place: ../runs}")
    assert audited["found"] == []
    assert audited["report"]["controls"][CONTROL]["reason"] == {
        "operation": "requires `store` with `every` in auditor.yaml"
    }
    assert status(nightly("2026-11-20T03:17")) == [("organization/schedule", "pass")]
    assert status(nightly("2026-11-22T03:17")) == [("organization/schedule", "fail")]


def test_a_clock_that_went_back_is_unknown_and_costs_no_alarm_later(nightly):
    """The next run is compared with the latest one, and not with that of the wrong time."""
    nightly("2026-11-20T03:17")
    nightly("2026-11-21T03:17")
    back = nightly("2026-11-18T03:17")
    assert status(back) == [("organization/schedule", "unknown")]
    [gap] = [gap for gap in back["report"]["gaps"] if gap["kind"] == "schedule.missed"]
    assert gap["reason"] == "Run 2 has a later date than this run: 2026-11-21T03:17:00Z."
    after = nightly("2026-11-22T03:17")
    assert status(after) == [("organization/schedule", "pass")]


def test_that_the_audit_runs_says_nothing_of_what_it_audits(tmp_path, monkeypatch):
    """Without production resources, the status remains `nothing in scope`."""
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nstore: {place: runs, every: 24h}\n")
    monkeypatch.chdir(tmp_path)
    assert run(["audit", "-q"]) == 4
    assert run(["audit", "-q"]) == 4


def test_doctor_knows_who_asks(tmp_path, monkeypatch, capsys):
    """The control is listed as not evaluated until `every` is set."""
    monkeypatch.chdir(tmp_path)
    said = "`store` with `every` in auditor.yaml"
    for settings, missing in (("store: {place: runs}", True), ("store: {place: runs, every: 24h}", False)):
        (tmp_path / "auditor.yaml").write_text(f"organization: my-org\n{settings}\n")
        run(["doctor"])
        assert (said in capsys.readouterr().out) == missing


def test_the_schedule_is_no_source(tmp_path, monkeypatch, capsys):
    """Its data comes from the run store, and cannot be configured under `sources`."""
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {schedule: {}}\n")
    monkeypatch.chdir(tmp_path)
    assert run(["audit"]) == 2
    assert "unknown source `schedule`" in capsys.readouterr().err


def test_a_record_without_a_time_ends_the_run(tmp_path):
    """An invalid record is an error."""
    there = Document(sha256="", tree="", head={})
    last = Run(
        number=1,
        previous="",
        organization="my-org",
        as_of="yesterday",
        written_at="",
        tool={},
        exit_code=0,
        summary={},
        month="2026-11",
        evidence=there,
        report=there,
        policies="",
    )
    with pytest.raises(StoreError, match=r"runs/00000001\.json contains no valid time"):
        find_previous_run(Store(str(tmp_path)), last, DAY, "2026-11-24T14:30:00Z")


def test_a_waiver_for_one_missed_run_does_not_accept_later_ones(nightly, tmp_path):
    nightly("2026-11-20T03:17")
    assert status(nightly("2026-11-22T03:17")) == [("organization/schedule", "fail")]
    terms = ["--reason", "Outage", "--requested-by", "bo", "--approved-by", "cleo", "--as-of", "2026-11-22T09:00:00Z"]
    assert run(["waive", "1", "2", "--report", "report.json", *terms]) == 0
    waived = (tmp_path / "repository/auditor.yaml").read_text().partition("\nstore:")[2]
    assert CONTROL in waived

    assert status(nightly("2026-11-27T03:17", store=f"store:{waived}")) == [("organization/schedule", "fail")]
