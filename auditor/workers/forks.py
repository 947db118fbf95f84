"""Compute values in copies of this process. A copy shares the evidence, so only its result is transferred."""

from __future__ import annotations

import gc
import os
import pickle
import signal
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import Generic, TypeVar

R = TypeVar("R")


class Fork(Generic[R]):
    """Calls a function in a copy of this process. If that fails for any reason, `result` calls it in this process, so
    errors are raised as usual. The copy ends when this object is no longer used.

    `niceness`: lowers the priority of the copy, if this process has other work to do first.
    """

    def __init__(self, function: Callable[[], R], niceness: int = 0) -> None:
        self._function = function
        self._pipe = -1
        with suppress(OSError):
            if _has_one_thread():
                child, self._pipe = _start(function, niceness)
                self._end = weakref.finalize(self, _end, child, self._pipe)

    def result(self) -> R:
        """Wait for the value of the function."""
        descriptor, self._pipe = self._pipe, -1
        if descriptor >= 0:
            try:
                with suppress(EOFError, pickle.UnpicklingError), open(descriptor, "rb", closefd=False) as pipe:
                    value: R = pickle.load(pipe)  # noqa: S301 - from a copy of this process
                    return value
            finally:
                self._end()
        return self._function()


def _start(function: Callable[[], object], niceness: int) -> tuple[int, int]:
    """Return the process ID of a new copy, and the pipe with its value. Raises OSError."""
    parent, child = os.getpid(), 0
    reading, writing = os.pipe()
    try:
        if not (child := os.fork()):
            os.close(reading)
            os.nice(niceness)
            _write_value(function, writing)
    finally:
        if os.getpid() != parent:
            os._exit(0)  # without cleaning up, because all files and buffers belong to the parent
        os.close(writing)
        if not child:
            os.close(reading)
    return child, reading


def _end(child: int, pipe: int) -> None:
    os.close(pipe)
    with suppress(ProcessLookupError, ChildProcessError):  # the caller of `auditor` can ignore SIGCHLD
        if not os.waitpid(child, os.WNOHANG)[0]:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)


def _has_one_thread() -> bool:
    """Return whether a copy is safe: it would wait forever for a lock that another thread holds. Raises OSError on
    systems other than Linux."""
    return len(os.listdir("/proc/self/task")) == 1  # noqa: PTH208


def _write_value(function: Callable[[], object], descriptor: int) -> None:
    gc.freeze()  # a collection would copy all shared objects
    data = pickle.dumps(function(), pickle.HIGHEST_PROTOCOL)  # before writing, which waits until the parent reads
    with open(descriptor, "wb") as pipe:
        pipe.write(data)
