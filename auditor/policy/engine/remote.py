"""Evaluate documents on the workers of a Dask scheduler. Each worker starts the same engine with the same limits."""

import threading
import weakref
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from auditor.errors import EngineError, WorkerError
from auditor.policy.engine import Answers, Engine, Outcome, Policies, open_engine
from auditor.workers import Workers

BATCH_DOCUMENTS = 32
BATCH_BYTES = 1024 * 1024
"""Limits of a task. Dask needs milliseconds for each task, and a running task cannot be canceled."""

type _Named = tuple[str, bytes]
_loading = threading.Lock()


class _Library(Struct, dict=True, weakref=True):
    """What a worker needs to load the policies. They stay loaded as long as the worker keeps this object."""

    engine: str
    version: str
    modules: dict[str, str]
    data: bytes
    built_in: list[str]

    def load(self) -> Policies:
        """Return the loaded policies. Raises WorkerError."""
        with _loading:
            if "policies" not in self.__dict__:
                try:
                    engine = open_engine(self.engine)
                    if engine.version() != self.version:
                        raise EngineError(
                            f"the engine is {engine.version()}, but {self.version} in this audit.",
                            "Install the same version on all workers.",
                        )
                    self.policies = engine.load(self.modules, self.data, built_in=frozenset(self.built_in))
                except EngineError as error:
                    raise WorkerError(str(error), error.hint) from None
                weakref.finalize(self, self.policies.close)
            return self.policies


class RemotePolicies(Policies):
    """Policies whose `ask_many` runs on workers. `local` has the same modules and data, and its owner closes it."""

    def __init__(
        self,
        local: Policies,
        engine: Engine,
        modules: Mapping[str, str],
        data: bytes,
        workers: Workers,
        *,
        built_in: Collection[str] = (),
    ) -> None:
        self._local, self._workers = local, workers
        self._library = _Library(engine.name, engine.version(), dict(modules), data, sorted(built_in))

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """See `Policies.ask`."""
        return self._local.ask(controls, document, timeout=timeout)

    def ask_many(
        self, controls: Sequence[str], documents: Iterable[_Named], *, timeout: float, jobs: int = 0
    ) -> Iterator[tuple[str, Answers]]:
        """See `Policies.ask_many`. The workers determine the number of parallel evaluations. Raises WorkerError."""
        tasks = ((list(controls), batch, timeout) for batch in _batches(documents, self._workers.jobs))
        for answers in self._workers.map(_ask_batch, self._library, tasks):
            yield from answers

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """See `Policies.evaluate`."""
        return self._local.evaluate(reference, document, timeout=timeout)

    def close(self) -> None:
        """Do nothing: the workers keep the policies for the next audit."""


def _batches(documents: Iterable[_Named], jobs: int) -> Iterator[list[_Named]]:
    """Yield the documents in batches. The first ones are small, so that few documents also use all workers."""
    batch: list[_Named] = []
    size = 0
    for count, document in enumerate(documents):
        batch.append(document)
        size += len(document[1])
        if size >= BATCH_BYTES or len(batch) >= min(BATCH_DOCUMENTS, 2 + count // (4 * jobs)):
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def _ask_batch(library: _Library, task: tuple[list[str], list[_Named], float]) -> list[tuple[str, Answers]]:
    controls, documents, timeout = task
    return list(library.load().ask_many(controls, documents, timeout=timeout, jobs=1))
