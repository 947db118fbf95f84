"""A team whose gocdnext server is running, and that has released one version."""

import pytest

from auditor.readers.http import client
from tests.servers.gocdnext.team import Team


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch):
    monkeypatch.setattr(client, "_pause", lambda _: 0)


@pytest.fixture
def team(tmp_path):
    with Team(tmp_path, "2026-11-24T14:30:00Z") as running:
        running.day(1)
        running.release()
        yield running
