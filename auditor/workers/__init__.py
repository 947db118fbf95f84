"""Run tasks in other processes: on this machine, or on the workers of a Dask scheduler.

    with Workers(jobs=4) as workers:
        for result in workers.map(function, shared, items): ...

Both kinds are a `concurrent.futures.Executor`. Tasks can run more than once, and must not contain credentials.

`Workers.start` and `Workers.divide` use copies of the main process instead, for work on the whole evidence.

Sending the evidence would take longer than this work. A copy is made only on Linux, and while no other thread runs. If
a copy fails, the main process does its work.

Reading and evaluating are divided by repository. The main process combines the parts in a fixed order, so the number of
processes changes no byte of the evidence or the report.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager
from functools import partial
from typing import TYPE_CHECKING, Any, Protocol, Self

from auditor.readers.text.files import is_tracking_opened_files
from auditor.workers.limits import usable_jobs

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future


TASKS_PER_JOB = 3
"""Unfinished tasks for each process, so that it does not wait for the next one."""
REPOSITORIES_PER_FORK = 100
"""Fewest repositories for each process. With fewer, a copy of the main process costs more time than it saves."""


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

    def start[B](self, function: Callable[[], B], repositories: int, niceness: int = 5) -> Callable[[], B]:
        """Start `function` in a copy of this process, and return a function that waits for its value.

        `function` must have no effects and use no connections, because it can also run later in this process.
        `repositories`: the size of the audit. By default, the copy has a lower priority than the work of this process.
        """
        if self._count_processes(repositories) == 1:
            return function
        from auditor.workers.forks import Fork

        return Fork(function, niceness).result

    def divide[A, B](
        self, function: Callable[[Sequence[A]], list[B]], items: Sequence[A], repositories: int
    ) -> list[B]:
        """Call `function` for consecutive parts of the items, as in `start`. Return its values in one list."""
        parts = [partial(function, part) for part in self._split(items, repositories)]
        others = [self.start(part, repositories, niceness=0) for part in parts[1:]]
        results: list[Callable[[], list[B]]] = [*parts[:1], *others]
        return [value for result in results for value in result()]

    def divide_twice[A, S, B](
        self,
        first: Callable[[Sequence[A]], S],
        combine: Callable[[list[S]], S],
        second: Callable[[Sequence[A], S], list[B]],
        items: Sequence[A],
    ) -> list[B]:
        """Like `divide` for two steps, with one item for each repository. `second` receives its part, and the combined
        values of `first` for all parts. Both steps of a part run in the same process, unless it fails between them."""
        own, *others = self._split(items, len(items)) or [items]
        if not others:
            return second(own, combine([first(own)]))
        from auditor.workers.forks import Fork

        copies = [Fork(partial(first, part), second=partial(second, part)) for part in others]
        combined = combine([first(own), *(copy.result() for copy in copies)])
        results = [copy.resume(combined) for copy in copies]
        return second(own, combined) + [value for result in results for value in result()]

    def _split[A](self, items: Sequence[A], repositories: int) -> list[Sequence[A]]:
        size = max(1, -(-len(items) // self._count_processes(repositories)))
        return [items[start : start + size] for start in range(0, len(items), size)]

    def _count_processes(self, repositories: int) -> int:
        """Return the number of copies plus this process."""
        if self.scheduler or is_tracking_opened_files():  # the client of a scheduler has threads
            return 1
        return self.jobs_for(repositories, REPOSITORIES_PER_FORK)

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
