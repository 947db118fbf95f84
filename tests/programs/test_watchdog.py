"""The watchdog applies the time limit of the current request only."""

import threading
from types import SimpleNamespace

import pytest

from auditor.programs.watchdog import Watchdog


@pytest.fixture
def expired():
    return threading.Event()


@pytest.fixture
def watchdog(expired):
    watchdog = Watchdog(expired.set)
    yield watchdog
    watchdog.close()


def test_a_short_limit_applies_after_a_long_one(watchdog, expired):
    watchdog.start(600)
    assert not expired.wait(0.1)
    watchdog.cancel()
    watchdog.start(0.01)
    assert expired.wait(30)


def test_the_limit_of_a_finished_request_does_not_end_the_next_one(watchdog, expired, monkeypatch):
    """The clock moves only when the test sets it, so that a slow machine cannot reach a limit."""
    now = 0
    monkeypatch.setattr("auditor.programs.watchdog.time", SimpleNamespace(monotonic=lambda: now))
    watchdog.start(0.01)
    assert not expired.wait(0.1)
    watchdog.cancel()
    now = 1
    assert not expired.wait(0.1)
    watchdog.start(0.01)
    assert not expired.wait(0.1)
    watchdog.cancel()
    watchdog.start(0.05)
    now = 1.02
    assert not expired.wait(0.1)
    now = 2
    assert expired.wait(30)


def test_closing_ends_the_thread():
    before = set(threading.enumerate())
    watchdog = Watchdog(lambda: None)
    (thread,) = (thread for thread in set(threading.enumerate()) - before if thread.name == "watchdog")
    watchdog.close()
    thread.join(30)
    assert not thread.is_alive()
