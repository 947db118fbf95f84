"""How long a server wants to be left alone."""

import threading
import time
from email.utils import formatdate

import pytest

from auditor.readers.http import rate_limits
from auditor.readers.http.response_store import Response


def test_each_refusal_in_a_row_is_waited_for_longer():
    """Twice as long as before; several threads that meet the same limit count once, and an answer ends the row."""
    stopped = threading.Event()
    stopped.set()  # nobody waits here
    backoff = rate_limits.Backoff(stopped)
    number = backoff.wait()
    assert [backoff.record_limit(number, 60) for _ in range(2)] == [60, 60]
    assert backoff.record_limit(backoff.wait(), 60) == 120
    backoff.record_success(backoff.wait())
    assert backoff.record_limit(backoff.wait(), 5) == 5


@pytest.mark.parametrize(
    ("status", "said", "seconds"),
    [
        (429, None, rate_limits.DEFAULT_WAIT),
        (429, "7", 7),
        (429, "0", 1),
        (429, "-5", 1),
        (429, "soon", rate_limits.DEFAULT_WAIT),
        (429, "nan", rate_limits.DEFAULT_WAIT),
        (503, "30", 30),
        (503, None, 0),
        (403, "30", 0),
        (200, "30", 0),
    ],
)
def test_what_is_a_limit(status, said, seconds):
    """429, and an error of the server that says when to come back."""
    assert rate_limits.limit_delay(Response(status, {"retry-after": said} if said else {}, b"")) == seconds


@pytest.mark.parametrize("skew", [-7200, 7200])
def test_a_date_is_told_by_the_servers_clock(skew):
    """Ten seconds are ten seconds however wrong the clock of this machine is."""
    there = time.time() + skew
    headers = {"date": formatdate(there, usegmt=True), "retry-after": formatdate(there + 10, usegmt=True)}
    assert 9 <= rate_limits.limit_delay(Response(429, headers, b"")) <= 11
