"""Check the runs of a bundle in several processes, with the same outcome as in one.

A worker receives the contents of one run at a time, and never opens the bundle.
"""

import contextlib
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from concurrent.futures import BrokenExecutor

from auditor.model.run import Run
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.bundle.selection import ReadOnlyObjects
from auditor.runs.store import FILE, Store
from auditor.runs.store.references import referenced_paths
from auditor.workers import Workers

RUNS_PER_PROCESS = 10
"""Number of runs from which another process saves time. It must load the policies and evaluate its first run fully."""


class _Contents(ReadOnlyObjects):
    """The objects of one run, in memory."""

    def __init__(self, name: str, objects: Mapping[str, bytes | None]) -> None:
        self.name, self._objects = name, objects

    def read(self, path: str) -> bytes | None:
        return self._objects.get(path)

    def names(self, folder: str) -> Iterator[str]:
        return (path for path in self._objects if path.startswith(f"{folder}/"))


def check_runs[T](
    workers: Workers | None,
    store: Store,
    runs: Sequence[Run],
    check: Callable[[Store, Run], T],
    check_here: Callable[[Store, Run], T],
    starting: Callable[[Run], None],
) -> Generator[T]:
    """Yield the outcome of each run, in order. Raises the InvalidBundle of the first invalid run.

    Each worker calls its own copy of `check`. If there are few runs, or if the workers fail, this process calls
    `check_here`. `starting` receives each run before its outcome is awaited.
    """
    done = 0
    if workers is not None and (jobs := workers.jobs_for(len(runs), RUNS_PER_PROCESS)) > 1:
        outcomes = workers.map(_check, check, ((_contents(store, run), run) for run in runs), jobs=jobs)
        try:
            with contextlib.suppress(BrokenExecutor):
                for run in runs:
                    starting(run)
                    if isinstance(outcome := next(outcomes), InvalidBundle):
                        raise outcome
                    done += 1
                    yield outcome
        finally:
            workers.end_processes()
    for run in runs[done:]:
        starting(run)
        yield check_here(store, run)


def _contents(store: Store, run: Run) -> _Contents:
    paths = [FILE, *referenced_paths(store, run)]
    return _Contents(store.objects.name, dict(zip(paths, store.objects.read_all(paths), strict=True)))


def _check[T](check: Callable[[Store, Run], T], task: tuple[_Contents, Run]) -> T | InvalidBundle:
    """Return the error instead of raising it, so that a later run cannot overtake an earlier one."""
    try:
        return check(Store(task[0]), task[1])
    except InvalidBundle as error:
        return error
