"""Determine how long to wait after a rate limit, such as status 429, and wait in all threads together."""

import contextlib
import math
import threading
import time
from collections.abc import Mapping
from email.utils import parsedate_to_datetime

from auditor.readers.http.response_store import Response

MAX_WAIT = 120.0
"""The longest rate limit that a run waits for, in seconds. After a longer one, the remaining data is not read."""
DEFAULT_WAIT = 5.0
"""Seconds to wait after a rate limit without a duration. Each further rejection doubles them."""
_YEAR = 365 * 86400.0


class Backoff:
    """Delays the requests of all threads until the rate limit has passed.

    If a request is rejected again after the wait, the next wait is twice as long. `patience` is the longest limit to
    wait for, in seconds.
    """

    def __init__(self, stopped: threading.Event, patience: float = MAX_WAIT) -> None:
        self._stopped, self._patience = stopped, patience
        self._lock = threading.Lock()
        self._round = 0
        self._until = self._last = 0.0

    def wait(self) -> int:
        """Wait until a request is allowed or the run is stopped. Return the number of waits so far, for the other
        methods."""
        while (remaining := self._until - time.monotonic()) > 0 and sleep(remaining, self._stopped):
            pass
        return self._round

    def record_limit(self, number: int, delay: float) -> float:
        """Record a rate limit of `delay` seconds for a request that was sent after wait `number`.

        Return the seconds until the next request is allowed. No thread waits if this exceeds `patience`.
        """
        with self._lock:
            if number == self._round:  # otherwise, another thread has recorded the same limit
                self._round += 1
                delay = max(delay, 2 * self._last)
                self._last = delay if delay <= self._patience else 0.0  # without a wait, there is nothing to double
            if delay <= self._patience:
                self._until = max(self._until, time.monotonic() + delay)
            return delay

    def record_success(self, number: int) -> None:
        """Record that a request sent after wait `number` met no rate limit."""
        with self._lock:
            self._last = 0.0 if number == self._round else self._last


def sleep(seconds: float, stopped: threading.Event) -> bool:
    """Wait, and return whether the time has passed before the run was stopped."""
    return not stopped.wait(seconds)


def limit_delay(response: Response) -> float:
    """Return the seconds until the rate limit in a response has passed, or 0 without a limit.

    Supports the common headers (RFC 6585, status 429; RFC 9110, `Retry-After`).
    """
    if response.status == 429 or (response.status >= 500 and "retry-after" in response.headers):
        return retry_after(response.headers) or DEFAULT_WAIT
    return 0.0


def retry_after(headers: Mapping[str, str]) -> float:
    """Return the value of `Retry-After` in seconds, at least 1. Return 0 if it is missing or invalid."""
    value = headers.get("retry-after", "")
    with contextlib.suppress(ValueError):
        return bound_wait(float(value))
    with contextlib.suppress(ValueError, OverflowError):
        return bound_wait(parsedate_to_datetime(value).timestamp() - server_time(headers))
    return 0.0


def bound_wait(seconds: float) -> float:
    """Limit a requested wait to between one second and one year. Raises ValueError for NaN."""
    if math.isnan(seconds):
        raise ValueError
    return min(max(seconds, 1.0), _YEAR)


def server_time(headers: Mapping[str, str]) -> float:
    """Return the time of the server in seconds since 1970, because the local clock can be wrong."""
    with contextlib.suppress(KeyError, ValueError, OverflowError):
        return parsedate_to_datetime(headers["date"]).timestamp()
    return time.time()


def format_reset(seconds: float) -> str:
    """Return the end of a rate limit, given in seconds since 1970, as a time of day."""
    return time.strftime("%H:%M UTC", time.gmtime(seconds))
