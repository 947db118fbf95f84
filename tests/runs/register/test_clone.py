"""The first day in a clone without auditor.yaml, with a mock of GitHub."""

import subprocess

import pytest

from auditor.collectors import github
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.year import serve  # noqa: F401 (a fixture)
from tests.servers.github import year


@pytest.fixture
def team(serve, tmp_path, monkeypatch):  # noqa: F811
    made = year.start()
    made.add(year.Change("2026-10-05", "bo", "cleo"))
    team, detect = serve(made), github.for_checkouts
    monkeypatch.setattr(github, "for_checkouts", lambda *given: {**detect(*given), "api_url": team.github.url})
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    (tmp_path / "auditor.yaml").unlink()
    for command in ("init -q", f"remote add origin git@github.com:{year.REPOSITORY}.git"):
        subprocess.run(["git", *command.split()], check=True)
    return team


def test_the_remote_names_the_repository(team):
    register = team.register()
    assert (register.organization, [row.id for row in register.rows]) == ("my-org", ["my-org/payouts#1"])


def test_doctor_states_the_retention_first(team):
    outcome = team.run("doctor")
    assert outcome.code == 0
    assert outcome.out.startswith("! GitHub deletes checks here after 90 days.")


def test_a_rejected_token_does_not_fail_doctor(team, monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", "expired")
    outcome = team.run("doctor")
    assert (outcome.code, "rejected the credentials" in outcome.out) == (0, True), outcome.out
