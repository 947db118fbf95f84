"""Summarize requests and responses. The summary consists of numbers and of texts from this package, so it cannot
contain a name, content or a token."""

import re
from collections import Counter
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

import msgspec

from auditor.collectors.github.credentials import limits, roles
from auditor.collectors.github.credentials.auth import Credentials
from auditor.collectors.github.diagnostics import routes
from auditor.readers.http.response_store import Response

_TOKENS = {
    "ghp_": "classic token",
    "gho_": "OAuth token, such as that of `gh`",
    "github_pat_": "fine-grained token",
    "ghs_": "token of a workflow or of an App's installation",
    "ghu_": "user token of an App",
}
_SCOPES = ("repo", "public_repo", "read:org", "write:org", "admin:org")
_ERRORS = ("FORBIDDEN", "INSUFFICIENT_SCOPES", "NOT_FOUND", "RESOURCE_LIMITS_EXCEEDED", "MAX_NODE_LIMIT_EXCEEDED")


class RequestSummary:
    """The kinds of servers, credentials and requests. Several threads can add to it."""

    def __init__(self) -> None:
        self._setup: set[str] = set()
        self.requests: list[tuple[str, str, str]] = []
        """The kind, the status and the outcome of each request."""

    def add_connection(self, url: str, credentials: Credentials) -> None:
        """Add the kinds of a server and of its credentials."""
        self._setup |= {f"Server: {_describe_server(url)}", f"Credentials: {_describe_credentials(credentials)}"}

    def add_request(self, path: str, body: Any, response: Response | None) -> None:
        """Add a request. `response` is None if there was none."""
        route = routes.find_route(path)
        kind = route or "other request"
        if route == "/graphql":
            kind = " ".join([route, *routes.find_query_fields(body["query"])])
        if response is None:
            self.requests.append((kind, "---", "no response"))
            return
        if response.status == 304:  # repeats a response of this run
            return
        try:
            value = msgspec.json.decode(response.body)
        except ValueError, RecursionError:
            value = None
        self.requests.append((kind, str(response.status), _describe_outcome(route, response, value)))
        self._setup |= set(_describe_access(route, response, value))

    def lines(self) -> Iterator[str]:
        """Yield the setup, and a line for each kind of request with the same status and outcome."""
        yield from sorted(self._setup)
        if self.requests:
            yield "Status Count Request"
        for (kind, status, outcome), count in sorted(Counter(self.requests).items()):
            yield f"{status:<6} {count:>5} {kind}" + (f": {outcome}" if outcome else "")


def _describe_server(url: str) -> str:
    host = urlsplit(url).hostname or ""
    if host == "api.github.com":
        return "github.com"
    if host.endswith(".ghe.com"):
        return "GitHub Enterprise Cloud with data residency"
    return "GitHub Enterprise Server" if url.endswith("/api/v3") else "other"


def _describe_credentials(credentials: Credentials) -> str:
    if not credentials.token:
        return "GitHub App" if credentials.app else "none"
    return next((kind for prefix, kind in _TOKENS.items() if credentials.token.startswith(prefix)), "other token")


def _describe_access(route: str, response: Response, value: Any) -> Iterator[str]:
    """Yield the version of the server, the scopes of the token and the role of its user, if a response has them."""
    if version := re.match(r"[0-9]\.[0-9]{1,2}\b", response.headers.get("x-github-enterprise-version", "")):
        yield f"Server version: {version[0]}"
    if granted := response.headers.get("x-oauth-scopes", "").replace(",", " ").split():
        yield f"Scopes: {', '.join(scope for scope in _SCOPES if scope in granted) or 'other'}"
    match route, value:
        case "/repos/{owner}/{repo}", {"permissions": dict(), "private": is_private}:
            yield f"Role in a {'private' if is_private else 'public'} repository: {roles.find_own(value) or 'none'}"


def _describe_outcome(route: str, response: Response, value: Any) -> str:
    if limits.delay(response):
        return "rate limit"
    if response.status != 200:
        return ""
    if not routes.ROUTES.get(route):
        return "fields not checked"
    if value is None:
        return "not JSON"
    if route == "/graphql" and (errors := limits.errors(value)):
        kinds = {error["type"] if error.get("type") in _ERRORS else "other" for error in errors}
        return f"errors ({', '.join(sorted(kinds))})"
    if missing := routes.find_missing_fields(route, value):
        return f"missing {', '.join(missing)}"
    is_empty = not value or (isinstance(value, dict) and value.get("total_count") == 0)
    return "empty" if is_empty else "expected fields"
