"""A regression is notified once, wherever the audit is stopped."""

import pytest

from auditor.api import alerts
from auditor.errors import Terminated
from auditor.runs.store import Store
from auditor.runs.store.folder import Folder

pytestmark = pytest.mark.usefixtures("any_audit_saves")


class Killed(BaseException):
    """Ends the audit without any further step, like SIGKILL."""


def count_findings(messages):
    return sum(cause["effect"] == "findings" for message in messages for cause in message["causes"])


@pytest.fixture
def regressed(organization):
    organization.next_run()
    organization.edit(".gocdnext/prod.yaml", "required: 2", "required: 1")
    return organization


@pytest.mark.parametrize(
    ("folder", "is_written", "stop"),
    [
        ("notifications/", False, Killed()),
        ("runs/", False, Killed()),
        ("runs/", True, Killed()),
        ("runs/", False, Terminated("SIGTERM")),
        ("runs/", True, Terminated("SIGTERM")),
    ],
)
def test_regression_is_sent_by_the_next_run_at_the_latest(regressed, monkeypatch, folder, is_written, stop):
    create, stops = Folder.create, [stop]

    def create_or_stop(self, path, data):
        if not (stops and path.startswith(folder)):
            return create(self, path, data)
        if is_written:
            create(self, path, data)
        raise stops.pop()

    monkeypatch.setattr(Folder, "create", create_or_stop)
    try:
        first = regressed.next_run()
    except Killed:
        first = []

    assert not stops
    assert count_findings([*first, *regressed.next_run(), *regressed.next_run()]) == 1


def test_error_in_the_notification_does_not_prevent_the_run(regressed, monkeypatch):
    monkeypatch.setattr(alerts, "summarize", lambda *_: 1 / 0)
    (message,) = regressed.next_run()
    assert message["text"] == "my-org: the audit ended with an error after it saved run 2"
    assert len(Store(str(regressed.store)).runs()) == 2
