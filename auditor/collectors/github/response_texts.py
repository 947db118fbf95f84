"""Remove descriptions, commit bodies, release notes, payloads, patches and the values of variables from a response of
GitHub, before it is stored.

A description keeps its trailers, and gets the field `tickets`, as in `Request.tickets`. A reduced response stays the same
if it is reduced again.
"""

import re
from collections.abc import Iterator
from typing import Any

import msgspec

from auditor.analysis.descriptions import select_tickets, select_trailers
from auditor.collectors.github.texts import find_digest, list_digests

_WITH_TEXTS = re.compile(
    r"/graphql#|/repos/[^/]+/[^/]+/(?:actions/runs|actions/workflows|branches|commits|compare|releases)/"
)
_TEXT_FIELD = re.compile(rb'"(?:body|comment|message|messageBody|patch|payload|tagName)"')
type _Object = dict[str, Any]
_VARIABLE_LIST = re.compile(r"/(?:actions/(?:organization-)?|environments/[^/]+/)variables(?:\?|$)")


def without_texts(request: str, body: bytes, ticket_pattern: str = "") -> bytes:
    """Return the body of a response. `request` is its key. Raises ConfigurationError for a slow pattern."""
    if not _WITH_TEXTS.search(request) or not _TEXT_FIELD.search(body):
        return body
    try:
        value = msgspec.json.decode(body)
        original = msgspec.json.encode(value)
    except ValueError, RecursionError:
        return b"no JSON"  # an incomplete response can contain any text
    objects = list(_list_objects(value))
    _reduce_descriptions(objects, ticket_pattern)
    for each in objects:
        _reduce_other_texts(each)
    reduced = msgspec.json.encode(value)
    return body if reduced == original else reduced


def _list_objects(value: object) -> Iterator[_Object]:
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            yield item
            pending += item.values()
        elif isinstance(item, list):
            pending += item


def _reduce_descriptions(objects: list[_Object], pattern: str) -> None:
    fields = [
        (each, name)
        for each in objects
        for name in ("body", "messageBody")
        if isinstance(each.get(name), str) and each[name] and "tickets" not in each
    ]
    found = select_tickets(pattern, (each[name] for each, name in fields)) if pattern and fields else {}
    for each, name in fields:
        each["tickets"] = {pattern: found[each[name]]} if pattern else {}
        each[name] = select_trailers(each[name])


def _reduce_other_texts(value: _Object) -> None:
    value.pop("patch", None)
    if isinstance(value.get("message"), str) and "author" in value:  # a commit, and no error
        title, _, rest = value["message"].partition("\n")
        value["message"] = f"{title}\n\n{select_trailers(rest)}".rstrip("\n")
    if isinstance(value.get("verification"), dict):  # the signed data repeats the message
        value["verification"].pop("payload", None)
    if isinstance(value.get("description"), str) and "tagName" in value:
        value["description"] = find_digest(value["description"])
    if isinstance(value.get("payload"), str):  # any data of the program that created a deployment
        value["payload"] = " ".join(f"@{digest}" for digest in sorted(list_digests(value["payload"])))
    if isinstance(value.get("comment"), str):  # of an approval
        value["comment"] = ""


class _Variable(msgspec.Struct):
    name: str


class _Page(msgspec.Struct, omit_defaults=True):
    """The fields that are kept. `message` is that of an error."""

    total_count: int | None = None
    variables: list[_Variable] | None = None
    message: str | None = None


def without_values(path: str, body: bytes) -> bytes:
    """Return the body of a response. Only the names remain of a list of variables, and nothing of an invalid one."""
    if "variables" not in path or not _VARIABLE_LIST.search(path):
        return body
    try:
        return msgspec.json.encode(msgspec.json.decode(body, type=_Page))
    except msgspec.MsgspecError, RecursionError:
        return b""
