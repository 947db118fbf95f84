"""The HTTP side of the fake server: requests, responses and errors."""

import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

HTML = (
    b"<!DOCTYPE html><html><title>Unicorn! &middot; GitHub</title><h1>No server is currently available to "
    b"service your request.</h1></html>"
)

SECONDARY = {
    "status": 403,
    "message": "You have exceeded a secondary rate limit. Please wait a few minutes before you try again.",
    "headers": {"Retry-After": "1"},
}
"""For `github.order("*", **SECONDARY, times=1)`. GitHub also reports this limit with status 429, and without
Retry-After."""


@dataclass
class Request:
    """A line of the log.

    `secret`: whether it had an Authorization header; `cost`: how much of the quota it used.
    """

    method: str
    path: str
    secret: bool
    status: int = 0
    cost: int = 0

    @property
    def counted(self) -> bool:
        return self.cost > 0


@dataclass
class Fault:
    """An error for matching paths. It occurs `times` times (None: always), after `after` successful responses."""

    path: str
    times: int | None = None
    after: int = 0
    status: int | None = None
    message: str = "Server Error"
    headers: dict[str, str] = field(default_factory=dict)
    html: bool = False
    truncated: bool = False
    redirect: str = ""
    endless: bool = False
    body: Any = None
    """The body to return instead."""
    errors: list[Any] = field(default_factory=list)
    """The errors of a GraphQL response, in addition to its data."""
    drip: float = 0.0
    """Seconds between two bytes."""


@dataclass
class Quota:
    """The remaining quota of a token until `reset`, in seconds since 1970."""

    limit: int
    reset: int
    resource: str = "core"
    used: int = 0

    @property
    def shown(self) -> dict[str, int]:
        return {
            "limit": self.limit,
            "used": self.used,
            "remaining": max(0, self.limit - self.used),
            "reset": self.reset,
        }


@dataclass
class Answer:
    status: int
    headers: dict[str, str]
    body: bytes
    cost: int = 0
    drip: float = 0.0


def spoiled(fault: Fault, answer: Answer) -> Answer:
    """Return the response with the error."""
    if fault.html:  # an outage page has nothing to be revalidated by
        headers = {name: value for name, value in answer.headers.items() if name != "ETag"} | {
            "Content-Type": "text/html"
        }
        answer = replace(answer, headers=headers, body=HTML)
    return replace(
        answer, body=answer.body[: len(answer.body) // 2] if fault.truncated else answer.body, drip=fault.drip
    )


def read_body(handler: BaseHTTPRequestHandler) -> bytes:
    """Return the body of a request. `gh` sends its standard input in chunks."""
    if handler.headers.get("Transfer-Encoding") != "chunked":
        return handler.rfile.read(int(handler.headers.get("Content-Length") or 0))
    body = b""
    while size := int(handler.rfile.readline(), 16):
        body += handler.rfile.read(size + 2)[:size]
    handler.rfile.readline()
    return body


def listen(answer: Callable[[BaseHTTPRequestHandler], Answer]) -> ThreadingHTTPServer:
    """Start a server on a free loopback port that uses `answer` for all requests."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True
        wbufsize = -1  # one packet an answer

        def log_message(self, *args: object) -> None:
            pass

        def do_GET(self) -> None:
            got = answer(self)
            self.send_response(got.status)
            for name, value in got.headers.items():
                self.send_header(name, value)
            if got.status != 304:
                self.send_header("Content-Length", str(len(got.body)))
            self.end_headers()
            if got.drip:
                for place in range(len(got.body)):
                    self.wfile.write(got.body[place : place + 1])
                    self.wfile.flush()
                    time.sleep(got.drip)
            else:
                self.wfile.write(got.body)

        do_POST = do_PATCH = do_PUT = do_DELETE = do_GET  # noqa: N815

    class Server(ThreadingHTTPServer):
        daemon_threads = True
        block_on_close = False  # kept-alive connections end with the process
        request_queue_size = 128

        def handle_error(self, request: object, client_address: object) -> None:
            """A client that hangs up is nothing to report; anything else is."""
            if not isinstance(sys.exception(), ConnectionError):
                super().handle_error(request, client_address)  # type: ignore[arg-type]

    return Server(("127.0.0.1", 0), Handler)
