"""A fake gocdnext server (v0.93) on a free loopback port.

Tests change its state through methods, and `auditor` reads the state over HTTP:

    with Gocdnext(now) as server:
        server.add_project("my-app", "https://github.com/my-org/my-app")
        server.apply({"prod.yaml": text})
        run = server.run_jobs(server.trigger("prod", by=server.root))
        server.vote(run.gate, by=server.root)

The methods are in `accounts.py`, `projects.py`, `runs.py` and `scheduler.py`. `team.py` adds a Git repository.
"""

import json
import threading
from datetime import datetime
from email.utils import formatdate
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from typing import Self
from urllib.parse import parse_qsl, unquote, urlsplit

from tests.servers import naming
from tests.servers.github.wire import Answer, Request, listen
from tests.servers.gocdnext.faults import Faults
from tests.servers.gocdnext.rest import Call
from tests.servers.gocdnext.scheduler import Scheduler
from tests.servers.gocdnext.state import Refused

API = "/api/v1"
LOGIN_PAGE = b"<!DOCTYPE html><html><title>Sign in</title><form method=post><input name=user></form></html>"
_ERRORS = {401: "not authenticated", 403: "forbidden", 500: "internal error"}


class Gocdnext(Scheduler):
    """The server listens inside a `with` block."""

    def __init__(self, now: datetime) -> None:
        super().__init__(now)
        self.faults = Faults()
        self.requests: list[Request] = []
        """All requests, with path and query."""
        self._defects: list[Exception] = []
        self._lock = threading.Lock()

    @property
    def url(self) -> str:
        """The address without `/api/v1`."""
        return f"http://127.0.0.1:{self._server.server_port}"

    def __enter__(self) -> Self:
        self._server = listen(self._answer)
        threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()
        naming.add_server("GOCDNEXT_SERVER_URL", self.url)
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        """Stop the server, and raise the first exception of the fake itself, which the client got as status 500."""
        naming.remove_server("GOCDNEXT_SERVER_URL", self.url)
        self._server.shutdown()
        self._server.server_close()
        if self._defects and error is None:
            raise self._defects[0]

    def _answer(self, handler: BaseHTTPRequestHandler) -> Answer:
        with self._lock:
            try:
                self.faults.run_due_actions(len(self.requests))
                answer = self._route(handler)
            except Refused as refused:
                answer = _error(refused.status, str(refused))
            except Exception as defect:
                self._defects.append(defect)
                answer = _error(500, _ERRORS[500])
            has_token = "Authorization" in handler.headers
            self.requests.append(Request(handler.command, handler.path, has_token, answer.status))
            date = formatdate((self.clock.now + self.faults.skew).timestamp(), usegmt=True)
        # The handler takes the `Date` header from this method.
        handler.date_time_string = lambda timestamp=None: date  # type: ignore[method-assign]
        return answer

    def _route(self, handler: BaseHTTPRequestHandler) -> Answer:
        url = urlsplit(handler.path)
        if handler.command != "GET":
            handler.close_connection = True
            raise Refused(405, "method not allowed")
        if not url.path.startswith(f"{API}/"):
            raise Refused(404, "404 page not found")
        path = unquote(url.path.removeprefix(API))
        if fault := self.faults.take(path):
            if fault.status is None:
                return Answer(200, {"Content-Type": "text/html; charset=utf-8"}, LOGIN_PAGE)
            raise Refused(fault.status, _ERRORS.get(fault.status) or HTTPStatus(fault.status).phrase.lower())
        scheme, _, token = handler.headers.get("Authorization", "").partition(" ")
        user = self.tokens.get(token) if scheme == "Bearer" and not self.faults.authentication_off else None
        body = Call(self, self.faults, user, dict(parse_qsl(url.query))).respond(path)
        return Answer(200, {"Content-Type": "application/json"}, f"{json.dumps(body)}\n".encode())


def _error(status: int, message: str) -> Answer:
    return Answer(status, {"Content-Type": "text/plain; charset=utf-8"}, f"{message}\n".encode())
