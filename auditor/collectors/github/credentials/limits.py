"""Recognize the limits that only GitHub reports. `readers/http/rate_limits.py` handles all others, and waits.

GitHub Docs: "Rate limits for the REST API", "Best practices for using the REST API", "Rate limits and query limits for
the GraphQL API".
"""

import contextlib
from typing import Any

import msgspec

from auditor.collectors.github.credentials.granting import is_permission_error
from auditor.readers.http.rate_limits import bound_wait, retry_after, server_time
from auditor.readers.http.response_store import Response, StoredResponse

DEFAULT_DELAY = 60.0
"""Seconds to wait if the response does not contain a time."""
_LIMITS = ("rate limit", "abuse detection")
_TOO_LARGE = ("resource limits for this query", "in time", "timeout")
_TOO_LARGE_TYPES = {"RESOURCE_LIMITS_EXCEEDED", "MAX_NODE_LIMIT_EXCEEDED"}


def delay(response: Response) -> float:
    """Return the seconds until the reported limit ends, or 0 if the response reports none. GraphQL reports limits with
    status 200."""
    status, headers, body = response
    is_quota_used = headers.get("x-ratelimit-remaining") == "0"
    if status == 200:
        is_limited = b'"errors"' in body and any(
            _mentions(error, _LIMITS) or str(error.get("type")).startswith("RATE_LIMIT") for error in errors(body)
        )
    elif status in {403, 429}:
        has_message = any(text.encode() in body.lower() for text in _LIMITS)
        is_limited = status == 429 or "retry-after" in headers or is_quota_used or has_message
    else:
        is_limited = status >= 500 and "retry-after" in headers
    if not is_limited:
        return 0.0
    if seconds := retry_after(headers):
        return seconds
    with contextlib.suppress(KeyError, ValueError):
        if is_quota_used:
            return bound_wait(float(headers["x-ratelimit-reset"]) - server_time(headers) + 1.0)
    return DEFAULT_DELAY


def errors(response: bytes | Any) -> list[dict[str, Any]]:
    """Return the errors in a GraphQL response, which can be encoded or decoded."""
    if isinstance(response, bytes):
        try:
            response = msgspec.json.decode(response)
        except msgspec.DecodeError, RecursionError:
            return []
    entries = response.get("errors") if isinstance(response, dict) else None
    return [error for error in entries if isinstance(error, dict)] if isinstance(entries, list) else []


def has_failed(answer: StoredResponse) -> bool:
    """Return whether GraphQL reports a failure of the server with status 200: an empty body, or an error that is about
    neither a permission, the size nor the text of the query."""
    if answer.status != 200 or not answer.request.startswith("POST "):
        return False
    entries = errors(answer.body) if b'"errors"' in answer.body else []
    return not answer.body.strip() or (any(map(is_server_error, entries)) and not is_query_too_large(entries))


def is_server_error(error: dict[str, Any]) -> bool:
    """Return whether an error of GraphQL may not occur again. Those about the text of a query have a code."""
    extensions = error.get("extensions")
    return not (is_permission_error(error) or (isinstance(extensions, dict) and "code" in extensions))


def is_query_too_large(entries: list[dict[str, Any]]) -> bool:
    """Return whether a query was aborted because of its size. Requesting fewer entries helps, a permission does not."""
    return any(error.get("type") in _TOO_LARGE_TYPES or _mentions(error, _TOO_LARGE) for error in entries)


def _mentions(error: dict[str, Any], texts: tuple[str, ...]) -> bool:
    return any(text in str(error.get("message")).lower() for text in texts)
