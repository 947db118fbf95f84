"""The readings of one period give the same register as all readings."""

import msgspec
import pytest

from auditor.model.readings import Request
from auditor.model.register import RegisterSettings
from auditor.runs.register import build_register, intervals, load_readings
from auditor.runs.register.excerpt import select_period
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.samples import change, deployment, reading
from tests.runs.register.year import serve  # noqa: F401 (a fixture)

# ruff: noqa: F811


def compare(readings, start, end, ticket=r"PAY-\d+"):
    """Assert that the excerpt gives the same register, and return it as JSON."""
    settings = RegisterSettings(ticket=ticket)
    excerpt = select_period(readings, settings, intervals.of_dates(start, end))
    whole, part = (
        build_register(it, settings, organization="my-org", start=start, end=end) for it in (readings, excerpt)
    )
    assert whole.rows
    assert part == whole
    return msgspec.json.encode(excerpt).decode()


def test_each_month_of_a_year_has_the_same_register(serve, tmp_path):
    serve().register()
    readings = load_readings(Store(str(tmp_path / "store")))
    for month in range(1, 12):
        compare(readings, f"2026-{month:02}-01", f"2026-{month:02}-24", ticket="")


def test_only_the_deployments_of_its_changes_keep_their_approvers():
    """The change of day 10 is deployed after the period, with the commit of a later change."""
    changes = [change(day, request=Request(title=f"Title of day {day}")) for day in (5, 10, 15, 18)]
    deployments = [deployment(day + 1, of=day) for day in (5, 15, 18)]
    excerpt = compare([reading(*changes, deployments=deployments)], "2026-06-08", "2026-06-12")
    assert (excerpt.count("Title of day"), excerpt.count('"approvers":null')) == (1, 2)


@pytest.mark.parametrize("pattern", [r"PAY-\d+", r"(?<=Ticket: )PAY-\d+", ""])
def test_a_stored_whole_description_keeps_only_its_tickets(pattern):
    request = Request(title="Fix", text="Ticket: PAY-7. Log in as demo.")
    assert "demo" not in compare([reading(change(request=request))], "2026-06-01", "2026-06-30", pattern)
