"""Call a function when a request exceeds its time limit, without starting a thread for each request."""

import math
import threading
import time
from collections.abc import Callable


class Watchdog:
    """A thread that calls `expire` once if `cancel` does not follow `start` in time. End it with `close`."""

    def __init__(self, expire: Callable[[], None]) -> None:
        self._expire = expire
        self._changed = threading.Condition()
        self._deadline = self._wakeup = math.inf
        self._closed = False
        self._thread = threading.Thread(target=self._watch, name="watchdog", daemon=True)
        self._thread.start()

    def start(self, timeout: float) -> None:
        """Set the time limit, in seconds from now."""
        with self._changed:
            self._deadline = time.monotonic() + timeout
            if self._deadline < self._wakeup:
                self._changed.notify()

    def cancel(self) -> None:
        """Remove the time limit. Afterwards, `expire` has either finished or is not called."""
        with self._changed:
            self._deadline = math.inf

    def close(self) -> None:
        """End the thread. Can be called more than once."""
        with self._changed:
            self._closed = True
            self._changed.notify()
        if self._thread is not threading.current_thread():  # a finalizer can run in any thread
            self._thread.join(1)  # `workers` copies this process only while no other thread runs

    def _watch(self) -> None:
        with self._changed:
            while not self._closed:
                self._wakeup = self._deadline
                remaining = self._wakeup - time.monotonic()
                if remaining <= 0:
                    self._expire()
                    return
                self._changed.wait(min(remaining, threading.TIMEOUT_MAX))
