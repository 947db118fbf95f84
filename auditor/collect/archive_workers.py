"""Process archives on workers. Local ones read them from the recorded responses, Dask workers from the server.
Workers also get the files of other repositories that the main process has read."""

import functools
import logging
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import BrokenExecutor
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.collect import parallel
from auditor.errors import WorkerError
from auditor.evidence.collected import Archive
from auditor.evidence.context import CollectContext, FileServer, HostedFile
from auditor.evidence.ledger import SourceLedger
from auditor.model.place import At
from auditor.readers.http.response_store import ResponseStore, StoredResponse, default_folder
from auditor.readers.text.files import Unreadable
from auditor.workers import Workers

ARCHIVES_PER_PROCESS = 10
"""Archives from which on it takes less time to start a process than it saves."""

log = logging.getLogger("auditor")
MAX_KNOWN_BYTES = 256 * 1024
"""Size of all known files, which are sent with each task."""
_ENTRY_BYTES = 2048
"""Approximate size of the sources of one file."""

Known = dict[tuple[str, str, str, str], tuple[HostedFile | Unreadable | None, SourceLedger]]
"""Collector, repository, ref and path -> the file or its error, and the responses that prove it."""


class KnownFiles(Struct):
    """A `FileServer` that keeps what it reads from `server`, such as called workflows. A worker has no server, and only
    the known files, because the main process limits the requests and must use one version of each file."""

    server: FileServer | None
    known: Known = {}
    size: int = 0
    missed: bool = False
    """Whether a request could not be served. Everything that depends on it is then unusable."""

    def read(self, repository: str, ref: str, path: str, context: CollectContext) -> HostedFile | None:
        key = (context.collector, repository, ref, path)
        file, ledger = self.known.get(key) or self._request(key, context.separate())
        context.ledger.merge(ledger)
        if isinstance(file, Unreadable):
            raise Unreadable(file.reason, file.hint, hint_type=file.hint_type)
        return file

    def _request(
        self, key: tuple[str, str, str, str], context: CollectContext
    ) -> tuple[HostedFile | Unreadable | None, SourceLedger]:
        file: HostedFile | Unreadable | None
        if self.server is None:
            self.missed = True
            return Unreadable("only the main process can read it"), context.ledger
        try:
            file = self.server.read(*key[1:], context)
        except Unreadable as error:
            file = Unreadable(error.reason, error.hint, hint_type=error.hint_type)
        size = _ENTRY_BYTES + (2 * len(file.data) if isinstance(file, HostedFile) else 0)
        if self.size + size <= MAX_KNOWN_BYTES:
            self.known[key], self.size = (file, context.ledger), self.size + size
        return file, context.ledger

    def find_immutable_release(self, repository: str, tag: str, context: CollectContext) -> At | None:
        self.missed |= self.server is None
        return None if self.server is None else self.server.find_immutable_release(repository, tag, context)

    def contains(self, repository: str, branch: str, commit: str, context: CollectContext) -> bool:
        if self.server is None:
            self.missed = True
            raise Unreadable("only the main process can read it")
        return self.server.contains(repository, branch, commit, context)


def process[R](
    function: Callable[[CollectContext, Archive], R],
    archives: Sequence[Archive],
    context: CollectContext,
    workers: Workers,
) -> Iterator[R | None]:
    """Yield `function(context, archive)` for each archive, in order. Raises WorkerError.

    Yield None for an archive that the caller must process: if there are too few for workers, if it needs a file that is
    not in `KnownFiles`, and after any error, so that messages do not depend on the workers.
    """
    portable = [archive for archive in archives if archive.download is not None]
    jobs = parallel.useful_jobs(workers, len(portable), ARCHIVES_PER_PROCESS) if portable else 0
    results: Iterator[tuple[R, StoredResponse | None] | None] = iter(())
    if jobs:
        server = context.file_server
        known = None if server is None else server.known if isinstance(server, KnownFiles) else {}
        shared = replace(parallel.for_workers(context), places=[], _by_folder={}, _by_hosted_name={})
        tasks = ((replace(archive, unpack=_not_sent, record=_not_sent), known) for archive in portable)
        results = workers.map(_process_archive, _Worker(function, shared), tasks, jobs=jobs)
    for archive in archives:
        try:
            result = None if archive.download is None else next(results, None)
        except WorkerError:
            raise
        except BrokenExecutor:
            log.info("archives are read by one process")
            result = None
        if result is not None and result[1] is not None:
            archive.record(result[1])
        yield None if result is None else result[0]


def _not_sent(_: object) -> None:
    """Replaces the functions that contain the credentials of the main process."""


class _Worker:
    """What a worker keeps for all archives."""

    def __init__(self, function: Callable[[CollectContext, Archive], Any], context: CollectContext) -> None:
        self.function, self.context = function, context

    @functools.cached_property
    def answers(self) -> ResponseStore:
        """Return the worker's own cache if it downloads archives, otherwise the responses of the main process."""
        if self.context.workers_download:
            return ResponseStore(default_folder())
        return ResponseStore(self.context.answers.folder, replay=True)


def _process_archive(worker: _Worker, task: tuple[Archive, Known | None]) -> tuple[Any, StoredResponse | None] | None:
    """Return the value of the function, and the response that the main process lacks. Raises WorkerError."""
    archive, known = task
    assert archive.download is not None
    server = None if known is None else KnownFiles(None, known)
    context = replace(worker.context.separate(), answers=worker.answers, file_server=server)
    try:
        with parallel.COLLECTING:
            response, unpack = archive.download(context)
            value = worker.function(context, replace(archive, unpack=unpack))
    except WorkerError:
        raise
    except Exception:  # the main process reads the archive again, and reports the error
        return None
    return None if server is not None and server.missed else (value, response if context.workers_download else None)
