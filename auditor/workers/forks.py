"""Compute values in copies of this process. A copy shares the evidence, so only its result is transferred."""

import gc
import os
import pickle
import signal
import socket
import weakref
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

_Second = Callable[[Any], object]


class Fork[R]:
    """Calls a function in a copy of this process. If that fails for any reason, `result` calls it in this process, so
    errors are raised as usual. The copy ends when this object is no longer used.

    `niceness`: lowers the priority of the copy, if this process has other work to do first. `second`: a function for
    `resume`. It can use what `function` has left in the memory of the same process.
    """

    def __init__(self, function: Callable[[], R], niceness: int = 0, second: _Second | None = None) -> None:
        self._function, self._second = function, second
        self._channel: socket.socket | None = None
        with suppress(OSError):
            if _has_one_thread():
                child, self._channel = _start(function, niceness, second)
                self._end = weakref.finalize(self, _end, child, self._channel)

    def result(self) -> R:
        """Wait for the value of the function."""
        return self._receive(self._function, is_last=self._second is None)

    def resume(self, argument: object) -> Callable[[], Any]:
        """Start `second(argument)` after `result`, and return a function that waits for its value."""
        assert self._second is not None
        if self._channel is not None:
            with suppress(OSError):  # `_receive` notices that the copy has ended
                _write_value(argument, self._channel)
            with suppress(OSError):
                self._channel.shutdown(socket.SHUT_WR)
        return partial(self._receive, partial(self._second, argument), is_last=True)

    def _receive[T](self, compute: Callable[[], T], *, is_last: bool) -> T:
        channel, self._channel = self._channel, None
        if channel is not None:
            try:
                with suppress(EOFError, OSError, pickle.UnpicklingError):
                    value: T = _read_value(channel)
                    self._channel = None if is_last else channel
                    return value
            finally:
                if self._channel is None:
                    self._end()
        return compute()


def _start(function: Callable[[], object], niceness: int, second: _Second | None) -> tuple[int, socket.socket]:
    """Return the process ID of a new copy, and the connection to it. Raises OSError."""
    parent, child = os.getpid(), 0
    own, other = socket.socketpair()
    try:
        if not (child := os.fork()):
            own.close()
            os.nice(niceness)
            gc.freeze()  # a collection would copy all shared objects
            _write_value(function(), other)
            if second is not None:
                _write_value(second(_read_value(other)), other)
    finally:
        if os.getpid() != parent:
            os._exit(0)  # without cleaning up, because all files and buffers belong to the parent
        other.close()
        if not child:
            own.close()
    return child, own


def _end(child: int, channel: socket.socket) -> None:
    channel.close()
    with suppress(ProcessLookupError, ChildProcessError):  # the caller of `auditor` can ignore SIGCHLD
        if not os.waitpid(child, os.WNOHANG)[0]:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)


def _has_one_thread() -> bool:
    """Return whether a copy is safe: it would wait forever for a lock that another thread holds. Raises OSError on
    systems other than Linux."""
    return len(os.listdir("/proc/self/task")) == 1  # noqa: PTH208


def _read_value(channel: socket.socket) -> Any:
    with channel.makefile("rb") as stream:
        return pickle.load(stream)  # noqa: S301 - from a copy of this process


def _write_value(value: object, channel: socket.socket) -> None:
    channel.sendall(pickle.dumps(value, pickle.HIGHEST_PROTOCOL), socket.MSG_NOSIGNAL)
