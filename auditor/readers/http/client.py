"""Send requests to one server from several threads, with stored responses, rate limits and retries.

    server = Server("https://registry.example.com", "the registry", option="sources.registry.url")
    login = authentication.read_token("REGISTRY_TOKEN", "REGISTRY_URL")
    client = Client(server, login, context.answers, lambda: HttpTransport(server.url, login))
    for answer in client.pages("/v2/my-org/app/tags/list?n=100"):
        recorded = context.answered(answer, client.decode(answer), uri=client.address(answer))

Each request is sent once, and its response is stored. A response with an error status, such as 404, is returned like
any other: the collector decides what it means. RequestError is raised if there is no usable response.

To change something on the server, use `client.send("POST", "/hooks", {"text": "..."})`.
"""

import hashlib
import os
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol
from urllib.parse import urljoin, urlsplit

import msgspec
from msgspec import UNSET, UnsetType

from auditor.errors import UsageError
from auditor.model.question import AnswerType
from auditor.readers.http import rate_limits
from auditor.readers.http.address import path_on_server
from auditor.readers.http.authentication import Credentials
from auditor.readers.http.errors import RETRY_HINT, CertificateError, RequestError, TransportError
from auditor.readers.http.pagination import make_links_relative, may_have_new_successor, next_page_url
from auditor.readers.http.redirects import TO_CONTENT, TO_SAME_RESOURCE, follow_redirects
from auditor.readers.http.response_store import KEPT_HEADERS, Response, ResponseStore, StoredResponse

if TYPE_CHECKING:
    import tenacity

MAX_PAGES = 200
MAX_CONCURRENT = 2
"""Requests that may run against one server at the same time."""
ATTEMPTS = 5
ATTEMPTS_TIMED_OUT = 3
"""Attempts for a query that timed out on the server. Fewer, because it probably takes as long the next time."""
_NO_FOLDER = Path(os.devnull)
"""The folder of a client that does not store responses."""
_SERVER_ERRORS = frozenset({500, 502, 503, 504})
_BODY_HEADERS = frozenset({"content-type", "docker-content-digest", "etag"})
"""Headers that describe the stored body, so that status 304 does not replace them."""
_IDEMPOTENT_METHODS = frozenset({"GET", "PUT", "PATCH", "DELETE"})
"""Methods that can be sent again if it is unknown whether the first request arrived: the effect is the same."""


class Transport(Protocol):
    """Sends the requests of one thread. Implemented by `auditor.readers.http.transport.HttpTransport` or for a certain
    product."""

    def send(self, method: str, path: str, headers: Mapping[str, str], body: Any = None) -> Response:
        """Send a request. `path` is relative to the URL of the server, and `body` is sent as JSON.

        Raises TransportError, or UsageError for unusable credentials.
        """


class Observer(Protocol):
    """Follows the requests for one piece of work, and decides which stored responses are recent enough."""

    def may_reuse(self, stored: StoredResponse) -> bool:
        """Return whether to use a stored response without a request."""

    def record_response(self, answer: StoredResponse, stored: StoredResponse | None) -> None:
        """Record a response from the server. `stored` is the previous response."""

    def record_error(self, error: RequestError) -> None:
        """Record a request without a usable response."""


@dataclass(frozen=True)
class Server:
    """Settings of one server."""

    url: str
    """The prefix of every path, without a trailing `/`."""
    name: str
    """The name in messages, such as `GitHub`."""
    option: str
    """The option of auditor.yaml that contains the URL."""
    headers: Mapping[str, str] = field(default_factory=dict)
    """Headers of every request."""
    delay: Callable[[Response], float] = rate_limits.limit_delay
    """Called for each response. Returns the seconds until its rate limit has passed, or 0 if it reports none."""
    max_wait: float = rate_limits.MAX_WAIT
    """The longest rate limit to wait for, in seconds."""
    has_secret_url: bool = False
    """Whether the URL itself is a credential. If so, messages do not contain it."""
    key_prefix: str = ""
    """A prefix for the keys of stored responses, for products with many servers. Example: `ghcr.io`."""
    kept_headers: frozenset[str] = KEPT_HEADERS
    """Headers to store with a response, in lower case."""
    max_concurrent: int = MAX_CONCURRENT
    """Requests that may run at the same time."""
    first_attempts: int = ATTEMPTS
    """Attempts for a request while the server has never responded."""
    follows_redirects: bool = False
    """Whether to follow the redirects of all GET requests, not only those for immutable content."""
    has_failed: Callable[[StoredResponse], bool] = lambda _: False
    """Returns whether a response with status 200 shows a failure of the server. It is repeated like status 502."""
    locate: Callable[[str], str] = lambda _: ""
    """Returns the `Outage.place` of a path. Empty if each failed request becomes a gap."""
    reduce: Callable[[str, bytes], bytes] = lambda _, body: body
    """Returns what is kept of a body, for the key of a request. A second call must change nothing."""


@dataclass(frozen=True)
class _Request:
    """A request and the rules for storing and repeating it."""

    method: str
    path: str
    key: str
    """The key of the stored response."""
    body: Any = None
    version: str = ""
    """The version of immutable content. The server may redirect such a request to another host."""
    path_has_version: bool = False
    """Whether the path contains the version."""
    is_stored: bool = True
    """Whether to store the response."""
    is_repeatable: bool = True
    """Whether to repeat the request if it is unknown whether the first one arrived."""
    replaces_stored: bool = False
    """Whether to delete the previously stored response."""
    page_size: int | None = None
    """For a page of a list, the number of entries on a full page, or 0 if it is unknown."""

    def is_conditional(self, stored: StoredResponse) -> bool:
        """Return whether status 304 would prove that the stored response is still valid."""
        if self.version or self.method != "GET" or "etag" not in stored.headers:
            return False
        return self.page_size is None or not may_have_new_successor(stored, self.page_size)


class _RetryLater(Exception):
    """The server asks for a later attempt, after `wait` seconds. 0 means the usual pause between attempts."""

    def __init__(self, answer: StoredResponse, wait: float = 0.0) -> None:
        super().__init__("busy")
        self.answer, self.wait = answer, wait


class Client:
    """Sends requests to one server and stores the responses.

    `connect` creates the transport of a thread. Without `answers`, responses are not stored. `observer` returns the
    observer of the current thread.

    - `audience`: identifies the server and the credentials. Stored responses are reused only for the same audience.
    - `limited_until`: when the rate limit that stopped the client ends, in seconds since 1970; otherwise 0.
    - `is_rejected`: whether the server has rejected the credentials.
    - `untrusted`: why the certificate of the server is not trusted, or None.
    """

    def __init__(
        self,
        server: Server,
        credentials: Credentials,
        answers: ResponseStore | None,
        connect: Callable[[], Transport],
        observer: Callable[[], Observer | None] = lambda: None,
    ) -> None:
        self.limited_until = 0.0
        self.is_rejected = False
        self.untrusted: CertificateError | None = None
        self._observer = observer
        self.server = server
        self.answers = answers or ResponseStore(_NO_FOLDER)
        self.audience = hashlib.sha256(f"{server.url} {credentials.audience}".encode()).hexdigest()[:16]
        self.is_anonymous = not credentials.audience
        self.requests = 0
        self.stopped = threading.Event()
        self._credentials_name = credentials.name
        self._connect = connect
        self._thread_local = threading.local()
        self._slots = threading.BoundedSemaphore(server.max_concurrent)
        self._backoff = rate_limits.Backoff(self.stopped, server.max_wait)
        self._credentials_accepted = False
        self._stop_reason: tuple[str, str] | None = None

    def get(self, path: str) -> StoredResponse:
        """Return the response for `path`, which may contain a query string. Raises RequestError."""
        return self._request(_Request("GET", path, self._key("GET", path)))

    def get_current(self, path: str, key: str) -> StoredResponse:
        """Return the current response for `path`. It replaces the response stored under `key`.

        Use this for content that differs each time, or that moves to other paths. Raises RequestError.
        """
        return self._request(_Request("GET", path, self._key("GET", key), replaces_stored=True))

    def pages(
        self,
        path: str,
        following: Callable[[StoredResponse], str] | None = None,
        *,
        max_pages: int = 0,
        page_size: int = 0,
    ) -> Iterator[StoredResponse]:
        """Yield every page of a list.

        `following` returns the path or URL of the next page, or "" after the last one. By default, this is the header
        `Link` (RFC 8288). `max_pages` replaces the default limit. `page_size` is the number of entries on a full page,
        if the server guarantees it. It allows a conditional request for the last page. Raises RequestError.
        """
        current_path, limit = path, max_pages or MAX_PAGES
        for _ in range(limit):
            answer = self._request(_Request("GET", current_path, self._key("GET", current_path), page_size=page_size))
            yield answer
            address = (following or next_page_url)(answer)
            if not address:
                return
            current_path = path_on_server(urljoin(self.server.url + current_path, address), self.server.url)
            if not current_path:
                raise RequestError(f"The link to the next page of {path} leads to another server.")
        raise RequestError(f"{path} has more than {limit} pages.")

    def query(self, path: str, body: Any, key: str, *, follows: str = "", once: bool = False) -> StoredResponse:
        """Send a POST request that changes nothing, and store the response under `key`.

        While `follows` has the value that was stored with the response, the request is not repeated. With `once`, the
        request has a single attempt, and a server error is returned like any other response. Raises RequestError.
        """
        return self._request(_Request("POST", path, self._key("POST", key), body, is_repeatable=not once), follows)

    def download(self, path: str, version: str) -> StoredResponse:
        """Return immutable content at `path`/`version`, also from another host.

        It is requested once. Only the latest version is stored. Raises RequestError.
        """
        return self._request(_Request("GET", f"{path}/{version}", self._key("GET", path), version=version), version)

    def get_content(self, path: str, digest: str) -> StoredResponse:
        """Return immutable content at a path that contains its digest, also from another host.

        It is requested once. The caller must verify the digest. Raises RequestError.
        """
        return self._request(
            _Request("GET", path, self._key("GET", path), version=digest, path_has_version=True), digest
        )

    def get_stored(self, path: str) -> StoredResponse | None:
        """Return the stored response for `path` without checking with the server whether it is still current."""
        stored = self._find_stored(self._key("GET", path))
        if stored is not None:
            self.answers.record_use(stored)
        return stored

    def has_stored_content(self, path: str, digest: str, size: int) -> bool:
        """Return whether the content that `get_content` would return is stored with this size, and record it as used by
        this run."""
        return self.answers.use_if_stored(self._key("GET", path), digest, size, self.audience)

    def store(self, path: str, answer: StoredResponse) -> None:
        """Store a response for a further path, because it also answers requests for that path."""
        answer = msgspec.structs.replace(answer, request=self._key("GET", path))
        self.answers.save(answer, self.audience)
        self.answers.record_use(answer)

    def send(self, method: str, path: str, body: Any = None) -> StoredResponse:
        """Send a request that changes something, or whose response is not worth storing.

        Redirects are not followed. A POST is repeated only if a rate limit rejected it. Raises RequestError.
        """
        key = self._key(method, path)
        return self._request_with_retries(
            _Request(method, path, key, body, is_stored=False, is_repeatable=method in _IDEMPOTENT_METHODS), None
        )

    def stop_with(self, stopped: threading.Event) -> None:
        """Use an event that stops several clients at once. Call this before the first request."""
        self.stopped, self._backoff = stopped, rate_limits.Backoff(stopped, self.server.max_wait)

    def resume(self) -> None:
        """Allow requests again if the rate limit that stopped them has ended."""
        if 0 < self.limited_until <= time.time() and not self.is_rejected:
            self._backoff = rate_limits.Backoff(self.stopped, self.server.max_wait)
            self._stop_reason, self.limited_until = None, 0.0

    def decode(self, answer: StoredResponse) -> Any:
        """Return the decoded JSON of a response. Raises RequestError for invalid JSON."""
        try:
            return msgspec.json.decode(answer.body)
        except msgspec.DecodeError, RecursionError:
            error = RequestError(
                f"The response to {_path_of(answer.request)} is not JSON.",
                f"Check that `{self.server.option}` is the API URL of {self.server.name}.",
                hint_type=self._option_type,
                status=answer.status,
                is_temporary=answer.status == 200,  # such as the maintenance page of a proxy
            )
            raise self.record_failure(error, answer.request) from None

    def record_failure(self, error: RequestError, key: str = "") -> RequestError:
        """Return an error after adding it to the outages of the run, if it is transient. `key`: that of the request."""
        path = key.partition(" ")[2].removeprefix(self.server.key_prefix)
        self.answers.outages.add(error, self.server.url + path, self.server.locate(path) if key else "")
        return error

    def address(self, answer: StoredResponse) -> str:
        """Return the URL of a response, for use as the URI of a source."""
        return self.server.url + answer.request.partition(" ")[2].removeprefix(self.server.key_prefix)

    def _key(self, method: str, path: str) -> str:
        """Return the key under which a response is stored."""
        return f"{method} {self.server.key_prefix}{path}"

    def _request(self, request: _Request, follows: str = "") -> StoredResponse:
        is_sent = self._stop_reason is None
        try:
            answer = self._find_or_request(request, follows)
        except RequestError as error:
            # After a rate limit, other credentials can repeat the work without the requests that were never sent.
            self.record_failure(error, request.key if is_sent else "")
            raise
        self.answers.outages.unanswered.pop(self.address(answer), None)
        self.answers.record_use(answer)
        return answer

    def _find_stored(self, key: str) -> StoredResponse | None:
        """Return a stored response, reduced like a new one. Another program or version can have stored all of it."""
        stored = self.answers.find(key, self.audience)
        if stored is None or (body := self.server.reduce(key, stored.body)) == stored.body:
            return stored
        reduced = msgspec.structs.replace(stored, body=body)
        if not self.answers.replay:
            msgspec.structs.replace(self.answers, now=stored.given).save(reduced, self.audience, instead_of=stored)
        return reduced

    def _find_or_request(self, request: _Request, follows: str) -> StoredResponse:
        """Return the stored response if it is still valid, or request it."""
        stored = self._find_stored(request.key)
        if stored is not None and follows and stored.follows == follows:
            if not request.path_has_version or f"sha256:{stored.sha256}" == follows:
                return stored
            stored = stored if self.answers.replay else None  # the stored content does not match its digest
        if self.answers.replay:
            if stored is None and self.answers.is_damaged(request.key):
                reason = f"The recorded response to {_path_of(request.key)} was changed or is incomplete."
                raise RequestError(reason, "Record the responses again with `--record`, or restore the files.")
            if stored is None or (request.version and not request.path_has_version):
                path = _path_of(request.key)
                reason = f"The recorded responses do not contain {path}."
                self.answers.unrecorded.add(reason)
                raise RequestError(reason, "Record the responses again with `--record`.", unrecorded=path)
            return self._check_status(stored) if request.is_repeatable else stored
        if self.answers.offline:
            hint = "Omit `--offline`, or use `--replay DIR` with responses that `--record DIR` saved."
            raise RequestError("`--offline` prevents requests to servers.", hint)
        return self._request_observed(request, stored)

    def _request_observed(self, request: _Request, stored: StoredResponse | None) -> StoredResponse:
        """Send a request, unless the observer accepts the stored response."""
        observer = self._observer()
        if observer is None:
            return self._request_with_retries(request, stored)
        if stored is not None and not request.version and observer.may_reuse(stored):
            return stored
        try:
            answer = self._request_with_retries(request, stored)
        except RequestError as error:
            observer.record_error(error)
            raise
        observer.record_response(answer, stored)
        return answer

    def _request_with_retries(self, request: _Request, stored: StoredResponse | None) -> StoredResponse:
        """Send a request, with retries. Convert every failure to RequestError."""
        self._check_stopped()
        try:
            try:
                return self._attempt(request, stored)
            except (_RetryLater, TransportError) as error:
                return self._retry(error, request, stored)
        except _RetryLater as busy:
            if not busy.wait:
                return self._check_status(busy.answer)
            raise self._stop_for_limit(busy) from None
        except CertificateError as error:
            raise self._explain_certificate(error) from None
        except TransportError as error:
            address = urlsplit(self.server.url)
            # The port is named only for an outage. Other reasons are frozen, because confirmations cover them.
            named = address.netloc.rpartition("@")[2] if error.is_retryable else address.hostname
            host = self.server.name if self.server.has_secret_url else named
            reason = f"{host} did not respond{self._describe_path(' to ', request.key)}: {error}."
            hint = f"Check `{self.server.option}` and the network connection." if error.is_retryable else ""
            hint_type = self._option_type if error.is_retryable else UNSET
            raise RequestError(
                reason, hint, hint_type=hint_type, is_unreachable=error.is_retryable, too_large=error.too_large
            ) from None

    @property
    def _option_type(self) -> AnswerType | UnsetType:
        """The type of a hint that names the option of the server."""
        return "source" if self.server.option.startswith("sources.") else UNSET

    def _explain_certificate(self, error: CertificateError) -> RequestError:
        """Return the same error for all requests to a host. If it is this server, no further connection is opened."""
        is_own = error.host == urlsplit(self.server.url).hostname
        if is_own:
            self.untrusted = error
        host = self.server.name if self.server.has_secret_url else error.host
        reason = f"The certificate of {host} is not trusted: {error.cause}."
        return RequestError(reason, error.hint, is_unreachable=is_own)

    def _check_stopped(self) -> None:
        if reason := self._stop_reason:
            raise RequestError(*reason, is_stopped=True)

    def _retry(self, first_error: Exception, request: _Request, stored: StoredResponse | None) -> StoredResponse:
        """Repeat a request after its first attempt has failed with `first_error`."""
        import tenacity  # slow to import, and rarely needed

        first_errors = [first_error]

        def attempt() -> StoredResponse:
            if first_errors:
                raise first_errors.pop()
            return self._attempt(request, stored)

        return tenacity.Retrying(
            retry=tenacity.retry_if_exception(self._is_retryable),
            wait=_pause,
            stop=lambda state: _is_last_attempt(state) or self._has_never_responded(state.attempt_number),
            sleep=tenacity.sleep_using_event(self.stopped),
            reraise=True,
        )(attempt)

    def _has_never_responded(self, attempts: int) -> bool:
        return not self._credentials_accepted and attempts >= self.server.first_attempts

    def _describe_path(self, preposition: str, key: str) -> str:
        """Return the path of a request with a preposition, for messages. Return "" if the URL is secret."""
        return "" if self.server.has_secret_url else preposition + _path_of(key).removeprefix(self.server.key_prefix)

    def _check_status(self, answer: StoredResponse) -> StoredResponse:
        """Return the response, or raise RequestError for a server error that persisted over all attempts."""
        if answer.status in _SERVER_ERRORS:
            path = self._describe_path(" for ", answer.request)
            reason = f"{self.server.name} repeatedly returned status {answer.status}{path}."
            raise RequestError(reason, RETRY_HINT, status=answer.status, too_large=_is_query_timeout(answer))
        if self.server.has_failed(answer):
            reason = f"{self.server.name} repeatedly returned an error{self._describe_path(' for ', answer.request)}."
            raise RequestError(reason, RETRY_HINT, too_large=_is_query_timeout(answer), is_temporary=True)
        return answer

    def _stop_for_limit(self, busy: _RetryLater) -> RequestError:
        """Stop all further requests because of a rate limit that is too long to wait for."""
        end = time.time() + busy.wait
        problem = (
            f"The rate limit of {self.server.name} is exceeded"
            if busy.answer.status < 500
            else f"{self.server.name} does not accept requests"
        )
        hint = (
            "Run the command again after that time. It reuses the responses received so far."
            if self.answers.folder != _NO_FOLDER
            else ""
        )
        reason = f"{problem} until {rate_limits.format_reset(end)}."
        self._stop_reason, self.limited_until = (reason, hint), end
        return RequestError(reason, hint, is_stopped=True)

    def _attempt(self, request: _Request, stored: StoredResponse | None) -> StoredResponse:
        """Send a request once, and store its response. Raises _RetryLater, TransportError, RequestError and
        UsageError."""
        with self._slots:
            number = self._backoff.wait()
            if self.stopped.is_set():
                raise RequestError("The run was interrupted.")
            self._check_stopped()
            response = self._send(request, stored)
        self.requests += response.status != 304
        delay = self.server.delay(response)
        if response.status == 401 and self._credentials_name:
            raise self._credentials_error()
        self._credentials_accepted = True
        headers = self._select_headers(response)
        if response.status == 304 and stored is not None:
            return self._refresh(stored, headers)
        follows = request.version if response.status == 200 else ""
        body = self.server.reduce(request.key, response.body)
        answer = StoredResponse(request.key, response.status, body, headers, follows)
        if delay:
            raise _RetryLater(answer, self._backoff.record_limit(number, delay))
        self._backoff.record_success(number)
        if request.is_repeatable and (response.status in _SERVER_ERRORS or self.server.has_failed(answer)):
            raise _RetryLater(answer)
        if stored is not None and answer == msgspec.structs.replace(stored, given=""):
            self.answers.confirm(stored, self.audience)
        elif request.is_stored:
            replaced = request.replaces_stored or (request.version and not request.path_has_version)
            self.answers.save(answer, self.audience, instead_of=stored if replaced else None)
        return answer

    def _select_headers(self, response: Response) -> dict[str, str]:
        """Return the headers to store with a response."""
        return {
            name: make_links_relative(value, self.server.url) if name == "link" else value
            for name, value in response.headers.items()
            if name in self.server.kept_headers
        }

    def _refresh(self, stored: StoredResponse, headers: dict[str, str]) -> StoredResponse:
        """Return a response that the server has confirmed, with the headers of the confirmation (RFC 9111, 3.2)."""
        current = stored.headers | {name: value for name, value in headers.items() if name not in _BODY_HEADERS}
        if current == stored.headers:
            self.answers.confirm(stored, self.audience)
            return stored
        answer = msgspec.structs.replace(stored, headers=current)
        self.answers.save(answer, self.audience)
        return answer

    def _send(self, request: _Request, stored: StoredResponse | None) -> Response:
        if untrusted := self.untrusted:
            raise CertificateError(untrusted.host, untrusted.cause, untrusted.hint)
        headers = dict(self.server.headers)
        if stored is not None and request.is_conditional(stored):
            headers["If-None-Match"] = stored.headers["etag"]
        if not hasattr(self._thread_local, "transport"):
            self._thread_local.transport = self._connect()
        transport: Transport = self._thread_local.transport
        try:
            response = transport.send(request.method, request.path, headers, request.body)
        except TransportError as error:
            error.is_retryable &= request.is_repeatable
            raise
        if request.version:
            return follow_redirects(response, self.server.url, request.path, transport, {}, TO_CONTENT)
        if self.server.follows_redirects and request.method == "GET":
            return follow_redirects(response, self.server.url, request.path, transport, headers, TO_SAME_RESOURCE)
        return response

    def _is_retryable(self, error: BaseException) -> bool:
        if isinstance(error, _RetryLater):
            return error.wait <= self.server.max_wait
        return isinstance(error, TransportError) and error.is_retryable

    def _credentials_error(self) -> Exception:
        """Return the error for rejected credentials.

        Credentials that were never accepted end the run. If they expire during the run, only further requests fail.
        """
        credentials = f"the credentials in {self._credentials_name}"
        hint = "They have expired, were revoked, or belong to another server. Create new ones."
        self.is_rejected = True
        if not self._credentials_accepted:
            return UsageError(f"{self.server.name} rejected {credentials}.", hint)
        self._stop_reason = (f"{self.server.name} no longer accepts {credentials}.", hint)
        return RequestError(*self._stop_reason, is_stopped=True)


def _path_of(key: str) -> str:
    """Return the path in the key of a stored response."""
    return key.split(" ")[1]


def _is_last_attempt(state: tenacity.RetryCallState) -> bool:
    error = state.outcome.exception() if state.outcome is not None else None
    timed_out = isinstance(error, _RetryLater) and not error.wait and _is_query_timeout(error.answer)
    return state.attempt_number >= (ATTEMPTS_TIMED_OUT if timed_out else ATTEMPTS)


def _is_query_timeout(answer: StoredResponse) -> bool:
    """Return whether a failed query may have taken too long for the server."""
    return answer.status in {200, 502, 504} and answer.request.startswith("POST ")


def _pause(state: tenacity.RetryCallState) -> float:
    """Return the seconds between two attempts. 0 after a rate limit, because `rate_limits.Backoff` waits for all threads."""
    error = state.outcome.exception() if state.outcome is not None else None
    if isinstance(error, _RetryLater) and error.wait:
        return 0.0
    import tenacity

    return (tenacity.wait_exponential(multiplier=0.5, max=8) + tenacity.wait_random(0, 1))(state)
