"""Remove descriptions, commit bodies, release notes, payloads, patches and the values of variables from a response of
GitHub, before it is stored.

An audit also omits the words of titles (`auditor/model/titles.py`). A description keeps its trailers, and gets the
field `tickets`, as in `Request.tickets`. A reduced response stays the same if it is reduced again.
"""

import re

import msgspec

from auditor.analysis.descriptions import select_tickets, select_trailers
from auditor.collectors.github.texts import find_digest, list_digests
from auditor.model.titles import outline_title, outline_titles
from auditor.readers.http.json_bodies import JsonObject, edit_objects

_WITH_TEXTS = re.compile(
    r"/graphql#|/repos/[^/]+/[^/]+/(?:actions/runs|actions/workflows|branches|commits|compare|releases)/"
)
_TEXT_FIELD = re.compile(
    rb'"(?:body|comment|display_title|message|messageBody|messageHeadline|patch|payload|tagName|title)"'
)
_VARIABLE_LIST = re.compile(r"/(?:actions/(?:organization-)?|environments/[^/]+/)variables(?:\?|$)")


def without_texts(request: str, body: bytes, ticket_pattern: str = "", *, omits_titles: bool = False) -> bytes:
    """Return the body of a response. `request` is its key. Raises ConfigurationError for a slow pattern."""
    if not _WITH_TEXTS.search(request) or not _TEXT_FIELD.search(body):
        return body

    def reduce(objects: list[JsonObject]) -> None:
        _reduce_descriptions(objects, ticket_pattern)
        for each in objects:
            _reduce_other_texts(each)
            if omits_titles:
                _reduce_titles(each)

    return edit_objects(body, reduce)


def _reduce_descriptions(objects: list[JsonObject], pattern: str) -> None:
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


def _reduce_other_texts(value: JsonObject) -> None:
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


def _reduce_titles(value: JsonObject) -> None:
    outline_titles(value, "messageHeadline")
    if "number" in value:  # a pull request, and no deploy key
        outline_titles(value, "title")
    if "display_title" in value:  # a workflow run, whose `run-name` can repeat the title
        outline_titles(value, "display_title", "name")
    if isinstance(value.get("message"), str) and "author" in value:
        title = outline_title(value["message"].partition("\n")[0])
        value["message"] = f"{title}\n\n{select_trailers(value['message'])}".rstrip("\n")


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
