"""Remove the values from GitHub's lists of variables, before a response is stored or quoted."""

import re

import msgspec

_LIST = re.compile(r"/(?:actions/(?:organization-)?|environments/[^/]+/)variables(?:\?|$)")


class _Variable(msgspec.Struct):
    name: str


class _Page(msgspec.Struct, omit_defaults=True):
    """The fields that are kept. `message` is that of an error."""

    total_count: int | None = None
    variables: list[_Variable] | None = None
    message: str | None = None


def without_values(path: str, body: bytes) -> bytes:
    """Return the body of a response. Only the names remain of a list of variables, and nothing of an invalid one."""
    if "variables" not in path or not _LIST.search(path):
        return body
    try:
        return msgspec.json.encode(msgspec.json.decode(body, type=_Page))
    except msgspec.MsgspecError, RecursionError:
        return b""
