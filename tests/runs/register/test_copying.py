"""The readings of the first day remain when a team configures a store later."""

import pytest

from auditor.runs.register.storing import load_records
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.year import serve, statuses  # noqa: F401 (a fixture)
from tests.servers.github import year

pytestmark = pytest.mark.usefixtures("any_audit_saves")

PERIOD = ("--period", "2026-10-01..2026-10-31")
STORE = "store: {place: store}\n"


class FirstDay:
    """A team that read its changes without a store, long enough ago that GitHub has deleted their checks."""

    def __init__(self, team, folder):
        self.team, self.config = team, folder / "auditor.yaml"
        self.config.write_text(self.config.read_text().replace(STORE, ""))
        self.register = team.register(*PERIOD)
        assert {row.status for row in self.register.rows} == {"pass"}
        (self.place,) = (folder / "data/auditor/stores").iterdir()
        team.github.world.now = "2027-03-01T09:00:00Z"

    def configure_store(self):
        self.config.write_text(self.config.read_text() + STORE)


@pytest.fixture
def first_day(serve, tmp_path, monkeypatch):  # noqa: F811
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    made = year.start()
    made.add(year.Change("2026-10-05", "bo", "cleo"))
    made.release("v2.0.0", "2026-10-06T08:00:00Z")
    return FirstDay(serve(made), tmp_path)


def test_a_store_that_is_configured_later_gets_the_readings_and_their_responses_once(first_day):
    first_day.configure_store()
    team = first_day.team
    assert team.register(*PERIOD).rows == first_day.register.rows
    assert "Copied the changes of my-org/payouts" in team.outcome.err
    team.register(*PERIOD)
    assert team.outcome.err == ""
    original, copy = ([one.answers for one in load_records(Store(str(at)))] for at in (first_day.place, "store"))
    assert copy == original
    assert any(copy)
    assert team.run("store", "verify").code == 0


def test_an_audit_copies_the_readings(first_day):
    first_day.configure_store()
    assert "Copied the changes" in first_day.team.run("audit").err
    assert statuses(first_day.team.register(*PERIOD)) == statuses(first_day.register)


def test_the_readings_of_another_folder_are_suggested_and_complete_a_later_register(first_day):
    moved = first_day.place.rename(first_day.place.with_name("other-clone"))
    first_day.configure_store()
    team = first_day.team
    assert team.register(*PERIOD).rows[0].tests["tested"].status == "unknown"
    assert f"`auditor changes --copy-from {moved}`" in team.outcome.err
    merged = team.register(*PERIOD, "--copy-from", moved)
    assert (statuses(merged), merged.contradictions) == (statuses(first_day.register), [])
    assert merged.rows[0].tests["tested"].origin == first_day.register.rows[0].tests["tested"].origin
    assert "--copy-from" not in team.outcome.err


def test_the_readings_of_another_organization_are_not_copied(first_day):
    first_day.configure_store()
    first_day.config.write_text(first_day.config.read_text().replace("organization: my-org", "organization: other"))
    assert first_day.team.register(*PERIOD).rows[0].tests["tested"].status == "unknown"


def test_a_damaged_default_store_is_reported_and_does_not_stop_the_command(first_day):
    (first_day.place / "register/readings/00000001.json").write_text("{")
    first_day.configure_store()
    assert len(first_day.team.register(*PERIOD).rows) == 1
    assert "The earlier register of changes was not copied" in first_day.team.outcome.err


def test_a_location_without_a_register_is_an_error(first_day):
    outcome = first_day.team.run("changes", "--copy-from", "missing")
    assert outcome.code == 2
    assert "there is no register of changes" in outcome.err


def test_an_audit_without_a_store_states_that_it_does_not_update_the_register(first_day):
    note = "The register of changes was not updated"
    assert note in first_day.team.run("audit").err
    first_day.place.rename(first_day.place.with_name("other-clone"))
    assert note not in first_day.team.run("audit").err
