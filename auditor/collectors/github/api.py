"""Requests to GitHub's REST and GraphQL API. Responses are recorded as sources, and errors name the missing
permission."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

import msgspec

from auditor.collectors.github import limits
from auditor.collectors.github.auth import Credentials
from auditor.collectors.github.granting import is_permission_error, permission_hint
from auditor.evidence.context import CollectContext
from auditor.readers.http.client import RETRY_HINT, Client, Server, Transport
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import Response, StoredResponse
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.sentence import sentence


class Api:
    """A server, which several threads can use. `url` is the root of its REST API.

    - `remaining_quota`: the number of requests that GitHub still allows; None if unknown.
    - `used_permissions`: the permissions that the requests so far required.
    """

    def __init__(self, url: str, credentials: Credentials, context: CollectContext) -> None:
        self.url = url.rstrip("/")
        self.context = context
        self.remaining_quota: int | None = None
        self.used_permissions: set[str] = set()
        headers = {"Accept": "application/vnd.github+json"}
        server = Server(self.url, "GitHub", option="api_url", headers=headers, delay=self._delay)
        self.client = Client(server, credentials, context.answers, self._connect)
        self._credentials = credentials
        self._lists: dict[str, list[ResponseDocument] | RequestError] = {}
        self._listing = threading.Lock()

    @property
    def host(self) -> str:
        """Return the host of the web pages, such as `github.com`."""
        return urlsplit(self.url).netloc.removeprefix("api.")

    @property
    def request_count(self) -> int:
        """Return the number of requests, except those for unchanged data."""
        return self.client.requests

    def get(self, path: str, *, needs: str = "", page: str = "", **parameters: str | int) -> ResponseDocument:
        """Return the response for `path`. `needs` is the required permission, and `page` the web page with the same
        data. Raises RequestError."""
        answer = self.client.get(f"{path}?{urlencode(parameters)}" if parameters else path)
        return self._record_response(answer, needs, page)

    def pages(
        self, path: str, *, needs: str = "", page: str = "", max_pages: int = 0, **parameters: str | int
    ) -> Iterator[ResponseDocument]:
        """Yield every page of a list. Its value is a list, or a mapping with `total_count` and a list. `max_pages`
        replaces the default limit. Raises RequestError."""
        total, seen = 0, 0
        recorded = None
        for answer in self.client.pages(f"{path}?{urlencode({**parameters, 'per_page': 100})}", max_pages=max_pages):
            recorded = self._record_response(answer, needs, page)
            if not isinstance(recorded.value, list):
                if "total_count" not in recorded.value:
                    raise RequestError(f"The response to {path} is not a list.", source=recorded.source)
                total = recorded.value["total_count"]
                seen += sum(len(value) for value in recorded.value.values() if isinstance(value, list))
            yield recorded
        if recorded is not None and seen < total:
            raise RequestError(f"{path} has {total} entries, but GitHub returned only {seen}.", source=recorded.source)

    def shared_pages(self, path: str, *, needs: str = "", **parameters: str) -> list[ResponseDocument]:
        """Return every page of a list that several repositories use. It is requested only once. Raises RequestError."""
        key = f"{path}?{urlencode(parameters)}"
        with self._listing:
            if key not in self._lists:
                try:
                    self._lists[key] = list(self.pages(path, needs=needs, max_pages=0, **parameters))
                except RequestError as error:
                    self._lists[key] = error
            pages = self._lists[key]
        if isinstance(pages, RequestError):
            raise pages
        return pages

    def query(
        self, name: str, text: str, *, needs: str = "", page: str = "", follows: str = "", **variables: Any
    ) -> ResponseDocument:
        """Return the `data` of a GraphQL query. Raises RequestError, also for an incomplete response.

        GraphQL has no conditional requests. Instead, the recorded response is reused as long as the response with the
        SHA-256 `follows` has not changed.
        """
        key = f"/graphql#{name} {msgspec.json.encode(variables, order='sorted').decode()}"
        answer = self.client.query("/graphql", {"query": text, "variables": variables}, key, follows=follows)
        recorded = self._record_response(answer, needs, page)
        value = recorded.value if isinstance(recorded.value, dict) else {}
        if value.get("errors") or not isinstance(value.get("data"), dict):
            errors = limits.errors(value)
            message = redact.remove_secrets(str(errors[0].get("message", ""))[:200]) if errors else ""
            hint = self.permission_hint(needs, message) if any(map(is_permission_error, errors)) else RETRY_HINT
            raise RequestError(
                sentence(f"GitHub returned incomplete data for the query `{name}`: {message or 'no reason given'}"),
                hint,
                source=recorded.source,
                too_large=limits.is_query_too_large(errors),
            )
        if answer.follows != follows and not self.context.answers.replay:
            self.context.answers.save(msgspec.structs.replace(answer, follows=follows), self.client.audience)
        return recorded

    def archive(self, repository: str, commit: str) -> bytes:
        """Return the files of a repository at a commit as a tar.gz archive. It is downloaded only once, and only the
        last archive of a repository is kept. Raises RequestError."""
        answer = self.client.download(f"/repos/{repository}/tarball", commit)
        if answer.status != 200:
            raise RequestError(
                f"GitHub returned status {answer.status} for the files of the repository.",
                self.permission_hint("Contents: read"),
                status=answer.status,
            )
        return answer.body

    def permission_hint(self, needs: str, message: str = "") -> str:
        """Return how to get a missing permission, for the type of token in use. `message` is GitHub's error message."""
        return permission_hint(needs, message, self._credentials.token)

    def _record_response(self, answer: StoredResponse, needs: str, page: str) -> ResponseDocument:
        self.used_permissions.add(needs)
        value = self.client.decode(answer)
        recorded = self.context.answered(answer, value, uri=self.client.address(answer), page=page)
        if answer.status == 200:
            return recorded
        message = redact.remove_secrets(str(value.get("message", ""))[:200]) if isinstance(value, dict) else ""
        reason = sentence(f"GitHub returned status {answer.status}" + (f": {message}" if message else ""))
        raise RequestError(
            reason, self.permission_hint(needs, message), status=answer.status, message=message, source=recorded.source
        )

    def _delay(self, response: Response) -> float:
        with contextlib.suppress(KeyError, ValueError):
            self.remaining_quota = int(response.headers["x-ratelimit-remaining"])
        return limits.delay(response)

    def _connect(self) -> Transport:
        from auditor.collectors.github.transport import GithubTransport

        return GithubTransport(self.url, self._credentials)


def encode_path(name: str) -> str:
    """Encode a branch or file name as one part of a path."""
    return quote(name, safe="")
