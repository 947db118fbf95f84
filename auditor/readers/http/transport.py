"""Send HTTP requests with limits on size and time.

Import this module only where a request is sent, because importing `requests` is slow.
"""

import ssl
import threading
import time
from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any, NamedTuple
from urllib.parse import urlencode

import msgspec
import requests
import urllib3
from requests.adapters import HTTPAdapter
from requests.utils import requote_uri

from auditor import __version__
from auditor.readers.http import trust
from auditor.readers.http.authentication import Authentication, require_recipient
from auditor.readers.http.errors import TransportError
from auditor.readers.http.response_store import Response

MAX_BYTES = 32 * 1024 * 1024
MAX_DOWNLOAD = 128 * 1024 * 1024
PATIENCE = 60.0
"""Seconds for a complete response. Without this limit, a server that sends single bytes could block the run forever."""
MAX_DOWNLOAD_SECONDS = 300.0
TIMEOUT = 20
"""Seconds to connect, and to wait for the next byte."""
_CHUNK_SIZE = 64 * 1024
_LIST_HEADERS = {"www-authenticate", "link"}
"""Headers that a response can contain several times. Their values form one list (RFC 9110, 5.3)."""
_REQUESTS_ERRORS: dict[type[Exception], type[requests.RequestException]] = {
    urllib3.exceptions.SSLError: requests.exceptions.SSLError,
    urllib3.exceptions.ProxyError: requests.exceptions.ProxyError,
    urllib3.exceptions.NewConnectionError: requests.ConnectionError,
    urllib3.exceptions.ConnectTimeoutError: requests.ConnectTimeout,
    urllib3.exceptions.ReadTimeoutError: requests.ReadTimeout,
}


class ResponseLimitExceeded(requests.RequestException):
    """The response is too large or takes too long."""


class ResponseTooLarge(ResponseLimitExceeded):
    """The response is above the size limit."""


class Form(dict[str, str]):
    """A request body that is sent as a form instead of JSON."""


class Session(requests.Session):
    """A session that ignores redirects. `requests` would otherwise read the body of a redirect completely, whatever its
    size."""

    def __init__(self) -> None:
        super().__init__()
        adapter = TlsAdapter()
        for scheme in ("http://", "https://"):  # the proxy for HTTP can use TLS too
            self.mount(scheme, adapter)

    def get_redirect_target(self, resp: requests.Response) -> None:
        return None


class TlsSettings(NamedTuple):
    """TLS settings: PEM texts, and the expected server name."""

    authority: str = ""
    """The certificate authority of the server. "" means those that the system trusts."""
    certificate: str = ""
    """The client certificate, or ""."""
    key: str = ""
    """The private key of the client certificate, or ""."""
    name: str = ""
    """The name that the certificate of the server must contain. "" means the host name of the URL."""

    def __repr__(self) -> str:
        return f"TlsSettings({self.name})"  # without the key


class TlsAdapter(HTTPAdapter):
    """Verifies the certificates of servers. Without an authority in `tls`, those of `trust.create_context` are trusted.

    An HTTPS proxy is never verified with the authority of the server.
    """

    def __init__(self, tls: TlsSettings = TlsSettings()) -> None:  # noqa: B008 - frozen
        self._tls = tls
        self._server_name: dict[str, Any] = {"server_hostname": tls.name} if tls.name else {}
        super().__init__()

    @cached_property
    def _context(self) -> ssl.SSLContext:
        tls = self._tls
        context = trust.create_context_for(tls.authority) if tls.authority else trust.create_context()
        if tls.certificate:
            from auditor.readers.http.client_certificates import load_client_certificate  # slow to import

            load_client_certificate(context, tls.certificate, tls.key)
        return context

    def init_poolmanager(self, *sizes: Any, **settings: Any) -> None:
        super().init_poolmanager(*sizes, **{**settings, **self._server_name})

    def build_connection_pool_key_attributes(self, request: Any, verify: Any, cert: Any = None) -> Any:
        host, settings = super().build_connection_pool_key_attributes(request, True, cert)
        if host["scheme"] == "https":
            settings["ssl_context"] = self._context
        return host, settings

    def cert_verify(self, conn: Any, url: str, verify: Any, cert: Any) -> None:
        super().cert_verify(conn, url, True, cert)  # type: ignore[no-untyped-call]
        conn.ca_certs = None  # the context contains the authorities already

    def proxy_manager_for(self, proxy: str, **settings: Any) -> Any:
        if proxy.startswith("https:") and proxy not in self.proxy_manager:
            settings["proxy_ssl_context"] = trust.create_context()
        return super().proxy_manager_for(proxy, **settings, **self._server_name)


class HttpTransport:
    """Sends the requests of one thread over a persistent connection.

    Redirects are not followed, so credentials are sent to this server only. `proxy` is the URL of a proxy. "" means the
    proxy from the environment variables. `headers` are added to each request, and can contain a name several times.
    `connect_seconds` replaces TIMEOUT for opening a connection.

    Raises UsageError if the credentials belong to another server.
    """

    def __init__(
        self,
        url: str,
        authentication: Authentication,
        tls: TlsSettings = TlsSettings(),  # noqa: B008 - frozen
        proxy: str = "",
        headers: Sequence[tuple[str, str]] = (),
        connect_seconds: float | None = None,
    ) -> None:
        require_recipient(url, authentication)
        self._connect_seconds = connect_seconds
        self._authentication, self._added_headers = authentication, headers
        self._session = Session()
        self._session.headers["User-Agent"] = f"auditor/{__version__}"
        # prepare what all requests have in common only once, because it takes longer than a request
        self._request = self._session.prepare_request(requests.Request("GET", url.rstrip("/"), auth=_without_auth))
        self._url = str(self._request.url).rstrip("/")
        environment = self._session.merge_environment_settings(self._url, {}, None, None, None)
        self._session.proxies = environment["proxies"]
        self._session.trust_env = False
        self._headers = dict(self._request.headers)
        self._authority = "the certificate authority that is configured for this server" if tls.authority else ""
        if tls != TlsSettings():
            self._session.mount("https://", TlsAdapter(tls))
        if proxy:
            self._session.proxies = {"http": proxy, "https": proxy}

    def send(self, method: str, path: str, headers: Mapping[str, str], body: Any = None) -> Response:
        """Send a request. `body` is sent as JSON, or as a form if it is a Form. Raises TransportError."""
        response = self._send(method, path, headers, body)
        if response.status == 401 and self._authentication.renew(path, response.headers.get("www-authenticate", "")):
            return self._send(method, path, headers, body)
        return response

    def _send(self, method: str, path: str, headers: Mapping[str, str], body: Any) -> Response:
        authorization = self._authentication.authorization(path)
        request_headers = {"Authorization": authorization} if authorization else {}
        data = None
        if isinstance(body, Form):
            request_headers["Content-Type"], data = "application/x-www-form-urlencoded", urlencode(body).encode()
        elif body is not None:
            request_headers["Content-Type"], data = "application/json", msgspec.json.encode(body)
        if data is not None or method not in {"GET", "HEAD"}:
            request_headers["Content-Length"] = str(len(data or b""))
        all_headers: Mapping[str, str] = {**self._headers, **headers, **request_headers}
        if self._added_headers:
            repeatable = urllib3.HTTPHeaderDict(all_headers)
            for name, value in self._added_headers:
                repeatable.add(name, value)
            all_headers = repeatable
        try:
            pool, start = self._connection_pool
            response = pool.urlopen(
                method,
                requote_uri(start + path),
                data,
                all_headers,
                retries=False,
                redirect=False,
                assert_same_host=False,
                timeout=urllib3.Timeout(connect=self._connect_seconds or TIMEOUT, read=TIMEOUT),
                preload_content=False,
                decode_content=False,
            )
            try:
                result = _read_response(response, MAX_BYTES, PATIENCE)
            finally:
                response.close()
                response.release_conn()
        except requests.RequestException as error:
            raise to_transport_error(error, self._url) from None
        except urllib3.exceptions.HTTPError as error:
            raise to_transport_error(_to_requests_error(error), self._url, authority=self._authority) from None
        return reject_echoed_secret(result, authorization.partition(" ")[2])

    @cached_property
    def _connection_pool(self) -> tuple[urllib3.HTTPConnectionPool, str]:
        """Return the connection pool and the prefix of each request target. Some proxies require an absolute URL there.

        The result is cached, because creating it takes as long as a request. Raises RequestException, OSError, TransportError.
        """
        session, settings = self._session, {"verify": self._session.verify, "cert": self._session.cert}
        adapter: Any = session.get_adapter(self._url)
        pool = adapter.get_connection_with_tls_context(self._request, proxies=session.proxies, **settings)
        adapter.cert_verify(pool, self._url, **settings)
        return pool, adapter.request_url(self._request, session.proxies).rstrip("/")


_thread_local = threading.local()


def download(address: str, headers: Mapping[str, str] | None = None) -> Response:
    """Return the content at a URL that a server returned. The request contains no credentials. Raises
    TransportError."""
    if not hasattr(_thread_local, "session"):
        _thread_local.session = Session()
    session: Session = _thread_local.session  # keeps its connections open
    session.cookies.clear()
    try:
        with session.get(
            address, headers=headers, auth=_without_auth, allow_redirects=False, stream=True, timeout=TIMEOUT
        ) as response:
            return _read_response(response.raw, MAX_DOWNLOAD, MAX_DOWNLOAD_SECONDS)
    except requests.RequestException as error:
        raise to_transport_error(error, address, "the server that stores it") from None


def post(address: str, body: bytes, kind: str) -> Response:
    """Send bytes with POST, without credentials. Redirects are not followed. Raises TransportError."""
    try:
        with (
            Session() as session,
            session.post(
                address,
                data=body,
                headers={"Content-Type": kind, "User-Agent": f"auditor/{__version__}"},
                auth=_without_auth,
                allow_redirects=False,
                stream=True,
                timeout=TIMEOUT,
            ) as response,
        ):
            return _read_response(response.raw, MAX_BYTES, PATIENCE)
    except requests.RequestException as error:
        raise to_transport_error(error, address) from None


def _read_response(response: urllib3.BaseHTTPResponse, limit: int, patience: float) -> Response:
    """Read a complete response. Raises RequestException."""
    headers = {name.lower(): value for name, value in response.headers.items()}
    for name in _LIST_HEADERS & headers.keys():
        headers[name] = ", ".join(response.headers.getlist(name))
    return Response(response.status, headers, _read_body(response, limit, patience))


def read_body(response: requests.Response, limit: int, patience: float) -> bytes:
    """Return the body of a response. Raises RequestException above `limit` bytes or after `patience` seconds."""
    return _read_body(response.raw, limit, patience)


def _read_body(response: urllib3.BaseHTTPResponse, limit: int, patience: float) -> bytes:
    until, parts, size = time.monotonic() + patience, [], 0
    while part := _read_chunk(response):
        size += len(part)
        parts.append(part)
        if size > limit:
            raise ResponseTooLarge(f"the response is larger than {limit // 1024 // 1024} MB")
        if time.monotonic() > until:
            raise ResponseLimitExceeded(f"the response was incomplete after {patience:.0f} s")
    return b"".join(parts)


def _read_chunk(response: urllib3.BaseHTTPResponse) -> bytes:
    """Return the bytes that have arrived, or b"" at the end. (`iter_content` waits until a chunk is full.)"""
    try:
        piece: bytes = response.read1(_CHUNK_SIZE, decode_content=True)
    except urllib3.exceptions.DecodeError as error:
        raise requests.exceptions.ContentDecodingError(error) from None
    except (urllib3.exceptions.HTTPError, OSError) as error:
        raise requests.ConnectionError(error) from None
    return piece


def _to_requests_error(error: Exception) -> requests.RequestException:
    """Convert an error of urllib3 to the corresponding error of requests, whose name appears in messages."""
    for kind, name in _REQUESTS_ERRORS.items():
        if isinstance(error, kind):
            return name(error)
    return requests.ConnectionError(error)


def reject_echoed_secret(response: Response, secret: str) -> Response:
    """Return the response. Raises TransportError if it contains the secret that was sent."""
    if secret and secret.encode() in response.body:
        raise TransportError("the response contains the credentials and was discarded")
    return response


def to_transport_error(
    error: requests.RequestException, url: str, host: str = "the server", authority: str = ""
) -> TransportError:
    """Convert an error of requests. The text of the error is omitted, because it can contain a signed URL."""
    if untrusted := trust.find_certificate_error(error, url, authority):
        return untrusted
    if isinstance(error, ResponseLimitExceeded):
        return TransportError(str(error), too_large=isinstance(error, ResponseTooLarge))
    again = isinstance(error, (requests.ConnectionError, requests.Timeout))
    return TransportError(f"{host} could not be reached ({type(error).__name__})", is_retryable=again)


def _without_auth(request: requests.PreparedRequest) -> requests.PreparedRequest:
    """Send the request without authentication. Without an `auth` function, requests reads credentials from ~/.netrc."""
    return request
