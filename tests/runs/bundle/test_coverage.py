"""Whether the runs of a bundle cover its period."""

import pytest

from auditor.runs.assessment.period import Period
from auditor.runs.bundle import coverage
from auditor.runs.store import Store
from tests.runs.store.dated import add_run

HOUR, DAY = 3600, 86400


@pytest.mark.parametrize(
    ("every", "times", "last", "state", "expected"),
    [
        (DAY, ["01T00:10", "02T00:10"], "02", "proven", "allows 1 day between"),
        (DAY, ["01T23:50", "02T23:50"], "02", "proven", "allows 1 day between"),
        (7 * DAY, ["07T03:00", "14T03:00"], "20", "proven", "2 of 20 days. No scheduled run is missing"),
        (8 * HOUR, ["01T03:00", "01T11:00", "01T19:00"], "01", "proven", "allows 8 hours between"),
        (8 * HOUR, ["01T11:00", "01T19:00"], "01", "not proven", "missing before the first run"),
        (8 * HOUR, ["01T03:00", "01T11:00", "02T03:00"], "01", "not proven", "missing after the last run"),
        (365 * DAY, ["01T03:00"], "30", "not proven", "allows 365 days between"),
        (365 * DAY, ["01T03:00"], "01", "proven", "1 of 1 day"),
    ],
)
def test_schedule_explains_the_times_without_a_run(tmp_path, every, times, last, state, expected):
    store = Store(str(tmp_path / "runs"))
    runs = [add_run(store, f"2026-11-{time}:00Z", every=every) for time in times]
    check = coverage.check(Period.parse(f"2026-11-01..2026-11-{last}"), runs, runs)
    assert check.state == state
    assert expected in " ".join([check.said, *check.details])
