"""A local webhook, and an environment without the variables of a CI system."""

import os

import pytest

from tests.api.notify.organization import Organization
from tests.api.notify.receivers import SECRET, Receiver
from tests.cli.conftest import auditor as auditor


@pytest.fixture(autouse=True)
def _isolated_environment(monkeypatch):
    for name in list(os.environ):
        if name.startswith(("GITHUB_", "CI_", "BUILD_", "AUDITOR_NOTIFY")):
            monkeypatch.delenv(name)


@pytest.fixture
def receiver(monkeypatch):
    """Return a function that starts a webhook for a format and configures it."""
    made = []

    def make(form="json"):
        made.append(Receiver(form))
        monkeypatch.setenv("AUDITOR_NOTIFY_URL", made[-1].url + SECRET)
        monkeypatch.setenv("AUDITOR_NOTIFY_FORM", form)
        return made[-1]

    yield make
    for result in made:
        result.close()


@pytest.fixture
def organization(tmp_path, auditor, receiver):
    return Organization(tmp_path, auditor, receiver())
