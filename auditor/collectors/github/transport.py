"""Send requests to GitHub. Import this module only to send requests, because importing `requests` is slow."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from urllib.parse import urljoin, urlsplit

from auditor.collectors.github.credentials.auth import Credentials
from auditor.collectors.github.diagnostics.summary import RequestSummary
from auditor.collectors.github.response_texts import without_values
from auditor.readers.http.address import path_on_server
from auditor.readers.http.errors import TransportError
from auditor.readers.http.redirects import MAX_REDIRECTS
from auditor.readers.http.response_store import Response
from auditor.readers.http.transport import HttpTransport

API_VERSION = "2022-11-28"
"""Pinned, because version 2026-03-10 omits `merge_commit_sha`."""
_summaries: list[RequestSummary] = []


@contextmanager
def summarize_requests() -> Iterator[RequestSummary]:
    """Return a summary of the requests that all threads send while the context is open."""
    summary = RequestSummary()
    _summaries.append(summary)
    try:
        yield summary
    finally:
        _summaries.remove(summary)


class _Login:
    """The authentication with a token, or with the current token of an App's installation."""

    def __init__(self, url: str, credentials: Credentials) -> None:
        self.url, self.credentials = url, credentials
        self.name, self.audience, self.recipient = credentials.name, credentials.audience, credentials.recipient

    def authorization(self, path: str) -> str:
        token = self.credentials.token
        if self.credentials.app and not token:
            from auditor.collectors.github.credentials.installation import installation_token

            token = installation_token(self.url, self.credentials)
        return f"token {token}" if token else ""

    def renew(self, path: str, challenge: str) -> bool:
        return False


class GithubTransport:
    """A persistent connection for one thread. Raises UsageError for invalid credentials, and TransportError."""

    def __init__(self, url: str, credentials: Credentials) -> None:
        for summary in _summaries:
            summary.add_connection(url, credentials)
        login, address = _Login(url, credentials), urlsplit(url)
        self._url, self._root = url, address.path
        self._http = HttpTransport(f"{address.scheme}://{address.netloc}", login)
        login.authorization("")  # an App without an installation fails before the first request

    def send(self, method: str, path: str, headers: Mapping[str, str], body: Any = None) -> Response:
        """Send a request, and follow the redirects of a renamed repository. Raises TransportError."""
        headers = {**headers, "X-GitHub-Api-Version": API_VERSION}
        for _ in range(MAX_REDIRECTS):
            response = self._send_once(method, path, headers, body)
            if response.status == 202 and method == "GET":
                raise TransportError("the response is not ready yet")
            if response.status != 301 or "location" not in response.headers:
                return response._replace(body=without_values(path, response.body))
            path = path_on_server(urljoin(self._url + path, response.headers["location"]), self._url)
            if not path:
                raise TransportError("the request was redirected to another server")
        raise TransportError("it redirects too many times")

    def _send_once(self, method: str, path: str, headers: Mapping[str, str], body: Any) -> Response:
        # on Enterprise Server, GraphQL is not below the root of the REST API
        root = self._root.removesuffix("/v3") if path == "/graphql" else self._root
        response = None
        try:
            response = self._http.send(method, root + path, headers, body)
        finally:
            for summary in _summaries:
                summary.add_request(path, body, response)
        return response
