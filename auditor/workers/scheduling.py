"""Submit tasks as workers become available, and return their results in order."""

import itertools
import pickle
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, BrokenExecutor, Future, wait
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from auditor.workers import Pool

MAX_RESTARTS = 3
"""How often lost workers are replaced without a result in between. A task may be what ends them."""
CHECK_INTERVAL = 1.0
"""Seconds without a result after which the workers are checked."""


def run_in_order(
    pool: Pool, function: Callable[[Any, Any], Any], shared: object, items: Iterable[Any], limit: int
) -> Iterator[Any]:
    """Yield `function(shared, item)` for each item, with at most `limit` unfinished tasks.

    Raises the errors of `function`, WorkerError, and BrokenExecutor if local processes end again and again.
    """
    source = enumerate(items)
    unfinished: dict[int, bytes] = {}
    running: dict[Future[Any], int] = {}
    done: dict[int, Any] = {}
    yielded = restarts = 0
    with pool.share(pickle.dumps((function, shared))) as submit:
        try:
            while True:
                for number, item in itertools.islice(source, limit - len(unfinished)):
                    unfinished[number] = pickle.dumps(item)
                if not unfinished:
                    return
                try:
                    for number in sorted(unfinished.keys() - running.values()):
                        running[submit(unfinished[number])] = number
                    finished = wait(running, CHECK_INTERVAL, FIRST_COMPLETED).done
                    if not finished:
                        pool.check()
                    for future in finished:
                        number = running.pop(future)
                        done[number] = pool.result(future)
                        del unfinished[number]
                        restarts = 0
                except BrokenExecutor:
                    restarts += 1
                    running.clear()
                    pool.cancel()
                    if restarts > MAX_RESTARTS:
                        raise
                while yielded in done:
                    yield done.pop(yielded)
                    yielded += 1
        finally:
            if running:
                pool.cancel()
