"""Send a request to a secret URL, with a time limit."""

import queue
import re
import threading
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from auditor.readers.http.authentication import ANONYMOUS
from auditor.readers.http.client import Client, Server
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse
lazy from auditor.readers.http.transport import HttpTransport

TIMEOUT = 30.0
"""Seconds for the complete request."""
MAX_RATE_LIMIT = 10.0
"""Maximum number of seconds to wait for a rate limit."""
_ERROR_CODE = re.compile(rb"[a-z]+(_[a-z]+){1,6}")
"""An error code in a response, such as `invalid_payload` or `no_service`."""


def post(url: str, body: Any) -> None:
    """Send a notification. Raises RequestError, whose text contains no part of the URL."""
    parts = urlsplit(url)
    server = Server(
        f"{parts.scheme}://{parts.netloc}",
        "the webhook",
        "AUDITOR_NOTIFY_URL",
        max_wait=MAX_RATE_LIMIT,
        has_secret_url=True,
    )
    answer = _send_in_time(server, urlunsplit(("", "", parts.path or "/", parts.query, "")), body)
    if 200 <= answer.status < 300 and b"delivery failed" not in answer.body:  # Teams also returns errors with 200
        return
    word = _ERROR_CODE.fullmatch(answer.body.strip())
    detail = f" ({word[0].decode()})" if word and word[0].decode() not in url else ""
    raise RequestError(
        f"the webhook returned status {answer.status}{detail}", _hint(answer.status), status=answer.status
    )


def _hint(status: int) -> str:
    if 300 <= status < 400:
        return "Redirects are not followed. Set AUDITOR_NOTIFY_URL to the new URL."
    if status == 400:
        return "Set AUDITOR_NOTIFY_FORM to the format that the webhook expects: slack, teams or json."
    return "Check that the webhook in AUDITOR_NOTIFY_URL still exists." if status in {401, 403, 404, 410} else ""


def _send_in_time(server: Server, path: str, body: Any) -> StoredResponse:
    """Send the request in a thread, and abandon it after `TIMEOUT` seconds. Neither the DNS lookup nor a response that
    arrives byte by byte has a time limit of its own."""
    client = Client(server, ANONYMOUS, None, lambda: HttpTransport(server.url, ANONYMOUS))
    outcome: queue.SimpleQueue[StoredResponse | Exception] = queue.SimpleQueue()

    def send() -> None:
        try:
            outcome.put(client.send("POST", path, body))
        except Exception as error:  # raised in the calling thread, without its text
            outcome.put(error)

    threading.Thread(target=send, name="notify", daemon=True).start()
    try:
        result = outcome.get(timeout=TIMEOUT)
    except queue.Empty:
        client.stopped.set()
        raise RequestError(f"the webhook did not respond within {TIMEOUT:.0f} seconds") from None
    if isinstance(result, RequestError):
        raise result
    if isinstance(result, Exception):  # its text can contain the URL
        raise RequestError(f"the request failed ({type(result).__name__})") from None
    return result
