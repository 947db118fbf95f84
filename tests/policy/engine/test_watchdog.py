"""The watchdog applies the time limit of the current request only."""

from __future__ import annotations

import threading

import pytest

from auditor.policy.engine.watchdog import Watchdog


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


def test_the_limit_of_a_finished_request_does_not_end_the_next_one(watchdog, expired):
    watchdog.start(1)
    watchdog.cancel()
    assert not expired.wait(1.2)
    watchdog.start(1)
    watchdog.cancel()
    watchdog.start(1.5)
    assert not expired.wait(1.1)
    assert expired.wait(30)


def test_closing_ends_the_thread():
    before = set(threading.enumerate())
    watchdog = Watchdog(lambda: None)
    (thread,) = (thread for thread in set(threading.enumerate()) - before if thread.name == "watchdog")
    watchdog.close()
    thread.join(30)
    assert not thread.is_alive()
