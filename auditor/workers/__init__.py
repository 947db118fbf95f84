"""Run tasks in other processes: on this machine, or on the workers of a Dask scheduler.

    with Workers(jobs=4) as workers:
        for result in workers.map(function, shared, items): ...

Both kinds are a `concurrent.futures.Executor`. Tasks can run more than once, and must not contain credentials.

Reading and evaluating are divided by repository. The main process combines the parts in a fixed order, so the number of
processes changes no byte of the evidence or the report.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING, Any, Protocol, Self

from auditor.workers.limits import usable_jobs

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future


TASKS_PER_JOB = 3
"""Unfinished tasks for each process, so that it does not wait for the next one."""


class Pool(Protocol):
    """Running workers."""

    @property
    def jobs(self) -> int:
        """Return how many tasks run at the same time."""

    @property
    def executor(self) -> Executor: ...

    def share(self, data: bytes) -> AbstractContextManager[Callable[[bytes], Future[Any]]]:
        """Make the data available to all workers. Return a function that submits `calls.call` for an item."""

    def result(self, future: Future[Any]) -> Any:
        """Return the value of a finished task. Raises its error, WorkerError, or BrokenExecutor if it can run again."""

    def check(self) -> None:
        """Raise WorkerError if no worker is left to run a task."""

    def cancel(self) -> None:
        """Cancel all tasks. `executor` then accepts new ones."""

    def close(self) -> None:
        """Cancel all tasks, and release the workers."""


class Workers:
    """The processes of a run. They start when they are needed. Use as a context manager.

    `jobs`: how many tasks run at the same time; 0 for all usable processors. `scheduler`: address of a Dask scheduler.
    """

    def __init__(self, jobs: int = 0, scheduler: str = "") -> None:
        self._jobs, self.scheduler = jobs, scheduler
        self._pool: Pool | None = None

    @property
    def jobs(self) -> int:
        """Return how many tasks run at the same time."""
        if self.scheduler:
            return self._open_pool().jobs
        self._jobs = self._jobs or usable_jobs()
        return self._jobs

    def jobs_for(self, count: int, per_process: int) -> int:
        """Return how many processes are useful for `count` items, if starting one pays from `per_process` items on."""
        return 1 if count < 2 * per_process else min(self.jobs, count // per_process)

    def executor(self) -> Executor:
        """Return the executor. Raises WorkerError."""
        return self._open_pool().executor

    def map[S, A, B](
        self, function: Callable[[S, A], B], shared: S, items: Iterable[A], *, jobs: int = 0
    ) -> Iterator[B]:
        """Yield `function(shared, item)` for each item, in order. Each worker receives `shared` only once.

        `function` must be defined at the top level of a module. `jobs`: how many local processes to start at most.
        The tasks of a lost worker run again. Raises the errors of `function`, and WorkerError.
        """
        from auditor.workers.scheduling import run_in_order

        pool = self._open_pool(jobs)
        return run_in_order(pool, function, shared, items, TASKS_PER_JOB * pool.jobs)

    def _open_pool(self, jobs: int = 0) -> Pool:
        if self._pool is None and self.scheduler:
            from auditor.workers.dask_pool import DaskPool

            self._pool = DaskPool(self.scheduler)
        elif self._pool is None:
            from auditor.workers.local import LocalPool

            self._pool = LocalPool(jobs or self.jobs)
        return self._pool

    def end_processes(self) -> None:
        """End the local processes to release their memory. The next task starts new ones."""
        if not self.scheduler:
            self.close()

    def close(self) -> None:
        """Cancel all tasks, and end the local processes or the connection to the scheduler."""
        pool, self._pool = self._pool, None
        if pool is not None:
            pool.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
