"""Publish reports and comments on GitHub. These responses are not evidence and are not recorded."""

import re
from collections.abc import Iterator
from typing import Any

import msgspec

from auditor.collectors.github.credentials import limits
from auditor.collectors.github.credentials.auth import Credentials
from auditor.readers.http.authentication import ANONYMOUS
from auditor.readers.http.client import Client, Server
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text import redact
from auditor.words import sentence

MAX_DELAY = 60.0
"""Maximum number of seconds to wait for a limit to end."""
MAX_PAGES = 20
_HEADERS = {"Accept": "application/vnd.github+json"}


class GithubWriter:
    """A client for requests that change something. `app`: whether it uses a GitHub App."""

    def __init__(self, url: str, credentials: Credentials) -> None:
        from auditor.collectors.github.transport import GithubTransport

        self.app = bool(credentials.app)
        transport = GithubTransport(url, credentials)
        server = Server(url, "GitHub", "GITHUB_API_URL", headers=_HEADERS, delay=limits.delay, max_wait=MAX_DELAY)
        # the transport has the credentials, so that rejected ones raise RequestError here and do not end the run
        self._client = Client(server, ANONYMOUS, None, lambda: transport)

    def send(self, method: str, path: str, body: Any = None) -> Any:
        """Send a request and return the decoded JSON. Raises RequestError with GitHub's message and `status`."""
        return _decode_response(self._client.send(method, path, body))

    def pages(self, path: str) -> Iterator[Any]:
        """Yield the entries of a list. Raises RequestError."""
        for number in range(1, MAX_PAGES + 1):
            entries = self.send("GET", f"{path}?per_page=100&page={number}")
            if not isinstance(entries, list):
                raise RequestError("The response from GitHub is not a list.")
            yield from entries
            if len(entries) < 100:
                return


def _decode_response(response: StoredResponse) -> Any:
    try:
        value = msgspec.json.decode(response.body) if response.body.strip() else None
    except msgspec.DecodeError, RecursionError:
        value = None
    if 200 <= response.status < 300:
        return value
    text = value.get("message") if isinstance(value, dict) else ""
    message = redact.remove_secrets(re.sub(r"\s+", " ", str(text or ""))[:200])
    raise RequestError(
        sentence(f"GitHub returned status {response.status}" + (f": {message}" if message else "")),
        status=response.status,
        message=message,
    )
