"""Workers of a Dask scheduler. The scheduler runs the tasks of a lost worker again."""

import contextlib
import hashlib
import logging
import pickle
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import BrokenExecutor, CancelledError, Executor, Future
from typing import Any

from auditor.errors import UsageError, WorkerError
from auditor.installation import extra_hint
from auditor.workers import dask_tasks

TIMEOUT = 5.0
"""Seconds to wait for the connection to the scheduler, and for its first worker."""
PATIENCE = 30.0
"""Seconds to wait for a busy scheduler, or for a new worker after the last one was lost."""

log = logging.getLogger("auditor")


class _LostResult(WorkerError, BrokenExecutor):
    """A task that can run again. Dask's executor fails if a worker is lost while it transfers a result."""


class DaskPool:
    """A connection to the scheduler at `address`. Raises UsageError without Dask, and WorkerError."""

    def __init__(self, address: str) -> None:
        try:
            from distributed import Client
        except ImportError:
            raise UsageError("--dask needs the extra `dask`.", extra_hint("dask")) from None
        if not log.isEnabledFor(logging.DEBUG):
            logging.getLogger("distributed").setLevel(logging.CRITICAL + 1)
        if address.startswith("tls://"):
            _check_certificates()
        self._address = address
        try:
            self._client: Any = Client(address, timeout=TIMEOUT, set_as_default=False, name="auditor")
        except Exception as error:  # each transport has its own errors
            raise self._unreachable(error) from error
        self.executor: Executor = self._client.get_executor(pure=False)
        try:
            self.jobs = self._wait_for_workers(TIMEOUT)
        except BaseException:
            self.close()
            raise

    @contextlib.contextmanager
    def share(self, data: bytes) -> Iterator[Callable[[bytes], Future[Any]]]:
        """Keep the data in the scheduler. As a dependency of the tasks, it would attract them all to one worker."""
        key = f"auditor-{uuid.uuid4().hex}"
        arguments = (dask_tasks.installation(), hashlib.sha256(data).hexdigest(), key)
        self._request("set_metadata", keys=[key], value=data)
        try:
            yield lambda item: self._submit(_Call(*arguments, item))
        finally:
            with contextlib.suppress(WorkerError):
                self._request("set_metadata", TIMEOUT, keys=[key], value=None)

    def _submit(self, task: _Call) -> Future[Any]:
        try:
            return self.executor.submit(pickle.loads, pickle.dumps(task))
        except Exception as error:  # the connection is closed
            raise self._unreachable(error) from error

    def result(self, future: Future[Any]) -> Any:
        try:
            data = future.result()
        except CancelledError:
            raise WorkerError(
                f"--dask {self._address}: the scheduler has stopped, or has canceled a task.", "Run the command again."
            ) from None
        except (ImportError, AttributeError) as error:
            raise WorkerError(
                f"--dask {self._address}: a worker does not have this build of `auditor` ({error}).",
                dask_tasks.SAME_IMAGE,
            ) from error
        except Exception as error:  # the scheduler has already repeated a task that ends its workers
            raise (WorkerError if type(error).__name__ == "KilledWorker" else _LostResult)(
                f"--dask {self._address}: a task failed ({type(error).__name__}).",
                "Check the logs and the memory limit of the workers.",
            ) from error
        value, failure = pickle.loads(data)  # noqa: S301 - the user trusts the workers
        if failure is not None:
            raise failure
        return value

    def check(self) -> None:
        self._wait_for_workers(PATIENCE)

    def _wait_for_workers(self, seconds: float) -> int:
        """Return the number of threads of all workers. Raises WorkerError if there is none after `seconds`."""
        deadline = time.monotonic() + seconds
        while not (threads := sum(self._request("ncores").values())):
            if time.monotonic() > deadline:
                raise WorkerError(
                    f"--dask {self._address}: the scheduler has no workers.",
                    f"Start them with `dask worker {self._address} --nworkers auto --nthreads 1`.",
                )
            time.sleep(0.2)
        return int(threads)

    def _request(self, name: str, timeout: float = PATIENCE, **arguments: Any) -> Any:
        """Return the scheduler's response to a request. Unlike the methods of the client, it has a timeout."""
        try:
            if self._client.status != "running":
                raise ConnectionError("the connection is closed")
            return self._client.sync(getattr(self._client.scheduler, name), callback_timeout=timeout, **arguments)
        except Exception as error:  # each transport has its own errors
            raise self._unreachable(error) from error

    def _unreachable(self, error: Exception) -> WorkerError:
        return WorkerError(
            f"--dask {self._address}: cannot reach the scheduler ({str(error)[:200] or type(error).__name__}).",
            "Check the address, and that `dask scheduler` is running. For tls://, also check the certificates.",
        )

    def cancel(self) -> None:
        with contextlib.suppress(Exception):  # without a connection, the scheduler cancels the tasks itself
            self.executor.shutdown(wait=False)
        self.executor = self._client.get_executor(pure=False)

    def close(self) -> None:
        with contextlib.suppress(Exception):  # the same
            self._client.close(timeout=TIMEOUT)


def _check_certificates() -> None:
    """Raise UsageError unless Dask's configuration names certificates that this client can use."""
    from distributed import Security

    hint = (
        "Set DASK_DISTRIBUTED__COMM__TLS__CA_FILE, DASK_DISTRIBUTED__COMM__TLS__CLIENT__CERT and "
        "DASK_DISTRIBUTED__COMM__TLS__CLIENT__KEY to the paths of PEM files."
    )
    try:
        context = Security().get_connection_args("client")["ssl_context"]
    except (OSError, ValueError) as error:
        raise UsageError(f"--dask: cannot load the certificates for tls:// ({error}).", hint) from None
    if context is None:
        raise UsageError("--dask: tls:// needs a CA and a client certificate.", hint)


class _Call:
    """A task that runs when it is unpickled. Dask then handles only bytes, so that the scheduler does not need
    `auditor`, and a worker without it reports an error instead of losing its connection."""

    def __init__(self, *arguments: object) -> None:
        self._arguments = arguments

    def __reduce__(self) -> tuple[Any, ...]:
        return dask_tasks.run, self._arguments
