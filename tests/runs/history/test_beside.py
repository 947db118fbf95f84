"""Comparison of a new report with earlier runs."""

import shutil

import pytest

from auditor.api import Runtime
from auditor.api.store.runs import Runs
from auditor.model.configuration import StoreSettings
from auditor.model.run import Provenance
from auditor.runs.history import Names, past
from tests import auditing
from tests.reports import minimal
from tests.runs.history.keeping import DAY, QUORUM, HistoryStore, days_by_state, gate


@pytest.mark.parametrize("lost", ["contents", "reports"])
def test_unreadable_runs_do_not_stop_the_audit(tmp_path, caplog, lost):
    """The report states that earlier runs are missing."""
    kept = HistoryStore(tmp_path / "runs")
    fields = {} if lost == "contents" else {"schema_version": "0"}
    kept.run("01", gate("pass"), **fields)
    if lost == "contents":
        shutil.rmtree(tmp_path / "runs/contents")
    report = minimal.make([gate("fail")])
    runs = Runs(kept.store, StoreSettings(place="runs"), kept.store.runs()[-1], Runtime(), None, Provenance(), None)
    assert runs.with_earlier_runs(report, auditing.demo(), auditing.library()) == (report, None)
    assert "The report does not include earlier runs" in caplog.text


def test_report_and_history_show_the_same_days(tmp_path):
    """The report includes the new run, which is not saved yet."""
    kept = HistoryStore(tmp_path / "runs")
    older = dict(minimal.CONTROLS)
    older["duties.quorum"] = older.pop(QUORUM)
    kept.run("01", minimal.changed(gate("fail"), control="duties.quorum"), controls=older)
    kept.run("02", gate("pass"), gate("unknown", "my-org/app#prod/b"))
    kept.run("04", gate("pass"))
    report = minimal.make([gate("fail")], as_of="2026-11-05T02:00:00Z")
    names = Names(controls=lambda: {"duties.quorum": QUORUM})
    result = past(kept.store, kept.store.runs(), report, DAY, names)
    kept.run("05", gate("fail"))
    history = kept.quorum(controls=names.controls)
    assert (
        result.controls[QUORUM].days
        == days_by_state(history)
        == [("fail", 1), ("unknown", 1), ("not observed", 1), ("pass", 1), ("fail", 1)]
    )
    assert (result.controls[QUORUM].since, result.runs) == (history.since, 4) == ("2026-11-05", 4)
