"""The API responses of a run, without secrets, so that the run can be evaluated again.

Responses are grouped by the resource that they describe (`GET /repos/my-org/pay`). They contain no time, so a response
that did not change is the same content in the next run.
"""

import json
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any

import msgspec

from auditor.model.run import ResponseReference
from auditor.readers.http.response_store import ResponseStore, StoredResponse, UsedResponse, has_files
from auditor.readers.text import redact

KEPT_HEADERS = frozenset({"link", "content-type", "location", "x-github-enterprise-version"})
"""Headers that a replay needs and that only change together with the response."""
_REQUEST_GROUP = re.compile(r"\S+ (?:/[^/?#\s]*){1,3}")


def keep_responses(answers: ResponseStore, keep: Callable[[bytes], str]) -> tuple[str, int]:
    """Save the API responses of a run. Return the hash of their index, "" if there are none, and the number of omitted
    responses."""
    groups: dict[str, dict[str, ResponseReference]] = defaultdict(dict)
    left_out = 0
    for request, used in sorted((answers.used or {}).items()):
        body = _redacted_body(answers, used)
        if body is None:
            left_out += 1
            continue
        group = _REQUEST_GROUP.match(request)
        groups[group[0] if group else request][request] = ResponseReference(
            status=used.status,
            headers={
                name: redact.remove_secrets(value) for name, value in used.headers.items() if name in KEPT_HEADERS
            },
            body=keep(body),
            changed=used.changed,
        )
    index = {
        group_name: keep(msgspec.json.encode(responses, order="sorted"))
        for group_name, responses in sorted(groups.items())
    }
    return keep(msgspec.json.encode(index)) if index else "", left_out


def _redacted_body(answers: ResponseStore, used: UsedResponse) -> bytes | None:
    """Return the content without secrets. Return None for files and archives, for responses that are no longer available or not
    text, and if a secret could remain."""
    body = None if has_files(used.request) else answers.read_body(used)
    if body is None or body.startswith(b"\x1f\x8b"):
        return None
    try:
        text = body.decode()
    except UnicodeDecodeError:
        return None
    if _has_no_secrets(text):
        return body
    with suppress(ValueError, RecursionError):
        text = json.dumps(_redact_json(json.loads(text)), ensure_ascii=False, separators=(",", ":"))
    text = redact.remove_secrets(text)  # also what only neighbors show, such as `["--password", "abc"]`
    return text.encode() if _has_no_secrets(text) else None


def _has_no_secrets(text: str) -> bool:
    """Return whether nothing in the text looks like a secret."""
    return redact.remove_secrets(text) == text


def _redact_json(value: Any, key: str = "") -> Any:
    """Redact each text of a JSON value, also by its key: `password: abc` is a secret, and `abc` alone is not."""
    if isinstance(value, dict):
        return {name: _redact_json(entry, name) for name, entry in value.items()}
    if isinstance(value, list):
        return [_redact_json(entry, key) for entry in value]
    if isinstance(value, str):
        return redact.MARK if redact.is_secret_entry(key, value) else redact.remove_secrets(value)
    return value if _has_no_secrets(f"{json.dumps(key)}: {value}") else redact.MARK


def read_responses(group: bytes, read: Callable[[Iterable[str]], Iterator[bytes]]) -> Iterator[StoredResponse]:
    """Return the responses of a group with their contents."""
    responses = msgspec.json.decode(group, type=dict[str, ResponseReference])
    bodies = read([response.body for response in responses.values()])
    for (request, response), body in zip(responses.items(), bodies, strict=True):
        yield StoredResponse(request, response.status, body, response.headers)
