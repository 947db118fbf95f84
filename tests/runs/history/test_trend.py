"""The number of findings and of people in the runs before a report."""

import shutil

import pytest

from auditor.runs.history import past, trend
from tests.reports import minimal, people
from tests.runs.history.keeping import DAY, HistoryStore, gate


def totals(kept, report):
    found = past(kept.store, kept.store.runs(), report, DAY).trend
    return [(run.as_of[8:13], run.findings, run.least, run.most) for run in found]


@pytest.mark.parametrize("count", [1, 20], ids=["stored with small members", "stored separately"])
def test_trend_has_the_numbers_of_each_recent_run(tmp_path, count):
    def services(*numbers):
        return {f"my-org/app-{n}-{least}": people.service(least, most) for n in range(count) for least, most in numbers}

    kept = HistoryStore(tmp_path)
    kept.run("2026-10-05T02:00:00Z", gate("fail"))
    kept.run("01", gate("fail"), gate("fail", "my-org/app#prod/b"))
    kept.run("02", gate("fail"), services=services((1, 0), (3, 3)))
    report = minimal.make([gate("pass")], as_of="2026-11-04T02:00:00Z", services=services((2, 2)))
    assert totals(kept, report) == [("01T02", 2, 0, 0), ("02T02", 1, 1, 3), ("04T02", 0, 2, 2)]


def test_many_runs_are_reduced_to_the_last_one_of_each_day(tmp_path, monkeypatch):
    monkeypatch.setattr(trend, "DAYS", 3)
    kept = HistoryStore(tmp_path)
    for time in ("01T02", "01T09", "02T02"):
        kept.run(f"2026-11-{time}:00:00Z", gate("pass"))
    report = minimal.make([gate("fail")], as_of="2026-11-02T09:00:00Z")
    assert totals(kept, report) == [("01T09", 0, 0, 0), ("02T09", 1, 0, 0)]


def test_run_without_contents_has_only_its_findings(tmp_path):
    kept = HistoryStore(tmp_path)
    kept.run("01", gate("fail"), services={"my-org/app": people.service(1, 1)})
    shutil.rmtree(tmp_path / "contents")
    assert totals(kept, minimal.make([gate("pass")], as_of="2026-11-02T02:00:00Z"))[0] == ("01T02", 1, 0, 0)
