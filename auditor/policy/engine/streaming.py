"""Run work in threads: a stream of items, in order and without reading more items than necessary, or a single call."""

import contextlib
import functools
import sys
import threading
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from auditor.workers.limits import usable_jobs

if TYPE_CHECKING:
    from concurrent.futures import Future, ThreadPoolExecutor


def default_jobs(jobs: int) -> int:
    """Return the number of threads. 0 stands for all usable processors."""
    return jobs if jobs > 0 else usable_jobs()


def in_background[B](work: Callable[[], B]) -> Callable[[], B]:
    """Start `work` in a thread, and return a function that waits for its result. After an error, and in a browser, which
    has no threads, this function calls `work` itself."""
    cached = functools.cache(work)
    if sys.platform == "emscripten":
        return cached

    def prepare() -> None:
        with contextlib.suppress(Exception):
            cached()

    def result() -> B:
        thread.join()
        return cached()

    thread = threading.Thread(target=prepare, daemon=True)
    thread.start()
    return result


def in_order[A, B](work: Callable[[A], B], items: Iterable[A], jobs: int, stop: Callable[[], None]) -> Iterator[B]:
    """Yield `work(item)` for each item, in the order of the items. An item is read when a thread is available.

    If the caller stops early or an error occurs, `stop` is called. It must end all running work immediately.
    """
    source = iter(items)
    if jobs == 1:
        yield from map(work, source)
        return
    from concurrent.futures import ThreadPoolExecutor

    with ThreadPoolExecutor(jobs, thread_name_prefix="engine") as pool:
        try:
            yield from _results(work, source, jobs, pool)
        except BaseException:
            stop()
            raise


def _results[A, B](work: Callable[[A], B], source: Iterator[A], jobs: int, pool: ThreadPoolExecutor) -> Iterator[B]:
    from concurrent.futures import FIRST_COMPLETED, wait

    running: dict[Future[B], int] = {}
    done: dict[int, B] = {}
    submitted = yielded = 0
    has_items = True
    while has_items or running:
        while has_items and len(running) < jobs:
            for item in source:
                running[pool.submit(work, item)] = submitted
                submitted += 1
                del item
                break
            else:
                has_items = False
        if running:
            for future in wait(running, return_when=FIRST_COMPLETED).done:
                done[running.pop(future)] = future.result()
        while yielded in done:
            yield done.pop(yielded)
            yielded += 1
