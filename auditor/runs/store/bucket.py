"""A run store in a bucket: AWS, Google Cloud, Azure, or a server with the S3 API."""

import re
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from auditor.errors import StoreError
from auditor.installation import extra_hint
from auditor.runs.store import bucket_errors, credentials

if TYPE_CHECKING:
    import tenacity
    from obstore.store import ObjectStore


MAX_PARALLEL = 16
"""Maximum number of parallel requests."""
REQUEST_TIMEOUT = 60
"""Seconds for one request."""
CALL_TIMEOUT = 900
"""Seconds for all requests of one call."""
ATTEMPTS = 4
CONFLICT_ATTEMPTS = 8
"""How often an object is written again because another write to it was in progress. The waits add up to 13 seconds."""
_PAGE = 1000


class Bucket:
    """Objects in a bucket, through obstore (the extra `store`). The location is SCHEME://BUCKET/PATH."""

    def __init__(self, location: str) -> None:
        self.scheme, _, rest = location.partition("://")
        self.bucket, *folders = rest.rstrip("/").split("/")
        if not self.bucket or re.search(r"[@?#:\s]", rest) or {"", ".", ".."} & set(folders):
            raise StoreError(
                f"{self.scheme}://…: this is not a valid bucket name",  # the rest can contain a secret
                f"Use {self.scheme}://BUCKET/PATH. Set credentials as environment variables.",
            )
        self.name = f"{self.scheme}://{rest}".rstrip("/")
        try:
            import obstore
        except ImportError:
            hint = extra_hint("store")
            raise StoreError(
                f"Store {self.name}: buckets require the package obstore, which is not installed.", hint
            ) from None
        self._api = obstore
        self._rejections = (obstore.exceptions.AlreadyExistsError, obstore.exceptions.PreconditionError)
        self._store = self._connect("/".join(folders))

    def _connect(self, prefix: str) -> ObjectStore:
        from obstore import store

        kinds: dict[str, Any] = {"s3": store.S3Store, "gs": store.GCSStore, "az": store.AzureStore}
        credential_options = credentials.bucket_options(self.scheme)
        try:
            connected: ObjectStore = kinds[self.scheme](
                self.bucket,
                prefix=prefix or None,
                client_options={
                    "timeout": timedelta(seconds=REQUEST_TIMEOUT),
                    "connect_timeout": timedelta(seconds=min(REQUEST_TIMEOUT, 10)),
                    "allow_http": credentials.endpoint().startswith("http://"),
                },
                retry_config={"max_retries": ATTEMPTS - 1, "retry_timeout": timedelta(seconds=2 * REQUEST_TIMEOUT)},
                **credential_options,
            )
        except (self._api.exceptions.BaseError, ValueError) as error:
            raise self._store_error(error, "read") from None
        return connected

    def read(self, path: str) -> bytes | None:
        """See Objects."""
        try:
            return bytes(self._api.get(self._store, path).bytes())
        except FileNotFoundError as error:
            if bucket_errors.is_missing_bucket(str(error)):
                raise self._store_error(error, "read") from None
            return None
        except self._api.exceptions.BaseError as error:
            raise self._store_error(error, "read") from None

    def read_all(self, paths: Iterable[str]) -> Iterator[bytes | None]:
        """See Objects."""
        return self._run_in_parallel(self.read, paths)

    def create(self, path: str, data: bytes) -> bool:
        """See Objects."""
        import tenacity

        retrying = tenacity.Retrying(
            retry=self._should_retry,
            stop=tenacity.stop_after_attempt(CONFLICT_ATTEMPTS),
            wait=tenacity.wait_exponential(multiplier=0.1),
            reraise=True,
        )
        try:
            return retrying(self._create_once, path, data)
        except (self._api.exceptions.BaseError, FileNotFoundError) as error:
            raise self._store_error(error, "write") from None

    def _create_once(self, path: str, data: bytes) -> bool:
        try:
            self._api.put(self._store, path, data, mode="create", use_multipart=False)
        except self._rejections as error:
            # a conflict with a simultaneous write does not mean that the object exists
            if bucket_errors.is_conflict(str(error)) and not self._exists(path):
                raise
            return False
        return True

    def _should_retry(self, state: tenacity.RetryCallState) -> bool:
        """Return whether a write had a conflict, or was interrupted in one of its first attempts."""
        error = state.outcome.exception() if state.outcome else None
        if isinstance(error, self._rejections):
            return True
        is_interrupted = isinstance(error, self._api.exceptions.BaseError) and bucket_errors.is_interrupted(str(error))
        return is_interrupted and state.attempt_number < ATTEMPTS

    def replace(self, path: str, data: bytes) -> None:
        """See Objects."""
        try:
            self._api.put(self._store, path, data, use_multipart=False)
        except (self._api.exceptions.BaseError, FileNotFoundError) as error:
            raise self._store_error(error, "write") from None

    def _exists(self, path: str) -> bool:
        try:
            self._api.head(self._store, path)
        except FileNotFoundError:
            return False
        except self._api.exceptions.BaseError as error:
            raise self._store_error(error, "read") from None
        return True

    def create_all(self, objects: Iterable[tuple[str, bytes]]) -> None:
        """See Objects."""
        deque(self._run_in_parallel(lambda entry: self.create(*entry), objects), 0)

    def names(self, folder: str) -> Iterator[str]:
        """See Objects."""
        deadline = time.monotonic() + CALL_TIMEOUT
        paths = []
        try:
            for page in self._api.list(self._store, folder, chunk_size=_PAGE):
                paths += [entry["path"] for entry in page]
                self._check_deadline(deadline, len(paths))
        except (self._api.exceptions.BaseError, FileNotFoundError) as error:
            raise self._store_error(error, "list") from None
        return iter(sorted(paths))

    def remove(self, paths: Iterable[str]) -> None:
        """See Objects."""
        deque(self._run_in_parallel(self._remove, paths), 0)

    def _remove(self, path: str) -> None:
        try:
            self._api.delete(self._store, path)
        except FileNotFoundError:
            pass
        except self._api.exceptions.BaseError as error:
            raise self._store_error(error, "remove") from None

    def _run_in_parallel[T, R](self, function: Callable[[T], R], items: Iterable[T]) -> Iterator[R]:
        """Call a function for each item and yield the results in order. Some calls start before their result is
        requested."""
        deadline = time.monotonic() + CALL_TIMEOUT
        pool = ThreadPoolExecutor(MAX_PARALLEL)
        try:
            for count, result in enumerate(pool.map(function, items, buffersize=2 * MAX_PARALLEL), 1):
                yield result
                self._check_deadline(deadline, count)
        finally:
            pool.shutdown(wait=False, cancel_futures=True)

    def _check_deadline(self, deadline: float, count: int) -> None:
        """Raise StoreError if the call takes too long."""
        if time.monotonic() > deadline:
            raise StoreError(
                f"Store {self.name}: the bucket is too slow, with {count:,} responses in {CALL_TIMEOUT // 60} minutes.",
                "Check the network connection, or use a bucket in a closer region.",
            )

    def _store_error(self, error: Exception, operation: str) -> StoreError:
        return bucket_errors.store_error(self.name, error, operation, REQUEST_TIMEOUT)
