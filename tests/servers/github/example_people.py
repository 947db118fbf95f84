"""The people of `fixtures/demo` have a prefix, so that no one takes them for real accounts. Other tests omit it."""

import dataclasses
import re
from typing import Any

from tests.servers.github.world import World

_NAME = re.compile(r"(?<![\w-])(ada|bo|cleo|dina|eli|rita|sam)(?![\w-])")


def add_prefix(world: World) -> World:
    """Rename the people in a world. Its commits keep their hashes, to which the demo's images and cluster refer."""
    return _rename(world)


def remove_prefix(file: bytes) -> bytes:
    """Return a file of the demo with the short names of its code owners."""
    return file.replace(b"@example-", b"@")


def _rename(value: Any) -> Any:
    match value:
        case str():
            return _NAME.sub(r"example-\1", value)
        case bytes():
            return value.replace(b"@sam", b"@example-sam")
        case dict():
            return {_rename(key): _rename(item) for key, item in value.items()}
        case list() | set() | tuple():
            return type(value)(map(_rename, value))
    if dataclasses.is_dataclass(value):  # in place, because several objects can refer to it
        vars(value).update(_rename(vars(value)))
    return value
