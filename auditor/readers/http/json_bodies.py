"""Edit the JSON in the body of a response, before it is stored."""

from collections.abc import Callable, Iterator
from typing import Any

import msgspec

type JsonObject = dict[str, Any]


def edit_objects(body: bytes, edit: Callable[[list[JsonObject]], None]) -> bytes:
    """Return a body after `edit` has changed its objects in place. Without a change, it keeps its bytes and its hash."""
    try:
        value = msgspec.json.decode(body)
        original = msgspec.json.encode(value)
    except ValueError, RecursionError:
        return b"no JSON"  # an incomplete response can contain any text
    edit(list(_list_objects(value)))
    edited = msgspec.json.encode(value)
    return body if edited == original else edited


def _list_objects(value: object) -> Iterator[JsonObject]:
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            yield item
            pending += item.values()
        elif isinstance(item, list):
            pending += item
