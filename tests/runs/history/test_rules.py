"""Changes of the rules, waivers and the origin of runs in a history."""

import pytest

from auditor.model.cause import Cause, Commit
from auditor.model.report import WaiverLine
from auditor.runs.history import text
from tests.reports import minimal
from tests.runs.assessment.quorum import assess_quorum
from tests.runs.history.keeping import QUORUM, HistoryStore, gate


@pytest.fixture
def kept(tmp_path):
    return HistoryStore(tmp_path / "runs")


def waiver(reason):
    return WaiverLine(control=QUORUM, subject=reason, reason=reason, expires="2027-01-01", state="in force", matched=[])


def shown(kept):
    return "\n".join(line.text.plain for line in text.lines(kept.tell(), 100))


def controls(**fields):
    before = minimal.make([gate("pass")]).controls
    return before | {QUORUM: minimal.changed(before[QUORUM], **fields)}


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"controls": controls(assessed=[])}, f"{QUORUM}: no longer evaluated"),
        ({"controls": controls(enforced=False)}, "no longer affects the exit code"),
        ({"controls": controls(values={"minimum": 1})}, f"{QUORUM}:minimum changed"),
        ({"fail_on": "critical"}, "fail_on changed from high to critical"),
        ({"allow_unknown": ["*"]}, "allow_unknown changed from empty to *"),
        ({"waivers": [waiver("a")]}, f"A waiver for {QUORUM}:a was added, until 2027-01-01"),
    ],
)
def test_changed_rules_are_changes_of_the_latest_run(kept, fields, expected):
    kept.run("01", gate("pass"))
    kept.run("02", gate("pass"), **fields)
    output = shown(kept)
    assert "the same as before" not in output
    assert expected in output.partition("Changes in run 2")[2].partition("\n\n")[0]
    kept.run("03", gate("pass"), **fields)
    assert "the same as before" in shown(kept)
    assert expected in shown(kept)


def test_waiver_does_not_count_in_a_run_that_failed_without_it(kept):
    """The first waiver is removed, so another one gets its position in the list."""
    kept.run("01", gate("waived", waiver=0), waivers=[waiver("ours"), waiver("other")])
    kept.run("02", gate("fail"), waivers=[waiver("other")])
    waived, failed = kept.quorum().subjects[0].stretches
    assert [entry.reason for entry in waived.waivers] == ["ours"]
    assert (failed.first.run, failed.waivers) == (2, [])


def test_stored_causes_name_commit_and_author(kept):
    commit = Commit(id="3f2a9c1b7d10", author="ana")
    cause = Cause(
        kind="selection", text="`fail_on` is now `critical`", weakens=True, file="auditor.yaml", commit=commit
    )
    kept.run("01", gate("pass"))
    kept.run("02", gate("pass"), fail_on="critical", causes=[cause])
    kept.run("03", gate("pass"), fail_on="critical")
    (line,) = [line for line in shown(kept).splitlines() if "fail_on" in line]
    assert all(part in line for part in ("2026-11-02", "auditor.yaml", "3f2a9c1", "ana"))


def test_runs_that_were_written_late_are_marked(kept):
    kept.run("01", gate("pass"), written_at="2026-11-01T02:05:00Z")
    kept.run("02", gate("pass"), written_at="2026-12-03T02:00:00Z")
    kept.run("03", gate("pass"), written_at="2026-12-03T02:00:00Z")
    assert [entry.run.run for entry in kept.tell().untimely] == [2, 3]
    assert "runs 2 to 3 may not show the state at their dates (run 2: written 31 days after its date)" in shown(kept)


def test_export_does_not_apply_a_waiver_to_a_run_that_failed_without_it(kept):
    waived = gate("waived", waiver=0, findings=[minimal.finding()])
    for day, result in (("02", waived), ("03", gate("fail")), ("04", waived)):
        kept.run(day, result, waivers=[waiver("ours")])
    (deviation,) = assess_quorum(kept).deviations
    assert [(entry.first.run, entry.last.run) for entry in deviation.waivers] == [(1, 1), (3, 3)]
