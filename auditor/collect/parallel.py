"""Run the collectors of files in several processes.

Each process reads a part of the repositories. The result is the same as with one process, in the same order. After
any error in a part, one process reads everything again, so that error messages do not depend on the parts.
"""

import itertools
import logging
import re
import threading
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor import collectors
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.errors import WorkerError
from auditor.evidence.context import CollectContext
from auditor.evidence.ledger import SourceLedger
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text import memo
from auditor.workers import Workers

REPOSITORIES_PER_PROCESS = 50
"""Repositories from which on it takes less time to start a process than it saves."""
PARTS_PER_JOB = 4
"""Parts of a collector for each process: more than one, because parts take different times."""

COLLECTING = threading.Lock()
"""Held while a worker runs collectors. They are not thread-safe, and a Dask worker can have several threads."""

log = logging.getLogger("auditor")

type _Output = tuple[EvidenceBuilder, SourceLedger]
_FROM_FIRST_GLOB = re.compile(r"[^/]*[*?\[{].*")


class _Part(Struct, frozen=True):
    """A collector, and the options for each repository or entry that one task reads."""

    collector: str
    options: list[Any]
    is_divided: bool


def useful_jobs(workers: Workers, repositories: int, per_process: int = 0) -> int:
    """Return how many workers read this many repositories, 0 if the main process reads them."""
    if workers.scheduler:
        return workers.jobs
    jobs = workers.jobs_for(repositories, per_process or REPOSITORIES_PER_PROCESS)
    return jobs if jobs > 1 and not log.isEnabledFor(logging.DEBUG) else 0


def independent_tasks(tasks: list[Task], context: CollectContext) -> list[Task]:
    """Return the tasks that need neither a server nor the facts of other tasks."""
    files = [task for task in tasks if not task.reads_server and not task.collector.NEEDS]
    return [task for task in files if context.file_server is None or not task.collector.USES_FILE_SERVER]


def read(tasks: list[Task], context: CollectContext, workers: Workers) -> tuple[EvidenceBuilder, list[Task]]:
    """Run the collectors that read files on the workers. Raises WorkerError.

    Return the evidence and the remaining tasks. These are all tasks if several processes would take longer.
    """
    jobs = useful_jobs(workers, len(context.places))
    files = independent_tasks(tasks, context)
    if not jobs or not files:
        return EvidenceBuilder(), tasks
    context.progress(", ".join(dict.fromkeys(task.name for task in files)))
    gathered = EvidenceBuilder()
    ledgers = []
    try:
        parts = list(_parts(files, PARTS_PER_JOB * jobs, context))
        for evidence, ledger in read_parts(parts, context, workers, files, jobs=jobs):
            if evidence.stopped or not gathered.merge(evidence):
                return EvidenceBuilder(), tasks
            ledgers.append(ledger)
    except WorkerError:
        raise
    except Exception as error:  # a single process reads everything again and reports the first error
        log.info("read again by one process: %s", type(error).__name__)
        return EvidenceBuilder(), tasks
    for ledger in ledgers:
        context.ledger.merge(ledger)
    done = set(map(id, files))
    return gathered, [task for task in tasks if id(task) not in done]


def _parts(files: list[Task], wanted: int, context: CollectContext) -> Iterator[_Part]:
    """Yield up to `wanted` parts of each collector, in the order in which one process would read them."""
    for name, group in itertools.groupby(files, key=lambda task: task.name):
        tasks = list(group)
        options = [part for task in tasks for part in task.divide(context)]
        is_divided = tasks[0].collector.divide is not None
        count = min(wanted, len(options)) if is_divided else 1
        for number in range(count):
            yield _Part(
                name, options[len(options) * number // count : len(options) * (number + 1) // count], is_divided
            )


def _read_part(context: CollectContext, part: _Part) -> _Output:
    gathered, context, collector = EvidenceBuilder(), context.separate(), collectors.load(part.collector)
    for options in part.options:
        gathered.run(Task(collector, options), context)
    return gathered, context.ledger


def read_parts(
    parts: Sequence[_Part], context: CollectContext, workers: Workers, entries: Iterable[Task], *, jobs: int
) -> Iterator[_Output]:
    """Yield the output of each part, in order. Raises WorkerError, and the errors of the collectors.

    `entries`: the collectors of the parts, whose paths the workers must share. `jobs`: from `useful_jobs`. Undivided
    collectors take longest and start first. The other parts are sent in batches.
    """
    long = [[number] for number, part in enumerate(parts) if not part.is_divided]
    short = [number for number, part in enumerate(parts) if part.is_divided]
    size = max(1, len(short) // (2 * PARTS_PER_JOB * jobs))
    batches = long + [short[start : start + size] for start in range(0, len(short), size)]
    paths = SharedPaths.of(context, entries) if workers.scheduler else None
    results = workers.map(
        _read_batch,
        (for_workers(context), paths),
        ([parts[number] for number in batch] for batch in batches),
        jobs=jobs,
    )
    waiting: dict[int, _Output] = {}
    yielded = 0
    for batch, values in zip(batches, results, strict=True):
        waiting.update(zip(batch, values, strict=True))
        while yielded in waiting:
            yield waiting.pop(yielded)
            yielded += 1


def for_workers(context: CollectContext) -> CollectContext:
    """Return the context without the connections, credentials and responses of this process."""
    answers = ResponseStore(context.answers.folder, replay=context.answers.replay, offline=context.answers.offline)
    return replace(context.separate(), file_server=None, read_labels=None, answers=answers, jobs=1)


def _read_batch(shared: tuple[CollectContext, SharedPaths | None], parts: list[_Part]) -> list[_Output]:
    context, paths = shared
    with COLLECTING, memo.share_caches(512 * 1024):  # repositories have copies of the same small files
        if paths is not None:
            paths.check()
        return [_read_part(context, part) for part in parts]


class SharedPaths(Struct):
    """The repositories and configured paths, each with the time of its last status change (ctime), or None if it does
    not exist. A worker on another machine must read the same files. A copy can be outdated, and never has the same time."""

    times: dict[Path, int | None]

    @classmethod
    def of(cls, context: CollectContext, entries: Iterable[Task]) -> SharedPaths:
        """Return the paths as this process reads them."""
        patterns = {str(path) for task in entries for path in task.collector.paths(task.options)}
        paths = [
            context.root,
            *(place.root for place in context.places),
            *(context.root / _FROM_FIRST_GLOB.sub("", pattern) for pattern in sorted(patterns)),
        ]
        return cls({path: _change_time(path) for path in paths})

    def check(self) -> None:
        """Raise WorkerError if a path differs on this machine. Only the first successful call reads the paths."""
        for path, expected in self.times.items():
            actual = _change_time(path)
            if actual != expected:
                problem = "does not exist" if actual is None else "is a copy, or has changed during the audit"
                raise WorkerError(
                    f"{path} {problem}.",
                    "Mount the audited folder at the same path on all workers, or remove --dask.",
                )
        self.times = {}


def _change_time(path: Path) -> int | None:
    try:
        return path.stat().st_ctime_ns
    except OSError, ValueError:
        return None
