"""Separate temporary errors from permanent ones. The register keeps what was read, so a temporary error must not become
an unknown value."""

import contextlib
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

from auditor.collectors.github.api import Api
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.steps import explain_format
from auditor.model.readings import Unread
from auditor.readers.http.errors import RETRY_HINT, RequestError
from auditor.readers.http.rate_limits import server_time
from auditor.readers.http.response_store import Response
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.times import format_time

_CHANGING = frozenset({"reviews", "timelineItems"})
"""Queries of ordinary audits whose stored responses are not reused, because a late review changes them."""


class Interrupted(Exception):
    """Reading cannot continue now. It is no RequestError, so that the code of ordinary audits does not turn it into a
    gap."""

    def __init__(self, error: RequestError, resumes_at: str = "") -> None:
        super().__init__(error.reason)
        self.unread = Unread(reason=redact.remove_secrets(error.reason), hint=error.hint)
        self.error, self.resumes_at = error, resumes_at

    @property
    def is_outage(self) -> bool:
        """Return whether the server fails, so that other credentials would get the same error."""
        return self.error.is_unreachable or _is_server_failure(self.error)


class InterruptingApi(Api):
    """An API that raises Interrupted for rate limits and temporary errors, and RequestError for all others."""

    _limit_end = ""
    """When the rate limit in the last response ends."""
    _outage: Interrupted | None = None
    """An error that every further request would have."""

    def get(self, path: str, *, needs: str = "", page: str = "", **parameters: str | int) -> ResponseDocument:
        with self._interrupting():
            return super().get(path, needs=needs, page=page, **parameters)

    def get_organization(self, owner: str) -> ResponseDocument:
        with self._interrupting():
            return super().get_organization(owner)

    def pages(self, path: str, **arguments: Any) -> Iterator[ResponseDocument]:
        with self._interrupting():
            yield from super().pages(path, **arguments)

    def query(self, name: str, text: str, **arguments: Any) -> ResponseDocument:
        kind, _, items = name.partition(":")
        with self._interrupting():
            try:
                return super().query(name, text, **arguments | ({"follows": ""} if kind in _CHANGING else {}))
            except RequestError as error:
                is_smallest = arguments.get("first") == 1 or (kind == "merges" and "," not in items)
                if _is_server_failure(error) and is_smallest:
                    raise Interrupted(error) from None
                raise

    def mark_access_hint(self, hint: str) -> str:
        """Name this command instead of an audit, and omit what an audit would print."""
        start, command, _ = hint.partition("auditor audit`")
        return super().mark_access_hint(f"{start}auditor changes`." if command else hint)

    def _delay(self, response: Response) -> float:
        seconds = super()._delay(response)
        end = datetime.fromtimestamp(server_time(response.headers) + seconds, UTC) if seconds else None
        self._limit_end = format_time(end) if end else ""
        return seconds

    @contextlib.contextmanager
    def _interrupting(self) -> Iterator[None]:
        if self._outage is not None:
            raise self._outage
        try:
            yield
        except RequestError as error:
            if self._limit_end:
                limit = RequestError("The rate limit of GitHub is exceeded.", RETRY_HINT, is_stopped=True)
                self._outage = Interrupted(limit, self._limit_end)
            elif error.is_unreachable:
                self._outage = Interrupted(error)
            if self._outage is not None:
                raise self._outage from None
            # An error without a source had no usable response. After a timeout, the caller tries a smaller query.
            if not error.too_large and (not error.source or error.is_transient):
                raise Interrupted(error) from None
            raise


def _is_server_failure(error: RequestError) -> bool:
    """Return whether GitHub failed in each attempt, also with status 200. A query that it rejects as too large has a
    source."""
    return error.status >= 500 or (error.is_temporary and not error.source)


def explain(repository: GithubRepository, what: str, error: RequestError) -> Unread:
    """Return why `what`, such as "The checks", could not be read today. Raises Interrupted if the server timed out
    even for the smallest query."""
    if _is_server_failure(error):
        raise Interrupted(error)
    today = repository.api.context.as_of[:10]
    return Unread(reason=redact.remove_secrets(f"{what} could not be read on {today}. {error.reason}"), hint=error.hint)


@contextlib.contextmanager
def stopping_on_errors() -> Iterator[None]:
    """Raise Interrupted for a failed request that nothing can replace, and for data in an undocumented format."""
    try:
        yield
    except RequestError as error:
        raise Interrupted(error) from None
    except (LookupError, TypeError, ValueError, AttributeError) as error:
        raise Interrupted(explain_format(error)) from None
