"""Compute values in copies of this process. A copy shares the evidence, so only its result is transferred."""

from __future__ import annotations

import gc
import os
import pickle
import signal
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
        self._function, self._child, self._pipe = function, 0, -1
        with suppress(OSError):
            if _has_one_thread():
                self._start(niceness)

    def _start(self, niceness: int) -> None:
        parent = os.getpid()
        self._pipe, writing = os.pipe()
        try:
            self._child = os.fork()
            if not self._child:
                os.close(self._pipe)
                os.nice(niceness)
                _write_value(self._function, writing)
        finally:
            if os.getpid() != parent:
                os._exit(0)  # without cleaning up, because all files and buffers belong to the parent
            os.close(writing)

    def result(self) -> R:
        """Wait for the value of the function."""
        try:
            if self._child:
                with suppress(EOFError, pickle.UnpicklingError), open(self._pipe, "rb", closefd=False) as pipe:
                    value: R = pickle.load(pipe)  # noqa: S301 - from a copy of this process
                    return value
        finally:
            self.close()
        return self._function()

    def close(self) -> None:
        """End the copy. Can be called more than once."""
        child, pipe, self._child, self._pipe = self._child, self._pipe, 0, -1
        if pipe >= 0:
            os.close(pipe)
        if child:
            with suppress(ProcessLookupError, ChildProcessError):  # the caller of `auditor` can ignore SIGCHLD
                if not os.waitpid(child, os.WNOHANG)[0]:
                    os.kill(child, signal.SIGKILL)
                    os.waitpid(child, 0)

    __del__ = close


def _has_one_thread() -> bool:
    """Return whether a copy is safe: it would wait forever for a lock that another thread holds. Raises OSError on
    systems other than Linux."""
    return len(os.listdir("/proc/self/task")) == 1  # noqa: PTH208


def _write_value(function: Callable[[], object], descriptor: int) -> None:
    gc.freeze()  # a collection would copy all shared objects
    data = pickle.dumps(function(), pickle.HIGHEST_PROTOCOL)  # before writing, which waits until the parent reads
    with open(descriptor, "wb") as pipe:  # noqa: PTH123
        pipe.write(data)
