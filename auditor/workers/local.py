"""Workers that are processes on this machine."""

import atexit
import contextlib
import gc
import multiprocessing
import os
import pickle
import signal
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Executor, Future, ProcessPoolExecutor
from multiprocessing.context import SpawnContext, SpawnProcess
from pathlib import Path
from types import ModuleType
from typing import Any

from auditor.workers.calls import call

_STARTING = threading.Lock()


class _Process(SpawnProcess):
    """A process that does not import the main module, which could be a user's script that starts an audit."""

    def start(self) -> None:
        with _STARTING:
            main, sys.modules["__main__"] = sys.modules["__main__"], ModuleType("__main__")
            try:
                super().start()
            finally:
                sys.modules["__main__"] = main


class _Context(SpawnContext):
    Process = _Process


class LocalPool:
    """Up to `jobs` processes. Each one starts when a task finds no idle process."""

    def __init__(self, jobs: int) -> None:
        self.jobs = jobs
        self._pool: ProcessPoolExecutor | None = None

    @property
    def executor(self) -> Executor:
        if self._pool is None:
            self._pool = ProcessPoolExecutor(self.jobs, _Context(), _prepare_process)
        return self._pool

    @contextlib.contextmanager
    def share(self, data: bytes) -> Iterator[Callable[[bytes], Future[Any]]]:
        """Write the data to a file that only this user can read."""
        with tempfile.TemporaryDirectory(prefix="auditor-") as folder:
            path = Path(folder, "shared")
            path.write_bytes(data)
            yield lambda item: self.executor.submit(_call_and_pickle, path, item)

    def result(self, future: Future[Any]) -> Any:
        """Unpickle a value in this thread, which could not reuse memory that the executor's thread has allocated."""
        return pickle.loads(future.result())  # noqa: S301 - from a process of this pool

    def check(self) -> None:
        """Do nothing, because the executor detects a lost process."""

    def cancel(self) -> None:
        """End the processes without waiting for their tasks."""
        pool, self._pool = self._pool, None
        if pool is not None:
            for process in list((pool._processes or {}).values()):  # noqa: SLF001 - `kill_workers` does not wait
                process.kill()
            pool.shutdown(cancel_futures=True)

    def close(self) -> None:
        """End the processes. Idle ones end normally, so that they remove their temporary files."""
        if self._pool is not None and not self._pool._pending_work_items:  # noqa: SLF001
            self._pool.shutdown()
        self.cancel()


def _call_and_pickle(shared: Path, item: bytes) -> bytes:
    return pickle.dumps(call(shared, item))


def _prepare_process() -> None:
    """Prepare a process: an interrupt ends it without a message, and so does the end of its parent process."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    gc.set_threshold(100_000, 10)  # frequent searches for cycles would take a tenth of the time
    atexit.register(gc.freeze)  # skip the last search
    parent = multiprocessing.parent_process()

    def watch() -> None:
        if parent is not None:
            parent.join()
            os._exit(1)

    threading.Thread(target=watch, daemon=True).start()
